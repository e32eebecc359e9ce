// SPDX-License-Identifier: GPL-2.0
/* What a member finds wrong with the members, and what to do about them. */
#include <errno.h>

#include "health_internal.h"

/* ---- sets of members ---- */

static bool is_away(struct nl_member *m)
{
	return m->has.away;
}

bool health_other_version(struct nl_member *m)
{
	s64 err = m->last_error;

	return is_away(m) && (err == -EPROTONOSUPPORT || err == -ENOPKG || err == -EPROTOTYPE);
}

/* Does another member answer at its address, or its machine with a blank disk? */
static bool is_stranger(struct nl_member *m)
{
	s64 err = m->last_error;

	return is_away(m) && (err == -EREMCHG || err == -EKEYREJECTED);
}

/* Has it refused this member's key?  Either that is wrong, or it has missed too many secrets. */
static bool distrusts_us(struct nl_member *m)
{
	return is_away(m) && m->last_error == -EKEYREVOKED;
}

/* Its member has stopped, but its module keeps the connections. */
static bool is_connected(struct nl_member *m)
{
	return m->connected_control && m->connected_data;
}

/* Its machine answers that nothing listens at the port, or only other volumes. */
static bool is_down(struct nl_member *m)
{
	return m->last_error == -ECONNREFUSED || m->last_error == -ENOENT;
}

u32 health_those(const struct view *v, bool (*belongs)(struct nl_member *m))
{
	u32 set = 0;

	for_each_in(i, raftblk_facts_all(&v->facts))
		set |= (u32)belongs(member(v, i)) << i;
	return set;
}

u32 health_away(const struct view *v)
{
	return health_those(v, is_away);
}

u32 health_far_leader(const struct view *v)
{
	return v->facts.far_leader ? facts_bit(v->vol, v->facts.far_leader) : 0;
}

/* ---- conditions ---- */

void health_state_trouble(struct view *v, u32 i)
{
	u32 troubles = v->facts.member[i].troubles, unheard = raftblk_facts_unheard(&v->facts, i);
	u32 it = 1U << i;

	if (troubles & RAFTBLK_TROUBLE_DISK_HANGS)
		state(v, CONDITION_DISK_HANGS, .on = it);
	else if (troubles & RAFTBLK_TROUBLE_DEAF)
		state(v, CONDITION_DEAF, .on = it);
	else if (troubles & RAFTBLK_TROUBLE_STALLED)
		state(v, CONDITION_STALLED, .on = it);
	else if (troubles & RAFTBLK_TROUBLE_LOST_LOG)
		state(v, CONDITION_LOST_LOG, .on = it);
	else if (unheard)
		state(v, CONDITION_UNHEARD, .on = it, .amount = unheard);
	else if (raftblk_facts_fit(&v->facts) & it)
		return;
	else if (troubles & RAFTBLK_TROUBLE_LATE)
		state(v, CONDITION_LATE, .on = it,
		      .amount = max_t(u64, member(v, i)->lag_time,
				      RAFTBLK_LATE_TIMES * ELECTION_MS));
	else
		state(v, CONDITION_PAST_WITNESS, .on = it);
}

static void state_member(struct view *v, u32 i)
{
	struct nl_member *m = member(v, i);
	u32 it = 1U << i;

	if (health_other_version(m))
		state(v, CONDITION_OTHER_VERSION, .on = it);
	else if (is_stranger(m))
		state(v, v->vol->has.pool ? CONDITION_OTHER_COPY : CONDITION_OTHER_DISK, .on = it);
	else if (distrusts_us(m))
		state(v, CONDITION_KEY_UNKNOWN, .on = it);
	else if (health_far_leader(v) & it)
		state(v, CONDITION_LEADER_UNHEARD, .on = it);
	else if (is_away(m))
		state(v, CONDITION_AWAY_SINCE, .on = it);
	else if (troubled(v, RAFTBLK_TROUBLE_CATCHUP_STALLED) & it)
		state(v, CONDITION_CATCHUP_STALLED, .on = it);
	else if (!(raftblk_facts_complete(&v->facts) & it))
		state(v, CONDITION_PROGRESS, .on = it);
	else
		health_state_trouble(v, i);
}

void health_state_members(struct view *v)
{
	for_each_in(i, raftblk_facts_all(&v->facts))
		state_member(v, i);
}

/* ---- advice ---- */

void health_advise_ask(struct view *v, u32 i)
{
	if (!health_has_advised(v, ADVICE_ASK, 1U << i))
		advise(v, ADVICE_ASK, .on = 1U << i);
}

