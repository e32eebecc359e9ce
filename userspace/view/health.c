// SPDX-License-Identifier: GPL-2.0
/* The finding that explains a verdict.  What decides is in kernel/core/verdict. */
#include "../lib/error.h"
#include "../module/message.h"
#include "../module/volume.h"
#include "health_internal.h"

const struct health_state health_states[] = {
	[RAFTBLK_GRADE_OK] = { "ok", "OK", "green", EXIT_OK },
	[RAFTBLK_GRADE_CATCHING_UP] = { "catching-up", "CATCHING UP", "yellow", EXIT_CATCHING_UP },
	[RAFTBLK_GRADE_DEGRADED] = { "degraded", "DEGRADED", "yellow", EXIT_DEGRADED },
	[RAFTBLK_GRADE_ELECTING] = { "electing", "ELECTING", "yellow", EXIT_ELECTING },
	[RAFTBLK_GRADE_STOPPED] = { "stopped", "STOPPED", "red", EXIT_STOPPED },
	[RAFTBLK_GRADE_FAULT] = { "fault", "FAULT", "red", EXIT_FAULT },
};

#define WORD_ROW(name, word, grade)	word,

const char *health_cause(enum raftblk_cause cause)
{
	static const char *const words[] = { RAFTBLK_CAUSES(WORD_ROW) };

	return words[cause];
}

void health_store(struct nl_volume *vol, enum raftblk_cause cause, const char *why,
		  const char *next)
{
	vol->cause_number = cause;
	field_set_text(vol, cause, health_cause(cause));
	field_set_text(vol, state, health_states[raftblk_cause_grade(cause)].name);
	field_set_text(vol, why, why);
	field_set_text(vol, next, next);
}

enum raftblk_cause health_stored_cause(const struct nl_volume *vol)
{
	return vol->has.cause ? vol->cause_number : RAFTBLK_CAUSE_NONE;
}

/* ---- the finding ---- */

static void view_init(struct view *v, struct nl_volume *vol, time_t now)
{
	*v = (struct view){ .vol = vol, .now = now };
	facts_read(vol, &v->facts);
	facts_judge(vol, &v->facts, &v->verdict);
	v->cause = v->verdict.whole.cause;
	v->grade = v->verdict.whole.grade;
}

void health_add(struct health_clauses *list, struct health_clause clause)
{
	if (list->nr < ARRAY_SIZE(list->clause))
		list->clause[list->nr++] = clause;
}

void health_advise_on(struct view *v, enum volume_advice advice, u32 set)
{
	if (set)
		advise(v, advice, .on = set);
}

bool health_has_advised(const struct view *v, enum volume_advice advice, u32 set)
{
	for (u32 i = 0; i < v->advice.nr; i++)
		if (v->advice.clause[i].phrase == advice && !(set & ~v->advice.clause[i].on))
			return true;
	return false;
}

bool health_join_list(struct view *v, u32 first, const char *join)
{
	if (first == v->conditions.nr)
		return false;
	v->conditions.clause[first].join = join;
	return true;
}

/* Return false if all members are well. */
static bool list_members(struct view *v, const char *join)
{
	u32 first = v->conditions.nr;

	health_state_members(v);
	return health_join_list(v, first, join);
}

static u32 with_data(const struct view *v)
{
	return raftblk_facts_all(&v->facts) &
	       ~raftblk_facts_flagged(&v->facts, RAFTBLK_MEMBER_WITNESS);
}

/* ---- before a member goes ---- */

/* Return whether there is anything to say. */
static bool warn(const struct view *v, char why[HEALTH_TEXT])
{
	health_words_why(v, why);
	return v->conditions.nr;
}

bool health_needs_vote(struct nl_volume *vol)
{
	struct view v;

	view_init(&v, vol, 0);
	return raftblk_verdict_needs_self(&v.facts, &v.verdict,
					  member_beside(vol, member_writer(vol, 0)),
					  member_beside(vol, member_holder(vol, 0)));
}

bool health_spares_self(struct nl_volume *vol)
{
	struct view v;

	view_init(&v, vol, 0);
	return raftblk_verdict_spares_self(&v.facts, &v.verdict);
}

static void state_unfit(struct view *v)
{
	for_each_in(i, raftblk_facts_all(&v->facts) & ~raftblk_facts_fit(&v->facts)) {
		if (raftblk_facts_complete(&v->facts) & (1U << i))
			health_state_trouble(v, i);
		else if (health_away(v) & (1U << i))
			state(v, CONDITION_AWAY, .on = 1U << i);
		else
			state(v, CONDITION_CATCHING_UP, .on = 1U << i);
	}
}

