// SPDX-License-Identifier: GPL-2.0
/* The leader names a boundary, after which a member begins its log again.  See catchup.h. */
#include "sync.h"

/*
 * A witness fetches no data, so its boundary need not be applied here.  Writes wait until it has
 * the entries after the boundary, so name the newest committed entry.  That is possible if only
 * writes are left to apply, because they change nothing in a boundary but the table of writers.
 */
static u64 witness_boundary(const struct raftblk_replica *rep)
{
	if (!rep->applied.index || raftblk_replica_is_witness(rep))
		return 0;
	return rep->changed <= rep->applied.index ? rep->followed : rep->applied.index;
}

void raftblk_boundary_step(struct raftblk_replica *rep)
{
	u64 index = witness_boundary(rep);

	raft_set_boundary(&rep->raft, index, rep->changed <= index ? rep->changed : 0);
}

/* Only a leader answers.  If this member does not lead, the requester will ask again. */
void raftblk_receive_catchup_req(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	rep->owed[slot].boundary = rep->raft.role == RAFT_LEADER ? m->ctx : 0;
}

/* Make the message a BOUNDARY, which has the sections.  Return false if memory is short. */
static bool put_sections(struct raftblk_replica *rep, struct raftblk_msg *m)
{
	struct raftblk_wire_boundary_sections *b = &rep->scratch.body.boundary;
	u32 crc;

	m->payload = raftblk_sections_pack(rep, &m->bytes, &crc);
	m->type = RAFTBLK_MSG_BOUNDARY;
	m->body_bytes = sizeof(*b);
	b->crc = cpu_to_le32(crc);
	b->reserved = 0;
	return m->payload;
}

/*
 * Name a boundary: the last entry that is applied here.  It is committed, and all later entries are
 * in the log, because only entries up to the checkpoint are dropped.
 */
static bool poll_boundary(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_wire_boundary *b = &rep->scratch.body.boundary.boundary;
	u64 index = raft_may_rest(&rep->raft, slot) ? witness_boundary(rep) : rep->applied.index;
	bool packed;

	/* Sections are payload, so they need the data connection. */
	if (rep->applied.sections.bytes && !(rep->idle.ready & (1U << (16 + slot))))
		return false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_CATCHUP_RESP, slot);
	m->ctx = rep->owed[slot].boundary;
	rep->owed[slot].boundary = 0;
	/*
	 * A witness does not name a boundary.  If it did, the requester would begin to catch up,
	 * and give up a data area that is old but complete.  Then the requester might find no
	 * member that can send the missing data, because a witness has none.
	 */
	if (!rep->applied.index || raftblk_replica_is_witness(rep)) {
		m->status = EAGAIN;
		return true;
	}
	m->body_bytes = sizeof(*b);
	if (index == rep->applied.index)
		raftblk_apply_seal(rep);
	else
		raftblk_apply_seal_ahead(rep);
	packed = !rep->applied.sections.bytes || put_sections(rep, m);
	raftblk_apply_seal(rep);
	if (!packed)
		return false;
	raft_boundary_named(&rep->raft, slot, index);
	raft_copy_returns(&rep->raft, rep->now, slot);
	m->index = index;
	m->log_term = index == rep->applied.index ? rep->applied.term :
						    raftblk_log_term(&rep->log, index);
	memset(b, 0, sizeof(*b));
	b->owner_node = cpu_to_le32(rep->applied.owner.node);
	b->owner_token = cpu_to_le64(rep->applied.owner.token);
	b->volume_sectors = cpu_to_le64(rep->applied.volume_sectors);
	b->config_index = cpu_to_le64(rep->applied.config.index);
	raftblk_config_encode(&rep->applied.config, &b->config);
	m->body = b;
	return true;
}

bool raftblk_boundary_answer(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	if (rep->raft.role != RAFT_LEADER)
		rep->owed[slot].boundary = 0;
	return rep->owed[slot].boundary && poll_boundary(rep, slot, m);
}
