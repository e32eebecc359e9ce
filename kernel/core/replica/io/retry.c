// SPDX-License-Identifier: GPL-2.0
/* Repairs of lost blocks that no read has asked for: for a write, and from time to time. */
#include "io.h"

/*
 * The first pause between two attempts to get the lost blocks from other members, in election
 * times, and the longest pause.  They are long because the disk tries the blocks again each time.
 * That may take many seconds for each sector, and the disk does nothing else meanwhile.
 */
#define RETRY_PATIENCE	30
#define RETRY_NS_MAX	(3600 * RAFTBLK_NSEC_PER_SEC)

/*
 * May this write be proposed?  If it writes only a part of a lost block, the rest of the block is
 * still missing, so the new data could not be read either.  Then the write fails, as on a disk with
 * larger sectors, unless the block can be repaired, or an earlier write that is not applied yet
 * covers it.
 * Return: 0; -EAGAIN while other members are asked for the block; -EIO if none has it, or if this
 * disk could not write it when another member had sent it.
 */
int raftblk_lost_check(struct raftblk_replica *rep, const struct raftblk_req *req)
{
	const struct raftblk_lost_chunk *c;
	u64 part;
	u32 i;

	for (i = 0; i < rep->lost.list.nr; i++) {
		c = &rep->lost.list.at[i];
		part = c->blocks & raftblk_chunk_touched(rep, c->chunk, req->sector, req->nsect) &
		       ~raftblk_chunk_covered(rep, c->chunk, req->sector, req->nsect);
		if (part)
			part &= ~raftblk_chunk_rewritten(rep, c->chunk, rep->applied.index,
							 rep->log.last);
		if (part & (c->gone | c->unwritable))
			return -EIO;
		if (part) {
			raftblk_repair_blocks(rep, c->chunk, part & -part, false);
			return -EAGAIN;
		}
	}
	return 0;
}

/*
 * Ask the other members for the lost blocks, one chunk after the other.  Then pause, and start
 * over.  The pause becomes longer each time.
 */
void raftblk_lost_step(struct raftblk_replica *rep)
{
	const struct raftblk_lost *l = &rep->lost.list;
	struct raftblk_retry *r = &rep->retry;

	if (r->hopes != rep->lost.hopes) {
		r->hopes = rep->lost.hopes;
		r->pause_ns = RETRY_PATIENCE * raftblk_catchup_patience(rep);
		r->at = rep->now;
		r->next = 0;
	}
	if (!l->nr || !raftblk_due(rep, r->at) || raftblk_repair_find(rep, r->chunk))
		return;
	if (r->next >= l->nr) {
		r->next = 0;
		r->at = raftblk_remind(rep, rep->now + r->pause_ns);
		r->pause_ns = min(2 * r->pause_ns, RETRY_NS_MAX);
		return;
	}
	r->chunk = l->at[r->next].chunk;
	if (raftblk_repair_blocks(rep, r->chunk, l->at[r->next].blocks, true))
		r->next++;
}
