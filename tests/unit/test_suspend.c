// SPDX-License-Identifier: GPL-2.0
/* Sharing suspends the write cache.  The tests play the device, and a client that owns it. */
#include "../../kernel/core/device/writeback.h"
#include "../../kernel/core/replica/admin/admin.h"
#include "../../userspace/port/format_user.h"
#include "peers.h"

#define CLIENT	(RAFTBLK_CLIENT_IDS + 1)
#define WAITS	1

static struct raftblk_change asked;

static int change(struct raftblk_change c)
{
	asked = c;
	return change_now(W1, &asked);
}

static int share(bool shared)
{
	return change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_SHARE, .shared = shared });
}

static int cache(bool on)
{
	return change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_CACHE, .writeback = on });
}

/* ---- the leader is the owner ---- */

static void leader_caches(void)
{
	static struct raftblk_open open;

	start_upgraded(3, RAFTBLK_FEATURES);
	check(!cache(true));
	open_now(W1, &open);
	pass(1500);
	check(raftblk_replica_may_cache(&W1->rep));
}

REPLICA_TEST(suspend_resumes, "the cache rests from before the sharing until after it")
{
	struct raftblk_disk_view view;

	leader_caches();
	check(share(true) == WAITS && !raftblk_replica_may_cache(&W1->rep));
	pass(2000);
	check(raftblk_ini_drains(&W1->rep.ini) && !W1->rep.track.writers.shared);
	raftblk_ini_drained(&W1->rep.ini, now);
	pass(2000);
	check(W1->changed == &asked && !asked.status && !raftblk_replica_may_cache(&W1->rep));
	raftblk_replica_view(&W2->rep, &view);
	check(le32_to_cpu(view.flags) & RAFTBLK_VIEW_SUSPENDED);
	check(!share(false) && raftblk_replica_may_cache(&W1->rep));
	/* What the device has said the first time counts no more. */
	check(share(true) == WAITS);
}

REPLICA_TEST(suspend_in_vain, "the cache works again if the sharing does not come")
{
	leader_caches();
	check(share(true) == WAITS);
	pass(8000);
	check(asked.status == -ETIMEDOUT && raftblk_replica_may_cache(&W1->rep));
}

/* ---- a client is the owner ---- */

static const struct raftblk_writer *row(void)
{
	return raftblk_writers_find(&W1->rep.writers, CLIENT);
}

static bool reaches_all(const struct raftblk_replica *rep, u32 id, u32 role)
{
	return true;
}

/* The client sends @wish for a while.  Without a version, it is for the present one. */
static void wishes(struct raftblk_msg_wish wish)
{
	wish.kind = wish.kind ?: RAFTBLK_WISH_WRITE;
	wish.version = wish.version ?: row()->version;
	wish.nonce = 7;
	wish.holding = true;
	for (u32 i = 0; i < 5; i++) {
		tell((struct raftblk_msg){ .type = RAFTBLK_MSG_WISH, .wish = wish }, CLIENT);
		pass(50);
	}
}

static void client_owns(bool writeback, bool suspends)
{
	start_upgraded(3, RAFTBLK_FEATURES);
	W1->rep.params.reaches = reaches_all;
	check(!change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_CLIENT, .name = "c1",
					       .client_op = RAFTBLK_CLIENT_ADD, .token = { 1 } }));
	check(!writeback || !cache(true));
	pass(1500);
	wishes((struct raftblk_msg_wish){ .kind = RAFTBLK_WISH_OPEN, .suspends = suspends });
	check(W1->rep.writers.owner.node == CLIENT);
}

