// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../../kernel/uapi/raftblk_disk.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "filter.h"
#include "run.h"
#include "sync.h"

#define WORDS_MAX	(RAFTBLK_MAX_SHARDS + 16)

#define TELL_MS		15000
#define LIMIT_MS	120000
#define GRACE_MS	5000	/* after an interrupt */
#define LOOK_MS		100	/* for an interrupt */

static const int end_signals[] = { SIGHUP, SIGINT, SIGQUIT, SIGTERM };

/**
 * struct said - what a command has printed
 */
struct said {
	char *out;
	char *err;
};

void signals_defer(sigset_t *before)
{
	sigset_t ends;

	sigemptyset(&ends);
	for (size_t i = 0; i < ARRAY_SIZE(end_signals); i++)
		sigaddset(&ends, end_signals[i]);
	sigprocmask(SIG_BLOCK, &ends, before);
}

/* Close the file, and return its content. */
static char *take_text(int fd)
{
	off_t size = max(lseek(fd, 0, SEEK_END), (off_t)0);
	char *text = calloc(1, size + 1);

	if (!text)
		abort();
	if (pread(fd, text, size, 0) < 0)
		text[0] = 0;
	close(fd);
	return text;
}

/* Free it, but give the standard output to @output if that is not NULL. */
static void said_end(struct said *said, char **output)
{
	if (output)
		*output = said->out;
	else
		free(said->out);
	free(said->err);
}

/* It gets a process group of its own, so that Ctrl-C does not stop it halfway. */
static int start(const char *const *argv, int out, int err, pid_t *pid)
{
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attr;
	sigset_t none;
	int error;

	setenv("LVM_SUPPRESS_FD_WARNINGS", "1", 1);
	/* Otherwise LVM leaves it to udev to make /dev/VG/NAME, even where no udev runs. */
	if (access("/run/udev/control", F_OK))
		setenv("DM_DISABLE_UDEV", "1", 0);
	posix_spawnattr_init(&attr);
	sigemptyset(&none);
	posix_spawnattr_setsigmask(&attr, &none);
	posix_spawnattr_setflags(&attr, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);
	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&files, err, STDERR_FILENO);
	error = spawn_synchronous(pid, argv, &files, &attr);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attr);
	return error;
}

/* A signal does not count if it is ignored, or if the caller's mask @before puts it off. */
static bool is_interrupted(const sigset_t *before)
{
	struct sigaction action;
	sigset_t pending;

	sigpending(&pending);
	for (size_t i = 0; i < ARRAY_SIZE(end_signals); i++)
		if (sigismember(&pending, end_signals[i]) && !sigismember(before, end_signals[i]) &&
		    !sigaction(end_signals[i], NULL, &action) && action.sa_handler != SIG_IGN)
			return true;
	return false;
}

bool signals_are_pending(void)
{
	sigset_t none;

	sigemptyset(&none);
	return is_interrupted(&none);
}

/*
 * A command that takes too long gets SIGTERM, which LVM puts off while it changes something.
 * SIGKILL could leave a device suspended.  Nobody waits for its end: a disk may hold it for ever.
 */
static int await(const char *const *argv, pid_t pid, const sigset_t *before)
{
	static const struct timespec look = { .tv_nsec = LOOK_MS * 1000000L };
	/* lvremove may discard terabytes. */
	u64 begin = now_ms(), limit = strcmp(argv[1], "lvremove") ? LIMIT_MS : UINT64_MAX;
	bool told = false, interrupted = false;
	sigset_t child;
	int status;

	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child, NULL);
	for (u64 spent = 0; spent < limit; spent = now_ms() - begin) {
		pid_t ended = waitpid(pid, &status, WNOHANG);

		if (ended)
			return ended < 0 ? -errno : status;
		if (!interrupted && is_interrupted(before)) {
			interrupted = true;
			limit = spent + GRACE_MS;
		}
		if (!told && spent >= TELL_MS) {
			told = true;
			fprintf(stderr, "waiting for 'lvm %s'\n", argv[1]);
		}
		sigtimedwait(&child, NULL, &look);
	}
	kill(pid, SIGTERM);
	return interrupted ? -EINTR : -ETIMEDOUT;
}

