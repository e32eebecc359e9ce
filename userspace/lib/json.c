// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>

#include "json.h"
#include "text.h"

void j_set_u64(struct json_object *j, const char *name, u64 value)
{
	json_object_object_add(j, name, json_object_new_uint64(value));
}

void j_set_str(struct json_object *j, const char *name, const char *value)
{
	json_object_object_add(j, name, json_object_new_string(value));
}

void j_set_bool(struct json_object *j, const char *name, bool value)
{
	json_object_object_add(j, name, json_object_new_boolean(value));
}

struct json_object *j_array(struct json_object *j, const char *name)
{
	if (!json_object_object_get(j, name))
		json_object_object_add(j, name, json_object_new_array());
	return json_object_object_get(j, name);
}

struct json_object *j_object(struct json_object *j, const char *name)
{
	struct json_object *inner = json_object_new_object();

	json_object_object_add(j, name, inner);
	return inner;
}

struct json_object *j_append(struct json_object *array)
{
	struct json_object *inner = json_object_new_object();

	json_object_array_add(array, inner);
	return inner;
}

/* JSON has to be UTF-8, but paths, names of hosts and what users type can be anything. */
static void print_as(FILE *out, struct json_object *j, int flags)
{
	const char *p = json_object_to_json_string_ext(j, flags | JSON_C_TO_STRING_NOSLASHESCAPE);

	/* The text belongs to @j, which nobody reads again. */
	fprintf(out, "%s\n", utf8_clean((char *)p));
	json_object_put(j);
}

void j_print(struct json_object *j)
{
	print_as(stdout, j, JSON_C_TO_STRING_PRETTY);
}

void j_print_line(FILE *out, struct json_object *j)
{
	print_as(out, j, JSON_C_TO_STRING_PLAIN);
}
