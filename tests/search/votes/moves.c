// SPDX-License-Identifier: GPL-2.0
/* Members and messages by number.  The product's code runs once for each member and event. */
#include <err.h>

#include "votes.h"

static struct set members = {
	.size = sizeof(struct member), .value_size = sizeof(struct facts), .packed = true,
};
static struct set messages = { .size = sizeof(struct message) };

struct cause {
	u32 member;
	struct event event;
};

struct effect {
	u32 member;
	u32 message;
};

static struct set effects = { .size = sizeof(struct cause), .value_size = sizeof(struct effect) };

struct facts *facts_of(u32 number)
{
	return set_value(&members, number);
}

const struct raftblk_msg *message_of(u32 number)
{
	return set_item(&messages, number);
}

void member_load(u32 number)
{
	set_get(&members, number, &member);
}

static bool config_is_stale(const struct raft *r)
{
	u64 i;

	for (i = r->log->last; i >= r->log->first; i--)
		if (raftblk_log_entry(r->log, i)->op == RAFTBLK_OP_CONFIG)
			return r->config.index != i;
	return r->config.index >= r->log->first;
}

static u32 member_save(void)
{
	const struct raft *r = &member.raft;
	struct facts *f;
	bool added;
	u32 number;
	u64 i;

	number = set_add(&members, &member, &added);
	if (!added)
		return number;
	if (r->log->last >= ENTRIES_MAX)
		errx(1, "a log has more entries than the search has room for");
	f = facts_of(number);
	*f = (struct facts){
		.role = r->role, .term = r->term, .commit = r->commit,
		.first = r->log->first, .last = r->log->last,
		.contradicted = r->contradicted, .stale_config = config_is_stale(r),
		.incomplete = r->incomplete, .has_lost = r->proof.index,
		.may_stand = raft_may_campaign(r),
		.alone = raftblk_config_alone_id(member_config_at(r->commit)),
		.skips_to = bounds->skips && raft_is_witness(r) ? r->boundary.index : 0,
	};
	for (i = f->first - 1; i <= f->last; i++)
		f->term_at[i] = raftblk_log_term(r->log, i);
	return number;
}

u32 moves_begin(u32 id)
{
	static const struct message none;

	set_add(&messages, &none, NULL);
	member_begin(id);
	return member_save();
}

/* Note what has become of the member that had @was. */
static void note_results(const struct facts *was, const struct message *out)
{
	const struct raft *r = &member.raft;
	u64 kept = min_t(u64, was->last, r->log->last);

	if (r->term > bounds->terms)
		return;
	if (was->role != RAFT_LEADER && r->role == RAFT_LEADER)
		search_saw(raft_is_witness(r) ? WITNESS_LEADS : ELECTED);
	if (bounds->prevote && r->role == RAFT_CANDIDATE && r->election.by_transfer)
		search_saw(TOOK_OVER);
	if (r->role == RAFT_LEADER && r->commit > was->commit && r->commit > 1)
		search_saw(COMMITTED);
	if (r->role == RAFT_LEADER && r->commit > was->commit && was->alone &&
	    r->commit > max(r->peer[r->id % 3].counted, r->peer[(r->id + 1) % 3].counted))
		search_saw(COMMITTED_ALONE);
	if (kept >= r->log->first && raftblk_log_term(r->log, kept) != was->term_at[kept])
		search_saw(CUT);
	if (out->m.type == RAFTBLK_MSG_VOTE_RESP && out->m.status)
		search_saw(REFUSED);
	if (out->m.type == RAFTBLK_MSG_SUFFIX)
		search_saw(ADOPTED);
	if (r->incomplete)
		search_saw(INCOMPLETE);
	if (was->has_lost && !r->proof.index)
		search_saw(PROVEN);
	if (r->config.index && r->config.index <= r->commit)
		search_saw(raftblk_config_is_joint(&r->config) ? JOINT : CHANGED);
	if (r->past.nr > 1)
		search_saw(JOINT);
}

static struct move move_anew(u32 number, struct event event)
{
	struct message out;

