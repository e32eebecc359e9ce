/* SPDX-License-Identifier: GPL-2.0 */
/* A disk that fails for a moment may be back under another name, while its member is still up. */
#ifndef RAFTBLK_COMEBACK_H
#define RAFTBLK_COMEBACK_H

#include <limits.h>

#include "../disk/scan.h"
#include "../module/nl.h"

/* Return the volume of @disk if it is up on this machine, else NULL.  The caller frees it. */
struct nl_volume *comeback_volume(struct nl *nl, const struct copy *disk);

/* Has the member that is up for @vol lost a disk, and is @disk that one? */
bool comeback_is_due(struct nl_volume *vol, const struct copy *disk);

/**
 * comeback_prepare() - if @disk has come back, take its member down
 * @path: the device to bring up; it is changed if @disk has only the log
 *
 * systemd may do this only a few times a day, because each return disturbs the volume.
 *
 * Return: EXIT_OK, also if there is nothing to do; or an exit code.
 */
int comeback_prepare(struct nl *nl, const struct copy *disk, char path[PATH_MAX]);

#endif /* RAFTBLK_COMEBACK_H */