bool health_needs_self(struct nl_volume *vol, char why[HEALTH_TEXT])
{
	struct view v;

	why[0] = 0;
	if (!health_needs_vote(vol))
		return false;
	view_init(&v, vol, time(NULL));
	if (vol->groups)
		health_explain_copies(&v);
	else
		state_unfit(&v);
	return warn(&v, why);
}

/* The machines that have lost blocks, of the volume or of a shard. */
static u32 lacking_blocks(const struct view *v)
{
	u32 set = raftblk_facts_troubled(&v->facts, RAFTBLK_TROUBLE_LOST_BLOCKS);

	for (u32 group = !member_is_client(v->vol); group <= v->verdict.shards; group++)
		set |= v->verdict.group[group].lacking;
	return set;
}

/* What a machine could not read, or not get from the others, may be on a disk that was away. */
static void state_may_have_blocks(struct view *v, u32 it)
{
	u32 others = lacking_blocks(v) & ~it;

	if (v->vol->lost_blocks && it & with_data(v) & ~raftblk_facts_self(&v->facts))
		state(v, CONDITION_MAY_HAVE_BLOCKS, .on = it, .amount = v->vol->lost_blocks);
	else if (others && it & with_data(v))
		state(v, CONDITION_MAY_HAVE_OTHERS_BLOCKS, .on = it, .amount = others);
}

static int spare_without(const struct view *v, u32 without)
{
	return raftblk_facts_spare(&v->facts, raftblk_facts_fit(&v->facts), without);
}

bool health_needs(struct nl_volume *vol, u64 id, bool copy, char why[HEALTH_TEXT])
{
	u32 it = facts_bit(vol, id), copies;
	struct view v;

	view_init(&v, vol, 0);
	copies = raftblk_facts_complete(&v.facts) & with_data(&v);
	why[0] = 0;
	if (raftblk_facts_margin(&v.facts, raftblk_facts_complete(&v.facts), it) < 0)
		return false;		/* the leader refuses this */
	if (spare_without(&v, it) <= 0 && spare_without(&v, 0) > 0)
		state(&v, CONDITION_THEN_NO_SPARE);
	if (copy && (copies & it) && hweight32(copies) == 2)
		state(&v, CONDITION_THEN_ONE_COPY, .on = copies & ~it);
	if (copy)
		state_may_have_blocks(&v, it);
	return warn(&v, why);
}

bool health_needs_copy(struct nl_volume *vol, u64 id, char why[HEALTH_TEXT])
{
	struct view v;

	view_init(&v, vol, 0);
	state_may_have_blocks(&v, facts_bit(vol, id));
	return warn(&v, why);
}

static void state_alone(struct view *v)
{
	struct nl_member *m = member_alone(v->vol);

	if (m)
		state(v, CONDITION_ALONE, .on = facts_bit(v->vol, m->id), .amount = m->alone_since);
}

/* ---- while I/O waits ---- */

static void state_waits(struct view *v)
{
	u32 away = health_away(v), data = away & with_data(v);

	switch (v->cause) {
	case RAFTBLK_CAUSE_NO_COPY:
		state(v, CONDITION_NO_COPY);
		return;
	case RAFTBLK_CAUSE_DATA_MISSING:
		state(v, data ? CONDITION_DATA_AWAY : CONDITION_DATA_MISSING, .on = data);
		state_alone(v);
		return;
	case RAFTBLK_CAUSE_NOBODY_CAN_LEAD:
		state(v, CONDITION_NOBODY_CAN_LEAD, .on = troubled(v, RAFTBLK_TROUBLE_LOST_LOG));
		return;
	case RAFTBLK_CAUSE_TOO_FEW_COMPLETE:
		state(v, CONDITION_TOO_FEW_COMPLETE);
		break;
	case RAFTBLK_CAUSE_TOO_FEW_STORE:
		state(v, CONDITION_TOO_FEW_STORE);
		break;
	case RAFTBLK_CAUSE_IO_WAITS:
		state(v, CONDITION_IO_WAITS, .on = troubled(v, RAFTBLK_TROUBLE_IO_WAITS));
		break;
	case RAFTBLK_CAUSE_NO_MAJORITY:
		state(v, CONDITION_NO_MAJORITY);
		break;
	case RAFTBLK_CAUSE_NO_LEADER:
		/* The others do not vote while they hear a leader, so that one may be missing. */
		state(v, away ? CONDITION_NO_LEADER_HEARD : CONDITION_NO_LEADER,
		      .amount = v->facts.electing_ms);
		break;
	default:
		state(v, CONDITION_ELECTING);
		return;
	}
	list_members(v, ": ");
}

