// SPDX-License-Identifier: GPL-2.0
/*
 * Using the volume while another member leads.  The leader's side is in senders.c and admit.c.
 *
 * With each heartbeat, this machine sends a WISH: what it wants its row in the table of writers to
 * be.  The leader answers with PROGRESS, which has the committed row.  Writes go in SUBMITs.
 *
 * This code needs neither log nor consensus, so it also works when the disk has failed.
 */
#include "io.h"

#define WINDOW_WRITES	64		/* sent, and not known to be committed */
#define WINDOW_BYTES	(4U << 20)
#define PATIENCE_MAX	8		/* in election times */
#define STALL_TIMES	6		/* the same */
#define AWAKE_TIMES	2		/* the same */

/* Send all writes again that the leader has not appended. */
static void go_back(struct raftblk_replica *rep)
{
	struct raftblk_forward *f = &rep->forward;

	f->sent = f->taken;
	f->moved_at = rep->now;
	f->attempt++;
}

/* The stream has begun again, so the leader has nothing beyond the committed row. */
static void follow_stream(struct raftblk_replica *rep)
{
	struct raftblk_forward *f = &rep->forward;

	if (f->version == rep->stream.version)
		return;
	f->version = rep->stream.version;
	f->taken = rep->stream.row.count;
	go_back(rep);
}

/* There is another leader, or another connection to the leader.  Messages in flight are lost. */
void raftblk_forward_again(struct raftblk_replica *rep)
{
	rep->forward.leader = 0;
	rep->forward.wish_at = 0;
	rep->forward.owed = 0;
}

bool raftblk_forward_hears(const struct raftblk_replica *rep)
{
	const struct raftblk_forward *f = &rep->forward;

	return f->leader && rep->now < f->heard_at + 3 * rep->raft.params.heartbeat_ns;
}

int raftblk_forward_slot(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (!rep->forward.leader)
		return -1;
	if (rep->forward.leader == r->guest)
		return r->config.nr;
	return raftblk_config_find(&r->config, rep->forward.leader);
}

/* ---- wishes ---- */

/*
 * TCP loses no SUBMIT without a new connection, and the leader says when it drops one.  So this is
 * only the last resort.  It waits longer each time, because the link may just be slow.
 */
static void writes_watch(struct raftblk_replica *rep)
{
	struct raftblk_forward *f = &rep->forward;

	if (list_empty(&rep->write.proposed) || !f->patience)
		f->patience = 1;
	if (f->taken >= f->sent ||
	    !raftblk_due(rep, f->moved_at + f->patience * rep->raft.params.election_ns))
		return;
	f->patience = min_t(u32, 2 * f->patience, PATIENCE_MAX);
	go_back(rep);
}

static bool requests_wait(const struct raftblk_replica *rep)
{
	return !list_empty(&rep->write.waiting) || !list_empty(&rep->write.proposed) ||
	       !list_empty(&rep->read.waiting);
}

static bool opens_wait(const struct raftblk_replica *rep)
{
	return rep->owner.seeks || !list_empty(&rep->owner.opens);
}

/*
 * An open that the leader answers may have to wait for long, so that is no stall.  Reads that a
 * follower answers do not show that writes could get on.
 */
static void requests_watch(struct raftblk_replica *rep)
{
	u64 done = rep->write.completed + rep->read.completed;
	struct raftblk_forward *f = &rep->forward;
	bool hears = raftblk_forward_hears(rep);
	bool waits = rep->owner.token ? requests_wait(rep) : opens_wait(rep) && !hears;

	if (!waits || (done != f->done && hears))
		f->fine_at = rep->now;
	f->done = done;
}

bool raftblk_replica_is_stalled(const struct raftblk_replica *rep)
{
	return rep->owner.token && rep->forward.wish_at && requests_wait(rep) &&
	       rep->now > rep->forward.fine_at + STALL_TIMES * rep->raft.params.election_ns;
}

/* A claim does not have to be kept up, so the client of a shard lets the shard go quiet. */
static bool is_asleep(struct raftblk_replica *rep, enum raftblk_wish_kind wish)
{
	struct raftblk_forward *f = &rep->forward;

	if (requests_wait(rep) || rep->owner.seeks ||
	    (wish != RAFTBLK_WISH_NONE && wish != RAFTBLK_WISH_WRITE))
		f->used_at = rep->now;
	f->asleep = rep->super.shard &&
		    raftblk_due(rep, max(f->used_at, rep->quiet.stirred_at) +
				     AWAKE_TIMES * rep->raft.params.election_ns);
	return f->asleep;
}

static bool needs_leader(struct raftblk_replica *rep, enum raftblk_wish_kind wish)
{
	if (raftblk_replica_is_client(rep))
		return !is_asleep(rep, wish);
	/* No machine uses a shard through its member. */
	if (rep->super.shard && list_empty(&rep->change.waiting))
		return false;
	/* The followers have to know who is cut off from their leader. */
	if (!rep->raft.leader && (opens_wait(rep) || !list_empty(&rep->read.waiting)))
		return true;
	/* Without a disk, only PROGRESS says who leads, and a change has to know that. */
	return wish || rep->read.remote || (rep->diskless && !list_empty(&rep->change.waiting));
}