	member_load(number);
	if (!member_run(event, event.kind == RECEIVE ? set_item(&messages, event.arg) : NULL, &out))
		return (struct move){ event, IMPOSSIBLE };
	note_results(facts_of(number), &out);
	return (struct move){ event, member_save(), set_add(&messages, &out, NULL) };
}

struct move move_by(u32 number, struct event event)
{
	const struct cause cause = { number, event };
	struct effect *effect;
	struct move move;
	bool added;

	effect = set_value(&effects, set_add(&effects, &cause, &added));
	if (added) {
		move = move_anew(number, event);
		*effect = (struct effect){ move.member, move.message };
	}
	return (struct move){ event, effect->member, effect->message };
}

/* ---- what a member can do by itself ---- */

struct own_move {
	u32 from;
	struct move move;
};

/* The moves of one member follow each other here. */
static struct set own_moves = { .size = sizeof(struct own_move) };

static void offer(u32 number, enum kind kind, u32 peer, u32 arg)
{
	const struct move move = move_anew(number, (struct event){ kind, peer, arg });

	if (move.member != IMPOSSIBLE && (move.member != number || move.message))
		set_add(&own_moves, &(struct own_move){ number, move }, NULL);
}

static void offer_to_peer(u32 number, const struct facts *f, u32 peer)
{
	u32 i;

	offer(number, f->role == RAFT_LEADER ? HEARTBEAT : ASK, peer, 0);
	offer(number, ENTRIES, peer, 0);
	offer(number, OWED, peer, 0);
	if (bounds->prevote && f->role == RAFT_LEADER)
		offer(number, TRANSFER, peer, 0);
	if (!bounds->wraps && !bounds->skips)
		return;
	offer(number, CHUNKS, peer, 0);
	for (i = f->first - 1; f->role == RAFT_LEADER && i <= f->commit; i++)
		offer(number, BOUNDARY, peer, i);
}

static void offer_on_disk(u32 number, const struct facts *f)
{
	u32 i;

	for (i = STORE_VOTE; bounds->slow_disks && i <= STORE_BOUNDARY; i++)
		offer(number, i, 0, 0);
	if (bounds->crashes)
		offer(number, CRASH, 0, 0);
	for (i = f->first; bounds->damage && !f->has_lost && i <= f->last; i++)
		offer(number, DAMAGE, 0, i);
	if (bounds->old_image)
		offer(number, RESTORE, 0, 0);
	if (bounds->wraps)
		offer(number, WRAP, 0, 0);
	if (bounds->wraps || bounds->skips)
		offer(number, COMPLETE, 0, 0);
}

static void offer_all(u32 number)
{
	const struct facts f = *facts_of(number);
	bool leads = f.role == RAFT_LEADER, transfers;
	u32 i, id;

	member_load(number);
	id = member.raft.id;
	transfers = member.raft.lead.transfer_to;
	if (!bounds->prevote && f.term < bounds->terms)
		offer(number, STAND, 0, 0);
	if (leads ? bounds->probes || transfers : bounds->prevote)
		offer(number, TIME_OUT, 0, 0);
	if (bounds->prevote && leads)
		offer(number, STEP_DOWN, 0, 0);
	offer(number, WRITE, 0, 0);
	for (i = GO_ALONE; bounds->alone && leads && i <= END_ALONE; i++)
		offer(number, i, 0, 0);
	offer_on_disk(number, &f);
	for (i = 1; i <= nr_members; i++) {
		if (bounds->removes && leads) {
			offer(number, REMOVE, 0, i);
			offer(number, DEMOTE, 0, i);
		}
		if (i != id)
			offer_to_peer(number, &f, i);
	}
}

u32 moves_of(u32 number, struct move *moves)
{
	struct facts *f = facts_of(number);
	u32 i, first = set_count(&own_moves);

	if (!f->has_moves) {
		offer_all(number);
		f = facts_of(number);
		f->has_moves = true;
		f->first_move = first;
		f->nr_moves = set_count(&own_moves) - first;
		if (f->nr_moves > MOVES_MAX)
			errx(1, "a member has more moves than the search has room for");
	}
	for (i = 0; i < f->nr_moves; i++)
		moves[i] = ((const struct own_move *)set_item(&own_moves, f->first_move + i))->move;
	return f->nr_moves;
}
