// SPDX-License-Identifier: GPL-2.0
/* hold: leave a process behind that keeps the right to write on this machine. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "../disk/keep.h"
#include "../lib/error.h"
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

static int run_hold(const struct args *a)
{
	const char *path = a->pos[0];
	/* First as a writer, because unlike 'raftblk serve' this does not wait for a dead owner. */
	int writer = open(path, O_RDWR | O_CLOEXEC);
	int fd = writer < 0 ? -1 : device_keep(path);
	pid_t pid;

	if (fd < 0)
		return fail(code_of(errno), "%s cannot be opened for writing: %m; 'raftblk status' says why",
			    path);
	close(writer);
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
	"mounted and unmounted here meanwhile. Kill the process to give the right up.",
};
