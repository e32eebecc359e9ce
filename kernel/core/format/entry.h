/* SPDX-License-Identifier: GPL-2.0 */
/* Entries of the log in memory, and their payloads. */
#ifndef RAFTBLK_ENTRY_H
#define RAFTBLK_ENTRY_H

#include "../base/port.h"
#include "../../uapi/raftblk_disk.h"

#define RAFTBLK_ENTRY_MAX_BYTES	(4U << 20)	/* payload of one entry, at most */
#define RAFTBLK_INDEX_MAX	(1ULL << 62)	/* maximum index and term; sums do not overflow */
#define RAFTBLK_NO_POS		(~0ULL)		/* position of an entry that is in no record yet */

#define RAFTBLK_MAP_BYTES	4096

struct raftblk_payload;		/* opaque: the kernel module and the simulator each define it */

/**
 * struct raftblk_payload_ops - what the core can do with payloads
 * @get: take a reference
 * @put: drop a reference; the last one frees the payload.  @p may be NULL.  Never sleeps
 * @alloc: return a new zeroed payload of @bytes (at most RAFTBLK_SECTIONS_BYTES) with one
 *	reference, or NULL
 * @alloc_spare: the same, but up to the size of a request, and never from memory that is reserved
 *	for writes
 * @map: return the address of up to RAFTBLK_MAP_BYTES of the payload, from @offset on, which is a
 *	multiple of that
 * @ctx: argument for @alloc and @alloc_spare
 *
 * The core hashes payloads, reads those of configurations and sections, and uses some as memory.
 */
struct raftblk_payload_ops {
	void (*get)(struct raftblk_payload *p);
	void (*put)(struct raftblk_payload *p);
	struct raftblk_payload *(*alloc)(void *ctx, u32 bytes);
	struct raftblk_payload *(*alloc_spare)(void *ctx, u32 bytes);
	void *(*map)(struct raftblk_payload *p, u32 offset);
	void *ctx;
};

/* Flags in struct raftblk_entry.state.  The replica sets them. */
#define RAFTBLK_ENTRY_LOADING	0x01	/* payload is being read from the ring */
#define RAFTBLK_ENTRY_APPLYING	0x02	/* entry is being applied; reads use its payload */
#define RAFTBLK_ENTRY_PINNED	0x04	/* payload was read from the ring and is still needed */

/**
 * struct raftblk_entry - an entry of the log: one operation
 * @term: term in which the entry was created
 * @token: of a write: index of the entry that allowed it.  Of that entry: the opener's nonce
 * @sector: first sector that the entry changes; some operations use this field for something else,
 *	see RAFTBLK_OP_*
 * @nsect: number of sectors that the entry changes
 * @bytes: length of the payload
 * @crc: CRC32C of the payload
 * @stamp: see raftblk_entry_mark()
 * @op: RAFTBLK_OP_*
 * @state: RAFTBLK_ENTRY_*
 * @in_slots: the payload is not in the ring, so @slot counts instead of @pos
 * @at_ms: on the leader that created the entry: lower 32 bits of the time in ms when it did so
 * @rec_prev_crc: header CRC of the record before @rec_pos
 * @rec_pos: ring position of the record that holds the entry, or RAFTBLK_NO_POS
 * @pos: ring position of the payload, a multiple of the log's alignment, or RAFTBLK_NO_POS
 * @slot: see struct raftblk_disk_desc
 * @payload: the payload, to which the log holds one reference; NULL if it is only on disk, or if
 *	the entry has none
 */
struct raftblk_entry {
	u64 term;
	u64 token;
	u64 sector;
	u32 nsect;
	u32 bytes;
	u32 crc;
	u16 stamp;
	u8 op;
	u8 state:7;
	bool in_slots:1;
	u32 rec_prev_crc;
	u32 at_ms;
	u64 rec_pos;
	union {
		u64 pos;
		u32 slot[2];
	};
	struct raftblk_payload *payload;
};

/* The index and the term of an entry. */
struct raftblk_point {
	u64 index;
	u64 term;
};

/* Is a log that ends with @end at least as new as one that ends with @p (Raft thesis, 3.6.1)? */
static inline bool raftblk_reaches(struct raftblk_point end, struct raftblk_point p)
{
	return end.term > p.term || (end.term == p.term && end.index >= p.index);
}

/*
 * Return 24 bits that depend on what the entry writes, but never 0.  If a machine is set back to a
 * snapshot with its memory while it leads, it uses the same indices in the same term again.  This
 * number tells such entries apart.
 *
 * The CRC is not enough for that: all blocks that end with their own CRC have the same one.  So a
 * write also has a stamp, which comes from the nanosecond in which it got its number.
 */
u32 raftblk_entry_mark(const struct raftblk_entry *e);

void raftblk_entry_encode(const struct raftblk_entry *e, struct raftblk_disk_desc *d);

/**
 * raftblk_entry_decode() - check and decode a descriptor
 * @max_sector: end of the volume; a data operation must lie below it.  Pass ~0 if it is unknown how
 *	large the volume was when the entry was made, for example in recovery
 *
 * Sector, nsect, bytes and crc must be 0 where the operation does not use them (RAFTBLK_OP_*).  The
 * term must not be 0.
 *
 * Return: 0, or -EPROTO if any field is out of range; then @e is undefined.
 */
int raftblk_entry_decode(struct raftblk_entry *e, const struct raftblk_disk_desc *d,
			 u64 max_sector);

static inline bool raftblk_entry_is_data(const struct raftblk_entry *e)
{
	return e->op == RAFTBLK_OP_WRITE || e->op == RAFTBLK_OP_DISCARD ||
	       e->op == RAFTBLK_OP_ZERO;
}

#define RAFTBLK_ZERO_KINDS	2

/* 0 for a DISCARD, 1 for a ZERO.  A device may be fast at one, and slow at the other. */
static inline u32 raftblk_zero_kind(u8 op)
{
	return op == RAFTBLK_OP_ZERO;
}

static inline bool raftblk_entry_is_zeroes(const struct raftblk_entry *e)
{
	return e->op == RAFTBLK_OP_DISCARD || e->op == RAFTBLK_OP_ZERO;
}

/* How much of the ring the payload takes, once the entry is in a record. */
static inline u32 raftblk_entry_ring_bytes(const struct raftblk_entry *e)
{
	return e->in_slots ? 0 : e->bytes;
}

/* How much memory the payload takes.  Even a small one takes a whole page. */
static inline u32 raftblk_entry_memory(const struct raftblk_entry *e)
{
	return round_up(e->bytes, RAFTBLK_PAGE_BYTES);
}

static inline bool raftblk_entry_overlaps(const struct raftblk_entry *a,
					  u64 sector, u32 nsect)
{
	return a->sector < sector + nsect && sector < a->sector + a->nsect;
}

#endif /* RAFTBLK_ENTRY_H */
