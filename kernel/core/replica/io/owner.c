// SPDX-License-Identifier: GPL-2.0
/*
 * This machine's right to write (rule 17).  The leader's side is in grant.c.
 *
 * An open for writing asks for an entry that gives this node a row in the table of writers.  The
 * index of the entry is the token.  If the volume is not shared, a node that could lead first asks
 * for leadership, and then proposes the entry itself.  Any other node sends a wish (forward.c).
 */
#include "io.h"

#define BLIND_TIMES	3	/* in election times */

/* Could this node ever lead?  It must have a vote and the data. */
static bool may_lead(const struct raftblk_replica *rep)
{
	int slot = raftblk_config_find(&rep->raft.config, rep->raft.id);

	return slot >= 0 && (rep->raft.config.member[slot].flags & RAFTBLK_MEMBER_NEW) &&
	       !raftblk_replica_is_witness(rep) && !rep->fault;
}

/* Could it lead now, if it has a vote? */
static bool may_lead_soon(const struct raftblk_replica *rep)
{
	return !rep->raft.incomplete && !raft_is_aside(&rep->raft, rep->now);
}

/* Is it committed that this member has no vote? */
static bool vote_is_gone(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	return r->config.index <= r->commit && !raftblk_config_votes(&r->config, r->id);
}

static void open_end(struct raftblk_replica *rep, struct raftblk_open *open, int status, u32 owner)
{
	open->status = status;
	open->owner = owner;
	open->granted = rep->owner.token;
	open->shared = rep->stream.shared;
	rep->owner.openers += !status;
	rep->owner.wary |= !status && open->wary;
	list_move_tail(&open->link, &rep->owner.opened);
	if (list_empty(&rep->owner.opens))
		rep->owner.nonce = 0;
}

void raftblk_replica_opens_end(struct raftblk_replica *rep, int status, u32 owner)
{
	while (!list_empty(&rep->owner.opens))
		open_end(rep, list_first_entry(&rep->owner.opens, struct raftblk_open, link),
			 status, owner);
}

bool raftblk_opened_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (list_empty(&rep->owner.opened))
		return false;
	a->type = RAFTBLK_ACT_OPENED;
	a->open = list_first_entry(&rep->owner.opened, struct raftblk_open, link);
	list_del_init(&a->open->link);
	return true;
}

/* ---- events ---- */

void raftblk_owner_init(struct raftblk_replica *rep)
{
	INIT_LIST_HEAD(&rep->owner.opens);
	INIT_LIST_HEAD(&rep->owner.opened);
	INIT_LIST_HEAD(&rep->owner.confirms);
}

void raftblk_owner_load(struct raftblk_replica *rep)
{
	rep->owner.committed = rep->ckpt.applied.owner;
}

void raftblk_replica_open(struct raftblk_replica *rep, u64 now, struct raftblk_open *open)
{
	bool known = rep->raft.leader && !rep->raft.incomplete;

	raftblk_replica_wake(rep, now);
	open->status = 0;
	open->owner = 0;
	/* Without a leader or a complete log, this member does not know who the owner is. */
	open->token = known ? rep->track.writers.owner.token : ~0ULL;
	/* Ignore answers to earlier PULL_REQs, because they may be out of date. */
	open->ctx = rep->ctx + 1;
	list_add_tail(&open->link, &rep->owner.opens);
	if (open->wary && raftblk_replica_is_client(rep))
		open_end(rep, open, -EPERM, 0);
	else if ((rep->fault && (open->wary || !rep->diskless)) || rep->owner.fenced)
		open_end(rep, open, -EIO, rep->owner.committed.node);
	else if (rep->stopping)
		open_end(rep, open, -ESHUTDOWN, 0);
	else if (rep->owner.token)
		open_end(rep, open, 0, rep->raft.id);
}

void raftblk_replica_close(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	if (!rep->owner.openers || --rep->owner.openers)
		return;
	rep->owner.token = 0;
	rep->owner.fenced = false;
	rep->owner.wary = false;
	rep->owner.release_at = now;
	/*
	 * End the writes, because nobody waits for them any more.  If they were proposed after the
	 * next open, they might overwrite newer data of others.
	 */
	raftblk_writes_end(rep, -EIO);
}

