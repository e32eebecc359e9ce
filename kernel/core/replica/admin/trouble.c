// SPDX-License-Identifier: GPL-2.0
/*
 * What does not get done, although members answer?  These are the facts for the verdict.
 *
 * Some troubles of a member only the leader can see, for example that the member confirms no entry.
 * Others only the member itself can see, for example that its requests wait.  health.c carries both
 * kinds to all members.
 */
#include "admin.h"

/* Times, in election times */
#define UNHEARD_TIMES		6	/* longer than it takes to connect, see RAFT_RECALL_NS */
#define CATCHUP_STALL_TIMES	30
#define RESTLESS_TIMES		60	/* a lost leader counts for this long */
#define CALM_TIMES		20	/* but none does if the last one has led for this long */

static bool has_passed(const struct raftblk_replica *rep, u64 since, u32 times)
{
	return rep->now >= since + times * rep->raft.params.election_ns;
}

/* Note the time if @w has nothing to do, or has got further.  @done changes with each step. */
static void watch(const struct raftblk_replica *rep, struct raftblk_watch *w, bool busy, u64 done)
{
	if (!busy || !w->busy || done != w->done)
		w->moved_at = rep->now;
	w->busy = busy;
	w->done = done;
}

/* ---- what a member sees of itself ---- */

/* Since when has I/O got nowhere on this member, although the device is open for writing? */
static u64 waits_since(const struct raftblk_replica *rep)
{
	const struct raftblk_health *all = &rep->health;

	return min(all->lead.moved_at, min(all->writes.moved_at, all->reads.moved_at));
}

/*
 * A long queue makes requests old although all is well.  So what counts is for how long the oldest
 * request has been the oldest.  A writer that neither leads nor hears a leader can neither read nor
 * write, even if no request shows it, or if io_timeout_ns ends them all.
 */
static void watch_requests(struct raftblk_replica *rep)
{
	struct raftblk_health *all = &rep->health;
	bool owns = rep->ini.owner.token;
	bool writes = !list_empty(&rep->ini.write.waiting) || !list_empty(&rep->ini.write.proposed);

	watch(rep, &all->lead, owns && !raft_leads(&rep->raft) &&
	      (raftblk_ini_must_lead(&rep->ini) || !raftblk_forward_hears(&rep->ini)), 0);
	watch(rep, &all->writes, owns && writes, rep->ini.write.completed);
	watch(rep, &all->reads, owns && !list_empty(&rep->ini.read.waiting),
	      rep->ini.read.completed);
}

static void watch_catchup(struct raftblk_replica *rep)
{
	bool due = rep->raft.incomplete || rep->raft.follow.behind;
	struct raftblk_catchup_progress p = {};

	if (due)
		raftblk_replica_progress(rep, rep->now, &p);
	watch(rep, &rep->health.catchup, due, p.done + p.bytes + (p.left << 32));
}

u32 raftblk_troubles_own(struct raftblk_replica *rep)
{
	u32 troubles = 0;

	watch_requests(rep);
	watch_catchup(rep);
	if (raftblk_disk_hangs(rep))
		troubles |= RAFTBLK_TROUBLE_DISK_HANGS;
	if (raftblk_disk_is_slow(rep))
		troubles |= RAFTBLK_TROUBLE_DISK_SLOW;
	if (rep->raft.proof.index)
		troubles |= RAFTBLK_TROUBLE_LOST_LOG;
	if (rep->lost.list.nr)
		troubles |= RAFTBLK_TROUBLE_LOST_BLOCKS;
	if (rep->lost.list.nr == RAFTBLK_LOST_CHUNKS)
		troubles |= RAFTBLK_TROUBLE_LOST_FULL;
	if (has_passed(rep, rep->health.catchup.moved_at, CATCHUP_STALL_TIMES))
		troubles |= RAFTBLK_TROUBLE_CATCHUP_STALLED;
	if (has_passed(rep, waits_since(rep), RAFTBLK_STALL_TIMES))
		troubles |= RAFTBLK_TROUBLE_IO_WAITS;
	return troubles;
}

