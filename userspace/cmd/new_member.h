/* SPDX-License-Identifier: GPL-2.0 */
/* What create and join share: the name, the device and the log device. */
#ifndef RAFTBLK_TOOL_NEW_MEMBER_H
#define RAFTBLK_TOOL_NEW_MEMBER_H

#include "../../kernel/core/format/meta.h"
#include "../disk/overwrite.h"
#include "../module/nl.h"
#include "args.h"

/* Names of volumes are unique on a machine.  Return an exit code. */
int check_name_free(struct nl *nl, const char *name, const char *advice);

/* Open DEV and the log device, if they are blank or may be overwritten.  Return an exit code. */
int open_disks(struct device *dev, const struct args *a, enum ways ways);

/* Everything was checked, and now the devices are overwritten. */
int confirm_loss(const struct device *dev, const struct args *a);

#endif /* RAFTBLK_TOOL_NEW_MEMBER_H */
