// SPDX-License-Identifier: GPL-2.0
/* Membership: joint consensus, learner first (thesis, 4.2.1 and 4.3). */
#include "../base/crc.h"
#include "raft_internal.h"

/* A learner that lacks at most this many entries keeps up with the leader. */
#define RAFT_PROMOTE_LAG	64

static void raft_peer_init(struct raft *r, struct raft_peer *p, u32 id)
{
	memset(p, 0, sizeof(*p));
	p->id = id;
	p->next = r->log->last + 1;
	p->progress = RAFT_PROBE;
	/*
	 * The peer may have been a member before, if its removal was cut from the log.  This member
	 * has then forgotten what the peer had promised to it.  So it must no longer say that it
	 * knows all promises of the last term in which it led (RAFTBLK_RECALL_EXACT).
	 */
	if (r->role != RAFT_LEADER)
		r->recall.led_term = 0;
	if (id != r->id)
		raft_recall_ask(r, p);
}

/*
 * Put the peers in the order of the members in @config, and keep the state of those that stay.
 * Sorts in place, because two arrays of peers are too large for a kernel stack.  There is always
 * room for a new peer, because the first loop removes all peers that are not in @config.
 */
void raft_peers_rebuild(struct raft *r, const struct raftblk_config *config)
{
	u32 i, j, nr = r->config.nr;
	struct raft_peer tmp;

	for (i = 0; i < nr;) {
		if (raftblk_config_find(config, r->peer[i].id) >= 0)
			i++;
		else
			r->peer[i] = r->peer[--nr];
	}
	for (i = 0; i < config->nr; i++) {
		for (j = i; j < nr && r->peer[j].id != config->member[i].id; j++)
			;
		if (j == nr)
			raft_peer_init(r, &r->peer[nr++], config->member[i].id);
		tmp = r->peer[i];
		r->peer[i] = r->peer[j];
		r->peer[j] = tmp;
	}
	r->config = *config;
	r->config_gen++;
	r->guest = 0;
	r->poll_turn = 0;
	raft_witness_find(r);
	if (r->role == RAFT_LEADER) {
		raft_lease_renew(r);
		return;
	}
	/* This member may have become a voter, or a learner, which never stands for election. */
	if (!raft_may_campaign(r) || r->election.at == RAFT_NEVER)
		raft_election_reset(r, r->election.heard_leader_at);
}

/*
 * Only a committed configuration proves that a member has left.  One with index 0 was not set by an
 * entry of the log, so it proves nothing.
 */
bool raft_has_left(const struct raft *r, u32 id)
{
	return r->config.index && r->config.index <= r->commit &&
	       raftblk_config_has_left(&r->config, id);
}

void raft_remove(struct raft *r, u64 now)
{
	r->removed = true;
	r->device.holding = false;
	raft_become_follower(r, now, r->term, 0);
}

/*
 * Put r->incoming into force.  A configuration applies from the moment it is in the log,
 * committed or not, because otherwise two majorities that do not overlap could act at once.
 */
static void raft_config_enter(struct raft *r, u64 index)
{
	if (r->past.nr == RAFT_CONFIG_HISTORY) {
		memmove(r->past.config, r->past.config + 1,
			(RAFT_CONFIG_HISTORY - 1) * sizeof(r->past.config[0]));
		r->past.nr--;
	}
	r->past.config[r->past.nr++] = r->config;
	r->incoming.index = index;
	raft_peers_rebuild(r, &r->incoming);
}

/* Decode @payload into r->incoming.  No member may become a witness or cease to be one. */
static int raft_config_take(struct raft *r, const void *payload)
{
	return raftblk_config_decode(&r->incoming, payload) ||
	       !raftblk_config_same_kinds(&r->config, &r->incoming) ? -EPROTO : 0;
}

int raft_config_appended(struct raft *r, u64 index, const void *payload)
{
	/*
	 * A new member has been told the configuration that it joined with, and then receives older
	 * parts of the log.  An older configuration must not replace the present one, or the new
	 * member might not know its leader.
	 */
	if (index <= r->config.index)
		return 0;
	if (raft_config_take(r, payload))
		return -EPROTO;
	raft_config_enter(r, index);
	return 0;
}

void raft_config_cut(struct raft *r, u64 index)
{
	while (r->config.index >= index && r->past.nr) {
		r->incoming = r->past.config[--r->past.nr];
		raft_peers_rebuild(r, &r->incoming);
	}
}

const struct raftblk_config *raft_config_committed(const struct raft *r)
{
	return r->config.index > r->commit && r->past.nr ? &r->past.config[r->past.nr - 1] :
							      &r->config;
}

