/* SPDX-License-Identifier: GPL-2.0 */
/* Reading and printing JSON objects. */
#ifndef RAFTBLK_TOOL_JSON_H
#define RAFTBLK_TOOL_JSON_H

#include <json-c/json.h>

#include "../../kernel/core/base/port.h"

/* fields of an object; 0, "" or false if missing */
u64 j_u64(struct json_object *j, const char *name);
s64 j_s64(struct json_object *j, const char *name);
const char *j_str(struct json_object *j, const char *name);
bool j_bool(struct json_object *j, const char *name);
struct json_object *j_get(struct json_object *j, const char *name);

/* Print it for --json. */
void j_print(struct json_object *j);

#endif /* RAFTBLK_TOOL_JSON_H */
