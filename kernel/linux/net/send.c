// SPDX-License-Identifier: GPL-2.0
/*
 * Sending on an established connection.  The worker sends.  It allocates no memory itself, and
 * never waits for longer than a tick, see tx_refused().
 */
#include <linux/slab.h>
#include <linux/tcp.h>
#include <linux/vmalloc.h>
#include <net/sock.h>

#include "../base/task.h"
#include "../base/group.h"
#include "link.h"

#define TX_DATA_HEAD	(sizeof(struct raftblk_wire_header) + \
			 RAFTBLK_MSG_MAX_ENTRIES * sizeof(struct raftblk_disk_desc))

#define TX_CONTROL_HEAD	(sizeof(struct raftblk_wire_header) + RAFTBLK_WIRE_CONTROL_MAX)

static_assert(!(CONN_CONTROL_MSGS & (CONN_CONTROL_MSGS - 1)) &&
	      !(CONN_DATA_MSGS & (CONN_DATA_MSGS - 1)));

int raftblk_tx_init(struct raftblk_tx *tx, u8 role)
{
	bool data = role == RAFTBLK_CONN_DATA;

	tx->size = data ? CONN_DATA_MSGS : CONN_CONTROL_MSGS;
	tx->head_cap = data ? TX_DATA_HEAD : TX_CONTROL_HEAD;
	tx->out = kcalloc(tx->size, sizeof(*tx->out), GFP_NOIO);
	/* kvmalloc() would round it up to a power of two. */
	tx->heads = __vmalloc(tx->size * tx->head_cap, GFP_NOIO);
	if (data)
		tx->payload = kvcalloc(tx->size * RAFTBLK_MSG_MAX_ENTRIES,
				       sizeof(*tx->payload), GFP_NOIO);
	return tx->out && tx->heads && (tx->payload || !data) ? 0 : -ENOMEM;
}

static u32 tx_slot(const struct raftblk_tx *tx, u32 i)
{
	return (tx->first + i) & (tx->size - 1);
}

static u8 *tx_head(const struct raftblk_tx *tx, u32 slot)
{
	return tx->heads + slot * tx->head_cap;
}

static struct raftblk_payload **tx_payloads(const struct raftblk_tx *tx, u32 slot)
{
	return tx->payload + slot * RAFTBLK_MSG_MAX_ENTRIES;
}

/* Remove the first message, which was sent or is given up. */
static void tx_pop(struct raftblk_tx *tx)
{
	u32 slot = tx_slot(tx, 0);
	struct raftblk_out *out = &tx->out[slot];

	for (; tx->cur < out->nr; tx->cur++)
		raftblk_payload_put(tx_payloads(tx, slot)[tx->cur]);
	tx->bytes -= out->bytes;
	tx->first++;
	tx->count--;
	tx->off = 0;
	tx->cur = 0;
	tx->cur_off = 0;
}

void raftblk_tx_exit(struct raftblk_tx *tx)
{
	while (tx->count)
		tx_pop(tx);
	kfree(tx->out);
	vfree(tx->heads);
	kvfree(tx->payload);
}

bool raftblk_conn_may_send(const struct raftblk_conn *conn)
{
	const struct raftblk_tx *tx = &conn->tx;

	if (!tx->count)
		return true;
	/* A peer that takes nothing may hold one message from the reserve, but not more. */
	return tx->count < tx->size && !tx->out[tx_slot(tx, tx->count - 1)].reserved &&
	       (conn->role != RAFTBLK_CONN_DATA || tx->bytes < CONN_DATA_BYTES);
}

/* The entries of a message are taken from the log, unless it has its @own. */
struct tx_entries {
	const struct raftblk_entry *own;
	struct raftblk_initiator *ini;
	u64 first;
};

static const struct raftblk_entry *tx_entry(void *ctx, u32 i)
{
	struct tx_entries *te = ctx;

	return te->own ? &te->own[i] :
			 raftblk_log_entry(&raftblk_replica_of(te->ini)->log, te->first + i);
}

static void tx_put_payloads(struct raftblk_out *out, struct raftblk_payload **p)
{
	while (out->nr)
		raftblk_payload_put(p[--out->nr]);
}

