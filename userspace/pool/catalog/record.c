// SPDX-License-Identifier: GPL-2.0
/*
 * The bytes of the catalog's records and profiles.  Integers are little endian; what is reserved is
 * zero.  A later release may put fields into the tail behind those that are named here, and into
 * records of new kinds.  Both are kept as they are.
 *
 * One function lists the fields of each kind in their stored order, and serves both directions.
 */
#include <string.h>

#include "../../../kernel/core/base/crc.h"
#include "../../disk/layout.h"
#include "../plan/snapshot.h"
#include "catalog.h"
#include "usage.h"

#define RECORD_MAGIC	0x31544143	/* "CAT1" */
#define PROFILE_MAGIC	0x314f5250	/* "PRO1" */
#define PLACE_BYTES	8
#define TAKER_BYTES	8

#define PLACE_WANTED	0x01
#define PLACE_HAS_ROOM	0x02
#define PLACE_FOUNDS	0x04
#define PLACE_DRAFTED	0x08

/* @pool: the UUID of the pool, so that the records of another one count for nothing */
struct disk_record {
	__le32 magic;
	__le32 crc;
	u8 pool[16];
	__le32 kind;
	__le32 reserved;
	u8 body[RECORD_BYTES - 32];
};

static_assert(sizeof(struct disk_record) == RECORD_BYTES, "a record is one sector");

struct disk_profile {
	__le32 magic;
	__le32 crc;
	u8 pool[16];
	__le32 machine;
	u8 body[PROFILE_BYTES - 28];
};

static_assert(sizeof(struct disk_profile) == PROFILE_BYTES, "a profile fills its slot");
static_assert(sizeof(struct profile_table) >= POOL_MACHINES * PROFILE_BYTES, "a slot for each");

/* A position in a record's body.  @invalid: a field has a value that this release does not know */
struct codec {
	u8 *at;
	bool encodes;
	bool invalid;
};

/* ---- fields ---- */

static void code_bytes(struct codec *c, void *field, size_t bytes)
{
	if (c->encodes)
		memcpy(c->at, field, bytes);
	else
		memcpy(field, c->at, bytes);
	c->at += bytes;
}

static void code_u8(struct codec *c, u8 *field, u8 limit)
{
	code_bytes(c, field, 1);
	c->invalid |= *field > limit;
}

/* The length of an array, in one byte.  Even an invalid one stays within the array. */
static void code_count(struct codec *c, u32 *field, u8 limit)
{
	u8 stored = *field;

	code_u8(c, &stored, limit);
	*field = min(stored, limit);
}

static void code_le32(struct codec *c, u32 *field)
{
	__le32 stored = cpu_to_le32(*field);

	code_bytes(c, &stored, sizeof(stored));
	*field = le32_to_cpu(stored);
}

static void code_le64(struct codec *c, u64 *field)
{
	__le64 stored = cpu_to_le64(*field);

	code_bytes(c, &stored, sizeof(stored));
	*field = le64_to_cpu(stored);
}

/* It is padded with at least one zero. */
static void code_text(struct codec *c, char *text, size_t size)
{
	size_t bytes = c->encodes ? strnlen(text, size - 1) : size - 1;

	code_bytes(c, text, bytes);
	c->at += size - bytes;
}

static void code_name(struct codec *c, char *name)
{
	code_text(c, name, RAFTBLK_NAME_LEN);
	c->invalid |= !raftblk_name_ok((u8 *)name);
}

static void code_ids(struct codec *c, u32 *ids, u32 nr, u32 room)
{
	for (u32 i = 0; i < nr; i++)
		code_le32(c, &ids[i]);
	c->at += (room - nr) * sizeof(__le32);
}

/* ---- records ---- */

static void code_machine(struct codec *c, struct pool_machine *m)
{
	u8 drained = m->drained, witness = m->witness;

	code_le32(c, &m->id);
	code_u8(c, &drained, true);
	code_u8(c, &m->space.data, UINT8_MAX);
	code_u8(c, &m->space.metadata, UINT8_MAX);
	code_u8(c, &m->space.trouble, THIN_FAILING);
	code_le64(c, &m->space.bytes);
	code_text(c, m->error, POOL_ERROR);
	code_u8(c, &witness, true);
	m->drained = drained;
	m->witness = witness;
	c->invalid |= !m->id;
}

