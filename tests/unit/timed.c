// SPDX-License-Identifier: GPL-2.0
#include "timed.h"

#define TIMED	(BIT_ACT(LOG_WRITE) | BIT_ACT(APPLY) | BIT_ACT(READ))
#define BLOCKS	(W_VOLUME / 8)

struct timed_disk timed_disk[4];
u64 timed_longest_ms;

/* @due: when each of the first @nr held actions ends; @ring_end: the ring has chunks up to here */
static struct queue {
	u64 due[W_HELD];
	u32 nr;
	u64 free_at, flush_began, flush_ends, ring_end;
	bool allocated;
} queue[4];

/* A flush covers only the writes that have ended when it begins. */
static u64 after_flush(struct timed_disk *d, struct queue *q, u64 written)
{
	if (written > q->flush_began) {
		q->flush_began = max(written, q->flush_ends);
		q->flush_ends = q->flush_began + d->flush * MS;
		d->flushes++;
	}
	return q->flush_ends;
}

static u64 after_commit(struct world *w, const struct raftblk_log_write *record, u64 written)
{
	struct timed_disk *d = &timed_disk[w->id];
	u64 end = record->pos + (record->header_bytes + record->payload_bytes) / 512;
	struct queue *q = &queue[w->id];
	u32 ms = q->allocated ? d->commit : 0;

	if (d->chunk && end > q->ring_end) {
		q->ring_end = round_up(end, w->params.thin_sectors);
		ms = d->chunk;
	}
	q->ring_end = max(q->ring_end, record->clear_pos + record->clear_sectors);
	q->allocated = false;
	d->commits += !!ms;
	return written + ms * MS;
}

static u64 end_of(struct world *w, const struct raftblk_action *a)
{
	struct timed_disk *d = &timed_disk[w->id];
	struct queue *q = &queue[w->id];
	u64 end;

	q->free_at = max(q->free_at, now) + d->serve * MS;
	end = max(q->free_at, now + (a->type == RAFTBLK_ACT_READ ? d->read : d->write) * MS);
	if (a->type != RAFTBLK_ACT_LOG_WRITE)
		return end + (a->type == RAFTBLK_ACT_READ ? d->trip * MS : 0);
	end = after_commit(w, &w->rep.log.write[a->index % RAFTBLK_LOG_WRITES], end);
	return d->flush ? after_flush(d, q, end) : end;
}

/* Return true if an action has ended.  That may have begun others, on any member. */
static bool end_one(struct world *w)
{
	struct queue *q = &queue[w->id];

	for (; q->nr < w->nr_held; q->nr++)
		q->due[q->nr] = end_of(w, &w->held[q->nr]);
	for (u32 i = 0; i < q->nr; i++) {
		if (q->due[i] > now)
			continue;
		q->allocated |= w->held[i].type == RAFTBLK_ACT_APPLY;
		memmove(q->due + i, q->due + i + 1, (--q->nr - i) * sizeof(*q->due));
		world_complete(w, i);
		return true;
	}
	return false;
}

static void end_due(void)
{
	while (end_one(W1) || end_one(W2) || end_one(W3))
		;
}

void timed_pass(u64 ms)
{
	end_due();
	while (ms--) {
		pass(1);
		for_each_world(w)
			W1->rep.owed[w->id - 1].borrower.trip_ns = timed_disk[w->id].trip * MS;
		end_due();
	}
}

void timed_start(struct timed_disk disk, void (*tune)(struct raftblk_replica_params *p))
{
	memset(queue, 0, sizeof(queue));
	make_all(3);
	for_each_world(w) {
		w->params.apply_wait_ns = 200 * MS;
		if (tune)
			tune(&w->params);
		timed_disk[w->id] = disk;
	}
	start_made();
	lead(W1);
	pass(200);
	upgrade_all(RAFTBLK_FEATURE_SECTIONS | RAFTBLK_FEATURE_WRITERS);
	lead_and_open(W1);
	pass(1000);
	for_each_world(w)
		w->hold = TIMED;
}

static bool reap(struct raftblk_req **req)
{
	if (!*req || (*req)->state != RAFTBLK_REQ_ENDED)
		return false;
	timed_longest_ms = max(timed_longest_ms, (now - (*req)->begun_at) / MS);
	ended(*req, 0);
	*req = NULL;
	return true;
}

u32 timed_load(struct world *w, u8 op, u32 depth, u64 ms)
{
	struct raftblk_req *req[64] = {};
	static u32 block;
	u32 done = 0, i;

	timed_longest_ms = 0;
	while (ms--) {
		for (i = 0; i < depth; i++) {
			block = (block + 37) % BLOCKS;
			req[i] = req[i] ?: submit(w, op, block * 8, 8, block);
		}
		timed_pass(1);
		for (i = 0; i < depth; i++)
			done += reap(&req[i]);
	}
	for (i = 0; i < depth; i++)
		while (req[i] && !reap(&req[i]))
			timed_pass(1);
	return done;
}
