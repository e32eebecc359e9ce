/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Moving data between its places on a plain device and those on a member.  After a power cut at any
 * moment, move_resume() leads to the plain device.  See Documentation/internals/adoption.md.
 *
 * All of these return EXIT_OK or an exit code.
 */
#ifndef RAFTBLK_TOOL_MOVE_H
#define RAFTBLK_TOOL_MOVE_H

#include "../../kernel/core/format/meta.h"
#include "device.h"

/* Move the data to where member @s has it.  The first MiB then has a label, see head.h. */
int move_in(const struct device *dev, const struct raftblk_super *s);

/*
 * Move @sectors of data out of member @s, whose units are all in their first slots.
 * @skip_bad: see struct copier
 */
int move_out(const struct device *dev, const struct raftblk_super *s, u64 sectors, bool skip_bad);

/* Was a move interrupted?  A whole superblock says no, unless it has RAFTBLK_RETIRED. */
bool move_is_pending(const struct device *dev);

/*
 * If move_is_pending(), make the device a plain one.  Refuse if its data might be wrong then.
 * @force: only say so, skip bad blocks, and overwrite what another program has put there since
 */
int move_resume(const struct device *dev, bool force);

#endif /* RAFTBLK_TOOL_MOVE_H */