/* No member will ever lead.  Nothing is lost by waiting, but nothing is gained. */
static void advise_way_out(struct view *v)
{
	u32 alone = raftblk_facts_flagged(&v->facts, RAFTBLK_MEMBER_ALONE);

	if (alone) {
		advise(v, ADVICE_RESCUE_ALONE, .on = alone);
		return;
	}
	if (v->vol->has.pool) {
		advise(v, v->facts.nr == 1 ? ADVICE_RESCUE_ONLY_COPY : ADVICE_RESCUE_POOLED);
		return;
	}
	advise(v, ADVICE_RESCUE_BEST);
	advise(v, v->vol->is_pool ? ADVICE_PAGE_POOL :
		  v->vol->has.shards ? ADVICE_PAGE_SHARDS : ADVICE_PAGE_PLAIN);
}

static void advise_waits(struct view *v)
{
	u32 away = health_away(v), writers = troubled(v, RAFTBLK_TROUBLE_IO_WAITS);

	switch (v->cause) {
	case RAFTBLK_CAUSE_NO_COPY:
		advise_way_out(v);
		break;
	case RAFTBLK_CAUSE_DATA_MISSING:
		health_advise_start_or_rescue(v, away & with_data(v), true);
		break;
	case RAFTBLK_CAUSE_NOBODY_CAN_LEAD:
		if (away & voters(v) && !member_alone(v->vol))
			health_advise_start_or_rescue(v, away & voters(v), false);
		else
			advise_way_out(v);
		break;
	case RAFTBLK_CAUSE_TOO_FEW_COMPLETE:
	case RAFTBLK_CAUSE_TOO_FEW_STORE:
		health_advise_start(v, away, true);
		health_advise_checks(v);
		if (v->cause == RAFTBLK_CAUSE_TOO_FEW_STORE && !v->advice.nr)
			advise(v, ADVICE_CHECK_STORING);
		break;
	case RAFTBLK_CAUSE_IO_WAITS:
		if (writers & raftblk_facts_fit(&v->facts))
			advise(v, ADVICE_CHECK_WRITERS, .on = writers);
		health_advise_checks(v);
		break;
	case RAFTBLK_CAUSE_NO_MAJORITY:
		health_advise_start_or_rescue(v, away,
					      raftblk_facts_margin(&v->facts, ~away, 0) > -2);
		break;
	case RAFTBLK_CAUSE_NO_LEADER:
		health_advise_cut(v, away & ~health_advise_running(v, away));
		advise(v, away ? ADVICE_CHECK_OTHERS : ADVICE_CHECK_ALL);
		break;
	default:
		health_advise_start(v, away, true);
	}
}

static void explain_waits(struct view *v)
{
	bool client = member_is_client(v->vol);

	if (v->vol->is_pool)
		health_state_root_waits(v);
	else if (client)
		health_state_client_waits(v);
	else
		state_waits(v);
	if (client)
		health_advise_client_waits(v);
	else
		advise_waits(v);
}

/* ---- while I/O goes on ---- */

/* No member has a trouble: say what the volume would survive. */
static void state_good(struct view *v, u32 spare)
{
	/* If a majority would be left, it is the last copy that matters. */
	u32 needed = raftblk_facts_margin(&v->facts, ~0U, 0) > 0 ? with_data(v) : ~0U;

	if (spare)
		state(v, CONDITION_ANY_MAY_FAIL, .on = voters(v), .count = spare);
	else
		state(v, CONDITION_NEEDS, .on = voters(v) & needed);
}

/* What the next failure would do */
static void state_spare(struct view *v, u32 spare)
{
	bool passes = v->cause == RAFTBLK_CAUSE_CATCHING_UP;

	if (passes)
		state(v, CONDITION_UNTIL_DONE);
	state(v, spare ? CONDITION_SPARE : CONDITION_NO_SPARE, .count = spare,
	      .join = passes ? ", " : NULL);
}

