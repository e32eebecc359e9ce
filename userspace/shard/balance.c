// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <unistd.h>

#include "../cluster/ask.h"
#include "../cluster/wait.h"
#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../module/shard.h"
#include "balance.h"
#include "census.h"
#include "fate.h"
#include "move.h"

#define STEPS_MAX	6	/* for one shard in one run; two or three may be needed */
#define ROUNDS_MAX	6	/* one moves, and the next frees; a failure may cost more */

/* ---- steps ---- */

static void print_step(const struct placement *p, const struct step *step)
{
	const char *other = census_host(p, step->other.machine);

	printf("shard %u: ", step->shard);
	if (step->kind == STEP_RESUME)
		printf("going on with an interrupted move");
	else if (step->kind == STEP_DROP)
		printf("removing the %s copy of %s", step->other.arrives ? "unfinished" : "spare", other);
	else if (step->kind == STEP_MOVE)
		printf("taking the copy of %s", other);
	else if (step->other.id)
		printf("replacing the lost copy of %s", other);
	else
		printf("adding a copy");
}

/* Ctrl-C on the command stops the other machines too, each after the step that it has begun. */
static bool is_called_off(const struct mover *m)
{
	return m->call && !call_is_open(m->site->nl, m->call);
}

/* Another machine may just have taken this one's copy of the same shard. */
static int take_step(struct mover *m, const struct step *step)
{
	enum raftblk_fate fate = fate_find(m->site, &m->now.shard[step->shard], step->shard);

	if (fate >= RAFTBLK_FATE_KEEP_UNANSWERED && step->kind != STEP_DROP)
		return fail(REFUSED(DAMAGED), "%s, shard %u: this machine takes no new copy while it keeps the "
			    "old one, which may have newer data", m->site->root.name, step->shard);
	if (fate == RAFTBLK_FATE_FREE_REMOVED)
		return fate_settle(m->site, step->shard, fate) ?: move_step(m, step);
	return move_step(m, step);
}

/* A shard that cannot be changed must not keep the others from getting their copies back. */
static int take_share(struct mover *m)
{
	struct step steps[RAFTBLK_MAX_SHARDS];
	u8 taken[RAFTBLK_MAX_SHARDS + 1] = { 0 };
	int worst = EXIT_OK;

	for (;;) {
		u32 nr = plan_steps(&m->now, &m->plan, m->site->root.node_id, steps), left = 0;
		const struct step *next = NULL;
		int ret;

		while (nr--) {
			if (taken[steps[nr].shard] >= STEPS_MAX)
				continue;
			next = &steps[nr];
			left++;
		}
		if (!next || is_called_off(m))
			return worst;
		print_step(&m->now, next);
		printf(" (%u to do)\n", left);
		fflush(stdout);
		ret = take_step(m, next);
		taken[next->shard] += ret ? STEPS_MAX : 1;
		worst = worst ?: ret;
		ret = move_look(m);
		if (ret)
			return ret;
	}
}

/* Safety comes before even shares.  A machine with room evens them out later. */
static int stand_in(struct mover *m)
{
	struct step step;
	int worst = EXIT_OK, ret;

	m->stands_in = true;
	for (u32 shard = 1; shard <= m->now.shards; shard++) {
		if (!plan_stand_in(&m->now, m->site->root.node_id, shard, &step) ||
		    fate_find(m->site, &m->now.shard[shard], shard) >= RAFTBLK_FATE_KEEP_UNTOLD ||
		    is_called_off(m))
			continue;
		print_step(&m->now, &step);
		puts(", because no other machine has begun to");
		fflush(stdout);
		ret = take_step(m, &step);
		worst = worst ?: ret;
		ret = move_look(m);
		if (ret)
			return ret;
	}
	return worst;
}

/* The leader does all reads of a shard.  If it stays where it is, nothing is lost. */
static void spread_leaders(struct mover *m)
{
	const struct holder *leader[RAFTBLK_MAX_SHARDS + 1];

	plan_leaders(&m->now, leader);
	for (u32 shard = 1; shard <= m->now.shards; shard++) {
		struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER };

		if (!leader[shard] || leader[shard]->leads)
			continue;
		c.to = leader[shard]->id;
		if (ask_change(m->site->nl, SHARD_GROUP(m->site->root.name, shard), &c))
			fprintf(stderr, "Shard %u keeps its leader: %s\n", shard, m->site->nl->error);
	}
}

/* ---- what is left ---- */

static u32 steps_of(const struct mover *m, u32 machine)
{
	struct step steps[RAFTBLK_MAX_SHARDS];

	return plan_steps(&m->now, &m->plan, machine, steps);
}

