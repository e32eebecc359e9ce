// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>

#include "json.h"

struct json_object *j_get(struct json_object *j, const char *name)
{
	struct json_object *value = NULL;

	if (j)
		json_object_object_get_ex(j, name, &value);
	return value;
}

u64 j_u64(struct json_object *j, const char *name)
{
	return json_object_get_uint64(j_get(j, name));
}

const char *j_str(struct json_object *j, const char *name)
{
	const char *s = json_object_get_string(j_get(j, name));

	return s ? s : "";
}

bool j_bool(struct json_object *j, const char *name)
{
	return json_object_get_boolean(j_get(j, name));
}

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
	if (!j_get(j, name))
		json_object_object_add(j, name, json_object_new_array());
	return j_get(j, name);
}

void j_print(struct json_object *j)
{
	puts(json_object_to_json_string_ext(j, JSON_C_TO_STRING_PRETTY |
					    JSON_C_TO_STRING_NOSLASHESCAPE));
	json_object_put(j);
}
