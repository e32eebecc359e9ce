// SPDX-License-Identifier: GPL-2.0
/*
 * The administrator of clients and shards.  Each function asks the groups in the order in which the
 * tool does, and lets time pass until they have answered.  The tool reaches every machine that is
 * up.  When the faults end it is killed, wherever it is.
 */
#include <setjmp.h>

#include "sim.h"

/* The last answer, and what the member knew then. */
static struct {
	bool given;
	struct raftblk_change change;
	struct raftblk_disk_view view;
} answer;

static jmp_buf killed;
static bool may_be_killed;

/* ---- waiting ---- */

void tool_step(u64 since, const char *what)
{
	if (may_be_killed && sim.now >= sim.set.run_ns)
		longjmp(killed, 1);
	if (!may_be_killed && sim.now > since + BOUND)
		sim_fail("%s does not end within %llu s", what, BOUND / SEC);
	sim_step();
}

static void tool_pass(u64 ns)
{
	u64 until = sim.now + ns;

	while (sim.now < until)
		tool_step(sim.now, "a pause");
}

void user_await(struct node *n)
{
	AWAIT(!n->opening, "an open");
	AWAIT(!n->nr_ops, "a request");
}

int user_open_now(struct node *n)
{
	user_open(n);
	node_run(n);
	user_await(n);
	return machine_of(n)->status;
}

void user_insist(struct node *n)
{
	for (u64 since = sim.now; user_open_now(n); sim_pass(ELECTION / 2))
		tool_step(since, "opening the device");
}

/* ---- asking ---- */

void tool_answered(struct node *n, const struct raftblk_change *c)
{
	answer.given = true;
	answer.change = *c;
	raftblk_replica_view(&n->rep, &answer.view);
}

static bool may_pass(const struct raftblk_change *c, int err)
{
	if (c->kind == RAFTBLK_CHANGE_RESIZE && (err == -ESTALE || err == -ENOSPC))
		return true;
	/* The refusal says to wait until the service has moved. */
	if (c->kind == RAFTBLK_CHANGE_FENCE && err == -EBUSY)
		return service_is_on();
	return err == -EREMOTE || err == -ETIMEDOUT || err == -EHOSTDOWN || err == -EPERM ||
	       err == -EINPROGRESS || err == -EIO || err == -ESHUTDOWN;
}

/* Ask a member that says that it leads, or any.  Return as the change does. */
static int ask_once(u32 group, const struct raftblk_change *c, struct node *joiner)
{
	struct node *n = (chance(900) ? leader_of(group) : NULL) ?: random_member(group);
	u32 life = n ? n->life : 0;

	if (!node_is_at_work(n) || n->impostor)
		return -EHOSTDOWN;
	answer.given = false;
	ask_for_tool(n, *c, joiner);
	node_run(n);
	AWAIT(answer.given || n->life != life, "a change");
	return answer.given ? answer.change.status : -ETIMEDOUT;
}

/* Ask until there is an answer that stays.  It has to be 0 or @or. */
static int ask(u32 group, struct raftblk_change c, int or)
{
	for (u64 since = sim.now; ; tool_pass(ELECTION / 4)) {
		int err = ask_once(group, &c, NULL);

		if (!err || err == or)
			return err;
		if (err == -ESTALE && c.shared && sim.set.caches)
			return err;
		/* The answer to an earlier attempt was lost. */
		if (err == -ENOENT && c.kind == RAFTBLK_CHANGE_REMOVE)
			return 0;
		if (!may_pass(&c, err))
			sim_fail("change %u of group %u ends with %d", c.kind, group, err);
		tool_step(since, "asking for a change");
	}
}

void tool_transfer(const struct node *to)
{
	ask(to->group, CHANGE(TRANSFER, .to = to->id), 0);
}

void tool_cache_on(void)
{
	ask(0, CHANGE(CACHE, .writeback = true), -EOPNOTSUPP);
}

/* ---- who may write ---- */

