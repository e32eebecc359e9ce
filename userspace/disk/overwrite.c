// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "first.h"
#include "head.h"
#include "move.h"
#include "overwrite.h"
#include "signature.h"
#include "super.h"

int device_check_blank(const struct device *dev, enum ways ways)
{
	static const char *const adopt[] = {
		[WAYS_FORCE] = "",
		[WAYS_CREATE] = "add --adopt to keep it. Or, ",
		[WAYS_JOIN] = "if it is an older copy of this volume, --adopt overwrites only what "
			      "differs. Or, ",
	};
	bool force = ways != WAYS_NONE;
	const char *or_force = force ? ", or --force overwrites it" : "";
	struct raftblk_super s;
	const char *why;
	char list[512];
	int copy, found;
	int err = device_super(dev, &s, &copy, &why);

	if (!err && raftblk_super_is_log(&s))
		return fail(REFUSED(EXISTS), "%s is the log device of node %u of raftblk volume '%s'; "
			    "if nobody needs that member, 'raftblk wipe %s' frees the device%s",
			    dev->path, s.node_id, s.name, dev->path, or_force);
	if (!err && s.shard)
		return fail(REFUSED(EXISTS), "%s holds a copy of shard %u of raftblk volume '%s'; use another "
			    "device", dev->path, s.shard, s.name);
	if (!err && raftblk_super_in_pool(&s))
		return fail(REFUSED(EXISTS), "%s holds a copy of volume '%s' of a raftblk pool; use another device",
			    dev->path, s.name);
	if (!err)
		return fail(REFUSED(EXISTS), "%s is a member of raftblk volume '%s' (node %u). 'raftblk "
			    "up %s' brings the member up, or says why not. If nobody needs it, "
			    "'raftblk wipe %s' frees the device%s",
			    dev->path, s.name, s.node_id, dev->path, dev->path, or_force);
	if (move_is_pending(dev))
		return fail(EXIT_ERROR, "%s: " HEAD_INTERRUPTED "%s", dev->path, or_force);
	if (err == -EOPNOTSUPP || err == -EBADMSG)
		return fail(REFUSED(DAMAGED), "%s seems to hold a raftblk member, but its superblock "
			    "cannot be used (%s); 'raftblk dump %s' shows more. If nobody needs "
			    "it, 'raftblk wipe %s' frees the device%s",
			    dev->path, why, dev->path, dev->path, or_force);
	if (err != -ENODATA)
		return fail(REFUSED(DAMAGED), "%s: cannot be read: %s; check the disk, dmesg may say "
			    "more", dev->path, strerror(-err));
	found = list_data(dev, list, sizeof(list));
	if (found < 0)
		return fail(REFUSED(DAMAGED), "a part of %s cannot be read. The disk may be about to fail, "
			    "and may have data on it. Use another device%s", dev->path,
			    force ? ", or add --force if nobody needs the data" : "");
	if (found && force)
		return fail(REFUSED(EXISTS), "%s has data on it: %s; %sif nobody needs that, add --force to "
			    "overwrite it", dev->path, list, adopt[ways]);
	return !found ? EXIT_OK : fail(REFUSED(EXISTS), "%s has data on it: %s; if nobody needs that, erase it "
				       "with 'wipefs -a %s'", dev->path, list, dev->path);
}

/* It holds no member.  @err: from device_super() */
static int confirm_other_loss(const struct device *dev, int err, confirm_fn *confirm)
{
	char warning[800] = "", list[512];
	int found = err == -ENODATA ? list_data(dev, list, sizeof(list)) : -1;

	if (!found)
		return EXIT_OK;
	if (found < 0)
		strcpy(list, "unknown, because it cannot be read");
	text_add(warning, sizeof(warning), "%s (%s) will be overwritten. What is on it: %s.", dev->path,
		 SIZE_TEXT(dev->bytes), list);
	return confirm(warning, "device", dev->path);
}

bool device_is_only_copy(const struct device *dev, const struct raftblk_super *s)
{
	struct first_slot newest;
	const struct raftblk_config *c = &newest.ckpt.applied.config;
	bool here = false;

	if (!first_slot_newest(dev, s, &newest))
		return false;
	if (raftblk_config_alone_id(c) == s->node_id)
		return true;
	for (u32 i = 0; i < c->nr; i++) {
		if (!raftblk_member_has_data(&c->member[i]))
			continue;
		if (c->member[i].id != s->node_id)
			return false;
		here = true;
	}
	return here;
}

int device_confirm_loss(const struct device *dev, confirm_fn *confirm)
{
	char warning[400] = "";
	struct raftblk_super s;
	const char *why;
	int copy, err = device_super(dev, &s, &copy, &why);

	raftblk_secrets_forget(&s.secrets);
	if (err && err != -EBADMSG && err != -EOPNOTSUPP)
		return confirm_other_loss(dev, err, confirm);
	text_add(warning, sizeof(warning), "%s (%s) ", dev->path, SIZE_TEXT(dev->bytes));
	if (err) {
		text_add(warning, sizeof(warning), "holds a member of a volume whose name cannot be read "
			 "(%s). Its data on this device will be lost.", why);
		return confirm(warning, "device", dev->path);
	}
	if (device_is_only_copy(dev, &s)) {
		text_add(warning, sizeof(warning), "is the ONLY COPY of volume '%s'. All data of the volume will "
			 "be lost.", s.name);
		return confirm(warning, "device", dev->path);
	}
	if (s.shard)
		text_add(warning, sizeof(warning), "holds a copy of shard %u of volume '%s'. That copy will "
			 "be lost.", s.shard, s.name);
	else if (raftblk_super_in_pool(&s))
		text_add(warning, sizeof(warning), "holds a copy of volume '%s'. That copy will be lost.",
			 s.name);
	else if (raftblk_super_is_log(&s))
		text_add(warning, sizeof(warning), "holds the log of node %u of volume '%s'. Without it, that "
			 "member and its data on %s are lost.", s.node_id, s.name, s.other_path);
	else
		text_add(warning, sizeof(warning), "is node %u of volume '%s'. Its data on this device will "
			 "be lost.", s.node_id, s.name);
	return confirm(warning, "volume", s.name);
}
