// SPDX-License-Identifier: GPL-2.0
/* Requested changes of membership and leadership. */
#include "admin.h"

#define LEAVE_TIMES	5	/* in election times; see leave_begin() */

void raftblk_changes_init(struct raftblk_replica *rep)
{
	INIT_LIST_HEAD(&rep->change.waiting);
	INIT_LIST_HEAD(&rep->change.ended);
}

static void change_end(struct raftblk_replica *rep, struct raftblk_change *c, int status)
{
	c->status = status;
	c->leader = rep->raft.leader;
	list_move_tail(&c->link, &rep->change.ended);
}

bool raftblk_changed_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (list_empty(&rep->change.ended))
		return false;
	a->type = RAFTBLK_ACT_CHANGED;
	a->change = list_first_entry(&rep->change.ended, struct raftblk_change, link);
	list_del_init(&a->change->link);
	return true;
}

void raftblk_replica_changes_end(struct raftblk_replica *rep, int status)
{
	struct raftblk_change *c, *n;

	list_for_each_entry_safe(c, n, &rep->change.waiting, link) {
		c->who = 0;	/* no member has refused it */
		change_end(rep, c, status);
	}
}

void raftblk_replica_change(struct raftblk_replica *rep, u64 now, struct raftblk_change *c)
{
	raftblk_replica_stir(rep, now);
	c->status = 0;
	c->leader = 0;
	c->index = 0;
	c->who = 0;
	c->room = 0;
	c->ctx = 0;
	c->lock.token = 0;
	c->end = (struct raftblk_point){ };
	c->asked_at = now;
	c->read_term = 0;
	c->forces = false;
	c->started = false;
	list_add_tail(&c->link, &rep->change.waiting);
	if (rep->fault && !rep->diskless)
		change_end(rep, c, -EIO);
	else if (rep->ini.stopping)
		change_end(rep, c, -ESHUTDOWN);
	else if (rep->raft.removed)
		change_end(rep, c, -EPERM);
}

/* This member has no disk, so it can only name the leader. */
void raftblk_replica_changes_refer(struct raftblk_replica *rep)
{
	struct raftblk_change *c, *n;

	list_for_each_entry_safe(c, n, &rep->change.waiting, link) {
		c->who = 0;
		if (c->started || c->kind == RAFTBLK_CHANGE_TRANSFER)
			change_end(rep, c, -EIO);
		else if (rep->raft.leader)
			change_end(rep, c, -EREMOTE);
		else if (raftblk_deadline_passed(rep, c->deadline))
			change_end(rep, c, -ETIMEDOUT);
	}
}

/* Entries from @from on were cut.  Changes that wait for one of them have to start again. */
void raftblk_replica_changes_cut(struct raftblk_replica *rep, u64 from)
{
	struct raftblk_change *c;

	list_for_each_entry(c, &rep->change.waiting, link)
		if (c->kind != RAFTBLK_CHANGE_TRANSFER && c->index >= from)
			c->started = false;
}

/* ---- common parts ---- */

int raftblk_replica_unreachable(const struct raftblk_replica *rep)
{
	u64 since = max(rep->told.lead_since, rep->raft.quiet.ended_at);

	return rep->now < since + rep->raft.params.election_ns ? -EAGAIN : -EHOSTDOWN;
}

bool raftblk_change_may_read(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raft *r = &rep->raft;

	if (c->read_term != r->term) {
		c->read_term = r->term;
		c->ctx = raft_read_begin(r, rep->now);
	}
	return raft_read_confirmed(r, rep->now, c->ctx);
}

int raftblk_propose_config(struct raftblk_replica *rep, struct raftblk_config *config, u64 *index)
{
	int err = raft_propose_config(&rep->raft, rep->now, config, index);

	if (!err) {
		raftblk_track_new(rep);
		raftblk_replica_config_moved(rep);
		rep->ini.busy = true;
	}
	if (err == -EINVAL)
		return err;
	/* Other errors are temporary: another change, a transfer, a full log, or no memory. */
	return err ? -EAGAIN : 0;
}

static bool addr_is_taken(const struct raftblk_config *config, const struct raftblk_addr *addr,
			  u32 id)
{
	u32 i;

	for (i = 0; i < config->nr; i++)
		if (config->member[i].id != id && addr->port &&
		    raftblk_addr_same(&config->member[i].addr, addr))
			return true;
	return false;
}

