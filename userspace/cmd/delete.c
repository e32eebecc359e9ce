// SPDX-License-Identifier: GPL-2.0
/* delete: end a volume of a pool, and free its copies. */
#include <stdio.h>

#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../pool/admin/admin.h"
#include "verbs.h"

static int delete_pooled(struct target *t, const struct args *a)
{
	bool force = a->opt[OPT_FORCE];
	struct pool *p = t->pool;
	struct pool_volume v;
	int ret = target_open_pool(t) ?: pool_check_member(p) ?: pool_find_volume(p, t->name, &v) ?:
		  pooled_check_deletion(p, &v, force || a->opt[OPT_DETACH]);

	if (!ret && !a->opt[OPT_YES])
		ret = confirm_if_terminal(FORMAT("This destroys all data of %s%s, on all machines.", t->typed,
						 volume_has_snapshots(p->catalog, &v) ?
						 " and of its snapshots" : ""), "volume", t->name);
	ret = ret ?: pooled_delete(p, &v, force);
	if (!ret)
		printf("volume '%s' is deleted\n", t->typed);
	return ret;
}

static int refuse_other(struct target *t, const struct args *a)
{
	return target_open_pool(t) ?:
	       fail(EXIT_USAGE, "name the volume, as in '%s/NAME'. To end the pool itself, run "
		    "'raftblk down %s' and 'raftblk wipe' on each machine", a->pos[0], a->pos[0]);
}

static const struct opt delete_opts[] = {
	OPT_DEF_YES,
	{ OPT_DETACH, "detach", NULL, "end its devices on other machines, unless one is open for writing",
	  FOR_ALL },
	{ OPT_FORCE, "force", NULL, "go on even if the volume is in use, or has no majority", FOR_ALL },
	OPT_END
};

const struct verb delete_verb = {
	.name = "delete", .args = "POOL/NAME", .min = 1, .max = 1,
	.summary = "destroy a volume of a pool, and free its copies",
	.opts = delete_opts, .pools = POOLS_BY_FULL_NAME,
	.on = { [TARGET_OTHER] = refuse_other, [TARGET_POOLED] = delete_pooled },
	.help =
	"This works on any machine of the pool that has disks. On a terminal, it asks for the\n"
	"volume's name. Without a terminal, as in a script, it only warns, and deletes the\n"
	"volume even without --yes.\n"
	"\n"
	"The snapshots that the timer of the whole pool has taken go with the volume. The\n"
	"command is refused while the volume has other snapshots, while another machine has it\n"
	"attached, or while the device is open here. A machine that has attached it and does\n"
	"not answer is fenced first. A machine that is away frees its copy when it is back.\n"
	"\n"
	"With --detach, other machines may have it attached. The command is still refused if\n"
	"one of them writes. A program that only reads there gets errors.\n"
	"\n"
	"Example: raftblk delete tank/db",
};
