// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>

#include "../../kernel/core/format/vmap.h"
#include "../disk/layout.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "resize.h"

int resize_explain(const char *name, u64 size, int err, unsigned int node, u64 room)
{
	switch (err) {
	case -ENOSPC:
		return fail(REFUSED(NO_ROOM), "%s: the device of node %u has room for a volume of %s (%llu "
			    "bytes), but not for %s; enlarge that device, or give a smaller size",
			    name, node, SIZE_TEXT(room), (unsigned long long)room,
			    SIZE_TEXT(size));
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
	return fail(REFUSED(OUT_OF_RANGE), "%s: the version map of node %u has room for a volume of %s (%llu "
		    "bytes), but not for %s. That was fixed when the member was made, so enlarging its "
		    "device does not help. Give a smaller size. To go further, run 'raftblk member "
		    "replace %s %u': a new member has room for 16 times the size that the volume has then",
		    name, node, SIZE_TEXT(room), (unsigned long long)room,
		    SIZE_TEXT(size), name, node);
}

/*
 * An answer comes within seconds, but members may take much longer to make room.  So ask
 * again; they continue where they are.
 */
int resize_ask(struct nl *nl, const char *volume, u32 shard, u64 size, bool assume_zero,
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

int resize_volume(const struct target *t, struct resize *r)
{
	struct raftblk_change c;
	u64 size = r->size;
	int err;

	if (size % 4096)
		return fail(REFUSED(INVALID), "%llu bytes are not a multiple of 4 KiB; give a size such as 10G or "
			    "+2T", (unsigned long long)size);
	err = resize_ask(t->nl, t->name, 0, size, r->assume_zero, &c);
	if (!err || !c.who)
		return nl_fail(t->nl, t->name, err);
	r->err = err;
	r->refusal = c;
	if (err == -ENOSPC && is_limit_of_map(c.room * 512, t->vol->extent_size))
		return explain_map(t->name, size, c.who, c.room * 512);
	return resize_explain(t->name, size, err, c.who, c.room * 512);
}
