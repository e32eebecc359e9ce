// SPDX-License-Identifier: GPL-2.0
/*
 * Ownership: who may write (rule 17).
 *
 * The newest OWNER entry says who the owner is, and its index is the token.  Only a leader proposes
 * entries, so an open for writing takes three steps.  First the node asks the leader for
 * leadership.  Then it proposes an OWNER entry.  When that is committed, the node has the token,
 * and may write.
 */
#include "io.h"

/* May this node open the device for writing?  It must be able to lead, and must have the data. */
static bool may_own(const struct raftblk_replica *rep)
{
	int slot = raftblk_config_find(&rep->raft.config, rep->raft.id);

	return slot >= 0 && (rep->raft.config.member[slot].flags & RAFTBLK_MEMBER_NEW) &&
	       !raftblk_replica_is_witness(rep);
}

/* Is it committed that this member has no vote?  Then it cannot lead, and so cannot write. */
static bool vote_is_gone(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	return r->config.index <= r->commit && !raftblk_config_votes(&r->config, r->id);
}

static void open_end(struct raftblk_replica *rep, struct raftblk_open *open, int status, u32 owner)
{
	open->status = status;
	open->owner = owner;
	rep->owner.openers += !status;
	list_move_tail(&open->link, &rep->owner.opened);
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

static void opens_expire(struct raftblk_replica *rep)
{
	struct raftblk_open *open, *n;

	list_for_each_entry_safe(open, n, &rep->owner.opens, link)
		if (raftblk_deadline_passed(rep, open->deadline))
			open_end(rep, open, -ETIMEDOUT, rep->owner.committed.node);
}

/* ---- events ---- */

void raftblk_owner_init(struct raftblk_replica *rep)
{
	INIT_LIST_HEAD(&rep->owner.opens);
	INIT_LIST_HEAD(&rep->owner.opened);
	rep->owner.committed = rep->ckpt.applied.owner;
}

void raftblk_replica_open(struct raftblk_replica *rep, u64 now, struct raftblk_open *open)
{
	raftblk_replica_wake(rep, now);
	open->status = 0;
	open->owner = 0;
	/* Without a leader or a complete log, this member does not know who the owner is. */
	open->token = rep->raft.leader && !rep->raft.incomplete ? rep->track.owner.token : ~0ULL;
	/* Ignore answers to earlier PULL_REQs, because they may be out of date. */
	open->ctx = rep->ctx + 1;
	list_add_tail(&open->link, &rep->owner.opens);
	if (rep->fault || rep->owner.fenced)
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
	rep->owner.release_at = now;
	/*
	 * End the writes that are not in the log, because nobody waits for them any more.  If they
	 * were proposed after the next open, they might overwrite newer data of others.
	 */
	raftblk_waiting_writes_end(rep, -EIO);
}

/*
 * This node has lost ownership, for example because a newer OWNER entry is committed, or because
 * this member has no vote any more.  All I/O fails from now on, until the device is closed.
 */
void raftblk_replica_fence(struct raftblk_replica *rep, u32 owner)
{
	rep->owner.token = 0;
	rep->owner.fenced = true;
	raftblk_replica_requests_end(rep, -EIO);
	raftblk_replica_event(rep, RAFTBLK_EVENT_FENCED, owner, rep->owner.committed.token);
}

/* @owner is the owner according to the newest committed OWNER entry. */
void raftblk_owner_committed(struct raftblk_replica *rep, struct raftblk_owner owner)
{
	if (rep->owner.committed.token == owner.token)
		return;
	rep->owner.committed = owner;
	raftblk_replica_event(rep, RAFTBLK_EVENT_OWNER, owner.node, owner.token);
	/*
	 * Another node may have written since that entry (rule 17).  Then a program that has the
	 * device open here works with old data, and its writes would destroy newer data.
	 */
	if (rep->owner.token && owner.token > rep->owner.token)
		raftblk_replica_fence(rep, owner.node);
}

void raftblk_owner_restart(struct raftblk_replica *rep)
{
	rep->owner.proposed = 0;
	raftblk_owner_committed(rep, rep->applied.owner);
}

/*
 * If this member's OWNER entry was cut, forget it, so that a new one can be proposed.  A later
 * leader may still send the old entry again, see raftblk_replica_writes_returned().  Two such
 * entries do no harm, because each has its own token.
 */
void raftblk_owner_cut(struct raftblk_replica *rep, u64 from)
{
	if (rep->owner.proposed >= from)
		rep->owner.proposed = 0;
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

/* ---- what the leader knows about the owner ---- */

/*
 * Return until when to wait for the owner, @node, to tell this new leader whether it has the device
 * open.
 *
 * Wait less if the owner was the last leader, and was replaced because it fell silent: it has been
 * silent for a while already.  Return 0 if the last leader knew that the owner was gone, and said
 * so when it handed leadership over.
 */
static u64 owner_grace(const struct raftblk_replica *rep, u32 node)
{
	u64 heartbeat = rep->raft.params.heartbeat_ns;

	if (rep->track.owner.token == rep->raft.election.owner_gone)
		return 0;
	return rep->told.lead_since +
	       (raft_replaced(&rep->raft, node) ? heartbeat / 2 : 2 * heartbeat);
}

int raftblk_replica_owner_holds(struct raftblk_replica *rep, u32 node)
{
	const struct raft *r = &rep->raft;
	int slot = raftblk_config_find(&r->config, node);

	if (rep->track.owner.node != node)
		return 0;
	if (node == r->id)
		return rep->owner.token || rep->owner.proposed;
	/* A member without a vote cannot write, whatever it has open. */
	if (slot < 0 || !raftblk_member_votes(&r->config.member[slot]))
		return 0;
	/* Wait a little until @node has answered whether it has the device open. */
	if (!r->peer[slot].lease_at)
		return raftblk_due(rep, owner_grace(rep, node)) ? 0 : -EAGAIN;
	return r->peer[slot].holding &&
	       rep->now < r->peer[slot].heard_at + r->params.election_ns;
}

/*
 * Has the time passed that the owner has asked for, to stop its service?  See "The owner's time" in
 * Documentation/internals/service.md.
 */
static bool notice_has_run_out(struct raftblk_replica *rep)
{
	u64 token = rep->track.owner.token;
	struct raftblk_notice n;

	/* The last leader has waited. */
	if (token == rep->raft.election.owner_gone)
		return true;
	/* The newest notice may not be applied yet. */
	if (rep->feature.logged_at > max(rep->applied.index, token)) {
		raftblk_apply_hurry(rep);
		return false;
	}
	raftblk_sections_notice(&rep->applied.sections, token, &n);
	return !n.wait_ms ||
	       (rep->told.leads &&
		raftblk_due(rep, rep->told.lead_since + n.wait_ms * RAFTBLK_NSEC_PER_MSEC));
}

/* Does the owner keep the volume from other nodes?  Return 1, 0, or -EAGAIN for a while. */
static int owner_blocks(struct raftblk_replica *rep)
{
	u32 owner = rep->track.owner.node;
	int holds = raftblk_replica_owner_holds(rep, owner);

	if (holds || !owner || owner == rep->raft.id)
		return holds;
	return notice_has_run_out(rep) ? 0 : -EAGAIN;
}

/* ---- opening ---- */

/* Propose @node as the owner, or 0 if nobody has the device open. */
static void owner_propose(struct raftblk_replica *rep, u32 node, u64 *index)
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_OWNER, .sector = node };

	raftblk_replica_propose(rep, &e, index);
}

