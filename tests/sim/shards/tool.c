// SPDX-License-Identifier: GPL-2.0
/*
 * The administrator.  Each function asks the groups in the order in which the tool does, and lets
 * time pass until they have answered.  The tool reaches every machine that is up.
 */
#include "sim.h"

/**
 * struct question - the one that is under way
 * @answered: the member has handed @change back, and @view is what it knew then
 */
static struct question {
	struct raftblk_change change;
	bool answered;
	struct raftblk_disk_view view;
} question;

static bool fenced[MACHINES];
static struct machine *gone;	/* a member that was removed */
static u64 group_sectors;

static void put(struct worker *w, void *data)
{
	question.change.deadline = sim.now + 3 * ELECTION;
	raftblk_replica_change(&w->rep, sim.now, &question.change);
}

void tool_answered(struct worker *w, const struct raftblk_change *c)
{
	trace("%s: change %u ends with %d", worker_name(w), c->kind, c->status);
	question.answered = true;
	raftblk_replica_view(&w->rep, &question.view);
}

/* A member of @group that says that it leads, or any. */
static struct worker *member_to_ask(u32 group)
{
	u32 tries = 2 * sim.members;
	struct worker *w;

	do
		w = machine_member(&machine[rnd(sim.members)], group);
	while (--tries && !(w->up && raft_leads(&w->rep.raft)));
	return w;
}

static bool may_pass(int err)
{
	return err == -EREMOTE || err == -ETIMEDOUT || err == -EHOSTDOWN || err == -EPERM ||
	       err == -EINPROGRESS;
}

/* Ask until there is an answer that stays.  It has to be 0 or @or. */
static int ask(u32 group, struct raftblk_change c, int or)
{
	u64 give_up_at = max(sim.now, sim.heal_at) + 60 * ELECTION;

	for (int err = -EREMOTE; sim.now < give_up_at; pass(ELECTION / 4)) {
		struct worker *w = member_to_ask(group);
		u32 life = w->life;

		if (!w->up)
			continue;
		question = (struct question){ .change = c };
		event_post(rnd(MSEC), put, w, 0);
		AWAIT(question.answered || w->life != life, "a change");
		err = question.answered ? question.change.status : -ETIMEDOUT;
		if (!err || err == or)
			return err;
		/* The answer to an earlier attempt was lost. */
		if (err == -ENOENT && c.kind == RAFTBLK_CHANGE_REMOVE)
			return 0;
		if (!may_pass(err) && (err != -ESTALE || c.kind != RAFTBLK_CHANGE_RESIZE))
			fail("change %u of group %u ends with %d", c.kind, group, err);
	}
	fail("change %u of group %u never succeeds: %d", c.kind, group, question.change.status);
}

/* ---- who may write ---- */

static void fence(struct machine *m)
{
	trace("tool: fences m%u", m->nr + 1);
	COUNT(fences);
	for_each_group(g)
		ask(g, (struct raftblk_change){
			.kind = RAFTBLK_CHANGE_FENCE, .to = machine_writer(m, g) }, 0);
	fenced[m->nr] = true;
	oracle_void(m, oracle_root_index());
}

static void unfence(struct machine *m)
{
	trace("tool: unfences m%u", m->nr + 1);
	for (int g = sim.shards; g >= 0; g--) {
		struct raftblk_change c = {
			.kind = RAFTBLK_CHANGE_UNFENCE, .to = machine_writer(m, g),
		};

		while (ask(g, c, -ESTALE))
			c.fenced_at = question.change.room;
	}
	fenced[m->nr] = false;
}

void tool_unfence_all(void)
{
	for_each_machine(m)
		if (fenced[m->nr])
			unfence(m);
}

/* The shards learn of it from the next claim. */
static void share(void)
{
	trace("tool: shared=yes");
	COUNT(shares);
	sim.may_share = true;
	sim.shares++;
	ask(0, (struct raftblk_change){ .kind = RAFTBLK_CHANGE_SHARE, .shared = true }, 0);
}

static void unshare(void)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARE };
	struct raftblk_owner owner;

	trace("tool: shared=no");
	if (ask(0, c, -ETXTBSY))
		return;
	COUNT(unshares);
	sim.may_share = false;
	pass(rnd(chance(300) ? 4 * ELECTION : MSEC));
	owner = oracle_root()->owner;
	for_each_machine(m)
		if (owner.node && m->id == owner.node)
			c.to = machine_writer(m, 1);
	for_each_shard(g)
		ask(g, c, 0);
	oracle_unshared();
}

void tool_share(bool shared)
{
	if (shared)
		share();
	else
		unshare();
}

/* ---- clients ---- */

void tool_add_client(struct machine *m)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_ADD,
	};
	u64 token = rng_next();

	trace("tool: adds m%u", m->nr + 1);
	machine_crash(m);
	snprintf(c.name, sizeof(c.name), "m%u", m->nr + 1);
	memcpy(c.token, &token, sizeof(token));
	ask(0, c, 0);
	c.client_op = RAFTBLK_CLIENT_ATTACH;
	memcpy(c.asker.token, &token, sizeof(token));
	machine_key(m, c.asker.public_key);
	ask(0, c, 0);
	machine_crash(m);
	m->id = question.change.to;
	m->ticket = question.view;
	sim.leaving[m->nr] = false;
	sim.removed[m->nr] = false;
	machine_boot(m);
}

