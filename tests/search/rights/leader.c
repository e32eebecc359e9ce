// SPDX-License-Identifier: GPL-2.0
/* The leader: the model of its log, its time-outs, and the commands of an administrator. */
#include "rights.h"

#define sender_of(m, node)	(&(m)->rep.senders.sender[(node) - MEMBER])

static bool admin_acts;

/* Each sender has a fixed place, so the order of their first wishes makes no new states. */
static void senders_forget(struct machine *m)
{
	enum node node;

	for (node = MEMBER; node < NODES; node++) {
		memset(sender_of(m, node), 0, sizeof(struct raftblk_sender));
		sender_of(m, node)->node = node_ids[node];
	}
	m->clock = 0;
}

/* The leader has led for long, so it waits for no first answer of an owner. */
void leader_init(struct machine *m)
{
	struct raftblk_entry share = raftblk_access_entry(RAFTBLK_ACCESS_SHARE, 0, 0);
	struct raftblk_replica *rep = &m->rep;

	rep->raft.role = RAFT_LEADER;
	rep->raft.term = 1;
	rep->raft.commit = 1;
	rep->raft.lead.term_start = 1;
	rep->told.leads = true;
	rep->told.lead_since = PAST;
	rep->log.slot = m->ring;
	rep->log.max_entries = OPEN_ENTRIES;
	rep->log.last = 1;
	rep->track.last = 1;
	rep->followed = 1;
	if (bounds->shared)
		raftblk_writers_step(&rep->writers, &share, 1);
	rep->track.writers = rep->writers;
	raftblk_stream_shared(&rep->ini, bounds->shared, 1);
	senders_forget(m);
}

/* ---- the log ---- */

int __wrap_raft_propose(struct raft *r, u64 now, const struct raftblk_entry *e, u64 *index)
{
	struct raftblk_entry *slot;

	if (r->log->last == r->commit + OPEN_ENTRIES)
		return -EAGAIN;
	*index = ++r->log->last;
	slot = raftblk_log_entry(r->log, *index);
	*slot = *e;
	slot->at_ms = admin_acts;
	return 0;
}

static void entry_note(const struct raftblk_entry *e)
{
	bool is_write = e->op == RAFTBLK_OP_WRITE;

	outcome.entry = (struct committed){
		.op = e->op,
		.access = e->sector >> 32,
		.node = is_write ? NODES : node_of(e->sector),
		.write = is_write ? e->sector : 0,
		.token = is_write ? e->token : 0,
		.by_admin = e->at_ms,
	};
}

/* The entry leaves the ring at once, because the next one may need its slot. */
bool leader_commit(struct machine *m, u32 arg)
{
	struct raftblk_replica *rep = &m->rep;
	struct raftblk_entry *e = raftblk_log_entry(&rep->log, rep->raft.commit + 1);

	if (!e)
		return false;
	entry_note(e);
	rep->raft.commit++;
	raftblk_replica_wake(rep, machine_now(m));
	raftblk_replica_track(rep);
	memset(e, 0, sizeof(*e));
	return true;
}

/*
 * The next leader has the same id, but it knows no sender and has no open entry.  An entry that a
 * real leader keeps is committed before that leader decides anything, so COMMIT covers it.
 */
bool leader_election(struct machine *m, u32 arg)
{
	struct raftblk_replica *rep = &m->rep;

	outcome.cut = rep->log.last > rep->raft.commit;
	raftblk_queue_drop(rep);
	senders_forget(m);
	memset(m->ring, 0, sizeof(m->ring));
	rep->log.last = rep->raft.commit;
	rep->log.cut_from = rep->raft.commit + 1;
	rep->raft.term++;
	return true;
}

/* ---- the senders ---- */

/* The wait for a client that inherits ends, too.  Of a silent wish, only the nonce is used. */
bool leader_silence(struct machine *m, u32 node)
{
	struct raftblk_sender *s = sender_of(m, node);
	bool awaited = node == CLIENT && m->rep.inherited.index;
	u64 nonce = s->wish.nonce;

	if (!s->heard_at && !awaited)
		return false;
	memset(&s->wish, 0, sizeof(s->wish));
	s->wish.nonce = nonce;
	s->heard_at = 0;
	s->refusal = 0;
	if (awaited)
		memset(&m->rep.inherited, 0, sizeof(m->rep.inherited));
	return true;
}

/* Wishes are repeated, so an answer is always owed. */
bool leader_progress(struct machine *m, u32 node)
{
	struct letter letter;

	sender_of(m, node)->owed = true;
	if (!machine_poll(m, &m->rep.ini, node, RAFTBLK_CONN_CONTROL, &letter))
		return false;
	letter.kind = PROGRESS;
	letter.msg.progress.clock = NOW + m->clock;
	letter_send(&letter);
	return true;
}

