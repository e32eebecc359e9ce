// SPDX-License-Identifier: GPL-2.0
/* Runs the seeds, up to the first that fails.  Each is a child, which frees all that it leaks. */
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <malloc.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "world.h"

#define ENOUGH_SEEDS	2000	/* for each counter to move */

struct world w;
struct counters count;
bool tracing;
FILE *report;

static unsigned long long seed;
static const struct directed *directed;

void wrong(const char *format, ...)
{
	va_list args;

	fprintf(report, "# seed %llu: ", seed);
	va_start(args, format);
	vfprintf(report, format, args);
	va_end(args);
	fputc('\n', report);
	_exit(1);
}

static void each_second(void)
{
	if (!w.calm) {
		faults_step();
		users_step();
	}
	for_each_volume(v)
		group_step(v);
	leaving_check();
	module_step();
	room_step();
}

void run_for(u64 ms)
{
	for (u64 end = w.now + ms; w.now < end; each_second())
		processes_run_until(w.now + SECOND);
}

/* The processes come last, so that the caller sees their work before the groups act on it. */
void run_for_a_moment(void)
{
	if (w.now % SECOND == 0)
		each_second();
	processes_run_until(w.now + 1);
}

#define ALLOW(call) \
	BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_##call, 0, 1), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)

/* A call of the tool that has no model must not reach this machine's files, LVM or module. */
static void forbid_system_calls(void)
{
	struct sock_filter rules[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		ALLOW(rt_sigprocmask), ALLOW(mmap), ALLOW(munmap), ALLOW(brk), ALLOW(write),
		ALLOW(exit_group), BPF_STMT(BPF_RET, SECCOMP_RET_TRAP),
	};
	struct sock_fprog filter = { ARRAY_SIZE(rules), rules };

	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) ||
	    prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter))
		wrong("seccomp: %m");
}

/* What the tool prints is a part of the trace. */
static ssize_t write_output(void *unused, const char *text, size_t bytes)
{
	current->named_undrain |= !!memmem(text, bytes, "--undrain", strlen("--undrain"));
	current->blamed |= !!memmem(text, bytes, "not done its part", strlen("not done its part"));
	if (memmem(text, bytes, " from ", strlen(" from ")) && *text >= '1' && *text <= '9')
		current->planned++;
	return tracing ? fwrite(text, 1, bytes, report) : bytes;
}

static void run_seed(void)
{
	stdout = fopencookie(NULL, "w", (cookie_io_functions_t){ .write = write_output });
	stderr = stdout;
	setlinebuf(stdout);
	/* The tool uses little of its large tables.  On the heap, calloc() would touch them all. */
	mallopt(M_MMAP_THRESHOLD, 256 << 10);
	forbid_system_calls();
	rng_seed(seed);
	w.now = SECOND;
	if (directed)
		return directed_run(directed);
	w.takes_snapshots = seed % 2 == 0;
	w.moves_copies = seed % 3 == 0;
	w.loses_blocks = seed % 13 < 4;
	w.crowded = seed % 17 < 4;
	w.old_release = (seed % 11 == 0 && !w.has_witnesses) || seed % 7 == 0;
	w.upgrade_at = seed % 7 == 0 ? rnd_range(60, 200) * SECOND : FOR_EVER;
	faults_init();
	root_init();
	nodes_init(w.has_witnesses ? witness_init() : rnd_range(3, MACHINES));
	run_for(rnd_range(200, 900) * SECOND);
	if (seed % 5 == 0 || (w.has_witnesses && seed % 5 == 1))
		verdict_check();
	final();
	if (seed % 50 == 1)
		story_resize_without_one();
}

static bool seed_passes(struct counters *shared)
{
	pid_t child = fork();
	int status;

	if (!child) {
		run_seed();
		*shared = count;
		_exit(0);
	}
	if (child < 0 || waitpid(child, &status, 0) < 0)
		wrong("cannot run it: %m");
	count = *shared;
	if (WIFSIGNALED(status))
		printf("# seed %llu: %s\n", seed, strsignal(WTERMSIG(status)));
	if (status)
		printf("not ok - make -C tests/tend run SEED=%llu%s%s%s\n", seed,
		       w.has_witnesses ? " WITNESS=1" : "", directed ? " DIRECTED=" : "",
		       directed ? directed->name : "");
	return !status;
}

/* Return false if something has never happened. */
static bool show_counters(void)
{
	bool all = true;

#define SHOW(name) \
	all &= !!count.name, printf("# %-20s %llu\n", #name, (unsigned long long)count.name);
	if (w.has_witnesses) {
		WITNESS_COUNTERS(SHOW)
	} else {
		COUNTERS(SHOW)
	}
	return all;
}

/* Return false if there is no such test. */
static bool choose_directed(const char *name)
{
	for (directed = directed_tests; directed->name; directed++)
		if (!strcmp(directed->name, name))
			return true;
	return false;
}

static bool parse(int argc, char **argv, unsigned long long *first, unsigned long long *last)
{
	tracing = argc > 1 && !strcmp(argv[1], "--trace");
	argv += tracing;
	argc -= tracing;
	w.has_witnesses = argc == 4 && !strcmp(argv[3], "--witness");
	argc -= w.has_witnesses;
	if (argc == 5 && !strcmp(argv[3], "--directed") && choose_directed(argv[4]))
		argc -= 2;
	if (argc != 3)
		return false;
	if (!strcmp(argv[1], "--seeds") && sscanf(argv[2], "%llu..%llu", first, last) == 2)
		return *first <= *last;
	*last = strtoull(argv[2], NULL, 10);
	*first = strcmp(argv[1], "--seed") ? 1 : *last;
	return *last && (!strcmp(argv[1], "--seed") || !strcmp(argv[1], "--seeds"));
}

int main(int argc, char **argv);

REPLACE(int, main, int argc, char **argv)
{
	struct counters *shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE,
				       MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	static char line[BUFSIZ];
	unsigned long long first, last;
	u32 passed = 0, failed = 0;

	if (argc == 2 && !strcmp(argv[1], "--list")) {
		for (directed = directed_tests; directed->name; directed++)
			puts(directed->name);
		return 0;
	}
	if (!parse(argc, argv, &first, &last)) {
		fprintf(stderr, "usage: %s [--trace] --seed N | --seeds [FIRST..]LAST "
			"[--witness | --directed NAME]\n--list names the directed tests.\n",
			argv[0]);
		return 2;
	}
	report = stdout;
	setvbuf(report, line, _IOLBF, sizeof(line));
	tzset();	/* it reads a file */
	for (seed = first; seed <= last && !failed; seed++) {
		if (seed_passes(shared))
			passed++;
		else
			failed++;
	}
	if (!directed && passed >= ENOUGH_SEEDS && !show_counters()) {
		puts("not ok - a counter has stayed at 0");
		failed++;
	}
	if (!failed)
		printf("ok - seeds %llu to %llu%s%s\n", first, last,
		       directed ? " of " : w.has_witnesses ? " with witnesses" : "",
		       directed ? directed->name : "");
	printf("%u passed, %u failed\n", passed, failed);
	return !!failed;
}
