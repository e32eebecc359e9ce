/* SPDX-License-Identifier: GPL-2.0 */
/*
 * One member of three, W1, whose peers are played by the test: 2 leads, and 3 is a source of
 * chunks.
 */
#ifndef PEERS_H
#define PEERS_H

#include "world.h"
#include "../../kernel/core/msg/wire.h"

/* Send it a message.  Without a term, it is in the member's own. */
void tell(struct raftblk_msg m, u32 from);

/* The newest message of this type that it sent, or one of type 0; and how many there were. */
struct raftblk_msg sent_by(const struct world *w, u8 type);
struct raftblk_msg sent(u8 type);
u32 nr_sent(u8 type);

/* How many whole chunks it has fetched. */
u64 chunks_done(const struct world *w);

/* W1 follows 2, and has @nr committed entries that write to sector 0. */
void follow(u32 nr);
void follow_with(u32 nr, u32 extent_sectors);
/* 2 sends an entry, and says that everything before it is committed. */
void append_after(u64 index, struct raftblk_entry *e);

/* The steps of a catch-up: 2 says that W1 is behind, and names a boundary; 3 lists chunks. */
void behind(void);
void boundary(u64 index);
void boundary_of(u64 index, u64 sectors);	/* the volume has this size there */
void boundary_from(u32 leader, u64 index, u64 sectors);
void list(const __le64 *chunk, u32 nr);
/* All of them.  The boundary is 50, and only the first chunk has changed. */
void lists_first_chunk(void);
/* 3 answers the newest FETCH: the first block differs, and is full of @fill. */
void data(u64 chunk, u64 tag, u8 fill);
void data_from(u32 from, u64 chunk, u64 tag, u8 fill);

/* The same for the blocks in @blocks, as an answer to the question @ctx. */
void blocks_from(u32 from, u64 ctx, u64 chunk, u64 blocks, u64 tag, u8 fill);
/* The entry after the boundary writes zeros to the first sector, or to this one. */
void entry_51(u64 commit);
void entry_51_at(u64 sector, u64 commit);

#endif /* PEERS_H */
