// SPDX-License-Identifier: GPL-2.0
/* resize: enlarge a volume when every member has room for it. */
#include <stdint.h>
#include <stdio.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/size.h"
#include "../pool/admin/admin.h"
#include "../shard/admin.h"
#include "args.h"
#include "verbs.h"

static bool is_relative(const struct args *a)
{
	return a->pos[1][0] == '+';
}

/*
 * With a plus sign, what was given is added to the size that the volume has.  Say what that makes,
 * because an interrupted command may have had its effect, and would then add twice.
 */
static void add_present(struct nl_volume *vol, const char *name, u64 *size)
{
	*size += vol->size;
	fprintf(stderr, "If this command is interrupted, run 'raftblk resize %s %llu'.\n", name,
		(unsigned long long)*size);
}

/* 0 if it is no size */
static u64 given_size(const struct args *a)
{
	u64 size;

	return parse_size(a->pos[1] + is_relative(a), &size) || size > INT64_MAX ? 0 : size;
}

static int check_resize(const struct args *a)
{
	return given_size(a) ? EXIT_OK :
	       fail(EXIT_USAGE, "'%s' is not a size; examples are 500M, 10G and +2T, or a number "
		    "of bytes less than 2^63", a->pos[1]);
}

/* @name: NULL outside of a pool */
static void show_json(const char *name, const struct resize *r)
{
	struct json_object *j = json_object_new_object();

	if (name)
		j_set_str(j, "name", name);
	if (r->err) {
		json_object_object_add(j, "resize_error", json_object_new_int(r->err));
		j_set_u64(j, "resize_member", r->refusal.who);
		j_set_u64(j, "resize_room", r->refusal.room * 512);
	} else {
		j_set_u64(j, "size", r->size);
	}
	j_print(j);
}

static int resize_outside_pool(struct target *t, const struct args *a)
{
	struct resize r = {
		.size = given_size(a), .relative = is_relative(a),
		.assume_zero = a->opt[OPT_ASSUME_ZERO],
	};
	int ret;

	if (r.relative)
		add_present(t->vol, t->name, &r.size);
	ret = t->kind == TARGET_SHARDS ? resize_shards(t, &r) : resize_volume(t, &r);
	if (a->opt[OPT_JSON] && (!ret || r.err))
		show_json(NULL, &r);
	else if (!ret)
		printf("%s now has a size of %s (%llu bytes)\n", t->name, SIZE_TEXT(r.size),
		       (unsigned long long)r.size);
	return ret;
}

static int resize_pooled(struct target *t, const struct args *a)
{
	struct pool *p = t->pool;
	struct pool_volume v;
	int ret = target_open_pool(t) ?: pool_check_member(p) ?: pool_find_volume(p, t->name, &v) ?:
		  pooled_resize(p, &v, given_size(a) + (is_relative(a) ? v.size : 0));

	if (!ret && a->opt[OPT_JSON])
		show_json(t->name, &(struct resize){ .size = v.size });
	else if (!ret)
		printf("%s/%s has %s now; grow its filesystem with its own tool, such as resize2fs\n", p->name,
		       t->name, SIZE_TEXT(v.size));
	return ret;
}

static int refuse_pool(struct target *t, const struct args *a)
{
	(void)a;
	return fail(EXIT_USAGE, "name the volume, as in '%s/NAME'. The pool itself grows when a machine "
		    "joins, or when 'lvextend' enlarges the thin pool of one", t->name);
}

static const struct opt resize_opts[] = {
	{ OPT_ASSUME_ZERO, "assume-zero", NULL,
	  "do not zero the added space; use this only if it already reads as zeros on every member", FOR_ALL },
	{ OPT_JSON, "json", NULL, "print as JSON the size, or which member holds it up", FOR_ALL },
	OPT_END
};

const struct verb resize_verb = {
	.name = "resize", .args = "[NAME] SIZE", .min = 1, .max = 2,
	.summary = "make a volume larger, while it is in use",
	.opts = resize_opts, .unnamed = args_first_missing,
	.pools = POOLS_BY_NAME, .check = check_resize, .needs_up = true,
	.on = { [TARGET_OTHER] = resize_outside_pool, [TARGET_POOL] = refuse_pool,
		[TARGET_POOLED] = resize_pooled },
	.help =
	"1. Enlarge the device of every member (lvextend, a larger disk).\n"
	"2. Run this on any member. Each one zeroes its new part, which may take a while.\n"
	"   When all have room, the volume has its new size.\n"
	"3. Grow the filesystem with its own tool (resize2fs, xfs_growfs).\n"
	"\n"
	"If a member has no room, is away or is catching up, the command names that member,\n"
	"and the volume keeps its size. You can interrupt the command and run it again. A\n"
	"volume cannot shrink. SIZE is in bytes, or like 500M, 10G, 1.5T. With +10G, the\n"
	"volume becomes 10 GiB larger, and the command first prints the size to run it again\n"
	"with. The version map has room for 16 times the first size. With extents of 4 MiB,\n"
	"the volume can grow to about 250 GiB if that is more.\n"
	"\n"
	"For a volume in a pool, give POOL/NAME on any machine with disks, and leave out step 1.\n"
	"It can grow to 16 times its first size, or to 4 TiB if that is more.\n"
	"\n"
	"With shards, the command enlarges the logical volumes itself. With a full size such as\n"
	"20G, it also does so on the other machines if 'raftblk tend' runs there. With +10G, it\n"
	"does so only here. If it names machines, run it with the same SIZE on each; the last\n"
	"one finishes. SIZE is rounded up to whole MiB on each shard.\n"
	"\n"
	"Example: raftblk resize vol0 20G",
};
