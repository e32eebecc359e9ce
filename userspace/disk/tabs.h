/* SPDX-License-Identifier: GPL-2.0 */
/* What /etc/fstab and /etc/crypttab expect of a device at the next boot. */
#ifndef RAFTBLK_TOOL_TABS_H
#define RAFTBLK_TOOL_TABS_H

#include "device.h"

/*
 * Refuse a device that one of them names as such, and not by its content.  The next boot would look
 * there in vain.  Return EXIT_OK or an exit code.
 */
int tabs_refuse(const struct device *dev);

#endif /* RAFTBLK_TOOL_TABS_H */
