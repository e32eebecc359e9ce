// SPDX-License-Identifier: GPL-2.0
/* The owner's notice: how long a silent owner keeps the volume. */
#include "../../kernel/core/replica/internal.h"
#include "peers.h"

#define WAIT	20000

static int give(struct world *w, u32 wait_ms, bool ready)
{
	int err = raftblk_replica_give_notice(&w->rep, now,
					      &(struct raftblk_notice){ wait_ms, ready, false });

	world_run(w);
	return err;
}

static struct raftblk_notice seen(const struct world *w)
{
	struct raftblk_notice n;

	raftblk_sections_notice(&w->rep.applied.sections, w->rep.ini.owner.committed.token, &n);
	return n;
}

static void switch_on(void)
{
	u64 index;

	check(!raftblk_sections_propose(&W1->rep, RAFTBLK_FEATURE_SECTIONS, "", 0, &index));
	world_run(W1);
	pass(500);
}

static void owner_with_notice(void)
{
	open_with_catchup();
	switch_on();
	check(!give(W1, WAIT, false));
	pass(500);
}

/* Cut the owner off, and return the next leader. */
static struct world *next_leader(void)
{
	W1->cut = true;
	for (u32 ms = 0; ms < 9000 && !raft_leads(&W2->rep.raft) && !raft_leads(&W3->rep.raft); ms++)
		pass(1);
	return raft_leads(&W2->rep.raft) ? W2 : W3;
}

static void opens_after_wait(struct world *w)
{
	struct raftblk_open open;

	check(open_now(w, &open) == 1);
	pass(WAIT - 100);
	check(!w->opened);
	pass(1100);
	check(w->opened == &open && !open.status);
	check(!seen(w).wait_ms);
}

REPLICA_TEST(notice_leader, "a new leader leaves a silent owner the time of its notice")
{
	owner_with_notice();
	opens_after_wait(next_leader());
}

REPLICA_TEST(notice_follower, "a follower waits for the time of the notice, but only once")
{
	owner_with_notice();
	opens_after_wait(next_leader() == W2 ? W3 : W2);
}

REPLICA_TEST(notice_unapplied, "a notice counts even if the new leader has not applied it")
{
	struct raftblk_open open;
	struct world *w;

	open_with_catchup();
	switch_on();
	W2->hold = BIT_ACT(APPLY);
	W3->hold = BIT_ACT(APPLY);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	check(!give(W1, WAIT, false));
	pass(200);
	check(seen(W1).wait_ms == WAIT && !seen(W2).wait_ms && !seen(W3).wait_ms);
	w = next_leader();
	check(open_now(w, &open) == 1);
	pass(500);
	world_release(W2);
	world_release(W3);
	pass(WAIT - 1000);
	check(!w->opened);
	pass(1000);
	check(w->opened == &open && !open.status);
}

REPLICA_TEST(notice_ends, "a notice ends with the ownership, and does not shrink before")
{
	struct raftblk_open open;

	owner_with_notice();
	check(!give(W1, 5, true));
	pass(500);
	check(seen(W2).wait_ms == WAIT && seen(W2).ready);
	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	open_now(W2, &open);
	pass(500);
	check(W2->opened == &open && !open.status && !seen(W2).ready);
}

REPLICA_TEST(notice_refused, "only the owner gives a notice, and only if all members understand it")
{
	open_with_catchup();
	check(give(W1, WAIT, false) == -EOPNOTSUPP);
	switch_on();
	check(give(W2, WAIT, false) == -EPERM);
	next_leader();
	pass(3000);
	check(give(W1, WAIT, false) == -EAGAIN);
}

REPLICA_TEST(notice_inherited_change, "a new leader relies on no majority while a change of members is open")
{
	struct raft r;

	open_with_catchup();
	pass(300);
	r = W1->rep.raft;
	r.config.index = r.commit + 1;
	check(raft_leads_until(&r, now) > now);		/* its own change */
	r.commit = 0;
	check(!raft_leads(&r) && !raft_leads_until(&r, now));
}
