// SPDX-License-Identifier: GPL-2.0
/* Writers that do not lead: shared volumes, fences, and members without a disk. */
#include "../../kernel/core/replica/internal.h"
#include "peers.h"

#define ALL	(~0U)

static int change(struct raftblk_change c)
{
	static struct raftblk_change asked;

	asked = c;
	return change_now(W1, &asked);
}

static int share(bool shared)
{
	return change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_SHARE, .shared = shared });
}

static int fence(u32 id, u32 by)
{
	return change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_FENCE, .to = id, .by = by });
}

static int unfence(u32 id, u64 at)
{
	return change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_UNFENCE, .to = id,
					       .fenced_at = at });
}

static const struct raftblk_writer *row(u32 id)
{
	return raftblk_writers_find(&W1->rep.writers, id);
}

static int opens(struct world *w)
{
	static struct raftblk_open open[ARRAY_SIZE(world)];

	open_now(w, &open[w->id]);
	pass(500);
	return w->opened == &open[w->id] ? open[w->id].status : 1;
}

static void closes(struct world *w)
{
	raftblk_ini_close(&w->rep.ini, now);
	world_run(w);
}

static struct raftblk_req *writes(struct world *w, u64 sector, u8 fill)
{
	return submit(w, RAFTBLK_OP_WRITE, sector, 8, fill);
}

/* W1 leads a volume with all features. */
static void upgraded(u32 members)
{
	start_upgraded(members, RAFTBLK_FEATURES);
}

/* All three have it open. */
static void shared(void)
{
	upgraded(3);
	check(!share(true));
	check(!opens(W1) && !opens(W2) && !opens(W3));
}

REPLICA_TEST(follower_read_at_once, "a follower's read does not wait for the next heartbeat")
{
	start_led(3);
	check(!opens(W1));
	ended(writes(W1, 0, 0xaa), 0);
	check(W2->rep.raft.commit < W1->rep.raft.commit);
	check(read_byte(W2, 0) == 0xaa);
}

REPLICA_TEST(told_by_leader, "only its own leader's commit index counts for a follower's entries")
{
	struct raftblk_msg m = { .type = RAFTBLK_MSG_PROGRESS, .from = 3 };
	struct raftblk_req *req;

	start_led(3);
	check(!opens(W1));
	W3->cut = true;
	W1->hold = BIT_ACT(LOG_WRITE);
	req = writes(W1, 0, 0xaa);
	m.term = W2->rep.raft.term + 1;
	m.index = W2->rep.log.last;
	raft_commit_told(&W2->rep.raft, &m);
	check(m.index == W1->rep.log.last && W2->rep.raft.commit < m.index);
	world_release(W1);
	ended(req, 0);
}

REPLICA_TEST(all_write, "on a shared volume all write, each sees the others' writes, and the leader stays")
{
	u64 term;

	shared();
	term = W1->rep.raft.term;
	ended(writes(W2, 0, 0xaa), 0);
	check(read_byte(W3, 0) == 0xaa);
	ended(writes(W3, 0, 0xbb), 0);
	check(read_byte(W1, 0) == 0xbb);
	ended(writes(W1, 0, 0xcc), 0);
	check(read_byte(W2, 0) == 0xcc);
	pass(5000);
	check(W1->rep.raft.term == term && !W1->rep.ini.owner.committed.node);
}

REPLICA_TEST(forwarded_messages, "a follower's write costs one message to the leader, and one back")
{
	shared();
	W1->nr_msg = 0;
	W2->nr_msg = 0;
	ended(writes(W2, 0, 0xaa), 0);
	check(nr_sent(RAFTBLK_MSG_APPEND) == 2 && nr_sent(RAFTBLK_MSG_PROGRESS) == 1);
	check(W1->nr_msg == 3 && W2->nr_msg == 2 && W2->msg[0].type == RAFTBLK_MSG_SUBMIT);
}

