// SPDX-License-Identifier: GPL-2.0
/* A machine starts, runs and stops its copy and its client, as kernel/linux/run does. */
#include <err.h>

#include "rights.h"

#define SECTORS		64
#define THIRD_MEMBER	4	/* it only makes a majority */
#define ROUNDS_MAX	1000

/* A member has the id of its machine. */
const u32 node_ids[NODES] = { 1, 2, RAFTBLK_MACHINE_IDS + 2, RAFTBLK_MACHINE_IDS + 3 };

static const struct raftblk_replica_params defaults = RAFTBLK_REPLICA_PARAMS_DEFAULT;
static u32 reached;	/* the client that can get a message now */

enum node node_of(u32 id)
{
	enum node node = 0;

	while (node < NODES && node_ids[node] != id)
		node++;
	return node;
}

u64 machine_now(const struct machine *m)
{
	return m->place == AT_LEADER ? NOW + m->clock + 1 : NOW;
}

/* ---- starting ---- */

static void payload_ignore(struct raftblk_payload *p)
{
}

static const struct raftblk_payload_ops ops = { .get = payload_ignore, .put = payload_ignore };

static bool reaches(const struct raftblk_replica *rep, u32 id, u32 role)
{
	return id == reached;
}

static void config_add(struct raftblk_config *c, u32 id)
{
	struct raftblk_member *member = &c->member[c->nr++];

	member->id = id;
	member->machine = id;
	member->flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
	member->addr.family = 4;
	member->addr.port = id;
	c->index = 1;
	c->next_id = max(c->next_id, id + 1);
}

static const struct raftblk_roster *roster(void)
{
	static struct raftblk_roster r;

	while (r.machines.nr < THIRD_MEMBER)
		config_add(&r.machines, r.machines.nr + 1);
	return &r;
}

static const struct raftblk_super *super_of(u32 id)
{
	static struct raftblk_super super = {
		.incompat = RAFTBLK_POOLED,
		.pool = { 1 },
		.block_size = 512,
		.volume_sectors = SECTORS,
		.data_sectors = SECTORS,
	};

	super.node_id = id;
	return &super;
}

static void cache_set(struct raftblk_replica *rep)
{
	const __le64 on = cpu_to_le64(1);
	__le64 list[2] = { };
	u32 bytes = raftblk_section_encode(list, RAFTBLK_SECTION_CACHE, &on, sizeof(on));

	raftblk_sections_apply(&rep->applied.sections, RAFTBLK_FEATURES, list, bytes);
	rep->ini.writeback = true;
}

/* The copy follows the leader, and its disk is slow.  So it never asks for leadership. */
static void raft_begin(struct raftblk_replica *rep, u32 id)
{
	rep->raft.id = id;
	rep->raft.params = defaults.raft;
	rep->raft.log = &rep->log;
	rep->raft.role = RAFT_FOLLOWER;
	rep->raft.leader = node_ids[LEADER];
	rep->told.leader = node_ids[LEADER];
	config_add(&rep->raft.config, node_ids[LEADER]);
	config_add(&rep->raft.config, THIRD_MEMBER);
	config_add(&rep->raft.config, node_ids[MEMBER]);
	rep->slow.until = FUTURE;
}

/* Each start of a copy needs a disk, so this replaces raftblk_replica_init(). */
static void copy_start(struct machine *m)
{
	struct raftblk_replica *rep = &m->rep;
	u32 id = node_ids[m->place == AT_LEADER ? LEADER : MEMBER];

	memset(rep, 0, sizeof(*rep));
	rep->super = *super_of(id);
	rep->params = defaults;
	rep->params.io_timeout_ns = NOW;
	rep->params.reaches = reaches;
	rep->ops = ops;
	raft_begin(rep, id);
	raftblk_ini_init(&rep->ini, &rep->super, &rep->raft.config,
			 &raftblk_ini_params_of(&rep->params), &ops, 0);
	raftblk_served_init(rep);
	raftblk_changes_init(rep);
	rep->ini.size = SECTORS;
	rep->ini.told_size = SECTORS;
	rep->ini.features = RAFTBLK_FEATURES;
	rep->ini.roster = *roster();
	rep->writers.stored = true;
	rep->writers.room = ROWS_MAX;
	rep->track.writers = rep->writers;
	rep->followed = RAFTBLK_INDEX_MAX;
	if (bounds->cache)
		cache_set(rep);
	raftblk_move_recall(&rep->ini, m->dev.moved_token);
	if (m->stage)
		raftblk_config_remove(&rep->raft.config, id);
	outcome.restarted |= 1 << MEMBER;
}

/* The client has got one view.  That view never says that the cache is suspended. */
static void client_start(struct machine *m)
{
	struct raftblk_ini_params params = raftblk_ini_params_of(&defaults);
	struct raftblk_client *c = &m->client;

	params.io_timeout_ns = NOW;
	raftblk_client_init(c, super_of(node_ids[m->place == AT_USER ? CLIENT : RIVAL]),
			    &roster()->machines, NULL, &params, &ops, NOW, 0);
	raftblk_client_follow_root(c, NOW, roster());
	raftblk_ini_stir(&c->ini, NOW);
	c->ini.features = RAFTBLK_FEATURES;
	c->ini.writeback = bounds->cache;
	c->leads = node_ids[LEADER];
	m->has_client = true;
	outcome.restarted |= 1 << CLIENT;
}

