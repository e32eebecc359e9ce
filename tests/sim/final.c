// SPDX-License-Identifier: GPL-2.0
/*
 * The end phase: all faults are over.  Within a bounded time the members must agree, accept
 * a new owner and a write, and show every sector as the oracle has it, on every member.
 * And the data areas of all members must be equal, byte for byte, as the committed history
 * says.
 */
#include "sim.h"

static struct node *owner;
static u64 until;

static bool sim_step_until(bool (*done)(void))
{
	while (!done()) {
		if (sim.now > until)
			return false;
		sim_step();
	}
	return true;
}

/* A client that knows none of today's members cannot find them. */
static bool is_stranded(const struct node *n)
{
	const struct node *m;

	for_each_node(m)
		if (node_counts(m) && raftblk_config_find(&n->client.peers, m->id) >= 0)
			return false;
	return true;
}

bool node_counts(const struct node *n)
{
	if (node_in_pool(n) && !node_counts(root_of(n)))
		return false;
	if (n->is_client)
		return n->exists && !machine_of(n)->leaving && !is_stranded(root_of(n));
	return n->exists && !n->impostor && !check_has_left(n->group, n->id) &&
	       !n->rep.raft.recall.superseded;
}

static bool is_idle(const struct node *n)
{
	return !n->nr_ops && !n->opens && list_empty(&n->waits);
}

/* Has a client found the leader, and learnt from it whether it is fenced? */
static bool is_informed(const struct node *n)
{
	return !ini_of(n)->read.blind_since && ini_of(n)->stream.row.version ==
	       raftblk_writers_find(writers_table(0), n->id)->version;
}

/* A pool's witness may lack the writes at the end. */
static bool has_applied(const struct node *n, u64 last)
{
	if (node_in_pool(n) && node_is_witness(n) && n->rep.log.last >= check_changed(n->group))
		last = min(last, n->rep.log.last);
	return n->rep.log.last == last && n->rep.raft.commit == last &&
	       n->rep.applied.index == last && !n->rep.apply.nr;
}

static bool group_agrees(u32 group)
{
	u64 last = check_committed(group);
	struct node *n;
	bool led = false;

	for_each_member(n, group) {
		if (!node_counts(n) || n->left_out)
			continue;
		if (!n->up || n->stopping || !is_idle(n) || n->rep.raft.incomplete)
			return false;
		if (!has_applied(n, last))
			return false;
		led |= raft_leads(&n->rep.raft) && witness_is_together(n);
	}
	return led;
}

static bool of_one_mind(void)
{
	struct node *n;

	for_each_group(g)
		if (!group_agrees(g))
			return false;
	for_each_machine(n) {
		/* a program that gets the device later would keep it */
		if (n->up && n->opening)
			return false;
		/* it was told that it was removed, so nothing may wait there forever */
		if (n->up && ini_of(n)->removed && !sim.set.shards && !is_idle(n))
			return false;
		if (n->is_client && node_counts(n) &&
		    (!n->up || n->stopping || !is_idle(n) || !is_informed(n)))
			return false;
	}
	return true;
}

static bool no_requests(void)
{
	struct node *n;

	for_each_machine(n)
		if (node_counts(n) && n->nr_ops)
			return false;
	return true;
}

static bool open_ended(void)
{
	return !owner->opening;
}

static bool all_down(void)
{
	struct node *n;

	for_each_machine(n)
		if (n->up)
			return false;
	return true;
}

static void state_print(void)
{
	struct node *n;

	for_all_nodes(n) {
		if (!n->exists)
			continue;
		printf(
			"# node %u/%u: %s%s%s%s %s term %llu leader %u log %llu..%llu durable %llu "
			"commit %llu applied %llu ops %u opens %u%s\n",
			n->group, n->id, n->up ? "up" : "down", ini_of(n)->removed ? " out" : "",
			n->rotten ? " rotten" : "",
			n->rep.raft.incomplete ? " incomplete" : "",
			raft_role_name(n->rep.raft.role), (unsigned long long)n->rep.raft.term,
			n->rep.raft.leader, (unsigned long long)n->rep.log.first,
			(unsigned long long)n->rep.log.last, (unsigned long long)n->rep.log.durable,
			(unsigned long long)n->rep.raft.commit,
			(unsigned long long)n->rep.applied.index, n->nr_ops, n->opens,
			n->opening ? " opening" : "");
	}
}

