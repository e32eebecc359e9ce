// SPDX-License-Identifier: GPL-2.0
/* watch, top: repaint a view of the volumes. */
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../pool/status/report.h"
#include "../view/status.h"
#include "../view/top.h"
#include "args.h"
#include "verbs.h"
#include "watcher.h"

/* Repaint from the top; without a terminal, go on below. */
static void paint_begin(void)
{
	bool tty = on_terminal(STDOUT_FILENO);
	time_t now = time(NULL);
	char clock[32];

	strftime(clock, sizeof(clock), "%H:%M:%S", localtime(&now));
	printf("%sraftblk at %s%s\n\n", tty ? "\033[H\033[J" : "", clock, tty ? ", Ctrl-C ends" : "");
}

static int paint_end(void)
{
	if (!on_terminal(STDOUT_FILENO))
		putchar('\n');
	return fflush(stdout) ? EXIT_ERROR : EXIT_OK;
}

static enum raftblk_grade show_pool(struct nl_volume *root)
{
	return report_show(root, false);
}

static int watch_look(const struct args *a, struct nl_volume *volumes)
{
	paint_begin();
	status_show(volumes, a->opt[OPT_EACH_SHARD], show_pool);
	return paint_end();
}

static int run_watch(struct target *t, const struct args *a)
{
	return watch(t, a, false, LOOK_MS, watch_look);
}

/* Events come at any time, so the rates are those since the last look that was a second ago. */
static int top_look(const struct args *a, struct nl_volume *volumes)
{
	static struct nl_volume *before;
	static u64 before_at;
	u64 now = now_ms();

	(void)a;
	if (before_at && now - before_at < LOOK_MS * 9 / 10)
		return EXIT_OK;
	paint_begin();
	top_show(volumes, before, now - before_at);
	spec_put(before);
	before = spec_get(volumes);
	before_at = now;
	return paint_end();
}

static int run_top(struct target *t, const struct args *a)
{
	return watch(t, a, false, LOOK_MS, top_look);
}

static const struct opt watch_opts[] = {
	OPT_DEF_SHOW_SHARDS,
	OPT_END
};

const struct verb watch_verb = {
	.name = "watch", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "show the status, and keep it up to date",
	.opts = watch_opts, .on = { run_watch },
	.help =
	"Repaints the status at every event and every second, until Ctrl-C.",
};

const struct verb top_verb = {
	.name = "top", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "show how much the volumes do, and how fast",
	.on = { run_top },
	.help =
	"Every second, until Ctrl-C: operations and bytes per second, how long they took,\n"
	"and the members. Reads and writes are those of this machine.",
};