/* A client that has gone leaves no trace in the state. */
static void client_stop(struct machine *m)
{
	client_start(m);
	m->has_client = false;
}

static bool has_copy(const struct machine *m)
{
	return m->place != AT_RIVAL;
}

void machine_init(struct machine *m, enum place place)
{
	bool on_client = place == AT_RIVAL || (place == AT_USER && bounds->on_client);

	memset(m, 0, sizeof(*m));
	m->place = place;
	copy_start(m);
	client_start(m);
	m->has_client = on_client;
	device_init(m, on_client ? &m->client.ini : &m->rep.ini);
	if (place == AT_LEADER)
		leader_init(m);
}

/* ---- running ---- */

/* Carry out the actions of @ini.  Return true when it has a message in @a. */
static bool node_run(struct machine *m, struct raftblk_initiator *ini, u32 ready,
		     struct raftblk_action *a)
{
	u32 rounds = 0;

	ini->ctx = m->place << 8 | m->dev.nonces;
	raftblk_node_call(ini, tick, machine_now(m));
	while (raftblk_node_call(ini, next, machine_now(m), ready, a)) {
		if (a->type == RAFTBLK_ACT_SEND)
			return true;
		if (a->type == RAFTBLK_ACT_DONE)
			device_done(m, a->req);
		else if (a->type == RAFTBLK_ACT_OPENED)
			device_opened(m);
		else if (a->type != RAFTBLK_ACT_EVENT || ++rounds == ROUNDS_MAX)
			errx(1, "the model cannot carry out an action of type %d", a->type);
	}
	m->dev.nonces = ini->ctx;
	return false;
}

void machine_run(struct machine *m)
{
	struct raftblk_action a;

	do {
		if (has_copy(m))
			node_run(m, &m->rep.ini, 0, &a);
		if (m->has_client)
			node_run(m, &m->client.ini, 0, &a);
	} while (device_report_drained(m));
}

/* Only the connection to @to with @role has room.  Put the next message on it into @letter. */
bool machine_poll(struct machine *m, struct raftblk_initiator *ini, enum node to, u32 role,
		  struct letter *letter)
{
	int slot = raftblk_config_find(ini->config, node_ids[to]);
	struct raftblk_action a;
	bool sends;

	reached = node_ids[to];
	sends = node_run(m, ini, slot < 0 ? 0 : 1U << (16 * role + slot), &a);
	reached = 0;
	if (!sends)
		return false;
	memset(letter, 0, sizeof(*letter));
	letter->from = node_of(ini->id);
	letter->to = to;
	letter->msg = a.msg;
	if (a.msg.body)
		memcpy(&letter->row, a.msg.body, sizeof(letter->row));
	if (a.msg.nr)
		memcpy(letter->entry, a.msg.ent, a.msg.nr * sizeof(*a.msg.ent));
	return true;
}

/* ---- messages ---- */

static struct raftblk_initiator *ini_of(struct machine *m, enum node node)
{
	return node < CLIENT ? &m->rep.ini : m->has_client ? &m->client.ini : NULL;
}

/* The rival is silent until it opens.  No wish asks for a lease. */
bool machine_wish(struct machine *m, u32 node)
{
	struct letter letter;

	if (!ini_of(m, node) || (node == RIVAL && !m->dev.nonces) ||
	    !machine_poll(m, ini_of(m, node), LEADER, RAFTBLK_CONN_CONTROL, &letter))
		return false;
	letter.kind = WISH;
	letter.msg.wish.clock = 0;
	outcome.wishes_to_open = letter.msg.wish.kind == RAFTBLK_WISH_OPEN;
	letter_send(&letter);
	return true;
}

bool machine_submit(struct machine *m, u32 node)
{
	struct letter letter;

	if (!ini_of(m, node) ||
	    !machine_poll(m, ini_of(m, node), LEADER, RAFTBLK_CONN_DATA, &letter))
		return false;
	letter.kind = SUBMIT;
	letter_send(&letter);
	return true;
}

bool machine_resubmit(struct machine *m, u32 node)
{
	struct raftblk_initiator *ini = ini_of(m, node);

	if (!ini || ini->forward.taken >= ini->forward.sent)
		return false;
	ini->forward.moved_at = PAST;
	return machine_submit(m, node);
}

void machine_set_stage(struct machine *m, enum stage stage)
{
	if (m->stage < LEAVING && stage >= LEAVING)
		raftblk_config_remove(&m->rep.raft.config, node_ids[MEMBER]);
	if (m->stage < LEFT && stage == LEFT)
		raftblk_config_finish(&m->rep.raft.config);
	m->stage = max_t(u8, m->stage, stage);
}

