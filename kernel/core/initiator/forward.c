// SPDX-License-Identifier: GPL-2.0
/*
 * Using the volume while another member leads.  The leader's side is in senders.c and admit.c.
 *
 * With each heartbeat, this machine sends a WISH: what it wants its row in the table of writers to
 * be.  The leader answers with PROGRESS, which has the committed row.  Writes go in SUBMITs.
 */
#include "initiator_internal.h"

#define WINDOW_WRITES	64		/* sent, and not known to be committed */
#define WINDOW_BYTES	(4U << 20)
#define PATIENCE_MAX	8		/* in election times */
#define STALL_TIMES	6		/* the same */
#define AWAKE_TIMES	2		/* the same */

/* Send all writes again that the leader has not appended. */
static void go_back(struct raftblk_initiator *ini)
{
	struct raftblk_forward *f = &ini->forward;

	f->sent = f->taken;
	f->moved_at = ini->now;
	f->attempt++;
}

/* The stream has begun again, so the leader has nothing beyond the committed row. */
static void follow_stream(struct raftblk_initiator *ini)
{
	struct raftblk_forward *f = &ini->forward;

	if (f->version == ini->stream.version)
		return;
	f->version = ini->stream.version;
	f->taken = ini->stream.row.count;
	go_back(ini);
}

/* There is another leader, or another connection to the leader.  Messages in flight are lost. */
void raftblk_forward_again(struct raftblk_initiator *ini)
{
	ini->forward.leader = 0;
	ini->forward.wish_at = 0;
	ini->forward.owed = 0;
}

bool raftblk_forward_hears(const struct raftblk_initiator *ini)
{
	const struct raftblk_forward *f = &ini->forward;

	return f->leader && ini->now < f->heard_at + 3 * ini->params.heartbeat_ns;
}

bool raftblk_forward_closes(const struct raftblk_initiator *ini)
{
	return raftblk_owner_wish(ini) == RAFTBLK_WISH_CLOSE && raftblk_forward_hears(ini);
}

/* Return the place of the leader that answered last, or -1. */
static int leader_slot(const struct raftblk_initiator *ini, u32 guest)
{
	if (!ini->forward.leader)
		return -1;
	if (ini->forward.leader == guest)
		return ini->config->nr;
	return raftblk_config_find(ini->config, ini->forward.leader);
}

static u32 peer_id(const struct raftblk_initiator *ini, const struct raftblk_route *route, u32 slot)
{
	return slot < ini->config->nr ? ini->config->member[slot].id : route->guest;
}

static void msg_begin(const struct raftblk_initiator *ini, const struct raftblk_route *route,
		      struct raftblk_msg *m, u8 type, u32 slot)
{
	memset(m, 0, sizeof(*m));
	m->type = type;
	m->from = ini->id;
	m->to = peer_id(ini, route, slot);
	m->term = ini->forward.term;
	m->life = route->life;
}

/* ---- wishes ---- */

/*
 * TCP loses no SUBMIT without a new connection, and the leader says when it drops one.  So this is
 * only the last resort.  It waits longer each time, because the link may just be slow.
 */
static void writes_watch(struct raftblk_initiator *ini)
{
	struct raftblk_forward *f = &ini->forward;

	if (list_empty(&ini->write.proposed) || !f->patience)
		f->patience = 1;
	if (f->taken >= f->sent ||
	    !raftblk_ini_due(ini, f->moved_at + f->patience * ini->params.election_ns))
		return;
	f->patience = min_t(u32, 2 * f->patience, PATIENCE_MAX);
	go_back(ini);
}

static bool requests_wait(const struct raftblk_initiator *ini)
{
	return !list_empty(&ini->write.waiting) || !list_empty(&ini->write.proposed) ||
	       !list_empty(&ini->read.waiting);
}

/*
 * An open that the leader answers may have to wait for long, so that is no stall.  Reads that a
 * follower answers do not show that writes could get on.
 */
static void requests_watch(struct raftblk_initiator *ini)
{
	u64 done = ini->write.completed + ini->read.completed;
	struct raftblk_forward *f = &ini->forward;
	bool hears = raftblk_forward_hears(ini);
	bool opens = ini->owner.seeks || !list_empty(&ini->owner.opens);
	bool waits = ini->owner.token ? requests_wait(ini) : opens && !hears;

	if (!waits || (done != f->done && hears))
		f->fine_at = ini->now;
	f->done = done;
}

bool raftblk_ini_is_stalled(const struct raftblk_initiator *ini)
{
	return ini->owner.token && ini->forward.wish_at && requests_wait(ini) &&
	       ini->now > ini->forward.fine_at + STALL_TIMES * ini->params.election_ns;
}

