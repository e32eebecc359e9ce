// SPDX-License-Identifier: GPL-2.0
/* All of this is read from sysfs, so no device can make it wait. */
#include <ctype.h>
#include <glob.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "filter.h"

/* A character that could mean something to LVM becomes a dot, which matches it too. */
static void add_rule(FILE *rules, char verdict, const char *folder, const char *name)
{
	fprintf(rules, "\"%c|^%s", verdict, folder);
	for (; *name; name++)
		fputc(isalnum((unsigned char)*name) || strchr("/-_", *name) ? *name : '.', rules);
	fputs("$|\", ", rules);
}

/* The links in sysfs to the devices right below @path.  The caller frees them in any case. */
static void find_below(const char *path, glob_t *links)
{
	char pattern[64];
	struct stat st;

	*links = (glob_t){ 0 };
	if (stat(path, &st))
		return;
	snprintf(pattern, sizeof(pattern), "/sys/dev/block/%u:%u/slaves/*", major(st.st_rdev),
		 minor(st.st_rdev));
	glob(pattern, 0, NULL, links);
}

void filter_accept(FILE *rules, const char *path)
{
	add_rule(rules, 'a', "", path);
}

void filter_accept_below(FILE *rules, const char *path)
{
	glob_t links;

	find_below(path, &links);
	for (size_t i = 0; i < links.gl_pathc; i++)
		add_rule(rules, 'a', "/dev/", basename(links.gl_pathv[i]));
	globfree(&links);
}

bool mapping_is_stale(const char *path)
{
	glob_t links;
	bool stale;

	find_below(path, &links);
	stale = !links.gl_pathc;
	for (size_t i = 0; i < links.gl_pathc; i++)
		stale |= !!access(links.gl_pathv[i], F_OK);
	globfree(&links);
	return stale;
}

/* LVM reads a device if any of its names is accepted, so a mapping is rejected under both. */
static void reject_mapper_name(FILE *rules, const char *device)
{
	char path[PATH_MAX], name[128];
	FILE *file;

	snprintf(path, sizeof(path), "/sys/class/block/%s/dm/name", device);
	file = fopen(path, "re");
	if (!file)
		return;
	if (fscanf(file, "%127[^\n]", name) == 1)
		add_rule(rules, 'r', "/dev/mapper/", name);
	fclose(file);
}

/* Reject the holders and the partitions of @device, and theirs. */
static void reject_above(FILE *rules, const char *device)
{
	char pattern[PATH_MAX];
	glob_t above = { 0 };

	snprintf(pattern, sizeof(pattern), "/sys/class/block/%s/{holders/*,%sp[0-9]*}", device, device);
	glob(pattern, GLOB_BRACE, NULL, &above);
	for (size_t i = 0; i < above.gl_pathc; i++) {
		const char *name = basename(above.gl_pathv[i]);

		add_rule(rules, 'r', "/dev/", name);
		reject_mapper_name(rules, name);
		reject_above(rules, name);
	}
	globfree(&above);
}

void filter_reject_volumes(FILE *rules)
{
	fputs("\"r|^/dev/raftblk[0-9]|\", ", rules);
	reject_above(rules, "raftblk[0-9]*");
}
