// SPDX-License-Identifier: GPL-2.0
/*
 * Who answers, and who is catching up?
 *
 * In normal operation, only the leader hears from all members.  So it tells the others what it
 * knows, and users see the same on every machine.  The others report to all members what only they
 * know: their own troubles, whom they do not hear, and how far their catch-up is.  While there is
 * no leader, each member uses only what it hears itself.
 *
 * No safety of consensus depends on this.  It is for users, for members that have lost blocks, and
 * for a leader that has to know what the log of its witness still has.
 */
#include "admin.h"

/* HEALTH is sent once in an election time.  In that time, members are looked at this often. */
#define LOOKS		4
/* A report is forgotten after this many election times. */
#define REPORT_TIMES	3
/* A member has to answer for this long before an event says that it is back. */
#define BACK_NS		(5 * RAFTBLK_NSEC_PER_SEC)
/* A majority counts as lost after this many election times.  A change of leader takes less. */
#define LOST_ELECTIONS	6

static u64 ms_of(u64 ns)
{
	return div64_u64(ns, RAFTBLK_NSEC_PER_MSEC);
}

void raftblk_health_init(struct raftblk_replica *rep, u64 life)
{
	rep->health.majority_at = rep->now;
	rep->health.clock = life - rep->now;
}

const struct raftblk_member_health *raftblk_health_find(const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_member_health *h;

	raftblk_for_each(h, rep->health.member)
		if (h->id == id)
			return h;
	return NULL;
}

/* Return what is known of member @id.  A new member gets a struct that no other one uses. */
static struct raftblk_member_health *health_get(struct raftblk_replica *rep, u32 id)
{
	struct raftblk_member_health *h = (void *)raftblk_health_find(rep, id);

	if (h)
		return h;
	h = rep->health.member;
	while (raftblk_config_find(&rep->raft.config, h->id) >= 0)
		h++;
	*h = (struct raftblk_member_health){ .id = id, .heard_at = rep->now };
	h->stored_at = rep->now;
	return h;
}

/* A copy that was away has an old configuration.  Without a leader, only the witness tells it. */
struct raftblk_alone raftblk_replica_alone(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	struct raftblk_alone own = { raftblk_config_alone_id(&r->config), r->config.alone_since };
	const struct raftblk_member_health *h;

	if (own.id || r->leader)
		return own;
	raftblk_for_each(h, rep->health.member)
		if (h->alone.id)
			return h->alone;
	return own;
}

/* ---- who answers ---- */

/*
 * Has the member been silent for too long?  A leader and its followers hear from each other all the
 * time.  Without a leader, voters hear from each other at least every two election times, because
 * they ask for votes or report.  A new leader first gives members time to answer, except those
 * already away.
 */
static bool is_silent(const struct raftblk_replica *rep, const struct raftblk_member_health *h)
{
	const struct raft *r = &rep->raft;
	u64 election = r->params.election_ns;
	bool silent = rep->now >= h->heard_at + election * 3 / 2;

	if (r->role == RAFT_LEADER)
		return silent && (h->away || rep->now >= r->lead.since + election / 2);
	if (h->id == rep->health.leader)
		return silent;
	if (rep->now < h->heard_at + 3 * election)
		return false;
	return h->away || (raftblk_config_votes(&r->config, r->id) &&
			   raftblk_config_votes(&r->config, h->id) &&
			   rep->now >= r->election.heard_leader_at + 3 * election);
}

/*
 * Note whether the member is away, and since when.  Return true if it has just gone away or come
 * back.  If it is still away, keep the earliest @since, because an earlier leader may have noticed
 * the absence sooner.
 */
static bool set_away(struct raftblk_member_health *h, bool away, u64 since)
{
	bool news = h->away != away;

	if (news || (away && since < h->since))
		h->since = since;
	h->away = away;
	h->met |= !away;
	return news;
}