/*
 * Take references to the payloads of @nr entries.  Return false if a payload is not in memory.
 * That would be a bug, because raft_poll() leaves such entries out.
 */
static bool tx_take_payloads(struct raftblk_out *out, struct raftblk_payload **p,
			     struct tx_entries *te, u32 nr)
{
	u32 i;

	for (i = 0; i < nr; i++) {
		const struct raftblk_entry *e = tx_entry(te, i);

		if (!e || (e->bytes && !e->payload))
			goto err_put;
		if (!e->bytes)
			continue;
		raftblk_payload_get(e->payload);
		p[out->nr++] = e->payload;
		out->bytes += e->bytes;
		out->reserved |= e->payload->borrowed;
	}
	return true;

err_put:
	tx_put_payloads(out, p);
	return false;
}

void raftblk_conn_send(struct raftblk_conn *conn, const struct raftblk_msg *m)
{
	struct raftblk_group *grp = conn->net->grp;
	struct tx_entries te = { .own = m->ent, .ini = grp->ini, .first = m->index + 1 };
	struct raftblk_tx *tx = &conn->tx;
	u32 slot = tx_slot(tx, tx->count);
	struct raftblk_out *out = &tx->out[slot];
	u32 nr = raftblk_msg_kind(m->type)->entries ? m->nr : 0;

	if (tx->count == tx->size || nr > RAFTBLK_MSG_MAX_ENTRIES) {
		raftblk_payload_put(m->payload);
		return;
	}
	*out = (struct raftblk_out){ };
	if (nr && !tx_take_payloads(out, tx_payloads(tx, slot), &te, nr)) {
		grp_err(grp, "a message was not sent, because its entries are no longer in memory; this is a bug in raftblk, please report it\n");
		return;
	}
	if (m->payload) {
		tx_payloads(tx, slot)[out->nr++] = m->payload;
		out->bytes += m->bytes;
	}
	out->head_bytes = raftblk_wire_encode(m, tx_entry, &te, tx_head(tx, slot), tx->head_cap);
	if (!out->head_bytes) {
		grp_err(grp, "a message of type %u was not sent, because it is too long; this is a bug in raftblk, please report it\n", m->type);
		tx_put_payloads(out, tx_payloads(tx, slot));
		return;
	}
	out->bytes += out->head_bytes;
	tx->bytes += out->bytes;
	tx->count++;
}

/* Send header and body of one or more messages, up to the first one that has payloads. */
static int tx_send_heads(struct raftblk_conn *conn)
{
	struct kvec *vec = conn->net->vec.head;
	struct raftblk_tx *tx = &conn->tx;
	bool payloads = false;
	u32 skip = tx->off;
	size_t bytes = 0;
	u32 nr = 0;

	while (nr < tx->count && nr < CONN_VECTOR && !payloads) {
		u32 slot = tx_slot(tx, nr);
		const struct raftblk_out *out = &tx->out[slot];

		vec[nr].iov_base = tx_head(tx, slot) + skip;
		vec[nr].iov_len = out->head_bytes - skip;
		bytes += vec[nr++].iov_len;
		skip = 0;
		payloads = out->nr;
	}
	return raftblk_bytes_send(&conn->stream, vec, nr, bytes, payloads || nr < tx->count);
}

/* Send payloads of the first message.  Only those from the reserve are copied, see payload.h. */
static int tx_send_pages(struct raftblk_conn *conn)
{
	struct bio_vec *bv = conn->net->vec.page;
	struct raftblk_tx *tx = &conn->tx;
	u32 slot = tx_slot(tx, 0);
	const struct raftblk_out *out = &tx->out[slot];
	u32 i = tx->cur, off = tx->cur_off, nr = 0, bytes = 0;
	bool copy = tx_payloads(tx, slot)[i]->borrowed;

	while (i < out->nr && nr < CONN_VECTOR) {
		const struct raftblk_payload *p = tx_payloads(tx, slot)[i];

		if (!!p->borrowed != copy)
			break;
		bv[nr].bv_page = p->page[off >> PAGE_SHIFT];
		bv[nr].bv_offset = offset_in_page(off);
		bv[nr].bv_len = raftblk_payload_piece(p, off);
		off += bv[nr].bv_len;
		bytes += bv[nr++].bv_len;
		if (off == p->bytes) {
			i++;
			off = 0;
		}
	}
	return raftblk_bytes_send_pages(&conn->stream, bv, nr, bytes,
					tx->off + bytes < out->bytes || tx->count > 1, copy);
}

