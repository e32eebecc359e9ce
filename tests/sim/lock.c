// SPDX-License-Identifier: GPL-2.0
/*
 * Locks: a process on each machine does what 'raftblk lock' does, again and again.  No two holders
 * of a lock may run at once, and tokens only grow.  Times are in election times, where the tool has
 * seconds.  This file has its own random numbers.
 */
#include "sim.h"

#define NAMES		2
#define QUESTIONS	256

/**
 * struct process - one run of 'raftblk lock'
 * @via, @life: the node of the device that it uses, and the life of that
 * @op: what it asks for next
 * @until, @ends: by its machine's clock: when its command is killed, and when it ends by itself
 */
static struct process {
	struct raftblk_lock lock;
	struct node *via;
	u32 life;
	enum raftblk_lock_op op;
	u64 until;
	u64 ends;
} process[SIM_MACHINES];

/**
 * struct question - on its way to @to, waiting there, or on its way back
 * @life: 0, or the life of @to in which it waits there
 * @asked: by the clock of @from
 */
static struct question {
	struct raftblk_change change;
	struct node *from, *to;
	bool used;
	u32 life;
	u64 asked;
} question[QUESTIONS];

static u64 newest_token[SIM_GROUPS][NAMES], state;

static u64 own_rnd(u64 below)
{
	state = state * 6364136223846793005ULL + 1442695040888963407ULL;
	return (state >> 24) % below;
}

/* Mostly that of the network, but some questions and answers are very late. */
static u64 delay(void)
{
	return own_rnd(own_rnd(30) ? sim.set.net_max + 1 : 10 * ELECTION);
}

static bool is_alive(const struct node *n)
{
	const struct process *p = &process[n->slot];

	return n->up && p->via == front_of(n) && p->life == p->via->life;
}

static bool command_runs(const struct node *n)
{
	const struct process *p = &process[n->slot];

	return is_alive(n) && p->op == RAFTBLK_LOCK_CONFIRM && node_now(n) < min(p->until, p->ends);
}

static void command_start(struct node *n, u64 token)
{
	struct process *p = &process[n->slot];
	u64 *newest = &newest_token[p->via->group][p->lock.name[0] - 'a'];
	struct node *other;

	trace("node %u: runs under lock %s, token %llu", n->id, p->lock.name,
	      (unsigned long long)token);
	for_each_machine(other)
		if (command_runs(other) && process[other->slot].lock.name[0] == p->lock.name[0] &&
		    process[other->slot].via->group == p->via->group)
			sim_fail("nodes %u and %u run under lock %s at once", other->id, n->id,
				 p->lock.name);
	if (token <= *newest)
		sim_fail("node %u: has lock %s with token %llu, after %llu", n->id, p->lock.name,
			 (unsigned long long)token, (unsigned long long)*newest);
	COUNT(locks_taken);
	*newest = token;
	p->lock.token = token;
	p->op = RAFTBLK_LOCK_CONFIRM;
	p->ends = node_now(n) + ELECTION + own_rnd(own_rnd(2) ? 4 * ELECTION : 30 * ELECTION) +
		  (u64)p->lock.extra_ms * RAFTBLK_NSEC_PER_MSEC;
}

/* In half of the seeds, every other holder asks for extra time. */
static u32 extra_ms(void)
{
	if (sim.seed * 0xd6e8feb86659fd93ULL >> 63 || own_rnd(2))
		return 0;
	return own_rnd(20 * ELECTION) / RAFTBLK_NSEC_PER_MSEC;
}

static void process_start(struct node *n)
{
	process[n->slot] = (struct process){
		.lock = { .name = { 'a' + own_rnd(NAMES) }, .node = front_of(n)->id, .nonce = state },
		.via = front_of(n),
		.life = front_of(n)->life,
		.op = RAFTBLK_LOCK_TAKE,
	};
	process[n->slot].lock.extra_ms = extra_ms();
}