/* The machine goes on trying, until it is added again. */
static void client_remove(struct machine *m)
{
	trace("tool: removes m%u", m->nr + 1);
	COUNT(clients_removed);
	sim.leaving[m->nr] = true;
	if (sim.shards)
		fence(m);
	ask(0, (struct raftblk_change){
		.kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_REMOVE, .to = m->id,
	}, 0);
	oracle_void(m, oracle_root_index());
	fenced[m->nr] = false;
	sim.removed[m->nr] = true;
}

/* ---- copies, machines and size ---- */

static bool has_left(const struct worker *old)
{
	for_each_machine(m) {
		const struct worker *w = machine_member(m, old->group);

		if (w->up && raft_has_left(&w->rep.raft, old->disk.super.node_id))
			return true;
	}
	return false;
}

/* The copy of @shard on a machine of the root that has one, or that has none. */
static struct worker *copy_any(u32 shard, bool exists)
{
	struct machine *m;

	do
		m = &machine[rnd(sim.members)];
	while (sim.leaving[m->nr] || m->copy[shard].disk.exists != exists);
	return &m->copy[shard];
}

static void join(struct worker *new, u32 replaces)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_JOIN, .features = RAFTBLK_FEATURES,
		.member = machine_describe(new->machine, new->group, 0),
	};
	struct raftblk_config config;
	u64 unique = rng_next();

	c.member.replaces = replaces;
	memcpy(c.member.incarnation + 8, &unique, sizeof(unique));
	machine_key(new->machine, c.asker.public_key);
	ask(new->group, c, 0);
	raftblk_view_decode(&question.view, &config);
	disk_format(new, question.change.member.id, &config, le64_to_cpu(question.view.sectors));
	new->disk.super.incompat = le64_to_cpu(question.view.features);
	new->disk.super.shard_sectors = le64_to_cpu(question.view.shard_sectors);
}

static void move(struct worker *old)
{
	struct worker *new = copy_any(old->group, false);

	trace("tool: moves %s to %s", worker_name(old), worker_name(new));
	join(new, old->disk.super.node_id);
	if (new->machine->up)
		worker_start(new);
	AWAIT(has_left(old), "the move of a copy");
	COUNT(moves);
	net_close(old, 1000, false);
	worker_kill(old);
	old->disk.exists = false;
}

/* Nothing fences the machine in the shards.  It goes on trying, until it joins again. */
static void member_remove(struct machine *m)
{
	const struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = m->id };

	trace("tool: removes m%u", m->nr + 1);
	for_each_shard(g)
		if (m->copy[g].disk.exists)
			move(&m->copy[g]);
	sim.leaving[m->nr] = true;
	if (ask(0, c, -ETXTBSY) && !has_left(&m->worker[0])) {
		sim.leaving[m->nr] = false;
		return;
	}
	COUNT(members_removed);
	gone = m;
}

static void member_add(struct machine *m)
{
	trace("tool: lets m%u join", m->nr + 1);
	COUNT(members_added);
	machine_crash(m);
	m->id = 0;
	join(&m->worker[0], 0);
	m->id = question.change.member.id;
	sim.leaving[m->nr] = false;
	gone = NULL;
	machine_boot(m);
}

static void resize(void)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_RESIZE, .size = group_sectors + STRIPE };

	trace("tool: resizes");
	COUNT(resizes);
	group_sectors = c.size;
	for_each_shard(g)
		ask(g, c, 0);
	c.kind = sim.shards ? RAFTBLK_CHANGE_SHARDS : RAFTBLK_CHANGE_RESIZE;
	ask(0, c, 0);
}

void tool_transfer(const struct worker *to)
{
	ask(to->group, (struct raftblk_change){
		.kind = RAFTBLK_CHANGE_TRANSFER, .to = to->rep.raft.id }, 0);
}

void tool_remove(struct machine *m)
{
	if (machine_is_client(m))
		client_remove(m);
	else
		member_remove(m);
}

/* ---- what is done when ---- */

void tool_create(void)
{
	memset(fenced, 0, sizeof(fenced));
	gone = NULL;
	group_sectors = STRIPE;
	machines_make();
	for_each_machine(m)
		machine_boot(m);
	for_each_group(g)
		ask(g, (struct raftblk_change){
			.kind = RAFTBLK_CHANGE_UPGRADE,
			.features = g ? RAFTBLK_SHARD_FEATURES : RAFTBLK_FEATURES }, 0);
	for (u32 i = 0; i < sim.clients; i++)
		tool_add_client(&machine[MEMBERS + i]);
}

void tool_act(void)
{
	struct machine *m = machine_any();
	u32 what = rnd(20), machines = sim.members - !!gone;

	if (m == gone)
		member_add(m);
	else if (sim.removed[m->nr])
		tool_add_client(m);
	else if (fenced[m->nr])
		unfence(m);
	else if (what < 2)
		fence(m);
	else if (what < 9)
		tool_share(!sim.may_share);
	else if (what < 15 && machine_is_client(m))
		client_remove(m);
	else if (what < 11 && machines == MEMBERS && m->id <= MEMBERS)
		member_remove(m);
	else if (what < 18 && sim.shards && sim.copies < machines)
		move(copy_any(rnd_range(1, sim.shards), true));
	else if (what >= 18 && group_sectors < GROUP_SECTORS)
		resize();
}