static void tx_advance(struct raftblk_conn *conn, u32 n)
{
	struct raftblk_tx *tx = &conn->tx;

	conn->stat->tx_bytes += n;
	while (n) {
		u32 slot = tx_slot(tx, 0);
		const struct raftblk_out *out = &tx->out[slot];
		u32 len;

		if (tx->off < out->head_bytes) {
			len = min(n, out->head_bytes - tx->off);
		} else {
			struct raftblk_payload *p = tx_payloads(tx, slot)[tx->cur];

			len = min(n, p->bytes - tx->cur_off);
			tx->cur_off += len;
			if (tx->cur_off == p->bytes) {
				raftblk_payload_put(p);
				tx->cur++;
				tx->cur_off = 0;
			}
		}
		tx->off += len;
		n -= len;
		if (tx->off == out->bytes) {
			tx_pop(tx);
			conn->stat->tx_msgs++;
		}
	}
}

static bool tx_is_idle(const struct raftblk_conn *conn)
{
	return !READ_ONCE(tcp_sk(conn->sock->sk)->packets_out);
}

/*
 * The socket accepts no data.  If its buffer is full, or if packets were in flight all along, do
 * nothing: acknowledgements will come, and conn_write_space() then wakes the worker.  Otherwise TCP
 * had no memory for a packet, and perhaps no acknowledgement will come.  Then TCP may never call
 * conn_write_space(), and the connection would hang.  Or TCP may call it after each attempt, and
 * the worker would spin.  So wait for a tick, in which others can free memory, and try again.
 */
static void tx_refused(struct raftblk_conn *conn, bool was_idle)
{
	if (!(was_idle || tx_is_idle(conn)) || !sk_stream_memory_free(conn->sock->sk))
		return;
	schedule_timeout_idle(1);
	set_bit(CONN_WRITABLE, &conn->flags);
	raftblk_group_kick(conn->net->grp);
}

/* Send the next piece.  Return a positive number or -errno. */
static int tx_send(struct raftblk_conn *conn)
{
	struct raftblk_tx *tx = &conn->tx;
	int ret;

	if (raftblk_bytes_are_due(&conn->stream))
		return raftblk_bytes_push(&conn->stream);
	ret = tx->off < tx->out[tx_slot(tx, 0)].head_bytes ? tx_send_heads(conn) :
							      tx_send_pages(conn);
	if (ret > 0)
		tx_advance(conn, ret);
	return ret;
}

/*
 * If more is announced, the stream keeps back a segment or record that is not full.  So that is
 * done only if this loop has more data to send at once.  If the socket accepts no more before the
 * segment is full, TCP sends the segment as soon as acknowledgements arrive.
 */
static int tx_flush(struct raftblk_conn *conn)
{
	bool was_idle;
	int ret;

	while (raftblk_conn_has_output(conn) && test_bit(CONN_WRITABLE, &conn->flags)) {
		/* clear the bit first, so that room that appears from now on is noticed */
		clear_bit(CONN_WRITABLE, &conn->flags);
		/* pairs with the barrier in conn_signal() */
		smp_mb__after_atomic();
		was_idle = tx_is_idle(conn);
		ret = tx_send(conn);
		if (ret == -EAGAIN) {
			tx_refused(conn, was_idle);
			return 0;
		}
		if (ret <= 0)
			return ret ?: -EPIPE;
		set_bit(CONN_WRITABLE, &conn->flags);
	}
	return 0;
}

/* The replica makes no message for a full queue.  So ask it again when there is room. */
int raftblk_conn_flush(struct raftblk_conn *conn)
{
	bool was_full = !raftblk_conn_may_send(conn);
	int err = tx_flush(conn);

	if (was_full && raftblk_conn_may_send(conn))
		raftblk_group_kick(conn->net->grp);
	return err;
}
