// SPDX-License-Identifier: GPL-2.0
/* The leader decides who gets the right to write.  The other side is in initiator/open.c. */
#include "io.h"

/* ---- what the leader knows about the writers ---- */

/*
 * Return until when to wait for the writer @node to tell this new leader whether it has the device
 * open.
 *
 * Wait less if it was the last leader, and was replaced because it fell silent: it has been silent
 * for a while already.  Return 0 if the last leader knew that the owner was gone, and said so when
 * it handed leadership over.
 */
static u64 owner_grace(const struct raftblk_replica *rep, u32 node)
{
	const struct raftblk_owner *owner = &rep->track.writers.owner;
	u64 heartbeat = rep->raft.params.heartbeat_ns;

	if (owner->node == node && owner->token == rep->raft.election.owner_gone)
		return 0;
	return rep->told.lead_since +
	       (raft_replaced(&rep->raft, node) ? heartbeat / 2 : 2 * heartbeat);
}

static bool heard_lately(const struct raftblk_replica *rep, const struct raft_peer *p)
{
	return rep->now < p->heard_at + rep->raft.params.election_ns;
}

/* Do the answers to heartbeats say that the member in @slot has the device open? */
static bool peer_holds(const struct raftblk_replica *rep, u32 slot)
{
	const struct raft_peer *p = &rep->raft.peer[slot];

	return p->holding && heard_lately(rep, p);
}

/*
 * A client wishes only at the leader that it knows, and takes a while to find a new one.  The
 * client of a shard is silent while it has nothing to do.
 */
static int client_holds(struct raftblk_replica *rep, const struct raftblk_writer *w)
{
	if (rep->super.shard)
		return raftblk_client_is_connected(rep, w->node);
	if (raftblk_user_has_left(rep, w->node))
		return 0;
	if (raftblk_sender_holds(rep, w))
		return 1;
	if (raftblk_heir_is_awaited(rep, w))
		return -EAGAIN;
	return !owner_grace(rep, w->node) ||
	       raftblk_due(rep, rep->told.lead_since + rep->raft.params.election_ns) ? 0 : -EAGAIN;
}

int raftblk_replica_owner_holds(struct raftblk_replica *rep, u32 node)
{
	const struct raftblk_writers *t = &rep->track.writers;
	const struct raftblk_writer *w = raftblk_writers_find(t, node);
	const struct raft *r = &rep->raft;
	int slot;

	if (!raftblk_writer_writes(w))
		return 0;
	if (node == r->id && w->token == rep->ini.move.token)
		return 1;
	if (node == r->id)
		return rep->ini.owner.token ? !rep->ini.owner.yields || t->shared :
		       rep->ini.owner.nonce && rep->ini.owner.nonce == w->nonce;
	if (raftblk_is_client(node))
		return client_holds(rep, w);
	slot = raftblk_config_find(&r->config, node);
	/* On a volume of 0.1, a member without a vote cannot write, whatever it has open. */
	if (slot < 0 ||
	    (!raftblk_log_takes_access(rep) && !raftblk_member_votes(&r->config.member[slot])))
		return 0;
	if (raftblk_sender_holds(rep, w))
		return 1;
	/* Wait a little until @node has answered whether it has the device open. */
	if (!r->peer[slot].lease_at || t->shared)
		return raftblk_due(rep, owner_grace(rep, node)) ? 0 : -EAGAIN;
	return peer_holds(rep, slot);
}

int raftblk_writers_held(struct raftblk_replica *rep, u32 but, u32 *one)
{
	const struct raftblk_writers *t = &rep->track.writers;
	int holds, nr = 0;
	u32 i;

	*one = 0;
	for (i = 0; i < t->nr; i++) {
		if (t->row[i].node == but)
			continue;
		holds = raftblk_replica_owner_holds(rep, t->row[i].node);
		if (holds < 0)
			return holds;
		if (holds)
			*one = t->row[i].node;
		nr += holds;
	}
	return nr;
}

int raftblk_owner_blocks(struct raftblk_replica *rep)
{
	u32 owner = rep->track.writers.owner.node;
	int holds = raftblk_replica_owner_holds(rep, owner);

	if (holds || !owner || (owner == rep->raft.id && !raftblk_ini_has_leases(&rep->ini)))
		return holds;
	return raftblk_notice_has_run_out(rep) ? 0 : -EAGAIN;
}

/* ---- wishes ---- */

static bool owner_answers(struct raftblk_replica *rep, u32 owner)
{
	const struct raft *r = &rep->raft;
	int slot = raftblk_config_find(&r->config, owner);

	return owner == r->id || raftblk_sender_is_heard(rep, owner) ||
	       (slot >= 0 && r->peer[slot].lease_at && heard_lately(rep, &r->peer[slot]));
}

