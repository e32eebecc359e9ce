// SPDX-License-Identifier: GPL-2.0
/*
 * The bytes of the catalog's records.  Integers are little endian; what is reserved is zero.  A
 * later release may put fields into the tail behind those that are named here, and into records of
 * new kinds.  Both are kept as they are.
 */
#include <string.h>

#include "../../kernel/core/base/crc.h"
#include "../disk/layout.h"
#include "catalog.h"

#define RECORD_MAGIC	0x31544143	/* "CAT1" */

#define PLACE_WANTED	0x01
#define PLACE_HAS_ROOM	0x02
#define PLACE_FOUNDS	0x04
#define PLACE_DRAFTED	0x08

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
	u8 nr_cloners;
	u8 reserved[2];
	__le32 cloner[POOL_MACHINES];
	u8 from[16];
	u8 replaces[16];
	u8 claim[8];
};

struct disk_taker {
	__le32 machine;
	u8 take;
	u8 reserved[3];
};

struct disk_snapshot {
	u8 volume[RAFTBLK_NAME_LEN];
	u8 name[RAFTBLK_NAME_LEN];
	u8 uuid[16];
	u8 group[16];
	u8 state;
	u8 series;
	u8 large;
	u8 nr_takers;
	__le32 asker;
	__le64 moment;
	__le64 serial;
	__le64 time;
	__le64 index;
	__le64 term;
	__le64 size;
	__le64 log_bytes;
	__le32 block_size;
	__le32 extent;
	struct disk_taker taker[POOL_MACHINES];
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
		struct disk_snapshot snapshot;
		u8 body[RECORD_BYTES - 32];
	};
};

static_assert(sizeof(struct disk_record) == RECORD_BYTES, "a record is one sector");

#define end_of(field) \
	(offsetof(struct disk_record, field) + sizeof(((struct disk_record *)0)->field))

/* Where the tail begins. */
static const u32 tail_at[] = {
	[RECORD_FREE] = RECORD_BYTES,
	[RECORD_SETTINGS] = end_of(replace_after_ms),
	[RECORD_MACHINE] = end_of(machine.error),
	[RECORD_VOLUME] = end_of(volume.claim),
	[RECORD_SNAPSHOT] = end_of(snapshot.taker),
	[RECORD_LATER] = offsetof(struct disk_record, kind),
};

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
	    d->large > LARGE_ONCE_IF_ROOM || d->nr_cloners > POOL_MACHINES)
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
			p->seen, p->own, p->flags & PLACE_FOUNDS, p->flags & PLACE_DRAFTED,
		};
	}
	for (; v->nr_users < d->nr_users; v->nr_users++)
		v->user[v->nr_users] = le32_to_cpu(d->user[v->nr_users]);
	for (; v->nr_cloners < d->nr_cloners; v->nr_cloners++)
		v->cloner[v->nr_cloners] = le32_to_cpu(d->cloner[v->nr_cloners]);
	memcpy(v->from, d->from, sizeof(v->from));
	memcpy(v->replaces, d->replaces, sizeof(v->replaces));
	memcpy(v->claim, d->claim, sizeof(v->claim));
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
				 (p->has_room ? PLACE_HAS_ROOM : 0) |
				 (p->founds ? PLACE_FOUNDS : 0) |
				 (p->drafted ? PLACE_DRAFTED : 0),
			.seen = p->seen,
			.own = p->own,
		};
	for (; d->nr_users < v->nr_users; d->nr_users++)
		d->user[d->nr_users] = cpu_to_le32(v->user[d->nr_users]);
	for (; d->nr_cloners < v->nr_cloners; d->nr_cloners++)
		d->cloner[d->nr_cloners] = cpu_to_le32(v->cloner[d->nr_cloners]);
	memcpy(d->from, v->from, sizeof(d->from));
	memcpy(d->replaces, v->replaces, sizeof(d->replaces));
	memcpy(d->claim, v->claim, sizeof(d->claim));
}

