// SPDX-License-Identifier: GPL-2.0
/* The blocks of a catalog on two machines' copies, of which one goes bad. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../../../kernel/core/base/crc.h"
#include "../../../userspace/pool/catalog/blocks.h"
#include "../../../userspace/pool/plan/orders.h"
#include "unit.h"

#define ROOT_BYTES	(PROFILES_AT + sizeof(struct profile_table))
#define UNWRITTEN	0xa5

/* @bytes: the content of @fd */
struct disk {
	int fd;
	u8 *bytes;
};

static struct disk good, bad, wire;
static struct catalog c;
static struct blocks b = { .pool = (u8[16]){ "a pool" }, .catalog = &c };
static u8 older[ROOT_BYTES];

static void disk_make(struct disk *d)
{
	d->fd = memfd_create("root", MFD_ALLOW_SEALING);
	if (ftruncate(d->fd, ROOT_BYTES))
		abort();
	d->bytes = mmap(NULL, ROOT_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, d->fd, 0);
}

static u8 *record_on(const struct disk *d, u32 slot)
{
	return d->bytes + slot * RECORD_BYTES;
}

static u32 damaged_on(const struct disk *d)
{
	if (blocks_read(&b, d->fd))
		abort();
	return catalog_count(&c, RECORD_DAMAGED);
}

/* Each block that @write writes reaches both copies. */
static int replicate(int (*write)(struct blocks *b, int fd))
{
	u8 unwritten[BLOCK_BYTES];
	int err;

	memset(unwritten, UNWRITTEN, BLOCK_BYTES);
	memset(wire.bytes, UNWRITTEN, ROOT_BYTES);
	err = write(&b, wire.fd);
	for (u32 at = 0; at < ROOT_BYTES; at += BLOCK_BYTES) {
		if (memcmp(wire.bytes + at, unwritten, BLOCK_BYTES)) {
			memcpy(good.bytes + at, wire.bytes + at, BLOCK_BYTES);
			memcpy(bad.bytes + at, wire.bytes + at, BLOCK_BYTES);
		}
	}
	return err;
}

/* As release 0.3 does it, which knows no manifest. */
static void store_as_before(u32 slot)
{
	record_encode(&c.record[slot], b.pool, record_on(&good, slot));
	record_encode(&c.record[slot], b.pool, record_on(&bad, slot));
}

static void add_volume(void)
{
	struct pool_volume *v = &catalog_add(&c, RECORD_VOLUME)->volume;
	static u32 serial;

	*v = (struct pool_volume){ .state = VOLUME_READY, .copies = 3 };
	snprintf(v->name, sizeof(v->name), "v%u", ++serial);
	memcpy(v->uuid, &serial, sizeof(serial));
}

static void begin(u32 volumes, bool upgraded)
{
	memset(good.bytes, 0, ROOT_BYTES);
	memset(bad.bytes, 0, ROOT_BYTES);
	b.shared = false;
	b.upgraded = upgraded;
	damaged_on(&good);
	while (volumes--)
		add_volume();
	replicate(blocks_write);
	b.shared = true;
	damaged_on(&good);
	memcpy(older, good.bytes, ROOT_BYTES);
}

/* The bad copy shows @nr damaged records, writes none back, and gets them from the good one. */
static void is_mended(u32 nr, const char *what)
{
	bool right = damaged_on(&bad) == nr;

	memcpy(older, good.bytes, MANIFEST_AT);
	for (u32 i = 0; i < c.nr; i++)
		c.record[i].volume.used++;
	right &= replicate(blocks_write) == -EUCLEAN;
	for (u32 round = 0; round < 2 && damaged_on(&bad); round++) {
		right &= !blocks_are_asked_for(&b) && !replicate(blocks_ask);
		right &= damaged_on(&bad) && blocks_are_asked_for(&b);
		right &= !damaged_on(&good) && blocks_are_changed(&b) && !replicate(blocks_write);
	}
	check(right && !damaged_on(&bad) && !blocks_are_changed(&b) &&
	      !memcmp(good.bytes, older, MANIFEST_AT) && !memcmp(good.bytes, bad.bytes, ROOT_BYTES),
	      what);
}

