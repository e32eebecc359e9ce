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

static void run_init(u64 seed)
{
	sim.seed = seed;
	rng_seed(seed);
	(sim.measure ? measure_setup : sim.lagging ? lagging_setup :
	 sim.takeover ? takeover_setup : setup_choose)(&sim.set);
	setup_print(&sim.set);
	oracle_init();
	order_init();
	check_init();
	net_init();
	user_init();
}

static void story(void)
{
	if (sim.set.ambushed)
		shards_ambush();
	sim.rest_until = 0;
	sim.set.run_ns += sim.now;
	faults_start();
	if (sim.backup)
		backup_start();
	tool_run();
	final_run();
}

/* A process runs one seed and no other.  So a seed does the same alone as among many. */
static bool run(u64 seed)
{
	const struct counters before = *sim.count;

	run_init(seed);
	if (!setjmp(failed)) {
		tool_create();
		(sim.measure ? measure_run : sim.lagging ? lagging_run :
		 sim.takeover ? takeover_run : sim.snapshots ? snapshots_run : story)();
	}
	COUNT(seeds);
	sim.count->steps += sim.steps;
	sim.count->virtual_seconds += sim.now / SEC;
	if (!sim.failed)
		pairs_count(&before);
	return !sim.failed;
}

/* ---- many runs ---- */

/* What the workers share with the parent. */
struct shared {
	struct counters count[16];
	char why[16][512];
};

static struct shared *shared;
static const char *program;
static const char *trace_dir;
static u32 seconds_per_seed = 60;
static u64 dies;		/* 0, or the seed at which a worker crashes */
static bool expect_bad;

/* The options without an argument.  @narrows: things that do not go with it are never chosen. */
static const struct flag {
	const char *name;
	bool *on;
	bool narrows;
	const char *help;
} flags[] = {
	{ "shards", &sim.shards, true, "the volume has shards" },
	{ "pool", &sim.pool, true, "there is a pool with two volumes; only with this option" },
	{ "snapshots", &sim.snapshots, true, "short runs of a pool, with snapshots and clones" },
	{ "backup", &sim.backup, false, "backups are taken; only with this option" },
	{ "clients", &sim.clients, true, "some machines are clients" },
	{ "witness", &sim.witness, true, "one member is a witness; in a pool, one of each volume" },
	{ "shared", &sim.shared, true, "several machines write" },
	{ "cache", &sim.cache, true, "the volume has a write cache" },
	{ "no-cache", &sim.no_cache, true, "it has none" },
	{ "locks", &sim.locks, true, "machines compete for locks" },
	{ "service", &sim.service, true, "the programs are services" },
	{ "keys", &sim.keys, true, "the keyring changes often" },
	{ "once", &sim.once, true, "most members write large payloads once" },
	{ "adopt", &sim.adopt, true, "disks have data when they become members" },
	{ "upgrade", &sim.upgrade, true, "the volume is of an older release, and is upgraded" },
	{ "raft", &sim.raft, true, "elections are those of Raft" },
	{ "paxos", &sim.paxos, true, "elections are those of Paxos" },
	{ "catchup", &sim.catchup, true, "logs are small" },
	{ "resize", &sim.resize, true, "the volume grows" },
	{ "recall", &sim.recall, true, "members that start ask the others" },
	{ "lse", &sim.lse, true, "blocks become unreadable" },
	{ "clone", &sim.clone, true, "a member's machine is cloned" },
	{ "speed", &sim.speed, true, "members adapt to their disks, and some disks are slow" },
	{ "ambush", &sim.ambush, true, "faults hit a writer in orders that chance hardly ever gives" },
	{ "verdict", &sim.verdict, true, "members die if the verdict allows it" },
	{ "progress", &sim.progress, true, "one machine has to get on while faults last" },
	{ "takeover", &sim.takeover, false, "measure how long the volume is away when its owner dies" },
	{ "lagging", &sim.lagging, false, "the same for both elections, when the heir lacks an entry" },
	{ "measure", &sim.measure, false, "measure what shards cost" },
	{ "blackbox", &sim.blackbox, false, "only what programs see counts, no look inside" },
	{ "expect-bad", &expect_bad, false, "succeed if a seed fails" },
	{ "trace", &sim.tracing, false, "print every step (with --seed)" },
};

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

