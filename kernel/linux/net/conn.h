/* SPDX-License-Identifier: GPL-2.0 */
/*
 * An established connection.  It belongs to the group's worker, which never blocks on its socket.
 * Work items may send and receive in the worker's place, see pump.c and intake.c.
 *
 * The work that did the handshake creates the connection (raftblk_conn_create) and puts it into
 * net->incoming.  There, a newer connection replaces an older one with the same peer and role.  The
 * worker takes the connection over (raftblk_conn_attach), and closes it in the end
 * (raftblk_conn_close).  When the volume is taken down and the worker no longer touches
 * connections, raftblk_net_stop() closes those that are left.
 *
 * The socket's callbacks run in softirq.  They find the connection through sk_user_data under
 * sk_callback_lock, set a bit in conn->flags and wake the worker or the intake.
 */
#ifndef RAFTBLK_CONN_H
#define RAFTBLK_CONN_H

#include <linux/bvec.h>
#include <linux/llist.h>
#include <linux/sizes.h>
#include <linux/workqueue.h>

#include "../base/payload.h"
#include "stream.h"

struct raftblk_net;
struct raftblk_net_stat;
struct sock;
struct socket;

/* bits of struct raftblk_conn.flags */
#define CONN_READABLE	0	/* there may be data, the end of the stream or an error to read */
#define CONN_WRITABLE	1	/* there may be room to write */
#define CONN_FULL	2	/* the worker waits for room in the queue */
#define CONN_LENT	3	/* the intake receives.  The worker sets it, the intake clears it */

/*
 * Limits for the messages that wait to be sent.  If a limit is reached, no new message is made
 * until there is room, see raftblk_net_ready().
 */
#define CONN_CONTROL_MSGS	32
#define CONN_DATA_MSGS		16
#define CONN_DATA_BYTES		(2U << 20)	/* the last message may exceed this */

/* The intake receives while messages have this much payload on average. */
#define CONN_BULK_BYTES		(12 * SZ_1K)

/**
 * struct raftblk_rx - state of receiving.  CONN_LENT says who owns it and the stream's @in
 * @buf: bytes read ahead, of which [@head, @tail) are not processed yet.  Messages in it are
 *	aligned to 8 bytes, because the lengths of all their parts are multiples of 8
 * @payloads: header and body of @msg have arrived, and its payloads are being received
 * @msg: the message that is being received.  While @payloads is set, nothing is read into @buf,
 *	because msg.body points into it
 * @ent: the @nr entries of the message (data connections only).  A DATA message has no entries, so
 *	its content is received like the payload of a single entry.  While @payloads is set, this
 *	connection holds references to the payloads in @ent
 * @cur: entry whose payload comes next
 * @off: bytes of that payload received so far
 * @crc: CRC of those bytes
 * @received: bytes that were read, and are not in the link's counters yet
 * @average: bytes of payload in the last few messages
 */
struct raftblk_rx {
	u8 *buf;
	u32 head;
	u32 tail;
	bool payloads;
	struct raftblk_msg msg;
	struct raftblk_entry *ent;
	u32 nr;
	u32 cur;
	u32 off;
	u32 crc;
	u32 received;
	u32 average;
};

/**
 * struct raftblk_intake - receives in the worker's place
 * @work: the item that does so
 * @queue: whole messages for the worker, newest first
 * @queued: their memory in bytes
 * @error: 0, or why nothing more can be received.  CONN_LENT says who owns it
 * @in_use: the worker has not yet seen the connection come back.  Only the worker uses it
 */
struct raftblk_intake {
	struct work_struct work;
	struct llist_head queue;
	atomic_t queued;
	int error;
	bool in_use;
};

/**
 * struct raftblk_out - a message to be sent
 * @head_bytes: length of header and body
 * @bytes: length including payloads
 * @nr: number of payloads
 * @reserved: some of them may have pages from the reserve
 */
struct raftblk_out {
	u32 head_bytes;
	u32 bytes;
	u32 nr;
	bool reserved;
};

