// SPDX-License-Identifier: GPL-2.0
/*
 * The leader lends reads to followers, while they answer faster than its own disk.
 *
 * The leader has confirmed its lead after the read began, and its GET names its commit index.  So
 * the GET says what a READ_RESP would, and the follower reads as soon as it knows that entry to be
 * committed (remote.c).  See "Lent reads" in Documentation/internals/speed.md.
 */
#include "io.h"

#define SHARE_UNIT	4	/* a share grows or shrinks by this part of a read */
#define SHARE_MAX	(32 * SHARE_UNIT)
#define OWN_EVERY	32	/* lent reads in a row, after which one times the own disk */
#define DEEP_READS	16	/* a disk with this many reads in flight may have a queue */
#define TRIAL_TIMES	256	/* the pause after a slow answer, in multiples of its time */
#define TRIAL_PAUSE_MAX	8	/* in election times */

/* ---- how many reads each follower gets ---- */

/* Does the link alone take less than half as long as the own disk? */
static bool is_near(const struct raftblk_replica *rep, const struct raftblk_borrower *b)
{
	return 2 * b->trip_ns < rep->lend.own_ns;
}

/*
 * How soon does a follower have to answer?  If the own disk has a queue, each lent read also
 * shortens the wait of the others.  Then the round trip does not count, if the follower's disk is
 * clearly faster.  An equal disk with fewer reads is faster only if there really is a queue.
 */
static u64 answer_limit_ns(const struct raftblk_replica *rep, const struct raftblk_borrower *b)
{
	u64 own_ns = rep->lend.own_ns;
	u64 trip_ns = min(b->trip_ns, own_ns);

	if (rep->disk.direct.busy + rep->disk.reads.busy < DEEP_READS)
		return own_ns;
	return max(own_ns, own_ns - own_ns / 8 + trip_ns);
}

/* A follower without a share gets one read on trial.  That read may be late, so trials are rare. */
static bool is_worth_a_trial(const struct raftblk_replica *rep, const struct raftblk_borrower *b)
{
	u64 pause = min(TRIAL_TIMES * b->answer_ns, TRIAL_PAUSE_MAX * rep->raft.params.election_ns);

	return is_near(rep, b) &&
	       (b->answer_ns < answer_limit_ns(rep, b) || rep->now >= b->answered_at + pause);
}

/* How many more reads may the member in @slot get now? */
static u32 room_of(const struct raftblk_replica *rep, u32 slot)
{
	const struct raftblk_borrower *b = &rep->owed[slot].borrower;
	const struct raft_peer *p = &rep->raft.peer[slot];
	u32 most = b->share / SHARE_UNIT;

	if (!b->serves || (!most && !is_worth_a_trial(rep, b)) ||
	    !raftblk_follows_closely(rep, p) || p->match + RAFT_HAND_OVER_LAG < rep->raft.commit)
		return 0;
	most = max(most, 1U);
	return most - min(most, b->reads);
}

/* Shards use all disks anyway.  A verify that runs may just have found a follower's data wrong. */
static bool may_lend(const struct raftblk_replica *rep)
{
	return rep->lend.offered && !rep->super.shard && !rep->lend.differ &&
	       rep->verify.state == RAFTBLK_VERIFY_OFF && raft_lease_valid(&rep->raft, rep->now);
}

u32 raftblk_lend_room(const struct raftblk_replica *rep)
{
	u32 i, room = 0;

	if (!may_lend(rep))
		return 0;
	for (i = 0; i < rep->raft.config.nr; i++)
		room += room_of(rep, i);
	return room;
}

/* The share grows only while it is in use. */
static void share_follows(struct raftblk_replica *rep, struct raftblk_borrower *b, u64 ns)
{
	b->answer_ns = ns;
	b->answered_at = rep->now;
	if (ns >= answer_limit_ns(rep, b))
		b->share -= !!b->share;
	else if (b->share < min_t(u32, (b->reads + 1) * SHARE_UNIT, SHARE_MAX))
		b->share = max_t(u32, b->share + 1, SHARE_UNIT);
}