/* Is this follower not reached by a member whose reports reach the leader? */
bool raftblk_trouble_unheard(struct raftblk_replica *rep, struct raftblk_member_health *h, bool led)
{
	watch(rep, &h->report, led && h->reports && !h->away, h->heard_at);
	return has_passed(rep, h->report.moved_at, UNHEARD_TIMES);
}

/* ---- what the leader sees ---- */

/* Has a witness dropped the entry after @match?  Then it cannot pass it on when the leader dies. */
static bool is_past_witness(const struct raftblk_replica *rep, u64 match)
{
	const struct raftblk_config *c = &rep->raft.config;
	u32 i;

	for (i = 0; i < c->nr; i++) {
		const struct raftblk_member *m = &c->member[i];
		const struct raftblk_member_health *h = raftblk_health_find(rep, m->id);

		if (!raftblk_member_has_data(m) && raftblk_member_votes(m) && h && h->reports &&
		    match + 1 < rep->raft.peer[i].log_first)
			return true;
	}
	return false;
}

/*
 * The first answer to a new leader tells only how far the member was.  So a stall that the last
 * leader has seen goes on until the member gets further, or has everything.
 */
static bool is_stalled(struct raftblk_replica *rep, struct raftblk_member_health *h, u64 match,
		       bool owes)
{
	if (!owes || h->away || (h->match && match != h->match))
		h->stored_at = rep->now;
	h->match = match;
	return has_passed(rep, h->stored_at, RAFTBLK_STALL_TIMES);
}

/* @match: the member in @slot has stored the log up to here. */
u32 raftblk_troubles_seen(struct raftblk_replica *rep, struct raftblk_member_health *h, u32 slot,
			  u64 match)
{
	const struct raft *r = &rep->raft;
	const struct raft_peer *p = &r->peer[slot];
	bool witness = h->id != r->id && raft_may_rest(r, slot);
	bool behind = h->id != r->id && raft_needs_catchup(r, slot);
	bool owes = witness ? raft_witness_lacks(r, slot) :
			      match < rep->log.last && !h->incomplete && !behind;
	u32 troubles = is_stalled(rep, h, match, owes) ? RAFTBLK_TROUBLE_STALLED : 0;

	if (h->id == r->id)
		return troubles;
	if (has_passed(rep, max(p->lease_at, max(r->lead.since, h->since)), UNHEARD_TIMES))
		troubles |= RAFTBLK_TROUBLE_DEAF;
	if (p->disk_stuck)
		troubles |= RAFTBLK_TROUBLE_DISK_HANGS;
	if (behind && !h->incomplete)
		troubles |= RAFTBLK_TROUBLE_BEHIND;
	if (h->lag_known && raftblk_member_has_data(&r->config.member[slot]) &&
	    is_past_witness(rep, match))
		troubles |= RAFTBLK_TROUBLE_PAST_WITNESS;
	return troubles;
}

/* This member does not lead.  @troubles: what a leader has seen of @h. */
void raftblk_troubles_told(struct raftblk_replica *rep, struct raftblk_member_health *h,
			   u32 troubles)
{
	h->seen = troubles;
	h->match = 0;
	h->stored_at = rep->now;
	if (troubles & RAFTBLK_TROUBLE_STALLED)
		h->stored_at -= min(rep->now, RAFTBLK_STALL_TIMES * rep->raft.params.election_ns);
}

/* ---- leaders that keep changing ---- */

/* Has this leader just been elected after a time without a leader, and not by a transfer? */
bool raftblk_trouble_elected(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	return r->lead.since >= r->election.heard_leader_at + r->params.withhold_ns &&
	       !has_passed(rep, r->lead.since, RAFTBLK_STALL_TIMES);
}

/* The leader of this term was elected like that. */
void raftblk_trouble_leader_lost(struct raftblk_replica *rep)
{
	struct raftblk_health *all = &rep->health;

	if (all->counted_term == rep->raft.term)
		return;
	all->counted_term = rep->raft.term;
	memmove(all->elected_at + 1, all->elected_at, sizeof(all->elected_at) - sizeof(u64));
	all->elected_at[0] = rep->now;
}

