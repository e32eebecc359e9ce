// SPDX-License-Identifier: GPL-2.0
/* Publishing the state of a group, and reading it. */
#include <linux/jiffies.h>

#include "copy.h"
#include "trace.h"

void raftblk_publish_state(struct raftblk_group *grp)
{
	const struct raftblk_initiator *ini = grp->ini;
	struct raftblk_state s = {
		.owner = ini->owner.committed.node,
		.blind_since = ini->read.blind_since,
		.fenced = ini->owner.fenced,
		.banned = raftblk_writer_is_banned(&ini->stream.row),
		.removed = ini->removed,
		.shared = ini->stream.shared,
		.writeback = ini->writeback,
	};

	grp->ops->state(grp, &s);
	WRITE_ONCE(grp->may_cache, raftblk_node_call(grp->ini, may_cache));
	spin_lock_bh(&grp->state_lock);
	grp->state = s;
	spin_unlock_bh(&grp->state_lock);
}

void raftblk_publish_gate(struct raftblk_group *grp)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);
	struct raftblk_published_gate *p = &copy->gate;
	struct raftblk_read_gate gate;

	/* The core has no tracepoints.  But a commit has no effect before the gate shows it. */
	if (copy->traced_commit != copy->replica.raft.commit) {
		copy->traced_commit = copy->replica.raft.commit;
		trace_raftblk_commit(copy, copy->traced_commit);
	}
	raftblk_replica_gate(&copy->replica, &gate);
	if (p->gate.term != gate.term || p->gate.until != gate.until ||
	    p->gate.epoch != gate.epoch || p->gate.clean != gate.clean) {
		raw_write_seqcount_begin(&p->seq);
		WRITE_ONCE(p->gate.term, gate.term);
		WRITE_ONCE(p->gate.until, gate.until);
		WRITE_ONCE(p->gate.epoch, gate.epoch);
		WRITE_ONCE(p->gate.clean, gate.clean);
		raw_write_seqcount_end(&p->seq);
	}
	if (atomic_read(&copy->lend_room) != gate.lend)
		atomic_set(&copy->lend_room, gate.lend);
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
void raftblk_copy_gate(struct raftblk_copy *copy, struct raftblk_read_gate *gate)
{
	struct raftblk_published_gate *p = &copy->gate;
	unsigned int seq = raw_seqcount_begin(&p->seq);

	gate->term = READ_ONCE(p->gate.term);
	gate->until = READ_ONCE(p->gate.until);
	gate->epoch = READ_ONCE(p->gate.epoch);
	gate->clean = READ_ONCE(p->gate.clean);
	if (read_seqcount_retry(&p->seq, seq))
		*gate = (struct raftblk_read_gate){ };
	/* The caller's later reads of memory must not be done before the gate is read. */
	smp_rmb();
}

void raftblk_group_state(struct raftblk_group *grp, struct raftblk_state *state)
{
	spin_lock_bh(&grp->state_lock);
	*state = grp->state;
	spin_unlock_bh(&grp->state_lock);
}

static u32 ms_since(const unsigned long *waits)
{
	unsigned long since = READ_ONCE(*waits);

	return since ? jiffies_to_msecs(jiffies - since) : 0;
}

struct raftblk_silence raftblk_copy_silence(struct raftblk_group *grp)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);
	u64 reads_since = READ_ONCE(copy->reads_wait);
	struct raftblk_silence s = {
		.disk_ms = ms_since(&copy->disk_waits),
		.log_ms = ms_since(&copy->log_waits),
		.has_log = copy->log_path,
	};

	if (reads_since && atomic64_read(&copy->direct_reads) != atomic64_read(&copy->direct_begun))
		s.disk_ms = max_t(u64, s.disk_ms,
				  div64_u64(raftblk_now() - reads_since, RAFTBLK_NSEC_PER_MSEC));
	s.path = s.log_ms > s.disk_ms ? copy->log_path : copy->path;
	return s;
}