static void must(bool ok, const char *what)
{
	if (ok)
		return;
	if (sim.tracing)
		state_print();
	sim_fail("60 s after the last fault: %s", what);
}

void final_converge(const char *what)
{
	until = sim.now + BOUND;
	must(sim_step_until(of_one_mind), what);
}

static u64 next_try;

static bool may_try(void)
{
	return sim.now >= next_try;
}

/*
 * A member that is not a voter refuses at once, and a membership change may just be ending.
 * So time has to pass between tries, but not forever.
 */
static bool open_somewhere(void)
{
	do {
		next_try = sim.now + ELECTION;
		do {
			owner = &node[rnd(sim.set.nodes + sim.set.clients)];
		} while (!node_counts(owner) || machine_is_witness(owner));
		user_open(owner);
		node_run(owner);
		if (!sim_step_until(open_ended))
			return false;
		if (owner->opens)
			return true;
	} while (sim_step_until(may_try));
	return false;
}

static void read_all(struct node *n)
{
	u64 at, size = ini_of(front_of(n))->size;

	if (sim.set.shards)
		return user_touch_all(n, RAFTBLK_REQ_READ);
	for (at = 0; at < size; at += sim.set.max_req_sectors)
		user_read(n, at, min_t(u64, sim.set.max_req_sectors, size - at));
	node_run(n);
}

static struct node *verifier;

static bool somebody_leads(void)
{
	for_each_node(verifier)
		if (verifier->up && raft_leads(&verifier->rep.raft))
			return true;
	return false;
}

static bool verify_ended(void)
{
	return verifier->rep.verify.state == RAFTBLK_VERIFY_OFF;
}

/*
 * Verify all chunks on all members, or on two of them.  A member may still wait for an
 * answer that was lost, and repairs that chunk for nobody else meanwhile.  So time has to
 * pass between tries.
 */
static const struct raftblk_verify *verify_whole(u32 rewrite)
{
	const struct raftblk_verify *v;
	u32 tries = 10;
	int refused;

	next_try = sim.now;
	do {
		must(tries-- && sim_step_until(may_try), "verify does not get to see all members");
		next_try = sim.now + ELECTION;
		/* an election that began earlier may still be running */
		must(sim_step_until(somebody_leads), "nobody leads");
		raftblk_replica_verify_stop(&verifier->rep, node_now(verifier));
		/* At the lowest rate it may take longer than the time for all of this. */
		raftblk_replica_set_rates(&verifier->rep, node_now(verifier), 0, 0);
		refused = faults_verify(verifier, !rewrite, rewrite);
		node_run(verifier);
		must(sim_step_until(verify_ended), "verify does not end");
		v = &verifier->rep.verify;
	} while (refused || v->status || v->skipped || v->left_out);
	return v;
}

static struct node *chosen;

static bool chosen_leads(void)
{
	return raft_leads(&chosen->rep.raft) || may_try();
}

/* Somebody has checked, and considers the leader's data wrong. */
static void let_lead(struct node *n)
{
	u32 tries = 20;

	chosen = n;
	while (!raft_leads(&n->rep.raft)) {
		must(tries-- && sim_step_until(somebody_leads), "leadership is not handed over");
		ask_transfer(verifier, n->id);
		node_run(verifier);
		next_try = sim.now + 8 * ELECTION;
		sim_step_until(chosen_leads);
	}
}

/*
 * All flipped bits are found and repaired, those on the leader when another member leads.
 * After that nothing more is found.
 */