static u32 leaders_lost(const struct raftblk_replica *rep)
{
	const u64 *at;
	u32 nr = 0;

	if (has_passed(rep, rep->health.elected_at[0], CALM_TIMES))
		return 0;
	raftblk_for_each(at, rep->health.elected_at)
		nr += *at && !has_passed(rep, *at, RESTLESS_TIMES);
	return nr;
}

/* ---- the facts ---- */

u64 raftblk_replica_waiting_ms(const struct raftblk_replica *rep)
{
	return div64_u64(rep->health.looked_at - waits_since(rep), RAFTBLK_NSEC_PER_MSEC);
}

void raftblk_member_facts(const struct raftblk_replica *rep, const struct raftblk_member_health *h,
			  struct raftblk_copy_facts *m)
{
	const struct raft *r = &rep->raft;
	u64 late_ms = div64_u64(RAFTBLK_LATE_TIMES * r->params.election_ns, RAFTBLK_NSEC_PER_MSEC);
	bool self = h->id == r->id;
	u32 i;

	m->self = self;
	m->away = !self && h->away;
	m->incomplete = self ? raftblk_replica_catches_up(rep) : h->incomplete;
	if (m->away)
		return;
	m->troubles = h->seen | h->said;
	if (self && raftblk_replica_is_behind(rep) && !r->incomplete)
		m->troubles |= RAFTBLK_TROUBLE_BEHIND;
	if (!m->incomplete && h->lag_ms > late_ms)
		m->troubles |= RAFTBLK_TROUBLE_LATE;
	for (i = 0; i < r->config.nr; i++) {
		const struct raftblk_member_health *other =
			raftblk_health_find(rep, r->config.member[i].id);

		if (other && (h->unheard & raftblk_health_bit(rep, other)))
			m->unheard |= 1U << i;
	}
}

/* Return the leader that others hear, or 0.  They forget a dead one within two election times. */
static u32 far_leader(const struct raftblk_replica *rep)
{
	const struct raftblk_member_health *h;

	if (!has_passed(rep, rep->raft.election.heard_leader_at, 2))
		return 0;
	raftblk_for_each(h, rep->health.member)
		if (h->follows && h->follows != rep->raft.id && !h->away)
			return h->follows;
	return 0;
}

void raftblk_replica_facts(const struct raftblk_replica *rep, u64 now, struct raftblk_facts *f)
{
	const struct raft *r = &rep->raft;
	struct raftblk_copy_facts own = {
		.fault = rep->fault, .removed = r->removed, .superseded = r->recall.superseded,
		.disk_silent = r->stuck.disk,
	};
	u64 electing_since = rep->health.majority_at;
	u32 alone = raftblk_replica_alone(rep).id;
	u32 i;

	memset(f, 0, sizeof(*f));
	f->election_ms = div64_u64(r->params.election_ns, RAFTBLK_NSEC_PER_MSEC);
	f->own = raftblk_copy_state(&own);
	f->fenced = rep->ini.owner.fenced;
	f->quorum = raft_has_majority(r, now);
	f->far_leader = f->quorum ? 0 : far_leader(rep);
	f->waits_for_data = raft_waits_for_data(r, now);
	f->leaders_lost = leaders_lost(rep);
	f->lost_blocks = rep->lost.list.nr;
	f->differ = rep->verify.state == RAFTBLK_VERIFY_OFF &&
		    rep->verify.differ != rep->verify.mended;
	f->nr = r->config.nr;
	for (i = 0; i < f->nr; i++) {
		const struct raftblk_member_health *h =
			raftblk_health_find(rep, r->config.member[i].id);

		f->member[i].flags = r->config.member[i].flags;
		if (r->config.member[i].id == alone)
			f->member[i].flags |= RAFTBLK_MEMBER_ALONE;
		if (h)
			raftblk_member_facts(rep, h, &f->member[i]);
		if (h && !h->away)
			electing_since = max(electing_since, h->since);
	}
	if (!f->quorum)
		f->electing_ms = div64_u64(now - min(now, electing_since), RAFTBLK_NSEC_PER_MSEC);
}
