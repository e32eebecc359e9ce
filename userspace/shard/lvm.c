// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lvm/filter.h"
#include "../lvm/report.h"
#include "../lvm/run.h"
#include "lvm.h"
#include "lvm_damage.h"

#define TAG_TEXT	64

/* ---- reading ---- */

/* The shard that the logical volume in this row is for, or -1 if it is not one of this volume. */
static int shard_of(const struct lvm *lvm, struct json_object *row)
{
	const char *uuid = report_tag(row, LVM_TAG_VOLUME), *text = report_tag(row, LVM_TAG_SHARD);
	unsigned int shard;
	char own[37];

	if (!uuid || !text || strncmp(uuid, format_uuid(lvm->uuid, own), sizeof(own) - 1))
		return -1;
	return sscanf(text, "%3u", &shard) == 1 && shard <= RAFTBLK_MAX_SHARDS ? (int)shard : -1;
}

static void take_disk(struct lvm *lvm, struct json_object *group, struct json_object *pv)
{
	struct lvm_disk *disk = &lvm->disk[lvm->nr_disks++];
	struct json_object *seg;
	size_t len;

	snprintf(disk->name, sizeof(disk->name), "%s", report_text(pv, "pv_name"));
	disk->free = report_number(pv, "pv_free");
	len = strlen(disk->name);
	for (size_t i = 0; (seg = report_row(group, "seg", i)); i++) {
		const char *on = report_text(seg, "devices");

		if (shard_of(lvm, seg) > 0 && !strncmp(on, disk->name, len) && on[len] == '(')
			disk->copies++;
	}
}

/* Rules that do not fit are dropped, and then LVM searches. */
static FILE *filter_begin(struct lvm *lvm)
{
	FILE *rules = fmemopen(lvm->filter, sizeof(lvm->filter), "w");

	if (!rules)
		abort();
	lvm->filter[0] = 0;
	return rules;
}

static void filter_end(struct lvm *lvm, FILE *rules)
{
	bool full = ftell(rules) >= (long)sizeof(lvm->filter) - 1 || ferror(rules);

	if (fclose(rules) || full)
		lvm->filter[0] = 0;
}

static bool is_complete(struct json_object *group)
{
	struct json_object *pv;

	for (size_t i = 0; (pv = report_row(group, "pv", i)); i++)
		if (report_number(pv, "pv_missing"))
			return false;
	return true;
}

static void take_filter(struct lvm *lvm, struct json_object *group)
{
	FILE *rules = filter_begin(lvm);
	struct json_object *pv;

	for (size_t i = 0; (pv = report_row(group, "pv", i)); i++)
		if (!report_number(pv, "pv_missing"))
			filter_accept(rules, report_text(pv, "pv_name"));
	filter_end(lvm, rules);
}

static int take_group(struct lvm *lvm, struct json_object *group)
{
	struct json_object *row = report_row(group, "vg", 0);

	snprintf(lvm->group, sizeof(lvm->group), "%s", report_text(row, "vg_name"));
	take_filter(lvm, group);
	lvm->extent = max(report_number(row, "vg_extent_size"), 512ULL);
	for (size_t i = 0; (row = report_row(group, "pv", i)) && lvm->nr_disks < LVM_DISKS; i++)
		if (report_number(row, "pv_allocatable") && !report_number(row, "pv_missing"))
			take_disk(lvm, group, row);
	for (size_t i = 0; (row = report_row(group, "lv", i)); i++) {
		int shard = shard_of(lvm, row);
		struct lvm_volume *lv;

		if (shard < 0)
			continue;
		lv = &lvm->lv[shard];
		if (lvm_has(lvm, shard))
			return fail(EXIT_ERROR, "%s and %s have the same tags. Take them off the one that "
				    "raftblk has not made, with 'lvchange --deltag'", lv->path,
				    report_text(row, "lv_path"));
		snprintf(lv->path, sizeof(lv->path), "%s", report_text(row, "lv_path"));
		lv->bytes = report_number(row, "lv_size");
		lv->active = report_text(row, "lv_kernel_major")[0] != '-';
	}
	return EXIT_OK;
}

static bool has_name(struct json_object *group, const char *name)
{
	return name[0] && !strcmp(report_text(report_row(group, "vg", 0), "vg_name"), name);
}

