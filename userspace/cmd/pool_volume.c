// SPDX-License-Identifier: GPL-2.0
/* create and resize for a volume of a pool: write what is wanted, and wait for the machines. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../pool/copy.h"
#include "../pool/orders.h"
#include "../pool/store.h"
#include "large_writes.h"
#include "new_shards.h"
#include "pools.h"
#include "snapshots.h"

#define LOG_DEFAULT	(64 * MIB)
#define LOG_MAX		(4096 * MIB)
#define SIZE_MAX_BYTES	(1ULL << 50)
#define PATIENCE_MS	120000	/* without any progress; LVM gets as long for a command */

/* ---- create ---- */

static int check_options(const struct args *a)
{
	if (a->nr_pos > 1)
		return fail(EXIT_USAGE, "'%s' names a volume in a pool, which takes no device; any other "
			    "volume's name has no slash", a->pos[0]);
	for (const struct opt *o = a->verb->opts; o->name; o++) {
		if (!a->opt[o->id] || o->id == OPT_COPIES || o->id == OPT_NO_WAIT ||
		    o->id == OPT_FROM)
			continue;
		if (o->id != OPT_SIZE && o->id != OPT_LOG_SIZE && o->id != OPT_BLOCK_SIZE &&
		    o->id != OPT_LARGE_WRITES)
			return fail(EXIT_USAGE, "--%s does not go with a volume in a pool%s", o->name,
				    o->id == OPT_SHARED || o->id == OPT_ELECTION ?
				    "; attach the volume, and use 'raftblk set'" : "");
		if (a->opt[OPT_FROM])
			return fail(EXIT_USAGE, "--%s does not go with --from, because the snapshot decides that%s",
				    o->name, o->id == OPT_SIZE ? "; use 'raftblk resize' afterwards" : "");
	}
	return a->opt[OPT_SIZE] || a->opt[OPT_FROM] ? large_writes_check(a) :
	       fail(EXIT_USAGE, "--size SIZE is needed, as in 'raftblk create %s --size 10G'", a->pos[0]);
}

static int check_size(u64 size)
{
	if (size < FORMAT_DATA_MIN)
		return fail(EXIT_USAGE, "the volume must have 4 MiB or more, not %llu bytes; give a size "
			    "with its unit, such as 10G", (unsigned long long)size);
	if (size > SIZE_MAX_BYTES)
		return fail(EXIT_USAGE, "a volume in a pool has 1 PiB at most");
	return size % 4096 ? fail(EXIT_USAGE, "the size has to be a multiple of 4 KiB; give %llu",
				  (unsigned long long)round_up(size, 4096)) : EXIT_OK;
}

static int refuse_few(const struct pool *p, const struct pool_volume *wish)
{
	u32 nr = p->sight->nr_machines;

	if (nr < wish->copies)
		return fail(REFUSED(NO_ROOM), "%s/%s needs %u machines for its copies, but the pool has %u; let more "
			    "machines join, or give --copies %u", p->name, wish->name, wish->copies, nr, nr);
	fail(REFUSED(NO_ROOM), "%s/%s needs %u machines for its copies, but too few can take one:", p->name, wish->name,
	     wish->copies);
	pool_tell_unfit(p, wish);
	return EXIT_ERROR;
}

/* A clone has no size yet. */
static int enter_volume(struct pool *p, void *arg)
{
	const struct pool_volume *wish = arg;
	int err = (wish->size ? order_create : order_clone)(p->catalog, p->sight, wish);

	if (!wish->size && (err == -ENODATA || err == -EHOSTDOWN))
		return snapshot_refuse_clone(p, wish->from);
	if (err == -EEXIST)
		return fail(REFUSED(EXISTS), "the pool '%s' has a volume '%s' already; choose another name",
			    p->name, wish->name);
	return err == -EHOSTDOWN ? refuse_few(p, wish) : pool_refused(p, wish->name, err);
}

static u32 count_good(const struct pool_volume *v)
{
	u32 good = 0;

	volume_for_each_place(place, v)
		good += place->wanted && place->seen == SEEN_GOOD;
	return good;
}

static bool is_refused(const struct pool_volume *v)
{
	volume_for_each_place(place, v)
		if (place->own == OWN_REFUSED)
			return true;
	return false;
}

