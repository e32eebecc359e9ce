// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <libgen.h>
#include <sys/param.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "check.h"
#include "qemu_img.h"
#include "restore.h"

/* ---- which backup ---- */

static int find_last(struct restore *r)
{
	if (!r->inv.nr)
		return inventory_refuse_empty(&r->inv);
	r->top = &r->inv.backup[r->inv.nr - 1];
	for (u32 i = r->inv.nr; i--;) {
		const struct backup *b = &r->inv.backup[i];
		bool other = !backup_same_volume(b, r->top);

		if (b->has_label && r->top->has_label &&
		    (other || b->label.time > r->top->label.time))
			return fail(EXIT_ERROR, "%s/%s is the last file, but %s %s. Name the file that you want; "
				    "'raftblk backups' lists them", r->dir, r->top->file, b->file,
				    other ? OTHER_VOLUME : "has a later time");
	}
	return EXIT_OK;
}

static int find_file(struct restore *r, const char *path)
{
	r->top = inventory_find(&r->inv, basename(strdupa(path)));
	return r->top ? EXIT_OK :
	       fail(EXIT_ERROR, "%s has not the name of a backup, such as 0001.qcow2; 'raftblk backups %s' lists "
		    "them. If it is a backup from a pipe, it has no sum, so restore it with qemu-img; see "
		    DOCUMENTS "/backup.md", path, r->dir);
}

/* Follow a link such as latest.qcow2, but only as far as the first name of a backup. */
static void follow_links(char path[PATH_MAX])
{
	for (int i = 0; i < MAXSYMLINKS && !backup_number(basename(FORMAT("%s", path))); i++) {
		char to[PATH_MAX] = "";
		const char *folder = dirname(FORMAT("%s", path));

		if (readlink(path, to, sizeof(to) - 1) < 0)
			return;
		text_format(path, "%s%s", to[0] == '/' ? "" : FORMAT("%s/", folder), to);
	}
}

static int find_top(struct restore *r, const char *typed)
{
	char *path = FORMAT("%s", typed);
	struct stat st;

	if (stat(path, &st))
		return fail(errno == ENOENT ? REFUSED(NOT_FOUND) : code_of(errno), "%s: %m", path);
	if (!S_ISDIR(st.st_mode))
		follow_links(path);
	snprintf(r->dir, sizeof(r->dir), "%s", S_ISDIR(st.st_mode) ? path : dirname(strdupa(path)));
	for (size_t len = strlen(r->dir); len > 1 && r->dir[len - 1] == '/';)
		r->dir[--len] = 0;
	return inventory_open(&r->inv, r->dir) ?:
	       S_ISDIR(st.st_mode) ? find_last(r) : find_file(r, path);
}

/* ---- whether it is sound ---- */

static int refuse(const struct restore *r, const struct backup *bad, const char *why)
{
	if (bad->label.later)
		return fail(REFUSED(UNSUPPORTED), "%s/%s %s. Upgrade this machine, or restore on one that has "
			    "that release", r->dir, bad->file, why);
	return fail(REFUSED(DAMAGED), "%s/%s %s. So %s cannot be restored; 'raftblk backups --check' says "
		    "which files can", r->dir, bad->file, why, bad == r->top ? "it" : r->top->file);
}

/* A mark does not count, because the right file may be back. */
static int refuse_flaws(const struct restore *r)
{
	const struct backup *oldest = NULL;

	for (const struct backup *b = r->top; b; b = b->below)
		if (b->flaw[0])
			oldest = b;
	return oldest ? refuse(r, oldest, oldest->flaw) : EXIT_OK;
}

int restore_check(const struct restore *r)
{
	check_chain(&r->inv, r->top);
	return refuse_flaws(r);
}

/* Count the clusters that @b stores, and no file above it has.  @covered: a bit for each cluster */
static int measure_file(struct restore *r, const struct backup *b, u64 tables, u8 *covered)
{
	int fd __close = openat(r->inv.dir, b->file, O_RDONLY | O_CLOEXEC);
	static u64 place[TABLE_CLUSTERS];

	for (u64 table = 0; table < tables; table++, covered += TABLE_CLUSTERS / 8) {
		int found = qcow2_read_table(fd, &b->label, table, place);

		if (found < 0)
			return refuse(r, b, "has a table that is damaged, or cannot be read");
		for (u32 i = 0; found && i < TABLE_CLUSTERS; i++) {
			if (place[i] == CLUSTER_ABSENT || covered[i / 8] & 1 << i % 8)
				continue;
			covered[i / 8] |= 1 << i % 8;
			r->data_bytes += place[i] == CLUSTER_ZEROS ? 0 : CLUSTER_BYTES;
		}
	}
	return EXIT_OK;
}

static int measure(struct restore *r)
{
	u64 tables = DIV_ROUND_UP(r->top->label.moment.sectors, TABLE_CLUSTERS * CLUSTER_SECTORS);
	u8 *covered __free = zalloc(tables * TABLE_CLUSTERS / 8);
	int ret = EXIT_OK;

	for (const struct backup *b = r->top; b && !ret; b = b->below)
		ret = measure_file(r, b, tables, covered);
	return ret;
}

int restore_open(struct restore *r, const char *path)
{
	*r = (struct restore){ };
	return find_top(r, path) ?: refuse_flaws(r) ?: measure(r) ?: qemu_img_require();
}

/* ---- writing ---- */

/* A program that copies to the directory takes no lock.  What --keep deletes stays open. */
static int check_unchanged(const struct restore *r)
{
	struct stat now;

	for (const struct backup *b = r->top; b; b = b->below)
		if (!fstatat(r->inv.dir, b->file, &now, 0) &&
		    (now.st_size != b->stat.st_size ||
		     memcmp(&now.st_ctim, &b->stat.st_ctim, sizeof(now.st_ctim))))
			return fail(EXIT_ERROR, "%s/%s was changed during the restore", r->dir, b->file);
	return EXIT_OK;
}

int restore_write(const struct restore *r, int fd, const struct convert_watch *watch)
{
	int ret = qemu_img_convert(r->inv.dir, r->top->file, fd, r->data_bytes, watch);

	if (!ret && fsync(fd))
		return fail(EXIT_ERROR, "cannot flush the volume: %m");
	return ret ?: check_unchanged(r);
}