int raftblk_may_open(struct raftblk_replica *rep, u32 node, bool blind)
{
	const struct raftblk_writers *t = &rep->track.writers;
	int err = t->owner.node == node ? 0 : raftblk_owner_blocks(rep);

	if (raftblk_user_is_banned(rep, node))
		return -EPERM;
	/* This leader lets others open, but its own service has to stop first. */
	if (err == -EAGAIN && !blind && rep->ini.owner.yields && raftblk_ini_serves(&rep->ini))
		raftblk_lease_give_up(rep, rep->ini.owner.token);
	/* A machine has one device.  So its other id will soon cease to claim the volume. */
	if (err && raftblk_user_machine(rep, t->owner.node) == raftblk_user_machine(rep, node))
		return -EAGAIN;
	if (err)
		return err < 0 ? err : -EBUSY;
	if (raftblk_must_pass_on(rep, node))
		return -EAGAIN;
	/* This open would fence an owner that lets it, and then fail at a shard. */
	if (blind && t->owner.node && t->owner.node != node && owner_answers(rep, t->owner.node))
		return -EAGAIN;
	return raftblk_writers_have_room(t, node) ? 0 : -EAGAIN;
}

/*
 * The root has decided who may write, so a shard only keeps late claims out.  It becomes shared, or
 * ceases to be, with the newest claim.  Return as raftblk_may_open().
 */
static int may_claim(struct raftblk_replica *rep, u32 node, const struct raftblk_msg_wish *wish)
{
	const struct raftblk_writers *t = &rep->track.writers;
	bool newest = wish->nonce > raftblk_writers_epoch(t);
	struct raftblk_entry e;
	u64 index;

	if (raftblk_writer_is_banned(raftblk_writers_find(t, node)))
		return -EPERM;
	if (!newest && !t->shared)
		return -EBUSY;
	if (newest && wish->shared != t->shared) {
		e = raftblk_access_entry(wish->shared ? RAFTBLK_ACCESS_SHARE :
							RAFTBLK_ACCESS_UNSHARE, 0, 0);
		if (raftblk_replica_propose(rep, &e, &index))
			return -EAGAIN;
	}
	return raftblk_writers_have_room(t, node) ? 0 : -EAGAIN;
}

int raftblk_wish_grant(struct raftblk_replica *rep, u32 node, const struct raftblk_msg_wish *wish)
{
	const struct raftblk_writers *t = &rep->track.writers;
	const struct raftblk_writer *w = raftblk_writers_find(t, node);
	struct raftblk_entry e;
	u64 index;
	int err;

	if (wish->kind == RAFTBLK_WISH_INHERIT)
		return raftblk_inherit_grant(rep, node, wish);
	/* Each entry gives the row a new version, so a repeated or late wish does nothing. */
	if (wish->version != w->version)
		return -EAGAIN;
	if (wish->kind == RAFTBLK_WISH_OPEN) {
		if (raftblk_open_is_inherited(rep, node, wish->nonce))
			return 0;
		err = rep->super.shard ? may_claim(rep, node, wish) :
					 raftblk_may_open(rep, node, wish->blind);
		if (err)
			return err;
		if (raftblk_open_may_be_late(rep, node, wish))
			return -EAGAIN;
		if (wish->wary && raftblk_wary_open_waits(rep, node))
			return -EAGAIN;
		e = t->shared ? raftblk_access_entry(RAFTBLK_ACCESS_OPEN, node, wish->nonce) :
				raftblk_owner_entry(node, wish->nonce);
	} else if (wish->kind == RAFTBLK_WISH_RENEW && raftblk_writer_writes(w) &&
		   raftblk_log_takes_access(rep)) {
		e = raftblk_access_entry(RAFTBLK_ACCESS_RENEW, node, 0);
	} else if (wish->kind == RAFTBLK_WISH_CLOSE && raftblk_writer_writes(w)) {
		e = t->shared ? raftblk_access_entry(RAFTBLK_ACCESS_CLOSE, node, 0) :
				raftblk_owner_entry(0, 0);
	} else {
		return 0;
	}
	return raftblk_replica_propose(rep, &e, &index) ? -EAGAIN : 0;
}

/*
 * Return what has to happen to the row of a machine that has left, or 0.  The row of a member that
 * is the owner stays, because its notice may count.  So does the one with a shard's highest epoch.
 *
 * A group that borrows also keeps a ban until it needs the room.  Its next leader may be on a
 * machine whose root has not heard of the removal.
 */
static u32 fate_of(const struct raftblk_replica *rep, const struct raftblk_writer *w)
{
	const struct raftblk_writers *t = &rep->track.writers;

	if (!raftblk_user_has_left(rep, w->node))
		return 0;
	/* No root has given this epoch before the removal, and it would keep all others out. */
	if (rep->super.shard && w->nonce > rep->ini.roster.index)
		return RAFTBLK_ACCESS_FORGET;
	if (rep->super.shard && w->nonce && w->nonce == raftblk_writers_epoch(t))
		return raftblk_writer_writes(w) ? RAFTBLK_ACCESS_CLOSE : 0;
	if (rep->ini.borrows && raftblk_writer_is_banned(w) && t->nr < t->room)
		return 0;
	return w->node != t->owner.node || raftblk_is_client(w->node) ? RAFTBLK_ACCESS_FORGET : 0;
}

