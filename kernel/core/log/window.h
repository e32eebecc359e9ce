/* SPDX-License-Identifier: GPL-2.0 */
/* Reading records from the ring, for recovery. */
#ifndef RAFTBLK_WINDOW_H
#define RAFTBLK_WINDOW_H

#include "log.h"

/**
 * struct raftblk_window - a part of the ring, in memory
 * @buf: the sectors of this part; has room for @max sectors
 * @sectors: number of sectors in @buf
 * @pos: ring position of the first sector in @buf
 * @header: the last header that was read; has room for RAFTBLK_RECORD_HEADER_MAX bytes
 * @bad, @nr_bad: the last read that failed: its first sector, counted from the start of the ring,
 *	and its length.  A read that includes all these sectors fails at once, because the disk may
 *	take seconds to report the error again
 * @careful: do not read ahead below this position, because reading ahead has failed there
 * @failed: how often raftblk_window_read() has returned -EBADMSG
 */
struct raftblk_window {
	const struct raftblk_log *log;
	const struct raftblk_reader *rd;
	u8 *buf;
	u32 max;
	u32 sectors;
	u64 pos;
	struct raftblk_disk_record *header;
	u64 bad;
	u32 nr_bad;
	u64 careful;
	u32 failed;
};

/*
 * Read @nsect sectors at @pos, and read ahead.  @p will point to the data.  Return -EBADMSG only if
 * these sectors are unreadable, not if later ones are.
 */
int raftblk_window_read(struct raftblk_window *w, u64 pos, u32 nsect, const void **p);

/*
 * Read the header of the record at @pos into w->header.  Return -EBADMSG if there is no header with
 * a valid CRC.  The position that the header states is not checked.
 */
int raftblk_window_header(struct raftblk_window *w, u64 pos);

/* Return -EBADMSG if the disk does not have the payload of @e, which is entry @i of w->header. */
int raftblk_window_payload(struct raftblk_window *w, const struct raftblk_entry *e, u32 i);

#endif /* RAFTBLK_WINDOW_H */
