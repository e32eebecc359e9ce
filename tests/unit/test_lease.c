// SPDX-License-Identifier: GPL-2.0
/* Leases of an owner with a service. */
#include "../../kernel/core/replica/internal.h"
#include "peers.h"

#define WAIT	2000	/* the default */
#define PAUSE	500	/* for so long, a service outlives its lease then */

static struct raftblk_open keeper[ARRAY_SIZE(world)];

static void claim(struct world *w)
{
	keeper[w->id] = (struct raftblk_open){ .wary = true };
	raftblk_replica_open(&w->rep, now, &keeper[w->id]);
	world_run(w);
}

static void serve(struct world *w)
{
	claim(w);
	pass(500);
	check(!raftblk_replica_give_notice(&w->rep, now,
					   &(struct raftblk_notice){ WAIT, true, false }));
	world_run(w);
	pass(500);
	check(raftblk_ini_lease(&w->rep.ini) > now);
}

static void disk_dies(struct world *w)
{
	raftblk_replica_disk_fails(&w->rep, now, -EIO);
	world_run(w);
}

static void await_token(const struct world *w)
{
	for (u32 ms = 0; ms < 9000 && !w->rep.ini.owner.token; ms++)
		pass(1);
	check(w->rep.ini.owner.token);
}

REPLICA_TEST(lease_disk_dies, "lease: it has no gap when the disk of an owner that leads dies")
{
	u32 gap = 0;

	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1);
	disk_dies(W1);
	for (u32 ms = 0; ms < 5000; ms++) {
		pass(1);
		gap += raftblk_ini_lease(&W1->rep.ini) <= now;
	}
	check(!gap);
	claim(W2);
	pass(500);
	check(keeper[2].status == -EBUSY);
}

REPLICA_TEST(lease_link_cut, "lease: it goes on in time if only the link to the leader is cut")
{
	u32 gap = 0;

	start_upgraded(3, RAFTBLK_FEATURES);
	disk_dies(W3);
	serve(W3);
	W1->lost_to = 1 << 3;
	W3->lost_to = 1 << 1;
	for (u32 ms = 0; ms < 5000; ms++) {
		pass(1);
		gap += raftblk_ini_lease(&W3->rep.ini) <= now;
	}
	check(gap < PAUSE / 2);
}

REPLICA_TEST(lease_aside, "lease: a member that would get none does not take the service")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	W2->rep.raft.stuck.aside_until = now + 2000 * MS;
	claim(W2);
	pass(1000);
	check(!W2->rep.ini.owner.token);
	await_token(W2);
}

REPLICA_TEST(lease_yields, "lease: a leader that yields keeps it until another member opens")
{
	u64 until;

	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1);
	raftblk_ini_yield(&W1->rep.ini, now, true);
	pass(3000);
	check(raftblk_ini_lease(&W1->rep.ini) > now);
	claim(W2);
	pass(500);
	until = raftblk_ini_lease(&W1->rep.ini);
	await_token(W2);
	check(now >= until + (WAIT - PAUSE) * MS);
}

REPLICA_TEST(lease_heir, "lease: a voter that is catching up is not the one to stand early")
{
	struct raftblk_member_health *h;

	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1);
	disk_dies(W1);
	pass(100);
	check(W2->rep.raft.election.needed && !W3->rep.raft.election.needed);
	raftblk_for_each(h, W3->rep.health.member)
		h->incomplete = h->id == 2;
	raftblk_replica_tick(&W3->rep, now);
	world_run(W3);
	check(W3->rep.raft.election.needed);
}

REPLICA_TEST(lease_silent, "lease: the leader counts the notice from its last lease")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	disk_dies(W3);
	serve(W3);
	pass(5000);
	W3->cut = true;
	pass(1100);
	claim(W2);
	await_token(W2);
	check(now >= raftblk_ini_lease(&W3->rep.ini) + (WAIT - PAUSE) * MS);
	check(now < raftblk_ini_lease(&W3->rep.ini) + WAIT * MS);
}