/* Tell users if the member is away, or is back.  One that comes and goes is reported only once. */
static void tell_member(struct raftblk_replica *rep, struct raftblk_member_health *h)
{
	if (h->away && h->met && !h->told_at) {
		h->told_at = h->since;
		raftblk_replica_event(rep, RAFTBLK_EVENT_MEMBER_AWAY, h->id,
				      ms_of(rep->now - h->since));
	}
	if (!h->away && h->told_at && rep->now >= h->since + BACK_NS) {
		raftblk_replica_event(rep, RAFTBLK_EVENT_MEMBER_BACK, h->id,
				      ms_of(h->since - h->told_at));
		h->told_at = 0;
	}
}

static void tell_majority(struct raftblk_replica *rep)
{
	struct raftblk_health *all = &rep->health;

	if (raft_has_majority(&rep->raft, rep->now)) {
		if (all->lost_at)
			raftblk_replica_event(rep, RAFTBLK_EVENT_MAJORITY_BACK, 0,
					      ms_of(rep->now - all->lost_at));
		all->lost_at = 0;
		all->majority_at = rep->now;
		all->heard_at = rep->now + all->clock;
	} else if (!all->lost_at &&
		   rep->now >= all->majority_at + LOST_ELECTIONS * rep->raft.params.election_ns) {
		all->lost_at = all->majority_at;
		if (all->heard_at)
			raftblk_ckpt_wish(rep, RAFTBLK_WISH_NEWS);
		raftblk_replica_event(rep, RAFTBLK_EVENT_MAJORITY_LOST, 0,
				      ms_of(rep->now - all->lost_at));
	}
}

/* When a member has caught up, ask it for the blocks that are lost here. */
static void set_incomplete(struct raftblk_replica *rep, struct raftblk_member_health *h,
			   bool incomplete)
{
	if (h->incomplete && !incomplete)
		raftblk_lost_retry(rep);
	h->incomplete = incomplete;
}

static void look_as_leader(struct raftblk_replica *rep, struct raftblk_member_health *h, u32 slot)
{
	const struct raft *r = &rep->raft;
	u64 match = h->id == r->id ? rep->log.durable : r->peer[slot].match;

	set_incomplete(rep, h, h->id != r->id && raft_catches_up(r, slot));
	h->rests = raft_rests(r, slot) && r->peer[slot].lease_at;
	h->lag_known = raft_lag_is_known(r, slot);
	h->lag = rep->log.last - min(match, rep->log.last);
	h->lag_ms = ms_of(raft_lag_ns(r, rep->now, slot));
	if (!h->incomplete)
		memset(&h->progress, 0, sizeof(h->progress));
	h->reports = h->said_at;
	h->seen = raftblk_troubles_seen(rep, h, slot, match);
}

/* What a lost leader has seen says nothing about the next one.  But a stall has to end first. */
static void look_without_leader(struct raftblk_replica *rep, struct raftblk_member_health *h)
{
	h->rests = false;
	raftblk_troubles_told(rep, h, h->seen & RAFTBLK_TROUBLE_STALLED);
}

static void forget_report(const struct raftblk_replica *rep, struct raftblk_member_health *h)
{
	if (rep->now < h->said_at + REPORT_TIMES * rep->raft.params.election_ns)
		return;
	h->said_at = 0;
	h->said = 0;
	h->unheard = 0;
	h->follows = 0;
	h->alone.id = 0;
}

/* Return true if there is news for the others. */
static bool look_at_self(struct raftblk_replica *rep, u32 unheard)
{
	struct raftblk_member_health *self = (void *)raftblk_health_find(rep, rep->raft.id);
	u32 said = raftblk_troubles_own(rep);

	if (!self || (self->said == said && self->unheard == unheard))
		return false;
	self->said = said;
	self->unheard = unheard;
	return true;
}

