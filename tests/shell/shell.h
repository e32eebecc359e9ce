/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What unit tests, traces and simulator put in the place of kernel/linux, as far as they need
 * the same.
 */
#ifndef SHELL_H
#define SHELL_H

#include "../../kernel/core/replica/replica.h"

/**
 * struct raftblk_payload - a buffer in memory
 * @link: in the list of its owner, which shows what leaks
 */
struct raftblk_payload {
	struct list_head link;
	u32 refs;
	u32 bytes;
	u8 data[] __attribute__((aligned(8)));
};

/* Operations whose payloads belong to the list @owner. */
#define PAYLOAD_OPS(owner) \
	{ payload_get, payload_put, payload_alloc, payload_alloc_spare, payload_map, owner }

/* Zeros, with one reference. */
struct raftblk_payload *payload_new(struct list_head *owner, u32 bytes);
void payload_get(struct raftblk_payload *p);
void payload_put(struct raftblk_payload *p);
struct raftblk_payload *payload_alloc(void *owner, u32 bytes);
struct raftblk_payload *payload_alloc_spare(void *owner, u32 bytes);
extern u32 spare_refusals;	/* so often, payload_alloc_spare() will find no memory */
void *payload_map(struct raftblk_payload *p, u32 offset);
u32 payload_count(const struct list_head *owner);
/* The machine has lost its power, so nobody will drop its references. */
void payloads_gone(struct list_head *owner);

/* Put the blocks that CHUNK_WRITE or REPAIR_WRITE brings to their places in @chunk. */
void chunk_fill(u8 *chunk, const struct raftblk_chunk_io *io);

/* What a member says to @id on a new connection. */
struct raftblk_greeting greeting_for(const struct raft *r, u64 now, u32 id);

#endif /* SHELL_H */
