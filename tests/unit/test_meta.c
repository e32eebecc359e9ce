// SPDX-License-Identifier: GPL-2.0
#include "../../userspace/port/format_user.h"
#include "unit.h"

static struct raftblk_super super(void)
{
	struct raftblk_super s = {
		.name = "vol0",
		.compat = 5,
		.node_id = 3,
		.block_size = 4096,
		.ring_start = RAFTBLK_RING_START,
		.ring_sectors = 131072,
		.data_start = RAFTBLK_RING_START + 131072,
		.data_sectors = 1 << 20,
		.volume_sectors = 1 << 20,
		.log_align = 4096,
		.max_entries = 4096,
		.extent_sectors = 2048,
		.minor = 0xffffffff,
		.vmap_start = 48,
		.listen = { .family = 6, .port = 7789, .ip = { 0xfe, 0x80, [15] = 1 } },
		.home = { 0x4444444444444444, 0x5555555555555555, 0x6666666666666666 },
	};

	memset(s.uuid, 0x11, 16);
	memset(s.incarnation, 0x22, 16);
	memset(&s.secrets, 0x33, sizeof(s.secrets));
	return s;
}

static int reread(const struct raftblk_super *s, struct raftblk_super *back)
{
	u8 buf[RAFTBLK_META_BYTES];
	const char *why = NULL;
	int err;

	memset(buf, 0xee, sizeof(buf));
	raftblk_super_encode(s, buf);
	err = raftblk_super_decode(back, buf, &why);
	CHECK((err != 0) == (why != NULL));
	return err;
}

TEST(super_round_trip, "super: encoding and decoding give the same superblock")
{
	struct raftblk_super s = super(), back;

	CHECK_EQ(reread(&s, &back), 0);
	CHECK(!memcmp(&s, &back, sizeof(s)));
	/* a witness; data before the ring; the longest name */
	s.data_sectors = 0;
	CHECK_EQ(reread(&s, &back), 0);
	s = super();
	s.data_start = 2048;
	s.ring_start = 2048 + s.data_sectors;
	s.vmap_start = s.ring_start + s.ring_sectors;
	memset(s.name, 'x', RAFTBLK_NAME_LEN - 1);
	s.listen.family = 4;
	memset(s.listen.ip, 0, 16);
	s.listen.ip[0] = 10;
	CHECK_EQ(reread(&s, &back), 0);
	CHECK(!memcmp(&s, &back, sizeof(s)));
}

static struct raftblk_super pooled(bool root)
{
	struct raftblk_super s = super();

	s.data_start = 2048;
	s.ring_start = s.data_start + s.data_sectors;
	s.vmap_start = s.ring_start + s.ring_sectors;
	s.incompat = RAFTBLK_POOLED_FEATURES;
	raftblk_super_make_pool(&s);
	s.uuid[15] += !root;
	s.copies = root ? 0 : 3;
	return s;
}

TEST(super_pool, "super: it tells the root of a pool from its volumes")
{
	struct raftblk_super s, back;

	for (u32 root = 0; root < 2; root++) {
		s = pooled(root);
		CHECK_EQ(reread(&s, &back), 0);
		CHECK(!memcmp(&s, &back, sizeof(s)));
		CHECK(raftblk_super_is_pool(&back) == root && raftblk_super_in_pool(&back) == !root);
		CHECK(raftblk_super_borrows(&back) == !root);
	}
	s.incompat &= ~RAFTBLK_POOLED;
	CHECK_EQ(reread(&s, &back), 0);
	CHECK(!back.pool[0] && !raftblk_super_is_pool(&back) && !raftblk_super_in_pool(&back));
}

TEST(super_pool_refused, "super: one in a pool has no keys or shards, and no root is a witness")
{
	struct raftblk_super s, back;

#define POOL_REFUSED(root, change) do { \
	s = pooled(root); \
	change; \
	CHECK_EQ(-reread(&s, &back), EBADMSG); \
} while (0)
	POOL_REFUSED(true, s.copies = 3);
	POOL_REFUSED(false, s.copies = 0);
	POOL_REFUSED(false, s.copies = RAFTBLK_MEMBERS_LIMIT + 1);
	POOL_REFUSED(true, s.data_sectors = 0);
	POOL_REFUSED(false, s.data_sectors = 0; s.incompat &= ~RAFTBLK_FEATURE_WITNESSES);
	POOL_REFUSED(false, s.incompat &= ~RAFTBLK_FEATURE_CLIENTS);
	POOL_REFUSED(false, s.incompat |= RAFTBLK_FEATURE_KEYS);
	POOL_REFUSED(false, s.incompat |= RAFTBLK_SHARDED; s.shards = s.shard = 1);
}

