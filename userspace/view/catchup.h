/* SPDX-License-Identifier: GPL-2.0 */
/* Progress of a member that catches up: how far, how fast, how long. */
#ifndef RAFTBLK_TOOL_CATCHUP_H
#define RAFTBLK_TOOL_CATCHUP_H

#include "../module/spec_gen.h"

#define CATCHUP_TEXT	256

/* Describe a volume's "catchup" in one line.  @source: its name.  @text: CATCHUP_TEXT bytes. */
char *catchup_text(struct nl_catchup *catchup, const char *source, char *text);

/* Append how long the rest takes: ", 3 min left".  @size: room in @text */
void catchup_add_left(char *text, size_t size, u64 ms);

#endif /* RAFTBLK_TOOL_CATCHUP_H */
