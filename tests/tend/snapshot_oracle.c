// SPDX-License-Identifier: GPL-2.0
/* What must never happen to snapshots, clones and rollbacks.  It asks no code under test. */
#include "snapshots.h"

/* ---- the moment ---- */

/* The first answer of a leader says which moment the snapshot is of. */
void oracle_paused(struct snapshot *s)
{
	const struct volume *v = s->volume;

	if (s->paused)
		return;
	s->paused = true;
	s->index = v->index;
	s->writes = v->writes;
	s->size = v->size;
	s->upgraded = v->upgraded;
	s->group = v->group;
	s->next_id = v->next_id;
}

void oracle_written(const struct volume *v)
{
	for_each_snapshot(s)
		if (s->volume == v && s->paused && !s->next_write)
			s->next_write = v->writes;
}

static void check_one_moment(const struct snapshot *s)
{
	for_each_snapshot(other)
		if (other->moment == s->moment && s->next_write && s->next_write < other->writes)
			wrong("s%u lacks a write that came before one in s%u", s->nr, other->nr);
}

/* ---- the record of a snapshot ---- */

static bool is_kept(const struct snapshot *s)
{
	return s->good && !s->deleted && !s->orphan;
}

static u32 count_holders(const struct snapshot *s)
{
	const struct pool_snapshot *record = catalog_snapshot(&stored, s->uuid);
	u32 nr = 0;

	snapshot_for_each_taker(t, record)
		nr += t->take == TAKE_HAS;
	return nr;
}

static void check_holders(const struct snapshot *s, const struct pool_snapshot *record)
{
	snapshot_for_each_taker(t, record) {
		struct replica *image = &node_of(t->machine)->image[s->nr];

		if (t->take != TAKE_HAS || !image->lv)
			continue;
		if (!s->paused || image->writes != s->writes || record->size != s->size)
			wrong("s%u counts on n%u, but is not of its moment", s->nr, t->machine);
		image->counts = true;
	}
}

static bool same_series(const struct snapshot *a, const struct snapshot *b)
{
	return a->series && a->series == b->series && same_name(a->volume, b->volume);
}

/* @p deletes a good snapshot that nobody has named. */
static void check_pruned(const struct process *p, const struct snapshot *s)
{
	u32 newer = 0, keep = p->intent.keep;
	bool own = false;

	for_each_snapshot(taken)
		own |= keep && taken->maker == p->pid && taken->good && same_series(s, taken) &&
		       taken->nr > s->nr;
	if (!own)
		wrong("s%u is deleted, but not by the command of a newer one of its series", s->nr);
	for_each_snapshot(other)
		newer += is_kept(other) && same_series(s, other) && other->nr > s->nr;
	if (newer < keep)
		wrong("s%u is pruned, although it is among the newest %u", s->nr, keep);
	count.pruned++;
}

/* A command goes by the name, which another snapshot may have got since it was typed. */
static bool is_named_by(const struct snapshot *s, const struct process *p)
{
	const struct snapshot *meant = p->intent.snapshot;

	return s && same_name(s->volume, meant->volume) && !strcmp(s->name, meant->name);
}

static void check_deleted(const struct process *p, struct snapshot *s)
{
	bool gives_up = s->maker == p->pid && s->moment == p->taken->moment;

	current->gave_up |= gives_up;
	if (s->good && !gives_up && !(p->intent.kind == DELETE_SNAPSHOT && is_named_by(s, p)))
		check_pruned(p, s);
	for_each_volume(v)
		if (v->from == s && !v->was_ready && !v->deleted && !v->orphan)
			wrong("s%u is deleted while v%u is being made from it", s->nr, v->nr);
	count.abandoned += is_tend(p);
	s->deleted = true;
}

/* Has @machine an older snapshot of the series of @s? */
static bool has_older(const struct snapshot *s, u32 machine)
{
	for_each_snapshot(other)
		if (is_kept(other) && same_series(s, other) &&
		    snapshot_taker(catalog_snapshot(&stored, other->uuid), machine))
			return true;
	return false;
}

