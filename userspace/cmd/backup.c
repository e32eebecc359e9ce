// SPDX-License-Identifier: GPL-2.0
/* backup: write a volume that is in use to a qcow2 file. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../backup/job.h"
#include "../backup/stamp.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../lvm/lvm.h"
#include "../pool/admin/admin.h"
#include "parse.h"
#include "verbs.h"

#define KEEP_MAX	100000

static int parse_options(const struct args *a, struct backup_options *o)
{
	const char *keep = a->opt[OPT_KEEP], *every = a->opt[OPT_EVERY];

	*o = (struct backup_options){
		.dir = strcmp(a->pos[1], "-") ? a->pos[1] : NULL,
		.full = a->opt[OPT_FULL],
		.force = a->opt[OPT_FORCE],
		.dry_run = a->opt[OPT_DRY_RUN],
	};
	if (parse_keep(keep, KEEP_MAX, &o->keep))
		return EXIT_USAGE;
	if (o->dry_run && !keep)
		return fail(EXIT_USAGE, "--dry-run shows what --keep would delete, so it needs that option");
	if (!o->dir && (keep || every))
		return fail(EXIT_USAGE, "--%s needs a directory", keep ? "keep" : "every");
	if (!o->dir && isatty(STDOUT_FILENO))
		return fail(EXIT_USAGE, "the standard output is a terminal; send it to a file or a pipe, or "
			    "name a directory");
	return every ? parse_every(every, &o->every) : EXIT_OK;
}

static int back_up_snapshot(struct target *t, const struct backup_options *o)
{
	char pool[RAFTBLK_NAME_LEN];
	struct pool_snapshot snap;
	struct source source;

	if (o->every)
		return fail(EXIT_USAGE, "--every is for a volume, because a snapshot does not change");
	if (parse_snapshot(t->typed, pool, &snap))
		return EXIT_ERROR;
	return target_connect(t, false) ?: pool_open(t->pool, t->nl, pool) ?:
	       snapshot_find(t->pool, &snap) ?: snapshot_find_source(t->pool, &snap, &source) ?:
	       job_run(&source, o);
}

/* The timer may run on all machines.  But a wrong name must not pass on all of them. */
static int leave_to_others(struct target *t, const char *name)
{
	struct pool_volume v;
	int ret = t->kind != TARGET_POOLED ? EXIT_OK :
		  target_open_pool(t) ?: pool_find_volume(t->pool, t->name, &v);

	if (!ret)
		printf("This machine has no copy of %s, so it leaves the backup to those that have one.\n",
		       name);
	return ret;
}

static int back_up_volume(struct target *t, const struct backup_options *o)
{
	const char *name = t->kind == TARGET_POOLED ? FORMAT("%s/%s", t->pool_name, t->name) :
			   t->vol ? t->vol->name : NULL;
	int ret = target_connect(t, false) ?: name ? pooled_check_name(name, EXIT_ERROR) : EXIT_OK;
	struct source source;

	if (!ret && o->every && !o->dry_run && name) {
		/* This comes first, so that the alert fires if no backup ever succeeds. */
		stamp_expect(name, o->every);
		if (source_is_elsewhere(t))
			return leave_to_others(t, name);
	}
	return ret ?: source_find(&source, t) ?: job_run(&source, o);
}

static int run_backup(struct target *t, const struct args *a)
{
	bool of_snapshot = !t->vol && strchr(t->typed, '@');
	struct backup_options o;

	if (a->opt[OPT_EXCEPT])
		return fail(EXIT_USAGE, "--except is for a pool that is up, and '%s' is none", t->typed);
	lvm_keep_no_archive();
	return parse_options(a, &o) ?: (of_snapshot ? back_up_snapshot : back_up_volume)(t, &o);
}

static int run_for_pool(struct target *t, const struct args *a)
{
	struct backup_options o;

	if (!strcmp(a->pos[1], "-"))
		return fail(EXIT_USAGE, "'%s' is a pool; name a directory, or one of its volumes, as in "
			    "'%s/NAME'", t->typed, t->vol->name);
	lvm_keep_no_archive();
	return parse_options(a, &o) ?: target_open_pool(t) ?:
	       backup_pool(t->pool, &o, a->opt[OPT_EXCEPT]);
}

static const struct opt backup_opts[] = {
	{ OPT_FULL, "full", NULL, "begin a new chain, with a file that needs no other", FOR_ALL },
	{ OPT_KEEP, "keep", "N", "then delete the chains that the newest N backups do not need", FOR_ALL },
	{ OPT_DRY_RUN, "dry-run", NULL, "make no backup, and show what --keep would delete after one", FOR_ALL },
	{ OPT_EVERY, "every", "TIME", "do nothing if this period, such as 1d, has its backup", FOR_ALL },
	OPT_DEF_EXCEPT,
	{ OPT_FORCE, "force", NULL, "store lost blocks as zeros, and list them", FOR_ALL },
	OPT_END
};

const struct verb backup_verb = {
	.name = "backup", .args = "NAME DIR", .min = 2, .max = 2,
	.summary = "write a volume to a qcow2 file, while it is in use",
	.opts = backup_opts, .on = { run_backup, [TARGET_POOL] = run_for_pool },
	.pools = POOLS_BY_NAME,
	.help =
	"Writes DIR/0001.qcow2 with the whole volume. The next run writes DIR/0002.qcow2 with\n"
	"only the changes, and so on. Any member can continue this chain. After 30 files, a\n"
	"new one begins. Each file gets a .sha256. If DIR is -, a full backup goes to the\n"
	"standard output.\n"
	"\n"
	"This machine needs a copy of the volume on a logical volume, as in a pool. The data\n"
	"is read from a snapshot of that, so it is as after a power cut. It has each write\n"
	"that was durable when the command began. Unless the copy is thin, its volume group\n"
	"needs free space. Volumes with shards are refused, and so are members with a log\n"
	"device.\n"
	"\n"
	"A member's first backup after it was started, repaired or caught up compares the whole\n"
	"volume with the chain. Later ones read only what has changed.\n"
	"\n"
	"NAME may be POOL/NAME@SNAP, on a machine that has this snapshot. It continues the\n"
	"volume's chain, unless it is older than the last backup.\n"
	"\n"
	"If NAME is a pool, each of its volumes goes to DIR/VOLUME. One that fails stops no\n"
	"other, and the exit code is 1. DIR has to exist.\n"
	"\n"
	"--keep also takes ages, as in hourly=24,daily=7,weekly=4,monthly=12. It then keeps one\n"
	"backup of each such period, and the files that this one needs.\n"
	"\n"
	"With --every, all machines that share DIR may run the command, and one of them makes\n"
	"the backup. Days begin at midnight. It also reads each file again every six days, and\n"
	"begins a new chain after damage. This timer keeps 30 backups in /backup/NAME:\n"
	"\n"
	"    systemctl enable --now raftblk-backup@$(systemd-escape NAME).timer\n"
	"\n"
	"A restore needs no raftblk. It has succeeded only if all of this gives 0:\n"
	"\n"
	"    cd DIR && test -s 0002.qcow2.sha256 && sha256sum --strict -c *.sha256 &&\n"
	"    qemu-img convert -n -t directsync -f qcow2 -O raw 0002.qcow2 DEVICE\n"
	"\n"
	"More is in\n"
	DOCUMENTS "/backup.md",
};
