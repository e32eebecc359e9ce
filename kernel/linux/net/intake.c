// SPDX-License-Identifier: GPL-2.0
/*
 * The intake receives on a busy data connection, in a work item.
 *
 * TCP, decrypting and checking are half of what a write costs a follower.  So the worker lends the
 * receiving half of a connection to its item while the messages are long.  The item queues whole
 * messages for the worker.  Short messages stay with the worker, because that is faster than waking
 * two threads.
 *
 * The item handles only the plain case.  It gives the connection back when the messages get short,
 * its queue is full, memory is short, or the connection has failed.  So it waits for nothing, and
 * only the worker uses the reserve.
 */
#include <linux/sched/mm.h>
#include <linux/slab.h>

#include "../base/queue.h"
#include "../base/task.h"
#include "link.h"

#define QUEUE_BYTES	SZ_1M	/* the last message may exceed this */
#define TURN_BYTES	SZ_1M	/* then the item lets others run: one rescuer may serve them all */

/**
 * struct queued_msg - a message that waits for the worker
 * @node: in intake->queue
 * @received: bytes that were read since the message before
 * @memory: what it counts in intake->queued
 * @msg: the message, which owns its payloads
 * @rest: its entries or its body
 */
struct queued_msg {
	struct llist_node node;
	u32 received;
	u32 memory;
	struct raftblk_msg msg;
	u8 rest[] __aligned(8);
};

/* ---- the work item ---- */

/* Move the whole message in conn->rx to the queue.  Return 0 or -ENOBUFS. */
static int intake_queue(struct raftblk_conn *conn)
{
	struct raftblk_rx *rx = &conn->rx;
	u32 i, rest = rx->msg.ent ? rx->msg.nr * sizeof(*rx->ent) : rx->msg.body_bytes;
	struct queued_msg *q = kmalloc(sizeof(*q) + rest, RAFTBLK_GFP_EASY);

	if (!q)
		return -ENOBUFS;
	q->memory = sizeof(*q) + rest;
	for (i = 0; i < rx->nr; i++)
		q->memory += PAGE_ALIGN(rx->ent[i].bytes);
	q->received = rx->received;
	rx->received = 0;
	q->msg = *raftblk_rx_take(rx);
	if (q->msg.ent)
		q->msg.ent = memcpy(q->rest, q->msg.ent, rest);
	else if (q->msg.body)
		q->msg.body = memcpy(q->rest, q->msg.body, rest);
	atomic_add(q->memory, &conn->intake.queued);
	if (llist_add(&q->node, &conn->intake.queue))
		raftblk_group_kick(conn->net->grp);
	return 0;
}

/* Return -EAGAIN if the item keeps the connection. */
static int intake_turn(struct raftblk_conn *conn)
{
	u32 bytes = 0;
	int ret = 0;

	while (!ret && raftblk_rx_is_bulk(&conn->rx) &&
	       atomic_read(&conn->intake.queued) < QUEUE_BYTES) {
		if (bytes >= TURN_BYTES) {
			raftblk_intake_wake(&conn->intake);
			return -EAGAIN;
		}
		ret = raftblk_rx_step(conn, false);
		if (ret == RX_WHOLE) {
			bytes += conn->rx.received;
			ret = intake_queue(conn);
		}
		cond_resched();
	}
	return ret;
}

static void intake_work(struct work_struct *work)
{
	struct raftblk_conn *conn = container_of(work, struct raftblk_conn, intake.work);
	unsigned int noreclaim;
	int err;

	/* A callback may have queued the item just before it gave the connection back. */
	if (!test_bit_acquire(CONN_LENT, &conn->flags))
		return;
	noreclaim = memalloc_noreclaim_save();
	err = intake_turn(conn);
	memalloc_noreclaim_restore(noreclaim);
	if (err == -EAGAIN)
		return;
	if (err == -ENOBUFS)
		conn->rx.average = 0;	/* so the worker keeps the connection for this message */
	else
		conn->intake.error = err;
	clear_bit_unlock(CONN_LENT, &conn->flags);
	raftblk_group_kick(conn->net->grp);
}

void raftblk_intake_init(struct raftblk_intake *intake)
{
	INIT_WORK(&intake->work, intake_work);
}

void raftblk_intake_wake(struct raftblk_intake *intake)
{
	queue_work(raftblk_wq[RAFTBLK_WQ_RECEIVE], &intake->work);
}

void raftblk_intake_stop(struct raftblk_intake *intake)
{
	struct queued_msg *q, *next;

	cancel_work_sync(&intake->work);
	llist_for_each_entry_safe(q, next, llist_del_all(&intake->queue), node) {
		raftblk_msg_release(&q->msg, raftblk_payload_put);
		kfree_sensitive(q);
	}
}

/* ---- the worker ---- */

static void intake_lend(struct raftblk_conn *conn)
{
	conn->intake.in_use = true;
	smp_mb__before_atomic();	/* pairs with test_bit_acquire() in intake_work() */
	set_bit(CONN_LENT, &conn->flags);
	raftblk_intake_wake(&conn->intake);
}

static void intake_collect(struct raftblk_conn *conn, s64 *budget)
{
	struct raftblk_intake *intake = &conn->intake;
	struct queued_msg *q, *next;
	struct llist_node *oldest;

	/* Read the bit first.  If it is clear, the queue has all that the item has received. */
	intake->in_use = test_bit_acquire(CONN_LENT, &conn->flags);
	oldest = llist_reverse_order(llist_del_all(&intake->queue));
	llist_for_each_entry_safe(q, next, oldest, node) {
		conn->stat->rx_bytes += q->received;
		*budget -= q->received;
		raftblk_conn_deliver(conn, &q->msg);
		atomic_sub(q->memory, &intake->queued);
		memzero_explicit(q->rest, q->msg.body_bytes);
		kfree(q);
	}
}

int raftblk_conn_receive(struct raftblk_conn *conn, s64 *budget)
{
	int ret;

	if (conn->intake.in_use) {
		if (*budget <= 0)
			return 1;
		intake_collect(conn, budget);
		if (conn->intake.in_use)
			return 0;
		if (conn->intake.error)
			return conn->intake.error;
	}
	ret = raftblk_conn_receive_here(conn, budget);
	if (ret < 0 || !raftblk_rx_is_bulk(&conn->rx))
		return ret;
	intake_lend(conn);
	return 0;
}
