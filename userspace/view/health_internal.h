/* SPDX-License-Identifier: GPL-2.0 */
/* What the files share that explain a verdict.  They make no sentence; see phrases.h. */
#ifndef RAFTBLK_TOOL_HEALTH_INTERNAL_H
#define RAFTBLK_TOOL_HEALTH_INTERNAL_H

#include "facts.h"
#include "health.h"
#include "phrases.h"

#define CONDITION_ROW(name, words)	CONDITION_##name,
#define ADVICE_ROW(name, words)		ADVICE_##name,
enum volume_condition { VOLUME_CONDITIONS(CONDITION_ROW) };
enum volume_advice { VOLUME_ADVICE(ADVICE_ROW) };

/**
 * struct health_clause - a condition or a piece of advice.  phrases.h shows which fields each has
 * @phrase: enum volume_condition, or enum volume_advice
 * @on: a set of members, as in verdict.h
 * @either: one of them is enough, so {hosts} has "or"
 * @join: what stands before it in place of the usual separator, or NULL
 */
struct health_clause {
	u32 phrase;
	u32 on;
	bool either;
	u32 count;
	u64 amount;
	const char *text;
	const char *join;
};

/* More would not fit into HEALTH_TEXT. */
struct health_clauses {
	u32 nr;
	struct health_clause clause[96];
};

/**
 * struct view - a volume, with its facts, its verdict and the finding that explains that
 * @now: the time of day
 * @cause, @grade: those of the whole volume
 */
struct view {
	struct nl_volume *vol;
	time_t now;
	struct raftblk_facts facts;
	struct raftblk_volume_verdict verdict;
	enum raftblk_cause cause;
	enum raftblk_grade grade;
	struct health_clauses conditions;
	struct health_clauses advice;
};

#define for_each_in(i, set)	for (u32 i = 0; i < RAFTBLK_MAX_MEMBERS; i++) if ((set) & (1U << i))

static inline struct nl_member *member(const struct view *v, u32 i)
{
	struct nl_member *m = v->vol->members;

	while (i--)
		m = m->head.next;
	return m;
}

static inline u32 first_of(u32 set)
{
	return __builtin_ctz(set);
}

/* The set with only the first member of @set */
static inline u32 one_of(u32 set)
{
	return set & -set;
}

static inline u32 voters(const struct view *v)
{
	return raftblk_facts_flagged(&v->facts, RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW);
}

static inline u32 troubled(const struct view *v, u32 troubles)
{
	return raftblk_facts_troubled(&v->facts, troubles);
}

/* health.c */

/* Add a clause to the finding.  The fields of struct health_clause follow. */
#define CLAUSE(...)	((struct health_clause){ .phrase = __VA_ARGS__ })
#define state(v, ...)	health_add(&(v)->conditions, CLAUSE(__VA_ARGS__))
#define advise(v, ...)	health_add(&(v)->advice, CLAUSE(__VA_ARGS__))
void health_add(struct health_clauses *list, struct health_clause clause);

/* Advise this for the members in @set, unless that is empty. */
void health_advise_on(struct view *v, enum volume_advice advice, u32 set);

/* Does the finding have this advice for all of @set? */
bool health_has_advised(const struct view *v, enum volume_advice advice, u32 set);

/* The conditions from number @first on are a list: put @join before it.  Return false if empty. */
bool health_join_list(struct view *v, u32 first, const char *join);

/* health_members.c: what a member knows of the others */

u32 health_those(const struct view *v, bool (*belongs)(struct nl_member *m));
u32 health_away(const struct view *v);

/* The set with the leader that only other members hear; or an empty one. */
u32 health_far_leader(const struct view *v);

/* State what is wrong with member @i, which answers and is complete; or with each member. */
void health_state_trouble(struct view *v, u32 i);
void health_state_members(struct view *v);

/* Refer to the status on member @i, and advise the checks for links that are cut; each once. */
void health_advise_ask(struct view *v, u32 i);
void health_advise_cut(struct view *v, u32 set);

/* Advise on those of the members in @away whose machines show that they run.  Return them. */
u32 health_advise_running(struct view *v, u32 away);

/* How to get the members in @away back.  @either: one of them is enough */
void health_advise_start(struct view *v, u32 away, bool either);

/* The same if I/O waits for them, or if it goes on. */
void health_advise_start_or_rescue(struct view *v, u32 away, bool either);
void health_advise_start_or_replace(struct view *v, u32 away);

/* What to do about members that answer, but get nothing done. */
void health_advise_checks(struct view *v);

/* health_self.c: a member with RAFTBLK_GRADE_FAULT */
void health_state_own_fault(struct view *v);
void health_advise_own_fault(struct view *v);

/* health_client.c: the same for a client, and what it says if I/O waits or goes on */
void health_state_client_fault(struct view *v);
void health_advise_client_fault(struct view *v);
void health_state_client_waits(struct view *v);
void health_advise_client_waits(struct view *v);
void health_explain_client(struct view *v);

/* What a client knows of members that are not well, and what to do about them. */
void health_state_holders(struct view *v);
void health_advise_holders(struct view *v);

/* health_pool.c: the first two return false if a pool makes no difference for this fault. */
bool health_state_pool_fault(struct view *v);
bool health_advise_pool_fault(struct view *v);
void health_state_root_waits(struct view *v);

/* health_shards.c: a volume with shards, unless its root makes I/O stop */
void health_explain_shards(struct view *v);
/* Only why shards have too few copies. */
void health_explain_copies(struct view *v);

/* phrases.c */
void health_words_why(const struct view *v, char why[HEALTH_TEXT]);
void health_words_next(const struct view *v, char next[HEALTH_TEXT]);

#endif /* RAFTBLK_TOOL_HEALTH_INTERNAL_H */
