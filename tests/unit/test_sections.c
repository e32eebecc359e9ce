// SPDX-License-Identifier: GPL-2.0
/* Lists of sections, their place beside the checkpoint, and the marks in the superblock. */
#include "../../kernel/core/base/crc.h"
#include "../../userspace/port/format_user.h"
#include "unit.h"

#define ON	RAFTBLK_FEATURE_SECTIONS

static struct raftblk_sections s;

/* Apply an entry with one section of @bytes, all of which are @fill. */
static bool set(u32 type, u32 bytes, u8 fill)
{
	__le64 list[RAFTBLK_SECTIONS_ENTRY_BYTES / 8] = { };
	u8 content[RAFTBLK_SECTIONS_ENTRY_BYTES];

	memset(content, fill, bytes);
	raftblk_section_encode(list, type, content, bytes);
	return raftblk_sections_apply(&s, ON, list, sizeof(list));
}

TEST(sections_order, "sections: they stay in order, and a new one replaces that of its type")
{
	static const u32 type[] = { RAFTBLK_SECTION_FEATURES, 107, 108, 109 };
	static const u32 bytes[] = { 8, 0, 100, 3 };
	const struct raftblk_disk_section *d = NULL;
	u32 i;

	memset(&s, 0, sizeof(s));
	CHECK(set(109, 3, 0x99) && set(107, 2000, 0x77) && set(108, 5, 0x11));
	CHECK(set(108, 100, 0x88) && set(107, 0, 0));
	for (i = 0; i < ARRAY_SIZE(type); i++) {
		d = raftblk_sections_next(&s, d);
		CHECK_EQ(le32_to_cpu(d->type), type[i]);
		CHECK_EQ(le32_to_cpu(d->bytes), bytes[i]);
		CHECK(i < 2 || ((const u8 *)(d + 1))[bytes[i] - 1] == (type[i] - 100) * 0x11);
	}
	CHECK(!raftblk_sections_next(&s, d));
	CHECK_EQ(s.bytes, 16 + 8 + 112 + 16);
	CHECK_EQ(raftblk_sections_features(&s), ON);
	CHECK_EQ(raftblk_sections_take(&s, sizeof(s.list)), 0);
	CHECK_EQ(s.bytes, 16 + 8 + 112 + 16);
}

TEST(sections_full, "sections: the list fills up to its last byte, and no further")
{
	u32 i, crc;

	memset(&s, 0, sizeof(s));
	for (i = 0; i < 7; i++)
		CHECK(set(10 + i, 4088, i));
	crc = s.crc;
	CHECK(!set(20, 4073, 1));
	CHECK_EQ(s.crc, crc);
	CHECK(set(20, 4072, 1));
	CHECK_EQ(s.bytes, RAFTBLK_SECTIONS_BYTES);
	CHECK(!set(21, 0, 1));
	CHECK(set(10, 4088, 0xee));
}

TEST(sections_bad, "sections: a list that is not valid is refused")
{
	static const struct {
		u32 type[2], bytes[2];
	} bad[] = {
		{ { 5, 5 }, { 0, 0 } },			/* twice */
		{ { 6, 5 }, { 0, 0 } },			/* out of order */
		{ { 0, 5 }, { 0, 0 } },			/* behind the end */
		{ { 5, 6 }, { 0, 497 } },		/* longer than the payload */
		{ { 5, 6 }, { 0, ~0U } },
		{ { RAFTBLK_SECTION_HASH_KEY }, { 0 } },	/* too short for its type */
		{ { RAFTBLK_SECTION_FEATURES }, { 8 } },	/* belongs into the descriptor */
	};
	struct raftblk_disk_section list[64];
	u32 i, k;

	for (i = 0; i < ARRAY_SIZE(bad); i++) {
		memset(list, 0, sizeof(list));
		for (k = 0; k < 2; k++)
			list[k] = (struct raftblk_disk_section){
				cpu_to_le32(bad[i].type[k]), cpu_to_le32(bad[i].bytes[k]) };
		memset(&s, 0, sizeof(s));
		CHECK(!raftblk_sections_entry_ok(list, sizeof(list)));
		CHECK(!raftblk_sections_apply(&s, ON, list, sizeof(list)) && !s.bytes);
	}
	/* A whole state has the features. */
	raftblk_section_encode(s.list, 5, "abc", 3);
	CHECK(raftblk_sections_take(&s, 512));
}

/* ---- slots ---- */

