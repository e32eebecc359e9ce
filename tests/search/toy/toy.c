// SPDX-License-Identifier: GPL-2.0
/*
 * A model whose answers are known, for ../selftest: a token walks over a square.  Its place is in
 * a large part, so that the packed sets are used as well.
 */
#include <stdio.h>

#include "../search.h"

#define SIDE	300

enum { RIGHT, UP, BACK };

/* @trap: a place that breaks the rule, if not 0, 0. */
struct bounds {
	u64 trap[2];
};

struct place {
	u64 x;
	u64 unused[99];
	u64 y;
};

/* The steps are large, so that a change fills a word. */
#define STRIDE	0x00d1b54a32d192edULL

static struct set places = { .size = sizeof(struct place), .packed = true };
static const struct bounds *bounds;

static void begin(const void *case_bounds, void *state)
{
	bounds = case_bounds;
	*(u32 *)state = set_add(&places, &(struct place){ }, NULL);
}

static void walk(u32 step, struct place to)
{
	bool trapped = to.x == bounds->trap[0] * STRIDE && to.y == bounds->trap[1] * STRIDE;
	u32 state = set_add(&places, &to, NULL);

	search_saw(step);
	search_reach(step, &state, trapped ? "the token is in the trap" : NULL);
}

static void expand(const void *state)
{
	struct place at;

	set_get(&places, *(const u32 *)state, &at);
	if (at.x < (SIDE - 1) * STRIDE)
		walk(RIGHT, (struct place){ .x = at.x + STRIDE, .y = at.y });
	if (at.y < (SIDE - 1) * STRIDE)
		walk(UP, (struct place){ .x = at.x, .y = at.y + STRIDE });
}

static const char * const steps[] = { [RIGHT] = "right", [UP] = "up", [BACK] = "back" };

static void name_step(const void *state, u32 step, char *text)
{
	strcpy(text, steps[step]);
}

static void describe(const void *state)
{
}

static const struct search_case cases[] = {
	{ "square", "no trap", false, 1 << RIGHT | 1 << UP, &(const struct bounds){ } },
	{ "trap", "a trap", true, 0, &(const struct bounds){ { 2, 1 } } },
	{ "back", "a step that never comes", true, 1 << BACK, &(const struct bounds){ } },
	{ }
};

const struct search_model search_model = {
	cases, steps, sizeof(u32), begin, expand, name_step, describe
};
