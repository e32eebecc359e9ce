// SPDX-License-Identifier: GPL-2.0
/* Locks: taking, confirming and releasing them, and when the leader frees one by itself. */
#include "peers.h"
#include "../../userspace/port/format_user.h"

#define FEATURES	(RAFTBLK_FEATURE_SECTIONS | RAFTBLK_FEATURE_LOCKS)
#define TAKE		RAFTBLK_LOCK_TAKE
#define CONFIRM		RAFTBLK_LOCK_CONFIRM
#define RELEASE		RAFTBLK_LOCK_RELEASE
#define FREE_MS		RAFTBLK_LOCK_FREE_MS

/* Two processes on different members, and another one beside the first. */
static const struct raftblk_lock first = { "job", 2, 21, 0, 0 }, second = { "job", 3, 31, 0, 0 },
				 beside = { "job", 2, 22, 0, 0 };

/* One with extra time, and how long the leader waits for it. */
static const struct raftblk_lock patient = { "long", 2, 23, 0, 8000 };
#define PATIENT_MS	(FREE_MS + 9000)

static struct raftblk_change last;

/* This takes 200 ms.  Return 1 if the question still waits. */
static int ask(struct world *w, enum raftblk_lock_op op, struct raftblk_lock l)
{
	last = (struct raftblk_change){ .kind = RAFTBLK_CHANGE_LOCK, .lock_op = op, .lock = l };
	return change_now(w, &last);
}

static u32 nr_held(const struct world *w)
{
	struct raftblk_lock l;
	u32 i, nr = 0;

	for (i = 0; i < RAFTBLK_MAX_LOCKS; i++)
		nr += raftblk_lock_at(&w->rep.applied.sections, i, &l);
	return nr;
}

/* W1 leads, and @first has just taken the lock.  Return its token. */
static u64 start_held(void)
{
	start_led(3);
	upgrade_all(FEATURES);
	check(ask(W1, TAKE, first) == 0);
	return last.lock.token;
}

static struct world *successor(void)
{
	u32 ms;

	for (ms = 0; ms < 20000 && !raft_leads(&W2->rep.raft) && !raft_leads(&W3->rep.raft); ms++)
		pass(1);
	return raft_leads(&W2->rep.raft) ? W2 : W3;
}

REPLICA_TEST(lock_one_holder, "a lock has one holder, and the next one gets a higher token")
{
	u64 token = start_held();

	check(token == W1->rep.log.last && nr_held(W3) == 1);
	check(ask(W1, TAKE, second) == -EBUSY && last.who == 2 && !last.lock.token);
	check(ask(W1, TAKE, beside) == -EBUSY && ask(W1, CONFIRM, beside) == -ENOLCK);
	check(ask(W1, RELEASE, beside) == 0 && nr_held(W1) == 1);
	check(ask(W2, CONFIRM, first) == -EREMOTE && last.leader == 1);
	check(ask(W1, RELEASE, first) == 0 && nr_held(W1) == 0);
	check(ask(W1, CONFIRM, first) == -ENOLCK);
	check(ask(W1, TAKE, second) == 0 && last.lock.token > token);
	check(ask(W1, RELEASE, first) == 0 && ask(W1, CONFIRM, second) == 0);
}

REPLICA_TEST(lock_again, "a lock that is taken again or confirmed keeps its token, without an entry")
{
	u64 token = start_held();

	check(ask(W1, TAKE, first) == 0 && last.lock.token == token);
	check(ask(W1, CONFIRM, first) == 0 && last.lock.token == token);
	check(W1->rep.log.last == token);
}

REPLICA_TEST(lock_silent, "the leader frees a lock after the full time of silence, and no other")
{
	const struct raftblk_lock other = { "other", 3, 32, 0, 0 };

	start_held();
	check(ask(W1, TAKE, other) == 0);
	pass(FREE_MS / 2);
	check(ask(W1, CONFIRM, first) == 0);
	pass(FREE_MS - 210);
	check(nr_held(W1) == 1);
	pass(20);
	check(nr_held(W1) == 0 && ask(W1, CONFIRM, first) == -ENOLCK);
}

