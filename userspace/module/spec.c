// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/error.h"
#include "spec.h"

#define for_each_attr(a, set) \
	for (const struct spec_attr *a = (set)->attrs; a < (set)->attrs + (set)->nr; a++)

static const char no_text[] = "";

static void *or_exit(void *memory)
{
	if (!memory)
		exit(fail(EXIT_ERROR, "out of memory"));
	return memory;
}

static void *init(struct spec_head *obj, const struct spec_set *set)
{
	*obj = (struct spec_head){ .set = set, .refs = 1 };
	for_each_attr(a, set) {
		if (a->type == SPEC_STRING || a->type == SPEC_BINARY)
			spec_value(const char *, obj, a) = no_text;
		else if (a->type == SPEC_NEST && !a->multi)
			init(&spec_value(struct spec_head, obj, a), a->nested);
	}
	return obj;
}

void *spec_new(const struct spec_set *set)
{
	return init(or_exit(calloc(1, set->size)), set);
}

void *spec_append(void *list, const struct spec_set *set)
{
	void **end = list;

	while (*end)
		end = &((struct spec_head *)*end)->next;
	*end = spec_new(set);
	return *end;
}

/* A text may be a key. */
static void free_text(const char *text)
{
	if (text == no_text)
		return;
	explicit_bzero((char *)text, strlen(text));
	free((char *)text);
}

static void free_fields(struct spec_head *obj)
{
	for_each_attr(a, obj->set) {
		if (a->multi)
			spec_put(spec_value(void *, obj, a));
		else if (a->type == SPEC_NEST)
			free_fields(&spec_value(struct spec_head, obj, a));
		else if (a->type == SPEC_STRING || a->type == SPEC_BINARY)
			free_text(spec_value(const char *, obj, a));
	}
}

void *spec_get(void *obj)
{
	if (obj)
		((struct spec_head *)obj)->refs++;
	return obj;
}

void spec_put(void *obj)
{
	for (struct spec_head *head = obj, *next; head && !--head->refs; head = next) {
		next = head->next;
		free_fields(head);
		free(head);
	}
}

void spec_put_variable(void *variable)
{
	spec_put(*(void **)variable);
}

void spec_mark(void *obj, u8 *has)
{
	if (!*has)
		*has = ++((struct spec_head *)obj)->positions;
}

void spec_copy_text(const char **field, const char *text, size_t most)
{
	const char *old = *field;

	*field = or_exit(strndup(text, most));
	free_text(old);
}

size_t list_count(const void *list)
{
	size_t nr = 0;

	for (const struct spec_head *item = list; item; item = item->next)
		nr++;
	return nr;
}

const struct spec_attr *spec_next(const void *obj, const struct spec_attr *after)
{
	u8 done = after ? spec_has(obj, after) : 0;
	const struct spec_attr *next = NULL;
	const struct spec_head *head = obj;

	for_each_attr(a, head->set)
		if (spec_has(obj, a) > done && (!next || spec_has(obj, a) < spec_has(obj, next)))
			next = a;
	return next;
}

const char *spec_format_word(const struct spec_enum *e, u64 value, char *buf)
{
	sprintf(buf, "%" PRIu64, value);
	return value < e->nr && e->names[value] ? e->names[value] : buf;
}