int raft_propose_config(struct raft *r, u64 now, struct raftblk_config *c, u64 *index)
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_CONFIG, .bytes = RAFTBLK_CONFIG_BYTES };
	int err;

	if (r->role != RAFT_LEADER)
		return -EREMOTE;
	if (r->lead.transfer_to || r->lead.paused)
		return -EAGAIN;
	/*
	 * Refuse a change while an earlier one may be uncommitted, because with two of them, old
	 * and new majorities need not overlap.  Before this leader has committed an entry of its
	 * term, a change by an earlier leader may be uncommitted, even if this log lacks it.
	 */
	if (!raft_leads(r) || r->config.index > r->commit)
		return -EBUSY;
	e.payload = r->log->ops.alloc(r->log->ops.ctx, e.bytes);
	if (!e.payload)
		return -ENOMEM;
	raftblk_config_encode(c, r->log->ops.map(e.payload, 0));
	e.crc = raftblk_crc(r->log->ops.map(e.payload, 0), e.bytes);
	/* Check first, because an entry that the others would refuse must not get into the log. */
	err = raft_config_take(r, r->log->ops.map(e.payload, 0)) ? -EINVAL : 0;
	if (!err)
		err = raft_append_own(r, now, &e, index);
	if (err)
		r->log->ops.put(e.payload);
	else
		raft_config_enter(r, *index);
	return err;
}

void raft_boundary_named(struct raft *r, u32 slot, u64 index)
{
	r->peer[slot].gap = max(r->peer[slot].gap, index);
	r->peer[slot].log_wrapped = false;
}

/* Is the peer complete: neither catching up nor about to? */
bool raft_is_whole(const struct raft_peer *p)
{
	return !p->incomplete && p->counted >= p->gap;
}

/*
 * Under load, many entries are always under way.  So a learner also keeps up if it acknowledges
 * entries soon after they were made, at least those of this term.
 */
static bool raft_keeps_up(const struct raft *r, const struct raft_peer *p, u64 now)
{
	return p->counted + RAFT_PROMOTE_LAG >= r->log->last ||
	       (p->match >= r->lead.term_start &&
		raft_lag_ns(r, now, p - r->peer) < r->params.heartbeat_ns);
}

/*
 * Can this learner become a voter?  It must be complete, keep up with the leader, and be alive.
 * If a dead learner became the second voter, the first one could commit nothing without it.
 */
static bool raft_is_ready(const struct raft *r, const struct raft_peer *p, u64 now)
{
	if (!raft_is_whole(p) || now >= p->heard_at + r->params.election_ns)
		return false;
	if (raft_rests(r, p - r->peer))
		return p->counted >= r->config.index;
	return p->progress == RAFT_STREAM && raft_keeps_up(r, p, now);
}

u32 raft_reachable(const struct raft *r, u64 now)
{
	u32 mask = 0;
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		const struct raft_peer *p = &r->peer[i];

		/*
		 * Only peers with a lease_at have answered this leader.  heard_at alone does not
		 * prove it, because the election sets it for all peers.
		 */
		if (r->config.member[i].id == r->id ||
		    (p->lease_at && (raft_is_whole(p) || raft_may_rest(r, i)) && !p->disk_stuck &&
		     now >= p->leaves_until && now < p->heard_at + r->params.election_ns))
			mask |= 1U << i;
	}
	return mask;
}

u32 raft_staying(const struct raft *r, u64 now)
{
	int self = raftblk_config_find(&r->config, r->id);
	u32 mask = raft_reachable(r, now);

	return self >= 0 && now < r->peer[self].leaves_until ? mask & ~(1U << self) : mask;
}

static bool has_lost_blocks(const struct raft *r, u32 id)
{
	int slot = raftblk_config_find(&r->config, id);

	return id == r->id ? r->lost_blocks : slot >= 0 && r->peer[slot].lost_blocks;
}

/*
 * The leader knows which members have lost blocks, but not which blocks.  So one other member has
 * to have them all.  A member that does not answer, or does not keep up, proves nothing.  One of
 * release 0.4 proves nothing either, and may have caught up without the blocks that @id has lost.
 */
bool raft_may_have_last_block(const struct raft *r, u64 now, u32 id)
{
	bool lost = false;
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		const struct raft_peer *p = &r->peer[i];
		bool self = p->id == r->id;

		if (p->id == id || !raftblk_member_has_data(&r->config.member[i]))
			continue;
		if (has_lost_blocks(r, p->id))
			lost = true;
		else if (!self && p->hides_losses)
			lost |= has_lost_blocks(r, id);
		else if (self || (p->counted && raft_is_ready(r, p, now)))
			return false;
	}
	return lost;
}

const struct raft_peer *raft_furthest(const struct raft *r, u32 mask)
{
	const struct raft_peer *best = NULL;
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		const struct raft_peer *p = &r->peer[i];

		if (p->id == r->id || !(mask & (1U << i)) ||
		    !(r->config.member[i].flags & RAFTBLK_MEMBER_NEW) ||
		    !raftblk_member_has_data(&r->config.member[i]))
			continue;
		/*
		 * If several have the same part of the log, prefer the one with the device open: it
		 * would get leadership anyway.
		 */
		if (!best || p->counted > best->counted ||
		    (p->counted == best->counted && p->holding && !best->holding))
			best = p;
	}
	return best;
}

