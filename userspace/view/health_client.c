// SPDX-License-Identifier: GPL-2.0
/* The finding on a client.  It knows less than a member, and can change nothing. */
#include "../module/volume.h"
#include "health_internal.h"

/* ---- a fault ---- */

static bool is_banned(struct nl_volume *vol)
{
	return or_zero(list_find(vol->clients, id, vol->node_id), fenced);
}

void health_state_client_fault(struct view *v)
{
	u64 owner = v->vol->owner;

	if (v->cause == RAFTBLK_CAUSE_REMOVED)
		state(v, CONDITION_CLIENT_REMOVED);
	else if (is_banned(v->vol))
		state(v, CONDITION_FENCED);
	else if (owner && owner != v->vol->node_id)
		state(v, CONDITION_OWNED, .amount = owner);
	else
		state(v, CONDITION_ERRORS);
}

void health_advise_client_fault(struct view *v)
{
	struct nl_volume *vol = v->vol;

	if (v->cause == RAFTBLK_CAUSE_REMOVED) {
		advise(v, ADVICE_DETACH);
	} else if (is_banned(vol)) {
		advise(v, ADVICE_END_USE);
		advise(v, member_has_ticket(vol) ? ADVICE_UNFENCE_CLIENT : ADVICE_UNFENCE_MACHINE,
		       .text = vol->client_name, .amount = vol->node_id);
	} else {
		advise(v, ADVICE_END_PROGRAMS);
		advise(v, ADVICE_ASK_IF_FENCED);
	}
}

/* ---- the members ---- */

static const struct raftblk_group_verdict *group_of(const struct view *v)
{
	return &v->verdict.group[0];
}

static u32 silent(const struct view *v)
{
	return raftblk_facts_all(&v->facts) & ~group_of(v)->answering & ~group_of(v)->unreached;
}

static u32 ill(const struct raftblk_group_verdict *g)
{
	return g->leader ? g->answering & ~g->good & ~g->behind : 0;
}

void health_state_holders(struct view *v)
{
	const struct raftblk_group_verdict *g = group_of(v);

	if (silent(v))
		state(v, CONDITION_SILENT, .on = silent(v));
	for_each_in(i, ill(g))
		state(v, CONDITION_NOT_UP_TO_DATE, .on = 1U << i);
	for_each_in(i, g->behind)
		state(v, CONDITION_BEHIND, .on = 1U << i);
	if (g->cut | g->unreached)
		state(v, CONDITION_UNREACHED, .on = g->cut | g->unreached);
}

void health_advise_holders(struct view *v)
{
	const struct raftblk_group_verdict *g = group_of(v);

	health_advise_on(v, ADVICE_START_SILENT, silent(v) & ~health_advise_running(v, silent(v)));
	health_advise_cut(v, g->cut | g->unreached);
	if (ill(g) || g->unreached)
		health_advise_ask(v, first_of(ill(g) ?: g->answering));
}

/* ---- while I/O waits ---- */

static bool has_just_begun(const struct view *v)
{
	return v->cause == RAFTBLK_CAUSE_ELECTING && !group_of(v)->holders;
}

void health_state_client_waits(struct view *v)
{
	u32 first;

	if (has_just_begun(v)) {
		state(v, CONDITION_NO_ANSWER_YET);
		return;
	}
	if (group_of(v)->unreached)
		state(v, CONDITION_LEADER_UNREACHED);
	else if (v->cause == RAFTBLK_CAUSE_ELECTING)
		state(v, CONDITION_ELECTING);
	else if (v->cause == RAFTBLK_CAUSE_NO_MAJORITY)
		state(v, CONDITION_MAJORITY_UNREACHED);
	else if (v->cause == RAFTBLK_CAUSE_NO_LEADER)
		state(v, CONDITION_LEADER_SILENT, .amount = v->facts.electing_ms);
	else
		state(v, CONDITION_TOO_FEW_GOOD);
	first = v->conditions.nr;
	health_state_holders(v);
	health_join_list(v, first, ": ");
}

void health_advise_client_waits(struct view *v)
{
	if (has_just_begun(v))
		return;
	health_advise_holders(v);
	if (v->advice.nr || v->grade != RAFTBLK_GRADE_STOPPED)
		return;
	advise(v, ADVICE_ASK_MEMBER);
	/* A leader counts once its view has arrived, and that is larger than a packet. */
	if (v->cause == RAFTBLK_CAUSE_NO_LEADER)
		advise(v, ADVICE_CHECK_VIEW);
}

/* ---- while I/O goes on, without shards ---- */

void health_explain_client(struct view *v)
{
	const struct raftblk_group_verdict *g = group_of(v);
	struct raftblk_survival s = v->verdict.survival;

	health_state_holders(v);
	health_advise_holders(v);
	if (s.spare > 0)
		state(v, CONDITION_ANY_MAY_FAIL, .count = s.spare,
		      .on = v->verdict.whole.sound & (g->old.machines | g->new.machines));
	else
		state(v, s.needed ? CONDITION_NEEDS : CONDITION_NO_SPARE, .on = s.needed);
}
