// SPDX-License-Identifier: GPL-2.0
#include <errno.h>

#include "choose.h"
#include "orders.h"

int order_create(struct catalog *c, const struct sight *s, const struct pool_volume *wish)
{
	struct pool_volume v = *wish;
	struct record *r;

	if (catalog_volume(c, v.uuid))
		return 0;
	if (catalog_named(c, v.name))
		return -EEXIST;
	v.state = VOLUME_NEW;
	v.wanted_size = v.size;
	while (v.nr_places < v.copies) {
		u32 machine = machine_unfit_for(s, c, s->self, &v) ? machine_choose(s, c, &v) :
								     s->self;

		if (!machine)
			return -EHOSTDOWN;
		volume_place_add(&v, machine)->wanted = true;
	}
	v.founder = v.place[0].machine;
	r = catalog_add(c, RECORD_VOLUME);
	if (!r)
		return -ENOSPC;
	r->volume = v;
	return 0;
}

static int check_ready(const struct pool_volume *v)
{
	if (!v || v->state == VOLUME_DELETED)
		return -ENOENT;
	return v->state == VOLUME_READY ? 0 : -EAGAIN;
}

int order_attach(struct catalog *c, const u8 *uuid, u32 user)
{
	struct pool_volume *v = catalog_volume(c, uuid);

	return check_ready(v) ?: volume_user_add(v, user) ? 0 : -ENOSPC;
}

int order_resize(struct catalog *c, const u8 *uuid, u64 size)
{
	struct pool_volume *v = catalog_volume(c, uuid);
	int err = check_ready(v);

	if (err || size == v->wanted_size)
		return err;
	/* The group may have grown already, although the record does not say so yet. */
	if (size < v->wanted_size)
		return -ERANGE;
	if (size > volume_limit(v->extent))
		return -EFBIG;
	v->wanted_size = size;
	volume_for_each_place(p, v)
		p->has_room = false;
	return 0;
}

int order_delete(struct catalog *c, const u8 *uuid, const u32 *fenced, u32 nr)
{
	struct pool_volume *v = catalog_volume(c, uuid), rest;

	if (!v || v->state == VOLUME_DELETED)
		return 0;
	rest = *v;
	for (u32 i = 0; i < nr; i++)
		volume_user_remove(&rest, fenced[i]);
	if (rest.nr_users)
		return -EBUSY;
	v->state = VOLUME_DELETED;
	return 0;
}

/* A machine may have died before it has reported. */
int order_drain(struct catalog *c, u32 machine, bool drained)
{
	struct pool_machine *m = catalog_machine(c, machine);
	struct record *r = m ? NULL : catalog_add(c, RECORD_MACHINE);

	if (!m && !r)
		return -ENOSPC;
	m = m ?: &r->machine;
	m->id = machine;
	m->drained = drained;
	return 0;
}

int order_replace_after(struct catalog *c, u64 ms)
{
	struct record *settings = NULL;

	catalog_for_each(r, c, RECORD_SETTINGS)
		settings = settings ?: r;
	settings = settings ?: catalog_add(c, RECORD_SETTINGS);
	if (!settings)
		return -ENOSPC;
	settings->replace_after_ms = ms;
	return 0;
}

const struct pool_volume *volume_that_needs(const struct catalog *c, const struct sight *s,
					    u32 machine)
{
	catalog_for_each(r, c, RECORD_VOLUME) {
		const struct place *p = volume_place(&r->volume, machine);

		if (p && r->volume.state != VOLUME_DELETED &&
		    (p->wanted || seen_votes(p->seen) || sight_hears(s, machine)))
			return &r->volume;
	}
	return NULL;
}
