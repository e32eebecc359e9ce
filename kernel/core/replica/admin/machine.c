// SPDX-License-Identifier: GPL-2.0
/*
 * A machine that gets a new root gets a new node id, but its copies still name the old id.  Only a
 * copy knows where it runs, so it corrects its own entry when it leads.  tend asks for leadership.
 * The other members see an ordinary configuration, so they may run an older release.
 */
#include "admin.h"

static bool has_member_on(const struct raftblk_config *c, u32 machine)
{
	u32 i;

	for (i = 0; i < c->nr; i++)
		if (c->member[i].machine == machine)
			return true;
	return false;
}

/* This has to run before leadership returns to the member that has the device open. */
void raftblk_machine_step(struct raftblk_replica *rep)
{
	const struct raftblk_roster *roster = &rep->ini.roster;
	const struct raftblk_config *now = &rep->raft.config;
	struct raftblk_config *config = &rep->scratch.config;
	u64 index;
	int slot;

	if (!raft_leads(&rep->raft) || !roster->self || has_member_on(now, roster->self))
		return;
	slot = raftblk_config_find(now, rep->raft.id);
	if (slot < 0 || roster->stale || raftblk_config_is_joint(now) ||
	    !raftblk_config_has_left(&roster->machines, now->member[slot].machine))
		return;
	*config = *now;
	config->member[slot].machine = roster->self;
	raftblk_propose_config(rep, config, &index);
}
