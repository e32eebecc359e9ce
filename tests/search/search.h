/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A breadth-first search through all states of a small case.  A program is this engine, linked with
 * one model.
 *
 * A state is a few bytes.  A model keeps each large part, such as one member's memory, in a set of
 * its own (set.h), and puts only the part's number into the state.  It can also remember what an
 * event has done to a part, so that the product's code runs only once for that pair.
 */
#ifndef SEARCH_H
#define SEARCH_H

#include "set.h"

#define STEP_TEXT_MAX	160

/**
 * struct search_case - one set of bounds
 * @about: the bounds in words
 * @large: only `--large` runs this case, because it takes long
 * @needs: bit i: the search fails unless search_saw(i) is called
 * @bounds: for the model
 */
struct search_case {
	const char *name;
	const char *about;
	bool large;
	u64 needs;
	const void *bounds;
};

/**
 * struct search_model - what is searched
 * @cases: ends with a case that has no name
 * @events: the names of the numbers for search_saw(): each kind of step, and results such as a
 *	commit
 * @size: bytes of a state.  Padding must be zero
 * @begin: fill in the first state, which is zeros before.  All sets are empty
 * @expand: call search_reach() for each step that is possible in @state
 * @name_step: put a step into words, at most STEP_TEXT_MAX bytes.  The words must tell it from the
 *	other steps of @state, and must not depend on the numbers that sets have given
 * @describe: print @state for people.  Each line begins with "# "
 */
struct search_model {
	const struct search_case *cases;
	const char * const *events;
	size_t size;
	void (*begin)(const void *bounds, void *state);
	void (*expand)(const void *state);
	void (*name_step)(const void *state, u32 step, char *text);
	void (*describe)(const void *state);
};

extern const struct search_model search_model;

/* @step leads to @state.  @fault: NULL, or the rule that it breaks. */
void search_reach(u32 step, const void *state, const char *fault);

void search_saw(u32 event);

#endif /* SEARCH_H */
