/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_TOP_H
#define RAFTBLK_TOP_H

#include <json-c/json.h>

#include "../../kernel/core/base/port.h"

/*
 * Show how much the volumes do: what was counted since @before (NULL: nothing yet), which was
 * seen @ms earlier.
 */
void top_show(struct json_object *volumes, struct json_object *before, u64 ms);

#endif /* RAFTBLK_TOP_H */
