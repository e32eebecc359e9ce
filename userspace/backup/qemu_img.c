// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/process.h"
#include "../lib/signals.h"
#include "../lib/terminal.h"
#include "../lib/text.h"
#include "qemu_img.h"

#define POLL_MS	200

int qemu_img_require(void)
{
	return !shell_run("command -v qemu-img >/dev/null") ? EXIT_OK :
	       fail(REFUSED(UNSUPPORTED), "qemu-img is missing; install the package qemu-utils");
}

/*
 * It runs in the directory, because it takes a path with a colon for a protocol.  It gets the
 * target as an open file, because the number of a device may pass to another volume.
 */
static void exec_convert(int dir, const char *file, int target, int out)
{
	if (!prctl(PR_SET_PDEATHSIG, SIGKILL) && !fchdir(dir) && dup2(out, STDOUT_FILENO) >= 0)
		execlp("qemu-img", "qemu-img", "convert", "-p", "-n", "--target-is-zero", "-W", "-t", "none",
		       "-f", "qcow2", "-O", "raw", file, FORMAT("/proc/self/fd/%d", dup(target)), NULL);
	_exit(fail(EXIT_ERROR, "cannot run qemu-img: %m"));
}

/* Read lines such as "(12.34/100%)" until they end, or until a signal or @watch ends the work. */
static int follow_progress(int fd, u64 bytes, const struct convert_watch *watch)
{
	struct pollfd p = { .fd = fd, .events = POLLIN };
	u64 done = 0;

	while (!signals_are_pending()) {
		int ret = watch ? watch->check(watch->arg, bytes - min(done, bytes)) : EXIT_OK;
		char text[4096] = "", *last;

		if (ret)
			return ret;
		if (poll(&p, 1, POLL_MS) <= 0)
			continue;
		if (read(fd, text, sizeof(text) - 1) <= 0)
			return EXIT_OK;
		last = strrchr(text, '(');
		if (!last)
			continue;
		done = atof(last + 1) / 100 * bytes;
		progress_show("restoring", done, bytes, true);
	}
	progress_end();
	return fail(EXIT_ERROR, "interrupted");
}

static int await_end(pid_t pid, int out, u64 bytes, const struct convert_watch *watch)
{
	int status, ret = follow_progress(out, bytes, watch);

	progress_end();
	/* Do not wait for it: its writes hang while the volume has no majority. */
	if (ret) {
		kill(pid, SIGKILL);
		return ret;
	}
	if (waitpid(pid, &status, 0) < 0)
		return fail(EXIT_ERROR, "cannot wait for qemu-img: %m");
	if (WIFSIGNALED(status))
		return fail(EXIT_ERROR, "qemu-img has ended: %s", strsignal(WTERMSIG(status)));
	return status ? fail(EXIT_ERROR, "qemu-img has failed") : EXIT_OK;
}

int qemu_img_convert(int dir, const char *file, int target, u64 bytes,
		     const struct convert_watch *watch)
{
	int ret, out[2];
	pid_t pid;

	if (pipe2(out, O_CLOEXEC))
		return fail(EXIT_ERROR, "no pipe can be made: %m");
	pid = fork();
	if (!pid)
		exec_convert(dir, file, target, out[1]);
	close(out[1]);
	ret = pid < 0 ? fail(EXIT_ERROR, "no process can be started: %m") :
			await_end(pid, out[0], bytes, watch);
	close(out[0]);
	return ret;
}
