// SPDX-License-Identifier: GPL-2.0
/*
 * How large a member's volume is, and how far 'resize' could enlarge it, as JSON.  The module
 * decides that with raftblk_super_room().  This is built with the code of each release, and
 * subject.py names the headers.
 *
 * usage: room DEV		the member on DEV
 *	  room DEV OTHER	one that would join it on the device OTHER, which stays as it is
 */
#include <stdio.h>

#define GIB	(1ULL << 21)	/* in sectors */

/* The request is what 'join' makes of the answer of a leader with the superblock @s. */
static int join(const struct device *dev, struct raftblk_super *s)
{
	struct layout_request req = {
		.volume = s->volume_sectors * 512,
		.ring = s->ring_sectors * 512,
		.ring_is_hint = true,
		.block_size = s->block_size,
		.extent = s->extent_sectors * 512,
#ifdef HAS_RING_LEAST
		.ring_least = 1024 * min_t(u64, s->ring_sectors / 4, (16U << 20) / 512),
#endif
#ifdef HAS_LARGE_ONCE_IF_ROOM
		.large = s->incompat & RAFTBLK_FEATURE_WRITERS ? LARGE_ONCE_IF_ROOM : LARGE_TWICE,
#endif
	};

	*s = (struct raftblk_super){ 0 };
	return format_layout(dev, &req, s);
}

static void show(const char *before, const char *name, unsigned long long sectors)
{
	printf("%s\"%s\": %llu", before, name, sectors * 512);
}

int main(int argc, char **argv)
{
	struct raftblk_super s;
	struct device dev;
	const char *why;
	u64 sectors;
	int copy;

	if (argc < 2 || device_open(&dev, argv[1], false) || device_super(&dev, &s, &copy, &why))
		return 2;
	if (argc > 2 && (device_open(&dev, argv[2], false) || join(&dev, &s)))
		return 1;
	sectors = dev.bytes / 512;
	show("{", "size", s.volume_sectors);
	show(", ", "room on this device", raftblk_super_room(&s, sectors));
	show(", ", "room with 1 GiB more", raftblk_super_room(&s, sectors + GIB));
	show(", ", "room on twice the device", raftblk_super_room(&s, 2 * sectors));
	show(", ", "room on 16 times the device", raftblk_super_room(&s, 16 * sectors));
	show(", ", "room on any device", raftblk_super_room(&s, 1ULL << 50));
	puts("}");
	return 0;
}