/* ---- join ---- */

/* Find the joiner in the present configuration.  It is there if the request was repeated. */
static const struct raftblk_member *join_find(const struct raftblk_replica *rep,
					      const struct raftblk_change *c)
{
	const struct raftblk_config *config = &rep->raft.config;
	u32 i;

	for (i = 0; i < config->nr; i++)
		if (!memcmp(config->member[i].incarnation, c->member.incarnation,
			    sizeof(c->member.incarnation)))
			return &config->member[i];
	return NULL;
}

/*
 * Return 0 if the joiner may replace the old member, or the reason for a refusal.  The joiner gets
 * a vote if the old member has one or will get one.
 */
static int join_replaces(const struct raftblk_config *config, struct raftblk_change *c)
{
	int old = raftblk_config_find(config, c->member.replaces);

	if (raftblk_config_is_joint(config))
		return -EINPROGRESS;
	if (old < 0)
		return -ENOENT;
	if (raftblk_config_is_replaced(config, c->member.replaces))
		return -EALREADY;
	/* Both must have data, or neither, because a witness must not replace the last copy. */
	if (raftblk_member_has_data(&config->member[old]) == c->witness)
		return -EOPNOTSUPP;
	if (config->member[old].replaces)
		return -EINPROGRESS;
	c->member.flags = raftblk_member_votes(&config->member[old]) ?
			  RAFTBLK_MEMBER_PROMOTE :
			  config->member[old].flags & RAFTBLK_MEMBER_PROMOTE;
	return 0;
}

/* Has another join come before @c?  It may be about to use up the same token. */
static bool join_has_to_wait(const struct raftblk_replica *rep, const struct raftblk_change *c)
{
	const struct raftblk_change *other;

	list_for_each_entry(other, &rep->change.waiting, link)
		if (other->kind == RAFTBLK_CHANGE_JOIN)
			return other != c;
	return false;
}

/* Of the groups that borrow or lend, only a pool's volume can have a witness. */
static bool takes_witness(const struct raftblk_replica *rep)
{
	return rep->ini.borrows && rep->ini.features & RAFTBLK_FEATURE_WITNESSES;
}

/* Return 0 if the join has begun, -EAGAIN to try again later, or the reason for a refusal. */
static int join_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raftblk_config *config = &rep->scratch.config;
	const struct raftblk_member *known = join_find(rep, c);
	int err;

	if (!raftblk_replica_admits(rep, c->features))
		return -EPROTONOSUPPORT;
	if ((rep->ini.borrows || rep->ini.lends) &&
	    (c->learner || (c->witness && !takes_witness(rep))))
		return -EOPNOTSUPP;
	if (rep->ini.borrows != !!c->member.machine)
		return -EINVAL;
	if (rep->keyring.version && join_has_to_wait(rep, c))
		return -EAGAIN;
	if (known) {
		c->member.id = known->id;
		c->index = rep->raft.config.index;
		return rep->keyring.version ? raftblk_keys_enrol(rep, c) : 0;
	}
	/* Wait until the configuration is committed, because the checks below rely on it. */
	if (rep->raft.config.index > rep->raft.commit)
		return -EAGAIN;
	/* Wait for a pending RESIZE, because the joiner was not asked for room for the new size. */
	if (raftblk_resize_is_pending(rep))
		return -EAGAIN;
	if (rep->raft.config.nr >= RAFTBLK_MEMBERS_LIMIT ||
	    rep->raft.config.next_id >= RAFTBLK_CLIENT_IDS)
		return -ENOSPC;
	*config = rep->raft.config;
	c->member.flags = c->learner && !c->witness ? 0 : RAFTBLK_MEMBER_PROMOTE;
	if (c->member.replaces) {
		err = join_replaces(config, c);
		if (err)
			return err;
	}
	if (c->witness)
		c->member.flags |= RAFTBLK_MEMBER_WITNESS;
	if (addr_is_taken(config, &c->member.addr, c->member.replaces))
		return -EADDRINUSE;
	if (raftblk_config_is_joint(config))
		return -EAGAIN;
	c->member.id = config->next_id++;
	config->member[config->nr++] = c->member;
	/* With a keyring, the join goes on above when the joiner is known. */
	return raftblk_propose_config(rep, config, &c->index) ?: rep->keyring.version ? -EAGAIN : 0;
}

/* ---- transfer ---- */