/* Return true if there is news for the others. */
static bool look_at_members(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	bool leads = r->role == RAFT_LEADER;
	bool led = !leads && raft_has_majority(r, rep->now);
	bool news = false;
	u32 i, unheard = 0;

	for (i = 0; i < r->config.nr; i++) {
		struct raftblk_member_health *h = health_get(rep, r->config.member[i].id);
		u32 seen = h->seen;

		h->heard_at = max(h->heard_at, r->peer[i].recall.spoke_at);
		/* A follower checks only the leader, which tells it about the others. */
		if (h->id != r->id && (!led || h->id == r->leader)) {
			bool silent = is_silent(rep, h);

			news |= set_away(h, silent, silent ? h->heard_at : rep->now);
		}
		if (h->id != r->id) {
			forget_report(rep, h);
			if (raftblk_trouble_unheard(rep, h, led))
				unheard |= raftblk_health_bit(rep, h);
		}
		if (leads)
			look_as_leader(rep, h, i);
		else if (!led)
			look_without_leader(rep, h);
		news |= h->seen != seen;
		tell_member(rep, h);
	}
	return look_at_self(rep, unheard) || news;
}

/* Nobody had to answer or report while the group was quiet. */
static void excuse_silence(struct raftblk_replica *rep)
{
	struct raftblk_member_health *h;

	raftblk_for_each(h, rep->health.member) {
		h->heard_at = rep->now;
		h->stored_at = rep->now;
		h->said_at = h->said_at ? rep->now : 0;
	}
	rep->health.majority_at = rep->now;
}

/*
 * Check who answers, and what gets done.  While there is a leader, no raftblk_remind() is needed,
 * because heartbeats cause events.  But a leader that is alone stays the leader when it is dead.
 */
void raftblk_health_step(struct raftblk_replica *rep)
{
	struct raftblk_health *all = &rep->health;
	const struct raft *r = &rep->raft;
	bool led = r->leader && !raftblk_config_alone_id(&r->config);
	bool news;
	u32 i;

	if (r->removed || r->quiet.on ||
	    (led ? rep->now < all->look_at : !raftblk_due(rep, all->look_at)))
		return;
	if (r->quiet.ended_at > all->looked_at)
		excuse_silence(rep);
	all->looked_at = rep->now;
	all->look_at = rep->now + r->params.election_ns / LOOKS;
	if (!led)
		raftblk_remind(rep, all->look_at);
	if (r->leader)
		all->leader = r->leader;
	if (r->role == RAFT_LEADER && raftblk_trouble_elected(rep))
		raftblk_trouble_leader_lost(rep);
	news = look_at_members(rep);
	tell_majority(rep);
	if (!news && rep->now < all->tell_at)
		return;
	all->tell_at = rep->now + r->params.election_ns;
	for (i = 0; i < r->config.nr; i++)
		rep->owed[i].health = r->config.member[i].id != r->id;
}

/* ---- messages ---- */

/* A later release may know more. */
#define TROUBLES	(2 * RAFTBLK_TROUBLE_DISK_SLOW - 1)

static void health_encode(const struct raftblk_replica *rep, const struct raftblk_member_health *h,
			  struct raftblk_wire_health *w)
{
	const struct raftblk_catchup_progress *p = &h->progress;
	u32 flags = (h->away ? RAFTBLK_HEALTH_AWAY : 0) |
		    (h->incomplete ? RAFTBLK_HEALTH_INCOMPLETE : 0) |
		    (h->rests ? RAFTBLK_HEALTH_RESTS : 0) |
		    (h->lag_known ? RAFTBLK_HEALTH_LAG : 0) |
		    (p->rate_known ? RAFTBLK_HEALTH_RATE : 0) |
		    (h->reports ? RAFTBLK_HEALTH_REPORTS : 0) |
		    (h->seen | h->said) << RAFTBLK_HEALTH_TROUBLE_SHIFT;

	*w = (struct raftblk_wire_health){
		.id = cpu_to_le32(h->id),
		.flags = cpu_to_le32(flags),
		.source = cpu_to_le32(p->source),
		.chunk_sectors = cpu_to_le32(p->chunk_sectors),
		.away_ms = cpu_to_le64(h->away ? ms_of(rep->now - h->since) : 0),
		.lag = cpu_to_le64(h->lag),
		.lag_ms = cpu_to_le64(h->lag_ms),
		.done = cpu_to_le64(p->done),
		.left = cpu_to_le64(p->left),
		.received = cpu_to_le64(p->bytes),
		.rate = cpu_to_le64(p->rate),
		.left_ms = cpu_to_le64(p->left_ms),
	};
}

