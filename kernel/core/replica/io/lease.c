// SPDX-License-Identifier: GPL-2.0
/*
 * The leader grants leases to an owner with a service, and keeps other nodes out until that service
 * has had its time to stop.  Documentation/internals/service.md has the proof.  The owner's side is
 * in initiator/service.c.
 */
#include "io.h"

#define WARY_TIMES	2	/* in election times: the wait on which any service may count */

/* The wait of the other nodes may begin this long before a lease ends. */
static u64 overlap_ns(const struct raft *r)
{
	return r->params.election_ns - r->params.withhold_ns;
}

/* ---- the leases of earlier leaders ---- */

/* A leader commits an entry before it grants a lease, so the log shows who could do so last. */
static bool owner_led_last(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	return r->election.heard_leader == rep->track.writers.owner.node &&
	       r->lead.since >= r->election.heard_leader_at + r->params.withhold_ns &&
	       raftblk_log_point(r->log, r->lead.term_start - 1).term == r->election.heard_term;
}

/* A leader that steps down can shorten its own lease, but not one that it has granted. */
void raftblk_leases_begin(struct raftblk_replica *rep)
{
	rep->leases = (struct raftblk_leases){ .earlier = rep->now };
	if (raftblk_ini_has_leases(&rep->ini) && !owner_led_last(rep))
		rep->leases.earlier += rep->raft.params.withhold_ns;
}

/* ---- granting ---- */

/* Return the end of a new lease for @token, or 0 if it gets none. */
static u64 lease_grant(struct raftblk_replica *rep, u64 token)
{
	struct raftblk_leases *all = &rep->leases;
	const struct raft *r = &rep->raft;
	u64 until = raft_leads_until(r, rep->now);

	if (!raft_leads(r) || until <= rep->now || !raftblk_config_votes(&r->config, r->id))
		return 0;
	if (token != rep->track.writers.owner.token || token == all->given_up)
		return 0;
	all->token = token;
	all->granted = max(all->granted, until - overlap_ns(r));
	return until;
}

void raftblk_lease_give_up(struct raftblk_replica *rep, u64 token)
{
	rep->leases.given_up = token;
}

void raftblk_own_lease_step(struct raftblk_replica *rep)
{
	u64 until, soon = rep->now + overlap_ns(&rep->raft);
	bool was_own = rep->leases.own;

	if (!rep->ini.owner.token || !raftblk_ini_has_leases(&rep->ini))
		return;
	until = lease_grant(rep, rep->ini.owner.token);
	rep->leases.own = until;
	if (until)
		raftblk_ini_set_lease(&rep->ini, until);
	/* From now on, this member may help to elect another one. */
	if (until ? rep->raft.lead.transfer_to : was_own)
		raftblk_ini_set_lease(&rep->ini, min(raftblk_ini_lease(&rep->ini), soon));
}

/*
 * Only a committed notice binds later leaders.  While the owner's row has the id of this leader,
 * the next one would take the lease for this leader's own.
 */
static bool may_get_lease(const struct raftblk_replica *rep, const struct raftblk_sender *s,
			  const struct raftblk_service *news)
{
	return s->wish.holding && s->wish.token == news->owner.token && news->notice.wait_ms &&
	       news->owner.node != rep->raft.id && raftblk_is_user(rep, s->node) &&
	       !raftblk_user_is_banned(rep, s->node);
}

void raftblk_lease_answer(struct raftblk_replica *rep, const struct raftblk_sender *s,
			  struct raftblk_msg *m)
{
	struct raftblk_service news;
	u64 until;

	raftblk_replica_service(rep, &news);
	until = may_get_lease(rep, s, &news) ? lease_grant(rep, s->wish.token) : 0;
	news.as_of = s->wish.clock;
	news.lease_ns = until ? until - rep->now : 0;
	raftblk_service_encode(&news, &rep->scratch.body.progress.service);
	m->body_bytes = sizeof(rep->scratch.body.progress);
}

/* ---- waiting ---- */

static bool has_granted(const struct raftblk_replica *rep)
{
	return rep->leases.token == rep->track.writers.owner.token;
}

static bool has_waited(struct raftblk_replica *rep, u64 wait_ns)
{
	u64 from = max(rep->leases.earlier, has_granted(rep) ? rep->leases.granted : 0);

	return rep->told.leads && raftblk_due(rep, from + wait_ns);
}

bool raftblk_notice_has_run_out(struct raftblk_replica *rep)
{
	u64 token = rep->track.writers.owner.token;
	struct raftblk_notice n;

	/* The last leader has waited. */
	if (token == rep->raft.election.owner_gone && !has_granted(rep))
		return true;
	/* The newest notice may not be applied yet.  It comes after the owner's entry. */
	if (!raftblk_sections_are_newest(rep) && rep->feature.logged_at > token) {
		raftblk_apply_hurry(rep);
		return false;
	}
	raftblk_sections_notice(&rep->applied.sections, token, &n);
	return !n.wait_ms || has_waited(rep, n.wait_ms * RAFTBLK_NSEC_PER_MSEC);
}

/* An owner that leads starts its service before its notice is committed. */
bool raftblk_wary_open_waits(struct raftblk_replica *rep, u32 node)
{
	u32 owner = rep->track.writers.owner.node;

	return owner && owner != node &&
	       !has_waited(rep, WARY_TIMES * rep->raft.params.election_ns);
}

/* ---- who is there ---- */

bool raftblk_lease_is_wanted(struct raftblk_replica *rep)
{
	const struct raftblk_sender *s;

	if (rep->now >= rep->senders.until)
		return false;
	raftblk_for_each(s, rep->senders.sender)
		if (s->wish.wait_ms && s->wish.holding &&
		    s->wish.token == rep->track.writers.owner.token &&
		    raftblk_sender_is_heard(rep, s->node))
			return true;
	return false;
}

void raftblk_replica_service(struct raftblk_replica *rep, struct raftblk_service *news)
{
	const struct raftblk_sender *s;
	u32 nr = 0;

	*news = (struct raftblk_service){ .as_of = rep->now, .owner = rep->writers.owner };
	news->held = raftblk_replica_owner_holds(rep, news->owner.node) > 0;
	news->has_notice = raftblk_sections_notice(&rep->applied.sections, news->owner.token,
						   &news->notice);
	if (raftblk_ini_stands_by(&rep->ini))
		news->standby[nr++] = rep->raft.id;
	raftblk_for_each(s, rep->senders.sender)
		if (s->wish.standby && raftblk_sender_is_heard(rep, s->node) &&
		    !raftblk_user_is_banned(rep, s->node) && nr < ARRAY_SIZE(news->standby))
			news->standby[nr++] = s->node;
}
