/* SPDX-License-Identifier: GPL-2.0 */
/* What the tool adds when a verb has failed with the exit @code. */
#ifndef RAFTBLK_TOOL_FAILURE_H
#define RAFTBLK_TOOL_FAILURE_H

#include "args.h"

/* If the user may have left out the pool before a volume's name, say so. */
void failure_suggest_pool(const struct args *a, int code);

/* Print the cause for programs; see Documentation/errors.md. */
void failure_print_json(const struct args *a, int code);

#endif /* RAFTBLK_TOOL_FAILURE_H */