REPLICA_TEST(answer_lost, "a write whose answer is lost does not overwrite a later one of another machine")
{
	struct raftblk_req *first;

	shared();
	W1->lost_to = 1 << 2;
	first = writes(W2, 0, 0xaa);
	check(first->state == RAFTBLK_REQ_PROPOSED && read_byte(W3, 0) == 0xaa);
	ended(writes(W3, 0, 0xbb), 0);
	world_crash(W1);
	pass(5000);
	ended(first, 0);
	check(read_byte(W2, 0) == 0xbb && entries_at(W3, 0) == 2);
}

REPLICA_TEST(submit_lost, "writes that get lost on their way are sent again, in their order")
{
	struct raftblk_req *first, *second;

	shared();
	W2->data_lost_to = ALL;
	first = writes(W2, 0, 0xaa);
	W2->data_lost_to = 0;
	second = writes(W2, 0, 0xbb);
	check(!entries_at(W1, 0));
	pass(300);
	ended(first, 0);
	ended(second, 0);
	check(read_byte(W3, 0) == 0xbb && entries_at(W1, 0) == 2);
}

/* The leader's log takes nothing, so W2's write waits in the queue. */
static struct raftblk_req *queued(void)
{
	struct raftblk_req *req;

	W1->rep.params.backlog_bytes = 4096;
	W1->hold = BIT_ACT(APPLY);
	ended(writes(W1, 64, 0x11), 0);
	req = writes(W2, 0, 0xaa);
	check(W1->rep.queue.nr == 1);
	return req;
}

REPLICA_TEST(dead_writer_queued, "a write that has waited since its machine died is not appended")
{
	struct raftblk_req *late;

	shared();
	late = queued();
	W2->cut = true;
	pass(2000);
	world_release(W1);
	check(!W1->rep.queue.nr && !entries_at(W1, 0));
	W2->cut = false;
	pass(2000);
	ended(late, 0);
}

REPLICA_TEST(dead_writer_in_socket, "a write that arrives long after its machine died is dropped")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .sector = 0, .nsect = 8 };
	struct raftblk_req *zero;
	struct raftblk_msg late;

	shared();
	W2->cut = true;
	zero = submit(W2, e.op, e.sector, e.nsect, 0);
	late = sent_by(W2, RAFTBLK_MSG_SUBMIT);
	check(late.nr == 1);
	e.token = zero->mark;
	late.ent = &e;
	pass(2000);
	/* W3 takes W2 for dead, and recovers its journal. */
	ended(writes(W3, 0, 0xbb), 0);
	tell(late, 2);
	check(read_byte(W3, 0) == 0xbb && !events(W1, RAFTBLK_EVENT_REFUSED));
	W2->cut = false;
	pass(2000);
	ended(zero, 0);
}

REPLICA_TEST(queue_relieved, "when memory is short the leader drops waiting writes, and gets them again")
{
	struct raftblk_req *req;

	shared();
	req = queued();
	raftblk_replica_relieve(&W1->rep, true);
	check(!W1->rep.queue.nr);
	world_release(W1);
	pass(300);
	ended(req, 0);
}

REPLICA_TEST(old_entry_holds_reads, "reads wait for an entry that has been open for long")
{
	struct raftblk_req *write, *read[2];
	struct raftblk_read_gate gate;

	shared();
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	write = writes(W2, 0, 0xaa);
	check(!read_byte(W1, 0));
	pass(1000);
	raftblk_replica_gate(&W1->rep, &gate);
	check(!raftblk_gate_is_open(&gate, 0, now));
	read[0] = submit(W1, RAFTBLK_REQ_READ, 0, 1, 0);
	read[1] = submit(W3, RAFTBLK_REQ_READ, 0, 1, 0);
	pass(1000);
	check(read[0]->state != RAFTBLK_REQ_ENDED && read[1]->state != RAFTBLK_REQ_ENDED);
	world_release(W2);
	world_release(W3);
	check(*(u8 *)(read[0] + 1) == 0xaa && *(u8 *)(read[1] + 1) == 0xaa);
	ended(read[0], 0);
	ended(read[1], 0);
	ended(write, 0);
}

