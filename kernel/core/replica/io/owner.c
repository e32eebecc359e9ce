// SPDX-License-Identifier: GPL-2.0
/*
 * How a member's opens (initiator/open.c) go together with leadership.
 *
 * If the volume is not shared, a member that could lead first asks for leadership, and then
 * proposes the entry for its open itself.  Any other member lets its initiator send a wish.
 */
#include "io.h"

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

static bool needs_to_lead(const struct raftblk_replica *rep, const struct raftblk_open *open)
{
	return open->wary && !raftblk_ini_has_leases(&rep->ini);
}

/* ---- events ---- */

void raftblk_replica_open(struct raftblk_replica *rep, u64 now, struct raftblk_open *open)
{
	bool known = rep->raft.leader && !rep->raft.incomplete;
	bool fails = rep->fault && (needs_to_lead(rep, open) || !rep->diskless);

	raftblk_replica_wake(rep, now);
	/* Without a leader or a complete log, this member does not know who the owner is. */
	open->token = known ? rep->track.writers.owner.token : ~0ULL;
	/* Ignore answers to earlier PULL_REQs, because they may be out of date. */
	open->ctx = rep->ini.ctx + 1;
	raftblk_open_begin(&rep->ini, open, fails && !raftblk_move_is_due(&rep->ini) ? -EIO : 0);
}

void raftblk_owner_ask_now(struct raftblk_replica *rep)
{
	rep->local.pull_at = 0;
	raftblk_release_now(rep);
}

/*
 * A heartbeat says that the OWNER entry with index @token is committed.  Normally a member learns
 * that from its log.  But a member whose disk hangs accepts no entry, because the leader's term has
 * to be on disk first.  Fencing needs no disk.  It is right to do it at once, because an older
 * token never becomes valid again.
 */
void raftblk_replica_owner_told(struct raftblk_replica *rep, u32 owner, u64 token)
{
	if (rep->ini.owner.token && token > rep->ini.owner.token)
		raftblk_ini_fence(&rep->ini, owner);
}

/* ---- what this node wants ---- */

static bool open_must_lead(const struct raftblk_replica *rep)
{
	return raftblk_only_leader_writes(rep) || needs_to_lead(rep, raftblk_first_open(&rep->ini));
}

/* Does the open that waits go by way of leadership?  A pool's catalog is open only for a moment. */
static bool open_pulls(const struct raftblk_replica *rep)
{
	/* A member that stands aside would get no lease, so its service waits until it can lead. */
	if (raftblk_first_open(&rep->ini)->wary && may_lead(rep) &&
	    raft_is_aside(&rep->raft, rep->now))
		return true;
	return open_must_lead(rep) ||
	       (!rep->ini.stream.shared && !raftblk_super_is_pool(&rep->super) && may_lead(rep) &&
		may_lead_soon(rep) &&
		(!raftblk_disk_is_slow(rep) || raftblk_first_open(&rep->ini)->wary));
}

enum raftblk_wish_kind raftblk_member_wish(const struct raftblk_replica *rep)
{
	enum raftblk_wish_kind wish = raftblk_owner_wish(&rep->ini);

	return wish == RAFTBLK_WISH_OPEN && open_pulls(rep) ? RAFTBLK_WISH_NONE : wish;
}

/*
 * An owner whose disk hangs may have reads that never end, and so can never close the device.  One
 * that has given up leadership may be unable to write.  A service without leases stops where its
 * member cannot lead.  All of these let others open.
 */
bool raftblk_member_insists(const struct raftblk_replica *rep)
{
	if (!raftblk_owner_insists(&rep->ini))
		return false;
	if (rep->ini.stream.shared)
		return true;
	if (rep->ini.owner.wary && !may_lead(rep) && !raftblk_ini_serves(&rep->ini))
		return false;
	return rep->fault || !raft_is_aside(&rep->raft, rep->now);
}

/* This member leads, so it needs no message for its wish. */
static int wish_here(struct raftblk_replica *rep, enum raftblk_wish_kind kind)
{
	const struct raftblk_msg_wish wish = {
		.kind = kind,
		.version = rep->ini.stream.row.version,
		.nonce = rep->ini.owner.nonce,
		.blind = rep->ini.owner.blind,
	};

	return raftblk_wish_grant(rep, rep->raft.id, &wish);
}