/*
 * This node's OWNER entry is committed.  If this member leads, and its log has no newer OWNER
 * entry, this node may write.  If another member leads, a newer OWNER entry may not have arrived
 * here yet.  Then the opens go on waiting, and ask for leadership again.
 */
static void own_committed(struct raftblk_replica *rep)
{
	u64 index = rep->owner.proposed;

	rep->owner.proposed = 0;
	if (rep->track.owner.token != index || !raft_leads(&rep->raft) ||
	    list_empty(&rep->owner.opens))
		return;
	rep->owner.token = index;
	raftblk_replica_opens_end(rep, 0, rep->raft.id);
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
		if (open->wary && open->token < rep->track.owner.token)
			open_end(rep, open, -EBUSY, owner);
}

static void opens_step_lead(struct raftblk_replica *rep)
{
	u32 owner = rep->track.owner.node;
	int holds;

	if (rep->owner.proposed)
		return;
	holds = owner == rep->raft.id ? 0 : owner_blocks(rep);
	if (holds > 0)
		raftblk_replica_opens_end(rep, -EBUSY, owner);
	if (holds)
		return;
	if (owner != rep->raft.id)
		opens_end_earlier(rep, owner);
	if (!list_empty(&rep->owner.opens))
		owner_propose(rep, rep->raft.id, &rep->owner.proposed);
}

