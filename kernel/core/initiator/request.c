// SPDX-License-Identifier: GPL-2.0
/* What reads and writes have in common: how they begin, how long they wait, how they end. */
#include "initiator_internal.h"

/*
 * A read at another member may wait behind those of other machines, or on a slow link.  While that
 * member answers wishes, the read gets this many times params.look_ns more.
 */
#define REMOTE_LOOKS	11

void raftblk_requests_init(struct raftblk_initiator *ini)
{
	INIT_LIST_HEAD(&ini->write.waiting);
	INIT_LIST_HEAD(&ini->write.proposed);
	INIT_LIST_HEAD(&ini->read.waiting);
	INIT_LIST_HEAD(&ini->read.broken);
	INIT_LIST_HEAD(&ini->read.planned);
	INIT_LIST_HEAD(&ini->read.reading);
	INIT_LIST_HEAD(&ini->done);
}

static void read_release(struct raftblk_initiator *ini, struct raftblk_req *req)
{
	u32 i;

	for (i = 0; i < req->nr_segments; i++) {
		ini->put(req->segment[i].payload);
		req->segment[i].payload = NULL;
	}
	req->nr_segments = 0;
}

void raftblk_read_restart(struct raftblk_initiator *ini, struct raftblk_req *req)
{
	read_release(ini, req);
	req->state = RAFTBLK_REQ_WAITING;
	req->term = 0;
	req->round = 0;
	req->index = 0;
	req->ask_at = 0;
}

/*
 * End a request.  The worker gets it back with RAFTBLK_ACT_DONE, unless it is another member's.  A
 * cached write that fails takes all other requests with it.
 */
void raftblk_req_end(struct raftblk_initiator *ini, struct raftblk_req *req, int status)
{
	read_release(ini, req);
	ini->put(req->payload);
	req->payload = NULL;
	if (req->op == RAFTBLK_REQ_READ)
		ini->read.completed += !status && !req->peer;
	else
		ini->write.completed += !status;
	req->status = status;
	req->state = RAFTBLK_REQ_ENDED;
	list_move_tail(&req->link, req->ended);
	if (status && req->cached)
		raftblk_ini_spoil(ini);
}

/* The reason concerns only this member, so other members ask for their reads again. */
static void reqs_end(struct raftblk_initiator *ini, struct list_head *list, int status)
{
	struct raftblk_req *req;

	while (!list_empty(list)) {
		req = list_first_entry(list, struct raftblk_req, link);
		raftblk_req_end(ini, req, req->peer ? -EAGAIN : status);
	}
}

void raftblk_requests_end(struct raftblk_initiator *ini, int status)
{
	reqs_end(ini, &ini->write.waiting, status);
	reqs_end(ini, &ini->read.planned, status);
	reqs_end(ini, &ini->read.broken, status);
	reqs_end(ini, &ini->read.waiting, status);
	reqs_end(ini, &ini->write.proposed, status);
}

void raftblk_writes_end(struct raftblk_initiator *ini, int status)
{
	reqs_end(ini, &ini->write.proposed, status);
	reqs_end(ini, &ini->write.waiting, status);
}

void raftblk_done_next(struct raftblk_initiator *ini, struct raftblk_action *a)
{
	a->type = RAFTBLK_ACT_DONE;
	a->req = list_first_entry(&ini->done, struct raftblk_req, link);
	list_del_init(&a->req->link);
}

static int req_check(const struct raftblk_initiator *ini, const struct raftblk_req *req)
{
	bool read = req->op == RAFTBLK_REQ_READ, write = req->op == RAFTBLK_OP_WRITE;

	if (!read && !write && req->op != RAFTBLK_OP_DISCARD && req->op != RAFTBLK_OP_ZERO)
		return -EINVAL;
	if (!req->nsect || write != !!req->payload)
		return -EINVAL;
	if (write && req->nsect > RAFTBLK_MSG_MAX_BYTES / 512)
		return -EINVAL;
	if (req->nsect > ini->size || req->sector > ini->size - req->nsect)
		return -EIO;
	return ini->refusal ?: ini->owner.fenced || (!read && !ini->owner.token) ? -EIO : 0;
}

/*
 * Return the deadline of a read that has waited for a majority since @since; 0: none.  Without a
 * deadline, the process that reads could never be killed, and would keep the volume from being
 * taken down.  But while the device is open for writing here, reads wait as long as writes do.
 */
static u64 look_deadline(const struct raftblk_initiator *ini, u64 since)
{
	return since && !ini->owner.token && ini->params.look_ns ? since + ini->params.look_ns : 0;
}

