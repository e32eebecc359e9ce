// SPDX-License-Identifier: GPL-2.0
/* What the device mapper knows about a thin logical volume. */
#include <fcntl.h>
#include <linux/dm-ioctl.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../lib/file.h"
#include "../lib/terminal.h"
#include "device.h"

#define CONTROL	"/dev/mapper/control"

struct dm_answer {
	struct dm_ioctl io;
	struct dm_target_spec target;
	char text[4096];
};

/**
 * struct thin - a thin logical volume
 * @block: sectors in a block of its pool
 * @origin: where it has no block, it reads from another device
 * @zeroes: its pool zeroes new blocks.  Otherwise the first write to a block exposes old data of
 *	others beside it
 */
struct thin {
	dev_t dev;
	dev_t pool;
	unsigned long long block;
	bool origin;
	bool zeroes;
};

/*
 * Does the device consist of a single target of @type?  Return 1 or 0, or -1 if there is no answer.
 * After 1, @a->text has the target's status, or its arguments with DM_STATUS_TABLE_FLAG.  Those of
 * other targets may hold a key, so they are wiped, here and in the kernel.
 */
static int dm_ask(dev_t dev, const char *type, u32 flags, struct dm_answer *a)
{
	int fd __close = open(CONTROL, O_RDWR | O_CLOEXEC);
	int is;

	if (fd < 0)
		return -1;
	*a = (struct dm_answer){
		.io = {
			.version = { DM_VERSION_MAJOR },
			.data_size = sizeof(*a),
			.data_start = offsetof(struct dm_answer, target),
			.flags = flags | DM_SECURE_DATA_FLAG,
			.dev = dev,
		},
	};
	is = ioctl(fd, DM_TABLE_STATUS, a) ? -1 :
	     !(a->io.flags & DM_BUFFER_FULL_FLAG) && a->io.target_count == 1 &&
	     !strcmp(a->target.target_type, type);
	if (is <= 0)
		explicit_bzero(a, sizeof(*a));
	return is;
}

static bool dm_is(dev_t dev, const char *type, u32 flags, struct dm_answer *a)
{
	return dm_ask(dev, type, flags, a) > 0;
}

/* A mapped device may be thin, unless the device mapper says that it is something else. */
static bool may_be_thin(dev_t dev)
{
	struct dm_answer a;
	char path[64];

	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/dm", major(dev), minor(dev));
	return !access(path, F_OK) && dm_ask(dev, "thin", DM_STATUS_TABLE_FLAG, &a);
}

/* The arguments of a thin device are its pool, its number and, if it has one, its origin. */
static bool thin_find(const char *path, struct thin *t)
{
	unsigned int major, minor;
	struct dm_answer a;
	dev_t rdev = block_number(path);
	char more = 0;

	if (!rdev || !dm_is(rdev, "thin", DM_STATUS_TABLE_FLAG, &a) ||
	    sscanf(a.text, "%u:%u %*u %c", &major, &minor, &more) < 2)
		return false;
	*t = (struct thin){ .dev = rdev, .pool = makedev(major, minor), .origin = more };
	if (!dm_is(t->pool, "thin-pool", DM_STATUS_TABLE_FLAG, &a))
		return false;
	t->zeroes = !strstr(a.text, "skip_block_zeroing");
	return sscanf(a.text, "%*s %*s %llu", &t->block) == 1;
}

bool device_is_thin(const char *path)
{
	struct thin t;

	return thin_find(path, &t) && t.zeroes;
}

bool device_thin_pool_zeroes(const char *path)
{
	struct dm_answer a;

	return dm_is(block_number(path), "thin-pool", DM_STATUS_TABLE_FLAG, &a) &&
	       !strstr(a.text, "skip_block_zeroing");
}

bool device_is_in_thin_pool(const char *path)
{
	struct thin t;

	return thin_find(path, &t);
}

/* In the mode "Fail", that word stands in place of each thin device's arguments. */
bool device_thin_fails_all(const char *path)
{
	struct dm_answer a;

	return dm_is(block_number(path), "thin", DM_STATUS_TABLE_FLAG, &a) && !strcmp(a.text, "Fail");
}

/* The status of a pool has its mode.  It is only "Fail" or "Error" if the metadata is unreadable. */
enum thin_health device_thin_health(const char *path)
{
	struct dm_answer a;
	struct thin t;

	if (device_thin_fails_all(path))
		return THIN_FAILED;
	if (!thin_find(path, &t) || !dm_is(t.pool, "thin-pool", DM_NOFLUSH_FLAG, &a))
		return may_be_thin(block_number(path)) ? THIN_UNKNOWN : THIN_HEALTHY;
	if (strstr(a.text, "Fail") || strstr(a.text, "Error") || strstr(a.text, " ro ") ||
	    strstr(a.text, "needs_check"))
		return THIN_FAILED;
	return t.zeroes ? THIN_HEALTHY : THIN_NOT_ZEROING;
}

int device_mapper_watch(void)
{
	return open(CONTROL, O_RDWR | O_CLOEXEC);
}

/* The status of a pool has the used and all blocks of its metadata, and then those of its data. */
unsigned int device_thin_pool_percent(dev_t rdev)
{
	unsigned long long used[2], all[2];
	unsigned int major, minor;
	struct dm_answer a;

	if (!dm_is(rdev, "thin", DM_STATUS_TABLE_FLAG, &a) ||
	    sscanf(a.text, "%u:%u", &major, &minor) != 2 ||
	    !dm_is(makedev(major, minor), "thin-pool", DM_NOFLUSH_FLAG, &a) ||
	    sscanf(a.text, "%*u %llu/%llu %llu/%llu", &used[0], &all[0], &used[1], &all[1]) != 4)
		return 0;
	return max(percent_of(used[0], all[0]), percent_of(used[1], all[1]));
}

bool device_thin_mapped(const char *path, unsigned long long *sectors)
{
	struct dm_answer a;
	struct thin t;

	return thin_find(path, &t) && dm_is(t.dev, "thin", 0, &a) &&
	       sscanf(a.text, "%llu", sectors) == 1;
}

/* The status has the number of sectors that have a block, and the last of them. */
void device_thin_used(const struct device *dev, u64 *start, u64 *end)
{
	unsigned long long used = 1, last;
	struct dm_answer a;
	struct thin t;

	*start = 0;
	*end = dev->bytes;
	/* What is only in the page cache has no block yet. */
	if (device_sync(dev) || !thin_find(dev->path, &t) || t.origin || !t.zeroes ||
	    !dm_is(t.dev, "thin", 0, &a))
		return;
	if (sscanf(a.text, "%llu %llu", &used, &last) == 2) {
		*start = used == t.block ? (last + 1 - used) * 512 : 0;
		*end = min(*end, (u64)(last + 1) * 512);
	} else if (!used) {
		*end = 0;
	}
}