REPLICA_TEST(lease_takeover, "lease: after an owner that led, the next leader waits only for the notice")
{
	struct world *w;

	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1);
	W1->cut = true;
	pass(1500);
	w = raft_leads(&W2->rep.raft) ? W2 : W3;
	claim(w);
	await_token(w);
	check((now - w->rep.told.lead_since) / (10 * MS) == WAIT / 10);
}

REPLICA_TEST(lease_before_notice, "lease: a service that does not lead waits also without a notice")
{
	struct raftblk_msg_wish wish = { .kind = RAFTBLK_WISH_OPEN, .nonce = 7, .wary = true };
	struct world *w;

	start_upgraded(3, RAFTBLK_FEATURES);
	claim(W1);
	pass(500);
	W1->cut = true;
	pass(2000);
	w = raft_leads(&W2->rep.raft) ? W2 : W3;
	check(raftblk_wish_grant(&w->rep, 5 - w->id, &wish) == -EAGAIN);
	pass(WAIT);
	check(!raftblk_wish_grant(&w->rep, 5 - w->id, &wish));
}

REPLICA_TEST(lease_given_up, "lease: none is granted after the next leader was told that the owner is gone")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	disk_dies(W3);
	serve(W3);
	W3->cut = true;
	pass(2 * WAIT);
	W2->cut = true;
	check(!raft_transfer(&W1->rep.raft, now, 2));
	raftblk_replica_tick(&W1->rep, now);
	world_run(W1);
	W3->cut = false;
	pass(200);
	check(raftblk_forward_hears(&W3->rep.ini) && raftblk_ini_lease(&W3->rep.ini) < now);
}

REPLICA_TEST(lease_replaced, "lease: none is granted while the next owner waits for its commit")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	disk_dies(W3);
	serve(W3);
	W3->cut = true;
	pass(2 * WAIT);
	W2->hold = BIT_ACT(LOG_WRITE);
	claim(W1);
	W3->cut = false;
	pass(200);
	check(W3->rep.ini.owner.token && W1->rep.track.writers.owner.node == 1);
	check(raftblk_forward_hears(&W3->rep.ini) && raftblk_ini_lease(&W3->rep.ini) < now);
	world_release(W2);
}

REPLICA_TEST(lease_late, "lease: a late answer makes it no longer")
{
	struct raftblk_wire_progress body;
	struct raftblk_msg m = { RAFTBLK_MSG_PROGRESS, .body = &body, .body_bytes = sizeof(body) };
	struct raftblk_initiator *ini = &W3->rep.ini;
	struct raftblk_service news;

	start_upgraded(3, RAFTBLK_FEATURES);
	disk_dies(W3);
	serve(W3);
	W3->cut = true;
	pass(500);
	news = ini->owner.service;
	news.as_of = now;
	raftblk_service_encode(&news, &body.service);
	raftblk_writer_encode(&ini->stream.row, &body.row);
	pass(500);
	m.from = 1;
	m.term = ini->forward.term;
	raftblk_ini_receive(ini, &m);
	check(raftblk_ini_lease(ini) == news.as_of + news.lease_ns);
}

REPLICA_TEST(lease_standby, "lease: a standby counts until it falls silent, or its daemon does")
{
	struct raftblk_service news;

	start_upgraded(3, RAFTBLK_FEATURES);
	serve(W1);
	raftblk_ini_stand_by(&W2->rep.ini, now, true);
	raftblk_ini_stand_by(&W3->rep.ini, now, true);
	pass(500);
	news = *raftblk_ini_service(&W2->rep.ini, now);
	check(news.held && news.notice.ready && news.standby[0] + news.standby[1] == 5);
	W3->cut = true;
	pass(1500);
	raftblk_replica_service(&W1->rep, &news);
	check(news.standby[0] == 2 && !news.standby[1]);
	pass(20000);
	raftblk_replica_service(&W1->rep, &news);
	check(!news.standby[0]);
}
