// SPDX-License-Identifier: GPL-2.0
/* What reads and writes have in common: how they begin, how long they wait, how they end. */
#include "io.h"

/*
 * A read at another member may wait behind those of other machines, or on a slow link.  While that
 * member answers wishes, the read gets this many times params.look_ns more.
 */
#define REMOTE_LOOKS	11

void raftblk_requests_init(struct raftblk_replica *rep)
{
	INIT_LIST_HEAD(&rep->write.waiting);
	INIT_LIST_HEAD(&rep->write.proposed);
	INIT_LIST_HEAD(&rep->read.waiting);
	INIT_LIST_HEAD(&rep->read.broken);
	INIT_LIST_HEAD(&rep->read.planned);
	INIT_LIST_HEAD(&rep->read.reading);
	INIT_LIST_HEAD(&rep->served.ended);
	INIT_LIST_HEAD(&rep->done);
}

/* End a request.  The worker gets it back with RAFTBLK_ACT_DONE, unless it is another member's. */
void raftblk_req_end(struct raftblk_replica *rep, struct raftblk_req *req, int status)
{
	raftblk_read_release(rep, req);
	rep->ops.put(req->payload);
	req->payload = NULL;
	if (req->op == RAFTBLK_REQ_READ)
		rep->read.completed += !status && !req->peer;
	else
		rep->write.completed += !status;
	req->status = status;
	req->state = RAFTBLK_REQ_ENDED;
	list_move_tail(&req->link, req->peer ? &rep->served.ended : &rep->done);
}

/* The reason concerns only this member, so other members ask for their reads again. */
static void raftblk_reqs_end(struct raftblk_replica *rep, struct list_head *list, int status)
{
	struct raftblk_req *req;

	while (!list_empty(list)) {
		req = list_first_entry(list, struct raftblk_req, link);
		raftblk_req_end(rep, req, req->peer ? -EAGAIN : status);
	}
}

void raftblk_replica_requests_end(struct raftblk_replica *rep, int status)
{
	raftblk_reqs_end(rep, &rep->write.waiting, status);
	raftblk_reqs_end(rep, &rep->read.planned, status);
	raftblk_reqs_end(rep, &rep->read.broken, status);
	raftblk_reqs_end(rep, &rep->read.waiting, status);
	raftblk_reqs_end(rep, &rep->write.proposed, status);
}

void raftblk_writes_end(struct raftblk_replica *rep, int status)
{
	raftblk_reqs_end(rep, &rep->write.proposed, status);
	raftblk_reqs_end(rep, &rep->write.waiting, status);
}

bool raftblk_done_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (list_empty(&rep->done))
		return false;
	a->type = RAFTBLK_ACT_DONE;
	a->req = list_first_entry(&rep->done, struct raftblk_req, link);
	list_del_init(&a->req->link);
	return true;
}

static int req_check(const struct raftblk_replica *rep, const struct raftblk_req *req)
{
	bool read = req->op == RAFTBLK_REQ_READ, write = req->op == RAFTBLK_OP_WRITE;

	if (!read && !write && req->op != RAFTBLK_OP_DISCARD && req->op != RAFTBLK_OP_ZERO)
		return -EINVAL;
	if (!req->nsect || write != !!req->payload)
		return -EINVAL;
	if (write && req->nsect > RAFTBLK_MSG_MAX_BYTES / 512)
		return -EINVAL;
	if (req->nsect > rep->size || req->sector > rep->size - req->nsect ||
	    (rep->fault && !raftblk_replica_is_diskless(rep)) || rep->raft.removed)
		return -EIO;
	if (rep->stopping)
		return -ESHUTDOWN;
	return raftblk_replica_is_witness(rep) || rep->owner.fenced ||
	       (!read && !rep->owner.token) ? -EIO : 0;
}

/*
 * Return the deadline of a read that has waited for a majority since @since; 0: none.  Without a
 * deadline, the process that reads could never be killed, and would keep the volume from being
 * taken down.  But while the device is open for writing here, reads wait as long as writes do.
 */
static u64 look_deadline(const struct raftblk_replica *rep, u64 since)
{
	return since && !rep->owner.token && rep->params.look_ns ? since + rep->params.look_ns : 0;
}

