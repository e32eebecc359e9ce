// SPDX-License-Identifier: GPL-2.0
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "../disk/etc.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/text.h"
#include "../lvm/report.h"
#include "../lvm/run.h"
#include "thin_repairs.h"

/* The file has one line: the volume's UUID, the member's, and that of each old metadata volume. */
#define LINE_BYTES	4096

/* List the thin volume @path, and all old metadata.  Return NULL if LVM does not answer. */
static struct json_object *ask_lvm(const char *path)
{
	struct json_object *all;
	char select[160], *text = NULL;
	struct stat st;

	if (stat(path, &st))
		return NULL;
	snprintf(select, sizeof(select), "(lv_kernel_major=%u && lv_kernel_minor=%u) || "
		 "(lv_name=~\"_meta[0-9]+$\" && lv_layout=linear)", major(st.st_rdev), minor(st.st_rdev));
	lvm_try("", (const char *[]){ "lvs", "--reportformat=json", "--select", select,
				      "--options=vg_uuid,lv_uuid,lv_name,pool_lv", NULL }, &text);
	all = text ? json_tokener_parse(text) : NULL;
	free(text);
	return all;
}

static bool is_old_metadata(struct json_object *row, struct json_object *member)
{
	const char *name = report_text(row, "lv_name"), *pool = report_text(member, "pool_lv");
	size_t len = strlen(pool);

	return row != member && !strncmp(name, pool, len) && strrchr(name, '_') == name + len &&
	       !strcmp(report_text(row, "vg_uuid"), report_text(member, "vg_uuid"));
}

/* Add the repairs that @line lacks.  Return their number, or -1 if LVM does not list @path. */
static int add_repairs(char line[LINE_BYTES], const char *path)
{
	struct json_object *all = ask_lvm(path), *rows = report_row(all, "report", 0);
	struct json_object *row, *member = NULL;
	int added = 0;

	for (size_t i = 0; (row = report_row(rows, "lv", i)); i++)
		if (report_text(row, "pool_lv")[0])
			member = row;
	for (size_t i = 0; member && (row = report_row(rows, "lv", i)); i++) {
		if (!is_old_metadata(row, member) || strstr(line, report_text(row, "lv_uuid")))
			continue;
		text_add(line, LINE_BYTES, " %s", report_text(row, "lv_uuid"));
		added++;
	}
	json_object_put(all);
	return member ? added : -1;
}

bool thin_was_repaired(const char *path, const struct raftblk_super *s)
{
	char file[PATH_MAX], line[LINE_BYTES], noted[LINE_BYTES], volume[37], member[37];
	int folder;

	if (name_problem(s->name))
		return false;
	snprintf(file, sizeof(file), ETC "/%s.repairs", s->name);
	snprintf(line, sizeof(line), "%s %s", format_uuid(s->uuid, volume),
		 format_uuid(s->incarnation, member));
	if (read_first_line(file, noted, sizeof(noted)) && !strncmp(noted, line, strlen(line)))
		return add_repairs(noted, path) > 0;
	if (add_repairs(line, path) < 0)
		return false;
	text_add(line, sizeof(line), "\n");
	folder = etc_lock();
	etc_unlock(folder, file, folder < 0 ? folder : etc_replace(file, line, strlen(line)));
	return false;
}