static void test_damage(void)
{
	begin(300, false);
	record_on(&bad, 3)[100] ^= 1;
	is_mended(1, "catalog: a flipped bit is not written back, and another machine mends it");
	record_on(&bad, 320)[0] = 1;
	is_mended(1, "the same in a record that was never used");
	memset(record_on(&bad, 3), 0, RECORD_BYTES);
	is_mended(1, "a record of zeros");
	memset(record_on(&bad, 299), 0, RECORD_BYTES);
	is_mended(1, "the last record is zeros");
	memset(record_on(&bad, 296), 0, BLOCK_BYTES);
	is_mended(4, "the last block is zeros");
	memset(bad.bytes, 0, 256 * RECORD_BYTES);
	is_mended(256, "whole chunks are zeros");
	memset(bad.bytes, 0, ROOT_BYTES);
	is_mended(1, "all is zeros, with the manifest");

	memset(bad.bytes + MANIFEST_AT, 0, RECORD_BYTES);
	memset(record_on(&bad, 3), 0, RECORD_BYTES);
	is_mended(1, "a record of zeros in a catalog without a manifest");
	bad.bytes[MANIFEST_AT + 25] ^= 1;
	check(!damaged_on(&bad) && blocks_are_changed(&b) && !replicate(blocks_write) &&
	      !memcmp(good.bytes, bad.bytes, ROOT_BYTES), "a damaged manifest is made again");

	record_on(&good, 320)[0] = record_on(&bad, 320)[0] = 1;
	damaged_on(&bad);
	c.record[320].kind = RECORD_FREE;
	check(!replicate(blocks_write) && !damaged_on(&good), "a record that is given up leaves no gap");
}

/* Store the change in @c, and let the bad copy miss its first block. */
static void lose_write(void)
{
	memcpy(older, bad.bytes, BLOCK_BYTES);
	replicate(blocks_write);
	memcpy(bad.bytes, older, BLOCK_BYTES);
}

static void test_stale(void)
{
	begin(3, true);
	c.record[1].volume.state = VOLUME_DELETED;
	lose_write();
	is_mended(1, "a lost write does not bring a deleted volume back");
	c.record[1].kind = RECORD_FREE;
	replicate(blocks_write);
	damaged_on(&good);
	add_volume();
	lose_write();
	is_mended(1, "nor does it hide a new volume");

	*catalog_add(&c, RECORD_SNAPSHOT) = (struct record){
		.kind = RECORD_SNAPSHOT,
		.snapshot = { .volume = "db", .name = "now", .uuid = "now", .state = SNAPSHOT_CUT },
	};
	replicate(blocks_write);
	damaged_on(&good);
	c.record[3].snapshot.state = SNAPSHOT_GOOD;
	lose_write();
	is_mended(1, "nor does it make a good snapshot look abandoned");
}

static void test_no_false_alarm(void)
{
	struct disk small = { .fd = memfd_create("records", MFD_ALLOW_SEALING) };
	u8 first[RECORD_BYTES];

	begin(3, false);
	c.record[1].kind = RECORD_FREE;
	store_as_before(1);
	add_volume();
	add_volume();
	store_as_before(3);
	check(!damaged_on(&good) && blocks_are_changed(&b), "a machine of 0.3 may free and add records");

	begin(3, true);
	volume_user_add(&c.record[1].volume, 77);
	store_as_before(1);
	check(!damaged_on(&good), "a client of 0.3 may attach after the upgrade");
	c.record[1].kind = RECORD_FREE;
	check(!replicate(blocks_write) && !damaged_on(&good), "a record may be freed at once");

	/* Only the records can be written there. */
	if (ftruncate(small.fd, MANIFEST_AT) || fcntl(small.fd, F_ADD_SEALS, F_SEAL_GROW))
		abort();
	c.record[0].kind = RECORD_FREE;
	check(blocks_write(&b, small.fd) == -EIO && pread(small.fd, first, 1, 0) == 1 && !first[0],
	      "but only after the manifest has given it up");
	damaged_on(&good);
	add_volume();
	check(blocks_write(&b, small.fd) == -EIO && pread(small.fd, first, 1, 0) == 1 && first[0],
	      "a new record is stored before the manifest names it");
	close(small.fd);
}