/* Could this member lead now?  Only then does it ask for leadership. */
static bool may_lead_soon(const struct raftblk_replica *rep)
{
	return !rep->raft.incomplete && !raft_is_aside(&rep->raft, rep->now);
}

static void opens_step(struct raftblk_replica *rep)
{
	if (rep->owner.proposed && rep->raft.commit >= rep->owner.proposed)
		own_committed(rep);
	opens_expire(rep);
	if (list_empty(&rep->owner.opens))
		return;
	if (!may_own(rep) || rep->raft.removed)
		raftblk_replica_opens_end(rep, -EPERM, rep->owner.committed.node);
	else if (!may_lead_soon(rep))
		return;
	else if (raft_leads(&rep->raft))
		opens_step_lead(rep);
	else if (rep->raft.role != RAFT_LEADER)
		rep->owner.owe_pull = raftblk_due(rep, rep->owner.pull_at);
}

/* ---- releasing ownership ---- */

/*
 * Does this node own the device according to the log, although nobody here has it open?  This
 * happens when the last opener has closed it, this member was restarted, or the open timed out.
 */
static bool release_is_due(const struct raftblk_replica *rep)
{
	return rep->track.owner.node == rep->raft.id && !rep->owner.openers &&
	       !rep->owner.proposed && list_empty(&rep->owner.opens);
}

static void release_step(struct raftblk_replica *rep)
{
	u64 index;

	if (!release_is_due(rep))
		return;
	if (raft_leads(&rep->raft))
		owner_propose(rep, 0, &index);
	else if (rep->raft.role != RAFT_LEADER)
		rep->owner.owe_release = raftblk_due(rep, rep->owner.release_at);
}

/* ---- handing leadership to the owner ---- */

/* Hand leadership to the owner, because it can only write while it leads. */
static void hand_over_step(struct raftblk_replica *rep)
{
	struct raft *r = &rep->raft;
	u32 owner = rep->track.owner.node;
	int slot;

	if (!owner || owner == r->id || !raft_leads(r) || !raft_transfer_due(r, rep->now) ||
	    raftblk_replica_owner_holds(rep, owner) <= 0)
		return;
	raft_lead_wanted(r, rep->now);
	slot = raftblk_config_find(&r->config, owner);
	if (slot >= 0 && r->peer[slot].counted + RAFT_HAND_OVER_LAG >= rep->log.last)
		raft_transfer(r, rep->now, owner);
}

/*
 * Member @from asks for leadership, because it wants to own the device.  Transfer leadership if
 * that is allowed, and return the status for the answer.
 */
static int pull_status(struct raftblk_replica *rep, u32 from)
{
	u32 owner = rep->track.owner.node;
	int err = owner == from ? 0 : owner_blocks(rep);

	if (err)
		return err < 0 ? err : -EBUSY;
	/* An open on this node comes first. */
	if (rep->owner.proposed || !list_empty(&rep->owner.opens))
		return -EAGAIN;
	if (rep->raft.lead.transfer_to == from)
		return 0;
	err = raft_transfer(&rep->raft, rep->now, from);
	if (err == -ENOENT || err == -EOPNOTSUPP)
		return -EPERM;	/* a learner, or a witness */
	return err ? -EAGAIN : 0;
}

/* A new leader cannot decide at once.  It does so as soon as it can, unasked. */
static void pull_step(struct raftblk_replica *rep)
{
	int slot = raftblk_config_find(&rep->raft.config, rep->owner.asked.from);
	int status = -EAGAIN;

	if (slot < 0 || rep->raft.role != RAFT_LEADER || rep->now >= rep->owner.asked.until) {
		rep->owner.asked.from = 0;
		return;
	}
	if (raft_leads(&rep->raft))
		status = pull_status(rep, rep->owner.asked.from);
	if (status == -EAGAIN)
		return;
	rep->owner.asked.from = 0;
	rep->owed[slot].pull.status = -status;
	rep->owed[slot].pull.owner = rep->track.owner.node;
	rep->owed[slot].pull.ctx = rep->owner.asked.ctx;
}

