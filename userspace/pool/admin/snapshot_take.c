// SPDX-License-Identifier: GPL-2.0
/* Taking snapshots: the machines get ready, the leaders pause, and each machine checks its part. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "../../cluster/pause.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/signals.h"
#include "../../lib/terminal.h"
#include "../agent/take.h"
#include "../local/presence.h"
#include "../local/store.h"
#include "../plan/snapshot.h"
#include "admin.h"

#define ATTEMPTS	3
#define TURN_MS		(2 * MOMENT_MS)	/* for the attempts of other commands */
#define LATE_MS		30000		/* for the last machine, if another one has done a step */
#define STEP_MS		60000		/* for the first one */

/**
 * struct attempt - the snapshots of one moment
 * @snap: their records, as last read
 * @busy: they could not be entered yet
 * @refused: the setback is an error on a machine, not a lack of time
 * @presence: tells this machine's tend that they are not abandoned; or -1
 * @setback: why it has failed, if another attempt may succeed; else ""
 */
struct attempt {
	struct pool *p;
	struct pool_snapshot *snap;
	u32 nr;
	struct snapshot_purpose purpose;
	bool busy;
	bool refused;
	int presence;
	char setback[NL_ERROR_MAX + 100];
};

#define for_each_snapshot(s, at) \
	for (struct pool_snapshot *s = (at)->snap; s < (at)->snap + (at)->nr; s++)

static int set_back(struct attempt *at, const struct pool_snapshot *snap, const char *why)
{
	snprintf(at->setback, sizeof(at->setback), "%s/%s: %s", at->p->name, snap->volume, why);
	return EXIT_ERROR;
}

static int check_interrupt(void)
{
	return signals_are_pending() ? fail(EXIT_ERROR, "interrupted; no snapshot was taken") : EXIT_OK;
}

/* Take the records from the catalog. */
static int follow(struct attempt *at)
{
	for_each_snapshot(snap, at) {
		const struct pool_snapshot *now = catalog_snapshot(at->p->catalog, snap->uuid);

		if (!now || now->state == SNAPSHOT_DELETED)
			return set_back(at, snap, "another machine has given the snapshot up");
		*snap = *now;
	}
	return EXIT_OK;
}

/* ---- asking ---- */

/* The time in a name is UTC, so that the end of summer time does not bring it again. */
static void renew(struct attempt *at)
{
	struct timespec now;
	u64 moment;

	clock_gettime(CLOCK_REALTIME, &now);
	get_random_bytes(&moment, sizeof(moment));
	for_each_snapshot(snap, at) {
		memset(snap->uuid, 0, sizeof(snap->uuid));
		snap->moment = moment | 1;
		snap->time = now.tv_sec * 1000000000ULL + now.tv_nsec;
		if (snap->series)
			strftime(snap->name + snap->series, STAMP_LEN + 1, "-%Y%m%d-%H%M%S",
				 gmtime(&now.tv_sec));
	}
}

static int refuse_unfit(const struct pool *p, const struct pool_volume *v)
{
	fail(0, "no machine can take a snapshot of %s/%s:", p->name, v->name);
	volume_for_each_place(place, v) {
		enum unfit why = snapshot_unfit(p->sight, p->catalog, place->machine);

		if (why)
			pool_tell_why(p, place->machine, why);
		else
			fprintf(stderr, "  %s has no copy that works and is up to date\n",
				pool_host(p, place->machine));
	}
	return EXIT_ERROR;
}

static int enter_wishes(struct pool *p, void *arg)
{
	struct attempt *at = arg;

	for_each_snapshot(snap, at) {
		int err;

		/* An earlier try may have been given up and freed.  Its UUID must not come back. */
		if (!catalog_snapshot(p->catalog, snap->uuid))
			random_uuid(snap->uuid);
		err = order_snapshot(p->catalog, p->sight, snap, at->purpose);
		at->busy = err == -EBUSY || (err == -EEXIST && snap->series);
		if (at->busy)
			return EXIT_TIMEOUT;
		if (err == -EEXIST)
			return fail(REFUSED(EXISTS), "%s/%s has a snapshot '%s' already; choose another name",
				    p->name, snap->volume, snap->name);
		if (err == -EALREADY)
			return SNAPSHOT_NOT_DUE;
		if (err == -EDQUOT)
			return fail(REFUSED(NO_ROOM), "%s/%s gets no further snapshot, because the pool's list of "
				    "volumes and snapshots is three quarters full. Delete some, and keep fewer",
				    p->name, snap->volume);
		if (err == -EHOSTDOWN)
			return refuse_unfit(p, catalog_named(p->catalog, snap->volume));
		if (err)
			return pool_refused(p, snap->volume, err);
	}
	return EXIT_OK;
}