/* Start a process for @seed, as worker @me. */
static pid_t worker_start(u32 me, u64 seed)
{
	pid_t pid = fork();
	bool ok;

	assert(pid >= 0);
	if (pid)
		return pid;
	sim.count = &shared->count[me];
	time_limit(seconds_per_seed);
	if (dies && seed == dies)
		abort();
	ok = run(seed);
	if (!ok)
		snprintf(shared->why[me], sizeof(shared->why[me]), "%s", sim.failed);
	fflush(stdout);
	_exit(!ok);
}

static const char *const counter_name[] = {
#define X(name) #name,
	SIM_COUNTERS(X)
#undef X
};

static void counters_add(struct counters *sum, const struct counters *more)
{
	for (u32 i = 0; i < sizeof(*sum) / sizeof(u64); i++)
		((u64 *)sum)[i] += ((const u64 *)more)[i];
}

/* Must this counter have moved, if there were enough seeds? */
static bool is_demanded(const char *name)
{
	char word[64];

	snprintf(word, sizeof(word), " %s ", name);
	if (strstr(" " SIM_COUNTERS_OF_SHARDS " ", word))
		return sim.shards;
	return !sim.shards && !strstr(" " SIM_COUNTERS_OPTIONAL " ", word);
}

/* Return the number of counters that are 0, because what never happened was not tested. */
static u32 counters_print(const struct counters *sum)
{
	const u64 *value = (const u64 *)sum;
	u32 zero = 0;
	u32 i;

	for (i = 0; i < ARRAY_SIZE(counter_name); i++) {
		u64 v = value[i];

		printf("%s%s %llu%s", i % 6 ? "  " : "# ", counter_name[i], (unsigned long long)v,
		       i % 6 == 5 ? "\n" : "");
		zero += !v && is_demanded(counter_name[i]);
	}
	printf("\n");
	for (i = 0; i < ARRAY_SIZE(counter_name); i++)
		if (!value[i] && is_demanded(counter_name[i]))
			printf("# never happened: %s\n", counter_name[i]);
	return zero + (pairs_print(sum) && !sim.shards);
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

static void failure_print(u32 me, u64 seed, int status)
{
	const struct flag *f;

	if (shared->why[me][0])
		printf("# seed %llu: %s\n", (unsigned long long)seed, shared->why[me]);
	else if (WIFSIGNALED(status))
		printf("# seed %llu: killed by signal %d%s\n", (unsigned long long)seed,
		       WTERMSIG(status), WTERMSIG(status) == SIGPROF ? " (takes too long)" : "");
	else
		/* a sanitizer does this after printing the reason */
		printf("# seed %llu: ended itself with %d\n", (unsigned long long)seed,
		       WEXITSTATUS(status));
	printf("# replay: %s", program);
	raftblk_for_each(f, flags)
		if (*f->on && f->on != &sim.tracing)
			printf(" --%s", f->name);
	printf(" --trace --seed %llu\n", (unsigned long long)seed);
	trace_write(seed);
}

/* Return the number of seeds that failed.  After a failure of any kind, no more seeds begin. */
static u32 run_workers(u64 from, u64 to, u32 workers)
{
	struct {
		pid_t pid;	/* or 0 */
		u64 seed;
		int status;
	} w[16] = {};
	u32 i, bad = 0;
	int status;
	pid_t ended;

	fflush(stdout);
	for (;;) {
		for (i = 0; i < workers && from <= to && !bad; i++)
			if (!w[i].pid) {
				w[i].seed = from++;
				w[i].pid = worker_start(i, w[i].seed);
			}
		ended = wait(&status);
		if (ended < 0)
			break;
		for (i = 0; i < workers && w[i].pid != ended; i++)
			;
		assert(i < workers);
		w[i].pid = 0;
		w[i].status = status;
		bad += !!status;
	}
	for (i = 0; i < workers; i++)
		if (w[i].status)
			failure_print(i, w[i].seed, w[i].status);
	return bad;
}

/* Are there enough seeds of all kinds, or of all with shards, that everything must have happened? */
static bool is_broad(u64 seeds)
{
	const struct flag *f;

	raftblk_for_each(f, flags)
		if (*f->on && f->narrows && f->on != &sim.shards)
			return false;
	return seeds >= 2000;
}

/* Return false if the seeds have passed, but their sum does not. */
static bool sum_print(const struct counters *sum)
{
	if (sim.measure)
		return measure_print();
	if (sim.snapshots)
		return snapshots_print(sum);
	if (sim.lagging)
		return lagging_print();
	if (sim.takeover) {
		takeover_print();
		return true;
	}
	return !counters_print(sum) || !is_broad(sum->seeds);
}

static int run_many(u64 from, u64 to, u32 workers)
{
	struct counters sum = {};
	struct timespec t0, t1;
	double took;
	bool ok;

	clock_gettime(CLOCK_MONOTONIC, &t0);
	ok = !run_workers(from, to, workers);
	clock_gettime(CLOCK_MONOTONIC, &t1);
	took = (t1.tv_sec - t0.tv_sec) + (t1.tv_nsec - t0.tv_nsec) / 1e9;
	for (u32 i = 0; i < workers; i++)
		counters_add(&sum, &shared->count[i]);
	ok = ok && (expect_bad || sum_print(&sum));
	printf("# %llu seeds in %.1f s (%.0f per second), %.0f virtual hours, %.1f million steps\n",
	       (unsigned long long)sum.seeds, took, sum.seeds / took, sum.virtual_seconds / 3600.0,
	       sum.steps / 1e6);
	printf("%sok 1 - simulator, seeds %llu to %llu\n", ok ? "" : "not ",
	       (unsigned long long)from, (unsigned long long)to);
	return ok == expect_bad;
}

static int run_one(u64 seed)
{
	bool ok;

	sim.count = &shared->count[0];
	time_limit(seconds_per_seed * 10);
	ok = run(seed);
	if (sim.failed)
		printf("# seed %llu: %s\n", (unsigned long long)seed, sim.failed);
	else if (sim.takeover)
		takeover_print();
	printf("%sok 1 - simulator, seed %llu\n", ok ? "" : "not ", (unsigned long long)seed);
	return !ok;
}

static int usage(void)
{
	const struct flag *f;

	fprintf(stderr,
		"usage: raftblk-sim [--seed N | --seeds N | --seeds FROM..TO] [-j WORKERS] [OPTION...]\n"
		"Without options, the seed chooses.  These make it so in all seeds that allow it:\n");
	raftblk_for_each(f, flags)
		fprintf(stderr, "%s  --%-12s%s\n", f->on == &sim.takeover ? "Other options:\n" : "",
			f->name, f->help);
	fprintf(stderr, "  --trace-dir D where the trace of a failing seed goes\n"
			"  --steps N     stop after so many steps\n"
			"  --dies N      crash at that seed, to see that it is reported\n");
	return 2;
}

int main(int argc, char **argv)
{
	struct option opts[ARRAY_SIZE(flags) + 6] = {
		[ARRAY_SIZE(flags)] = { "seed", 1, NULL, 's' }, { "seeds", 1, NULL, 'n' },
		{ "trace-dir", 1, NULL, 'd' }, { "steps", 1, NULL, 'x' }, { "dies", 1, NULL, 'D' },
	};
	u64 from = 1, to = 200;
	u32 workers = 1;
	int c, which;
	char *end;

	program = argv[0];
	for (u32 i = 0; i < ARRAY_SIZE(flags); i++)
		opts[i] = (struct option){ flags[i].name, 0, NULL, 'f' };
	while ((c = getopt_long(argc, argv, "j:", opts, &which)) != -1) {
		switch (c) {
		case 'f':
			*flags[which].on = true;
			break;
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
		case 'd':
			trace_dir = optarg;
			break;
		case 'x':
			sim.max_steps = strtoull(optarg, NULL, 0);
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
	sim.pool |= sim.snapshots;
	if (optind < argc || from > to || (sim.shards && (sim.witness || sim.pool)) || !workers ||
	    workers > 15)
		return usage();
	shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
		      -1, 0);
	assert(shared != MAP_FAILED);
	takeover_begin(from, to);
	memory_limit();
	if (from == to)
		return run_one(from);
	return run_many(from, to, workers);
}
