// SPDX-License-Identifier: GPL-2.0
/*
 * Commands take snapshots of one or two volumes, and do not wait for each other.  A command tells
 * the machines, pauses all volumes, asks all again, and is done.  Each machine awaits the pause,
 * copies its disk, and is done.  Any of them may be late, or die.
 */
#include "../../userspace/port/format_user.h"
#include "sim.h"

#define ROUNDS		2
#define MADE_PERCENT	30	/* of the commands have to succeed */

/**
 * struct command - a command for @nr volumes
 * @takers: how many machines it has told, for each
 * @answers: how many of its questions were answered, in all rounds
 * @tries: how many more questions it and its machines may repeat
 */
static struct command {
	struct shot shot[2];
	u32 takers[2];
	u32 nr, answers, tries;
} commands[64];

static u32 nr_commands;
static bool may_begin;

/* A question that is on its way.  @stray: its sender no longer waits for the answer. */
struct question {
	struct shot *shot;
	enum raftblk_pause_op op;
	u32 to;
	bool stray;
};

static struct command *command_of(u64 nonce)
{
	return &commands[nonce - 1];
}

struct shot *snapshot_find(u32 group, u64 nonce)
{
	struct command *cmd = command_of(nonce);

	return &cmd->shot[cmd->shot[0].group != group];
}

/* ---- questions ---- */

/* How long a process takes for a step: as a rule a moment, but sometimes longer than a pause. */
static u64 some_delay(void)
{
	return rnd(chance(900) ? ELECTION / 8 : 3 * ELECTION);
}

static void ask_at(struct node *n, const struct question *q)
{
	struct raftblk_change c = CHANGE(PAUSE, .pause_op = q->op, .nonce = q->shot->nonce,
					 .to = q->to);
	struct raftblk_wire_change wire;

	raftblk_change_encode(&c, &wire);
	if (raftblk_change_decode(&c, &wire, sizeof(wire)))
		sim_fail("a question about a pause is not valid");
	sim.count->log_pauses_quiet += n->rep.raft.quiet.on;
	if (q->stray && sim.set.clients && chance(500))
		c.asker = (struct raftblk_asker){ .kind = RAFTBLK_ASKER_CLIENT,
						  .client = node[sim.set.nodes].id };
	q->stray ? ask_change(n, c) : ask_for_snapshot(n, c);
	node_run(n);
}

static void ask_later(u64 delay, struct shot *shot, enum raftblk_pause_op op, u32 to);

static void ask_again(struct shot *shot, enum raftblk_pause_op op, u32 to)
{
	struct command *cmd = command_of(shot->nonce);

	if (cmd->tries) {
		cmd->tries--;
		ask_later(rnd(ELECTION / 2), shot, op, to);
	}
}

static void question_drop(struct event *ev)
{
	free(ev->arg);
}

static void question_arrives(struct event *ev)
{
	struct question q = *(struct question *)ev->arg;
	u32 group = q.shot->group;
	struct node *n = (chance(950) ? leader_of(group) : NULL) ?: random_member(group);

	free(ev->arg);
	if (!may_begin)
		return;
	if (node_is_at_work(n))
		ask_at(n, &q);
	else if (!q.stray)
		ask_again(q.shot, q.op, q.to);
}

static void post(u64 delay, void (*fire)(struct event *ev), struct question q)
{
	struct question *copy = malloc(sizeof(q));

	assert(copy);
	*copy = q;
	sim_post(delay, fire, NULL, copy)->drop = question_drop;
}

static void ask_later(u64 delay, struct shot *shot, enum raftblk_pause_op op, u32 to)
{
	post(delay, question_arrives, (struct question){ shot, op, to, false });
	/* The tool has given up a connection, whose question still arrives. */
	if (chance(30))
		post(delay + rnd(6 * ELECTION), question_arrives,
		     (struct question){ shot, op, to, true });
}

/* ---- the machines ---- */

static void shot_add(struct shot *shot, struct node *n)
{
	struct image *im = image_take(n);

	im->next = shot->images;
	shot->images = im;
	if (shot->end.index)
		image_judge(im, shot);
}