/**
 * struct raftblk_tx - messages to be sent, first in, first out
 *
 * All memory is allocated at the start, so raftblk_conn_send() always has enough.
 *
 * Messages have running numbers, which wrap: @oldest <= @sent <= @next <= @released <= @end.
 *
 * @out: ring with room for @size messages (a power of 2), each at its number modulo @size
 * @heads: headers and bodies of the messages in the ring, with @head_cap bytes of room per message
 * @payload: references to the payloads of the messages in the ring, with room for
 *	RAFTBLK_MSG_MAX_ENTRIES per message (data connections only).  A reference is dropped as soon
 *	as the socket has taken the whole payload.  The network stack may read the pages again
 *	later, but it has its own references to them, and their content does not change
 *
 * The worker writes these:
 * @oldest, @end: the messages in the ring
 * @bytes: their length
 * @released: those before this one may leave.  The pump looks at no others
 *
 * The pump writes these:
 * @sent: the messages before this one need nothing more, so their places may be used again
 * @next: the message that the stream takes next
 * @off: how many bytes of it the stream has taken
 * @cur: which of its payloads the stream takes next
 * @cur_off: how many bytes of that payload the stream has taken
 */
struct raftblk_tx {
	struct raftblk_out *out;
	u8 *heads;
	struct raftblk_payload **payload;
	u32 size;
	u32 head_cap;

	u32 oldest;
	u32 end;
	u32 bytes;
	u32 released;

	u32 sent;
	u32 next;
	u32 off;
	u32 cur;
	u32 cur_off;
};

/**
 * struct raftblk_pump - moves messages from the queue to the socket
 * @lock: held by who runs it: the worker or @work.  Protects the pump's fields of struct
 *	raftblk_tx, and the sending half of the stream
 * @work: sends in the worker's place; data connections only
 * @resumes: how often the machine had been set back when the connection was made
 * @error: 0, or why nothing more can be sent.  Set under @lock
 */
struct raftblk_pump {
	struct mutex lock;	/* see above */
	struct work_struct work;
	int resumes;
	int error;
};

/**
 * struct raftblk_conn - an established connection to a peer
 * @role: RAFTBLK_CONN_CONTROL or _DATA
 * @peer: node id, authenticated
 * @incarnation: incarnation of the peer, authenticated
 * @greeting: greeting of the peer
 * @life: this member's life at the handshake: a number that changes with each start of the member
 * @number: of the secret that the peer has proved to have
 * @wanted_plain: this member had encrypt=off at the handshake
 * @exposed: its bytes may cross a network in the clear
 * @flags: CONN_*
 * @node: in net->incoming
 * @since: jiffies when it was established
 * @saved_data_ready ...: the socket's original callbacks; NULL until ours are installed
 * @stat: counters of the link, from when the worker takes the connection over
 */
struct raftblk_conn {
	struct raftblk_net *net;
	struct socket *sock;
	u8 role;
	u32 peer;
	u8 incarnation[16];
	struct raftblk_greeting greeting;
	u64 life;
	u32 number;
	bool wanted_plain;
	bool exposed;
	unsigned long flags;
	struct list_head node;
	unsigned long since;

	void (*saved_data_ready)(struct sock *sk);
	void (*saved_write_space)(struct sock *sk);
	void (*saved_state_change)(struct sock *sk);

	struct raftblk_byte_stream stream;
	struct raftblk_rx rx;
	struct raftblk_intake intake;
	struct raftblk_tx tx;
	struct raftblk_pump pump;
	struct raftblk_net_stat *stat;
};

/* conn.c */

/* Make a connection that owns @sock, or return NULL if there is no memory.  May sleep. */
struct raftblk_conn *raftblk_conn_create(struct raftblk_net *net, struct socket *sock,
					 const struct raftblk_handshake *h);

/* Worker: install the callbacks. */
void raftblk_conn_attach(struct raftblk_conn *conn);

/* Close and free the connection.  After that, no callback or work item uses it.  May sleep. */
void raftblk_conn_close(struct raftblk_conn *conn);

/* recv.c */

int raftblk_rx_init(struct raftblk_rx *rx, u8 role);
void raftblk_rx_exit(struct raftblk_rx *rx);	/* also if raftblk_rx_init() has failed */