static void share_ends(struct raftblk_replica *rep, struct raftblk_borrower *b)
{
	b->share = 0;
	b->answer_ns = 2 * max(rep->lend.own_ns, rep->raft.params.heartbeat_ns);
	b->answered_at = rep->now;
}

void raftblk_replica_direct_reads_took(struct raftblk_replica *rep, u64 ns)
{
	rep->lend.own_ns = ns;
	rep->lend.in_row = 0;
}

void raftblk_lend_own_read_ended(struct raftblk_replica *rep, const struct raftblk_req *req)
{
	if (req->nsect > rep->params.lend_sectors || req->nr_segments != 1 ||
	    req->segment[0].payload || req->segment[0].zero)
		return;
	rep->lend.own_ns = raftblk_read_mean(rep->lend.own_ns, rep->now - req->sent_at);
	rep->lend.in_row = 0;
}

/* ---- lending ---- */

/* A read that has committed entries to overlay gets some of its data from memory. */
static bool is_worth_lending(const struct raftblk_replica *rep, const struct raftblk_req *req)
{
	if (req->borrower || req->nr_segments || req->nsect > rep->params.lend_sectors ||
	    raftblk_replica_is_pending(rep, req->sector, req->nsect))
		return false;
	return rep->lend.in_row < OWN_EVERY || rep->disk.reads.busy || rep->disk.direct.busy ||
	       !list_empty(&rep->ini.read.planned);
}

bool raftblk_lend(struct raftblk_replica *rep, struct raftblk_req *req)
{
	u32 i, room, most = 0, slot = 0;

	if (!may_lend(rep) || !is_worth_lending(rep, req))
		return false;
	for (i = 0; i < rep->raft.config.nr; i++) {
		room = rep->raft.peer[i].id == req->peer ? 0 : room_of(rep, i);
		if (room > most) {
			most = room;
			slot = i;
		}
	}
	if (!most)
		return false;
	req->state = RAFTBLK_REQ_LENT;
	req->borrower = rep->raft.peer[slot].id;
	req->round = 0;
	req->sent_at = rep->now;
	rep->owed[slot].borrower.reads++;
	rep->lend.in_row++;
	rep->lend.any = true;
	rep->lend.unsent = true;
	raftblk_remind(rep, rep->now + rep->raft.params.heartbeat_ns);
	return true;
}

/* A read is lent only once, so no follower delays it for longer than a heartbeat. */
void raftblk_lend_step(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	struct raftblk_req *req;
	int slot;
	u32 i;

	rep->lend.any = false;
	for (i = 0; i < r->config.nr; i++)
		rep->owed[i].borrower.reads = 0;
	list_for_each_entry(req, &rep->ini.read.waiting, link) {
		if (req->state != RAFTBLK_REQ_LENT)
			continue;
		slot = raftblk_config_find(&r->config, req->borrower);
		if (slot < 0 || req->term != r->term || !raft_leads(r)) {
			raftblk_read_restart(&rep->ini, req);
		} else if (raftblk_due(rep, req->sent_at + r->params.heartbeat_ns)) {
			share_ends(rep, &rep->owed[slot].borrower);
			raftblk_read_restart(&rep->ini, req);
		} else {
			rep->owed[slot].borrower.reads++;
			rep->lend.any = true;
		}
	}
}

/* ---- messages ---- */

bool raftblk_lend_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_req *req;

	rep->lend.unsent = false;
	list_for_each_entry(req, &rep->ini.read.waiting, link) {
		if (req->state != RAFTBLK_REQ_LENT || req->round)
			continue;
		rep->lend.unsent = true;
		if (!raftblk_user_is_ready(rep, ready, req->borrower, RAFTBLK_CONN_CONTROL))
			continue;
		req->round = ++rep->ini.ctx;
		raftblk_replica_msg_to(rep, m, RAFTBLK_MSG_GET, req->borrower);
		m->ctx = req->round;
		m->get.sector = req->sector;
		m->get.nsect = req->nsect;
		m->get.commit = rep->raft.commit;
		return true;
	}
	return false;
}

