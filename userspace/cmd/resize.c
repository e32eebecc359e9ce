// SPDX-License-Identifier: GPL-2.0
/* resize: enlarge a volume when every member has room for it. */
#include <errno.h>
#include <stdint.h>
#include <stdio.h>

#include "../../kernel/core/format/vmap.h"
#include "../cluster/ask.h"
#include "../disk/layout.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../module/nl.h"
#include "../module/pooled.h"
#include "../shard/census.h"
#include "../shard/form.h"
#include "../shard/room.h"
#include "args.h"
#include "pools.h"
#include "verbs.h"

static bool is_relative(const struct args *a)
{
	return a->pos[1][0] == '+';
}

/* Explain which member refuses, and why. */
static int explain_refusal(const char *name, u64 size, int err, unsigned int node, u64 room)
{
	char want[16], have[16];

	switch (err) {
	case -ENOSPC:
		return fail(REFUSED(NO_ROOM), "%s: the device of node %u has room for a volume of %s (%llu "
			    "bytes), but not for %s; enlarge that device, or give a smaller size",
			    name, node, format_size(room, have), (unsigned long long)room,
			    format_size(size, want));
	case -EHOSTDOWN:
		return fail(REFUSED(UNREACHABLE), "%s: node %u or its disk does not answer, so the size of the disk "
			    "is not known. Start node %u; if that node is gone for good, run 'raftblk "
			    "member remove %s %u'", name, node, node, name, node);
	case -ESTALE:
		return fail(REFUSED(IN_PROGRESS), "%s: node %u is catching up; try again when 'raftblk "
			    "status' shows that it is done", name, node);
	case -ESHUTDOWN:
		return fail(REFUSED(UNREACHABLE), "%s: the volume is being taken down on node %u or on the leader; run "
			    "this command again", name, node);
	default:
		return fail(EXIT_ERROR, "%s: node %u has not made room for the new size (error %d); dmesg on "
			    "that machine may say more", name, node, -err);
	}
}

/*
 * A refusal names only the size that fits.  A version map has whole MiB, so its limit is a multiple
 * of some 250 GiB with the usual extents.  That of a device is one by rare chance only.
 */
static bool is_limit_of_map(u64 room, u64 extent)
{
	u64 step = MIB / (2 * RAFTBLK_META_BYTES) * RAFTBLK_VMAP_VERSIONS * extent;

	return room && step && !(room % step);
}

static int explain_map(const char *name, u64 size, unsigned int node, u64 room)
{
	char want[16], have[16];

	return fail(REFUSED(OUT_OF_RANGE), "%s: the version map of node %u has room for a volume of %s (%llu "
		    "bytes), but not for %s. That was fixed when the member was made, so enlarging its "
		    "device does not help. Give a smaller size. To go further, run 'raftblk member "
		    "replace %s %u': a new member has room for 16 times the size that the volume has then",
		    name, node, format_size(room, have), (unsigned long long)room,
		    format_size(size, want), name, node);
}

/*
 * An answer comes within seconds, but members may take much longer to make room.  So ask
 * again; they continue where they are.
 */
static int ask_until(struct nl *nl, const char *volume, u32 shard, u64 size, bool assume_zero,
		     struct raftblk_change *c)
{
	char what[48];
	int err;

	for (;;) {
		*c = (struct raftblk_change){
			.kind = RAFTBLK_CHANGE_RESIZE,
			.size = size / 512,
			.assume_zero = assume_zero,
		};
		err = ask_change(nl, SHARD_GROUP(volume, shard), c);
		if (err != -ETIMEDOUT || !c->who)
			break;
		if (shard)
			snprintf(what, sizeof(what), "making room in shard %u", shard);
		else
			snprintf(what, sizeof(what), c->room ? "node %u is making room" : "asking node %u",
				 c->who);
		progress_show(what, c->room * 512, size, true);
	}
	progress_end();
	return err;
}

static void show_json(u64 size, int err, const struct raftblk_change *c)
{
	struct json_object *j = json_object_new_object();

	if (err) {
		json_object_object_add(j, "resize_error", json_object_new_int(err));
		json_object_object_add(j, "resize_member", json_object_new_int64(c->who));
		json_object_object_add(j, "resize_room", json_object_new_int64(c->room * 512));
	} else {
		json_object_object_add(j, "size", json_object_new_int64(size));
	}
	j_print(j);
}