static void transfer_step(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raft *r = &rep->raft;
	int err;

	if (r->leader == c->to) {
		change_end(rep, c, 0);
		return;
	}
	/* Wait while a transfer is under way, and for a while after one has failed. */
	if (!raft_leads(r) || !raft_transfer_due(r, rep->now))
		return;
	err = raft_transfer(r, rep->now, c->to);
	if (err == -ENOENT || err == -EOPNOTSUPP)
		change_end(rep, c, err);
}

/* ---- remove, set ---- */

/* Return 0 if member @id has no writer that depends on it. */
static int check_closed(struct raftblk_replica *rep, u32 id)
{
	int holds = raftblk_right_outlives(rep, id) ? 0 : raftblk_replica_owner_holds(rep, id);

	return holds > 0 ? -ETXTBSY : holds;
}

/*
 * May member @id lose its vote?  @config is the configuration without that vote.  Return 0 if it
 * may.  Refuse if the member has the device open, because it may need to lead, or if the other
 * voters that can be reached are no majority.
 */
static int vote_may_go(struct raftblk_replica *rep, const struct raftblk_config *config, u32 id)
{
	struct raft *r = &rep->raft;
	int err = check_closed(rep, id);

	if (err)
		return err;
	/* The bits of raft_staying() fit @config, which has the same order of members. */
	if (!raftblk_config_quorum_new(config, raft_staying(r, rep->now)))
		return raftblk_replica_unreachable(rep);
	if (id != r->id)
		return 0;
	/* This leader first hands leadership over.  Then the change ends with -EREMOTE. */
	raft_step_aside(r, rep->now);
	return -EAGAIN;
}

/* Is @m the last voter with data?  Without it, nobody could open the device. */
static bool is_last_voter(const struct raftblk_config *config, const struct raftblk_member *m)
{
	return raftblk_member_votes(m) && raftblk_member_has_data(m) &&
	       raftblk_config_data_voters(config) == 1;
}

/* Remove member @c->to from @config.  Return 0, -EAGAIN to try again later, or why it must stay. */
static int remove_build(struct raftblk_replica *rep, struct raftblk_config *config,
			const struct raftblk_change *c)
{
	/* A pool can change a volume's number of copies, and the superblocks keep the old one. */
	u32 id = c->to, copies = c->copies && !rep->super.shard ? c->copies : rep->super.copies;
	const struct raftblk_member *m = &config->member[raftblk_config_find(config, id)];
	bool votes = raftblk_member_votes(m);

	if (raftblk_lost_guards(rep, id) && raft_may_have_last_block(&rep->raft, rep->now, id))
		return -ENODATA;
	/* While a forced removal waits, the replacement does not wait for lost blocks. */
	if (raftblk_config_is_replaced(config, id))
		return c->force ? -EAGAIN : -EALREADY;
	if (is_last_voter(config, m))
		return -EBUSY;
	/* The group needs this copy.  The tool's census was out of date. */
	if (votes && raftblk_member_has_data(m) && rep->ini.borrows &&
	    raftblk_config_data_voters(config) <= copies)
		return -ESTALE;
	raftblk_config_remove(config, id);
	return votes ? vote_may_go(rep, config, id) : check_closed(rep, id);
}

static int set_build(struct raftblk_replica *rep, struct raftblk_config *config,
		     const struct raftblk_change *c)
{
	struct raftblk_member *m = &config->member[raftblk_config_find(config, c->to)];
	bool votes = raftblk_member_votes(m);

	if (c->member.addr.family) {
		if (addr_is_taken(config, &c->member.addr, c->to))
			return -EADDRINUSE;
		m->addr = c->member.addr;
	}
	if (c->role != RAFTBLK_SET_KEEP &&
	    (m->replaces || raftblk_config_is_replaced(config, c->to)))
		return -EALREADY;
	if (c->role == RAFTBLK_SET_VOTER && !votes)
		m->flags |= RAFTBLK_MEMBER_PROMOTE;
	if (c->role != RAFTBLK_SET_LEARNER)
		return 0;
	if (rep->ini.borrows || rep->ini.lends)
		return -EOPNOTSUPP;
	m->flags &= ~RAFTBLK_MEMBER_PROMOTE;
	if (!votes)
		return 0;
	if (is_last_voter(config, m))
		return -EBUSY;
	raftblk_config_demote(config, c->to);
	return vote_may_go(rep, config, c->to);
}

