/* SPDX-License-Identifier: GPL-2.0 */
/* What the user may have meant with a command line that has failed. */
#ifndef RAFTBLK_TOOL_HINT_H
#define RAFTBLK_TOOL_HINT_H

#include "args.h"

/* Print at most one line.  Return whether there was a hint.  @code: the exit code */
bool hint_print(const struct args *a, int code);

#endif /* RAFTBLK_TOOL_HINT_H */
