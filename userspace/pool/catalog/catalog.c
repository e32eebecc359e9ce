// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "catalog.h"

static struct place *place_insert(struct pool_volume *v, bool witness)
{
	struct place *p = &v->place[witness ? volume_nr_parts(v) : v->nr_places];

	memmove(p + 1, p, (v->place + volume_nr_parts(v) - p) * sizeof(*p));
	*(witness ? &v->nr_witnesses : &v->nr_places) += 1;
	return p;
}

static void sort_places(const struct catalog *c, struct pool_volume *v)
{
	struct place was[ARRAY_SIZE(v->place)];
	u32 nr = volume_nr_parts(v);

	memcpy(was, v->place, sizeof(was));
	v->nr_places = v->nr_witnesses = 0;
	for (const struct place *p = was; p < was + nr; p++)
		*place_insert(v, catalog_is_witness(c, p->machine)) = *p;
}

static bool has_witness(const struct catalog *c)
{
	catalog_for_each(r, c, RECORD_MACHINE)
		if (r->machine.witness)
			return true;
	return false;
}

void catalog_settle(struct catalog *c)
{
	bool sorts = has_witness(c);

	catalog_for_each(r, c, RECORD_VOLUME) {
		struct pool_volume *old = volume_is_rollback(&r->volume) ?
					  catalog_volume(c, r->volume.replaces) : NULL;

		if (old)
			old->state = VOLUME_DELETED;
		if (sorts)
			sort_places(c, &r->volume);
	}
}

struct record *catalog_add(struct catalog *c, enum record_kind kind)
{
	struct record *r = c->record;

	while (r < c->record + c->nr && r->kind != RECORD_BLANK && r->kind != RECORD_FREE)
		r++;
	if (r == c->record + CATALOG_RECORDS)
		return NULL;
	if (r == c->record + c->nr) {
		memset(r->stored, 0, sizeof(r->stored));
		c->nr++;
	}
	memset(r, 0, offsetof(struct record, stored));
	r->kind = kind;
	return r;
}

u32 catalog_count(const struct catalog *c, enum record_kind kind)
{
	u32 nr = 0;

	catalog_for_each(r, c, kind)
		nr++;
	return nr;
}

u64 catalog_replace_after(const struct catalog *c)
{
	catalog_for_each(r, c, RECORD_SETTINGS)
		return r->replace_after_ms;
	return REPLACE_AFTER_DEFAULT;
}

u32 catalog_chosen_copies(const struct catalog *c)
{
	catalog_for_each(r, c, RECORD_SETTINGS)
		return r->default_copies;
	return 0;
}

u32 catalog_default_copies(const struct catalog *c)
{
	return catalog_chosen_copies(c) ?: POOL_COPIES_DEFAULT;
}

struct pool_machine *catalog_machine(const struct catalog *c, u32 id)
{
	catalog_for_each(r, c, RECORD_MACHINE)
		if (r->machine.id == id)
			return (struct pool_machine *)&r->machine;
	return NULL;
}

bool catalog_is_drained(const struct catalog *c, u32 machine)
{
	const struct pool_machine *m = catalog_machine(c, machine);

	return m && m->drained;
}

bool catalog_is_witness(const struct catalog *c, u32 machine)
{
	const struct pool_machine *m = catalog_machine(c, machine);

	return m && m->witness;
}

bool catalog_knows_role(const struct catalog *c, u32 machine)
{
	const struct pool_machine *m = catalog_machine(c, machine);

	return m && (m->witness || m->space.bytes);
}

struct pool_machine *catalog_machine_add(struct catalog *c, u32 id)
{
	struct pool_machine *m = catalog_machine(c, id);
	struct record *r = m ? NULL : catalog_add(c, RECORD_MACHINE);

	if (!r)
		return m;
	r->machine.id = id;
	return &r->machine;
}

void catalog_note_witness(struct catalog *c, u32 machine)
{
	struct pool_machine *m = catalog_machine_add(c, machine);

	if (!m || m->witness)
		return;
	m->witness = true;
	catalog_for_each(r, c, RECORD_VOLUME)
		sort_places(c, &r->volume);
}

struct pool_volume *catalog_volume(const struct catalog *c, const u8 *uuid)
{
	catalog_for_each(r, c, RECORD_VOLUME)
		if (!memcmp(r->volume.uuid, uuid, sizeof(r->volume.uuid)))
			return (struct pool_volume *)&r->volume;
	return NULL;
}

