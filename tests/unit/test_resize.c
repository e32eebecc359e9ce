// SPDX-License-Identifier: GPL-2.0
/* A growing volume: which members must have room first, and when the new size applies. */
#include "world.h"

#define LARGER	(W_VOLUME + 104)

static struct raftblk_change resize_to(u64 sectors)
{
	return (struct raftblk_change){ .kind = RAFTBLK_CHANGE_RESIZE, .size = sectors };
}

static int resize_now(struct world *w, u64 sectors)
{
	struct raftblk_change c = resize_to(sectors);

	return change_now(w, &c);
}

/* Start a change that will have to wait. */
static void resize_begin(struct world *w, struct raftblk_change *c)
{
	c->deadline = now + 5000 * MS;
	w->changed = NULL;
	raftblk_replica_change(&w->rep, now, c);
	pass(50);
}

/* Start one that cannot end, because @slow does not finish making room. */
static void resize_hangs(struct world *slow, struct raftblk_change *c)
{
	start_led(3);
	slow->hold = BIT_ACT(GROW);
	resize_begin(W1, c);
}

static bool all_have(u64 sectors)
{
	u32 i;

	for (i = 1; i <= 3; i++)
		if (world[i].rep.ini.size != sectors ||
		    world[i].rep.applied.volume_sectors != sectors ||
		    world[i].rep.super.data_sectors < sectors)
			return false;
	return true;
}

REPLICA_TEST(resize, "the volume grows when the entry is committed, and the new space holds zeros")
{
	struct raftblk_open open;
	struct raftblk_req *req;
	u32 i;

	start_led(3);
	check(open_now(W1, &open) == 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, W_VOLUME - 1, 2, 1), -EIO);
	check(resize_now(W1, LARGER) == 0);
	pass(1000);
	check(all_have(LARGER));
	for (i = 1; i <= 3; i++) {
		check(events(&world[i], RAFTBLK_EVENT_RESIZED) == 1);
		check(world[i].count[RAFTBLK_ACT_GROW] == 1);
		check(!world[i].data[W_VOLUME * 512] && !world[i].data[LARGER * 512 - 1]);
		check(world[i].ckpt[world[i].rep.ckpt.generation & 1].applied.volume_sectors ==
		      LARGER);
	}
	check(read_byte(W1, LARGER - 1) == 0);
	req = submit(W1, RAFTBLK_OP_WRITE, W_VOLUME - 1, 2, 1);
	pass(10);
	ended(req, 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, LARGER - 1, 2, 1), -EIO);
	/* A repetition changes nothing, so somebody who lost the answer can ask again. */
	check(resize_now(W1, LARGER) == 0);
	check(events(W1, RAFTBLK_EVENT_RESIZED) == 1);
	raftblk_ini_close(&W1->rep.ini, now);
}

REPLICA_TEST(resize_bad, "the volume does not shrink, nor accept an invalid size")
{
	start_led(3);
	check(resize_now(W1, W_VOLUME - 8) == -ERANGE);
	check(resize_now(W1, W_VOLUME + 1) == -EINVAL);
	check(resize_now(W1, 0) == -EINVAL);
	check(resize_now(W1, RAFTBLK_SECTOR_MAX + 8) == -EFBIG);
	check(all_have(W_VOLUME));
	check(resize_now(W2, LARGER) == -EREMOTE);
}

REPLICA_TEST(resize_small, "a member whose device is too small is named, and asked again the next time")
{
	struct raftblk_change c = resize_to(LARGER);

	start_led(3);
	W3->room = LARGER - 1;
	check(change_now(W1, &c) == -ENOSPC && c.who == 3 && c.room == LARGER - 1);
	check(W1->rep.ini.size == W_VOLUME && W1->rep.super.data_sectors == LARGER);
	W3->room = W_VOLUME_MAX;
	check(resize_now(W1, LARGER) == 0);
	pass(100);
	check(all_have(LARGER));
}

REPLICA_TEST(resize_failed, "a device that cannot be zeroed has no room")
{
	struct raftblk_change c = resize_to(LARGER);

	start_led(3);
	W1->fail = BIT_ACT(GROW);
	check(change_now(W1, &c) == -EIO && c.who == 1);
	check(all_have(W_VOLUME));
}

