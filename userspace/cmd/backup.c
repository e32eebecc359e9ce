// SPDX-License-Identifier: GPL-2.0
/* backup: write a volume that is in use to a qcow2 file. */
#include <string.h>
#include <unistd.h>

#include "../backup/job.h"
#include "../lib/error.h"
#include "../lvm/lvm.h"
#include "args.h"
#include "verbs.h"

static int run_backup(struct target *t, const struct args *a)
{
	bool piped = !strcmp(a->pos[1], "-");
	struct source source;

	if (piped && isatty(STDOUT_FILENO))
		return fail(EXIT_USAGE, "the standard output is a terminal; send it to a file or a pipe, or "
			    "name a directory");
	lvm_keep_no_archive();
	return target_connect(t, false) ?: source_find(&source, t) ?:
	       job_run(&source, piped ? NULL : a->pos[1], a->opt[OPT_FULL]);
}

static const struct opt backup_opts[] = {
	{ OPT_FULL, "full", NULL, "begin a new chain, with a file that needs no other", FOR_ALL },
	OPT_END
};

const struct verb backup_verb = {
	.name = "backup", .args = "NAME DIR", .min = 2, .max = 2,
	.summary = "write a volume to a qcow2 file, while it is in use",
	.opts = backup_opts, .on = { run_backup }, .pools = POOLS_BY_NAME,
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
	"A restore needs no raftblk. It has succeeded only if all of this gives 0:\n"
	"\n"
	"    cd DIR && test -s 0002.qcow2.sha256 && sha256sum --strict -c *.sha256 &&\n"
	"    qemu-img convert -n -t directsync -f qcow2 -O raw 0002.qcow2 DEVICE\n"
	"\n"
	"More is in\n"
	DOCUMENTS "/backup.md",
};