struct pool_volume *catalog_named(const struct catalog *c, const char *name)
{
	catalog_for_each(r, c, RECORD_VOLUME)
		if (r->volume.state != VOLUME_DELETED && !strcmp(r->volume.name, name))
			return (struct pool_volume *)&r->volume;
	return NULL;
}

u32 catalog_copies(const struct catalog *c, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, c, RECORD_VOLUME)
		nr += volume_has_copy(&r->volume, machine);
	return nr;
}

u64 catalog_promised(const struct catalog *c, u32 machine)
{
	bool has_data = !catalog_is_witness(c, machine);
	u64 bytes = 0;

	catalog_for_each(r, c, RECORD_VOLUME)
		if (volume_wants(&r->volume, machine))
			bytes += (has_data ? r->volume.wanted_size : 0) + r->volume.log_bytes;
	return bytes;
}

struct place *volume_place(const struct pool_volume *v, u32 machine)
{
	volume_for_each_part(p, v)
		if (p->machine == machine)
			return (struct place *)p;
	return NULL;
}

struct place *volume_part_add(struct pool_volume *v, u32 machine, bool witness)
{
	struct place *p = volume_place(v, machine);

	if (p || volume_is_full(v))
		return p;
	p = place_insert(v, witness);
	*p = (struct place){ .machine = machine };
	return p;
}

void volume_place_remove(struct pool_volume *v, struct place *p)
{
	*(place_is_witness(v, p) ? &v->nr_witnesses : &v->nr_places) -= 1;
	memmove(p, p + 1, (v->place + volume_nr_parts(v) - p) * sizeof(*p));
}

bool volume_wants(const struct pool_volume *v, u32 machine)
{
	const struct place *p = volume_place(v, machine);

	return p && p->wanted && v->state != VOLUME_DELETED;
}

bool volume_wants_copy(const struct pool_volume *v, u32 machine)
{
	return volume_wants(v, machine) && !place_is_witness(v, volume_place(v, machine));
}

u32 volume_count_wanted(const struct pool_volume *v)
{
	u32 nr = 0;

	volume_for_each_place(p, v)
		nr += p->wanted;
	return nr;
}

static u32 count_voters(const struct pool_volume *v, enum voters voters)
{
	u32 seen = 0, planned = v->copies;

	volume_for_each_part(p, v) {
		seen += seen_votes(p->seen);
		planned += place_is_witness(v, p) && p->wanted;
	}
	if (voters == VOTERS_SEEN)
		return seen;
	return voters == VOTERS_FIRST && volume_is_clone(v) ? v->nr_cloners : planned;
}

bool volume_is_majority(const struct pool_volume *v, u32 places, enum voters voters)
{
	u32 copies = (1U << v->nr_places) - 1;

	return places & copies && 2U * __builtin_popcount(places) > count_voters(v, voters);
}

bool volume_has_copy(const struct pool_volume *v, u32 machine)
{
	const struct place *place = volume_place(v, machine);

	return v->state != VOLUME_DELETED && place && (place->wanted || place->seen != SEEN_ABSENT);
}

bool volume_has_user(const struct pool_volume *v, u32 id)
{
	for (u32 i = 0; i < v->nr_users; i++)
		if (v->user[i] == id)
			return true;
	return false;
}

bool volume_user_add(struct pool_volume *v, u32 id)
{
	if (!volume_has_user(v, id) && v->nr_users < ARRAY_SIZE(v->user))
		v->user[v->nr_users++] = id;
	return volume_has_user(v, id);
}

void volume_user_remove(struct pool_volume *v, u32 id)
{
	for (u32 i = 0; i < v->nr_users; i++)
		if (v->user[i] == id)
			v->user[i] = v->user[--v->nr_users];
}

bool volume_is_rollback(const struct pool_volume *v)
{
	static const u8 none[16];

	return memcmp(v->replaces, none, sizeof(none));
}

/* Only a rollback makes a machine a user of two volumes with the same name. */
struct pool_volume *volume_heir(const struct catalog *c, const struct pool_volume *v, u32 user)
{
	struct pool_volume *heir = v->state == VOLUME_DELETED ? catalog_named(c, v->name) : NULL;

	return heir && volume_is_rollback(heir) && volume_has_user(heir, user) ? heir : NULL;
}

struct taker *snapshot_taker(const struct pool_snapshot *snap, u32 machine)
{
	snapshot_for_each_taker(t, snap)
		if (t->machine == machine)
			return (struct taker *)t;
	return NULL;
}
