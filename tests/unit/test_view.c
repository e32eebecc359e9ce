// SPDX-License-Identifier: GPL-2.0
/* A member sends its view to its clients. */
#include "../../kernel/core/replica/internal.h"
#include "world.h"

#define EARLY	(RAFTBLK_CLIENT_IDS + 1)
#define LATE	(RAFTBLK_CLIENT_IDS + 2)

static bool reaches_all(const struct raftblk_replica *rep, u32 id, u32 role)
{
	return true;
}

static u32 views_sent(u32 client)
{
	u32 nr = 0;

	for (u32 i = 0; i < W1->nr_msg; i++)
		nr += W1->msg[i].type == RAFTBLK_MSG_VIEW && W1->msg[i].to == client;
	return nr;
}

static void start_with_client(void)
{
	start_idle();
	W1->rep.params.reaches = reaches_all;
	raftblk_replica_connected(&W1->rep, now, EARLY);
	pass(1000);
}

REPLICA_TEST(view_between_looks, "a client is told when a short change in its view is over")
{
	struct raftblk_replica *rep = &W1->rep;
	struct raft_peer *third;
	struct raftblk_msg m;
	u32 before;

	start_with_client();
	before = views_sent(EARLY);
	pass(1000);
	check(before && views_sent(EARLY) == before);

	/* A member is behind only between two looks at health, and a client connects just then. */
	third = &rep->raft.peer[raftblk_config_find(&rep->raft.config, 3)];
	third->progress = RAFT_BEHIND;
	raftblk_replica_connected(rep, now, LATE);
	check(raftblk_view_poll(rep, &m));
	do {
		check(((const struct raftblk_disk_view *)m.body)->behind);
	} while (raftblk_view_poll(rep, &m));
	third->progress = RAFT_STREAM;
	pass(1000);
	check(views_sent(LATE) == 1);
}

REPLICA_TEST(view_short_writer, "a client is told at once when a writer comes")
{
	struct raftblk_replica *rep = &W1->rep;
	struct raftblk_msg m;

	start_with_client();
	check(!raftblk_view_poll(rep, &m));
	rep->quiet.written = true;
	raftblk_view_step(rep);
	check(raftblk_view_poll(rep, &m) && m.to == EARLY);
}

/* The bits of member 3 in the view, if the leader knows this of it: 1 is good, 2 is behind. */
static u32 bits_with(u32 troubles, u64 lag_ms)
{
	struct raftblk_replica *rep = &W1->rep;
	struct raftblk_member_health *h = (void *)raftblk_health_find(rep, 3);
	u32 slot = raftblk_config_find(&rep->raft.config, 3);
	struct raftblk_disk_view v;

	h->seen = troubles;
	h->lag_ms = lag_ms;
	raftblk_replica_view(rep, &v);
	return (le16_to_cpu(v.good) >> slot & 1) | (le16_to_cpu(v.behind) >> slot & 1) << 1;
}

REPLICA_TEST(view_late, "the view counts on no late or deaf member, and a shard keeps its copy")
{
	start_with_client();
	check(bits_with(0, 0) == 1);
	check(bits_with(0, 60000) == 2);
	check(bits_with(RAFTBLK_TROUBLE_STALLED, 60000) == 0);
	check(bits_with(RAFTBLK_TROUBLE_DEAF, 0) == 0);
	W1->rep.super.shard = 1;
	check(bits_with(RAFTBLK_TROUBLE_DEAF, 0) == 2);
	W1->rep.super.shard = 0;
}
