/* SPDX-License-Identifier: GPL-2.0 */
/* The option --adopt of create and join.  All that return something return an exit code. */
#ifndef RAFTBLK_TOOL_ADOPT_H
#define RAFTBLK_TOOL_ADOPT_H

#include "../disk/adoption.h"
#include "../disk/layout.h"
#include "args.h"

/* Do the other options go with it? */
int adopt_check_options(const struct args *a);

/* Open DEV and the log device, and undo an adoption that was interrupted.  See open_disks(). */
int adopt_open(struct device *dev, const struct args *a, struct adoption *ad);

/* For create: complete @req, whose volume is 0 or --size. */
int adopt_request(const struct device *dev, const struct args *a, const struct adoption *ad,
		  struct layout_request *req);

/* Like format_layout().  If there is no room, say what would make it. */
int adopt_layout(const struct device *dev, const struct adoption *ad,
		 const struct layout_request *req, struct raftblk_super *s);

/* For --dry-run */
void adopt_show(const struct device *dev, const struct adoption *ad, const struct raftblk_super *s,
		bool joins);

/* Ask before something is overwritten that may be data. */
int adopt_confirm(const struct device *dev, const struct args *a, const struct adoption *ad,
		  const struct raftblk_super *s, bool joins);

/* The command has failed, and has closed the device.  Give the data back, even from a member. */
void adopt_undo(const char *path, const struct adoption *ad);

#endif /* RAFTBLK_TOOL_ADOPT_H */
