// SPDX-License-Identifier: GPL-2.0
/* The finding on a volume with shards. */
#include <errno.h>
#include <string.h>

#include "../../kernel/core/verdict/fate.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "../module/whole.h"
#include "health_internal.h"

/**
 * struct shards - all shards of a volume
 * @group: @nr of them; shard n is element n - 1
 * @copies: how many each should have
 * @self, @away: sets of machines
 * @cut: those in @away that probably run, so that only the link from here is cut
 */
struct shards {
	struct view *v;
	const struct raftblk_group_verdict *group;
	u32 nr;
	u32 copies;
	u32 self, away, cut;
};

#define for_each_group(g, s) \
	for (const struct raftblk_group_verdict *g = (s)->group; g < (s)->group + (s)->nr; g++)

/* After this many ms, each shard has noticed that a machine is dead. */
#define NOTICE_MS	10000

/* Does a leader that is heard here count on machine @m, which is not? */
static bool serves_others(struct nl_volume *vol, struct nl_member *m,
			  const struct raftblk_group_verdict *g)
{
	struct nl_holder *holder = whole_holder(whole_group(vol, g->shard), m->id);

	return m->away > NOTICE_MS && g->leader && holder && holder->good && !holder->connected;
}

static void shards_read(struct view *v, struct shards *s)
{
	*s = (struct shards){
		.v = v, .group = &v->verdict.group[1], .nr = v->verdict.shards,
		.copies = v->vol->copies, .self = raftblk_facts_self(&v->facts),
		.away = v->verdict.away, .cut = health_far_leader(v),
	};
	for_each_in(i, raftblk_facts_all(&v->facts))
		for_each_group(g, s)
			s->cut |= (u32)serves_others(v->vol, member(v, i), g) << i;
	/* A majority that runs elects a leader, unless it has one. */
	for_each_group(g, s)
		if (g->cause == RAFTBLK_CAUSE_NO_LEADER)
			s->cut |= g->unreached & s->away;
}

static struct nl_copy *local_copy(const struct shards *s, const struct raftblk_group_verdict *g)
{
	struct nl_group *group = whole_group(s->v->vol, g->shard);

	return group->has.copy ? &group->copy : NULL;
}

/*
 * Would 'balance' look into freeing this machine's copy?  Status asks no leader, so it cannot know
 * of a rescue.  A new copy is not listed yet, but has a higher id than all that are.
 */
static bool has_old_copy(const struct shards *s, const struct raftblk_group_verdict *g)
{
	struct nl_group *group = whole_group(s->v->vol, g->shard);
	struct raftblk_fate_facts f = {
		.led = g->leader, .listing = RAFTBLK_LISTS_LEARNER,
		.copy = observe_shard_local(&group->copy),
	};
	enum raftblk_fate fate;

	list_for_each(h, group->holders)
		if (h->id > group->copy.node_id)
			f.listing = RAFTBLK_LISTS_NOTHING;
	if (list_find(group->holders, id, group->copy.node_id))
		f.listing = RAFTBLK_LISTS_VOTER;
	fate = group->has.copy ? raftblk_shard_fate(&f) : RAFTBLK_FATE_STAYS;
	/* 'balance' has the leader tell the copy, but only one that runs can hear that. */
	return fate == RAFTBLK_FATE_ASK_LEADER ||
	       (fate == RAFTBLK_FATE_KEEP_UNTOLD && shard_is(&group->copy, RUNNING));
}

/* ---- what is wrong ---- */

/* The shards whose copy on machine @i does not work. */
static u64 failed_on(const struct shards *s, u32 i)
{
	u64 set = 0;

	for_each_group(g, s)
		if (g->holders & ~(g->leader ? g->good | g->behind : g->answering) &
		    ~(g->unreached & ~s->self) & (1U << i))
			set |= shard_bit(g->shard);
	return set;
}

static void explain_stopped(struct view *v, struct nl_copy *copy, u64 shards)
{
	s64 error = observe_shard_error(copy);

	state(v, error == -EUCLEAN ? CONDITION_COPY_INCONSISTENT : CONDITION_COPY_STOPPED,
	      .amount = shards, .text = strerror(-error));
	advise(v, error == -ENOSPC ? ADVICE_MAKE_ROOM :
	       error == -EUCLEAN ? ADVICE_KEEP_COPY : ADVICE_CHECK, .text = copy->path);
	advise(v, ADVICE_RESTART);
}

static s64 error_here(const struct shards *s, const struct raftblk_group_verdict *g)
{
	return local_copy(s, g) ? observe_shard_error(local_copy(s, g)) : 0;
}