int tool_fence(const struct node *n, bool if_idle)
{
	return ask(n->group, CHANGE(FENCE, .to = n->id, .if_idle = if_idle), if_idle ? -ETXTBSY : 0);
}

void tool_unfence(const struct node *n)
{
	struct raftblk_change c = CHANGE(UNFENCE, .to = n->id);

	while (ask(n->group, c, -ESTALE))
		c.fenced_at = answer.change.room;
}

static void fence(struct node *n)
{
	trace("tool: fences node %u", n->id);
	for_each_group(g)
		tool_fence(initiator_at(g, n->slot), false);
	machine_of(n)->fenced = true;
	rights_end(n, check_committed(0));
}

static void unfence(struct node *n)
{
	trace("tool: unfences node %u", n->id);
	for (int g = sim.set.shards; g >= 0; g--)
		tool_unfence(initiator_at(g, n->slot));
	machine_of(n)->fenced = false;
}

/* Return the epoch that the shards were told. */
static u64 unshare_shards(bool only_older)
{
	struct raftblk_change c = CHANGE(SHARE, .only_older = only_older);
	const struct node *owner;

	tool_pass(rnd(chance(300) ? 4 * ELECTION : MSEC));
	owner = writers_table(0)->owner.node ? node_by_id(writers_table(0)->owner.node) : NULL;
	c.to = owner ? initiator_at(1, owner->slot)->id : 0;
	c.epoch = writers_table(0)->owner.token;
	for_each_shard(g)
		ask(g, c, 0);
	return c.epoch;
}

/* The shards learn that they are shared from the next claim. */
void tool_share(bool shared)
{
	struct raftblk_change c = CHANGE(SHARE, .shared = shared, .epoch = RAFTBLK_NO_EPOCH);

	trace("tool: shared=%s", shared ? "yes" : "no");
	if (shared) {
		for (u32 tries = 0; ask(0, c, -EBUSY) == -ESTALE && tries < 4; tries++)
			c.epoch = unshare_shards(true) ?: RAFTBLK_NO_EPOCH;
	} else if (!ask(0, c, -ETXTBSY)) {
		unshare_shards(false);
		rights_unshared();
	}
}

/* ---- clients ---- */

void tool_add_client(struct node *n)
{
	struct raftblk_change c = CHANGE(CLIENT, .client_op = RAFTBLK_CLIENT_ADD);
	struct machine *m = machine_of(n);

	trace("tool: adds machine %u", n->slot);
	node_power_cut(n);
	for_each_with(w, n)
		w->exists = false;
	n->disks++;
	node_incarnation(n, n->super.incarnation);
	snprintf(c.name, sizeof(c.name), "m%u-%u", n->slot, n->disks);
	rng_key(c.token, sizeof(c.token));
	if (ask(0, c, -E2BIG))
		return;
	c.client_op = RAFTBLK_CLIENT_ATTACH;
	memcpy(c.asker.token, c.token, sizeof(c.token));
	keys_public(n, c.asker.public_key);
	if (ask(0, c, -ENOKEY))
		return;
	*m = (struct machine){ .ticket = answer.view };
	n->id = answer.change.to;
	n->exists = true;
	node_boot(n);
}

/* A machine that does not hear of its removal goes on using the volumes of a pool. */
static void keep_in_the_dark(struct node *n)
{
	if (sim.set.volumes && chance(600))
		net_cut_off(n, 1U << 0, true);
}

/* The machine goes on trying, until it is added again. */
void tool_remove_unfenced(struct node *n)
{
	trace("tool: removes node %u", n->id);
	COUNT(clients_removed);
	keep_in_the_dark(n);
	machine_of(n)->leaving = true;
	ask(0, CHANGE(CLIENT, .client_op = RAFTBLK_CLIENT_REMOVE, .to = n->id), 0);
	rights_end(n, check_committed(0));
	machine_of(n)->removed = true;
}

void tool_fence_removed(struct node *n)
{
	for_each_shard(g)
		tool_fence(initiator_at(g, n->slot), false);
}