TEST(super_pool_witness, "super: with the feature, a pool's volume may have no data area")
{
	struct raftblk_super s = pooled(false), back;

	s.data_start = s.data_sectors = s.vmap_start = 0;
	CHECK_EQ(reread(&s, &back), 0);
	CHECK(raftblk_super_in_pool(&back) && !back.data_sectors);
	s.incompat &= ~RAFTBLK_FEATURE_WITNESSES;
	CHECK_EQ(-reread(&s, &back), EBADMSG);
	s = pooled(true);
	s.data_start = s.data_sectors = s.vmap_start = 0;
	CHECK_EQ(-reread(&s, &back), EBADMSG);
}

TEST(super_move, "super: a new address changes nothing else, not even unknown fields")
{
	struct raftblk_super s = super(), back;
	u8 buf[RAFTBLK_META_BYTES];
	const char *why;

	raftblk_super_encode(&s, buf);
	buf[RAFTBLK_META_BYTES - 1] = 0x5a;	/* of a compatible feature to come */
	s.listen = (struct raftblk_addr){ .family = 4, .port = 1, .ip = { 10, 0, 0, 9 } };
	raftblk_super_move(buf, &s.listen);
	CHECK_EQ(raftblk_super_decode(&back, buf, &why), 0);
	CHECK(!memcmp(&s, &back, sizeof(s)));
	CHECK_EQ(buf[RAFTBLK_META_BYTES - 1], 0x5a);
}

TEST(super_settle, "super: a new home changes nothing else")
{
	struct raftblk_super s = super(), back;
	u8 buf[RAFTBLK_META_BYTES];
	const char *why;

	raftblk_super_encode(&s, buf);
	s.home = (struct raftblk_home){ 1, 2, 3 };
	raftblk_super_settle(buf, &s.home);
	CHECK_EQ(raftblk_super_decode(&back, buf, &why), 0);
	CHECK(!memcmp(&s, &back, sizeof(s)));
}

