// SPDX-License-Identifier: GPL-2.0
/*
 * This process owns the snapshot, and never touches the target; a worker does that.  It takes the
 * signals, watches the thin pool, and removes the snapshot whatever becomes of the worker.
 */
#include <fcntl.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/signals.h"
#include "../lib/terminal.h"
#include "frozen.h"
#include "job.h"
#include "prune.h"
#include "stamp.h"
#include "worker.h"

#define ATTEMPTS	3

struct job {
	struct source *source;
	struct worker worker;
	struct backup_snapshot snapshot;
};

static int interrupted(enum step step)
{
	/* The worker may have left a progress bar. */
	if (on_terminal(STDERR_FILENO))
		fputs("\r\033[K", stderr);
	return fail(EXIT_ERROR, "interrupted; %s",
		    step == STEP_PRUNE ? "the backup was made, but old ones are left" : "no backup was made");
}

/* STEP_PUBLISH is too late for signals: the file may have its name already. */
static int take_step(struct job *j, enum step step)
{
	int ret;

	worker_begin(&j->worker, step, "");
	while (!worker_poll(&j->worker, &ret))
		if (step != STEP_PUBLISH && signals_are_pending())
			return interrupted(step);
	return ret;
}

/*
 * Return false if the worker had to be stopped, without a word: the standard error may be on the
 * target too.  Then @percent is that of a thin pool that is too full, or 0 after a signal.
 */
static bool copy(struct job *j, int *ret, unsigned int *percent)
{
	/* The worker opens the snapshot for each read.  The last close would empty its cache. */
	int held = open(j->snapshot.lv.path, O_RDONLY | O_CLOEXEC);
	bool ended, overflowed;

	worker_begin(&j->worker, STEP_COPY, j->snapshot.lv.path);
	do {
		ended = worker_poll(&j->worker, ret);
		*percent = ended ? 0 : snapshot_pool_too_full(&j->snapshot);
		overflowed = !ended && j->snapshot.lv.bytes &&
			     !frozen_is_intact(j->snapshot.lv.path);
	} while (!ended && !*percent && !overflowed && !signals_are_pending());
	if (!ended)
		worker_stop(&j->worker);
	close(held);
	if (overflowed)
		*ret = EXIT_ERROR;
	return ended || overflowed;
}

/* A good backup is kept even if its snapshot cannot be removed. */
static int attempt(struct job *j)
{
	const struct backup_options *o = j->worker.options;
	int ret = source_is_snapshot(j->source) ? EXIT_OK : source_check(j->source, o->force);
	unsigned int percent;
	int removed;
	bool ended;

	ret = ret ?: signals_are_pending() ? interrupted(STEP_COPY) : snapshot_make(&j->snapshot);
	if (ret)
		return ret;
	ended = copy(j, &ret, &percent);
	if (ended && ret)
		snapshot_explain(&j->snapshot);
	removed = snapshot_remove(&j->snapshot);
	if (!ended)
		ret = snapshot_refuse_pool(&j->snapshot, percent) ?: interrupted(STEP_COPY);
	ret = ret ?: take_step(j, STEP_PUBLISH);
	return removed ?: ret;
}

static int run(struct job *j)
{
	int ret = snapshot_prepare(&j->snapshot, j->source) ?: attempt(j);

	for (int i = 1; i < ATTEMPTS && ret == EXIT_AGAIN; i++) {
		fputs("The leader has changed, so the backup begins again.\n", stderr);
		ret = attempt(j);
	}
	snapshot_release(&j->snapshot);
	return ret != EXIT_AGAIN ? ret :
	       fail(REFUSED(NO_LEADER), "the leader of %s changes all the time; see 'raftblk status %s'",
		    j->source->name, j->source->name);
}

static int run_with_worker(struct source *source, const struct backup_options *options)
{
	struct job j = {
		.source = source,
		.worker = { .source = source, .options = options },
	};
	int ret;

	if (options->every)
		stamp_duty(source->name, source->uuid, time(NULL));
	signals_defer(NULL);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN);
	ret = worker_start(&j.worker);
	if (ret)
		return ret;
	ret = take_step(&j, STEP_OPEN) ?: run(&j);
	if (!ret && options->keep.text)
		ret = take_step(&j, STEP_PRUNE);
	worker_stop(&j.worker);
	return ret == EXIT_NOT_DUE ? EXIT_OK : ret;
}

int job_run(struct source *source, const struct backup_options *options)
{
	u64 moment = source_is_snapshot(source) ? source->snapshot.time : (u64)time(NULL);

	return options->dry_run ? prune_preview(options, source->uuid, moment) :
	       run_with_worker(source, options);
}
