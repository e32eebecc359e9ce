// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>

#include "replay.h"

#define META_SECTORS	(RAFTBLK_META_BYTES / 512)
#define RECOVER_BYTES	(1U << 20)

#define for_each_unapplied(index, r) \
	for (u64 index = (r)->ckpt->applied.index + 1; index <= (r)->log.last; index++)

static int read_disk_at(void *ctx, u64 sector, u32 nsect, void *buf)
{
	const struct replay *r = ctx;

	return r->read(r->ctx, sector, nsect, buf);
}

static int read_meta(void *ctx, u64 sector, void *buf)
{
	return read_disk_at(ctx, sector, META_SECTORS, buf);
}

static int read_ring(void *ctx, u64 sector, u32 nsect, void *buf)
{
	const struct replay *r = ctx;

	/* Never take data for the log, if a caller has not opened the log device. */
	if (raftblk_super_log_is_apart(r->super) && !r->log_ctx)
		return -ENODEV;
	return r->read(r->log_ctx ?: r->ctx, r->super->ring_start + sector, nsect, buf);
}

/* ---- loading ---- */

static int load_places(struct replay *r)
{
	size_t bytes = raftblk_places_bytes(r->super);
	u64 buf[RAFTBLK_META_BYTES / sizeof(u64)];
	const struct raftblk_meta_reader reader = { read_meta, r, buf };
	void *memory = bytes ? calloc(1, bytes) : NULL;
	const char *why;

	if (bytes && !memory)
		return -ENOMEM;
	raftblk_places_init(&r->places, r->super, memory);
	return raftblk_places_read(&r->places, r->ckpt, &reader, &why);
}

int replay_load_map(struct replay *r)
{
	u64 slot[2][RAFTBLK_META_BYTES / sizeof(u64)], applied = r->ckpt->applied.index;
	struct raftblk_vmap *map = &r->map;

	raftblk_vmap_init(map, r->super,
			  calloc(raftblk_vmap_nr_extents(r->super), sizeof(*map->version)),
			  calloc(raftblk_vmap_nr_blocks(r->super), sizeof(*map->block)));
	if (!map->version || !map->block)
		return -ENOMEM;
	for (u32 i = 0; i < map->nr_blocks; i++) {
		u64 sector = raftblk_vmap_sector(r->super, i, 0);
		bool bad = read_disk_at(r, sector, 2 * META_SECTORS, slot);

		raftblk_vmap_load(map, i, bad ? NULL : slot[0], bad ? NULL : slot[1], applied);
	}
	return 0;
}

/* See raftblk_log_recover(). */
static void note_config(void *ctx, u64 index, const void *payload)
{
	struct replay *r = ctx;

	raftblk_config_trail_note(&r->trail, index, payload);
	if (!payload) {
		r->config_index = r->config_index >= index ? 0 : r->config_index;
		return;
	}
	r->config_index = r->config_index ?: index;
	raftblk_config_decode(&r->config, payload);
}

/* The size of the volume when the whole log is applied. */
static u64 last_size(const struct raftblk_log *log, const struct raftblk_snapshot *applied)
{
	u64 sectors = applied->volume_sectors;

	for (u64 i = max(applied->index + 1, log->first); i <= log->last; i++)
		if (raftblk_log_look(log, i)->op == RAFTBLK_OP_RESIZE)
			sectors = max(sectors, raftblk_log_look(log, i)->sector);
	return sectors;
}

int replay_load_log(struct replay *r)
{
	/* No payload is ever kept, so none of these functions is called. */
	static const struct raftblk_payload_ops ops;
	struct raftblk_entry *slot = calloc(r->super->max_entries, sizeof(*slot));
	const struct raftblk_reader reader = {
		.read = read_ring, .read_slot = read_disk_at, .ctx = r,
		.buf = malloc(RECOVER_BYTES), .buf_bytes = RECOVER_BYTES,
	};
	struct raftblk_recovered found = { 0 };
	int err = -ENOMEM;

	r->trail.newest = r->ckpt->applied.config;
	raftblk_log_init(&r->log, r->super, &ops, slot);
	if (slot && reader.buf)
		err = raftblk_log_recover(&r->log, r->ckpt, r->vote, &reader, note_config, r,
					  &found);
	free(reader.buf);
	if (err) {
		r->error = err == -EUCLEAN && found.why ? found.why : strerror(-err);
		return err;
	}
	r->found = found;
	memcpy(r->moment.uuid, r->super->uuid, sizeof(r->moment.uuid));
	r->moment.end = raftblk_log_point(&r->log, r->log.last);
	r->moment.sectors = last_size(&r->log, &r->ckpt->applied);
	return 0;
}

