// SPDX-License-Identifier: GPL-2.0
/*
 * How long writes take, and what that says about the disk.
 *
 * A thin volume does not tell which writes allocate a chunk, or whether the disk below it has a
 * volatile cache.  But both show in the times.  All conclusions here only change when something is
 * written, so a wrong one costs a little speed and no data.  See "What the disk needs" in
 * Documentation/internals/speed.md.
 */
#include "common.h"

#define SPAN_RECORDS	16		/* records in a span */
#define TIMED_BYTES	(256U << 10)	/* a larger record is slow because of its size */
#define FLUSH_TIMES	8		/* a flush is at least this much slower than a write */
#define SLOW_RECORDS	3		/* slow records in a row that begin the slices */
#define SLICES		8		/* slices that follow such records */
#define SLOW_CHUNKS	4		/* slow chunks in a row that show a new ring */
#define BUSY_TIMES	4		/* a busy disk makes a record this much slower */
#define BUSY_APPLIES	4		/* writes of apply in flight on such a disk */
#define BUSY_RECORDS	2		/* small records in flight there */

static u64 shorter(u64 a, u64 b)
{
	return a && b ? min(a, b) : a | b;
}

/* ---- the data area ---- */

void raftblk_timing_apply_begins(struct raftblk_replica *rep)
{
	struct raftblk_timing *t = &rep->timing;

	if (rep->apply.nr)
		return;
	t->apply_began_at = rep->now;
	t->apply_busy_at = rep->now;
}

/* Only the first write after a rest is timed, because later ones may wait behind it. */
void raftblk_timing_apply_ended(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	struct raftblk_timing *t = &rep->timing;

	if (t->apply_began_at && e->bytes)
		t->apply_ns = shorter(t->apply_ns, rep->now - t->apply_began_at);
	t->apply_began_at = 0;
	t->apply_busy_ns += rep->now - t->apply_busy_at;
	t->apply_busy_at = rep->now;
	t->sliced_bytes -= min(t->sliced_bytes, e->bytes);
}

u64 raftblk_timing_take_busy_ns(struct raftblk_replica *rep)
{
	struct raftblk_timing *t = &rep->timing;
	u64 ns = t->apply_busy_ns + (rep->apply.nr ? rep->now - t->apply_busy_at : 0);

	t->apply_busy_ns = 0;
	t->apply_busy_at = rep->now;
	return ns;
}

/* ---- the log ---- */

static bool is_small(const struct raftblk_replica *rep, const struct raftblk_log_write *w)
{
	return w->payload_bytes + w->slot_bytes < rep->params.slice_bytes / 4;
}

/* Is @w, the newest record, the first to write to a chunk since the last zeros? */
static bool enters_chunk(const struct raftblk_replica *rep, const struct raftblk_log_write *w)
{
	u32 into = raftblk_into_chunk(rep, raftblk_log_sector(&rep->log, w->pos));

	return rep->log.tail_pos > rep->timing.cleared_pos &&
	       (!into || into + (rep->log.tail_pos - w->pos) > rep->params.thin_sectors);
}

/*
 * On a busy disk, each record takes a request away from apply and from reads.  So entries wait
 * while two records are in flight, and then share one.  With only one, the disk would run dry.
 */
bool raftblk_timing_record_waits(const struct raftblk_replica *rep)
{
	return rep->log.nr_writes >= BUSY_RECORDS && rep->apply.nr >= BUSY_APPLIES &&
	       rep->log.pending_sectors * 512 < rep->params.gather_bytes;
}

void raftblk_timing_record_begins(struct raftblk_replica *rep, struct raftblk_log_write *w)
{
	struct raftblk_timing *t = &rep->timing;
	struct raftblk_timed_record *r = &t->record[w->id % RAFTBLK_LOG_WRITES];

	*r = (struct raftblk_timed_record){
		.began_at = w->payload_bytes + w->slot_bytes < TIMED_BYTES ? rep->now : 0,
		.is_small = rep->params.thin_sectors && is_small(rep, w),
		.among_slices = t->sliced_bytes,
	};
	if (!r->is_small)
		return;
	r->enters_chunk = enters_chunk(rep, w);
	if (!t->clears)
		return;
	t->clears = false;
	t->cleared_pos = raftblk_log_clear_ahead(&rep->log, w, rep->params.thin_sectors,
						 rep->params.clear_sectors);
	if (w->clear_sectors)
		r->began_at = 0;
}

/*
 * Records wait for a flush if they take far longer than apply's writes.  A span in which no such
 * write was timed cannot show that, so it begins no rounds.  But it ends them if its records were
 * fast, because a busy apply may never be timed again.
 */
static void span_ends(struct raftblk_replica *rep)
{
	struct raftblk_timing *t = &rep->timing;
	u64 least = max(FLUSH_TIMES * t->apply_ns, rep->params.round_ns);

	if (rep->params.round_ns && (t->apply_ns || t->flush_ns))
		t->flush_ns = t->log_ns >= least ? t->log_ns : 0;
	t->before_ns = shorter(t->log_ns, t->apply_ns);
	t->log_ns = 0;
	t->apply_ns = 0;
	t->records = 0;
}

/*
 * A thin pool's commits delay record after record, but one stall of the disk delays only those in
 * flight.  So records that were slow together count once.  A record that may have waited behind a
 * slice ends the count.  Otherwise slices would go on forever on a disk that limits its requests.
 */
static void count_slow_record(struct raftblk_replica *rep, const struct raftblk_timed_record *r,
			      u64 ns)
{
	struct raftblk_timing *t = &rep->timing;
	u64 shortest = shorter(t->before_ns, shorter(t->log_ns, t->apply_ns));

	if (!r->is_small || r->among_slices || ns <= 2 * shortest) {
		t->slow_records = 0;
	} else if (r->began_at >= t->slow_ended_at) {
		t->slow_ended_at = rep->now;
		if (++t->slow_records >= SLOW_RECORDS)
			t->sliced_bytes = SLICES * rep->params.slice_bytes;
	}
}

/*
 * dm-thin commits its metadata before a write with FUA if the volume has got a new chunk.  So a
 * record takes far longer than a mere write if apply has just allocated a chunk, or if the record
 * itself does so.
 */
static void thin_record_ended(struct raftblk_replica *rep, const struct raftblk_timed_record *r,
			      u64 ns)
{
	struct raftblk_timing *t = &rep->timing;

	count_slow_record(rep, r, ns);
	if (r->enters_chunk) {
		t->slow_chunks = ns > 2 * t->last_ns ? t->slow_chunks + 1 : 0;
		t->clears = t->slow_chunks >= SLOW_CHUNKS;
	}
	t->last_ns = ns;
}

void raftblk_timing_record_ended(struct raftblk_replica *rep, u64 id)
{
	struct raftblk_timing *t = &rep->timing;
	const struct raftblk_timed_record *r = &t->record[id % RAFTBLK_LOG_WRITES];
	u64 ns = rep->now - r->began_at;

	if (!r->began_at)
		return;
	t->log_ns = shorter(t->log_ns, ns);
	t->best_ns = shorter(t->best_ns, ns);
	/* Records that wait for a flush are slow without a queue, and have to share that flush. */
	t->is_busy = !t->flush_ns && ns > BUSY_TIMES * t->best_ns;
	if (rep->params.thin_sectors)
		thin_record_ended(rep, r, ns);
	if (++t->records == SPAN_RECORDS)
		span_ends(rep);
}
