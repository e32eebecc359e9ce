// SPDX-License-Identifier: GPL-2.0
/*
 * Is the pool's verdict true, and does its advice help?  No new faults come, but the present ones
 * stay.  An administrator does only what the findings advise, until the pool is well.  The groups
 * have no verdict of their own here; ../sim checks that one.
 */
#include "../../userspace/pool/status/report.h"
#include "snapshots.h"

#define LAG_MS		(900 * SECOND)	/* a deposed leader may mislead the catalog for 600 s */
#define ROUND_MS	(10 * SECOND)
#define ROUNDS		360
#define LASTING		(1 << AIL_DISK | 1 << AIL_FULL | 1 << AIL_NEARLY_FULL | 1 << AIL_LVM_SILENT)

/* The administrator's machine, and the pool as that knows it */
static struct node *admin;
static struct catalog catalog;
static struct pool pool = {
	.name = POOL, .thin = &(struct thin){ }, .sight = &(struct sight){ }, .catalog = &catalog
};

static enum raftblk_cause ask_judge(finding_fn *found)
{
	static const struct pool_facts facts = { .pool = &pool, .tended = true };

	current = &admin->command;
	spec_put(pool.root);
	pool.root = NULL;
	pool.self = admin->id;
	pool_look_at_root(&pool);
	pool_look_at_volumes(&pool);
	memcpy(&catalog, &stored, (u8 *)&stored.record[stored.nr] - (u8 *)&stored);
	catalog_settle(&catalog);
	return judge_pool(&facts, found, NULL).cause;
}

/* ---- the truth ---- */

static bool is_healthy(const struct node *n)
{
	/* The disk and the room of a witness matter only to the volumes that need them. */
	if (n->witness)
		return reaches(admin, n) && !ails(n, AIL_LVM_SILENT);
	return reaches(admin, n) && !n->thin_failed && !ails(n, AIL_DISK) && !ails(n, AIL_FULL) &&
	       !ails(n, AIL_NEARLY_FULL) && !ails(n, AIL_LVM_SILENT) &&
	       room_used(n) < n->thin_bytes / 100 * 81;
}

static u32 good_copies(const struct volume *v)
{
	u32 nr = 0;

	for_each_member(m, &v->group)
		nr += v->leader && !m->witness && m->seen == SEEN_GOOD &&
		      member_copy(v, m)->writes == v->writes;
	return nr;
}

/* Each copy has a machine that could keep it. */
static bool has_machines(const struct pool_volume *record)
{
	u32 nr = 0;

	volume_for_each_place(p, record)
		nr += p->wanted && is_healthy(node_of(p->machine)) &&
		      !is_drained(&stored, p->machine) && !(w.crowded && p->seen != SEEN_GOOD);
	return nr >= record->copies;
}

static bool advises_rescue(const struct clause *c)
{
	return c->advice == ADVICE_RESCUE || c->advice == ADVICE_RESCUE_OLDER;
}

static bool volume_is_true(const struct pool_volume *record)
{
	const struct volume *v = volume_of(record->uuid);
	bool serves = v->leader && !group_waits_for_data(v);
	struct finding f = judge_volume(&pool, record);

	if (f.cause == RAFTBLK_CAUSE_NONE && good_copies(v) < v->copies)
		return complain("v%u is ok, but lacks a copy", v->nr);
	if (f.cause == RAFTBLK_CAUSE_NONE && witness_is_missing(v))
		return complain("v%u is ok, but lacks its witness", v->nr);
	for_each_member(m, &v->group)
		if (f.cause == RAFTBLK_CAUSE_NONE && blocks_are_lost(member_copy(v, m)))
			return complain("v%u is ok, but n%u has lost a block", v->nr, m->machine);
	if ((raftblk_cause_grade(f.cause) == RAFTBLK_GRADE_STOPPED) == serves)
		return complain("v%u has %s leader with data", v->nr, serves ? "a" : "no");
	if (v->leader && f.good != good_copies(v))
		return complain("v%u has %u good copies, not %u", v->nr, good_copies(v), f.good);
	for_each_clause(c, &f.advice) {
		if (c->advice == ADVICE_ADD_MACHINE && has_machines(record))
			return complain("v%u needs no other machine", v->nr);
		for (u32 i = 0; advises_rescue(c) && i < c->on.nr; i++)
			if (node_of(c->on.id[i])->copy[v->nr].state != COPY_UP ||
			    node_of(c->on.id[i])->witness)
				return complain("n%u cannot rescue v%u", c->on.id[i], v->nr);
	}
	return true;
}

