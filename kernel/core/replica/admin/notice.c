// SPDX-License-Identifier: GPL-2.0
/* The leader puts the owner's notice into the log.  io/lease.c honours it. */
#include "admin.h"

/* Return 0 also if the log has this notice already. */
static int notice_propose(struct raftblk_replica *rep, u64 token, const struct raftblk_notice *n)
{
	struct raftblk_disk_notice d = {
		.token = cpu_to_le64(token),
		.flags = cpu_to_le32((n->ready ? RAFTBLK_NOTICE_F_READY : 0) |
				     (n->exports ? RAFTBLK_NOTICE_F_EXPORT : 0)),
	};
	u32 bytes, wait_ms = min_t(u32, n->wait_ms, RAFTBLK_NOTICE_WAIT_MAX);
	__le64 list[1 + sizeof(d) / sizeof(__le64)] = { };
	struct raftblk_notice old;
	u64 index;

	if (raftblk_sections_notice(&rep->applied.sections, token, &old) &&
	    old.wait_ms >= wait_ms && old.ready == n->ready && old.exports == n->exports)
		return raftblk_sections_are_newest(rep) ? 0 : -EAGAIN;
	/* The owner may rely on the old time until it has learned the new one, so it only grows. */
	d.wait_ms = cpu_to_le32(max(wait_ms, old.wait_ms));
	bytes = raftblk_section_encode(list, RAFTBLK_SECTION_NOTICE, &d, sizeof(d));
	raftblk_apply_hurry(rep);
	return raftblk_sections_propose(rep, 0, list, bytes, &index);
}

int raftblk_replica_give_notice(struct raftblk_replica *rep, u64 now,
				const struct raftblk_notice *n)
{
	bool leads = raft_leads(&rep->raft) && !raftblk_replica_halted(rep);

	raftblk_replica_wake(rep, now);
	if (!(rep->ini.features & RAFTBLK_FEATURE_SECTIONS))
		return -EOPNOTSUPP;
	if (!raftblk_ini_give_notice(&rep->ini, now, n) && !leads)
		return 0;
	if (!rep->ini.owner.token || rep->ini.owner.token != rep->track.writers.owner.token)
		return -EPERM;
	return leads ? notice_propose(rep, rep->ini.owner.token, n) : -EAGAIN;
}

void raftblk_notice_step(struct raftblk_replica *rep)
{
	const struct raftblk_owner *owner = &rep->track.writers.owner;
	const struct raftblk_lease *own = &rep->ini.owner.lease;
	const struct raftblk_sender *s;

	if (!raftblk_ini_has_leases(&rep->ini) || !raftblk_replica_admits_others(rep))
		return;
	if (owner->node == rep->raft.id) {
		/* An earlier leader of release 0.4 has left the export out of the notice. */
		if (own->notice.exports && own->token == owner->token)
			notice_propose(rep, owner->token, &own->notice);
		return;
	}
	s = raftblk_sender_find(rep, owner->node);
	if (s && s->owed && s->wish.wait_ms && s->wish.token == owner->token)
		notice_propose(rep, owner->token, &(struct raftblk_notice){
			s->wish.wait_ms, s->wish.ready, s->wish.exports });
}

int raftblk_owner_notice(struct raftblk_replica *rep, struct raftblk_notice *n)
{
	const struct raftblk_owner *owner = &rep->track.writers.owner;

	if (!raftblk_sections_are_newest(rep)) {
		raftblk_apply_hurry(rep);
		return -EAGAIN;
	}
	return owner->node && raftblk_sections_notice(&rep->applied.sections, owner->token, n);
}

/*
 * The host of an export would not learn that a take-over has lost cached writes, and it takes an
 * error for final.  The notice outlasts a dead owner, so this also holds until the take-over.
 */
int raftblk_check_unexported(struct raftblk_replica *rep)
{
	struct raftblk_notice n;
	int given = raftblk_owner_notice(rep, &n);

	if (given < 0)
		return given;
	return given && n.exports ? -EBUSY : 0;
}
