/* SPDX-License-Identifier: GPL-2.0 */
/* Ask the leader to share a volume, to fence a machine, or to lift a fence. */
#ifndef RAFTBLK_TOOL_ACCESS_H
#define RAFTBLK_TOOL_ACCESS_H

#include "../module/target.h"

/* All return an exit code, and have reported an error. */

int access_parse_shared(const char *text, bool *shared);
int access_share(const struct target *t, bool shared);

/* @id is that of a member or of a client.  After an error, each of these can be repeated. */
int access_fence(const struct target *t, u32 id);

/* The same for a client that is being removed, or is gone already. */
int access_shut_out(const struct target *t, u32 id);

/* Ask the leaders.  With shards, a machine is fenced only if it is so in all of them. */
int access_is_fenced(const struct target *t, u32 id, bool *fenced);

/* Lift the present fence, but none that is made meanwhile. */
int access_unfence(const struct target *t, u32 id, bool *was_fenced);

#endif /* RAFTBLK_TOOL_ACCESS_H */
