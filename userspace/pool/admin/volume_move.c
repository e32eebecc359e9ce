// SPDX-License-Identifier: GPL-2.0
/* Moving copies and changing their number: store the order, and wait for the machines. */
#include <stdio.h>
#include <stdlib.h>

#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/terminal.h"
#include "../local/copy.h"
#include "../local/store.h"
#include "../local/upgrade.h"
#include "../plan/lost.h"
#include "../plan/move.h"
#include "../plan/spread.h"
#include "../plan/witness.h"
#include "admin.h"

#define REPORT_MS	30000	/* for the machines to free an old copy, and to report a new one */

/**
 * struct job - a change of one volume's copies
 * @v: its record, as it was last read
 * @before: its record before the order
 * @from, @to: of a move.  Otherwise 0, and the volume is to have @copies
 * @may_shed: the user has agreed to fewer copies
 * @force: and to give up the blocks that only the old copies may have
 * @held: 'balance' has passed over this move
 * @undone: the order was taken back
 * @verifier: see verifier()
 */
struct job {
	struct pool_volume v;
	struct pool_volume before;
	u32 from;
	u32 to;
	u32 copies;
	bool may_shed;
	bool force;
	bool held;
	bool undone;
	u32 verifier;
};

/* ---- refusals ---- */

int pool_refuse_old_release(const struct pool *p)
{
	return fail(REFUSED(NOT_UPGRADED), "%s: this needs release 0.4 on all machines with disks; install that, "
		    "and then run 'raftblk upgrade %s'", p->name, p->name);
}

static int refuse_target(const struct pool *p, const struct pool_volume *v, u32 to)
{
	enum unfit why = machine_unfit_for(p->sight, p->catalog, to, v);

	if (why == UNFIT_HAS_ONE)
		return fail(REFUSED(EXISTS), "%s has a copy of %s/%s already, or has not freed its old one yet",
			    pool_host(p, to), p->name, v->name);
	if (why == UNFIT_BUSY)
		return fail(REFUSED(IN_PROGRESS), "%s is taking %u other copies; try again when it has them",
			    pool_host(p, to), REBUILDS_AT_ONCE);
	fail(REFUSED(NO_ROOM), "%s cannot take a copy of %s/%s:", pool_host(p, to), p->name, v->name);
	pool_tell_why(p, to, why);
	return EXIT_ERROR;
}

static int refuse(const struct pool *p, const struct pool_volume *v, struct obstacle o)
{
	const char *pool = p->name, *name = v->name, *host = pool_host(p, o.machine);

	switch (o.kind) {
	case OBSTACLE_NONE:
		return EXIT_OK;
	case OBSTACLE_OLD_RELEASE:
		return pool_refuse_old_release(p);
	case OBSTACLE_CHANGING:
		return fail(REFUSED(IN_PROGRESS), "%s/%s is still getting or losing a copy; 'raftblk status %s' "
			    "shows what it waits for", pool, name, pool);
	case OBSTACLE_BAD_COPY:
		return fail(REFUSED(MAJORITY_AT_RISK), "%s/%s could lose its majority, because its copy on %s is "
			    "away, behind or broken; see 'raftblk status %s'", pool, name, host, pool);
	case OBSTACLE_SNAPSHOT:
		return fail(REFUSED(LAST_COPY), "%s is the last machine with both a copy of %s/%s and its snapshot "
			    "'%s', and snapshots do not move; first run 'raftblk snapshot delete %s/%s@%s'",
			    host, pool, name, o.snapshot->name, pool, name, o.snapshot->name);
	case OBSTACLE_LOST_BLOCKS:
		return fail(REFUSED(LAST_COPY), "%s/%s keeps its copies, because %s. A copy that goes may still "
			    "have those blocks. Write them again, or wait until a disk can read them; --force "
			    "gives them up", pool, name, LOST_TEXT(p, v, o.machine));
	case OBSTACLE_NO_COPY:
		return fail(REFUSED(NOT_FOUND), "%s has no copy of %s/%s; 'raftblk status %s' shows where they are",
			    host, pool, name, pool);
	case OBSTACLE_UNFIT:
		return refuse_target(p, v, o.machine);
	default:
		fail(REFUSED(NO_ROOM), "%s/%s cannot get so many copies, because too few of the pool's %u machines "
		     "can take one; let more join", pool, name, p->sight->nr_machines);
		pool_tell_unfit(p, v);
		return EXIT_ERROR;
	}
}