static bool has_device(struct json_object *group, const char *path)
{
	struct json_object *lv;

	for (size_t i = 0; (lv = report_row(group, "lv", i)); i++)
		if (same_device(path, makedev(report_number(lv, "lv_kernel_major"),
					      report_number(lv, "lv_kernel_minor"))))
			return true;
	return false;
}

/*
 * Read the first group for which @is_it is true.  If there is none, @lvm->group stays empty.
 * Other disks are searched only if those of @lvm->filter are not the whole group.
 */
static int read_group(struct lvm *lvm, const u8 *uuid,
		      bool (*is_it)(struct json_object *group, const char *what), const char *what)
{
	static const char *const words[] = {
		"fullreport", "--reportformat=json", "--units=b", "--nosuffix", "--binary",
		"--configreport=vg", "--options=vg_name,vg_extent_size",
		"--configreport=pv", "--options=pv_name,pv_free,pv_allocatable,pv_missing",
		"--configreport=lv", "--options=lv_path,lv_size,lv_tags,lv_kernel_major,lv_kernel_minor",
		"--configreport=seg", "--options=lv_tags,devices",
		"--configreport=pvseg", "--options=pvseg_start", NULL
	};
	struct json_object *all, *group;
	bool search = !lvm->filter[0];
	char *text = NULL;
	int ret = lvm_run(lvm->filter, words, &text);

	memset(lvm, 0, sizeof(*lvm));
	memcpy(lvm->uuid, uuid, sizeof(lvm->uuid));
	if (ret)
		return ret;
	all = json_tokener_parse(text);
	free(text);
	if (!json_object_object_get(all, "report"))
		ret = fail(EXIT_ERROR, "what 'lvm fullreport' has printed cannot be understood; check "
			   "the section 'report' of /etc/lvm/lvm.conf");
	for (size_t i = 0; !lvm->group[0] && (group = report_row(all, "report", i)); i++)
		if (is_it(group, what) && (search || is_complete(group)))
			ret = take_group(lvm, group);
	json_object_put(all);
	return ret || search || lvm->group[0] ? ret : read_group(lvm, uuid, is_it, what);
}

static int read_named(struct lvm *lvm, const u8 *uuid, const char *group)
{
	int ret = read_group(lvm, uuid, has_name, group);

	return ret || lvm->group[0] ? ret : lvm_tell_damage() ?:
	       fail(REFUSED(NOT_FOUND), "this machine has no volume group '%s'; 'vgs' lists them, and "
		    "'vgcreate NAME DISK...' makes one", group);
}

int lvm_read(struct lvm *lvm, const u8 *uuid, const char *group)
{
	char name[LVM_NAME];

	/* As LVM does, take /dev/NAME and /dev/NAME/ too. */
	if (!strncmp(group, "/dev/", 5))
		group += 5;
	snprintf(name, sizeof(name), "%s", group);
	for (size_t len = strlen(name); len && name[len - 1] == '/'; len--)
		name[len - 1] = 0;
	lvm->filter[0] = 0;
	return read_named(lvm, uuid, name);
}

int lvm_read_root(struct lvm *lvm, const u8 *uuid, const char *root)
{
	FILE *rules = filter_begin(lvm);
	int ret;

	filter_accept_below(rules, root);
	filter_end(lvm, rules);
	ret = read_group(lvm, uuid, has_device, root);
	return ret || lvm->group[0] ? ret :
	       fail(EXIT_ERROR, "%s holds the root of a volume with shards, but LVM does not list it as "
		    "a logical volume, so the copies of the shards cannot be found; see 'lvs'", root);
}

/* ---- space ---- */

int lvm_refresh(struct lvm *lvm)
{
	char group[LVM_NAME];
	u8 uuid[16];

	if (!lvm->stale)
		return EXIT_OK;
	strcpy(group, lvm->group);
	memcpy(uuid, lvm->uuid, sizeof(uuid));
	return read_named(lvm, uuid, group);
}

u64 lvm_round(const struct lvm *lvm, u64 bytes)
{
	return (bytes + lvm->extent - 1) / lvm->extent * lvm->extent;
}

u64 lvm_free(const struct lvm *lvm)
{
	u64 free = 0;

	for (u32 i = 0; i < lvm->nr_disks; i++)
		free += lvm->disk[i].free;
	return free;
}

