// SPDX-License-Identifier: GPL-2.0
/* What has to hold for snapshots and clones after the faults. */
#include "snapshots.h"

/* Do most founders run, and have their copy, or the snapshot for their first one? */
bool founders_are_left(const struct volume *v)
{
	u32 left = 0;

	for_each_machine(n) {
		if (!n->runs || !(v->founders >> n->nr & 1))
			continue;
		if (v->made >> n->nr & 1)
			left += n->copy[v->nr].lv && !n->copy[v->nr].spoilt &&
				n->copy[v->nr].member == snapshot_voter_on(v->from, n->id)->id;
		else
			left += n->image[v->from->nr].lv && !n->image[v->from->nr].untrusted;
	}
	return 2 * left > __builtin_popcount(v->founders);
}

bool awaits_heir(const struct volume *v)
{
	while (v->heir)
		v = v->heir;
	return !v->deleted && !v->was_ready && !v->orphan;
}

static bool clone_is_right(const struct volume *v)
{
	for_each_machine(n)
		if (n->runs && n->draft[v->nr].lv)
			return complain("v%u: n%u keeps a draft", v->nr, n->id);
	if (!v->was_ready && !v->deleted && !v->orphan && founders_are_left(v))
		return complain("v%u has its founders, but is not ready", v->nr);
	return true;
}

static bool snapshot_is_right(const struct snapshot *s, bool tidied)
{
	const struct pool_snapshot *record = catalog_snapshot(&stored, s->uuid);

	if (record && !s->good && !s->deleted)
		return complain("s%u is being taken for ever", s->nr);
	if (record && s->deleted && tidied)
		return complain("s%u is deleted, but keeps its record", s->nr);
	for_each_machine(n) {
		const struct taker *t = record ? snapshot_taker(record, n->id) : NULL;
		bool has = n->image[s->nr].lv;
		/* A suspect one stays, but does not count. */
		enum take take = has && n->image[s->nr].lv->suspicion ? TAKE_ASKED : TAKE_HAS;

		if (n->runs ? has != !!t || (t && (s->deleted || t->take != take)) :
			      t && !n->in_pool)
			return complain("s%u is not as it should be on n%u", s->nr, n->id);
	}
	return true;
}

bool snapshots_are_right(bool tidied)
{
	for_each_snapshot(s)
		if (!s->orphan && !snapshot_is_right(s, tidied))
			return false;
	for_each_volume(v)
		if (v->from && !clone_is_right(v))
			return false;
	return true;
}

/* A snapshot may wait for a clone that has to go first, so other commands get their turn. */
bool tidy_snapshots(struct node *admin, const struct volume *v)
{
	for_each_snapshot(s) {
		if (!v->was_ready || !same_name(s->volume, v) || s->deleted || s->orphan)
			continue;
		if (chance(500))
			command_snapshot_delete(admin, s);
		return true;
	}
	return false;
}

void tidy_lost_snapshots(struct node *admin)
{
	catalog_for_each(r, &stored, RECORD_SNAPSHOT) {
		bool lost = r->snapshot.state == SNAPSHOT_GOOD &&
			    snapshot_count(&r->snapshot, TAKE_HAS);

		snapshot_for_each_taker(t, &r->snapshot)
			lost &= t->take != TAKE_HAS || node_of(t->machine)->gone;
		if (lost && chance(500))
			command_snapshot_delete(admin, snapshot_of(r->snapshot.uuid));
	}
}
