// SPDX-License-Identifier: GPL-2.0
/* One run for each seed, and the options. */
#include <setjmp.h>
#include <stdarg.h>

#include "sim.h"

struct sim sim;
static jmp_buf failed;

void say(const char *format, ...)
{
	va_list args;

	printf("%10.3f ", sim.now / 1e6);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
}

void fail(const char *format, ...)
{
	va_list args;

	printf("# seed %llu: at %.3f ms: ", (unsigned long long)sim.seed, sim.now / 1e6);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
	longjmp(failed, 1);
}

void sim_begin(u64 seed)
{
	machines_free();
	events_reset();
	net_reset();
	users_reset();
	oracle_reset();
	rng_seed(seed);
	sim = (struct sim){
		.seed = seed, .now = SEC, .trace = sim.trace, .count = sim.count,
		.params = RAFTBLK_REPLICA_PARAMS_DEFAULT,
	};
	sim.params.raft.align_sectors = 1;
}

static void choose(bool ambushed)
{
	sim.members = chance(600) ? 4 : 3;
	sim.shards = chance(200) ? 0 : rnd_range(2, 3);
	sim.copies = !sim.shards ? 0 : chance(800) ? 3 : rnd_range(1, 2);
	sim.clients = rnd_range(!sim.shards, 2);
	if (ambushed) {
		sim.members = MEMBERS;
		sim.shards = 2;
		sim.copies = 3;
		sim.clients = 2;
	}
	sim.lax = chance(500);
	sim.params.raft.heartbeat_ns = ELECTION / (chance(800) ? 6 : 10);
	sim.params.raft.quorum_reads = chance(150);
	sim.params.io_timeout_ns = chance(200) ? rnd_range(3, 12) * ELECTION : 0;
	trace("%u members, %u clients, %u shards with %u copies", sim.members, sim.clients,
	      sim.shards, sim.copies);
}

static void use_once(struct machine *m)
{
	user_insist(m);
	user_touch_all(m, RAFTBLK_REQ_READ);
	user_touch_all(m, RAFTBLK_OP_WRITE);
	user_close(m);
}

static bool run(u64 seed)
{
	const bool ambushed = !(seed % 4);

	if (setjmp(failed))
		return false;
	sim_begin(seed);
	choose(ambushed);
	tool_create();
	if (ambushed)
		ambush();
	sim.heal_at = sim.now + (ambushed ? 5 : rnd_range(15, 40)) * ELECTION;
	users_start();
	faults_start();
	for (pass(rnd(6 * ELECTION)); sim.now < sim.heal_at; pass(rnd(6 * ELECTION)))
		if (sim.now >= sim.rest_until)
			tool_act();
	net_look();
	pass(ELECTION);
	tool_unfence_all();
	for_each_machine(m)
		user_close(m);
	for_each_machine(m)
		if (m->id && !sim.leaving[m->nr])
			use_once(m);
	return true;
}

#define COUNTER_SHOW(name)	show(#name, sim.count.name);

static void show(const char *name, unsigned long long count)
{
	static u32 shown;

	printf("%s %s %llu", shown % 6 ? " " : shown ? "\n#" : "#", name, count);
	shown++;
}

/* Stop after @most seeds have failed. */
static bool run_all(u64 first, u64 last, u32 most)
{
	u32 bad = 0;

	for (u64 seed = first; seed <= last && bad < most; seed++)
		bad += !run(seed);
	COUNTERS(COUNTER_SHOW)
	printf("\n1..1\n%s 1 - shards and clients, seeds %llu to %llu\n", bad ? "not ok" : "ok",
	       (unsigned long long)first, (unsigned long long)sim.seed);
	if (bad)
		printf("# replay: make -C tests/sim shards SEED=n\n");
	return !bad;
}

int main(int argc, char **argv)
{
	const char *verb = argc > 1 ? argv[1] : "";
	const char *dots = argc == 3 ? strstr(argv[2], "..") : NULL;
	u64 nr = argc == 3 ? strtoull(dots ? dots + 2 : argv[2], NULL, 10) : 0;
	u64 first = dots ? strtoull(argv[2], NULL, 10) : 1;

	setvbuf(stdout, NULL, _IOLBF, 0);
	if (setjmp(failed))
		return 1;
	sim.trace = !strcmp(verb, "--trace");
	if (argc == 2 && !strcmp(verb, "--measure"))
		return !measure();
	if (nr && sim.trace)
		return !run_all(nr, nr, 1);
	if (nr && !strcmp(verb, "--seeds"))
		return !run_all(first, nr, 20);
	if (nr && !strcmp(verb, "--find"))
		return !run_all(first, nr, 1);
	fprintf(stderr, "usage: %s --seeds [FROM..]TO | --find [FROM..]TO | --trace SEED | --measure\n"
		"--find stops at the first seed that fails, and --seeds at the twentieth.\n", argv[0]);
	return 2;
}