REPLICA_TEST(timed_out_settled, "on a shared volume a write times out only when it can no longer land")
{
	struct raftblk_req *req;

	shared();
	raftblk_ini_set_io_timeout(&W2->rep.ini, now, 2000 * MS);
	req = queued();
	W2->cut = true;
	pass(3900);
	check(req->state != RAFTBLK_REQ_ENDED);
	pass(200);
	ended(req, -ETIMEDOUT);
	world_release(W1);
	W2->cut = false;
	pass(500);
	ended(writes(W2, 8, 0xbb), 0);
	check(!entries_at(W1, 0) && !events(W2, RAFTBLK_EVENT_FENCED));
}

REPLICA_TEST(writer_stalls, "an idle leader makes way if a writer's requests do not get through to it")
{
	struct raftblk_req *req;

	shared();
	W2->data_lost_to = 1 << 1;
	req = writes(W2, 0, 0xaa);
	pass(15000);
	ended(req, 0);
}

/* Only W2 keeps the lease of W1 alive.  W3 has not heard W1 for long, so it would vote at once. */
REPLICA_TEST(reset_keeps_lease, "a leader reads no old data after its connections were reset")
{
	struct raftblk_req *write, *read;

	shared();
	ended(writes(W1, 0, 0xaa), 0);
	W1->lost_to = 1 << 3;
	pass(2000);
	for (u64 at = W2->rep.raft.election.heard_leader_at;
	     at == W2->rep.raft.election.heard_leader_at;)
		pass(1);
	W1->cut = true;
	raftblk_replica_reset(&W2->rep, now, 1);
	write = writes(W2, 0, 0xbb);
	while (write->state != RAFTBLK_REQ_ENDED)
		pass(1);
	ended(write, 0);
	read = submit(W1, RAFTBLK_REQ_READ, 0, 1, 0);
	W1->cut = false;
	W1->lost_to = 0;
	pass(2000);
	check(*(u8 *)(read + 1) == 0xbb);
	ended(read, 0);
}

REPLICA_TEST(set_back_writer, "a machine whose memory was set back is fenced, and completes nothing")
{
	struct raftblk_stream before;
	struct raftblk_req *other;

	shared();
	before = W2->rep.ini.stream;
	ended(writes(W2, 0, 0xaa), 0);
	W2->rep.ini.stream = before;
	W2->rep.ini.forward.sent = 0;
	W2->rep.ini.forward.taken = 0;
	other = writes(W2, 8, 0xbb);
	pass(300);
	ended(other, -EIO);
	check(events(W2, RAFTBLK_EVENT_FENCED) == 1 && !entries_at(W1, 8));
}

REPLICA_TEST(set_back_writer_leads, "a writer that was set back is also fenced if it becomes the leader")
{
	struct raftblk_stream before;
	struct raftblk_req *other;

	shared();
	before = W2->rep.ini.stream;
	W3->cut = true;		/* so that only W2 can win the election */
	ended(writes(W2, 0, 0xaa), 0);
	pass(300);
	W1->cut = true;
	W3->cut = false;
	W2->rep.ini.stream = before;
	other = writes(W2, 8, 0xbb);
	pass(10000);
	check(raft_leads(&W2->rep.raft));
	ended(other, -EIO);
	check(events(W2, RAFTBLK_EVENT_FENCED) == 1 && !entries_at(W2, 8));
}

REPLICA_TEST(fence_and_unfence, "a fenced machine gets errors until it is unfenced and has closed the device")
{
	shared();
	check(!fence(2, 3));
	ended(writes(W2, 0, 0xaa), -EIO);
	closes(W2);
	ended(submit(W2, RAFTBLK_REQ_READ, 0, 8, 0), -EIO);
	check(opens(W2) == -EPERM);
	ended(writes(W3, 0, 0xbb), 0);
	check(!unfence(2, row(2)->version));
	check(!opens(W2) && read_byte(W2, 0) == 0xbb);
	ended(writes(W2, 0, 0xaa), 0);
}

