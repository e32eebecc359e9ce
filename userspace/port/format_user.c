// SPDX-License-Identifier: GPL-2.0
/* See format_user.h. */
#include "../../kernel/core/base/crc.h"
#include "../../kernel/core/replica/replica.h"
#include "format_user.h"

void raftblk_super_encode(const struct raftblk_super *s, void *buf)
{
	struct raftblk_disk_super *d = buf;

	memset(d, 0, sizeof(*d));
	d->magic = cpu_to_le64(RAFTBLK_SUPER_MAGIC);
	d->version = cpu_to_le32(RAFTBLK_FORMAT_VERSION);
	d->compat = cpu_to_le64(s->compat);
	d->incompat = cpu_to_le64(s->incompat);
	memcpy(d->uuid, s->uuid, sizeof(d->uuid));
	memcpy(d->incarnation, s->incarnation, sizeof(d->incarnation));
	memcpy(d->key, s->secrets.first, sizeof(d->key));
	memcpy(d->private_key, s->secrets.private_key, sizeof(d->private_key));
	d->first_keys = s->secrets.keys;
	memcpy(d->name, s->name, strnlen(s->name, sizeof(d->name) - 1));
	d->node_id = cpu_to_le32(s->node_id);
	d->block_size = cpu_to_le32(s->block_size);
	d->ring_start = cpu_to_le64(s->ring_start);
	d->ring_sectors = cpu_to_le64(s->ring_sectors);
	d->data_start = cpu_to_le64(s->data_start);
	d->unit_sectors = cpu_to_le32(s->once.unit_sectors);
	d->spare_slots = cpu_to_le32(s->once.spare_slots);
	d->spare_start = cpu_to_le64(s->once.spare_start);
	d->places_start = cpu_to_le64(s->once.places_start);
	d->places_blocks = cpu_to_le32(s->once.places_blocks);
	d->adopted_sectors = cpu_to_le64(s->adopted_sectors);
	d->data_sectors = cpu_to_le64(s->data_sectors);
	d->volume_sectors = cpu_to_le64(s->volume_sectors);
	d->log_align = cpu_to_le32(s->log_align);
	d->max_entries = cpu_to_le32(s->max_entries);
	d->extent_sectors = cpu_to_le32(s->extent_sectors);
	d->minor = cpu_to_le32(s->minor);
	d->vmap_start = cpu_to_le64(s->vmap_start);
	d->home_system = cpu_to_le64(s->home.system);
	d->home_board = cpu_to_le64(s->home.board);
	d->home_device = cpu_to_le64(s->home.device);
	memcpy(d->other, s->other, sizeof(d->other));
	memcpy(d->other_path, s->other_path, strnlen(s->other_path, sizeof(d->other_path) - 1));
	d->starts = cpu_to_le64(s->starts);
	memcpy(d->pool, s->pool, sizeof(d->pool));
	d->shards = s->shards;
	d->copies = s->copies;
	d->shard = s->shard;
	d->shard_sectors = cpu_to_le64(s->shard_sectors);
	if (raftblk_super_features(s))
		d->release = cpu_to_le32(raftblk_features_release(s->incompat));
	raftblk_addr_encode(&s->listen, &d->listen_family, &d->listen_port, d->listen_addr);
	d->crc = cpu_to_le32(crc_of(d));
}

void raftblk_super_for_log(const struct raftblk_super *s, struct raftblk_super *log)
{
	*log = *s;
	log->incompat |= RAFTBLK_LOG_DEVICE;
	memcpy(log->incarnation, s->other, sizeof(log->incarnation));
	memcpy(log->other, s->incarnation, sizeof(log->other));
	memset(log->other_path, 0, sizeof(log->other_path));
	raftblk_secrets_forget(&log->secrets);
	log->home.device = 0;
}

void raftblk_super_move(void *buf, const struct raftblk_addr *listen)
{
	struct raftblk_disk_super *d = buf;

	raftblk_addr_encode(listen, &d->listen_family, &d->listen_port, d->listen_addr);
	d->crc = cpu_to_le32(crc_of(d));
}

void raftblk_super_settle(void *buf, const struct raftblk_home *home)
{
	struct raftblk_disk_super *d = buf;

	d->home_system = cpu_to_le64(home->system);
	d->home_board = cpu_to_le64(home->board);
	d->home_device = cpu_to_le64(home->device);
	d->crc = cpu_to_le32(crc_of(d));
}

