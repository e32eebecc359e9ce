// SPDX-License-Identifier: GPL-2.0
/* 'snapshot create' and 'snapshot delete', step by step as in userspace/cmd/snapshot_take.c. */
#include <errno.h>

#include "snapshots.h"

#define ATTEMPTS	3
#define POLL_MS		700
#define TURN_MS		(2 * MOMENT_MS)
#define LATE_MS		(30 * SECOND)
#define STEP_MS		(60 * SECOND)

static void ask(struct process *p);

static int set_back(struct process *p)
{
	p->attempt.setback = true;
	return -ECANCELED;
}

/* Take the records from the catalog. */
static int follow(struct process *p)
{
	attempt_for_each(snap, &p->attempt) {
		const struct pool_snapshot *now = catalog_snapshot(p->catalog, snap->uuid);

		if (!now || now->state == SNAPSHOT_DELETED)
			return set_back(p);
		*snap = *now;
	}
	return 0;
}

/* ---- the end ---- */

static void attempt_begin(struct process *p)
{
	p->attempt.setback = false;
	p->deadline = w.now + TURN_MS;
	ask(p);
}

static void attempt_fails(struct process *p)
{
	bool again = p->attempt.setback && ++p->attempt.attempts < ATTEMPTS;

	count.attempts_again += again;
	process_next(p, again ? attempt_begin : p->attempt.not_taken);
}

static int enter_giving_up(struct process *p)
{
	attempt_for_each(snap, &p->attempt) {
		snapshot_of(snap->uuid)->doomed = true;
		order_snapshot_delete(p->catalog, snap->uuid);
	}
	return 0;
}

static void give_up(struct process *p)
{
	change_or(p, enter_giving_up, attempt_fails, attempt_fails);
}

static int enter_finish(struct process *p)
{
	attempt_for_each(snap, &p->attempt)
		if (order_snapshot_finish(p->catalog, snap->uuid) == -ENODATA)
			return set_back(p);
	return follow(p);
}

static void tell_taken(struct process *p)
{
	attempt_for_each(snap, &p->attempt)
		snapshot_of(snap->uuid)->told = true;
	count.taken_together += p->attempt.nr > 1;
	p->attempt.taken(p);
	snapshot_hold_up(p, 400);
}

/* ---- waiting for the machines ---- */

static void close_list(struct process *p);

/* Has each machine that answers come to the awaited step, or has it had its time? */
static bool wait_is_over(struct process *p)
{
	struct attempt *a = &p->attempt;
	bool each = true;
	u32 left = 0;

	attempt_for_each(snap, a) {
		each &= !!snapshot_count(snap, a->awaited);
		snapshot_for_each_taker(t, snap)
			left += t->take < a->awaited && sight_hears(p->sight, t->machine);
	}
	a->first_at = a->first_at ?: each ? w.now : 0;
	return !left || w.now >= (a->first_at ? a->first_at + LATE_MS : p->deadline);
}

static void await_takers(struct process *p)
{
	look_at_nodes(p, false);
	if (store_read(p) && follow(p))
		give_up(p);
	else if (!wait_is_over(p))
		process_sleep(p, await_takers, POLL_MS);
	else if (p->attempt.awaited == TAKE_READY)
		process_next(p, close_list);
	else
		change_or(p, enter_finish, tell_taken, give_up);
}

static void await(struct process *p, enum take take)
{
	p->attempt.awaited = take;
	p->attempt.first_at = 0;
	p->deadline = w.now + STEP_MS;
	await_takers(p);
}

static void await_checks(struct process *p)
{
	await(p, TAKE_HAS);
}

/* ---- the pause ---- */

static int enter_ends(struct process *p)
{
	attempt_for_each(snap, &p->attempt)
		order_snapshot_cut(p->catalog, snap->uuid, snap->end);
	return follow(p);
}

static void release(struct process *p)
{
	struct attempt *a = &p->attempt;

	pause_done(snapshot_of(a->snap[--a->begun].uuid), p->node, 0);
	if (a->begun)
		process_next(p, release);
	else if (a->setback)
		give_up(p);
	else
		change_or(p, enter_ends, await_checks, give_up);
}

/* It asks all leaders, and then all but the last one again. */
static void pause_next(struct process *p)
{
	struct attempt *a = &p->attempt;
	struct pool_snapshot *snap = &a->snap[a->at % a->nr];
	bool again = a->at++ >= a->nr;
	struct raftblk_point end;

	a->begun += !again;
	if (pause_begin(snapshot_of(snap->uuid), p->node, snapshot_count(snap, TAKE_READY), &end) ||
	    (again && end.index != snap->end.index))
		set_back(p);
	else
		snap->end = end;
	process_next(p, a->setback || a->at == 2 * a->nr - 1 ? release : pause_next);
	snapshot_hold_up(p, 150);
}

