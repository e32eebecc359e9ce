// SPDX-License-Identifier: GPL-2.0
/* A report as JSON.  dist/status.schema.json explains the fields. */
#include "../../lib/json.h"
#include "../../lib/random.h"
#include "../plan/room.h"
#include "protection.h"
#include "report_internal.h"

static void fill_machine(struct json_object *j, const struct report *r,
			 const struct sight_machine *m)
{
	static const struct pool_machine unknown;
	const struct pool_machine *noted = catalog_machine(r->pool.catalog, m->id) ?: &unknown;

	j_set_u64(j, "id", m->id);
	j_set_str(j, "host", pool_host(&r->pool, m->id));
	j_set_str(j, "hostname", noted->profile.host);
	j_set_bool(j, "away", m->away);
	j_set_bool(j, "drained", noted->drained);
	j_set_bool(j, "witness", noted->witness);
	j_set_u64(j, "copies", catalog_copies(r->pool.catalog, m->id));
	j_set_u64(j, "size", noted->space.bytes);
	j_set_u64(j, "used_percent", noted->space.data);
	j_set_u64(j, "metadata_percent", noted->space.metadata);
	j_set_u64(j, "promised", catalog_promised(r->pool.catalog, m->id));
	j_set_u64(j, "repaired", noted->profile.repaired);
	j_set_str(j, "error", noted->error);
}

static void fill_places(struct json_object *volume, const struct report *r,
			const struct pool_volume *v)
{
	struct json_object *copies = j_array(volume, "places");
	struct json_object *witnesses = j_array(volume, "witnesses");

	volume_for_each_part(p, v) {
		struct json_object *j = j_append(place_is_witness(v, p) ? witnesses : copies);

		j_set_u64(j, "machine", p->machine);
		j_set_bool(j, "wanted", volume_wants(v, p->machine));
		j_set_str(j, "state", report_place_name(judge_place(r->pool.sight, v, p)));
	}
}

static bool has_good_majority(const struct report *r, const struct pool_volume *v)
{
	u32 good = 0;

	volume_for_each_part(p, v)
		if (judge_place(r->pool.sight, v, p) == PLACE_GOOD)
			good |= place_bit(v, p);
	return v->state != VOLUME_DELETED && volume_is_majority(v, good, VOTERS_PLANNED);
}

static void fill_protection(struct json_object *volume, const struct report *r,
			    const struct pool_volume *v)
{
	for (enum protection kind = 0; kind < PROTECTIONS; kind++) {
		struct stamp_verdict last = protection_judge(&r->pool, v, kind);
		struct json_object *j = json_object_new_object();

		json_object_object_add(volume, FORMAT("last_%s", protection_names[kind]), j);
		j_set_u64(j, "time", last.time);
		j_set_bool(j, "overdue", last.is_overdue);
	}
}

static void fill_volume(struct json_object *j, const struct report *r, const struct pool_volume *v)
{
	struct finding f = judge_volume(&r->pool, v);
	struct note note = report_words(&f);
	struct json_object *attached;

	j_set_str(j, "name", v->name);
	j_set_str(j, "uuid", UUID_TEXT(v->uuid));
	j_set_str(j, "state", report_volume_state(&f));
	j_set_u64(j, "size", v->size);
	j_set_u64(j, "wanted_size", v->wanted_size);
	j_set_u64(j, "used", v->used);
	j_set_u64(j, "copies", v->copies);
	j_set_u64(j, "good_copies", f.good);
	j_set_u64(j, "alone_since", f.alone_since);
	j_set_bool(j, "has_majority", has_good_majority(r, v));
	fill_protection(j, r, v);
	fill_places(j, r, v);
	attached = j_array(j, "attached");
	for (u32 i = 0; i < v->nr_users; i++)
		json_object_array_add(attached, json_object_new_uint64(v->user[i]));
	j_set_str(j, "why", note.why);
	j_set_str(j, "next", note.next);
}

static void fill_room(struct json_object *list, const struct pool *p)
{
	u32 most = max(p->sight->nr_machines, catalog_default_copies(p->catalog));

	for (u32 copies = 1; copies <= most; copies++) {
		struct pool_room room = room_of_pool(p->catalog, p->sight, copies);
		struct json_object *j = j_append(list);

		j_set_u64(j, "copies", copies);
		j_set_u64(j, "size", room.size);
		j_set_u64(j, "free", room.free);
		j_set_u64(j, "used", room.used);
	}
}

struct json_object *report_json(const struct report *r)
{
	struct json_object *j = json_object_new_object(), *list, *machines;
	const struct catalog *c = r->pool.catalog;
	const struct thin *t = r->pool.thin;
	u64 after = catalog_replace_after(c);

	json_object_object_add(j, "replace_after",
			       after == REPLACE_NEVER ? NULL : json_object_new_uint64(after));
	j_set_u64(j, "default_copies", catalog_default_copies(c));
	fill_room(j_array(j, "room"), &r->pool);
	j_set_u64(j, "damaged", catalog_count(c, RECORD_DAMAGED));
	list = j_array(j, "strays");
	for (const struct lv *lv = t->lv; lv < t->lv + t->nr; lv++)
		if (judge_is_stray(&r->facts, lv->uuid))
			json_object_array_add(list, json_object_new_string(lv->path));
	machines = j_array(j, "machines");
	list = j_array(j, "volumes");
	catalog_for_each(record, c, RECORD_VOLUME)
		fill_volume(j_append(list), r, &record->volume);
	/* Only the sentences above have the names for people. */
	members_use_local_names(r->pool.root);
	sight_for_each_machine(m, r->pool.sight)
		fill_machine(j_append(machines), r, m);
	return j;
}