static void client_remove(struct node *n)
{
	machine_of(n)->leaving = true;
	if (sim.set.shards)
		fence(n);
	tool_remove_unfenced(n);
}

/* ---- copies, machines and size ---- */

static bool is_place(const struct node *n, bool exists, bool witness)
{
	return !machine_of(n)->leaving && n->exists == exists && node_is_witness(n) == witness;
}

static bool has_place(u32 group, bool exists, bool witness)
{
	const struct node *n;

	for_each_member(n, group)
		if (is_place(n, exists, witness))
			return true;
	return false;
}

/* The copy or the witness of @group on a machine of the root that has one, or that has none. */
static struct node *place_any(u32 group, bool exists, bool witness)
{
	struct node *n;

	do
		n = member_at(group, rnd(sim.set.nodes));
	while (!is_place(n, exists, witness));
	return n;
}

#define copy_any(group, exists)		place_any(group, exists, false)
#define witness_any(group, exists)	place_any(group, exists, true)

void tool_join(struct node *n, u32 replaces)
{
	for (u64 since = sim.now; !n->exists; tool_pass(ELECTION / 4)) {
		struct raftblk_change c = ask_to_join(n, replaces, false);

		ask_once(n->group, &c, n);
		tool_step(since, "a join");
	}
}

/* The move may wait for blocks that are lost for good.  After a while, the user forces it. */
static void give_up_blocks(struct node *old)
{
	for (u64 since = sim.now; !check_has_left(old->group, old->id); tool_pass(4 * ELECTION)) {
		struct raftblk_change c = CHANGE(REMOVE, .to = old->id);

		if (ask_once(old->group, &c, NULL) == -ENODATA) {
			COUNT(moves_forced);
			lost_give_up(old);
			c.force = true;
			ask_once(old->group, &c, NULL);
		}
		tool_step(since, "the move of a copy");
	}
}

static void replace(struct node *old)
{
	struct node *new = place_any(old->group, false, node_is_witness(old));

	trace("tool: moves shard %u from machine %u to %u", old->group, old->slot, new->slot);
	tool_join(new, old->id);
	if (sim.set.lse)
		give_up_blocks(old);
	AWAIT(check_has_left(old->group, old->id), "the move of a copy");
	COUNT(copies_moved);
}

bool tool_replace(struct node *old)
{
	const struct node *n;
	bool room = false;

	for_each_member(n, old->group) {
		if (!node_counts(root_of(n)) || machine_of(n)->leaving)
			return false;
		room |= !n->exists && !node_is_witness(n);
	}
	if (room)
		replace(old);
	return room;
}

static void copy_free(struct node *old)
{
	for (u32 i = 0; i < 10 && move_is_awaited(old); i++)
		tool_pass(ELECTION);
	node_wipe(old);
}

/* Remove @old without a successor.  The volume is to have @copies.  Return false if refused. */
static bool drop(struct node *old, u32 copies)
{
	struct raftblk_change c = CHANGE(REMOVE, .to = old->id, .copies = copies);

	trace("tool: removes node %u of volume %u", old->id, old->group);
	for (u64 since = sim.now; !check_has_left(old->group, old->id); tool_pass(ELECTION / 4)) {
		int err = ask_once(old->group, &c, NULL);

		/* The other copy may have no vote yet, or lack blocks.  A learner may write. */
		if (!node_is_witness(old) &&
		    (err == -ESTALE || err == -EBUSY || err == -ENODATA || err == -ETXTBSY))
			return false;
		if (err && err != -ENOENT && err != -EALREADY && !may_pass(&c, err))
			sim_fail("removing node %u/%u ends with %d", old->group, old->id, err);
		tool_step(since, "a removal");
	}
	node_is_witness(old) ? COUNT(witnesses_dropped) : COUNT(copies_dropped);
	copy_free(old);
	return true;
}

static void move(struct node *old)
{
	if (node_is_witness(old) && !has_place(old->group, false, true)) {
		drop(old, sim.set.copies);
		return;
	}
	replace(old);
	copy_free(old);
}

