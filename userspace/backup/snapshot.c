// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../disk/scan.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/size.h"
#include "../lvm/filter.h"
#include "../lvm/report.h"
#include "../lvm/run.h"
#include "frozen.h"
#include "snapshot.h"

#define TAG		"raftblk_backup"
#define LOCK_PATH	"/run/%s.lock"

#define for_each_row(row, i, all) \
	for (size_t i = 0; ((row) = report_row(report_row(all, "report", 0), "lv", i)); i++)

/* Return a file descriptor, or -1 with errno. */
static int lock_name(const char *name)
{
	char path[LVM_NAME + sizeof(LOCK_PATH)];
	int fd;

	snprintf(path, sizeof(path), LOCK_PATH, name);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || !flock(fd, LOCK_EX | LOCK_NB))
		return fd;
	close(fd);
	errno = EWOULDBLOCK;
	return -1;
}

static int lock(struct backup_snapshot *s)
{
	s->lock = lock_name(s->name);
	if (s->lock >= 0)
		return EXIT_OK;
	if (errno == EWOULDBLOCK)
		return fail(REFUSED(IN_PROGRESS), "another backup of %s runs on this machine", s->source->name);
	return fail(code_of(errno), "cannot write to /run: %m%s", geteuid() ? "; run this as root" : "");
}

static int list(struct json_object **all)
{
	static const char *const words[] = {
		"lvs", "--reportformat=json", "--units=b", "--nosuffix",
		"--options=vg_name,lv_name,lv_tags,lv_size,pool_lv,lv_kernel_major,lv_kernel_minor,"
		"vg_free,vg_extent_size", NULL
	};
	char *text = NULL;
	int ret = lvm_run("", words, &text);

	json_object_put(*all);
	*all = ret ? NULL : json_tokener_parse(text);
	free(text);
	return ret;
}

/*
 * The tag decides, so that this never removes what somebody else has made.  @disks: see lvm_run().
 * They may have other names by now.
 */
static int remove_lv(const char *disks, const char *group, const char *name)
{
	char select[2 * LVM_NAME];
	const char *const words[] = { "lvremove", "--yes", "--select", select, group, NULL };

	snprintf(select, sizeof(select), "lv_tags=" TAG " && lv_name=\"%s\"", name);
	return disks && lvm_try(disks, words, NULL) ? EXIT_OK : lvm_run("", words, NULL);
}

/* Those of other volumes go as well, because a deleted volume has no next backup. */
static int remove_left_over(const struct backup_snapshot *s, struct json_object *row, bool *removed)
{
	const char *group = report_text(row, "vg_name"), *name = report_text(row, "lv_name");
	bool own = !strcmp(name, s->name);
	int fd, ret;

	if (!report_tag(row, TAG) || strncmp(name, BACKUP_LV_PREFIX, strlen(BACKUP_LV_PREFIX)))
		return EXIT_OK;
	fd = own ? dup(s->lock) : lock_name(name);
	if (fd < 0)
		return EXIT_OK;
	fprintf(stderr, "Removing the snapshot %s/%s, which an earlier backup has left.\n", group, name);
	ret = remove_lv(NULL, group, name);
	close(fd);
	*removed = true;
	return own ? ret : EXIT_OK;
}

static int sweep(const struct backup_snapshot *s, struct json_object **all)
{
	struct json_object *row;
	bool removed = false;
	int ret = EXIT_OK;

	for_each_row(row, i, *all)
		ret = ret ?: remove_left_over(s, row, &removed);
	return ret || !removed ? ret : list(all);
}

static int refuse_disk(const struct source *source)
{
	return fail(REFUSED(UNSUPPORTED), "this member of %s is on %s, which is no logical volume, so LVM cannot "
		    "make a snapshot. Use another member; backup.md has other ways", source->name,
		    source->path);
}

/* LVM need not be installed to find this out. */
static int check_disk(const struct source *source)
{
	char path[64], uuid[16];

	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/dm/uuid", major(source->rdev),
		 minor(source->rdev));
	read_first_line(path, uuid, sizeof(uuid));
	return strncmp(uuid, "LVM-", 4) ? refuse_disk(source) : EXIT_OK;
}

/* A thick snapshot leaves half of the free space to others.  LVM cuts what it can never use. */
static int take_origin(struct backup_snapshot *s, struct json_object *row)
{
	u64 spare = report_number(row, "vg_free"), extent = report_number(row, "vg_extent_size") ?: 1;

	snprintf(s->group, sizeof(s->group), "%s", report_text(row, "vg_name"));
	snprintf(s->origin, sizeof(s->origin), "%s", report_text(row, "lv_name"));
	snprintf(s->path, sizeof(s->path), "/dev/%s/%s", s->group, s->name);
	if (report_text(row, "pool_lv")[0])
		return snapshot_refuse_pool(s, snapshot_pool_too_full(s));
	s->room = DIV_ROUND_UP(min(spare / 2, 2 * report_number(row, "lv_size")), extent) * extent;
	return s->room ? EXIT_OK :
	       fail(REFUSED(NO_ROOM), "volume group '%s' has no room for a snapshot; 'vgextend %s DISK' adds a "
		    "disk", s->group, s->group);
}