TEST(home_is_other, "home: one different identity is enough, and unknown ones do not count")
{
	static const struct {
		struct raftblk_home disk, here;
		bool other;
	} cases[] = {
		{ { 0, 0, 0 }, { 0, 0, 0 }, false },
		{ { 0, 0, 0 }, { 1, 2, 3 }, true },
		{ { 1, 0, 0 }, { 1, 2, 3 }, false },
		{ { 1, 2, 3 }, { 0, 0, 0 }, false },
		{ { 1, 2, 3 }, { 1, 2, 4 }, false },
		{ { 1, 2, 3 }, { 1, 3, 3 }, true },
		{ { 1, 2, 3 }, { 3, 2, 3 }, true },
		{ { 1, 0, 3 }, { 3, 2, 3 }, true },
		{ { 1, 2, 3 }, { 0, 3, 3 }, true },
		{ { RAFTBLK_HOME_NOWHERE, 0, 0 }, { 0, 0, 0 }, true },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		CHECK_EQ(raftblk_home_is_other(&cases[i].disk, &cases[i].here), cases[i].other);
}

TEST(super_refused, "super: every field is checked against the others")
{
	struct raftblk_super s, back;

#define REFUSED(error, change) do { \
	s = super(); \
	change; \
	CHECK_EQ(reread(&s, &back), (u64)(error)); \
} while (0)
	REFUSED(-EOPNOTSUPP, s.incompat = 4);
	REFUSED(-EOPNOTSUPP, s.incompat = 1ULL << 63);
	REFUSED(-EBADMSG, s.name[0] = 0);
	REFUSED(-EBADMSG, s.name[0] = '/');
	REFUSED(-EBADMSG, s.name[1] = ' ');
	REFUSED(-EBADMSG, s.node_id = 0);
	REFUSED(-EBADMSG, s.block_size = 1024);
	REFUSED(-EBADMSG, s.block_size = 0);
	REFUSED(-EBADMSG, s.log_align = 256);
	REFUSED(-EBADMSG, s.log_align = 8192);
	REFUSED(-EBADMSG, s.log_align = 1536);
	REFUSED(-EBADMSG, s.log_align = 0);
	REFUSED(-EBADMSG, s.ring_start = 40);
	REFUSED(-EBADMSG, s.ring_start += 1);
	REFUSED(-EBADMSG, s.ring_start = ~0ULL - 7);
	REFUSED(-EBADMSG, s.ring_sectors -= 1);
	REFUSED(-EBADMSG, s.ring_sectors = 64);
	REFUSED(-EBADMSG, s.ring_sectors = ~0ULL - 7);
	REFUSED(-EBADMSG, s.ring_sectors += 8);		/* into the data area */
	REFUSED(-EBADMSG, s.max_entries = 3000);
	REFUSED(-EBADMSG, s.max_entries = 8);
	REFUSED(-EBADMSG, s.max_entries = 1U << 31);
	REFUSED(-EBADMSG, s.data_start = 0);
	REFUSED(-EBADMSG, s.data_start -= 8);		/* into the ring */
	REFUSED(-EBADMSG, s.data_start += 1);
	REFUSED(-EBADMSG, s.incompat = RAFTBLK_ADOPTED);
	REFUSED(-EBADMSG, s.incompat = RAFTBLK_ADOPTED; s.adopted_sectors = 12);
	REFUSED(-EBADMSG, s.incompat = RAFTBLK_ADOPTED; s.adopted_sectors = s.data_sectors + 8);
	REFUSED(-EOPNOTSUPP, s.incompat = RAFTBLK_RETIRED);
	REFUSED(-EBADMSG, s.data_start = ~0ULL - 7);
	REFUSED(-EBADMSG, s.data_sectors = ~0ULL - 7);
	REFUSED(-EBADMSG, s.volume_sectors += 8);
	REFUSED(-EBADMSG, s.volume_sectors -= 1);
	REFUSED(-EBADMSG, s.volume_sectors = 0);
	REFUSED(-EBADMSG, s.extent_sectors = 2049);
	REFUSED(-EBADMSG, s.extent_sectors = 4);
	REFUSED(-EBADMSG, s.extent_sectors = 0);
	REFUSED(-EBADMSG, s.vmap_start = 0);
	REFUSED(-EBADMSG, s.vmap_start = 8);
	REFUSED(-EBADMSG, s.vmap_start = 52);
	REFUSED(-EBADMSG, s.vmap_start = s.ring_start - 8);
	REFUSED(-EBADMSG, s.vmap_start = s.data_start + 8);
	REFUSED(-EBADMSG, s.vmap_start = 1ULL << 54);
	REFUSED(-EBADMSG, s.minor = 1 << 20);
	REFUSED(-EBADMSG, s.listen.family = 0);
	REFUSED(-EBADMSG, s.incompat = RAFTBLK_LOG_DEVICE);
	REFUSED(-EBADMSG, strcpy(s.other_path, "/dev/a b"));
	REFUSED(-EBADMSG, s.incompat = RAFTBLK_LOG_APART; s.vmap_start = s.data_start + 8);
#undef REFUSED
}

TEST(super_log_apart, "super: a member and its log device name each other")
{
	const u32 starts = offsetof(struct raftblk_disk_super, starts);
	struct raftblk_super s = super(), log, back;
	u8 buf[RAFTBLK_META_BYTES];
	const char *why;

	s.incompat = RAFTBLK_LOG_APART;
	s.data_start = s.ring_start;
	s.vmap_start = 48;
	memset(s.other, 7, sizeof(s.other));
	strcpy(s.other_path, "/dev/disk/by-id/nvme-fast-part1");
	CHECK_EQ(reread(&s, &back), 0);
	CHECK(!memcmp(&s, &back, sizeof(s)));
	CHECK(raftblk_super_room(&s, s.data_start + s.data_sectors + 80 +
				 RAFTBLK_TAIL_SECTORS) == s.data_sectors + 80);
	CHECK(!raftblk_super_is_log(&s));
	CHECK(!raftblk_super_is_log_of(&s, &s));

	raftblk_super_for_log(&s, &log);
	CHECK(!log.secrets.first[0] && !log.secrets.private_key[0] && !log.secrets.keys.version);
	CHECK(!log.other_path[0] && !log.home.device);
	CHECK_EQ(reread(&log, &back), 0);
	CHECK(raftblk_super_is_log_of(&back, &s));
	CHECK(!raftblk_super_is_log_of(&s, &log));
	CHECK(!raftblk_super_is_log_of(&log, &log));
	s.starts++;		/* brought up with another copy of the log device */
	CHECK(!raftblk_super_is_log_of(&log, &s));
	CHECK_EQ(reread(&s, &back), 0);
	CHECK_EQ(back.starts, s.starts);
	raftblk_super_encode(&log, buf);
	CHECK_EQ(raftblk_super_set(buf, starts, s.starts + 1), 0);
	CHECK_EQ(raftblk_super_decode(&back, buf, &why), 0);
	CHECK(raftblk_super_is_log_of(&back, &s));
	buf[100] ^= 1;
	CHECK_EQ(raftblk_super_set(buf, starts, 0), (u64)-EBADMSG);
	s.starts--;
	s.incarnation[15]++;	/* the same member, formatted again */
	CHECK(!raftblk_super_is_log_of(&log, &s));
	s.incarnation[15]--;
	s.other[0]++;		/* which has another log device now */
	CHECK(!raftblk_super_is_log_of(&log, &s));
	s.other[0]--;
	s.incompat = 0;
	CHECK(!raftblk_super_is_log_of(&log, &s));
}

