// SPDX-License-Identifier: GPL-2.0
/*
 * A device can be mounted, used for swap, part of another device, or the lower device of a
 * volume.
 */
#include <stdio.h>
#include <string.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "busy.h"
#include "mounts.h"
#include "partitions.h"

bool device_holder(dev_t rdev, char *who, size_t size)
{
	glob_t holders __globfree = find_paths(FORMAT("%s/holders/*", SYSFS(rdev)));

	if (holders.gl_pathc)
		snprintf(who, size, "%s is built on it ('lsblk' shows more)", basename(*holders.gl_pathv));
	return holders.gl_pathc;
}

static void find_volume(dev_t rdev, char *who, size_t size)
{
	struct nl_volume *vol __put = NULL;
	struct nl nl;

	if (nl_open_any(&nl, true))
		return;
	vol = device_volume(&nl, rdev);
	if (vol)
		snprintf(who, size, "volume '%s' is up on it ('raftblk down %s' takes it down)",
			 vol->name, vol->name);
	nl_close(&nl);
}

static void find_partition_user(dev_t rdev, char *who, size_t size)
{
	glob_t parts __globfree = find_partitions(rdev);
	char user[200] = "";

	for (size_t i = 0; i < parts.gl_pathc && !user[0]; i++) {
		dev_t part = sysfs_number(parts.gl_pathv[i]);

		if (part)
			device_user(part, user, sizeof(user));
		if (user[0])
			snprintf(who, size, "%s: %s", basename(parts.gl_pathv[i]), user);
	}
}

void device_user(dev_t rdev, char *who, size_t size)
{
	char where[200];

	who[0] = 0;
	if (device_is_mounted(rdev, where, sizeof(where)) && where[0])
		snprintf(who, size, "mounted on %s ('fuser -vm %s' shows who uses it)", where, where);
	else if (device_is_swap(rdev))
		snprintf(who, size, "used for swapping ('swapoff' ends that)");
	else if (!device_holder(rdev, who, size))
		find_volume(rdev, who, size);
	if (!who[0])
		find_partition_user(rdev, who, size);
}
