// SPDX-License-Identifier: GPL-2.0
#include "../module/volume.h"
#include "facts.h"
#include "group.h"

/* Within this many ms a leader should answer, and after 'up' the first holder. */
#define ANSWER_MS	3000

static bool holder_answers(struct nl_holder *holder, bool led)
{
	return holder && (holder->connected || (led && (holder->good || holder->catching_up)));
}

bool group_machine_away(struct nl_volume *vol, struct nl_member *m)
{
	if (!member_is_client(vol))
		return m->has.away;
	return !holder_answers(list_find(vol->holders, id, m->id), vol->quorum);
}

bool group_copy_failed(struct nl_copy *copy)
{
	return copy->fault || copy->removed || copy->has.elsewhere ||
	       copy->disk_silent > DISK_SILENT_MS;
}

/* A quiet shard is slow to notice a failure.  The root, or the copy here, knows it first. */
static bool is_known_dead(struct nl_volume *vol, struct nl_group *j, struct nl_member *m)
{
	if (!m || group_machine_away(vol, m))
		return true;
	return m->self && (!j || !j->has.copy || group_copy_failed(&j->copy));
}

static void read_state(struct nl_holder *holder, u32 bit, bool led, struct group *g)
{
	if (!holder_answers(holder, led))
		return;
	g->answering |= bit;
	if (led && holder->leads)
		g->leader = bit;
	if (holder->catching_up)
		g->behind |= bit;
	else if (holder->good)
		g->good |= bit;
	if (holder->good && !holder->connected)
		g->cut |= bit;
}

/* This counts the voters in @needed; group_read() turns that into their majority. */
static void read_vote(struct nl_holder *holder, u32 flag, u32 bit, struct quorum *q)
{
	if (!member_has_flag(holder, flag))
		return;
	q->machines |= bit;
	q->needed++;
}

static bool is_majority(const struct group *g, u32 set)
{
	return hweight32(g->old.machines & set) >= g->old.needed &&
	       hweight32(g->new.machines & set) >= g->new.needed;
}

bool group_lacks_majority(const struct group *g, u32 away)
{
	return g->holders && !is_majority(g, ~away);
}

static u32 voters(const struct group *g)
{
	return g->old.machines | g->new.machines;
}

u32 group_copies(const struct group *g)
{
	return hweight32(g->good & voters(g) & ~g->witnesses);
}

static enum raftblk_cause cause_of_waiting(const struct group *g, bool elects, u64 electing)
{
	if (!g->holders && elects && electing < ANSWER_MS)
		return RAFTBLK_CAUSE_ELECTING;
	if (!g->leader && !is_majority(g, g->answering))
		return RAFTBLK_CAUSE_NO_MAJORITY;
	if (!g->leader)
		return electing < RAFTBLK_ELECTING_TIMES * ELECTION_MS ? RAFTBLK_CAUSE_ELECTING :
									 RAFTBLK_CAUSE_NO_LEADER;
	if (!is_majority(g, g->answering))
		return RAFTBLK_CAUSE_NO_MAJORITY;
	if (!is_majority(g, g->good))
		return is_majority(g, g->good | g->behind) ? RAFTBLK_CAUSE_TOO_FEW_COMPLETE :
							     RAFTBLK_CAUSE_TOO_FEW_STORE;
	return group_copies(g) ? RAFTBLK_CAUSE_NONE : RAFTBLK_CAUSE_DATA_MISSING;
}

/* @away: the machines that do not answer.  @copies: how many there should be; 0 for a root */
static enum raftblk_cause cause_of_risk(const struct group *g, u32 away, u32 copies)
{
	u32 working = g->good | g->behind;

	if (g->holders & away)
		return RAFTBLK_CAUSE_AWAY;
	if (g->holders & ~working || hweight32(working) < copies || g->strays)
		return g->shard ? RAFTBLK_CAUSE_FEW_COPIES : RAFTBLK_CAUSE_STALLED;
	if (g->cut)
		return RAFTBLK_CAUSE_CUT;
	return g->behind || group_copies(g) < copies ? RAFTBLK_CAUSE_CATCHING_UP :
						       RAFTBLK_CAUSE_NONE;
}

void group_read(struct nl_volume *vol, struct nl_group *j, struct group *g)
{
	struct nl_holder *holders = j ? j->holders : vol->holders;
	u64 electing = j ? j->electing : vol->electing;
	u32 away = 0;
	bool led = false;

	*g = (struct group){ .shard = or_zero(j, shard) };
	/* The connection to a leader that has died stays for a while. */
	list_for_each(holder, holders)
		led |= holder->leads && electing < ANSWER_MS;
	list_for_each(holder, holders) {
		struct nl_member *m = member_find(vol, holder->machine);
		u32 bit = facts_bit(vol, holder->machine);

		g->holders |= bit;
		g->strays += !m;
		g->witnesses |= member_has_flag(holder, RAFTBLK_MEMBER_WITNESS) ? bit : 0;
		away |= m && group_machine_away(vol, m) ? bit : 0;
		read_vote(holder, RAFTBLK_MEMBER_OLD, bit, &g->old);
		read_vote(holder, RAFTBLK_MEMBER_NEW, bit, &g->new);
		if (!is_known_dead(vol, j, m))
			read_state(holder, bit, led, g);
	}
	g->old.needed = g->old.needed / 2 + 1;
	g->new.needed = g->new.needed / 2 + 1;
	if (!led && is_majority(g, g->answering))
		g->unreached = g->holders & ~g->answering;
	g->cause = min(cause_of_waiting(g, j ? j->has.electing : vol->has.electing, electing),
		       cause_of_risk(g, away, g->shard ? vol->copies : 0));
}

u32 group_quorums(const struct group *g, struct quorum *q)
{
	u32 sound = g->good & ~g->cut;

	q[0] = (struct quorum){ g->old.machines & sound, g->old.needed };
	q[1] = (struct quorum){ g->new.machines & sound, g->new.needed };
	q[2] = (struct quorum){ voters(g) & sound & ~g->witnesses, 1 };
	return GROUP_QUORUMS;
}
