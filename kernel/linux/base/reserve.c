// SPDX-License-Identifier: GPL-2.0
/*
 * The reserves of pages.
 *
 * A volume borrows at most one share of a reserve.  It may keep that for ever, because it has no
 * majority or its disk hangs, or until the volume below it has written.  So a reserve has a share
 * for each volume, up to SHARES.  Beyond that, a work replaces what is lent as soon as the system
 * has memory for it.
 */
#include <linux/mm.h>
#include <linux/moduleparam.h>
#include <linux/mutex.h>
#include <linux/sizes.h>
#include <linux/spinlock.h>
#include <linux/workqueue.h>

#include "payload.h"
#include "reserve.h"

#define SHARES		4
#define SMALL_PAYLOADS	128	/* in a share, of one page each */
#define REFILL_DELAY	(HZ / 10)
#define GFP_REFILL	(GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN)

/* This much memory must be left for programs when a volume has come up. */
#define HEADROOM_BYTES	SZ_16M

/**
 * struct reserve - one of enum raftblk_reserve
 * @share: pages that one volume may borrow
 * @lock: protects the fields below, and the loans
 * @pages: the pages that are not lent, linked by page->lru
 * @nr: their number
 * @wanted: the number that there should be
 */
struct reserve {
	u32 share;
	spinlock_t lock;	/* see above */
	struct list_head pages;
	u32 nr;
	u32 wanted;
};

/* Where pages are large, the small payloads need more of them than the large ones. */
#define SHARE(pages)	((pages) > SMALL_PAYLOADS ? (pages) : SMALL_PAYLOADS)

#define RESERVE(i, payloads) {					\
	.share = SHARE((payloads) * RAFTBLK_PAYLOAD_MAX_PAGES),	\
	.lock = __SPIN_LOCK_UNLOCKED(reserves[i].lock),		\
	.pages = LIST_HEAD_INIT(reserves[i].pages),		\
}

/*
 * A share, in payloads of the largest size.  With 3, requests get through although two slow members
 * hold one message each.  With 2, an entry can be received while another one is read from the ring.
 */
static struct reserve reserves[RAFTBLK_RESERVES] = {
	[RAFTBLK_RESERVE_TX] = RESERVE(RAFTBLK_RESERVE_TX, 3),
	[RAFTBLK_RESERVE_RX] = RESERVE(RAFTBLK_RESERVE_RX, 2),
};

static DEFINE_MUTEX(volumes_lock);	/* held while @volumes changes */
static u32 volumes;

bool raftblk_inject_no_memory;
#ifdef RAFTBLK_INJECT
module_param_named(inject_no_memory, raftblk_inject_no_memory, bool, 0600);
MODULE_PARM_DESC(inject_no_memory, "For tests: payloads and events get no free memory");
#endif

static bool is_short(const struct reserve *r)
{
	return READ_ONCE(r->nr) < READ_ONCE(r->wanted);
}

/* Keep a single page if the reserve lacks any, else free it. */
static void reserve_offer(struct reserve *r, struct page *page)
{
	unsigned long flags;
	bool kept;

	spin_lock_irqsave(&r->lock, flags);
	kept = is_short(r);
	if (kept) {
		list_add(&page->lru, &r->pages);
		WRITE_ONCE(r->nr, r->nr + 1);
	}
	spin_unlock_irqrestore(&r->lock, flags);
	if (!kept)
		put_page(page);
}

/* The caller holds the lock, and knows that there is a page. */
static struct page *reserve_take(struct reserve *r)
{
	struct page *page = list_first_entry(&r->pages, struct page, lru);

	list_del(&page->lru);
	WRITE_ONCE(r->nr, r->nr - 1);
	return page;
}

/* Return false if there is not enough memory. */
static bool reserves_fill(void)
{
	struct reserve *r;
	struct page *page;

	raftblk_for_each(r, reserves) {
		while (is_short(r)) {
			page = raftblk_memory_is_out() ? NULL : alloc_page(GFP_REFILL);
			if (!page)
				return false;
			reserve_offer(r, page);
		}
	}
	return true;
}

static void refill_work(struct work_struct *work)
{
	if (!reserves_fill())
		schedule_delayed_work(to_delayed_work(work), REFILL_DELAY);
}

static DECLARE_DELAYED_WORK(refill, refill_work);

/* Set the size of the reserves for @nr volumes, and free what is too much. */
static void reserves_size(u32 nr)
{
	struct reserve *r;

	lockdep_assert_held(&volumes_lock);
	WRITE_ONCE(volumes, nr);
	raftblk_for_each(r, reserves) {
		spin_lock_irq(&r->lock);
		WRITE_ONCE(r->wanted, min_t(u32, nr, SHARES) * r->share);
		while (r->nr > r->wanted)
			put_page(reserve_take(r));
		spin_unlock_irq(&r->lock);
	}
}

int raftblk_reserve_join(bool urgent)
{
	mutex_lock(&volumes_lock);
	reserves_size(volumes + 1);
	mutex_unlock(&volumes_lock);
	if (urgent) {
		schedule_delayed_work(&refill, REFILL_DELAY);
		return 0;
	}
	if (reserves_fill())
		return 0;
	raftblk_reserve_leave();
	return -ENOMEM;
}

void raftblk_reserve_leave(void)
{
	mutex_lock(&volumes_lock);
	reserves_size(volumes - 1);
	mutex_unlock(&volumes_lock);
}

void raftblk_reserve_exit(void)
{
	cancel_delayed_work_sync(&refill);
}

u32 raftblk_reserve_volumes(void)
{
	return READ_ONCE(volumes);
}

bool raftblk_memory_allows(u64 bytes)
{
	return (u64)si_mem_available() << PAGE_SHIFT >= bytes + HEADROOM_BYTES;
}

/* All or none, because requests that each hold a part of the reserve would wait for each other. */
bool raftblk_reserve_borrow(struct raftblk_loan *loan, struct page **page, u32 nr)
{
	struct reserve *r = &reserves[loan->from];
	unsigned long flags;
	bool lent;
	u32 i;

	spin_lock_irqsave(&r->lock, flags);
	lent = loan->pages + nr <= r->share && nr <= r->nr;
	if (lent) {
		WRITE_ONCE(loan->pages, loan->pages + nr);
		for (i = 0; i < nr; i++)
			page[i] = reserve_take(r);
	}
	spin_unlock_irqrestore(&r->lock, flags);
	if (lent)
		schedule_delayed_work(&refill, REFILL_DELAY);
	return lent;
}

/*
 * The network stack may still hold a reference to a page, for a segment that was not acknowledged
 * yet.  Such a page must not go into the reserve, because its next user would change data that may
 * be sent again.  So only drop our reference to it, and look for another page: somebody may wait.
 */
void raftblk_reserve_free(const struct raftblk_loan *loan, struct page *page)
{
	struct reserve *r = &reserves[loan->from];

	if (likely(!is_short(r))) {
		put_page(page);
	} else if (page_ref_count(page) == 1 && !PageCompound(page)) {
		reserve_offer(r, page);
	} else {
		put_page(page);
		while (is_short(r) && !raftblk_memory_is_out() &&
		       (page = alloc_page(RAFTBLK_GFP_EASY | __GFP_HIGH)))
			reserve_offer(r, page);
	}
}

void raftblk_reserve_repay(struct raftblk_loan *loan, u32 nr)
{
	struct reserve *r = &reserves[loan->from];
	unsigned long flags;

	spin_lock_irqsave(&r->lock, flags);
	WRITE_ONCE(loan->pages, loan->pages - nr);
	spin_unlock_irqrestore(&r->lock, flags);
}