/* ---- the order ---- */

/* Outside a change of the catalog, this only tries the order on what was last read. */
static int enter_order(struct pool *p, void *arg)
{
	struct job *j = arg;
	struct pool_volume *v = catalog_volume(p->catalog, j->v.uuid);
	int ret = pool_refused(p, j->v.name, volume_check_ready(v));

	if (ret)
		return ret;
	if (!j->to && j->copies < v->copies && !j->may_shed)
		return refuse(p, v, (struct obstacle){ .kind = OBSTACLE_CHANGING });
	if (j->copies != v->copies)
		j->before = *v;
	ret = refuse(p, v, j->to ? order_move(p->catalog, p->sight, v, j->from, j->to, j->force) :
				   order_copies(p->catalog, p->sight, v, j->copies, j->force));
	j->v = *v;
	return ret;
}

/*
 * Refuse what the catalog already speaks against.  Then make sure that no device ends with its
 * copy: tend may not have upgraded this volume yet.
 */
static int prepare_order(struct pool *p, struct job *j)
{
	return enter_order(p, j) ?: pooled_allow_moves(p, &j->v);
}

static int enter_undo(struct pool *p, void *arg)
{
	struct job *j = arg;
	struct pool_volume *v = catalog_volume(p->catalog, j->v.uuid);
	int ret = pool_refused(p, j->v.name, volume_check_ready(v));

	if (ret)
		return ret;
	if (j->to)
		j->undone = order_stay(v, j->from, j->to);
	else if (v->copies == j->copies)
		j->undone = order_copies_back(p->catalog, p->sight, v, &j->before);
	else
		j->undone = v->copies == j->before.copies;
	return EXIT_OK;
}

/* ---- waiting ---- */

/* A new copy takes two steps: it joins, and it votes.  An old one leaves. */
static u32 steps_left(const struct pool_volume *v)
{
	u32 nr = 2 * (v->copies - min_t(u32, v->copies, volume_count_wanted(v)));

	volume_for_each_place(place, v)
		nr += place->wanted ? (place->seen == SEEN_ABSENT) + !seen_votes(place->seen) :
				      place->seen != SEEN_ABSENT;
	/* An only copy needs its witness for as long as that votes. */
	volume_for_each_witness(place, v)
		nr += v->copies == 1 && seen_votes(place->seen);
	return nr;
}

/* Has tend or another command replaced the order? */
static bool is_overruled(const struct job *j)
{
	if (j->to)
		return volume_wants(&j->v, j->from) || !volume_wants(&j->v, j->to);
	return j->v.copies != j->copies;
}

/* Return the machine that compares the copies of @v before some leave, or 0. */
static u32 verifier(const struct pool *p, const struct pool_volume *v)
{
	volume_for_each_place(place, v)
		if (or_zero(catalog_machine(p->catalog, place->machine), profile.verifying) &&
		    sight_hears(p->sight, place->machine))
			return place->machine;
	return 0;
}

/* While tend has not chosen the next machine, all that are fit may be busy with other volumes. */
static bool is_copying(const struct pool *p, const struct pool_volume *v)
{
	volume_for_each_place(place, v)
		if (place->wanted && !seen_votes(place->seen))
			return place->seen == SEEN_ARRIVING && volume_is_led(p->sight, v);
	return volume_count_wanted(v) < v->copies ? pool_is_copying(p) : verifier(p, v);
}

static void tell_news(const struct pool *p, const struct pool_volume *old,
		      const struct pool_volume *v)
{
	volume_for_each_place(place, v) {
		const struct place *was = volume_place(old, place->machine);

		if (place->seen != SEEN_ARRIVING || (was && was->seen == SEEN_ARRIVING))
			continue;
		progress_end();
		fprintf(stderr, "%s is catching up; 'raftblk status %s/%s' there shows how far it is\n",
			pool_host(p, place->machine), p->name, v->name);
	}
}

