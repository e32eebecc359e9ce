// SPDX-License-Identifier: GPL-2.0
/*
 * Runs 'raftblk convert', and loses power at each write, and again at each write of the next run.
 *
 * usage: cut DEV
 *
 * Between two flushes each write may be on the disk or not, or end or begin in the middle of any
 * sector.  No older module may open a disk whose slots have changed, and the next run must come to
 * the same member as a run that was never cut.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../userspace/cmd/args.h"
#include "../../userspace/cmd/verbs.h"
#include "../../userspace/disk/device.h"
#include "../../userspace/disk/format.h"
#include "../../userspace/disk/super.h"
#include "../../userspace/port/format_user.h"

#define HEAD_BYTES	(RAFTBLK_META_SECTORS * 512)
#define SLOTS_AT	(RAFTBLK_VOTE_SECTOR(0) * 512)
#define TEARS		(2 * RAFTBLK_META_BYTES / 512 + 2)	/* ways in which a write may end */
#define CUTS		2	/* in a row */
#define STATES_MAX	(8 * TEARS)

int __real_device_write(const struct device *dev, u64 offset, const void *buf, size_t len);
int __wrap_device_write(const struct device *dev, u64 offset, const void *buf, size_t len);
int __wrap_device_sync(const struct device *dev);

/**
 * struct run - one run of the command
 * @disk: what is on stable storage
 * @flying: a write is not flushed yet
 * @cut: what a power cut could have left, @nr times
 */
struct run {
	u8 disk[HEAD_BYTES];
	bool flying;
	u32 nr;
	u8 cut[STATES_MAX][HEAD_BYTES];
};

static struct run runs[CUTS + 1], *now;
static u8 before[HEAD_BYTES], goal[2][RAFTBLK_META_BYTES];
static struct device file;
static u32 states, bad;

int __wrap_device_write(const struct device *dev, u64 offset, const void *buf, size_t len)
{
	/* With a flush after each write, no other subset of writes can be on the disk. */
	if (len != RAFTBLK_META_BYTES || offset + len > HEAD_BYTES || now->flying ||
	    now->nr + TEARS > STATES_MAX)
		abort();
	for (u32 tear = 0; tear < TEARS; tear++) {
		u32 at = tear < 2 ? 0 : (tear / 2 - 1) * 512 + 200;
		u8 *disk = memcpy(now->cut[now->nr++], now->disk, HEAD_BYTES);

		if (tear % 2)
			memcpy(disk + offset + at, (const u8 *)buf + at, len - at);
		else
			memcpy(disk + offset, buf, at);
	}
	memcpy(now->disk + offset, buf, len);
	now->flying = true;
	return __real_device_write(dev, offset, buf, len);
}

int __wrap_device_sync(const struct device *dev)
{
	(void)dev;
	now->flying = false;
	return 0;
}

static void judge(bool right, const char *what)
{
	if (!right && bad++ < 10)
		fprintf(stderr, "state %u: %s\n", states, what);
}

/* Get the member as the module would read it, without the generation of its checkpoint. */
static bool read_member(u8 member[2][RAFTBLK_META_BYTES])
{
	struct raftblk_super s;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	const char *why;
	int copy;

	if (device_super(&file, &s, &copy, &why) || s.incompat != RAFTBLK_FEATURE_SECTIONS ||
	    format_slots(&file, s.uuid, &vote, &ckpt))
		return false;
	ckpt.generation = 0;
	raftblk_super_encode(&s, member[0]);
	raftblk_ckpt_encode(&ckpt, s.uuid, member[1]);
	return true;
}

static bool is_goal(void)
{
	u8 member[2][RAFTBLK_META_BYTES];

	return read_member(member) && !memcmp(member, goal, sizeof(goal));
}

/* Older modules open a disk without these bits, whichever copy they take. */
static void judge_modules(const u8 *disk)
{
	for (int i = 0; i < 2; i++) {
		struct raftblk_super s;
		const char *why;

		if (!raftblk_super_decode(&s, disk + RAFTBLK_SUPER_SECTOR(i) * 512, &why) &&
		    !s.incompat)
			judge(!memcmp(disk + SLOTS_AT, before + SLOTS_AT, HEAD_BYTES - SLOTS_AT),
			      "an older module would open changed slots");
	}
}

static void convert(struct run *run, const u8 *disk)
{
	struct args a = { .pos = { file.path }, .nr_pos = 1 };

	now = run;
	now->nr = 0;
	memcpy(now->disk, disk, HEAD_BYTES);
	if (__real_device_write(&file, 0, disk, HEAD_BYTES))
		abort();
	judge(!convert_verb.run(&a), "the command fails");
	judge(!now->flying, "its last write is not flushed");
}

static void try(struct run *run, const u8 *disk)
{
	states++;
	judge_modules(disk);
	convert(run, disk);
	judge(is_goal(), "it is another member");
	for (u32 i = 0; run < runs + CUTS && i < run->nr; i++)
		try(run + 1, run->cut[i]);
}

int main(int argc, char **argv)
{
	if (argc != 2 || !freopen("/dev/null", "w", stdout))
		return 2;
	file = (struct device){ .path = argv[1], .fd = fileno(fopen(argv[1], "r+")) };
	if (device_read(&file, 0, before, sizeof(before)))
		return 2;
	convert(runs, before);
	if (!runs[0].nr || !read_member(goal))
		return 1;
	try(runs, before);
	fprintf(stderr, "%u states\n", states);
	return !!bad;
}
