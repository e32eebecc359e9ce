// SPDX-License-Identifier: GPL-2.0
/*
 * Runs 'create --adopt', 'join --adopt' or 'release', and loses power at each of its writes.
 *
 * usage: tear_moves DEV create|join|release DATA	DATA: the file that the volume must equal
 *	  tear_moves DEV once|twice DATA	make a small member for it; this writes no data
 *	  tear_moves DEV grow DATA		give the volume of a member the size of DATA
 *	  tear_moves DEV fill DATA		write it to the member's data area
 *	  tear_moves DEV stop DATA		lose power in the middle of a release, and leave it so
 *
 * The write may end or begin in the middle of a sector, and those since the last flush may be lost.
 * Then other programs must not recognise data that is out of place.  Data that is in its place
 * gets used.  The command is typed again, loses power again, and is typed a third time.  For join,
 * this is what the command does to the device, without a cluster.
 *
 * After each cut, blocks of the move's own metadata also go bad, one at a time.  Each kind of block
 * has its turn at each write, and the kinds of fault alternate.  With ALL_FAULTS in the
 * environment, each block gets each fault after each cut.
 */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../userspace/cmd/adopt.h"
#include "../../userspace/cmd/verbs.h"
#include "../../userspace/disk/format.h"
#include "../../userspace/disk/identity.h"
#include "../../userspace/disk/move.h"
#include "../../userspace/disk/places.h"
#include "../../userspace/disk/signature.h"
#include "../../userspace/disk/super.h"
#include "../../userspace/disk/way.h"
#include "../../userspace/lib/address.h"
#include "../../userspace/lib/random.h"
#include "../../userspace/port/format_user.h"

#define BLOCK		4096
#define NOWHERE		(1ULL << 60)
#define FIRST_FREE_FD	20	/* those below belong to this program */

int __wrap_device_write(const struct device *dev, u64 offset, const void *buf, size_t len);
int __real_device_read(const struct device *dev, u64 offset, void *buf, size_t len);
int __wrap_device_read(const struct device *dev, u64 offset, void *buf, size_t len);
int __wrap_device_sync(const struct device *dev);
int __wrap_device_zero(const struct device *dev, u64 offset, u64 len, const char *what);

/**
 * struct cut - what a power cut leaves of a write
 * @from, @to: these bytes arrive, if the write has them; a negative number counts from its end
 * @lose: the other writes since the last flush do not arrive
 */
static const struct cut {
	long from, to;
	bool lose;
} cuts[] = {
	{ 0, 1L << 40, false }, { 0, 1L << 40, true }, { 0, 200, false }, { 200, 1L << 40, true },
	{ 0, -312, true }, { 1224, 1L << 40, false },
};

/* What was there before a write */
struct undo {
	struct undo *older;
	u64 offset, len;
	u8 data[];
};

static struct device disk;
static struct undo *undos, *flushed;
static u32 writes_left;		/* 0: the power stays on */
static const struct cut *cut;
static jmp_buf power;
static u8 *data, *found;
static u64 size;
static u64 unreadable = NOWHERE;	/* a block, until it is written */
static u32 states, faults, refusals, bad;

static void must(bool ok)
{
	if (!ok)
		abort();
}

static bool has_unreadable(u64 offset, u64 len)
{
	return offset < unreadable + BLOCK && offset + len > unreadable;
}

int __wrap_device_read(const struct device *dev, u64 offset, void *buf, size_t len)
{
	return has_unreadable(offset, len) ? -EIO : __real_device_read(dev, offset, buf, len);
}

static void undo_to(const struct undo *mark)
{
	while (undos != mark) {
		struct undo *u = undos;

		must(pwrite(disk.fd, u->data, u->len, u->offset) == (ssize_t)u->len);
		undos = u->older;
		free(u);
	}
	flushed = undos;
}

static void land(u64 offset, const u8 *buf, u64 len)
{
	struct undo *u = malloc(sizeof(*u) + len);

	if (has_unreadable(offset, len))
		unreadable = NOWHERE;
	must(u && offset + len <= disk.bytes && !device_read(&disk, offset, u->data, len));
	u->older = undos;
	u->offset = offset;
	u->len = len;
	undos = u;
	must(pwrite(disk.fd, buf, len, offset) == (ssize_t)len);
}

