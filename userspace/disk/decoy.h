/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What keeps e2fsck away from a member that has adopted its device.
 *
 * If e2fsck finds no superblock, it looks for a spare one, and rebuilds the filesystem from the
 * first that it finds.  The adopted data still has its spares in their places.  But e2fsck looks
 * first where a filesystem with blocks of 1 KiB has one.  There the member has a decoy: a
 * superblock with a feature that e2fsck does not know, so it gives up.  libblkid and mount do not
 * look there.
 */
#ifndef RAFTBLK_TOOL_DECOY_H
#define RAFTBLK_TOOL_DECOY_H

#include "../../kernel/core/format/meta.h"
#include "device.h"

/* The member's areas begin this much later, so that the decoy is in none of them. */
#define DECOY_ROOM	(8ULL << 20)

/* Both do nothing without that room, and do not flush.  They return 0 or -errno. */
int decoy_write(const struct device *dev, const struct raftblk_super *s);
int decoy_erase(const struct device *dev, const struct raftblk_super *s);

/* Before a plain device is adopted: warn if @s gets no decoy. */
void decoy_tell_missing(const struct device *dev, const struct raftblk_super *s);

/* Afterwards: say which programs would destroy the member on @path. */
void decoy_tell_rest(const char *path, const struct raftblk_super *s);

#endif /* RAFTBLK_TOOL_DECOY_H */
