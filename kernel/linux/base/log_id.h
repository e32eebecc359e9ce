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
	const struct raftblk_config *config = raftblk_group_is_copy(grp) ? grp->ini->config :
					      &raftblk_client_of(grp->ini)->config;
	int slot = grp->vol->pool ? raftblk_config_find(config, id) : -1;

	return slot < 0 ? id : RAFTBLK_MACHINE_IDS + config->member[slot].machine;
}

/* The same for a peer.  The peers of a client in a pool are machines, not copies. */
static inline s64 raftblk_log_peer(const struct raftblk_group *grp, u32 peer)
{
	if (grp->vol->pool && !raftblk_group_is_copy(grp))
		return RAFTBLK_MACHINE_IDS + peer;
	return raftblk_log_id(grp, peer);
}

#endif /* RAFTBLK_LOG_ID_H */
