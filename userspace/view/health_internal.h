/* SPDX-License-Identifier: GPL-2.0 */
/* What the files share that put the verdict into words. */
#ifndef RAFTBLK_TOOL_HEALTH_INTERNAL_H
#define RAFTBLK_TOOL_HEALTH_INTERNAL_H

#include "../lib/text.h"
#include "facts.h"
#include "health.h"

#define LARGE_PACKETS	"whether the network passes large packets (MTU)"

#define add(text, ...)	text_add(text, HEALTH_TEXT, __VA_ARGS__)

/**
 * struct view - a volume, with its facts and its verdict
 * @name: for commands.  The copies of a pool come up and go down with the pool, so that is its name
 * @now: the time of day
 */
struct view {
	struct nl_volume *vol;
	const char *name;
	struct raftblk_facts facts;
	struct raftblk_volume_verdict verdict;
	time_t now;
};

/* The name that works on each machine, also where a volume of a pool is not attached */
#define FULL_NAME(vol)	FORMAT("%s%s%s", (vol)->pool, (vol)->has.pool ? "/" : "", (vol)->name)

/* Sets of members are as in verdict.h. */
#define for_each_in(i, set)	for (u32 i = 0; i < RAFTBLK_MAX_MEMBERS; i++) if ((set) & (1U << i))

static inline struct nl_member *member(const struct view *v, u32 i)
{
	struct nl_member *m = v->vol->members;

	while (i--)
		m = m->head.next;
	return m;
}

static inline const char *host(const struct view *v, u32 i)
{
	return member(v, i)->host;
}

static inline u32 first_of(u32 set)
{
	return __builtin_ctz(set);
}

/* Begin another part of a sentence. */
static inline char *more(char *text, const char *separator)
{
	if (text[0])
		add(text, "%s", separator);
	return text;
}

/* health.c */

/* "n1, n2 and n3", or with another @word than "and" */
#define names(v, set, word)	health_add_names((char[HEALTH_TEXT]){ }, v, set, word)
const char *health_add_names(char *text, const struct view *v, u32 set, const char *word);

/* The set with the leader that only other members hear; or an empty one. */
u32 health_far_leader(const struct view *v);

/* "no", "one", "two", ... */
const char *health_number(int n);

/* "n3 away since 12:03, n4 catching up 25%, 3 min left", after @before; or nothing. */
void health_add_members(char *text, const struct view *v, const char *before);

/* Refer to the status on member @i, unless @text does so already. */
void health_add_ask(char *text, const struct view *v, u32 i);

/* Advise the checks for links that are cut, unless @text does so already. */
void health_add_cut(char *text, const struct view *v, u32 set);

/* Those of the members in @away whose machines show that they run.  Add what to do about them. */
u32 health_add_running(char *text, const struct view *v, u32 away);

/* How to get the members in @away back.  @word: "and" if all of them are needed, else "or". */
void health_add_start(char *text, const struct view *v, u32 away, const char *word);

/* What to do about members that answer, but get nothing done. */
void health_add_checks(char *text, const struct view *v);

/* health_self.c: fill in @h->why and @h->next for a verdict with RAFTBLK_GRADE_FAULT. */
void health_judge_self(struct nl_volume *vol, struct health *h);

/* health_client.c: the words on a client if the root has a fault, or makes I/O wait. */
void health_tell_client_stop(const struct view *v, struct health *h);
/* The words if I/O goes on, without shards. */
void health_tell_client(const struct view *v, struct health *h);
/* What a client knows of members that are not well, and what to do about them. */
void health_add_holders(const struct view *v, char *text, char *next);

/* health_pool.c: change the words that do not fit the root of a pool, or one of its volumes. */
void health_tell_pool(const struct view *v, struct health *h);
/* What becomes of the members in @away, if they do not come back. */
void health_add_pool_replaces(char *text, const struct view *v, u32 away);

/* health_shards.c: the words for a volume with shards, unless its root makes I/O stop. */
void health_tell_shards(const struct view *v, struct health *h);
/* Why shards have too few copies. */
void health_add_reasons(char *text, const struct view *v);

#endif /* RAFTBLK_TOOL_HEALTH_INTERNAL_H */