static void explain_members(struct view *v)
{
	if (list_members(v, "; "))
		state_spare(v, v->verdict.whole.spare);
	else
		state_good(v, v->verdict.whole.spare);
	health_advise_start_or_replace(v, health_away(v));
	health_advise_checks(v);
}

static bool is_fenced(struct nl_member *m)
{
	return m->fenced;
}

/* In a pool, a fence holds for both ids of a machine. */
static bool is_fenced_as_member(struct nl_volume *vol, struct nl_client *client)
{
	return or_zero(list_find(vol->members, machine, client->id - RAFTBLK_MACHINE_IDS), fenced);
}

static void state_fenced(struct view *v)
{
	u32 fenced = health_those(v, is_fenced);

	if (fenced)
		state(v, CONDITION_MEMBERS_FENCED, .on = fenced);
	list_for_each(client, v->vol->clients)
		if (client->fenced && !is_fenced_as_member(v->vol, client))
			state(v, CONDITION_CLIENT_FENCED, .amount = client->id);
}

/* A client may be switched off at any time, so this does not change the grade. */
static void explain_lost_writers(struct view *v)
{
	if (v->vol->leader != v->vol->node_id)
		return;
	list_for_each(client, v->vol->clients) {
		if (!client->writes || client->connected)
			continue;
		state(v, CONDITION_WRITER_LOST, .amount = client->id);
		advise(v, client->id > RAFTBLK_MACHINE_IDS ? ADVICE_ASK_MACHINE : ADVICE_ASK_WRITER,
		       .amount = client->id, .text = client->name);
	}
}

static void explain(struct view *v, enum volume_condition condition, enum volume_advice advice,
		    u64 amount)
{
	state(v, condition, .amount = amount);
	advise(v, advice);
}

static void explain_lost_blocks(struct view *v)
{
	u32 others = lacking_blocks(v);

	if (v->facts.lost_blocks) {
		explain(v, CONDITION_LOST_BLOCKS, ADVICE_READ_DMESG, v->vol->lost_blocks);
	} else if (others) {
		state(v, CONDITION_OTHERS_LOST_BLOCKS, .on = others);
		advise(v, ADVICE_ASK_FOR_BLOCKS, .on = others);
	}
}

static void explain_working(struct view *v)
{
	struct nl_verify *verify = &v->vol->verify;

	if (v->facts.no_service)
		explain(v, CONDITION_NO_SERVICE, ADVICE_ASK_SERVICES, 0);
	if (v->facts.no_service && volume_awaits_take_over(v->vol))
		state(v, CONDITION_TAKE_OVER);
	state_alone(v);
	if (v->vol->groups)
		health_explain_shards(v);
	else if (member_is_client(v->vol))
		health_explain_client(v);
	else
		explain_members(v);
	state_fenced(v);
	explain_lost_writers(v);
	/* A service on one machine alone may be what the user wants, so this changes no grade. */
	if (volume_lacks_standby(v->vol))
		explain(v, CONDITION_NO_STANDBY, ADVICE_ASK_STANDBY, 0);
	else if (volume_service_needs_upgrade(v->vol))
		explain(v, CONDITION_SERVICE_NEEDS_COPY, ADVICE_UPGRADE, 0);
	if (v->facts.leaders_lost >= RAFTBLK_RESTLESS)
		explain(v, CONDITION_RESTLESS, ADVICE_CHECK_RESTLESS, 0);
	if (v->facts.differ)
		explain(v, CONDITION_DIFFER, ADVICE_HELP_VERIFY, verify->differ - verify->mended);
	explain_lost_blocks(v);
}

/* ---- the verdict ---- */

static void explain_fault(struct view *v)
{
	bool client = member_is_client(v->vol);

	if (!health_state_pool_fault(v))
		(client ? health_state_client_fault : health_state_own_fault)(v);
	if (!health_advise_pool_fault(v))
		(client ? health_advise_client_fault : health_advise_own_fault)(v);
}

void health_judge(struct nl_volume *vol, time_t now, struct health *h)
{
	struct view v;

	view_init(&v, vol, now);
	if (v.grade < RAFTBLK_GRADE_ELECTING)
		explain_working(&v);
	else if (v.cause != v.verdict.root.cause)
		health_explain_shards(&v);
	else if (v.grade == RAFTBLK_GRADE_FAULT)
		explain_fault(&v);
	else
		explain_waits(&v);
	h->verdict = v.verdict.whole;
	health_words_why(&v, h->why);
	health_words_next(&v, h->next);
}