static bool pool_is_well(void)
{
	if (catalog_count(&stored, RECORD_DAMAGED))
		return complain("it is ok with a damaged record");
	for_each_machine(n)
		if (n->in_pool && !is_healthy(n) &&
		    !(n->runs && is_drained(&stored, n->id)))
			return complain("it is ok, but n%u is not", n->id);
	for_each_volume(v)
		if (!v->deleted && !v->orphan && good_copies(v) < v->copies)
			return complain("it is ok, but v%u lacks a copy", v->nr);
	return true;
}

static void ignore(const struct finding *f, void *unused)
{
}

static bool all_agree(void)
{
	enum raftblk_cause own = ask_judge(ignore), other = own;
	struct node *home = admin;

	for_each_machine(n) {
		admin = n;
		if (n->in_pool && n->has_root && other == own)
			other = ask_judge(ignore);
	}
	admin = home;
	return other == own || complain("the machines come to different verdicts");
}

static bool verdict_is_true(void)
{
	if (ask_judge(ignore) == RAFTBLK_CAUSE_NONE && !pool_is_well())
		return false;
	/* Behind a cut, or with a damaged record, the machines cannot all report. */
	if (w.heal_at || catalog_count(&stored, RECORD_DAMAGED))
		return true;
	catalog_for_each(r, &catalog, RECORD_VOLUME)
		if (r->volume.state == VOLUME_READY && !volume_is_true(&r->volume))
			return false;
	return all_agree();
}

/* ---- the advice ---- */

static void start(struct node *n)
{
	if (n->in_pool && !n->runs && !n->gone)
		node_boot(n);
}

/* tend asks for this in its error. */
static void close_stopped(struct node *n)
{
	for_each_volume(v)
		n->device[v->nr].open &= v->upgraded || n->copy[v->nr].state != COPY_STOPPED;
}

/* 'member remove' names the snapshots that have to go first. */
static void remove_gone(struct node *n)
{
	tidy_lost_snapshots(admin);
	command_remove(admin, n);
}

static void follow_on_witness(struct node *n, enum pool_advice advice, const struct volume *v)
{
	if (advice == ADVICE_ADD_WITNESS_DISK) {
		count.log_room_advised++;
		n->log_room++;
		n->ails_until[AIL_FULL] = n->ails_until[AIL_NEARLY_FULL] = 0;
	}
	if (advice == ADVICE_CHECK_WITNESS || advice == ADVICE_MEND_DISK)
		n->ails_until[AIL_DISK] = 0;
	if (advice == ADVICE_CHECK_WITNESS)
		n->copy[v->nr].unusable = n->copy[v->nr].spoilt;
}

static void follow_on(struct node *n, enum pool_advice advice, const struct volume *v)
{
	if (n->witness)
		follow_on_witness(n, advice, v);
	if (advice == ADVICE_START)
		start(n);
	else if (advice == ADVICE_REPLACE_DISK && n->gone)
		disk_replace(n);
	else if (advice == ADVICE_DRAIN_IF_GONE && n->gone)
		command_drain(admin, n, true);
	else if (advice == ADVICE_REMOVE_IF_GONE && n->gone)
		remove_gone(n);
	else if (advice == ADVICE_UNDRAIN || advice == ADVICE_REMOVE_OR_UNDRAIN)
		command_drain(admin, n, false);
	else if (advice == ADVICE_EXTEND_DATA && ails(n, AIL_FULL))
		n->ails_until[AIL_FULL] = 0;
	else if (advice == (fills_metadata(n) ? ADVICE_EXTEND_METADATA : ADVICE_EXTEND_DATA))
		n->ails_until[AIL_NEARLY_FULL] = 0;
	else if (advice == ADVICE_REPAIR_THIN && n->thin_failed)
		thin_pool_repair(n);
	else if (advice == ADVICE_REPAIR_THIN || advice == ADVICE_ACTIVATE_THIN ||
		 advice == ADVICE_CHECK_LVM)
		n->ails_until[AIL_DISK] = n->ails_until[AIL_LVM_SILENT] = 0;
	else if (advice == ADVICE_CHECK_DISK || advice == ADVICE_ASK_MACHINE)
		n->copy[v->nr].unusable = n->copy[v->nr].spoilt;
	else if (advice == ADVICE_CLOSE || advice == ADVICE_CLOSE_OTHERS)
		n->device[v->nr].open &= v->upgraded;
	else if (advice == ADVICE_READ_JOURNAL)
		close_stopped(n);
}

