// SPDX-License-Identifier: GPL-2.0
/* guard: warn if a shutdown or the next boot would stop a volume; clean up after backups. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <systemd/sd-bus.h>
#include <systemd/sd-journal.h>
#include <unistd.h>

#include "../backup/leftover.h"
#include "../lib/error.h"
#include "../lib/kernels.h"
#include "../lib/text.h"
#include "../module/volume.h"
#include "../service/fstab.h"
#include "../view/health.h"
#include "../view/status.h"
#include "args.h"
#include "verbs.h"
#include "watcher.h"

#define GUARD_MS	30000	/* events tell it all; this is in case one was lost */

#define LOGIND	"org.freedesktop.login1", "/org/freedesktop/login1", "org.freedesktop.login1.Manager"

/* An emergency is shown on all terminals.  The lock ends with the process. */
static int announce(sd_bus_message *m, void *why, sd_bus_error *error)
{
	int begins;

	(void)error;
	if (sd_bus_message_read(m, "b", &begins) <= 0 || !begins)
		return 0;
	sd_journal_send("MESSAGE=%s", (char *)why, "PRIORITY=%d", LOG_EMERG, "SYSLOG_IDENTIFIER=raftblk",
			NULL);
	_exit(0);
}

/*
 * Start a child that holds a lock, for which systemd waits for some seconds.  A lock that refuses a
 * shutdown would also refuse it to a power button and to a UPS that runs empty.
 */
static pid_t inhibit(char *why)
{
	sd_bus_message *lock;
	pid_t pid = fork();
	sd_bus *bus;
	int n;

	if (pid)
		return max(pid, 0);
	/* Without logind there is nobody to tell. */
	if (sd_bus_open_system(&bus) < 0 ||
	    sd_bus_match_signal(bus, NULL, LOGIND, "PrepareForShutdown", announce, why) < 0 ||
	    sd_bus_call_method(bus, LOGIND, "Inhibit", NULL, &lock, "ssss", "shutdown", "raftblk", why,
			       "delay") < 0)
		_exit(1);
	while ((n = sd_bus_process(bus, NULL)) >= 0)
		if (!n)
			sd_bus_wait(bus, UINT64_MAX);
	_exit(1);
}

/* At the next boot it is too late: then the volume does not come up, so nothing looks at it. */
static void warn_of_boot(struct nl_volume *vol)
{
	struct watched *w = watched_find(vol->name);
	char advice[FSTAB_ADVICE];

	if ((fstab_is_wrong(w->name, vol->device, advice) ||
	     (vol->has.pool && fstab_misses_pooled(w->name, advice))) && strcmp(advice, w->advice))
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
static int guard_look(const struct args *a, struct nl_volume *volumes)
{
	static char told[1024];
	static pid_t holder;
	char why[sizeof(told)] = "", missing[HEALTH_TEXT];

	(void)a;
	list_for_each(vol, volumes) {
		/* The root of a pool is written only for moments, and no I/O waits for it. */
		if (vol->is_pool)
			continue;
		status_describe(vol);
		if (!vol->bare)
			warn_of_boot(vol);
		if (health_needs_self(vol, missing))
			text_add(why, sizeof(why), "%s%s would stop without this machine, because %s",
				 why[0] ? "; " : "", FULL_NAME_TEXT(vol), missing);
	}
	if (!volumes)
		exit(EXIT_OK);		/* the next 'up' starts it again */
	warn_of_kernel();
	if (!strcmp(why, told))
		return EXIT_OK;
	strcpy(told, why);
	if (holder) {
		kill(holder, SIGTERM);
		waitpid(holder, NULL, 0);
	}
	holder = why[0] ? inhibit(why) : 0;
	return EXIT_OK;
}

static int run_guard(struct target *t, const struct args *a)
{
	leftovers_watch();
	return watch(t, a, true, GUARD_MS, guard_look);
}

const struct verb guard_verb = {
	.name = "guard", .args = "", .min = 0, .max = 0,
	.summary = "warn if a shutdown of this machine would stop a volume (for systemd)",
	.on = { run_guard },
	.help =
	"Runs while a volume is up. If somebody shuts this machine down while others are away,\n"
	"so that a volume cannot go on without it, systemd warns on all terminals. The\n"
	"journal also says if a line in /etc/fstab may mean another volume at the next boot, or\n"
	"will not find its volume, or if the newest kernel has no raftblk module. It also\n"
	"removes the snapshots that broken backups have left.",
};
