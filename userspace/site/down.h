/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Taking a volume of any kind down on this machine.  With shards, the majority of each one counts.
 * Both functions return an exit code.
 */
#ifndef RAFTBLK_TOOL_DOWN_H
#define RAFTBLK_TOOL_DOWN_H

#include "../module/nl.h"

/* What to do if the device is in use */
enum down_mode {
	DOWN_IF_UNUSED,
	DOWN_UNMOUNT,	/* unmount it, and give its users time to end */
	DOWN_FORCE,	/* fail its I/O */
};

int down_volume(struct nl *nl, struct nl_volume *vol, enum down_mode mode);

/* The same for a member that comes up again at once, so other machines need not be asked. */
int down_device(struct nl *nl, struct nl_volume *vol, enum down_mode mode);

#endif /* RAFTBLK_TOOL_DOWN_H */
