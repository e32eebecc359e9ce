// SPDX-License-Identifier: GPL-2.0
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "../disk/etc.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/text.h"
#include "../lvm/lvm.h"
#include "thin_repairs.h"

/* The file has one line: the volume's UUID, the member's, and that of each old metadata volume. */
#define LINE_BYTES	4096

/* Add the repairs that @line lacks.  Return their number, or -1 if LVM does not list @path. */
static int add_repairs(char line[LINE_BYTES], const struct vg *vg, const char *path)
{
	struct lvm_listing l __listing = { 0 };
	const struct lv *member = NULL;
	int added = 0;

	lvm_list(&l, vg);
	for_each_lv(lv, &l)
		if (lv->active && same_device(path, lv->rdev))
			member = lv;
	for_each_lv(lv, &l) {
		if (!member || !lv_is_old_metadata(lv, member->thin) || strstr(line, lv->id))
			continue;
		text_add(line, LINE_BYTES, " %s", lv->id);
		added++;
	}
	return member ? added : -1;
}

int thin_count_repairs(const char *path, const struct raftblk_super *s, bool starts)
{
	char file[PATH_MAX], line[LINE_BYTES], noted[LINE_BYTES];
	struct vg vg;
	int folder;

	if (name_problem(s->name) || !lvm_group_of(path, &vg))
		return 0;
	snprintf(file, sizeof(file), ETC "/%s.repairs", s->name);
	snprintf(line, sizeof(line), "%s %s", UUID_TEXT(s->uuid),
		 UUID_TEXT(s->incarnation));
	if (read_first_line(file, noted, sizeof(noted)) && !strncmp(noted, line, strlen(line)))
		return add_repairs(noted, &vg, path);
	if (!starts)
		return 0;
	if (add_repairs(line, &vg, path) < 0)
		return -1;
	text_add(line, sizeof(line), "\n");
	folder = etc_lock();
	etc_unlock(folder, file, folder < 0 ? folder : etc_replace(file, line, strlen(line)));
	return 0;
}
