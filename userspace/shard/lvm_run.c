// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../kernel/uapi/raftblk_disk.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "lvm_run.h"

#define WORDS_MAX	(RAFTBLK_MAX_SHARDS + 16)
#define LIMIT_S		120
#define INTERRUPTED_MS	3000	/* in which a command may still end by itself */

static const int ending[] = { SIGHUP, SIGINT, SIGQUIT, SIGTERM };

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
	for (size_t i = 0; i < ARRAY_SIZE(ending); i++)
		sigaddset(&ends, ending[i]);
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

static void said_free(struct said *said)
{
	free(said->out);
	free(said->err);
}

/* It gets a process group of its own, so that Ctrl-C does not stop it halfway. */
static int start(const char *const *argv, int out, int err, pid_t *pid)
{
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attr;
	int error;

	setenv("LVM_SUPPRESS_FD_WARNINGS", "1", 1);
	/* Otherwise LVM leaves it to udev to make /dev/VG/NAME, even where no udev runs. */
	if (access("/run/udev/control", F_OK))
		setenv("DM_DISABLE_UDEV", "1", 0);
	posix_spawnattr_init(&attr);
	posix_spawnattr_setflags(&attr, POSIX_SPAWN_SETPGROUP);
	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&files, err, STDERR_FILENO);
	error = posix_spawnp(pid, argv[0], &files, &attr, (char *const *)argv, environ);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attr);
	return -error;
}

/* Has a signal come that will end this program when the mask @before is set again? */
static bool is_interrupted(const sigset_t *before)
{
	sigset_t pending;

	sigpending(&pending);
	for (size_t i = 0; i < ARRAY_SIZE(ending); i++)
		if (sigismember(&pending, ending[i]) && !sigismember(before, ending[i]))
			return true;
	return false;
}

/* A command that takes too long is left to itself, because a change must not stop halfway. */
static int await(pid_t pid, u64 until, const sigset_t *before)
{
	const struct timespec pause = { .tv_nsec = 200000000 };
	sigset_t child;
	int status;
	pid_t ended;

	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child, NULL);
	while (!(ended = waitpid(pid, &status, WNOHANG))) {
		if (is_interrupted(before))
			until = min(until, now_ms() + INTERRUPTED_MS);
		if (now_ms() >= until)
			return -ETIMEDOUT;
		sigtimedwait(&child, NULL, &pause);
	}
	return ended < 0 ? -errno : status;
}

/* Return 0, -errno if the program does not start or end, or a number above 0 if it has failed. */
static int execute(const char *const *argv, struct said *said)
{
	int out = memfd_create("lvm", MFD_CLOEXEC), err = memfd_create("lvm", MFD_CLOEXEC);
	/* lvremove may discard terabytes. */
	u64 until = strcmp(argv[1], "lvremove") ? now_ms() + LIMIT_S * 1000 : ~0ULL;
	sigset_t before;
	int status;
	pid_t pid;

	signals_defer(&before);
	status = start(argv, out, err, &pid);
	if (!status)
		status = await(pid, until, &before);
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

/* Add a rule for each device that matches @pattern in /sys, and for all that is built on it. */
static void reject(FILE *rules, const char *pattern)
{
	char above[PATH_MAX];
	glob_t found;

	if (glob(pattern, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *name = strrchr(found.gl_pathv[i], '/') + 1;

		fprintf(rules, ", \"r|^/dev/%s(p[0-9]+)?$|\"", name);
		snprintf(above, sizeof(above), "/sys/class/block/%s/holders/*", name);
		reject(rules, above);
	}
	globfree(&found);
}

/*
 * LVM reads all devices, but a volume without a majority does not answer, and this may be the
 * command that brings the majority back.  So add rules to the administrator's filter.
 */
static const char *settings(void)
{
	static char *text;
	struct said said;
	const char *own;
	FILE *rules;
	size_t size;
	int len;

	if (text)
		return text;
	own = execute((const char *[]){ "lvm", "lvmconfig", "devices/filter", NULL }, &said) ? NULL :
	      strchr(said.out, '"');
	len = own ? rules_length(own) : 0;
	rules = open_memstream(&text, &size);
	if (!rules)
		abort();
	fputs("devices { filter = [ \"r|^/dev/raftblk[0-9]|\"", rules);
	reject(rules, "/sys/class/block/raftblk*/holders/*");
	fprintf(rules, "%s%.*s ] }", len ? ", " : "", len, own ?: "");
	fclose(rules);
	said_free(&said);
	return text;
}

static int call(const char *const *words, struct said *said)
{
	const char *argv[WORDS_MAX + 4] = { "lvm", words[0], "--config", settings() };

	for (int i = 1; words[i] && i < WORDS_MAX; i++)
		argv[3 + i] = words[i];
	return execute(argv, said);
}

int lvm_run(const char *const *words, char **output)
{
	struct said said;
	int status = call(words, &said), ret = EXIT_OK;

	if (status == -ENOENT)
		ret = fail(EXIT_ERROR, "shards are kept on logical volumes, but the program 'lvm' was not "
			   "found; install the package lvm2");
	else if (status == -ETIMEDOUT)
		ret = fail(code_of(-status), "'lvm %s' has not ended in %d s, and still runs. Perhaps a disk "
			   "does not answer; 'devices/filter' in /etc/lvm/lvm.conf can hide it", words[0],
			   LIMIT_S);
	else if (status < 0)
		ret = fail(code_of(-status), "cannot run 'lvm': %s", strerror(-status));
	else if (status)
		ret = fail(geteuid() ? EXIT_PERM : EXIT_ERROR, "'lvm %s' has failed%s:\n  %s", words[0],
			   geteuid() ? "; run this as root" : "", text_trim(said.err));
	if (!ret && output) {
		*output = said.out;
		said.out = NULL;
	}
	said_free(&said);
	return ret;
}

bool lvm_try(const char *const *words)
{
	struct said said;
	int status = call(words, &said);

	said_free(&said);
	return status >= 0;
}
