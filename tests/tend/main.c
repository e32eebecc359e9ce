// SPDX-License-Identifier: GPL-2.0
/* Runs the seeds, up to the first that fails. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "world.h"

#define ENOUGH_SEEDS	2000	/* for each counter to move */

struct world w;
struct counters count;
bool tracing;

static unsigned long long seed;
static jmp_buf failure;

void trace_line(const char *format, ...)
{
	va_list args;

	printf("%9.3f ", w.now / 1000.0);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
}

void fail(const char *format, ...)
{
	va_list args;

	printf("# seed %llu: ", seed);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	printf("\nnot ok - make -C tests/tend run SEED=%llu\n", seed);
	longjmp(failure, 1);
}

static struct process *first_before(u64 end)
{
	struct process *first = NULL;

	for_each_node(n) {
		if (n->tend.step && n->tend.at < (first ? first->at : end))
			first = &n->tend;
		if (n->command.step && n->command.at < (first ? first->at : end))
			first = &n->command;
	}
	return first;
}

static void run_second(void)
{
	u64 end = w.now + SECOND;
	struct process *p;

	while ((p = first_before(end))) {
		w.now = p->at;
		if (!w.calm && chance(w.kills))
			process_kill(p);
		else
			p->step(p);
	}
	w.now = end;
	if (!w.calm) {
		faults_step();
		users_step();
	}
	for_each_volume(v)
		group_step(v);
}

void run_for(u64 ms)
{
	for (u64 end = w.now + ms; w.now < end;)
		run_second();
}

static bool seed_passes(void)
{
	if (setjmp(failure))
		return false;
	rng_seed(seed);
	memset(&w, 0, sizeof(w));
	w.now = SECOND;
	w.takes_snapshots = seed % 2 == 0;
	faults_init();
	store_init();
	nodes_init();
	run_for(rnd_range(200, 900) * SECOND);
	final();
	return true;
}

/* Return false if something has never happened. */
static bool show_counters(void)
{
	bool all = true;

#define SHOW(name) \
	all &= !!count.name, printf("# %-20s %llu\n", #name, (unsigned long long)count.name);
	COUNTERS(SHOW)
	return all;
}

static bool parse(int argc, char **argv, unsigned long long *first, unsigned long long *last)
{
	tracing = argc > 1 && !strcmp(argv[1], "--trace");
	argv += tracing;
	if (argc - tracing != 3)
		return false;
	if (!strcmp(argv[1], "--seeds") && sscanf(argv[2], "%llu..%llu", first, last) == 2)
		return *first <= *last;
	*last = strtoull(argv[2], NULL, 10);
	*first = strcmp(argv[1], "--seed") ? 1 : *last;
	return *last && (!strcmp(argv[1], "--seed") || !strcmp(argv[1], "--seeds"));
}

int main(int argc, char **argv)
{
	unsigned long long first, last;
	u32 passed = 0, failed = 0;

	if (!parse(argc, argv, &first, &last)) {
		fprintf(stderr, "usage: %s [--trace] --seed N | --seeds [FIRST..]LAST\n", argv[0]);
		return 2;
	}
	for (seed = first; seed <= last && !failed; seed++) {
		if (seed_passes())
			passed++;
		else
			failed++;
	}
	if (passed >= ENOUGH_SEEDS && !show_counters()) {
		puts("not ok - a counter has stayed at 0");
		failed++;
	}
	if (!failed)
		printf("ok - seeds %llu to %llu\n", first, last);
	printf("%u passed, %u failed\n", passed, failed);
	return !!failed;
}
