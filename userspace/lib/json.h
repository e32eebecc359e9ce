/* SPDX-License-Identifier: GPL-2.0 */
/* Reading and printing JSON objects. */
#ifndef RAFTBLK_TOOL_JSON_H
#define RAFTBLK_TOOL_JSON_H

#include <json-c/json.h>

#include "../../kernel/core/base/port.h"

/* fields of an object; 0, "" or false if missing */
u64 j_u64(struct json_object *j, const char *name);
const char *j_str(struct json_object *j, const char *name);
bool j_bool(struct json_object *j, const char *name);
struct json_object *j_get(struct json_object *j, const char *name);

/* Set a field, or replace it. */
void j_set_u64(struct json_object *j, const char *name, u64 value);
void j_set_str(struct json_object *j, const char *name, const char *value);

/* Return a field that is an array.  If it is missing, add an empty one. */
struct json_object *j_array(struct json_object *j, const char *name);

/* Set @item to each element of @array, which may be NULL. */
#define j_for_each(item, array) \
	for (size_t item##_i = 0; (array) && item##_i < json_object_array_length(array) && \
	     ((item) = json_object_array_get_idx(array, item##_i)); item##_i++)

/* Print it for --json, and free it. */
void j_print(struct json_object *j);

#endif /* RAFTBLK_TOOL_JSON_H */