bool raftblk_replica_leave(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	/* If this node has the device open, it would get leadership back at once. */
	if (!raft_leads(&rep->raft) || raftblk_replica_halted(rep) || rep->owner.openers)
		return false;
	/* Wait until ownership is released, because nothing can be proposed during a transfer. */
	if (release_is_due(rep))
		return true;
	raft_step_aside(&rep->raft, now);
	return rep->raft.lead.transfer_to;
}

/* Will this new leader know soon whether the owner is gone?  Its no-op may never be committed. */
static bool owner_is_awaited(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	u32 owner = rep->track.owner.node;

	if (raft_leads(r))
		return raftblk_replica_owner_holds(rep, owner) < 0;
	return owner && !raftblk_due(rep, r->lead.since + 2 * r->params.heartbeat_ns);
}

static void tell_consensus(struct raftblk_replica *rep)
{
	struct raft_device device = {
		/* While this member may not lead, it cannot write.  So let others open. */
		.holding = rep->owner.token && !raft_is_aside(&rep->raft, rep->now),
		.owner = rep->owner.committed,
	};

	if (rep->raft.lead.transfer_to && !owner_blocks(rep))
		device.gone = rep->track.owner.token;
	if (rep->raft.role == RAFT_LEADER && raftblk_replica_is_witness(rep))
		device.unsure = owner_is_awaited(rep);
	raft_set_device(&rep->raft, &device, !list_empty(&rep->owner.opens) && may_lead_soon(rep));
}

void raftblk_replica_owner_step(struct raftblk_replica *rep)
{
	rep->owner.owe_pull = false;
	rep->owner.owe_release = false;
	/*
	 * This member may have lost its vote while it was away.  Then it can never lead again, and
	 * requests here would wait forever.
	 */
	if (rep->owner.token && vote_is_gone(rep))
		raftblk_replica_fence(rep, 0);
	opens_step(rep);
	release_step(rep);
	hand_over_step(rep);
	if (rep->owner.asked.from)
		pull_step(rep);
	tell_consensus(rep);
}

/* ---- messages ---- */

void raftblk_receive_pull_req(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	rep->owner.asked.from = m->from;
	rep->owner.asked.ctx = m->ctx;
	rep->owner.asked.until = rep->now + RAFTBLK_ASK_NS;	/* then the sender asks again */
	pull_step(rep);
}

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

void raftblk_receive_release(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	u64 index;

	/* Compare the token, so that a late message does not release a newer ownership. */
	if (raft_leads(&rep->raft) && rep->track.owner.node == m->from &&
	    rep->track.owner.token == m->index)
		owner_propose(rep, 0, &index);
}

bool raftblk_replica_owner_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	bool leads = rep->raft.peer[slot].id == rep->raft.leader;

	if (leads && rep->owner.owe_pull) {
		rep->owner.owe_pull = false;
		rep->owner.pull_at = raftblk_remind(rep, rep->now + RAFTBLK_ASK_NS);
		raftblk_replica_msg(rep, m, RAFTBLK_MSG_PULL_REQ, slot);
		m->ctx = ++rep->ctx;
		return true;
	}
	if (leads && rep->owner.owe_release) {
		rep->owner.owe_release = false;
		rep->owner.release_at = raftblk_remind(rep, rep->now + RAFTBLK_ASK_NS);
		raftblk_replica_msg(rep, m, RAFTBLK_MSG_RELEASE, slot);
		m->index = rep->track.owner.token;
		return true;
	}
	if (!rep->owed[slot].pull.ctx)
		return false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_PULL_RESP, slot);
	m->ctx = rep->owed[slot].pull.ctx;
	m->status = rep->owed[slot].pull.status;
	m->pull_resp.owner = rep->owed[slot].pull.owner;
	rep->owed[slot].pull.ctx = 0;
	return true;
}
