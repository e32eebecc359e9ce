// SPDX-License-Identifier: GPL-2.0
/*
 * The nemesis: it breaks things at random moments, each for a random time.  The seed
 * chooses the kinds of faults of a run and how often they happen.  So some runs have only
 * partitions, some only power cuts, and some everything at once.
 */
#include "sim.h"

static struct node *random_among(struct node *first, u32 nr, bool up)
{
	for (u32 tries = 0; tries < 20; tries++) {
		struct node *n = first + rnd(nr);

		if (n->exists && n->up == up && !n->stopping)
			return n;
	}
	return NULL;
}

struct node *random_node(bool up)
{
	return random_among(node, sim.set.nodes, up);
}

struct node *random_machine(void)
{
	return random_among(node, sim.set.nodes + sim.set.clients, true);
}

struct node *random_member(u32 group)
{
	return random_among(member_at(group, 0), sim.set.nodes, true);
}

/* Duration of a fault: usually about an election timeout, sometimes much shorter or longer. */
static u64 some_while(void)
{
	u64 e = ELECTION;

	switch (rnd(4)) {
	case 0:
		return rnd(e / 4) + 1;
	case 1:
		return rnd_range(e, 5 * e);
	default:
		return rnd_range(e / 4, 2 * e);
	}
}

/* Duration of a fault that only matters if the others have had time to elect a leader. */
static u64 long_while(void)
{
	u64 e = ELECTION;

	return chance(300) ? some_while() : rnd_range(2 * e, 8 * e);
}

/* ---- ends of faults ---- */

void boot_again(struct event *ev)
{
	struct node *n = ev->arg;

	/* left out for now, or all members have stopped for good */
	if (n->left_out || sim.final)
		return;
	/* a clean stop may still be in progress */
	if (n->stopping)
		sim_post(10 * MSEC, boot_again, NULL, n);
	else
		node_boot(n);
}

static void resume(struct event *ev)
{
	node_resume(ev->arg);
}

static void join_links(struct event *ev)
{
	struct node *n = ev->arg;

	trace("links of machine %u are whole again", n->slot);
	net_cut_off(n, ~0U, false);
}

static void heal_all(struct event *ev)
{
	(void)ev;
	trace("the network is whole again");
	net_heal();
}

static void disk_normal(struct event *ev)
{
	struct node *n = ev->arg;

	n->disk.slow = 1;
}

/* ---- faults ---- */

/*
 * Only a minority of disks may lose a record, and only one that the disk can prove it had.
 * Of two members only one may, because the other was needed for every commit.
 */
static bool may_rot(const struct node *n, u32 bad, u32 live)
{
	if (n->rotten || live < 2)
		return false;
	if (live == 2)
		return !bad && sim.set.initial != 1;
	return bad + 1 <= (live - 1) / 2;
}

/*
 * Does another member count among those that are left?  During a membership change the
 * newest voter may have nothing yet.
 */
static bool backs(const struct node *n, const struct node *m)
{
	int slot = raftblk_config_find(&n->config, m->id);

	return m->dur_last >= n->disk_ckpt_index && !m->incomplete &&
	       slot >= 0 && raftblk_member_votes(&n->config.member[slot]) &&
	       !raftblk_config_is_joint(&n->config);
}

/*
 * In a volume with a witness: does another member with data have everything?  Entries that
 * are only on one disk and, perhaps no longer, in the witness's ring would not survive the
 * loss of both.
 */
static bool has_twin(const struct node *n)
{
	struct node *m;

	for_each_node(m)
		if (m != n && m->exists && !node_is_witness(m) && backs(n, m) &&
		    m->dur_last >= n->dur_last)
			return true;
	return false;
}