/* Return the deadline of a request that begins to wait now, 0: none. */
u64 raftblk_req_deadline(const struct raftblk_initiator *ini, const struct raftblk_req *req)
{
	if (ini->params.io_timeout_ns)
		return ini->now + ini->params.io_timeout_ns;
	return req->op == RAFTBLK_REQ_READ ? look_deadline(ini, ini->now) : 0;
}

void raftblk_ini_submit(struct raftblk_initiator *ini, u64 now, struct raftblk_req *req)
{
	bool read = req->op == RAFTBLK_REQ_READ;
	int err;

	raftblk_ini_wake(ini, now);
	req->state = RAFTBLK_REQ_WAITING;
	req->status = 0;
	req->index = 0;
	req->term = 0;
	req->round = 0;
	req->peer = 0;
	req->ended = &ini->done;
	req->begun_at = now;
	req->ask_at = 0;
	req->asks = 0;
	req->borrower = 0;
	req->deadline = raftblk_req_deadline(ini, req);
	req->tries = 0;
	req->nr_segments = 0;
	list_add_tail(&req->link, read ? &ini->read.waiting : &ini->write.waiting);
	err = req_check(ini, req);
	if (err)
		raftblk_req_end(ini, req, err);
}

/* End the writes that have waited too long.  The first in the list is the oldest. */
static void writes_expire(struct raftblk_initiator *ini, struct list_head *list)
{
	while (!list_empty(list)) {
		struct raftblk_req *req = list_first_entry(list, struct raftblk_req, link);

		if (!raftblk_ini_expired(ini, req->deadline))
			return;
		raftblk_req_end(ini, req, -ETIMEDOUT);
	}
}

static void reads_expire(struct raftblk_initiator *ini, struct list_head *list)
{
	u64 more = ini->read.remote && !ini->params.io_timeout_ns ?
		   REMOTE_LOOKS * ini->params.look_ns : 0;
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, list, link)
		if (req->deadline && raftblk_ini_due(ini, req->deadline + more))
			raftblk_req_end(ini, req, -ETIMEDOUT);
}

/* Set the deadline of all requests that have none or a later one.  0: remove all deadlines. */
static void requests_limit(struct list_head *list, u64 deadline)
{
	struct raftblk_req *req;

	list_for_each_entry(req, list, link)
		if (!deadline || !req->deadline || req->deadline > deadline)
			req->deadline = deadline;
}

/*
 * The new limit also applies to requests that are waiting already, because they are usually the
 * reason for setting it.  If there is no limit any more, remove their deadlines.  Otherwise old
 * deadlines would end these requests as soon as there is a limit again.
 */
void raftblk_ini_set_io_timeout(struct raftblk_initiator *ini, u64 now, u64 timeout_ns)
{
	u64 deadline = timeout_ns ? now + timeout_ns : 0;

	raftblk_ini_wake(ini, now);
	ini->params.io_timeout_ns = timeout_ns;
	requests_limit(&ini->write.proposed, deadline);
	requests_limit(&ini->write.waiting, deadline);
	requests_limit(&ini->read.broken, deadline);
	deadline = deadline ?: look_deadline(ini, now);
	requests_limit(&ini->read.waiting, deadline);
	requests_limit(&ini->read.reading, deadline);
}

void raftblk_ini_set_look(struct raftblk_initiator *ini, u64 look_ns)
{
	ini->params.look_ns = look_ns;
}

static bool others_answer(const struct raftblk_initiator *ini)
{
	return ini->forward.asleep || raftblk_forward_hears(ini) || raftblk_helper_slot(ini) >= 0;
}

void raftblk_requests_expire(struct raftblk_initiator *ini, bool local)
{
	/* Note since when reads cannot be answered: without a leader, or without a copy. */
	if (ini->read.remote ? others_answer(ini) : local)
		ini->read.blind_since = 0;
	else if (!ini->read.blind_since)
		ini->read.blind_since = ini->now;
	/*
	 * Count the time from when reads could no longer be answered, not from the start of each
	 * read.  So a process that reads one block after another waits only once.
	 */
	if (!list_empty(&ini->read.waiting) &&
	    raftblk_ini_expired(ini, look_deadline(ini, ini->read.blind_since)))
		reqs_end(ini, &ini->read.waiting, -ETIMEDOUT);
	if (!ini->params.io_timeout_ns && ini->owner.token)
		return;
	raftblk_numbered_expire(ini);
	writes_expire(ini, &ini->write.waiting);
	reads_expire(ini, &ini->read.waiting);
	reads_expire(ini, &ini->read.broken);
}
