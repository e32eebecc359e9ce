// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../disk/claim.h"
#include "../disk/remains.h"
#include "../disk/super.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../lib/text.h"
#include "../module/shard.h"
#include "../site/site.h"
#include "rescue.h"

/**
 * struct salvage - what is left of a volume with shards.  It is large, so allocate it
 * @uuid: of the new volume
 * @old, @new: the logical volumes with the tags of the old volume, and of the new one
 * @copy: of shard n in element n - 1; @open says whether there is one
 */
struct salvage {
	struct find *root;
	u8 uuid[16];
	struct lvm old, new;
	struct salvage_copy {
		bool open;
		struct device dev;
		struct find find;
	} copy[RAFTBLK_MAX_SHARDS];
};

#define for_each_copy(c, s) \
	for (typeof(&(s)->copy[0]) c = (s)->copy; c < (s)->copy + (s)->root->super.shards; c++)

/* ---- finding the copies ---- */

/* No two members have the same incarnation, so two machines never make the same volume. */
static void derive_uuid(const struct raftblk_super *root, u8 *uuid)
{
	u8 both[32], hash[32];

	memcpy(both, root->uuid, 16);
	memcpy(both + 16, root->incarnation, 16);
	sha256(both, sizeof(both), hash);
	memcpy(uuid, hash, 16);
	/* Keep the bits that say which kind of UUID this is. */
	uuid[6] = (uuid[6] & 0x0f) | (root->uuid[6] & 0xf0);
	uuid[8] = (uuid[8] & 0x3f) | (root->uuid[8] & 0xc0);
}

static int open_copy(struct salvage *s, u32 shard, bool write)
{
	const struct lvm *lvm = lvm_has(&s->new, shard) ? &s->new : &s->old;
	struct salvage_copy *c = &s->copy[shard - 1];
	const struct raftblk_super *super = &c->find.super;
	int ret;

	/* One on a failed disk is missing. */
	if (!lvm_has(lvm, shard) || device_open(&c->dev, lvm->lv[shard].path, write))
		return EXIT_OK;
	/* A logical volume without a superblock is what an interrupted move has left. */
	c->open = super_peek(&c->dev, &c->find.super) != -ENODATA;
	if (!c->open) {
		device_close(&c->dev);
		return EXIT_OK;
	}
	c->find.in_part = s->root->in_part;
	c->dev.forced = true;	/* a rescue with shards needs --force */
	ret = (write ? claim_refuse_users(&c->dev) : EXIT_OK) ?:
	      read_disk(&c->dev, write, &c->find);
	if (!ret && !is_shard_of(super, s->root->super.uuid, shard) &&
	    !is_shard_of(super, s->uuid, shard))
		return fail(EXIT_ERROR, "%s has the tags of shard %u of volume '%s', but holds something "
			    "else; 'raftblk dump %s' shows what", c->dev.path, shard, s->root->super.name,
			    c->dev.path);
	/* A move has only just formatted it. */
	if (!ret && !c->find.last) {
		device_close(&c->dev);
		c->open = false;
	}
	return ret;
}

/* The tags come last, so that a copy that was broken off is never taken for a whole one. */
static int refuse_missing(const struct salvage *s, u64 missing)
{
	const char *name = s->root->super.name, *group = s->old.vg.name;
	char lv[LVM_NAME], aside[800] = "";
	u32 first = __builtin_ctzll(missing) + 1;
	const char *old = s->old.lv[first].path;

	if (old[0])
		text_add(aside, sizeof(aside), "    lvchange --deltag " LVM_TAG_SHARD "%u %s\n"
			 "    lvrename %s %s-old\n", first, old, old, old);
	snprintf(lv, sizeof(lv), "%s-shard-%u", name, first);
	return fail(EXIT_ERROR, "nothing was done, because this machine has no usable copy of %s.\n"
		    "Bring the logical volume of each one into volume group '%s', from a machine where the "
		    "volume is down, or from its disks. For example, with the SIZE that 'lvs' shows there:\n"
		    "%s    lvcreate --name %s --size SIZE %s\n"
		    "    ssh MACHINE cat /dev/GROUP/%s > /dev/%s/%s\n"
		    "    lvchange --addtag " LVM_TAG_VOLUME "%s --addtag " LVM_TAG_SHARD "%u %s/%s\n"
		    "Then run this command again. If a shard has no copy left, restore a backup",
		    SHARDS_TEXT(missing), group, aside, lv, group, lv, group, lv,
		    UUID_TEXT(s->root->super.uuid), first, group, lv);
}

