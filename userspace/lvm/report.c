// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>

#include "report.h"

struct json_object *report_row(struct json_object *group, const char *table, size_t i)
{
	struct json_object *rows = json_object_object_get(group, table);

	if (!json_object_is_type(rows, json_type_array))
		return NULL;
	return json_object_array_get_idx(rows, i);
}

const char *report_text(struct json_object *row, const char *field)
{
	return json_object_get_string(json_object_object_get(row, field)) ?: "";
}

u64 report_number(struct json_object *row, const char *field)
{
	return strtoull(report_text(row, field), NULL, 10);
}

const char *report_tag(struct json_object *row, const char *key)
{
	const char *tag = report_text(row, "lv_tags");

	while (tag && strncmp(tag, key, strlen(key))) {
		tag = strchr(tag, ',');
		tag = tag ? tag + 1 : NULL;
	}
	return tag ? tag + strlen(key) : NULL;
}