static void code_place(struct codec *c, struct place *p)
{
	u8 flags = (p->wanted ? PLACE_WANTED : 0) | (p->has_room ? PLACE_HAS_ROOM : 0) |
		   (p->founds ? PLACE_FOUNDS : 0) | (p->drafted ? PLACE_DRAFTED : 0);

	code_le32(c, &p->machine);
	code_u8(c, &flags, UINT8_MAX);
	code_u8(c, &p->seen, SEEN_BAD);
	code_u8(c, &p->own, OWN_REFUSED);
	c->at += 1;	/* reserved */
	p->wanted = flags & PLACE_WANTED;
	p->has_room = flags & PLACE_HAS_ROOM;
	p->founds = flags & PLACE_FOUNDS;
	p->drafted = flags & PLACE_DRAFTED;
}

static void code_volume(struct codec *c, struct pool_volume *v)
{
	/* The record lists the places of witnesses like those of copies. */
	v->nr_places = volume_nr_parts(v);
	v->nr_witnesses = 0;
	code_name(c, v->name);
	code_bytes(c, v->uuid, 16);
	code_u8(c, &v->state, VOLUME_DELETED);
	code_u8(c, &v->copies, POOL_MACHINES);
	code_count(c, &v->nr_places, POOL_MACHINES);
	code_count(c, &v->nr_users, POOL_USERS);
	code_le32(c, &v->founder);
	code_le32(c, &v->block_size);
	code_le32(c, &v->extent);
	code_le64(c, &v->log_bytes);
	code_le64(c, &v->size);
	code_le64(c, &v->wanted_size);
	code_le64(c, &v->used);
	volume_for_each_place(p, v)
		code_place(c, p);
	c->at += (POOL_MACHINES - v->nr_places) * PLACE_BYTES;
	code_ids(c, v->user, v->nr_users, POOL_USERS);
	code_u8(c, &v->large, LARGE_ONCE_IF_ROOM);
	code_count(c, &v->nr_cloners, POOL_MACHINES);
	c->at += 2;	/* reserved */
	code_ids(c, v->cloner, v->nr_cloners, POOL_MACHINES);
	code_bytes(c, v->from, 16);
	code_bytes(c, v->replaces, 16);
	code_bytes(c, v->claim, 8);
	c->invalid |= !v->copies;
}

static struct former_id *former_of(struct pool_snapshot *s, u32 machine)
{
	for (u32 i = 0; i < POOL_MACHINES; i++)
		if (s->former[i].machine == machine)
			return &s->former[i];
	return NULL;
}

/* Release 0.4 may have removed a taker, and has left its entry.  So one entry is always spare. */
static struct former_id *former_spare(struct pool_snapshot *s)
{
	struct former_id *f = s->former;

	while (f < s->former + POOL_MACHINES - 1 && snapshot_taker(s, f->machine))
		f++;
	return f;
}

/*
 * Release 0.4 would name a taker by its new node id in a clone, and no founder could make that
 * clone.  So such a taker is stored as TAKE_READY, with an entry in what is the tail for 0.4.
 */
static void former_store(struct pool_snapshot *s, struct taker *t)
{
	struct former_id *f = former_of(s, t->machine);

	if (t->take == TAKE_READY && f) {
		*f = (struct former_id){ 0 };
	} else if (t->take == TAKE_HAS && t->was) {
		*(f ?: former_spare(s)) = (struct former_id){ t->machine, t->was };
		t->take = TAKE_READY;
	}
}

static void former_load(struct pool_snapshot *s, struct taker *t)
{
	const struct former_id *f = former_of(s, t->machine);

	if (t->take == TAKE_READY && f && f->was) {
		t->take = TAKE_HAS;
		t->was = f->was;
	}
}

static void code_takers(struct codec *c, struct pool_snapshot *s)
{
	snapshot_for_each_taker(t, s) {
		if (c->encodes)
			former_store(s, t);
		code_le32(c, &t->machine);
		code_u8(c, &t->take, TAKE_FAILED);
		c->at += 3;	/* reserved */
	}
	c->at += (POOL_MACHINES - s->nr_takers) * TAKER_BYTES;
	for (u32 i = 0; i < POOL_MACHINES; i++) {
		code_le32(c, &s->former[i].machine);
		code_le32(c, &s->former[i].was);
	}
	snapshot_for_each_taker(t, s)
		if (!c->encodes)
			former_load(s, t);
}

