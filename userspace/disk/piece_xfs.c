// SPDX-License-Identifier: GPL-2.0
/*
 * xfs_growfs commits the new size to the log, and the superblock follows later.  No flag says that
 * XFS is clean: it is if the last record of its log is that of an unmount.
 */
#include "piece.h"

/* In the superblock */
enum { BLOCK_SIZE = 4, BLOCKS = 8, REALTIME_BLOCKS = 16, LOG_START = 48, GROUP_BLOCKS = 84,
       LOG_BLOCKS = 96, GROUP_SHIFT = 124 };
/* In the header of a record */
enum { RECORD_CYCLE = 4, RECORD_VERSION = 8, RECORD_BYTES = 12, RECORD_OPERATIONS = 40,
       RECORD_BUFFER = 320 };

#define RECORD_MAGIC		0xfeedbabe
#define RECORD_SECTORS_MAX	1024
#define BYTES_PER_HEADER	(32U << 10)
#define OPERATION_FLAGS		9
#define FLAG_UNMOUNT		0x20

/* A ring of @sectors.  @sector has the one that was read last. */
struct xfs_log {
	struct piece *piece;
	u64 start;
	u64 sectors;
	u8 sector[512];
};

/* Read a sector.  Return whether a record begins there. */
static bool log_read(struct xfs_log *log, u64 n)
{
	piece_read(log->piece, log->start + n % log->sectors * 512, log->sector, 512);
	return piece_big(log->sector, 4) == RECORD_MAGIC;
}

/* Each sector says in which round through the ring it was written. */
static u32 log_cycle(struct xfs_log *log, u64 n)
{
	return piece_big(log->sector + (log_read(log, n) ? RECORD_CYCLE : 0), 4);
}

/* The first sector that the newest round has not reached */
static u64 log_head(struct xfs_log *log)
{
	u64 reached = 0, head = log->sectors;
	u32 newest = log_cycle(log, 0);

	while (head - reached > 1) {
		u64 middle = (reached + head) / 2;

		if (log_cycle(log, middle) == newest)
			reached = middle;
		else
			head = middle;
	}
	return head;
}

static bool log_is_clean(struct xfs_log *log)
{
	u64 end = log_head(log) + log->sectors, at = end - 1, headers = 1;
	const u8 *s = log->sector;

	while (!log_read(log, at))
		if (!at-- || end - at > RECORD_SECTORS_MAX)
			return false;
	if (piece_big(s + RECORD_VERSION, 4) & 2)
		headers = max_t(u64, 1, DIV_ROUND_UP(piece_big(s + RECORD_BUFFER, 4),
						     BYTES_PER_HEADER));
	if (piece_big(s + RECORD_OPERATIONS, 4) != 1 ||
	    at + headers + DIV_ROUND_UP(piece_big(s + RECORD_BYTES, 4), 512) != end)
		return false;
	log_read(log, at + headers);
	return s[OPERATION_FLAGS] & FLAG_UNMOUNT;
}

void piece_xfs(struct piece *p)
{
	struct xfs_log log = { .piece = p };
	u64 block, first, group;
	u8 super[512];
	u32 shift;

	piece_read(p, 0, super, sizeof(super));
	block = piece_big(super + BLOCK_SIZE, 4);
	p->bytes = piece_big(super + BLOCKS, 8) * block;
	first = piece_big(super + LOG_START, 8);
	if (piece_big(super + REALTIME_BLOCKS, 8))
		p->part = "has a realtime device";
	if (!first)
		p->part = "has its log on another device";

	/* The number of a block has that of its allocation group in the upper bits. */
	shift = super[GROUP_SHIFT] & 63;
	group = first >> shift;
	log.start = (group * piece_big(super + GROUP_BLOCKS, 4) + first - (group << shift)) * block;
	log.sectors = piece_big(super + LOG_BLOCKS, 4) * block / 512;
	p->exact = first && log.sectors;
	p->unclean = p->exact && !log_is_clean(&log);
}
