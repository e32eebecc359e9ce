// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "../lib/file.h"
#include "identity.h"

/* FNV-1a of the file's first line, continuing from @hash; 0 if there is none. */
static u64 hash_line(const char *path, u64 hash)
{
	char line[256];

	read_first_line(path, line, sizeof(line));
	if (!line[strspn(line, " ")] || !strcmp(line, "uninitialized"))
		return 0;
	for (const char *p = line; *p; p++)
		hash = (hash ^ (unsigned char)*p) * 0x100000001b3ULL;
	return hash && hash != RAFTBLK_HOME_NOWHERE ? hash : 1;
}

#define HASH_START	0xcbf29ce484222325ULL

/* On a read-only root, systemd makes up an id at each boot, and mounts it. */
static u64 system_identity(void)
{
	struct stat etc, run;

	if (!stat("/etc/machine-id", &etc) && !stat("/run/machine-id", &run) &&
	    etc.st_dev == run.st_dev && etc.st_ino == run.st_ino)
		return 0;
	return hash_line("/etc/machine-id", HASH_START);
}

static u64 device_identity(dev_t rdev)
{
	static const char *const names[] = {
		"dm/uuid", "wwid", "device/wwid", "serial", "device/serial",
	};
	char dir[64], path[128];
	u64 part, hash = 0;

	snprintf(dir, sizeof(dir), "/sys/dev/block/%u:%u", major(rdev), minor(rdev));
	snprintf(path, sizeof(path), "%s/partition", dir);
	part = hash_line(path, HASH_START);
	for (size_t i = 0; i < ARRAY_SIZE(names) && !hash; i++) {
		snprintf(path, sizeof(path), "%s/%s%s", dir, part ? "../" : "", names[i]);
		hash = hash_line(path, part ? part : HASH_START);
	}
	return hash;
}

void home_here(const char *path, struct raftblk_home *home)
{
	home->system = system_identity();
	home->board = hash_line("/sys/class/dmi/id/product_uuid", HASH_START);
	home->device = device_identity(block_number(path));
}
