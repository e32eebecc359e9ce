// SPDX-License-Identifier: GPL-2.0
/*
 * Receiving on an established connection.  Each message consists of a header, a body and payloads.
 * The worker receives, or the intake in its place.  Neither blocks.
 */
#include <linux/highmem.h>
#include <linux/slab.h>

#include "../../core/base/crc.h"
#include "link.h"
#include "../base/group.h"

#define RX_BUF_BYTES	8192
#define RX_VECTOR	16	/* pieces to receive into at once */

/*
 * How many bytes to read when a header comes next.  On the control connection, messages are small,
 * so read as many of them as fit into the buffer.  On the data connection, read only as much as the
 * header and body of an append with a few entries, because payload in the buffer has to be copied.
 */
#define RX_AHEAD_CONTROL	RX_BUF_BYTES
#define RX_AHEAD_DATA		(sizeof(struct raftblk_wire_header) + \
				 4 * sizeof(struct raftblk_disk_desc))

static_assert(sizeof(struct raftblk_wire_header) + RAFTBLK_WIRE_BODY_MAX <= RX_BUF_BYTES);

int raftblk_rx_init(struct raftblk_rx *rx, u8 role)
{
	rx->buf = kmalloc(RX_BUF_BYTES, GFP_NOIO);
	if (!rx->buf)
		return -ENOMEM;
	if (role != RAFTBLK_CONN_DATA)
		return 0;
	rx->ent = kcalloc(RAFTBLK_MSG_MAX_ENTRIES, sizeof(*rx->ent), GFP_NOIO);
	return rx->ent ? 0 : -ENOMEM;
}

void raftblk_rx_exit(struct raftblk_rx *rx)
{
	u32 i;

	for (i = 0; rx->payloads && i < rx->nr; i++)
		raftblk_payload_put(rx->ent[i].payload);
	kfree_sensitive(rx->buf);
	kfree(rx->ent);
}

/* Is there something to read?  Clear the flag before reading, so that later data is noticed. */
static bool rx_begin(struct raftblk_conn *conn)
{
	if (!test_bit(CONN_READABLE, &conn->flags))
		return false;
	clear_bit(CONN_READABLE, &conn->flags);
	/* pairs with the barrier in conn_signal() */
	smp_mb__after_atomic();
	return true;
}

/*
 * Receive into @to, after rx_begin().  If something is left, CONN_READABLE must be set again,
 * because no callback sets it for what had arrived before rx_begin() cleared it.
 */
static int rx_read(struct raftblk_conn *conn, struct iov_iter *to)
{
	int ret = raftblk_bytes_receive(&conn->stream, to);

	if (ret <= 0)
		return ret ?: -ECONNRESET;
	if (raftblk_bytes_are_left(&conn->stream))
		set_bit(CONN_READABLE, &conn->flags);
	conn->rx.received += ret;
	return ret;
}

/* Read more bytes into the buffer.  rx_head() can go on when the buffer has @need bytes. */
static int rx_fill(struct raftblk_conn *conn, u32 need)
{
	u32 ahead = conn->role == RAFTBLK_CONN_DATA ? RX_AHEAD_DATA : RX_AHEAD_CONTROL;
	struct raftblk_rx *rx = &conn->rx;
	struct iov_iter to;
	struct kvec vec;
	int ret;

	if (!rx_begin(conn))
		return -EAGAIN;
	if (rx->head) {
		memmove(rx->buf, rx->buf + rx->head, rx->tail - rx->head);
		rx->tail -= rx->head;
		rx->head = 0;
	}
	vec.iov_base = rx->buf + rx->tail;
	vec.iov_len = min_t(u32, max(need, ahead), RX_BUF_BYTES) - rx->tail;
	iov_iter_kvec(&to, ITER_DEST, &vec, 1, vec.iov_len);
	ret = rx_read(conn, &to);
	if (ret > 0)
		rx->tail += ret;
	return ret;
}

static void rx_skip_empty(struct raftblk_rx *rx)
{
	while (rx->cur < rx->nr && !rx->ent[rx->cur].bytes)
		rx->cur++;
}