static void progress_decode(struct raftblk_catchup_progress *p,
			    const struct raftblk_wire_health *w)
{
	*p = (struct raftblk_catchup_progress){
		.incomplete = le32_to_cpu(w->flags) & RAFTBLK_HEALTH_INCOMPLETE,
		.source = le32_to_cpu(w->source),
		.done = le64_to_cpu(w->done),
		.left = le64_to_cpu(w->left),
		.chunk_sectors = le32_to_cpu(w->chunk_sectors),
		.bytes = le64_to_cpu(w->received),
		.rate = le64_to_cpu(w->rate),
		.rate_known = le32_to_cpu(w->flags) & RAFTBLK_HEALTH_RATE,
		.left_ms = le64_to_cpu(w->left_ms),
	};
}

static u32 troubles_decode(const struct raftblk_wire_health *w)
{
	return le32_to_cpu(w->flags) >> RAFTBLK_HEALTH_TROUBLE_SHIFT & TROUBLES;
}

static void health_decode(struct raftblk_replica *rep, const struct raftblk_wire_health *w)
{
	u32 id = le32_to_cpu(w->id), flags = le32_to_cpu(w->flags);
	u64 away_ms = min(le64_to_cpu(w->away_ms), ms_of(rep->now));
	struct raftblk_member_health *h;

	if (raftblk_config_find(&rep->raft.config, id) < 0)
		return;
	h = health_get(rep, id);
	if (id != rep->raft.id && id != rep->raft.leader)
		set_away(h, flags & RAFTBLK_HEALTH_AWAY,
			 rep->now - away_ms * RAFTBLK_NSEC_PER_MSEC);
	set_incomplete(rep, h, flags & RAFTBLK_HEALTH_INCOMPLETE);
	h->rests = flags & RAFTBLK_HEALTH_RESTS;
	h->lag_known = flags & RAFTBLK_HEALTH_LAG;
	h->lag = le64_to_cpu(w->lag);
	h->lag_ms = le64_to_cpu(w->lag_ms);
	progress_decode(&h->progress, w);
	h->reports = flags & RAFTBLK_HEALTH_REPORTS;
	raftblk_troubles_told(rep, h, troubles_decode(w));
	if (flags & RAFTBLK_HEALTH_ELECTED)
		raftblk_trouble_leader_lost(rep);
}

/* A report begins with the sender.  Then come the members about which it has something to say. */
static void report_decode(struct raftblk_replica *rep, u32 slot, const struct raftblk_msg *m)
{
	struct raftblk_member_health *h = health_get(rep, m->from);
	const struct raftblk_wire_health *w = m->body;
	u32 i;

	h->said_at = rep->now;
	h->said = troubles_decode(w);
	raft_peer_log_begins(&rep->raft, slot, le64_to_cpu(w->lag),
			     le32_to_cpu(w->flags) & RAFTBLK_HEALTH_WRAPPED);
	h->unheard = 0;
	h->follows = 0;
	h->alone.id = 0;
	for (i = 1; i < m->nr; i++) {
		const struct raftblk_member_health *other =
			raftblk_health_find(rep, le32_to_cpu(w[i].id));

		if (other && (le32_to_cpu(w[i].flags) & RAFTBLK_HEALTH_UNHEARD))
			h->unheard |= raftblk_health_bit(rep, other);
		if (other && (le32_to_cpu(w[i].flags) & RAFTBLK_HEALTH_FOLLOWED))
			h->follows = other->id;
		if (other && (le32_to_cpu(w[i].flags) & RAFTBLK_HEALTH_ALONE))
			h->alone = (struct raftblk_alone){ other->id, le64_to_cpu(w[i].lag) };
	}
	if (!raft_has_majority(&rep->raft, rep->now)) {
		set_incomplete(rep, h, le32_to_cpu(w->flags) & RAFTBLK_HEALTH_INCOMPLETE);
		progress_decode(&h->progress, w);
	}
}

