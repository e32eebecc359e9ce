// SPDX-License-Identifier: GPL-2.0
/* Storing new addresses on the disk of a member that is down, and on the copies of its shards. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../cluster/member.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../disk/log_device.h"
#include "../disk/ring.h"
#include "../disk/super.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../module/node.h"
#include "../site/site.h"
#include "admin.h"

static int check_places(const struct raftblk_config *c)
{
	for (u32 i = 0; i < c->nr; i++)
		for (u32 j = 0; j < i; j++)
			if (raftblk_addr_same(&c->member[i].addr, &c->member[j].addr))
				return fail(EXIT_USAGE, "--addr: nodes %u and %u would both have the address %s",
					    c->member[j].id, c->member[i].id,
					    ADDRESS_TEXT(&c->member[i].addr));
	return EXIT_OK;
}

/* Take "NODE=ADDR,..." into the configuration. */
static int parse_places(const char *text, const char *volume, struct raftblk_config *config)
{
	char copy[RAFTBLK_MAX_MEMBERS * ADDRESS_BYTES], *rest = copy, *part;

	if (strlen(text) >= sizeof(copy))
		return fail(EXIT_USAGE, "--addr is too long; give NODE=ADDR once for each member");
	strcpy(copy, text);
	while ((part = strsep(&rest, ","))) {
		char *addr = strchr(part, '=');
		int slot, ret;
		u32 id;

		if (!addr)
			return fail(EXIT_USAGE, "--addr: '%s' is not of the form NODE=ADDR", part);
		*addr++ = 0;
		if (node_find_listed(config, volume, text_trim(part), &id))
			return EXIT_USAGE;
		slot = raftblk_config_find(config, id);
		if (slot < 0)
			return fail(EXIT_USAGE, "--addr: the volume has no node %u; 'raftblk dump "
				    "DEV' shows the members", id);
		ret = member_parse_addr("--addr", text_trim(addr), &config->member[slot].addr);
		if (ret)
			return ret;
	}
	return check_places(config);
}

/* Read a checkpoint whose list of members is the newest one on the disk. */
static int read_members(struct device *dev, const struct raftblk_super *s,
			struct raftblk_ckpt *ckpt)
{
	struct raftblk_vote vote;
	int ret = home_open_log(dev, false);

	if (!ret)
		ret = format_slots(dev, s->uuid, &vote, ckpt);
	if (ret)
		return ret;
	if (ring_recover(dev, s, ckpt, &vote).config_index)
		return fail(EXIT_ERROR, "%s: the last change of the list of members may be incomplete on this "
			    "disk, so the addresses cannot be set here. Give the machines their old addresses "
			    "as well ('ip addr add'). When the volume has a leader, set the new ones with "
			    "'raftblk member set'", dev->path);
	return EXIT_OK;
}

/* Give each member of a shard the address that its machine has in @root. */
static int move_copy(const char *path, const u8 *uuid, u32 shard, const struct raftblk_config *root)
{
	struct raftblk_config *config;
	struct raftblk_ckpt ckpt;
	struct home_disk d;
	struct device dev __device_close = { .fd = -1 };
	int ret;

	/* A copy that cannot be read, or is foreign, is named when it is to come up. */
	if (!home_read(path, &d) || !is_shard_of(&d.super, uuid, shard))
		return EXIT_OK;
	ret = device_open(&dev, path, true) ?: read_members(&dev, &d.super, &ckpt);
	config = &ckpt.applied.config;
	for (u32 i = 0; !ret && i < config->nr; i++) {
		int slot = raftblk_config_find(root, config->member[i].machine);

		if (slot >= 0)
			config->member[i].addr = root->member[slot].addr;
	}
	return ret ?: format_ckpt(&dev, &d.super, &ckpt);
}

static int move_copies(const char *path, const struct raftblk_super *s,
		       const struct raftblk_config *root)
{
	struct lvm lvm;
	int ret = lvm_read_root(&lvm, s->uuid, path);

	if (!ret)
		lvm_activate(&lvm);
	for (u32 shard = 1; !ret && shard <= s->shards; shard++) {
		if (lvm_has(&lvm, shard) && move_copy(lvm.lv[shard].path, s->uuid, shard, root))
			fprintf(stderr, "This machine's copy of shard %u keeps the old addresses of the "
				"others. The rest gets the new ones.\n", shard);
	}
	return ret;
}

/*
 * All members have new addresses, so there is no majority that could change them.  Addresses only
 * say where to look: who a member is, it has to prove.  So they may differ between the members'
 * disks for a while.  Returns this member's own in @to.
 */
static int move_all(struct device *dev, const struct raftblk_super *s, const char *text,
		    struct raftblk_addr *to)
{
	struct raftblk_ckpt ckpt;
	struct raftblk_config *config = &ckpt.applied.config;
	int slot, ret = read_members(dev, s, &ckpt) ?: parse_places(text, s->name, config);

	if (ret)
		return ret;
	slot = raftblk_config_find(config, s->node_id);
	if (slot >= 0)
		*to = config->member[slot].addr;
	ret = member_check_local(to);
	if (!ret && s->shards)
		ret = move_copies(dev->path, s, config);
	return ret ? ret : format_ckpt(dev, s, &ckpt);
}

int member_store_address(const char *path, const char *text)
{
	bool all = strchr(text, '=');
	struct raftblk_super s;
	struct raftblk_addr to;
	const char *why = NULL;
	struct device dev __device_close = { .fd = -1 };
	int copy, err, ret = EXIT_OK;

	if (!all)
		ret = member_parse_addr("--addr", text, &to) ?: member_check_local(&to);
	if (!ret)
		ret = device_open(&dev, path, true);
	if (ret)
		return ret;
	err = device_super(&dev, &s, &copy, &why);
	if (err) {
		ret = fail(EXIT_ERROR, "%s: %s%s", path, err == -ENODATA ?
			   "there is no raftblk superblock; this is not a member's device, or it was "
			   "overwritten" : why,
			   err == -EBADMSG ? ". " REPLACE_ADVICE : "");
	} else {
		to = all ? s.listen : to;
		ret = all ? move_all(&dev, &s, text, &to) : EXIT_OK;
		ret = ret ? ret : format_move(&dev, &to);
	}
	raftblk_secrets_forget(&s.secrets);
	return ret;
}