static int find_origin(struct backup_snapshot *s, struct json_object *all)
{
	struct json_object *row;

	for_each_row(row, i, all)
		if (report_number(row, "lv_kernel_major") == major(s->source->rdev) &&
		    report_number(row, "lv_kernel_minor") == minor(s->source->rdev))
			return take_origin(s, row);
	return refuse_disk(s->source);
}

/* LVM reads all disks unless it is told otherwise, and the target's may hang. */
static int find_disks(struct backup_snapshot *s)
{
	char *names = NULL, *rest;
	size_t size;
	FILE *rules;
	int ret = lvm_run("", (const char *[]){ "vgs", "--noheadings", "--reportformat=basic",
						"--options=pv_name", s->group, NULL }, &names);

	rules = ret ? NULL : open_memstream(&s->disks, &size);
	if (rules) {
		for (char *n = strtok_r(names, " \n", &rest); n; n = strtok_r(NULL, " \n", &rest))
			filter_accept(rules, n);
		fclose(rules);
	}
	free(names);
	return ret;
}

int snapshot_prepare(struct backup_snapshot *s, const struct source *source)
{
	struct json_object *all = NULL;
	int ret;

	*s = (struct backup_snapshot){ .source = source, .lock = -1 };
	snprintf(s->name, sizeof(s->name), BACKUP_LV_PREFIX "%.8s", source->uuid);
	ret = check_disk(source) ?: lock(s) ?: list(&all) ?: sweep(s, &all) ?: find_origin(s, all);
	json_object_put(all);
	return ret ?: find_disks(s);
}

void snapshot_release(struct backup_snapshot *s)
{
	free(s->disks);
	close(s->lock);
}

/*
 * One command makes it read-only, and gives it the name by which 'up' and udev know it.  After a
 * power cut, LVM leaves a thin one inactive, but activates a thick one with its origin.
 */
int snapshot_make(const struct backup_snapshot *s)
{
	char origin[2 * LVM_NAME], size[48];
	int ret;

	snprintf(origin, sizeof(origin), "%s/%s", s->group, s->origin);
	snprintf(size, sizeof(size), "--size=%" PRIu64 "b", s->room);
	ret = lvm_run("", (const char *[]){
		"lvcreate", "--yes", "--snapshot", "--permission=r", "--addtag", TAG, "--name", s->name,
		s->room ? size : "--setactivationskip=y",
		s->room ? "--chunksize=64k" : "--ignoreactivationskip", origin, NULL }, NULL);
	if (ret) {
		lvm_resume(origin);
		snapshot_remove(s);
	}
	return ret;
}

int snapshot_remove(const struct backup_snapshot *s)
{
	return !remove_lv(s->disks, s->group, s->name) ? EXIT_OK :
	       fail(EXIT_ERROR, "the snapshot may be left. The next backup removes it, and so does "
		    "'lvremove %s'", s->path);
}

unsigned int snapshot_pool_too_full(const struct backup_snapshot *s)
{
	unsigned int percent = device_thin_pool_percent(s->source->rdev);

	return percent < SNAPSHOT_THIN_PERCENT ? 0 : percent;
}

int snapshot_refuse_pool(const struct backup_snapshot *s, unsigned int percent)
{
	return !percent ? EXIT_OK :
	       fail(REFUSED(NO_ROOM), "the thin pool of %s/%s is %u %% full, and a snapshot could fill it. "
		    "Enlarge it with 'lvextend', or use another member", s->group, s->origin, percent);
}

void snapshot_explain(const struct backup_snapshot *s)
{
	char select[2 * LVM_NAME], size[16], *text = NULL;

	if (!s->room || frozen_is_intact(s->path))
		return;
	snprintf(select, sizeof(select), "lv_snapshot_invalid=1 && lv_name=\"%s\"", s->name);
	lvm_try("", (const char *[]){ "lvs", "--options=lv_name", "--select", select, s->group, NULL },
		&text);
	if (text && strstr(text, s->name))
		fail(REFUSED(NO_ROOM), "the snapshot has overflowed, because its %s were too little for what was "
		     "written meanwhile. The volume is not harmed. A snapshot gets half of the free space, "
		     "so run 'vgextend %s DISK', or try when less is written", format_size(s->room, size),
		     s->group);
	free(text);
}
