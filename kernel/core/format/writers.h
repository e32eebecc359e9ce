/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The table of writers: who may write, and how many writes of each writer are in the log.
 *
 * The table follows from the entries alone, through raftblk_writers_step().  So all members have
 * the same table at the same index.  See Documentation/internals/writers.md.
 */
#ifndef RAFTBLK_WRITERS_H
#define RAFTBLK_WRITERS_H

#include "entry.h"
#include "meta.h"

/* A row, see struct raftblk_disk_writer. */
struct raftblk_writer {
	u32 node;
	u32 flags;
	u64 version;
	u64 token;
	u64 nonce;
	u64 count;
	u32 mark;
};

/**
 * struct raftblk_writers - the table
 * @owner: the only writer of a volume that is not shared
 * @stored: the volume has RAFTBLK_FEATURE_WRITERS.  Without it, the table has only the owner's row,
 *	and that counts from the snapshot with which this member began
 * @shared: several machines may write
 * @room: how many rows there may be
 * @row: @nr of them
 */
struct raftblk_writers {
	struct raftblk_owner owner;
	bool stored;
	bool shared;
	u32 room;
	u32 nr;
	struct raftblk_writer row[RAFTBLK_USER_ROWS];
};

/* Get the table as of a snapshot. */
void raftblk_writers_load(struct raftblk_writers *t, const struct raftblk_snapshot *s);
/* Put the table into the snapshot of the same index. */
void raftblk_writers_store(const struct raftblk_writers *t, struct raftblk_snapshot *s);

/* Go on to entry @e at @index.  Return false if it is a write that nobody was allowed to make. */
bool raftblk_writers_step(struct raftblk_writers *t, const struct raftblk_entry *e, u64 index);

/* May the next entry be a write with @token? */
bool raftblk_writers_allow(const struct raftblk_writers *t, u64 token);

/* Return the row of @node, or one that is all zeros. */
const struct raftblk_writer *raftblk_writers_find(const struct raftblk_writers *t, u32 node);

/* In a shard, where nonces are epochs: return the highest one that any claim has had. */
u64 raftblk_writers_epoch(const struct raftblk_writers *t);

/* The length of the section that holds the table, in a volume with @features. */
u32 raftblk_writers_bytes(u64 features);

/* Has @node a row, or could it get one? */
static inline bool raftblk_writers_have_room(const struct raftblk_writers *t, u32 node)
{
	return t->nr < t->room || raftblk_writers_find(t, node)->node;
}

static inline bool raftblk_writer_writes(const struct raftblk_writer *w)
{
	return w->flags & RAFTBLK_WRITER_WRITES;
}

static inline bool raftblk_writer_is_banned(const struct raftblk_writer *w)
{
	return w->flags & RAFTBLK_WRITER_BANNED;
}

/* The running mark of a row after one more write. */
static inline u32 raftblk_writer_mark(u32 before, const struct raftblk_entry *e)
{
	return before * 31 + raftblk_entry_mark(e);
}

/* An OWNER entry makes @node the only writer, or nobody if it is 0. */
static inline struct raftblk_entry raftblk_owner_entry(u32 node, u64 nonce)
{
	return (struct raftblk_entry){ .op = RAFTBLK_OP_OWNER, .sector = node, .token = nonce };
}

/* Make an ACCESS entry.  @what: RAFTBLK_ACCESS_* */
static inline struct raftblk_entry raftblk_access_entry(u32 what, u32 node, u64 nonce)
{
	return (struct raftblk_entry){
		.op = RAFTBLK_OP_ACCESS,
		.sector = (u64)what << 32 | node,
		.token = nonce,
	};
}

void raftblk_writer_encode(const struct raftblk_writer *w, struct raftblk_disk_writer *d);
void raftblk_writer_decode(struct raftblk_writer *w, const struct raftblk_disk_writer *d);

#endif /* RAFTBLK_WRITERS_H */