/*
 * This node has lost its right, for example because a newer OWNER entry is committed.  All I/O
 * fails from now on, until the device is closed.
 */
void raftblk_replica_fence(struct raftblk_replica *rep, u32 owner)
{
	rep->owner.token = 0;
	rep->owner.fenced = true;
	raftblk_replica_requests_end(rep, -EIO);
	raftblk_replica_event(rep, RAFTBLK_EVENT_FENCED, owner, rep->owner.committed.token);
}

void raftblk_replica_lose(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	if (rep->owner.token)
		raftblk_replica_fence(rep, 0);
}

void raftblk_replica_yield(struct raftblk_replica *rep, u64 now, bool on)
{
	raftblk_replica_wake(rep, now);
	rep->owner.yields = on;
}

void raftblk_replica_seek(struct raftblk_replica *rep, u64 now, bool on)
{
	raftblk_replica_wake(rep, now);
	rep->owner.seeks = on;
}

void raftblk_replica_sees(struct raftblk_replica *rep, u64 now, bool all)
{
	raftblk_replica_wake(rep, now);
	rep->owner.sees_at = all ? rep->owner.sees_at ?: now : 0;
}

static void owner_is(struct raftblk_replica *rep, struct raftblk_owner owner)
{
	if (rep->owner.committed.token == owner.token && rep->owner.committed.node == owner.node)
		return;
	rep->owner.committed = owner;
	raftblk_replica_event(rep, RAFTBLK_EVENT_OWNER, owner.node, owner.token);
}

void raftblk_owner_follow(struct raftblk_replica *rep)
{
	owner_is(rep, rep->writers.owner);
}

/* A client has no log, so it does not learn the owner's token. */
void raftblk_owner_heard(struct raftblk_replica *rep, u32 owner)
{
	owner_is(rep, (struct raftblk_owner){ .node = owner });
}

void raftblk_owner_ask_now(struct raftblk_replica *rep)
{
	rep->owner.pull_at = 0;
	rep->owner.release_at = 0;
}

/*
 * A heartbeat says that the OWNER entry with index @token is committed.  Normally a member learns
 * that from its log.  But a member whose disk hangs accepts no entry, because the leader's term has
 * to be on disk first.  Fencing needs no disk.  It is right to do it at once, because an older
 * token never becomes valid again.
 */
void raftblk_replica_owner_told(struct raftblk_replica *rep, u32 owner, u64 token)
{
	if (rep->owner.token && token > rep->owner.token)
		raftblk_replica_fence(rep, owner);
}

/* ---- what this node wants ---- */

static const struct raftblk_open *first_open(const struct raftblk_replica *rep)
{
	return list_first_entry(&rep->owner.opens, struct raftblk_open, link);
}

static bool open_is_wary(const struct raftblk_replica *rep)
{
	return first_open(rep)->wary;
}

bool raftblk_owner_shares(const struct raftblk_replica *rep)
{
	return !list_empty(&rep->owner.opens) && first_open(rep)->epoch && first_open(rep)->shared;
}

/* Does the open that waits go by way of leadership? */
static bool open_pulls(const struct raftblk_replica *rep)
{
	return !rep->writers.stored || open_is_wary(rep) ||
	       (!rep->stream.shared && may_lead(rep) && may_lead_soon(rep));
}

enum raftblk_wish_kind raftblk_owner_wish(const struct raftblk_replica *rep)
{
	if (rep->owner.token)
		return rep->stream.unsure ? RAFTBLK_WISH_RENEW : RAFTBLK_WISH_WRITE;
	if (!list_empty(&rep->owner.opens))
		return rep->owner.nonce && !open_pulls(rep) ? RAFTBLK_WISH_OPEN : RAFTBLK_WISH_NONE;
	/* The last opener has closed it, this member was restarted, or the open has timed out. */
	return raftblk_writer_writes(&rep->stream.row) ? RAFTBLK_WISH_CLOSE : RAFTBLK_WISH_NONE;
}