static void check_room(const struct process *p, const struct snapshot *s,
		       const struct pool_snapshot *record)
{
	snapshot_for_each_taker(t, record) {
		const struct thin_space *space = &catalog_machine(&stored, t->machine)->space;

		if (space->data == 100 || space->metadata >= 80)
			wrong("n%u is to take s%u, but has no room", t->machine, s->nr);
		if (space->data >= 80 && p->intent.kind != ROLL_BACK && !has_older(s, t->machine))
			wrong("n%u is nearly full, and frees nothing for s%u", t->machine, s->nr);
	}
}

static struct snapshot *note_new(struct process *p, const struct pool_snapshot *record)
{
	struct snapshot *s = &w.snapshot[w.nr_snapshots];

	if (w.nr_snapshots == SNAPSHOTS || (p->intent.kind != TAKE && p->intent.kind != ROLL_BACK))
		wrong("nobody has asked for the snapshot %s", record->name);
	*s = (struct snapshot){
		.nr = w.nr_snapshots++, .moment = record->moment, .maker = p->pid,
		.volume = volume_of(record->group),
	};
	memcpy(s->uuid, record->uuid, sizeof(s->uuid));
	strcpy(s->name, record->name);
	sscanf(record->name, "series%u", &s->series);
	for_each_snapshot(other)
		if (!other->good && !other->deleted && !other->orphan && other->moment != s->moment)
			wrong("s%u is asked for while s%u is being taken", s->nr, other->nr);
	check_room(p, s, record);
	count.attempts_again += p->taken && p->taken->moment != s->moment;
	p->taken = s;
	p->gave_up = false;
	return s;
}

/* @p tells machines to free a snapshot that has counted there. */
static void check_given_up(const struct process *p, const struct snapshot *s,
			   const struct pool_snapshot *record)
{
	snapshot_for_each_taker(t, record) {
		struct replica *image = &node_of(t->machine)->image[s->nr];

		if (t->take != TAKE_FAILED || !image->counts)
			continue;
		if (p->intent.kind != GIVE_UP_SNAPSHOT || !is_named_by(s, p) ||
		    p->intent.from != t->machine || !count_holders(s))
			wrong("n%u is to give up s%u, unasked or as the last one", t->machine, s->nr);
		count.images_given_up++;
		image->counts = false;
	}
}

static void check_snapshot(const struct process *p, const struct pool_snapshot *record)
{
	struct snapshot *s = snapshot_of(record->uuid) ?: note_new(current, record);

	if (record->state == SNAPSHOT_DELETED && !s->deleted)
		check_deleted(p, s);
	if (record->state == SNAPSHOT_DELETED)
		return;
	if (s->deleted || (s->good && record->state != SNAPSHOT_GOOD))
		wrong("the record of s%u goes back", s->nr);
	check_holders(s, record);
	check_given_up(p, s, record);
	if (record->state != SNAPSHOT_GOOD || s->good)
		return;
	if (!count_holders(s))
		wrong("s%u is good, but no machine has it", s->nr);
	check_one_moment(s);
	count.snapshots++;
	s->good = true;
}

/* A volume that was replaced needs a record that says so: its own, or that of its heir. */
static void check_replaced(void)
{
	catalog_for_each(r, &stored, RECORD_VOLUME) {
		const struct volume *v = volume_of(r->volume.uuid);

		if (v->heir && r->volume.state != VOLUME_DELETED &&
		    !catalog_volume(&stored, v->heir->uuid))
			wrong("v%u was rolled back, and has its name again", v->nr);
	}
}

void oracle_snapshots_stored(const struct process *p, const struct record *old,
			     const struct record *new)
{
	if (old->kind == RECORD_SNAPSHOT && old->snapshot.state != SNAPSHOT_DELETED &&
	    (new->kind != RECORD_SNAPSHOT || memcmp(old->snapshot.uuid, new->snapshot.uuid, 16))) {
		struct snapshot *s = snapshot_of(old->snapshot.uuid);

		/* One without machines is given up and forgotten in one write. */
		if (s->good || new->kind != RECORD_FREE)
			wrong("the record of s%u is written over", s->nr);
		check_deleted(p, s);
	}
	if (new->kind == RECORD_SNAPSHOT)
		check_snapshot(p, &new->snapshot);
	check_replaced();
}