static void withdraw(struct attempt *at)
{
	if (at->presence >= 0)
		close(at->presence);
	at->presence = -1;
}

/* Another machine's timer may go from one volume to the next without a break. */
static bool has_to_wait(const struct attempt *at)
{
	return snapshot_under_way(at->p->catalog) &&
	       series_is_due(at->p->catalog, at->snap, at->purpose.every);
}

static int ask(struct attempt *at)
{
	u64 until = now_ms() + TURN_MS;
	struct pool *p = at->p;

	for (bool told = false; now_ms() < until; told = true) {
		int ret;

		renew(at);
		at->busy = false;
		at->presence = presence_announce(PRESENCE_SNAPSHOT, p->name);
		ret = store_change(p, enter_wishes, at);
		if (!at->busy)
			return ret ?: follow(at);
		withdraw(at);
		if (!told)
			fprintf(stderr, "%s: waiting for another snapshot\n", p->name);
		while (!signals_are_pending() && now_ms() < until &&
		       (!pool_poll(p) || has_to_wait(at)))
			;
		if (check_interrupt())
			return EXIT_ERROR;
	}
	return fail(EXIT_TIMEOUT, "%s: other snapshots are being taken all the time; see 'raftblk snapshot "
		    "list %s'", p->name, p->name);
}

/* ---- waiting for the machines ---- */

/* Wait until each machine that answers has come to @take, or has failed. */
static int await(struct attempt *at, enum take take, const char *what)
{
	u64 begin = now_ms(), first_at = 0;
	int ret = EXIT_OK;

	while (!ret && now_ms() < (first_at ? first_at + LATE_MS : begin + STEP_MS)) {
		u32 done = 0, left = 0;
		bool each = true;

		for_each_snapshot(snap, at) {
			done += snapshot_count(snap, take);
			each &= !!snapshot_count(snap, take);
			snapshot_for_each_taker(t, snap)
				left += t->take < take && sight_hears(at->p->sight, t->machine);
		}
		if (!left)
			break;
		first_at = first_at ?: each ? now_ms() : 0;
		progress_show(what, done, done + left, false);
		ret = check_interrupt() ?: pool_poll(at->p) ? follow(at) : EXIT_OK;
	}
	progress_end();
	return ret;
}

static int enter_closing(struct pool *p, void *arg)
{
	struct attempt *at = arg;

	for_each_snapshot(snap, at)
		order_snapshot_close(p->catalog, snap->uuid);
	return follow(at);
}

/* A machine that got ready too late could end the pause for another one. */
static int close_list(struct attempt *at)
{
	u32 late = 0;

	for_each_snapshot(snap, at) {
		late += snapshot_count(snap, TAKE_ASKED);
		if (snapshot_count(snap, TAKE_READY))
			continue;
		fail(0, "no machine has got ready for a snapshot of %s/%s:", at->p->name, snap->volume);
		snapshot_for_each_taker(t, snap)
			pool_tell_trouble(at->p, t->machine);
		return EXIT_TIMEOUT;
	}
	return late ? store_change(at->p, enter_closing, at) : EXIT_OK;
}

/* ---- the pause ---- */

/* @again: the pause has to be the one that has given @snap->end */
static int pause_one(struct attempt *at, struct pool_snapshot *snap, bool again)
{
	struct raftblk_point end;
	int err = pause_begin(at->p->nl, POOLED_GROUP(at->p->name, snap->group),
			      snap->moment, snapshot_count(snap, TAKE_READY), &end);

	if (err == -ESTALE || (!err && again && memcmp(&end, &snap->end, sizeof(end))))
		return set_back(at, snap, "its pause ended before all volumes had one");
	if (err)
		return set_back(at, snap, at->p->nl->error);
	snap->end = end;
	return EXIT_OK;
}

