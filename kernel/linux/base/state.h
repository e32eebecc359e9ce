/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What others see of a group.  Only the worker may look at the core, so it publishes the
 * state for others to read.
 */
#ifndef RAFTBLK_STATE_H
#define RAFTBLK_STATE_H

#include <linux/cache.h>
#include <linux/seqlock.h>
#include <linux/spinlock.h>

#include "../../core/replica/replica.h"

struct raftblk_group;
struct sk_buff;

/**
 * struct raftblk_state - copy of a replica's state that anybody may read at any time
 *
 * The worker updates the copy in each of its rounds, and before it reports an event.
 */
struct raftblk_state {
	enum raft_role role;
	u64 term;
	u32 leader;		/* node id, 0: unknown */
	u32 owner;		/* id of the node that has the device open for writing, 0: none */
	u64 blind_since;	/* raftblk_now() since when no read is answered; 0: one can be */
	bool fenced;		/* may no longer write, so I/O fails until the device is closed */
	bool banned;		/* cut off by 'raftblk fence' */
	bool proving;		/* may have lost acknowledged entries, so its vote is restricted */
	bool behind;		/* needs entries that the leader's log no longer has */
	bool disk_slow;		/* has handed leadership over because of its disk */
	bool incomplete;	/* catching up: parts of the data area are out of date */
	bool removed;		/* no longer takes part: has left the volume, or is superseded */
	bool superseded;	/* also runs on another machine, where it was started later */
	int fault;		/* 0, or -errno: the member has stopped */
	bool diskless;		/* it has stopped, but I/O goes on through the leader */
	bool shared;		/* several machines may write */
	bool writeback;		/* the setting "cache" */
	bool readers_keep;	/* as in 0.1, the right to write ends with the last opener */
};

/* Does every request fail until the device is closed? */
static inline bool raftblk_state_fails_io(const struct raftblk_state *s)
{
	return s->fenced || (s->fault && !s->diskless);
}

/**
 * struct raftblk_silence - for how long devices have completed nothing of what is in flight
 * @disk_ms, @log_ms: for the lower device and the log device; 0 if nothing is in flight
 * @has_log: there is a log device
 * @path: of the one that has been silent for longer
 */
struct raftblk_silence {
	u32 disk_ms;
	u32 log_ms;
	bool has_log;
	const char *path;
};

#define RAFTBLK_NETLINK_STATE_MAX	22752	/* maximum bytes of a volume's state in a message */
#define RAFTBLK_NETLINK_OVERVIEW_MAX	3584	/* the same for the client of a shard */

/**
 * struct raftblk_report - the last published state
 * @lock: protects @shown
 * @shown: the published state
 * @draft: buffer for the next version; only the worker uses it and the fields below
 * @at: when @shown was written, in raftblk_now() time
 * @round: number of the worker's last round at that time
 * @leaderless_at: client: since when no published state has had a leader; 0: the last one had
 */
struct raftblk_report {
	spinlock_t lock;
	struct sk_buff *shown;
	struct sk_buff *draft;
	u64 at;
	u64 round;
	u64 leaderless_at;
};

/* Worker only: update the copy of the state that raftblk_group_state() returns. */
void raftblk_publish_state(struct raftblk_group *grp);

/* Copy grp->state to @state.  Process context or softirq. */
void raftblk_group_state(struct raftblk_group *grp, struct raftblk_state *state);

#endif /* RAFTBLK_STATE_H */
