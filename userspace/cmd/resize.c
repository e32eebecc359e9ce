// SPDX-License-Identifier: GPL-2.0
/* resize: enlarge a volume when every member has room for it. */
#include <errno.h>
#include <stdint.h>
#include <stdio.h>

#include "../cluster/ask.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "args.h"
#include "verbs.h"

/* Explain which member refuses, and why. */
static int explain_refusal(const char *name, u64 size, int err, unsigned int node, u64 room)
{
	char want[16], have[16];

	switch (err) {
	case -ENOSPC:
		return fail(EXIT_ERROR, "%s: the device of node %u has room for a volume of %s (%llu "
			    "bytes), but not for %s; enlarge that device, or give a smaller size",
			    name, node, format_size(room, have), (unsigned long long)room,
			    format_size(size, want));
	case -EHOSTDOWN:
		return fail(EXIT_ERROR, "%s: node %u or its disk does not answer, so the size of the disk "
			    "is not known. Start node %u; if that node is gone for good, run 'raftblk "
			    "member remove %s %u'", name, node, node, name, node);
	case -ESTALE:
		return fail(EXIT_ERROR, "%s: node %u is catching up; try again when 'raftblk "
			    "status' shows that it is done", name, node);
	case -ESHUTDOWN:
		return fail(EXIT_ERROR, "%s: the volume is being taken down on node %u or on the leader; run "
			    "this command again", name, node);
	default:
		return fail(EXIT_ERROR, "%s: node %u has not made room for the new size (error %d); dmesg on "
			    "that machine may say more", name, node, -err);
	}
}

/*
 * An answer comes within seconds, but members may take much longer to make room.  So ask
 * again; they continue where they are.
 */
static int ask_until(struct nl *nl, const struct args *a, u64 size, struct raftblk_change *c)
{
	char what[48];
	int err;

	for (;;) {
		*c = (struct raftblk_change){
			.kind = RAFTBLK_CHANGE_RESIZE,
			.size = size / 512,
			.assume_zero = a->opt[OPT_ASSUME_ZERO],
		};
		err = ask_change(nl, a->pos[0], c);
		if (err != -ETIMEDOUT || !c->who)
			break;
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
	json_object_put(j);
}

static int resize_volume(struct nl *nl, const struct args *a, u64 size)
{
	struct raftblk_change c;
	char text[16];
	int err;

	if (size % 4096)
		return fail(EXIT_ERROR, "%llu bytes are not a multiple of 4 KiB; give a size such as 10G or "
			    "+2T", (unsigned long long)size);
	err = ask_until(nl, a, size, &c);
	if (err && !c.who)
		return fail(code_of(-err), "%s: %s", a->pos[0], nl->error);
	if (a->opt[OPT_JSON])
		show_json(size, err, &c);
	if (err)
		return explain_refusal(a->pos[0], size, err, c.who, c.room * 512);
	if (!a->opt[OPT_JSON])
		printf("%s now has a size of %s (%llu bytes)\n", a->pos[0], format_size(size, text),
		       (unsigned long long)size);
	return EXIT_OK;
}

/*
 * With a plus sign, what was given is added to the size that the volume has.  Say what that makes,
 * because an interrupted command may have had its effect, and would then add twice.
 */
static int add_present(struct nl *nl, const char *name, u64 *size)
{
	struct json_object *vol;
	int ret = member_volume(nl, name, &vol);

	if (ret)
		return ret;
	*size += j_u64(vol, "size");
	json_object_put(vol);
	fprintf(stderr, "If this command is interrupted, run 'raftblk resize %s %llu'.\n", name,
		(unsigned long long)*size);
	return EXIT_OK;
}

static int run_resize(const struct args *a)
{
	bool more = a->pos[1][0] == '+';
	struct nl nl;
	u64 size;
	int ret;

	if (parse_size(a->pos[1] + more, &size) || !size || size > INT64_MAX)
		return fail(EXIT_USAGE, "'%s' is not a size; examples are 500M, 10G and +2T, or a number "
			    "of bytes less than 2^63", a->pos[1]);
	ret = nl_open(&nl, false);
	if (ret)
		return ret;
	if (more)
		ret = add_present(&nl, a->pos[0], &size);
	if (!ret)
		ret = resize_volume(&nl, a, size);
	nl_close(&nl);
	return ret;
}

static const struct opt resize_opts[] = {
	{ OPT_ASSUME_ZERO, "assume-zero", NULL,
	  "do not zero the added space; use this only if it already reads as zeros on every member", false },
	{ OPT_JSON, "json", NULL, "print the result as JSON", false },
	OPT_END
};

const struct verb resize_verb = {
	.name = "resize", .args = "[NAME] SIZE", .min = 1, .max = 2,
	.summary = "make a volume larger, while it is in use",
	.opts = resize_opts, .run = run_resize, .unnamed = args_first_missing,
	.help =
	"1. Enlarge the device of every member (lvextend, a larger disk).\n"
	"2. Run this on any member. Each one zeroes its new part, which may take a while.\n"
	"   When all have room, the volume has its new size.\n"
	"3. Grow the filesystem with its own tool (resize2fs, xfs_growfs).\n"
	"\n"
	"If a member has no room, is away or is catching up, the command names that member,\n"
	"and the volume keeps its size. You can interrupt the command and run it again. A\n"
	"volume cannot shrink. SIZE is in bytes, or like 500M, 10G, 1.5T. With +10G, the\n"
	"volume becomes 10 GiB larger.\n"
	"\n"
	"Example: raftblk resize vol0 20G",
};
