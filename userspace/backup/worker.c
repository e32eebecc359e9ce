// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "lineage.h"
#include "patrol.h"
#include "prune.h"
#include "stamp.h"
#include "worker.h"

#define POLL_MS		200
#define STOP_MS		2000
#define STOP_SIGNAL	SIGUSR1		/* the usual ones are for the parent to judge */

struct request {
	enum step step;
	struct standing before;
	char snapshot[LVM_PATH];
};

/* ---- the child ---- */

static struct chain chain;

static int open_chain(const struct worker *w)
{
	const struct backup_options *o = w->options;
	int ret = chain_open(&chain, o, w->source->name, NOTE_FOLDER);

	if (!ret && o->before)
		lineage_note(o->dir, w->source->uuid, o->before);
	if (!ret && o->every)
		ret = patrol_run(&chain, w->source->name, time(NULL));
	if (ret || chain_is_due(&chain, w->source->uuid, o->every, time(NULL)))
		return ret;
	printf("%s: no backup is due; the last one is of %s\n", o->dir,
	       TIME_TEXT(chain.newest.time * 1000000000));
	return EXIT_NOT_DUE;
}

/* The pool knows that the snapshot's last entry is committed, so no member has to be asked. */
static int judge_snapshot(const struct source *s, const struct frozen *f)
{
	if (!strcmp(UUID_TEXT(f->find.super.uuid), s->uuid) &&
	    find_ends_at(&f->find, s->snapshot.end))
		return EXIT_OK;
	return fail(REFUSED(DAMAGED), "%s@%s is damaged on this machine; 'raftblk snapshot list %s' shows "
		    "which others have it", s->name, s->snapshot.name, s->name);
}

static int judge(struct source *source, const struct frozen *f, bool force)
{
	enum ruling ruling;
	int ret;

	if (source_is_snapshot(source))
		return judge_snapshot(source, f);
	if (strcmp(UUID_TEXT(f->find.super.uuid), source->uuid))
		return source_refuse(source, "has a disk with the superblock of another volume");
	if (frozen_flaw(f, force))
		return source_refuse(source, frozen_flaw(f, force));
	ret = source_judge(source, frozen_end(f), &ruling);
	if (ret || ruling == RULING_COUNTS)
		return ret;
	return ruling == RULING_NEW_TERM ? EXIT_AGAIN :
	       source_refuse(source, "has a disk that does not return the end of its log");
}

static int write_out(const struct worker *w, struct frozen *f)
{
	struct sink out = { .fd = STDOUT_FILENO, .name = "the standard output" };
	const struct source *s = w->source;
	const struct image_request req = {
		.name = s->name,
		.snapshot = s->snapshot.name,
		.time = source_is_snapshot(s) ? s->snapshot.time : (u64)time(NULL),
		.generation = s->after.generation,
		.force = w->options->force,
	};

	return w->options->dir ? chain_write(&chain, f, &req) :
	       image_write(f, &req, &chain.base, &out, &chain.earns_note);
}

static int copy(const struct worker *w, const char *snapshot)
{
	static struct frozen f;
	int ret = frozen_open(&f, snapshot) ?: judge(w->source, &f, w->options->force) ?:
		  write_out(w, &f);

	frozen_close(&f);
	return ret;
}

static int publish(u64 generation)
{
	int ret = chain_publish(&chain, generation);

	if (!ret)
		stamp_backup(&chain.newest);
	return ret;
}

static int take_step(const struct worker *w, const struct request *r)
{
	w->source->before = r->before;
	if (r->step == STEP_COPY)
		return copy(w, r->snapshot);
	if (!w->options->dir)
		return EXIT_OK;
	if (r->step == STEP_OPEN)
		return open_chain(w);
	if (r->step == STEP_PUBLISH)
		return publish(r->before.generation);
	return prune_chains(w->options, chain.file);
}

static void on_stop(int signal __attribute__((unused)))
{
	chain_discard(&chain);
	_exit(EXIT_ERROR);
}

static void serve(const struct worker *w, int socket)
{
	enum step last = w->options->keep.text ? STEP_PRUNE : STEP_PUBLISH;
	struct request r;
	sigset_t stop;

	/* The maps of a large volume are mostly untouched, and huge pages would fill them in. */
	prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
	chain = (struct chain){ .dir = -1, .lock = -1 };
	sigemptyset(&stop);
	sigaddset(&stop, STOP_SIGNAL);
	signal(STOP_SIGNAL, on_stop);
	sigprocmask(SIG_UNBLOCK, &stop, NULL);
	while (recv(socket, &r, sizeof(r), 0) == sizeof(r)) {
		int ret = take_step(w, &r);

		fflush(stdout);
		/* The next command may come at once, and needs the lock. */
		if (r.step == last || (ret && ret != EXIT_AGAIN))
			chain_close(&chain);
		send(socket, &ret, sizeof(ret), MSG_NOSIGNAL);
	}
}

/* ---- the parent ---- */

/* A network filesystem may block each close, and each start of LVM closes what it inherits. */
static void give_up_stdout(void)
{
	int null = open("/dev/null", O_WRONLY | O_CLOEXEC);

	if (null > STDOUT_FILENO) {
		dup2(null, STDOUT_FILENO);
		close(null);
	}
}

int worker_start(struct worker *w)
{
	pid_t parent = getpid();
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return fail(EXIT_ERROR, "no socket can be made: %m");
	w->pid = fork();
	if (w->pid < 0)
		return fail(EXIT_ERROR, "no process can be started: %m");
	close(pair[!w->pid]);
	w->socket = pair[!!w->pid];
	if (w->pid) {
		if (!w->options->parent)
			give_up_stdout();
		return EXIT_OK;
	}
	if (!prctl(PR_SET_PDEATHSIG, SIGKILL) && getppid() == parent)
		serve(w, w->socket);
	_exit(EXIT_OK);
}

void worker_begin(const struct worker *w, enum step step, const char *snapshot)
{
	struct request r = { .step = step, .before = w->source->before };

	snprintf(r.snapshot, sizeof(r.snapshot), "%s", snapshot);
	send(w->socket, &r, sizeof(r), MSG_NOSIGNAL);
}

bool worker_poll(struct worker *w, int *ret)
{
	struct pollfd p = { .fd = w->socket, .events = POLLIN };
	int status = 0;

	if (poll(&p, 1, POLL_MS) <= 0)
		return false;
	if (recv(w->socket, ret, sizeof(*ret), 0) == sizeof(*ret))
		return true;
	/* It is dying, but may still have files on the target to close. */
	if (!waitpid(w->pid, &status, WNOHANG)) {
		usleep(POLL_MS * 1000);
		return false;
	}
	w->pid = 0;
	*ret = fail(EXIT_ERROR, "the process that copies has ended: %s",
		    WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : "no reason is known");
	return true;
}

void worker_stop(struct worker *w)
{
	u64 until = now_ms() + STOP_MS;

	if (w->pid)
		kill(w->pid, STOP_SIGNAL);
	while (w->pid && !waitpid(w->pid, NULL, WNOHANG)) {
		if (now_ms() >= until) {
			kill(w->pid, SIGKILL);
			break;
		}
		usleep(10000);
	}
	w->pid = 0;
	close(w->socket);
	w->socket = -1;
}