/* Change a byte of a record as a later release would. */
static void set_byte(u32 slot, u32 at, u8 value)
{
	u8 *bytes = record_on(&good, slot);
	__le32 crc;

	bytes[at] = value;
	crc = cpu_to_le32(raftblk_crc_except(bytes, RECORD_BYTES, 4));
	memcpy(bytes + 4, &crc, sizeof(crc));
}

static void test_growth(void)
{
	const u32 kind = 24, state = 32 + RAFTBLK_NAME_LEN + 16, last = RECORD_BYTES - 1;
	u8 later[RECORD_BYTES];

	begin(2, true);
	catalog_add(&c, RECORD_MACHINE)->machine.id = 1;
	catalog_add(&c, RECORD_SETTINGS);
	replicate(blocks_write);
	set_byte(0, last, 7);
	set_byte(2, last, 8);
	set_byte(3, kind, 200);
	set_byte(3, 100, 9);
	memcpy(later, record_on(&good, 3), RECORD_BYTES);
	check(!damaged_on(&good) && !blocks_are_changed(&b) && c.record[0].kind == RECORD_VOLUME &&
	      catalog_machine(&c, 1), "later fields and kinds of records are no damage");
	volume_user_add(&c.record[0].volume, 1);
	catalog_machine(&c, 1)->drained = true;
	add_volume();
	check(!replicate(blocks_write) && !damaged_on(&good) && c.record[0].volume.nr_users &&
	      record_on(&good, 0)[last] == 7 && record_on(&good, 2)[last] == 8 &&
	      !memcmp(later, record_on(&good, 3), RECORD_BYTES), "a change keeps them");
	c.record[0].kind = RECORD_FREE;
	add_volume();
	check(!replicate(blocks_write) && !record_on(&good, 0)[last], "a new record inherits none");
	record_on(&good, 3)[100] ^= 1;
	set_byte(1, state, VOLUME_DELETED + 1);
	check(damaged_on(&good) == 2, "a later record with a flipped bit is damaged, and so is an unknown state");
}

static void test_default_copies(void)
{
	const u32 copies = 32 + sizeof(u64), last = RECORD_BYTES - 1;

	begin(1, true);
	check(catalog_default_copies(&c) == 3 && !catalog_chosen_copies(&c), "3 copies by default");
	check(!order_default_copies(&c, 2) && !replicate(blocks_write) && !damaged_on(&good) &&
	      catalog_default_copies(&c) == 2 && record_on(&good, 1)[copies] == 2 &&
	      catalog_replace_after(&c) == REPLACE_AFTER_DEFAULT,
	      "another default is stored behind replace-after, which stays as it was");
	set_byte(1, last, 7);
	check(!damaged_on(&good) && !order_replace_after(&c, 1) && !replicate(blocks_write) &&
	      !damaged_on(&good) && catalog_chosen_copies(&c) == 2 && !order_default_copies(&c, 1) &&
	      !replicate(blocks_write) && !damaged_on(&good) && catalog_replace_after(&c) == 1 &&
	      record_on(&good, 1)[last] == 7, "each setting keeps the other, and a later one");
	set_byte(1, copies, POOL_MACHINES + 1);
	check(damaged_on(&good) == 1, "more copies than a pool can have are damage");
}

static struct machine_profile *profile(u32 id)
{
	return &catalog_machine(&c, id)->profile;
}