/* ---- opening ---- */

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
	list_for_each_entry_safe(open, n, &rep->ini.owner.opens, link)
		if (open->wary && open->token < rep->track.writers.owner.token)
			raftblk_open_end(&rep->ini, open, -EBUSY, owner);
}

static void opens_step_lead(struct raftblk_replica *rep)
{
	u32 owner = rep->track.writers.owner.node;
	int err = raftblk_may_open(rep, rep->raft.id, rep->ini.owner.blind);

	if (err && err != -EAGAIN)
		raftblk_opens_end(&rep->ini, err, owner);
	if (err)
		return;
	if (owner != rep->raft.id)
		opens_end_earlier(rep, owner);
	if (!list_empty(&rep->ini.owner.opens))
		wish_here(rep, RAFTBLK_WISH_OPEN);
}

/* A node that has to lead gets the token only if it does, and its log has no newer OWNER entry. */
static bool may_take_token(const struct raftblk_replica *rep)
{
	if (raftblk_first_open(&rep->ini)->wary && rep->ini.stream.shared)
		return false;
	return !open_must_lead(rep) ||
	       (rep->track.writers.owner.token == rep->ini.stream.row.token &&
		raft_leads(&rep->raft));
}

/* Return why such an open can never succeed, or 0. */
static int open_refusal(const struct raftblk_replica *rep, bool must_lead)
{
	return rep->raft.removed || rep->ini.roster.removed || raftblk_replica_is_witness(rep) ||
	       (must_lead && (!may_lead(rep) || rep->ini.stream.shared)) ? -EPERM : 0;
}

static void opens_step(struct raftblk_replica *rep)
{
	bool leases = raftblk_ini_has_leases(&rep->ini) && !rep->ini.stream.shared;

	raftblk_opens_step(&rep->ini, rep->raft.recall.life, may_take_token(rep),
			   open_refusal(rep, raftblk_only_leader_writes(rep)),
			   rep->fault ? -EIO : open_refusal(rep, !leases));
	if (list_empty(&rep->ini.owner.opens) || rep->fault || !may_lead_soon(rep))
		return;
	if (raft_leads(&rep->raft))
		opens_step_lead(rep);
	else if (rep->raft.role != RAFT_LEADER && open_pulls(rep))
		rep->local.owe_pull = raftblk_due(rep, rep->local.pull_at);
}

/* ---- renewing and releasing ---- */

static void wish_step(struct raftblk_replica *rep)
{
	enum raftblk_wish_kind wish = raftblk_owner_wish(&rep->ini);

	if (wish != RAFTBLK_WISH_RENEW && wish != RAFTBLK_WISH_CLOSE &&
	    wish != RAFTBLK_WISH_INHERIT)
		return;
	if (raft_leads(&rep->raft))
		wish_here(rep, wish);
	if (raftblk_only_leader_writes(rep))
		raftblk_legacy_wish(rep, wish);
}

