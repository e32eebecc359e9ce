// SPDX-License-Identifier: GPL-2.0
#include <blkid/blkid.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/error.h"
#include "content.h"
#include "piece.h"

#define LVM		"LVM2_member"
#define IS_A_PART	"is only a part of something on several devices"

/*
 * A kind may call its size exact only if tests/tool/contents.sh or the scenario adopt_sizes has
 * enlarged it, shrunk it and left it unclean, with its own tools.
 */
static const struct {
	const char *type;
	void (*read)(struct piece *p);
	const char *part;
} kinds[] = {
	{ "ext2", piece_ext, NULL },
	{ "ext3", piece_ext, NULL },
	{ "ext4", piece_ext, NULL },
	{ "xfs", piece_xfs, NULL },
	{ "btrfs", piece_btrfs, NULL },
	{ LVM, piece_lvm, NULL },
	{ "gpt", piece_gpt, NULL },
	{ "jbd", NULL, "is the journal of a filesystem on another device" },
	{ "xfs_external_log", NULL, "is the log of a filesystem on another device" },
	{ "zfs_member", NULL, "may be on several devices" },
	{ "bcache", NULL, IS_A_PART },
};

/* A signature.  @partition is 0 for one of the device itself. */
struct signature {
	char type[32];
	bool raid;
	int partition;
	struct piece piece;
};

struct signatures {
	struct signature *all;
	u32 nr;
};

static void signature_read(struct signature *s)
{
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		if (strcmp(s->type, kinds[i].type))
			continue;
		s->piece.part = kinds[i].part;
		if (kinds[i].read)
			kinds[i].read(&s->piece);
	}
	if (s->raid)
		s->piece.part = IS_A_PART;
}

/* Add the signature that @pr has found.  Return false if that fails. */
static bool signatures_add(struct signatures *found, blkid_probe pr, const struct signature *where)
{
	const char *type, *usage = "";
	struct signature *s;

	if (blkid_probe_lookup_value(pr, "TYPE", &type, NULL) &&
	    blkid_probe_lookup_value(pr, "PTTYPE", &type, NULL))
		return true;
	s = reallocarray(found->all, found->nr + 1, sizeof(*s));
	if (!s)
		return false;
	found->all = s;
	s += found->nr++;
	*s = *where;
	snprintf(s->type, sizeof(s->type), "%s", type);
	blkid_probe_lookup_value(pr, "USAGE", &usage, NULL);
	s->raid = !strcmp(usage, "raid") && strcmp(type, LVM) && strcmp(type, "drbd");
	signature_read(s);
	return !s->piece.unreadable;
}

/* Add all signatures in a range of the device.  Return false if that fails. */
static bool signatures_probe(struct signatures *found, const struct device *dev, int partition,
			     u64 start, u64 bytes)
{
	const struct signature where = { .partition = partition,
					 .piece = { .dev = dev, .start = start } };
	blkid_probe pr = blkid_new_probe();
	int end = -1;

	if (pr && !blkid_probe_set_device(pr, dev->fd, start, bytes)) {
		blkid_probe_set_superblocks_flags(pr, BLKID_SUBLKS_TYPE | BLKID_SUBLKS_USAGE);
		blkid_probe_enable_partitions(pr, !partition);
		while (!(end = blkid_do_probe(pr)) && signatures_add(found, pr, &where))
			;
	}
	blkid_free_probe(pr);
	return end > 0;
}

/* The same for all partitions.  Raise @end to the end of the last one. */
static bool signatures_probe_partitions(struct signatures *found, const struct device *dev,
					u64 *end)
{
	blkid_probe pr = blkid_new_probe();
	bool ok = pr && !blkid_probe_set_device(pr, dev->fd, 0, 0);
	blkid_partlist list = ok ? blkid_probe_get_partitions(pr) : NULL;

	for (int i = 0; ok && list && i < blkid_partlist_numof_partitions(list); i++) {
		blkid_partition p = blkid_partlist_get_partition(list, i);
		u64 start = blkid_partition_get_start(p) * 512ULL;
		u64 bytes = blkid_partition_get_size(p) * 512ULL;

		*end = max(*end, start + bytes);
		if (!start || !bytes || start + bytes > dev->bytes)
			continue;
		ok = blkid_partition_is_extended(p) ||
		     signatures_probe(found, dev, blkid_partition_get_partno(p), start, bytes);
	}
	blkid_free_probe(pr);
	return ok;
}

/* The other parts may be in other partitions of this disk. */
static bool lacks_parts(const struct signatures *found, const struct piece *p)
{
	u64 here = 0;

	for (u32 i = 0; i < found->nr; i++)
		here += !strcmp(found->all[i].piece.whole, p->whole);
	return p->part && (!p->whole[0] || here < p->parts);
}

static int refuse_part(const char *path, const struct signature *s)
{
	if (s->raid)
		return fail(REFUSED(UNSUPPORTED), "%s " IS_A_PART " (%s), so it cannot be adopted. For a RAID, "
			    "name the device of the whole array", path, s->type);
	fail(REFUSED(UNSUPPORTED), "the %s on %s %s, so it cannot be adopted: no other machine could use it. Copy "
	     "the data to a new volume instead", s->type, path, s->piece.part);
	if (!strncmp(s->type, "ext", 3))
		fprintf(stderr, "  Or give the filesystem a journal of its own:\n"
			"      tune2fs -O ^has_journal %s && tune2fs -j %s\n", path, path);
	return EXIT_ERROR;
}

/* Each disk of a group or of a guest can become a volume, so these are left to the user. */
static int content_add_part(struct content *c, const char *path, const struct signature *s)
{
	char where[32] = "on";

	if (!s->partition && strcmp(s->type, LVM))
		return refuse_part(path, s);
	if (s->partition)
		snprintf(where, sizeof(where), "in partition %d of", s->partition);
	snprintf(c->part, sizeof(c->part), "The %s %s %s %s.", s->type, where, path, s->piece.part);
	return EXIT_OK;
}

/* What is in a partition cannot grow beyond it.  DRBD's signature is behind the data. */
static void content_add(struct content *c, const struct signature *s)
{
	if (s->partition || !strcmp(s->type, "PMBR"))
		return;
	if (!strcmp(s->type, "drbd")) {
		c->below_drbd = true;
		return;
	}
	c->bytes = max(c->bytes, s->piece.bytes);
	c->exact = s->piece.exact && s->piece.bytes && (c->exact || !c->type[0]);
	c->unclean |= s->piece.unclean;
	if (!c->type[0])
		memcpy(c->type, s->type, sizeof(c->type));
}

int content_find(const struct device *dev, struct content *c)
{
	struct signatures found = { 0 };
	int ret = EXIT_OK;

	*c = (struct content){ 0 };
	if (!signatures_probe(&found, dev, 0, 0, 0) ||
	    !signatures_probe_partitions(&found, dev, &c->bytes))
		ret = fail(REFUSED(DAMAGED), "a part of %s cannot be read; check the disk, dmesg may say more",
			   dev->path);
	for (u32 i = 0; i < found.nr && !ret; i++) {
		content_add(c, &found.all[i]);
		if (lacks_parts(&found, &found.all[i].piece))
			ret = content_add_part(c, dev->path, &found.all[i]);
	}
	free(found.all);
	return ret;
}