/* ---- what they have ---- */

static const char *describe_data(const struct find *f)
{
	if (find_was_removed(f))
		return "TOO OLD, because the shard has moved away";
	if (find_is_mixture(f))
		return "A MIXTURE of old and new";
	if (find_was_arriving(f))
		return "UNFINISHED, because this copy was still being filled";
	return raftblk_lost_count(&f->ckpt.lost) ? "complete except for missing blocks" : "complete";
}

static void show_as(const char *path, const struct find *f, const char *data)
{
	printf("Shard %2u:     %s: %s; term %" PRIu64 ", entry %" PRIu64 "; last contact %s\n",
	       f->super.shard, path, data, f->term, f->last,
	       f->ckpt.heard_at ? TIME_TEXT(f->ckpt.heard_at) : "unknown");
	find_list_damage(f, stdout);
}

void salvage_show_copy(const char *path, const struct find *f)
{
	show_as(path, f, describe_data(f));
}

static void show_copy(const struct salvage *s, const struct salvage_copy *c)
{
	const struct find *f = &c->find;

	show_as(c->dev.path, f, is_shard_of(&f->super, s->uuid, f->super.shard) ?
		"taken into the new volume already" : describe_data(f));
}

/* How much of each shard can the volume use?  The root may have missed a resize. */
static u64 common_sectors(const struct salvage *s)
{
	u64 sectors = RAFTBLK_SECTOR_MAX;

	for_each_copy(c, s)
		sectors = min(sectors, c->find.sectors);
	return sectors - sectors % RAFTBLK_STRIPE_SECTORS;
}

static void show_size(const struct salvage *s)
{
	const struct raftblk_super *root = &s->root->super;
	const __le64 *said = raftblk_sections_content(&s->root->ckpt.applied.sections,
						      RAFTBLK_SECTION_SHARDS);
	u64 most = max(root->shard_sectors, said ? le64_to_cpu(*said) : 0);

	for_each_copy(c, s)
		most = max(most, c->find.sectors - c->find.sectors % RAFTBLK_STRIPE_SECTORS);
	printf("Size:         %s\n", SIZE_TEXT(common_sectors(s) * root->shards * 512));
	if (most > common_sectors(s))
		printf("  Some copies are from before a resize. Before you use the new volume, run\n"
		       "  'raftblk resize %s %" PRIu64 "M'.\n", root->name, most * root->shards / 2048);
}

static void show_doubtful(const struct salvage *s)
{
	u64 doubtful = 0;

	for_each_copy(c, s)
		if (find_was_arriving(&c->find) || find_is_mixture(&c->find))
			doubtful |= shard_bit(c->find.super.shard);
	if (doubtful)
		printf("WARNING: much may be missing in %s. If any machine has another copy, bring that\n"
		       "here instead, and wipe no machine before you have checked the data.\n",
		       SHARDS_TEXT(doubtful));
}

/*
 * Open, read and show the copies that belong to the @root on @path.  Refuse if a shard has none.
 * @s is all zeros.  Call salvage_close() in any case.
 */
static int salvage_open(struct salvage *s, const char *path, struct find *root, bool write)
{
	u64 missing = 0;
	int ret;

	s->root = root;
	derive_uuid(&root->super, s->uuid);
	ret = lvm_read_root(&s->old, root->super.uuid, path) ?:
	      lvm_read_root(&s->new, s->uuid, path);
	if (ret)
		return ret;
	lvm_activate(&s->old);
	lvm_activate(&s->new);
	printf("%s is the root of node %u of volume '%s', which has %u shards.\n", path,
	       root->super.node_id, root->super.name, root->super.shards);
	for (u32 shard = 1; shard <= root->super.shards && !ret; shard++) {
		const struct salvage_copy *c = &s->copy[shard - 1];

		ret = open_copy(s, shard, write);
		if (!ret && c->open)
			show_copy(s, c);
		if (!c->open || find_was_removed(&c->find))
			missing |= shard_bit(shard);
	}
	if (ret || missing)
		return ret ?: refuse_missing(s, missing);
	show_size(s);
	show_doubtful(s);
	return EXIT_OK;
}