/* Could @machine make a missing copy, by the plan or not? */
static bool can_stand_in(const struct mover *m, u32 machine)
{
	struct step step;

	for (u32 shard = 1; shard <= m->now.shards; shard++)
		if (plan_stand_in(&m->now, machine, shard, &step))
			return true;
	return false;
}

static void tell_too_few(const struct mover *m)
{
	u32 takers = placement_takers(&m->now);

	if (takers < m->now.copies)
		printf("Each shard should have %u copies, but only %u %s. 'raftblk member add %s' says how "
		       "to add a machine.\n", m->now.copies, takers,
		       takers == 1 ? "machine is up" : "machines are up", m->site->root.name);
}

static void tell_rest(const struct mover *m, const struct round *last)
{
	char take[CENSUS_LIST] = "", give[CENSUS_LIST] = "", drain[32] = "";
	const struct placement *p = &m->now;
	const struct raftblk_super *root = &m->site->root;

	for (const struct machine *o = p->machine; o < p->machine + p->nr; o++) {
		if (steps_of(m, o->id) || (o->id != root->node_id && can_stand_in(m, o->id)))
			census_list(take, o);
		else if (o->id != root->node_id && !o->away && !o->drained &&
			 move_has_given(m, o->id) && round_answer(last, o->id) != ANSWER_DONE)
			census_list(give, o);
	}
	if (m->drain)
		snprintf(drain, sizeof(drain), " --drain %u", m->drain);
	printf("this machine has %u of the %u shards of %s\n", placement_count(p, root->node_id),
	       p->shards, root->name);
	tell_too_few(m);
	fflush(stdout);
	census_tell_failed(root->name, p, last);
	if (take[0])
		printf("Copies are still to be taken. Run 'raftblk balance %s%s' on: %s\n", root->name,
		       drain, take);
	if (give[0])
		printf("To free the space of the copies that have moved, run 'raftblk balance %s%s' on: %s\n",
		       root->name, drain, give);
	for (const struct machine *o = p->machine; o < p->machine + p->nr; o++)
		if ((o->away || o->drained) && !placement_count(p, o->id))
			printf("%s has no copies any more. If it is to leave, run 'raftblk member remove %s "
			       "%u'.\n", o->host, root->name, o->id);
}

/* ---- this machine's part ---- */

/* Without a majority of the machines, this one cannot tell who is away. */
static int check_quorum(struct site *site)
{
	struct nl_volume *vol __put = NULL;
	int ret = member_wait_leader(site->nl, site->root.name) ?:
		  nl_show(site->nl, site->root.name, &vol);

	if (ret)
		return ret;
	if (!vol->quorum)
		ret = fail(REFUSED(NO_LEADER), "%s: this machine reaches no majority of the machines; 'raftblk "
			   "status' says which are away", site->root.name);
	return ret;
}

static int begin(struct mover *m)
{
	const struct placement *p = &m->now;
	const char *name = m->site->root.name;
	int ret = check_quorum(m->site) ?: move_look(m);

	if (ret || !m->drain)
		return ret;
	if (!placement_machine(p, m->drain))
		return fail(REFUSED(NOT_FOUND), "%s: no member has the node id %u; 'raftblk status' lists them",
			    name, m->drain);
	if (placement_takers(p) < p->copies)
		return fail(REFUSED(NO_ROOM), "%s: each shard needs %u machines, but without %s only %u would be "
			    "up; first add one, see 'raftblk member add %s'", name, p->copies,
			    census_host(p, m->drain), placement_takers(p), name);
	return EXIT_OK;
}

/* A copy that is only down must not be taken for lost.  If it cannot come up, it is. */
static int prepare(struct mover *m)
{
	struct site *site = m->site;

	lvm_activate(&site->lvm);
	for (u32 shard = 1; shard <= site->root.shards; shard++)
		if (lvm_has(&site->lvm, shard) && !site_copy_is_up(site, shard) &&
		    !site_copy_is_blank(site, shard))
			site_up_copy(site, shard, false);
	return begin(m);
}

static int do_part(struct mover *m)
{
	m->stands_in = false;
	/* Freeing may wait, and meanwhile an unfinished copy may get its vote. */
	return fate_settle_all(m->site, &m->now) ?: move_look(m) ?: take_share(m) ?: stand_in(m);
}

int balance_answer(struct site *site, const struct call *call)
{
	struct mover m = { .site = site, .drain = call->number, .call = call };

	return prepare(&m) ?: do_part(&m);
}

/* ---- all machines ---- */

