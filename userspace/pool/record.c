// SPDX-License-Identifier: GPL-2.0
/* The bytes of the catalog's records.  Integers are little endian; what is not named is zero. */
#include <string.h>

#include "../../kernel/core/base/crc.h"
#include "../disk/layout.h"
#include "catalog.h"

#define RECORD_MAGIC	0x31544143	/* "CAT1" */

#define PLACE_WANTED	0x01
#define PLACE_HAS_ROOM	0x02

struct disk_machine {
	__le32 id;
	u8 drained;
	u8 data;
	u8 metadata;
	u8 trouble;
	__le64 bytes;
	char error[POOL_ERROR];
};

struct disk_place {
	__le32 machine;
	u8 flags;
	u8 seen;
	u8 own;
	u8 reserved;
};

struct disk_volume {
	u8 name[RAFTBLK_NAME_LEN];
	u8 uuid[16];
	u8 state;
	u8 copies;
	u8 nr_places;
	u8 nr_users;
	__le32 founder;
	__le32 block_size;
	__le32 extent;
	__le64 log_bytes;
	__le64 size;
	__le64 wanted_size;
	__le64 used;
	struct disk_place place[POOL_MACHINES];
	__le32 user[POOL_USERS];
	u8 large;
};

/* @pool: the UUID of the pool, so that the records of another one count for nothing */
struct disk_record {
	__le32 magic;
	__le32 crc;
	u8 pool[16];
	__le32 kind;
	__le32 reserved;
	union {
		__le64 replace_after_ms;
		struct disk_machine machine;
		struct disk_volume volume;
		u8 body[RECORD_BYTES - 32];
	};
};

static_assert(sizeof(struct disk_record) == RECORD_BYTES, "a record is one sector");

static bool machine_decode(struct pool_machine *m, const struct disk_machine *d)
{
	m->id = le32_to_cpu(d->id);
	m->drained = d->drained;
	m->space = (struct thin_space){ le64_to_cpu(d->bytes), d->data, d->metadata, d->trouble };
	memcpy(m->error, d->error, sizeof(m->error) - 1);
	return m->id && d->trouble <= THIN_FAILING;
}

static void machine_encode(const struct pool_machine *m, struct disk_machine *d)
{
	d->id = cpu_to_le32(m->id);
	d->drained = m->drained;
	d->data = m->space.data;
	d->metadata = m->space.metadata;
	d->trouble = m->space.trouble;
	d->bytes = cpu_to_le64(m->space.bytes);
	memcpy(d->error, m->error, strnlen(m->error, sizeof(d->error) - 1));
}

static bool volume_decode(struct pool_volume *v, const struct disk_volume *d)
{
	if (!raftblk_name_ok(d->name) || d->state > VOLUME_DELETED || !d->copies ||
	    d->copies > POOL_MACHINES || d->nr_places > POOL_MACHINES || d->nr_users > POOL_USERS ||
	    d->large > LARGE_ONCE_IF_ROOM)
		return false;
	memcpy(v->name, d->name, sizeof(v->name));
	memcpy(v->uuid, d->uuid, sizeof(v->uuid));
	v->state = d->state;
	v->copies = d->copies;
	v->large = d->large;
	v->founder = le32_to_cpu(d->founder);
	v->block_size = le32_to_cpu(d->block_size);
	v->extent = le32_to_cpu(d->extent);
	v->log_bytes = le64_to_cpu(d->log_bytes);
	v->size = le64_to_cpu(d->size);
	v->wanted_size = le64_to_cpu(d->wanted_size);
	v->used = le64_to_cpu(d->used);
	for (const struct disk_place *p = d->place; p < d->place + d->nr_places; p++) {
		if (p->seen > SEEN_BAD || p->own > OWN_REFUSED)
			return false;
		v->place[v->nr_places++] = (struct place){
			le32_to_cpu(p->machine), p->flags & PLACE_WANTED, p->flags & PLACE_HAS_ROOM,
			p->seen, p->own,
		};
	}
	for (; v->nr_users < d->nr_users; v->nr_users++)
		v->user[v->nr_users] = le32_to_cpu(d->user[v->nr_users]);
	return true;
}

static void volume_encode(const struct pool_volume *v, struct disk_volume *d)
{
	memcpy(d->name, v->name, strnlen(v->name, sizeof(d->name) - 1));
	memcpy(d->uuid, v->uuid, sizeof(d->uuid));
	d->state = v->state;
	d->copies = v->copies;
	d->large = v->large;
	d->founder = cpu_to_le32(v->founder);
	d->block_size = cpu_to_le32(v->block_size);
	d->extent = cpu_to_le32(v->extent);
	d->log_bytes = cpu_to_le64(v->log_bytes);
	d->size = cpu_to_le64(v->size);
	d->wanted_size = cpu_to_le64(v->wanted_size);
	d->used = cpu_to_le64(v->used);
	volume_for_each_place(p, v)
		d->place[d->nr_places++] = (struct disk_place){
			.machine = cpu_to_le32(p->machine),
			.flags = (p->wanted ? PLACE_WANTED : 0) |
				 (p->has_room ? PLACE_HAS_ROOM : 0),
			.seen = p->seen,
			.own = p->own,
		};
	for (; d->nr_users < v->nr_users; d->nr_users++)
		d->user[d->nr_users] = cpu_to_le32(v->user[d->nr_users]);
}

static bool body_decode(struct record *r, const struct disk_record *d)
{
	switch (le32_to_cpu(d->kind)) {
	case RECORD_SETTINGS:
		r->replace_after_ms = le64_to_cpu(d->replace_after_ms);
		return true;
	case RECORD_MACHINE:
		return machine_decode(&r->machine, &d->machine);
	case RECORD_VOLUME:
		return volume_decode(&r->volume, &d->volume);
	default:
		return le32_to_cpu(d->kind) == RECORD_FREE;
	}
}

void record_decode(struct record *r, const u8 *pool, const void *bytes)
{
	static const u8 blank[RECORD_BYTES];
	struct disk_record d;
	u8 again[RECORD_BYTES];

	memset(r, 0, sizeof(*r));
	memcpy(r->stored, bytes, RECORD_BYTES);
	if (!memcmp(bytes, blank, RECORD_BYTES))
		return;
	memcpy(&d, bytes, sizeof(d));
	r->kind = body_decode(r, &d) ? le32_to_cpu(d.kind) : RECORD_DAMAGED;
	/* This checks magic, checksum and pool, and finds what a later release has added. */
	if (record_encode(r, pool, again))
		r->kind = RECORD_DAMAGED;
}

bool record_encode(const struct record *r, const u8 *pool, void *bytes)
{
	struct disk_record d;

	if (r->kind == RECORD_BLANK || r->kind == RECORD_DAMAGED) {
		memcpy(bytes, r->stored, RECORD_BYTES);
		return false;
	}
	memset(&d, 0, sizeof(d));
	d.magic = cpu_to_le32(RECORD_MAGIC);
	memcpy(d.pool, pool, sizeof(d.pool));
	d.kind = cpu_to_le32(r->kind);
	if (r->kind == RECORD_SETTINGS)
		d.replace_after_ms = cpu_to_le64(r->replace_after_ms);
	else if (r->kind == RECORD_MACHINE)
		machine_encode(&r->machine, &d.machine);
	else if (r->kind == RECORD_VOLUME)
		volume_encode(&r->volume, &d.volume);
	d.crc = cpu_to_le32(crc_of(&d));
	memcpy(bytes, &d, RECORD_BYTES);
	return memcmp(bytes, r->stored, RECORD_BYTES);
}