/* A leader does not set this flag for itself, and modules of release 0.1 never set it. */
static bool is_report(const struct raftblk_msg *m)
{
	const struct raftblk_wire_health *w = m->body;

	return le32_to_cpu(w->id) == m->from && (le32_to_cpu(w->flags) & RAFTBLK_HEALTH_REPORTS);
}

void raftblk_receive_health(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	const struct raftblk_wire_health *w = m->body;
	u32 i;

	if (is_report(m))
		report_decode(rep, slot, m);
	if (rep->raft.role == RAFT_LEADER) {
		if (rep->raft.peer[slot].incomplete)
			progress_decode(&health_get(rep, m->from)->progress, w);
	} else if (m->from == rep->raft.leader && !is_report(m)) {
		/* The leader's own row replaces what it has reported as a follower. */
		health_get(rep, m->from)->said = 0;
		for (i = 0; i < m->nr; i++)
			health_decode(rep, &w[i]);
	}
}

/* What the leader knows of all members.  Return their number. */
static u32 members_encode(struct raftblk_replica *rep, struct raftblk_wire_health *w)
{
	const struct raft *r = &rep->raft;
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		health_encode(rep, health_get(rep, r->config.member[i].id), &w[i]);
		if (r->config.member[i].id == r->id && raftblk_trouble_elected(rep))
			w[i].flags |= cpu_to_le32(RAFTBLK_HEALTH_ELECTED);
	}
	return i;
}

/* Return the leader if this follower could help a machine that does not reach it, or else 0. */
static u32 followed(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	return raftblk_follower_serves(rep) && raftblk_config_votes(&r->config, r->id) &&
	       rep->now < r->election.heard_leader_at + r->params.election_ns / 2 ? r->leader : 0;
}

static u32 report_encode(struct raftblk_replica *rep, struct raftblk_wire_health *w)
{
	const struct raftblk_member_health *h = raftblk_health_find(rep, rep->raft.id);
	struct raftblk_member_health self = {
		.id = rep->raft.id,
		.incomplete = raftblk_replica_catches_up(rep),
		.reports = true,
		.lag = rep->log.first,
		.said = h ? h->said : 0,
	};
	u32 unheard = h ? h->unheard : 0, leader = followed(rep), nr = 1;
	u32 alone = raftblk_config_alone_id(&rep->raft.config);

	if (self.incomplete)
		raftblk_replica_progress(rep, rep->now, &self.progress);
	health_encode(rep, &self, w);
	if (rep->log.wrapped && rep->raft.witness.on)
		w->flags |= cpu_to_le32(RAFTBLK_HEALTH_WRAPPED);
	raftblk_for_each(h, rep->health.member) {
		u32 flags = unheard & raftblk_health_bit(rep, h) ? RAFTBLK_HEALTH_UNHEARD :
			    leader && h->id == leader ? RAFTBLK_HEALTH_FOLLOWED : 0;
		bool is_alone = alone && h->id == alone && alone != self.id;

		if (flags || is_alone)
			w[nr++] = (struct raftblk_wire_health){
				.id = cpu_to_le32(h->id),
				.flags = cpu_to_le32(flags | (is_alone ? RAFTBLK_HEALTH_ALONE : 0)),
				.lag = cpu_to_le64(is_alone ? rep->raft.config.alone_since : 0),
			};
	}
	return nr;
}

bool raftblk_health_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_wire_health *body = rep->health.body;

	if (!rep->owed[slot].health)
		return false;
	rep->owed[slot].health = false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_HEALTH, slot);
	if (rep->raft.role == RAFT_LEADER)
		m->nr = members_encode(rep, body);
	else
		m->nr = report_encode(rep, body);
	m->body = body;
	m->body_bytes = m->nr * sizeof(*body);
	return true;
}