static void test_profiles(void)
{
	u8 *second = good.bytes + PROFILES_AT + PROFILE_BYTES;
	__le32 crc;

	begin(1, false);
	for (u32 id = 1; id <= POOL_MACHINES; id++)
		catalog_add(&c, RECORD_MACHINE)->machine = (struct pool_machine){
			.id = id, .profile = { .sector_size = 4096, .host = "a-long-name" },
		};
	check(!replicate(blocks_write) && !damaged_on(&good) && !blocks_are_changed(&b) &&
	      profile(POOL_MACHINES)->sector_size == 4096, "each machine's profile is stored");

	second[PROFILE_BYTES - 1] = 7;
	crc = cpu_to_le32(raftblk_crc_except(second, PROFILE_BYTES, 4));
	memcpy(second + 4, &crc, sizeof(crc));
	damaged_on(&good);
	memcpy(older, good.bytes, MANIFEST_AT);
	strcpy(profile(2)->host, "n2");
	check(blocks_are_changed(&b) && !replicate(blocks_write) && !damaged_on(&good) &&
	      !strcmp(profile(2)->host, "n2") && !memcmp(older, good.bytes, MANIFEST_AT),
	      "a new profile changes nothing that release 0.3 reads");
	check(second[PROFILE_BYTES - 1] == 7, "it keeps the fields of a later release");

	bad.bytes[PROFILES_AT + 33] ^= 1;
	check(!damaged_on(&bad) && !profile(1)->host[0] && !replicate(blocks_write) &&
	      !damaged_on(&good) && !profile(1)->host[0] && !strcmp(profile(2)->host, "n2"),
	      "a damaged profile is unknown, so its machine reports again; the others stay");

	profile(3)->usage = (struct thin_usage){ .vg = "vg-0", .found = { 1, "found-0123abcd" } };
	profile(4)->usage = (struct thin_usage){ .vg = "$(x)" };
	profile(5)->usage = (struct thin_usage){ .vg = "vg", .found = { 1, "home" } };
	check(!replicate(blocks_write) && !damaged_on(&good) && profile(3)->usage.found.nr &&
	      !profile(4)->usage.vg[0] && !profile(5)->usage.found.nr,
	      "names that do not belong into advice are dropped");

	catalog_machine(&c, 2)->id = 99;
	store_as_before(2);
	check(!damaged_on(&good) && !profile(99)->host[0] && !replicate(blocks_write) &&
	      !second[PROFILE_BYTES - 1], "a machine of 0.3 inherits no profile with a record");
}

static void test_comparisons(void)
{
	struct pool_volume *v = &c.record[1].volume;

	begin(2, true);
	v->compared = 20000;
	check(blocks_are_changed(&b) && !replicate(blocks_write) && !damaged_on(&good) &&
	      v->compared == 20000 && !c.record[0].volume.compared,
	      "the day of a volume's comparison is stored");
	check(!memcmp(older, good.bytes, MANIFEST_AT), "where no earlier release looks");
	bad.bytes[PROFILES_AT + offsetof(struct profile_table, extra[1])] ^= 1;
	check(!damaged_on(&bad) && !v->compared, "a damaged day is unknown");
	begin(2, false);
	v->compared = 20000;
	replicate(blocks_write);
	v->uuid[15]++;
	store_as_before(1);
	check(!damaged_on(&good) && !v->compared, "the next volume in that record inherits none");
}

static void test_schedule(void)
{
	struct pool_snapshot *snap;

	begin(1, true);
	snap = &catalog_add(&c, RECORD_SNAPSHOT)->snapshot;
	*snap = (struct pool_snapshot){ .volume = "v1", .name = "auto-1", .uuid = { 1 } };
	replicate(blocks_write);
	check(!damaged_on(&good) && !snap->scheduled, "a person's snapshot has no mark of the timer");
	memcpy(older, good.bytes, MANIFEST_AT);
	snap->scheduled = true;
	check(!replicate(blocks_write) && !damaged_on(&good) && snap->scheduled &&
	      !memcmp(older, good.bytes, MANIFEST_AT), "the mark is stored where 0.3 does not look");
	snap->uuid[0]++;
	store_as_before(1);
	damaged_on(&good);
	check(!snap->scheduled, "the next snapshot in that record inherits none");
}

