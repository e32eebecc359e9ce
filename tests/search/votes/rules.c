// SPDX-License-Identifier: GPL-2.0
/*
 * What must hold in each state:
 *
 * 1. A term has at most one leader.
 * 2. No two members commit different entries at one index.  Each goes by the newest configuration
 *    in its log.
 * 3. A leader has all entries that were committed in its term or before.
 * 4. A majority of complete members has the committed entries on disk, or knows of their loss.  A
 *    member that is alone is enough.
 * 5. No member could win the next election without all committed entries.
 * 6. A majority can elect a leader, if one of its members may stand and has those entries.  It
 *    needs the member that is alone by its newest log.
 * 7. A pool's witness skips only entries that both copies have, or that were committed alone.
 *
 * An old image of the witness can break all of these.  Then only this must hold:
 *
 * 8. When the other copy has committed, the member that was alone no longer commits in that term or
 *    an earlier one.
 *
 * For rules 5 and 6, a trial runs one more election for each candidate and each set of voters.  So
 * the search finds a fault one term before it does harm.  Each trial runs again after a power cut
 * of all members.
 */
#include <stdarg.h>
#include <stdio.h>

#include "votes.h"

#define FAULT_MAX	120

static const char *fault(const char *format, ...)
{
	static char text[FAULT_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	return text;
}

/* Return the first committed entry that the member lacks, or 0.  It has those before its log. */
static u32 first_lacking(const struct facts *f, const struct history *h)
{
	u32 i;

	for (i = max(f->first - 1, 1); i <= h->commit; i++)
		if (i > f->last || f->term_at[i] != h->term_at[i])
			return i;
	return 0;
}

/* ---- rules 1 to 3 ---- */

static const char *note_member(struct state *s, u32 id)
{
	const struct facts *f = facts_of(s->member[id - 1]);
	struct history *h = &s->history;
	u32 lacking = first_lacking(f, h);

	if (f->role == RAFT_LEADER) {
		u8 *leader = &s->leader_of[f->term - 1];

		if (*leader && *leader != id)
			return fault("%u and %u have both led term %u", *leader, id, f->term);
		*leader = id;
	}
	if (f->stale_config)
		return fault("%u goes by a configuration that is not the newest in its log", id);
	if (f->contradicted || (lacking && lacking <= f->commit))
		return fault("%u commits another entry than the others", id);
	while (h->commit < f->commit) {
		if (++h->commit > f->last || h->commit < f->first)
			return fault("%u commits entry %u, which it lacks", id, h->commit);
		h->term_at[h->commit] = f->term_at[h->commit];
		h->term = f->term;
		h->alone_until = h->alone ? h->commit : h->alone_until;
		h->alone = f->alone;
	}
	return NULL;
}

static const char *check_leader(const struct state *s, u32 id)
{
	const struct facts *f = facts_of(s->member[id - 1]);
	u32 lacking;

	if (f->role != RAFT_LEADER || f->term < s->history.term)
		return NULL;
	lacking = first_lacking(f, &s->history);
	return lacking ? fault("%u leads without the committed entry %u", id, lacking) : NULL;
}

/* ---- rules 7 and 8 ---- */

static const char *check_skip(const struct state *s, u32 id)
{
	u32 index = facts_of(s->member[id - 1])->skips_to, i, lacking;

	for (i = 1; s->history.alone_until < index && i <= nr_members; i++) {
		lacking = first_lacking(facts_of(s->member[i - 1]), &s->history);
		if (i != id && lacking && lacking <= index)
			return fault("%u skips entry %u, which %u lacks", id, lacking, i);
	}
	return NULL;
}

static const char *check_one_writer(const struct state *before, struct state *after)
{
	u32 i;

	for (i = 0; i < nr_members; i++) {
		const struct facts *f = facts_of(after->member[i]);

		if (f->role != RAFT_LEADER || f->commit <= facts_of(before->member[i])->commit)
			continue;
		if (i + 1 != after->history.alone) {
			search_saw(RIVAL_COMMITS);
			after->rival_term = f->term;
		} else if (f->term <= after->rival_term) {
			return fault("%u commits, although the other copy has committed", i + 1);
		}
	}
	return NULL;
}

/* ---- rules 4 to 6.  In a set of members, bit i stands for member i + 1. ---- */

/* The members as they are after NEW_TERM.  Many states have the same trial. */
struct trial {
	u32 member[MEMBERS_MAX];
	struct history history;
	bool after_cut;
};

static struct set trials = { .size = sizeof(struct trial), .value_size = FAULT_MAX };

#define for_each_in(id, set) \
	for (id = 1; id <= nr_members; id++) \
		if ((set) >> (id - 1) & 1)

static u32 everybody(void)
{
	return (1U << nr_members) - 1;
}

static u32 slots_of(const struct raftblk_config *config, u32 set)
{
	u32 i, slots = 0;

	for (i = 0; i < config->nr; i++)
		slots |= (set >> (config->member[i].id - 1) & 1) << i;
	return slots;
}

static u32 losers(const struct trial *t)
{
	u32 id, set = 0;

	for_each_in(id, everybody())
		set |= facts_of(t->member[id - 1])->has_lost << (id - 1);
	return set;
}

/*
 * During a change of members, only the incoming voters are sure to have a part in each commit.  If
 * the only voter has lost entries, nobody has them.
 */
static const char *check_copies(const struct trial *t)
{
	u32 id, holders = losers(t), newest = 0;
	const struct raftblk_config *config;

	for_each_in(id, everybody()) {
		const struct facts *f = facts_of(t->member[id - 1]);

		if (first_lacking(f, &t->history))
			continue;
		holders |= !f->incomplete << (id - 1);
		newest = id;
	}
	if (!newest && holders)
		return NULL;
	member_load(t->member[max(newest, 1U) - 1]);
	config = member_config_at(t->history.commit);
	if (raftblk_config_quorum_new(config, slots_of(config, holders)) ||
	    (t->history.alone && holders >> (t->history.alone - 1) & 1))
		return NULL;
	return fault("no majority of complete members has the committed entry %u on disk",
		     t->history.commit);
}

/* Let @from send @kind to @to, and deliver the answer.  Return true if anything has changed. */
static bool exchange(u32 *member, u32 from, enum kind kind, u32 to)
{
	struct move move = move_by(member[from - 1], (struct event){ kind, to });
	bool changed = false;

	while (move.member != IMPOSSIBLE) {
		changed |= member[from - 1] != move.member;
		member[from - 1] = move.member;
		if (!move.message)
			break;
		from = message_of(move.message)->to;
		move = move_by(member[from - 1], (struct event){ RECEIVE, 0, move.message });
	}
	return changed;
}

/* Return the facts of @candidate if the members in @set elect it, else NULL. */
static const struct facts *elect(const struct trial *t, u32 candidate, u32 set)
{
	u32 member[MEMBERS_MAX], *own = &member[candidate - 1];
	bool changed;
	u32 id;

	memcpy(member, t->member, sizeof(member));
	for (changed = exchange(member, candidate, STAND, 0); changed;) {
		changed = false;
		for_each_in(id, set & ~(1U << (candidate - 1))) {
			if (facts_of(*own)->role != RAFT_CANDIDATE)
				break;
			changed |= exchange(member, candidate, ASK, id) ||
				   exchange(member, candidate, OWED, id) ||
				   exchange(member, id, ENTRIES, candidate);
		}
	}
	return facts_of(*own)->role == RAFT_LEADER ? facts_of(*own) : NULL;
}

/*
 * Does rule 6 demand a leader of @set?  A member that has lost entries may have to refuse its vote:
 * while another member is away, or if it could have committed them alone.
 */
static bool must_elect(const struct trial *t, u32 set)
{
	struct raftblk_point newest = { };
	bool has_candidate = false;
	u32 id, alone = 0, lost = losers(t) & set;

	if (lost && set != everybody())
		return false;
	for_each_in(id, set) {
		const struct facts *f = facts_of(t->member[id - 1]);
		const struct raftblk_config *config = &member.raft.config;

		member_load(t->member[id - 1]);
		if (raftblk_reaches(raftblk_log_point(&member.log, member.log.last), newest)) {
			newest = raftblk_log_point(&member.log, member.log.last);
			alone = raftblk_config_alone_id(config);
		}
		if (!raftblk_config_quorum(config, slots_of(config, set)) ||
		    !raftblk_config_needs(config, slots_of(config, set & ~lost)))
			return false;
		has_candidate |= f->may_stand && !first_lacking(f, &t->history);
	}
	return has_candidate && (!alone || set >> (alone - 1) & 1);
}

static const char *set_name(u32 set)
{
	static char text[2 * MEMBERS_MAX + 1];
	char *end = text;
	u32 id;

	for_each_in(id, set)
		end += sprintf(end, "%s%u", end == text ? "" : ",", id);
	return text;
}

static const char *check_elections(const struct trial *t)
{
	u32 set, id, lacking;

	for (set = 1; set <= everybody(); set++) {
		bool elected = false;

		for_each_in(id, set) {
			const struct facts *leader = elect(t, id, set);

			lacking = leader ? first_lacking(leader, &t->history) : 0;
			if (lacking)
				return fault("%s can elect %u without the committed entry %u",
					     set_name(set), id, lacking);
			elected |= !!leader;
		}
		if (!elected && must_elect(t, set))
			return fault("%s have all committed entries, but can elect nobody",
				     set_name(set));
	}
	return NULL;
}

static u32 on_trial(u32 number, bool after_cut)
{
	u32 next = number;

	if (!facts_of(number)->trial[after_cut]) {
		if (after_cut)
			next = move_by(next, (struct event){ CRASH }).member;
		next = move_by(next, (struct event){ NEW_TERM }).member;
		facts_of(number)->trial[after_cut] = next + 1;
	}
	return facts_of(number)->trial[after_cut] - 1;
}

static const char *check_trial(const struct state *s, bool after_cut)
{
	struct trial t = { .history = s->history, .after_cut = after_cut };
	const char *broken;
	char *verdict;
	bool added;
	u32 i;

	for (i = 0; i < nr_members; i++)
		t.member[i] = on_trial(s->member[i], after_cut);
	verdict = set_value(&trials, set_add(&trials, &t, &added));
	if (added) {
		broken = check_elections(&t) ?: after_cut ? check_copies(&t) : NULL;
		if (broken)
			snprintf(verdict, FAULT_MAX, "%s%s", after_cut ? "after a power cut, " : "",
				 broken);
	}
	return *verdict ? fault("%s", verdict) : NULL;
}

const char *rules_check(const struct state *before, struct state *after)
{
	const char *broken = NULL;
	bool new_trial = false;
	u32 i;

	if (after->used & USED_IMAGE)
		return check_one_writer(before, after);
	for (i = 0; i < nr_members && !broken; i++) {
		u32 was = before->member[i], is = after->member[i];

		if (was == is)
			continue;
		broken = note_member(after, i + 1);
		if (!broken && facts_of(is)->skips_to != facts_of(was)->skips_to)
			broken = check_skip(after, i + 1);
		new_trial |= on_trial(was, false) != on_trial(is, false) ||
			     on_trial(was, true) != on_trial(is, true);
	}
	for (i = 1; i <= nr_members && !broken; i++)
		broken = check_leader(after, i);
	if (broken || (!new_trial && before->history.commit == after->history.commit))
		return broken;
	return check_trial(after, false) ?: check_trial(after, true);
}