REPLICA_TEST(fence_leader, "a leader whose machine is fenced goes on leading for the others")
{
	shared();
	check(!fence(1, 2));
	ended(submit(W1, RAFTBLK_REQ_READ, 0, 8, 0), -EIO);
	ended(writes(W2, 0, 0xaa), 0);
	check(raft_leads(&W1->rep.raft) && read_byte(W3, 0) == 0xaa);
}

REPLICA_TEST(fence_races, "of two that fence each other one wins, and a late unfence lifts no newer fence")
{
	u64 first;

	shared();
	check(!fence(2, 3) && fence(3, 2) == -EACCES);
	first = row(2)->version;
	check(!fence(2, 1));
	check(unfence(2, first) == -ESTALE && raftblk_writer_is_banned(row(2)));
	check(unfence(2, 0) == -ESTALE && !unfence(1, 0));
	check(fence(7, 1) == -ENOENT);
}

REPLICA_TEST(fence_and_locks, "a fenced machine gets no lock")
{
	struct raftblk_change take = {
		.kind = RAFTBLK_CHANGE_LOCK, .lock_op = RAFTBLK_LOCK_TAKE,
		.lock = { .name = "job", .node = 2, .nonce = 1 },
	};

	shared();
	check(!fence(2, 1) && change(take) == -ENOENT);
	check(!unfence(2, row(2)->version) && !change(take));
}

REPLICA_TEST(fence_and_service, "the machine that has a service cannot be fenced")
{
	upgraded(3);
	check(!opens(W1));
	check(!raftblk_replica_give_notice(&W1->rep, now,
					   &(struct raftblk_notice){ .ready = true }));
	world_run(W1);
	check(fence(1, 2) == -EBUSY && !fence(3, 2));
	closes(W1);
	check(!fence(1, 2));
}

REPLICA_TEST(gather_own, "the leader's writes do not wait behind those of other members")
{
	struct raftblk_req *req[8];
	u32 i;

	shared();
	W1->data_lost_to = ALL;
	for (i = 0; i < ARRAY_SIZE(req); i++)
		req[i] = writes(W2, 8 * i, 0xaa);
	check(W1->rep.log.last == W1->rep.raft.commit + ARRAY_SIZE(req));
	check(!raftblk_replica_gather(&W1->rep));
	check(raftblk_replica_gather(&W2->rep) == ARRAY_SIZE(req) / 4);
	W1->data_lost_to = 0;
	pass(3000);
	for (i = 0; i < ARRAY_SIZE(req); i++)
		ended(req[i], 0);
}

REPLICA_TEST(fence_survives, "a fence outlasts checkpoints and restarts")
{
	u32 i;

	shared();
	check(!fence(2, 1));
	pass(2000);
	check(W1->rep.ckpt.applied.index == W1->rep.log.last);
	for (i = 1; i <= 3; i++) {
		world_crash(&world[i]);
		world_start(&world[i]);
	}
	lead(W1);
	check(opens(W2) == -EPERM && !opens(W3) && !opens(W1));
}

REPLICA_TEST(unshare, "shared=no is refused while two write; then the one that is left is the owner")
{
	shared();
	check(share(false) == -ETXTBSY);
	closes(W1);
	W3->cut = true;
	pass(1500);
	check(!share(false) && W1->rep.ini.owner.committed.node == 2);
	ended(writes(W2, 0, 0xaa), 0);
	check(opens(W1) == -EBUSY);
	W3->cut = false;
	pass(1000);
	check(events(W3, RAFTBLK_EVENT_FENCED) == 1 && raft_leads(&W2->rep.raft));
}

REPLICA_TEST(share_refused, "a volume is not shared without the feature, or while a service has it")
{
	struct raftblk_open keeper = { .wary = true };

	start_led(3);
	check(share(true) == -EOPNOTSUPP && fence(2, 1) == -EOPNOTSUPP && !share(false));
	upgrade_all(RAFTBLK_FEATURES);
	raftblk_replica_open(&W1->rep, now, &keeper);
	pass(100);
	check(W1->opened == &keeper && !keeper.status && share(true) == -EBUSY);
	closes(W1);
	check(!share(true));
	raftblk_replica_open(&W1->rep, now, &keeper);
	pass(100);
	check(keeper.status == -EPERM);
}

