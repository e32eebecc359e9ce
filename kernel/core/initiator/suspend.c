// SPDX-License-Identifier: GPL-2.0
/*
 * The owner suspends its write cache before the volume is shared (C6).  The leader's side is in
 * replica/admin/access.c.
 *
 * The owner promises to cache nothing more under the present version of its row.  It never takes
 * that back, so a late wish cannot mislead a leader.  To cache again, it gets a new version.  The
 * log puts that before the entry that shares the volume, or after it.
 */
#include "initiator_internal.h"

void raftblk_ini_suspend(struct raftblk_initiator *ini)
{
	ini->owner.suspension = (struct raftblk_suspension){
		.version = ini->stream.row.version,
		.asked_at = ini->now,
		.drained = raftblk_ini_is_drained(ini),
	};
}

void raftblk_ini_drained(struct raftblk_initiator *ini, u64 now)
{
	raftblk_ini_wake(ini, now);
	ini->owner.suspension.drained = true;
}

/* The sharing has ended, or no leader asks for it any more. */
void raftblk_suspension_step(struct raftblk_initiator *ini)
{
	if (!raftblk_ini_is_suspended(ini))
		ini->owner.suspension = (struct raftblk_suspension){ };
	else if (!ini->stream.shared &&
		 raftblk_ini_due(ini, ini->owner.suspension.asked_at + ini->params.election_ns))
		raftblk_stream_renew(ini);
}