static void taker_copies(struct event *ev)
{
	struct question q = *(struct question *)ev->arg;
	const struct node *root = node_by_id(q.to);

	free(ev->arg);
	if (!may_begin || !root || !root->up || !member_at(q.shot->group, root->slot)->exists)
		return;
	shot_add(q.shot, member_at(q.shot->group, root->slot));
	if (chance(950))
		ask_later(some_delay(), q.shot, RAFTBLK_PAUSE_DONE, q.to);
}

static void copy_later(u64 delay, struct shot *shot, u32 machine)
{
	post(delay, taker_copies, (struct question){ .shot = shot, .to = machine });
}

/* Return how many were told.  Some do not wait for the pause, and some give up at once. */
static u32 takers_tell(struct shot *shot)
{
	struct node *n;
	u32 nr = 0;

	for_each_member(n, shot->group) {
		if (!n->up || node_is_witness(n))
			continue;
		nr++;
		if (chance(50))
			copy_later(rnd(2 * ELECTION), shot, root_of(n)->id);
		else
			ask_later(some_delay(), shot,
				  chance(30) ? RAFTBLK_PAUSE_DONE : RAFTBLK_PAUSE_AWAIT,
				  root_of(n)->id);
	}
	return nr;
}

/* ---- the command ---- */

static void command_asks(struct command *cmd)
{
	u32 i = cmd->answers % cmd->nr;

	ask_later(some_delay(), &cmd->shot[i], RAFTBLK_PAUSE_BEGIN, cmd->takers[i]);
}

static void command_ends(struct command *cmd)
{
	for (u32 i = 0; i < cmd->nr; i++)
		ask_later(some_delay(), &cmd->shot[i], RAFTBLK_PAUSE_DONE, 0);
}

/* Was there a moment at which each volume had committed exactly what its snapshot has? */
static void check_one_moment(const struct shot *a, const struct shot *b)
{
	if (check_committed_when(a->group, a->end.index) >
	    check_committed_when(b->group, b->end.index + 1))
		sim_fail("the snapshots of two volumes are not of one moment");
}

static void command_succeeds(struct command *cmd)
{
	for (u32 i = 0; i < cmd->nr; i++) {
		if (cmd->shot[i].end.index < cmd->shot[i].committed)
			sim_fail("a snapshot lacks what was committed before its command");
		check_one_moment(&cmd->shot[i], &cmd->shot[cmd->nr - 1 - i]);
		cmd->shot[i].made = true;
	}
	command_ends(cmd);
}

/* Besides the machines, somebody copies the disks that a weak check would let pass. */
static void shot_has_end(struct shot *shot, const struct node *leader, struct raftblk_point end)
{
	struct node *n;

	shot->end = end;
	shot->config = leader->rep.raft.config;
	for (struct image *im = shot->images; im; im = im->next)
		image_judge(im, shot);
	for_each_member(n, shot->group) {
		if (!n->exists || node_is_witness(n))
			continue;
		if (chance(50) || (n->dur_last == end.index && n->dur_term[end.index] != end.term))
			shot_add(shot, n);
		if (n->incomplete)
			copy_later(rnd(ELECTION / 4), shot, root_of(n)->id);
	}
}

static void command_hears(struct shot *shot, const struct node *n, const struct raftblk_change *c)
{
	struct command *cmd = command_of(shot->nonce);

	if (!c->status && !shot->end.index)
		shot_has_end(shot, n, c->end);
	if (c->status || c->end.index != shot->end.index || c->end.term != shot->end.term)
		command_ends(cmd);
	else if (++cmd->answers == ROUNDS * cmd->nr)
		command_succeeds(cmd);
	else
		command_asks(cmd);
}

