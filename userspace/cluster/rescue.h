/* SPDX-License-Identifier: GPL-2.0 */
/* Whether a copy should become a new volume.  An int that is returned is an exit code. */
#ifndef RAFTBLK_TOOL_CLUSTER_RESCUE_H
#define RAFTBLK_TOOL_CLUSTER_RESCUE_H

#include "../disk/rescue.h"
#include "../module/target.h"

/* The device of 'raftblk rescue', and its options; NULL if they are not given */
struct rescue_request {
	const char *path, *name, *addr, *log_device;
	bool dry_run, look, force, yes, no_up;
};

/* Say how new the copy on @path is, and what may be missing. */
void rescue_show(const char *path, const struct find *f);

/* List the other members, and refuse if one is up. */
int rescue_check_alone(const struct find *f);

/* Take the new address into @f.  The second one also has the user agree to a new volume. */
int rescue_take_address(const struct rescue_request *q, struct find *f);
int rescue_prepare(const struct rescue_request *q, struct find *f);

/* All of these for the disk of a plain volume, and then make_new(). */
int rescue_member(const struct device *dev, const struct rescue_request *q, struct find *f);

/* rescue_look.c.  Make the new volume on a snapshot of @path, whose content is @f. */
int rescue_look(const char *path, struct find *f);

#endif /* RAFTBLK_TOOL_CLUSTER_RESCUE_H */
