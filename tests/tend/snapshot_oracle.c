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
			fail("s%u lacks a write that came before one in s%u", s->nr, other->nr);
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
		struct image *image = &node_of(t->machine)->image[s->nr];

		if (t->take != TAKE_HAS || !image->exists)
			continue;
		if (!s->paused || image->writes != s->writes || record->size != s->size)
			fail("s%u counts on n%u, but is not of its moment", s->nr, t->machine);
		image->counts = true;
	}
}

static bool same_series(const struct snapshot *a, const struct snapshot *b)
{
	return a->series && a->series == b->series && a->volume->name == b->volume->name;
}

/* @p deletes a good snapshot that nobody has named. */
static void check_pruned(const struct process *p, const struct snapshot *s)
{
	const struct attempt *a = &p->attempt;
	u32 newer = 0;
	bool own = false;

	for (u32 i = 0; a->keep && i < a->nr; i++) {
		const struct snapshot *taken = snapshot_of(a->snap[i].uuid);

		own |= taken->told && same_series(s, taken) && taken->rank > s->rank;
	}
	if (!own)
		fail("s%u is deleted, but not by the command of a newer one of its series", s->nr);
	for_each_snapshot(other)
		newer += is_kept(other) && same_series(s, other) && other->rank > s->rank;
	if (newer < a->keep)
		fail("s%u is pruned, although it is among the newest %u", s->nr, a->keep);
	count.pruned++;
}

static void check_deleted(const struct process *p, struct snapshot *s)
{
	if (s->good && !s->doomed)
		check_pruned(p, s);
	for_each_volume(v)
		if (v->from == s && v->recorded && !v->was_ready && !v->deleted && !v->orphan)
			fail("s%u is deleted while v%u is being made from it", s->nr, v->nr);
	count.abandoned += p == &p->node->tend;
	s->deleted = true;
}

static void note_new(struct snapshot *s, const struct pool_snapshot *record)
{
	for_each_snapshot(other) {
		if (!other->volume)
			continue;
		s->rank++;
		if (!other->good && !other->deleted && !other->orphan && other->moment != s->moment)
			fail("s%u is asked for while s%u is being taken", s->nr, other->nr);
	}
	s->volume = volume_of(record->group);
	sscanf(record->name, "series%u", &s->series);
}

static void check_snapshot(const struct process *p, const struct pool_snapshot *record)
{
	struct snapshot *s = snapshot_of(record->uuid);

	if (!s->volume)
		note_new(s, record);
	if (record->state == SNAPSHOT_DELETED && !s->deleted)
		check_deleted(p, s);
	if (record->state == SNAPSHOT_DELETED)
		return;
	if (s->deleted || (s->good && record->state != SNAPSHOT_GOOD))
		fail("the record of s%u goes back", s->nr);
	check_holders(s, record);
	if (record->state != SNAPSHOT_GOOD || s->good)
		return;
	if (!count_holders(s))
		fail("s%u is good, but no machine has it", s->nr);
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
			fail("v%u was rolled back, and has its name again", v->nr);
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
			fail("the record of s%u is written over", s->nr);
		check_deleted(p, s);
	}
	if (new->kind == RECORD_SNAPSHOT)
		check_snapshot(p, &new->snapshot);
	check_replaced();
}

void oracle_free_image(const struct snapshot *s, const struct node *n)
{
	if (!s->deleted && n->image[s->nr].counts)
		fail("n%u frees s%u, which counts there and is not deleted", n->id, s->nr);
}

/* ---- clones ---- */

static void check_rollback(struct volume *v)
{
	const struct snapshot *before = v->before;
	struct volume *old = v->replaces;

	if (old->deleted)
		fail("v%u replaces v%u, which is deleted", v->nr, old->nr);
	if (old->was_ready && (!before || !is_kept(before) || before->volume != old ||
			       before->writes != old->writes || !count_holders(before)))
		fail("v%u replaces v%u, whose last write is in no snapshot", v->nr, old->nr);
	count.rollbacks++;
	count.rollbacks_of_unready += !old->was_ready;
	count.rollbacks_in_a_row += old->was_ready && old->replaces;
	old->heir = v;
	oracle_deleted(old);
}

/* @record is the first one of the clone @v. */
void oracle_cloned(struct volume *v, const struct pool_volume *record)
{
	if (!is_kept(v->from) || record->size != v->from->size)
		fail("v%u is made from s%u, which is not good or has another size", v->nr,
		     v->from->nr);
	volume_for_each_place(p, record) {
		const struct image *image = &node_of(p->machine)->image[v->from->nr];

		if (image->exists && !image->counts)
			fail("n%u is to found v%u, but its snapshot does not count", p->machine,
			     v->nr);
		v->founders |= 1 << node_of(p->machine)->nr;
	}
	if (v->replaces)
		check_rollback(v);
}

/* @n makes its draft a member of a group of these @founders. */
void oracle_founder(const struct volume *v, const struct node *n, u32 founders)
{
	if (founders != v->founders || !(founders >> n->nr & 1))
		fail("n%u has another list of the founders of v%u", n->id, v->nr);
	if (n->draft[v->nr].writes != v->from->writes || n->draft[v->nr].index != v->from->index)
		fail("n%u founds v%u with other data than that of s%u", n->id, v->nr, v->from->nr);
	for_each_machine(other)
		if (founders >> other->nr & 1 && !snapshot_voter_on(v->from, other->id))
			fail("n%u is a founder of v%u, but had no copy", other->id, v->nr);
}

void oracle_founder_starts(struct volume *v, struct node *n)
{
	if (v->begun >> n->nr & 1)
		fail("n%u begins twice as a founder of v%u", n->id, v->nr);
	count.founders++;
	v->begun |= 1 << n->nr;
	n->copy[v->nr].unstarted = false;
}

/* ---- names and devices ---- */

/* The record of @v says that it is deleted, and no other volume has its name. */
void oracle_name_ends(const struct volume *v)
{
	if (!v->doomed)
		fail("v%u is deleted, although nobody has asked for that", v->nr);
	for_each_snapshot(s)
		if (v->was_ready && is_kept(s) && s->volume->name == v->name)
			fail("v%u is deleted, although it has s%u", v->nr, s->nr);
}

void oracle_detach(const struct volume *v, const struct node *n)
{
	const struct volume *last = v;

	while (last->heir && !last->orphan)
		last = last->heir;
	if (!last->deleted && !last->orphan)
		fail("n%u loses its device of v%u, and gets none of v%u", n->id, v->nr, last->nr);
}

void oracle_follow(const struct volume *v, const struct volume *heir)
{
	const struct volume *next = v->heir;

	while (next && next != heir)
		next = next->heir;
	if (!next)
		fail("a device of v%u passes to v%u, which has not replaced it", v->nr, heir->nr);
	oracle_attach(heir);
	count.followed++;
	count.followed_past_one += heir != v->heir;
}
