// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/signals.h"
#include "../lib/text.h"
#include "run.h"
#include "sync.h"

#define TAIL_BYTES	(FAIL_LAST - 80)

#define TELL_MS		15000
#define GRACE_MS	5000	/* after an interrupt */
#define LOOK_MS		100	/* for an interrupt */

/* Close the file, and return its content. */
static char *take_text(int fd)
{
	off_t size = max(lseek(fd, 0, SEEK_END), (off_t)0);
	char *text = zalloc(size + 1);

	if (pread(fd, text, size, 0) < 0)
		text[0] = 0;
	close(fd);
	return text;
}

static bool no_archive;

void lvm_keep_no_archive(void)
{
	no_archive = true;
}

/* It gets a process group of its own, so that Ctrl-C does not stop it halfway. */
static int start(const char *const *argv, const char *const *env, int report, int err, pid_t *pid)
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
	posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
	posix_spawn_file_actions_adddup2(&files, err, STDERR_FILENO);
	posix_spawn_file_actions_adddup2(&files, report, REPORT_FD);
	error = spawn_synchronous(pid, argv, env, &files, &attr);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&attr);
	return error;
}

/*
 * A command that takes too long gets SIGTERM, which LVM puts off while it changes something.
 * SIGKILL could leave a device suspended.  Nobody waits for its end: a disk may hold it for ever.
 */
static int await(const struct lvm_command *c, pid_t pid, const sigset_t *before)
{
	static const struct timespec look = { .tv_nsec = LOOK_MS * 1000000L };
	u64 begin = now_ms(), limit = c->limit_ms ?: LVM_LIMIT_MS;
	bool told = false, interrupted = false;
	sigset_t child;
	int status;

	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child, NULL);
	for (u64 spent = 0;; spent = now_ms() - begin) {
		pid_t ended = waitpid(pid, &status, WNOHANG);

		if (ended)
			return ended < 0 ? -errno : status;
		if (spent >= limit)
			break;
		if (!interrupted && signals_would_end(before)) {
			interrupted = true;
			limit = spent + GRACE_MS;
		}
		if (!told && spent >= TELL_MS) {
			told = true;
			fprintf(stderr, "waiting for 'lvm %s'\n", c->words[0]);
		}
		sigtimedwait(&child, NULL, &look);
	}
	kill(pid, SIGTERM);
	return interrupted ? -EINTR : -ETIMEDOUT;
}

static void execute(struct lvm_command *c, const char *const *argv, const char *const *env)
{
	int report = memfd_create("lvm", MFD_CLOEXEC), err = memfd_create("lvm", MFD_CLOEXEC);
	sigset_t before;
	pid_t pid;

	signals_defer(&before);
	c->status = start(argv, env, report, err, &pid) ?: await(c, pid, &before);
	sigprocmask(SIG_SETMASK, &before, NULL);
	free(c->report);
	free(c->errors);
	c->report = take_text(report);
	c->errors = take_text(err);
}

/* Without report_command_log=0, LVM 2.03.26 and later put their errors into a JSON report. */
#define SETTINGS \
	"log { report_command_log=0 verbose=0 command_names=0 prefix=\"  \" } " \
	"report { mark_hidden_devices=1 list_item_separator=\",\" } devices { hints=\"none\" %s } %s"

/* With scan_lvs=1, LVM 2.03.16 cannot remove a thin volume if it has to activate the thin pool. */
static const char *scan_setting(const struct disks *disks)
{
	return !disks->vg ? "" : disks_have_lv(disks) ? "scan_lvs=1" : "scan_lvs=0";
}

void lvm_run(struct lvm_command *c, const struct disks *disks)
{
	char config[300], report_fd[32], *limit = disks_format(disks);
	const char **argv;
	u32 nr_words = 0, nr_lvs = 0, nr = 0;

	while (c->words[nr_words])
		nr_words++;
	while (c->lvs && c->lvs[nr_lvs])
		nr_lvs++;
	argv = zalloc((nr_words + nr_lvs + 4) * sizeof(*argv));
	snprintf(config, sizeof(config), "--config=" SETTINGS, scan_setting(disks),
		 no_archive ? "backup { archive=0 }" : "");
	snprintf(report_fd, sizeof(report_fd), "LVM_REPORT_FD=%d", REPORT_FD);
	argv[nr++] = "lvm";
	argv[nr++] = c->words[0];
	argv[nr++] = config;
	if (!disks->filtered)
		argv[nr++] = limit;
	for (u32 i = 1; i < nr_words; i++)
		argv[nr++] = c->words[i];
	for (u32 i = 0; i < nr_lvs; i++)
		argv[nr++] = c->lvs[i]->path;
	execute(c, argv, WORDS(report_fd, c->makes_snapshot ? "RAFTBLK_REPLAY=0" : "RAFTBLK_REPLAY=1",
			       disks->filtered ? limit : NULL));
	free(argv);
	free(limit);
}

/* Tend passes on one short line.  LVM gives its reason last, after any number of warnings. */
static int tell_refusal(const char *command, char *errors)
{
	int ret = fail(geteuid() ? EXIT_PERM : EXIT_ERROR, "'lvm %s' has failed%s:\n  %s", command,
		       geteuid() ? "; run this as root" : "", errors);
	char *word, *tail = errors + strlen(errors) - min_t(size_t, strlen(errors), TAIL_BYTES);

	strcpy(strchr(fail_last, '\n'), tail > errors ? " ..." : "");
	while ((word = strtok_r(NULL, " \n", &tail)))
		text_add(fail_last, FAIL_LAST, " %s", word);
	return ret;
}

static int tell_failure(const struct lvm_command *c)
{
	switch (c->status) {
	case -ETIMEDOUT:
		return fail(REFUSED(TIMED_OUT), "'lvm %s' did not end in time. A disk may hang, or another "
			    "command of LVM; see 'dmesg' and 'ps -C lvm'", c->words[0]);
	case -ENOENT:
		return fail(EXIT_ERROR, "shards and pools are kept on logical volumes, but the program 'lvm' was not "
			    "found; install the package lvm2");
	case -EBADMSG:
		return fail(EXIT_ERROR, "what 'lvm %s' has printed cannot be understood; check the section "
			    "'report' of /etc/lvm/lvm.conf", c->words[0]);
	default:
		return c->status > 0 ? tell_refusal(c->words[0], text_trim(c->errors)) :
		       fail(code_of(-c->status), "cannot run 'lvm': %s", strerror(-c->status));
	}
}

int lvm_finish(struct lvm_command *c, bool quiet)
{
	int ret = !c->status ? EXIT_OK : quiet ? EXIT_ERROR : tell_failure(c);

	free(c->report);
	free(c->errors);
	return ret;
}
