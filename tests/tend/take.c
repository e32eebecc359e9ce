// SPDX-License-Identifier: GPL-2.0
/* The chores for snapshots, step by step as in userspace/pool/take.c. */
#include <errno.h>

#include "snapshots.h"

#define WAIT_MS		(40 * SECOND)

static void succeeds(struct process *p)
{
	chore_end_round(p, true);
}

static void fails(struct process *p)
{
	memory_fail(p->node->memory, "a snapshot fails", NULL, w.now);
	chore_end_round(p, false);
}

/* ---- taking ---- */

static struct snapshot *current(const struct process *p)
{
	return snapshot_of(p->attempt.snap[p->attempt.at].uuid);
}

/* Go on with @step for the next snapshot, or with @then for the first one. */
static void next(struct process *p, step_fn *step, step_fn *then)
{
	p->attempt.at = (p->attempt.at + 1) % p->attempt.nr;
	process_next(p, p->attempt.at ? step : then);
}

static int enter_failed(struct process *p)
{
	for (u32 i = 0; i < p->attempt.nr; i++)
		if (p->attempt.failed >> i & 1)
			order_take(p->catalog, p->attempt.snap[i].uuid, p->node->id, TAKE_FAILED);
	return 0;
}

static void report(struct process *p)
{
	if (p->attempt.failed)
		change_or(p, enter_failed, fails, fails);
	else
		succeeds(p);
}

static void release(struct process *p)
{
	pause_done(current(p), p->node, p->node->id);
	next(p, release, report);
}

/* An lvcreate that fails may have made the snapshot. */
static bool lvcreate(const struct snapshot *s, struct node *n)
{
	const struct copy *copy = &n->copy[s->volume->nr];

	if (n->image[s->nr].exists)
		fail("n%u takes s%u a second time", n->id, s->nr);
	if (!copy->exists || ails(n, AIL_LVCREATE) || !lvm_works(n))
		return false;
	trace("s%u: n%u takes it at entry %llu", s->nr, n->id, (unsigned long long)copy->index);
	n->image[s->nr] = (struct image){
		.exists = true, .member = copy->spoilt ? 0 : copy->member, .room = copy->room,
		.index = copy->index, .writes = copy->writes,
	};
	return !mishap();
}

static void take(struct process *p)
{
	p->attempt.failed |= !lvcreate(current(p), p->node) << p->attempt.at;
	next(p, take, release);
}

static void await_pause(struct process *p);

static void look_at_record(struct process *p)
{
	const struct pool_snapshot *now = store_read(p) ?
					  catalog_snapshot(p->catalog, current(p)->uuid) : NULL;

	if (!now || now->state == SNAPSHOT_DELETED || w.now >= p->deadline)
		succeeds(p);
	else if (now->state != SNAPSHOT_ASKED)
		next(p, await_pause, take);
	else
		process_next(p, await_pause);
}

/* The real request waits for about ten of these steps. */
static void await_pause(struct process *p)
{
	if (pause_await(current(p), p->node) != -ETIMEDOUT) {
		next(p, await_pause, take);
		snapshot_hold_up(p, 100);
	} else {
		process_sleep(p, rnd(10) ? await_pause : look_at_record, 200);
	}
}

static void await_first(struct process *p)
{
	if (p->attempt.nr)
		await_pause(p);
	else
		succeeds(p);
}

static int enter_ready(struct process *p)
{
	struct attempt *a = &p->attempt;

	a->nr = 0;
	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT)
		if (a->nr < ARRAY_SIZE(a->snap) && snapshot_is_due(p->sight, &r->snapshot) &&
		    order_take(p->catalog, r->snapshot.uuid, p->node->id, TAKE_READY))
			a->snap[a->nr++] = r->snapshot;
	return 0;
}

void chore_take(struct process *p)
{
	p->attempt.at = 0;
	p->attempt.failed = 0;
	p->deadline = w.now + WAIT_MS;
	change_or(p, enter_ready, await_first, fails);
}

/* ---- checking ---- */

/* @p->value: the size of the volume in the snapshot; 0 if that does not count */
static int enter_verdict(struct process *p)
{
	const u8 *uuid = chore_of(p)->uuid;

	if (order_take(p->catalog, uuid, p->node->id, p->value ? TAKE_HAS : TAKE_FAILED) &&
	    p->value)
		catalog_snapshot(p->catalog, uuid)->size = p->value;
	return 0;
}

void chore_check(struct process *p)
{
	const struct pool_snapshot *record = catalog_snapshot(p->catalog, chore_of(p)->uuid);
	const struct snapshot *s = snapshot_of(record->uuid);
	const struct sight_member *voter = snapshot_voter_on(s, p->node->id);
	const struct image *image = &p->node->image[s->nr];
	bool counts = image->index == record->end.index;

	if (!image->exists || !lvm_works(p->node)) {
		fails(p);
		return;
	}
	p->value = counts && voter && voter->id == image->member ? s->size : 0;
	count.images_rejected += !p->value;
	change_or(p, enter_verdict, succeeds, fails);
}

/* ---- freeing ---- */

void chore_free_snapshot(struct process *p)
{
	const struct snapshot *s = p->volume ? NULL : snapshot_of(chore_of(p)->uuid);
	struct node *n = p->node;

	if (!lvm_works(n)) {
		chore_end(p, false);
		return;
	}
	if (s)
		oracle_free_image(s, n);
	count.images_freed += !!s;
	count.drafts_freed += !s;
	*(s ? &n->image[s->nr] : &n->draft[p->volume->nr]) = (struct image){ 0 };
	chore_end(p, !mishap());
}
