/* SPDX-License-Identifier: GPL-2.0 */
/* The facts for the verdict, from what the module says of a volume. */
#ifndef RAFTBLK_TOOL_FACTS_H
#define RAFTBLK_TOOL_FACTS_H

#include "../../kernel/core/raft/raft.h"
#include "../../kernel/core/verdict/volume.h"
#include "../module/observe.h"

#define ELECTION_MS	(RAFT_ELECTION_NS / RAFTBLK_NSEC_PER_MSEC)

/* Member i of @f is element i of "members". */
void facts_read(struct nl_volume *vol, struct raftblk_facts *f);

/* Judge by @f, and by what @vol says of its shards and holders. */
void facts_judge(struct nl_volume *vol, const struct raftblk_facts *f,
		 struct raftblk_volume_verdict *v);

/* Does a member not answer?  This works on a client too. */
bool facts_away(struct nl_volume *vol, struct nl_member *member);

/* The set with the member that has this node id; or an empty one. */
u32 facts_bit(struct nl_volume *vol, u64 id);

#endif /* RAFTBLK_TOOL_FACTS_H */