void faults_rot(struct node *n)
{
	u64 i, pick = 0, found = 0, in_slot;
	struct node *m;
	struct record *r;
	u32 bad = 0, live = 0;

	for_each_node(m) {
		bad += m->exists && m != n && m->scarred;
		live += m->exists && backs(n, m);
	}
	if (!may_rot(n, bad, live) || (sim.set.witness && !has_twin(n)))
		return;
	for (i = n->rec_head > NODE_RECORDS ? n->rec_head - NODE_RECORDS : 0; i < n->rec_head;
	     i++) {
		r = &n->rec[i % NODE_RECORDS];
		if (r->first > n->disk_ckpt_index && r->pos + r->sectors <= n->disk_evidence &&
		    !rnd(++found))
			pick = i;
	}
	if (!found)
		return;
	r = &n->rec[pick % NODE_RECORDS];
	n->rotten = true;
	n->robbed = true;
	n->scarred = true;
	COUNT(rotten_records);
	trace("node %u: record at %llu (entries %llu + %u) rots", n->id,
	      (unsigned long long)r->pos, (unsigned long long)r->first, r->nr);
	in_slot = once_payload_of(n, r->pos);
	if (in_slot && chance(700)) {
		disk_rot(&n->disk, in_slot, chance(300));
		return;
	}
	disk_rot(&n->disk, sim.set.ring_start + (r->pos + rnd(r->sectors)) % n->super.ring_sectors,
		 chance(300));
}

static void crash(struct node *n, bool with_rot)
{
	if (set_back_spares(n))
		return;
	node_power_cut(n);
	if (with_rot)
		faults_rot(n);
	sim_post(some_while(), boot_again, NULL, n);
}

static void trap_springs(struct event *ev)
{
	if (!sim.healing)
		crash(chance(500) ? root_of(ev->node) : ev->node, false);
}

/* The machine was to lose its power while it writes a record, and this is one. */
void faults_record_written(struct node *n)
{
	if (!n->trapped)
		return;
	n->trapped = false;
	sim_post(rnd(sim.set.disk_max * n->disk.slow), trap_springs, n, NULL)->life = n->life;
}

static void fault_crash(void)
{
	struct node *n = random_machine();

	if (n && !n->is_client && chance(500))
		n->trapped = true;
	else if (n)
		crash(n, false);
}

static void fault_all_crash(void)
{
	u64 at = 0;
	struct node *n;

	if (set_back_spares(NULL))
		return;
	COUNT(all_crashes);
	for_each_machine(n) {
		if (!n->up)
			continue;
		if (!n->is_client && raftblk_log_usage(&n->rep.log) >= 90)
			COUNT(logs_full);
		node_power_cut(n);
		at += rnd(50 * MSEC);
		sim_post(at, boot_again, NULL, n);
	}
}

static void fault_clean_restart(void)
{
	struct node *n = random_machine();

	if (!n || set_back_spares(n))
		return;
	node_stop(n);
	sim_post(some_while(), boot_again, NULL, n);
}

static void fault_partition(void)
{
	u32 side = rnd(1U << (sim.set.nodes + sim.set.clients));
	struct node *a, *b;

	COUNT(partitions);
	/* often it is the leader, which matters most */
	for_each_machine(a)
		if (a->up && a->rep.raft.role == RAFT_LEADER && chance(500))
			side = 1U << a->slot;
	trace("partition, sides %x", side);
	for_each_machine(a)
		for_each_machine(b)
			if (((side >> a->slot) & 1) != ((side >> b->slot) & 1))
				net_cut(a, b, true);
	sim_post(long_while(), heal_all, NULL, NULL);
}

static void fault_oneway(void)
{
	struct node *a = random_machine();
	struct node *b = random_machine();
	bool all = chance(300);
	struct node *m;

	if (!a || !b || a == b)
		return;
	COUNT(oneway_cuts);
	trace("machine %u is not heard by %u%s", a->slot, b->slot, all ? " and others" : "");
	for_each_machine(m)
		if (m != a && (m == b || all))
			net_cut(a, m, true);
	sim_post(long_while(), join_links, NULL, a);
}

static void fault_owner(void)
{
	struct node *n = random_machine();

	if (n)
		user_favour(n);
}

static void fault_pause(void)
{
	struct node *n = random_machine();

	if (!n || n->paused)
		return;
	if (chance(500))
		n->pause_in_run = true;
	else
		node_pause(n);
	if (n->opens && chance(500))
		fault_owner();
	sim_post(long_while(), resume, NULL, n);
}