#define RX_WHOLE	1

/*
 * Receive the next piece.  @reserve: see raftblk_payload_alloc().  Return 0; RX_WHOLE: a message
 * waits for raftblk_rx_take(); -EAGAIN: nothing has come; -ENOBUFS: memory is short; or another
 * -errno, after which the connection can no longer be used.
 */
int raftblk_rx_step(struct raftblk_conn *conn, bool reserve);

/* The caller gets the payloads.  The rest of the message is valid until the next step. */
static inline struct raftblk_msg *raftblk_rx_take(struct raftblk_rx *rx)
{
	if (rx->msg.bytes)
		rx->msg.payload = rx->ent[0].payload;
	rx->payloads = false;
	return &rx->msg;
}

static inline bool raftblk_rx_is_bulk(const struct raftblk_rx *rx)
{
	return rx->average >= CONN_BULK_BYTES;
}

/* Worker: pass a message and its payloads to the core. */
void raftblk_conn_deliver(struct raftblk_conn *conn, struct raftblk_msg *m);

/* Worker: as raftblk_conn_receive(), but stop where the intake should go on. */
int raftblk_conn_receive_here(struct raftblk_conn *conn, s64 *budget);

/* intake.c */

void raftblk_intake_init(struct raftblk_intake *intake);
void raftblk_intake_wake(struct raftblk_intake *intake);	/* any context */
/* The caller has removed the socket's callbacks.  May sleep. */
void raftblk_intake_stop(struct raftblk_intake *intake);

/* Worker: may raftblk_conn_receive() find something?  In most rounds, most connections are idle. */
static inline bool raftblk_conn_has_input(const struct raftblk_conn *conn)
{
	return conn->intake.in_use || test_bit(CONN_READABLE, &conn->flags) || conn->rx.payloads ||
	       conn->rx.head < conn->rx.tail;
}

/**
 * raftblk_conn_receive() - worker: read what has arrived, and pass messages to the replica
 * @budget: about how many bytes to read; reduced by what was read
 *
 * Return: 0: nothing more has arrived, or memory is short; the worker is kicked when that changes.
 * 1: there may be more.  -errno: the connection can no longer be used.
 */
int raftblk_conn_receive(struct raftblk_conn *conn, s64 *budget);

/* send.c */

int raftblk_tx_init(struct raftblk_tx *tx, u8 role);
void raftblk_tx_exit(struct raftblk_tx *tx);	/* also if raftblk_tx_init() has failed */

/* Worker: is there room for another message? */
bool raftblk_conn_may_send(const struct raftblk_conn *conn);

/* Worker: queue a message, or drop it if there is no room.  Takes over m->payload. */
void raftblk_conn_send(struct raftblk_conn *conn, const struct raftblk_msg *m);

/* Worker: let the queued messages leave.  Return true if there were new ones. */
bool raftblk_tx_release(struct raftblk_tx *tx);

/* Worker: count the messages that were sent, and free their places. */
void raftblk_tx_collect(struct raftblk_tx *tx, struct raftblk_net_stat *stat);

/* Pump: is there anything for raftblk_tx_step()? */
static inline bool raftblk_tx_is_due(const struct raftblk_tx *tx)
{
	return tx->sent != READ_ONCE(tx->released);
}

/* Pump: move the next piece towards the socket.  Return its length or -errno. */
int raftblk_tx_step(struct raftblk_tx *tx, struct raftblk_byte_stream *stream);

/* pump.c */

void raftblk_pump_init(struct raftblk_pump *pump);
void raftblk_pump_stop(struct raftblk_pump *pump);	/* may sleep */

/* Worker: is there anything for raftblk_conn_flush()? */
static inline bool raftblk_conn_has_output(const struct raftblk_conn *conn)
{
	return conn->tx.oldest != conn->tx.end;
}

/*
 * Worker: send what is queued, or have it sent.  Return 0 or -errno.  The worker is kicked when it
 * has to call this again.
 */
int raftblk_conn_flush(struct raftblk_conn *conn);

#endif /* RAFTBLK_CONN_H */