static void witness_add(u32 group)
{
	if (!has_place(group, true, true) && has_place(group, false, true))
		tool_join(witness_any(group, false), 0);
}

static void drain(struct node *n)
{
	for_each_borrower(g)
		if (member_at(g, n->slot)->exists)
			move(member_at(g, n->slot));
}

/*
 * Can all volumes of the pool go on without the machine of @n?  Beside a witness, its copy may be
 * the only one with some writes.  Then the volume has to wait for it.
 */
static bool may_replace_later(const struct node *n)
{
	if (sim.set.witness && !machine_is_witness(n))
		return false;
	for_each_borrower(g)
		if (!pool_spares_copy(g))
			return false;
	return true;
}

/* The machine goes on trying, until it joins again.  A pool may replace its copies afterwards. */
static void member_remove(struct node *n)
{
	trace("tool: removes node %u", n->id);
	if (!sim.set.volumes || !may_replace_later(n) || chance(500))
		drain(n);
	machine_of(n)->leaving = true;
	keep_in_the_dark(n);
	if (ask(0, CHANGE(REMOVE, .to = n->id), -ETXTBSY) && !check_has_left(0, n->id)) {
		machine_of(n)->leaving = false;
		return;
	}
	COUNT(machines_removed);
	tool_fence_removed(n);
	rights_end(n, check_committed(0));
	drain(n);
}

static void member_add(struct node *n)
{
	trace("tool: lets machine %u join", n->slot);
	node_wipe(n);
	for_each_with(w, n)
		w->exists = false;
	*machine_of(n) = (struct machine){};
	tool_join(n, 0);
}

static void resize(u64 sectors)
{
	trace("tool: resizes");
	for_each_shard(g)
		ask(g, CHANGE(RESIZE, .size = sectors), 0);
	ask(0, CHANGE(SHARDS, .size = sectors), -E2BIG);
}

void tool_remove(struct node *n)
{
	if (n->is_client)
		client_remove(n);
	else
		member_remove(n);
}

/* ---- what is done when ---- */

void tool_create(void)
{
	struct node *n;

	sim.rest_until = NEVER;
	machines_make();
	for_each_group(g)
		if (sim.set.features && !sim.set.hasty)
			ask(g, CHANGE(UPGRADE, .features = group_features(g, sim.set.features)), 0);
	for_each_machine(n)
		if (n->is_client && sim.set.features && !sim.set.hasty)
			tool_add_client(n);
	/* The other witnesses join while the faults last. */
	for_each_borrower(g)
		if (sim.set.witness && chance(850))
			witness_add(g);
}

/* A machine may leave with the only readable copy of a block. */
static bool may_remove(const struct node *n, u32 machines)
{
	return !sim.set.lse && !n->is_client && machines == sim.set.nodes && n->id <= SIM_NODES;
}

static void act_on_shards(struct node *n)
{
	u64 size = grow_size_at(sim.set.shards, NEVER);
	u32 what = rnd(20), machines = 0;
	const struct node *m;

	for_each_node(m)
		machines += node_counts(m);
	if (!node_counts(n))
		member_add(n);
	else if (machine_of(n)->fenced)
		unfence(n);
	else if (what < 3 && sim.set.fences)
		fence(n);
	else if (what < 10 && sim.set.shares)
		tool_share(!writers_shared_since(0));
	else if (what >= 18 && size < sim.set.volume_max)
		resize(size + STRIPE);
	else if (sim.set.copies == machines)
		;	/* no machine could take a copy */
	else if (what < 12 && may_remove(n, machines))
		member_remove(n);
	else if (what < 18)
		move(copy_any(rnd_range(1, sim.set.shards), true));
}

/* A volume gets a third copy and loses its witness, and then goes back to two copies. */
static void third_copy(u32 group)
{
	tool_join(copy_any(group, false), 0);
	if (chance(700))
		drop(witness_any(group, true), 3);
	tool_pass(rnd(4 * ELECTION));
	if (chance(700))
		witness_add(group);
	while (!drop(copy_any(group, true), 2))
		tool_pass(ELECTION);
	witness_add(group);
}