u32 raft_successor(const struct raft *r, u64 now)
{
	u32 but = raft_is_witness(r) ? raft_passed_over(r, now) : 0;
	const struct raft_peer *best = raft_furthest(r, raft_reachable(r, now) & ~but);

	if (!best || raftblk_config_alone_id(&r->config))
		return 0;
	return best->counted + RAFT_HAND_OVER_LAG >= r->log->last ? best->id : 0;
}

void raft_step_aside(struct raft *r, u64 now)
{
	u32 to = raft_transfer_due(r, now) ? raft_successor(r, now) : 0;

	if (!to)
		return;
	/* This leader may be about to go down, so a snapshot must not keep it. */
	r->lead.paused = false;
	raft_transfer(r, now, to);
}

/*
 * May learner @m take the place of the member that it replaces?  Return false while the old member
 * has the device open or may have a block that the others lack, or if the reachable members would
 * not be a majority after the change.
 */
static bool raft_may_replace(struct raft *r, u64 now, const struct raftblk_member *m)
{
	int old = raftblk_config_find(&r->config, m->replaces);
	u32 mask = raft_staying(r, now), bit = 1U << (m - r->config.member);

	if (old < 0)
		return true;
	if (r->device.waiting & bit)
		return false;
	if (r->device.careful & bit && raft_may_have_last_block(r, now, m->replaces))
		return false;
	r->incoming = r->config;
	if (raftblk_member_votes(&r->incoming.member[old]))
		r->incoming.member[old].flags &= ~RAFTBLK_MEMBER_NEW;
	if (m->flags & RAFTBLK_MEMBER_PROMOTE)
		r->incoming.member[m - r->config.member].flags |= RAFTBLK_MEMBER_NEW;
	return raftblk_config_quorum_new(&r->incoming, mask);
}

/*
 * Is @m to replace this leader, so that another member has to carry out the change?  Only if there
 * is no other voter with data, this leader begins the change itself.  It then hands leadership over
 * when the joint configuration is committed.
 */
static bool raft_needs_successor(const struct raft *r, const struct raftblk_member *m)
{
	return m->replaces == r->id &&
	       (raft_is_witness(r) || raftblk_config_data_voters(&r->config) > 1);
}

/*
 * Return a learner that is ready for its promotion or for replacing a member, or NULL.  A learner
 * that waits for a successor must not hold up the others.  Beside a witness, the only other voter
 * with data may be dead, and then one of the other learners has to become that successor.
 */
static const struct raftblk_member *raft_ready_learner(struct raft *r, u64 now)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		const struct raftblk_member *m = &r->config.member[i];

		if (((m->flags & RAFTBLK_MEMBER_PROMOTE) || m->replaces) &&
		    !raftblk_member_votes(m) && raft_is_ready(r, &r->peer[i], now) &&
		    (!m->replaces || raft_may_replace(r, now, m)) &&
		    (!raft_needs_successor(r, m) || raft_successor(r, now)))
			return m;
	}
	return NULL;
}

/*
 * The joint configuration is committed, so propose the final one.  But if this leader has no vote
 * in the final one, hand leadership over.  Otherwise members with the final configuration would
 * ignore this leader, and could elect another one while this one still relies on its lease.
 */
static void raft_config_finish(struct raft *r, u64 now)
{
	int slot = raftblk_config_find(&r->config, r->id);
	u64 index;

	if (slot < 0 || !(r->config.member[slot].flags & RAFTBLK_MEMBER_NEW)) {
		raft_step_aside(r, now);
		return;
	}
	if (r->device.held_from && r->config.index >= r->device.held_from)
		return;
	r->incoming = r->config;
	raftblk_config_finish(&r->incoming);
	raft_propose_config(r, now, &r->incoming, &index);
}

/*
 * Continue a membership change as leader: leave the joint configuration when it is
 * committed, or begin a change for a learner that is ready.
 */
void raft_config_step(struct raft *r, u64 now)
{
	const struct raftblk_member *m;
	u64 index;

	if (!raft_leads(r) || r->config.index > r->commit || r->lead.transfer_to || r->lead.paused)
		return;
	if (raftblk_config_is_joint(&r->config)) {
		raft_config_finish(r, now);
		return;
	}
	/* This leader has no vote.  It was elected only to commit this configuration. */
	if (!raft_has_vote(r)) {
		raft_step_aside(r, now);
		return;
	}
	m = raft_ready_learner(r, now);
	if (m && raft_needs_successor(r, m)) {
		raft_step_aside(r, now);
	} else if (m) {
		r->incoming = r->config;
		raftblk_config_promote(&r->incoming, m->id);
		raft_propose_config(r, now, &r->incoming, &index);
	}
}