static int tune_build(struct raftblk_replica *rep, struct raftblk_config *config,
		      const struct raftblk_change *c)
{
	struct raftblk_member *m = &config->member[raftblk_config_find(config, c->to)];

	if (c->tune & RAFTBLK_TUNE_IO_TIMEOUT)
		config->io_timeout_ms = c->io_timeout_ms;
	if (c->tune & RAFTBLK_TUNE_READ_MODE)
		config->quorum_reads = c->quorum_reads;
	if (c->tune & RAFTBLK_TUNE_RATES) {
		m->rate_min = c->member.rate_min;
		m->rate_max = c->member.rate_max;
	}
	return c->tune & RAFTBLK_TUNE_IO_TIMEOUT && c->io_timeout_ms ?
	       raftblk_check_unexported(rep) : 0;
}

static int edit_build(struct raftblk_replica *rep, struct raftblk_config *config,
		      const struct raftblk_change *c)
{
	switch (c->kind) {
	case RAFTBLK_CHANGE_REMOVE:
		return remove_build(rep, config, c);
	case RAFTBLK_CHANGE_TUNE:
		return tune_build(rep, config, c);
	default:
		return set_build(rep, config, c);
	}
}

static int edit_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raftblk_config *config = &rep->scratch.config;
	int err;

	c->forces = c->force;
	if (rep->raft.lead.transfer_to)
		return -EAGAIN;
	/*
	 * While another change is under way, TUNE waits.  So does a forced REMOVE, which may have
	 * let that change begin.  All other changes are refused.  Check this first, because it is
	 * uncertain who is a member until that change is committed.
	 */
	if (rep->raft.config.index > rep->raft.commit ||
	    raftblk_config_is_joint(&rep->raft.config))
		return c->kind == RAFTBLK_CHANGE_TUNE || c->force ? -EAGAIN : -EINPROGRESS;
	if (raftblk_config_find(&rep->raft.config, c->to) < 0)
		return -ENOENT;
	*config = rep->raft.config;
	err = edit_build(rep, config, c);
	return err ? err : raftblk_propose_config(rep, config, &c->index);
}

/* ---- leave ---- */

/*
 * May member @c->to go down?  Not if another node has the device open for writing or holds a lock,
 * and would lose its majority.  After a yes, the member counts as unreachable for LEAVE_TIMES
 * election times.  So if several members ask at the same time, a majority stays.
 */
static int leave_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raft *r = &rep->raft;
	int slot = raftblk_config_find(&r->config, c->to);
	u32 writer, mask = raft_staying(r, rep->now);
	int holds = raftblk_writers_held(rep, c->to, &writer);

	if (slot < 0)
		return -ENOENT;
	if (holds < 0)
		return holds;
	holds = holds || raftblk_locks_held(rep, c->to);
	/* The last leader may have let members go.  Wait until their silence shows. */
	if (holds && !raftblk_due(rep, rep->told.lead_since + 2 * r->params.election_ns))
		return -EAGAIN;
	if (holds && c->to == raftblk_config_alone_id(raft_config_committed(r)))
		return -EHOSTDOWN;
	if (holds && !raftblk_config_quorum(&r->config, mask & ~(1U << slot))) {
		int err = raftblk_replica_unreachable(rep);

		/*
		 * If it is certain that there is no majority even with this member, let it go,
		 * because that changes nothing.  Otherwise refuse, or try again later.
		 */
		if (err == -EAGAIN ||
		    raftblk_config_quorum(&r->config, raft_reachable(r, rep->now)))
			return err;
	}
	raft_peer_leaves(r, slot, rep->now + LEAVE_TIMES * r->params.election_ns);
	return 0;
}

/* ---- steps ---- */

/*
 * Begin a change on the leader.  Return 0, -EAGAIN to try again later, or the reason for a refusal.
 * The change ends when entry @c->index is committed, or at once if @c->index is 0.
 */