void oracle_free_image(const struct snapshot *s, const struct node *n)
{
	if (!s->deleted && n->image[s->nr].counts)
		wrong("n%u frees s%u, which counts there and is not deleted", n->id, s->nr);
	count.images_freed++;
}

/* ---- clones ---- */

static void check_rollback(struct volume *v)
{
	const struct snapshot *before = v->before;
	struct volume *old = v->replaces;

	if (!old || old->deleted || !same_name(old, v))
		wrong("v%u does not replace the volume that has its name", v->nr);
	if (old->was_ready && (!before || !is_kept(before) || before->volume != old ||
			       before->writes != old->writes || !count_holders(before)))
		wrong("v%u replaces v%u, whose last write is in no snapshot", v->nr, old->nr);
	count.rollbacks++;
	count.rollbacks_of_unready += !old->was_ready;
	count.rollbacks_in_a_row += old->was_ready && old->replaces;
	v->copies = old->copies;
	old->heir = v;
	oracle_deleted(old);
}

/* @record is the first one of the clone @v. */
void oracle_cloned(const struct process *maker, struct volume *v, const struct pool_volume *record)
{
	v->from = snapshot_of(record->from);
	v->replaces = volume_of(record->replaces);
	v->before = maker->taken;
	if (!is_named_by(v->from, maker))
		wrong("v%u is not made from the snapshot that was named", v->nr);
	if (!is_kept(v->from) || record->size != v->from->size)
		wrong("v%u is made from s%u, which is not good or has another size", v->nr,
		     v->from->nr);
	volume_for_each_place(p, record) {
		const struct replica *image = &node_of(p->machine)->image[v->from->nr];

		if (image->lv && !image->counts)
			wrong("n%u is to found v%u, but its snapshot does not count", p->machine,
			     v->nr);
		v->founders |= 1 << node_of(p->machine)->nr;
	}
	if (maker->intent.kind == ROLL_BACK)
		check_rollback(v);
}

/* @n makes its draft a member of a group of these @founders. */
void oracle_founder(const struct volume *v, const struct node *n, u32 founders)
{
	if (founders != v->founders || !(founders >> n->nr & 1))
		wrong("n%u has another list of the founders of v%u", n->id, v->nr);
	if (n->draft[v->nr].writes != v->from->writes || n->draft[v->nr].index != v->from->index)
		wrong("n%u founds v%u with other data than that of s%u", n->id, v->nr, v->from->nr);
	for_each_machine(other)
		if (founders >> other->nr & 1 && !snapshot_voter_on(v->from, other->id))
			wrong("n%u is a founder of v%u, but had no copy", other->id, v->nr);
}

void oracle_founder_starts(struct volume *v, struct node *n)
{
	if (v->begun >> n->nr & 1)
		wrong("n%u begins twice as a founder of v%u", n->id, v->nr);
	count.founders++;
	v->begun |= 1 << n->nr;
	n->copy[v->nr].unstarted = false;
}

/* ---- names and devices ---- */

/* The record of @v says that it is deleted, and no other volume has its name. */
void oracle_name_ends(const struct process *p, const struct volume *v)
{
	bool deletes = p->intent.kind == DELETE || p->intent.kind == DELETE_BY_FORCE;

	if (deletes ? strcmp(p->intent.name, v->name) : v->maker != p->pid || v->was_ready)
		wrong("v%u is deleted, although nobody has asked for that", v->nr);
	for_each_snapshot(s)
		if (v->was_ready && is_kept(s) && same_name(s->volume, v))
			wrong("v%u is deleted, although it has s%u", v->nr, s->nr);
}

void oracle_detach(const struct volume *v, const struct node *n)
{
	const struct volume *last = v;

	while (last->heir && !last->orphan)
		last = last->heir;
	if (!last->deleted && !last->orphan)
		wrong("n%u loses its device of v%u, and gets none of v%u", n->id, v->nr, last->nr);
}

void oracle_follow(const struct volume *v, const struct volume *heir)
{
	const struct volume *next = v->heir;

	while (next && next != heir)
		next = next->heir;
	if (!next)
		wrong("a device of v%u passes to v%u, which has not replaced it", v->nr, heir->nr);
	oracle_attach(heir);
	count.followed++;
	count.followed_past_one += heir != v->heir;
}
