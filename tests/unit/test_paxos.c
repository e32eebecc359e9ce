// SPDX-License-Identifier: GPL-2.0
/* Elections by Paxos: the setting, a take-over with an older log, and a false suffix. */
#include "peers.h"

#define FEATURES	(RAFTBLK_FEATURE_SECTIONS | RAFTBLK_FEATURE_PAXOS)

static int set_election(bool paxos)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_ELECTION, .paxos = paxos };

	return change_now(W1, &c);
}

static u32 members_with_paxos(void)
{
	return W1->rep.raft.params.paxos + W2->rep.raft.params.paxos + W3->rep.raft.params.paxos;
}

/* W1 dies after a write that W3 has not got. */
static void leave_w3_behind(void)
{
	open_with_catchup();
	upgrade_all(FEATURES);
	check(set_election(true) == 0);
	pass(300);
	W3->cut = true;
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xbb), 0);
	world_crash(W1);
	W3->cut = false;
	check(W3->rep.log.last < W2->rep.log.last);
}

REPLICA_TEST(paxos_setting, "the election is a setting of an upgraded volume, and lasts")
{
	open_with_catchup();
	check(set_election(true) == -EOPNOTSUPP && set_election(false) == 0);
	upgrade_all(FEATURES);
	check(members_with_paxos() == 0);
	check(set_election(true) == 0);
	pass(300);
	check(members_with_paxos() == 3);
	world_stop(W2);
	world_start(W2);
	check(members_with_paxos() == 3);
	check(set_election(false) == 0);
	pass(1000);
	check(members_with_paxos() == 0);
}

REPLICA_TEST(paxos_takes_over, "with Paxos, an opener with an older log is the next leader")
{
	struct raftblk_open open = { };
	u64 term;

	leave_w3_behind();
	term = W2->rep.raft.term;
	raftblk_replica_open(&W3->rep, now, &open);
	pass(2000);
	check(is_writer(W3) && W3->rep.raft.term == term + 1);
	check(read_byte(W3, 0) == 0xbb);
}

REPLICA_TEST(paxos_false_suffix, "a suffix that is not the one promised is dropped and reported")
{
	struct raftblk_entry noop = { .op = RAFTBLK_OP_NOOP };
	struct raftblk_open open = { };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_SUFFIX, .from = 2, .to = 3, .nr = 1, .ent = &noop };
	const struct raft *r = &W3->rep.raft;
	u32 ms;

	leave_w3_behind();
	W2->unready = 1U << (16 + 2);	/* its entries do not get through */
	raftblk_replica_open(&W3->rep, now, &open);
	for (ms = 0; ms < 2000 && !r->paxos.need.index; ms++)
		pass(1);
	check(r->role == RAFT_CANDIDATE && r->paxos.need.index);
	m.term = r->term;
	m.index = r->log->last;
	m.log_term = raftblk_log_term(r->log, m.index);
	m.append.end = m.index + 1;
	m.append.end_term = r->term;
	noop.term = r->term;
	W3->nr_event = 0;
	raftblk_replica_receive(&W3->rep, now, &m);
	world_run(W3);
	check(r->log->last == m.index && r->role == RAFT_CANDIDATE);
	check(events(W3, RAFTBLK_EVENT_REFUSED) == 1 && W3->event[0].b == RAFTBLK_DOUBT_SUFFIX);
	W2->unready = 0;
	pass(3000);
	check(is_writer(W3) && read_byte(W3, 0) == 0xbb);
}
