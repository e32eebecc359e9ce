// SPDX-License-Identifier: GPL-2.0
/* watch, top, monitor, guard: look at the volumes whenever something happens. */
#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../service/fstab.h"
#include "../view/health.h"
#include "../lib/kernels.h"
#include "../module/nl.h"
#include "../view/status.h"
#include "../lib/tool.h"
#include "../view/top.h"

#define LOOK_MS		1000
#define GUARD_MS	30000	/* events tell it all; this is in case one was lost */
/* A change of leader is over before that, and nobody is told. */
#define SETTLE_MS	4000

/*
 * Call @look with the volumes now, at every event and every @ms, until it returns something else
 * than EXIT_OK.
 */
static int watch(const struct args *a, unsigned int ms,
		 int (*look)(const struct args *a, struct json_object *volumes))
{
	struct json_object *event = NULL, *volumes;
	struct nl nl, events;
	int ret = nl_open(&nl, false);

	if (ret)
		return ret;
	ret = nl_open(&events, true);
	if (!ret && nl_subscribe(&events))
		ret = fail(EXIT_ERROR, NL_NO_EVENTS, strerror(errno));
	while (!ret) {
		ret = nl_show(&nl, a->nr_pos ? a->pos[0] : NULL, &volumes);
		if (ret)
			break;
		ret = look(a, volumes);
		json_object_put(volumes);
		if (!ret && nl_event(&events, ms, &event) == 1)
			json_object_put(event);
	}
	nl_close(&events);
	nl_close(&nl);
	return ret;
}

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

static int watch_look(const struct args *a, struct json_object *volumes)
{
	(void)a;
	paint_begin();
	status_show(volumes);
	return paint_end();
}

int run_watch(const struct args *a)
{
	return watch(a, LOOK_MS, watch_look);
}

/* Events come at any time, so the rates are those since the last look that was a second ago. */
static int top_look(const struct args *a, struct json_object *volumes)
{
	static struct json_object *before;
	static u64 before_at;
	u64 now = now_ms();

	(void)a;
	if (before && now - before_at < LOOK_MS * 9 / 10)
		return EXIT_OK;
	paint_begin();
	top_show(volumes, before, now - before_at);
	json_object_put(before);
	before = json_object_get(volumes);
	before_at = now;
	return paint_end();
}

int run_top(const struct args *a)
{
	return watch(a, LOOK_MS, top_look);
}

/**
 * struct watched - a volume that monitor or guard has seen
 * @told: the state that was last reported
 * @state: the present one, @since when
 * @advice: what was last said about the next boot
 */
struct watched {
	char name[32];
	enum health_state told, state;
	u64 since;
	char advice[FSTAB_ADVICE];
};

/* Return the volume; a new one counts as OK so far. */
static struct watched *watched_find(const char *name)
{
	static struct watched *all;
	static size_t nr;

	for (size_t i = 0; i < nr; i++) {
		if (!strcmp(all[i].name, name))
			return &all[i];
	}
	all = reallocarray(all, nr + 1, sizeof(*all));
	if (!all)
		exit(fail(EXIT_ERROR, "no memory"));
	memset(&all[nr], 0, sizeof(*all));
	snprintf(all[nr].name, sizeof(all[nr].name), "%s", name);
	return &all[nr++];
}

/* ---- monitor ---- */

static void tell(struct json_object *vol, const struct watched *w, const char *command)
{
	status_show_verdict(vol, w->state);
	fflush(stdout);
	if (!command)
		return;
	setenv("RAFTBLK_VOLUME", w->name, true);
	setenv("RAFTBLK_STATE", health_name(w->state), true);
	setenv("RAFTBLK_BEFORE", health_name(w->told), true);
	setenv("RAFTBLK_WHY", j_str(vol, "why"), true);
	setenv("RAFTBLK_NEXT", j_str(vol, "next"), true);
	if (system(command))
		fail(EXIT_ERROR, "the command of --run failed: %s", command);
}

