// SPDX-License-Identifier: GPL-2.0
/* Debian 12's libblkid does not report sizes, so they are read from the superblocks here. */
#include <blkid/blkid.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "content.h"

#define BTRFS_AT	(64U << 10)

static u8 start[BTRFS_AT + 4096];

static u64 little(u32 at, u32 bytes)
{
	u64 value = 0;

	while (bytes--)
		value = value << 8 | start[at + bytes];
	return value;
}

static u64 big(u32 at, u32 bytes)
{
	u64 value = 0;

	for (u32 i = 0; i < bytes; i++)
		value = value << 8 | start[at + i];
	return value;
}

static u64 ext_bytes(void)
{
	const u32 super = 1024, has_64_bits = 0x80;
	u64 blocks = little(super + 0x4, 4);

	if (little(super + 0x60, 4) & has_64_bits)
		blocks |= little(super + 0x150, 4) << 32;
	return blocks << (10 + (little(super + 0x18, 4) & 15));
}

/* The label is in one of the first four sectors, and points to the header of the volume. */
static u64 lvm_bytes(void)
{
	for (u32 at = 0; at < 4 * 512; at += 512)
		if (!memcmp(start + at, "LABELONE", 8))
			return little(at + little(at + 20, 4) % 512 + 32, 8);
	return 0;
}

/* The header is in the second sector, and names the last one, which has its copy. */
static u64 gpt_bytes(void)
{
	for (u32 sector = 512; sector <= 4096; sector *= 8)
		if (!memcmp(start + sector, "EFI PART", 8))
			return (little(sector + 32, 8) + 1) * sector;
	return 0;
}

/* Return 0 if data of this type does not say. */
static u64 exact_bytes(const char *type)
{
	if (!strcmp(type, "ext2") || !strcmp(type, "ext3") || !strcmp(type, "ext4"))
		return ext_bytes();
	if (!strcmp(type, "xfs"))
		return big(4, 4) * big(8, 8);
	if (!strcmp(type, "btrfs"))
		return little(BTRFS_AT + 0xd1, 8);
	if (!strcmp(type, "LVM2_member"))
		return lvm_bytes();
	return strcmp(type, "gpt") ? 0 : gpt_bytes();
}

static u64 partitions_end(const struct device *dev)
{
	blkid_probe pr = blkid_new_probe();
	blkid_partlist list = NULL;
	u64 end = 0;

	if (pr && !blkid_probe_set_device(pr, dev->fd, 0, 0))
		list = blkid_probe_get_partitions(pr);
	for (int i = 0; list && i < blkid_partlist_numof_partitions(list); i++) {
		blkid_partition p = blkid_partlist_get_partition(list, i);

		end = max_t(u64, end, blkid_partition_get_start(p) + blkid_partition_get_size(p));
	}
	blkid_free_probe(pr);
	return end * 512;
}

static bool is_part(const char *type, const char *usage)
{
	if (!strcmp(type, "btrfs"))
		return little(BTRFS_AT + 0x88, 8) != 1;
	return !strcmp(type, "zfs_member") || !strcmp(type, "bcache") ||
	       (!strcmp(usage, "raid") && strcmp(type, "LVM2_member"));
}

/* Add the signature that @pr has found.  DRBD's is behind the data, and is about to be erased. */
static int content_add(const struct device *dev, blkid_probe pr, struct content *c)
{
	const char *type, *usage = "";
	u64 bytes;

	if (blkid_probe_lookup_value(pr, "TYPE", &type, NULL) &&
	    blkid_probe_lookup_value(pr, "PTTYPE", &type, NULL))
		return EXIT_OK;
	c->below_drbd |= !strcmp(type, "drbd");
	if (!strcmp(type, "drbd") || !strcmp(type, "PMBR"))
		return EXIT_OK;
	blkid_probe_lookup_value(pr, "USAGE", &usage, NULL);
	if (is_part(type, usage))
		return fail(EXIT_ERROR, "%s is only a part of something on several devices (%s), so it "
			    "cannot be adopted. For a RAID, name the device of the whole array", dev->path,
			    type);
	bytes = exact_bytes(type);
	c->exact = bytes && (c->exact || !c->type[0]);
	c->bytes = max(c->bytes, bytes);
	if (!c->type[0])
		snprintf(c->type, sizeof(c->type), "%s", type);
	return EXIT_OK;
}

int content_find(const struct device *dev, struct content *c)
{
	blkid_probe pr = blkid_new_probe();
	int ret = EXIT_OK, end = -1;

	*c = (struct content){ .bytes = partitions_end(dev) };
	if (pr && !device_read(dev, 0, start, min_t(u64, sizeof(start), dev->bytes)) &&
	    !blkid_probe_set_device(pr, dev->fd, 0, 0)) {
		blkid_probe_set_superblocks_flags(pr, BLKID_SUBLKS_TYPE | BLKID_SUBLKS_USAGE);
		blkid_probe_enable_partitions(pr, 1);
		while (!ret && !(end = blkid_do_probe(pr)))
			ret = content_add(dev, pr, c);
	}
	blkid_free_probe(pr);
	return end >= 0 ? ret : fail(EXIT_ERROR, "a part of %s cannot be read; check the disk, dmesg "
				     "may say more", dev->path);
}