bool leader_follow(struct machine *m, u32 node)
{
	const struct raftblk_writers *t = &m->rep.writers;
	struct letter letter;

	if (m->stage == LEFT)
		return false;
	memset(&letter, 0, sizeof(letter));
	letter.kind = FOLLOW;
	letter.to = node;
	letter.stage = m->stage;
	letter.shared = t->shared;
	letter.msg.heartbeat.commit = m->rep.followed;
	letter.msg.heartbeat.owner_node = t->owner.node;
	letter.msg.heartbeat.owner_token = t->owner.token;
	raftblk_writer_encode(raftblk_writers_find(t, node_ids[node]), &letter.row);
	letter_send(&letter);
	return true;
}

/* ---- the administrator ---- */

/* This is one try of a command.  A command that has to wait is tried again in a later step. */
static bool admin_try(struct machine *m, struct raftblk_change *c,
		      int (*begin)(struct raftblk_replica *rep, struct raftblk_change *c))
{
	raftblk_replica_wake(&m->rep, machine_now(m));
	admin_acts = true;
	outcome.in_vain = begin(&m->rep, c);
	admin_acts = false;
	return true;
}

bool leader_fence(struct machine *m, u32 node)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_FENCE, .to = node_ids[node] };

	return admin_try(m, &c, raftblk_fence_begin);
}

bool leader_unfence(struct machine *m, u32 node)
{
	const struct raftblk_writer *w = raftblk_writers_find(&m->rep.writers, node_ids[node]);
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_UNFENCE,
		.to = w->node,
		.fenced_at = w->version,
	};

	return raftblk_writer_is_banned(w) && admin_try(m, &c, raftblk_unfence_begin);
}

static bool share_try(struct machine *m, bool shared)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARE, .shared = shared };

	return m->rep.track.writers.shared != shared && admin_try(m, &c, raftblk_share_begin);
}

bool leader_share(struct machine *m, u32 arg)
{
	return share_try(m, true);
}

bool leader_unshare(struct machine *m, u32 arg)
{
	return share_try(m, false);
}

/* A configuration is no entry here, so no election takes it back. */
bool leader_leave_begins(struct machine *m, u32 arg)
{
	machine_set_stage(m, LEAVING);
	return true;
}

bool leader_leave_ends(struct machine *m, u32 arg)
{
	const struct raft *r = &m->rep.raft;

	if (m->stage != LEAVING)
		return false;
	machine_run(m);
	if (r->config.index >= r->device.held_from || m->rep.log.last > r->commit)
		return false;
	machine_set_stage(m, LEFT);
	return true;
}

/* ---- making states repeat ---- */

static void sender_tidy(struct raftblk_sender *s)
{
	s->heard_at = s->heard_at ? NOW : 0;
	s->echo = s->echo ? NOW : 0;
	if (s->wish.kind != RAFTBLK_WISH_OPEN)
		s->wish.echo = 0;
	s->owed = false;
	s->told_version = 0;
	s->told_count = 0;
	s->dropped = 0;
	s->calls_term = 0;
}

static void queue_tidy(struct raftblk_queue *q)
{
	u32 i;

	memmove(q->write, q->write + q->first, q->nr * sizeof(*q->write));
	memset(q->write + q->nr, 0, q->first * sizeof(*q->write));
	q->first = 0;
	q->own_turn &= !!q->nr;
	for (i = 0; i < q->nr; i++) {
		q->write[i].came_at = 0;
		q->write[i].attempt = 0;
	}
}

static void table_tidy(struct raftblk_writers *t)
{
	struct raftblk_owner owner = t->owner;

	memset(&t->owner, 0, sizeof(t->owner));
	t->owner.node = owner.node;
	t->owner.token = owner.token;
	memset(t->row + t->nr, 0, (ROWS_MAX - t->nr) * sizeof(*t->row));
}

/*
 * The leader compares an echo with the time at which it has seen a machine's other right.  So each
 * event runs 1 ns after the clock, and the clock follows only if the leader has noted that time.
 */
void leader_tidy(struct machine *m)
{
	struct raftblk_replica *rep = &m->rep;
	bool noted = false;
	enum node node;

	for (node = MEMBER; node < NODES; node++) {
		noted |= sender_of(m, node)->other_seen_at == machine_now(m);
		sender_tidy(sender_of(m, node));
	}
	m->clock += noted;
	rep->senders.until = FUTURE;
	rep->inherited.at = rep->inherited.index ? NOW : 0;
	rep->track.unapplied_bytes = 0;
	queue_tidy(&rep->queue);
	table_tidy(&rep->writers);
	table_tidy(&rep->track.writers);
}

void leader_facts(const struct machine *m, struct facts *f)
{
	const struct raftblk_writers *t = &m->rep.writers;
	const struct raftblk_writer *w, *earlier;

	for (w = t->row; w < t->row + t->nr; w++) {
		for (earlier = t->row; earlier < w; earlier++)
			f->nonce_twice |= w->nonce && w->nonce == earlier->nonce;
		if (raftblk_writer_writes(w))
			f->rights[place_of(node_of(w->node))] |= 1U << w->token % INDEX_END;
		f->banned |= raftblk_writer_is_banned(w) << node_of(w->node);
	}
	f->commit = m->rep.followed;
	f->shared = t->shared;
	f->stage = m->stage;
}
