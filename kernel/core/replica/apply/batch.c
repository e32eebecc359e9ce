// SPDX-License-Identifier: GPL-2.0
/*
 * Which entries of a batch to write, and in which order.
 *
 * A batch counts as applied only as a whole, so it does not matter what the data area contains
 * until the batch has ended.  Therefore an entry need not be written if a later one of the same
 * batch covers it.
 */
#include "apply.h"

static int cmp_place(const void *x, const void *y, const void *unused)
{
	const struct raftblk_batch_item *a = x, *b = y;

	if (a->sector != b->sector)
		return a->sector < b->sector ? -1 : 1;
	if (a->nsect != b->nsect)
		return a->nsect > b->nsect ? -1 : 1;
	return a->nr > b->nr ? -1 : 1;
}

static int cmp_index(const void *x, const void *y, const void *unused)
{
	const struct raftblk_batch_item *a = x, *b = y;

	return a->nr < b->nr ? -1 : 1;
}

static u64 item_end(const struct raftblk_batch_item *a)
{
	return a->sector + a->nsect;
}

/* Is @a newer than @b, and does it cover all of @b?  @a must not begin after @b. */
static bool item_covers(const struct raftblk_batch_item *a, const struct raftblk_batch_item *b)
{
	return a->nr > b->nr && item_end(a) >= item_end(b);
}

/* The items are sorted by sector.  Sort each group of items that overlap by index. */
static void sort_groups(struct raftblk_batch_item *item, u32 nr)
{
	u32 first, next;
	u64 end;

	for (first = 0; first < nr; first = next) {
		end = item_end(&item[first]);
		for (next = first + 1; next < nr && item[next].sector < end; next++)
			end = max(end, item_end(&item[next]));
		if (next - first > 1)
			sort_r(item + first, next - first, sizeof(*item), cmp_index, NULL, NULL);
	}
}

/*
 * Remove the items that need not be written, and return how many are left.  Sort the remaining
 * items by sector, so that the block layer can merge neighbours.  But if any of them overlap, set
 * @overlap, and sort the items by index instead, so that the newest data is written last.  On a
 * @thin volume, only those that overlap lose their place, because neighbours may fill a chunk.
 *
 * Each item is compared only with the last one that was kept.  So some covered items may be written
 * nevertheless, which does no harm.
 */
u32 raftblk_batch_choose(struct raftblk_batch_item *item, u32 nr, bool thin, bool *overlap)
{
	u32 i, kept = 0;
	u64 end = 0;

	*overlap = false;
	if (nr > 1)
		sort_r(item, nr, sizeof(*item), cmp_place, NULL, NULL);
	for (i = 0; i < nr; i++) {
		if (kept && item_covers(&item[kept - 1], &item[i]))
			continue;
		*overlap |= item[i].sector < end;
		end = max(end, item_end(&item[i]));
		item[kept++] = item[i];
	}
	if (*overlap && thin)
		sort_groups(item, kept);
	else if (*overlap)
		sort_r(item, kept, sizeof(*item), cmp_index, NULL, NULL);
	return kept;
}
