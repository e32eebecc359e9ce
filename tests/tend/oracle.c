// SPDX-License-Identifier: GPL-2.0
/* What must never happen.  Nothing here asks the code under test for its judgement. */
#include "../../userspace/lib/random.h"
#include "../../userspace/pool/plan/chores.h"
#include "../../userspace/pool/plan/revise.h"
#include "snapshots.h"

#define AT_ONCE	2

bool is_drained(const struct catalog *c, u32 id)
{
	return or_zero(catalog_machine(c, id), drained);
}

static bool is_replaced(const struct sight_machine *m, const struct catalog *c)
{
	catalog_for_each(r, c, RECORD_VOLUME)
		if (volume_has_copy(&r->volume, m->id))
			return false;
	return m->away_ms >= catalog_replace_after(c);
}

/* Have two machines, and more than a third, gone within one replace-after? */
bool is_storm(const struct sight_machine *machine, u32 nr, const struct catalog *c)
{
	u64 away_ms[MACHINES];
	u32 all = 0, away = 0;

	for (const struct sight_machine *m = machine; m < machine + nr; m++) {
		if (is_drained(c, m->id))
			continue;
		all++;
		if (m->away && !is_replaced(m, c))
			away_ms[away++] = m->away_ms;
	}
	for (u32 last = 0; last < away; last++) {
		u32 together = 0;

		for (u32 i = 0; i < away; i++)
			together += away_ms[i] >= away_ms[last] &&
				    away_ms[i] <= away_ms[last] + catalog_replace_after(c);
		if (together >= 2 && 3 * together > all)
			return true;
	}
	return false;
}

static bool sees_storm(const struct sight *s, const struct catalog *c)
{
	return is_storm(s->machine, s->nr_machines, c);
}

static bool is_fine(enum seen seen)
{
	return seen != SEEN_ABSENT && seen != SEEN_SILENT && seen != SEEN_BAD;
}

/* The rules about time depend on what a tend has seen, so the oracle looks over its shoulder. */
REPLACE(void, memory_watch, struct memory *m, const struct sight *s, const struct catalog *c)
{
	struct node *n = current->node;

	__real_memory_watch(m, s, c);
	current->sight = s;
	current->catalog = c;
	for_each_volume(v)
		if (n->copy[v->nr].minor && !n->copy[v->nr].spoilt &&
		    memory_is_unusable(m, v->uuid))
			wrong("n%u takes its good copy of v%u for unusable", n->id, v->nr);
	if (!c || sees_storm(s, c)) {
		count.storms += !!c;
		n->storm_at = s->now;
	}
	if (!c)
		return;
	catalog_for_each(r, c, RECORD_VOLUME) {
		u32 nr = volume_of(r->volume.uuid)->nr;

		volume_for_each_part(place, &r->volume) {
			u32 i = place->machine - 1;

			if (!is_fine(place->seen))
				n->bad_at[nr][i] = s->now;
			else if (n->fine_at[nr][i] <= n->bad_at[nr][i])
				n->fine_at[nr][i] = s->now;
			else if (s->now >= n->fine_at[nr][i] + catalog_replace_after(c))
				n->recovered_at[nr][i] = s->now;
		}
	}
}

/* The tend @p no longer wants the copy at @place. */
static void check_given_up(const struct process *p, u32 volume, const struct place *place)
{
	const struct sight_machine *m = sight_machine(p->sight, place->machine);
	u64 bad_ms = p->sight->now - p->node->recovered_at[volume][place->machine - 1];

	if (is_drained(&stored, place->machine))
		return;
	if (sees_storm(p->sight, &stored) && sees_storm(p->sight, p->catalog))
		wrong("v%u: the copy of n%u is given up in a storm", volume, place->machine);
	/* A copy that was never begun may be made elsewhere at once. */
	if (place->seen == SEEN_ABSENT && !m->away)
		return;
	count.given_up++;
	if (m->away)
		bad_ms = max(bad_ms, m->away_ms);
	if (p->node->storm_at)
		bad_ms = min(bad_ms, p->sight->now - p->node->storm_at);
	if (is_fine(place->seen) || bad_ms < catalog_replace_after(&stored))
		wrong("v%u: the copy of n%u is given up too early", volume, place->machine);
}

