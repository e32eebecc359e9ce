// SPDX-License-Identifier: GPL-2.0
/*
 * The search of votes and commit.  It drives core/raft through all orders of the steps that a case
 * allows (cases.c), and checks each state (rules.c).
 *
 * Time stands still, and each time-out is a step that may come at any moment (clear.c).  A member
 * makes a message only when it sends it, so a message that waits needs no state.  One step sends a
 * message and delivers it; the answer comes back at once, or is lost.  In some cases, one message
 * at a time may be late instead, and may never arrive.
 *
 * The search leaves out reads and quiet groups, because these rest on times.  Only one case has
 * leases, and a disk that is set back.  It also leaves out disks that hang, logs that are full, and
 * members that nobody knows yet.  The recovery of the log and the transfer of chunks are models
 * (member.c).
 */
#include "votes.h"

const struct bounds *bounds;
u32 nr_members;

/* The state that is being expanded. */
static const struct state *from;

static void reach(union step step, enum fate fate, struct state s)
{
	u32 i;

	for (i = 0; i < nr_members; i++)
		if (facts_of(s.member[i])->term > bounds->terms)
			return;
	if (!memcmp(&s, from, sizeof(s)))
		return;
	step.fate = fate;
	search_saw(step.kind);
	search_reach(step.number, &s, rules_check(from, &s));
}

/* Member @id votes, stands or starts only when the leases have ended that it has granted. */
static void end_leases(struct state *s, u32 id)
{
	u32 i;

	for (i = 0; bounds->old_image && i < nr_members; i++)
		s->member[i] = move_by(s->member[i], (struct event){ LEASE_ENDS, id }).member;
}

/* Return the number of the answer, or IMPOSSIBLE if the receiver does not take the message. */
static u32 deliver(struct state *s, u32 message)
{
	u32 *to = &s->member[message_of(message)->to - 1];
	struct move move = move_by(*to, (struct event){ RECEIVE, 0, message });

	if (move.member == IMPOSSIBLE)
		return IMPOSSIBLE;
	*to = move.member;
	if (message_of(message)->type == RAFTBLK_MSG_VOTE_REQ)
		end_leases(s, message_of(message)->to);
	return move.message;
}

/* A message that becomes late takes the place of the last one, which is lost. */
static void reach_late(union step step, enum fate fate, struct state s, u32 message)
{
	s.late = message;
	if (bounds->late)
		reach(step, fate, s);
}

static void reach_by_message(union step step, struct state s, u32 message)
{
	u32 answer = deliver(&s, message);

	if (answer == IMPOSSIBLE)
		return;
	reach(step, answer ? ANSWER_LOST : ANSWERED, s);
	if (!answer)
		return;
	reach_late(step, ANSWER_LATE, s, answer);
	deliver(&s, answer);
	reach(step, ANSWERED, s);
}

static void reach_by_move(u32 id, const struct move *move)
{
	union step step = {
		.kind = move->event.kind, .id = id, .peer = move->event.peer,
		.arg = move->event.arg,
	};
	static const u8 uses[NR_KINDS] = {
		[DAMAGE] = USED_DAMAGE, [REMOVE] = USED_REMOVAL, [DEMOTE] = USED_REMOVAL,
		[RESTORE] = USED_IMAGE,
	};
	struct state s = *from;

	if (s.used & uses[step.kind] || (step.kind == RESTORE && !s.history.alone))
		return;
	s.used |= uses[step.kind];
	s.member[id - 1] = move->member;
	if (step.kind == STAND || step.kind == RESTORE)
		end_leases(&s, id);
	if (!move->message) {
		reach(step, ANSWERED, s);
		return;
	}
	reach_by_message(step, s, move->message);
	if (step.kind != CHUNKS)
		reach_late(step, IS_LATE, s, move->message);
}

static void expand(const void *state)
{
	struct move moves[MOVES_MAX];
	struct state s;
	u32 id, i, nr;

	from = state;
	for (id = 1; id <= nr_members; id++) {
		nr = moves_of(from->member[id - 1], moves);
		for (i = 0; i < nr; i++)
			reach_by_move(id, &moves[i]);
	}
	if (!from->late)
		return;
	s = *from;
	s.late = 0;
	reach_by_message((union step){ .kind = LATE }, s, from->late);
}

/* ---- the first state ---- */

static void settle(struct state *s, u32 id, enum kind kind, u32 peer)
{
	const struct state before = *s;
	struct move move = move_by(s->member[id - 1], (struct event){ kind, peer });

	if (move.member == IMPOSSIBLE)
		return;
	s->member[id - 1] = move.member;
	while (move.message)
		move.message = deliver(s, move.message);
	rules_check(&before, s);
}

/* Member 1 wins term 1, and all voters learn that its no-op is committed. */
static void elect_first(struct state *s)
{
	static const enum kind kinds[] = { ASK, ENTRIES, ENTRIES, HEARTBEAT };
	u32 round, id, i;

	settle(s, 1, STAND, 0);
	for (round = 0; round < 4 * ARRAY_SIZE(kinds); round++) {
		for (id = 1; id <= nr_members; id++) {
			if (!strchr("vw", bounds->members[id - 1]))
				continue;
			if (id > 1)
				settle(s, 1, kinds[round % ARRAY_SIZE(kinds)], id);
			settle(s, id, STORE_VOTE, 0);
			settle(s, id, STORE_LOG, 0);
			for (i = 0; id > 1 && i < 2; i++)
				settle(s, id, OWED, 1);
		}
	}
}

static void begin(const void *case_bounds, void *state)
{
	struct state *s = state;
	u32 id;

	bounds = case_bounds;
	nr_members = strlen(bounds->members);
	for (id = 1; id <= nr_members; id++)
		s->member[id - 1] = moves_begin(id);
	if (!bounds->blank)
		elect_first(s);
}

const struct search_model search_model = {
	.cases = cases,
	.events = kind_names,
	.size = sizeof(struct state),
	.begin = begin,
	.expand = expand,
	.name_step = name_step,
	.describe = describe,
};
