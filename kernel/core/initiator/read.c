// SPDX-License-Identifier: GPL-2.0
/*
 * Reads at another member, for a client, or a member whose own copy is of no use now.
 *
 * The machine sends a GET to the leader, or to a follower that has offered its help (detour.c).
 * That member answers with a GOT (remote.c).  If it says nothing, the machine asks again.
 */
#include "initiator_internal.h"

#define GETS_MAX	64		/* unanswered at a time */
#define GETS_BYTES	(8U << 20)
#define NEAR_PAUSE	5		/* in election times; by then the leader misses a copy */

/*
 * Nobody answers the GET of a machine that is banned.  But the ban may just have been lifted, so
 * the row counts only if the leader has confirmed it well after the read began.
 */
static bool is_refused(const struct raftblk_initiator *ini, const struct raftblk_req *req)
{
	return raftblk_writer_is_banned(&ini->stream.row) && raftblk_forward_hears(ini) &&
	       ini->forward.heard_at >= req->begun_at + 2 * ini->params.heartbeat_ns;
}

void raftblk_reads_set_remote(struct raftblk_initiator *ini, bool remote)
{
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, &ini->read.waiting, link) {
		if (remote != ini->read.remote || req->term)
			raftblk_read_restart(ini, req);
		if (remote && is_refused(ini, req))
			raftblk_req_end(ini, req, -EIO);
	}
	ini->read.remote = remote;
}

void raftblk_gets_again(struct raftblk_initiator *ini)
{
	struct raftblk_req *req;

	list_for_each_entry(req, &ini->read.waiting, link)
		req->ask_at = 0;
}

struct raftblk_req *raftblk_get_next(struct raftblk_initiator *ini)
{
	struct raftblk_req *req;
	u32 nr = 0, bytes = 0;

	list_for_each_entry(req, &ini->read.waiting, link) {
		if (++nr > GETS_MAX || bytes >= GETS_BYTES)
			break;
		bytes += req->nsect * 512;
		if (!raftblk_ini_due(ini, req->ask_at))
			continue;
		/* The number stays, so that a late answer counts.  Wait longer, too. */
		req->round = req->round ?: ++ini->ctx;
		req->ask_at = ini->now + (ini->params.election_ns << min(req->asks++, 3U));
		raftblk_ini_remind(ini, req->ask_at);
		return req;
	}
	return NULL;
}

int raftblk_helper_slot(const struct raftblk_initiator *ini)
{
	const struct raftblk_reads *read = &ini->read;

	if (!read->helper || raftblk_forward_hears(ini) ||
	    ini->now >= read->helper_at + ini->params.election_ns)
		return -1;
	return raftblk_config_find(ini->config, read->helper);
}

/* A copy that has stopped says nothing.  The second attempt has to come before the time-out. */
int raftblk_near_slot(struct raftblk_initiator *ini, const struct raftblk_req *req)
{
	u64 timeout = ini->params.io_timeout_ns;

	if (req->asks > 1)
		ini->read.near_from = ini->now + NEAR_PAUSE * ini->params.election_ns;
	if (!ini->read.near || ini->now < ini->read.near_from ||
	    (timeout && timeout < 2 * ini->params.election_ns))
		return -1;
	return raftblk_config_find(ini->config, ini->read.near);
}

static void offer_heard(struct raftblk_initiator *ini, u32 from)
{
	if (raftblk_forward_hears(ini))
		return;
	if (raftblk_helper_slot(ini) < 0) {
		ini->read.helper = from;
		raftblk_gets_again(ini);
	}
	if (from == ini->read.helper)
		ini->read.helper_at = ini->now;
}

/* The reads after @req have waited for it, and not for a majority.  So that time does not count. */
static void queue_moves(struct raftblk_initiator *ini, struct raftblk_req *req)
{
	u64 deadline = raftblk_req_deadline(ini, req);

	list_for_each_entry_continue(req, &ini->read.waiting, link) {
		req->deadline = deadline;
		if (req->ask_at)
			req->ask_at = max(req->ask_at, ini->now + ini->params.election_ns);
	}
}

void raftblk_read_got(struct raftblk_initiator *ini, struct raftblk_req *req, struct raftblk_msg *m)
{
	raftblk_req_end(ini, req, m->status ? -EIO : 0);
	req->payload = m->payload;
	m->payload = NULL;
}

void raftblk_receive_got(struct raftblk_initiator *ini, struct raftblk_msg *m)
{
	struct raftblk_req *req;

	if (!m->ctx)
		offer_heard(ini, m->from);
	if (!ini->read.remote)
		return;
	list_for_each_entry(req, &ini->read.waiting, link) {
		if (!req->round || req->round != m->ctx || req->term ||
		    req->sector != m->get.sector ||
		    (!m->status && m->bytes != req->nsect * 512))
			continue;
		queue_moves(ini, req);
		raftblk_read_got(ini, req, m);
		return;
	}
}