static void forget_step(struct raftblk_replica *rep)
{
	const struct raftblk_writers *t = &rep->track.writers;
	struct raftblk_entry e;
	u32 i, what;
	u64 index;

	if (!raftblk_log_takes_access(rep) || rep->raft.config.index > rep->raft.commit)
		return;
	for (i = 0; i < t->nr; i++) {
		what = fate_of(rep, &t->row[i]);
		if (!what)
			continue;
		if (t->row[i].node == t->owner.node && !raftblk_notice_has_run_out(rep))
			continue;
		e = raftblk_access_entry(what, t->row[i].node, 0);
		if (!raftblk_replica_propose(rep, &e, &index))
			rep->ini.busy = true;
		return;
	}
}

/* ---- handing leadership over ---- */

void raftblk_hand_over(struct raftblk_replica *rep, u32 slot)
{
	struct raft *r = &rep->raft;

	if (!raft_transfer_due(r, rep->now))
		return;
	raft_lead_wanted(r, rep->now);
	if (r->peer[slot].counted + RAFT_HAND_OVER_LAG >= rep->log.last)
		raft_transfer(r, rep->now, r->peer[slot].id);
}

/*
 * Hand leadership to the owner, because its requests take one round trip more otherwise.  On a
 * volume of 0.1, or with a service but no leases, it even has to lead.
 */
static void hand_over_step(struct raftblk_replica *rep)
{
	struct raft *r = &rep->raft;
	u32 owner = rep->track.writers.owner.node;
	int slot;

	if (!owner || owner == r->id)
		return;
	slot = raftblk_config_find(&r->config, owner);
	if (slot < 0 || !raftblk_member_votes(&r->config.member[slot]) || !peer_holds(rep, slot) ||
	    r->peer[slot].disk_slow ||
	    (!raftblk_only_leader_writes(rep) && r->peer[slot].incomplete))
		return;
	raftblk_hand_over(rep, slot);
}

/*
 * Member @from asks for leadership, because it wants to own the device.  Transfer leadership if
 * that is allowed, and return the status for the answer.
 */
static int pull_status(struct raftblk_replica *rep, u32 from)
{
	int err = raftblk_may_open(rep, from, rep->pull.blind);

	if (err)
		return err;
	/* An open on this node comes first. */
	if (!list_empty(&rep->ini.owner.opens))
		return -EAGAIN;
	if (rep->raft.lead.transfer_to == from)
		return 0;
	err = raft_transfer(&rep->raft, rep->now, from);
	/* A learner or a witness.  A learner that knows its role sends a wish, if it can. */
	if (err == -EOPNOTSUPP || (err == -ENOENT && raftblk_only_leader_writes(rep)))
		return -EPERM;
	return err ? -EAGAIN : 0;
}

/* A new leader cannot decide at once.  It does so as soon as it can, unasked. */
static void pull_step(struct raftblk_replica *rep)
{
	int slot = raftblk_config_find(&rep->raft.config, rep->pull.from);
	int status = -EAGAIN;

	if (slot < 0 || rep->raft.role != RAFT_LEADER || rep->now >= rep->pull.until) {
		rep->pull.from = 0;
		return;
	}
	if (raft_leads(&rep->raft))
		status = pull_status(rep, rep->pull.from);
	if (status == -EAGAIN)
		return;
	rep->pull.from = 0;
	rep->owed[slot].pull.status = -status;
	rep->owed[slot].pull.owner = rep->track.writers.owner.node;
	rep->owed[slot].pull.ctx = rep->pull.ctx;
}

void raftblk_receive_pull_req(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	/* After RAFTBLK_ASK_NS, the sender asks again. */
	rep->pull = (struct raftblk_pull){ m->from, m->ctx, rep->now + RAFTBLK_ASK_NS,
					   m->pull_req.blind };
	pull_step(rep);
}

bool raftblk_pull_answer(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	if (!rep->owed[slot].pull.ctx)
		return false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_PULL_RESP, slot);
	m->ctx = rep->owed[slot].pull.ctx;
	m->status = rep->owed[slot].pull.status;
	m->pull_resp.owner = rep->owed[slot].pull.owner;
	rep->owed[slot].pull.ctx = 0;
	return true;
}

void raftblk_grant_step(struct raftblk_replica *rep)
{
	const struct raftblk_writers *t = &rep->track.writers;

	/* Most of the time, the only row is that of this leader. */
	if ((t->nr > 1 || t->owner.node != rep->raft.id) && raft_leads(&rep->raft)) {
		forget_step(rep);
		if (rep->super.shard)
			raftblk_near_step(rep);
		else if (!raftblk_super_is_pool(&rep->super))
			hand_over_step(rep);
	}
	if (rep->pull.from)
		pull_step(rep);
	/* This leader would let in those who were removed, and keep new ones out. */
	if (rep->ini.borrows && rep->ini.roster.stale && raft_leads(&rep->raft))
		raft_step_aside(&rep->raft, rep->now);
}
