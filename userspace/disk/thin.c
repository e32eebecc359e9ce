// SPDX-License-Identifier: GPL-2.0
/* Detects thin logical volumes, by asking the device mapper. */
#include <fcntl.h>
#include <linux/dm-ioctl.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "device.h"

struct dm_table {
	struct dm_ioctl io;
	struct dm_target_spec target;
	char args[4096];
};

/* Does the device consist of a single target of @type?  @t then has its arguments. */
static bool dm_is(dev_t dev, const char *type, struct dm_table *t)
{
	int fd = open("/dev/mapper/control", O_RDWR | O_CLOEXEC);
	int err;

	if (fd < 0)
		return false;
	*t = (struct dm_table){
		.io = {
			.version = { DM_VERSION_MAJOR },
			.data_size = sizeof(*t),
			.data_start = offsetof(struct dm_table, target),
			.flags = DM_STATUS_TABLE_FLAG,
			.dev = dev,
		},
	};
	err = ioctl(fd, DM_TABLE_STATUS, t);
	close(fd);
	return !err && !(t->io.flags & DM_BUFFER_FULL_FLAG) && t->io.target_count == 1 &&
	       !strcmp(t->target.target_type, type);
}

/*
 * The arguments of a thin device begin with its pool.  If the pool does not zero new
 * blocks, the first write to a block exposes old data of others beside it.
 */
bool device_is_thin(const char *path)
{
	unsigned int major, minor;
	struct dm_table t;
	struct stat st;

	return !stat(path, &st) && S_ISBLK(st.st_mode) && dm_is(st.st_rdev, "thin", &t) &&
	       sscanf(t.args, "%u:%u", &major, &minor) == 2 &&
	       dm_is(makedev(major, minor), "thin-pool", &t) &&
	       !strstr(t.args, "skip_block_zeroing");
}
