// SPDX-License-Identifier: GPL-2.0
#include "verdict.h"

#define VOTER		(RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW)

/* With one of these troubles, a member answers but confirms no write. */
#define STALLS		(RAFTBLK_TROUBLE_STALLED | RAFTBLK_TROUBLE_DISK_HANGS | \
			 RAFTBLK_TROUBLE_DEAF)

/* ---- sets of members ---- */

u32 raftblk_facts_all(const struct raftblk_facts *f)
{
	return (1U << f->nr) - 1;
}

u32 raftblk_facts_self(const struct raftblk_facts *f)
{
	u32 i, set = 0;

	for (i = 0; i < f->nr; i++)
		set |= (u32)f->member[i].self << i;
	return set;
}

u32 raftblk_facts_flagged(const struct raftblk_facts *f, u32 flags)
{
	u32 i, set = 0;

	for (i = 0; i < f->nr; i++)
		if (f->member[i].flags & flags)
			set |= 1U << i;
	return set;
}

u32 raftblk_facts_answering(const struct raftblk_facts *f)
{
	u32 i, set = 0;

	for (i = 0; i < f->nr; i++)
		if (!f->member[i].away)
			set |= 1U << i;
	return set;
}

u32 raftblk_facts_troubled(const struct raftblk_facts *f, u32 troubles)
{
	u32 i, set = 0;

	for (i = 0; i < f->nr; i++)
		if (!f->member[i].away && (f->member[i].troubles & troubles))
			set |= 1U << i;
	return set;
}

static u32 those_that_are(const struct raftblk_facts *f, enum raftblk_copy_question question)
{
	u32 i, set = 0;

	for (i = 0; i < f->nr; i++)
		if (raftblk_copy_is(raftblk_copy_state(&f->member[i]), question))
			set |= 1U << i;
	return set;
}

u32 raftblk_facts_complete(const struct raftblk_facts *f)
{
	return those_that_are(f, RAFTBLK_IS_COMPLETE);
}

u32 raftblk_facts_fit(const struct raftblk_facts *f)
{
	return those_that_are(f, RAFTBLK_IS_COUNTED);
}

u32 raftblk_facts_unheard(const struct raftblk_facts *f, u32 i)
{
	u32 voters = raftblk_facts_answering(f) & raftblk_facts_flagged(f, VOTER);

	return voters & (1U << i) ? f->member[i].unheard & voters : 0;
}

/* Return the members of @set that do not hear member @i, or that it does not hear. */
static u32 cut_from(const struct raftblk_facts *f, u32 set, u32 i)
{
	u32 k, cut = raftblk_facts_unheard(f, i);

	for (k = 0; k < f->nr; k++)
		if (raftblk_facts_unheard(f, k) & (1U << i))
			cut |= 1U << k;
	return cut & set;
}

/*
 * Two followers need no connection to each other until the leader fails.  Return members of @set
 * that all hear each other.  Those with the most broken connections are left out first.
 */
static u32 connected(const struct raftblk_facts *f, u32 set)
{
	for (;;) {
		u32 i, most = 0, worst = 0;

		for (i = 0; i < f->nr; i++) {
			u32 nr = set & (1U << i) ? hweight32(cut_from(f, set, i)) : 0;

			if (nr > most) {
				most = nr;
				worst = i;
			}
		}
		if (!most)
			return set;
		set &= ~(1U << worst);
	}
}

/* Return the voters whose reports do not arrive here.  Nothing is known of their connections. */
static u32 unknown(const struct raftblk_facts *f)
{
	u32 i;

	for (i = 0; i < f->nr; i++)
		if (f->member[i].self)
			return f->member[i].unheard & raftblk_facts_flagged(f, VOTER);
	return 0;
}

/* ---- majorities ---- */