static void follow_on_room(const struct finding *f, const struct clause *c)
{
	struct node *n = node_of(f->machine ?: 1);

	if (c->advice == ADVICE_EXTEND_DATA)
		n->thin_bytes += c->amount << 20;
	/* "or make room on one" */
	if (c->advice == ADVICE_ADD_MACHINE)
		any_machine()->thin_bytes += GIB;
	if (c->advice != ADVICE_GIVE_UP_SNAPSHOTS)
		return;
	count.room_advised++;
	for_each_snapshot(s)
		if (!s->deleted && !strcmp(s->volume->name, f->name) && n->image[s->nr].lv)
			command_snapshot_give_up(admin, s, n);
}

static bool add_machine(bool witness)
{
	for_each_machine(n) {
		if (n->in_pool || n->gone)
			continue;
		n->large_sectors &= !witness;
		node_join(n, witness);
		return true;
	}
	return false;
}

/* The model has no rescue, no backup and few machines.  A volume that needs them is deleted. */
static void give_up(const struct finding *f)
{
	for_each_machine(n)
		if (n->in_pool && !n->runs && !n->gone)
			return;
	catalog_for_each(r, &catalog, RECORD_VOLUME)
		if (f->volume ? f->volume == &r->volume : volume_wants(&r->volume, f->machine))
			delete_if_hopeless(admin, volume_of(r->volume.uuid));
}

/* The model has few machines.  Without another one, the witness gets a disk with small sectors. */
static void add_witness(const struct volume *v)
{
	for_each_machine(n)
		if (witness_is_fit(n, v))
			return;
	if (add_machine(true))
		return;
	for_each_machine(n) {
		if (!n->witness || !n->runs)
			continue;
		n->large_sectors = false;
		node_power_off(n, w.now);
	}
}

static void follow(const struct finding *f, void *unused)
{
	struct volume *v = f->volume ? volume_of(f->volume->uuid) : NULL;

	trace("%s: %s. Next: %s", f->name ?: POOL, report_words(f).why, report_words(f).next);
	if (catalog_is_witness(&stored, f->machine) && strstr(report_words(f).why, "thin pool"))
		wrong("status speaks of a thin pool on the witness n%u", f->machine);
	for_each_clause(c, &f->advice) {
		/* Any order has to work. */
		if (chance(500))
			continue;
		for (u32 i = 0; i < c->on.nr; i++)
			follow_on(node_of(c->on.id[i]), c->advice, v);
		if (w.crowded)
			follow_on_room(f, c);
		if (c->advice == ADVICE_WRITE_BLOCKS && chance(200))
			blocks_rewrite(v);
		else if (c->advice == ADVICE_GIVE_UP_BLOCKS)
			command_force(admin, v);
		else if (c->advice == ADVICE_RECONNECT || c->advice == ADVICE_CHECK_NETWORK)
			net_heal();
		else if (c->advice == ADVICE_AWAIT_CATALOG || c->advice == ADVICE_RESCUE_CATALOG)
			root_rescue();
		else if (advises_rescue(c) || c->advice == ADVICE_RESTORE ||
			 c->advice == ADVICE_DELETE || c->advice == ADVICE_ASK_COPY ||
			 (c->advice == ADVICE_ADD_MACHINE && !add_machine(false)))
			give_up(f);
		else if (c->advice == ADVICE_ADD_WITNESS)
			add_witness(v);
	}
}

/* Without a majority there is no catalog, and the root's own verdict says what to do. */
static void log_in(void)
{
	for (admin = any_machine(); !admin->has_root; admin = any_machine()) {
		if (admin->runs)
			net_heal();
		start(admin);
	}
}

bool verdict_is_ok(void)
{
	log_in();
	return ask_judge(ignore) == RAFTBLK_CAUSE_NONE;
}

void verdict_follow(void)
{
	for (u32 round = 0; round < ROUNDS; round++) {
		u64 deadline = w.now + LAG_MS;

		do {
			if (w.now > deadline)
				wrong("the verdict stays false: %s", complaint);
			run_for(ROUND_MS);
			log_in();
		} while (!verdict_is_true());
		if (ask_judge(follow) == RAFTBLK_CAUSE_NONE)
			return;
		count.advised++;
	}
	wrong("the advice does not make the pool well");
}

void verdict_check(void)
{
	trace("the administrator reads the status");
	w.calm = true;
	for_each_machine(n)
		for (enum ailment a = 0; a < AILMENTS; a++)
			n->ails_until[a] = ails(n, a) && LASTING >> a & 1 ? FOR_EVER : 0;
	verdict_follow();
	if (w.old_release) {
		story_other_writer(admin);
		verdict_follow();
	}
	/* By chance, a full thin pool is seldom the only fault. */
	if (chance(300)) {
		any_machine()->ails_until[chance(500) ? AIL_FULL : AIL_NEARLY_FULL] = FOR_EVER;
		verdict_follow();
	}
}