int __wrap_device_write(const struct device *dev, u64 offset, const void *buf, size_t len)
{
	long from, to;

	(void)dev;
	if (!writes_left || --writes_left) {
		land(offset, buf, len);
		return 0;
	}
	from = min(cut->from, (long)len);
	to = cut->to < 0 ? (long)len + cut->to : min(cut->to, (long)len);
	if (cut->lose)
		undo_to(flushed);
	land(offset + from, (const u8 *)buf + from, to - from);
	longjmp(power, 1);
}

int __wrap_device_zero(const struct device *dev, u64 offset, u64 len, const char *what)
{
	static const u8 zeros[16 << 20];

	(void)what;
	must(len <= sizeof(zeros));
	return __wrap_device_write(dev, offset, zeros, len);
}

int __wrap_device_sync(const struct device *dev)
{
	(void)dev;
	flushed = undos;
	return 0;
}

/* ---- the commands ---- */

static void name_member(struct raftblk_super *s, u32 id, struct raftblk_config *config)
{
	strcpy(s->name, "vol0");
	s->node_id = id;
	s->incompat |= RAFTBLK_FEATURES;
	address_parse("127.0.0.1", &s->listen);
	memset(s->uuid, 7, sizeof(s->uuid));
	random_uuid(s->incarnation);
	secrets_new(&s->secrets);
	layout_first_config(s, config);
}

static int create(void)
{
	struct args a = { &create_verb, .pos = { "vol0", disk.path }, .nr_pos = 2, .opt = {
		[OPT_ADOPT] = "", [OPT_ADDR] = "127.0.0.1", [OPT_LOG_SIZE] = "4M",
		[OPT_NO_UP] = "" } };

	return verb_run(&a);
}

static int join(void)
{
	struct args a = { .pos = { "", disk.path }, .nr_pos = 2 };
	struct layout_request req = {
		.volume = size, .ring = 4 * MIB, .ring_is_hint = true, .block_size = 512,
		.extent = 4 * MIB,
	};
	struct raftblk_super s = { .incompat = RAFTBLK_FEATURES };
	struct raftblk_config config;
	struct adoption ad = { 0 };
	struct device dev;
	int ret = adopt_open(&dev, &a, &ad) ?: adopt_layout(&dev, &ad, &req, &s);

	name_member(&s, 2, &config);
	config.index = 5;
	return ret ?: adoption_prepare(&dev, &ad, &s) ?: adoption_finish(&dev, &ad, &s, &config);
}

static int release(void)
{
	struct args a = { .pos = { disk.path }, .nr_pos = 1, .opt = { [OPT_YES] = "" } };

	return release_verb.run(&a);
}

static int release_forced(void)
{
	struct args a = { .pos = { disk.path }, .nr_pos = 1, .opt = { [OPT_FORCE] = "" } };

	return release_verb.run(&a);
}

/* Return false if the power has failed, which it does at write number @at.  Set @ret otherwise. */
static bool type(int (*command)(void), u32 at, int *ret)
{
	static bool ended;

	writes_left = at;
	ended = false;
	if (!setjmp(power)) {
		*ret = command();
		ended = true;
	}
	writes_left = 0;
	flushed = undos;
	closefrom(FIRST_FREE_FD);
	return ended;
}

/* ---- what is on the device ---- */

static bool member_open(struct raftblk_super *s, struct raftblk_ckpt *ckpt,
			struct raftblk_places *p)
{
	struct raftblk_vote vote;
	const char *why;
	int copy;

	p->slot = NULL;
	return !device_super(&disk, s, &copy, &why) && !(s->incompat & RAFTBLK_RETIRED) &&
	       !format_slots(&disk, s->uuid, &vote, ckpt) && !places_load(&disk, s, ckpt, p);
}

/* @id: the member that it must be, or 0 */
static bool is_member(u32 id, bool fill)
{
	static struct raftblk_ckpt ckpt;
	struct raftblk_places p;
	struct raftblk_super s;
	struct raftblk_run run;
	bool is = member_open(&s, &ckpt, &p) && (!id || s.node_id == id);

	for (u64 at = 0; is && at < size; at += run.nsect * 512ULL) {
		run = raftblk_places_find(&p, at / 512, (size - at) / 512);
		if (fill)
			land(run.sector * 512, data + at, run.nsect * 512ULL);
		is = !device_read(&disk, run.sector * 512, found + at, run.nsect * 512ULL);
	}
	free(p.slot);
	return is && !memcmp(found, data, size);
}

static bool is_plain_from(u64 at)
{
	return !device_read(&disk, 0, found, size) && !memcmp(found + at, data + at, size - at);
}

