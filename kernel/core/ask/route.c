// SPDX-License-Identifier: GPL-2.0
#include "route.h"

static void route_remove(struct raftblk_ask_route *r, u32 i)
{
	for (r->nr--; i < r->nr; i++) {
		r->addr[i] = r->addr[i + 1];
		r->rank[i] = r->rank[i + 1];
	}
}

void raftblk_route_add(struct raftblk_ask_route *r, const struct raftblk_addr *addr,
		       enum raftblk_rank rank)
{
	u32 i;

	for (i = 0; i < r->nr; i++) {
		if (!raftblk_addr_same(&r->addr[i], addr))
			continue;
		if (r->rank[i] <= rank)
			return;
		route_remove(r, i);
	}
	if (r->nr == ARRAY_SIZE(r->addr))
		return;
	for (i = r->nr++; i && r->rank[i - 1] > rank; i--) {
		r->addr[i] = r->addr[i - 1];
		r->rank[i] = r->rank[i - 1];
	}
	r->addr[i] = *addr;
	r->rank[i] = rank;
}

void raftblk_route_trim(struct raftblk_ask_route *r, enum raftblk_origin origin)
{
	if (origin == RAFTBLK_FROM_OUTSIDE || r->nr < 2)
		return;
	if (origin == RAFTBLK_FROM_MEMBER || r->rank[0] == RAFTBLK_RANK_LEADER)
		r->nr = 1;
	else if (r->rank[0] == RAFTBLK_RANK_SELF)
		route_remove(r, 0);
}
