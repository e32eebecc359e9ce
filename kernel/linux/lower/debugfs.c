// SPDX-License-Identifier: GPL-2.0
/* A volume's folder in debugfs. */
#include <linux/debugfs.h>

#include "lower_internal.h"

struct dentry *raftblk_debugfs;

void raftblk_lower_debugfs(struct raftblk_copy *copy)
{
	struct raftblk_lower *lower = copy->lower;
	struct dentry *dir;
	int i;

	copy->debugfs = debugfs_create_dir(copy->grp.label, raftblk_debugfs);
	debugfs_create_u64("direct_reads", 0400, copy->debugfs, (u64 *)&copy->direct_reads.counter);
	if (!RAFTBLK_INJECTS)
		return;
	dir = debugfs_create_dir("inject", copy->debugfs);
	for (i = 0; i < RAFTBLK_ACTION_TYPES; i++)
		if (raftblk_io_type[i])
			debugfs_create_atomic_t(raftblk_io_type[i]->name, 0600, dir,
						&lower->inject[i]);
	debugfs_create_atomic_t("no_memory", 0600, dir, &lower->inject_no_memory);
}
