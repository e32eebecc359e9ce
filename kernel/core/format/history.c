// SPDX-License-Identifier: GPL-2.0
/* The history on disk: where it is, and its pages. */
#include "../base/crc.h"
#include "history.h"

static_assert(sizeof(struct raftblk_disk_history) == 512, "sector of the history");

/*
 * The version map has room to grow, and the history takes the last three quarters of that room.  So
 * it stays in its place until the volume has grown so much that the map needs more than a quarter.
 */
u64 raftblk_history_room(const struct raftblk_super *s)
{
	u64 room = raftblk_vmap_room(s);

	room -= min(room, max(room / 4, raftblk_vmap_sectors(s)));
	return room / RAFTBLK_HISTORY_PAGE_SECTORS;
}

struct raftblk_history_run raftblk_history_run(const struct raftblk_super *s, u64 nr, u64 pages)
{
	u64 end = s->vmap_start + round_down(raftblk_vmap_room(s), RAFTBLK_HISTORY_PAGE_SECTORS);
	u64 room = raftblk_history_room(s), place;

	if (!room)
		return (struct raftblk_history_run){ };
	div64_u64_rem(nr, room, &place);
	return (struct raftblk_history_run){
		.sector = end - (room - place) * RAFTBLK_HISTORY_PAGE_SECTORS,
		.pages = min(pages, room - place),
	};
}

u64 raftblk_span_of(const struct raftblk_entry *e)
{
	u64 first, length;

	if (!e)
		return RAFTBLK_SPAN_UNKNOWN;
	if (!raftblk_entry_is_data(e))
		return 0;
	first = e->sector / RAFTBLK_BLOCK_SECTORS;
	length = (e->sector + e->nsect - 1) / RAFTBLK_BLOCK_SECTORS + 1 - first;
	if (first >> (64 - RAFTBLK_SPAN_LENGTH_BITS) || length >> RAFTBLK_SPAN_LENGTH_BITS)
		return RAFTBLK_SPAN_UNKNOWN;
	return first << RAFTBLK_SPAN_LENGTH_BITS | length;
}

void raftblk_history_clear(struct raftblk_history_page *p, u32 at)
{
	for (; at < RAFTBLK_HISTORY_PAGE_SPANS; at++)
		raftblk_history_set(p, at, RAFTBLK_SPAN_UNKNOWN);
}

void raftblk_history_seal(struct raftblk_history_page *p, const u8 *uuid, u64 nr)
{
	u64 first = nr * RAFTBLK_HISTORY_PAGE_SPANS;
	struct raftblk_disk_history *d;

	raftblk_for_each(d, p->sector) {
		d->magic = cpu_to_le32(RAFTBLK_HISTORY_MAGIC);
		memcpy(d->uuid, uuid, sizeof(d->uuid));
		d->first_index = cpu_to_le64(first);
		d->crc = cpu_to_le32(crc_of(d));
		first += RAFTBLK_HISTORY_SPANS;
	}
}

void raftblk_history_check(struct raftblk_history_page *p, const u8 *uuid, u64 nr)
{
	u64 first = nr * RAFTBLK_HISTORY_PAGE_SPANS;
	struct raftblk_disk_history *d;

	raftblk_for_each(d, p->sector) {
		if (le32_to_cpu(d->magic) != RAFTBLK_HISTORY_MAGIC ||
		    memcmp(d->uuid, uuid, sizeof(d->uuid)) ||
		    le64_to_cpu(d->first_index) != first || le32_to_cpu(d->crc) != crc_of(d))
			memset(d->span, 0xff, sizeof(d->span));
		first += RAFTBLK_HISTORY_SPANS;
	}
}
