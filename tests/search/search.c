// SPDX-License-Identifier: GPL-2.0
/*
 * The engine: it searches the cases of search_model, or replays traces, and reports in TAP.
 *
 * A trace is a line "case NAME", and then one line for each step.  "#" begins a comment.  A search
 * that finds a fault prints such a trace, and no shorter one leads to a fault.
 */
#include <err.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "search.h"

#define STATE_MAX	256

static const struct search_model *const model = &search_model;
static long limit_seconds = 3600, limit_mib = 12288;

/* How a state was first reached. */
struct origin {
	u32 from;
	u32 step;
};

/* The numbers of the states are also their order in the queue. */
static struct set states = { .value_size = sizeof(struct origin) };
static u64 seen_events;

/**
 * struct turn - the state that is being expanded
 * @wanted: in a replay: the words of the only step that counts; else NULL
 * @last, @next, @fault: the step that ends the turn, if @ended: the wanted one, or a faulty one
 */
static struct turn {
	u32 id;
	u8 state[STATE_MAX] __attribute__((aligned(8)));
	const char *wanted;
	bool ended;
	u32 last;
	u8 next[STATE_MAX] __attribute__((aligned(8)));
	const char *fault;
} turn;

void search_saw(u32 event)
{
	seen_events |= 1ULL << event;
}

static bool is_wanted(u32 step)
{
	char text[STEP_TEXT_MAX];

	model->name_step(turn.state, step, text);
	return !strcmp(text, turn.wanted);
}

void search_reach(u32 step, const void *state, const char *fault)
{
	bool added;
	u32 id;

	if (turn.ended)
		return;
	if (turn.wanted ? is_wanted(step) : !!fault) {
		turn.ended = true;
		turn.last = step;
		turn.fault = fault;
		memcpy(turn.next, state, model->size);
	} else if (!turn.wanted) {
		id = set_add(&states, state, &added);
		if (added)
			*(struct origin *)set_value(&states, id) = (struct origin){ turn.id, step };
	}
}

static void begin(const struct search_case *c)
{
	sets_clear();
	turn = (struct turn){ };
	model->begin(c->bounds, turn.state);
	seen_events = 0;
}

static void print_step(u32 from, u32 step)
{
	char text[STEP_TEXT_MAX];

	model->name_step(set_item(&states, from), step, text);
	puts(text);
}

static void print_way_to(u32 id)
{
	const struct origin *origin = set_value(&states, id);

	if (!id)
		return;
	print_way_to(origin->from);
	print_step(origin->from, origin->step);
}

static void print_fault(void)
{
	printf("# FAULT: %s\n", turn.fault);
	model->describe(turn.next);
}

/* Return the limit that the search has reached, or NULL. */
static const char *limit_reached(clock_t began)
{
	if (sets_bytes() >> 20 >= (size_t)limit_mib)
		return "memory";
	return (clock() - began) / CLOCKS_PER_SEC >= limit_seconds ? "time" : NULL;
}

static bool all_happened(const struct search_case *c)
{
	u64 missing = c->needs & ~seen_events;
	u32 event;

	for (event = 0; event < 64; event++)
		if (missing >> event & 1)
			printf("# never happened: %s\n", model->events[event]);
	return !missing;
}

#define STATES_BETWEEN_CHECKS	1024
#define STATES_BETWEEN_REPORTS	(1 << 23)

static bool search(const struct search_case *c)
{
	u32 depth = 0, depth_end = 1;
	const char *limit = NULL;
	clock_t began = clock();

	printf("# %s: %s\n", c->name, c->about);
	begin(c);
	for (set_add(&states, turn.state, NULL); turn.id < set_count(&states); turn.id++) {
		if (turn.id == depth_end) {
			depth++;
			depth_end = set_count(&states);
		}
		if (turn.id % STATES_BETWEEN_CHECKS == 0 && (limit = limit_reached(began)))
			break;
		if (turn.id && turn.id % STATES_BETWEEN_REPORTS == 0)
			printf("# %u states so far, %u steps deep\n", set_count(&states), depth);
		set_get(&states, turn.id, turn.state);
		model->expand(turn.state);
		if (turn.ended)
			break;
	}
	printf("# saw %s%u states, up to %u steps deep, in %.1f s of a processor and %zu MiB\n",
	       limit || turn.ended ? "only " : "all ", set_count(&states), depth,
	       (double)(clock() - began) / CLOCKS_PER_SEC, sets_bytes() >> 20);
	if (limit)
		printf("# the search has reached its limit of %s, so it proves nothing\n", limit);
	if (turn.ended) {
		printf("case %s\n", c->name);
		print_way_to(turn.id);
		print_step(turn.id, turn.last);
		print_fault();
	}
	return !limit && !turn.ended && all_happened(c);
}