/* Return 0, -errno if the program has not run to its end, or a number above 0 if it has failed. */
static int execute(const char *const *argv, struct said *said)
{
	int out = memfd_create("lvm", MFD_CLOEXEC), err = memfd_create("lvm", MFD_CLOEXEC);
	sigset_t before;
	int status;
	pid_t pid;

	signals_defer(&before);
	status = start(argv, out, err, &pid);
	status = status ?: await(argv, pid, &before);
	sigprocmask(SIG_SETMASK, &before, NULL);
	said->out = take_text(out);
	said->err = take_text(err);
	return status;
}

/*
 * How much of the list @own to keep.  A last rule that accepts everything is what LVM does anyway.
 * But it would also accept a volume under one of its other names.
 */
static int rules_length(const char *own)
{
	const char *end = strrchr(own, '"') + 1;
	const int all = strlen("\"a|.*|\"");

	if (end - own < all || strncmp(end - all, "\"a", 2) || strncmp(end - all + 3, ".*", 2))
		return end - own;
	for (end -= all; end > own && end[-1] != '"'; end--)
		;
	return end - own;
}

/* The rules of the administrator's filter, or "". */
static const char *own_rules(void)
{
	static char *text;
	struct said said;
	const char *own;

	if (text)
		return text;
	own = execute((const char *[]){ "lvm", "lvmconfig", "devices/filter", NULL }, &said) ? NULL :
	      strchr(said.out, '"');
	text = own ? strndup(own, rules_length(own)) : strdup("");
	if (!text)
		abort();
	said_end(&said, NULL);
	return text;
}

static bool no_archive;

void lvm_keep_no_archive(void)
{
	no_archive = true;
}

/* Without report_command_log=0, LVM 2.03.26 and later put their errors into a JSON report. */
static char *settings(const char *disks)
{
	char *text;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		abort();
	if (no_archive)
		fputs("backup { archive = 0 } ", out);
	fputs("log { report_command_log = 0 silent = 1 } ", out);
	fprintf(out, "devices { hints = \"none\" filter = [ %s", disks);
	if (!disks[0])
		filter_reject_volumes(out);
	/* The list must not end with a comma, so the last resort is a rule that matches nothing. */
	fprintf(out, "%s ] }", disks[0] ? "\"r|.*|\"" : own_rules()[0] ? own_rules() : "\"r|^-|\"");
	if (fclose(out))
		abort();
	return text;
}

/* LVM prints remarks in the middle of a report.  On Debian 12, silent=1 does not stop this one. */
static void drop_remark(char *out)
{
	static const char remark[] = "  Retrying metadata scan.\n";

	while ((out = strstr(out, remark)))
		memmove(out, out + strlen(remark), strlen(out + strlen(remark)) + 1);
}

static int call(const char *disks, const char *const *words, struct said *said)
{
	char *config = settings(disks);
	const char *argv[WORDS_MAX + 4] = { "lvm", words[0], "--config", config };
	int status;

	for (int i = 1; words[i] && i < WORDS_MAX; i++)
		argv[3 + i] = words[i];
	status = execute(argv, said);
	free(config);
	drop_remark(said->out);
	if (status == -ETIMEDOUT)
		fail(REFUSED(TIMED_OUT), "'lvm %s' did not end in time. A disk may hang, or another command of "
		     "LVM; see 'dmesg' and 'ps -C lvm'", words[0]);
	return status;
}

int lvm_run(const char *disks, const char *const *words, char **output)
{
	struct said said;
	int status = call(disks, words, &said), ret = EXIT_OK;

	if (status == -ETIMEDOUT)
		ret = EXIT_ERROR;
	else if (status == -ENOENT)
		ret = fail(EXIT_ERROR, "shards and pools are kept on logical volumes, but the program 'lvm' was not "
			   "found; install the package lvm2");
	else if (status < 0)
		ret = fail(code_of(-status), "cannot run 'lvm': %s", strerror(-status));
	else if (status)
		ret = fail(geteuid() ? EXIT_PERM : EXIT_ERROR, "'lvm %s' has failed%s:\n  %s", words[0],
			   geteuid() ? "; run this as root" : "", text_trim(said.err));
	said_end(&said, status ? NULL : output);
	return ret;
}

bool lvm_try(const char *disks, const char *const *words, char **output)
{
	struct said said;
	int status = call(disks, words, &said);

	said_end(&said, status < 0 ? NULL : output);
	return !status;
}

void lvm_resume(const char *lv)
{
	lvm_try("", (const char *[]){ "lvchange", "--refresh", lv, NULL }, NULL);
}
