// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../lib/file.h"
#include "../lib/text.h"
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
	u64 part = hash_line(FORMAT("%s/partition", SYSFS(rdev)), HASH_START), hash = 0;

	for (size_t i = 0; i < ARRAY_SIZE(names) && !hash; i++)
		hash = hash_line(FORMAT("%s/%s%s", SYSFS(rdev), part ? "../" : "", names[i]),
				 part ?: HASH_START);
	return hash;
}

void home_here(const char *path, struct raftblk_home *home)
{
	home->system = system_identity();
	home->board = hash_line("/sys/class/dmi/id/product_uuid", HASH_START);
	home->device = device_identity(block_number(path));
}