REPLICA_TEST(upgrade_under_writes, "writes that are open at the upgrade are carried out once")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UPGRADE, .features = RAFTBLK_FEATURES };
	struct raftblk_req *before, *after;

	open_with_catchup();
	pass(200);
	world_offer(W1, 2, RAFTBLK_FEATURES);
	world_offer(W1, 3, RAFTBLK_FEATURES);
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	before = writes(W1, 0, 0xaa);
	check(change_now(W1, &c) == 1);
	after = writes(W1, 0, 0xbb);
	world_release(W2);
	world_release(W3);
	ended(before, 0);
	ended(after, 0);
	check(entries_at(W1, 0) == 2 && read_byte(W1, 0) == 0xbb);
}

REPLICA_TEST(learner_writes, "a learner opens the device, keeps others out, and never leads")
{
	upgraded(3);
	check(!change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_SET, .to = 3,
					       .role = RAFTBLK_SET_LEARNER }));
	check(!opens(W3));
	ended(writes(W3, 0, 0xaa), 0);
	check(opens(W2) == -EBUSY && opens(W1) == -EBUSY);
	check(change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 }) == -ETXTBSY);
	pass(20000);
	check(raft_leads(&W1->rep.raft) && events(W1, RAFTBLK_EVENT_LEADER) == 1);
	closes(W3);
	check(!opens(W2) && read_byte(W2, 0) == 0xaa);
}

REPLICA_TEST(disk_fails_under_writer, "the owner's disk fails: its requests go on, and others stay out")
{
	struct raftblk_req *req;

	upgraded(3);
	check(!opens(W1));
	ended(writes(W1, 8, 0x11), 0);
	W1->fail = ALL;
	req = writes(W1, 0, 0xaa);
	check(W1->rep.fault && W1->rep.diskless);
	check(opens(W2) == 1);
	pass(2000);
	check(W2->opened && W2->opened->status == -EBUSY);
	ended(req, 0);
	memset(W1->data, 0xdb, sizeof(W1->data));
	check(read_byte(W1, 0) == 0xaa && read_byte(W1, 8) == 0x11);
	closes(W1);
	check(!opens(W1));
	ended(writes(W1, 0, 0xbb), 0);
	check(read_byte(W3, 0) == 0xbb);
}

REPLICA_TEST(diskless_replaced, "a machine without a disk that was replaced sees no newer data")
{
	struct raftblk_req *read;

	upgraded(3);
	check(!opens(W1));
	raftblk_replica_fault(&W1->rep, -EIO);
	pass(3000);
	W1->cut = true;
	pass(1500);
	check(!opens(W2));
	ended(writes(W2, 0, 0xbb), 0);
	read = submit(W1, RAFTBLK_REQ_READ, 0, 8, 0);
	W1->cut = false;
	pass(3000);
	ended(read, -EIO);
}

REPLICA_TEST(get_needs_right, "the leader does not read for a writer whose right has ended")
{
	struct raftblk_msg get = { .type = RAFTBLK_MSG_GET, .ctx = 1, .get.nsect = 8 };

	upgraded(3);
	check(!opens(W2));
	get.get.token = W2->rep.ini.owner.token;
	world_crash(W2);
	pass(1500);
	check(!opens(W1));
	tell(get, 2);
	pass(50);
	check(!nr_sent(RAFTBLK_MSG_GOT));
	get.get.token = 0;
	tell(get, 2);
	pass(50);
	check(nr_sent(RAFTBLK_MSG_GOT) == 1);
}

REPLICA_TEST(diskless_refers, "a machine without a disk names the leader to whoever asks for a change")
{
	static struct raftblk_change c = { .kind = RAFTBLK_CHANGE_FENCE, .to = 3, .by = 2 };

	upgraded(3);
	raftblk_replica_fault(&W2->rep, -EIO);
	pass(3000);
	check(change_now(W2, &c) == -EREMOTE && c.leader == 1);
}