static void verify_all(void)
{
	const struct raftblk_verify *v;
	u32 tries = 10;

	for (v = verify_whole(0); v->differ != v->mended; v = verify_whole(0)) {
		must(tries--, "what has flipped is not mended");
		let_lead(&node[(verifier->slot + 1) % sim.set.nodes]);
	}
	must(!verify_whole(0)->differ, "what was mended differs again");
}

/* A client that has long missed the leader fails reads at once, until it has dialled. */
static bool fails_reads(struct node *n)
{
	u64 look = sim.set.params.look_ns, since = ini_of(n)->read.blind_since;

	return n->is_client && look && since && node_now(n) > since + look / 2;
}

static bool readers_are_back(void)
{
	struct node *n;

	for_each_machine(n) {
		if (!node_counts(n))
			continue;
		if (node_in_pool(front_of(n)) && fails_reads(front_of(n)))
			return false;
		for (u32 shard = 1; shard <= sim.set.shards; shard++) {
			struct node *client = initiator_at(shard, n->slot);

			if (!ini_of(client)->forward.asleep && fails_reads(client))
				return false;
		}
	}
	return true;
}

/*
 * Blocks that no member still has are written again, as a user with a backup would do.  A
 * read only shows the first such block.
 */
static void read_everywhere(void)
{
	struct node *n;
	u32 nr;

	must(sim_step_until(readers_are_back), "a client does not find its volume");
	do {
		for_each_machine(n)
			if (node_counts(n) && !machine_is_witness(n))
				read_all(n);
		must(sim_step_until(no_requests), "reads do not end");
		nr = lost_overwrite(owner);
		sim.count->lost_rewritten += nr;
		must(sim_step_until(no_requests), "lost blocks cannot be written");
	} while (nr);
}

/* The writer's disk fails.  Its program notices nothing, if the others can do without the member. */
static void go_on_without_disk(void)
{
	u32 open;

	if (!sim.set.disks_fail)
		return;
	user_write(owner, RAFTBLK_OP_WRITE, 0, sim.set.block_sectors);
	read_all(owner);
	writers_fail_disk(front_of(owner));
	user_write(owner, RAFTBLK_OP_WRITE, 0, sim.set.block_sectors);
	read_all(owner);
	/* Over a long link, a thousand reads take more than a minute. */
	for (open = owner->nr_ops; !sim_step_until(no_requests); open = owner->nr_ops) {
		must(owner->nr_ops + 100 <= open, "requests do not end without a disk");
		until = sim.now + BOUND;
	}
	COUNT(diskless_judged);
}

/* Beside a witness, a block that the other copy cannot read is only on @n.  A read waits for it. */
static bool has_last_block(const struct node *n)
{
	const struct node *m;

	for_each_member(m, n->group)
		if (m != n && node_counts(m) && !node_is_witness(m) &&
		    node_data_is_bad(m, 0, ini_of(m)->size))
			return true;
	return false;
}

static bool may_lose_disk(void)
{
	const struct node *n = front_of(owner);
	const struct raftblk_config *c = &n->rep.raft.config;

	/* The pause may be longer than a time-out. */
	return n->rep.writers.stored && !n->is_client && !sim.set.members && !sim.set.roles &&
	       !sim.set.params.io_timeout_ns && (!n->group || pool_is_whole(n->group)) &&
	       raftblk_config_data_voters(c) >= 2 &&
	       !(sim.set.witness && sim.set.lse && has_last_block(n)) &&
	       raftblk_config_quorum(c, ~(1U << raftblk_config_find(c, n->id)));
}

static void unfence_all(void)
{
	for_each_group(g)
		while (leader_of(BORROWERS - g) && writers_unfence(leader_of(BORROWERS - g)))
			must(sim_step_until(of_one_mind) && sim.now < until, "a member stays fenced");
}

