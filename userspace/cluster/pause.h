/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The pause: the leader of a pool's volume appends nothing while machines take their snapshots.  It
 * lasts 2.5 s at most.  See "The pause" in Documentation/internals/protocol.md.
 *
 * @nonce names the pause; it is random, and not 0.  @machine is a node id in the root.  All
 * functions return 0, or -errno with nl->error set.  -ESTALE: the pause has ended.
 */
#ifndef RAFTBLK_TOOL_PAUSE_H
#define RAFTBLK_TOOL_PAUSE_H

#include "../../kernel/core/format/entry.h"
#include "../module/group.h"
#include "../module/nl.h"

/*
 * Begin a pause for @takers machines, and get the last entry, which is committed.  A repeated call
 * that gets the same @end proves that nothing was committed in between.  It may get another one,
 * because a new leader does not know the nonce.
 */
int pause_begin(struct nl *nl, const struct group *group, u64 nonce, u32 takers,
		struct raftblk_point *end);

/*
 * Wait until the pause is on, and the voter on @machine has stored the last entry.
 * -ETIMEDOUT: the pause has not begun within about 2 s, or nobody leads; ask again.
 * -ENOENT: @machine has no voter.
 */
int pause_await(struct nl *nl, const struct group *group, u64 nonce, u32 machine);

/*
 * @machine has its snapshot, or has given up; 0 is the command itself.  The pause ends when all
 * takers and the command have said so.  This tries only once, because the pause ends by itself.
 */
int pause_done(struct nl *nl, const struct group *group, u64 nonce, u32 machine);

#endif /* RAFTBLK_TOOL_PAUSE_H */
