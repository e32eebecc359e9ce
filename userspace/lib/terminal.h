/* SPDX-License-Identifier: GPL-2.0 */
/* Colours and progress bars. */
#ifndef RAFTBLK_TOOL_TERMINAL_H
#define RAFTBLK_TOOL_TERMINAL_H

#include "../../kernel/core/base/port.h"

/* Use colours and progress bars only on a terminal. */
bool on_terminal(int fd);
/* "red", "green", "yellow", "bold", "dim" or "off"; returns "" if colour is not wanted. */
const char *color(const char *name);

/* Show a fraction as a bar of # and ., or as a percentage; if @total is 0, everything is done. */
#define PROGRESS_BAR	31
char *progress_bar(u64 done, u64 total, char *bar);
unsigned int percent_of(u64 done, u64 total);

/*
 * Redraw one line on stderr; does nothing if stderr is not a terminal.
 * @bytes: the numbers are sizes
 */
void progress_show(const char *what, u64 done, u64 total, bool bytes);
void progress_end(void);

#endif /* RAFTBLK_TOOL_TERMINAL_H */
