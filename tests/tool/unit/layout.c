// SPDX-License-Identifier: GPL-2.0
/* How a device is shared out: scripts rely on the size of the volume, and on how far it grows. */
#include "../../../kernel/core/format/vmap.h"
#include "../../../userspace/disk/layout.h"
#include "unit.h"

#define GIB	(1ULL << 30)
#define TIB	(1ULL << 40)

/* In MiB: what the tool of 0.1 makes of a device without an option, and the map's reach with 0.2 */
static const struct {
	u64 device, volume, reach;
} released[] = {
	{ 200, 181, 258048 },
	{ 4096, 3838, 516096 },
	{ 8192, 7678, 1032192 },
	{ 10240, 9725, 1290240 },
	{ 102400, 101879, 14450688 },
	{ 1048576, 1047997, 33288192 },
	{ 4194304, 4193529, 83607552 },
};

static struct raftblk_super lay_out(u64 bytes, struct layout_request req)
{
	struct device dev = { .path = "/dev/sdb", .fd = -1, .bytes = bytes, .physical = 4096,
			      .logical = 512 };
	struct raftblk_super s = { 0 };

	req.block_size = 4096;
	req.large = LARGE_ONCE_IF_ROOM;
	if (format_layout(&dev, &req, &s))
		check(false, "a device is laid out");
	return s;
}

static struct raftblk_super create(u64 bytes, u64 volume, u64 ring)
{
	return lay_out(bytes, (struct layout_request){ .volume = volume, .ring = ring });
}

static struct raftblk_super join(u64 bytes, u64 volume, const struct raftblk_super *leader)
{
	return lay_out(bytes, (struct layout_request){
		.volume = volume, .ring = leader->ring_sectors * 512, .ring_is_hint = true,
		.ring_least = min(leader->ring_sectors * 256, 32 * MIB),
		.extent = leader->extent_sectors * 512,
	});
}

static u64 room(const struct raftblk_super *s, u64 bytes)
{
	return raftblk_super_room(s, bytes / 512) * 512;
}

static void as_released(void)
{
	bool size = true, reach = true, later = true, once = true, joiner = true, same = true;

	for (size_t i = 0; i < ARRAY_SIZE(released); i++) {
		u64 bytes = released[i].device * MIB, volume = released[i].volume * MIB;
		struct raftblk_super first = create(bytes, 0, 0);
		struct raftblk_super half = create(bytes, bytes / 2, 0);
		struct raftblk_super second = join(bytes, volume, &first);
		struct raftblk_super of_half = join(bytes, bytes / 2, &half);

		size &= first.data_sectors * 512 == volume;
		reach &= raftblk_vmap_reach(&first) * 512 >= released[i].reach * MIB;
		later &= room(&half, bytes) >= volume && room(&of_half, bytes) >= volume;
		once &= raftblk_super_writes_once(&first) == (bytes >= 8 * GIB) &&
			raftblk_super_writes_once(&second) == (bytes >= 8 * GIB);
		joiner &= room(&second, bytes + GIB) >= volume + GIB;
		same &= join(bytes, volume, &second).ring_sectors == first.ring_sectors;
	}
	check(size, "a device gives the volume as much as with 0.1");
	check(reach, "its map reaches as far as with 0.2");
	check(later, "a smaller volume can grow to that size later");
	check(once, "a large SSD writes once, as first member and as joiner");
	check(joiner, "a joiner's room grows by as much as its device");
	check(same, "the log does not shrink from join to join");
}

static void with_older_members(void)
{
	struct raftblk_super old = { .ring_sectors = 512 * MIB / 512, .extent_sectors = 8192 };
	struct raftblk_super s = join(10 * GIB, 9725 * MIB, &old);

	check(room(&s, 11 * GIB) == 9725 * MIB + GIB, "a joiner grows with a volume of 0.1");
	s = join(10 * GIB, 9591 * MIB, &old);
	check(raftblk_super_writes_once(&s), "and writes once in a volume of 0.2");
	s = create(10 * GIB, 0, 64 * MIB);
	check(s.data_sectors * 512 == 10173 * MIB && s.ring_sectors * 512 == 64 * MIB,
	      "a log whose size is given leaves as much as with 0.1");
	s = join(10 * GIB, 5 * GIB, &s);
	check(room(&s, 10 * GIB) == 10173 * MIB, "on a joiner too");
	s = create(TIB, 0, 16 * MIB);
	s = join(TIB + GIB, s.data_sectors * 512 + GIB, &s);
	check(room(&s, TIB + 2 * GIB) == s.data_sectors * 512 + GIB,
	      "the map of a joiner leaves the last MiB free");
}

static void on_tight_devices(void)
{
	struct raftblk_super roomy = create(TIB + 2 * GIB, TIB, 0), s;

	s = create(TIB + 500 * MIB, TIB, 0);
	check(raftblk_vmap_room(&s) == raftblk_vmap_room(&roomy), "the log shrinks before the map");
	s = join(TIB + 200 * MIB, TIB, &roomy);
	check(raftblk_vmap_room(&s) == raftblk_vmap_room(&roomy), "also on a joiner");
	s = create(TIB + 100 * MIB, TIB, 0);
	check(s.ring_sectors * 512 == 64 * MIB, "but not below 64 MiB");
}

void test_layout(void)
{
	as_released();
	with_older_members();
	on_tight_devices();
}
