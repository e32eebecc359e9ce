// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>

#include "json.h"

void j_set_u64(struct json_object *j, const char *name, u64 value)
{
	json_object_object_add(j, name, json_object_new_uint64(value));
}

void j_set_str(struct json_object *j, const char *name, const char *value)
{
	json_object_object_add(j, name, json_object_new_string(value));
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

void j_print(struct json_object *j)
{
	puts(json_object_to_json_string_ext(j, JSON_C_TO_STRING_PRETTY |
					    JSON_C_TO_STRING_NOSLASHESCAPE));
	json_object_put(j);
}
