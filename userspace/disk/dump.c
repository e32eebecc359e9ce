// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../kernel/core/format/clients.h"
#include "../../kernel/core/format/writers.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/random.h"
#include "../module/features.h"
#include "advice.h"
#include "dump.h"
#include "first.h"
#include "super.h"

static void add_uuid(struct json_object *j, const char *name, const u8 *uuid)
{
	j_set_str(j, name, UUID_TEXT(uuid));
}

/* Never show the key. */
static void fill_super(struct json_object *j, const struct raftblk_super *s, int copy)
{
	j_set_u64(j, "copy", copy);
	j_set_str(j, "name", s->name);
	add_uuid(j, "uuid", s->uuid);
	add_uuid(j, "incarnation", s->incarnation);
	j_set_u64(j, "node_id", s->node_id);
	j_set_str(j, "listen", ADDRESS_TEXT(&s->listen));
	j_set_u64(j, "block_size", s->block_size);
	j_set_u64(j, "ring_start", s->ring_start);
	j_set_u64(j, "ring_sectors", s->ring_sectors);
	j_set_u64(j, "vmap_start", s->vmap_start);
	j_set_u64(j, "data_start", s->data_start);
	j_set_u64(j, "data_sectors", s->data_sectors);
	j_set_u64(j, "volume_sectors", s->volume_sectors);
	j_set_u64(j, "log_align", s->log_align);
	j_set_u64(j, "max_entries", s->max_entries);
	j_set_u64(j, "extent_sectors", s->extent_sectors);
	if (s->minor != 0xffffffff)
		j_set_u64(j, "minor", s->minor);
	j_set_u64(j, "compat", s->compat);
	j_set_u64(j, "incompat", s->incompat);
	json_object_object_add(j, "features", features_to_json(raftblk_super_features(s)));
	if (raftblk_super_log_is_apart(s)) {
		add_uuid(j, raftblk_super_is_log(s) ? "member" : "log", s->other);
		j_set_str(j, raftblk_super_is_log(s) ? "member_path" : "log_path", s->other_path);
		j_set_u64(j, "starts", s->starts);
	}
	if (raftblk_super_writes_once(s)) {
		j_set_u64(j, "unit_sectors", s->once.unit_sectors);
		j_set_u64(j, "spare_slots", s->once.spare_slots);
		j_set_u64(j, "spare_start", s->once.spare_start);
		j_set_u64(j, "places_start", s->once.places_start);
		j_set_u64(j, "places_blocks", s->once.places_blocks);
	}
	if (s->adopted_sectors)
		j_set_u64(j, "adopted_sectors", s->adopted_sectors);
	if (s->shards) {
		j_set_u64(j, "shards", s->shards);
		j_set_u64(j, "copies", s->copies);
		j_set_u64(j, "shard", s->shard);
	}
	if (s->shards && !s->shard)
		j_set_u64(j, "shard_sectors", s->shard_sectors);
	if (s->incompat & RAFTBLK_POOLED) {
		add_uuid(j, "pool", s->pool);
		j_set_str(j, "part_of_pool", raftblk_super_is_pool(s) ? "root" : "copy");
	}
	if (raftblk_super_in_pool(s))
		j_set_u64(j, "copies", s->copies);
}

static struct json_object *vote_json(const struct raftblk_vote *v)
{
	struct json_object *j = json_object_new_object();

	j_set_u64(j, "generation", v->generation);
	j_set_u64(j, "term", v->term);
	j_set_u64(j, "voted_for", v->voted_for);
	j_set_u64(j, "durable_index", v->durable.index);
	j_set_u64(j, "durable_term", v->durable.term);
	j_set_u64(j, "durable_pos", v->durable_pos);
	return j;
}

static void fill_config(struct json_object *j, const struct raftblk_config *c)
{
	static const char *const flags[] = { "old", "new", "promote", "witness", "stays" };
	struct json_object *members;

	j_set_u64(j, "index", c->index);
	j_set_u64(j, "next_id", c->next_id);
	members = j_array(j, "members");
	for (u32 i = 0; i < c->nr; i++) {
		const struct raftblk_member *m = &c->member[i];
		struct json_object *jm = j_append(members);
		struct json_object *jf = json_object_new_array();

		j_set_u64(jm, "id", m->id);
		for (size_t k = 0; k < ARRAY_SIZE(flags); k++) {
			if (m->flags & (1 << k))
				json_object_array_add(jf, json_object_new_string(flags[k]));
		}
		json_object_object_add(jm, "flags", jf);
		if (m->replaces)
			j_set_u64(jm, "replaces", m->replaces);
		if (m->machine)
			j_set_u64(jm, "machine", m->machine);
		j_set_str(jm, "address", ADDRESS_TEXT(&m->addr));
		add_uuid(jm, "incarnation", m->incarnation);
	}
}

