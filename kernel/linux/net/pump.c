// SPDX-License-Identifier: GPL-2.0
/*
 * The pump moves the queue of a connection into its socket, in the worker or in a work item.
 *
 * Copying, sealing and TCP are most of what a large write costs the leader.  So each data
 * connection has a work item for them, which runs beside the worker and beside those of other
 * peers.  The worker sends a short queue itself, because that is faster than waking a thread.
 *
 * Only the worker and the item itself queue the item.  When the socket is full, the item ends, and
 * conn_write_space() later wakes the worker.  Nobody waits for longer than a tick.
 */
#include <linux/sched/mm.h>
#include <linux/sizes.h>
#include <linux/tcp.h>
#include <net/sock.h>

#include "../base/queue.h"
#include "../base/task.h"
#include "link.h"

#define SHORT_BYTES	SZ_16K	/* the worker sends a queue that has less */
#define TURN_BYTES	SZ_1M	/* then the item lets others run: one rescuer may serve them all */

static atomic_t resumes;

void raftblk_net_silence(void)
{
	atomic_inc(&resumes);
}

static bool sock_is_idle(const struct raftblk_conn *conn)
{
	return !READ_ONCE(tcp_sk(conn->sock->sk)->packets_out);
}

/*
 * The socket accepts no data.  If its buffer is full, or if packets were in flight all along, do
 * nothing: acknowledgements will come, and conn_write_space() then wakes the worker.  Otherwise TCP
 * had no memory for a packet, and perhaps no acknowledgement will come.  Then TCP may never call
 * conn_write_space(), and the connection would hang.  Or TCP may call it after each attempt, and
 * the pump would spin.  So wait for a tick, in which others can free memory, and try again.
 */
static void pump_refused(struct raftblk_conn *conn, bool was_idle)
{
	if (!(was_idle || sock_is_idle(conn)) || !sk_stream_memory_free(conn->sock->sk))
		return;
	schedule_timeout_idle(1);
	set_bit(CONN_WRITABLE, &conn->flags);
	raftblk_group_kick(conn->net->grp);
}

/* Send one piece.  Return its length, or 0 if nothing can be sent now. */
static u32 pump_step(struct raftblk_conn *conn)
{
	struct raftblk_pump *pump = &conn->pump;
	bool was_idle;
	int ret;

	lockdep_assert_held(&pump->lock);
	/*
	 * Clear the bit first, so that room that appears from now on is noticed.  The barrier in
	 * this pairs with that in conn_signal().
	 */
	if (pump->error || !raftblk_tx_is_due(&conn->tx) ||
	    !test_and_clear_bit(CONN_WRITABLE, &conn->flags))
		return 0;
	was_idle = sock_is_idle(conn);
	ret = pump->resumes == atomic_read(&resumes) ? raftblk_tx_step(&conn->tx, &conn->stream) :
						       -ESTALE;
	if (ret > 0) {
		set_bit(CONN_WRITABLE, &conn->flags);
		return ret;
	}
	if (ret == -EAGAIN) {
		pump_refused(conn, was_idle);
	} else {
		WRITE_ONCE(pump->error, ret);
		raftblk_group_kick(conn->net->grp);
	}
	return 0;
}

/* ---- the work item ---- */

static void pump_tell_room(struct raftblk_conn *conn)
{
	/* tx.sent must be visible before the bit is read; pairs with pump_await_room() */
	smp_mb();
	if (test_and_clear_bit(CONN_FULL, &conn->flags))
		raftblk_group_kick(conn->net->grp);
}

static void pump_work(struct work_struct *work)
{
	struct raftblk_conn *conn = container_of(work, struct raftblk_conn, pump.work);
	unsigned int noreclaim = memalloc_noreclaim_save();
	u32 bytes = 0, piece, sent;

	mutex_lock(&conn->pump.lock);
	do {
		sent = conn->tx.sent;
		piece = pump_step(conn);
		bytes += piece;
		if (conn->tx.sent != sent)
			pump_tell_room(conn);
	} while (piece && bytes < TURN_BYTES);
	mutex_unlock(&conn->pump.lock);
	if (piece)
		queue_work(raftblk_wq[RAFTBLK_WQ_SEND], work);
	memalloc_noreclaim_restore(noreclaim);
}

void raftblk_pump_init(struct raftblk_pump *pump)
{
	mutex_init(&pump->lock);
	INIT_WORK(&pump->work, pump_work);
	pump->resumes = atomic_read(&resumes);
}

/* The worker flushes no more, and cancel_work_sync() keeps the item from queueing itself. */
void raftblk_pump_stop(struct raftblk_pump *pump)
{
	cancel_work_sync(&pump->work);
	mutex_destroy(&pump->lock);
}

/* ---- the worker ---- */

/* Send without the item.  Return false if that is too much work, or if the item is sending. */
static bool pump_try_here(struct raftblk_conn *conn)
{
	if (conn->role == RAFTBLK_CONN_DATA && conn->tx.bytes >= SHORT_BYTES)
		return false;
	if (!mutex_trylock(&conn->pump.lock))
		return false;
	while (pump_step(conn))
		;
	mutex_unlock(&conn->pump.lock);
	return true;
}

/* Either the next raftblk_tx_collect() finds room, or the item finds the bit when it makes some. */
static void pump_await_room(struct raftblk_conn *conn)
{
	set_bit(CONN_FULL, &conn->flags);
	/* pairs with pump_tell_room() */
	smp_mb__after_atomic();
}

int raftblk_conn_flush(struct raftblk_conn *conn)
{
	bool was_full = !raftblk_conn_may_send(conn);
	bool news = raftblk_tx_release(&conn->tx);

	/* What the item has sent must not make the queue seem long. */
	raftblk_tx_collect(&conn->tx, conn->stat);
	/* Without CONN_WRITABLE, the item is in the middle of a step, or the socket is full. */
	if ((news || test_bit(CONN_WRITABLE, &conn->flags)) && !pump_try_here(conn))
		queue_work(raftblk_wq[RAFTBLK_WQ_SEND], &conn->pump.work);
	if (was_full)
		pump_await_room(conn);
	raftblk_tx_collect(&conn->tx, conn->stat);
	/* The replica makes no message for a full queue.  So ask it again when there is room. */
	if (was_full && raftblk_conn_may_send(conn))
		raftblk_group_kick(conn->net->grp);
	return READ_ONCE(conn->pump.error);
}