int lvm_check_room(struct lvm *lvm, u64 bytes, const char *what)
{
	char have[16], want[16];
	int ret = lvm_refresh(lvm);
	u64 free = lvm_free(lvm);

	if (ret)
		return ret;
	return bytes <= free ? EXIT_OK :
	       fail(REFUSED(NO_ROOM), "volume group '%s' has %s free, but %s are needed for %s; 'vgextend %s "
		    "DISK' adds a disk", lvm->group, format_size(free, have), format_size(bytes, want),
		    what, lvm->group);
}

/* Of the disks with that much room, one with the fewest copies, or NULL. */
static struct lvm_disk *choose_disk(struct lvm *lvm, u64 bytes)
{
	struct lvm_disk *best = NULL;

	for (struct lvm_disk *d = lvm->disk; d < lvm->disk + lvm->nr_disks; d++)
		if (d->free >= bytes && (!best || d->copies < best->copies ||
					 (d->copies == best->copies && d->free > best->free)))
			best = d;
	return best;
}

/* ---- changes ---- */

/* LVM keeps some names for itself.  A '+', which no volume has in its name, gets around that. */
void lvm_make_name(char lv_name[LVM_NAME], const char *name, const char *suffix)
{
	static const char *const reserved[] = {
		"_cdata", "_cmeta", "_corig", "_cpool", "_cvol", "_imeta", "_iorig", "_mimage", "_mlog",
		"_pmspare", "_rimage", "_rmeta", "_tdata", "_tmeta", "_vdata", "_vorigin", "_wcorig"
	};
	bool begins = !strncmp(name, "snapshot", 8) || !strncmp(name, "pvmove", 6);
	char *at;

	snprintf(lv_name, LVM_NAME, "%s%s-%s", begins ? "+" : "", name, suffix);
	for (size_t i = 0; i < ARRAY_SIZE(reserved); i++)
		while ((at = strstr(lv_name, reserved[i])))
			*at = '+';
}

static void make_name(char lv_name[LVM_NAME], const char *name, u32 shard)
{
	char suffix[32];

	snprintf(suffix, sizeof(suffix), shard ? "shard-%u" : "root", shard);
	lvm_make_name(lv_name, name, suffix);
}

int lvm_create(struct lvm *lvm, const char *name, u32 shard, u64 bytes)
{
	char lv_name[LVM_NAME], size[32], uuid[37], volume_tag[TAG_TEXT], shard_tag[TAG_TEXT];
	struct lvm_volume *lv = &lvm->lv[shard];
	struct lvm_disk *disk;
	int ret = lvm_refresh(lvm);

	if (ret)
		return ret;
	bytes = lvm_round(lvm, bytes);
	disk = choose_disk(lvm, bytes);
	make_name(lv_name, name, shard);
	snprintf(size, sizeof(size), "%llub", (unsigned long long)bytes);
	snprintf(volume_tag, sizeof(volume_tag), LVM_TAG_VOLUME "%s", format_uuid(lvm->uuid, uuid));
	snprintf(shard_tag, sizeof(shard_tag), LVM_TAG_SHARD "%u", shard);
	ret = lvm_run(lvm->filter,
		      (const char *[]){ "lvcreate", "--yes", "--zero=y", "--wipesignatures=y",
					"--name", lv_name, "--size", size, "--addtag", volume_tag,
					"--addtag", shard_tag, lvm->group, disk ? disk->name : NULL,
					NULL }, NULL);
	/* Without a disk, only LVM knows where the space was taken. */
	lvm->stale = ret || !disk;
	if (lvm->stale)
		return ret ?: lvm_refresh(lvm);
	snprintf(lv->path, sizeof(lv->path), "/dev/%s/%s", lvm->group, lv_name);
	lv->bytes = bytes;
	lv->active = true;
	disk->free -= bytes;
	disk->copies += shard > 0;
	return EXIT_OK;
}

int lvm_extend(struct lvm *lvm, u32 shard, u64 bytes)
{
	char size[32];

	snprintf(size, sizeof(size), "%llub", (unsigned long long)lvm_round(lvm, bytes));
	lvm->stale = true;
	return lvm_run(lvm->filter,
		       (const char *[]){ "lvextend", "--size", size, lvm->lv[shard].path, NULL }, NULL);
}