/* Add what a checkpoint says about a member that is catching up. */
static void add_catchup(struct json_object *ckpt, const struct raftblk_ckpt *c)
{
	struct json_object *j = j_object(ckpt, "catchup");
	struct json_object *todo = json_object_new_array();

	/* The first range, under the names that it had when there was only one */
	j_set_u64(j, "base_index", c->todo[0].above);
	j_set_u64(j, "cursor", c->todo[0].from);
	j_set_u64(j, "boundary_index", c->boundary.index);
	j_set_u64(j, "boundary_term", c->boundary.term);
	j_set_u64(j, "tag_index", c->tag_index);
	for (size_t i = 0; i < ARRAY_SIZE(c->todo) && c->todo[i].to; i++) {
		struct json_object *range = j_append(todo);

		j_set_u64(range, "from", c->todo[i].from);
		if (c->todo[i].to != RAFTBLK_CHUNK_END)
			j_set_u64(range, "to", c->todo[i].to);
		j_set_u64(range, "above", c->todo[i].above);
	}
	json_object_object_add(j, "todo", todo);
}

/* Add what other members are known to have promised. */
static void add_promises(struct json_object *ckpt, const struct raftblk_ckpt *c)
{
	struct json_object *list = j_array(ckpt, "promises");

	for (int i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		const struct raftblk_promise *p = &c->promise[i];
		struct json_object *j;

		if (!p->id)
			continue;
		j = j_append(list);
		j_set_u64(j, "id", p->id);
		j_set_u64(j, "term", p->term);
		j_set_u64(j, "ack_term", p->ack_term);
		j_set_u64(j, "index", p->index);
	}
}

/* Of most sections, show only that they are there, because they may hold secrets. */
static void add_sections(struct json_object *ckpt, const struct raftblk_sections *s)
{
	static const char *const names[] = {
		[RAFTBLK_SECTION_FEATURES] = "features", [RAFTBLK_SECTION_HASH_KEY] = "hash-key",
		[RAFTBLK_SECTION_NOTICE] = "notice", [RAFTBLK_SECTION_ELECTION] = "election",
		[RAFTBLK_SECTION_WRITERS] = "writers",
		[RAFTBLK_SECTION_LOCKS] = "locks", [RAFTBLK_SECTION_KEYS] = "keys",
		[RAFTBLK_SECTION_CLIENTS] = "clients", [RAFTBLK_SECTION_SHARDS] = "shards",
		[RAFTBLK_SECTION_CACHE] = "cache",
	};
	struct json_object *list = json_object_new_array();
	const struct raftblk_disk_section *d = NULL;

	while ((d = raftblk_sections_next(s, d))) {
		struct json_object *j = j_append(list);
		u32 type = le32_to_cpu(d->type);

		j_set_u64(j, "type", type);
		j_set_str(j, "name", type < ARRAY_SIZE(names) && names[type] ? names[type] : "unknown");
		j_set_u64(j, "bytes", le32_to_cpu(d->bytes));
	}
	json_object_object_add(ckpt, "features", features_to_json(raftblk_sections_features(s)));
	json_object_object_add(ckpt, "sections", list);
}

/* Never show a token. */
static void add_clients(struct json_object *ckpt, const struct raftblk_sections *s)
{
	const struct raftblk_disk_clients *all = raftblk_sections_clients(s);
	const struct raftblk_disk_client *c;

	raftblk_for_each(c, all->client) {
		struct json_object *j;

		if (!c->id)
			continue;
		j = j_append(j_array(ckpt, "clients"));
		j_set_u64(j, "id", le32_to_cpu(c->id));
		json_object_object_add(j, "name", json_object_new_string_len(c->name,
				       strnlen(c->name, sizeof(c->name))));
		j_set_bool(j, "attached", raftblk_key_is_set(c->key));
	}
}

static void add_writers(struct json_object *ckpt, const struct raftblk_snapshot *s)
{
	struct json_object *list;
	struct raftblk_writers t;

	raftblk_writers_load(&t, s);
	if (!t.stored)
		return;
	j_set_bool(ckpt, "shared", t.shared);
	list = j_array(ckpt, "writers");
	for (const struct raftblk_writer *w = t.row; w < t.row + t.nr; w++) {
		struct json_object *j = j_append(list);

		j_set_u64(j, "id", w->node);
		j_set_bool(j, "writes", raftblk_writer_writes(w));
		j_set_bool(j, "fenced", raftblk_writer_is_banned(w));
		j_set_u64(j, "version", w->version);
		j_set_u64(j, "token", w->token);
		j_set_u64(j, "nonce", w->nonce);
		j_set_u64(j, "count", w->count);
	}
}

