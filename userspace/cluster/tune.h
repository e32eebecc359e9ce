/* SPDX-License-Identifier: GPL-2.0 */
/* A volume's timeout and read mode, and a member's rates. */
#ifndef RAFTBLK_TOOL_CLUSTER_TUNE_H
#define RAFTBLK_TOOL_CLUSTER_TUNE_H

#include "../module/command.h"
#include "../module/target.h"

/* Apply them on this machine, and have the leader store them.  Return an exit code. */
int tune_volume(const struct target *t, const struct nl_settings *s);

/* Has that just ended with @ret because the leader refuses them?  Then nothing has changed. */
bool tune_was_refused(int ret);

#endif /* RAFTBLK_TOOL_CLUSTER_TUNE_H */
