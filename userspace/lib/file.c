// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "file.h"
#include "text.h"

void close_variable(int *fd)
{
	if (*fd >= 0)
		close(*fd);
}

void fclose_variable(FILE **f)
{
	if (*f)
		fclose(*f);
}

void closedir_variable(DIR **d)
{
	if (*d)
		closedir(*d);
}

bool read_first_line(const char *path, char *line, int size)
{
	FILE *f __fclose = fopen(path, "re");
	bool found = f && fgets(line, size, f);

	line[found ? strcspn(line, "\n") : 0] = 0;
	return found;
}

bool read_attribute(dev_t rdev, const char *name, char *line, int size)
{
	return read_first_line(FORMAT("%s/%s", SYSFS(rdev), name), line, size);
}

char *sysfs_folder(dev_t rdev, char folder[40])
{
	snprintf(folder, 40, "/sys/dev/block/%u:%u", major(rdev), minor(rdev));
	return folder;
}

dev_t sysfs_number(const char *folder)
{
	FILE *f __fclose = fopen(FORMAT("%s/dev", folder), "re");
	unsigned int major, minor;

	return f && fscanf(f, "%u:%u", &major, &minor) == 2 ? makedev(major, minor) : 0;
}

glob_t find_paths(const char *pattern)
{
	glob_t found = { 0 };

	glob(pattern, 0, NULL, &found);
	return found;
}

bool file_has_line(const char *path, const char *text)
{
	FILE *f __fclose = fopen(path, "re");
	char line[PATH_MAX];

	while (f && fgets(line, sizeof(line), f)) {
		line[strcspn(line, "\n")] = 0;
		if (!strcmp(line, text))
			return true;
	}
	return false;
}

int run_dir_open(const char *name, mode_t mode)
{
	mkdir(RUN_DIR, 0755);
	return open(FORMAT(RUN_DIR "/%s", name), O_RDWR | O_CREAT | O_CLOEXEC, mode);
}

dev_t block_number(const char *path)
{
	struct stat st;

	return !stat(path, &st) && S_ISBLK(st.st_mode) ? st.st_rdev : 0;
}

bool same_device(const char *path, dev_t rdev)
{
	return rdev && block_number(path) == rdev;
}

bool same_device_in_dev(const char *path, dev_t rdev)
{
	return !strncmp(path, "/dev/", 5) && same_device(path, rdev);
}