static struct json_object *ckpt_json(const struct raftblk_ckpt *c)
{
	const __le64 *used = raftblk_sections_content(&c->applied.sections, RAFTBLK_SECTION_SHARDS);
	struct json_object *j = json_object_new_object();

	j_set_u64(j, "generation", c->generation);
	j_set_u64(j, "applied_index", c->applied.index);
	j_set_u64(j, "applied_term", c->applied.term);
	j_set_u64(j, "replay_pos", c->replay_pos);
	j_set_u64(j, "retain_pos", c->retain_pos);
	j_set_u64(j, "durable_index", c->durable.index);
	j_set_u64(j, "durable_term", c->durable.term);
	j_set_u64(j, "durable_pos", c->durable_pos);
	j_set_u64(j, "proof_index", c->proof.index);
	j_set_u64(j, "proof_term", c->proof.term);
	j_set_u64(j, "owner_node", c->applied.owner.node);
	j_set_u64(j, "owner_token", c->applied.owner.token);
	j_set_u64(j, "volume_sectors", c->applied.volume_sectors);
	j_set_u64(j, "lost_blocks", raftblk_lost_count(&c->lost));
	if (c->places_version)
		j_set_u64(j, "places_version", c->places_version);
	if (c->heard_at)
		j_set_str(j, "heard_at", TIME_TEXT(c->heard_at));
	j_set_bool(j, "vmap", c->flags & RAFTBLK_CKPT_F_VMAP);
	if (c->flags & RAFTBLK_CKPT_F_INCOMPLETE)
		add_catchup(j, c);
	fill_config(j_object(j, "config"), &c->applied.config);
	add_promises(j, c);
	add_sections(j, &c->applied.sections);
	add_writers(j, &c->applied);
	add_clients(j, &c->applied.sections);
	if (used)
		j_set_u64(j, "shard_sectors", le64_to_cpu(*used));
	return j;
}

#define j_line(j) \
	json_object_to_json_string_ext(j, JSON_C_TO_STRING_NOSLASHESCAPE | JSON_C_TO_STRING_SPACED)

/* Print "name: value" lines with indentation; arrays of objects have one line per object. */
static void show_object(FILE *text, struct json_object *j, int indent)
{
	json_object_object_foreach(j, name, value) {
		if (json_object_is_type(value, json_type_object)) {
			fprintf(text, "%*s%s:\n", indent, "", name);
			show_object(text, value, indent + 2);
		} else if (json_object_is_type(value, json_type_array)) {
			fprintf(text, "%*s%s:\n", indent, "", name);
			for (size_t i = 0; i < json_object_array_length(value); i++)
				fprintf(text, "%*s- %s\n", indent + 2, "",
					j_line(json_object_array_get_idx(value, i)));
		} else {
			fprintf(text, "%*s%s: %s\n", indent, "", name, json_object_get_string(value));
		}
	}
}

/* @j: NULL for a slot that is not valid */
static void dump_slot(struct dump *d, const char *key, const char *what, int nr,
		      struct json_object *j)
{
	json_object_array_add(j_array(d->json, key), j);
	fprintf(d->text, "%s slot %c:%s\n", what, 'A' + nr, j ? "" : " damaged or unreadable");
	if (j)
		show_object(d->text, j, 2);
}

/* Dump both vote slots.  Return true if one is valid, and put the newest into @newest. */
static bool dump_votes(struct dump *d, const u8 *uuid, struct raftblk_vote *newest)
{
	struct raftblk_vote v;
	u8 buf[RAFTBLK_VOTE_BYTES];
	bool good = false;

	for (int i = 0; i < 2; i++) {
		int err = device_read(d->dev, RAFTBLK_VOTE_SECTOR(i) * 512, buf, sizeof(buf)) ?:
			  raftblk_vote_decode(&v, uuid, buf);

		dump_slot(d, "votes", "vote", i, err ? NULL : vote_json(&v));
		if (!err && (!good || v.generation > newest->generation))
			*newest = v;
		good |= !err;
	}
	return good;
}

/* Dump both checkpoint slots.  Return true if one is valid, and put the newest into @newest. */
static bool dump_ckpts(struct dump *d, const struct raftblk_super *s, struct raftblk_ckpt *newest)
{
	struct first_slot slot;
	bool good = false;

	for (int i = 0; i < 2; i++) {
		int err = first_needs_convert(d->dev, s) ? first_slot_read(d->dev, s, i, &slot) :
			  raftblk_ckpt_read(&slot.ckpt, s->uuid, i, device_reader(d->dev));

		dump_slot(d, "checkpoints", "checkpoint", i, err ? NULL : ckpt_json(&slot.ckpt));
		if (!err && (!good || slot.ckpt.generation > newest->generation))
			*newest = slot.ckpt;
		good |= !err;
	}
	return good;
}