static void write_and_read(void)
{
	must(open_somewhere(), "nobody can open");
	read_everywhere();
	user_write(owner, RAFTBLK_OP_WRITE, 0, sim.set.block_sectors);
	node_run(owner);
	must(sim_step_until(no_requests), "a write does not end");
	read_all(owner);
	must(sim_step_until(no_requests), "reads after it do not end");
	if (may_lose_disk())
		go_on_without_disk();
	user_close(owner);
	node_run(owner);
	writers_mend_disks();
}

static void compare(struct node *n)
{
	u64 size = grow_size_at(n->group, NEVER);
	u64 s;

	if (ini_of(n)->size != size || n->rep.applied.volume_sectors != size)
		sim_fail("node %u: the volume has %llu sectors, here %llu", n->id,
			 (unsigned long long)size, (unsigned long long)ini_of(n)->size);
	for (s = 0; s < size && !node_is_witness(n); s++) {
		u64 has, want;

		if (!memcmp(node_data(n, s), oracle_model(n->group) + s * SECTOR, SECTOR))
			continue;
		memcpy(&has, node_data(n, s), 8);
		memcpy(&want, oracle_model(n->group) + s * SECTOR, 8);
		sim_fail("node %u: data area differs from the committed history at sector %llu: has write %llu, not %llu",
			 n->id, (unsigned long long)s, (unsigned long long)has,
			 (unsigned long long)want);
	}
}

/*
 * A large part of the data is wiped on a majority, whose members then agree.  No good data
 * may be overwritten, and a user who finds out which member is right gets everything back.
 */
static void majority_wiped(void)
{
	u64 blocks = sim.set.volume_sectors / RAFTBLK_BLOCK_SECTORS;
	u64 nr = rnd_range(RAFTBLK_VERIFY_MEND_MAX + 1, blocks);
	u64 from = rnd(blocks - nr + 1);
	u32 nr_wiped = sim.set.nodes / 2 + 1, first = rnd(sim.set.nodes), i;
	struct node *good = &node[(first + nr_wiped) % sim.set.nodes];

	COUNT(majorities_wiped);
	for (i = 0; i < nr_wiped; i++)
		faults_wipe(&node[(first + i) % sim.set.nodes], from * RAFTBLK_BLOCK_SECTORS,
			    nr * RAFTBLK_BLOCK_SECTORS);
	must(!verify_whole(0)->mended, "a wiped majority is believed");
	for (i = nr_wiped; i < sim.set.nodes; i++)
		compare(&node[(first + i) % sim.set.nodes]);
	for (i = 0; i < nr_wiped; i++) {
		let_lead(good);
		must(verify_whole(node[(first + i) % sim.set.nodes].id)->mended >= nr,
		     "a member is not rewritten");
	}
	must(!verify_whole(0)->differ, "a member that was rewritten differs");
}

static bool all_up(void)
{
	struct node *n;

	for_each_node(n)
		if (n->exists && !n->left_out && (!n->up || n->stopping))
			return false;
	return true;
}

/* What is below the log was committed. */
static u64 term_at(const struct node *n, u64 index)
{
	return index >= n->sh_first ? n->sh_term[index] : check_committed_term(0, index);
}

/* Its log has to begin where the two logs differ, or earlier. */
bool witness_can_help(const struct node *w, const struct node *n)
{
	u64 i = min(w->sh_last, n->sh_last);

	while (i + 1 >= w->sh_first && i + 1 >= n->sh_first && term_at(w, i) != term_at(n, i))
		i--;
	return i + 1 >= w->sh_first && i + 1 >= n->sh_first;
}

/*
 * Does one of the remaining members with data have everything that is committed, or can it
 * get that?
 */
static bool data_is_there(void)
{
	struct node *n, *w = &node[sim.set.nodes - 1];

	for_each_node(n) {
		u64 last = check_committed(0);

		if (n->left_out || node_is_witness(n) || n->rep.raft.incomplete)
			continue;
		if (n->dur_last >= last && n->dur_term[last] == check_committed_term(0, last))
			return true;
		if (!w->left_out && witness_can_help(w, n)) {
			COUNT(helped);
			return true;
		}
	}
	return false;
}