void snapshot_answered(struct node *n, const struct raftblk_change *c)
{
	struct shot *shot = snapshot_find(n->group, c->nonce);

	if (c->status == -EREMOTE || c->status == -ETIMEDOUT || c->status == -ESHUTDOWN ||
	    c->status == -EIO || c->status == -EPERM)
		ask_again(shot, c->pause_op, c->to);
	else if (c->status && c->status != -ESTALE && c->status != -ENOENT)
		sim_fail("node %u: a question about a pause ends with %d", n->id, c->status);
	else if (c->pause_op == RAFTBLK_PAUSE_BEGIN)
		command_hears(shot, n, c);
	else if (c->pause_op == RAFTBLK_PAUSE_AWAIT && !c->status)
		copy_later(some_delay(), shot, c->to);
	else if (c->pause_op == RAFTBLK_PAUSE_AWAIT)
		ask_later(some_delay(), shot, RAFTBLK_PAUSE_DONE, c->to);
}

/* @first: the volume that is paused first */
static struct command *command_new(u32 first)
{
	struct command *cmd = &commands[nr_commands++];

	COUNT(snapshots_asked);
	*cmd = (struct command){ .nr = chance(700) ? sim.set.volumes : 1, .tries = 12 };
	for (u32 i = 0; i < cmd->nr; i++) {
		u32 group = i ? sim.set.volumes + 1 - first : first;

		cmd->shot[i] = (struct shot){
			.group = group, .nonce = nr_commands, .committed = check_committed(group),
		};
		cmd->takers[i] = takers_tell(&cmd->shot[i]);
	}
	return cmd;
}

static bool has_room(void)
{
	return may_begin && nr_commands < ARRAY_SIZE(commands);
}

/* ---- a leader is replaced, and does not know it ---- */

static void asked_on_waking(struct event *ev)
{
	struct node *n = ev->arg;
	struct command *cmd;

	node_resume(n);
	if (!has_room() || !node_is_at_work(n))
		return;
	cmd = command_new(n->group);
	ask_at(n, &(struct question){ cmd->shot, RAFTBLK_PAUSE_BEGIN, cmd->takers[0], false });
}

static void links_heal(struct event *ev)
{
	struct node *n = ev->arg;

	net_cut_off(n, 1U << n->group, false);
}

/* Either it sleeps, or it appends entries that nobody else gets. */
static void leader_depose(struct node *n)
{
	if (!node_is_at_work(n))
		return;
	if (chance(500)) {
		node_stall(n);
		sim_post(rnd_range(ELECTION, 3 * ELECTION), asked_on_waking, NULL, n);
	} else {
		net_cut_off(n, 1U << n->group, true);
		sim_post(rnd_range(3 * ELECTION, 6 * ELECTION), links_heal, NULL, n);
	}
}

static void command_begins(struct event *ev)
{
	u32 group = some_volume();

	if (!has_room())
		return;
	sim_post(rnd(5 * ELECTION), command_begins, NULL, NULL);
	if (!sim.set.calm && chance(150))
		leader_depose(leader_of(group));
	command_asks(command_new(group));
}

/* ---- the run ---- */

static void setup_calm(struct setup *s)
{
	s->calm = true;
	s->drop = s->duplicate = s->reorder = s->corrupt = s->drift_ppm = s->slow_zeroes = 0;
	s->fences = s->disks_fail = s->lies = s->lse = false;
	s->slow_votes = s->full_logs = s->away = false;
	s->tcp = true;	/* datagrams overtake each other, and then have to be sent again */
	s->steady = true;
	s->net_max = 100 * USEC;
	s->net_min = s->net_max / 2;
	s->disk_max = 200 * USEC;
	/* As in the module, one payload does not start a trim.  Else apply may wait for a pin. */
	s->params.cache_bytes = 256 << 10;
}

/* A copy misses more writes than the log holds, and takes its time to catch up. */
static void setup_straggler(struct setup *s)
{
	s->straggles = true;
	s->run_ns = 10 * s->params.raft.election_ns;
	s->think = s->params.raft.election_ns / 16;
	s->max_entries = 64;
	s->params.rate_min = s->params.rate_max = 64 << 10;
}

