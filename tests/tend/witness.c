// SPDX-License-Identifier: GPL-2.0
/*
 * Machines that are only witnesses (--witness), and what must hold for them.  Nothing here asks the
 * code under test which machine is a witness.
 */
#include "world.h"

#define LOG_BYTES	(68ULL << 20)

/* ---- the machines ---- */

/* A pool of release 0.3 gets its witness late, and so do some others. */
u32 witness_init(void)
{
	u32 servers = chance(250) ? 3 : 2;
	u32 witnesses = w.old_release || chance(150) ? 0 : chance(200) ? 2 : 1;

	for_each_machine(n)
		n->log_room = chance(300) ? rnd(5) : VOLUMES;
	for (u32 i = 0; i < witnesses; i++) {
		struct node *n = &w.node[rnd(servers + witnesses)];

		i -= n->witness;
		n->witness = true;
	}
	return servers + witnesses;
}

/* A pool without a witness soon gets one. */
void witness_step(void)
{
	for_each_machine(n)
		if (n->in_pool && n->witness)
			return;
	if (!chance(15) || !any_machine()->has_root)
		return;
	for_each_machine(n) {
		if (n->in_pool || n->gone)
			continue;
		count.witnesses_late++;
		node_join(n, true);
		return;
	}
}

u64 witness_free_bytes(const struct node *n)
{
	u64 bytes = n->log_room * LOG_BYTES;

	if (ails(n, AIL_FULL) || ails(n, AIL_NEARLY_FULL))
		return 0;
	for_each_volume(v)
		bytes -= or_zero(n->copy[v->nr].lv, bytes) + or_zero(n->draft[v->nr].lv, bytes);
	return bytes;
}

bool witness_is_fit(const struct node *n, const struct volume *v)
{
	const struct replica *log = &n->copy[v->nr];

	return n->witness && n->runs && !is_drained(&stored, n->id) && sectors_fit(n, v) &&
	       (!log->spoilt || log->unusable);
}

/* ---- the oracle ---- */

/* Count the places of this kind in @record that are good and wanted. */
static u32 count_good(const struct pool_volume *record, bool witness)
{
	u32 nr = 0;

	volume_for_each_part(p, record)
		nr += node_of(p->machine)->witness == witness && p->wanted && p->seen == SEEN_GOOD;
	return nr;
}

void witness_stored(const struct volume *v, const struct pool_volume *old,
		    const struct pool_volume *new)
{
	u32 wanted = 0, voting_copies = 0;
	bool chosen = false;

	volume_for_each_part(p, new) {
		bool witness = node_of(p->machine)->witness;

		voting_copies += !witness && seen_votes(p->seen);
		wanted += witness && p->wanted;
		chosen |= witness && p->wanted && !(old && volume_wants(old, p->machine));
		if (witness && (p->founds || new->founder == p->machine))
			wrong("the witness n%u is to found v%u", p->machine, v->nr);
	}
	if (wanted > 1)
		wrong("v%u wants %u witnesses", v->nr, wanted);
	if (chosen && new->copies != 2)
		wrong("v%u has %u copies, and gets a witness", v->nr, new->copies);
	if (chosen && old && voting_copies < 2)
		wrong("v%u has one copy that votes, and gets a witness", v->nr);
	if (old && old->state != VOLUME_READY && new->state == VOLUME_READY)
		count.ready_with_witness += count_good(new, true) && count_good(new, false) == 1;
}

/* @n is about to make @lv. */
void witness_check_lv(const struct node *n, const struct lv *lv)
{
	if (n->witness && (lv->kind != LV_DRAFT || lv->bytes != LOG_BYTES))
		wrong("the witness n%u makes %s, which is no log", n->id, lv->path);
	if (n->witness == !!lv->thin[0])
		wrong("n%u makes %s, which is thick or thin against its role", n->id, lv->path);
}

void witness_check_join(const struct volume *v, const struct node *n, u32 replaces, bool witness)
{
	if (witness != n->witness)
		wrong("n%u asks to join v%u in the wrong role", n->id, v->nr);
	for_each_member(m, &v->group)
		if (m->id == replaces && m->witness != witness)
			wrong("v%u: a witness and a copy are to replace each other", v->nr);
}

/* @current removes @m.  A tend is judged by what it saw, because the group may have changed. */
void witness_check_removal(const struct volume *v, const struct sight_member *m)
{
	const struct pool_volume *record;
	const struct sight_copy *seen;
	u32 copies = 0, witnesses = 0;
	bool works = false;

	count.witnesses_dropped += m->witness;
	if (!is_tend(current))
		return;
	if (current->node->witness && seen_votes(m->seen))
		wrong("v%u: the witness n%u removes a voter", v->nr, current->node->id);
	record = catalog_volume(current->catalog, v->uuid);
	seen = sight_copy(current->sight, v->uuid);
	if (!seen || !seen->leads)
		return;
	for_each_member(other, &seen->group) {
		if (other->id == m->id)
			works = other->seen == SEEN_GOOD;
		else if (other->seen == SEEN_GOOD)
			*(node_of(other->machine)->witness ? &witnesses : &copies) += 1;
	}
	if (works && (copies < record->copies || (m->witness && record->copies == 2 && !witnesses)))
		wrong("v%u loses its member on n%u, which it still needs", v->nr, m->machine);
}

/* ---- after the faults ---- */

static bool has_good_witness(const struct volume *v)
{
	for_each_member(m, &v->group)
		if (m->witness && m->seen == SEEN_GOOD)
			return true;
	return false;
}

bool witness_is_missing(const struct volume *v)
{
	for_each_machine(n)
		if (v->copies == 2 && witness_is_fit(n, v))
			return !has_good_witness(v);
	return false;
}

bool witness_awaits_repair(const struct volume *v)
{
	bool fails = false;

	for_each_machine(n) {
		if (witness_is_fit(n, v))
			return false;
		fails |= n->witness && n->copy[v->nr].spoilt && !n->copy[v->nr].unusable;
	}
	return fails && v->copies == 2 && v->group.nr > group_copies(v) + 1;
}

/* The disk reads again, and shows that the log is damaged. */
void witness_repair_disks(void)
{
	for_each_machine(n)
		for_each_volume(v)
			if (n->witness && witness_awaits_repair(v))
				n->copy[v->nr].unusable = n->copy[v->nr].spoilt;
}

bool witnesses_are_right(const struct volume *v)
{
	u32 nr = v->group.nr - group_copies(v);

	if (nr > (v->copies == 2))
		return complain("v%u has %u copies, and keeps %u witnesses", v->nr, v->copies, nr);
	if (witness_is_missing(v))
		return complain("v%u has no witness that works", v->nr);
	for_each_member(m, &v->group) {
		if (!m->witness || witness_is_fit(node_of(m->machine), v))
			continue;
		for_each_machine(n)
			if (witness_is_fit(n, v))
				return complain("v%u keeps its witness on n%u", v->nr, m->machine);
	}
	return true;
}