static void code_snapshot(struct codec *c, struct pool_snapshot *s)
{
	code_name(c, s->volume);
	code_name(c, s->name);
	code_bytes(c, s->uuid, 16);
	code_bytes(c, s->group, 16);
	code_u8(c, &s->state, SNAPSHOT_DELETED);
	code_u8(c, &s->series, RAFTBLK_NAME_LEN - 1);
	code_u8(c, &s->large, LARGE_ONCE_IF_ROOM);
	code_count(c, &s->nr_takers, POOL_MACHINES);
	code_le32(c, &s->asker);
	code_le64(c, &s->moment);
	code_le64(c, &s->serial);
	code_le64(c, &s->time);
	code_le64(c, &s->end.index);
	code_le64(c, &s->end.term);
	code_le64(c, &s->size);
	code_le64(c, &s->log_bytes);
	code_le32(c, &s->block_size);
	code_le32(c, &s->extent);
	code_takers(c, s);
}

/* The number of copies is in what is the tail for 0.4. */
static void code_settings(struct codec *c, struct record *r)
{
	code_le64(c, &r->replace_after_ms);
	code_u8(c, &r->default_copies, POOL_MACHINES);
}

/* Afterwards, @c is at the tail. */
static void code_body(struct codec *c, struct record *r)
{
	if (r->kind == RECORD_SETTINGS)
		code_settings(c, r);
	else if (r->kind == RECORD_MACHINE)
		code_machine(c, &r->machine);
	else if (r->kind == RECORD_VOLUME)
		code_volume(c, &r->volume);
	else if (r->kind == RECORD_SNAPSHOT)
		code_snapshot(c, &r->snapshot);
}

void record_decode(struct record *r, const u8 *pool, const void *bytes)
{
	static const u8 blank[RECORD_BYTES];
	struct disk_record d;
	struct codec c = { .at = d.body };
	u8 again[RECORD_BYTES];

	memset(r, 0, sizeof(*r));
	memcpy(r->stored, bytes, RECORD_BYTES);
	if (!memcmp(bytes, blank, RECORD_BYTES))
		return;
	memcpy(&d, bytes, sizeof(d));
	r->has_tail = true;
	r->kind = min_t(u32, le32_to_cpu(d.kind), RECORD_LATER);
	code_body(&c, r);
	/* To encode it again checks magic, checksum and pool, and finds unknown flags. */
	if (r->kind == RECORD_BLANK || c.invalid || record_encode(r, pool, again))
		r->kind = RECORD_DAMAGED;
}

bool record_encode(const struct record *r, const u8 *pool, void *bytes)
{
	struct disk_record d = { .magic = cpu_to_le32(RECORD_MAGIC), .kind = cpu_to_le32(r->kind) };
	struct codec c = { .at = d.body, .encodes = true };
	struct record fields = *r;
	size_t tail;

	if (r->kind == RECORD_BLANK || r->kind == RECORD_DAMAGED) {
		memcpy(bytes, r->stored, RECORD_BYTES);
		return false;
	}
	memcpy(d.pool, pool, sizeof(d.pool));
	code_body(&c, &fields);
	tail = (r->kind == RECORD_LATER ? (u8 *)&d.kind : c.at) - (u8 *)&d;
	if (r->has_tail && r->kind != RECORD_FREE)
		memcpy((u8 *)&d + tail, r->stored + tail, RECORD_BYTES - tail);
	d.crc = cpu_to_le32(crc_of(&d));
	memcpy(bytes, &d, RECORD_BYTES);
	return memcmp(bytes, r->stored, RECORD_BYTES);
}

/* ---- profiles ---- */

static void code_leftovers(struct codec *c, struct leftovers *l)
{
	code_le32(c, &l->nr);
	code_text(c, l->first, sizeof(l->first));
}

static void code_usage(struct codec *c, struct thin_usage *u)
{
	code_text(c, u->vg, POOL_VG);
	code_le64(c, &u->growth);
	code_u8(c, &u->data_limit, 100);
	code_u8(c, &u->metadata_limit, 100);
	code_u8(c, &u->lacks_tools, true);
	code_u8(c, &u->copies, 100);
	code_u8(c, &u->foreign, 100);
	code_le32(c, &u->nr_foreign);
	code_leftovers(c, &u->backups);
	code_leftovers(c, &u->found);
	if (!c->encodes && !usage_is_valid(u))
		*u = (struct thin_usage){ 0 };
}

/* New fields go to the end. */
static void code_profile(struct codec *c, struct machine_profile *p)
{
	code_le32(c, &p->sector_size);
	code_text(c, p->host, POOL_HOST);
	code_usage(c, &p->usage);
	code_u8(c, &p->snapshot_failed, true);
	code_u8(c, &p->missing_disk, MISSING_BELOW_THIN);
	code_u8(c, &p->disk_fails, true);
	code_u8(c, &p->verifying, true);
	for (struct lost_blocks *lost = p->lost; lost < p->lost + PROFILE_LOSSES; lost++) {
		code_bytes(c, lost->volume, sizeof(lost->volume));
		code_le32(c, &lost->nr);
		code_le64(c, &lost->first);
	}
	code_le64(c, &p->free_bytes);
	code_le64(c, &p->repaired);
}