/* While the members change, both sets of voters need a majority. */
static int margin_of(const struct raftblk_facts *f, u32 here, u32 without, bool copies)
{
	u32 data = ~raftblk_facts_flagged(f, RAFTBLK_MEMBER_WITNESS);
	int margin = RAFTBLK_MAX_MEMBERS;
	u32 flag;

	for (flag = RAFTBLK_MEMBER_OLD; flag <= RAFTBLK_MEMBER_NEW; flag <<= 1) {
		u32 set = raftblk_facts_flagged(f, flag) & ~without;
		int all = hweight32(set), have = hweight32(set & here);

		if (all)
			margin = min(margin, have - (all / 2 + 1));
		if (all && copies)
			margin = min(margin, max((int)hweight32(set & here & data) - 1, 0));
	}
	return margin;
}

int raftblk_facts_margin(const struct raftblk_facts *f, u32 here, u32 without)
{
	return margin_of(f, here, without, false);
}

int raftblk_facts_spare(const struct raftblk_facts *f, u32 here, u32 without)
{
	return margin_of(f, here, without, true);
}

static bool is_majority(const struct raftblk_facts *f, u32 set)
{
	return raftblk_facts_margin(f, set, 0) >= 0;
}

/* ---- causes ---- */

static enum raftblk_cause cause_here(const struct raftblk_facts *f)
{
	if (raftblk_copy_is(f->own, RAFTBLK_IS_FAILED))
		return RAFTBLK_CAUSE_FAILED;
	if (raftblk_copy_is(f->own, RAFTBLK_IS_REMOVED))
		return RAFTBLK_CAUSE_REMOVED;
	if (f->own == RAFTBLK_COPY_SUPERSEDED)
		return RAFTBLK_CAUSE_SUPERSEDED;
	if (f->fenced)
		return RAFTBLK_CAUSE_FENCED;
	return f->own == RAFTBLK_COPY_DISK_SILENT ? RAFTBLK_CAUSE_DISK_HANGS : RAFTBLK_CAUSE_NONE;
}

/* Members that are catching up elect nobody, and a witness has nothing for them. */
static enum raftblk_cause cause_of_data(const struct raftblk_facts *f)
{
	u32 data = raftblk_facts_all(f) & ~raftblk_facts_flagged(f, RAFTBLK_MEMBER_WITNESS);
	u32 answering = raftblk_facts_answering(f), copies = data & raftblk_facts_complete(f);

	/* Nobody else may lead while the member that has committed alone is away. */
	if (!f->quorum && raftblk_facts_flagged(f, RAFTBLK_MEMBER_ALONE) & ~answering)
		return RAFTBLK_CAUSE_DATA_MISSING;
	if (!f->waits_for_data && (copies || !is_majority(f, answering)))
		return RAFTBLK_CAUSE_NONE;
	return data & ~raftblk_facts_troubled(f, RAFTBLK_TROUBLE_CATCHUP_STALLED) ?
	       RAFTBLK_CAUSE_DATA_MISSING : RAFTBLK_CAUSE_NO_COPY;
}

static enum raftblk_cause cause_with_leader(const struct raftblk_facts *f)
{
	u32 complete = raftblk_facts_complete(f);

	if (!is_majority(f, complete))
		return RAFTBLK_CAUSE_TOO_FEW_COMPLETE;
	if (!is_majority(f, complete & ~raftblk_facts_troubled(f, STALLS | RAFTBLK_TROUBLE_LATE)))
		return RAFTBLK_CAUSE_TOO_FEW_STORE;
	return raftblk_facts_troubled(f, RAFTBLK_TROUBLE_IO_WAITS) ? RAFTBLK_CAUSE_IO_WAITS :
								      RAFTBLK_CAUSE_NONE;
}

/*
 * A member that has lost entries does not stand, and votes only for one that must have them.  If
 * there is no majority without such members, and time passes, there is no such candidate.
 */
static enum raftblk_cause cause_without_leader(const struct raftblk_facts *f)
{
	u32 answering = raftblk_facts_answering(f);