void raftblk_forward_step(struct raftblk_replica *rep)
{
	enum raftblk_wish_kind wish = raftblk_owner_wish(rep);
	struct raftblk_forward *f = &rep->forward;
	int slot = raftblk_forward_slot(rep);

	if (!needs_leader(rep, wish)) {
		raftblk_forward_again(rep);
		f->wish = wish;
		f->fine_at = 0;
		return;
	}
	f->fine_at = f->fine_at ?: rep->now;
	follow_stream(rep);
	writes_watch(rep);
	requests_watch(rep);
	if (wish == f->wish && rep->stream.row.version == f->wish_version &&
	    !raftblk_due(rep, f->wish_at))
		return;
	f->wish = wish;
	f->wish_version = rep->stream.row.version;
	f->wish_at = raftblk_remind(rep, rep->now + rep->raft.params.heartbeat_ns);
	/* Only the leader answers.  The others learn that this machine is alive. */
	f->owed = slot >= 0 && raftblk_forward_hears(rep) ? 1U << slot : 0xffff;
}

static bool wish_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_forward *f = &rep->forward;
	const struct raft *r = &rep->raft;
	u32 i;

	for (i = 0; f->owed & ready && i < r->config.nr + !!r->guest; i++) {
		if (!(f->owed & ready & (1U << i)) || r->peer[i].id == r->id)
			continue;
		f->owed &= ~(1U << i);
		raftblk_replica_msg(rep, m, RAFTBLK_MSG_WISH, i);
		m->term = f->term;
		m->wish = (struct raftblk_msg_wish){
			.kind = raftblk_owner_wish(rep),
			.version = rep->stream.row.version,
			.nonce = rep->owner.nonce ?: rep->stream.row.nonce,
			.echo = f->clock,
			.blind = rep->owner.blind,
			.holding = raftblk_owner_insists(rep),
			.stalled = rep->now > f->fine_at + r->params.election_ns,
			.shared = raftblk_owner_shares(rep),
		};
		return true;
	}
	return false;
}

/* ---- writes ---- */

/* Return the bytes of the writes that are sent, and not known to be committed. */
static u32 bytes_in_flight(const struct raftblk_replica *rep)
{
	const struct raftblk_req *req;
	u32 bytes = 0;

	list_for_each_entry(req, &rep->write.proposed, link) {
		if (req->round > rep->forward.sent)
			break;
		bytes += req->payload ? req->nsect * 512 : 0;
	}
	return bytes;
}

/* Put the next writes into scratch.body.submit, and return how many. */
static u32 writes_gather(struct raftblk_replica *rep)
{
	struct raftblk_entry *e = rep->scratch.body.submit;
	struct raftblk_forward *f = &rep->forward;
	u32 nr = 0, before = bytes_in_flight(rep), bytes = 0;
	struct raftblk_req *req;

	while (nr < RAFTBLK_SUBMIT_MAX && f->sent < rep->stream.row.count + WINDOW_WRITES &&
	       before + bytes < WINDOW_BYTES) {
		req = raftblk_write_after(rep, f->sent);
		if (!req)
			break;
		e[nr] = raftblk_write_entry(rep, req, 0);
		if (nr && bytes + e[nr].bytes > rep->raft.params.batch_bytes)
			break;
		raftblk_write_leaves(rep, req, &e[nr]);
		e[nr].term = f->term;
		e[nr].token = req->mark;
		bytes += e[nr++].bytes;
		f->sent++;
	}
	return nr;
}

static bool submit_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_forward *f = &rep->forward;
	int slot = raftblk_forward_slot(rep);
	u32 nr;

	if (slot < 0 || !(ready & (1U << (16 + slot))) || f->version != rep->stream.version)
		return false;
	f->taken = max(f->taken, rep->stream.row.count);
	f->sent = max(f->sent, f->taken);
	if (f->sent == f->taken)
		f->moved_at = rep->now;
	nr = writes_gather(rep);
	if (!nr)
		return false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_SUBMIT, slot);
	m->term = f->term;
	m->index = f->sent - nr;
	m->nr = nr;
	m->ent = rep->scratch.body.submit;
	m->submit = (struct raftblk_msg_submit){ f->version, f->clock, f->attempt };
	return true;
}

bool raftblk_forward_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	return raftblk_replica_forwards(rep) &&
	       (wish_poll(rep, ready, m) || submit_poll(rep, ready, m) ||
		raftblk_get_poll(rep, ready, m));
}

/* ---- answers ---- */

/* How far the leader has got with the writes.  @fresh: it is another leader than before. */
static void progress_taken(struct raftblk_replica *rep, const struct raftblk_msg_progress *p,
			   bool fresh)
{
	struct raftblk_forward *f = &rep->forward;

	if (p->taken > f->taken || p->waits)
		f->moved_at = rep->now;
	f->taken = p->taken;
	if (fresh || p->dropped == f->attempt)
		go_back(rep);
}

void raftblk_receive_progress(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_forward *f = &rep->forward;
	bool fresh = m->from != f->leader || m->term != f->term;
	struct raftblk_writer row;

	if (!raftblk_replica_forwards(rep))
		return;
	if (raftblk_was_rescued(rep, f->term, m->term))
		raftblk_stream_rewind(rep);
	/* The row is committed, so it counts no matter who leads now. */
	raftblk_writer_decode(&row, m->body);
	raftblk_stream_shared(rep, m->progress.shared, m->index);
	raftblk_stream_learn(rep, &row, m->index, m->progress.owner);
	if (!rep->fault)
		raft_commit_told(&rep->raft, m);
	if (m->term < f->term)
		return;
	f->leader = m->from;
	f->term = m->term;
	f->heard_at = rep->now;
	f->clock = m->progress.clock;
	follow_stream(rep);
	if (fresh) {
		f->taken = rep->stream.row.count;
		go_back(rep);
	}
	if (fresh || m->progress.again)
		raftblk_gets_again(rep);
	if (row.version == f->version)
		progress_taken(rep, &m->progress, fresh);
	if (m->status && m->ctx == rep->owner.nonce)
		raftblk_replica_opens_end(rep, m->status == EBUSY ? -EBUSY : -EPERM,
					  m->progress.owner);
}