TEST(super_room, "super: a data area can grow up to the next area")
{
	struct raftblk_super s = super();
	const u64 end = s.data_start + s.data_sectors + RAFTBLK_TAIL_SECTORS;

	/* The map lies before the log, with room for 125 blocks: far more than there is device. */
	CHECK_EQ(raftblk_super_room(&s, end), s.data_sectors);
	CHECK_EQ(raftblk_super_room(&s, end - 1), s.data_sectors);
	CHECK_EQ(raftblk_super_room(&s, end + 7), s.data_sectors);
	CHECK_EQ(raftblk_super_room(&s, end + 8), s.data_sectors + 8);
	/* The log is behind the map: the map must not grow into it. */
	s.extent_sectors = 64;
	CHECK_EQ(raftblk_super_room(&s, 1ULL << 40), 125 * 504 * 64ULL);
	s.vmap_start = 0;
	CHECK_EQ(raftblk_super_room(&s, 1ULL << 40),
		 (1ULL << 40) - RAFTBLK_TAIL_SECTORS - s.data_start);

	/* The log is behind the data. */
	s = super();
	s.vmap_start = 48;
	s.data_start = 2048;
	s.ring_start = 2048 + s.data_sectors + 4096;
	CHECK_EQ(raftblk_super_room(&s, 1ULL << 40), s.data_sectors + 4096);
	/* And the map: it cannot. */
	s.vmap_start = s.ring_start + s.ring_sectors;
	CHECK_EQ(raftblk_super_room(&s, 1ULL << 40), s.data_sectors);
}

TEST(super_foreign, "super: foreign, damaged and future superblocks are told apart")
{
	const u32 size = offsetof(struct raftblk_disk_super, data_sectors);
	struct raftblk_super s = super(), back;
	struct raftblk_disk_super d, good;
	const char *why;

	raftblk_super_encode(&s, &good);
	/* A larger data area: nothing else changes, and what is rotten does not become good. */
	d = good;
	d.reserved[0] = 7;		/* of a later version */
	d.crc = cpu_to_le32(raftblk_crc_except(&d, sizeof(d), offsetof(typeof(d), crc)));
	CHECK_EQ(raftblk_super_set(&d, size, s.data_sectors + 8), 0);
	CHECK_EQ(raftblk_super_decode(&back, &d, &why), 0);
	CHECK_EQ(back.data_sectors, s.data_sectors + 8);
	CHECK_EQ(d.reserved[0], 7);
	back.data_sectors = s.data_sectors;
	CHECK(!memcmp(&back, &s, sizeof(s)));
	d.node_id ^= 1;
	CHECK_EQ(raftblk_super_set(&d, size, s.data_sectors), (u64)-EBADMSG);
	memset(&d, 0, sizeof(d));
	CHECK_EQ(raftblk_super_decode(&back, &d, &why), (u64)-ENODATA);
	d = good;
	d.version = cpu_to_le32(2);
	CHECK_EQ(raftblk_super_decode(&back, &d, &why), (u64)-EBADMSG);
	d.crc = cpu_to_le32(raftblk_crc_except(&d, sizeof(d), offsetof(typeof(d), crc)));
	CHECK_EQ(raftblk_super_decode(&back, &d, &why), (u64)-EOPNOTSUPP);
	d = good;
	memset(d.name, 'x', sizeof(d.name));	/* no NUL */
	d.crc = cpu_to_le32(raftblk_crc_except(&d, sizeof(d), offsetof(typeof(d), crc)));
	CHECK_EQ(raftblk_super_decode(&back, &d, &why), (u64)-EBADMSG);
	d = good;
	d.name[30] = 'x';			/* behind the NUL */
	d.crc = cpu_to_le32(raftblk_crc_except(&d, sizeof(d), offsetof(typeof(d), crc)));
	CHECK_EQ(raftblk_super_decode(&back, &d, &why), (u64)-EBADMSG);
}

