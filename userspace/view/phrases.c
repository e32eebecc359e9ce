// SPDX-License-Identifier: GPL-2.0
/* The finding about a volume in words. */
#include <inttypes.h>
#include <string.h>

#include "../disk/advice.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../lib/text.h"
#include "../module/features.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "catchup.h"
#include "finding.h"
#include "health_internal.h"

#define add(text, ...)	text_add(text, HEALTH_TEXT, __VA_ARGS__)

/* What the fields of one phrase are filled from */
struct source {
	const struct view *v;
	const struct health_clause *c;
};

/* "n1, n2 and n3", or with another @word than "and" */
static void add_hosts(char *text, const struct view *v, u32 set, const char *word)
{
	for_each_in(i, set) {
		int left = hweight32(set >> i) - 1;

		add(text, "%s", member(v, i)->host);
		if (left)
			add(text, left > 1 ? ", " : " %s ", word);
	}
}

static const char *number_word(u32 n)
{
	static const char *const words[] = { "no", "one", "two", "three", "four", "five", "six", "seven" };

	return words[min_t(size_t, n, ARRAY_SIZE(words) - 1)];
}

/* The time of day, with the date if it was not today. */
static void add_since(char *text, time_t now, u64 ms)
{
	time_t then = now - ms / 1000;
	struct tm today, at;
	char when[32];

	localtime_r(&now, &today);
	localtime_r(&then, &at);
	strftime(when, sizeof(when), at.tm_yday == today.tm_yday && at.tm_year == today.tm_year ?
		 "%H:%M" : "%b %e %H:%M", &at);
	add(text, "%s", when);
}

static void add_progress(char *text, const struct nl_catchup *catchup)
{
	if (catchup->total)
		add(text, " %u%%", percent_of(catchup->done, catchup->total));
	if (catchup->has.left_ms)
		catchup_add_left(text, HEALTH_TEXT, catchup->left_ms);
}

/* Each of these returns false if it does not know the field @name. */

static bool add_of_member(char *text, const char *name, const struct view *v, struct nl_member *m)
{
	char what[FEATURES_ADVICE];
	struct raftblk_addr addr;

	if (!strcmp(name, "node"))
		add(text, "%" PRIu64, m->id);
	/* The others may not know this machine's name, or have the same one. */
	else if (!strcmp(name, "address"))
		add(text, "%s", address_from_module(&m->address, &addr) ? m->host : ADDRESS_TEXT(&addr));
	else if (!strcmp(name, "since"))
		add_since(text, v->now, m->away);
	else if (!strcmp(name, "progress"))
		add_progress(text, m->self ? &v->vol->catchup : &m->catchup);
	else if (!strcmp(name, "release"))
		add(text, "%s", m->needs_release);
	else if (!strcmp(name, "features"))
		add(text, "%s", features_describe(v->vol->offered_features & ~m->offered_features, what));
	else
		return false;
	return true;
}

static bool add_of_clause(char *text, const char *name, const struct view *v,
			  const struct health_clause *c)
{
	if (!strcmp(name, "hosts"))
		add_hosts(text, v, c->on, c->either ? "or" : "and");
	else if (!strcmp(name, "any"))
		add_hosts(text, v, c->on, "or");
	else if (!strcmp(name, "time"))
		add(text, "%s", TIME_TEXT(c->amount * RAFTBLK_NSEC_PER_SEC));
	else if (!strcmp(name, "count"))
		add(text, "%u", c->count);
	else if (!strcmp(name, "number"))
		add(text, "%s", number_word(c->count));
	else if (!strcmp(name, "amount"))
		add(text, "%" PRIu64, c->amount);
	else if (!strcmp(name, "seconds"))
		add(text, "%" PRIu64, c->amount / 1000);
	else if (!strcmp(name, "errno"))
		add(text, "%s", strerror(c->amount));
	else if (!strcmp(name, "user"))
		add(text, "%s", USER_TEXT(v->vol, c->amount));
	else if (!strcmp(name, "others"))
		add_hosts(text, v, c->amount, "and");
	else if (!strcmp(name, "shards"))
		add(text, "%s", SHARDS_TEXT(c->amount));
	else if (!strcmp(name, "text"))
		add(text, "%s", c->text);
	else
		return c->on && add_of_member(text, name, v, member(v, first_of(c->on)));
	return true;
}

static bool add_of_volume(char *text, const char *name, const struct view *v)
{
	struct nl_volume *vol = v->vol;

	if (!strcmp(name, "volume"))
		add(text, "%s", vol->name);
	else if (!strcmp(name, "pool"))
		add(text, "%s", vol->pool);
	else if (!strcmp(name, "full"))
		add(text, "%s", FULL_NAME_TEXT(vol));
	else if (!strcmp(name, "name"))
		add(text, "%s", volume_root_name(vol));
	else if (!strcmp(name, "self"))
		add(text, "%" PRIu64, vol->node_id);
	else if (!strcmp(name, "path"))
		add(text, "%s", vol->path);
	else if (!strcmp(name, "disks"))
		add(text, "%s%s%s", vol->path, vol->log_path[0] ? " and " : "", vol->log_path);
	else if (!strcmp(name, "all"))
		add(text, "%u", v->verdict.shards);
	else if (!strcmp(name, "copies"))
		add(text, "%" PRIu64, vol->copies);
	else if (!strcmp(name, "drain"))
		add(text, "%s", advice_drain(vol->name, vol->node_id));
	else
		return false;
	return true;
}

static void add_field(char *text, const char *name, const void *source)
{
	const struct source *s = source;

	if (!add_of_clause(text, name, s->v, s->c) && !add_of_volume(text, name, s->v))
		add(text, "{%s}", name);
}

static void add_all(char *text, const struct view *v, const struct health_clauses *list,
		    const char *const *words)
{
	text[0] = 0;
	for (const struct health_clause *c = list->clause; c < list->clause + list->nr; c++)
		finding_add_phrase(text, c->join, words[c->phrase], c->count ?: hweight32(c->on),
				   add_field, &(struct source){ v, c });
}

#define WORDS_ROW(name, words)	words,

void health_words_why(const struct view *v, char why[HEALTH_TEXT])
{
	static const char *const words[] = { VOLUME_CONDITIONS(WORDS_ROW) };

	add_all(why, v, &v->conditions, words);
}

void health_words_next(const struct view *v, char next[HEALTH_TEXT])
{
	static const char *const words[] = { VOLUME_ADVICE(WORDS_ROW) };

	add_all(next, v, &v->advice, words);
}
