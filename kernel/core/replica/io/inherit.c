// SPDX-License-Identifier: GPL-2.0
/*
 * In a pool, the leader passes a member's right to write on to that member's machine.  See
 * Documentation/internals/devices.md.  The machine's side is in initiator/move.c.
 */
#include "io.h"

#define START_TIMES	5	/* election times for the machine's client to start and connect */

bool raftblk_right_outlives(const struct raftblk_replica *rep, u32 id)
{
	return raftblk_ini_may_move(&rep->ini) && raftblk_config_votes(&rep->raft.config, id);
}

bool raftblk_must_pass_on(const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_config *c = &rep->raft.config;

	return raftblk_right_outlives(rep, id) &&
	       !(c->member[raftblk_config_find(c, id)].flags & RAFTBLK_MEMBER_NEW);
}

/* Return the id that the machine of member @id has as a client, or 0. */
static u32 heir_of(const struct raftblk_replica *rep, u32 id)
{
	u32 machine = raftblk_user_machine(rep, id);

	return machine == id ? 0 : machine;
}

/* A machine that has opened the volume by itself since then keeps that right. */
static bool may_inherit(struct raftblk_replica *rep, u32 heir, const struct raftblk_writer *w)
{
	const struct raftblk_writer *own = raftblk_writers_find(&rep->track.writers, heir);

	if (!heir || raftblk_writer_is_banned(own))
		return false;
	return !raftblk_writer_writes(own) ||
	       (own->token < w->token && !raftblk_sender_holds(rep, own));
}

/* A machine has one device.  If both of its ids have claimed it, one of them will stop doing so. */
static bool both_hold(struct raftblk_replica *rep, u32 heir, const struct raftblk_writer *w)
{
	const struct raftblk_writer *own = raftblk_writers_find(&rep->track.writers, heir);

	return raftblk_writer_writes(own) && own->token < w->token &&
	       raftblk_replica_owner_holds(rep, w->node);
}

/* @w is a member's row, and has the right.  Return 0 or -EAGAIN. */
static int pass_on(struct raftblk_replica *rep, const struct raftblk_writer *w)
{
	struct raftblk_entry e = raftblk_access_entry(RAFTBLK_ACCESS_CLOSE, w->node, 0);
	u32 heir = heir_of(rep, w->node);
	u64 index;

	if (may_inherit(rep, heir, w))
		e = raftblk_access_entry(RAFTBLK_ACCESS_INHERIT, heir, w->token);
	else if (heir && both_hold(rep, heir, w))
		return -EAGAIN;
	else if (w->node == rep->track.writers.owner.node && !raftblk_notice_has_run_out(rep))
		return -EAGAIN;
	return raftblk_replica_propose(rep, &e, &index) ? -EAGAIN : 0;
}

const struct raftblk_writer *raftblk_row_meant(const struct raftblk_writers *t, u32 node,
					       const struct raftblk_msg_wish *wish)
{
	u32 i;

	if (wish->kind == RAFTBLK_WISH_INHERIT && node > RAFTBLK_MACHINE_IDS)
		for (i = 0; i < t->nr; i++)
			if (t->row[i].nonce == wish->nonce && !raftblk_is_client(t->row[i].node))
				return &t->row[i];
	return raftblk_writers_find(t, node);
}

/* The member has no row afterwards, so the version in its first wish fits again. */
bool raftblk_open_is_inherited(const struct raftblk_replica *rep, u32 node, u64 nonce)
{
	u32 heir = raftblk_ini_may_move(&rep->ini) ? heir_of(rep, node) : 0;

	return heir && nonce && raftblk_writers_find(&rep->track.writers, heir)->nonce == nonce;
}

/* Return the newest right that the machine of @node has under another id, or NULL. */
static const struct raftblk_writer *other_right(const struct raftblk_replica *rep, u32 node)
{
	const struct raftblk_writers *t = &rep->track.writers;
	const struct raftblk_writer *w, *newest = NULL;
	u32 machine = raftblk_user_machine(rep, node);

	for (w = t->row; w < t->row + t->nr; w++)
		if (w->node != node && raftblk_writer_writes(w) &&
		    raftblk_user_machine(rep, w->node) == machine &&
		    (!newest || w->token > newest->token))
			newest = w;
	return newest;
}

/*
 * A machine has one device at a time.  So a wish is from its present device if it was sent after
 * this leader had seen the other right.  The wish proves that with its echo of the leader's clock.
 * An open that still waits repeats its wish, and has that proof after a heartbeat.
 */
bool raftblk_open_may_be_late(struct raftblk_replica *rep, u32 node,
			      const struct raftblk_msg_wish *wish)
{
	const struct raftblk_writer *other = other_right(rep, node);
	struct raftblk_sender *s = raftblk_sender_find(rep, node);

	if (!other || !s || node == rep->raft.id)
		return false;
	if (s->other_nonce != other->nonce) {
		s->other_nonce = other->nonce;
		s->other_seen_at = rep->now;
	}
	return wish->echo < s->other_seen_at;
}

int raftblk_inherit_grant(struct raftblk_replica *rep, u32 node,
			  const struct raftblk_msg_wish *wish)
{
	const struct raftblk_writer *w = raftblk_row_meant(&rep->track.writers, node, wish);

	if (!raftblk_ini_may_move(&rep->ini) || !raftblk_writer_writes(w) ||
	    raftblk_is_client(w->node) || w->version != wish->version)
		return 0;
	return pass_on(rep, w);
}

/* Only the configuration says which machine a member is on.  So this comes before its removal. */
bool raftblk_leavers_pass_on(struct raftblk_replica *rep)
{
	const struct raftblk_config *c = &rep->raft.config;
	const struct raftblk_writer *w;
	u32 i;

	if (!raft_leads(&rep->raft))
		return false;
	for (i = 0; i < c->nr; i++) {
		if (c->member[i].flags & RAFTBLK_MEMBER_NEW)
			continue;
		w = raftblk_writers_find(&rep->track.writers, c->member[i].id);
		if (raftblk_writer_writes(w) && raftblk_must_pass_on(rep, w->node) &&
		    !raftblk_user_has_left(rep, heir_of(rep, w->node)) && pass_on(rep, w))
			return false;
	}
	return true;
}

void raftblk_inherit_committed(struct raftblk_replica *rep)
{
	rep->inherited = (struct raftblk_inherited){ rep->followed, rep->now };
}

bool raftblk_heir_is_awaited(struct raftblk_replica *rep, const struct raftblk_writer *w)
{
	const struct raftblk_sender *s = raftblk_sender_find(rep, w->node);

	if (!raftblk_ini_may_move(&rep->ini) || (s && s->wish.nonce == w->nonce))
		return false;
	if (w->version > rep->followed)
		return w->version != w->token;
	return w->version == rep->inherited.index &&
	       !raftblk_due(rep, rep->inherited.at + START_TIMES * rep->raft.params.election_ns);
}
