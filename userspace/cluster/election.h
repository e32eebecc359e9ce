/* SPDX-License-Identifier: GPL-2.0 */
/* The volume's setting "election". */
#ifndef RAFTBLK_TOOL_ELECTION_H
#define RAFTBLK_TOOL_ELECTION_H

#include "../module/target.h"

/* Both return an exit code, and have reported an error. */
int election_parse(const char *text, bool *paxos);
int election_set(const struct target *t, bool paxos);

#endif /* RAFTBLK_TOOL_ELECTION_H */
