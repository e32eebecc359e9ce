/* SPDX-License-Identifier: GPL-2.0 */
/* Reading what LVM reports as JSON. */
#ifndef RAFTBLK_TOOL_LVM_REPORT_H
#define RAFTBLK_TOOL_LVM_REPORT_H

#include "../lib/json.h"

/* Row @i of one of the tables in @group, or NULL. */
struct json_object *report_row(struct json_object *group, const char *table, size_t i);

/* A field that is missing is "" or 0.  LVM reports numbers as strings. */
const char *report_text(struct json_object *row, const char *field);
u64 report_number(struct json_object *row, const char *field);

/* What follows after @key in one of the tags of this row, or NULL. */
const char *report_tag(struct json_object *row, const char *key);

#endif /* RAFTBLK_TOOL_LVM_REPORT_H */