void health_advise_cut(struct view *v, u32 set)
{
	if (!health_has_advised(v, ADVICE_CHECK_CUT, 0))
		health_advise_on(v, ADVICE_CHECK_CUT, set);
}

u32 health_advise_running(struct view *v, u32 away)
{
	u32 connected = away & health_those(v, is_connected);
	u32 down = away & ~connected & health_those(v, is_down);

	for_each_in(i, connected)
		health_advise_ask(v, i);
	health_advise_on(v, ADVICE_UP_THERE, down);
	return connected | down;
}

/* Member @m runs another version. */
static enum volume_advice advice_on_version(struct nl_member *m)
{
	if (m->last_error == -EPROTOTYPE)
		return ADVICE_CONVERT;
	if (m->last_error == -ENOPKG)
		return ADVICE_INSTALL_THERE;
	return m->has.needs_release ? ADVICE_INSTALL_HERE : ADVICE_INSTALL_SAME;
}

void health_advise_start(struct view *v, u32 away, bool either)
{
	u32 other = away & health_those(v, health_other_version);
	u32 distrusting = away & health_those(v, distrusts_us);
	u32 strangers = away & health_those(v, is_stranger);
	u32 off = away & ~strangers & ~health_far_leader(v);

	if (other) {
		advise(v, advice_on_version(member(v, first_of(other))), .on = one_of(other));
		return;
	}
	if (distrusting) {
		advise(v, v->vol->leader ? ADVICE_TRANSFER_FOR_KEY : ADVICE_START_FOR_KEY,
		       .on = one_of(distrusting));
		return;
	}
	health_advise_cut(v, health_far_leader(v) & ~strangers);
	off &= ~health_advise_running(v, off);
	if (off)
		advise(v, ADVICE_START, .on = off, .either = either);
	if (strangers)
		advise(v, ADVICE_RIGHT_DISK, .on = strangers, .either = either);
}

void health_advise_start_or_rescue(struct view *v, u32 away, bool either)
{
	u32 refusing = health_those(v, health_other_version) | health_those(v, distrusts_us);

	/* A member that has left is never told if all members that it knows have left too. */
	health_advise_on(v, ADVICE_MAYBE_OLD_COPY, one_of(away & health_those(v, is_stranger)));
	health_advise_start(v, away, either);
	if (!away || health_far_leader(v) || away & refusing)
		return;
	advise(v, ADVICE_IF_GONE, .on = away);
	advise(v, ADVICE_HELP_RESCUE);
}

static bool is_successor(struct nl_member *m)
{
	return m->has.replaces;
}

/* A member that is away, and will not come back, is replaced; unless that has begun already. */
void health_advise_start_or_replace(struct view *v, u32 away)
{
	u32 successor = one_of(health_those(v, is_successor));

	health_advise_start(v, away, false);
	if (!away || health_far_leader(v))
		return;
	if (v->vol->has.pool) {
		advise(v, ADVICE_POOL_REPLACES);
	} else if (v->vol->is_pool && hweight32(away) == 1) {
		advise(v, ADVICE_IF_GONE, .on = away);
		advise(v, ADVICE_DRAIN, .amount = member(v, first_of(away))->id);
	} else if (successor && !v->vol->is_pool) {
		health_advise_on(v, ADVICE_REMOVE_SUCCESSOR, successor & away);
	} else if (hweight32(away) == 1 && !health_those(v, health_other_version)) {
		advise(v, ADVICE_IF_GONE, .on = away);
		advise(v, ADVICE_REPLACE, .on = away);
	}
}

void health_advise_checks(struct view *v)
{
	u32 hangs = troubled(v, RAFTBLK_TROUBLE_DISK_HANGS);
	u32 deaf = troubled(v, RAFTBLK_TROUBLE_DEAF) & ~hangs;
	u32 stalled = troubled(v, RAFTBLK_TROUBLE_STALLED) & ~hangs & ~deaf;
	u32 stuck = troubled(v, RAFTBLK_TROUBLE_CATCHUP_STALLED);
	u32 full = troubled(v, RAFTBLK_TROUBLE_LOST_FULL);

	for_each_in(i, voters(v))
		if (raftblk_facts_unheard(&v->facts, i))
			deaf |= 1U << i;
	health_advise_on(v, ADVICE_CHECK_DISKS, hangs);
	health_advise_on(v, ADVICE_CHECK_ROUTES, deaf);
	health_advise_on(v, ADVICE_CHECK_STALLED, stalled);
	if (stuck && full)
		advise(v, ADVICE_RESTORE_BLOCKS, .on = full);
	else
		health_advise_on(v, ADVICE_CHECK_CATCHUP, stuck);
}
