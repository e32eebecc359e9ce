// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>

#include "content.h"

#define META_SECTORS	(RAFTBLK_META_BYTES / 512)
#define RECOVER_BYTES	(1U << 20)

#define for_each_unapplied(index, c) \
	for (u64 index = (c)->ckpt->applied.index + 1; index <= (c)->log.last; index++)

static int read_disk_at(void *ctx, u64 sector, u32 nsect, void *buf)
{
	const struct content *c = ctx;

	return c->read(c->ctx, sector, nsect, buf);
}

static int read_meta(void *ctx, u64 sector, void *buf)
{
	return read_disk_at(ctx, sector, META_SECTORS, buf);
}

static int read_ring(void *ctx, u64 sector, u32 nsect, void *buf)
{
	const struct content *c = ctx;

	return read_disk_at(ctx, c->super->ring_start + sector, nsect, buf);
}

/* ---- loading ---- */

static int load_places(struct content *c)
{
	size_t bytes = raftblk_places_bytes(c->super);
	u64 buf[RAFTBLK_META_BYTES / sizeof(u64)];
	const struct raftblk_meta_reader reader = { read_meta, c, buf };
	void *memory = bytes ? calloc(1, bytes) : NULL;
	const char *why;

	if (bytes && !memory)
		return -ENOMEM;
	raftblk_places_init(&c->places, c->super, memory);
	return raftblk_places_read(&c->places, c->ckpt, &reader, &why);
}

static int load_map(struct content *c)
{
	u64 slot[2][RAFTBLK_META_BYTES / sizeof(u64)], applied = c->ckpt->applied.index;
	struct raftblk_vmap *map = &c->map;

	raftblk_vmap_init(map, c->super,
			  calloc(raftblk_vmap_nr_extents(c->super), sizeof(*map->version)),
			  calloc(raftblk_vmap_nr_blocks(c->super), sizeof(*map->block)));
	if (!map->version || !map->block)
		return -ENOMEM;
	for (u32 i = 0; i < map->nr_blocks; i++) {
		u64 sector = raftblk_vmap_sector(c->super, i, 0);
		bool bad = read_disk_at(c, sector, 2 * META_SECTORS, slot);

		raftblk_vmap_load(map, i, bad ? NULL : slot[0], bad ? NULL : slot[1], applied);
	}
	if (!(c->ckpt->flags & RAFTBLK_CKPT_F_VMAP))
		raftblk_vmap_doubt(map, applied);
	return 0;
}

static void ignore_config(void *ctx __attribute__((unused)), u64 index __attribute__((unused)),
			  const void *payload __attribute__((unused)))
{
}

static int load_log(struct content *c)
{
	/* No payload is ever kept, so none of these functions is called. */
	static const struct raftblk_payload_ops ops;
	struct raftblk_entry *slot = calloc(c->super->max_entries, sizeof(*slot));
	const struct raftblk_reader reader = {
		.read = read_ring, .read_slot = read_disk_at, .ctx = c,
		.buf = malloc(RECOVER_BYTES), .buf_bytes = RECOVER_BYTES,
	};
	struct raftblk_recovered found = { 0 };
	int err = -ENOMEM;

	raftblk_log_init(&c->log, c->super, &ops, slot);
	if (slot && reader.buf)
		err = raftblk_log_recover(&c->log, c->ckpt, c->vote, &reader, ignore_config, NULL,
					  &found);
	c->proof = found.proof;
	free(reader.buf);
	return err;
}

/* Zeros leave an extent that was never written as it is, so 'mkfs' does not cost a read of all. */
static int follow_log(struct content *c)
{
	struct moment *m = &c->moment;

	memcpy(m->uuid, c->super->uuid, sizeof(m->uuid));
	m->end = raftblk_log_point(&c->log, c->log.last);
	m->sectors = c->ckpt->applied.volume_sectors;
	for_each_unapplied(index, c) {
		const struct raftblk_entry *e = raftblk_log_look(&c->log, index);

		if (e->op == RAFTBLK_OP_RESIZE)
			m->sectors = max(m->sectors, e->sector);
		else if (e->op == RAFTBLK_OP_WRITE)
			raftblk_vmap_set(&c->map, e->sector, e->nsect, index);
		else if (raftblk_entry_is_zeroes(e))
			raftblk_vmap_discard(&c->map, e->sector, e->nsect, index);
	}
	return m->sectors > c->super->data_sectors ? -EUCLEAN : 0;
}

int content_load(struct content *c)
{
	return load_places(c) ?: load_map(c) ?: load_log(c) ?: follow_log(c);
}

void content_free(struct content *c)
{
	free(c->places.slot);
	free(c->map.version);
	free(c->map.block);
	free(c->log.slot);
}

/* ---- reading ---- */

/* The payload of @e is in these two runs of the disk.  The second one may be empty. */
static void find_payload(const struct content *c, const struct raftblk_entry *e,
			 struct raftblk_run piece[2])
{
	u64 at;
	u32 head;

	if (e->in_slots) {
		if (raftblk_entry_pieces(&c->places.area, e, piece) == 1)
			piece[1] = (struct raftblk_run){ 0 };
		return;
	}
	at = raftblk_log_sector(&c->log, e->pos);
	head = min_t(u64, e->nsect, c->super->ring_sectors - at);
	piece[0] = (struct raftblk_run){ c->super->ring_start + at, head };
	piece[1] = (struct raftblk_run){ c->super->ring_start, e->nsect - head };
}

static int read_payload(const struct content *c, const struct raftblk_entry *e, u32 skip, u32 nsect,
			u8 *buf)
{
	struct raftblk_run piece[2];
	u32 head = 0;
	int err = 0;

	find_payload(c, e, piece);
	if (skip < piece[0].nsect) {
		head = min(nsect, piece[0].nsect - skip);
		err = c->read(c->ctx, piece[0].sector + skip, head, buf);
	}
	if (err || head == nsect)
		return err;
	return c->read(c->ctx, piece[1].sector + skip + head - piece[0].nsect, nsect - head,
		       buf + head * 512);
}

static int lay_over(const struct content *c, const struct raftblk_entry *e, u64 sector, u32 nsect,
		    u8 *buf)
{
	u64 from = max(sector, e->sector), end = min(sector + nsect, e->sector + e->nsect);

	buf += (from - sector) * 512;
	if (e->op == RAFTBLK_OP_WRITE)
		return read_payload(c, e, from - e->sector, end - from, buf);
	memset(buf, 0, (end - from) * 512);
	return 0;
}

int content_read(const struct content *c, u64 sector, u32 nsect, u8 *buf)
{
	struct raftblk_run run;
	int err = 0;

	for (u32 done = 0; done < nsect && !err; done += run.nsect) {
		run = raftblk_places_find(&c->places, sector + done, nsect - done);
		err = c->read(c->ctx, run.sector, run.nsect, buf + done * 512);
	}
	for_each_unapplied(index, c) {
		const struct raftblk_entry *e = raftblk_log_look(&c->log, index);

		if (!err && raftblk_entry_is_data(e) && raftblk_entry_overlaps(e, sector, nsect))
			err = lay_over(c, e, sector, nsect, buf);
	}
	return err;
}
