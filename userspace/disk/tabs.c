// SPDX-License-Identifier: GPL-2.0
#include <blkid/blkid.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "tabs.h"

static bool names_device(const char *source, dev_t rdev)
{
	static const char *const by_content[] = {
		"UUID=", "LABEL=", "/dev/disk/by-uuid/", "/dev/disk/by-label/",
	};
	char *path;
	bool same;

	for (size_t i = 0; i < ARRAY_SIZE(by_content); i++)
		if (!strncmp(source, by_content[i], strlen(by_content[i])))
			return false;
	path = blkid_evaluate_spec(source, NULL);
	same = path && same_device(path, rdev);
	free(path);
	return same;
}

/* @column: of the source, 0 or 1 */
static int tab_refuse(const char *tab, int column, const char *path, dev_t rdev)
{
	char line[4096], word[2][512];
	FILE *f __fclose = fopen(tab, "re");

	while (f && fgets(line, sizeof(line), f))
		if (sscanf(line, "%511s %511s", word[0], word[1]) == 2 && word[0][0] != '#' &&
		    names_device(word[column], rdev))
			return fail(EXIT_ERROR, "%s names %s as '%s', but the data is about to leave that "
				    "device for the volume. Remove that line first", tab, path, word[column]);
	return EXIT_OK;
}

int tabs_refuse(const struct device *dev)
{
	dev_t rdev = device_number(dev);

	if (!rdev)
		return EXIT_OK;
	return tab_refuse("/etc/fstab", 0, dev->path, rdev) ?:
	       tab_refuse("/etc/crypttab", 1, dev->path, rdev);
}