static struct raftblk_ckpt checkpoint(void)
{
	struct raftblk_ckpt c = {
		.generation = 9,
		.applied = {
			.index = 100,
			.term = 4,
			.owner = { 2, 55 },
			.volume_sectors = 1 << 20,
			.config = {
				.index = 44,
				.nr = 1,
				.next_id = 2,
				.member = { { .id = 1, .flags = 3,
					      .addr = { .family = 4, .port = 1 } } },
			},
		},
		.replay_pos = 4096,
		.retain_pos = 1024,
		.replay_prev_crc = 0x12345678,
		.retain_prev_crc = 0x9abcdef0,
		.durable = { 120, 4 },
		.durable_pos = 5000,
		.proof = { 130, 5 },
		.promise = { { }, { .id = 2, .life = ~0ULL, .term = 6, .ack_term = 5, .index = 99,
				    .log_term = 4 } },
		.lost = { .nr = 2, .at = { { .chunk = 7, .blocks = 5, .stale = 4, .index = 90 },
					   { .chunk = 3, .blocks = ~0ULL } } },
		.heard_at = 1234567890,
	};

	return c;
}

TEST(slots_round_trip, "vote and checkpoint: encoding and decoding give the same")
{
	static const u8 uuid[16] = "0123456789abcde";
	static const u8 other[16] = "0123456789abcdf";
	struct raftblk_vote v = { .generation = 3, .term = 8, .voted_for = 2,
				  .durable = { 77, 7 }, .durable_pos = 999 }, v2;
	struct raftblk_ckpt c = checkpoint(), c2;
	u8 buf[RAFTBLK_META_BYTES];

	raftblk_vote_encode(&v, uuid, buf);
	CHECK_EQ(raftblk_vote_decode(&v2, uuid, buf), 0);
	CHECK(v.generation == v2.generation && v.term == v2.term &&
	      v.voted_for == v2.voted_for && v.durable.index == v2.durable.index &&
	      v.durable.term == v2.durable.term && v.durable_pos == v2.durable_pos);
	CHECK_EQ(raftblk_vote_decode(&v2, other, buf), (u64)-EBADMSG);

	raftblk_ckpt_encode(&c, uuid, buf);
	CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), 0);
	CHECK(!memcmp(&c, &c2, sizeof(c)));
	CHECK_EQ(raftblk_ckpt_decode(&c2, other, buf), (u64)-EBADMSG);

	c.retain_pos = c.replay_pos + 8;
	raftblk_ckpt_encode(&c, uuid, buf);
	CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), (u64)-EBADMSG);
	c = checkpoint();
	c.applied.term = 0;
	raftblk_ckpt_encode(&c, uuid, buf);
	CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), (u64)-EBADMSG);
	c = checkpoint();
	c.durable_pos = RAFTBLK_POS_MAX + 1;
	raftblk_ckpt_encode(&c, uuid, buf);
	CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), (u64)-EBADMSG);
	c = checkpoint();
	c.lost.at[1].stale = 1;
	c.lost.at[1].blocks = 2;
	raftblk_ckpt_encode(&c, uuid, buf);
	CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), (u64)-EBADMSG);
	c = checkpoint();
	c.applied.config.member[0].flags = 0;
	raftblk_ckpt_encode(&c, uuid, buf);
	CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), (u64)-EBADMSG);
}

TEST(ckpt_catchup, "checkpoint: it has a boundary if and only if the member is catching up")
{
	static const u8 uuid[16] = "0123456789abcde";
	struct raftblk_ckpt good = checkpoint(), c, c2;
	u8 buf[RAFTBLK_META_BYTES];

	good.flags = RAFTBLK_CKPT_F_VMAP | RAFTBLK_CKPT_F_INCOMPLETE;
	good.todo[0] = (struct raftblk_range){ 17, RAFTBLK_CHUNK_END, 50 };
	good.todo[1] = (struct raftblk_range){ 0, 17, 89 };
	good.boundary.index = 90;
	good.boundary.term = 3;
	good.tag_index = 99;
	raftblk_ckpt_encode(&good, uuid, buf);
	CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), 0);
	CHECK(!memcmp(&good, &c2, sizeof(good)));
