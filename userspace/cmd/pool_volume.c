// SPDX-License-Identifier: GPL-2.0
/* create and resize for a volume of a pool: write what is wanted, and wait for the machines. */
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/size.h"
#include "../pool/admin.h"
#include "../pool/copy.h"
#include "large_writes.h"
#include "new_shards.h"
#include "pools.h"

#define LOG_DEFAULT	(64 * MIB)
#define LOG_MAX		(4096 * MIB)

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

static int find_origin(struct pool *p, const char *text, struct pool_volume *v)
{
	struct pool_snapshot snap;
	int ret = parse_snapshot_in(p, text, &snap) ?: snapshot_find(p, &snap);

	if (!ret)
		memcpy(v->from, snap.uuid, sizeof(v->from));
	return ret;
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
	ret = pool_check_member(p) ?:
	      (a->opt[OPT_FROM] ? find_origin(p, a->opt[OPT_FROM], v) : EXIT_OK);
	return ret ?: pooled_create(p, v, !a->opt[OPT_NO_WAIT]);
}

int create_pooled(const struct args *a, const struct layout_request *req)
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
	       (a->opt[OPT_FROM] ? EXIT_OK : pooled_check_size(v.size)) ?:
	       layout_check_ring(v.log_bytes) ?: pool_run(a, create_in, &v);
}

/* ---- resize ---- */

/* @more: @size is to be added */
struct growth {
	u64 size;
	bool more;
	struct pool_volume v;
};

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
	ret = pooled_resize(p, &g->v, g->size);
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

int resize_pooled(const struct args *a, u64 size, bool more)
{
	return pool_run(a, resize_in, &(struct growth){ .size = size, .more = more });
}
