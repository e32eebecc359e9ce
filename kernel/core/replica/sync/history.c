// SPDX-License-Identifier: GPL-2.0
/*
 * Keeping the history, see format/history.h.
 *
 * The log has all entries after the last checkpoint.  So their spans are taken from there, and are
 * written before the next checkpoint.  A write by a user costs nothing until then.
 */
#include "sync.h"

static u32 place_of(u64 index)
{
	return index - raftblk_history_page_of(index) * RAFTBLK_HISTORY_PAGE_SPANS;
}

/* Go on after entry @index, and know nothing of the entries up to it. */
void raftblk_history_restart(struct raftblk_replica *rep, u64 index)
{
	rep->history.saved = index;
	raftblk_history_clear(&rep->history.tail, 0);
}

u64 raftblk_replica_history_tail(const struct raftblk_replica *rep)
{
	return raftblk_history_run(&rep->super, raftblk_history_page_of(rep->history.saved),
				   1).sector;
}

void raftblk_replica_history_found(struct raftblk_replica *rep, const void *page)
{
	struct raftblk_history *h = &rep->history;

	memcpy(&h->tail, page, sizeof(h->tail));
	raftblk_history_check(&h->tail, rep->super.uuid, raftblk_history_page_of(h->saved));
}

/* The first entry whose span is in memory.  Earlier ones have to be read from the disk. */
u64 raftblk_history_in_memory(const struct raftblk_replica *rep)
{
	return rep->history.saved - place_of(rep->history.saved);
}

/* The span of a committed entry, from raftblk_history_in_memory() on. */
u64 raftblk_history_span(struct raftblk_replica *rep, u64 index)
{
	if (index <= rep->history.saved)
		return raftblk_history_get(&rep->history.tail, place_of(index));
	return raftblk_span_of(raftblk_log_entry(&rep->log, index));
}

/*
 * Hand out the next write for a checkpoint as of entry @index.  Return false if all are done, or if
 * one is in flight.
 */
bool raftblk_history_next(struct raftblk_replica *rep, u64 index, struct raftblk_action *a)
{
	struct raftblk_history *h = &rep->history;
	u64 first = raftblk_history_page_of(h->saved + 1), pages;

	/* If a catch-up begins, the checkpoint is ahead, and the log has other entries there. */
	index = min(index, rep->applied.index);
	if (h->writing || h->saved >= index)
		return false;
	pages = min_t(u64, raftblk_history_page_of(index) + 1 - first, RAFTBLK_HISTORY_IO_PAGES);
	a->run = raftblk_history_run(&rep->super, first, pages);
	if (!a->run.pages || !(rep->ini.features & rep->feature.marked & RAFTBLK_FEATURE_HISTORY)) {
		raftblk_history_restart(rep, index);
		return false;
	}
	a->type = RAFTBLK_ACT_HISTORY_WRITE;
	h->writing = min(index, (first + a->run.pages) * RAFTBLK_HISTORY_PAGE_SPANS - 1);
	return true;
}

void raftblk_replica_history_encode(struct raftblk_replica *rep, void *buf)
{
	struct raftblk_history *h = &rep->history;
	struct raftblk_history_page *page = buf;
	const struct raftblk_entry *e;
	u32 at;

	while (h->saved < h->writing) {
		at = place_of(h->saved + 1);
		while (at < RAFTBLK_HISTORY_PAGE_SPANS && h->saved < h->writing) {
			e = raftblk_log_entry(&rep->log, ++h->saved);
			raftblk_history_set(&h->tail, at++, raftblk_span_of(e));
		}
		raftblk_history_clear(&h->tail, at);
		raftblk_history_seal(&h->tail, rep->super.uuid, raftblk_history_page_of(h->saved));
		*page++ = h->tail;
	}
}

void raftblk_replica_history_written(struct raftblk_replica *rep, u64 now, int status)
{
	raftblk_disk_ended(rep, now, RAFTBLK_ACT_HISTORY_WRITE);
	rep->history.writing = 0;
	if (status)
		raftblk_replica_fault(rep, status);
}
