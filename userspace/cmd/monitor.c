// SPDX-License-Identifier: GPL-2.0
/* monitor: tell when the state of a volume changes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "../backup/stamp.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/kernels.h"
#include "../lib/text.h"
#include "../module/volume.h"
#include "../pool/status/report.h"
#include "../view/health.h"
#include "../view/status.h"
#include "args.h"
#include "verbs.h"
#include "watcher.h"

#define SLOW_LOOK_MS	60000
#define REMIND_MS	(24 * 3600 * 1000ULL)

static void describe(const struct nl_volume *vol, enum raftblk_grade state,
		     enum raftblk_grade before)
{
	setenv("RAFTBLK_SUBJECT", FORMAT("%s is %s", vol->name, health_states[state].name), true);
	setenv("RAFTBLK_VOLUME", vol->name, true);
	setenv("RAFTBLK_STATE", health_states[state].name, true);
	setenv("RAFTBLK_CAUSE", vol->cause, true);
	setenv("RAFTBLK_BEFORE", health_states[before].name, true);
	setenv("RAFTBLK_WHY", vol->why, true);
	setenv("RAFTBLK_NEXT", vol->next, true);
}

static void run(const char *command)
{
	fflush(stdout);
	if (command && system(command))
		fail(EXIT_ERROR, "the command of --run failed: %s", command);
}

/* The command gets the state of @vol as unchanged, because old scripts may act on a change. */
static void tell_of_kernel(const struct nl_volume *vol, const char *command)
{
	enum raftblk_grade state = watched_find(vol->name)->told.state;
	static char told[KERNELS_ADVICE];
	char advice[KERNELS_ADVICE];

	if (kernels_lack_module(advice) && strcmp(advice, told)) {
		puts(advice);
		describe(vol, state, state);
		setenv("RAFTBLK_SUBJECT", "the next kernel has no raftblk module", true);
		setenv("RAFTBLK_WHY", "The next kernel of this machine has no raftblk module", true);
		setenv("RAFTBLK_NEXT", advice, true);
		run(command);
	}
	strcpy(told, advice);
}

/* Add the troubles of the copies in @all that belong to @root, which is a pool or a volume. */
static void find_backup_troubles(const struct nl_volume *root, struct nl_volume *all,
				 char text[HEALTH_TEXT])
{
	list_for_each(vol, all) {
		bool pooled = vol->has.pool && !vol->is_pool;
		const char *name = pooled ? FORMAT("%s/%s", vol->pool, vol->name) : vol->name;
		const char *trouble;

		if (member_is_client(vol) || strcmp(pooled ? vol->pool : vol->name, root->name))
			continue;
		trouble = stamp_judge(name, vol->uuid, time(NULL), boot_ms() / 1000).trouble;
		if (trouble)
			text_add(text, HEALTH_TEXT, "%s%s: %s", text[0] ? "; " : "Backups of ", name, trouble);
	}
}

/* As for the kernel, the state is unchanged.  While there is any trouble, this tells once a day. */
static void tell_of_backups(struct nl_volume *volumes, const char *command)
{
	struct nl_volume *all __put = NULL, *first = NULL;
	struct nl nl __nl_close = { };
	char text[HEALTH_TEXT] = "";
	enum raftblk_grade state;
	static u64 quiet_until;

	if (nl_open(&nl, true) || nl_get_all(&nl, &all))
		return;
	list_for_each(vol, volumes) {
		find_backup_troubles(vol, all, text);
		first = first ?: text[0] ? vol : NULL;
	}
	if (!first)
		quiet_until = 0;
	if (!first || now_ms() < quiet_until)
		return;
	quiet_until = now_ms() + REMIND_MS;
	puts(text);
	state = watched_find(first->name)->told.state;
	describe(first, state, state);
	setenv("RAFTBLK_SUBJECT", "backups are overdue or damaged", true);
	setenv("RAFTBLK_WHY", text, true);
	setenv("RAFTBLK_NEXT", "see \"journalctl -u 'raftblk-backup@*'\" and 'raftblk backups DIR'", true);
	run(command);
}

/* The verdict on a pool is about its volumes too. */
static enum raftblk_grade judge(struct nl_volume *vol)
{
	status_complete(vol);
	report_free(report_take(vol, false));
	return raftblk_cause_grade(health_stored_cause(vol));
}

static int monitor_look(const struct args *a, struct nl_volume *volumes)
{
	static u64 next_slow_look;
	u64 now = now_ms();

	list_for_each(vol, volumes) {
		struct watched *w = watched_find(vol->name);
		enum raftblk_grade state = judge(vol), before = w->told.state;

		if (!news_is_due(&w->told, state, vol->cause, now))
			continue;
		status_show_verdict(vol, state);
		describe(vol, state, before);
		run(a->opt[OPT_RUN]);
	}
	if (volumes && now >= next_slow_look) {
		next_slow_look = now + SLOW_LOOK_MS;
		tell_of_kernel(volumes, a->opt[OPT_RUN]);
		tell_of_backups(volumes, a->opt[OPT_RUN]);
	}
	return EXIT_OK;
}

static int run_monitor(struct target *t, const struct args *a)
{
	return watch(t, a, false, LOOK_MS, monitor_look);
}

static const struct opt monitor_opts[] = {
	{ OPT_RUN, "run", "COMMAND", "run this shell command at each change", FOR_ALL },
	OPT_END
};

const struct verb monitor_verb = {
	.name = "monitor", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "tell when the state of a volume changes",
	.opts = monitor_opts, .on = { run_monitor },
	.help =
	"Prints the first line of 'raftblk status' when the state of a volume changes, for\n"
	"example to DEGRADED, or its cause does. A change that is over within four seconds\n"
	"is not reported, nor is a volume that is OK at the start. COMMAND finds the line\n"
	"in its environment: RAFTBLK_VOLUME, RAFTBLK_STATE, RAFTBLK_BEFORE (the state\n"
	"before), RAFTBLK_CAUSE, RAFTBLK_WHY, RAFTBLK_NEXT. RAFTBLK_SUBJECT sums it up.\n"
	"\n"
	"It also tells once if the newest kernel has no module, and once a day of backups that\n"
	"are overdue or damaged. Then the state is unchanged.\n"
	"\n"
	"Example: raftblk monitor --run 'echo \"$RAFTBLK_WHY\" |\n"
	"             mail -s \"$RAFTBLK_SUBJECT\" root'",
};
