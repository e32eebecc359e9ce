// SPDX-License-Identifier: GPL-2.0
/* A run from one seed, many runs, and the command line. */
#include <getopt.h>
#include <setjmp.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "sim.h"

struct sim sim;

static jmp_buf failed;

/* ---- words ---- */

void sim_trace(const char *fmt, ...)
{
	va_list ap;

	printf("%6llu.%06llu ", (unsigned long long)(sim.now / MSEC),
	       (unsigned long long)(sim.now % MSEC));
	va_start(ap, fmt);
	vprintf(fmt, ap);
	va_end(ap);
	putchar('\n');
}

void sim_fail(const char *fmt, ...)
{
	static char why[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(why, sizeof(why), fmt, ap);
	va_end(ap);
	trace("FAILED: %s", why);
	sim.failed = why;
	longjmp(failed, 1);
}

/* ---- one run ---- */

static void cluster_make(void)
{
	struct raftblk_config c = {
		.nr = sim.set.initial,
		.next_id = sim.set.initial + 1,
		.open_sectors = sim.set.ring_sectors / 4,
	};
	u32 i;

	for (i = 0; i < sim.set.nodes; i++)
		node_make(&node[i], i);
	for (i = 0; i < sim.set.initial; i++) {
		struct raftblk_member *m = &c.member[i];

		m->id = i + 1;
		m->flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
		if (node_is_witness(&node[i]))
			m->flags |= RAFTBLK_MEMBER_WITNESS;
		memset(m->incarnation, 0xa0 + i, 16);
		m->addr.family = 4;
		m->addr.port = 7789;
		m->addr.ip[3] = i + 1;
	}
	if (sim.adopt)
		adopt_start();
	for (i = 0; i < sim.set.initial; i++) {
		node_format(&node[i], i + 1, &c, sim.set.volume_sectors);
		node_boot(&node[i]);
	}
}

static void run_free(void)
{
	u32 i;

	sim_drop_events();
	net_free();
	for (i = 0; i < sim.set.nodes; i++)
		if (node[i].disk.data)
			node_free(&node[i]);
	check_free();
	oracle_free();
	order_free();
}

static bool run(u64 seed)
{
	sim.seed = seed;
	sim.now = 0;
	sim.seq = 0;
	sim.steps = 0;
	sim.unrest_at = 0;
	sim.healing = false;
	sim.final = false;
	sim.vague = false;
	sim.redone = false;
	sim.forgetful = false;
	sim.failed = NULL;
	memset(node, 0, sizeof(node));
	rng_seed(seed);
	memset(sim.uuid, seed & 0xff, sizeof(sim.uuid));
	if (sim.lagging)
		lagging_setup(&sim.set);
	else if (sim.takeover)
		takeover_setup(&sim.set);
	else
		setup_choose(&sim.set);
	setup_print(&sim.set);
	oracle_reset();
	order_reset();
	check_reset();
	net_reset();
	client_reset();
	if (!setjmp(failed)) {
		cluster_make();
		if (sim.lagging) {
			lagging_run();
		} else if (sim.takeover) {
			takeover_run();
		} else {
			faults_start();
			while (sim.now < sim.set.run_ns)
				sim_step();
			final_run();
		}
	}
	COUNT(seeds);
	sim.count->steps += sim.steps;
	sim.count->virtual_seconds += sim.now / SEC;
	run_free();
	return !sim.failed;
}

/* ---- many runs ---- */

/**
 * struct shared - data that the workers share with the parent
 * @current: the seed that each worker runs, in case it dies of it
 * @died: one worker has failed, so start no more seeds
 */
struct shared {
	struct counters count[16];
	u64 current[16];
	u64 bad[16];
	char why[16][512];
	bool died;
};

static struct shared *shared;
static const char *program;
static const char *trace_dir;
static u32 seconds_per_seed = 60;
static u64 dies;		/* 0, or the seed at which a worker crashes */

/* Kill a run that loops forever.  This counts CPU time, because the machine may have other work. */
static void time_limit(u32 seconds)
{
	struct itimerval it = { .it_value.tv_sec = seconds };

	setitimer(ITIMER_PROF, &it, NULL);
}

/*
 * A run that uses too much memory ends with an assertion where it asked for more.  A run
 * takes 40 MB.  This does not work with a sanitizer, which reserves more addresses than any
 * machine has memory.
 */
static void memory_limit(void)
{
#ifndef __SANITIZE_ADDRESS__
	struct rlimit rl = { .rlim_cur = 1UL << 30, .rlim_max = 1UL << 30 };

	if (setrlimit(RLIMIT_AS, &rl))
		perror("setrlimit");
#endif
}

static void worker(u32 me, u32 workers, u64 from, u64 to)
{
	u64 seed;

	sim.count = &shared->count[me];
	for (seed = from + me; seed <= to; seed += workers) {
		shared->current[me] = seed;
		time_limit(seconds_per_seed);
		if (seed == dies)
			abort();
		if (!run(seed)) {
			shared->bad[me] = seed;
			snprintf(shared->why[me], sizeof(shared->why[me]), "%s", sim.failed);
			_exit(1);
		}
		if (shared->died)
			_exit(0);
	}
	_exit(0);
}

static const char *const counter_name[] = {
#define X(name) #name,
	SIM_COUNTERS(X)
#undef X
};

static u64 counter(u32 i, u32 workers)
{
	u64 sum = 0;
	u32 w;

	for (w = 0; w < workers; w++)
		sum += ((const u64 *)&shared->count[w])[i];
	return sum;
}
#define SUM(name)	counter(offsetof(struct counters, name) / sizeof(u64), workers)

static bool optional(const char *name)
{
	char list[] = " " SIM_COUNTERS_OPTIONAL " ";
	char word[64];

	snprintf(word, sizeof(word), " %s ", name);
	return strstr(list, word);
}

/* Return the number of counters that are 0, because what never happened was not tested. */
static u32 counters_print(u32 workers)
{
	u32 zero = 0;
	u32 i;

	for (i = 0; i < ARRAY_SIZE(counter_name); i++) {
		u64 v = counter(i, workers);

		printf("%s%s %llu%s", i % 6 ? "  " : "# ", counter_name[i], (unsigned long long)v,
		       i % 6 == 5 ? "\n" : "");
		zero += !v && !optional(counter_name[i]);
	}
	printf("\n");
	for (i = 0; i < ARRAY_SIZE(counter_name); i++)
		if (!counter(i, workers) && !optional(counter_name[i]))
			printf("# never happened: %s\n", counter_name[i]);
	return zero;
}

/* Repeat the failed seed with a trace. */
static void trace_write(u64 seed)
{
	char path[512];
	pid_t pid;

	if (!trace_dir)
		return;
	snprintf(path, sizeof(path), "%s/seed-%llu.trace", trace_dir, (unsigned long long)seed);
	fflush(stdout);
	pid = fork();
	if (!pid) {
		sim.count = &shared->count[15];
		sim.tracing = true;
		if (!freopen(path, "w", stdout))
			_exit(1);
		setlinebuf(stdout);	/* if it crashes again, the end of the trace matters most */
		time_limit(seconds_per_seed);
		run(seed);
		fflush(stdout);
		_exit(0);
	}
	waitpid(pid, NULL, 0);
	printf("# trace: %s\n", path);
}

static void failure_print(u32 me, int status)
{
	u64 seed = shared->current[me];

	if (shared->bad[me])
		printf("# seed %llu: %s\n", (unsigned long long)seed, shared->why[me]);
	else if (WIFSIGNALED(status))
		printf("# seed %llu: killed by signal %d%s\n", (unsigned long long)seed,
		       WTERMSIG(status), WTERMSIG(status) == SIGPROF ? " (takes too long)" : "");
	else
		/* a sanitizer does this after printing the reason */
		printf("# seed %llu: ended itself with %d\n", (unsigned long long)seed,
		       WEXITSTATUS(status));
	printf("# replay: %s%s%s%s%s%s%s%s%s%s%s%s%s%s%s%s%s%s%s --trace --seed %llu\n", program,
	       sim.keys ? " --keys" : "", sim.once ? " --once" : "", sim.adopt ? " --adopt" : "",
	       sim.takeover ? " --takeover" : "", sim.lagging ? " --lagging" : "",
	       sim.election == ELECTION_RAFT ? " --raft" : sim.election ? " --paxos" : "",
	       sim.blackbox ? " --blackbox" : "", sim.witness ? " --witness" : "",
	       sim.lse ? " --lse" : "", sim.resize ? " --resize" : "",
	       sim.recall ? " --recall" : "", sim.clone ? " --clone" : "",
	       sim.upgrade ? " --upgrade" : "", sim.verdict ? " --verdict" : "",
	       sim.catchup ? " --catchup" : "", sim.shared ? " --shared" : "",
	       sim.locks ? " --locks" : "", sim.ambush ? " --ambush" : "",
	       (unsigned long long)seed);
	trace_write(seed);
}

struct gone {
	u32 worker;
	int status;
};

static u32 run_workers(u64 from, u64 to, u32 workers)
{
	struct gone gone[16];
	u32 i, left, bad = 0;
	pid_t pid[16];

	fflush(stdout);
	for (i = 0; i < workers; i++) {
		pid[i] = fork();
		assert(pid[i] >= 0);
		if (!pid[i])
			worker(i, workers, from, to);
	}
	/* Wait for whichever ends first; after a failure of any kind the others stop as well. */
	for (left = workers; left; left--) {
		int status;
		pid_t ended = waitpid(-1, &status, 0);

		for (i = 0; i < workers && pid[i] != ended; i++)
			;
		assert(i < workers);
		if (WIFSIGNALED(status) || WEXITSTATUS(status)) {
			gone[bad++] = (struct gone){ i, status };
			shared->died = true;
		}
	}
	for (i = 0; i < bad; i++)
		failure_print(gone[i].worker, gone[i].status);
	return bad;
}

/* If an option applies to every seed, things that do not go with it are never chosen. */
static bool all_alike(void)
{
	return sim.witness || sim.resize || sim.recall || sim.lse || sim.clone || sim.upgrade ||
	       sim.catchup || sim.verdict || sim.shared || sim.election || sim.locks ||
	       sim.ambush || sim.keys || sim.once || sim.adopt;
}

static int run_many(u64 from, u64 to, u32 workers, bool expect_bad)
{
	struct timespec t0, t1;
	u32 bad, zero = 0;
	double took;
	u64 seeds;

	clock_gettime(CLOCK_MONOTONIC, &t0);
	bad = run_workers(from, to, workers);
	clock_gettime(CLOCK_MONOTONIC, &t1);
	took = (t1.tv_sec - t0.tv_sec) + (t1.tv_nsec - t0.tv_nsec) / 1e9;
	seeds = SUM(seeds);
	if (sim.lagging)
		zero += !bad && !lagging_print();
	else if (sim.takeover)
		takeover_print();
	else if (!expect_bad && !bad && counters_print(workers) && seeds >= 1000 && !all_alike())
		zero++;
	printf("# %llu seeds in %.1f s (%.0f per second), %.0f virtual hours, %.1f million steps\n",
	       (unsigned long long)seeds, took, seeds / took,
	       SUM(virtual_seconds) / 3600.0, SUM(steps) / 1e6);
	printf("%sok 1 - simulator, seeds %llu to %llu\n", bad || zero ? "not " : "",
	       (unsigned long long)from, (unsigned long long)to);
	return expect_bad ? !bad : bad || zero;
}

static int run_one(u64 seed)
{
	bool ok;

	sim.count = &shared->count[0];
	time_limit(seconds_per_seed * 10);
	ok = run(seed);
	if (!ok)
		printf("# seed %llu: %s\n", (unsigned long long)seed, sim.failed);
	else if (sim.takeover)
		takeover_print();
	printf("%sok 1 - simulator, seed %llu\n", ok ? "" : "not ", (unsigned long long)seed);
	return !ok;
}

static int usage(void)
{
	fprintf(stderr,
		"usage: raftblk-sim [--seed N | --seeds N | --seeds FROM..TO] [-j WORKERS]\n"
		"                   [--trace] [--trace-dir DIR] [--steps N] [--blackbox] [--expect-bad]\n"
		"                   [--catchup] [--witness] [--resize] [--recall] [--locks]\n"
		"                   [--lse] [--clone] [--upgrade] [--verdict] [--shared] [--keys]\n"
		"                   [--once] [--adopt] [--ambush] [--raft | --paxos]\n"
		"                   [--takeover | --lagging]\n"
		"  --catchup     small logs in all seeds, not only in a share of them\n"
		"  --witness     a witness in all seeds, not only in a share of them\n"
		"  --resize      the volume grows in all seeds, not only in a share of them\n"
		"  --upgrade     machines begin with the old module wherever a seed allows it\n"
		"  --recall      members that start ask the others, in all seeds\n"
		"  --locks       machines compete for locks in all seeds, not only in a share of them\n"
		"  --keys        the volume gets the feature keys, which no seed has otherwise\n"
		"  --once        most members write large payloads once, which none does otherwise\n"
		"  --adopt       disks have data when they become members, which none has otherwise\n"
		"  --lse         blocks become unreadable wherever a seed allows it\n"
		"  --clone       a member's machine is cloned, in all seeds that have a place for it\n"
		"  --shared      several machines write, wherever a seed allows that\n"
		"  --ambush      faults hit a writer in orders that chance hardly ever gives\n"
		"  --verdict     members die if the verdict allows it, wherever a seed allows that\n"
		"  --takeover    measure how long the volume is away when its owner dies\n"
		"  --lagging     the same for both elections, when the next owner lacks an entry\n"
		"  --raft, --paxos   that election in all seeds, not only in a share of them\n"
		"  --blackbox    only what clients see counts, no look inside\n"
		"  --expect-bad  succeed if a seed fails\n"
		"  --dies N      crash at that seed, to see that it is reported\n"
		"  --trace       print every step (with --seed)\n"
		"  --trace-dir   where the trace of a failing seed goes\n");
	return 2;
}

int main(int argc, char **argv)
{
	static const struct option opts[] = {
		{ "seed", 1, NULL, 's' }, { "seeds", 1, NULL, 'n' }, { "trace", 0, NULL, 't' },
		{ "trace-dir", 1, NULL, 'd' }, { "steps", 1, NULL, 'x' },
		{ "witness", 0, NULL, 'w' }, { "catchup", 0, NULL, 'c' },
		{ "resize", 0, NULL, 'r' }, { "recall", 0, NULL, 'R' },
		{ "clone", 0, NULL, 'T' }, { "upgrade", 0, NULL, 'U' },
		{ "verdict", 0, NULL, 'V' }, { "locks", 0, NULL, 'K' },
		{ "shared", 0, NULL, 'H' }, { "ambush", 0, NULL, 'A' },
		{ "lse", 0, NULL, 'L' }, { "takeover", 0, NULL, 'O' },
		{ "blackbox", 0, NULL, 'b' }, { "expect-bad", 0, NULL, 'e' },
		{ "raft", 0, NULL, 'F' }, { "paxos", 0, NULL, 'P' }, { "lagging", 0, NULL, 'l' },
		{ "keys", 0, NULL, 'k' }, { "once", 0, NULL, 'o' }, { "dies", 1, NULL, 'D' },
		{ "adopt", 0, NULL, 'a' }, {},
	};
	u64 from = 1, to = 200;
	u32 workers = 1;
	bool expect_bad = false;
	char *end;
	int c;

	program = argv[0];
	while ((c = getopt_long(argc, argv, "j:", opts, NULL)) != -1) {
		switch (c) {
		case 's':
			from = strtoull(optarg, NULL, 0);
			to = from;
			break;
		case 'n':
			to = strtoull(optarg, &end, 0);
			if (!strncmp(end, "..", 2)) {
				from = to;
				to = strtoull(end + 2, NULL, 0);
			}
			break;
		case 't':
			sim.tracing = true;
			break;
		case 'd':
			trace_dir = optarg;
			break;
		case 'x':
			sim.max_steps = strtoull(optarg, NULL, 0);
			break;
		case 'b':
			sim.blackbox = true;
			break;
		case 'c':
			sim.catchup = true;
			break;
		case 'w':
			sim.witness = true;
			break;
		case 'r':
			sim.resize = true;
			break;
		case 'U':
			sim.upgrade = true;
			break;
		case 'R':
			sim.recall = true;
			break;
		case 'T':
			sim.clone = true;
			break;
		case 'V':
			sim.verdict = true;
			break;
		case 'H':
			sim.shared = true;
			break;
		case 'A':
			sim.ambush = true;
			break;
		case 'K':
			sim.locks = true;
			break;
		case 'a':
			sim.adopt = true;
			break;
		case 'k':
			sim.keys = true;
			break;
		case 'o':
			sim.once = true;
			break;
		case 'L':
			sim.lse = true;
			break;
		case 'O':
			sim.takeover = true;
			break;
		case 'l':
			sim.lagging = true;
			break;
		case 'F':
			sim.election = ELECTION_RAFT;
			break;
		case 'P':
			sim.election = ELECTION_PAXOS;
			break;
		case 'e':
			expect_bad = true;
			break;
		case 'D':
			dies = strtoull(optarg, NULL, 0);
			break;
		case 'j':
			workers = strtoul(optarg, NULL, 0);
			break;
		default:
			return usage();
		}
	}
	if (optind < argc || from > to || !workers || workers > 15)
		return usage();
	shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
		      -1, 0);
	assert(shared != MAP_FAILED);
	takeover_begin(from, to);
	memory_limit();
	if (from == to)
		return run_one(from);
	return run_many(from, to, workers, expect_bad);
}