/* Header and body of a message have arrived, and its payloads follow. */
static int rx_begin_payloads(struct raftblk_rx *rx)
{
	u32 i;

	rx->nr = rx->msg.nr;
	/* Receive the payload of a message without entries as if it were that of an entry. */
	if (rx->msg.bytes) {
		rx->ent[0] = (struct raftblk_entry){
			.bytes = rx->msg.bytes,
			.crc = raftblk_msg_payload_crc(&rx->msg),
		};
		rx->nr = 1;
	}
	for (i = 0; i < rx->nr; i++)
		if (rx->ent[i].bytes > RAFTBLK_PAYLOAD_MAX_BYTES)
			return -EPROTO;
	rx->payloads = true;
	rx->cur = 0;
	rx->off = 0;
	rx->crc = 0;
	rx_skip_empty(rx);
	return 0;
}

/* Process the next header and body.  Return as raftblk_rx_step(). */
static int rx_head(struct raftblk_conn *conn)
{
	struct raftblk_rx *rx = &conn->rx;
	const struct raftblk_wire_header *h = (const void *)(rx->buf + rx->head);
	u32 need = sizeof(*h);
	int err;

	if (rx->tail - rx->head >= need) {
		err = raftblk_wire_check_header(h);
		if (err)
			return err;
		if (raftblk_msg_kind(h->type)->conn != conn->role)
			return -EPROTO;
		need += le16_to_cpu(h->body_bytes);
	}
	if (rx->tail - rx->head < need) {
		err = rx_fill(conn, need);
		return err < 0 ? err : 0;
	}
	/*
	 * Do not check entries against the present size of the volume, because an earlier entry of
	 * the same message may change it.
	 */
	err = raftblk_wire_decode(h, h + 1, &rx->msg, rx->ent, RAFTBLK_SECTOR_MAX);
	if (err)
		return err;
	rx->head += need;
	/* One long message alone does not make the connection busy. */
	rx->average = (3 * rx->average +
		       min_t(u32, le32_to_cpu(h->payload_bytes), 3 * CONN_BULK_BYTES)) / 4;
	if (h->payload_bytes)
		return rx_begin_payloads(rx);
	rx->payloads = true;
	rx->nr = 0;
	rx->cur = 0;
	return RX_WHOLE;
}

/* @n more bytes of payload have arrived.  Count them, and check the CRC of complete payloads. */
static int rx_advance(struct raftblk_rx *rx, u32 n)
{
	while (n) {
		struct raftblk_entry *e = &rx->ent[rx->cur];
		u32 len = min(n, raftblk_payload_piece(e->payload, rx->off));
		const void *page = page_address(e->payload->page[rx->off >> PAGE_SHIFT]);

		/* compute the CRC now, while the bytes are in the cache */
		rx->crc = raftblk_crc_update(rx->crc, page + offset_in_page(rx->off), len);
		rx->off += len;
		n -= len;
		if (rx->off < e->bytes)
			continue;
		/* TCP's checksum is too weak to protect the log */
		if (rx->crc != e->crc)
			return -EBADMSG;
		rx->cur++;
		rx->off = 0;
		rx->crc = 0;
		rx_skip_empty(rx);
	}
	return 0;
}

/* Copy payload that was read into the buffer together with the header. */
static int rx_from_buffer(struct raftblk_rx *rx)
{
	struct raftblk_entry *e = &rx->ent[rx->cur];
	u32 in_page = offset_in_page(rx->off);
	u32 len = min3(rx->tail - rx->head, (u32)PAGE_SIZE - in_page, e->bytes - rx->off);

	memcpy_to_page(e->payload->page[rx->off >> PAGE_SHIFT], in_page, rx->buf + rx->head, len);
	rx->head += len;
	return rx_advance(rx, len);
}

/* Fill @bv with the next pages to receive into, as far as they are allocated. */
static u32 rx_vector(const struct raftblk_rx *rx, struct bio_vec *bv, u32 *bytes)
{
	u32 i = rx->cur, off = rx->off, nr = 0;

	*bytes = 0;
	while (i < rx->nr && nr < RX_VECTOR) {
		const struct raftblk_entry *e = &rx->ent[i];

		if (off == e->bytes) {
			i++;
			off = 0;
			continue;
		}
		if (!e->payload)
			break;
		bv[nr].bv_page = e->payload->page[off >> PAGE_SHIFT];
		bv[nr].bv_offset = offset_in_page(off);
		bv[nr].bv_len = raftblk_payload_piece(e->payload, off);
		off += bv[nr].bv_len;
		*bytes += bv[nr++].bv_len;
	}
	return nr;
}

