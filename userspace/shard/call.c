// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../cluster/lock.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/signals.h"
#include "../module/observe.h"
#include "call.h"

#define LOOK_MS		200
#define CONFIRM_MS	1000
#define NOTICE_MS	3000	/* until a tend has seen a call, or a command an answer */
#define PATIENCE_MS	15000	/* for an election, or for a tend that is started again */
#define NAME		(RAFTBLK_LOCK_NAME_LEN + 1)

/* All releases must name the locks alike. */
static const char *const call_prefix[CALL_KINDS] = {
	[CALL_BALANCE] = "raftblk/balance/",
	[CALL_RESIZE] = "raftblk/resize/",
};

static char *answer_name(const struct call *call, u32 machine, enum answer answer, char *name)
{
	static const char *const word[ANSWER_KINDS] = { "none", "works", "done", "failed" };

	snprintf(name, NAME, "raftblk/%s/%u/%u", word[answer], machine, (u32)(call->token % 1000000));
	return name;
}

/* Is @lock a call?  Then describe it in @call. */
static bool parse_call(const struct nl_lock *lock, struct call *call)
{
	for (enum call_kind kind = 0; kind < CALL_KINDS; kind++) {
		size_t len = strlen(call_prefix[kind]);
		const char *digits = lock->name + len;

		if (strncmp(lock->name, call_prefix[kind], len) || !digits[0] ||
		    digits[strspn(digits, "0123456789")])
			continue;
		call->kind = kind;
		call->number = strtoull(digits, NULL, 10);
		call->token = lock->token;
		return true;
	}
	return false;
}

/* ---- holding a lock beside the work ---- */

/**
 * struct keeper - a child that holds a lock until it is told to end, or its parent dies
 * @goes_on: NULL, or whether the lock is still needed
 * @data: for @goes_on
 * @err: the leader's last answer
 */
struct keeper {
	const char *volume;
	char name[NAME];
	bool (*goes_on)(struct keeper *k, struct nl_volume *vol);
	void *data;
	struct holder holder;
	int err;
};

static bool is_needed(struct keeper *k, struct nl *nl)
{
	struct nl_volume *vol __put = NULL;

	return !nl_get(nl, k->volume, &vol) && (!k->goes_on || k->goes_on(k, vol));
}

/* A take is also a confirmation, and gets the lock back if it was lost. */
static void keep(struct keeper *k)
{
	static const struct timespec look = { .tv_nsec = LOOK_MS * 1000000L };
	u64 next = 0;
	sigset_t ends;
	struct nl nl;

	sigemptyset(&ends);
	sigaddset(&ends, SIGTERM);
	if (nl_open(&nl, true) || holder_init(&k->holder, &nl, VOLUME_GROUP(k->volume), k->name, 0))
		return;
	for (k->err = -EAGAIN; is_needed(k, &nl);) {
		if (now_ms() >= next) {
			k->err = holder_ask(&k->holder, RAFTBLK_LOCK_TAKE);
			next = k->err == -EAGAIN ? 0 : now_ms() + CONFIRM_MS;
		}
		if (sigtimedwait(&ends, NULL, &look) > 0)
			break;
	}
	/* If this fails, the leader frees the lock a little later. */
	for (u64 until = now_ms() + NOTICE_MS; k->holder.lock.token || k->err == -EAGAIN;
	     usleep(LOOK_MS * 1000))
		if (holder_ask(&k->holder, RAFTBLK_LOCK_RELEASE) != -EAGAIN || now_ms() >= until)
			break;
}

/* The child outlives Ctrl-C, so that it can release the lock.  Return its id, or 0. */
static pid_t keeper_start(struct keeper *k)
{
	pid_t parent = getpid(), pid;
	sigset_t before;

	signals_defer(&before);
	pid = fork();
	if (!pid) {
		if (!prctl(PR_SET_PDEATHSIG, SIGTERM) && getppid() == parent)
			keep(k);
		_exit(0);
	}
	sigprocmask(SIG_SETMASK, &before, NULL);
	return max(pid, 0);
}

static void keeper_stop(pid_t pid)
{
	if (pid && !kill(pid, SIGTERM))
		waitpid(pid, NULL, 0);
}

/* ---- the command ---- */

/**
 * struct heard - what the keeper of a call has seen
 * @stirred: when the call appeared, or a machine was last at work
 * @lag: how long the call took to appear.  On busy machines, an answer is as slow.
 * @machine, @answer: the @nr machines that have answered
 */
struct heard {
	struct call call;
	u64 stirred;
	u64 lag;
	u32 nr;
	u32 machine[RAFTBLK_MAX_MEMBERS];
	enum answer answer[RAFTBLK_MAX_MEMBERS];
};

static u32 place_of(const struct heard *h, u32 machine)
{
	u32 i = 0;

	while (i < h->nr && h->machine[i] != machine)
		i++;
	return i;
}

/* Return the last answer of @machine.  It may have to finish an earlier call first. */
static enum answer hear(struct heard *h, struct nl_volume *vol, u32 machine)
{
	u32 i = place_of(h, machine);
	char name[NAME];

	if (i == RAFTBLK_MAX_MEMBERS)
		return ANSWER_NONE;
	answer_name(&h->call, machine, ANSWER_WORKS, name);
	list_for_each(lock, vol->locks) {
		if (strncmp(lock->name, name, strrchr(name, '/') + 1 - name))
			continue;
		h->answer[i] = ANSWER_WORKS;
		/* Without a majority, this machine would not hear that the work has ended. */
		if (vol->quorum && own_is(vol, RUNNING))
			h->stirred = now_ms();
	}
	for (enum answer answer = ANSWER_DONE; answer < ANSWER_KINDS; answer++)
		if (list_find_text(vol->locks, name, answer_name(&h->call, machine, answer, name)))
			h->answer[i] = answer;
	h->machine[i] = machine;
	h->nr += i == h->nr && h->answer[i];
	return h->answer[i];
}

