// SPDX-License-Identifier: GPL-2.0
/* The leader refuses the settings that would break an export. */
#include "../../kernel/core/replica/admin/admin.h"
#include "peers.h"

#define WAIT	2000

static const struct raftblk_notice plain = { .wait_ms = WAIT, .ready = true };
static const struct raftblk_notice export = { .wait_ms = WAIT, .ready = true, .exports = true };

static void give(struct world *w, const struct raftblk_notice *n)
{
	check(!raftblk_replica_give_notice(&w->rep, now, n));
	world_run(w);
	pass(500);
}

static void serve(struct world *w, const struct raftblk_notice *n)
{
	static struct raftblk_open keeper;

	keeper = (struct raftblk_open){ .wary = true };
	raftblk_replica_open(&w->rep, now, &keeper);
	world_run(w);
	pass(500);
	give(w, n);
}

static int change(struct world *w, struct raftblk_change c)
{
	static struct raftblk_change asked;

	asked = c;
	return change_now(w, &asked);
}

static int cache(struct world *w, bool on)
{
	return change(w, (struct raftblk_change){ .kind = RAFTBLK_CHANGE_CACHE, .writeback = on });
}

static int tune(struct world *w, u8 what, u32 io_timeout_ms)
{
	return change(w, (struct raftblk_change){ .kind = RAFTBLK_CHANGE_TUNE, .to = w->id,
						  .tune = what, .io_timeout_ms = io_timeout_ms });
}

static void refuses(struct world *w)
{
	check(cache(w, true) == -EBUSY);
	check(tune(w, RAFTBLK_TUNE_IO_TIMEOUT, 30000) == -EBUSY);
	check(!w->rep.ini.writeback && !w->rep.raft.config.io_timeout_ms);
}

static void allows(struct world *w)
{
	check(!cache(w, true));
	check(!tune(w, RAFTBLK_TUNE_IO_TIMEOUT, 30000));
}

REPLICA_TEST(export_leads, "export: it gets no cache and no timeout, but other settings")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1, &export);
	refuses(W1);
	check(!cache(W1, false));
	check(!tune(W1, RAFTBLK_TUNE_IO_TIMEOUT, 0));
	check(!tune(W1, RAFTBLK_TUNE_READ_MODE, 30000));
}

REPLICA_TEST(export_ends, "export: the refusal ends with the ownership")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1, &export);
	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	pass(500);
	allows(W1);
}

REPLICA_TEST(export_other_service, "export: another service may have the cache and a timeout")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1, &plain);
	allows(W1);
}

REPLICA_TEST(export_remote, "export: an owner that does not lead tells the leader, also later")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	raftblk_replica_disk_fails(&W3->rep, now, -EIO);
	serve(W3, &plain);
	give(W3, &export);
	refuses(W1);
	give(W3, &plain);
	allows(W1);
}

REPLICA_TEST(export_dead, "export: the next leader refuses before the take-over")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1, &export);
	W1->cut = true;
	pass(3000);
	refuses(raft_leads(&W2->rep.raft) ? W2 : W3);
}

REPLICA_TEST(export_unapplied, "export: a setting waits for a notice that is on its way")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1, &plain);
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	check(!raftblk_replica_give_notice(&W1->rep, now, &export));
	check(raftblk_check_unexported(&W1->rep) == -EAGAIN);
	world_release(W2);
	world_release(W3);
	refuses(W1);
}

/* Only the owner's initiator knows of the export, as after a leader of release 0.4. */
REPLICA_TEST(export_left_out, "export: an owner that leads completes a notice that lacks it")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1, &plain);
	check(!raftblk_ini_give_notice(&W1->rep.ini, now, &export));
	raftblk_ini_stand_by(&W2->rep.ini, now, true);
	pass(500);
	refuses(W1);
}