static bool shows_signature(void)
{
	char list[512];

	return list_signatures(&disk, list, sizeof(list));
}

/* Write to the head, the front and the rest, and to no superblock.  Twice is as not at all. */
static void use(bool on_disk)
{
	const u64 places[] = { 100, 70 << 10, 97 << 10, 3 * MIB, size - 1 };

	for (u32 i = 0; i < ARRAY_SIZE(places); i++) {
		data[places[i]] ^= 0x55;
		if (on_disk)
			land(places[i], data + places[i], 1);
	}
	flushed = undos;
}

static void judge(bool right, const char *what, u32 at)
{
	if (!right)
		printf("# write %u, cut %zu: %s\n", at, (size_t)(cut - cuts), what);
	bad += !right;
}

/* The command may have done all that counts before the cut.  Then it refuses now. */
static void type_again(int (*command)(void), u32 at)
{
	u32 id = command == create ? 1 : 2;
	int ret = 1;

	if (!type(command, 1 + (at * 7 + states) % 23, &ret))
		type(command, 0, &ret);
	if (command == release)
		judge(is_plain_from(0) && !move_is_pending(&disk), "the data is not back", at);
	else
		judge(is_member(id, false) && !shows_signature(), "there is no whole member", at);
}

/* ---- bad blocks ---- */

enum spot { FIRST, SECOND, LABEL_A, LABEL_B, OTHER_MARKS, SAVED_HEAD, TARGETS };
enum fault { WRONG_BYTE, NOISE, ZEROS, UNREADABLE, FAULTS };

static bool is_marked(u64 offset)
{
	return head_marked(&disk, offset / BLOCK) != MARKED_NOT;
}

/* Return NOWHERE if that block is plain data now, or nothing else tells that it is not. */
static u64 target_offset(enum spot target)
{
	const u64 offsets[] = { 0, BLOCK, HEAD_LABELS, HEAD_LABELS + BLOCK,
				(2 + faults % 22) * BLOCK };
	struct head_label l;
	bool labelled = head_label_read(&disk, &l);

	if (target == SAVED_HEAD)
		return (labelled ? way_at(&l, l.steps).head : size) + faults % 32 * BLOCK;
	if (!is_marked(offsets[target]) || (target == FIRST && !labelled && !is_marked(BLOCK)))
		return NOWHERE;
	return offsets[target];
}

static void spoil(u64 offset, enum fault fault)
{
	u8 block[BLOCK];

	must(!device_read(&disk, offset, block, BLOCK));
	block[faults % 3 ? faults % 64 : faults * 61 % BLOCK] ^= 0x10;
	if (fault != WRONG_BYTE)
		memset(block, 0, BLOCK);
	if (fault == NOISE)
		get_random_bytes(block, BLOCK);
	land(offset, block, BLOCK);
	unreadable = fault == UNREADABLE ? offset : NOWHERE;
}

/* Is the move so far that no program can have used the data? */
static bool is_all_marked(void)
{
	struct head_label l;
	bool all = true;

	for (u32 nr = 0; nr < HEAD_HELD / BLOCK; nr++)
		all &= head_marked(&disk, nr) == MARKED_WHOLLY;
	return all || head_label_read(&disk, &l);
}

/* The command gives the right data, or refuses and changes nothing.  Then --force goes on. */
static void try_fault(int (*command)(void), u32 at, enum spot target, enum fault fault)
{
	const struct undo *before = undos, *spoilt;
	u64 offset = target_offset(target);
	bool must_end = target != SAVED_HEAD && is_all_marked();
	u32 bad_before = bad;
	int ret;

	if (offset == NOWHERE)
		return;
	faults++;
	spoil(offset, fault);
	spoilt = undos;
	type(command, 0, &ret);
	if (ret) {
		refusals++;
		judge(!must_end, "one bad block is in the way", at);
		judge(undos == spoilt, "a refusal has written", at);
		type(release_forced, 0, &ret);
		/* The block of the saved head is lost, and only that one. */
		if (target == SAVED_HEAD)
			land((faults - 1) % 32 * BLOCK, data + (faults - 1) % 32 * BLOCK, BLOCK);
		judge(!ret && is_plain_from(0), "--force does not give the data", at);
	} else {
		judge(command == release ? is_plain_from(0) : is_member(0, false),
		      "wrong data, and exit code 0", at);
	}
	if (bad > bad_before)
		printf("# that was with fault %d at byte %llu\n", fault, (unsigned long long)offset);
	unreadable = NOWHERE;
	undo_to(before);
}