/* Does @v say that @machine is being filled, and that there is a leader to fill it? */
static bool fills(const struct sight *s, const struct pool_volume *v, u32 machine)
{
	const struct place *place = volume_place(v, machine);
	bool led = false;

	/* After a rollback, the stored record may not say so yet. */
	if (volume_of(v->uuid)->deleted)
		return false;
	volume_for_each_place(q, v)
		led |= q->own == OWN_WORKS && seen_votes(q->seen) && sight_hears(s, q->machine) &&
		       !node_of(q->machine)->witness;
	return led && v->state == VOLUME_READY && place && place->wanted &&
	       place->seen <= SEEN_ARRIVING;
}

/* The tend @p has chosen @machine for the volume in @chosen. */
static void check_chosen(const struct process *p, const struct record *chosen, u32 machine)
{
	u32 others = 0;

	/* The records are revised in their order. */
	catalog_for_each(r, p->catalog, RECORD_VOLUME)
		if (r != chosen)
			others += fills(p->sight, r < chosen ? &r->volume :
					&stored.record[r - p->catalog->record].volume, machine);
	if (others >= AT_ONCE && !node_of(machine)->witness)
		wrong("n%u is chosen for a third rebuild at once", machine);
	if (is_drained(&stored, machine) || !sight_hears(p->sight, machine))
		wrong("n%u is chosen, although it is drained or away", machine);
}

static void check_revised(const struct process *p)
{
	catalog_for_each(r, p->catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &r->volume, *old = catalog_volume(&stored, v->uuid);

		if (!old || v->state != VOLUME_READY)
			continue;
		volume_for_each_part(place, v) {
			bool witness = node_of(place->machine)->witness;
			bool was_wanted = volume_wants(old, place->machine);

			if (was_wanted && !place->wanted && (!witness || v->copies == 2))
				check_given_up(p, volume_of(v->uuid)->nr, place);
			if (!was_wanted && place->wanted && place->seen == SEEN_ABSENT)
				check_chosen(p, r, place->machine);
		}
	}
}

REPLACE(void, catalog_revise, struct catalog *c, const struct sight *s, const struct memory *m)
{
	__real_catalog_revise(c, s, m);
	if (w.holder == current)
		check_revised(current);
}

void oracle_deleted(struct volume *v)
{
	count.deleted++;
	v->deleted = true;
	/* The administrator vouches that nobody writes. */
	if (current->intent.kind == DELETE_BY_FORCE)
		return;
	for_each_node(n)
		if (n->in_pool && n->device[v->nr].listed && !v->fenced_at[n->nr])
			wrong("v%u is deleted while n%u can write", v->nr, n->id);
}

static struct volume *note_new(const struct process *p, const struct pool_volume *record)
{
	struct volume *v = &w.volume[w.nr_volumes];

	if (strcmp(record->name, p->intent.name) || w.nr_volumes == VOLUMES ||
	    (p->intent.kind != CREATE && p->intent.kind != ROLL_BACK))
		wrong("nobody has asked for the volume %s", record->name);
	*v = (struct volume){
		.nr = w.nr_volumes++, .maker = p->pid, .copies = p->intent.copies,
		.first_copies = p->intent.copies, .block_size = record->block_size,
		.log_bytes = record->log_bytes, .extent = record->extent,
	};
	strcpy(v->name, record->name);
	memcpy(v->uuid, record->uuid, sizeof(v->uuid));
	format_uuid(v->uuid, v->uuid_text);
	if (p->intent.snapshot)
		oracle_cloned(p, v, record);
	return v;
}

