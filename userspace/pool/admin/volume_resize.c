// SPDX-License-Identifier: GPL-2.0
/* A larger volume: store the wanted size in the catalog, and wait for the machines. */
#include <errno.h>

#include "../../disk/layout.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/size.h"
#include "../../lib/terminal.h"
#include "../local/store.h"
#include "../plan/orders.h"
#include "admin.h"

#define SIZE_MAX_BYTES	(1ULL << 50)

int pooled_check_size(u64 size)
{
	if (size < FORMAT_DATA_MIN)
		return fail(EXIT_USAGE, "the volume must have 4 MiB or more, not %llu bytes; give a size "
			    "with its unit, such as 10G", (unsigned long long)size);
	if (size > SIZE_MAX_BYTES)
		return fail(EXIT_USAGE, "a volume in a pool has 1 PiB at most");
	return size % 4096 ? fail(EXIT_USAGE, "the size has to be a multiple of 4 KiB; give %llu",
				  (unsigned long long)round_up(size, 4096)) : EXIT_OK;
}

static int enter_size(struct pool *p, void *arg)
{
	const struct pool_volume *v = arg;
	int err = order_resize(p->catalog, v->uuid, v->wanted_size);

	if (err == -ERANGE)
		return fail(REFUSED(OUT_OF_RANGE), "%s/%s has or is getting %s, and cannot shrink, because the data "
			    "beyond the new end would be lost", p->name, v->name,
			    SIZE_TEXT(catalog_volume(p->catalog, v->uuid)->wanted_size));
	if (err == -EFBIG)
		return fail(REFUSED(OUT_OF_RANGE), "%s/%s cannot grow beyond %s", p->name, v->name,
			    SIZE_TEXT(volume_limit(v->extent)));
	return pool_refused(p, v->name, err);
}

static bool is_ready_to_grow(const struct place *place)
{
	return place->seen == SEEN_ABSENT ? !place->wanted :
					    place->seen == SEEN_GOOD && place->has_room;
}

static int await_size(struct pool *p, struct pool_volume *v, u64 size)
{
	u64 until = now_ms() + POOL_PATIENCE_MS;
	bool away = false;

	while (v->size < size && !away && now_ms() < until) {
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
	if (v->size >= size)
		return EXIT_OK;
	fail(0, "%s/%s has not grown yet. It will do so by itself when all its copies have room:", p->name,
	     v->name);
	/* If a machine is away, the others have had no time yet. */
	volume_for_each_place(place, v)
		if (!is_ready_to_grow(place))
			(away ? pool_tell_known_trouble : pool_tell_trouble)(p, place->machine);
	return EXIT_TIMEOUT;
}

int pooled_resize(struct pool *p, struct pool_volume *v, u64 size)
{
	int ret;

	v->wanted_size = size;
	ret = pooled_check_size(size) ?: store_change(p, enter_size, v) ?: await_size(p, v, size);
	if (!ret)
		pooled_warn_of_size(p, v->uuid);
	return ret;
}