static int enter_closing(struct process *p)
{
	attempt_for_each(snap, &p->attempt)
		order_snapshot_close(p->catalog, snap->uuid);
	return follow(p);
}

static void close_list(struct process *p)
{
	u32 late = 0;

	p->attempt.at = 0;
	p->attempt.begun = 0;
	attempt_for_each(snap, &p->attempt) {
		late += snapshot_count(snap, TAKE_ASKED);
		if (!snapshot_count(snap, TAKE_READY)) {
			give_up(p);
			return;
		}
	}
	if (late)
		change_or(p, enter_closing, pause_next, give_up);
	else
		pause_next(p);
}

/* ---- asking ---- */

static void renew(struct pool_snapshot *snap, u64 moment)
{
	struct snapshot *s = &w.snapshot[w.nr_snapshots];

	s->nr = w.nr_snapshots++;
	s->uuid[1] = w.nr_snapshots;
	s->moment = moment;
	memcpy(snap->uuid, s->uuid, sizeof(snap->uuid));
	snap->moment = moment;
	/* The clocks are wrong. */
	snap->time = rnd(1000);
	if (snap->series)
		sprintf(snap->name + snap->series, "-%u", (u32)snap->time);
}

static int enter_wishes(struct process *p)
{
	attempt_for_each(snap, &p->attempt) {
		int err = order_snapshot(p->catalog, p->sight, snap);

		if (err)
			return err == -EEXIST && snap->series ? -EBUSY : err;
	}
	return 0;
}

static void await_turn(struct process *p)
{
	if (w.now >= p->deadline)
		attempt_fails(p);
	else if (store_read(p) && !snapshot_under_way(p->catalog))
		ask(p);
	else
		process_sleep(p, await_turn, 3 * POLL_MS);
}

/* A seed has few snapshots, so those that have got no record are used again. */
static void give_back(const struct attempt *a)
{
	for (u32 i = a->nr; i--;) {
		const struct snapshot *s = snapshot_of(a->snap[i].uuid);

		w.nr_snapshots -= !s->volume && s->nr == w.nr_snapshots - 1;
	}
}

static void not_asked(struct process *p)
{
	give_back(&p->attempt);
	count.waited_for_turn += p->err == -EBUSY;
	process_next(p, p->err == -EBUSY ? await_turn : attempt_fails);
}

static void asked(struct process *p)
{
	if (follow(p))
		attempt_fails(p);
	else
		await(p, TAKE_READY);
}

static void ask(struct process *p)
{
	u64 moment = w.nr_snapshots + 1;

	if (w.nr_snapshots + p->attempt.nr > SNAPSHOTS) {
		attempt_fails(p);
		return;
	}
	attempt_for_each(snap, &p->attempt)
		renew(snap, moment);
	change_or(p, enter_wishes, asked, not_asked);
}

void snapshots_take(struct process *p, step_fn *taken, step_fn *not_taken)
{
	p->attempt.attempts = 0;
	p->attempt.taken = taken;
	p->attempt.not_taken = not_taken;
	process_next(p, attempt_begin);
}

/* ---- the commands ---- */

static int enter_pruning(struct process *p)
{
	attempt_for_each(snap, &p->attempt)
		order_snapshot_prune(p->catalog, snap, p->attempt.keep);
	return 0;
}

static void prune(struct process *p)
{
	change(p, enter_pruning, process_end);
}

void command_snapshot(struct node *n, struct volume **v, u32 nr, u32 series, u32 keep)
{
	struct process *p = command_begin(n, "snapshot create", v[0], NULL);

	if (!p)
		return;
	p->attempt = (struct attempt){ .nr = nr, .keep = keep };
	attempt_for_each(snap, &p->attempt) {
		volume_name(*v++, snap->volume);
		sprintf(snap->name, series ? "series%u" : "plain%u", series ?: (u32)rnd(20));
		snap->series = series ? strlen(snap->name) : 0;
	}
	snapshots_take(p, keep ? prune : process_end, process_end);
}

static int enter_deletion(struct process *p)
{
	struct snapshot *s = &w.snapshot[p->value];

	s->doomed = true;
	return order_snapshot_delete(p->catalog, s->uuid);
}

void command_snapshot_delete(struct node *n, struct snapshot *s)
{
	if (!command_begin(n, "snapshot delete", s->volume, NULL))
		return;
	n->command.value = s->nr;
	change(&n->command, enter_deletion, process_end);
}