void raftblk_ini_stir(struct raftblk_initiator *ini, u64 now)
{
	raftblk_ini_wake(ini, now);
	ini->forward.used_at = now;
}

/*
 * A claim does not have to be kept up, so the client of a shard lets the shard go quiet.  In a
 * pool, the leader has to hear from a writer.
 */
bool raftblk_forward_sleeps(struct raftblk_initiator *ini, enum raftblk_wish_kind wish,
			    bool watches)
{
	struct raftblk_forward *f = &ini->forward;

	watches |= raftblk_ini_stands_by(ini);
	if (watches || requests_wait(ini) || ini->owner.seeks ||
	    (wish != RAFTBLK_WISH_NONE && (wish != RAFTBLK_WISH_WRITE || !ini->shard)))
		f->used_at = ini->now;
	f->asleep = ini->borrows &&
		    raftblk_ini_due(ini, f->used_at + AWAKE_TIMES * ini->params.election_ns);
	return f->asleep;
}

void raftblk_forward_step(struct raftblk_initiator *ini, enum raftblk_wish_kind wish, u32 guest,
			  bool needs_leader)
{
	struct raftblk_forward *f = &ini->forward;
	int slot = leader_slot(ini, guest);

	if (!needs_leader) {
		raftblk_forward_again(ini);
		f->wish = wish;
		f->fine_at = 0;
		return;
	}
	f->fine_at = f->fine_at ?: ini->now;
	follow_stream(ini);
	writes_watch(ini);
	requests_watch(ini);
	if (wish == f->wish && ini->stream.row.version == f->wish_version &&
	    !raftblk_ini_due(ini, f->wish_at))
		return;
	f->wish = wish;
	f->wish_version = ini->stream.row.version;
	f->wish_at = raftblk_ini_remind(ini, ini->now + ini->params.heartbeat_ns);
	/* Only the leader answers.  The others learn that this machine is alive. */
	f->owed = slot >= 0 && raftblk_forward_hears(ini) ? 1U << slot : 0xffff;
}

/* Does the open that waits say that the volume is shared?  Only a claim does. */
static bool open_shares(const struct raftblk_initiator *ini)
{
	return !list_empty(&ini->owner.opens) && raftblk_first_open(ini)->epoch &&
	       raftblk_first_open(ini)->shared;
}

static u64 wish_nonce(const struct raftblk_initiator *ini, enum raftblk_wish_kind wish)
{
	return ini->owner.nonce && wish != RAFTBLK_WISH_INHERIT ? ini->owner.nonce :
								  ini->stream.row.nonce;
}

static bool wish_poll(struct raftblk_initiator *ini, const struct raftblk_route *route, u32 ready,
		      struct raftblk_msg *m)
{
	struct raftblk_forward *f = &ini->forward;
	u32 i;

	for (i = 0; f->owed & ready && i < ini->config->nr + !!route->guest; i++) {
		if (!(f->owed & ready & (1U << i)) || peer_id(ini, route, i) == ini->id)
			continue;
		f->owed &= ~(1U << i);
		msg_begin(ini, route, m, RAFTBLK_MSG_WISH, i);
		m->wish = (struct raftblk_msg_wish){
			.kind = route->wish,
			.version = ini->stream.row.version,
			.nonce = wish_nonce(ini, route->wish),
			.echo = f->clock,
			.blind = ini->owner.blind,
			.holding = route->holding,
			.stalled = ini->now > f->fine_at + ini->params.election_ns,
			.shared = open_shares(ini),
			.suspends = true,
			.drained = raftblk_ini_is_drained(ini),
		};
		raftblk_service_ask(ini, &m->wish);
		return true;
	}
	return false;
}

/* ---- writes ---- */

/* Return the bytes of the writes that are sent, and not known to be committed. */
static u32 bytes_in_flight(const struct raftblk_initiator *ini)
{
	const struct raftblk_req *req;
	u32 bytes = 0;

	list_for_each_entry(req, &ini->write.proposed, link) {
		if (req->round > ini->forward.sent)
			break;
		bytes += req->payload ? req->nsect * 512 : 0;
	}
	return bytes;
}

/* Put the next writes into forward.batch, and return how many. */
static u32 writes_gather(struct raftblk_initiator *ini, raftblk_write_check *check)
{
	struct raftblk_entry *e = ini->forward.batch;
	struct raftblk_forward *f = &ini->forward;
	u32 nr = 0, before = bytes_in_flight(ini), bytes = 0;
	struct raftblk_req *req;

	while (nr < RAFTBLK_SUBMIT_MAX && f->sent < ini->stream.row.count + WINDOW_WRITES &&
	       before + bytes < WINDOW_BYTES) {
		req = raftblk_write_after(ini, f->sent, check);
		if (!req)
			break;
		e[nr] = raftblk_write_entry(ini, req, 0);
		if (nr && bytes + e[nr].bytes > ini->params.batch_bytes)
			break;
		raftblk_write_leaves(ini, req, &e[nr]);
		e[nr].term = f->term;
		e[nr].token = req->mark;
		bytes += e[nr++].bytes;
		f->sent++;
	}
	return nr;
}