static u8 disk[RAFTBLK_SECTIONS_END * 512];
static const u8 uuid[16] = { 7 };

static int disk_read(void *ctx, u64 sector, void *buf)
{
	memcpy(buf, disk + sector * 512, RAFTBLK_META_BYTES);
	return 0;
}

static void slot_write(u64 generation)
{
	static struct raftblk_ckpt c;
	const struct raftblk_vote v = { .generation = generation };
	const struct raftblk_super super = { .node_id = 1, .listen.family = 4 };

	memset(&c, 0, sizeof(c));
	raftblk_config_alone(&c.applied.config, &super);
	c.generation = generation;
	c.applied.sections = s;
	raftblk_vote_encode(&v, uuid, disk + RAFTBLK_VOTE_SECTOR(generation) * 512);
	raftblk_ckpt_encode(&c, uuid, disk + RAFTBLK_CKPT_SECTOR(generation) * 512);
	memcpy(disk + RAFTBLK_SECTIONS_SECTOR(generation) * 512, s.list, raftblk_ckpt_list_bytes(&c));
}

/* Return the generation that a start would use, or 0. */
static u64 newest(const char **why)
{
	static u8 buf[RAFTBLK_META_BYTES] __attribute__((aligned(8)));
	const struct raftblk_meta_reader reader = { disk_read, NULL, buf };
	static struct raftblk_ckpt c;
	struct raftblk_vote v;

	if (raftblk_slots_read(&v, &c, uuid, &reader, why))
		return 0;
	return memcmp(&c.applied.sections, &s, sizeof(s)) ? ~0ULL : c.generation;
}

TEST(sections_slots, "sections: a slot counts only with its whole list, and one slot is enough")
{
	const char *why;
	u64 first, g;
	u32 at;

	memset(&s, 0, sizeof(s));
	CHECK(set(10, 4000, 1) && set(11, 4000, 2) && set(12, 1000, 3));
	for (first = 4; first <= 5; first++) {
		slot_write(first);
		slot_write(first + 1);
		CHECK_EQ(newest(&why), first + 1);
		for (at = 0; at < s.bytes; at += 512) {
			for (g = first; g <= first + 1; g++) {
				disk[RAFTBLK_SECTIONS_SECTOR(g) * 512 + at + 9] ^= 1;
				CHECK_EQ(newest(&why), g == first ? first + 1 : first);
				slot_write(g);
			}
		}
	}
	disk[RAFTBLK_SECTIONS_SECTOR(0) * 512 + 100] ^= 1;
	disk[RAFTBLK_SECTIONS_SECTOR(1) * 512 + 5000] ^= 1;
	CHECK_EQ(newest(&why), 0);
	CHECK(strstr(why, "'sections'"));
}

/* ---- superblocks ---- */

TEST(super_newer, "superblock: a disk of a newer release names it, and is not called damaged")
{
	struct raftblk_super super = { .incompat = ON | 1ULL << 40 }, back;
	struct raftblk_disk_super d;
	char text[RAFTBLK_NEEDS_TEXT];
	const char *why;

	raftblk_super_encode(&super, &d);
	d.release = cpu_to_le32(RAFTBLK_RELEASE(7, 12));
	d.crc = cpu_to_le32(crc_of(&d));
	CHECK_EQ(raftblk_super_decode(&back, &d, &why), (u64)-EOPNOTSUPP);
	CHECK(strstr(raftblk_super_needs(&d, text), "(0x10000000000) of raftblk 7.12;"));
	CHECK(!strstr(why, "damaged"));
}

TEST(super_agree, "superblock: a feature counts only if each whole copy has it")
{
	struct raftblk_super marked = { .incompat = ON | RAFTBLK_LOG_APART }, bare = { };
	struct raftblk_disk_super d;

	raftblk_super_encode(&bare, &d);
	d.node_id++;
	raftblk_super_agree(&marked, &d);
	CHECK_EQ(marked.incompat, ON | RAFTBLK_LOG_APART);
	CHECK_EQ(raftblk_super_mark(&d, ON), (u64)-EBADMSG);
	d.node_id--;
	raftblk_super_agree(&marked, &d);
	CHECK_EQ(marked.incompat, RAFTBLK_LOG_APART);
	CHECK_EQ(raftblk_super_mark(&d, ON), 0);
	CHECK_EQ(le64_to_cpu(d.incompat), ON);
	CHECK_EQ(le32_to_cpu(d.release), RAFTBLK_RELEASE(0, 2));
}