/* Copy @slot to @d.  Return its machine, or NULL if the slot is blank, damaged or left over. */
static struct pool_machine *profile_load(const struct catalog *c, const u8 *pool, const u8 *slot,
					 struct disk_profile *d)
{
	memcpy(d, slot, sizeof(*d));
	if (le32_to_cpu(d->magic) != PROFILE_MAGIC || le32_to_cpu(d->crc) != crc_of(d) ||
	    memcmp(d->pool, pool, sizeof(d->pool)))
		return NULL;
	return catalog_machine(c, le32_to_cpu(d->machine));
}

/* The tail of @slot stays. */
static void profile_store(const struct pool_machine *m, const u8 *pool, u8 *slot)
{
	struct disk_profile d = { cpu_to_le32(PROFILE_MAGIC), .machine = cpu_to_le32(m->id) };
	struct codec c = { .at = d.body, .encodes = true };
	struct machine_profile fields = m->profile;
	size_t tail;

	memcpy(d.pool, pool, sizeof(d.pool));
	code_profile(&c, &fields);
	tail = c.at - (u8 *)&d;
	memcpy(c.at, slot + tail, PROFILE_BYTES - tail);
	d.crc = cpu_to_le32(crc_of(&d));
	memcpy(slot, &d, sizeof(d));
}

/* The day is in the low half.  The high half checks it, and ties it to the volume. */
static __le32 comparison_encode(const struct pool_volume *v, u16 day)
{
	u8 bytes[sizeof(v->uuid) + 2] = { day, day >> 8 };

	memcpy(bytes + 2, v->uuid, sizeof(v->uuid));
	return cpu_to_le32(raftblk_crc(bytes, sizeof(bytes)) << 16 | day);
}

/* Never 0.  A mark that an earlier snapshot has left in that place does not fit. */
static __le32 schedule_encode(const struct pool_snapshot *s)
{
	return cpu_to_le32(raftblk_crc(s->uuid, sizeof(s->uuid)) | 1);
}

static void extras_decode(struct catalog *c, const __le32 *extra)
{
	catalog_for_each(r, c, RECORD_VOLUME) {
		__le32 entry = extra[r - c->record];
		u16 day = le32_to_cpu(entry);

		r->volume.compared = entry == comparison_encode(&r->volume, day) ? day : 0;
	}
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		r->snapshot.scheduled = extra[r - c->record] == schedule_encode(&r->snapshot);
}

static void extras_encode(const struct catalog *c, __le32 *extra)
{
	catalog_for_each(r, c, RECORD_VOLUME)
		if (r->volume.compared)
			extra[r - c->record] = comparison_encode(&r->volume, r->volume.compared);
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (r->snapshot.scheduled)
			extra[r - c->record] = schedule_encode(&r->snapshot);
}

void profiles_decode(struct catalog *c, const u8 *pool, const struct profile_table *stored)
{
	extras_decode(c, stored->extra);
	for (u32 i = 0; i < ARRAY_SIZE(stored->slot); i++) {
		struct disk_profile d;
		struct pool_machine *m = profile_load(c, pool, stored->slot[i], &d);

		if (m)
			code_profile(&(struct codec){ .at = d.body }, &m->profile);
	}
}

/* A machine keeps its slot, so a write of the table may end after any block. */
bool profiles_encode(const struct catalog *c, const u8 *pool, const struct profile_table *stored,
		     struct profile_table *next)
{
	const struct pool_machine *owner[ARRAY_SIZE(stored->slot)];
	struct disk_profile d;

	*next = *stored;
	for (u32 i = 0; i < ARRAY_SIZE(owner); i++) {
		owner[i] = profile_load(c, pool, stored->slot[i], &d);
		if (!owner[i])
			memset(next->slot[i], 0, PROFILE_BYTES);
	}
	catalog_for_each(r, c, RECORD_MACHINE) {
		int slot = -1;

		for (u32 i = 0; i < ARRAY_SIZE(owner); i++)
			if (owner[i] == &r->machine || (!owner[i] && slot < 0))
				slot = i;
		if (slot < 0)
			continue;
		owner[slot] = &r->machine;
		profile_store(&r->machine, pool, next->slot[slot]);
	}
	extras_encode(c, next->extra);
	return memcmp(next, stored, sizeof(*next));
}