bool raftblk_replica_leave(struct raftblk_replica *rep, u64 now)
{
	const struct raftblk_writer *end = raftblk_writers_find(&rep->track.writers, rep->raft.id);

	raftblk_replica_stir(rep, now);
	/* If this node has the device open, it would get leadership back at once. */
	if (rep->ini.stopping || rep->ini.owner.openers)
		return false;
	if (raftblk_replica_forwards(rep))
		return raftblk_forward_closes(&rep->ini);
	if (!raft_leads(&rep->raft) || rep->fault)
		return false;
	/* Wait until the right is given back, because nothing can be proposed during a transfer. */
	if (raftblk_writer_writes(end) && list_empty(&rep->ini.owner.opens))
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

/* Could voter @m lead at once, according to the last leader? */
static bool seems_fit(const struct raftblk_replica *rep, const struct raftblk_member *m)
{
	const struct raftblk_member_health *h;

	raftblk_for_each(h, rep->health.member)
		if (h->id == m->id && (h->away || h->incomplete))
			return false;
	return !(m->flags & RAFTBLK_MEMBER_WITNESS);
}

/* No member of a shard opens it.  So that one stands early all the same, the first other does. */
static bool is_heir(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		if (r->config.member[i].id != r->election.heard_leader &&
		    (rep->super.shard || seems_fit(rep, &r->config.member[i])) &&
		    raftblk_member_votes(&r->config.member[i]))
			return r->config.member[i].id == r->id && !rep->ini.roster.stale;
	return false;
}

/* An owner asks a follower for a lease when the leader is silent.  It cannot wait for long. */
static bool stands_early(struct raftblk_replica *rep)
{
	if (rep->super.shard || (rep->raft.role == RAFT_FOLLOWER && raftblk_lease_is_wanted(rep)))
		return is_heir(rep);
	return !list_empty(&rep->ini.owner.opens) && may_lead_soon(rep) && open_pulls(rep);
}

/* Leader: note which replacements would end an open device, and which must lose no block. */
static void note_replacements(struct raftblk_replica *rep, struct raft_device *device)
{
	const struct raftblk_config *c = &rep->raft.config;
	u32 i;

	for (i = 0; i < c->nr; i++) {
		u32 old = c->member[i].replaces;

		if (!old)
			continue;
		if (!raftblk_right_outlives(rep, old) && raftblk_replica_owner_holds(rep, old))
			device->waiting |= 1U << i;
		if (raftblk_lost_guards(rep, old))
			device->careful |= 1U << i;
	}
}

static void tell_consensus(struct raftblk_replica *rep)
{
	/* On a shared volume, no writer needs leadership more than the others. */
	struct raft_device device = {
		.holding = rep->ini.owner.token && !rep->ini.stream.shared &&
			   (rep->raft.role == RAFT_LEADER ? !raft_is_aside(&rep->raft, rep->now) :
							    raftblk_member_insists(rep)),
		.owner = rep->ini.owner.committed,
	};

	if (rep->raft.role == RAFT_LEADER)
		note_replacements(rep, &device);
	if (raftblk_ini_in_pool(&rep->ini))
		device.held_from = raftblk_leavers_pass_on(rep) ? rep->raft.config.index + 1 : 1;
	if (rep->raft.lead.transfer_to && !raftblk_owner_blocks(rep))
		device.gone = rep->track.writers.owner.token;
	if (device.gone)
		raftblk_lease_give_up(rep, device.gone);
	if (rep->raft.role == RAFT_LEADER && raftblk_replica_is_witness(rep))
		device.unsure = owner_is_awaited(rep);
	raft_set_device(&rep->raft, &device, stands_early(rep));
}

void raftblk_replica_owner_step(struct raftblk_replica *rep)
{
	rep->local.owe_pull = false;
	rep->local.owe_release = false;
	if (raftblk_only_leader_writes(rep))
		raftblk_legacy_check_vote(rep);
	if (rep->ini.borrows && raftblk_must_pass_on(rep, rep->raft.id))
		raftblk_move_want(&rep->ini, true);
	if (!list_empty(&rep->ini.owner.opens) && !raftblk_move_is_due(&rep->ini))
		opens_step(rep);
	if (!list_empty(&rep->ini.owner.confirms))
		raftblk_confirm_step(&rep->ini);
	if (rep->ini.owner.wary)
		raftblk_own_lease_step(rep);
	if (rep->ini.owner.suspension.version)
		raftblk_suspension_step(&rep->ini);
	wish_step(rep);
	raftblk_grant_step(rep);
	tell_consensus(rep);
}

/* ---- messages ---- */

void raftblk_receive_pull_resp(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_open *open, *n;

	if (m->ctx > rep->ini.ctx || (m->status != EBUSY && m->status != EPERM))
		return;
	list_for_each_entry_safe(open, n, &rep->ini.owner.opens, link)
		if (m->ctx >= open->ctx)
			raftblk_open_end(&rep->ini, open, m->status == EBUSY ? -EBUSY : -EPERM,
					 m->pull_resp.owner);
}

/* A PULL_REQ or a RELEASE is owed. */
bool raftblk_replica_owner_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	if (rep->raft.peer[slot].id != rep->raft.leader)
		return false;
	if (!rep->local.owe_pull)
		return raftblk_release_poll(rep, slot, m);
	rep->local.owe_pull = false;
	rep->local.pull_at = raftblk_remind(rep, rep->now + RAFTBLK_ASK_NS);
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_PULL_REQ, slot);
	m->ctx = ++rep->ini.ctx;
	m->pull_req.blind = rep->ini.owner.blind;
	return true;
}
