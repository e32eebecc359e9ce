// SPDX-License-Identifier: GPL-2.0
/*
 * A child copies the data, because its target may block for ever.  The parent owns the snapshot.
 * It takes the signals, watches the thin pool, and cleans up however the child ends.
 */
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/terminal.h"
#include "../shard/lvm_run.h"
#include "job.h"
#include "snapshot.h"

#define ATTEMPTS	3
#define EXIT_AGAIN	100	/* of the child: nothing was written, and a new snapshot may do */

struct job {
	struct source *source;
	const struct chain *chain;
	struct backup_snapshot snapshot;
};

/* ---- the child ---- */

static int judge(const struct job *j, const struct frozen *f)
{
	enum ruling ruling;
	char uuid[37];
	int ret;

	if (strcmp(format_uuid(f->find.super.uuid, uuid), j->source->uuid))
		return source_refuse(j->source, "has a disk with the superblock of another volume");
	if (frozen_flaw(f))
		return source_refuse(j->source, frozen_flaw(f));
	ret = source_judge(j->source, frozen_end(f), &ruling);
	if (ret || ruling == RULING_COUNTS)
		return ret;
	return ruling == RULING_NEW_TERM ? EXIT_AGAIN :
	       source_refuse(j->source, "has a disk that does not return the end of its log");
}

static int write_out(const struct job *j, struct frozen *f)
{
	struct sink out = { .fd = STDOUT_FILENO, .name = "the standard output" };

	return j->chain ? chain_write(j->chain, f, j->source->name) :
	       image_write(f, j->source->name, &(struct base){ 0 }, &out);
}

static int child_run(const struct job *j, pid_t parent)
{
	static struct frozen f;
	int ret;

	if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent)
		return EXIT_ERROR;
	ret = frozen_open(&f, j->snapshot.path) ?: judge(j, &f) ?: write_out(j, &f);
	frozen_close(&f);
	return ret;
}

/* ---- the parent ---- */

static int interrupted(void)
{
	/* The child may have left a progress bar. */
	if (on_terminal(STDERR_FILENO))
		fputs("\r\033[K", stderr);
	return fail(EXIT_ERROR, "interrupted; no backup was made");
}

static int supervise(const struct job *j, pid_t child)
{
	static const struct timespec look = { .tv_nsec = 200 * 1000000L };
	int status, ret = EXIT_OK;
	sigset_t ended;

	sigemptyset(&ended);
	sigaddset(&ended, SIGCHLD);
	sigprocmask(SIG_BLOCK, &ended, NULL);
	while (!waitpid(child, &status, ret ? 0 : WNOHANG)) {
		sigtimedwait(&ended, NULL, &look);
		ret = signals_are_pending() ? interrupted() : snapshot_check_pool(&j->snapshot);
		if (ret)
			kill(child, SIGKILL);
	}
	if (ret || WIFEXITED(status))
		return ret ?: WEXITSTATUS(status);
	return fail(EXIT_ERROR, "the process that copies has ended: %s", strsignal(WTERMSIG(status)));
}

static int copy_in_child(const struct job *j)
{
	pid_t parent = getpid(), child = fork();

	if (!child)
		_exit(child_run(j, parent));
	return child < 0 ? fail(EXIT_ERROR, "no process can be started: %m") : supervise(j, child);
}

/* A good backup is kept even if its snapshot cannot be removed. */
static int attempt(struct job *j)
{
	int ret = source_check(j->source), removed;

	ret = ret ?: signals_are_pending() ? interrupted() : snapshot_make(&j->snapshot);
	if (ret)
		return ret;
	ret = copy_in_child(j);
	if (ret)
		snapshot_explain(&j->snapshot);
	removed = snapshot_remove(&j->snapshot);
	if (!ret && j->chain)
		ret = chain_publish(j->chain);
	return removed ?: ret;
}

int job_run(struct source *source, const struct chain *chain)
{
	struct job j = { .source = source, .chain = chain };
	int ret = snapshot_prepare(&j.snapshot, source);

	signals_defer(NULL);
	signal(SIGCHLD, SIG_DFL);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN);
	ret = ret ?: attempt(&j);
	for (int i = 1; i < ATTEMPTS && ret == EXIT_AGAIN; i++) {
		fputs("The leader has changed, so the backup begins again.\n", stderr);
		ret = attempt(&j);
	}
	close(j.snapshot.lock);
	return ret != EXIT_AGAIN ? ret :
	       fail(EXIT_ERROR, "the leader of %s changes all the time; see 'raftblk status %s'",
		    source->name, source->name);
}
