// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/error.h"
#include "args.h"

static bool repeats(const struct opt *o)
{
	return o->id == OPT_START || o->id == OPT_MOUNT || o->id == OPT_LAYER || o->id == OPT_WITH;
}

static void synopsis(FILE *f, const struct verb *v)
{
	fprintf(f, "raftblk %s", v->name);
	if (v->args[0])
		fprintf(f, " %s", v->args);
	for (const struct opt *o = v->opts; o && o->name; o++) {
		bool required = o->use & REQUIRED;

		if (v->headings && !required)
			continue;
		fprintf(f, " %s--%s%s%s%s%s", required ? "" : "[", o->name,
			o->arg ? " " : "", o->arg ? o->arg : "", required ? "" : "]",
			repeats(o) ? "..." : "");
	}
	fputs(v->headings ? " [OPTIONS]" : "", f);
	fputs(v->has_command ? " -- COMMAND...\n" : "\n", f);
}

void verb_usage(const struct verb *v)
{
	fputs("usage: ", stderr);
	synopsis(stderr, v);
	fprintf(stderr, "'raftblk help %s' says more.\n", v->name);
}

void verb_help(const struct verb *v)
{
	fputs("usage: ", stdout);
	synopsis(stdout, v);
	printf("\n%s\n", v->help);
	if (!v->opts || !v->opts->name)
		return;
	if (!v->headings)
		puts("\nOptions:");
	for (const struct opt *o = v->opts; o->name; o++) {
		char left[64], letter[8] = "";

		if (v->headings && v->headings[o->id])
			printf("\n%s:\n", v->headings[o->id]);
		if (v->letters && (size_t)(o - v->opts) < strlen(v->letters))
			snprintf(letter, sizeof(letter), "-%c, ", v->letters[o - v->opts]);
		snprintf(left, sizeof(left), "%s--%s%s%s", letter, o->name, o->arg ? " " : "",
			 o->arg ? o->arg : "");
		printf("  %-29s %s\n", left, o->help);
	}
}

static int set_option(struct args *a, const struct opt *o, const char *value)
{
	int given = 0;

	for (int i = 0; i < a->nr_list; i++)
		given += a->list[i].id == o->id;
	if (given == ARGS_MAX)
		return fail(-1, "--%s can be given %d times at most%s", o->name, ARGS_MAX,
			    o->id != OPT_START ? "" :
			    "; for more units, make a systemd target with Wants= for them, and give that");
	if (repeats(o)) {
		a->list[a->nr_list].id = o->id;
		a->list[a->nr_list++].value = value;
	}
	a->opt[o->id] = value;
	return 0;
}

/*
 * Take an option with the @value in its own word, or else with the @next word; each may be NULL.
 * Return how many words that takes, or 0 after an error.  So do the two functions below.
 */
static int take_option(struct args *a, const struct opt *o, const char *value, const char *next)
{
	if (a->opt[o->id] && !repeats(o))
		return fail(0, "--%s is given twice", o->name);
	if (!o->arg && value)
		return fail(0, "--%s takes no value", o->name);
	if (!o->arg || value)
		return set_option(a, o, value ?: "") ? 0 : 1;
	if (!next)
		return fail(0, "--%s needs a value: %s", o->name, o->arg);
	return set_option(a, o, next) ? 0 : 2;
}

/* As in --wait=5 */
static int parse_long(struct args *a, const char *word, const char *next)
{
	const char *name = word + 2;
	size_t len = strcspn(name, "=");

	for (const struct opt *o = a->verb->opts; o && o->name; o++)
		if (strlen(o->name) == len && !strncmp(o->name, name, len))
			return take_option(a, o, name[len] ? name + len + 1 : NULL, next);
	/* Each verb takes this, for the cause of a failure; see main.c. */
	if (!strcmp(word, "--json"))
		return 1;
	return fail(0, "unknown option %s", word);
}