static void tell_verifier(const struct pool *p, struct job *j)
{
	if (j->verifier || !j->may_shed || !verifier(p, &j->v))
		return;
	j->verifier = verifier(p, &j->v);
	progress_end();
	fprintf(stderr, "%s reads all copies before one leaves; 'raftblk status %s/%s' there shows how far "
		"it is\n", pool_host(p, j->verifier), p->name, j->v.name);
}

/* Return false if the catalog cannot be read. */
static bool poll_job(struct pool *p, struct job *j)
{
	const struct pool_volume *v;

	if (!pool_poll(p))
		return false;
	v = catalog_volume(p->catalog, j->v.uuid);
	if (v) {
		tell_news(p, &j->v, v);
		j->v = *v;
		tell_verifier(p, j);
	} else {
		j->v.state = VOLUME_DELETED;
	}
	return true;
}

static bool is_reported(const struct pool *p, const struct pool_volume *v)
{
	volume_for_each_place(place, v)
		if (sight_hears(p->sight, place->machine) &&
		    (!place->wanted || !place_is_good(p->sight, place)))
			return false;
	return true;
}

/* So that the next command finds the volume at rest, and the room free. */
static void await_reports(struct pool *p, struct job *j)
{
	u64 until = now_ms() + REPORT_MS;

	while (j->v.state == VOLUME_READY && !is_reported(p, &j->v) && now_ms() < until)
		poll_job(p, j);
}

/* Let all copies go that are not wanted.  A failure shows as a job that does not get on. */
static void give_up_blocks(struct pool *p, const struct pool_volume *v)
{
	struct raftblk_config config;

	if (ask_members_of(p->nl, POOLED_GROUP(p->name, v->uuid), &config))
		return;
	for (const struct raftblk_member *m = config.member; m < config.member + config.nr; m++)
		if (volume_place(v, m->machine) ? !volume_wants(v, m->machine) :
						  raftblk_config_is_replaced(&config, m->id))
			copy_ask_removal(p, v, m->id, GIVE_UP_BLOCKS);
}

/* Return true if the order was carried out. */
static bool await_job(struct pool *p, struct job *j)
{
	u32 all = steps_left(&j->v), least = all;
	u64 moved_at = now_ms();

	while (least && j->v.state == VOLUME_READY && !is_overruled(j) &&
	       now_ms() < moved_at + POOL_PATIENCE_MS) {
		if (lost_keeps_copy(p->sight, p->catalog, &j->v)) {
			if (!j->force)
				break;
			give_up_blocks(p, &j->v);
		}
		progress_show(j->v.name, all - least, all, false);
		if (poll_job(p, j) && (steps_left(&j->v) < least || is_copying(p, &j->v)))
			moved_at = now_ms();
		least = min(least, steps_left(&j->v));
	}
	progress_end();
	if (least || j->v.state != VOLUME_READY || is_overruled(j))
		return false;
	await_reports(p, j);
	return true;
}

static const char *outcome(const struct job *j)
{
	if (j->undone && !j->to && j->copies < j->before.copies)
		return "The volume keeps its number of copies, and gets back any that has left already";
	return j->undone ? "The volume keeps the copies that it had" :
	       is_overruled(j) ? "The pool or another command has chosen other copies" :
				 "The pool goes on with it as soon as it can";
}

static int give_up(struct pool *p, struct job *j)
{
	int code = is_overruled(j) ? EXIT_ERROR : EXIT_TIMEOUT;
	void (*tell)(const struct pool *p, u32 machine) =
		is_overruled(j) ? pool_tell_known_trouble : pool_tell_trouble;

	if (j->v.state != VOLUME_READY)
		return fail(REFUSED(NOT_FOUND), "%s/%s was deleted or rolled back meanwhile", p->name, j->v.name);
	/* The order stays.  The new copy may have blocks that a failing disk has lost since. */
	if (!j->force && lost_keeps_copy(p->sight, p->catalog, &j->v))
		return pooled_refuse_kept(p, &j->v);
	if ((j->to || j->copies != j->before.copies) && store_change(p, enter_undo, j))
		j->undone = false;
	fail(code, "%s/%s: the change has not succeeded. %s; see 'raftblk status %s'", p->name, j->v.name,
	     outcome(j), p->name);
	if (j->to)
		tell(p, j->to);
	if (j->verifier)
		pool_tell_known_trouble(p, j->verifier);
	volume_for_each_place(place, &j->v)
		if (place->wanted && place->machine != j->to && !place_is_good(p->sight, place))
			tell(p, place->machine);
	return code;
}

