// SPDX-License-Identifier: GPL-2.0
/* backup: write a volume that is in use to a qcow2 file. */
#include <string.h>
#include <unistd.h>

#include "../backup/job.h"
#include "../lib/error.h"
#include "../shard/lvm_run.h"
#include "args.h"
#include "verbs.h"

static int to_directory(struct source *source, const char *path, bool full)
{
	struct chain chain;
	int ret = chain_open(&chain, path, source->name, full) ?: job_run(source, &chain);

	chain_close(&chain);
	return ret;
}

static int run_backup(const struct args *a)
{
	bool piped = !strcmp(a->pos[1], "-");
	char name[POOLED_NAME];
	struct source source;
	struct nl nl;
	int ret;

	if (piped && isatty(STDOUT_FILENO))
		return fail(EXIT_USAGE, "the standard output is a terminal; send it to a file or a pipe, or "
			    "name a directory");
	ret = nl_open(&nl, false);
	if (ret)
		return ret;
	lvm_keep_no_archive();
	ret = source_find(&source, &nl, pooled_complete(a->pos[0], name));
	if (!ret)
		ret = piped ? job_run(&source, NULL) :
			      to_directory(&source, a->pos[1], a->opt[OPT_FULL]);
	nl_close(&nl);
	return ret;
}

static const struct opt backup_opts[] = {
	{ OPT_FULL, "full", NULL, "begin a new chain, with a file that needs no other", false },
	OPT_END
};

const struct verb backup_verb = {
	.name = "backup", .args = "NAME DIR", .min = 2, .max = 2,
	.summary = "write a volume to a qcow2 file, while it is in use",
	.opts = backup_opts, .run = run_backup, .pools = POOLS_OWN_WAY,
	.help =
	"Writes DIR/0001.qcow2 with the whole volume. The next run writes DIR/0002.qcow2 with\n"
	"only the changes, and so on. Any member can continue this chain. After 30 files, a\n"
	"new one begins. Each file gets a .sha256. If DIR is -, a full backup goes to the\n"
	"standard output.\n"
	"\n"
	"This machine needs a copy of the volume on a logical volume, as in a pool. The data\n"
	"is read from a snapshot of that, so it is as after a power cut. Unless the copy is\n"
	"thin, its volume group needs free space. Volumes with shards are refused, and so are\n"
	"members with a log device.\n"
	"\n"
	"A restore needs no raftblk. Check the sums first:\n"
	"\n"
	"    cd DIR && sha256sum --check *.sha256\n"
	"    qemu-img convert -n -O raw DIR/0002.qcow2 DEVICE\n"
	"\n"
	"Give --full after 'raftblk verify' has rewritten blocks, and after all members were\n"
	"set back to older disks. More is in\n"
	DOCUMENTS "/backup.md",
};