/* Say what is wrong with the first copy here that fails.  Return the shards that have the same. */
static u64 explain_local(const struct shards *s, u64 failed)
{
	const struct raftblk_group_verdict *first = &s->group[__builtin_ctzll(failed)];
	struct nl_copy *copy = local_copy(s, first);
	bool old = has_old_copy(s, first);
	u64 same = 0;

	for_each_group(g, s)
		if (!local_copy(s, g) == !copy && error_here(s, g) == error_here(s, first) &&
		    has_old_copy(s, g) == old)
			same |= failed & shard_bit(g->shard);
	if (!copy) {
		state(s->v, CONDITION_COPY_DOWN, .amount = same);
		advise(s->v, ADVICE_UP_COPY);
	} else if (error_here(s, first)) {
		explain_stopped(s->v, copy, same);
	} else if (old) {
		state(s->v, CONDITION_COPY_OLD, .amount = same);	/* see advise_balance() */
	} else {
		state(s->v, CONDITION_COPY_SLOW, .amount = same);
		advise(s->v, ADVICE_CHECK_COPY_DISK, .text = copy->path);
	}
	return same;
}

/* What is wrong with the copies on machine @i, which answers? */
static void explain_machine(const struct shards *s, u32 i)
{
	u64 failed = failed_on(s, i), behind = 0, cut = 0;
	struct view *v = s->v;
	u32 it = 1U << i;

	for_each_group(g, s) {
		behind |= g->behind & it ? shard_bit(g->shard) : 0;
		cut |= (g->cut | (g->unreached & ~s->self)) & it ? shard_bit(g->shard) : 0;
	}
	while (failed && s->self & it)
		failed &= ~explain_local(s, failed);
	if (failed) {
		state(v, CONDITION_COPY_FAILS, .on = it, .amount = failed);
		health_advise_ask(v, i);
	}
	if (behind)
		state(v, CONDITION_COPY_BEHIND, .on = it, .amount = behind);
	if (!cut)
		return;
	state(v, CONDITION_COPY_UNREACHED, .on = it, .amount = cut);
	/* These two send the user to the firewall as well. */
	if (!health_has_advised(v, ADVICE_UP_THERE, 0) &&
	    !health_has_advised(v, ADVICE_CHECK_ROUTES, 0))
		health_advise_cut(v, it);
}

static void explain_copies(const struct shards *s)
{
	struct view *v = s->v;
	bool strays = false;

	if (member_is_client(v->vol)) {
		health_state_holders(v);
		health_advise_holders(v);
	} else {
		health_state_members(v);
		health_advise_start(v, s->away & ~s->cut, false);
		health_advise_cut(v, s->cut);
		health_advise_checks(v);
	}
	for_each_in(i, raftblk_facts_all(&v->facts) & ~s->away)
		explain_machine(s, i);
	for_each_group(g, s)
		strays |= g->strays;
	if (strays)
		state(v, CONDITION_COPY_STRAYS);
}

void health_explain_copies(struct view *v)
{
	struct shards s;

	shards_read(v, &s);
	explain_copies(&s);
}

/* How many shards have how many copies, or that all have enough */
static void state_copies(const struct shards *s)
{
	bool all = true;

	for (u32 copies = 0; copies < s->copies; copies++) {
		u32 nr = 0;

		for_each_group(g, s)
			nr += g->copies == copies;
		if (nr)
			state(s->v, all ? CONDITION_FEW_COPIES : CONDITION_FEW_COPIES_TOO,
			      .count = nr, .amount = copies);
		all &= !nr;
	}
	if (all)
		state(s->v, CONDITION_ALL_COPIES, .count = s->copies);
}

static void state_survival(const struct shards *s)
{
	struct raftblk_survival left = s->v->verdict.survival;
	struct view *v = s->v;

	if (left.spare <= 0) {
		state(v, left.needed ? CONDITION_NEEDS : CONDITION_NO_SPARE, .on = left.needed);
		if (left.needed && s->away)
			state(v, CONDITION_TOO);
		return;
	}
	state(v, CONDITION_SURVIVES, .count = left.spare);
	if (!left.survived)
		return;
	state(v, left.spare == 1 ? CONDITION_SURVIVES_PAIRS : CONDITION_SURVIVES_SETS,
	      .count = left.survived, .amount = left.sets);
	if (left.spare > 1)
		state(v, CONDITION_SET_SIZE, .count = left.spare + 1);
}

/* ---- where copies belong ---- */

static u32 copies_on(const struct shards *s, u32 i)
{
	u32 nr = 0;

	for_each_group(g, s)
		nr += (g->holders >> i) & 1;
	return nr;
}