/* Say what has not followed the copies. */
static void tell_left_behind(const struct pool *p, const struct job *j)
{
	const struct place *lacking = lost_by_all(p->sight, p->catalog, &j->v);

	if (lacking)
		fprintf(stderr, "Warning: %s. Reading them fails until they are written again.\n",
			LOST_TEXT(p, &j->v, lacking->machine));
	sight_for_each_machine(m, p->sight) {
		bool had = volume_wants(&j->before, m->id), has = volume_wants(&j->v, m->id);

		if (had && !has && copy_has_snapshots(p->catalog, &j->v, m->id))
			fprintf(stderr, "The snapshots on %s stay there, and keep their room.\n",
				pool_host(p, m->id));
	}
}

static int finish_job(struct pool *p, struct job *j)
{
	if (!await_job(p, j))
		return give_up(p, j);
	tell_left_behind(p, j);
	return EXIT_OK;
}

/* ---- set copies ---- */

static int confirm_fewer(const struct pool *p, const struct job *j, confirm_fn *confirm)
{
	char warning[300];

	snprintf(warning, sizeof(warning), "%s/%s goes from %u copies to %u, and the others are removed.%s",
		 p->name, j->v.name, j->before.copies, j->copies,
		 j->copies == 1 ? " If the disk of the last one fails, the data is lost." : "");
	return confirm(warning, "volume", j->v.name);
}

int pooled_set_copies(struct pool *p, const struct pool_volume *v, u32 copies, bool force,
		      confirm_fn *confirm)
{
	struct job j = {
		.v = *v, .before = *v, .copies = copies, .may_shed = copies < v->copies,
		.force = force,
	};
	int ret = copies == v->copies ? EXIT_OK : prepare_order(p, &j);

	if (!ret && j.may_shed)
		ret = confirm_fewer(p, &j, confirm);
	/* If another command has given the same order meanwhile, this one must not take it back. */
	j.before.copies = copies;
	ret = ret ?: store_change(p, enter_order, &j);
	if (ret)
		return ret;
	if (min_t(u32, copies, v->copies) <= 2 && max_t(u32, copies, v->copies) >= 2 &&
	    !catalog_offers_witness(p->catalog))
		fputs("While a volume has 2 copies, it needs both, and stands still if one is away.\n", stderr);
	ret = finish_job(p, &j);
	if (!ret)
		printf("volume '%s/%s' has %u cop%s\n", p->name, v->name, copies, copies == 1 ? "y" : "ies");
	return ret;
}

/* ---- balance ---- */

int pooled_move(struct pool *p, const struct pool_volume *v, u32 from, u32 to, bool force,
		bool dry_run)
{
	struct job j = { .v = *v, .from = from, .to = to, .force = force };
	int ret = dry_run ? enter_order(p, &j) :
		  prepare_order(p, &j) ?: store_change(p, enter_order, &j) ?: finish_job(p, &j);

	if (!ret && dry_run && !force && lost_keeps_copy(p->sight, p->catalog, &j.v))
		return pooled_refuse_kept(p, &j.v);
	if (!ret)
		printf("%s/%s %s a copy on %s, and none on %s\n", p->name, v->name,
		       dry_run ? "would have" : "has", pool_host(p, to), pool_host(p, from));
	return ret;
}

int pooled_give_up_blocks(struct pool *p, const struct pool_volume *v, bool dry_run)
{
	struct job j = { .v = *v, .before = *v, .copies = v->copies, .force = true };
	u32 kept = lost_keeps_copy(p->sight, p->catalog, v);
	int ret;

	if (!kept) {
		printf("%s/%s keeps no old copy for its lost blocks, so there is nothing to force\n",
		       p->name, v->name);
		return EXIT_OK;
	}
	ret = dry_run ? EXIT_OK : finish_job(p, &j);
	if (!ret)
		printf("%s/%s %s no copy on %s\n", p->name, v->name, dry_run ? "would have" : "has",
		       pool_host(p, kept));
	return ret;
}