/* The member gets the committed table at once, as from a boundary.  A heartbeat follows. */
static bool member_follow(struct machine *m, const struct letter *letter)
{
	const struct raftblk_msg_heartbeat *beat = &letter->msg.heartbeat;
	struct raftblk_replica *rep = &m->rep;

	if (rep->fault || rep->raft.removed)
		return false;
	machine_set_stage(m, letter->stage);
	raftblk_writer_decode(&rep->writers.row[0], &letter->row);
	rep->writers.nr = 1;
	rep->followed = beat->commit;
	raftblk_stream_shared(&rep->ini, letter->shared, rep->followed);
	raftblk_stream_follow(rep);
	raftblk_replica_owner_told(rep, beat->owner_node, beat->owner_token);
	memset(&rep->writers.row[0], 0, sizeof(rep->writers.row[0]));
	rep->writers.nr = 0;
	rep->followed = RAFTBLK_INDEX_MAX;
	return true;
}

/* A SUBMIT waits until the leader's queue is empty.  Otherwise repetitions would fill the queue. */
bool machine_receive(struct machine *m, u32 number)
{
	struct raftblk_initiator *ini;
	struct letter letter;

	letter_get(number, &letter);
	ini = ini_of(m, letter.to);
	if (!ini || (letter.kind == SUBMIT && m->rep.queue.nr))
		return false;
	if (letter.kind == FOLLOW)
		return member_follow(m, &letter);
	letter.msg.ent = letter.entry;
	letter.msg.body = &letter.row;
	raftblk_node_call(ini, receive, machine_now(m), &letter.msg);
	return true;
}

/* ---- the user's copy and client come and go ---- */

bool machine_disk_fails(struct machine *m, u32 arg)
{
	if (m->rep.fault || m->rep.raft.removed)
		return false;
	raftblk_replica_disk_fails(&m->rep, NOW, -EIO);
	return true;
}

bool machine_removal_told(struct machine *m, u32 arg)
{
	if (m->rep.raft.removed)
		return false;
	raftblk_replica_removed(&m->rep, NOW);
	return true;
}

bool machine_client_starts(struct machine *m, u32 arg)
{
	if (m->has_client || !raftblk_move_is_due(&m->rep.ini))
		return false;
	client_start(m);
	raftblk_client_await_device(&m->client);
	return true;
}

bool machine_move(struct machine *m, u32 arg)
{
	if (!m->has_client || m->dev.ini->of_client)
		return false;
	raftblk_client_inherit(&m->client, NOW, &m->rep.ini);
	m->dev.ini = &m->client.ini;
	m->dev.moved_token = m->rep.ini.move.token;
	return true;
}

bool machine_copy_restarts(struct machine *m, u32 arg)
{
	if (!m->dev.ini->of_client || m->rep.raft.removed)
		return false;
	copy_start(m);
	return true;
}

static bool is_closed(const struct machine *m)
{
	return !m->dev.token && !m->dev.opening;
}

bool machine_attach_copy(struct machine *m, u32 arg)
{
	if (!is_closed(m) || !m->dev.ini->of_client || m->rep.ini.move.done)
		return false;
	client_stop(m);
	device_init(m, &m->rep.ini);
	return true;
}

/* A copy loses its device only by going down.  It comes up bare. */
bool machine_attach_client(struct machine *m, u32 arg)
{
	bool was_client = m->dev.ini->of_client;

	if (!is_closed(m) || (!was_client && m->rep.raft.removed))
		return false;
	device_init(m, &m->client.ini);
	client_start(m);
	if (!was_client)
		copy_start(m);
	return true;
}

bool machine_crash(struct machine *m, u32 arg)
{
	if (m->rep.raft.removed)
		return false;
	device_init(m, &m->rep.ini);
	client_stop(m);
	copy_start(m);
	return true;
}

/* ---- making states repeat ---- */

/*
 * A wish is always due, and a leader that has answered stays heard.  Each SUBMIT is the same
 * attempt, because the step RESUBMIT may go back at any moment.
 */
static void forward_tidy(struct raftblk_forward *f)
{
	f->heard_at = NOW;
	f->wish = RAFTBLK_WISH_NONE;
	f->wish_version = 0;
	f->wish_at = 0;
	f->owed = 0;
	f->moved_at = NOW;
	f->patience = 1;
	f->attempt = 1;
	f->fine_at = 0;
	f->done = 0;
}

/* The index of the stream only keeps late news out, so it counts only while there is some. */
static void ini_tidy(struct raftblk_initiator *ini, bool news_is_late)
{
	struct raftblk_suspension *suspension = &ini->owner.suspension;

	forward_tidy(&ini->forward);
	memset(&ini->owner.committed, 0, sizeof(ini->owner.committed));
	ini->owner.release_at = 0;
	if (suspension->asked_at > PAST)
		suspension->asked_at = NOW;
	ini->write.completed = 0;
	ini->stream.unsure_at = PAST;
	if (!news_is_late)
		ini->stream.index = 0;
}

void machine_tidy(struct machine *m, bool news_is_late)
{
	ini_tidy(&m->rep.ini, news_is_late);
	ini_tidy(&m->client.ini, news_is_late);
	device_tidy(m);
	if (m->place == AT_LEADER)
		leader_tidy(m);
}
