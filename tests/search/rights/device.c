// SPDX-License-Identifier: GPL-2.0
/* A program and its device.  The calls are those of kernel/linux/dev/open.c and cache.c. */
#include "rights.h"

#define FLUSH_ITEM	WRITES_MAX

/* Nothing looks into a payload. */
#define PAYLOAD		((struct raftblk_payload *)node_ids)

/* The machine has started.  Its nonces and writes stay different from the earlier ones. */
void device_init(struct machine *m, struct raftblk_initiator *ini)
{
	struct device *d = &m->dev;
	u8 nonces = d->nonces, writes = d->writes;

	memset(d, 0, sizeof(*d));
	d->ini = ini;
	d->nonces = nonces;
	d->writes = writes;
	raftblk_writeback_open(&d->cache, false);
}

/* ---- opening and closing ---- */

bool device_open(struct machine *m, u32 arg)
{
	struct device *d = &m->dev;

	if (d->token || d->opening)
		return false;
	d->opening = true;
	d->open.deadline = FUTURE;
	raftblk_node_call(d->ini, open, machine_now(m), &d->open);
	return true;
}

bool device_open_expires(struct machine *m, u32 arg)
{
	if (!m->dev.opening || m->dev.open.deadline == PAST)
		return false;
	m->dev.open.deadline = PAST;
	return true;
}

void device_opened(struct machine *m)
{
	struct device *d = &m->dev;

	if (!d->open.status) {
		outcome.opened = true;
		d->token = d->open.granted;
		raftblk_writeback_open(&d->cache, bounds->cache);
	} else if (d->open.status != -ETIMEDOUT || d->open.deadline != PAST) {
		outcome.refusal = -d->open.status;
	}
	d->opening = false;
	memset(&d->open, 0, sizeof(d->open));
}

static bool program_waits(const struct device *d)
{
	const struct raftblk_writeback_item *item;

	raftblk_for_each(item, d->item)
		if (item->req && !item->req->cached)
			return true;
	return false;
}

bool device_close(struct machine *m, u32 arg)
{
	struct device *d = &m->dev;

	if (!d->token || program_waits(d) || !raftblk_writeback_close(&d->cache))
		return false;
	outcome.closed = !d->cache.lost;
	raftblk_ini_close(d->ini, machine_now(m));
	raftblk_writeback_open(&d->cache, false);
	d->token = 0;
	d->spoiled = false;
	return true;
}

/* ---- requests ---- */

static void request_end(struct device *d, struct raftblk_writeback_item *item, int status)
{
	struct raftblk_req *req = item->req;

	if (req->op == RAFTBLK_REQ_FLUSH)
		outcome.flushed = !status;
	else if (status)
		outcome.failed |= write_bit(req);
	else
		outcome.completed |= write_bit(req);
	if (status && !d->spoiled && (status != -ETIMEDOUT || req->deadline != PAST))
		outcome.error = true;
	memset(req, 0, sizeof(*req));
	memset(item, 0, sizeof(*item));
}

static enum raftblk_writeback_way request_begin(struct device *d, u32 i)
{
	d->item[i].req = &d->req[i];
	d->item[i].preflush = i == FLUSH_ITEM;
	return raftblk_writeback_begin(&d->cache, &d->item[i],
				       raftblk_node_call(d->ini, may_cache));
}

bool device_write(struct machine *m, u32 arg)
{
	struct device *d = &m->dev;
	struct raftblk_req *req = &d->req[d->writes];
	enum raftblk_writeback_way way;

	if (!d->token)
		return false;
	req->op = RAFTBLK_OP_WRITE;
	req->sector = write_sector(m->place, d->writes);
	req->nsect = 1;
	req->payload = PAYLOAD;
	outcome.submitted = write_bit(req);
	way = request_begin(d, d->writes);
	if (way == RAFTBLK_WRITEBACK_CACHE)
		outcome.cached = write_bit(req);
	if (way == RAFTBLK_WRITEBACK_FAIL)
		request_end(d, &d->item[d->writes], -EIO);
	else
		raftblk_ini_submit(d->ini, machine_now(m), req);
	d->writes++;
	return true;
}

bool device_flush(struct machine *m, u32 arg)
{
	struct device *d = &m->dev;
	enum raftblk_writeback_way way;

	if (!d->token || !d->writes || d->item[FLUSH_ITEM].req)
		return false;
	d->req[FLUSH_ITEM].op = RAFTBLK_REQ_FLUSH;
	way = request_begin(d, FLUSH_ITEM);
	if (way != RAFTBLK_WRITEBACK_HOLD)
		request_end(d, &d->item[FLUSH_ITEM], way == RAFTBLK_WRITEBACK_FAIL ? -EIO : 0);
	return true;
}

/* The oldest write is the first to time out. */
bool device_write_expires(struct machine *m, u32 arg)
{
	struct raftblk_req *req;

	raftblk_for_each(req, m->dev.req) {
		if (req->op == RAFTBLK_OP_WRITE && req->deadline != PAST) {
			req->deadline = PAST;
			m->dev.spoiled |= req->cached;
			return true;
		}
	}
	return false;
}

void device_done(struct machine *m, struct raftblk_req *req)
{
	struct device *d = &m->dev;
	struct raftblk_writeback_item *item = &d->item[req - d->req];
	struct list_head released;

	INIT_LIST_HEAD(&released);
	if (req->cached)
		raftblk_writeback_end(&d->cache, item, &released);
	if (!list_empty(&released))
		request_end(d, &d->item[FLUSH_ITEM], req->status);
	request_end(d, item, req->status);
}

/* ---- the suspended cache ---- */

bool device_report_drained(struct machine *m)
{
	struct device *d = &m->dev;

	if (!raftblk_ini_drains(d->ini) || !raftblk_writeback_is_drained(&d->cache))
		return false;
	raftblk_ini_drained(d->ini, machine_now(m));
	return true;
}

bool device_suspension_expires(struct machine *m, u32 arg)
{
	struct raftblk_initiator *ini = m->dev.ini;

	if (!raftblk_ini_is_suspended(ini) || ini->owner.suspension.asked_at == PAST)
		return false;
	ini->owner.suspension.asked_at = PAST;
	return true;
}

void device_tidy(struct machine *m)
{
	struct device *d = &m->dev;
	struct raftblk_req *req;

	outcome.error |= d->ini->owner.fenced && !d->spoiled;
	d->open.token = 0;
	d->open.ctx = 0;
	raftblk_for_each(req, d->req) {
		req->begun_at = 0;
		if (req->deadline > PAST)
			req->deadline = FUTURE;
	}
}
