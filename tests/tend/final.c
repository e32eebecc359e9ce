// SPDX-License-Identifier: GPL-2.0
/*
 * The faults end.  First the pool has to mend by itself all that it can.  Then an administrator
 * removes the dead machines and the hopeless volumes, and nothing may be left over.
 */
#include "snapshots.h"

#define PATIENCE_MS	(3600 * SECOND)
#define QUIET_MS	(130 * SECOND)	/* longer than the longest pause between two attempts */

char complaint[100];

static bool is_usable(const struct node *n, const struct volume *v)
{
	return n->runs && !n->copy[v->nr].spoilt;
}

static bool is_fit(const struct node *n, const struct volume *v)
{
	/* An unusable copy is built again in its place, but only from a group that has begun. */
	bool renews = n->runs && n->copy[v->nr].unusable && v->was_ready;

	return (is_usable(n, v) || renews) && !is_drained(&stored, n->id) && sectors_fit(n, v);
}

static bool has_kept_majority(const struct volume *v)
{
	u32 voters = 0, left = 0;
	bool has_data = false;

	for_each_member(m, &v->group) {
		voters += seen_votes(m->seen);
		if (!seen_votes(m->seen) || !member_copy(v, m) ||
		    !is_usable(node_of(m->machine), v))
			continue;
		left++;
		/* two-servers.md: while one server is alone, only that one can lead. */
		has_data |= !m->witness && !group_is_past_witness(v, m) &&
			    (!v->alone || v->alone == m->id);
	}
	return 2 * left > voters && has_data;
}

/* Can the volume get all its copies?  One that is not ready keeps the machines that it has. */
static bool has_hope(const struct volume *v, const struct pool_volume *record)
{
	u32 fit = 0;

	for_each_machine(n)
		fit += !n->witness && is_fit(n, v) &&
		       (record->state == VOLUME_READY || v->from || volume_wants(record, n->id));
	if (v->from && record->state == VOLUME_NEW)
		return fit >= v->copies && founders_are_left(v);
	return fit >= v->copies && (record->state == VOLUME_NEW || has_kept_majority(v));
}

static bool node_is_right(const struct node *n, const struct volume *v,
			  const struct pool_volume *record)
{
	const struct sight_member *m = v->deleted ? NULL : copy_member(v, n);
	const struct place *p = record ? volume_place(record, n->id) : NULL;
	const struct attachment *d = &n->device[v->nr];

	/* What a dead node has stays until the node is removed. */
	if (n->in_pool && !n->runs && !m)
		return true;
	/* An older image has brought back the copy of a volume whose record is gone. */
	if (!record && n->copy[v->nr].brought_back)
		return true;
	if (n->witness && n->runs && n->draft[v->nr].lv)
		return complain("v%u: n%u keeps the draft of a log", v->nr, n->id);
	/* Without another witness machine, a witness stays that is drained, or does not work. */
	if (n->witness && p && p->wanted && v->copies == 2 && !v->deleted && !witness_is_fit(n, v))
		return true;
	if (m && (!is_fit(n, v) || !p || !p->wanted || p->seen != SEEN_GOOD || p->own != OWN_WORKS))
		return complain("v%u: the copy of n%u is not as it should be", v->nr, n->id);
	if (!m && (p || (n->runs && n->copy[v->nr].lv)))
		return complain("v%u: n%u keeps a place or a logical volume", v->nr, n->id);
	if ((record && volume_has_user(record, n->id)) != (n->runs && d->listed) ||
	    (n->runs && d->listed && (v->deleted ? !awaits_heir(v) : !d->minor)))
		return complain("v%u: the device of n%u is not as it should be", v->nr, n->id);
	return true;
}

static bool group_is_whole(const struct volume *v, const struct pool_volume *record)
{
	if (record->state != VOLUME_READY || !v->leader)
		return complain("v%u is not ready, or has no leader", v->nr);
	if (!v->upgraded && !w.old_release)
		return complain("v%u is not upgraded", v->nr);
	if (group_copies(v) != v->copies)
		return complain("v%u has %u copies, not %u", v->nr, group_copies(v), v->copies);
	if (!witnesses_are_right(v))
		return false;
	for_each_member(m, &v->group)
		if (!m->witness && (m->seen != SEEN_GOOD || member_copy(v, m)->writes != v->writes))
			return complain("v%u: the member on n%u does not work", v->nr, m->machine);
	for_each_member(m, &v->group)
		if (blocks_are_lost(member_copy(v, m)))
			return complain("v%u: the copy of n%u lacks a block", v->nr, m->machine);
	if (v->size != record->wanted_size || record->size != v->size)
		return complain("v%u does not have its size", v->nr);
	return true;
}

