// SPDX-License-Identifier: GPL-2.0
/*
 * Changes a member's disk as 'rescue' and 'up --force --addr' do, and loses power everywhere in
 * between.
 *
 * usage: tear DEV rescue|move
 *	  tear DEV rescue N	only N writes arrive, and the disk stays like that; exit code 3
 *
 * Between two flushes each write may be on the disk or not, or end or begin in the middle of any
 * sector.  The member must always be there as a whole, either the old one or the new one.  If its
 * log is damaged, the old one must always know that, and the new one must not.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../userspace/cmd/args.h"
#include "../../userspace/cmd/verbs.h"
#include "../../userspace/disk/device.h"
#include "../../userspace/disk/format.h"
#include "../../userspace/disk/places.h"
#include "../../userspace/disk/ring.h"
#include "../../userspace/disk/super.h"

#define HEAD_BYTES	(RAFTBLK_META_SECTORS * 512)
#define TEARS		(2 * RAFTBLK_META_BYTES / 512 + 2)	/* ways in which a write may end */

int __real_device_write(const struct device *dev, u64 offset, const void *buf, size_t len);
int __real_device_sync(const struct device *dev);
int __real_device_zero(const struct device *dev, u64 offset, u64 len, const char *what);
int __wrap_device_write(const struct device *dev, u64 offset, const void *buf, size_t len);
int __wrap_device_sync(const struct device *dev);
int __wrap_device_zero(const struct device *dev, u64 offset, u64 len, const char *what);

/**
 * struct write - a write that is not flushed yet
 */
struct write {
	u64 offset;
	u8 data[RAFTBLK_META_BYTES];
};

static struct write flying[2];
static u32 nr_flying, states, bad;
static u8 stable[HEAD_BYTES];
static u8 old_uuid[16], incarnation[16];
static u16 port;		/* of node 1, when all have moved */
static struct raftblk_point damaged;	/* the newest entry that is lost, or 0 */
static bool is_new;
static u32 arrive;		/* 0: try everything; else end after this many writes */

static int write_and_end(int err)
{
	if (!--arrive)
		exit(3);
	return err;
}

/* 0: nothing arrives, 1: all; else it ends, or begins, in the middle of a sector. */
static void land(u8 *disk, const struct write *w, u32 tear)
{
	u32 sector = tear / 2 - 1, at = sector * 512 + 200;

	if (tear == 1)
		memcpy(disk + w->offset, w->data, sizeof(w->data));
	else if (tear && tear % 2)
		memcpy(disk + w->offset, w->data, at);
	else if (tear)
		memcpy(disk + w->offset + at, w->data + at, sizeof(w->data) - at);
}

static bool knows_places(const struct device *dev, const struct raftblk_super *s,
			 const struct raftblk_ckpt *ckpt)
{
	struct raftblk_places places = { };
	bool knows = !raftblk_super_writes_once(s) || !places_load(dev, s, ckpt, &places);

	free(places.slot);
	return knows;
}

/* Old and new members differ in the number of members, or in an address. */
static bool is_whole(const struct device *dev, struct raftblk_super *s, struct raftblk_vote *vote,
		     struct raftblk_ckpt *ckpt)
{
	const struct raftblk_config *c = &ckpt->applied.config;
	const char *why;
	int copy;

	if (device_super(dev, s, &copy, &why) || format_slots(dev, s->uuid, vote, ckpt) ||
	    !knows_places(dev, s, ckpt))
		return false;
	is_new = memcmp(s->uuid, old_uuid, 16);
	if (memcmp(s->incarnation, incarnation, 16) || vote->term != 7 || c->nr != (is_new ? 1 : 3))
		return false;
	return is_new || c->member[0].addr.port == 7450 || c->member[0].addr.port == port;
}

/* Reading the log takes long, so this is not done for each way to tear a write. */
static bool log_is_right(const struct device *dev)
{
	struct raftblk_super s;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	struct replay log;

	if (!is_whole(dev, &s, &vote, &ckpt))
		return false;
	log = ring_recover(dev, &s, &ckpt, &vote);
	return !log.error && log.moment.end.index == 1 &&
	       log.found.proof.index == (is_new ? 0 : damaged.index) &&
	       log.found.proof.term == (is_new ? 0 : damaged.term);
}

