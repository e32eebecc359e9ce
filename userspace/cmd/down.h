/* SPDX-License-Identifier: GPL-2.0 */
/* Taking one volume down, with the options --force and --unmount.  Both return an exit code. */
#ifndef RAFTBLK_TOOL_DOWN_H
#define RAFTBLK_TOOL_DOWN_H

#include "../module/nl.h"
#include "args.h"

int down_volume(struct nl *nl, struct nl_volume *vol, const struct args *a);

/* The same for a member that comes up again at once, so other machines need not be asked. */
int down_device(struct nl *nl, struct nl_volume *vol, const struct args *a);

#endif /* RAFTBLK_TOOL_DOWN_H */