/* As in -w5 or -nE */
static int parse_letters(struct args *a, const char *word, const char *next)
{
	const char *letters = a->verb->letters ?: "", *letter;

	for (const char *p = word + 1; (letter = strchr(letters, *p)); p++) {
		const struct opt *o = &a->verb->opts[letter - letters];

		if (o->arg || !p[1])
			return take_option(a, o, p[1] ? p + 1 : NULL, next);
		if (!take_option(a, o, NULL, NULL))
			return 0;
	}
	return fail(0, "unknown option %s", word);
}

static int check_required(const struct args *a)
{
	const struct verb *v = a->verb;

	if (a->nr_pos < v->min)
		return fail(-1, "missing argument: expected %s", v->args);
	if (v->has_command && !a->opt[OPT_COMMAND] && (!a->command || !a->command[0]))
		return fail(-1, "the command is missing; it follows after --");
	/* A volume in a pool has the address of the pool. */
	if (v->pools == POOLS_BY_FULL_NAME && a->nr_pos &&
	    (strchr(a->pos[0], '/') || a->opt[OPT_FROM]))
		return 0;
	for (const struct opt *o = v->opts; o && o->name; o++) {
		if (o->use & REQUIRED && !a->opt[o->id])
			return fail(-1, "--%s %s is needed", o->name, o->arg);
	}
	return 0;
}

/* Return 0 to run the verb, or an exit code + 1 if there is nothing left to do. */
int args_parse(struct args *a, const struct verb *v, int argc, char **argv)
{
	bool only_pos = false;
	int i = 0;

	memset(a, 0, sizeof(*a));
	a->verb = v;
	if (argc > 0 && !strcmp(argv[0], "help") && strcmp(v->name, "help")) {
		if (argc > 2)
			return fail(EXIT_USAGE, "nothing was done, because 'help' asks for help, and is no "
				    "name for a volume; see 'raftblk help %s'", v->name) + 1;
		verb_help(v);
		return EXIT_OK + 1;
	}
	while (i < argc) {
		if (v->has_command && !strcmp(argv[i], "--")) {
			a->command = &argv[i + 1];
			break;
		} else if (!only_pos && !strcmp(argv[i], "--")) {
			only_pos = true;
			i++;
		} else if (!only_pos && (!strcmp(argv[i], "--help") || !strcmp(argv[i], "-h"))) {
			verb_help(v);
			return EXIT_OK + 1;
		} else if (!only_pos && argv[i][0] == '-' && argv[i][1]) {
			const char *next = i + 1 < argc ? argv[i + 1] : NULL;
			int n = (argv[i][1] == '-' ? parse_long : parse_letters)(a, argv[i], next);

			if (!n)
				goto usage;
			i += n;
		} else {
			if (a->nr_pos >= v->max) {
				fail(0, "unexpected argument '%s'%s", argv[i],
				     v->has_command ? "; the command follows after --" : "");
				goto usage;
			}
			a->pos[a->nr_pos++] = argv[i++];
		}
	}
	if (!check_required(a))
		return 0;
usage:
	a->refused = i < argc && !a->command ? &argv[i] : NULL;
	verb_usage(v);
	return EXIT_USAGE + 1;
}

bool args_is(const struct args *a, enum opt_id id, const char *value)
{
	return a->opt[id] && !strcmp(a->opt[id], value);
}

const struct opt *args_misfit(const struct args *a, enum opt_use jobs)
{
	for (const struct opt *o = a->verb->opts; o->name; o++)
		if (a->opt[o->id] && !(o->use & jobs))
			return o;
	return NULL;
}

unsigned int args_count(const char *option, const char *text, unsigned int most)
{
	char *end;
	unsigned long n = strtoul(text, &end, 10);

	if (isdigit((unsigned char)text[0]) && !*end && n && n <= most)
		return n;
	fail(0, "%s is a number from 1 to %u, not '%s'", option, most, text);
	return 0;
}

int args_first_missing(const struct args *a)
{
	return a->nr_pos < a->verb->max ? 0 : -1;
}