/* For a while, a volume has one copy beside its witness.  That copy has to be readable. */
static void copy_renew(u32 group)
{
	if (sim.set.lse || !drop(copy_any(group, true), 1))
		return;
	tool_pass(rnd(4 * ELECTION));
	tool_join(copy_any(group, false), 0);
}

/* The log of a witness is lost, and its machine makes a new one. */
static void witness_renew(struct node *n)
{
	u32 id = n->id;

	if (!pool_spares_copy(n->group))
		return;
	witness_wipe(n);
	tool_join(n, id);
	AWAIT(check_has_left(n->group, id), "the replacement of a witness");
}

/* The witness is no spare copy, so the leader has to keep both copies if they vote. */
static void copy_stays(struct node *copy)
{
	if (pool_spares_copy(copy->group) &&
	    !ask_once(copy->group, &CHANGE(REMOVE, .to = copy->id), NULL))
		sim_fail("node %u/%u is removed, and only one copy is left", copy->group, copy->id);
}

static void act_with_witness(struct node *n, u32 machines)
{
	u32 group = some_volume(), what = rnd(20);
	bool spare = has_place(group, false, false);

	if (!has_place(group, true, true))
		witness_add(group);
	else if (what < 3 && may_remove(n, machines) && (spare || machine_is_witness(n)))
		member_remove(n);
	else if (what < 5)
		witness_renew(witness_any(group, true));
	else if (what < 8)
		move(witness_any(group, true));
	else if (what < 9)
		copy_stays(copy_any(group, true));
	else if (what < 12)
		copy_renew(group);
	else if (what < 15 && spare)
		third_copy(group);
	else if (spare)
		move(copy_any(group, true));
}

/* Fences, sharing and sizes are each volume's own business, so they are not done here. */
static void act_on_pool(struct node *n)
{
	u32 machines = 0;
	const struct node *m;

	for_each_node(m)
		machines += node_counts(m);
	if (!node_counts(n))
		member_add(n);
	else if (sim.set.witness)
		act_with_witness(n, machines);
	else if (sim.set.copies == machines)
		;	/* as above */
	else if (chance(300) && may_remove(n, machines))
		member_remove(n);
	else if (chance(500))
		move(copy_any(some_volume(), true));
}

static void act(struct node *n)
{
	const struct node *leader = the_leader();

	if (sim.now < sim.rest_until || !leader ||
	    !(ini_of(leader)->features & RAFTBLK_FEATURE_CLIENTS))
		return;
	if (n->is_client && (!n->exists || machine_of(n)->leaving))
		tool_add_client(n);
	else if (n->is_client && chance(200))
		client_remove(n);
	else if (sim.set.shards && (!n->is_client || node_counts(n)))
		act_on_shards(n);
	else if (sim.set.volumes && (!n->is_client || node_counts(n)))
		act_on_pool(n);
}

void tool_run(void)
{
	may_be_killed = true;
	while (!setjmp(killed)) {
		tool_pass(rnd(4 * ELECTION));
		act(&node[rnd(sim.set.nodes + sim.set.clients)]);
	}
	may_be_killed = false;
}

static void fill(u32 group, u32 taken)
{
	struct node *n;

	for_each_member(n, group)
		if (__builtin_popcount(taken) < sim.set.copies && !(taken & 1U << n->slot) &&
		    node_counts(root_of(n)) && !machine_of(n)->leaving && !node_is_witness(n)) {
			tool_join(n, 0);
			taken |= 1U << n->slot;
		}
	witness_add(group);
}

void tool_fill(u32 group, u32 taken)
{
	may_be_killed = true;
	if (!setjmp(killed)) {
		fill(group, taken);
		for (;;)
			tool_pass(ELECTION);
	}
	may_be_killed = false;
}