REPLICA_TEST(resize_away, "a member that is away is named, and its earlier answer does not count")
{
	struct raftblk_change c = resize_to(LARGER);

	start_led(3);
	check(resize_now(W1, W_VOLUME + 16) == 0);
	world_crash(W3);
	pass(2000);
	check(change_now(W1, &c) == -EHOSTDOWN && c.who == 3);
	world_start(W3);
	pass(1000);
	check(resize_now(W1, LARGER) == 0);
	pass(100);
	check(all_have(LARGER));
}

REPLICA_TEST(resize_lost, "a member that goes away while it makes room is waited for as long as it answers")
{
	struct raftblk_change c = resize_to(LARGER);

	resize_hangs(W3, &c);
	pass(3000);
	check(W1->changed != &c && W1->rep.ini.size == W_VOLUME);
	raftblk_replica_grow_moved(&W3->rep, now, W_VOLUME + 5);
	pass(500);
	world_crash(W3);
	pass(2000);
	check(W1->changed == &c && c.status == -EHOSTDOWN && c.who == 3);
	/* It starts again, and anything not stored on its disk does not count. */
	W3->hold = 0;
	world_start(W3);
	pass(1000);
	check(W3->rep.super.data_sectors == W_VOLUME);
	check(resize_now(W1, LARGER) == 0);
}

REPLICA_TEST(resize_stopped, "if the leader stops, it does not blame the member that it was waiting for")
{
	struct raftblk_change c = resize_to(LARGER);

	resize_hangs(W2, &c);
	pass(500);
	/* The third member has room already, but this is about the second one. */
	check(W1->changed != &c && c.who == 2 && c.room == W_VOLUME);
	raftblk_replica_stop(&W1->rep, now);
	world_run(W1);
	check(W1->changed == &c && c.status == -ESHUTDOWN && !c.who);
}

REPLICA_TEST(resize_late, "if making room takes longer than the user waits, the next attempt succeeds")
{
	struct raftblk_change c = resize_to(LARGER);

	resize_hangs(W3, &c);
	raftblk_replica_grow_moved(&W3->rep, now, W_VOLUME + 5);
	pass(6000);
	check(W1->changed == &c && c.status == -ETIMEDOUT && c.who == 3 && c.room == W_VOLUME + 5);
	world_complete(W3, 0);
	check(resize_now(W1, LARGER) == 0);
	check(W3->count[RAFTBLK_ACT_GROW] == 1);
}

REPLICA_TEST(resize_two, "only one resize at a time")
{
	struct raftblk_change a = resize_to(LARGER), b = resize_to(LARGER + 8),
			      c = resize_to(LARGER);

	resize_hangs(W3, &a);
	resize_begin(W1, &b);
	check(W1->changed == &b && b.status == -EINPROGRESS);
	resize_begin(W1, &c);
	world_complete(W3, 0);
	pass(500);
	check(a.status == 0 && c.status == 0 && W1->changed == &c);
}

REPLICA_TEST(resize_behind, "a member that is catching up is named")
{
	struct raftblk_change c = resize_to(LARGER);

	start_led(3);
	W3->rep.raft.follow.behind = true;	/* it knows this before the leader does */
	check(change_now(W1, &c) == -ESTALE && c.who == 3);
	check(all_have(W_VOLUME));
}

REPLICA_TEST(resize_cut, "a resize entry that was cut changes nothing, and one that comes back does")
{
	struct raftblk_change c = resize_to(LARGER);

	start_led(3);
	pass(100);
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	resize_begin(W1, &c);
	pass(300);
	check(c.started && W1->rep.ini.size == W_VOLUME);
	world_crash(W2);
	world_crash(W3);
	W1->cut = true;
	pass(2000);
	W2->hold = 0;
	W3->hold = 0;
	world_start(W2);
	world_start(W3);
	pass(4000);
	check(W2->rep.ini.size == W_VOLUME && W3->rep.ini.size == W_VOLUME);
	W1->cut = false;
	pass(2000);
	check(W1->rep.ini.size == W_VOLUME && W1->rep.applied.volume_sectors == W_VOLUME);
	check(W1->changed == &c && c.status);
	check(resize_now(raft_leads(&W2->rep.raft) ? W2 : W3, LARGER) == 0);
	pass(500);
	check(all_have(LARGER));
}

