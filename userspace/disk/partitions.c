// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "partitions.h"

static bool is_partition_of(dev_t part, dev_t disk)
{
	char line[32];

	return read_attribute(part, "partition", line, sizeof(line)) &&
	       sysfs_number(FORMAT("%s/..", SYSFS(part))) == disk;
}

bool devices_overlap(dev_t a, dev_t b)
{
	return a == b || is_partition_of(a, b) || is_partition_of(b, a);
}

glob_t find_partitions(dev_t rdev)
{
	glob_t parts = find_paths(FORMAT("%s/*/partition", SYSFS(rdev)));

	for (size_t i = 0; i < parts.gl_pathc; i++)
		*strrchr(parts.gl_pathv[i], '/') = 0;
	return parts;
}

void device_add_partitions(dev_t rdev, char *text, size_t size)
{
	glob_t parts __globfree = find_partitions(rdev);

	for (size_t i = 0; i < parts.gl_pathc; i++)
		text_add(text, size, "%s%s", i ? ", " : " (", basename(parts.gl_pathv[i]));
	text_add(text, size, "%s", parts.gl_pathc ? ")" : "");
}