static const struct search_case *case_named(const char *name)
{
	const struct search_case *c;

	for (c = model->cases; c->name; c++)
		if (!strcmp(c->name, name))
			return c;
	errx(2, "there is no case \"%s\"; --list shows the cases", name);
}

/* Return the next line that is no comment, without spaces at its ends, or NULL. */
static char *next_line(FILE *file)
{
	static char line[2 * STEP_TEXT_MAX];

	while (fgets(line, sizeof(line), file)) {
		char *text = line + strspn(line, " \t");
		size_t length = strcspn(text, "#");

		if (!strchr(text, '\n'))
			(void)!fscanf(file, "%*[^\n]");
		while (length && strchr(" \t\r\n", text[length - 1]))
			length--;
		text[length] = 0;
		if (length)
			return text;
	}
	return NULL;
}

/*
 * A mend may make a step of the trace impossible, and the replay ends there.  The planted fault of
 * the same name takes the mend out, and shows that the trace still leads to the fault.
 */
static bool replay(const char *path)
{
	FILE *file = fopen(path, "r");
	const char *line;

	if (!file)
		err(2, "%s", path);
	line = next_line(file);
	if (!line || strncmp(line, "case ", 5))
		errx(2, "%s: a trace begins with \"case NAME\"", path);
	begin(case_named(line + 5));
	while (!turn.fault && (turn.wanted = next_line(file))) {
		turn.ended = false;
		model->expand(turn.state);
		if (!turn.ended) {
			printf("# the trace ends early, because this is not possible: %s\n",
			       turn.wanted);
			break;
		}
		memcpy(turn.state, turn.next, model->size);
	}
	fclose(file);
	if (turn.fault)
		print_fault();
	return !turn.fault;
}

static int tests, failures;

static void report(bool good, const char *kind, const char *name)
{
	failures += !good;
	printf("%sok %d - %s %s\n", good ? "" : "not ", ++tests, kind, name);
}

static long number_arg(void)
{
	char *end;
	long n = strtol(optarg, &end, 10);

	if (end == optarg || *end || n < 0)
		errx(2, "\"%s\" is not a number", optarg);
	return n;
}

static void list_cases(void)
{
	const struct search_case *c;

	for (c = model->cases; c->name; c++)
		printf("%-16s %-5s  %s\n", c->name, c->large ? "large" : "small", c->about);
}

static const char usage[] =
	"usage: %s [OPTION...] [CASE | TRACE.txt]...\n"
	"  --small       search all small cases\n"
	"  --large       search all large cases\n"
	"  --list        print the cases\n"
	"  --seconds N   fail a case after N seconds of a processor (%ld)\n"
	"  --mib N       fail a case that needs N MiB of memory (%ld)\n";

int main(int argc, char **argv)
{
	static const struct option options[] = {
		{ "small", no_argument, NULL, 's' }, { "large", no_argument, NULL, 'l' },
		{ "list", no_argument, NULL, 'L' }, { "seconds", required_argument, NULL, 't' },
		{ "mib", required_argument, NULL, 'm' }, { }
	};
	bool small = false, large = false;
	const struct search_case *c;
	int option;

	setlinebuf(stdout);
	if (model->size > STATE_MAX)
		errx(2, "a state has more than %d bytes", STATE_MAX);
	states.size = model->size;
	while ((option = getopt_long(argc, argv, "", options, NULL)) != -1 && option != '?') {
		small |= option == 's';
		large |= option == 'l';
		if (option == 't')
			limit_seconds = number_arg();
		if (option == 'm')
			limit_mib = number_arg();
		if (option == 'L') {
			list_cases();
			return 0;
		}
	}
	if (option == '?' || (!small && !large && optind == argc)) {
		fprintf(stderr, usage, argv[0], limit_seconds, limit_mib);
		return 2;
	}
	for (c = model->cases; c->name; c++)
		if (c->large ? large : small)
			report(search(c), "search", c->name);
	for (argv += optind; *argv; argv++)
		if (strchr(*argv, '.'))
			report(replay(*argv), "trace", *argv);
		else
			report(search(case_named(*argv)), "search", *argv);
	printf("1..%d\n", tests);
	return !!failures;
}
