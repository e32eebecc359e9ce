// SPDX-License-Identifier: GPL-2.0
/* Faults that chance alone seldom brings.  Most aim at a new member while the catalog lags. */
#include "../../userspace/pool/admin/admin.h"
#include "world.h"

#define AT_JOINS	(1U << 20)	/* in @w.faults */

static bool is_wanted(const struct volume *v, const struct node *n)
{
	const struct pool_volume *record = catalog_volume(&stored, v->uuid);

	return record && volume_wants(record, n->id);
}

/* The machine that was to leave may soon be the only one that can take the copy. */
static void spoil_leaver(struct volume *v, struct node *n)
{
	command_drain(any_machine(), n, false);
	if (chance(300))
		lv_lose_copy(n, v);
	else
		spoil_copy(n, v);
}

/* @current is about to join @v.  Meanwhile its machine is given up, and the leader is slow. */
void ambush_join(struct volume *v)
{
	if (w.calm || !(w.faults & AT_JOINS) || !v->was_ready || chance(500))
		return;
	command_drain(any_machine(), current->node, true);
	for_each_member(m, &v->group)
		if (v->copies > 2 && !is_wanted(v, node_of(m->machine)) && chance(700))
			spoil_leaver(v, node_of(m->machine));
	for (u32 i = rnd(60); i && is_wanted(v, current->node); i--)
		process_sleep(SECOND);
	if (w.calm || !v->leader)
		return;
	if (v->copies > 1 && chance(500))
		group_depose(v, rnd(300 * SECOND));
	else if (w.holder != &v->leader->tend)
		v->leader->tend.at += rnd(90 * SECOND);
}

/* A tend is slow to upgrade @v, and meanwhile a user wants other copies. */
void ambush_upgrade(struct volume *v)
{
	if (w.calm || !w.moves_copies || !is_tend(current) || chance(300))
		return;
	if (chance(300))
		command_copies(any_machine(), v, 1);
	else if (chance(500))
		command_move(any_machine(), v, current->node->id, any_machine()->id);
	else
		command_balance(any_machine());
	process_sleep(rnd(30 * SECOND));
}

/* 'member remove' is slow.  Meanwhile its machine is undrained, and gets copies. */
REPLACE(int, pool_ask_removal, const struct target *root, struct raftblk_change *request)
{
	struct node *n = node_of(request->to);

	if (!w.calm && n->runs && !is_client(n) && chance(700)) {
		command_drain(n, n, false);
		process_sleep(10 * SECOND);
		if (!w.calm) {
			command_create(n, rnd(2 * CREATES));
			command_drain(any_machine(), any_machine(), true);
		}
		process_sleep(rnd(90 * SECOND));
	}
	return __real_pool_ask_removal(root, request);
}

/* A member stops while its record says that it has left. */
static void stop_unlisted(struct volume *v, const struct place *p)
{
	struct node *n = node_of(p->machine);
	const struct sight_member *m = copy_member(v, n);
	struct replica *copy = &n->copy[v->nr];

	if (!m || p->seen != SEEN_ABSENT || copy->state != COPY_UP)
		return;
	if (p->wanted) {
		if (v->was_ready && chance(10))
			spoil_copy(n, v);
	} else if (chance(seen_votes(m->seen) ? 500 : 100)) {
		trace("v%u: the copy of n%u stops", v->nr, n->id);
		module_stop(copy);
	}
}

/* The copy that is to replace a bad one fails too. */
static void spoil_successor(struct volume *v)
{
	for_each_member(old, &v->group)
		for_each_member(m, &v->group)
			if (m->replaces == old->id && old->seen == SEEN_BAD && chance(300))
				spoil_copy(node_of(m->machine), v);
}

/* tend frees no copy without a record.  So it has several errors to report, and for good. */
static void spoil_orphans(struct node *n)
{
	u32 nr = 0;

	for_each_volume(v)
		nr += v->orphan && n->copy[v->nr].member;
	for_each_volume(v)
		if (nr > 1 && v->orphan && n->copy[v->nr].member)
			spoil_copy(n, v);
}

void ambush_step(void)
{
	spoil_orphans(&w.node[0]);
	if (w.calm || !(w.faults & AT_JOINS))
		return;
	for_each_volume(v) {
		spoil_successor(v);
		if (v->copies == 1 && v->leader && chance(3))
			command_drain(any_machine(), v->leader, true);
	}
	catalog_for_each(r, &stored, RECORD_VOLUME)
		volume_for_each_place(p, &r->volume)
			stop_unlisted(volume_of(r->volume.uuid), p);
}