/* A clone's other copies may take hours. */
static u32 first_copies(const struct pool_volume *v)
{
	return v->nr_cloners ?: v->copies;
}

void pooled_await_copies(struct pool *p, struct pool_volume *v)
{
	for (u64 moved_at = now_ms(); now_ms() < moved_at + PATIENCE_MS;) {
		const struct pool_volume *now = pool_poll_volume(p, v);

		if (now && count_good(now) > count_good(v))
			moved_at = now_ms();
		if (now)
			*v = *now;
		else
			v->state = VOLUME_DELETED;
		progress_show("making copies", count_good(v), first_copies(v), false);
		if (v->state == VOLUME_DELETED || is_refused(v) ||
		    (v->state == VOLUME_READY && count_good(v) >= first_copies(v)))
			break;
	}
	progress_end();
}

/* The machines that have failed explain it.  The others may only be waiting for those. */
void pooled_tell_missing(const struct pool *p, const struct pool_volume *v)
{
	volume_for_each_place(place, v)
		if (is_refused(v) ? place->own == OWN_REFUSED :
		    v->state == VOLUME_NEW ? place->machine == v->founder || place->founds :
		    place->wanted && place->seen != SEEN_GOOD)
			pool_tell_trouble(p, place->machine);
}

/* This machine may have been cut off, while the others have finished the volume and used it. */
static int enter_giving_up(struct pool *p, void *arg)
{
	struct pool_volume *v = arg;

	if (order_give_up(p->catalog, v->uuid) == -EBUSY)
		*v = *catalog_volume(p->catalog, v->uuid);
	return EXIT_OK;
}

static int finish_create(struct pool *p, struct pool_volume *v)
{
	char size[16];
	int ret;

	pooled_await_copies(p, v);
	if (v->state == VOLUME_DELETED)
		return fail(EXIT_ERROR, "%s/%s was deleted while it was being made", p->name, v->name);
	ret = v->state == VOLUME_READY ? EXIT_OK : store_change(p, enter_giving_up, v);
	if (ret)
		return ret;
	if (v->state != VOLUME_READY) {
		fail(0, "%s/%s could not be made, and is deleted again:", p->name, v->name);
		pooled_tell_missing(p, v);
		pooled_await_freed(p, v);
		return is_refused(v) ? EXIT_ERROR : EXIT_TIMEOUT;
	}
	printf("volume '%s/%s' is ready: %s, %u cop%s. 'raftblk attach %s/%s' makes it a device\n", p->name,
	       v->name, format_size(v->size, size), count_good(v), count_good(v) == 1 ? "y" : "ies",
	       p->name, v->name);
	if (count_good(v) < v->copies) {
		fprintf(stderr, "It should have %u copies, and gets the rest as soon as it can.\n", v->copies);
		if (count_good(v) < first_copies(v))
			pooled_tell_missing(p, v);
	} else if (v->copies == 2) {
		fputs("With 2 copies, a volume needs both. While one machine is away, it stands still. 3 "
		      "copies avoid that.\n", stderr);
	}
	return EXIT_OK;
}

static int find_origin(struct pool *p, const char *text, struct pool_volume *v)
{
	struct pool_snapshot snap;
	int ret = snapshot_find(p, text, &snap);

	if (ret)
		return ret;
	memcpy(v->from, snap.uuid, sizeof(v->from));
	return p->sight->nr_machines < v->copies ? refuse_few(p, v) : EXIT_OK;
}

static int create_in(struct pool *p, const char *volume, const struct args *a, void *arg)
{
	struct pool_volume *v = arg;
	int ret;

	/* POOL/3 stands for a shard. */
	if (!volume[strspn(volume, "0123456789")])
		return fail(EXIT_USAGE, "'%s': the name of a volume in a pool cannot be a number", volume);
	if (!strcmp(volume, p->name))
		return fail(EXIT_USAGE, "a volume cannot have the name of its pool; choose another one");
	snprintf(v->name, sizeof(v->name), "%s", volume);
	random_uuid(v->uuid);
	ret = pool_check_member(p) ?:
	      (a->opt[OPT_FROM] ? find_origin(p, a->opt[OPT_FROM], v) : EXIT_OK) ?:
	      store_change(p, enter_volume, v);
	return ret || a->opt[OPT_NO_WAIT] ? ret : finish_create(p, v);
}