static int show_done(const struct args *a, u64 size)
{
	char text[16];

	if (a->opt[OPT_JSON])
		show_json(size, 0, NULL);
	else
		printf("%s now has a size of %s (%llu bytes)\n", a->pos[0], format_size(size, text),
		       (unsigned long long)size);
	return EXIT_OK;
}

static int resize_volume(struct nl *nl, const struct args *a, struct nl_volume *vol, u64 size)
{
	struct raftblk_change c;
	int err;

	if (size % 4096)
		return fail(REFUSED(INVALID), "%llu bytes are not a multiple of 4 KiB; give a size such as 10G or "
			    "+2T", (unsigned long long)size);
	err = ask_until(nl, a->pos[0], 0, size, a->opt[OPT_ASSUME_ZERO], &c);
	if (err && !c.who)
		return fail(nl_code(nl, err), "%s: %s", a->pos[0], nl->error);
	if (!err)
		return show_done(a, size);
	if (a->opt[OPT_JSON])
		show_json(size, err, &c);
	if (err == -ENOSPC && is_limit_of_map(c.room * 512, vol->extent_size))
		return explain_map(a->pos[0], size, c.who, c.room * 512);
	return explain_refusal(a->pos[0], size, err, c.who, c.room * 512);
}

/* ---- a volume with shards ---- */

/**
 * struct growth - a resize of all shards
 * @bytes: the new size of each
 * @lacking: bit i: now.machine[i] has no room yet
 * @last: the last refusal for that reason, with the machine's node id
 */
struct growth {
	const struct args *a;
	struct site site;
	struct placement now;
	u64 bytes;
	u32 lacking;
	struct raftblk_change last;
};

static const struct machine *machine_of(const struct placement *p, u32 shard, u32 id)
{
	const struct shard *s = &p->shard[shard];

	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++)
		if (h->id == id)
			return placement_machine(p, h->machine);
	return NULL;
}

static int grow_shard(struct growth *g, u32 shard)
{
	const char *name = g->site.root.name;
	const struct machine *m;
	struct raftblk_change c;
	int err = ask_until(g->site.nl, name, shard, g->bytes, false, &c);

	/* An earlier resize to an even larger size may have been interrupted. */
	if (!err || err == -ERANGE)
		return EXIT_OK;
	if (!c.who)
		return fail(nl_code(g->site.nl, err), "%s, shard %u: %s", name, shard, g->site.nl->error);
	m = machine_of(&g->now, shard, c.who);
	g->last = (struct raftblk_change){ .who = m ? m->id : 0, .room = c.room * g->now.shards };
	if (m && err == -ENOSPC) {
		g->lacking |= 1U << (m - g->now.machine);
		return EXIT_OK;
	}
	if (g->a->opt[OPT_JSON])
		show_json(0, err, &g->last);
	if (!m || err == -EHOSTDOWN)
		return fail(REFUSED(UNREACHABLE), "%s, shard %u: the copy on %s does not answer. Start it, or run "
			    "'raftblk balance %s' to replace it", name, shard,
			    m ? m->host : "one machine", name);
	return explain_refusal(name, 0, err, m->id, 0);
}

static int tell_lacking(const struct growth *g)
{
	char list[CENSUS_LIST] = "";

	for (u32 i = 0; i < g->now.nr; i++)
		if (g->lacking & 1U << i)
			census_list(list, &g->now.machine[i]);
	if (g->a->opt[OPT_JSON])
		show_json(0, -ENOSPC, &g->last);
	return fail(REFUSED(IN_PROGRESS), "%s keeps its size until all machines have made room. Now run 'raftblk "
		    "resize %s %lluM' on: %s. It names any others, and the last one finishes",
		    g->site.root.name, g->site.root.name,
		    (unsigned long long)(g->bytes * g->now.shards >> 20), list);
}

static int grow_shards(struct growth *g)
{
	int ret = EXIT_OK;

	g->lacking = 0;
	for (u32 shard = 1; !ret && shard <= g->now.shards; shard++)
		ret = grow_shard(g, shard);
	return ret;
}