REPLICA_TEST(no_diskless, "I/O fails if the others are no majority, or if the member's state is in doubt")
{
	upgraded(2);
	check(!opens(W1));
	raftblk_replica_fault(&W1->rep, -EIO);
	ended(writes(W1, 0, 0xaa), -EIO);
	world_stop(W1);
	world_stop(W2);

	upgraded(3);
	check(!opens(W1));
	raftblk_replica_fault(&W1->rep, -EUCLEAN);
	ended(writes(W1, 0, 0xaa), -EIO);
}

/* W2 sends one entry as its next write.  Return whether the leader appends it. */
static bool is_appended(struct raftblk_entry e, u64 number, u64 version)
{
	struct raftblk_msg m = {
		.type = RAFTBLK_MSG_SUBMIT, .index = number - 1, .nr = 1, .ent = &e,
		.submit = { .version = version, .echo = now },
	};
	u64 last = W1->rep.log.last;

	e.token = e.token ?: raftblk_writer_mark(row(2)->mark, &e);
	W1->nr_event = 0;
	tell(m, 2);
	return W1->rep.log.last != last;
}

/* The same.  Return why the leader refuses it, or 0. */
static u64 refusal(struct raftblk_entry e, u64 number, u64 version)
{
	bool appended = is_appended(e, number, version);

	check(appended == !events(W1, RAFTBLK_EVENT_REFUSED));
	return events(W1, RAFTBLK_EVENT_REFUSED) ? W1->event[0].b : 0;
}

REPLICA_TEST(bad_submit, "a forwarded request with a bad range, number or mark is reported, and changes nothing")
{
	const struct raftblk_entry good = { .op = RAFTBLK_OP_ZERO, .sector = 8, .nsect = 8 };
	struct raftblk_entry e = good;
	u64 version;

	shared();
	version = row(2)->version;
	e.sector = W_VOLUME - 7;
	check(refusal(e, 1, version) == RAFTBLK_DOUBT_REQUEST);
	check(refusal((struct raftblk_entry){ .op = RAFTBLK_OP_OWNER, .sector = 2 }, 1, version) ==
	      RAFTBLK_DOUBT_REQUEST);
	check(refusal(good, 1 << 20, version) == RAFTBLK_DOUBT_STREAM);
	e = good;
	e.token = 12345;
	check(refusal(e, 1, version) == RAFTBLK_DOUBT_STREAM);
	W1->nr_event = 0;
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_GET, .get = { W_VOLUME, 0, 1 } }, 2);
	check(events(W1, RAFTBLK_EVENT_REFUSED) == 1 && !W1->rep.served.nr);
	check(!refusal(good, 1, version));
}

/* The leader may be deposed without knowing it. */
REPLICA_TEST(later_submit, "a write with a right that the leader does not know is dropped, and nobody is accused")
{
	const struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .sector = 8, .nsect = 8 };

	shared();
	check(!is_appended(e, 1, row(2)->version + 1000));
	check(!events(W1, RAFTBLK_EVENT_REFUSED));
	check(is_appended(e, 1, row(2)->version));
}

REPLICA_TEST(later_size, "a leader that wakes from a pause drops a request beyond its volume, and nobody is accused")
{
	const struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .sector = W_VOLUME, .nsect = 8 };

	shared();
	W1->cut = true;
	now += 2 * W1->rep.raft.params.election_ns;
	check(W1->rep.raft.role == RAFT_LEADER);
	check(!is_appended(e, 1, row(2)->version) && !W1->rep.queue.nr);
	check(!events(W1, RAFTBLK_EVENT_REFUSED));
}

REPLICA_TEST(rows_forgotten, "the row of a member that has left is removed")
{
	shared();
	closes(W3);
	check(!change((struct raftblk_change){ .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 }));
	check(W1->rep.writers.nr == 2 && !row(3)->node);
}