static noinline_for_stack int rx_from_socket(struct raftblk_conn *conn)
{
	struct bio_vec bv[RX_VECTOR];
	struct iov_iter to;
	u32 nr, bytes;
	int ret;

	if (!rx_begin(conn))
		return -EAGAIN;
	nr = rx_vector(&conn->rx, bv, &bytes);
	iov_iter_bvec(&to, ITER_DEST, bv, nr, bytes);
	ret = rx_read(conn, &to);
	return ret < 0 ? ret : rx_advance(&conn->rx, ret);
}

/* Allocate payloads for the next entries.  Return -ENOBUFS if even the first one gets no memory. */
static int rx_alloc(struct raftblk_conn *conn, bool reserve)
{
	struct raftblk_rx *rx = &conn->rx;
	u32 i, pages = 0;

	for (i = rx->cur; i < rx->nr && pages < RX_VECTOR; i++) {
		struct raftblk_entry *e = &rx->ent[i];

		if (e->bytes && !e->payload)
			e->payload = raftblk_payload_alloc(conn->net->grp, e->bytes, reserve);
		if (e->bytes && !e->payload)
			return i == rx->cur ? -ENOBUFS : 0;
		pages += DIV_ROUND_UP(e->bytes, PAGE_SIZE);
	}
	return 0;
}

int raftblk_rx_step(struct raftblk_conn *conn, bool reserve)
{
	struct raftblk_rx *rx = &conn->rx;

	if (!rx->payloads)
		return rx_head(conn);
	if (rx->cur == rx->nr)
		return RX_WHOLE;
	return rx_alloc(conn, reserve) ?:
	       rx->head < rx->tail ? rx_from_buffer(rx) : rx_from_socket(conn);
}

/* ---- the worker ---- */

void raftblk_conn_deliver(struct raftblk_conn *conn, struct raftblk_msg *m)
{
	struct raftblk_group *grp = conn->net->grp;

	conn->stat->rx_msgs++;
	/* The handshake has shown who the sender is, so ignore what the header says. */
	m->from = conn->peer;
	m->life = conn->greeting.life;
	m->to = grp->super.node_id;
	raftblk_node_call(grp->ini, receive, raftblk_now(), m);
}

/*
 * There is no memory for the payload at rx->cur, so deliver the entries before it as an APPEND of
 * their own.  Once the log has these entries, their payloads can be freed.  If the entries waited
 * for the rest of the message instead, their payloads might fill the whole reserve of memory for
 * payloads.  Then the rest would never get memory, and the message would wait forever.
 */
static void rx_split(struct raftblk_conn *conn)
{
	struct raftblk_rx *rx = &conn->rx;
	struct raftblk_msg rest = rx->msg;
	u32 n = rx->cur;

	rest.index += n;
	rest.log_term = rx->ent[n - 1].term;
	if (rest.type == RAFTBLK_MSG_APPEND)
		rest.append.mark = 0;
	rest.nr -= n;
	rx->msg.nr = n;	/* only entries get here: other messages have one payload */
	raftblk_conn_deliver(conn, raftblk_rx_take(rx));

	memmove(rx->ent, rx->ent + n, rest.nr * sizeof(*rx->ent));
	rx->msg = rest;
	rx->msg.ent = rx->ent;
	rx->nr = rest.nr;
	rx->cur = 0;
	rx->payloads = true;
}

int raftblk_conn_receive_here(struct raftblk_conn *conn, s64 *budget)
{
	struct raftblk_rx *rx = &conn->rx;
	int ret = 0;

	while (ret >= 0 && rx->received < *budget && !raftblk_rx_is_bulk(rx)) {
		ret = raftblk_rx_step(conn, true);
		if (ret == RX_WHOLE)
			raftblk_conn_deliver(conn, raftblk_rx_take(rx));
	}
	conn->stat->rx_bytes += rx->received;
	*budget -= rx->received;
	rx->received = 0;
	switch (ret) {
	case -ENOBUFS:	/* reading continues when a payload has been freed */
		if (rx->cur)
			rx_split(conn);
		return 0;
	case -EAGAIN:
		return 0;
	default:
		return ret < 0 ? ret : 1;
	}
}