REPLICA_TEST(resize_restart, "after a restart, the checkpoint and then the log determine the size")
{
	start_led(3);
	pass(1000);
	W1->hold = BIT_ACT(CKPT_WRITE);
	check(resize_now(W1, LARGER) == 0);
	world_crash(W1);
	world_start(W1);
	check(W1->rep.ini.size == W_VOLUME && W1->rep.super.data_sectors == LARGER);
	W1->hold = 0;
	world_complete(W1, 0);
	pass(2000);
	check(all_have(LARGER));
}

REPLICA_TEST(resize_no_room, "a member that has the entry but no room for it stops")
{
	start_led(3);
	pass(1000);
	W3->hold = BIT_ACT(CKPT_WRITE);
	check(resize_now(W1, LARGER) == 0);
	world_crash(W3);
	W3->super.data_sectors = W_VOLUME;	/* not what it had claimed */
	W3->hold = 0;
	world_start(W3);
	pass(1000);
	check(W3->rep.fault == -ENOSPC && W3->rep.ini.size == W_VOLUME);
	check(events(W3, RAFTBLK_EVENT_RESIZED) == 1);	/* from earlier */
}

REPLICA_TEST(resize_join, "nobody joins while a resize is not decided")
{
	struct raftblk_change r = resize_to(LARGER), j = { .kind = RAFTBLK_CHANGE_JOIN };

	start_led(2);
	pass(100);
	W2->hold = BIT_ACT(LOG_WRITE);
	resize_begin(W1, &r);
	pass(300);
	check(r.started && W1->rep.ini.size == W_VOLUME);
	memset(j.member.incarnation, 3, 16);
	j.member.addr.family = 4;
	resize_begin(W1, &j);
	pass(300);
	check(W1->rep.raft.config.nr == 2);
	world_release(W2);
	pass(300);
	check(!r.status && W1->rep.ini.size == LARGER && W1->rep.raft.config.nr == 3);
	/* It has not said that it has room, so it counts as having none. */
	check(resize_now(W1, LARGER + 8) == -EHOSTDOWN);
}

/* 'raftblk resize' asks again every 5 s, because to zero terabytes takes hours. */
REPLICA_TEST(resize_fails_late, "if making room fails after the user has asked again, the user is told")
{
	static struct raftblk_change c;
	u32 i;

	start_led(3);
	W3->hold = BIT_ACT(GROW);
	for (i = 0; i < 4; i++) {
		c = (struct raftblk_change){ .kind = RAFTBLK_CHANGE_RESIZE, .size = W_VOLUME + 104 };
		c.deadline = now + 5000 * MS;
		W1->changed = NULL;
		raftblk_replica_change(&W1->rep, now, &c);
		pass(i < 3 ? 5100 : 1000);
		check(i == 3 || (W1->changed == &c && c.status == -ETIMEDOUT && c.who == 3));
	}
	W3->fail = BIT_ACT(GROW);
	world_complete(W3, 0);
	pass(1000);
	check(W1->changed == &c && c.status == -EIO && c.who == 3);
	check(W3->count[RAFTBLK_ACT_GROW] == 1);
	W3->fail = 0;
}

REPLICA_TEST(resize_assumed, "a discard of what was only assumed to be zeros gets to members that were away")
{
	static struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_RESIZE, .size = W_VOLUME + 8 * W_EXTENT, .assume_zero = true,
	};
	u32 i;

	open_with_catchup();
	raftblk_replica_change(&W1->rep, now, &c);
	pass(1000);
	check(W1->changed == &c && !c.status);
	world_crash(W3);
	ended(submit(W1, RAFTBLK_OP_DISCARD, W_VOLUME, 8 * W_EXTENT, 0), 0);
	for (i = 0; i < 1500; i++) {
		ended(submit(W1, RAFTBLK_OP_WRITE, i % 16 * 8, 8, i), 0);
		if (i % 100 == 0)
			pass(600);
	}
	world_start(W3);
	pass(5000);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_END) == 1);
	check(!memcmp(W1->data, W3->data, sizeof(W1->data)));
}
