// SPDX-License-Identifier: GPL-2.0
/* backups: list the backups in a directory, and check them. */
#include "../backup/check.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/json.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "../view/table.h"
#include "verbs.h"

static void add_json(struct json_object *j, const struct backup *b)
{
	const struct backup *bad = backup_obstacle(b);
	const struct label *l = &b->label;

	j_set_str(j, "file", b->file);
	j_set_str(j, "state", backup_needs_later(b) ? "unsupported" : bad ? "broken" :
			      b->checked ? "good" : "unchecked");
	if (bad)
		j_set_str(j, "error", FORMAT("%s %s", bad->file, backup_flaw(bad)));
	if (!b->has_label)
		return;
	j_set_str(j, "chain", FORMAT(FILE_NAME, backup_chain(b)));
	j_set_str(j, "volume", l->name);
	if (l->snapshot[0])
		j_set_str(j, "snapshot", l->snapshot);
	j_set_str(j, "uuid", UUID_TEXT(l->moment.uuid));
	j_set_u64(j, "time", l->time);
	j_set_u64(j, "size", l->moment.sectors * 512);
	j_set_u64(j, "block_size", l->block_size);
	j_set_u64(j, "file_size", l->file_bytes);
	j_set_u64(j, "lost_bytes", l->lost_sectors * 512ULL);
}

static void add_row(struct table *t, const struct backup *b)
{
	const struct backup *bad = backup_obstacle(b);
	const struct label *l = &b->label;

	table_row(t, bad && !backup_needs_later(b) ? "red" : bad || l->lost_sectors ? "yellow" : NULL);
	table_add(t, 0, "%s", b->file);
	if (backup_needs_later(b))
		table_add(t, 7, "with a later release");
	else if (bad && bad != b)
		table_add(t, 7, "no, needs %s", bad->file);
	else
		table_add(t, 7, "%s", bad ? "no" : b->checked ? "yes" : "not checked");
	if (!b->has_label)
		return;
	table_add(t, 1, "%04u", backup_chain(b));
	table_add(t, 2, "%s", TIME_TEXT(l->time * 1000000000));
	table_add(t, 3, "%s%s%s", l->name, l->snapshot[0] ? "@" : "", l->snapshot);
	table_add(t, 4, "%s", SIZE_TEXT(l->moment.sectors * 512));
	table_add(t, 5, "%u", l->block_size);
	table_add(t, 6, "%s", SIZE_TEXT(l->file_bytes));
	if (l->lost_sectors && !bad)
		table_add(t, 7, "; %s lost", SIZE_TEXT(l->lost_sectors * 512ULL));
}

static void print_table(const struct inventory *inv)
{
	struct table t = TABLE("FILE", "CHAIN", "TIME", "VOLUME", "SIZE", "BLOCK", "STORED", "RESTORES");

	inventory_for_each(b, inv)
		add_row(&t, b);
	table_print(&t);
}

static void print_remarks(const struct inventory *inv)
{
	const struct backup *before = NULL;

	inventory_for_each(b, inv) {
		if (b->flaw[0] || b->marked)
			printf("%s %s.\n", b->file, backup_flaw(b));
		if (!b->has_label)
			continue;
		if (before && !backup_same_volume(before, b))
			printf("The volume changes between %s and %s, as after a rollback, a rescue or a "
			       "restore.\n", before->file, b->file);
		before = b;
	}
}

/* An empty directory is an error, because it may be a mount point without its filesystem. */
static int judge(const struct inventory *inv)
{
	u32 broken = 0, later = 0;

	fflush(stdout);
	if (!inv->nr)
		return inventory_refuse_empty(inv);
	inventory_for_each(b, inv) {
		later += backup_needs_later(b);
		broken += backup_obstacle(b) && !backup_needs_later(b);
	}
	if (later && !broken)
		return fail(REFUSED(UNSUPPORTED), "%u of %u backups in %s need a later release of raftblk; "
			    "upgrade this machine", later, inv->nr, inv->path);
	return !broken ? EXIT_OK :
	       fail(REFUSED(DAMAGED), "%u of %u backups in %s cannot be restored", broken, inv->nr, inv->path);
}

