// SPDX-License-Identifier: GPL-2.0
/* What all messages of the replica have in common. */
#include "common.h"

/* Return the place of the leader in raft.config.member; -1: none, or this member leads. */
int raftblk_replica_leader_slot(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (!r->leader || r->leader == r->id)
		return -1;
	return max(raftblk_config_find(&r->config, r->leader), -1);
}

bool raftblk_user_is_ready(const struct raftblk_replica *rep, u32 ready, u32 id, u32 role)
{
	int slot = raftblk_config_find(&rep->raft.config, id);

	if (slot >= 0)
		return ready & (1U << (16 * role + slot));
	return raftblk_is_client(id) && rep->params.reaches && rep->params.reaches(rep, id, role);
}

void raftblk_replica_msg_to(const struct raftblk_replica *rep, struct raftblk_msg *m, u8 type,
			    u32 id)
{
	memset(m, 0, sizeof(*m));
	m->type = type;
	m->from = rep->raft.id;
	m->to = id;
	m->term = rep->raft.term;
	m->life = rep->raft.recall.life;
}

/*
 * The configuration has changed, so rep->owed[i] may belong to another member now.  Clear all of
 * them.  Nothing is lost, because members repeat requests that are not answered.
 */
void raftblk_owed_clear(struct raftblk_replica *rep)
{
	memset(rep->owed, 0, sizeof(rep->owed));
}