/* Runs are short, and their time goes to heartbeats and requests.  So there are few of both. */
void snapshots_setup(struct setup *s)
{
	struct raft_params *p = &s->params.raft;

	p->heartbeat_ns = p->withhold_ns / 4;
	s->run_ns = rnd_range(5, 10) * p->election_ns;
	s->think = p->election_ns / rnd_range(2, 8);
	s->fault_every = rnd_range(1, 3) * p->election_ns;
	s->volume_sectors = min(s->volume_sectors, 256ULL);
	s->volume_max = s->resizes ? 2 * s->volume_sectors : s->volume_sectors;
	s->extent_sectors = min(s->extent_sectors, 64U);
	if (chance(120))
		setup_calm(s);
	else if ((s->copies == 3 || s->witness) && chance(80))
		setup_straggler(s);
	/* A clone may have the only copy of a block that cannot be read. */
	s->founds = !s->calm && !s->lse && chance(300);
}

/* How many machines have the snapshot? */
static u32 shot_copies(const struct shot *shot)
{
	u32 slots = 0;

	for (const struct image *im = shot->images; im && shot->made; im = im->next)
		slots |= im->counts << im->of->slot;
	return __builtin_popcount(slots);
}

/* Count the commands that have succeeded.  Return the last snapshot with most copies, or NULL. */
static const struct shot *commands_count(void)
{
	const struct shot *best = NULL;

	for (const struct command *cmd = commands; cmd < commands + nr_commands; cmd++) {
		if (!shot_copies(cmd->shot) || !shot_copies(&cmd->shot[cmd->nr - 1]))
			continue;
		COUNT(snapshots_made);
		sim.count->snapshots_of_two += cmd->nr == 2;
		if (!best || shot_copies(cmd->shot) >= shot_copies(best))
			best = cmd->shot;
	}
	return best;
}

/* In a calm run, the volumes are still shared or get a cache, and programs come and go. */
static void calm_run(void)
{
	writers_start();
	if (sim.set.caches)
		cache_start();
	sim_pass(2 * sim.set.run_ns);
}

void snapshots_run(void)
{
	const struct shot *shot;
	struct node *n;

	/* Few runs have the time to let the volumes go quiet.  None rests later, see shards.c. */
	if (chance(40) || sim.seed % 10 == 7)
		sim_pass(QUIET_NS);
	sim.rest_until = sim.now + (chance(500) ? ELECTION / 2 : 0);
	for_each_machine(n)
		if (n->up)
			pool_attach(n, some_volume());
	may_begin = true;
	sim_post(rnd(ELECTION), command_begins, NULL, NULL);
	if (sim.set.calm) {
		calm_run();
	} else {
		sim.set.run_ns += sim.now;
		faults_start();
		if (sim.set.straggles)
			faults_alone(&node[rnd_range(1, 2)], 4 * ELECTION);
		tool_run();
	}
	may_begin = false;
	shot = commands_count();
	if (sim.set.founds && shot && founders_run(shot))
		return;
	if (sim.set.calm || chance(200))
		final_briefly(0);
}

bool snapshots_print(const struct counters *sum)
{
	bool enough = sum->snapshots_made * 100 >= sum->snapshots_asked * MADE_PERCENT;
	bool all = true;

#define SHOW(name) \
	(printf("# %-20s %llu\n", #name, (unsigned long long)sum->name), all &= !!sum->name)
	SHOW(snapshots_asked);
	SHOW(snapshots_made);
	SHOW(snapshots_of_two);
	SHOW(images_counted);
	SHOW(images_refused);
	SHOW(log_pauses);
	SHOW(log_pauses_expired);
	SHOW(log_pauses_quiet);
	SHOW(calm_writes_paused);
	SHOW(clones_of_one);
	SHOW(clones_of_two);
	/* A witness is no founder, and a volume beside one has a third copy only for a moment. */
	if (!sim.witness)
		SHOW(clones_of_three);
	if (sum->seeds < 200)
		return true;
	if (!enough)
		printf("# less than %u %% of the commands have succeeded\n", MADE_PERCENT);
	if (!all)
		printf("# one of these has never happened\n");
	return enough && all;
}