static int monitor_look(const struct args *a, struct json_object *volumes)
{
	u64 now = now_ms();

	for (size_t i = 0; i < json_object_array_length(volumes); i++) {
		struct json_object *vol = json_object_array_get_idx(volumes, i);
		struct watched *w = watched_find(j_str(vol, "name"));
		enum health_state state = status_complete(vol);

		if (state != w->state)
			w->since = now;
		w->state = state;
		if (w->state == w->told || now - w->since < SETTLE_MS)
			continue;
		tell(vol, w, a->opt[OPT_RUN]);
		w->told = w->state;
	}
	return EXIT_OK;
}

int run_monitor(const struct args *a)
{
	return watch(a, LOOK_MS, monitor_look);
}

/* ---- guard ---- */

/*
 * systemd waits for the lock for some seconds.  An emergency is shown on all terminals.  A lock
 * that refuses a shutdown would also refuse it to a power button and to a UPS that runs empty.
 */
static pid_t inhibit(const char *why)
{
	static const char announce[] =
		"busctl monitor --match \"type='signal',member='PrepareForShutdown'\" "
		"| { grep -qm1 'BOOLEAN true' && echo \"$0\" "
		"| systemd-cat -t raftblk -p emerg; kill 0; }";
	char *argv[] = {
		"systemd-inhibit", "--what=shutdown", "--who=raftblk", "--why", (char *)why, "--mode=delay",
		"sh", "-c", (char *)announce, (char *)why, NULL
	};
	posix_spawnattr_t group;
	pid_t pid;
	int err;

	/* Without logind there is nobody to tell. */
	if (access("/run/dbus/system_bus_socket", F_OK))
		return 0;
	posix_spawnattr_init(&group);
	posix_spawnattr_setflags(&group, POSIX_SPAWN_SETPGROUP);
	err = posix_spawnp(&pid, argv[0], NULL, &group, argv, environ);
	posix_spawnattr_destroy(&group);
	return err ? 0 : pid;
}

/* At the next boot it is too late: then the volume does not come up, so nothing looks at it. */
static void warn_of_boot(struct json_object *vol)
{
	struct watched *w = watched_find(j_str(vol, "name"));
	char advice[FSTAB_ADVICE];

	if (fstab_is_wrong(w->name, j_str(vol, "device"), advice) && strcmp(advice, w->advice))
		printf("<4>%s: %s\n", w->name, advice);
	strcpy(w->advice, advice);
	fflush(stdout);
}

static void warn_of_kernel(void)
{
	static char told[KERNELS_ADVICE];
	char advice[KERNELS_ADVICE];

	if (kernels_lack_module(advice) && strcmp(advice, told))
		printf("<4>%s\n", advice);
	strcpy(told, advice);
	fflush(stdout);
}

/* Hold the lock while a volume would stop for its owner without this machine. */
static int guard_look(const struct args *a, struct json_object *volumes)
{
	static char told[1024];
	static pid_t holder;
	char why[sizeof(told)] = "", missing[HEALTH_TEXT];

	(void)a;
	for (size_t i = 0; i < json_object_array_length(volumes); i++) {
		struct json_object *vol = json_object_array_get_idx(volumes, i);

		status_complete(vol);
		warn_of_boot(vol);
		if (health_needs_self(vol, missing))
			text_add(why, sizeof(why), "%s%s would stop without this machine, because %s",
				 why[0] ? "; " : "", j_str(vol, "name"), missing);
	}
	if (!json_object_array_length(volumes))
		exit(EXIT_OK);		/* the next 'up' starts it again */
	warn_of_kernel();
	if (!strcmp(why, told))
		return EXIT_OK;
	strcpy(told, why);
	if (holder) {
		kill(-holder, SIGTERM);
		waitpid(holder, NULL, 0);
	}
	holder = why[0] ? inhibit(why) : 0;
	return EXIT_OK;
}

int run_guard(const struct args *a)
{
	return watch(a, GUARD_MS, guard_look);
}