static bool snapshot_decode(struct pool_snapshot *s, const struct disk_snapshot *d)
{
	if (!raftblk_name_ok(d->volume) || !raftblk_name_ok(d->name) ||
	    d->state > SNAPSHOT_DELETED || d->series >= RAFTBLK_NAME_LEN ||
	    d->large > LARGE_ONCE_IF_ROOM || d->nr_takers > POOL_MACHINES)
		return false;
	memcpy(s->volume, d->volume, sizeof(s->volume));
	memcpy(s->name, d->name, sizeof(s->name));
	memcpy(s->uuid, d->uuid, sizeof(s->uuid));
	memcpy(s->group, d->group, sizeof(s->group));
	s->state = d->state;
	s->series = d->series;
	s->large = d->large;
	s->asker = le32_to_cpu(d->asker);
	s->moment = le64_to_cpu(d->moment);
	s->serial = le64_to_cpu(d->serial);
	s->time = le64_to_cpu(d->time);
	s->end = (struct raftblk_point){ le64_to_cpu(d->index), le64_to_cpu(d->term) };
	s->size = le64_to_cpu(d->size);
	s->log_bytes = le64_to_cpu(d->log_bytes);
	s->block_size = le32_to_cpu(d->block_size);
	s->extent = le32_to_cpu(d->extent);
	for (const struct disk_taker *t = d->taker; t < d->taker + d->nr_takers; t++) {
		if (t->take > TAKE_FAILED)
			return false;
		s->taker[s->nr_takers++] = (struct taker){ le32_to_cpu(t->machine), t->take };
	}
	return true;
}

static void snapshot_encode(const struct pool_snapshot *s, struct disk_snapshot *d)
{
	memcpy(d->volume, s->volume, strnlen(s->volume, sizeof(d->volume) - 1));
	memcpy(d->name, s->name, strnlen(s->name, sizeof(d->name) - 1));
	memcpy(d->uuid, s->uuid, sizeof(d->uuid));
	memcpy(d->group, s->group, sizeof(d->group));
	d->state = s->state;
	d->series = s->series;
	d->large = s->large;
	d->asker = cpu_to_le32(s->asker);
	d->moment = cpu_to_le64(s->moment);
	d->serial = cpu_to_le64(s->serial);
	d->time = cpu_to_le64(s->time);
	d->index = cpu_to_le64(s->end.index);
	d->term = cpu_to_le64(s->end.term);
	d->size = cpu_to_le64(s->size);
	d->log_bytes = cpu_to_le64(s->log_bytes);
	d->block_size = cpu_to_le32(s->block_size);
	d->extent = cpu_to_le32(s->extent);
	snapshot_for_each_taker(t, s)
		d->taker[d->nr_takers++] = (struct disk_taker){
			.machine = cpu_to_le32(t->machine), .take = t->take,
		};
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
	case RECORD_SNAPSHOT:
		return snapshot_decode(&r->snapshot, &d->snapshot);
	default:
		return le32_to_cpu(d->kind) != RECORD_BLANK;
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
	r->has_tail = true;
	r->kind = body_decode(r, &d) ? min_t(u32, le32_to_cpu(d.kind), RECORD_LATER) :
				       RECORD_DAMAGED;
	/* This checks magic, checksum and pool, and finds unknown flags. */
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
	else if (r->kind == RECORD_SNAPSHOT)
		snapshot_encode(&r->snapshot, &d.snapshot);
	if (r->has_tail)
		memcpy((u8 *)&d + tail_at[r->kind], r->stored + tail_at[r->kind],
		       RECORD_BYTES - tail_at[r->kind]);
	d.crc = cpu_to_le32(crc_of(&d));
	memcpy(bytes, &d, RECORD_BYTES);
	return memcmp(bytes, r->stored, RECORD_BYTES);
}