static void check_volume(const struct process *writer, const struct record *old,
			 const struct pool_volume *record)
{
	bool is_new = !volume_of(record->uuid);
	struct volume *v = volume_of(record->uuid) ?: note_new(writer, record);
	u32 wanted = 0;

	count.clones += v->from && !v->was_ready && record->state == VOLUME_READY;
	v->was_ready |= record->state == VOLUME_READY;
	if (record->state == VOLUME_DELETED && !v->deleted) {
		oracle_name_ends(writer, v);
		oracle_deleted(v);
	}
	if (record->state == VOLUME_DELETED)
		return;
	if (v->deleted)
		wrong("v%u was deleted, and is back", v->nr);
	catalog_for_each(r, &stored, RECORD_VOLUME)
		if (&r->volume != record && !volume_of(r->volume.uuid)->deleted &&
		    !strcmp(r->volume.name, record->name))
			wrong("two volumes are called %s", record->name);
	volume_for_each_place(p, record) {
		wanted += p->wanted && !node_of(p->machine)->witness;
		count.refused += p->own == OWN_REFUSED;
	}
	witness_stored(v, is_new ? NULL : &old->volume, record);
	placement_stored(v, is_new ? NULL : &old->volume, record);
	if (wanted > v->copies)
		wrong("v%u wants too many machines", v->nr);
}

void oracle_stored(const struct process *p, const struct record *old, const struct record *new)
{
	static const u8 machine_tail[64];

	if (old->kind == RECORD_DAMAGED || new->kind == RECORD_DAMAGED)
		wrong("a damaged record is written, or written over");
	if (old->kind == RECORD_VOLUME && !volume_of(old->volume.uuid)->deleted &&
	    (new->kind != RECORD_VOLUME || memcmp(old->volume.uuid, new->volume.uuid, 16)))
		wrong("the record of v%u is written over", volume_of(old->volume.uuid)->nr);
	if (new->kind == RECORD_VOLUME)
		check_volume(p, old, &new->volume);
	/* A witness joins only after the upgrade. */
	if (new->kind == RECORD_MACHINE && !node_of(new->machine.id)->witness &&
	    memcmp(new->stored + RECORD_BYTES - sizeof(machine_tail), machine_tail,
		   sizeof(machine_tail)))
		wrong("release 0.3 cannot read the record of n%u", new->machine.id);
	if (new->kind == RECORD_MACHINE && strstr(new->machine.error, strerror(ENOENT)))
		wrong("n%u complains of a member that has left already", new->machine.id);
	if (new->kind == RECORD_MACHINE)
		current->drained = new->machine.drained ? node_of(new->machine.id) : NULL;
	oracle_snapshots_stored(p, old, new);
}

void oracle_found(const struct volume *v)
{
	if (v->was_ready || v->shared || v->writes || v->from)
		wrong("v%u is founded again after it could be used", v->nr);
}

void oracle_upgrade(const struct volume *v)
{
	if (w.old_release)
		wrong("v%u gets a feature that a machine of the pool may lack", v->nr);
}

/* Is @v being rebuilt on the machine of @p, and can its tend know that? */
static bool is_rebuilding(const struct process *p, const struct volume *v)
{
	const struct pool_volume *record = catalog_volume(p->catalog, v->uuid);
	const struct place *place = record ? volume_place(record, p->node->id) : NULL;
	const struct sight_member *m = copy_member(v, p->node);
	const struct sight_copy *seen = sight_copy(p->sight, v->uuid);

	if (!m || m->seen != SEEN_ARRIVING || !place || record->state != VOLUME_READY)
		return false;
	return !seen || (seen->state == COPY_UP && !seen->leaderless &&
			 (place->seen == SEEN_ARRIVING || !is_fine(place->seen)));
}