/*
 * Report what is wrong with each copy of the superblock.  The copies are changed one after
 * the other, A first, so after a crash in between B is valid and has the old size.
 */
static bool dump_copies(const struct device *dev, struct dump *d)
{
	struct json_object *list = json_object_new_array();
	u8 buf[2][RAFTBLK_META_BYTES];
	struct raftblk_super s;
	bool all = true;

	for (int i = 0; i < 2; i++) {
		const char *why = "it cannot be read";
		int err = device_read(dev, RAFTBLK_SUPER_SECTOR(i) * 512, buf[i], sizeof(buf[i]));

		if (!err)
			err = first_super_decode(&s, buf[i], &why);
		if (!err && i && all && memcmp(buf[0], buf[1], sizeof(buf[0]))) {
			why = "it differs from copy A, which is used";
			err = -ESTALE;
		}
		json_object_array_add(list, json_object_new_string(err ? why : "good"));
		fprintf(d->text, "superblock %c: %s\n", 'A' + i, err ? why : "good");
		all = all && !err;
	}
	json_object_object_add(d->json, "copies", list);
	explicit_bzero(buf, sizeof(buf));
	explicit_bzero(&s, sizeof(s));
	return all;
}

static int tell_damage(const struct device *dev, bool damaged)
{
	return damaged ? fail(REFUSED(DAMAGED), "%s: one of its two superblocks is damaged or out of date, as "
			      "the output shows. The other one is enough, and replaces the bad one when "
			      "the member comes up", dev->path) : EXIT_OK;
}

static int tell_lost(const struct device *dev, const struct raftblk_super *s, const char *what)
{
	return fail(REFUSED(DAMAGED), "%s: both copies of the %s are damaged, so this member cannot come up. "
		    "If the volume has other members, %s", dev->path, what, advice_replace(s));
}

int dump_device(struct dump *d)
{
	const struct device *dev = d->dev;
	struct json_object *super;
	struct replay log;
	struct raftblk_vote vote = { 0 };
	struct raftblk_ckpt ckpt;
	struct raftblk_super s;
	const char *why;
	bool whole, voted;
	int copy, err = device_super(dev, &s, &copy, &why);

	raftblk_secrets_forget(&s.secrets);
	if (err == -ENODATA)
		return fail(REFUSED(NOT_FOUND), "%s is not a member of a raftblk volume", dev->path);
	whole = dump_copies(dev, d);
	if (err)
		return fail(EXIT_ERROR, "%s: %s%s", dev->path, why,
			    err == -EBADMSG ? ". " REPLACE_ADVICE : "");
	super = j_object(d->json, "super");
	fill_super(super, &s, copy);
	show_object(d->text, super, 2);
	if (raftblk_super_is_log(&s))
		return tell_damage(dev, !whole);
	if (first_needs_convert(dev, &s))
		j_set_bool(d->json, "needs_convert", true);
	voted = dump_votes(d, s.uuid, &vote);
	if (!dump_ckpts(d, &s, &ckpt))
		return tell_lost(dev, &s, raftblk_super_features(&s) ? "checkpoint or its sections" :
				 "checkpoint");
	dump_map(d, &s, &ckpt);
	why = dump_places(d, &s, &ckpt);
	if (raftblk_super_log_is_apart(&s) && !dev->log)
		return EXIT_NO_LOG;	/* the caller has said why */
	log = ring_recover(dev, &s, &ckpt, &vote);
	dump_log(d, &log);
	if (why)
		return fail(REFUSED(DAMAGED), "%s: %s, so this member cannot come up. If the volume has other "
			    "members, %s. Otherwise see 'raftblk help rescue'", dev->path,
			    why, advice_replace(&s));
	if (log.error)
		return fail(REFUSED(DAMAGED), "%s: its log cannot be read: %s. Check the disk. If the log stays "
			    "unreadable, and the volume has other members, %s", dev->path,
			    log.error, advice_replace(&s));
	if (!voted)
		return tell_lost(dev, &s, "vote");
	if (log.found.corrupt_index)
		return fail(REFUSED(DAMAGED), "%s: its log is damaged or incomplete from entry %" PRIu64 " on. If "
			    "the volume has other members, run 'raftblk up %s': this member then gets the "
			    "entries from them. If not, 'raftblk help rescue' says what to do", dev->path,
			    log.found.corrupt_index, dev->path);
	return tell_damage(dev, !whole);
}
