// SPDX-License-Identifier: GPL-2.0
/*
 * The parts of a member that the model leaves out: consensus, the disk, health and locks.  The file
 * "wrap" makes the linker call these functions in their place.
 */
#include "rights.h"

#define DOES_NOTHING(name)	void __wrap_##name(void) { }
#define SAYS_NO(name)		bool __wrap_##name(void) { return false; }

DOES_NOTHING(raft_commit_told)
DOES_NOTHING(raft_resign)
DOES_NOTHING(raft_tick)
DOES_NOTHING(raftblk_apply_committed)
DOES_NOTHING(raftblk_disk_step)
DOES_NOTHING(raftblk_health_step)
DOES_NOTHING(raftblk_locks_step)
DOES_NOTHING(raftblk_quiet_hears)
DOES_NOTHING(raftblk_quiet_step)
DOES_NOTHING(raftblk_slow_note)
DOES_NOTHING(raftblk_slow_step)

SAYS_NO(raft_poll)
SAYS_NO(raftblk_replica_apply_next)
SAYS_NO(raftblk_replica_ckpt_next)
SAYS_NO(raftblk_replica_doubts)
SAYS_NO(raftblk_replica_load_next)
SAYS_NO(raftblk_vote_covers_log)

void __wrap_raft_remove(struct raft *r, u64 now)
{
	r->removed = true;
}
