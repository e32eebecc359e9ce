// SPDX-License-Identifier: GPL-2.0
/*
 * The budget bounds the memory of a device's requests (rule 21).
 *
 * Requests get room in the order in which they came.  Whoever frees room charges it to them, and
 * wakes only those.  So a task that gets no processor holds up nobody behind it.
 */
#include "request.h"

struct waiter {
	struct list_head link;
	struct raftblk_blk_req *br;
	u32 bytes;
	struct completion charged;
};

/* As long as some room is left, even a request that needs more gets through. */
static bool budget_charge(struct raftblk_blk_req *br, u32 bytes)
{
	struct raftblk_gendisk *d = br->vol->disk;
	s64 charged = atomic64_read(&d->charged);

	do {
		if (charged >= d->budget)
			return false;
	} while (!atomic64_try_cmpxchg(&d->charged, &charged, charged + bytes));
	br->charged = bytes;
	return true;
}

static void budget_grant(struct raftblk_gendisk *d)
{
	struct waiter *w, *next;
	unsigned long flags;

	spin_lock_irqsave(&d->waiters_lock, flags);
	list_for_each_entry_safe(w, next, &d->waiters, link) {
		if (!budget_charge(w->br, w->bytes))
			break;
		list_del(&w->link);
		complete(&w->charged);
	}
	spin_unlock_irqrestore(&d->waiters_lock, flags);
}

bool raftblk_budget_try(struct raftblk_blk_req *br, u32 bytes)
{
	return list_empty(&br->vol->disk->waiters) && budget_charge(br, bytes);
}

void raftblk_budget_wait(struct raftblk_blk_req *br, u32 bytes)
{
	struct waiter w = { .br = br, .bytes = bytes };
	struct raftblk_gendisk *d = br->vol->disk;

	init_completion(&w.charged);
	spin_lock_irq(&d->waiters_lock);
	list_add_tail(&w.link, &d->waiters);
	spin_unlock_irq(&d->waiters_lock);
	/* Pairs with raftblk_budget_return(): that sees this waiter, or this sees its room. */
	smp_mb();
	budget_grant(d);
	wait_for_completion(&w.charged);
}

void raftblk_budget_return(struct raftblk_blk_req *br)
{
	struct raftblk_gendisk *d = br->vol->disk;

	atomic64_sub(br->charged, &d->charged);
	smp_mb__after_atomic();		/* pairs with raftblk_budget_wait() */
	if (!list_empty(&d->waiters))
		budget_grant(d);
	if (wq_has_sleeper(&d->room))
		wake_up_all(&d->room);
}