/* Have the tends of the other machines make room, and try again. */
static int grow_with_others(struct growth *g)
{
	const char *name = g->site.root.name;
	struct call call = { .volume = name, .kind = CALL_RESIZE, .number = g->bytes >> 20 };
	struct round r;
	bool heard;

	site_close(&g->site);
	for (round_begin(&r, &call); round_goes_on(&r);) {
		u32 done = 1;

		for (u32 i = 0; i < g->now.nr; i++)
			done += round_answer(&r, g->now.machine[i].id) == ANSWER_DONE;
		progress_show("machines that have made room", done, g->now.nr, false);
	}
	progress_end();
	census_tell_failed(name, &g->now, &r);
	heard = round_was_heard(&r);
	round_end(&r);
	return !heard ? EXIT_OK : census_again(g->site.nl, name, &g->now) ?: grow_shards(g);
}

/*
 * The device grows last, so until then nothing uses the new space.
 *
 * With +SIZE, the other machines are not asked.  A script may repeat that on each machine, and each
 * command after the one that finishes would add again.  A volume cannot shrink.
 */
static int grow_all(struct growth *g)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARDS, .size = g->bytes / 512 };
	const char *name = g->site.root.name;
	struct nl *nl = g->site.nl;
	int err, ret = census_settled(nl, name, &g->now) ?: census_check_whole(name, &g->now) ?:
		       room_make(&g->site, &g->now, g->bytes) ?: grow_shards(g);

	if (!ret && g->lacking && !is_relative(g->a))
		ret = grow_with_others(g);
	if (ret || g->lacking)
		return ret ?: tell_lacking(g);
	err = ask_change(nl, VOLUME_GROUP(name), &c);
	return err ? fail(nl_code(nl, err), "%s: %s", name, nl->error) :
	       show_done(g->a, g->bytes * g->now.shards);
}

static int resize_shards(struct nl *nl, const struct args *a, struct nl_volume *vol, u64 size)
{
	u32 shards = vol->shards;
	struct growth g = { .a = a, .bytes = form_shard_bytes(size, shards) };
	int ret;

	if (a->opt[OPT_ASSUME_ZERO])
		return fail(EXIT_USAGE, "--assume-zero does not go with shards: the new part of a logical "
			    "volume holds whatever was in its place before");
	if (size > INT64_MAX || !raftblk_shard_sectors_ok(shards, g.bytes / 512))
		return fail(REFUSED(OUT_OF_RANGE), "%s: no volume can be that large; give a smaller size", a->pos[0]);
	if (g.bytes * shards < vol->size)
		return fail(REFUSED(OUT_OF_RANGE), "%s: the volume is larger than that and cannot shrink, because the "
			    "data beyond the new end would be lost", a->pos[0]);
	ret = site_open(&g.site, nl, vol, true) ?: grow_all(&g);
	site_close(&g.site);
	return ret;
}

/* ---- the command ---- */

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

static int run_resize(const struct args *a)
{
	bool more = is_relative(a);
	struct nl_volume *vol __put = NULL;
	char name[POOLED_NAME];
	struct args whole = *a;
	struct nl nl;
	u64 size;
	int ret;

	if (parse_size(a->pos[1] + more, &size) || !size || size > INT64_MAX)
		return fail(EXIT_USAGE, "'%s' is not a size; examples are 500M, 10G and +2T, or a number "
			    "of bytes less than 2^63", a->pos[1]);
	whole.pos[0] = pooled_complete(a->pos[0], name);
	if (names_pooled(&whole) || names_pool(a))
		return resize_pooled(&whole, size, more);
	ret = nl_open(&nl, false);
	if (ret)
		return ret;
	ret = nl_show(&nl, a->pos[0], &vol);
	if (!ret && more)
		add_present(vol, a->pos[0], &size);
	if (!ret)
		ret = vol->shards ? resize_shards(&nl, a, vol, size) :
		      resize_volume(&nl, a, vol, size);
	nl_close(&nl);
	return ret;
}

static const struct opt resize_opts[] = {
	{ OPT_ASSUME_ZERO, "assume-zero", NULL,
	  "do not zero the added space; use this only if it already reads as zeros on every member", false },
	{ OPT_JSON, "json", NULL, "print as JSON the size, or which member holds it up", false },
	OPT_END
};

const struct verb resize_verb = {
	.name = "resize", .args = "[NAME] SIZE", .min = 1, .max = 2,
	.summary = "make a volume larger, while it is in use",
	.opts = resize_opts, .run = run_resize, .unnamed = args_first_missing,
	.pools = POOLS_OWN_WAY,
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