/*
 * There is a majority, but entries that it lacks exist only on missing members.  It has to
 * wait, and must not forget or invent anything; the checks make sure of that.  A catch-up
 * that was almost complete may still succeed.
 */
static void nothing_happens(void)
{
	u64 end = sim.now + 20 * ELECTION;
	u64 committed = check_committed(0);

	COUNT(stranded);
	trace("stranded at %llu", (unsigned long long)committed);
	while (sim.now < end)
		sim_step();
	if (check_committed(0) != committed && !data_is_there())
		sim_fail("%llu were committed, and without who has that %llu",
			 (unsigned long long)committed, (unsigned long long)check_committed(0));
}

/*
 * Leave out @nr members, the leader first if possible.  Return true if the others have
 * everything.
 */
static bool leave_out(u32 nr)
{
	struct node *n, *pick = NULL;
	bool complete = false;

	while (nr--) {
		pick = &node[rnd(sim.set.nodes)];
		for_each_node(n)
			if (n->up && n->rep.raft.role == RAFT_LEADER && !n->left_out)
				pick = n;
		node_power_cut(pick);
		pick->left_out = true;
	}
	for_each_node(n)
		complete |= !n->left_out && !n->incomplete;
	return complete;
}

/* The newest entry that was ever on its disk, even if it has lost that since. */
static struct raftblk_point had(const struct node *n)
{
	u64 index = n->rotten ? max(n->dur_last, n->rot_last) : n->dur_last;

	return (struct raftblk_point){ .index = index, .term = n->dur_term[index] };
}

/* Do the others know that @n has everything that any of them may have acknowledged? */
static bool has_all(const struct node *n)
{
	struct raftblk_point has = had(n);
	const struct node *m;

	if (n->left_out || n->incomplete || n->rep.raft.proof.index)
		return false;
	for_each_node(m) {
		struct raftblk_point want = had(m);

		if (m->rotten && m->rot_end.term > want.term)
			want = m->rot_end;
		want.index = max(want.index, m->rep.raft.proof.index);
		if (!m->left_out &&
		    (has.term < want.term || (has.term == want.term && has.index < want.index)))
			return false;
	}
	return true;
}

static bool somebody_has_all(void)
{
	const struct node *n;

	for_each_node(n)
		if (has_all(n))
			return true;
	return false;
}

static void lose_record(void)
{
	struct node *n;

	for_each_node(n)
		if (n->up && !n->scarred) {
			node_power_cut(n);
			faults_rot(n);
			if (n->scarred)
				return;
		}
}

/* Is a new term on the disk of a member, and no entry of that term? */
static bool term_is_empty(void)
{
	const struct node *n;

	for_each_node(n)
		if (n->up && !n->left_out && n->rotten && n->stable_term > had(n).term)
			return true;
	return of_one_mind();
}

/* One of the remaining members has lost a record.  They lose power whenever they elect a leader. */
static void lose_power_in_elections(void)
{
	u32 times = rnd(4);
	struct node *n;

	while (times--) {
		if (!sim_step_until(term_is_empty))
			return;
		for_each_node(n)
			if (n->up && !n->left_out) {
				node_power_cut(n);
				node_boot(n);
			}
	}
}

/*
 * A majority goes on alone, and some of its members may be in the middle of a catch-up, or have
 * lost records.  Everything committed is on one of the remaining complete members.  The others
 * have to help it to lead before they are complete themselves.
 */
