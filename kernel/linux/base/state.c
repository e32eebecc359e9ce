// SPDX-License-Identifier: GPL-2.0
/* Publishing the state of a volume, and reading it. */
#include <linux/jiffies.h>
#include <linux/skbuff.h>
#include <linux/slab.h>

#include "volume.h"

void raftblk_publish_state(struct raftblk_volume *vol)
{
	const struct raftblk_replica *rep = vol->replica;
	const struct raftblk_initiator *ini = vol->ini;
	struct raftblk_state s = {
		.role = rep ? rep->raft.role : RAFT_FOLLOWER,
		.leader = rep ? rep->raft.leader : vol->client->leads,
		.owner = ini->owner.committed.node,
		.fenced = ini->owner.fenced,
		.banned = raftblk_writer_is_banned(&ini->stream.row),
		.removed = ini->removed,
		.diskless = !rep || rep->diskless,
		.shared = ini->stream.shared,
	};

	if (rep) {
		s.term = rep->raft.term;
		s.proving = rep->raft.proof.index;
		s.behind = rep->raft.follow.behind;
		s.incomplete = rep->raft.incomplete;
		s.superseded = rep->raft.recall.superseded;
		s.fault = rep->fault;
		s.readers_keep = !(ini->features & RAFTBLK_FEATURE_WRITERS);
	}
	spin_lock_bh(&vol->state_lock);
	vol->state = s;
	spin_unlock_bh(&vol->state_lock);
}

void raftblk_publish_gate(struct raftblk_volume *vol)
{
	struct raftblk_published_gate *p = &vol->gate;
	struct raftblk_read_gate gate;

	if (!vol->replica)
		return;
	raftblk_replica_gate(vol->replica, &gate);
	if (p->gate.term != gate.term || p->gate.until != gate.until ||
	    p->gate.clean != gate.clean) {
		raw_write_seqcount_begin(&p->seq);
		WRITE_ONCE(p->gate.term, gate.term);
		WRITE_ONCE(p->gate.until, gate.until);
		WRITE_ONCE(p->gate.clean, gate.clean);
		raw_write_seqcount_end(&p->seq);
	}
	/*
	 * Pairs with the barrier in read_seqcount_retry().  Whoever sees what the worker makes
	 * visible after this, such as a completed write, also sees the new gate.
	 */
	smp_wmb();
}

/*
 * If the gate is being changed, return it as shut.  Waiting for the change is not possible,
 * because this may run in an interrupt that has interrupted the change on this very processor.
 */
void raftblk_volume_gate(struct raftblk_volume *vol, struct raftblk_read_gate *gate)
{
	struct raftblk_published_gate *p = &vol->gate;
	unsigned int seq = raw_seqcount_begin(&p->seq);

	gate->term = READ_ONCE(p->gate.term);
	gate->until = READ_ONCE(p->gate.until);
	gate->clean = READ_ONCE(p->gate.clean);
	if (read_seqcount_retry(&p->seq, seq))
		*gate = (struct raftblk_read_gate){ };
	/* The caller's later reads of memory must not be done before the gate is read. */
	smp_rmb();
}

void raftblk_volume_state(struct raftblk_volume *vol, struct raftblk_state *state)
{
	spin_lock_bh(&vol->state_lock);
	*state = vol->state;
	spin_unlock_bh(&vol->state_lock);
}

static u32 ms_since(const unsigned long *waits)
{
	unsigned long since = READ_ONCE(*waits);

	return since ? jiffies_to_msecs(jiffies - since) : 0;
}

u32 raftblk_volume_log_silent(const struct raftblk_volume *vol)
{
	return ms_since(&vol->log_waits);
}

u32 raftblk_volume_disk_silent(const struct raftblk_volume *vol)
{
	u64 reads_since = READ_ONCE(vol->reads_wait);
	u32 ms = ms_since(&vol->disk_waits);

	if (!reads_since || atomic64_read(&vol->direct_reads) == atomic64_read(&vol->direct_begun))
		return ms;
	return max_t(u64, ms, div64_u64(raftblk_now() - reads_since, RAFTBLK_NSEC_PER_MSEC));
}

const char *raftblk_volume_silent_path(const struct raftblk_volume *vol)
{
	return raftblk_volume_log_silent(vol) > raftblk_volume_disk_silent(vol) ?
	       vol->log_path : vol->path;
}

int raftblk_report_alloc(struct raftblk_volume *vol, u32 bytes)
{
	struct raftblk_report *r = kzalloc(sizeof(*r), GFP_KERNEL);

	if (!r)
		return -ENOMEM;
	vol->report = r;
	spin_lock_init(&r->lock);
	r->shown = alloc_skb(bytes, GFP_KERNEL);
	r->draft = alloc_skb(bytes, GFP_KERNEL);
	return r->shown && r->draft ? 0 : -ENOMEM;
}

void raftblk_report_free(struct raftblk_volume *vol)
{
	struct raftblk_report *r = vol->report;

	if (!r)
		return;
	kfree_skb(r->shown);
	kfree_skb(r->draft);
	kfree(r);
}