/* Return the deadline of a request that begins to wait now, 0: none. */
u64 raftblk_req_deadline(const struct raftblk_replica *rep, const struct raftblk_req *req)
{
	if (rep->params.io_timeout_ns)
		return rep->now + rep->params.io_timeout_ns;
	return req->op == RAFTBLK_REQ_READ ? look_deadline(rep, rep->now) : 0;
}

void raftblk_replica_submit(struct raftblk_replica *rep, u64 now, struct raftblk_req *req)
{
	bool read = req->op == RAFTBLK_REQ_READ;
	int err;

	raftblk_replica_wake(rep, now);
	req->state = RAFTBLK_REQ_WAITING;
	req->status = 0;
	req->index = 0;
	req->term = 0;
	req->round = 0;
	req->peer = 0;
	req->ask_at = 0;
	req->asks = 0;
	req->deadline = raftblk_req_deadline(rep, req);
	req->tries = 0;
	req->nr_segments = 0;
	list_add_tail(&req->link, read ? &rep->read.waiting : &rep->write.waiting);
	err = req_check(rep, req);
	if (err)
		raftblk_req_end(rep, req, err);
}

/* End the writes that have waited too long.  The first in the list is the oldest. */
static void writes_expire(struct raftblk_replica *rep, struct list_head *list)
{
	while (!list_empty(list)) {
		struct raftblk_req *req = list_first_entry(list, struct raftblk_req, link);

		if (!raftblk_deadline_passed(rep, req->deadline))
			return;
		raftblk_req_end(rep, req, -ETIMEDOUT);
	}
}

static void reads_expire(struct raftblk_replica *rep, struct list_head *list)
{
	u64 more = rep->read.remote && !rep->params.io_timeout_ns ?
		   REMOTE_LOOKS * rep->params.look_ns : 0;
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, list, link)
		if (req->deadline && raftblk_due(rep, req->deadline + more))
			raftblk_req_end(rep, req, -ETIMEDOUT);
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
void raftblk_replica_set_io_timeout(struct raftblk_replica *rep, u64 now, u64 timeout_ns)
{
	u64 deadline = timeout_ns ? now + timeout_ns : 0;

	raftblk_replica_wake(rep, now);
	rep->params.io_timeout_ns = timeout_ns;
	requests_limit(&rep->write.proposed, deadline);
	requests_limit(&rep->write.waiting, deadline);
	requests_limit(&rep->read.broken, deadline);
	deadline = deadline ?: look_deadline(rep, now);
	requests_limit(&rep->read.waiting, deadline);
	requests_limit(&rep->read.reading, deadline);
}

void raftblk_replica_set_look(struct raftblk_replica *rep, u64 look_ns)
{
	rep->params.look_ns = look_ns;
}

static bool reads_are_answered(const struct raftblk_replica *rep)
{
	if (!rep->read.remote)
		return rep->raft.leader && !rep->raft.incomplete && !raftblk_catchup_drains(rep);
	return rep->forward.asleep || raftblk_forward_hears(rep) || raftblk_helper_slot(rep) >= 0;
}

void raftblk_replica_requests_expire(struct raftblk_replica *rep)
{
	/* Note since when reads cannot be answered: without a leader, or without a copy. */
	if (reads_are_answered(rep))
		rep->read.blind_since = 0;
	else if (!rep->read.blind_since)
		rep->read.blind_since = rep->now;
	/*
	 * Count the time from when reads could no longer be answered, not from the start of each
	 * read.  So a process that reads one block after another waits only once.
	 */
	if (!list_empty(&rep->read.waiting) &&
	    raftblk_deadline_passed(rep, look_deadline(rep, rep->read.blind_since)))
		raftblk_reqs_end(rep, &rep->read.waiting, -ETIMEDOUT);
	if (!rep->params.io_timeout_ns && rep->owner.token)
		return;
	raftblk_numbered_expire(rep);
	writes_expire(rep, &rep->write.waiting);
	reads_expire(rep, &rep->read.waiting);
	reads_expire(rep, &rep->read.broken);
}
