/* SPDX-License-Identifier: GPL-2.0 */
/* Starting and stopping a volume's worker. */
#ifndef RAFTBLK_WORKER_H
#define RAFTBLK_WORKER_H

struct raftblk_volume;

int raftblk_worker_start(struct raftblk_volume *vol);

/*
 * Have the worker call raftblk_replica_stop(), which ends everything that waits, and return when
 * the worker has done so.
 */
void raftblk_worker_quiesce(struct raftblk_volume *vol);

/*
 * Wait until the lower device has answered everything, and end the kthread.  Others may still call
 * raftblk_volume_call(), which returns -ESHUTDOWN.
 */
void raftblk_worker_stop(struct raftblk_volume *vol);

#endif /* RAFTBLK_WORKER_H */
