// SPDX-License-Identifier: GPL-2.0
/* hold: leave a process behind that keeps the right to write on this machine. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "../disk/keep.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "../module/observe.h"
#include "../module/volume.h"
#include "args.h"
#include "verbs.h"

#define HELD_FD		9	/* raftblk.ocf knows the process by this */

/* A program that reads the output must not wait for this process. */
static void hold_forever(void)
{
	int null = open("/dev/null", O_RDWR);

	setsid();
	for (int i = 0; i <= STDERR_FILENO; i++)
		dup2(null, i);
	close_range(STDERR_FILENO + 1, HELD_FD - 1, 0);
	close_range(HELD_FD + 1, ~0U, 0);
	if (chdir("/"))
		_exit(EXIT_ERROR);
	for (;;)
		pause();
}

/* Why could this machine not stay the only writer?  NULL if nothing is known against it. */
static const char *find_obstacle(const char *path)
{
	struct nl_volume *vol __put = NULL;
	struct nl nl __nl_close = { };

	if (nl_open(&nl, true) || nl_get(&nl, path, &vol))
		return NULL;
	if (vol->shared)
		return "the volume is shared, so other machines could write all the same; "
		       "'raftblk set shared=no' changes that";
	if (own_is(vol, FAILED))
		return "the member on this machine has stopped; 'raftblk status' says why";
	if (!member_has_flag(member_self(vol), RAFTBLK_MEMBER_NEW))
		return "the member on this machine has no vote; 'raftblk help member' says how a "
		       "learner becomes a voter";
	return NULL;
}

static int run_hold(const struct args *a)
{
	const char *path = a->pos[0], *why = find_obstacle(path);
	int writer, fd;
	pid_t pid;

	if (why)
		return fail(EXIT_ERROR, "%s cannot be held, because %s", path, why);
	/* First as a writer, because unlike 'raftblk serve' this does not wait for a dead owner. */
	writer = open(path, O_RDWR | O_CLOEXEC);
	/* The module knows of a keeper only if that is the first opener. */
	fd = writer < 0 || close(writer) ? -1 : device_keep(path);
	if (fd < 0)
		return fail(code_of(errno), "%s cannot be opened for writing: %m; 'raftblk status' says why",
			    path);
	pid = dup2(fd, HELD_FD) < 0 ? -1 : fork();
	if (pid < 0)
		return fail(EXIT_ERROR, "no process can be started: %m");
	if (!pid)
		hold_forever();
	printf("%d\n", pid);
	return EXIT_OK;
}

const struct verb hold_verb = {
	.name = "hold", .args = "DEV", .min = 1, .max = 1,
	.summary = "keep the right to write on this machine (for cluster managers)",
	.run = run_hold,
	.help =
	"DEV is a volume's device, such as /dev/raftblk/vol0. This gets the right to write,\n"
	"starts a process that keeps it, and prints the id of that process. The volume can be\n"
	"mounted and unmounted here meanwhile. Kill the process to give the right up.\n"
	"A shared volume cannot be held.",
};
