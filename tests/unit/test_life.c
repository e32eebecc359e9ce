// SPDX-License-Identifier: GPL-2.0
/* A member runs on two machines: W3, and one that the test plays. */
#include "world.h"

#define SECONDS		RAFTBLK_NSEC_PER_SEC

/* W3 was started a while ago. */
static void make(void)
{
	make_all(3);
	for_each_world(w)
		w->params.raft.recall_ns = w->params.raft.election_ns;
	start_made();
	lead_and_open(W1);
	pass(3000);
}

/* Make a new connection between W3 and @w: each side gets the other's greeting. */
static bool connect(struct world *w)
{
	struct raftblk_greeting to = greeting_for(&w->rep.raft, now, 3);
	struct raftblk_greeting from = greeting_for(&W3->rep.raft, now, w->id);

	raftblk_replica_greeted(&W3->rep, now, w->id, &to);
	return raftblk_replica_greeted(&w->rep, now, 3, &from);
}

/* Another machine has been started as node 3, and connects to @w. */
static u64 twin_starts(struct world *w)
{
	struct raftblk_greeting g = { .life = raftblk_life_after(W3->rep.raft.recall.life, 1) };

	check(raftblk_replica_greeted(&w->rep, now, 3, &g));
	return g.life;
}

REPLICA_TEST(copy_later, "of two machines that run as the same member, the one that was started last counts")
{
	struct raftblk_req *req;

	make();
	check(connect(W1) && connect(W2));
	twin_starts(W1);
	/* Acknowledgements of W3 no longer count, although it does not know yet. */
	W2->cut = true;
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1);
	pass(500);
	check(W3->rep.log.last == W1->rep.log.last && W1->rep.raft.commit < W1->rep.log.last);
	W2->cut = false;
	pass(3000);
	ended(req, 0);
}

REPLICA_TEST(copy_told, "the earlier of two machines is told once, and no longer takes part")
{
	make();
	twin_starts(W1);
	pass(100);
	check(!connect(W1) && W3->rep.raft.recall.superseded && W3->rep.raft.removed);
	world_run(W3);
	world_run(W1);
	check(events(W3, RAFTBLK_EVENT_SUPERSEDED) == 1 && events(W1, RAFTBLK_EVENT_COPY) == 1);
	check(!connect(W1));
	world_run(W1);
	check(events(W1, RAFTBLK_EVENT_COPY) == 1);
	check(read_byte(W3, 0) == -1);
}

REPLICA_TEST(copy_writer, "a program that has the device open on the earlier machine gets errors")
{
	struct raftblk_open open = {};

	make();
	raftblk_ini_close(&W1->rep.ini, now);
	lead(W3);
	check(open_now(W3, &open) != 1);
	pass(2000);
	check(W3->opened == &open && !open.status);
	twin_starts(W1);
	connect(W1);
	world_run(W3);
	check(events(W3, RAFTBLK_EVENT_FENCED) == 1);
	ended(submit(W3, RAFTBLK_OP_WRITE, 0, 8, 1), -EIO);
}

REPLICA_TEST(copy_clock, "a member whose clock is behind takes a higher number when it restarts")
{
	struct raftblk_greeting g;
	u64 known;

	make();
	known = twin_starts(W1);
	pass(5000);
	world_crash(W3);
	pass(1000);
	W3->lives = 0;
	world_start(W3);
	/* The others know a higher number, but from before this start. */
	g = greeting_for(&W1->rep.raft, now, 3);
	check(g.known == known && g.known_ns == 6 * SECONDS);
	check(raftblk_replica_greeted(&W3->rep, now, 1, &g));
	check(!W3->rep.raft.recall.superseded && (s64)(W3->rep.raft.recall.life - known) > 0);
	check(connect(W1));
	world_run(W1);
	check(!events(W1, RAFTBLK_EVENT_COPY));
	pass(3000);
	check(W3->rep.raft.recall.sure && W3->rep.applied.index == W1->rep.applied.index);
}

REPLICA_TEST(copy_same_address, "a copy at the same address is another machine, unless this one's memory is older")
{
	struct raftblk_greeting g;
	u64 known;

	make();
	known = twin_starts(W1);
	pass(7000);
	g = greeting_for(&W1->rep.raft, now, 3);
	g.known_here = true;
	/* The memory says that W1 has sent a message just now.  It did not, so that was earlier. */
	W3->rep.raft.peer[0].recall.spoke_at = now;
	check(raftblk_replica_greeted(&W3->rep, now, 1, &g));
	check(!W3->rep.raft.recall.superseded && (s64)(W3->rep.raft.recall.life - known) > 0);

	/* The same, but the last message came before the later life. */
	W3->rep.raft.recall.life = known - 1;
	W3->rep.raft.recall.began_at = 0;
	W3->rep.raft.peer[0].recall.spoke_at = now - 7 * SECONDS;
	check(!raftblk_replica_greeted(&W3->rep, now, 1, &g) && W3->rep.raft.recall.superseded);
}

