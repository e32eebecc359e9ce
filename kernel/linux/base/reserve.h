/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Pages that all volumes share, for times when the system has no free memory.  See "When memory is
 * short" in Documentation/internals/memory.md.
 */
#ifndef RAFTBLK_RESERVE_H
#define RAFTBLK_RESERVE_H

#include <linux/gfp.h>
#include <linux/kconfig.h>
#include <linux/types.h>

/*
 * Allocate without waiting, and never from the system's emergency reserves, because a volume might
 * use them up.  __GFP_NOMEMALLOC forbids them even to tasks that have PF_MEMALLOC, such as the
 * worker, or a submitter that reclaims memory.
 */
#define RAFTBLK_GFP_EASY	(GFP_NOWAIT | __GFP_NOWARN | __GFP_NOMEMALLOC)

/* Is fault injection built in?  See also raftblk_lower_debugfs(). */
#define RAFTBLK_INJECTS	__is_defined(RAFTBLK_INJECT)

extern bool raftblk_inject_no_memory;

/* For tests: shall payloads and events behave as if the system had no free memory? */
static inline bool raftblk_memory_is_out(void)
{
	return RAFTBLK_INJECTS && unlikely(READ_ONCE(raftblk_inject_no_memory));
}

/*
 * There are two reserves, because requests that wait for a majority must not use up the memory that
 * is needed to reach the majority.
 */
enum raftblk_reserve {
	RAFTBLK_RESERVE_TX,	/* for requests of this node */
	RAFTBLK_RESERVE_RX,	/* for the worker: data from peers, or from the ring */
	RAFTBLK_RESERVES
};

/* What one volume has borrowed from one reserve.  Changed only under the reserve's lock. */
struct raftblk_loan {
	enum raftblk_reserve from;
	u32 pages;
};

/*
 * A volume comes up, or has gone.  These may sleep.  The first returns 0 or -ENOMEM.
 *
 * @urgent is for the client to which a device moves.  It can borrow from the share of the copy, so
 * its own share is filled later, when the system has the memory.
 */
int raftblk_reserve_join(bool urgent);
void raftblk_reserve_leave(void);

/* The module is unloaded. */
void raftblk_reserve_exit(void);

/* The number of volumes that have joined. */
u32 raftblk_reserve_volumes(void);

/* Will the machine still have room to work if a volume that comes up takes @bytes more? */
bool raftblk_memory_allows(u64 bytes);

/* The rest is for any context. */

/* Get all @nr pages, or none.  Return false if the volume has its share, or the reserve is out. */
bool raftblk_reserve_borrow(struct raftblk_loan *loan, struct page **page, u32 nr);

/* Free a page or a block of pages, whether it was borrowed or not. */
void raftblk_reserve_free(const struct raftblk_loan *loan, struct page *page);

/* @nr pages that were borrowed have been freed. */
void raftblk_reserve_repay(struct raftblk_loan *loan, u32 nr);

#endif /* RAFTBLK_RESERVE_H */