	if (!is_majority(f, answering))
		return RAFTBLK_CAUSE_NO_MAJORITY;
	if (f->electing_ms < (u64)RAFTBLK_ELECTING_TIMES * f->election_ms)
		return RAFTBLK_CAUSE_ELECTING;
	/* A single member has nobody to wait for, and neither has one that was alone. */
	if ((f->nr == 1 ? 1 : raftblk_facts_flagged(f, RAFTBLK_MEMBER_ALONE)) &
	    raftblk_facts_troubled(f, RAFTBLK_TROUBLE_LOST_LOG))
		return RAFTBLK_CAUSE_NOBODY_CAN_LEAD;
	if (f->electing_ms < (u64)RAFTBLK_DEAD_END_TIMES * f->election_ms ||
	    is_majority(f, answering & ~raftblk_facts_troubled(f, RAFTBLK_TROUBLE_LOST_LOG)) ||
	    raftblk_facts_troubled(f, RAFTBLK_TROUBLE_DISK_HANGS))
		return RAFTBLK_CAUSE_NO_LEADER;
	return RAFTBLK_CAUSE_NOBODY_CAN_LEAD;
}

/* I/O goes on.  Is anything missing? */
static enum raftblk_cause cause_of_risk(const struct raftblk_facts *f)
{
	u32 all = raftblk_facts_all(f);

	if (f->no_service)
		return RAFTBLK_CAUSE_NO_SERVICE;
	if (raftblk_facts_flagged(f, RAFTBLK_MEMBER_ALONE))
		return RAFTBLK_CAUSE_ALONE;
	if (raftblk_facts_answering(f) != all)
		return RAFTBLK_CAUSE_AWAY;
	if (raftblk_facts_troubled(f, STALLS))
		return RAFTBLK_CAUSE_STALLED;
	if (raftblk_facts_troubled(f, RAFTBLK_TROUBLE_CATCHUP_STALLED))
		return RAFTBLK_CAUSE_CATCHUP_STALLED;
	if (connected(f, all) != all || f->far_leader)
		return RAFTBLK_CAUSE_CUT;
	if (raftblk_facts_troubled(f, RAFTBLK_TROUBLE_LOST_LOG))
		return RAFTBLK_CAUSE_LOST_LOG;
	if (f->leaders_lost >= RAFTBLK_RESTLESS)
		return RAFTBLK_CAUSE_RESTLESS;
	if (f->lost_blocks || raftblk_facts_troubled(f, RAFTBLK_TROUBLE_LOST_BLOCKS))
		return RAFTBLK_CAUSE_LOST_BLOCKS;
	if (f->differ)
		return RAFTBLK_CAUSE_DIFFER;
	return raftblk_facts_fit(f) != all ? RAFTBLK_CAUSE_CATCHING_UP : RAFTBLK_CAUSE_NONE;
}

#define GRADE_ROW(name, word, grade)	RAFTBLK_GRADE_##grade,

enum raftblk_grade raftblk_cause_grade(enum raftblk_cause cause)
{
	static const enum raftblk_grade grade[] = { RAFTBLK_CAUSES(GRADE_ROW) };

	return grade[cause];
}

void raftblk_judge(const struct raftblk_facts *f, struct raftblk_verdict *v)
{
	bool led = f->quorum || (f->far_leader && is_majority(f, raftblk_facts_answering(f)));
	bool alone = raftblk_facts_flagged(f, RAFTBLK_MEMBER_ALONE);

	v->cause = min(min(cause_here(f), cause_of_data(f)), cause_of_risk(f));
	v->cause = min(v->cause, led ? cause_with_leader(f) : cause_without_leader(f));
	v->grade = raftblk_cause_grade(v->cause);
	v->sound = connected(f, raftblk_facts_fit(f) & ~unknown(f));
	v->spare = v->grade > RAFTBLK_GRADE_DEGRADED || !f->quorum || alone ? 0 :
		   max(raftblk_facts_spare(f, v->sound, 0), 0);
}
