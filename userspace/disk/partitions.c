// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "partitions.h"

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
		if (!read_first_line(path, line, sizeof(line)))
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
