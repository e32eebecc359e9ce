/* SPDX-License-Identifier: GPL-2.0 */
/* Fields of a record's header.  The caller has checked the CRC, but not the record's position. */
#ifndef RAFTBLK_RECORD_H
#define RAFTBLK_RECORD_H

#include "../format/entry.h"
#include "../format/meta.h"

static inline u64 rec_first(const struct raftblk_disk_record *d)
{
	return le64_to_cpu(d->first_index);
}

/* The entry before the record. */
static inline struct raftblk_point rec_prev(const struct raftblk_disk_record *d)
{
	return (struct raftblk_point){ rec_first(d) - 1, le64_to_cpu(d->prev_term) };
}

/* The last entry of the record. */
static inline struct raftblk_point rec_end(const struct raftblk_disk_record *d)
{
	u32 nr = le16_to_cpu(d->nr);

	return (struct raftblk_point){ rec_first(d) + nr - 1, le64_to_cpu(d->desc[nr - 1].term) };
}

/* Was the record written for position @pos, and is its first index valid? */
static inline bool rec_is_at(const struct raftblk_disk_record *d, u64 pos)
{
	return le64_to_cpu(d->pos) == pos && rec_first(d) && rec_first(d) <= RAFTBLK_INDEX_MAX;
}

/* The length of the record in the ring.  Records start at multiples of @align sectors. */
static inline u64 rec_sectors(const struct raftblk_disk_record *d, u32 align)
{
	return le16_to_cpu(d->header_sectors) +
	       round_up((u64)le32_to_cpu(d->payload_sectors), align);
}

#endif /* RAFTBLK_RECORD_H */