/* If each pause still lasts when the last one has begun, no write came between them. */
static int pause_all(struct attempt *at)
{
	int ret = EXIT_OK;
	u32 begun = 0;

	while (!ret && begun < at->nr)
		ret = pause_one(at, &at->snap[begun++], false);
	for (u32 i = 0; !ret && i + 1 < at->nr; i++)
		ret = pause_one(at, &at->snap[i], true);
	for (const struct pool_snapshot *snap = at->snap; snap < at->snap + begun; snap++)
		pause_done(at->p->nl, POOLED_GROUP(at->p->name, snap->group), snap->moment,
			   0);
	return ret;
}

static int enter_ends(struct pool *p, void *arg)
{
	struct attempt *at = arg;

	for_each_snapshot(snap, at)
		order_snapshot_cut(p->catalog, snap->uuid, snap->end);
	return follow(at);
}

/* ---- the end ---- */

static int enter_finish(struct pool *p, void *arg)
{
	struct attempt *at = arg;

	for_each_snapshot(snap, at) {
		if (order_snapshot_finish(p->catalog, snap->uuid) != -ENODATA)
			continue;
		at->refused = take_was_refused(p->catalog, snap);
		return set_back(at, snap, at->refused ? "no machine could make its logical volume" :
				"no machine has taken it before the writes went on");
	}
	return follow(at);
}

static int enter_giving_up(struct pool *p, void *arg)
{
	struct attempt *at = arg;

	for_each_snapshot(snap, at)
		order_snapshot_delete(p->catalog, snap->uuid);
	return EXIT_OK;
}

static int attempt(struct attempt *at)
{
	struct pool *p = at->p;
	int ret = ask(at);

	if (ret)
		return ret;
	ret = await(at, TAKE_READY, "getting ready") ?: close_list(at) ?: pause_all(at) ?:
	      store_change(p, enter_ends, at) ?: await(at, TAKE_HAS, "checking") ?:
	      store_change(p, enter_finish, at);
	/* If this fails too, tend gives it up. */
	if (ret && !store_change(p, enter_giving_up, at) && !signals_are_pending())
		snapshots_await_freed(p);
	return ret;
}

static void tell_taken(const struct pool *p, const struct pool_snapshot *snap)
{
	const struct pool_volume *v = catalog_volume(p->catalog, snap->group);
	u32 nr = snapshot_count(snap, TAKE_HAS);

	printf("snapshot '%s/%s@%s' is taken, on %u", p->name, snap->volume, snap->name, nr);
	if (v && nr < v->copies)
		printf(" of %u machines\n", v->copies);
	else
		puts(nr == 1 ? " machine" : " machines");
}

static int refuse_after_attempts(const struct attempt *at)
{
	const struct pool *p = at->p;

	fail(0, "%s. No snapshot was taken%s", at->setback, at->refused ? "" :
	     ". That needs a majority of the copies, and an 'lvcreate --snapshot' of each volume within "
	     "2 s, unless nothing is written meanwhile");
	catalog_for_each(r, p->catalog, RECORD_MACHINE)
		if (r->machine.error[0])
			fprintf(stderr, "  %s says: %s\n", pool_host(p, r->machine.id),
				r->machine.error);
	return EXIT_ERROR;
}

int snapshots_take(struct pool *p, struct pool_snapshot *snap, u32 nr,
		   struct snapshot_purpose purpose)
{
	struct attempt at = { .p = p, .snap = snap, .nr = nr, .purpose = purpose };
	u32 attempts = 0;
	sigset_t before;
	int ret;

	signals_defer(&before);
	do {
		if (attempts++)
			fprintf(stderr, "%s; trying again\n", at.setback);
		at.setback[0] = 0;
		at.refused = false;
		ret = attempt(&at);
		withdraw(&at);
	} while (ret && at.setback[0] && attempts < ATTEMPTS && !signals_are_pending());
	if (!ret && !purpose.hidden)
		for_each_snapshot(taken, &at)
			tell_taken(p, taken);
	if (ret && at.setback[0])
		refuse_after_attempts(&at);
	fflush(stdout);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return ret;
}