/*
 * An owner whose disk hangs may have reads that never end, and so can never close the device.  One
 * that has given up leadership may be unable to write.  A service stops where its member cannot
 * lead.  Another one may not reach all shards.  All of these let others open.
 */
bool raftblk_owner_insists(const struct raftblk_replica *rep)
{
	if (!rep->owner.token && !rep->owner.nonce)
		return false;
	if (rep->stream.shared)
		return true;
	if (rep->owner.yields || (rep->owner.wary && !may_lead(rep)))
		return false;
	return rep->fault || !raft_is_aside(&rep->raft, rep->now);
}

/* This member leads, so it needs no message for its wish. */
static int wish_here(struct raftblk_replica *rep, enum raftblk_wish_kind kind)
{
	const struct raftblk_msg_wish wish = {
		.kind = kind,
		.version = rep->stream.row.version,
		.nonce = rep->owner.nonce,
		.blind = rep->owner.blind,
	};

	return raftblk_wish_grant(rep, rep->raft.id, &wish);
}

/* ---- opening ---- */

/* Return a number that no other open of this node has had, also not in another life. */
static u64 nonce_new(struct raftblk_replica *rep)
{
	return rep->raft.recall.life ^ ++rep->ctx * 0x9e3779b97f4a7c15ULL ?: 1;
}

/*
 * The entry for this open is committed.  A node that has to lead gets the token only if it does,
 * and if its log has no newer OWNER entry.  Otherwise the opens go on waiting, for another entry.
 */
static void open_committed(struct raftblk_replica *rep)
{
	u64 token = rep->stream.row.token;

	rep->owner.nonce = 0;
	if ((!rep->writers.stored || open_is_wary(rep)) &&
	    (rep->track.writers.owner.token != token || !raft_leads(&rep->raft)))
		return;
	rep->owner.token = token;
	raftblk_stream_begin(rep);
	raftblk_replica_opens_end(rep, 0, rep->raft.id);
}

/* End the opens that have waited for too long, and those that can never succeed. */
static void opens_expire(struct raftblk_replica *rep)
{
	struct raftblk_open *open, *n;
	bool must_lead;

	list_for_each_entry_safe(open, n, &rep->owner.opens, link) {
		must_lead = open->wary || !rep->writers.stored;
		if (raftblk_deadline_passed(rep, open->deadline))
			open_end(rep, open, -ETIMEDOUT, rep->owner.committed.node);
		else if (open->wary && rep->fault)
			open_end(rep, open, -EIO, rep->owner.committed.node);
		else if (rep->raft.removed || raftblk_replica_is_witness(rep) ||
			 (must_lead && (!may_lead(rep) || rep->stream.shared)))
			open_end(rep, open, -EPERM, rep->owner.committed.node);
	}
}

/*
 * @owner has fallen silent, but programs there may still run for a moment.  `raftblk serve` gives
 * them time before it opens the device.  It could not do so if @owner became the owner only while
 * the open waited.  So end such an open.  Others need no such care, because of the token.
 */
static void opens_end_earlier(struct raftblk_replica *rep, u32 owner)
{
	int slot = raftblk_config_find(&rep->raft.config, owner);
	struct raftblk_open *open, *n;

	if (slot < 0 || rep->raft.peer[slot].lease_at)
		return;
	list_for_each_entry_safe(open, n, &rep->owner.opens, link)
		if (open->wary && open->token < rep->track.writers.owner.token)
			open_end(rep, open, -EBUSY, owner);
}

static void opens_step_lead(struct raftblk_replica *rep)
{
	u32 owner = rep->track.writers.owner.node;
	int err = raftblk_may_open(rep, rep->raft.id, rep->owner.blind);

	if (err && err != -EAGAIN)
		raftblk_replica_opens_end(rep, err, owner);
	if (err)
		return;
	if (owner != rep->raft.id)
		opens_end_earlier(rep, owner);
	if (!list_empty(&rep->owner.opens))
		wish_here(rep, RAFTBLK_WISH_OPEN);
}

