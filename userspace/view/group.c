// SPDX-License-Identifier: GPL-2.0
#include "../lib/json.h"
#include "../module/volume.h"
#include "facts.h"
#include "group.h"

/* Within this many ms a leader should answer, and after 'up' the first holder. */
#define ANSWER_MS	3000

static bool holder_answers(struct json_object *holder, bool led)
{
	return j_bool(holder, "connected") ||
	       (led && (j_bool(holder, "good") || j_bool(holder, "catching_up")));
}

bool group_machine_away(struct json_object *vol, struct json_object *m)
{
	if (!member_is_client(vol))
		return j_get(m, "away");
	return !holder_answers(j_find(j_get(vol, "holders"), "id", j_u64(m, "id")),
			       j_bool(vol, "quorum"));
}

bool group_copy_failed(struct json_object *copy)
{
	return j_s64(copy, "fault") || j_bool(copy, "removed") || j_get(copy, "elsewhere") ||
	       j_u64(copy, "disk_silent") > DISK_SILENT_MS;
}

/* Return the member on which a holder is, and set @bit; or NULL and 0. */
static struct json_object *machine_of(struct json_object *vol, struct json_object *holder, u32 *bit)
{
	struct json_object *m;

	*bit = 1;
	j_for_each(m, j_get(vol, "members")) {
		if (j_u64(m, "id") == j_u64(holder, "machine"))
			return m;
		*bit <<= 1;
	}
	*bit = 0;
	return NULL;
}

/* A quiet shard is slow to notice a failure.  The root, or the copy here, knows it first. */
static bool is_known_dead(struct json_object *vol, struct json_object *j, struct json_object *m)
{
	if (!m || group_machine_away(vol, m))
		return true;
	return j_bool(m, "self") && (!j_get(j, "copy") || group_copy_failed(j_get(j, "copy")));
}

static void read_state(struct json_object *holder, u32 bit, bool led, struct group *g)
{
	if (!holder_answers(holder, led))
		return;
	g->answering |= bit;
	if (led && j_bool(holder, "leads"))
		g->leader = bit;
	if (j_bool(holder, "catching_up"))
		g->behind |= bit;
	else if (j_bool(holder, "good"))
		g->good |= bit;
	if (j_bool(holder, "good") && !j_bool(holder, "connected"))
		g->cut |= bit;
}

/* This counts the voters in @needed; group_read() turns that into their majority. */
static void read_vote(struct json_object *holder, const char *flag, u32 bit, struct quorum *q)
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

static enum raftblk_cause cause_of_waiting(const struct group *g, struct json_object *j)
{
	u64 electing = j_u64(j, "electing");

	if (!g->holders && j_get(j, "electing") && electing < ANSWER_MS)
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

void group_read(struct json_object *vol, struct json_object *j, struct group *g)
{
	struct json_object *holder;
	u32 bit, away = 0;
	bool led = false;

	*g = (struct group){ .shard = j_u64(j, "shard") };
	/* The connection to a leader that has died stays for a while. */
	j_for_each(holder, j_get(j, "holders"))
		led |= j_bool(holder, "leads") && j_u64(j, "electing") < ANSWER_MS;
	j_for_each(holder, j_get(j, "holders")) {
		struct json_object *m = machine_of(vol, holder, &bit);

		g->holders |= bit;
		g->strays += !m;
		g->witnesses |= member_has_flag(holder, "witness") ? bit : 0;
		away |= m && group_machine_away(vol, m) ? bit : 0;
		read_vote(holder, "old", bit, &g->old);
		read_vote(holder, "new", bit, &g->new);
		if (!is_known_dead(vol, j, m))
			read_state(holder, bit, led, g);
	}
	g->old.needed = g->old.needed / 2 + 1;
	g->new.needed = g->new.needed / 2 + 1;
	if (!led && is_majority(g, g->answering))
		g->unreached = g->holders & ~g->answering;
	g->cause = min(cause_of_waiting(g, j),
		       cause_of_risk(g, away, g->shard ? j_u64(vol, "copies") : 0));
}

u32 group_quorums(const struct group *g, struct quorum *q)
{
	u32 sound = g->good & ~g->cut;

	q[0] = (struct quorum){ g->old.machines & sound, g->old.needed };
	q[1] = (struct quorum){ g->new.machines & sound, g->new.needed };
	q[2] = (struct quorum){ voters(g) & sound & ~g->witnesses, 1 };
	return GROUP_QUORUMS;
}