int pooled_create(const struct args *a, const struct layout_request *req)
{
	struct pool_volume v = {
		.large = large_writes_wanted(a),
		.block_size = req->block_size,
		.extent = copy_extent(req->volume),
		.log_bytes = req->ring ?: LOG_DEFAULT,
		.size = req->volume,
	};

	if (v.log_bytes > LOG_MAX)
		return fail(EXIT_USAGE, "the log of a volume in a pool has 4 GiB at most");
	return check_options(a) ?: parse_copies(a, &v.copies) ?:
	       (a->opt[OPT_FROM] ? EXIT_OK : check_size(v.size)) ?:
	       layout_check_ring(v.log_bytes) ?: pool_run(a, create_in, &v);
}

/* ---- resize ---- */

/* @more: @size is to be added */
struct growth {
	u64 size;
	bool more;
	struct pool_volume v;
};

static int enter_size(struct pool *p, void *arg)
{
	struct growth *g = arg;
	int err = order_resize(p->catalog, g->v.uuid, g->size);
	char size[16];

	if (err == -ERANGE)
		return fail(REFUSED(OUT_OF_RANGE), "%s/%s has or is getting %s, and cannot shrink, because the data "
			    "beyond the new end would be lost", p->name, g->v.name,
			    format_size(catalog_volume(p->catalog, g->v.uuid)->wanted_size, size));
	if (err == -EFBIG)
		return fail(REFUSED(OUT_OF_RANGE), "%s/%s cannot grow beyond %s", p->name, g->v.name,
			    format_size(volume_limit(g->v.extent), size));
	return pool_refused(p, g->v.name, err);
}

static bool is_ready_to_grow(const struct place *place)
{
	return place->seen == SEEN_ABSENT ? !place->wanted :
					    place->seen == SEEN_GOOD && place->has_room;
}

static int await_size(struct pool *p, struct growth *g)
{
	struct pool_volume *v = &g->v;
	bool away = false;

	for (u64 until = now_ms() + PATIENCE_MS; v->size < g->size && !away && now_ms() < until;) {
		const struct pool_volume *now = pool_poll_volume(p, v);
		u32 ready = 0;

		if (!now || now->state == VOLUME_DELETED)
			return pool_refused(p, v->name, -ENOENT);
		*v = *now;
		volume_for_each_place(place, v) {
			ready += is_ready_to_grow(place);
			away |= place->seen == SEEN_BAD && !sight_hears(p->sight, place->machine);
		}
		progress_show("making room", ready, v->nr_places + 1, false);
	}
	progress_end();
	if (v->size >= g->size)
		return EXIT_OK;
	fail(0, "%s/%s has not grown yet. It will do so by itself when all its copies have room:", p->name,
	     v->name);
	volume_for_each_place(place, v)
		if (!is_ready_to_grow(place))
			pool_tell_trouble(p, place->machine);
	return EXIT_TIMEOUT;
}

static int resize_in(struct pool *p, const char *volume, const struct args *a, void *arg)
{
	struct json_object *j;
	struct growth *g = arg;
	char size[16];
	int ret;

	if (!volume)
		return fail(EXIT_USAGE, "name the volume, as in '%s/NAME'. The pool itself grows when a machine "
			    "joins, or when 'lvextend' enlarges the thin pool of one", p->name);
	ret = pool_check_member(p) ?: pool_find_volume(p, volume, &g->v);
	if (ret)
		return ret;
	g->size += g->more ? g->v.size : 0;
	ret = check_size(g->size) ?: store_change(p, enter_size, g) ?: await_size(p, g);
	if (!ret && a->opt[OPT_JSON]) {
		j = json_object_new_object();
		j_set_str(j, "name", volume);
		j_set_u64(j, "size", g->v.size);
		j_print(j);
	} else if (!ret) {
		printf("%s/%s has %s now; grow its filesystem with its own tool, such as resize2fs\n", p->name,
		       volume, format_size(g->v.size, size));
	}
	return ret;
}

int pooled_resize(const struct args *a, u64 size, bool more)
{
	return pool_run(a, resize_in, &(struct growth){ .size = size, .more = more });
}