REPLICA_TEST(suspend_late_wish, "a late word about an empty cache shares nothing")
{
	u64 before;

	client_owns(true, true);
	before = row()->version;
	wishes((struct raftblk_msg_wish){ .kind = RAFTBLK_WISH_RENEW, .suspends = true });
	check(row()->version > before && !sent(RAFTBLK_MSG_PROGRESS).progress.suspend);
	check(share(true) == WAITS);
	wishes((struct raftblk_msg_wish){ .version = before, .suspends = true, .drained = true });
	check(sent(RAFTBLK_MSG_PROGRESS).progress.suspend && !W1->rep.track.writers.shared);
	wishes((struct raftblk_msg_wish){ .suspends = true, .drained = true });
	check(W1->rep.writers.shared && raftblk_writer_writes(row()));
}

REPLICA_TEST(suspend_silent, "an owner with a cache that is silent loses its right to the sharing")
{
	client_owns(true, true);
	check(share(true) == WAITS && raftblk_writer_writes(row()));
	pass(2000);
	check(W1->rep.writers.shared && !raftblk_writer_writes(row()));
}

REPLICA_TEST(suspend_old_owner, "with an owner of 0.4, cache and sharing exclude each other")
{
	client_owns(true, false);
	check(share(true) == -EMEDIUMTYPE);
	check(!cache(false));
	wishes((struct raftblk_msg_wish){ });
	share(true);
	wishes((struct raftblk_msg_wish){ });
	check(W1->rep.writers.shared && raftblk_writer_writes(row()));
	check(cache(true) == -EMEDIUMTYPE);
	wishes((struct raftblk_msg_wish){ .kind = RAFTBLK_WISH_CLOSE });
	check(!cache(true));
}

REPLICA_TEST(suspend_set_shared, "a shared volume gets the cache if its last owner can suspend it")
{
	client_owns(false, true);
	check(!share(true) && !cache(true));
}

static void propose(u32 what, u32 node, u64 epoch)
{
	struct raftblk_entry e = raftblk_access_entry(what, node, epoch);
	u64 index;

	check(!raftblk_replica_propose(&W1->rep, &e, &index));
}

static bool writes(u32 node)
{
	return raftblk_writer_writes(raftblk_writers_find(&W1->rep.track.writers, node));
}

/* Two commands share the volume at once.  The slower one reaches a shard after a new claim. */
REPLICA_TEST(suspend_shard_late, "a shard ends older rights, and keeps a writer that came later")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARE, .to = CLIENT + 1, .epoch = 20,
				    .only_older = true };
	union raftblk_change_body body;
	u32 bytes = raftblk_change_body_encode(&c, &body);

	start_upgraded(3, RAFTBLK_FEATURES);
	W1->rep.super.shard = 1;
	propose(RAFTBLK_ACCESS_SHARE, 0, 0);
	for (u32 i = 0; i < 3; i++)
		propose(RAFTBLK_ACCESS_OPEN, CLIENT + i, 10 + 10 * i);
	check(!raftblk_change_decode(&c, &body.change, bytes) && !raftblk_share_begin(&W1->rep, &c));
	check(!writes(CLIENT) && writes(CLIENT + 1) && writes(CLIENT + 2));
	check(W1->rep.track.writers.shared && c.index == W1->rep.log.last);
	/* The tool of release 0.4 sends a shorter body. */
	check(!raftblk_change_decode(&c, &body.change, 40) && c.epoch == 20 && !c.only_older);
}

TEST(suspend_lost, "cache: one that has lost a write is not drained")
{
	static struct raftblk_writeback wb;
	struct raftblk_req req = { .op = RAFTBLK_OP_WRITE, .nsect = 8 };
	struct raftblk_writeback_item item = { .req = &req };
	struct list_head released;

	INIT_LIST_HEAD(&released);
	raftblk_writeback_open(&wb, true);
	for (u32 fails = 0; fails < 2; fails++) {
		CHECK_EQ(raftblk_writeback_begin(&wb, &item, true), RAFTBLK_WRITEBACK_CACHE);
		CHECK(!raftblk_writeback_is_drained(&wb));
		req.status = fails ? -ETIMEDOUT : 0;
		raftblk_writeback_end(&wb, &item, &released);
		CHECK_EQ(raftblk_writeback_is_drained(&wb), !fails);
	}
}
