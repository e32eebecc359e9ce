// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "file.h"

bool read_first_line(const char *path, char *line, int size)
{
	FILE *f = fopen(path, "re");
	bool found = f && fgets(line, size, f);

	if (f)
		fclose(f);
	line[found ? strcspn(line, "\n") : 0] = 0;
	return found;
}

bool same_device(const char *path, dev_t rdev)
{
	struct stat st;

	return !stat(path, &st) && S_ISBLK(st.st_mode) && st.st_rdev == rdev;
}

bool same_device_in_dev(const char *path, dev_t rdev)
{
	return !strncmp(path, "/dev/", 5) && same_device(path, rdev);
}
