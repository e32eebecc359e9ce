/* SPDX-License-Identifier: GPL-2.0 */
/* The facts for the verdict, from what status --json says of a volume. */
#ifndef RAFTBLK_TOOL_FACTS_H
#define RAFTBLK_TOOL_FACTS_H

#include <json-c/json.h>

#include "../../kernel/core/raft/raft.h"
#include "../../kernel/core/verdict/verdict.h"

#define ELECTION_MS	(RAFT_ELECTION_NS / RAFTBLK_NSEC_PER_MSEC)
#define DISK_SILENT_MS	5000	/* a disk may be busy for some seconds */

/* Member i of @f is element i of "members". */
void facts_read(struct json_object *vol, struct raftblk_facts *f);

/* What is wrong with a member that answers: enum raftblk_trouble. */
u32 facts_troubles(struct json_object *member);

#endif /* RAFTBLK_TOOL_FACTS_H */
