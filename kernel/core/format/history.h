/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The history says which blocks of 4 KiB each entry has changed.  It takes 8 bytes for an entry, so
 * it reaches back much further than the log.  With it, a member that was away fetches only the
 * blocks that it has missed.  See "The history" in Documentation/internals/catch-up.md.
 *
 * - Span: the blocks that one entry touches, as a number, see struct raftblk_disk_history.
 * - Page: 4 KiB of the history.  Page n has the entries from n * RAFTBLK_HISTORY_PAGE_SPANS on.
 */
#ifndef RAFTBLK_HISTORY_H
#define RAFTBLK_HISTORY_H

#include "vmap.h"

#define RAFTBLK_HISTORY_PAGE_SECTORS	(RAFTBLK_META_BYTES / 512)
#define RAFTBLK_HISTORY_PAGE_SPANS	(RAFTBLK_HISTORY_PAGE_SECTORS * RAFTBLK_HISTORY_SPANS)

struct raftblk_history_page {
	struct raftblk_disk_history sector[RAFTBLK_HISTORY_PAGE_SECTORS];
};

/**
 * struct raftblk_history_run - pages that lie one after the other on the member's device
 * @sector: where the first one is
 * @pages: how many there are
 */
struct raftblk_history_run {
	u64 sector;
	u32 pages;
};

/* How many pages the member's device has room for.  A new page takes the place of the oldest. */
u64 raftblk_history_room(const struct raftblk_super *s);

/* Where page @nr is, with up to @pages - 1 that follow it.  It is empty if there is no room. */
struct raftblk_history_run raftblk_history_run(const struct raftblk_super *s, u64 nr, u64 pages);

/* The number of the page that has entry @index. */
static inline u64 raftblk_history_page_of(u64 index)
{
	return div64_u64(index, RAFTBLK_HISTORY_PAGE_SPANS);
}

/* The span of @e, which is unknown if @e is NULL. */
u64 raftblk_span_of(const struct raftblk_entry *e);

static inline u64 raftblk_span_first(u64 span)
{
	return span >> RAFTBLK_SPAN_LENGTH_BITS;
}

static inline u64 raftblk_span_end(u64 span)
{
	return raftblk_span_first(span) + (span & ((1U << RAFTBLK_SPAN_LENGTH_BITS) - 1));
}

/* @at: the place of an entry in its page, below RAFTBLK_HISTORY_PAGE_SPANS */
static inline u64 raftblk_history_get(const struct raftblk_history_page *p, u32 at)
{
	return le64_to_cpu(p->sector[at / RAFTBLK_HISTORY_SPANS].span[at % RAFTBLK_HISTORY_SPANS]);
}

static inline void raftblk_history_set(struct raftblk_history_page *p, u32 at, u64 span)
{
	p->sector[at / RAFTBLK_HISTORY_SPANS].span[at % RAFTBLK_HISTORY_SPANS] = cpu_to_le64(span);
}

/* Make the spans from place @at on unknown. */
void raftblk_history_clear(struct raftblk_history_page *p, u32 at);

/* Make @p ready to be written as page @nr of the volume @uuid. */
void raftblk_history_seal(struct raftblk_history_page *p, const u8 *uuid, u64 nr);

/* @p was read from the place of page @nr.  Make the spans unknown where it is something else. */
void raftblk_history_check(struct raftblk_history_page *p, const u8 *uuid, u64 nr);

#endif /* RAFTBLK_HISTORY_H */