static void try_faults(int (*command)(void), u32 at)
{
	static_assert(TARGETS == ARRAY_SIZE(cuts), "each block has its turn at each write");

	if (!move_is_pending(&disk))
		return;
	if (!getenv("ALL_FAULTS"))
		return try_fault(command, at, (cut - cuts + at) % TARGETS, (faults + at) % FAULTS);
	for (u32 i = 0; i < TARGETS * FAULTS; i++)
		try_fault(command, at, i / FAULTS, i % FAULTS);
}

/* ---- cuts ---- */

/* Return false if the command has fewer writes. */
static bool try(int (*command)(void), u32 at, bool was_plain)
{
	bool used;
	int ret;

	if (type(command, at, &ret)) {
		judge(!ret, "the command fails", at);
		return false;
	}
	states++;
	judge(!shows_signature() || is_plain_from(BLOCK), "data out of place shows", at);
	try_faults(command, at);
	used = is_plain_from(0);
	if (used)
		use(true);
	/* The way back from an adoption, unless the member is whole and waits for its cluster. */
	if (was_plain && states % 3 == 0 && !is_member(2, false))
		command = release;
	type_again(command, at);
	if (used)
		use(false);
	return true;
}

static int tear(int (*command)(void))
{
	bool was_plain = is_plain_from(0), more = true;

	/* The commands get the descriptors that are left, and a power cut closes these. */
	while (dup(disk.fd) < FIRST_FREE_FD - 1)
		;
	for (u32 at = 1; more; at++)
		for (cut = cuts; cut < cuts + ARRAY_SIZE(cuts) && more; cut++) {
			more = try(command, at, was_plain);
			undo_to(NULL);
		}
	printf("# %u states, %u bad blocks, %u of them refused\n", states, faults, refusals);
	return bad || states < 5 * ARRAY_SIZE(cuts);
}

/* ---- members to begin with ---- */

/* Four spare slots of 256 KiB, so that the order of the units takes several rounds to restore. */
static int make(bool once)
{
	struct raftblk_super s = {
		.block_size = 512, .log_align = 512, .max_entries = 1024, .minor = ~0U,
		.extent_sectors = 8192, .ring_start = RAFTBLK_RING_START, .ring_sectors = 2048,
		.data_sectors = size / 512, .volume_sectors = size / 512,
	};
	struct raftblk_config config;

	s.vmap_start = s.ring_start + s.ring_sectors;
	if (once)
		s.vmap_start = raftblk_places_lay_out(&s, s.vmap_start, s.data_sectors, 512, 4);
	s.data_start = s.vmap_start + 64;
	name_member(&s, 1, &config);
	/* Nothing is left behind the data area. */
	disk.bytes = s.data_start * 512 + size;
	return ftruncate(disk.fd, disk.bytes) || format_device(&disk, &s, true) ||
	       format_finish(&disk, &s, &config);
}

static int grow(void)
{
	static struct raftblk_ckpt ckpt;
	struct raftblk_places p;
	struct raftblk_super s;
	u8 buf[RAFTBLK_META_BYTES];

	must(member_open(&s, &ckpt, &p));
	ckpt.applied.volume_sectors = s.data_sectors = size / 512;
	raftblk_super_encode(&s, buf);
	for (u32 copy = 0; copy < 2; copy++)
		land(RAFTBLK_SUPER_SECTOR(copy) * 512, buf, sizeof(buf));
	return format_ckpt(&disk, &s, &ckpt);
}

int main(int argc, char **argv)
{
	int fd = argc == 4 ? open(argv[3], O_RDONLY) : -1;
	const char *what = argv[2];

	must(fd >= 0);
	disk = (struct device){ .path = argv[1], .fd = open(argv[1], O_RDWR) };
	disk.bytes = lseek(disk.fd, 0, SEEK_END);
	size = lseek(fd, 0, SEEK_END);
	data = malloc(size);
	found = malloc(size);
	must(disk.fd >= 0 && data && found && pread(fd, data, size, 0) == (ssize_t)size);
	if (!strcmp(what, "once") || !strcmp(what, "twice"))
		return make(!strcmp(what, "once"));
	if (!strcmp(what, "grow"))
		return grow();
	if (!strcmp(what, "fill"))
		return !is_member(0, true);
	cut = cuts;
	if (!strcmp(what, "stop"))
		return type(release, 16, &fd);
	return tear(!strcmp(what, "create") ? create : !strcmp(what, "join") ? join : release);
}