REPLACE(struct join_plan, join_plan, const struct pool_volume *record, const struct sight_group *g,
	u32 self)
{
	struct join_plan plan = __real_join_plan(record, g, self);
	u32 others = 0;

	if (current->node->copy[volume_of(record->uuid)->nr].lv &&
	    !sight_copy(current->sight, record->uuid))
		wrong("n%u takes its copy of %s for missing", self, record->name);
	for_each_volume(v)
		others += is_rebuilding(current, v);
	if (!plan.drop && others >= AT_ONCE && record->state == VOLUME_READY)
		wrong("n%u begins a third rebuild at once, of %s", self, record->name);
	return plan;
}

void oracle_start(struct replica *copy, struct node *n)
{
	struct volume *v = copy->volume;

	if (copy->old)
		wrong("n%u starts an old copy of v%u that is its own majority", n->id, v->nr);
	if (copy->untrusted)
		wrong("n%u starts a copy of v%u that may have wrong data", n->id, v->nr);
	if (copy->unstarted)
		oracle_founder_starts(v, n);
}

/* A command that reports a success has done its work. */
void oracle_exit(const struct process *p, int code)
{
	enum verb_kind kind = p->intent.kind;
	bool made = false;

	if (is_tend(p))
		wrong("the tend of n%u ends", p->node->id);
	if (code == EXIT_USAGE)
		wrong("'%s' is no command", p->line);
	if (code && strstr(p->line, "member remove") && or_zero(p->drained, in_pool) &&
	    is_drained(&stored, p->drained->id) && !p->named_undrain)
		wrong("'%s' fails, and does not say that the machine stays drained", p->line);
	count.name_taken += code && kind == CREATE && fail_cause(code) == RAFTBLK_REFUSAL_EXISTS;
	count.rollbacks_stale += code && kind == ROLL_BACK && strstr(fail_last, "just now");
	if (code)
		return;
	for_each_volume(v)
		made |= v->maker == p->pid && (v->was_ready || strstr(p->line, "--no-wait"));
	if (kind == TAKE ? !p->taken || !p->taken->good || p->gave_up :
			   (kind == CREATE || kind == ROLL_BACK) && !made)
		wrong("'%s' succeeds on n%u, but has not done that", p->line, p->node->id);
	for_each_volume(v)
		if (v->heir && v->heir->maker == p->pid && !v->orphan && p->node->device[v->nr].listed)
			wrong("'%s' succeeds, but n%u has the old device", p->line, p->node->id);
	count.taken_together += !!p->intent.together[1];
}

void oracle_free(const struct volume *v, const struct node *n)
{
	const struct sight_member *m = copy_member(v, n);

	/* A log without superblocks can never run, and has no data that a person could read. */
	if (n->witness && n->copy[v->nr].headless)
		return;
	/* An unusable copy never runs again, so the join stays a proof if its learner is dropped. */
	if (!v->deleted && m && !n->copy[v->nr].outlived)
		wrong("n%u frees its copy of v%u, which is a member", n->id, v->nr);
	if (!v->deleted && m)
		blocks_check_renewed(v, n);
	count.freed++;
	count.renewed += !v->deleted && m;
	count.logs_renewed += !v->deleted && m && n->witness;
	count.freed_unasked += !v->deleted && !m && n->copy[v->nr].spoilt;
}

void oracle_attach(const struct volume *v)
{
	if (v->from ? 2 * __builtin_popcount(v->begun) <= __builtin_popcount(v->founders) :
		      2 * v->most_voters <= v->first_copies)
		wrong("v%u is attached before a majority of its copies vote", v->nr);
}

/* The machine @n answers, and is removed from the pool. */
void oracle_remove(const struct node *n)
{
	for_each_volume(v) {
		const struct sight_member *m = copy_member(v, n);

		if (m && seen_votes(m->seen) && !v->deleted && !v->orphan)
			wrong("n%u is removed while it votes in v%u, which has %u members", n->id,
			     v->nr, v->group.nr);
	}
}
