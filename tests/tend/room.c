// SPDX-License-Identifier: GPL-2.0
/*
 * The room in the thin pools.  A new copy takes it while it is filled, and a snapshot keeps the
 * room of a copy that goes.  In a crowded seed, the users fill the thin pools to well over a half.
 * They never fill one to the end, so only the pool's own work could.
 */
#include "snapshots.h"

#define USERS_PERCENT	85
#define STEP_BYTES	(64ULL << 20)
#define LISTED_MS	(30 * SECOND)	/* tend keeps a listing of LVM for this long */
#define SLOW_FILL_MS	(600 * SECOND)

u64 room_used_by(const struct replica *copy)
{
	return copy->filling ? copy->used : copy->volume->used;
}

/* The snapshots of one volume share their blocks. */
static u64 pinned(const struct node *n, const struct volume *v)
{
	u64 most = 0;

	for_each_snapshot(s)
		if (s->volume == v && n->image[s->nr].counts && !s->deleted && !s->orphan)
			most = max(most, n->image[s->nr].pinned);
	return most;
}

u64 room_used(const struct node *n)
{
	u64 bytes = n->foreign_bytes;

	if (n->witness)
		return 0;
	for_each_volume(v)
		bytes += (n->copy[v->nr].lv ? room_used_by(&n->copy[v->nr]) : 0) +
			 (w.crowded ? pinned(n, v) : 0);
	return bytes;
}

/* The same, when the copies that a leader is filling are whole. */
static u64 room_promised(const struct node *n)
{
	u64 bytes = room_used(n);

	for_each_volume(v) {
		const struct replica *copy = &n->copy[v->nr];

		if (copy->filling && copy->state == COPY_UP && copy->ready_at && v->leader)
			bytes += v->used - copy->used;
	}
	return bytes;
}

void room_pin(struct node *n, const struct volume *v)
{
	for_each_snapshot(s) {
		struct replica *image = &n->image[s->nr];

		if (s->volume != v || !image->lv || image->pinned || !n->copy[v->nr].lv)
			continue;
		image->pinned = room_used_by(&n->copy[v->nr]);
		count.copies_pinned += w.crowded && image->pinned;
	}
}

static void grow(struct volume *v)
{
	for_each_machine(n)
		if (n->copy[v->nr].lv &&
		    room_promised(n) + STEP_BYTES > n->thin_bytes / 100 * USERS_PERCENT)
			return;
	if (v->used + STEP_BYTES > v->size)
		return;
	v->used += STEP_BYTES;
	w.grown_at = w.now;
}

static void fill(struct replica *copy, const struct volume *v)
{
	if (copy->filled) {
		copy->filling = false;
	} else if (copy->ready_at > w.now && copy->state == COPY_UP) {
		u64 seconds = (copy->ready_at - w.now) / SECOND + 1;

		copy->used += (v->used - copy->used) / seconds;
	}
}

void room_step(void)
{
	for_each_volume(v) {
		if (w.crowded && w.now < 120 * SECOND && v->was_ready && v->leader && chance(500))
			grow(v);
		for_each_machine(n)
			if (n->copy[v->nr].filling && v->leader)
				fill(&n->copy[v->nr], v);
	}
}

/* The tend of @n begins a copy.  Its figures are late if users have written lately. */
void room_check_new_copy(const struct node *n, const struct volume *v)
{
	const struct pool_volume *record = catalog_volume(current->catalog, v->uuid);

	if (!w.crowded || current->sight->now < w.grown_at + LISTED_MS ||
	    record->used < v->used - v->used / 16)
		return;
	if (room_used(n) + v->used >= n->thin_bytes)
		wrong("n%u begins a copy of v%u that fills its thin pool", n->id, v->nr);
}

/* The administrator adds disks. */
void room_for_all(void)
{
	for_each_machine(n) {
		n->thin_bytes = max(n->thin_bytes, 200 * GIB);
		n->foreign_bytes = 0;
		n->log_room = VOLUMES;
	}
}

void room_crowd(struct node *n, const struct volume *v)
{
	n->thin_bytes = room_used(n) + 4 * v->used;
	n->foreign_bytes = 4 * v->used - v->used * 2 / 3;
}

void room_watch_rebuild(const struct node *n, const struct volume *v)
{
	for (u64 until = w.now + SLOW_FILL_MS; w.now < until; run_for(SECOND))
		if (room_used(n) >= n->thin_bytes)
			wrong("the rebuild of v%u fills the thin pool of n%u", v->nr, n->id);
}

/* In a pool that is well: others take the room of a rebuild while that runs. */
void room_final(void)
{
	struct volume *v = story_volume();
	struct replica *copy;
	struct node *n;

	if (!v || v->copies < 3 || v->used < GIB / 4)
		return;
	n = group_holder(v, 0);
	copy = &n->copy[v->nr];
	lv_lose_copy(n, v);
	for (u64 until = w.now + SLOW_FILL_MS; !copy->ready_at; run_for(SECOND))
		if (w.now > until || copy->filled)
			return;
	if (copy->filled)
		return;
	copy->ready_at = w.now + SLOW_FILL_MS;
	copy->used = 0;
	/* Then the leader does not let the new copy go. */
	if (chance(300))
		blocks_lose_all(v);
	room_crowd(n, v);
	room_watch_rebuild(n, v);
	count.rebuilds_stopped++;
	count.copies_parked += copy->lv && copy->state == COPY_DOWN;
	blocks_rewrite(v);
	room_for_all();
	run_for(2 * LISTED_MS);
}

/* In a pool that is well: a copy is damaged, and a snapshot leaves no room for a new one. */
void room_final_snapshot(void)
{
	for_each_snapshot(s) {
		struct node *n = any_server();
		struct volume *v = s->volume;
		struct replica *copy = &n->copy[v->nr];

		if (s->deleted || s->orphan || v->deleted || v->orphan || v->copies < 3 ||
		    v->used < GIB / 8 || !n->image[s->nr].counts || !copy_member(v, n))
			continue;
		room_crowd(n, v);
		run_for(2 * LISTED_MS);
		copy->spoilt = copy->unusable = true;
		module_stop(copy);
		run_for(2 * LISTED_MS);
		verdict_follow();
		room_for_all();
		run_for(2 * LISTED_MS);
		return;
	}
}
