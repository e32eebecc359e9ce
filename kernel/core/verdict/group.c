// SPDX-License-Identifier: GPL-2.0
#include "group.h"

#define for_each_holder(h, f)	for (h = (f)->holder; h < (f)->holder + (f)->nr; h++)

static bool answers(const struct raftblk_holder_facts *h, bool led)
{
	return h->connected || (led && (h->good || h->catching_up));
}

u32 raftblk_holders_answering(const struct raftblk_group_facts *f, bool led)
{
	const struct raftblk_holder_facts *h;
	u32 set = 0;

	for_each_holder(h, f)
		set |= answers(h, led) ? h->machine : 0;
	return set;
}

/* A holder on a machine that was removed still counts for the majority. */
static struct raftblk_quorum flagged(const struct raftblk_group_facts *f, u32 flag)
{
	const struct raftblk_holder_facts *h;
	u32 set = 0, nr = 0;

	for_each_holder(h, f) {
		set |= h->flags & flag ? h->machine : 0;
		nr += !!(h->flags & flag);
	}
	return (struct raftblk_quorum){ set, nr / 2 + 1 };
}

int raftblk_holders_margin(const struct raftblk_group_verdict *g, u32 set)
{
	return min_t(int, hweight32(g->old.machines & set) - g->old.needed,
		     hweight32(g->new.machines & set) - g->new.needed);
}

static bool is_majority(const struct raftblk_group_verdict *g, u32 set)
{
	return raftblk_holders_margin(g, set) >= 0;
}

static enum raftblk_cause cause_of_waiting(const struct raftblk_group_verdict *g,
					   const struct raftblk_group_facts *f, u64 election_ms)
{
	if (!g->holders && f->up && f->electing_ms < RAFTBLK_ANSWER_MS)
		return RAFTBLK_CAUSE_ELECTING;
	if (!is_majority(g, g->answering))
		return RAFTBLK_CAUSE_NO_MAJORITY;
	if (!g->leader)
		return f->electing_ms < RAFTBLK_ELECTING_TIMES * election_ms ?
		       RAFTBLK_CAUSE_ELECTING : RAFTBLK_CAUSE_NO_LEADER;
	if (!is_majority(g, g->good))
		return is_majority(g, g->good | g->behind) ? RAFTBLK_CAUSE_TOO_FEW_COMPLETE :
							     RAFTBLK_CAUSE_TOO_FEW_STORE;
	return g->copies ? RAFTBLK_CAUSE_NONE : RAFTBLK_CAUSE_DATA_MISSING;
}

static enum raftblk_cause cause_of_risk(const struct raftblk_group_verdict *g, u32 away, u32 copies)
{
	u32 working = g->good | g->behind;

	if (g->holders & away)
		return RAFTBLK_CAUSE_AWAY;
	if (g->holders & ~working || (u32)hweight32(working) < copies || g->strays)
		return g->shard ? RAFTBLK_CAUSE_FEW_COPIES : RAFTBLK_CAUSE_STALLED;
	if (g->cut)
		return RAFTBLK_CAUSE_CUT;
	if (g->lacking)
		return RAFTBLK_CAUSE_LOST_BLOCKS;
	return g->behind || g->copies < copies ? RAFTBLK_CAUSE_CATCHING_UP : RAFTBLK_CAUSE_NONE;
}

static void add_answer(struct raftblk_group_verdict *g, const struct raftblk_holder_facts *h,
		       bool led)
{
	g->answering |= h->machine;
	if (led && h->leads)
		g->leader = h->machine;
	if (h->catching_up)
		g->behind |= h->machine;
	else if (h->good)
		g->good |= h->machine;
	if (h->lacks_blocks)
		g->lacking |= h->machine;
	if (h->good && !h->connected)
		g->cut |= h->machine;
}

void raftblk_judge_group(const struct raftblk_facts *root, u32 away,
			 const struct raftblk_group_facts *f, struct raftblk_group_verdict *g)
{
	/* A quiet shard is slow to notice a failure.  The root, or the copy here, knows first. */
	u32 dead = away | (f->copy_works ? 0 : raftblk_facts_self(root));
	const struct raftblk_holder_facts *h;
	bool led = false;

	*g = (struct raftblk_group_verdict){ .shard = f->shard };
	g->old = flagged(f, RAFTBLK_MEMBER_OLD);
	g->new = flagged(f, RAFTBLK_MEMBER_NEW);
	g->data = g->old.machines | g->new.machines;
	g->data &= ~flagged(f, RAFTBLK_MEMBER_WITNESS).machines;
	/* The connection to a leader that has died stays for a while. */
	for_each_holder(h, f)
		led |= h->leads && f->electing_ms < RAFTBLK_ANSWER_MS;
	for_each_holder(h, f) {
		g->holders |= h->machine;
		g->strays += !h->machine;
		if (h->machine & ~dead && answers(h, led))
			add_answer(g, h, led);
	}
	if (!led && is_majority(g, g->answering))
		g->unreached = g->holders & ~g->answering;
	g->copies = hweight32(g->good & g->data);
	g->cause = min(cause_of_waiting(g, f, root->election_ms),
		       cause_of_risk(g, away, f->copies));
}
