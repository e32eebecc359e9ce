// SPDX-License-Identifier: GPL-2.0
#include <json-c/json.h>

#include "spec_gen.h"

static struct json_object *flags_json(const struct spec_enum *e, u64 value)
{
	struct json_object *list = json_object_new_array();

	for (unsigned int i = 0; i < e->nr; i++)
		if (value & (1ULL << i))
			json_object_array_add(list, json_object_new_string(e->names[i]));
	return list;
}

/* A value without a name in the table comes from a newer module, so show it as a number. */
static struct json_object *number_json(const struct spec_attr *a, u64 value)
{
	if (a->flags)
		return flags_json(a->values, value);
	if (a->values && value < a->values->nr && a->values->names[value])
		return json_object_new_string(a->values->names[value]);
	return json_object_new_uint64(value);
}

static struct json_object *field_json(const void *obj, const struct spec_attr *a)
{
	if (a->multi)
		return spec_json_list(spec_value(void *, obj, a));
	if (a->type == SPEC_NEST)
		return spec_json(&spec_value(struct spec_head, obj, a));
	if (a->type == SPEC_STRING || a->type == SPEC_BINARY)
		return json_object_new_string(spec_value(const char *, obj, a));
	if (a->type == SPEC_FLAG || a->type == SPEC_BOOL)
		return json_object_new_boolean(spec_value(bool, obj, a));
	if (a->type == SPEC_S32 || a->type == SPEC_S64)
		return json_object_new_int64(spec_value(s64, obj, a));
	return number_json(a, spec_value(u64, obj, a));
}

struct json_object *spec_json(const void *obj)
{
	struct json_object *j = json_object_new_object();

	spec_for_each(a, obj)
		json_object_object_add(j, a->name, field_json(obj, a));
	return j;
}

struct json_object *spec_json_list(const void *list)
{
	struct json_object *j = json_object_new_array();

	for (const struct spec_head *item = list; item; item = item->next)
		json_object_array_add(j, item->set == &spec_set_number ?
				      field_json(item, item->set->attrs) : spec_json(item));
	return j;
}