/* @crc: what release 0.3 stores for this record */
static void is_stored_as(const struct record *r, u32 crc, const char *what)
{
	__le32 words[RECORD_BYTES / 4];
	struct record read;

	record_encode(r, b.pool, words);
	record_decode(&read, b.pool, words);
	check(le32_to_cpu(words[1]) == crc && read.kind == r->kind, what);
}

static void test_stored_bytes(void)
{
	is_stored_as(&(struct record){ RECORD_SETTINGS, .replace_after_ms = 1 }, 0xda61cc5a,
		     "the settings are stored as in release 0.3");
	is_stored_as(&(struct record){ RECORD_MACHINE, .machine = {
		.id = 5, .drained = true, .space = { 6, 7, 8, THIN_BROKEN }, .error = "error",
		.profile = { .sector_size = 4096, .host = "n5" },
	} }, 0xef0f0748, "so is a machine");
	is_stored_as(&(struct record){ RECORD_VOLUME, .volume = {
		.name = "db", .uuid = "uuid", .state = VOLUME_DELETED, .copies = 5, .large = 2,
		.founder = 6, .block_size = 7, .extent = 8, .log_bytes = 9, .size = 10,
		.wanted_size = 11, .used = 12, .nr_places = 2, .place = {
			{ 13, .wanted = true, .founds = true, .seen = SEEN_BAD, .own = OWN_BROKEN },
			{ 14, .wanted = true, .has_room = true },
		}, .nr_users = 1, .user = { 15 }, .nr_cloners = 1, .cloner = { 16 },
		.from = "from", .replaces = "replaces", .claim = "claim",
	} }, 0x2730dcb9, "and a volume");
	is_stored_as(&(struct record){ RECORD_SNAPSHOT, .snapshot = {
		.volume = "db", .name = "daily", .series = 5, .state = SNAPSHOT_DELETED,
		.uuid = "uuid", .group = "group", .asker = 6, .moment = 7, .serial = 8, .time = 9,
		.end = { 10, 11 }, .size = 12, .log_bytes = 13, .block_size = 14, .extent = 15,
		.large = 1, .nr_takers = 2, .taker = { { 16, TAKE_HAS }, { 17, TAKE_FAILED } },
	} }, 0xf9bc7363, "and a snapshot");
}

/* Store @r, and read it again.  Return the byte that release 0.4 reads as the second taker's. */
static u8 second_take(struct record *r)
{
	const u32 takers = 32 + 2 * RAFTBLK_NAME_LEN + 104;
	u8 bytes[RECORD_BYTES];

	record_encode(r, b.pool, bytes);
	record_decode(r, b.pool, bytes);
	return bytes[takers + 8 + 4];
}

static void test_former_id(void)
{
	struct record r = { RECORD_SNAPSHOT, .snapshot = {
		.volume = "db", .name = "a", .nr_takers = 2,
		.taker = { { 1, TAKE_HAS, 0 }, { 4, TAKE_HAS, 0 } },
	} };
	struct taker *t = &r.snapshot.taker[1];

	check(second_take(&r) == TAKE_HAS && !t->was, "a taker has no former node id");
	t->was = 3;
	check(second_take(&r) == TAKE_READY && t->take == TAKE_HAS && t->was == 3,
	      "one that has is unchecked for release 0.4");
	r.snapshot.nr_takers = 1;
	second_take(&r);
	check(r.kind == RECORD_SNAPSHOT, "its entry is no damage after it has left");
	r.snapshot.taker[r.snapshot.nr_takers++] = (struct taker){ 4, TAKE_READY, 0 };
	check(second_take(&r) == TAKE_READY && t->take == TAKE_READY,
	      "and does not spare it the next check");
}

/* Machine 2 is a witness.  Return a volume whose record lists it between the two copies. */
static struct pool_volume *volume_with_witness(struct catalog *pool)
{
	struct record *r;
	u8 bytes[RECORD_BYTES];

