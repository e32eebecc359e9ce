// SPDX-License-Identifier: GPL-2.0
/* monitor: tell when the state of a volume changes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/kernels.h"
#include "../lib/text.h"
#include "../module/volume.h"
#include "../pool/status/report.h"
#include "../view/health.h"
#include "../view/status.h"
#include "args.h"
#include "reminders.h"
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

/* As for the kernel, the state is unchanged.  This tells once a day of a trouble that lasts. */
static void remind(struct nl_volume *volumes, const char *command)
{
	static u64 quiet_until[REMINDERS];
	struct reminder found[REMINDERS];

	if (!reminders_find(volumes, found))
		return;
	for (u32 i = 0; i < REMINDERS; i++) {
		const struct reminder *r = &found[i];
		enum raftblk_grade state;

		if (!r->volume)
			quiet_until[i] = 0;
		if (!r->volume || now_ms() < quiet_until[i])
			continue;
		quiet_until[i] = now_ms() + REMIND_MS;
		puts(r->why);
		state = watched_find(r->volume->name)->told.state;
		describe(r->volume, state, state);
		setenv("RAFTBLK_SUBJECT", r->subject, true);
		setenv("RAFTBLK_WHY", r->why, true);
		setenv("RAFTBLK_NEXT", r->next, true);
		run(command);
	}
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
		remind(volumes, a->opt[OPT_RUN]);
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
	"It also tells once if the newest kernel has no module. It tells once a day of what a\n"
	"timer is late with, of damaged backups, of a pool's machine that has had to repair\n"
	"many blocks, and of writes that only one of two servers has. Then the state is\n"
	"unchanged.\n"
	"\n"
	"Example: raftblk monitor --run 'echo \"$RAFTBLK_WHY\" |\n"
	"             mail -s \"$RAFTBLK_SUBJECT\" root'",
};