static bool storm_lasts(void)
{
	for_each_machine(self) {
		struct sight_machine seen[MACHINES];
		u32 nr = 0;

		for_each_machine(n)
			if (n->in_pool)
				seen[nr++] = (struct sight_machine){
					n->id, n->gone, w.now - self->lost_at[n->nr]
				};
		if (self->runs && is_storm(seen, nr, &stored))
			return true;
	}
	return false;
}

static bool volume_is_right(const struct volume *v, bool tidied)
{
	const struct pool_volume *record = catalog_volume(&stored, v->uuid);

	if (v->orphan)
		return true;
	if (record && !v->deleted) {
		if (!tidied && (!has_hope(v, record) || storm_lasts() || witness_awaits_repair(v)))
			return true;
		if (!group_is_whole(v, record))
			return false;
	}
	for_each_node(n)
		if (!node_is_right(n, v, record))
			return false;
	if (record && v->deleted && tidied)
		return complain("v%u is deleted, but keeps its record", v->nr);
	return true;
}

static bool all_is_right(bool tidied)
{
	if (!snapshots_are_right(tidied))
		return false;
	for_each_volume(v)
		if (!volume_is_right(v, tidied))
			return false;
	for_each_node(n) {
		if (tidied && n->in_pool && n->gone)
			return complain("n%u cannot be removed", n->id);
		if (!n->in_pool && catalog_machine(&stored, n->id))
			return complain("n%u has left, but keeps its record", n->id);
	}
	if (tidied && w.now < w.written_at + QUIET_MS)
		return complain("the catalog is written to for ever");
	return true;
}

static struct node *administrator(void)
{
	struct node *n = w.node;

	while (!n->runs)
		n++;
	return n;
}

void delete_if_hopeless(struct node *admin, struct volume *v)
{
	const struct pool_volume *record = catalog_volume(&stored, v->uuid);

	if (record && !v->deleted && !has_hope(v, record) && !tidy_snapshots(admin, v)) {
		/* The device may still be that from before a rollback. */
		for_each_volume(other)
			admin->device[other->nr].open &= !same_name(other, v);
		command_delete(admin, v, true);
	}
}

/* Only the first command that is due begins. */
static void tidy(void)
{
	struct node *admin = administrator();

	for_each_machine(n)
		if (n->in_pool && n->gone && !is_drained(&stored, n->id))
			command_drain(admin, n, true);
	for_each_volume(v)
		delete_if_hopeless(admin, v);
	tidy_lost_snapshots(admin);
	witness_repair_disks();
	for_each_node(n)
		if (n->in_pool && n->gone && chance(500))
			command_remove(admin, n);
}

/* tend cannot tell whose copy this is, and asks the administrator to run 'lvremove'. */
static void remove_unreadable(void)
{
	for_each_machine(n)
		for_each_volume(v)
			if (n->copy[v->nr].headless && !v->deleted && !copy_member(v, n))
				lv_lose_copy(n, v);
}

static void settle(bool tidies)
{
	u64 deadline = w.now + PATIENCE_MS;

	do {
		if (w.now > deadline)
			wrong("in the end, %s", complaint);
		if (catalog_replace_after(&stored) != w.replace_after)
			command(administrator(), "set " POOL " replace-after=%ums",
				(u32)w.replace_after);
		remove_unreadable();
		if (w.loses_blocks)
			blocks_tidy(administrator());
		if (tidies)
			tidy();
		run_for(10 * SECOND);
	} while (!all_is_right(tidies));
}

void final(void)
{
	trace("the faults end");
	w.calm = true;
	for_each_node(n)
		memset(n->ails_until, 0, sizeof(n->ails_until));
	room_for_all();
	faults_step();
	/* Before the upgrade, a copy that is to leave waits for its machine's writer. */
	for_each_node(n)
		for_each_volume(v)
			n->device[v->nr].open &= v->upgraded;
	settle(false);
	trace("the administrator tidies up");
	settle(true);
	if (w.moves_copies && !w.old_release) {
		blocks_make_readable();
		placement_final(administrator());
		settle(true);
	}
	if (w.loses_blocks && w.moves_copies && !w.old_release) {
		blocks_final_move(administrator());
		settle(true);
		blocks_final_fewer(administrator());
		settle(true);
		if (chance(200))
			blocks_final_differing(administrator());
		settle(true);
	}
	if (w.crowded) {
		room_final();
		settle(true);
		room_final_snapshot();
		settle(true);
		story_busy_machine();
		story_accepted_snapshot();
		settle(true);
	}
	if (w.moves_copies && !w.old_release && chance(200)) {
		story_same_order();
		settle(true);
	}
	if (w.takes_snapshots && chance(200)) {
		story_suspect_founder();
		settle(true);
	}
	if (w.loses_blocks && !w.old_release)
		blocks_final_verdict();
	leaving_final(administrator());
	for_each_volume(v) {
		count.whole_at_end += v->was_ready && !v->deleted && !v->orphan;
		count.witnesses_at_end += !v->deleted && v->group.nr > group_copies(v);
	}
}