static int (*const change_begin[])(struct raftblk_replica *rep, struct raftblk_change *c) = {
	[RAFTBLK_CHANGE_JOIN] = join_begin,
	[RAFTBLK_CHANGE_REMOVE] = edit_begin,
	[RAFTBLK_CHANGE_SET] = edit_begin,
	[RAFTBLK_CHANGE_RESIZE] = raftblk_resize_begin,
	[RAFTBLK_CHANGE_TUNE] = edit_begin,
	[RAFTBLK_CHANGE_LEAVE] = leave_begin,
	[RAFTBLK_CHANGE_UPGRADE] = raftblk_upgrade_begin,
	[RAFTBLK_CHANGE_ELECTION] = raftblk_election_begin,
	[RAFTBLK_CHANGE_LOCK] = raftblk_lock_begin,
	[RAFTBLK_CHANGE_FENCE] = raftblk_fence_begin,
	[RAFTBLK_CHANGE_UNFENCE] = raftblk_unfence_begin,
	[RAFTBLK_CHANGE_SHARE] = raftblk_share_begin,
	[RAFTBLK_CHANGE_KEYS] = raftblk_keys_begin,
	[RAFTBLK_CHANGE_CLIENT] = raftblk_client_begin,
	[RAFTBLK_CHANGE_SHARDS] = raftblk_shards_begin,
	[RAFTBLK_CHANGE_CACHE] = raftblk_cache_mode_begin,
	[RAFTBLK_CHANGE_PAUSE] = raftblk_pause_begin,
};

static void entry_step(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raft *r = &rep->raft;
	int err;

	if (!c->started) {
		err = raft_leads(r) ? change_begin[c->kind](rep, c) : -EAGAIN;
		c->started = !err;
		if (err && err != -EAGAIN)
			change_end(rep, c, err);
	}
	if (!c->started || r->commit < c->index)
		return;
	/* If the new configuration is joint, wait until the final one is committed, too. */
	if (change_begin[c->kind] == edit_begin &&
	    (r->commit < r->config.index || raftblk_config_is_joint(&r->config)))
		return;
	if (!raftblk_keys_have_followed(rep, c))
		return;
	/*
	 * The joiner may have been removed again.  If this member no longer leads, it may learn of
	 * the join and of the removal at the same time.
	 */
	change_end(rep, c, raft_has_left(r, c->member.id) ? -EIDRM : 0);
}

/*
 * Must the user ask the member that leads now?  Not if this change has made that member the leader,
 * or if the entry of the change is in this log, because the new leader may still commit it.
 */
static bool is_for_leader(const struct raftblk_replica *rep, const struct raftblk_change *c)
{
	u32 leader = rep->raft.leader;

	if (!leader || leader == rep->raft.id)
		return false;
	return c->kind == RAFTBLK_CHANGE_TRANSFER ? leader != c->to : !c->started;
}

/*
 * Was the member removed, although the entry of this REMOVE was cut from this log?  A later leader
 * may have kept the entry.  Without this check, the REMOVE would begin again, and fail because
 * there is no such member.  Other changes can be repeated without harm.  A forced REMOVE may have
 * no entry at all, because a replacement has done its work.
 */
static bool was_removed(const struct raftblk_replica *rep, const struct raftblk_change *c)
{
	return c->kind == RAFTBLK_CHANGE_REMOVE && (c->index || c->force) && !c->started &&
	       raft_has_left(&rep->raft, c->to);
}

/* A leader that was replaced would say that a new client does not exist. */
static int refusal_of(struct raftblk_replica *rep, struct raftblk_change *c)
{
	if ((c->kind == RAFTBLK_CHANGE_CLIENT || c->asker.kind == RAFTBLK_ASKER_CLIENT) &&
	    !raftblk_change_may_read(rep, c))
		return -EAGAIN;
	return raftblk_replica_may_ask(rep, c);
}

static void change_step(struct raftblk_replica *rep, struct raftblk_change *c)
{
	int refusal = !c->started && raft_leads(&rep->raft) ? refusal_of(rep, c) : 0;

	if (was_removed(rep, c))
		change_end(rep, c, 0);
	else if (is_for_leader(rep, c))
		change_end(rep, c, -EREMOTE);
	else if (raftblk_deadline_passed(rep, c->deadline))
		change_end(rep, c, -ETIMEDOUT);
	else if (refusal == -EAGAIN)
		return;
	else if (refusal)
		change_end(rep, c, refusal);
	else if (c->kind == RAFTBLK_CHANGE_TRANSFER)
		transfer_step(rep, c);
	else
		entry_step(rep, c);
}

void raftblk_replica_changes_step(struct raftblk_replica *rep)
{
	struct raftblk_change *c, *n;

	list_for_each_entry_safe(c, n, &rep->change.waiting, link)
		change_step(rep, c);
}