REPLICA_TEST(lock_new_leader, "a new leader confirms a lock, and counts from its own beginning")
{
	u64 token = start_held();
	struct world *w;

	pass(FREE_MS - 1000);
	check(ask(W1, CONFIRM, first) == 0);
	world_crash(W1);
	w = successor();
	pass(FREE_MS - 300);
	check(ask(w, TAKE, second) == -EBUSY);
	check(ask(w, CONFIRM, first) == 0 && last.lock.token == token);
	pass(FREE_MS);
	check(ask(w, TAKE, second) == 0 && last.lock.token > token);
}

REPLICA_TEST(lock_leads_again, "a leader that returns does not go by the times of its last term")
{
	start_held();
	lead(W2);
	pass(FREE_MS - 2000);
	check(ask(W2, CONFIRM, first) == 0);
	pass(3000);
	lead(W1);
	pass(FREE_MS - 300);
	check(nr_held(W1) == 1);
}

static void start_patient(void)
{
	start_led(3);
	upgrade_all(FEATURES | RAFTBLK_FEATURE_GRACE);
	check(ask(W1, TAKE, patient) == 0);
}

REPLICA_TEST(lock_extra, "a confirmed lock has its extra time, and a late take does not end that")
{
	start_patient();
	check(ask(W1, CONFIRM, patient) == 0 && ask(W1, TAKE, patient) == 0);
	check(ask(W1, TAKE, second) == 0);
	pass(PATIENT_MS - 500);
	check(nr_held(W1) == 1);
	pass(200);
	check(nr_held(W1) == 0);
}

REPLICA_TEST(lock_extra_unused, "a lock that was only taken has no extra time")
{
	start_patient();
	pass(FREE_MS);
	check(nr_held(W1) == 0);
}

REPLICA_TEST(lock_extra_leaders, "each new leader waits for the extra time, also the one that granted it")
{
	start_patient();
	lead(W2);
	check(ask(W2, CONFIRM, patient) == 0);
	lead(W1);
	pass(PATIENT_MS - 1000);
	check(nr_held(W1) == 1);
	pass(1100);
	check(nr_held(W1) == 0);
}

REPLICA_TEST(lock_extra_refused, "a volume with the features of 0.2 gives no extra time")
{
	start_held();
	check(ask(W1, TAKE, patient) == -EOPNOTSUPP && nr_held(W1) == 1);
}

REPLICA_TEST(lock_leave, "a member may not go down if a holder on another one needs its vote")
{
	struct raftblk_change leave = { .kind = RAFTBLK_CHANGE_LEAVE, .to = 1 }, again = leave;

	start_held();
	world_crash(W3);
	pass(FREE_MS - 2000);
	check(ask(W1, CONFIRM, first) == 0 && change_now(W1, &leave) == -EHOSTDOWN);
	check(ask(W1, RELEASE, first) == 0 && change_now(W1, &again) == 0);
}

REPLICA_TEST(lock_cut_off, "a leader without a majority confirms no lock")
{
	struct world *w;

	start_held();
	W1->cut = true;
	pass(500);
	check(raft_leads(&W1->rep.raft) && ask(W1, CONFIRM, first) == 1);
	w = successor();
	pass(FREE_MS + 100);
	check(W1->changed == &last && last.status == -ETIMEDOUT);
	check(ask(w, TAKE, second) == 0);
}

REPLICA_TEST(lock_being_freed, "a lock is not confirmed while an entry that frees it is under way")
{
	start_held();
	W1->hold = W2->hold = W3->hold = BIT_ACT(LOG_WRITE);
	pass(FREE_MS);
	check(nr_held(W1) == 1 && W1->rep.log.last > W1->rep.raft.commit);
	check(ask(W1, CONFIRM, first) == 1);
	world_release(W1);
	world_release(W2);
	world_release(W3);
	pass(200);
	check(W1->changed == &last && last.status == -ENOLCK);
}

REPLICA_TEST(lock_restart, "a lock outlasts a power cut of all members")
{
	u64 token = start_held();
	u32 i;

	for (i = 1; i <= 3; i++)
		world_crash(&world[i]);
	for (i = 1; i <= 3; i++)
		world_start(&world[i]);
	lead(W2);
	check(ask(W2, TAKE, second) == -EBUSY);
	pass(FREE_MS);
	check(ask(W2, TAKE, second) == 0 && last.lock.token > token);
}