int lvm_remove(struct lvm *lvm, u32 shard)
{
	int ret = lvm_run(lvm->filter,
			  (const char *[]){ "lvremove", "--yes", lvm->lv[shard].path, NULL }, NULL);

	if (!ret) {
		lvm->lv[shard] = (struct lvm_volume){ 0 };
		lvm->stale = true;
	}
	return ret;
}

/* Run a command once for all copies, or for all that are not active. */
static int run_for_all(struct lvm *lvm, const char *command, const char *option, bool inactive)
{
	const char *words[ARRAY_SIZE(lvm->lv) + 3] = { command, option };
	int nr = 2;

	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS; shard++)
		if (lvm_has(lvm, shard) && !(inactive && lvm->lv[shard].active))
			words[nr++] = lvm->lv[shard].path;
	return nr > 2 ? lvm_run(lvm->filter, words, NULL) : EXIT_OK;
}

int lvm_remove_copies(struct lvm *lvm)
{
	return run_for_all(lvm, "lvremove", "--yes", false);
}

int lvm_retag(const struct lvm *lvm, const u8 *uuid)
{
	char old[TAG_TEXT], new[TAG_TEXT], text[37];
	const char *words[ARRAY_SIZE(lvm->lv) + 6] = { "lvchange", "--deltag", old, "--addtag", new };
	int nr = 5;

	snprintf(old, sizeof(old), LVM_TAG_VOLUME "%s", format_uuid(lvm->uuid, text));
	snprintf(new, sizeof(new), LVM_TAG_VOLUME "%s", format_uuid(uuid, text));
	for (u32 shard = 0; shard <= RAFTBLK_MAX_SHARDS; shard++)
		if (lvm_has(lvm, shard))
			words[nr++] = lvm->lv[shard].path;
	return nr > 5 ? lvm_run(lvm->filter, words, NULL) : EXIT_OK;
}

/*
 * A logical volume stays mapped to a disk that was pulled, also when that is back.  One that is in
 * use is left alone: its user has to learn that the disk may have lost its cache.
 */
static void map_anew(const char *disks, const char *path)
{
	int fd = mapping_is_stale(path) ? open(path, O_RDONLY | O_EXCL | O_CLOEXEC) : -1;

	if (fd < 0)
		return;
	close(fd);
	lvm_try(disks, (const char *[]){ "lvchange", "--refresh", path, NULL }, NULL);
}

int lvm_activate(struct lvm *lvm)
{
	int ret = run_for_all(lvm, "lvchange", "--activate=y", true);

	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS; shard++) {
		struct lvm_volume *lv = &lvm->lv[shard];

		lv->active = lvm_has(lvm, shard) && !access(lv->path, F_OK);
		if (lv->active)
			map_anew(lvm->filter, lv->path);
	}
	return ret;
}

/* The paths of all roots, with white space between them, or NULL.  The caller frees them. */
static char *list_roots(void)
{
	char *text = NULL;

	lvm_try("", (const char *[]){ "lvs", "--reportformat=basic", "--noheadings", "--options=lv_path",
				      "@" LVM_TAG_SHARD "0", NULL }, &text);
	return text;
}

bool lvm_activate_roots(bool at_boot)
{
	const char *how = at_boot ? "--activate=ay" : "--activate=y";
	char *roots = list_roots(), *rest = roots, *path;
	bool any = false;

	while (rest && (path = strtok_r(NULL, " \n", &rest))) {
		any = true;
		if (access(path, F_OK))
			lvm_try("", (const char *[]){ "lvchange", how, path, NULL }, NULL);
		else
			map_anew("", path);
	}
	free(roots);
	return any;
}

bool lvm_find_root(const char *name, struct lvm_volume *root)
{
	char *roots = list_roots(), *rest = roots, *path, lv_name[LVM_NAME];

	*root = (struct lvm_volume){ 0 };
	make_name(lv_name, name, 0);
	while (rest && (path = strtok_r(NULL, " \n", &rest)))
		if (!strcmp(basename(path), lv_name))
			snprintf(root->path, sizeof(root->path), "%s", path);
	free(roots);
	return root->path[0];
}