	pool->nr = 0;
	catalog_machine_add(pool, 2)->witness = true;
	r = catalog_add(pool, RECORD_VOLUME);
	r->volume = (struct pool_volume){ .name = "db", .state = VOLUME_READY, .copies = 2 };
	for (u32 machine = 1; machine <= 3; machine++)
		*volume_place_add(&r->volume, machine) = (struct place){
			machine, .wanted = true, .seen = SEEN_GOOD,
		};
	record_encode(r, b.pool, bytes);
	record_decode(r, b.pool, bytes);
	catalog_settle(pool);
	return &r->volume;
}

static void test_witness_place(void)
{
	static struct catalog pool;
	struct pool_volume *v = volume_with_witness(&pool);
	struct record *r = &pool.record[1], plain = *r;
	u8 bytes[RECORD_BYTES], as_copies[RECORD_BYTES];

	check(v->nr_places == 2 && v->nr_witnesses == 1 && v->place[1].machine == 3 &&
	      v->place[2].machine == 2, "the place of a witness is sorted behind those of copies");
	plain.volume.nr_places = 3;
	plain.volume.nr_witnesses = 0;
	record_encode(&plain, b.pool, as_copies);
	record_encode(r, b.pool, bytes);
	check(!memcmp(bytes, as_copies, sizeof(bytes)), "it is stored like that of a copy");
	check(v->nr_places == 2 && v->nr_witnesses == 1, "storing leaves it a witness's place");
	record_decode(r, b.pool, bytes);
	catalog_settle(&pool);
	check(r->kind == RECORD_VOLUME && !record_encode(r, b.pool, bytes) && v->nr_witnesses == 1,
	      "a record with a witness keeps its bytes when it is read and stored again");
	volume_place_add(v, 4);
	volume_place_remove(v, volume_place(v, 1));
	check(v->nr_places == 2 && place_is_witness(v, volume_place(v, 2)) &&
	      volume_wants(v, 2) && !volume_wants_copy(v, 2), "copies come and go before it");
	catalog_note_witness(&pool, 3);
	check(v->nr_places == 1 && v->nr_witnesses == 2, "a role that is noted late moves a place");
}

static void test_majority(void)
{
	static struct catalog pool;
	struct pool_volume *v = volume_with_witness(&pool);
	const u32 first = 1, second = 2, witness = 4;

	check(volume_is_majority(v, first | witness, VOTERS_SEEN) &&
	      volume_is_majority(v, first | second, VOTERS_PLANNED) &&
	      !volume_is_majority(v, first, VOTERS_SEEN) &&
	      !volume_is_majority(v, witness, VOTERS_PLANNED),
	      "any two of two copies and a witness are a majority");
	v->place[0].seen = v->place[1].seen = SEEN_ABSENT;
	check(!volume_is_majority(v, witness, VOTERS_SEEN), "a majority needs a copy");
	v->place[0].seen = SEEN_GOOD;
	v->place[2].seen = SEEN_ARRIVING;
	check(volume_is_majority(v, first, VOTERS_SEEN) &&
	      !volume_is_majority(v, first, VOTERS_PLANNED), "one voter is too few for the plan");
	v->copies = 3;
	check(!volume_is_majority(v, first | second, VOTERS_PLANNED), "the plan has its witness");
	v->place[2].wanted = false;
	check(volume_is_majority(v, first | second, VOTERS_PLANNED), "unless that leaves");
	v->from[0] = v->nr_cloners = 1;
	check(volume_is_majority(v, first, VOTERS_FIRST), "a clone begins with its founders alone");
}

void test_catalog(void)
{
	disk_make(&good);
	disk_make(&bad);
	disk_make(&wire);
	test_damage();
	test_stale();
	test_no_false_alarm();
	test_growth();
	test_default_copies();
	test_former_id();
	test_profiles();
	test_comparisons();
	test_schedule();
	test_stored_bytes();
	test_witness_place();
	test_majority();
}