#define BAD(change) do { \
		c = good; \
		change; \
		raftblk_ckpt_encode(&c, uuid, buf); \
		CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), (u64)-EBADMSG); \
	} while (0)
	BAD(c.flags = RAFTBLK_CKPT_F_VMAP);
	BAD(c.todo[0].above = 90);
	BAD(c.todo[1].from = 17);
	BAD(c.boundary.index = 101);
	BAD(c.boundary.index = 0);
	BAD(c.boundary.term = 0);
	BAD(c.boundary.term = 5);
	BAD(c = checkpoint(); c.todo[0].to = 1);
	BAD(c = checkpoint(); c.promise[1].log_term = 6);
	BAD(c = checkpoint(); c.promise[1].index = RAFTBLK_INDEX_MAX + 1);
	BAD(c = checkpoint(); c.promise[15].term = ~0ULL);
#undef BAD
}

TEST(ckpt_alone, "checkpoint of a new volume: one member, and nothing is left of the others")
{
	static const u8 uuid[16] = "0123456789abcde";
	const struct raftblk_super s = super();
	struct raftblk_ckpt old = checkpoint(), c = old, c2;
	const struct raftblk_member *m = &c.applied.config.member[0];
	u8 buf[RAFTBLK_META_BYTES];

	c.proof.index = 0;
	c.proof.term = 0;
	c.flags = RAFTBLK_CKPT_F_VMAP;
	raftblk_ckpt_alone(&c, &s, 120);
	CHECK(c.applied.config.nr == 1 && c.applied.config.index == 120);
	CHECK(m->id == s.node_id && m->flags == (RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW));
	CHECK(!memcmp(m->incarnation, s.incarnation, 16));
	CHECK_EQ(c.applied.config.next_id, s.node_id + 1);	/* it was not in the configuration yet */
	CHECK_EQ(c.promise[0].id, 0);
	CHECK_EQ(c.flags, RAFTBLK_CKPT_F_VMAP);
	CHECK(c.applied.index == old.applied.index && c.replay_pos == old.replay_pos);
	CHECK_EQ(c.lost.nr, old.lost.nr);

	c = old;
	c.flags = RAFTBLK_CKPT_F_VMAP | RAFTBLK_CKPT_F_INCOMPLETE;
	c.todo[0] = (struct raftblk_range){ 17, RAFTBLK_CHUNK_END, 50 };
	c.boundary.index = 90;
	c.boundary.term = 3;
	raftblk_ckpt_alone(&c, &s, 120);
	CHECK_EQ(c.flags, 0);
	raftblk_ckpt_encode(&c, uuid, buf);
	CHECK_EQ(raftblk_ckpt_decode(&c2, uuid, buf), 0);
	CHECK(!memcmp(&c, &c2, sizeof(c)));

	c = old;
	c.flags = RAFTBLK_CKPT_F_VMAP;
	raftblk_ckpt_alone(&c, &s, 120);
	CHECK(!c.flags && !c.proof.index && !c.proof.term);
}

TEST(meta_flips, "super, vote, checkpoint: every flipped byte is noticed")
{
	static const u8 uuid[16] = "0123456789abcde";
	struct raftblk_vote v = { .generation = 3, .term = 8 }, v2;
	struct raftblk_super s = super(), s2;
	struct raftblk_ckpt c = checkpoint(), c2;
	u8 buf[RAFTBLK_META_BYTES];
	const char *why;
	u32 i, bit;

	for (i = 0; i < RAFTBLK_META_BYTES; i++)
		for (bit = 0; bit < 8; bit += 7) {
			raftblk_super_encode(&s, buf);
			buf[i] ^= 1 << bit;
			CHECK(raftblk_super_decode(&s2, buf, &why));
			raftblk_ckpt_encode(&c, uuid, buf);
			buf[i] ^= 1 << bit;
			CHECK(raftblk_ckpt_decode(&c2, uuid, buf));
			if (i >= RAFTBLK_VOTE_BYTES)
				continue;
			raftblk_vote_encode(&v, uuid, buf);
			buf[i] ^= 1 << bit;
			CHECK(raftblk_vote_decode(&v2, uuid, buf));
		}
}
