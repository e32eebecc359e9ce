// SPDX-License-Identifier: GPL-2.0
/*
 * The queue of messages of an established connection.  The worker fills it, and the pump (see
 * pump.c) empties it, with no lock between the two.  Neither allocates memory here.
 */
#include <linux/slab.h>
#include <linux/vmalloc.h>

#include "../base/group.h"
#include "link.h"

#define TX_DATA_HEAD	(sizeof(struct raftblk_wire_header) + \
			 RAFTBLK_MSG_MAX_ENTRIES * sizeof(struct raftblk_disk_desc))

#define TX_CONTROL_HEAD	(sizeof(struct raftblk_wire_header) + RAFTBLK_WIRE_CONTROL_MAX)

#define TX_VECTOR	16	/* pieces handed to the stream at once */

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

static u32 tx_slot(const struct raftblk_tx *tx, u32 number)
{
	return number & (tx->size - 1);
}

static u8 *tx_head(const struct raftblk_tx *tx, u32 slot)
{
	return tx->heads + slot * tx->head_cap;
}

static struct raftblk_payload **tx_payloads(const struct raftblk_tx *tx, u32 slot)
{
	return tx->payload + slot * RAFTBLK_MSG_MAX_ENTRIES;
}

/* Go on to the following message, because the stream has taken this one, or it is given up. */
static void tx_pop(struct raftblk_tx *tx)
{
	u32 slot = tx_slot(tx, tx->next);

	for (; tx->cur < tx->out[slot].nr; tx->cur++)
		raftblk_payload_put(tx_payloads(tx, slot)[tx->cur]);
	tx->next++;
	tx->off = 0;
	tx->cur = 0;
	tx->cur_off = 0;
}

void raftblk_tx_exit(struct raftblk_tx *tx)
{
	while (tx->next != tx->end)
		tx_pop(tx);
	kfree(tx->out);
	vfree(tx->heads);
	kvfree(tx->payload);
}

/* ---- the worker's end ---- */

static bool tx_has_place(const struct raftblk_tx *tx)
{
	return tx->end - tx->oldest < tx->size;
}

bool raftblk_conn_may_send(const struct raftblk_conn *conn)
{
	const struct raftblk_tx *tx = &conn->tx;

	if (!raftblk_conn_has_output(conn))
		return true;
	/* A peer that takes nothing may hold one message from the reserve, but not more. */
	return tx_has_place(tx) && !tx->out[tx_slot(tx, tx->end - 1)].reserved &&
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
	u32 slot = tx_slot(tx, tx->end);
	struct raftblk_out *out = &tx->out[slot];
	u32 nr = raftblk_msg_kind(m->type)->entries ? m->nr : 0;

	if (!tx_has_place(tx) || nr > RAFTBLK_MSG_MAX_ENTRIES) {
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
	tx->end++;
}

bool raftblk_tx_release(struct raftblk_tx *tx)
{
	if (tx->released == tx->end)
		return false;
	smp_store_release(&tx->released, tx->end);	/* pairs with tx_send() */
	return true;
}

void raftblk_tx_collect(struct raftblk_tx *tx, struct raftblk_net_stat *stat)
{
	u32 sent = smp_load_acquire(&tx->sent);	/* pairs with raftblk_tx_step() */

	for (; tx->oldest != sent; tx->oldest++) {
		u32 bytes = tx->out[tx_slot(tx, tx->oldest)].bytes;

		tx->bytes -= bytes;
		stat->tx_bytes += bytes;
		stat->tx_msgs++;
	}
}

/* ---- the pump's end ---- */

/* Send header and body of at most @count messages, up to the first one that has payloads. */
static int tx_send_heads(struct raftblk_tx *tx, struct raftblk_byte_stream *stream, u32 count)
{
	struct kvec vec[TX_VECTOR];
	bool payloads = false;
	u32 skip = tx->off;
	size_t bytes = 0;
	u32 nr = 0;

	while (nr < count && nr < TX_VECTOR && !payloads) {
		u32 slot = tx_slot(tx, tx->next + nr);
		const struct raftblk_out *out = &tx->out[slot];

		vec[nr].iov_base = tx_head(tx, slot) + skip;
		vec[nr].iov_len = out->head_bytes - skip;
		bytes += vec[nr++].iov_len;
		skip = 0;
		payloads = out->nr;
	}
	return raftblk_bytes_send(stream, vec, nr, bytes, payloads || nr < count);
}

/* Send payloads of the next message.  Only those from the reserve are copied, see payload.h. */
static int tx_send_pages(struct raftblk_tx *tx, struct raftblk_byte_stream *stream, u32 count)
{
	struct bio_vec bv[TX_VECTOR];
	u32 slot = tx_slot(tx, tx->next);
	const struct raftblk_out *out = &tx->out[slot];
	u32 i = tx->cur, off = tx->cur_off, nr = 0, bytes = 0;
	bool copy = tx_payloads(tx, slot)[i]->borrowed;

	while (i < out->nr && nr < TX_VECTOR) {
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
	return raftblk_bytes_send_pages(stream, bv, nr, bytes,
					tx->off + bytes < out->bytes || count > 1, copy);
}

static void tx_advance(struct raftblk_tx *tx, u32 n)
{
	while (n) {
		u32 slot = tx_slot(tx, tx->next);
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
		if (tx->off == out->bytes)
			tx_pop(tx);
	}
}

/*
 * If more is announced, the stream keeps back a segment or record that is not full.  So that is
 * done only if more is released.  If the socket accepts no more before the segment is full, TCP
 * sends the segment as soon as acknowledgements arrive.
 */
static int tx_send(struct raftblk_tx *tx, struct raftblk_byte_stream *stream)
{
	/* pairs with raftblk_tx_release() */
	u32 count = smp_load_acquire(&tx->released) - tx->next;
	int ret;

	if (tx->off < tx->out[tx_slot(tx, tx->next)].head_bytes)
		ret = tx_send_heads(tx, stream, count);
	else
		ret = tx_send_pages(tx, stream, count);
	if (ret > 0)
		tx_advance(tx, ret);
	return ret;
}

int raftblk_tx_step(struct raftblk_tx *tx, struct raftblk_byte_stream *stream)
{
	int ret = raftblk_bytes_are_due(stream) ? raftblk_bytes_push(stream) : tx_send(tx, stream);

	if (!raftblk_bytes_are_due(stream))
		smp_store_release(&tx->sent, tx->next);	/* pairs with raftblk_tx_collect() */
	return ret ?: -EPIPE;
}