/* The answers to an earlier call say nothing about this one. */
static void follow(struct heard *h, u64 token)
{
	h->lag = h->call.token ? h->lag : now_ms() - h->stirred;
	h->stirred = now_ms();
	h->call.token = token;
	h->nr = 0;
	memset(h->answer, 0, sizeof(h->answer));
}

/*
 * Follow the call, or for a start the same one of another machine.  An older one of this machine
 * may be that of the last round, which no tend answers again.  Return false if a call with a
 * different number was first: each would undo the moves of the other.
 */
static bool find_call(struct heard *h, struct nl_volume *vol, u64 own)
{
	struct call held;

	list_for_each(lock, vol->locks) {
		if (!parse_call(lock, &held) || held.kind != h->call.kind ||
		    held.token == h->call.token)
			continue;
		if (held.number == h->call.number) {
			if (held.token == own || (!h->call.token && lock->node_id != vol->node_id))
				follow(h, held.token);
		} else if (!h->call.token || held.token < h->call.token) {
			fail(0, "%s: the other machines are not asked to do their part, because another "
			     "command has asked them for something else", vol->name);
			return false;
		}
	}
	return true;
}

static bool awaits_answers(struct keeper *k, struct nl_volume *vol)
{
	struct heard *h = k->data;
	bool patient, awaits = false;

	if (!find_call(h, vol, k->holder.lock.token))
		return false;
	patient = !h->call.token && (!k->err || k->err == -EAGAIN || k->err == -EBUSY);
	list_for_each(m, vol->members) {
		enum answer answer = m->id == vol->node_id ? ANSWER_DONE : hear(h, vol, m->id);

		awaits |= answer == ANSWER_WORKS || (answer == ANSWER_NONE && !m->has.away);
		patient |= answer == ANSWER_WORKS;
	}
	if (now_ms() - h->stirred <
	    (patient ? PATIENCE_MS : min_t(u64, NOTICE_MS + 4 * h->lag, PATIENCE_MS)))
		return awaits;
	if (!h->call.token && k->err)
		fail(0, "%s: cannot ask the other machines to do their part: %s", vol->name,
		     k->holder.why);
	return false;
}

void round_begin(struct round *r, const struct call *call)
{
	struct heard *h = mmap(NULL, sizeof(*h), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
			       -1, 0);
	struct keeper k = { .volume = call->volume, .goes_on = awaits_answers, .data = h };

	*r = (struct round){ 0 };
	if (h == MAP_FAILED)
		return;
	*h = (struct heard){ .call = *call, .stirred = now_ms() };
	snprintf(k.name, NAME, "%s%llu", call_prefix[call->kind], (unsigned long long)call->number);
	r->heard = h;
	r->keeper = keeper_start(&k);
}

bool round_goes_on(struct round *r)
{
	if (r->keeper && waitpid(r->keeper, NULL, WNOHANG))
		r->keeper = 0;
	if (r->keeper)
		usleep(2 * LOOK_MS * 1000);
	return r->keeper;
}

enum answer round_answer(const struct round *r, u32 machine)
{
	u32 i = r->heard ? place_of(r->heard, machine) : 0;

	return r->heard && i < r->heard->nr ? r->heard->answer[i] : ANSWER_NONE;
}

bool round_was_heard(const struct round *r)
{
	return r->heard && r->heard->nr;
}

void round_end(struct round *r)
{
	keeper_stop(r->keeper);
	if (r->heard)
		munmap(r->heard, sizeof(*r->heard));
	*r = (struct round){ 0 };
}

/* ---- tend ---- */

bool call_next(struct nl_volume *vol, struct call *call)
{
	struct call held = *call;
	u64 last = call->token;

	list_for_each(lock, vol->locks)
		if (lock->node_id != vol->node_id && lock->token > last &&
		    parse_call(lock, &held) && (call->token == last || held.token < call->token))
			*call = held;
	return call->token != last;
}

bool call_is_open(struct nl *nl, const struct call *call)
{
	struct nl_volume *vol __put = NULL;

	return !nl_get(nl, call->volume, &vol) && list_find(vol->locks, token, call->token);
}

/*
 * Begin to show an answer, and wait until this machine sees it too.  Return false if the call has
 * ended by then.  So a machine that is behind does not follow a call that ended long ago.
 */
static bool show(struct nl *nl, const struct call *call, enum answer answer, pid_t *keeper)
{
	struct keeper k = { .volume = call->volume };

	for (*keeper = 0;; usleep(LOOK_MS * 1000)) {
		struct nl_volume *vol __put = NULL;

		if (nl_get(nl, call->volume, &vol) || !own_is(vol, RUNNING) ||
		    !list_find(vol->locks, token, call->token))
			return false;
		answer_name(call, vol->node_id, answer, k.name);
		if (!*keeper)
			*keeper = keeper_start(&k);
		else if (list_find_text(vol->locks, name, k.name))
			return true;
	}
}

/* The result is shown only for a while, because the volume has few locks. */
void call_answer(struct nl *nl, const struct call *call,
		 int (*work)(struct nl *nl, const struct call *call))
{
	pid_t keeper;
	int ret = show(nl, call, ANSWER_WORKS, &keeper) ? work(nl, call) : EXIT_ERROR;

	keeper_stop(keeper);
	if (show(nl, call, ret ? ANSWER_FAILED : ANSWER_DONE, &keeper))
		for (u64 until = now_ms() + NOTICE_MS; now_ms() < until && call_is_open(nl, call);)
			usleep(LOOK_MS * 1000);
	keeper_stop(keeper);
}
