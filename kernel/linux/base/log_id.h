/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_LOG_ID_H
#define RAFTBLK_LOG_ID_H

#include "group.h"

/*
 * The number by which the kernel log calls node @id.  A volume of a pool numbers its copies by
 * itself, and the same number may mean another machine in the pool.  So a copy goes by the id that
 * its machine has in all volumes.  Only the worker may call this.
 */
static inline s64 raftblk_log_id(const struct raftblk_group *grp, u32 id)
{
	const struct raftblk_config *config = grp->ini->config;
	int slot = grp->vol->pool ? raftblk_config_find(config, id) : -1;

	return slot < 0 ? id : RAFTBLK_MACHINE_IDS + config->member[slot].machine;
}

#endif /* RAFTBLK_LOG_ID_H */
