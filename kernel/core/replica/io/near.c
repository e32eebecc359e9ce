// SPDX-License-Identifier: GPL-2.0
/* A shard's leader moves to the owner's machine.  That saves each request a round trip. */
#include "io.h"

#define TRIES_MAX	8	/* each try doubles the wait */

/* Return the place of the copy on the owner's machine, or -1.  A shared volume has no owner. */
static int owner_slot(const struct raftblk_replica *rep)
{
	const struct raftblk_config *c = &rep->raft.config;
	u32 i;

	for (i = 0; i < c->nr; i++)
		if (RAFTBLK_MACHINE_IDS + c->member[i].machine == rep->writers.owner.node)
			return i;
	return -1;
}

u64 raftblk_near_epoch(const struct raftblk_replica *rep)
{
	u32 owner = rep->writers.owner.node;
	int slot = owner_slot(rep);

	if (slot < 0 || rep->raft.config.member[slot].id != rep->raft.id ||
	    rep->ini.roster.stale || !raftblk_may_use(rep, owner))
		return 0;
	return raftblk_writers_find(&rep->writers, owner)->nonce;
}

/*
 * Has the owner just written, an election time after its first write?  A transfer holds writes up.
 * So the wait grows if leadership does not stay with its copy, for example because links are cut.
 */
static bool owner_is_busy(struct raftblk_replica *rep)
{
	u64 wait = rep->raft.params.election_ns;
	const struct raftblk_writer *w;
	struct raftblk_near *n = &rep->near;

	w = raftblk_writers_find(&rep->writers, rep->writers.owner.node);
	if (n->token != w->token || rep->now > n->tried_at + (2 * wait << TRIES_MAX))
		n->tries = 0;
	if (n->token != w->token || n->term != rep->raft.term) {
		n->token = w->token;
		n->count = w->count;
		n->term = rep->raft.term;
		n->since = 0;
	}
	if (n->count == w->count)
		return false;
	n->count = w->count;
	n->since = n->since ?: rep->now;
	return rep->now >= n->since + (wait << n->tries);
}

/* A copy would hand leadership on if it is being replaced, or if its root has stopped. */
static bool would_stay(const struct raftblk_replica *rep, const struct raftblk_member *m)
{
	int machine = raftblk_config_find(&rep->ini.roster.machines, m->machine);
	const struct raftblk_config *c = &rep->raft.config;
	u32 i;

	for (i = 0; i < c->nr; i++)
		if (c->member[i].replaces == m->id)
			return false;
	return machine >= 0 && !(rep->ini.roster.away & 1U << machine);
}

void raftblk_near_step(struct raftblk_replica *rep)
{
	struct raft *r = &rep->raft;
	int slot = owner_slot(rep);

	/* Only the leader compares the copies, so a transfer would end that. */
	if (rep->verify.state != RAFTBLK_VERIFY_OFF)
		return;
	if (slot < 0 || r->peer[slot].id == r->id || !owner_is_busy(rep) ||
	    r->peer[slot].disk_slow ||
	    !would_stay(rep, &r->config.member[slot]) || !raft_transfer_due(r, rep->now) ||
	    r->peer[slot].counted + RAFT_HAND_OVER_LAG < r->commit ||
	    raft_transfer(r, rep->now, r->peer[slot].id))
		return;
	rep->near.since = 0;
	rep->near.tried_at = rep->now;
	rep->near.tries = min_t(u32, rep->near.tries + 1, TRIES_MAX);
}