REPLICA_TEST(copy_slow_handshake, "a greeting may have been made before the greeter met the copy")
{
	struct raftblk_greeting g;

	make();
	g = greeting_for(&W1->rep.raft, now, 3);
	twin_starts(W1);
	W1->cut = true;
	pass(4000);
	check(raftblk_replica_greeted(&W3->rep, now, 1, &g));
	g = greeting_for(&W1->rep.raft, now, 3);
	g.known_here = true;
	check(!raftblk_replica_greeted(&W3->rep, now, 1, &g) && W3->rep.raft.recall.superseded);
}

/* Return the answer of @w to the question of node 3 in that life. */
static struct raftblk_msg asks(struct world *w, u64 life)
{
	struct raftblk_msg m = { .type = RAFTBLK_MSG_RECALL_REQ, .from = 3, .to = w->id, .life = life };
	u32 i;

	raftblk_replica_receive(&w->rep, now, &m);
	world_crash(W3);	/* so that the answer is kept */
	world_run(w);
	for (i = w->nr_msg; i--; )
		if (w->msg[i].type == RAFTBLK_MSG_RECALL_RESP &&
		    w->msg[i].recall_resp.asked_life == life)
			return w->msg[i];
	check(!"answered");
	return m;
}

/* W3 leads and has the device open.  Return the end of its log. */
static u64 w3_leads(void)
{
	struct raftblk_open open = {};

	make();
	raftblk_ini_close(&W1->rep.ini, now);
	lead(W3);
	open_now(W3, &open);
	pass(2000);
	check(!open.status && raft_leads(&W3->rep.raft));
	return W3->rep.log.last;
}

REPLICA_TEST(copy_of_leader, "if a leader still runs when its copy starts, all that it has sent may be committed")
{
	u64 last = w3_leads();

	/* No heartbeat has said yet that this entry is on its disk. */
	ended(submit(W3, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	check(asks(W1, twin_starts(W1)).index == last + 1);
}

REPLICA_TEST(copy_or_restart, "a leader that has restarted did not count entries that its disk lacks")
{
	u64 last = w3_leads();

	ended(submit(W3, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	raft_peer_gone(&W1->rep.raft, 3);
	check(asks(W1, twin_starts(W1)).index == last);
}

REPLICA_TEST(restart_twice, "a life that has not led is not taken for a leader that still runs")
{
	u64 last = w3_leads();
	struct raftblk_greeting third = {};

	ended(submit(W3, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	raft_peer_gone(&W1->rep.raft, 3);
	third.life = raftblk_life_after(twin_starts(W1), 1);
	check(raftblk_replica_greeted(&W1->rep, now, 3, &third));
	check(asks(W1, third.life).index == last);
}

REPLICA_TEST(resumed_writing, "a leader that is resumed has not lost what it still writes")
{
	w3_leads();
	W3->hold = BIT_ACT(LOG_WRITE);
	ended(submit(W3, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	raftblk_replica_resumed(&W3->rep, now, 7);
	pass(300);
	world_release(W3);
	pass(5000);
	check(W3->rep.raft.recall.sure && !events(W3, RAFTBLK_EVENT_OLDER_DISK));
}

REPLICA_TEST(copy_lease, "a member does not vote while leases may rely on its former life")
{
	const struct raft *r = &W3->rep.raft;
	struct raftblk_msg m = { .type = RAFTBLK_MSG_VOTE_REQ, .from = 1, .to = 3 };
	u64 e;

	make();
	e = r->params.withhold_ns / MS;
	m.life = W1->rep.raft.recall.life;
	m.log_term = m.term = W1->rep.raft.term + 1;
	m.index = W1->rep.log.last + 1;
	world_crash(W3);
	W1->cut = true;
	W2->cut = true;
	W3->params.raft.recall_ns = 4 * r->params.election_ns;
	world_start(W3);
	pass(4 * e);
	W1->cut = false;
	W2->cut = false;
	while (!r->recall.sure)
		pass(1);
	W1->cut = true;
	W2->cut = true;
	pass(e - 50);
	raftblk_replica_receive(&W3->rep, now, &m);
	check(r->term < m.term);
	pass(100);
	raftblk_replica_receive(&W3->rep, now, &m);
	check(r->term == m.term && r->voted_for == 1);
}

REPLICA_TEST(copy_of_memory, "two machines that continue from the same memory do not take turns")
{
	u64 life;

	make();
	life = W3->rep.raft.recall.life;
	raftblk_replica_connected(&W3->rep, now, 1);
	pass(100);
	check(W3->rep.raft.recall.life == life);
	/* The other machine's clock is ahead, and it has connected since. */
	raftblk_replica_receive(&W1->rep, now, &(struct raftblk_msg){
		.type = RAFTBLK_MSG_RECALL_REQ, .from = 3, .to = 1, .recall_req.now = true,
		.life = life, .recall_req.connected_at = now + SECONDS });
	world_run(W1);
	raftblk_replica_connected(&W3->rep, now, 1);
	pass(100);
	check((s64)(W3->rep.raft.recall.life - life) > 0);
	check(!events(W3, RAFTBLK_EVENT_OLDER_DISK));
	pass(3000);
	check(W3->rep.raft.recall.sure && W3->rep.applied.index == W1->rep.applied.index);
}
