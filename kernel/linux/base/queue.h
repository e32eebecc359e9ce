/* SPDX-License-Identifier: GPL-2.0 */
/* The module's workqueues.  Each kind of work has its own, so that no kind waits for another. */
#ifndef RAFTBLK_QUEUE_H
#define RAFTBLK_QUEUE_H

struct workqueue_struct;

enum raftblk_wq {
	RAFTBLK_WQ_LOWER,	/* hashing, zeroing and the like, for the lower device */
	RAFTBLK_WQ_LOOK,	/* ending reads into separate pages; never waits for a disk */
	RAFTBLK_WQ_SCAN,	/* trying the I/O of a scan by LVM; waits as long as the volume */
	RAFTBLK_WQ_NET,		/* dialling; only a handshake waits, a few seconds at most */
	RAFTBLK_WQ_SEND,	/* sending on data connections; never waits for a peer */
	RAFTBLK_WQ_RECEIVE,	/* the same for receiving */
	RAFTBLK_WQ_MOVE,	/* moving devices to clients */
	RAFTBLK_WQ_DOWN,	/* taking volumes down */
	RAFTBLK_WQ_COMMAND,	/* commands over netlink */
	RAFTBLK_WQ_CHANGE,	/* those of them that wait for a leader */
	RAFTBLK_WQS
};

extern struct workqueue_struct *raftblk_wq[RAFTBLK_WQS];

/* Return 0 or -ENOMEM.  Call raftblk_queues_destroy() in any case. */
int raftblk_queues_create(void);
void raftblk_queues_destroy(void);

#endif /* RAFTBLK_QUEUE_H */