static bool home_differs(u64 disk, u64 here)
{
	return disk == RAFTBLK_HOME_NOWHERE || (disk && here && disk != here);
}

bool raftblk_home_is_other(const struct raftblk_home *disk, const struct raftblk_home *here)
{
	/* Anybody can make a disk that names no machine, for example in a virtual machine. */
	if (!disk->system && !disk->board && (here->system || here->board))
		return true;
	return home_differs(disk->system, here->system) || home_differs(disk->board, here->board);
}

void raftblk_ckpt_first(struct raftblk_ckpt *c, const struct raftblk_super *s,
			const struct raftblk_config *config)
{
	memset(c, 0, sizeof(*c));
	c->flags = RAFTBLK_CKPT_F_VMAP;	/* on a witness the map has no extents */
	c->applied.volume_sectors = s->volume_sectors;
	c->applied.config = *config;
}

void raftblk_ckpt_adopted(struct raftblk_ckpt *c)
{
	c->applied.index = 1;
	c->applied.term = 1;
	c->flags &= ~RAFTBLK_CKPT_F_VMAP;
}

void raftblk_ckpt_blind(struct raftblk_ckpt *c)
{
	c->flags |= RAFTBLK_CKPT_F_INCOMPLETE;
	c->todo[0] = (struct raftblk_range){ 0, RAFTBLK_CHUNK_END, RAFTBLK_ABOVE_UNKNOWN };
	/* A complete member that has applied nothing would take its data area for zeros. */
	c->tag_index = 1;
}

void raftblk_config_alone(struct raftblk_config *config, const struct raftblk_super *s)
{
	memset(config->member, 0, sizeof(config->member));
	config->nr = 1;
	config->next_id = max(config->next_id, s->node_id + 1);
	config->member[0].id = s->node_id;
	config->member[0].flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
	config->member[0].addr = s->listen;
	memcpy(config->member[0].incarnation, s->incarnation, sizeof(s->incarnation));
}

void raftblk_ckpt_alone(struct raftblk_ckpt *c, const struct raftblk_super *s, u64 last)
{
	raftblk_config_alone(&c->applied.config, s);
	c->applied.config.index = last;
	memset(c->promise, 0, sizeof(c->promise));
	/* The data area may have changes that neither log nor map know of, so the map is void. */
	if (c->proof.index || (c->flags & RAFTBLK_CKPT_F_INCOMPLETE))
		c->flags = 0;
	c->proof = (struct raftblk_point){ };
	c->boundary.index = 0;
	c->boundary.term = 0;
	c->tag_index = 0;
	memset(c->todo, 0, sizeof(c->todo));
}

void raftblk_lock_encode(const struct raftblk_change *c, struct raftblk_wire_lock *d)
{
	memset(d, 0, sizeof(*d));
	d->change.kind = RAFTBLK_CHANGE_LOCK;
	d->change.part = c->lock_op;
	d->change.to = cpu_to_le32(c->lock.node);
	d->change.extra_ms = cpu_to_le64(c->lock.extra_ms);
	d->nonce = cpu_to_le64(c->lock.nonce);
	memcpy(d->name, c->lock.name, sizeof(d->name));
}

u32 raftblk_change_body_encode(const struct raftblk_change *c, union raftblk_change_body *body)
{
	memset(body, 0, sizeof(*body));
	raftblk_change_encode(c, &body->change);
	switch (c->kind) {
	case RAFTBLK_CHANGE_LOCK:
		raftblk_lock_encode(c, &body->lock);
		return sizeof(body->lock);
	case RAFTBLK_CHANGE_SHARE:
		body->share.epoch = cpu_to_le64(c->epoch);
		body->share.only_older = c->only_older;
		return sizeof(body->share);
	case RAFTBLK_CHANGE_KEYS:
		body->change.part = c->keys_op;
		body->keys.seconds = cpu_to_le32(c->seconds);
		memcpy(body->keys.token, c->token, sizeof(c->token));
		return sizeof(body->keys);
	case RAFTBLK_CHANGE_CLIENT:
		body->change.part = c->client_op;
		memcpy(body->client.name, c->name, sizeof(c->name));
		memcpy(body->client.token, c->token, sizeof(c->token));
		return sizeof(body->client);
	default:
		return sizeof(body->change);
	}
}