static void majority_alone(void)
{
	bool incomplete = false, scarred = false;
	struct node *n;

	if (sim.set.initial != sim.set.nodes || sim.set.nodes < 3 ||
	    sim.set.roles || sim.set.members || sim.set.blank || sim.set.lse || sim.set.verify ||
	    sim.set.set_back || sim.set.twin || BORROWERS)
		return;
	if (!sim.set.witness && chance(500))
		lose_record();
	for_each_node(n) {
		incomplete |= n->incomplete;
		scarred |= n->scarred;
	}
	if (!(scarred && sim.set.witness) && leave_out((sim.set.nodes - 1) / 2)) {
		if (incomplete)
			COUNT(last_complete);
		faults_heal();
		must(sim_step_until(all_up), "a member does not start");
		if (scarred) {
			COUNT(scars);
			lose_power_in_elections();
		}
		/*
		 * A witness that becomes leader needs room in its ring, even if that was
		 * only just enough.
		 */
		if (sim.set.witness && !data_is_there())
			nothing_happens();
		else if (!scarred || somebody_has_all())
			must(sim_step_until(of_one_mind) ||
			     (sim.set.witness && !data_is_there()),
			     "a majority does not go on alone");
		sim.count->scars_judged += scarred && somebody_has_all();
		until = sim.now + BOUND;
	}
	for_each_node(n)
		n->left_out = false;
}

/* After a power cut, a checkpoint may list blocks that were repaired.  They are fetched again. */
static bool nothing_is_lost(void)
{
	struct node *n;

	for_all_nodes(n)
		if (!n->is_client && node_counts(n) && n->rep.lost.list.nr)
			return false;
	return of_one_mind();
}

/* Each client can open, write and read, and so can each machine with several groups. */
static void use_everywhere(void)
{
	struct node *n;

	for_each_machine(n) {
		if (!node_counts(n) || !(n->is_client || BORROWERS))
			continue;
		user_insist(n);
		user_touch_all(n, RAFTBLK_OP_WRITE);
		user_touch_all(n, RAFTBLK_REQ_READ);
		user_await(n);
		user_close(n);
		node_run(n);
	}
	final_converge("the members do not converge after all have written");
}

/* All programs use the device of @group. */
static void use_device(u32 group)
{
	if (sim.set.volumes)
		pool_attach_all(group);
	write_and_read();
	must(sim_step_until(of_one_mind), "the members do not converge after the last write");
}

static void final_begin(void)
{
	sim.final = true;
	for_each_group(g)
		sim.final_from[g] = check_committed(g);
}

/* In a pool one volume is enough, unless the other has lost blocks.  Both are compared. */
static u32 use_devices(void)
{
	u32 last = some_volume();

	final_begin();
	for (u32 g = 1; g <= sim.set.volumes; g++)
		if (g != last && sim.set.lse)
			use_device(g);
	use_device(last);
	return last;
}

static void compare_all(void)
{
	struct node *n;

	for_all_nodes(n)
		if (!n->is_client && node_counts(n)) {
			compare(n);
			check_vmap(n, !sim.vague);
		}
}

void final_briefly(u32 volume)
{
	faults_heal();
	writers_mend_disks();
	final_converge("the members do not converge");
	if (volume) {
		unfence_all();
		final_begin();
		use_device(volume);
	}
	check_everything();
	if (!sim.set.lse)
		compare_all();
}

void final_run(void)
{
	struct node *n;
	u32 volume;

	upgrade_heal();
	sim.healing |= sim.set.disks_fail;
	writers_mend_disks();
	/* A machine that is fenced cannot serve, however well it is. */
	if (!sim.set.fences && !sim.set.volumes && !verdict_run())
		alive_run();
	until = sim.now + BOUND;
	majority_alone();
	faults_heal();
	must(sim_step_until(of_one_mind), "the members do not converge");
	unfence_all();
	if (sim.set.verify) {
		verify_all();
		if (chance(500))
			majority_wiped();
	}
	volume = use_devices();
	must(sim_step_until(nothing_is_lost), "a block that was written is lost");
	sim.rest_until = NEVER;
	if (volume)
		pool_try(volume);
	use_everywhere();
	progress_run();
	until = sim.now + BOUND;
	check_everything();
	keys_check_end();
	compare_all();
	for_each_machine(n)
		if (n->up)
			node_stop(n);
	must(sim_step_until(all_down), "a member does not stop");
}
