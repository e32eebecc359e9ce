// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "partitions.h"

static bool is_partition_of(dev_t part, dev_t disk)
{
	unsigned int maj, min_;
	char line[32];

	return read_attribute(part, "partition", line, sizeof(line)) &&
	       read_attribute(part, "../dev", line, sizeof(line)) &&
	       sscanf(line, "%u:%u", &maj, &min_) == 2 && makedev(maj, min_) == disk;
}

bool devices_overlap(dev_t a, dev_t b)
{
	return a == b || is_partition_of(a, b) || is_partition_of(b, a);
}

DIR *open_partitions(dev_t rdev)
{
	char path[64];

	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u", major(rdev), minor(rdev));
	return opendir(path);
}

const char *next_partition(DIR *d, dev_t rdev, dev_t *part)
{
	char path[300], line[32];
	unsigned int maj, min_;
	struct dirent *e;

	while (d && (e = readdir(d))) {
		snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/%s/partition", major(rdev), minor(rdev),
			 e->d_name);
		if (e->d_name[0] == '.' || !read_first_line(path, line, sizeof(line)))
			continue;
		strcpy(strrchr(path, '/'), "/dev");
		if (!read_first_line(path, line, sizeof(line)) || sscanf(line, "%u:%u", &maj, &min_) != 2)
			continue;
		*part = makedev(maj, min_);
		return e->d_name;
	}
	if (d)
		closedir(d);
	return NULL;
}

void device_add_partitions(dev_t rdev, char *text, size_t size)
{
	DIR *d = open_partitions(rdev);
	const char *name, *before = " (";
	dev_t part;

	while ((name = next_partition(d, rdev, &part))) {
		text_add(text, size, "%s%s", before, name);
		before = ", ";
	}
	text_add(text, size, "%s", before[0] == ',' ? ")" : "");
}