/* As after a read from the own disk, this member still has to lead, and to have its rights. */
static bool answer_counts(const struct raftblk_replica *rep, const struct raftblk_req *req)
{
	return req->term == rep->raft.term && raft_lease_valid(&rep->raft, rep->now) &&
	       (req->peer ||
		(!raftblk_ban_is_committed(rep, rep->raft.id) && !rep->ini.move.wanted));
}

/* The memory of the message is not kept for another machine, whose link may be slow. */
static void deliver(struct raftblk_replica *rep, struct raftblk_req *req, struct raftblk_msg *m)
{
	u32 at;

	if (!req->peer) {
		raftblk_read_got(&rep->ini, req, m);
		return;
	}
	for (at = 0; at < m->bytes; at += RAFTBLK_MAP_BYTES)
		memcpy(rep->ops.map(req->payload, at), rep->ops.map(m->payload, at),
		       min_t(u32, m->bytes - at, RAFTBLK_MAP_BYTES));
	raftblk_req_end(&rep->ini, req, 0);
}

/* With EAGAIN, the follower is well, but does not vouch for these blocks yet. */
static void take_answer(struct raftblk_replica *rep, struct raftblk_borrower *b,
			struct raftblk_req *req, struct raftblk_msg *m)
{
	bool has_data = !m->status && m->get.sector == req->sector && m->bytes == req->nsect * 512;

	if (has_data)
		share_follows(rep, b, rep->now - req->sent_at);
	else if (m->status == EAGAIN)
		share_follows(rep, b, rep->now - req->sent_at + answer_limit_ns(rep, b));
	else
		share_ends(rep, b);
	if (has_data && answer_counts(rep, req))
		deliver(rep, req, m);
	else
		raftblk_read_restart(&rep->ini, req);
}

bool raftblk_lend_got(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_req *req;

	if (!m->ctx || slot >= rep->raft.config.nr)
		return false;
	list_for_each_entry(req, &rep->ini.read.waiting, link) {
		if (req->state != RAFTBLK_REQ_LENT || req->round != m->ctx ||
		    req->borrower != m->from)
			continue;
		take_answer(rep, &rep->owed[slot].borrower, req, m);
		return true;
	}
	return false;
}

/* ---- who may be trusted with a read ---- */

void raftblk_lend_verified(struct raftblk_replica *rep, bool differ)
{
	rep->lend.differ = differ;
	rep->lend.verified_term = rep->raft.term;
}

/* All members remember what verify has found, because the next leader has to know it. */
void raftblk_lend_warn(const struct raftblk_replica *rep, struct raftblk_msg *m)
{
	m->heartbeat.differ = rep->lend.differ;
	m->heartbeat.equal = !rep->lend.differ && rep->lend.verified_term == rep->raft.term;
}

void raftblk_lend_warned(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	if (m->from == rep->raft.leader && m->term == rep->raft.term &&
	    (m->heartbeat.differ || m->heartbeat.equal))
		rep->lend.differ = m->heartbeat.differ;
}

void raftblk_lend_tell(const struct raftblk_replica *rep, struct raftblk_msg *m)
{
	m->ack.serves = rep->params.lend_sectors && raftblk_follower_serves(rep) &&
			!rep->lost.list.nr && !rep->lend.differ && !raftblk_disk_is_slow(rep);
}

void raftblk_lend_told(struct raftblk_replica *rep, u32 slot, const struct raftblk_msg *m)
{
	struct raftblk_borrower *b = &rep->owed[slot].borrower;
	u32 i;

	b->serves = m->ack.serves;
	b->trip_ns = rep->now - min(rep->now, m->ack.sent_at);
	rep->lend.offered = false;
	for (i = 0; rep->params.lend_sectors && i < rep->raft.config.nr; i++) {
		b = &rep->owed[i].borrower;
		rep->lend.offered |= b->serves && (b->share || is_near(rep, b));
	}
}
