// SPDX-License-Identifier: GPL-2.0
/* The tool's processes, as coroutines, with their clock and their signals. */
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include "../../userspace/lib/clock.h"
#include "../../userspace/lib/random.h"
#include "../../userspace/lib/signals.h"
#include "../../userspace/pool/admin/admin.h"
#include "world.h"

#define STACK_BYTES	(1 << 20)
#define WORDS		16

struct process *current;

static ucontext_t scheduler;

int __real_main(int argc, char **argv);

/* The root is up at once.  The rest of 'raftblk up' comes before tend, unless it is killed. */
static void start_pool(struct node *n)
{
	struct nl nl;

	n->started = true;
	if (chance(700) && !nl_open(&nl, false))
		pool_up(&nl, POOL);
}

static void run_tool(void)
{
	char line[sizeof(current->line)], *rest = strcpy(line, current->line);
	char *argv[WORDS] = { "raftblk" };
	int argc = 1, code;

	if (is_tend(current) && !current->node->started)
		start_pool(current->node);
	while (rest)
		argv[argc++] = strsep(&rest, " ");
	code = __real_main(argc, argv);
	trace("n%u: '%s' ends with %d", current->node->id, current->line, code);
	current->code = code;
	oracle_exit(current, code);
	process_end(current);
}

void process_start(struct process *p, const char *line, u64 after_ms)
{
	static char stacks[NODES][2][STACK_BYTES];
	static int pids;

	*p = (struct process){ .node = p->node, .pid = ++pids, .at = w.now + after_ms };
	snprintf(p->line, sizeof(p->line), "%s", line);
	if (is_tend(p))
		p->node->storm_at = 0;
	getcontext(&p->context);
	p->context.uc_stack.ss_sp = stacks[p->node->nr][is_tend(p)];
	p->context.uc_stack.ss_size = STACK_BYTES;
	p->context.uc_link = &scheduler;
	makecontext(&p->context, run_tool, 0);
}

void process_end(struct process *p)
{
	root_close(p);
	if (p->node->lock == p)
		p->node->lock = NULL;
	p->announced = false;
	p->pid = 0;
}

static struct process *first_before(u64 end)
{
	struct process *first = NULL;

	for_each_node(n) {
		if (n->tend.pid && n->tend.at < (first ? first->at : end))
			first = &n->tend;
		if (n->command.pid && n->command.at < (first ? first->at : end))
			first = &n->command;
	}
	return first;
}

void processes_run_until(u64 end)
{
	while ((current = first_before(end))) {
		w.now = current->at;
		swapcontext(&scheduler, &current->context);
		if (!current->pid && is_tend(current) && current->node->runs)
			process_start(current, "tend " POOL,
				      rnd(chance(100) ? 200 * SECOND : 5 * SECOND));
	}
	w.now = end;
}

/* ---- within a process ---- */

/* The last error is a global variable of the tool. */
void process_sleep(u64 ms)
{
	const char *verb = fail_verb;
	char error[FAIL_LAST];

	strcpy(error, fail_last);
	current->at = w.now + ms;
	swapcontext(&current->context, &scheduler);
	strcpy(fail_last, error);
	fail_verb = verb;
}

void process_die(void)
{
	trace("n%u: '%s' is killed", current->node->id, current->line);
	process_end(current);
	setcontext(&scheduler);
	__builtin_unreachable();
}

/* A timer ends a process that keeps the root's right for long, so that one never stalls. */
void process_step(void)
{
	bool stalls = !w.calm && w.holder != current && chance(w.stalls);

	process_sleep(1 + rnd(stalls ? 90 * SECOND : w.holder == current ? 60 : 400));
	if (w.calm || !chance(w.kills))
		return;
	if (current->defers && chance(500)) {
		count.interrupted++;
		current->interrupted = true;
		return;
	}
	if (chance(200))
		node_power_off(current->node, w.now + rnd(20 * SECOND));
	process_die();
}

/* A sleep may last longer than was asked.  Fewer polls make a seed cheaper. */
REPLACE(int, usleep, useconds_t us)
{
	process_sleep(us / 1000 + rnd(min(us / 50, 3000U)));
	return 0;
}

REPLACE(u64, now_ms, void)
{
	return w.now;
}

/* The time of day is wrong. */
REPLACE(int, clock_gettime, clockid_t clock, struct timespec *time)
{
	*time = (struct timespec){ .tv_sec = rnd(1000) };
	return 0;
}

REPLACE(void, get_random_bytes, void *buf, size_t bytes)
{
	rng_key(buf, bytes);
}

REPLACE(pid_t, getpid, void)
{
	return current->pid;
}

REPLACE(void, signals_defer, sigset_t *before)
{
	current->defers++;
}

REPLACE(bool, signals_are_pending, void)
{
	return current->interrupted;
}

/* The tool calls this only to undo signals_defer(). */
REPLACE(int, sigprocmask, int how, const sigset_t *mask, sigset_t *before)
{
	if (!--current->defers && current->interrupted)
		process_die();
	return 0;
}
