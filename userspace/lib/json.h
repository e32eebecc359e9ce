/* SPDX-License-Identifier: GPL-2.0 */
/* JSON as output. */
#ifndef RAFTBLK_TOOL_JSON_H
#define RAFTBLK_TOOL_JSON_H

#include <stdio.h>
#include <json-c/json.h>

#include "../../kernel/core/base/port.h"

/* Set a field, or replace it. */
void j_set_u64(struct json_object *j, const char *name, u64 value);
void j_set_str(struct json_object *j, const char *name, const char *value);
void j_set_bool(struct json_object *j, const char *name, bool value);

/* Return a field that is an array.  If it is missing, add an empty one. */
struct json_object *j_array(struct json_object *j, const char *name);

/* Add a field that is an empty object, and return that. */
struct json_object *j_object(struct json_object *j, const char *name);
/* The same at the end of an array */
struct json_object *j_append(struct json_object *array);

/* Print it for --json, and free it. */
void j_print(struct json_object *j);
void j_print_line(FILE *out, struct json_object *j);

#endif /* RAFTBLK_TOOL_JSON_H */
