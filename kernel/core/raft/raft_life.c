// SPDX-License-Identifier: GPL-2.0
/*
 * Two machines may run the same member, because a disk or a whole machine was copied.  The others
 * accept only the one that was started last.  See "Two machines with one member's disk" in
 * Documentation/internals/identity.md.
 */
#include "raft_internal.h"

/* The numbers may overflow if a clock was once far in the future, so use the signed difference. */
static bool life_is_later(u64 a, u64 b)
{
	return (s64)(a - b) > 0;
}

bool raft_knows_life(struct raft *r, u32 id, u64 life)
{
	const struct raft_peer *p = raft_peer(r, id);

	return p && life == p->recall.life;
}

bool raft_accepts_life(struct raft *r, u64 now, u32 id, u64 life)
{
	struct raft_peer *p = raft_peer(r, id);

	if (!p || !life)
		return true;
	if (p->recall.life && life_is_later(p->recall.life, life))
		return false;
	if (life != p->recall.life) {
		/* If the earlier life still runs elsewhere, note what it may have promised. */
		if (!p->recall.gone && now < p->recall.spoke_at + r->params.election_ns &&
		    p->recall.led_before != r->term)
			raft_promise_made(r, p);
		if (p->recall.life && r->leader == id)
			p->recall.led_before = r->term;
		p->recall.life = life;
		p->recall.life_at = now;
		p->recall.copy = 0;
	}
	p->recall.spoke_at = now;
	p->recall.gone = false;
	return true;
}

void raft_peer_gone(struct raft *r, u32 id)
{
	struct raft_peer *p = raft_peer(r, id);

	if (p)
		p->recall.gone = true;
}

struct raftblk_greeting raft_greet(const struct raftblk_place *here,
				   const struct raftblk_place *peer, u64 now)
{
	return (struct raftblk_greeting){
		.life = here->life,
		.age_ns = now - here->at,
		.addr = here->addr,
		.known = peer->life,
		.known_ns = peer->life ? now - peer->at : 0,
		.known_addr = peer->addr,
	};
}

/*
 * Peer @id has met a later life of this member, at the address of this machine.  Was this machine
 * restored from a snapshot that is older than that life?
 *
 * A peer that has met a later life sends nothing more to the earlier one, so no message can be from
 * after that meeting.  If one seems to be, this machine's clock was set back: it was restored, and
 * the later life has ended.  Otherwise the later life runs on another machine.
 */
static bool raft_was_set_back(struct raft *r, u64 now, u32 id, const struct raftblk_greeting *g)
{
	const struct raft_peer *p = raft_peer(r, id);
	u64 late = RAFT_LATE_TIMES * r->params.election_ns;

	return g->known_here && p && p->recall.spoke_at &&
	       now - p->recall.spoke_at + late < g->known_ns;
}

bool raft_is_superseded(struct raft *r, u64 now, u32 id, const struct raftblk_greeting *g)
{
	if (!g->known || !life_is_later(g->known, r->recall.life))
		return false;
	if (g->known_ns <= now - r->recall.began_at && !raft_was_set_back(r, now, id, g))
		return true;
	/*
	 * No other machine has replaced this one.  The peer knows a higher number only because this
	 * machine's clock is behind, or because the machine was restored from a snapshot.  So
	 * choose a number above that.
	 */
	raft_begin_anew(r, now, raftblk_life_after(g->known, r->recall.life));
	return false;
}

bool raft_copy_found(struct raft *r, u64 now, u32 id, const struct raftblk_greeting *g)
{
	struct raft_peer *p = raft_peer(r, id);

	if (!p || p->recall.copy == g->life || g->age_ns < now - p->recall.life_at)
		return false;
	p->recall.copy = g->life;
	return true;
}
