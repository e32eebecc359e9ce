// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>

#include "shell.h"

struct raftblk_payload *payload_new(struct list_head *owner, u32 bytes)
{
	struct raftblk_payload *p = calloc(1, sizeof(*p) + bytes);

	if (!p)
		abort();
	p->refs = 1;
	p->bytes = bytes;
	list_add_tail(&p->link, owner);
	return p;
}

void payload_get(struct raftblk_payload *p)
{
	if (!p->refs)
		abort();
	p->refs++;
}

void payload_put(struct raftblk_payload *p)
{
	if (!p)
		return;
	if (!p->refs)
		abort();
	if (--p->refs)
		return;
	list_del(&p->link);
	free(p);
}

struct raftblk_payload *payload_alloc(void *owner, u32 bytes)
{
	return payload_new(owner, bytes);
}

u32 spare_refusals;

struct raftblk_payload *payload_alloc_spare(void *owner, u32 bytes)
{
	if (!spare_refusals)
		return payload_new(owner, bytes);
	spare_refusals--;
	return NULL;
}

void *payload_map(struct raftblk_payload *p, u32 offset)
{
	if (offset % RAFTBLK_MAP_BYTES || offset >= p->bytes)
		abort();
	return p->data + offset;
}

u32 payload_count(const struct list_head *owner)
{
	const struct list_head *at;
	u32 nr = 0;

	for (at = owner->next; at != owner; at = at->next)
		nr++;
	return nr;
}

void payloads_gone(struct list_head *owner)
{
	struct raftblk_payload *p, *next;

	list_for_each_entry_safe(p, next, owner, link)
		free(p);
	INIT_LIST_HEAD(owner);
}

void chunk_fill(u8 *chunk, const struct raftblk_chunk_io *io)
{
	u32 i, nsect, off = 0;

	for (i = 0; i * RAFTBLK_BLOCK_SECTORS < io->nsect; i++) {
		u8 *block = chunk + i * RAFTBLK_BLOCK_SECTORS * 512;

		nsect = min_t(u32, RAFTBLK_BLOCK_SECTORS, io->nsect - i * RAFTBLK_BLOCK_SECTORS);
		if (!(io->differ & (1ULL << i)))
			continue;
		if (io->zero & (1ULL << i)) {
			memset(block, 0, nsect * 512);
			continue;
		}
		if (!io->payload || off + nsect * 512 > io->payload->bytes)
			abort();	/* the chunk lacks content */
		memcpy(block, io->payload->data + off, nsect * 512);
		off += nsect * 512;
	}
}

struct raftblk_greeting greeting_for(const struct raft *r, u64 now, u32 id)
{
	int slot = raftblk_config_find(&r->config, id);
	struct raftblk_place here = { .life = r->recall.life, .at = r->recall.began_at };
	struct raftblk_place peer = {};
	struct raftblk_greeting g;

	if (slot >= 0) {
		peer.life = r->peer[slot].recall.life;
		peer.at = r->peer[slot].recall.life_at;
	}
	g = raft_greet(&here, &peer, now);
	g.features = RAFTBLK_FEATURES;
	return g;
}