/* If a shard has only just come back, its owner gets some time to go on. */
static bool is_blind(struct raftblk_replica *rep)
{
	return raftblk_replica_is_root(rep) &&
	       (!rep->owner.sees_at ||
		!raftblk_due(rep, rep->owner.sees_at + BLIND_TIMES * rep->raft.params.election_ns));
}

void raftblk_opens_step(struct raftblk_replica *rep)
{
	const struct raftblk_writer *row = &rep->stream.row;

	if (rep->owner.nonce && rep->owner.nonce == row->nonce && raftblk_writer_writes(row))
		open_committed(rep);
	opens_expire(rep);
	if (list_empty(&rep->owner.opens))
		return;
	rep->owner.blind = is_blind(rep);
	rep->owner.nonce = rep->owner.nonce ?: first_open(rep)->epoch ?: nonce_new(rep);
	if (rep->fault || !may_lead_soon(rep))
		return;
	if (raft_leads(&rep->raft))
		opens_step_lead(rep);
	else if (rep->raft.role != RAFT_LEADER && open_pulls(rep))
		rep->owner.owe_pull = raftblk_due(rep, rep->owner.pull_at);
}

/* ---- renewing and releasing ---- */

/* The entry that renews the row is committed only if the row still has the right. */
void raftblk_replica_confirm(struct raftblk_replica *rep, u64 now, struct raftblk_open *open)
{
	raftblk_replica_wake(rep, now);
	list_add_tail(&open->link, &rep->owner.confirms);
	if (rep->stopping)
		raftblk_confirm_end(rep, -ESHUTDOWN);
	else if (rep->owner.token)
		raftblk_stream_renew(rep);
}

void raftblk_confirm_end(struct raftblk_replica *rep, int status)
{
	struct raftblk_open *open, *n;

	list_for_each_entry_safe(open, n, &rep->owner.confirms, link) {
		open->status = status;
		list_move_tail(&open->link, &rep->owner.opened);
	}
}

void raftblk_confirm_step(struct raftblk_replica *rep)
{
	const struct raftblk_open *open;

	if (list_empty(&rep->owner.confirms))
		return;
	open = list_first_entry(&rep->owner.confirms, struct raftblk_open, link);
	if (rep->owner.token != open->epoch)
		raftblk_confirm_end(rep, -EBUSY);
	else if (!rep->stream.unsure)
		raftblk_confirm_end(rep, 0);
	else if (raftblk_deadline_passed(rep, open->deadline))
		raftblk_confirm_end(rep, -ETIMEDOUT);
}

static void wish_step(struct raftblk_replica *rep)
{
	enum raftblk_wish_kind wish = raftblk_owner_wish(rep);

	if (wish != RAFTBLK_WISH_RENEW && wish != RAFTBLK_WISH_CLOSE)
		return;
	if (raft_leads(&rep->raft))
		wish_here(rep, wish);
	if (rep->writers.stored)
		return;
	if (wish == RAFTBLK_WISH_RENEW)
		raftblk_stream_recount(rep);
	else if (rep->raft.role != RAFT_LEADER)
		rep->owner.owe_release = raftblk_due(rep, rep->owner.release_at);
}

bool raftblk_replica_leave(struct raftblk_replica *rep, u64 now)
{
	const struct raftblk_writer *end = raftblk_writers_find(&rep->track.writers, rep->raft.id);

	raftblk_replica_stir(rep, now);
	/* If this node has the device open, it would get leadership back at once. */
	if (rep->stopping || rep->owner.openers)
		return false;
	if (raftblk_replica_forwards(rep))
		return raftblk_owner_wish(rep) == RAFTBLK_WISH_CLOSE && raftblk_forward_hears(rep);
	if (!raft_leads(&rep->raft) || rep->fault)
		return false;
	/* Wait until the right is given back, because nothing can be proposed during a transfer. */
	if (raftblk_writer_writes(end) && list_empty(&rep->owner.opens))
		return true;
	raft_step_aside(&rep->raft, now);
	return rep->raft.lead.transfer_to;
}

/* ---- consensus ---- */