static void answer_arrives(struct event *ev)
{
	struct question *q = ev->arg;
	const struct raftblk_change *c = &q->change;
	struct node *n = q->from;
	struct process *p = &process[n->slot];
	u64 until = q->asked + 3 * ELECTION;

	q->used = false;
	if (sim.healing || !is_alive(n) || net_is_cut(q->to, n) || c->lock.nonce != p->lock.nonce ||
	    c->lock_op != p->op)
		return;
	if (c->status == -EBUSY)
		COUNT(locks_busy);
	if (c->status == -EOPNOTSUPP && p->lock.extra_ms)
		process_start(n);
	if (c->status)
		return;
	if (p->op == RAFTBLK_LOCK_RELEASE) {
		process_start(n);
	} else if (p->op == RAFTBLK_LOCK_TAKE && node_now(n) < until) {
		command_start(n, c->lock.token);
		p->until = until;
	} else if (command_runs(n) && c->lock.token == p->lock.token) {
		p->until = max(p->until, until + (u64)p->lock.extra_ms * RAFTBLK_NSEC_PER_MSEC);
	}
}

/* A clone is another volume.  Its tokens go on from its snapshot. */
void lock_forget(u32 group)
{
	memset(newest_token[group], 0, sizeof(newest_token[group]));
}

/* ---- scripts that take and release locks all the time ---- */

static struct raftblk_change script[4];
static bool storms;

static void script_asks(struct event *ev)
{
	struct raftblk_change *c = ev->arg;
	struct node *at = the_leader();

	if (!at || (!storms && c->lock_op == RAFTBLK_LOCK_TAKE))
		return;
	c->deadline = node_now(at) + 5 * ELECTION;
	raftblk_replica_change(&at->rep, node_now(at), c);
	node_run(at);
}

void lock_storm(bool on)
{
	storms = on;
	for (u32 i = 0; on && i < ARRAY_SIZE(script); i++) {
		script[i] = CHANGE(LOCK, .lock_op = RAFTBLK_LOCK_TAKE,
				   .lock = { .name = { 's', 'a' + i }, .node = the_leader()->id,
					     .nonce = 1 + i });
		sim_post(0, script_asks, NULL, &script[i]);
	}
}

/* ---- asking ---- */

void lock_answered(struct raftblk_change *c)
{
	struct question *q = container_of(c, struct question, change);

	if (c->lock.name[0] == 's') {
		c->lock_op = c->lock_op == RAFTBLK_LOCK_TAKE ? RAFTBLK_LOCK_RELEASE : RAFTBLK_LOCK_TAKE;
		sim_post(rnd(ELECTION / 30), script_asks, NULL, c);
		return;
	}
	q->life = 0;
	sim_post(delay(), answer_arrives, q->from, q);
}

static void question_arrives(struct event *ev)
{
	struct question *q = ev->arg;
	struct node *at = q->to;

	if (sim.healing || !at->up || !node_features(at) || net_is_cut(q->from, at)) {
		q->used = false;
		return;
	}
	q->life = at->life;
	q->change.deadline = node_now(at) + 5 * ELECTION;
	raftblk_replica_change(&at->rep, node_now(at), &q->change);
	node_run(at);
}

static void ask(struct node *n)
{
	const struct process *p = &process[n->slot];
	u32 leader = n->is_client ? n->client.leads : n->rep.raft.leader;
	struct node *to = leader ? node_reached(n, leader) : NULL;
	struct question *q = question;

	/* A question has died with the machine at which it waited. */
	while (q < question + QUESTIONS && q->used && (!q->life || q->life == q->to->life))
		q++;
	if (q == question + QUESTIONS || (!to && n->is_client))
		return;
	*q = (struct question){
		.change = { .kind = RAFTBLK_CHANGE_LOCK, .lock_op = p->op, .lock = p->lock },
		.from = n, .to = to ?: n, .used = true, .asked = node_now(n),
	};
	sim_post(delay(), question_arrives, q->to, q);
}

static void process_step(struct event *ev)
{
	struct node *n = ev->node;
	struct process *p = &process[n->slot];

	if (sim.healing)
		return;
	sim_post(ELECTION / 4 + own_rnd(ELECTION / 2), process_step, n, NULL);
	if (!n->up)
		return;
	if (!is_alive(n))
		process_start(n);
	if (p->op == RAFTBLK_LOCK_CONFIRM && !command_runs(n)) {
		sim.count->locks_lost += p->until < p->ends;
		p->op = RAFTBLK_LOCK_RELEASE;
	}
	ask(p->via);
}

void lock_start(void)
{
	struct node *n;

	state = sim.seed;
	for_each_machine(n)
		sim_post(own_rnd(ELECTION), process_step, n, NULL);
}
