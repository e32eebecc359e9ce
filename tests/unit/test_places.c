// SPDX-License-Identifier: GPL-2.0
/* The place map with the real size of a unit and several blocks, which the simulator lacks. */
#include "../../userspace/port/format_user.h"
#include "unit.h"

#define UNIT	RAFTBLK_UNIT_SECTORS
#define UNITS	2500		/* three blocks, the last one partly used */
#define ROOM	4

static struct raftblk_super s;
static struct raftblk_places map;
static u32 memory[UNITS + 1];
static struct raftblk_disk_places disk[2][ROOM];
static struct raftblk_ckpt ckpt;

static void fresh(void)
{
	CHECK(raftblk_places_bytes(&s) <= sizeof(memory));
	memset(memory, 0, sizeof(memory));
	raftblk_places_init(&map, &s, memory);
}

static void begin(void)
{
	s = (struct raftblk_super){
		.name = "vol0",
		.node_id = 1,
		.block_size = 512,
		.ring_start = RAFTBLK_RING_START,
		.ring_sectors = 4096,
		.data_sectors = UNITS * UNIT + 24,
		.volume_sectors = UNITS * UNIT + 24,
		.log_align = 512,
		.max_entries = 64,
		.extent_sectors = 8192,
		.listen = { .family = 4, .port = 7789, .ip = { 10, 0, 0, 1 } },
	};
	s.vmap_start = raftblk_places_lay_out(&s, s.ring_start + s.ring_sectors, 4000 * UNIT, UNIT,
					      RAFTBLK_SPARE_SLOTS);
	s.data_start = s.vmap_start + UNIT;
	CHECK_EQ(s.once.places_blocks, ROOM);
	memset(disk, 0, sizeof(disk));
	memset(&ckpt, 0, sizeof(ckpt));
	fresh();
}

static void store(u32 block, u32 copy, u64 version)
{
	raftblk_places_encode(&map, block, version, &disk[copy][block]);
	raftblk_places_seal(&disk[copy][block]);
}

static int disk_read(void *ctx, u64 sector, void *buf)
{
	u64 nr = (sector - s.once.places_start) / 8;

	memcpy(buf, &disk[nr / ROOM][nr % ROOM], RAFTBLK_META_BYTES);
	return 0;
}

static int reread(void)
{
	struct raftblk_disk_places buf;
	const struct raftblk_meta_reader reader = { disk_read, NULL, &buf };
	const char *why;

	fresh();
	return raftblk_places_read(&map, &ckpt, &reader, &why);
}

static void check_run(u64 sector, u32 nsect, u64 at, u32 length)
{
	struct raftblk_run run = raftblk_places_find(&map, sector, nsect);

	CHECK_EQ(run.sector, at);
	CHECK_EQ(run.nsect, length);
}

TEST(places_adopted, "places: of adopted data, only the front has moved")
{
	struct raftblk_super a = { .data_start = 800, .adopted_sectors = 4000 };

	raftblk_places_init(&map, &a, NULL);
	check_run(0, 9000, 4000, 800);
	check_run(799, 2, 4799, 1);
	check_run(800, 9000, 800, 3200);
	check_run(3999, 2, 3999, 1);
	check_run(4000, 9000, 4800, 9000);
	/* All of it fits into the front. */
	a.adopted_sectors = 800;
	raftblk_places_init(&map, &a, NULL);
	check_run(0, 9000, 800, 9000);
}

TEST(places_runs, "places: a run ends where the next unit is elsewhere")
{
	begin();
	check_run(5, s.data_sectors - 5, s.data_start + 5, s.data_sectors - 5);
	raftblk_places_set(&map, 7, 1);
	raftblk_places_set(&map, 8, 2);
	raftblk_places_set(&map, UNITS - 1, RAFTBLK_SPARE_SLOTS + 1 + 7);
	check_run(6 * UNIT + 8, 4 * UNIT, s.data_start + 6 * UNIT + 8, UNIT - 8);
	check_run(7 * UNIT + 8, 4 * UNIT, s.once.spare_start + 8, 2 * UNIT - 8);
	check_run(UNITS * UNIT - 8, 16, s.data_start + 8 * UNIT - 8, 8);
	check_run(UNITS * UNIT, 24, s.data_start + UNITS * UNIT, 24);
}

TEST(places_spares, "places: the slots that no unit has are spare, and none may have two")
{
	u32 spare[RAFTBLK_SPARE_SLOTS];

	begin();
	raftblk_places_set(&map, 2000, 1);
	CHECK(raftblk_places_spares(&map, spare));
	CHECK_EQ(spare[0], 2);
	CHECK_EQ(spare[RAFTBLK_SPARE_SLOTS - 1], RAFTBLK_SPARE_SLOTS + 1 + 2000);
	raftblk_places_set(&map, 3, RAFTBLK_SPARE_SLOTS + 1 + 4);
	CHECK(!raftblk_places_spares(&map, spare));
}