/* A run that was interrupted has left one.  Each poll reads the records into the same slots. */
static int await_earlier_moves(struct pool *p)
{
	catalog_for_each(r, p->catalog, RECORD_VOLUME) {
		struct job j = { .v = r->volume, .before = r->volume, .copies = r->volume.copies };

		if (!volume_is_moving(p->catalog, p->sight, &j.v) ||
		    lost_keeps_copy(p->sight, p->catalog, &j.v))
			continue;
		fprintf(stderr, "%s/%s: waiting for a move that has begun earlier\n", p->name, j.v.name);
		if (!await_job(p, &j))
			return give_up(p, &j);
	}
	return store_read(p);
}

static void tell_held(const struct pool *p, const struct pool_volume *v, u32 from)
{
	printf("%s/%s stays on %s, because %s\n", p->name, v->name, pool_host(p, from),
	       copy_has_snapshots(p->catalog, v, from) ? "it has snapshots there" :
	       lost_by_all(p->sight, p->catalog, v) ? "it has lost blocks" :
						      "not all its copies are good");
}

/* A run may take days, so the copy may have got a snapshot since the plan. */
static int enter_planned(struct pool *p, void *arg)
{
	struct job *j = arg;
	const struct pool_volume *v = catalog_volume(p->catalog, j->v.uuid);

	j->held = v && volume_wants(v, j->from) &&
		  !spread_may_move(p->catalog, p->sight, v, j->from);
	if (!j->held)
		return enter_order(p, j);
	j->v = *v;
	return EXIT_OK;
}

static int run_planned(struct pool *p, struct job *j)
{
	int ret = store_read(p) ?: enter_planned(p, j);

	if (!ret && !j->held)
		ret = pooled_allow_moves(p, &j->v) ?: store_change(p, enter_planned, j);
	if (!ret && !j->held)
		ret = finish_job(p, j);
	if (ret)
		fprintf(stderr, "The moves before this one are done. 'raftblk balance %s' makes a new plan.\n",
			p->name);
	else if (j->held)
		tell_held(p, &j->v, j->from);
	return ret;
}

static int run_plan(struct pool *p, const struct spread_plan *plan, bool dry_run)
{
	u32 moved = 0;

	for (u32 i = 0; i < plan->nr_moves; i++) {
		const struct copy_move *m = &plan->move[i];
		struct job j = {
			.v = *catalog_volume(&plan->after, m->uuid), .from = m->from, .to = m->to,
		};
		int ret;

		printf("%u of %u: %s/%s from %s to %s\n", i + 1, plan->nr_moves, p->name, j.v.name,
		       pool_host(p, m->from), pool_host(p, m->to));
		fflush(stdout);
		ret = dry_run ? EXIT_OK : run_planned(p, &j);
		if (ret)
			return ret;
		moved += !j.held;
	}
	for (const struct copy_move *m = plan->held; m < plan->held + plan->nr_held; m++)
		tell_held(p, catalog_volume(&plan->after, m->uuid), m->from);
	if (!plan->nr_moves)
		printf("%s: nothing to move\n", p->name);
	else
		printf("%s: %s %u cop%s\n", p->name, dry_run ? "would move" : "moved", moved,
		       moved == 1 ? "y" : "ies");
	return EXIT_OK;
}

/* One plan serves the whole run, because the machines report their used room late. */
int pool_balance(struct pool *p, bool dry_run)
{
	struct spread_plan *plan;
	int ret = p->sight->upgraded ? store_read(p) : pool_refuse_old_release(p);

	if (!ret && !dry_run)
		ret = await_earlier_moves(p);
	if (ret)
		return ret;
	plan = zalloc(sizeof(*plan));
	spread_plan(p->catalog, p->sight, plan);
	ret = run_plan(p, plan, dry_run);
	free(plan);
	return ret;
}