static void fault_slow_disk(void)
{
	struct node *n = random_member(rnd(1 + BORROWERS));

	if (!n)
		return;
	COUNT(slow_disks);
	n->disk.slow = rnd_range(5, 100);
	sim_post(some_while(), disk_normal, NULL, n);
}

static void fault_transfer(void)
{
	u32 group = rnd(1 + BORROWERS);
	struct node *n = random_member(group), *to = random_member(group);

	if (!n || !to || n->paused)
		return;
	ask_transfer(n, to->id);
	node_run(n);
}

static void fault_drift(void)
{
	COUNT(clock_drifts);
	node_drift(&node[rnd(sim.set.nodes + sim.set.clients)]);
}

static void fault_rot(void)
{
	struct node *n = random_node(true);

	if (n)
		crash(n, true);
}

void faults_alone(struct node *n, u64 gone)
{
	trace("machine %u is alone for a long time", n->slot);
	net_cut_off(n, ~0U, true);
	sim_post(gone, join_links, NULL, n);
}

/*
 * A member is gone for so long that the others may have reused their rings.  Sometimes its
 * disk makes sure of that.
 */
static void fault_away(void)
{
	struct node *n = random_node(true);
	u64 gone = ELECTION * rnd_range(4, 20);

	if (!n || set_back_spares(n))
		return;
	COUNT(long_absences);
	if (chance(500)) {
		node_power_cut(n);
		sim_post(gone, boot_again, NULL, n);
	} else {
		faults_alone(n, gone);
	}
}

/* In the end, nobody asks a copy on a machine that has left its pool. */
struct node *leader_of(u32 group)
{
	struct node *m;

	for_each_member(m, group)
		if (m->up && m->rep.raft.role == RAFT_LEADER && !m->stopping &&
		    (!sim.healing || !node_in_pool(m) || node_counts(m)))
			return m;
	return NULL;
}

/* While a member catches up, something happens to it or to a member that helps it. */
void fault_strike(struct event *ev)
{
	struct node *n = ev->arg;

	if (sim.healing || !n->up || n->stopping || twin_settles())
		return;
	COUNT(catchup_faults);
	switch (rnd(6)) {
	case 0:
		fault_partition();
		break;
	case 1:
		n->pause_in_run = true;
		sim_post(some_while(), resume, NULL, n);
		break;
	case 2:
		fault_transfer();
		break;
	case 3:
		n = leader_of(n->group) ?: n;
		/* fall through */
	default:
		crash(n, false);
	}
}

/* Does @n, which is catching up, have more of the log than any member except the leader? */
static bool has_longest_log(const struct node *n)
{
	const struct node *leader = the_leader();
	const struct node *m;

	for_each_node(m)
		if (m != n && m != leader && m->dur_last >= n->dur_last)
			return false;
	return n->incomplete;
}

/* End the run when the last message is on its disk, or when it is too late for that. */
static void end_watch(struct event *ev)
{
	if (sim.healing)
		return;
	if (has_longest_log(ev->arg))
		sim.set.run_ns = sim.now;
	else
		sim_post(100 * USEC, end_watch, NULL, ev->arg);
}

static void last_words(struct event *ev)
{
	struct node *n = ev->node;
	u32 i;

	for (i = 0; i < 3 && n->opens && !n->fenced && !n->stopping && !sim.healing; i++)
		user_write(n, RAFTBLK_OP_WRITE, i * sim.set.block_sectors,
			     sim.set.block_sectors);
	node_run(n);
}

/*
 * The end comes while @n catches up.  Only @n receives the leader's last message, so its
 * log is the longest that is left.
 */
static void end_now(struct node *n)
{
	struct node *leader = the_leader();
	struct node *m;

	sim.set.end_early = false;
	if (!leader)
		return;
	sim.set.run_ns = min(sim.set.run_ns, sim.now + ELECTION / 2);
	for_each_node(m) {
		if (m == leader || m == n)
			continue;
		net_cut(leader, m, true);
		/* and it does not get the missing entries from the others meanwhile */
		net_cut(m, n, true);
	}
	sim_post(rnd(sim.set.disk_max), last_words, leader, NULL)->life = leader->life;
	sim_post(0, end_watch, NULL, n);
}