static void judge(bool right)
{
	states++;
	if (right)
		return;
	printf("# state %u: the member is not whole\n", states);
	bad++;
}

static void try(const struct device *dev, u32 first, u32 second)
{
	struct raftblk_super s;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	u8 disk[HEAD_BYTES];

	memcpy(disk, stable, sizeof(disk));
	land(disk, &flying[0], first);
	if (nr_flying > 1)
		land(disk, &flying[1], second);
	__real_device_write(dev, 0, disk, sizeof(disk));
	judge(is_whole(dev, &s, &vote, &ckpt));
}

int __wrap_device_write(const struct device *dev, u64 offset, const void *buf, size_t len)
{
	if (arrive)
		return write_and_end(__real_device_write(dev, offset, buf, len));
	if (len != RAFTBLK_META_BYTES || offset + len > HEAD_BYTES || nr_flying == 2)
		abort();
	flying[nr_flying].offset = offset;
	memcpy(flying[nr_flying++].data, buf, len);
	return 0;
}

int __wrap_device_sync(const struct device *dev)
{
	if (arrive)
		return __real_device_sync(dev);
	for (u32 i = 0; nr_flying && i < TEARS; i++)
		for (u32 k = 0; k < (nr_flying > 1 ? TEARS : 1); k++)
			try(dev, i, k);
	for (u32 i = 0; i < nr_flying; i++)
		land(stable, &flying[i], 1);
	nr_flying = 0;
	__real_device_write(dev, 0, stable, sizeof(stable));
	judge(log_is_right(dev));
	return 0;
}

/* In halves: the second one first, because a disk may do so. */
int __wrap_device_zero(const struct device *dev, u64 offset, u64 len, const char *what)
{
	u64 half = len / 1024 * 512;

	if (arrive)
		return write_and_end(__real_device_zero(dev, offset, half, what));
	if (nr_flying)
		abort();
	__real_device_zero(dev, offset + half, len - half, what);
	judge(log_is_right(dev));
	return __real_device_zero(dev, offset, half, what);
}

/* The newest vote is in one slot only, as after a power cut in the middle of a vote. */
static int begin(const struct device *dev, struct raftblk_super *s, struct raftblk_ckpt *ckpt)
{
	u8 buf[RAFTBLK_META_BYTES] = { 0 };
	struct raftblk_vote vote;
	const char *why;
	int copy;

	if (device_super(dev, s, &copy, &why) || format_slots(dev, s->uuid, &vote, ckpt))
		return -1;
	memcpy(old_uuid, s->uuid, 16);
	memcpy(incarnation, s->incarnation, 16);
	vote.term = 7;
	vote.generation++;
	raftblk_vote_encode(&vote, s->uuid, buf);
	damaged = ring_recover(dev, s, ckpt, &vote).found.proof;
	return __real_device_write(dev, RAFTBLK_VOTE_SECTOR(vote.generation) * 512, buf,
				   sizeof(buf)) ||
	       device_read(dev, 0, stable, sizeof(stable));
}

int main(int argc, char **argv)
{
	struct args rescue = { &rescue_verb, .pos = { argv[1] }, .nr_pos = 1, .opt = {
		[OPT_YES] = "", [OPT_FORCE] = "", [OPT_NO_UP] = "" } };
	struct raftblk_super s;
	struct raftblk_ckpt ckpt;
	struct device dev;
	int ret;

	if (argc < 3 || device_open(&dev, argv[1], true) || begin(&dev, &s, &ckpt))
		return 2;
	arrive = argc > 3 ? strtoul(argv[3], NULL, 10) : 0;
	if (!strcmp(argv[2], "rescue")) {
		device_close(&dev);
		ret = verb_run(&rescue) || !is_new;
	} else {
		port = ++ckpt.applied.config.member[0].addr.port;
		ret = format_ckpt(&dev, &s, &ckpt) || format_move(&dev, &s.listen) ||
		      format_settle(&dev, &s.home);
		device_close(&dev);
	}
	printf("# %u states%s\n", states, damaged.index ? ", with a damaged log" : "");
	return ret || bad || states < 2 * TEARS;
}