static u32 count_steps(const struct mover *m)
{
	u32 nr = 0;

	for (u32 i = 0; i < m->now.nr; i++)
		nr += steps_of(m, m->now.machine[i].id);
	return nr;
}

/* @total: the steps of all machines when the round began */
static int await_others(struct mover *m, struct round *r, u32 total)
{
	int ret = EXIT_OK;

	fflush(stdout);
	site_close(m->site);
	while (!ret && round_goes_on(r)) {
		if (!round_was_heard(r) || !on_terminal(STDERR_FILENO))
			continue;
		ret = move_look(m);
		progress_show("waiting for the other machines", total - min(total, count_steps(m)),
			      total, false);
	}
	progress_end();
	return ret || !round_was_heard(r) ? ret : move_look(m);
}

/* Return whether a copy has come or gone since @before, and note who has lost one. */
static bool note_changes(struct mover *m, const struct placement *before)
{
	bool changed = false;

	for (u32 shard = 1; shard <= m->now.shards; shard++) {
		const struct shard *old = &before->shard[shard], *new = &m->now.shard[shard];

		changed |= old->nr != new->nr;
		for (const struct holder *h = old->holder; h < old->holder + old->nr; h++) {
			const struct holder *now = shard_holder_on(new, h->machine);

			changed |= !now || now->id != h->id || now->arrives != h->arrives;
			if (!now && new->nr)
				move_note_giver(m, h->machine);
		}
	}
	return changed;
}

/*
 * All machines do their parts at the same time.  A move leaves work for the machine that gave the
 * copy, so go on until a round changes nothing.  @own: how this machine's last part has ended
 */
static int run_rounds(struct mover *m, struct round *r, int *own)
{
	struct call call = {
		.volume = m->site->root.name, .kind = CALL_BALANCE, .number = m->drain,
	};
	int ret = prepare(m);

	for (u32 nr = 1; !ret; nr++) {
		struct placement before = m->now;
		u32 total = count_steps(m);

		round_end(r);
		round_begin(r, &call);
		*own = do_part(m);
		ret = await_others(m, r, total);
		if (ret || !round_was_heard(r) || !note_changes(m, &before) || nr == ROUNDS_MAX)
			break;
		ret = site_open_named(m->site, m->site->nl, call.volume) ?: begin(m);
	}
	return ret;
}

int balance_run(struct site *site, u32 drain)
{
	struct mover m = { .site = site, .drain = drain };
	struct round last = { 0 };
	int own = EXIT_OK, ret = run_rounds(&m, &last, &own);

	if (!ret) {
		spread_leaders(&m);
		tell_rest(&m, &last);
	}
	round_end(&last);
	ret = ret ?: own;
	if (!ret && steps_of(&m, site->root.node_id))
		ret = fail(REFUSED(IN_PROGRESS), "%s: the copies keep changing; run this command again when 'raftblk "
			   "status' shows that all machines stay up", site->root.name);
	return ret ?: census_check_whole(site->root.name, &m.now);
}

int balance_after_join(struct site *site, bool wait)
{
	const char *name = site->root.name;

	if (!wait) {
		printf("It has no copies yet; 'raftblk balance %s' takes its share.\n", name);
		return EXIT_OK;
	}
	printf("It now takes its share. If that is interrupted, run 'raftblk balance %s'.\n", name);
	fflush(stdout);
	return member_wait_joined(site->nl, VOLUME_GROUP(name)) ?: balance_run(site, 0);
}

int balance_show(struct site *site, u32 drain)
{
	struct mover m = { .site = site, .drain = drain };
	struct step steps[RAFTBLK_MAX_SHARDS];
	const struct placement *p = &m.now;
	int ret = begin(&m);

	if (ret)
		return ret;
	for (u32 i = 0; i < p->nr; i++) {
		const struct machine *o = &p->machine[i];
		u32 nr = plan_steps(p, &m.plan, o->id, steps), then = 0;

		for (u32 shard = 1; shard <= p->shards; shard++)
			then += m.plan.on[shard] >> i & 1;
		printf("%s%s has %u of %u shards, and should have %u\n", o->host, o->away ? " (away)" : "",
		       placement_count(p, o->id), p->shards, then);
		if (o->id == site->root.node_id)
			fate_show_all(site, p);
		for (u32 step = 0; step < nr; step++) {
			printf("  ");
			print_step(p, &steps[step]);
			putchar('\n');
		}
	}
	if (can_stand_in(&m, site->root.node_id))
		puts("If it has room, this machine also makes the missing copies that others have not "
		     "begun by then.");
	tell_too_few(&m);
	return census_check_whole(site->root.name, p);
}
