// SPDX-License-Identifier: GPL-2.0
/* backup for a pool.  Each machine offers to back up what it has a copy of. */
#include <stdio.h>

#include "../../backup/job.h"
#include "../../backup/stamp.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/text.h"
#include "admin.h"

/* A worker that was stopped may have left an answer in the socket, so each volume has its own. */
static int back_up_copy(const struct pool *p, const struct pool_volume *v, struct nl_volume *copy,
			const struct backup_options *o)
{
	struct nl nl __nl_close = { };
	struct target t = { .nl = &nl, .kind = TARGET_POOLED, .name = v->name };
	struct source source;

	strcpy(t.pool_name, p->name);
	return target_connect(&t, false) ?: source_take(&source, &t, copy) ?: job_run(&source, o);
}

static int back_up(struct pool *p, const struct pool_volume *v, const void *arg)
{
	struct backup_options o = *(const struct backup_options *)arg;
	const char *name = FORMAT("%s/%s", p->name, v->name);
	struct nl_volume *copy = pool_copy_up(p, v->uuid);

	o.parent = o.dir;
	o.dir = FORMAT("%s/%s", o.parent, v->name);
	o.before = volume_is_rollback(v) ? UUID_TEXT(v->replaces) : NULL;
	/* This comes first, so that the alert fires if no backup ever succeeds. */
	if (o.every && !o.dry_run)
		stamp_expect(name, o.every);
	if (copy && !member_has_flag(member_self(copy), RAFTBLK_MEMBER_WITNESS))
		return back_up_copy(p, v, copy, &o);
	if (!o.every && !o.dry_run)
		return fail(REFUSED(NOT_UP), "this machine has no copy of %s; with --every, all machines "
			    "share the work", name);
	printf("%s is left to the machines that have a copy\n", name);
	return EXIT_OK;
}

int backup_pool(struct pool *p, const struct backup_options *o, const char *except)
{
	return pool_sweep(p, except, back_up, o);
}