static void salvage_close(struct salvage *s)
{
	for_each_copy(c, s) {
		if (c->open)
			device_close(&c->dev);
		remains_free(c->find.remains);
	}
	explicit_bzero(s, sizeof(*s));
}

/* Can the volume come up as it is, without another machine? */
static bool salvage_needs_nobody(const struct salvage *s)
{
	for_each_copy(c, s)
		if (!find_needs_nobody(&c->find) || find_is_mixture(&c->find) ||
		    find_is_damaged(&c->find) ||
		    !is_shard_of(&c->find.super, s->root->super.uuid, c->find.super.shard) ||
		    lvm_has(&s->new, c->find.super.shard))
			return false;
	return find_needs_nobody(s->root) && !find_is_mixture(s->root) && !find_is_damaged(s->root);
}

/* ---- the new volume ---- */

/*
 * The old writers have to go, because a claim needs an epoch above all of theirs, and this root may
 * be behind the one that gave those out.  That comes after the new identity: the old group must
 * never get the entries that do it.
 */
static int make_copy(struct salvage *s, struct salvage_copy *c)
{
	struct find *f = &c->find;
	u8 uuid[16];
	u64 epoch;
	int ret;

	memcpy(uuid, s->uuid, sizeof(uuid));
	raftblk_uuid_shard(uuid, f->super.shard);
	f->super.listen = s->root->super.listen;
	ret = make_new_as(&c->dev, f, uuid, s->root->super.node_id) ?:
	      find_forget_writers(&c->dev, f, &epoch);
	if (ret)
		return ret;
	if (epoch > s->root->last)
		return fail(EXIT_ERROR, "the log of %s is full, and this root is older than that copy. Run "
			    "the rescue with the root of another machine", c->dev.path);
	return EXIT_OK;
}

/* Make the new volume.  @dev: the root's device */
static int salvage_make_new(struct salvage *s, const struct device *dev)
{
	struct raftblk_super *root = &s->root->super;
	int ret = EXIT_OK;

	for (u32 i = 0; i < root->shards && !ret; i++) {
		progress_show("shards", i, root->shards, false);
		ret = make_copy(s, &s->copy[i]);
	}
	progress_end();
	root->shard_sectors = max(root->shard_sectors, common_sectors(s));
	return ret ?: lvm_retag(&s->old, s->uuid) ?: make_new_as(dev, s->root, s->uuid, 0);
}

static int check_salvage(const struct device *dev, const struct salvage *s, bool force)
{
	int ret;

	if (salvage_needs_nobody(s))
		return fail(EXIT_ERROR, "nothing has to be rescued, because this machine needs no other one; "
			    "run 'raftblk up %s'", dev->path);
	puts("May be missing:\n"
	     "  - whatever was written to a shard after the last contact of its copy. That is another\n"
	     "    moment for each shard, so a newer write may be there while an older one is missing");
	ret = rescue_check_alone(s->root);
	if (!ret && !force)
		return fail(EXIT_ERROR, "nothing was done, because the copies of the shards are not from one "
			    "moment: files and filesystem may be damaged. If there is no backup, add --force, "
			    "and check the filesystem afterwards");
	return ret;
}

int rescue_shards(const struct device *dev, const struct rescue_request *q, struct find *f)
{
	bool change = !q->dry_run;
	struct salvage *s;
	int ret;

	if (f->super.shard)
		return fail(REFUSED(UNSUPPORTED), "%s has only shard %u of the %u shards of volume '%s'. To rescue that "
			    "shard, bring the volume up, and give no option but --dry-run, --force and --yes. "
			    "To rescue the whole volume, give the root, which is the logical volume %s-root",
			    dev->path, f->super.shard, f->super.shards, f->super.name,
			    f->super.name);
	if (q->look)
		return fail(REFUSED(UNSUPPORTED), "--look is not possible, because volume '%s' has shards; --dry-run "
			    "shows how new their copies are", f->super.name);
	s = calloc(1, sizeof(*s));
	if (!s)
		return fail(EXIT_ERROR, "no memory");
	ret = salvage_open(s, dev->path, f, change) ?: check_salvage(dev, s, q->force);
	if (!ret && change)
		ret = rescue_prepare(q, f) ?: salvage_make_new(s, dev);
	salvage_close(s);
	free(s);
	return ret;
}