/* The machines that lack a shard with too few copies, or that have less than their share. */
static u32 takers(const struct shards *s)
{
	u32 all = raftblk_facts_all(&s->v->facts), set = 0, most = 0;
	u32 share = s->nr * s->copies / max(s->v->facts.nr, 1U);

	for_each_in(i, all)
		most = max(most, copies_on(s, i));
	for_each_in(i, all)
		if (copies_on(s, i) + 1 < most && copies_on(s, i) < share)
			set |= 1U << i;
	for_each_group(g, s)
		if (hweight32(g->holders) < s->copies)
			set |= all & ~g->holders;
	return set & ~s->away;
}

/* A machine can be removed only when its copies have other places. */
static void advise_gone(const struct shards *s)
{
	enum volume_advice advice = ADVICE_REMOVE;

	if (copies_on(s, first_of(s->away)))
		advice = s->v->facts.nr <= s->copies ? ADVICE_ADD_FIRST : ADVICE_BALANCE_FIRST;
	advise(s->v, ADVICE_IF_GONE, .on = s->away);
	advise(s->v, advice, .on = s->away);
}

static void advise_balance(const struct shards *s)
{
	struct view *v = s->v;
	u32 machines = v->facts.nr, take = takers(s);
	bool untidy = false;
	u64 old = 0;

	for_each_group(g, s) {
		old |= has_old_copy(s, g) ? shard_bit(g->shard) : 0;
		untidy |= g->strays || (hweight32(g->holders) > s->copies && !g->behind);
	}
	if (hweight32(s->away) == 1 && !s->cut)
		advise_gone(s);
	if (take)
		advise(v, ADVICE_BALANCE_THERE, .on = take);
	else if (untidy && !old)
		advise(v, ADVICE_BALANCE);
	if (machines < s->copies)
		advise(v, ADVICE_ADD_MACHINES, .count = s->copies - machines);
	if (old)
		advise(v, ADVICE_BALANCE_TO_FREE, .amount = old);
}

/* ---- the finding ---- */

static void state_waits(const struct shards *s)
{
	enum volume_condition condition = CONDITION_SHARD_NO_MAJORITY;
	bool unheard = true, unreached = true;
	u64 set = 0;

	for_each_group(g, s) {
		if (g->cause != s->v->cause)
			continue;
		set |= shard_bit(g->shard);
		unheard &= !g->holders && !g->strays;
		unreached &= !!(g->unreached & ~s->self);
	}
	if (unreached)
		condition = CONDITION_SHARD_UNREACHED;
	else if (unheard)
		condition = CONDITION_SHARD_SILENT;
	else if (s->v->cause == RAFTBLK_CAUSE_ELECTING)
		condition = CONDITION_SHARD_ELECTING;
	else if (s->v->cause == RAFTBLK_CAUSE_NO_LEADER)
		condition = CONDITION_SHARD_NO_LEADER;
	state(s->v, condition, .amount = set);
}

/* The shards that have no majority without the machines that are really away. */
static u64 without_majority(const struct shards *s)
{
	u64 set = 0;

	for_each_group(g, s)
		if (g->holders && raftblk_holders_margin(g, ~s->away | s->cut) < 0)
			set |= shard_bit(g->shard);
	return set;
}

/* The root has a majority, so the shards in @stopped can be rescued in place, one by one. */
static void advise_rescue(const struct shards *s, u64 stopped)
{
	u32 keepers = 0;

	advise(s->v, ADVICE_IF_GONE, .on = s->away);
	for_each_group(g, s) {
		if (!(stopped & shard_bit(g->shard)))
			continue;
		if (g->holders & s->self && local_copy(s, g)) {
			advise(s->v, ADVICE_RESCUE_SHARD, .text = local_copy(s, g)->path);
			return;
		}
		keepers |= g->holders & ~s->away & ~s->self;
	}
	advise(s->v, keepers ? ADVICE_RESCUE_SHARD_THERE : ADVICE_HELP_RESCUE,
	       .on = one_of(keepers));
}

void health_explain_shards(struct view *v)
{
	bool waits = v->grade >= RAFTBLK_GRADE_ELECTING, client = member_is_client(v->vol);
	bool stopped = v->grade == RAFTBLK_GRADE_STOPPED;
	struct shards s;
	u32 first;

	shards_read(v, &s);
	if (waits)
		state_waits(&s);
	else
		state_copies(&s);
	first = v->conditions.nr;
	explain_copies(&s);
	health_join_list(v, first, ": ");
	if (!waits)
		state_survival(&s);
	if (!waits && !client)
		advise_balance(&s);
	if (stopped && s.away && without_majority(&s) && !client)
		advise_rescue(&s, without_majority(&s));
	if (!v->advice.nr && (stopped || v->cause == RAFTBLK_CAUSE_FEW_COPIES))
		advise(v, client ? ADVICE_ASK_MEMBER_SHARDS : ADVICE_ASK_OTHERS_SHARDS);
}