static bool submit_poll(struct raftblk_initiator *ini, const struct raftblk_route *route, u32 ready,
			struct raftblk_msg *m)
{
	struct raftblk_forward *f = &ini->forward;
	int slot = leader_slot(ini, route->guest);
	u32 nr;

	if (slot < 0 || !(ready & (1U << (16 + slot))) || f->version != ini->stream.version)
		return false;
	f->taken = max(f->taken, ini->stream.row.count);
	f->sent = max(f->sent, f->taken);
	if (f->sent == f->taken)
		f->moved_at = ini->now;
	nr = writes_gather(ini, route->check);
	if (!nr)
		return false;
	msg_begin(ini, route, m, RAFTBLK_MSG_SUBMIT, slot);
	m->index = f->sent - nr;
	m->nr = nr;
	m->ent = ini->forward.batch;
	m->submit = (struct raftblk_msg_submit){ f->version, f->clock, f->attempt };
	return true;
}

static bool get_poll(struct raftblk_initiator *ini, const struct raftblk_route *route, u32 ready,
		     struct raftblk_msg *m)
{
	int near, slot = raftblk_helper_slot(ini);
	struct raftblk_req *req;

	if (slot < 0)
		slot = leader_slot(ini, route->guest);
	req = slot >= 0 && ready & (1U << slot) ? raftblk_get_next(ini) : NULL;
	if (!req)
		return false;
	near = raftblk_near_slot(ini, req);
	if (near >= 0 && ready & (1U << near))
		slot = near;
	msg_begin(ini, route, m, RAFTBLK_MSG_GET, slot);
	m->ctx = req->round;
	m->get = (struct raftblk_msg_get){ req->sector, ini->owner.token, req->nsect, 0 };
	return true;
}

bool raftblk_forward_poll(struct raftblk_initiator *ini, const struct raftblk_route *route,
			  u32 ready, struct raftblk_msg *m)
{
	return wish_poll(ini, route, ready, m) || submit_poll(ini, route, ready, m) ||
	       (ini->read.remote && get_poll(ini, route, ready, m));
}

/* ---- answers ---- */

/* How far the leader has got with the writes.  @fresh: it is another leader than before. */
static void progress_taken(struct raftblk_initiator *ini, const struct raftblk_msg_progress *p,
			   bool fresh)
{
	struct raftblk_forward *f = &ini->forward;

	if (p->taken > f->taken || p->waits)
		f->moved_at = ini->now;
	f->taken = p->taken;
	if (fresh || p->dropped == f->attempt)
		go_back(ini);
}

void raftblk_receive_progress(struct raftblk_initiator *ini, const struct raftblk_msg *m)
{
	struct raftblk_forward *f = &ini->forward;
	bool fresh = m->from != f->leader || m->term != f->term;
	struct raftblk_writer row;

	if (raftblk_was_rescued(ini, f->term, m->term))
		raftblk_stream_rewind(ini);
	/* The row is committed, so it counts no matter who leads now. */
	raftblk_writer_decode(&row, m->body);
	if (!raftblk_move_heeds(ini, &row, m->ctx))
		return;
	/* Nobody has answered reads with a token that was not this client's yet. */
	if (raftblk_row_is_moving(ini) && row.node == ini->id)
		raftblk_gets_again(ini);
	raftblk_stream_shared(ini, m->progress.shared, m->index);
	if (raftblk_stream_learn(ini, &row, m->index, m->progress.owner))
		raftblk_stream_begin(ini);
	if (m->term < f->term)
		return;
	f->leader = m->from;
	f->term = m->term;
	f->heard_at = ini->now;
	f->clock = m->progress.clock;
	raftblk_service_learn(ini, m);
	if (m->progress.suspend)
		raftblk_ini_suspend(ini);
	follow_stream(ini);
	if (fresh) {
		f->taken = ini->stream.row.count;
		go_back(ini);
	}
	if (fresh || m->progress.again)
		raftblk_gets_again(ini);
	if (row.version == f->version)
		progress_taken(ini, &m->progress, fresh);
	if (m->status && m->ctx == ini->owner.nonce)
		raftblk_opens_end(ini, m->status == EBUSY ? -EBUSY : -EPERM, m->progress.owner);
}
