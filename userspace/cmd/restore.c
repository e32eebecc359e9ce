// SPDX-License-Identifier: GPL-2.0
/* restore: make a volume in a pool from a backup. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../backup/restore.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "../pool/admin/admin.h"
#include "create.h"
#include "verbs.h"

static void tell_source(const struct restore *r, u64 size)
{
	const struct label *l = &r->top->label;

	fprintf(stderr, "%s/%s: %s%s%s as of %s\n", r->dir, r->top->file, l->name, l->snapshot[0] ? "@" : "",
		l->snapshot, TIME_TEXT(l->time * 1000000000));
	if (l->lost_sectors)
		fprintf(stderr, "Warning: the volume had lost %s before this backup. Those blocks read as zeros.\n",
			SIZE_TEXT(l->lost_sectors * 512ULL));
	if (size > l->moment.sectors * 512)
		fprintf(stderr, "The new volume gets %s of zeros at its end, because a pool has no volumes of the "
			"old size.\n", SIZE_TEXT(size - l->moment.sectors * 512));
}

/* The volume is the one that 'create' would make with the backup's size and block size. */
static int restore_from(struct target *t, const struct args *a, const struct restore *r)
{
	const struct label *l = &r->top->label;
	u64 size = max_t(u64, round_up(l->moment.sectors * 512, 4096), FORMAT_DATA_MIN);
	struct args create = *a;
	struct placement where;
	struct pool_volume v;
	int ret;

	create.pos[0] = t->typed;
	create.nr_pos = 1;
	create.opt[OPT_SIZE] = FORMAT("%" PRIu64, size);
	create.opt[OPT_BLOCK_SIZE] = a->opt[OPT_BLOCK_SIZE] ?: FORMAT("%u", l->block_size);
	ret = create_describe_pooled(t, &create, &v, &where);
	if (ret)
		return ret;
	tell_source(r, size);
	ret = pooled_restore(t->pool, r, &v, &where, a->opt[OPT_FORCE]);
	if (!ret && strcmp(t->typed, l->name))
		fprintf(stderr, "Backup timers, services and /etc/fstab that name %s do not cover %s. See \"Take "
			"the old name\" in " DOCUMENTS "/backup.md.\n", l->name, t->typed);
	return ret;
}

static int restore_pooled(struct target *t, const struct args *a)
{
	struct restore r;
	int ret = restore_open(&r, a->pos[0]) ?: restore_from(t, a, &r);

	inventory_close(&r.inv);
	return ret;
}

static int refuse_other(struct target *t, const struct args *a)
{
	if (access(a->pos[0], F_OK) && !access(t->typed, F_OK))
		return fail(EXIT_USAGE, "the backup comes first, as in 'raftblk restore /backup/tank/db tank/db2'");
	return fail(EXIT_USAGE, "'%s': name a new volume in a pool, as in tank/db. qemu-img restores to any "
		    "other device; see " DOCUMENTS "/backup.md", t->typed);
}

static const struct opt restore_opts[] = {
	{ OPT_COPIES, "copies", "N", "copies of the volume: 1 to 15; 3 or the pool's setting by default", FOR_ALL },
	{ OPT_ON, "on", "NODE,...|any", "these machines get a copy; with 'any', this one is not preferred", FOR_ALL },
	{ OPT_BLOCK_SIZE, "block-size", "512|4096", "that of the backup by default; its filesystem may need that", FOR_ALL },
	{ OPT_LOG_SIZE, "log-size", "SIZE", "size of the log; 64 MiB by default", FOR_ALL },
	{ OPT_FORCE, "force", NULL, "go on even if the data may not fit into a thin pool", FOR_ALL },
	OPT_END
};

const struct verb restore_verb = {
	.name = "restore", .args = "DIR|FILE POOL/NAME", .min = 2, .max = 2,
	.summary = "make a new volume in a pool from a backup",
	.opts = restore_opts, .pools = POOLS_BY_FULL_NAME,
	.on = { [TARGET_OTHER] = refuse_other, [TARGET_POOLED] = restore_pooled },
	.help =
	"Restores the last backup in DIR, or the backup FILE. It first checks all files that\n"
	"the backup needs. The volume gets the backup's size and block size, and zeros take no\n"
	"room. A volume that exists is never overwritten. This works on any machine of the pool\n"
	"that has disks and qemu-img.\n"
	"\n"
	"POOL/NAME appears only when it has all data. Until then, the data is in the volume\n"
	"POOL/restoring-NAME. After a power cut, delete that one and begin again.\n"
	"\n"
	"Example: raftblk restore /backup/tank/db/0007.qcow2 tank/db2",
};