/* @json: the list, or NULL for a table.  @name: of a directory in that of a pool, or NULL */
static void show(const struct inventory *inv, struct json_object *json, const char *name)
{
	if (!json && inv->nr) {
		if (name)
			printf("%s:\n", inv->path);
		print_table(inv);
		print_remarks(inv);
	}
	inventory_for_each(b, inv) {
		struct json_object *j = json ? j_append(json) : NULL;

		if (j && name)
			j_set_str(j, "directory", name);
		if (j)
			add_json(j, b);
	}
}

static int may_be_volume(const struct dirent *e)
{
	return !name_problem(e->d_name);
}

/* Show the directories in @top that have backups.  Return how many, and their worst @verdict. */
static u32 show_volumes(const struct inventory *top, bool check, struct json_object *json,
			int *verdict)
{
	struct dirent **list __free = NULL;
	int nr = scandirat(top->dir, ".", &list, may_be_volume, versionsort);
	u32 shown = 0;

	for (int i = 0; i < nr; i++) {
		struct dirent *e __free = list[i];
		const char *path = FORMAT("%s/%s", top->path, e->d_name);
		struct inventory inv __inventory_close = { };
		struct stat st;

		if (!stat(path, &st) && !S_ISDIR(st.st_mode))
			continue;
		*verdict = inventory_open(&inv, path) ?: *verdict;
		if (!inv.nr)
			continue;
		if (check)
			check_all(&inv);
		if (shown++ && !json)
			putchar('\n');
		show(&inv, json, e->d_name);
		*verdict = judge(&inv) ?: *verdict;
	}
	return shown;
}

static int run_backups(const struct args *a)
{
	struct inventory inv __inventory_close = { };
	int ret = inventory_open(&inv, a->pos[0]);
	struct json_object *json;
	u32 volumes = 0;

	if (ret)
		return ret;
	json = a->opt[OPT_JSON] ? json_object_new_array() : NULL;
	if (a->opt[OPT_CHECK])
		check_all(&inv);
	show(&inv, json, NULL);
	if (!inv.nr)
		volumes = show_volumes(&inv, a->opt[OPT_CHECK], json, &ret);
	if (json)
		j_print(json);
	ret = volumes ? ret : judge(&inv);
	return ret ?: ferror(stdout) ? fail(EXIT_ERROR, "cannot write the output") : EXIT_OK;
}

static const struct opt backups_opts[] = {
	{ OPT_CHECK, "check", NULL, "read all files, and compare them with their sums", FOR_ALL },
	OPT_DEF_JSON,
	OPT_END
};

const struct verb backups_verb = {
	.name = "backups", .args = "DIR", .min = 1, .max = 1,
	.summary = "list the backups in a directory, and check them",
	.opts = backups_opts, .run = run_backups,
	.help =
	"Shows each file's chain and time, the volume's size and block size, and the file's own\n"
	"size. It finds files that are missing, cut off or of another chain. Only --check finds\n"
	"damaged data. It marks such a file, so that no backup builds on it.\n"
	"\n"
	"In the directory of a pool, it shows each volume's, also of those that are deleted.\n"
	"\n"
	"The exit code is 1 if a backup cannot be restored, or if there is none. The command\n"
	"needs no kernel module.\n"
	"\n"
	"In JSON, each backup has file and state: good, unchecked, broken, or unsupported if it\n"
	"needs a later release. The last two have an error. If its header is sound, it also has\n"
	"chain, volume, uuid, time, size, block_size, file_size, lost_bytes, and perhaps snapshot.\n"
	"In the directory of a pool, it also has directory.\n"
	"\n"
	"Example: raftblk backups /backup/tank/db --check",
};