/* Will this new leader know soon whether the owner is gone?  Its no-op may never be committed. */
static bool owner_is_awaited(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	u32 owner = rep->track.writers.owner.node;

	if (raft_leads(r))
		return raftblk_replica_owner_holds(rep, owner) < 0;
	return owner && !raftblk_due(rep, r->lead.since + 2 * r->params.heartbeat_ns);
}

/* No member of a shard opens it.  So that one stands early all the same, the first other does. */
static bool is_heir(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		if (r->config.member[i].id != r->election.heard_leader &&
		    raftblk_member_votes(&r->config.member[i]))
			return r->config.member[i].id == r->id && !rep->roster.stale;
	return false;
}

/* Leader: which members are to replace one that may have the device open? */
static u32 replacers_waiting(struct raftblk_replica *rep)
{
	const struct raftblk_config *c = &rep->raft.config;
	u32 i, mask = 0;

	for (i = 0; i < c->nr; i++)
		if (c->member[i].replaces &&
		    raftblk_replica_owner_holds(rep, c->member[i].replaces))
			mask |= 1U << i;
	return mask;
}

static void tell_consensus(struct raftblk_replica *rep)
{
	/* On a shared volume, no writer needs leadership more than the others. */
	struct raft_device device = {
		.holding = rep->owner.token && !rep->stream.shared &&
			   (rep->raft.role == RAFT_LEADER ? !raft_is_aside(&rep->raft, rep->now) :
							    raftblk_owner_insists(rep)),
		.owner = rep->owner.committed,
	};

	if (rep->raft.role == RAFT_LEADER)
		device.waiting = replacers_waiting(rep);
	if (rep->raft.lead.transfer_to && !raftblk_owner_blocks(rep))
		device.gone = rep->track.writers.owner.token;
	if (rep->raft.role == RAFT_LEADER && raftblk_replica_is_witness(rep))
		device.unsure = owner_is_awaited(rep);
	raft_set_device(&rep->raft, &device, rep->super.shard ? is_heir(rep) :
			!list_empty(&rep->owner.opens) && may_lead_soon(rep) && open_pulls(rep));
}

void raftblk_replica_owner_step(struct raftblk_replica *rep)
{
	rep->owner.owe_pull = false;
	rep->owner.owe_release = false;
	/*
	 * This member may have lost its vote while it was away.  Without the feature, it can then
	 * never write again, and requests here would wait forever.
	 */
	if (rep->owner.token && !rep->writers.stored && vote_is_gone(rep))
		raftblk_replica_fence(rep, 0);
	if (!list_empty(&rep->owner.opens))
		raftblk_opens_step(rep);
	raftblk_confirm_step(rep);
	wish_step(rep);
	raftblk_grant_step(rep);
	tell_consensus(rep);
}

/* ---- messages ---- */

void raftblk_receive_pull_resp(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_open *open, *n;

	if (m->ctx > rep->ctx || (m->status != EBUSY && m->status != EPERM))
		return;
	list_for_each_entry_safe(open, n, &rep->owner.opens, link)
		if (m->ctx >= open->ctx)
			open_end(rep, open, m->status == EBUSY ? -EBUSY : -EPERM,
				 m->pull_resp.owner);
}

bool raftblk_replica_owner_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	bool leads = rep->raft.peer[slot].id == rep->raft.leader;

	if (leads && rep->owner.owe_pull) {
		rep->owner.owe_pull = false;
		rep->owner.pull_at = raftblk_remind(rep, rep->now + RAFTBLK_ASK_NS);
		raftblk_replica_msg(rep, m, RAFTBLK_MSG_PULL_REQ, slot);
		m->ctx = ++rep->ctx;
		m->pull_req.blind = rep->owner.blind;
		return true;
	}
	if (leads && rep->owner.owe_release) {
		rep->owner.owe_release = false;
		rep->owner.release_at = raftblk_remind(rep, rep->now + RAFTBLK_ASK_NS);
		raftblk_replica_msg(rep, m, RAFTBLK_MSG_RELEASE, slot);
		m->index = rep->stream.row.token;
		return true;
	}
	return false;
}