/* @n has reached some step of a catch-up, its own or another member's. */
void faults_catchup(struct node *n)
{
	if (sim.healing)
		return;
	if (sim.set.end_early && n->rep.raft.incomplete && sim.now > sim.set.run_ns / 3)
		end_now(n);
	if (sim.set.away && chance(40))
		sim_post(rnd(2 * sim.set.disk_max), fault_strike, NULL, n);
}

static void relay_change(struct event *ev)
{
	struct node *n = ev->arg;
	struct node *leader = leader_of(n->group);

	if (sim.healing)
		return;
	boot_again(ev);
	if (leader && leader != n && !set_back_spares(leader)) {
		node_power_cut(leader);
		sim_post(ELECTION * rnd_range(2, 12), boot_again, NULL,
			 leader);
	}
}

/* A member with data was away, and when it comes back the other one goes. */
static void fault_relay(void)
{
	struct node *n = random_node(true);

	/* In a pool, only the copy of one volume may be away. */
	if (n && sim.set.volumes)
		n = member_at(some_volume(), n->slot);
	if (!n || !n->up || node_is_witness(n) || n == leader_of(n->group) || set_back_spares(n))
		return;
	COUNT(relays);
	node_power_cut(n);
	sim_post(ELECTION * rnd_range(1, 12), relay_change, NULL, n);
}

static void (*const fault_kind[])(void) = {
	[FAULT_CRASH] = fault_crash,
	[FAULT_ALL_CRASH] = fault_all_crash,
	[FAULT_CLEAN_RESTART] = fault_clean_restart,
	[FAULT_PARTITION] = fault_partition,
	[FAULT_ONEWAY] = fault_oneway,
	[FAULT_PAUSE] = fault_pause,
	[FAULT_SLOW_DISK] = fault_slow_disk,
	[FAULT_DRIFT] = fault_drift,
	[FAULT_TRANSFER] = fault_transfer,
	[FAULT_OWNER] = fault_owner,
	[FAULT_ROT] = fault_rot,
};

static void fault(struct event *ev)
{
	u32 kind = rnd(FAULT_KINDS);

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd(2 * sim.set.fault_every), fault, NULL, NULL);
	if (twin_settles() || sim.now + ELECTION < sim.rest_until)
		return;
	if (sim.set.witness && chance(150)) {
		fault_relay();
		return;
	}
	if (sim.set.away && chance(250)) {
		fault_away();
		return;
	}
	if (sim.set.faults & (1U << kind))
		fault_kind[kind]();
}

/* ---- beginning and end ---- */

void faults_start(void)
{
	sim_post(rnd(4 * ELECTION), fault, NULL, NULL);
	if (sim.set.twin)
		twin_start();
	members_start();
	keys_start();
	media_start();
	if (BORROWERS)
		shards_start();
	if (!sim.set.shards && sim.set.resizes)
		grow_start();
	upgrade_start();
	writers_start();
	if (sim.set.caches)
		cache_start();
	if (sim.ambush && !sim.set.shards)
		ambush_start();
	if (sim.set.locks)
		lock_start();
	if (service_is_on())
		service_start();
	if (sim.set.blank)
		blank_start();
	if (sim.set.set_back)
		set_back_start();
	if (sim.set.roles)
		roles_start();
	if (sim.set.hangs)
		hang_start();
	speed_start();
}

/* Everything works again from now on. */
void faults_heal(void)
{
	struct node *n;

	trace("end of the faults");
	sim.healing = true;
	dial_soon();
	sim.set.drop = 0;
	sim.set.duplicate = 0;
	sim.set.reorder = 0;
	sim.set.corrupt = 0;
	net_heal();
	blank_end(true);
	for_all_nodes(n) {
		if (!n->exists)
			continue;
		n->disk.slow = 1;
		n->disk.lag = 0;
		n->disk.drag = 0;
		n->disk.hangs = DISK_ANSWERS;
		disk_unstick(&n->disk);
		node_resume(n);
		if (!n->up && !n->left_out)
			sim_post(rnd(100 * MSEC), boot_again, NULL, n);
	}
}
