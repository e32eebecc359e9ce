// SPDX-License-Identifier: GPL-2.0
/* Which writes complete before they are committed, and which requests wait for them. */
#include "writeback.h"

#define UNIT_SHIFT	6	/* a bucket stands for 32 KiB */
#define SHARD_STRIDE	61	/* buckets between the same sectors of two shards */

#define item_at(pos)	list_entry(pos, struct raftblk_writeback_item, link)

void raftblk_writeback_open(struct raftblk_writeback *wb, bool on)
{
	INIT_LIST_HEAD(&wb->items);
	wb->on = on;
	WRITE_ONCE(wb->lost, 0);
}

bool raftblk_writeback_close(struct raftblk_writeback *wb)
{
	if (!list_empty(&wb->items))
		return false;
	wb->on = false;
	return true;
}

/* C6.  A write that has timed out may still be on its way. */
bool raftblk_writeback_is_drained(const struct raftblk_writeback *wb)
{
	return !wb->on || (list_empty(&wb->items) && !wb->lost);
}

static u64 last_unit(const struct raftblk_req *req)
{
	return (req->sector + req->nsect - 1) >> UNIT_SHIFT;
}

static u32 bucket_of(u32 shard, u64 unit)
{
	return (u32)(unit + shard * SHARD_STRIDE) % RAFTBLK_WRITEBACK_BUCKETS;
}

static void buckets_add(struct raftblk_writeback *wb, const struct raftblk_writeback_item *write,
			int delta)
{
	u64 unit;

	for (unit = write->req->sector >> UNIT_SHIFT; unit <= last_unit(write->req); unit++) {
		u16 *bucket = &wb->bucket[bucket_of(write->shard, unit)];

		WRITE_ONCE(*bucket, *bucket + delta);
	}
}

bool raftblk_writeback_may_hold(const struct raftblk_writeback *wb,
				const struct raftblk_writeback_item *read)
{
	u64 unit;

	if (!read->req->nsect)
		return false;
	for (unit = read->req->sector >> UNIT_SHIFT; unit <= last_unit(read->req); unit++)
		if (READ_ONCE(wb->bucket[bucket_of(read->shard, unit)]))
			return true;
	return false;
}

static bool overlap(const struct raftblk_writeback_item *a, const struct raftblk_writeback_item *b)
{
	return a->shard == b->shard && a->req->sector < b->req->sector + b->req->nsect &&
	       b->req->sector < a->req->sector + a->req->nsect;
}

/* C5.  A group commits in order, so a read waits only for the newest write that it overlaps. */
static enum raftblk_writeback_way read_begin(struct raftblk_writeback *wb,
					     struct raftblk_writeback_item *read)
{
	struct list_head *pos;

	if (!raftblk_writeback_may_hold(wb, read))
		return RAFTBLK_WRITEBACK_PASS;
	for (pos = wb->items.prev; pos != &wb->items; pos = pos->prev) {
		if (item_at(pos)->req->cached && overlap(item_at(pos), read)) {
			list_add(&read->link, pos);
			return RAFTBLK_WRITEBACK_HOLD;
		}
	}
	return RAFTBLK_WRITEBACK_PASS;
}

/* C2, C7.  A write need not wait for its own group, because it is committed after the others. */
static enum raftblk_writeback_way flush_begin(struct raftblk_writeback *wb,
					      struct raftblk_writeback_item *flush)
{
	const struct raftblk_writeback_item *item;

	list_for_each_entry(item, &wb->items, link) {
		if (flush->req->op == RAFTBLK_REQ_FLUSH || item->shard != flush->shard) {
			list_add_tail(&flush->link, &wb->items);
			return RAFTBLK_WRITEBACK_HOLD;
		}
	}
	return RAFTBLK_WRITEBACK_PASS;
}

enum raftblk_writeback_way raftblk_writeback_begin(struct raftblk_writeback *wb,
						   struct raftblk_writeback_item *item,
						   bool may_cache)
{
	/* C3.  close() cannot report a loss, so the flush of a reader still fails afterwards. */
	if (wb->lost && (wb->on || item->preflush))
		return RAFTBLK_WRITEBACK_FAIL;
	if (item->req->op == RAFTBLK_REQ_READ)
		return read_begin(wb, item);
	if (item->preflush)
		return flush_begin(wb, item);
	if (!wb->on || !may_cache || item->fua || item->req->op != RAFTBLK_OP_WRITE)
		return RAFTBLK_WRITEBACK_PASS;
	item->req->cached = true;
	buckets_add(wb, item, 1);
	list_add_tail(&item->link, &wb->items);
	return RAFTBLK_WRITEBACK_CACHE;
}

void raftblk_writeback_end(struct raftblk_writeback *wb, struct raftblk_writeback_item *write,
			   struct list_head *released)
{
	bool first_loss = write->req->status && !wb->lost;
	struct list_head *at = &write->link;
	struct raftblk_writeback_item *item, *n;

	while (at->next != &wb->items && item_at(at->next)->req->op == RAFTBLK_REQ_READ)
		list_move_tail(at->next, released);
	list_del(at);
	if (write->req->status)
		WRITE_ONCE(wb->lost, wb->lost + 1);
	smp_wmb();	/* pairs with lockless callers of raftblk_writeback_may_hold() */
	buckets_add(wb, write, -1);
	/* Flushes end when no write is left before them.  A loss ends all that wait. */
	list_for_each_entry_safe(item, n, &wb->items, link) {
		if (!item->req->cached)
			list_move_tail(&item->link, released);
		else if (!first_loss)
			break;
	}
}
