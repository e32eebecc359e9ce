// SPDX-License-Identifier: GPL-2.0
/* A volume's folder in debugfs. */
#include <linux/debugfs.h>

#include "lower_internal.h"

struct dentry *raftblk_debugfs;

void raftblk_lower_debugfs(struct raftblk_copy *copy)
{
	struct raftblk_lower *lower = copy->lower;
	const struct raftblk_volume *vol = copy->grp.vol;
	struct dentry *dir;
	char minor[16];
	int i;

	snprintf(minor, sizeof(minor), ":%u", vol->minor);
	/* The label of a volume in a pool has a slash, and need not be unique. */
	copy->debugfs = debugfs_create_dir(vol->pool ? minor : copy->grp.label,
					   raftblk_debugfs);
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