REPLICA_TEST(lock_full, "a full table refuses one more lock, and takes it when a place is free")
{
	struct raftblk_lock l = second;
	u32 i;

	start_held();
	for (i = 1; i < RAFTBLK_MAX_LOCKS; i++) {
		snprintf(l.name, sizeof(l.name), "%032u", i);
		check(ask(W1, TAKE, l) == 0);
	}
	l.name[0] = 'x';
	check(nr_held(W2) == RAFTBLK_MAX_LOCKS && ask(W1, TAKE, l) == -ENOSPC);
	check(ask(W1, RELEASE, first) == 0 && ask(W1, TAKE, l) == 0);
	check(nr_held(W2) == RAFTBLK_MAX_LOCKS);
}

REPLICA_TEST(lock_members, "a learner holds locks, and a member that was removed does not")
{
	struct raftblk_change learner = { .kind = RAFTBLK_CHANGE_SET, .to = 2,
					  .role = RAFTBLK_SET_LEARNER };
	struct raftblk_change remove = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 2 };

	start_held();
	check(change_now(W1, &learner) == 0 && ask(W1, CONFIRM, first) == 0);
	check(change_now(W1, &remove) == 0);
	check(ask(W1, CONFIRM, first) == -ENOENT && ask(W1, TAKE, first) == -ENOENT);
	check(ask(W1, TAKE, second) == -EBUSY);
	check(ask(W1, RELEASE, first) == 0 && ask(W1, TAKE, second) == 0);
}

REPLICA_TEST(lock_witness, "a witness holds locks, and knows the table")
{
	make_all(3);
	for_each_world(w)
		w->ckpt[0].applied.config.member[2].flags |= RAFTBLK_MEMBER_WITNESS;
	W3->super.data_sectors = 0;
	start_made();
	lead(W1);
	upgrade_all(FEATURES);
	check(ask(W1, TAKE, second) == 0 && nr_held(W3) == 1);
}

REPLICA_TEST(lock_not_upgraded, "a volume that is not upgraded has no locks")
{
	u64 end;

	start_led(3);
	end = W1->rep.log.last;
	check(ask(W1, TAKE, first) == -EOPNOTSUPP && W1->rep.log.last == end);
}

REPLICA_TEST(lock_read_index, "a release names the last committed entry, also without the feature")
{
	u64 end;

	start_led(3);
	end = W1->rep.raft.commit;
	check(ask(W1, RELEASE, first) == 0 && last.end.index == end && W1->rep.log.last == end);
	check(ask(W2, RELEASE, first) == -EREMOTE && !last.end.index);
}

TEST(lock_wire, "wire: a question about a lock is decoded, and an invalid one is refused")
{
	struct raftblk_change back, c = {
		.lock_op = RELEASE, .lock = { "12345678901234567890123456789012", 7, ~0ULL, 0, ~0U },
	};
	struct raftblk_wire_lock d;

	raftblk_lock_encode(&c, &d);
	CHECK_EQ(raftblk_change_decode(&back, &d.change, sizeof(d)), 0);
	CHECK(back.kind == RAFTBLK_CHANGE_LOCK && back.lock_op == RELEASE && back.lock.node == 7);
	CHECK(back.lock.nonce == ~0ULL && !strcmp(back.lock.name, c.lock.name));
	CHECK(back.lock.extra_ms == ~0U);
	CHECK(raftblk_change_decode(&back, &d.change, sizeof(d) - 1));
#define REFUSED(how) do { \
	raftblk_lock_encode(&c, &d); \
	how; \
	CHECK(raftblk_change_decode(&back, &d.change, sizeof(d))); \
} while (0)
	REFUSED(d.change.part = 0);
	REFUSED(d.change.part = RELEASE + 1);
	REFUSED(d.change.to = 0);
	REFUSED(d.change.family = 4);
	REFUSED(d.change.port = 1);
	REFUSED(d.change.addr[4] = 1);
	REFUSED(d.change.addr[15] = 1);
	REFUSED(memset(d.name, 0, sizeof(d.name)));
	REFUSED(d.name[5] = 0);
	REFUSED(d.name[5] = ' ');
	REFUSED(d.name[5] = '\033');
	REFUSED(d.name[31] = (char)0xe4);
#undef REFUSED
}