TEST(places_copies, "places: the copy counts that fits the checkpoint, and the other is stale")
{
	u64 sum;

	begin();
	raftblk_places_set(&map, 2400, 9);
	sum = map.sum;
	store(2, 0, 1);
	CHECK_EQ(reread(), 0);
	CHECK_EQ(map.slot[2400], 0);
	CHECK(!map.stale[0] && !map.stale[1] && map.stale[2] == 1);

	ckpt.places_version = 1;
	ckpt.places_sum = sum;
	CHECK_EQ(reread(), 0);
	CHECK_EQ(map.slot[2400], 9);
	CHECK_EQ(map.stale[2], 2);

	ckpt.places_version = 5;
	store(2, 1, 5);
	CHECK_EQ(reread(), 0);
	CHECK_EQ(map.stale[2], 0);
	disk[1][2].slot[3] = 1;
	CHECK_EQ(reread(), 0);
	CHECK_EQ(map.stale[2], 2);
}

TEST(places_lost, "places: a map is refused if a block is lost, old, or in the wrong place")
{
	begin();
	raftblk_places_set(&map, 2400, 9);
	ckpt.places_version = 1;
	ckpt.places_sum = map.sum;
	store(2, 0, 1);
	CHECK_EQ(reread(), 0);
	disk[1][2] = disk[0][2];
	disk[0][1] = disk[0][2];
	disk[1][1] = disk[0][2];
	CHECK_EQ(reread(), (u64)-EUCLEAN);
	memset(&disk[1][1], 0, RAFTBLK_META_BYTES);
	CHECK_EQ(reread(), 0);
	disk[0][2].crc ^= 1;
	memset(&disk[1][2], 0, RAFTBLK_META_BYTES);
	CHECK_EQ(reread(), (u64)-EUCLEAN);
}

static int super_decodes(void)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_super back;
	const char *why;

	raftblk_super_encode(&s, buf);
	return raftblk_super_decode(&back, buf, &why);
}

#define REFUSED(change) do { \
	begin(); \
	change; \
	CHECK_EQ(super_decodes(), (u64)-EBADMSG); \
} while (0)

TEST(places_super, "places: a superblock is refused if the map or the slots do not fit")
{
	begin();
	CHECK_EQ(super_decodes(), 0);
	REFUSED(s.once.unit_sectors = 0);
	REFUSED(s.once.unit_sectors = 24);
	REFUSED(s.once.spare_slots = 0);
	REFUSED(s.once.spare_slots++);
	REFUSED(s.once.places_blocks = 0);
	REFUSED(s.once.places_blocks = 129);
	REFUSED(s.once.places_start -= 8);
	REFUSED(s.once.places_start = ~0ULL - 7);
	REFUSED(s.once.spare_start += 8);
	REFUSED(s.incompat |= RAFTBLK_LOG_APART);
}

static int desc_decodes(u8 op, u64 sector, u32 nsect, u32 first, u32 second)
{
	struct raftblk_entry e = {
		.op = op, .term = 1, .sector = sector, .nsect = nsect, .in_slots = true,
		.bytes = op == RAFTBLK_OP_WRITE ? nsect * 512 : 0, .slot = { first, second },
	};
	struct raftblk_disk_desc d;

	raftblk_desc_encode(&e, &d);
	return raftblk_desc_decode(&map.area, &e, &d);
}

TEST(places_desc, "places: a descriptor names a slot of this disk for each piece of a write")
{
	const u32 last = RAFTBLK_SPARE_SLOTS + UNITS;

	begin();
	CHECK(!desc_decodes(RAFTBLK_OP_WRITE, UNIT, UNIT, last, 0));
	CHECK(!desc_decodes(RAFTBLK_OP_WRITE, 8, UNIT, 1, 2));
	CHECK(desc_decodes(RAFTBLK_OP_WRITE, UNIT, UNIT, last + 1, 0));
	CHECK(desc_decodes(RAFTBLK_OP_WRITE, UNIT, UNIT, 1, 2));
	CHECK(desc_decodes(RAFTBLK_OP_WRITE, 8, UNIT, 1, 0));
	CHECK(desc_decodes(RAFTBLK_OP_WRITE, 8, UNIT, 0, 1));
	CHECK(desc_decodes(RAFTBLK_OP_WRITE, 8, UNIT, 1, 1));
	CHECK(desc_decodes(RAFTBLK_OP_WRITE, 8, 2 * UNIT, 1, 2));
	CHECK(desc_decodes(RAFTBLK_OP_ZERO, 0, UNIT, 1, 0));
	s.incompat = 0;
	fresh();
	CHECK(desc_decodes(RAFTBLK_OP_WRITE, 0, 1, 1, 0));
}

TEST(places_huge, "place map: however far a volume grows, the kernel can allocate its map")
{
	struct raftblk_super huge = { .data_sectors = 1ULL << 42 };

	raftblk_places_lay_out(&huge, 2048, huge.data_sectors, RAFTBLK_UNIT_SECTORS,
			       RAFTBLK_SPARE_SLOTS);
	CHECK(raftblk_places_bytes(&huge) < (1U << 31) - (1U << 20));
}
