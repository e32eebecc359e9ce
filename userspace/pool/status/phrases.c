// SPDX-License-Identifier: GPL-2.0
/* A finding in words. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../lib/clock.h"
#include "../../view/finding.h"
#include "../plan/room.h"
#include "report_internal.h"

char *report_duration(u64 ms, char *text)
{
	u64 s = ms / 1000;

	if (s < 120)
		snprintf(text, DURATION_TEXT, "%" PRIu64 " s", s);
	else if (s < 120 * 60)
		snprintf(text, DURATION_TEXT, "%" PRIu64 " min", s / 60);
	else if (s < 48 * 3600)
		snprintf(text, DURATION_TEXT, "%" PRIu64 " h", s / 3600);
	else
		snprintf(text, DURATION_TEXT, "%" PRIu64 " days", s / 86400);
	return text;
}

const char *report_place_name(enum place_state state)
{
	static const char *const names[] = {
		[PLACE_GOOD] = "good", [PLACE_BEHIND] = "behind", [PLACE_LEADERLESS] = "leaderless",
		[PLACE_ARRIVING] = "arriving", [PLACE_WAITING] = "waiting", [PLACE_ABSENT] = "absent",
		[PLACE_AWAY] = "away", [PLACE_STOPPED] = "stopped", [PLACE_REFUSED] = "refused",
		[PLACE_LOST] = "lost", [PLACE_BAD] = "bad",
	};

	return names[state];
}

const char *report_volume_state(const struct finding *f)
{
	if (f->volume->state == VOLUME_READY)
		return health_states[raftblk_cause_grade(f->cause)].name;
	return f->volume->state == VOLUME_DELETED ? "deleted" : "new";
}

/* "n1, n2 and n3", or with another @word than "and" */
static void add_hosts(char *text, const struct pool *pool, const struct ids *ids, const char *word)
{
	if (!ids->nr)
		add(text, "a machine");
	for (u32 i = 0; i < ids->nr; i++) {
		if (i)
			add(text, i + 1 < ids->nr ? ", " : " %s ", word);
		add(text, "%s", pool_host(pool, ids->id[i]));
	}
}

static const struct pool_machine *machine(const struct finding *f)
{
	static const struct pool_machine unknown;

	return catalog_machine(f->pool->catalog, f->machine) ?: &unknown;
}

static const struct thin_usage *usage(const struct finding *f)
{
	return &machine(f)->profile.usage;
}

/* "2 snapshots, 1 backup snapshot and 1 found volume" */
static void add_holders(char *text, const struct thin_usage *u, u32 snapshots)
{
	static const char *const kinds[] = { "snapshot", "backup snapshot", "found volume" };
	const u32 nr[] = { snapshots, u->backups.nr, u->found.nr };
	u32 left = !!nr[0] + !!nr[1] + !!nr[2];

	for (u32 i = 0; i < ARRAY_SIZE(nr); i++) {
		if (!nr[i])
			continue;
		add(text, "%u %s%s", nr[i], kinds[i], nr[i] == 1 ? "" : "s");
		if (--left)
			add(text, left == 1 ? " and " : ", ");
	}
}

/* A machine of release 0.3 does not report the name of its volume group. */
static void add_lvm_name(char *text, const struct finding *f, bool of_group)
{
	char group[LVM_NAME] = "VG", lv[LVM_NAME];
	const char *own = f->pool->thin->name, *slash = strchr(own, '/');

	lvm_make_name(lv, f->pool->name, "thin");
	if (usage(f)->vg[0])
		strcpy(group, usage(f)->vg);
	if (f->machine == f->pool->self && slash) {
		snprintf(group, sizeof(group), "%.*s", (int)(slash - own), own);
		snprintf(lv, sizeof(lv), "%s", slash + 1);
	}
	add(text, "%s", of_group ? group : lv);
}

/* What the fields of one phrase are filled from */
struct source {
	const struct finding *f;
	const struct clause *c;
};

/* phrases.h lists the names. */
static void add_field(char *text, const char *name, const void *source)
{
	const struct finding *f = ((const struct source *)source)->f;
	const struct clause *c = ((const struct source *)source)->c;

	if (!strcmp(name, "hosts"))
		add_hosts(text, f->pool, &c->on, "and");
	else if (!strcmp(name, "any"))
		add_hosts(text, f->pool, &c->on, "or");
	else if (!strcmp(name, "each"))
		add_hosts(text, f->pool, &c->on, "and on");
	else if (!strcmp(name, "count"))
		add(text, "%u", c->count);
	else if (!strcmp(name, "amount"))
		add(text, "%" PRIu64, c->amount);
	else if (!strcmp(name, "time"))
		add(text, "%s", time_of(c->amount));
	else if (!strcmp(name, "date"))
		add(text, "%s", TIME_TEXT(c->amount * RAFTBLK_NSEC_PER_SEC));
	else if (!strcmp(name, "size"))
		add(text, "%s", SIZE_TEXT(c->amount));
	else if (!strcmp(name, "errno"))
		add(text, "%s", strerror(c->amount));
	else if (!strcmp(name, "pool"))
		add(text, "%s", f->pool->name);
	else if (!strcmp(name, "volume"))
		add(text, "%s", f->name);
	else if (!strcmp(name, "vg") || !strcmp(name, "thin"))
		add_lvm_name(text, f, !strcmp(name, "vg"));
	else if (!strcmp(name, "backup"))
		add(text, "%s", usage(f)->backups.first);
	else if (!strcmp(name, "found"))
		add(text, "%s", usage(f)->found.first);
	else if (!strcmp(name, "filter"))
		add(text, "%s", machine(f)->space.data < RESTART_PERCENT ? "" : LVM_FILTER);
	else if (!strcmp(name, "holders"))
		add_holders(text, usage(f), c->count);
	else if (!strcmp(name, "error"))
		add(text, "%s", catalog_machine(f->pool->catalog, f->machine)->error);
	else if (!strcmp(name, "why"))
		add(text, "%s", f->group->why);
	else if (!strcmp(name, "next"))
		add(text, "%s", f->group->next);
	else
		add(text, "{%s}", name);
}

static void add_phrase(char *text, const char *phrase, const struct finding *f,
		       const struct clause *c)
{
	finding_add_phrase(text, NULL, phrase, c->count, add_field, &(struct source){ f, c });
}

#define WORDS_ROW(name, words)	words,

struct note report_words(const struct finding *f)
{
	static const char *const conditions[] = { POOL_CONDITIONS(WORDS_ROW) };
	static const char *const advice[] = { POOL_ADVICE(WORDS_ROW) };
	struct note note = {
		.cause = f->cause, .grade = raftblk_cause_grade(f->cause),
		.nr = !!f->name, .name = { f->name },
	};

	for_each_clause(c, &f->conditions)
		add_phrase(note.why, conditions[c->condition], f, c);
	for_each_clause(c, &f->advice)
		add_phrase(note.next, advice[c->advice], f, c);
	return note;
}