/* Zeros leave an extent that was never written as it is, so 'mkfs' does not cost a read of all. */
static int follow_log(struct replay *r)
{
	if (!(r->ckpt->flags & RAFTBLK_CKPT_F_VMAP))
		raftblk_vmap_doubt(&r->map, r->ckpt->applied.index);
	for_each_unapplied(index, r) {
		const struct raftblk_entry *e = raftblk_log_look(&r->log, index);

		if (e->op == RAFTBLK_OP_WRITE)
			raftblk_vmap_set(&r->map, e->sector, e->nsect, index);
		else if (raftblk_entry_is_zeroes(e))
			raftblk_vmap_discard(&r->map, e->sector, e->nsect, index);
	}
	return r->moment.sectors > r->super->data_sectors ? -EUCLEAN : 0;
}

int replay_load(struct replay *r)
{
	return load_places(r) ?: replay_load_map(r) ?: replay_load_log(r) ?: follow_log(r);
}

void replay_free(struct replay *r)
{
	free(r->places.slot);
	free(r->map.version);
	free(r->map.block);
	free(r->log.slot);
}

/* ---- reading ---- */

int replay_read_ring(const struct replay *r, u64 pos, u32 nsect, u8 *buf)
{
	u64 at = raftblk_log_sector(&r->log, pos);
	u32 head = min_t(u64, nsect, r->super->ring_sectors - at);
	int err = read_ring((void *)r, at, head, buf);

	return err || head == nsect ? err : read_ring((void *)r, 0, nsect - head, buf + head * 512);
}

int replay_read_payload(const struct replay *r, const struct raftblk_entry *e, u32 skip, u32 nsect,
			u8 *buf)
{
	struct raftblk_run piece[2] = { 0 };
	u32 head = 0;
	int err = 0;

	if (!e->in_slots)
		return replay_read_ring(r, e->pos + skip, nsect, buf);
	raftblk_entry_pieces(&r->log.area, e, piece);
	if (skip < piece[0].nsect) {
		head = min(nsect, piece[0].nsect - skip);
		err = r->read(r->ctx, piece[0].sector + skip, head, buf);
	}
	if (err || head == nsect)
		return err;
	return r->read(r->ctx, piece[1].sector + skip + head - piece[0].nsect, nsect - head,
		       buf + head * 512);
}

static int lay_over(const struct replay *r, const struct raftblk_entry *e, u64 sector, u32 nsect,
		    u8 *buf)
{
	u64 from = max(sector, e->sector), end = min(sector + nsect, e->sector + e->nsect);

	buf += (from - sector) * 512;
	if (e->op == RAFTBLK_OP_WRITE)
		return replay_read_payload(r, e, from - e->sector, end - from, buf);
	memset(buf, 0, (end - from) * 512);
	return 0;
}

int replay_lay_log_over(const struct replay *r, u64 sector, u32 nsect, u8 *buf)
{
	int err = 0;

	for_each_unapplied(index, r) {
		const struct raftblk_entry *e = raftblk_log_look(&r->log, index);

		if (!err && raftblk_entry_is_data(e) && raftblk_entry_overlaps(e, sector, nsect))
			err = lay_over(r, e, sector, nsect, buf);
	}
	return err;
}

int replay_read(const struct replay *r, u64 sector, u32 nsect, u8 *buf)
{
	struct raftblk_run run;
	int err = 0;

	for (u32 done = 0; done < nsect && !err; done += run.nsect) {
		run = raftblk_places_find(&r->places, sector + done, nsect - done);
		err = r->read(r->ctx, run.sector, run.nsect, buf + done * 512);
	}
	return err ?: replay_lay_log_over(r, sector, nsect, buf);
}
