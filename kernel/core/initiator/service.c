// SPDX-License-Identifier: GPL-2.0
/*
 * What a service needs from the leader: a lease for its owner, and news for its standbys.  Both
 * travel with wishes and their answers.  The leader's side is in replica/io/lease.c.
 */
#include "initiator_internal.h"

#define STANDBY_TIMES	20	/* in election times; longer than an open waits by default */
#define NEWS_TIMES	2	/* the same */

static bool has_lease(const struct raftblk_initiator *ini)
{
	return ini->owner.token && ini->owner.lease.token == ini->owner.token;
}

static struct raftblk_lease *lease_of_token(struct raftblk_initiator *ini)
{
	if (!has_lease(ini))
		ini->owner.lease = (struct raftblk_lease){ .token = ini->owner.token };
	return &ini->owner.lease;
}

u64 raftblk_ini_lease(const struct raftblk_initiator *ini)
{
	return has_lease(ini) ? ini->owner.lease.until : 0;
}

void raftblk_ini_set_lease(struct raftblk_initiator *ini, u64 until)
{
	lease_of_token(ini)->until = until;
}

bool raftblk_ini_serves(const struct raftblk_initiator *ini)
{
	return has_lease(ini) && ini->owner.lease.notice.wait_ms;
}

int raftblk_ini_give_notice(struct raftblk_initiator *ini, u64 now, const struct raftblk_notice *n)
{
	raftblk_ini_wake(ini, now);
	if (!raftblk_ini_has_leases(ini) || !n->wait_ms)
		return -EOPNOTSUPP;
	if (!ini->owner.token || ini->stream.shared)
		return -EPERM;
	lease_of_token(ini)->notice = *n;
	ini->owner.wary = true;
	return 0;
}

void raftblk_ini_stand_by(struct raftblk_initiator *ini, u64 now, bool on)
{
	raftblk_ini_wake(ini, now);
	ini->owner.standby_until = on ? now + STANDBY_TIMES * ini->params.election_ns : 0;
}

const struct raftblk_service *raftblk_ini_service(const struct raftblk_initiator *ini, u64 now)
{
	const struct raftblk_service *s = &ini->owner.service;

	if (ini->owner.token ? s->owner.token != ini->owner.token :
			       s->owner.node != ini->owner.committed.node)
		return NULL;
	return s->as_of && now < s->as_of + NEWS_TIMES * ini->params.election_ns ? s : NULL;
}

void raftblk_service_ask(const struct raftblk_initiator *ini, struct raftblk_msg_wish *wish)
{
	const struct raftblk_lease *lease = &ini->owner.lease;

	if (!raftblk_ini_has_leases(ini))
		return;
	wish->clock = ini->now;
	wish->standby = raftblk_ini_stands_by(ini);
	wish->wary = !list_empty(&ini->owner.opens) && raftblk_first_open(ini)->wary;
	if (!raftblk_ini_serves(ini))
		return;
	wish->token = lease->token;
	wish->wait_ms = lease->notice.wait_ms;
	wish->ready = lease->notice.ready;
	wish->exports = lease->notice.exports;
}

void raftblk_service_learn(struct raftblk_initiator *ini, const struct raftblk_msg *m)
{
	const struct raftblk_wire_progress *body = m->body;
	struct raftblk_service news;
	u64 until;

	if (m->body_bytes < sizeof(*body))
		return;
	raftblk_service_decode(&news, &body->service);
	if (news.as_of > ini->now || news.as_of < ini->owner.service.as_of)
		return;
	ini->owner.service = news;
	/* The lease counts from the wish, so it does not matter how long the messages took. */
	until = news.as_of + min(news.lease_ns, ini->params.election_ns);
	if (news.lease_ns && news.owner.token == ini->owner.token && until > raftblk_ini_lease(ini))
		raftblk_ini_set_lease(ini, until);
}
