/* SPDX-License-Identifier: GPL-2.0 */
/* Which machines to ask for a group's leader, and in which order. */
#ifndef RAFTBLK_ROUTE_H
#define RAFTBLK_ROUTE_H

#include "../format/config.h"

/* What the asking machine knows of a peer.  A lower rank is asked earlier. */
enum raftblk_rank {
	RAFTBLK_RANK_LEADER,
	RAFTBLK_RANK_COPY,	/* it answers, and has a copy of the shard */
	RAFTBLK_RANK_SELF,
	RAFTBLK_RANK_CONNECTED,
	RAFTBLK_RANK_SILENT,	/* an attempt may take seconds */
};

/* The asking machine's own part in the group. */
enum raftblk_origin {
	RAFTBLK_FROM_MEMBER,	/* it is the first to hear of a new leader */
	RAFTBLK_FROM_DISKLESS,	/* a member whose disk has failed cannot name a new leader */
	RAFTBLK_FROM_OUTSIDE,	/* a client, or a root that asks a group which borrows from it */
};

/**
 * struct raftblk_ask_route - @nr addresses, sorted by their @rank; begins as zeros
 */
struct raftblk_ask_route {
	u32 nr;
	struct raftblk_addr addr[RAFTBLK_MAX_MEMBERS];
	enum raftblk_rank rank[RAFTBLK_MAX_MEMBERS];
};

/* An address that is added twice keeps its lower rank. */
void raftblk_route_add(struct raftblk_ask_route *r, const struct raftblk_addr *addr,
		       enum raftblk_rank rank);

/* All peers are added.  Drop those that know no more than the asking machine does. */
void raftblk_route_trim(struct raftblk_ask_route *r, enum raftblk_origin origin);

#endif /* RAFTBLK_ROUTE_H */
