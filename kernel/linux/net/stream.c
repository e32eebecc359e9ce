// SPDX-License-Identifier: GPL-2.0
/* The bytes of an established connection, see stream.h. */
#include <linux/slab.h>
#include <linux/tcp.h>
#include <net/sock.h>

#include "../../compat/socket.h"
#include "stream.h"

#define FLAGS		(MSG_DONTWAIT | MSG_NOSIGNAL)
#define OUT_CONTROL	4096
#define OUT_DATA	(2 * RAFTBLK_SEALED_MAX)
#define GCM_START	(RAFTBLK_GCM_ALIGN - RAFTBLK_SEALED_HEAD)

/* The longest record fits behind GCM_START, and the one that follows it is aligned, too. */
static_assert(GCM_START + RAFTBLK_GCM_MAX <= RAFTBLK_SEALED_MAX &&
	      RAFTBLK_GCM_MAX % RAFTBLK_GCM_ALIGN == 0);

static void stream_use_gcm(struct raftblk_byte_stream *s)
{
	raftblk_gcm_begin(&s->out.way.cipher);
	raftblk_gcm_begin(&s->in.way.cipher);
	s->gcm = true;
	s->start = GCM_START;
	s->longest = RAFTBLK_GCM_MAX;
}

static void out_clear(struct raftblk_byte_stream *s)
{
	s->out.sent = s->start;
	s->out.sealed = s->start;
	s->out.due = false;
}

int raftblk_bytes_init(struct raftblk_byte_stream *s, struct socket *sock,
		       const struct raftblk_handshake *h)
{
	s->sock = sock;
	if (!h->sealed || h->plain)
		return 0;
	s->out.way.cipher = h->send;
	s->in.way.cipher = h->receive;
	s->longest = RAFTBLK_SEALED_MAX;
	if (h->gcm)
		stream_use_gcm(s);
	out_clear(s);
	s->out.size = h->role == RAFTBLK_CONN_DATA ? OUT_DATA : OUT_CONTROL;
	s->out.buf = kvmalloc(s->out.size, GFP_NOIO);
	s->in.buf = kvmalloc(RAFTBLK_SEALED_MAX, GFP_NOIO);
	return s->out.buf && s->in.buf ? 0 : -ENOMEM;
}

void raftblk_bytes_exit(struct raftblk_byte_stream *s)
{
	raftblk_gcm_forget(&s->out.way);
	raftblk_gcm_forget(&s->in.way);
	kvfree_sensitive(s->out.buf, s->out.size);
	kvfree_sensitive(s->in.buf, RAFTBLK_SEALED_MAX);
	memzero_explicit(s, sizeof(*s));
}

/* ---- sending ---- */

/* How much more content the next record can take. */
static u32 out_room(const struct raftblk_byte_stream *s)
{
	u32 record = min(s->out.size - s->out.sealed, s->longest);

	return record > RAFTBLK_SEALED_EXTRA ? record - RAFTBLK_SEALED_EXTRA - s->out.open : 0;
}

/* Copy into records, and seal each one that is full, or behind which nothing follows now. */
static int out_take(struct raftblk_byte_stream *s, struct iov_iter *from, bool more)
{
	struct raftblk_records_out *out = &s->out;
	int taken = 0, len;
	bool last;

	while (iov_iter_count(from) && !out->due) {
		u8 *record = out->buf + out->sealed;

		len = min_t(size_t, iov_iter_count(from), out_room(s));
		if (copy_from_iter(record + RAFTBLK_SEALED_HEAD + out->open, len, from) != len)
			return -EFAULT;
		out->open += len;
		taken += len;
		last = !more && !iov_iter_count(from);
		if (out_room(s) && !last)
			break;
		len = s->gcm ? raftblk_gcm_seal(&out->way, record, out->open) :
			       raftblk_seal(&out->way.cipher, record, out->open);
		if (len < 0)
			return len;
		out->sealed += len;
		out->open = 0;
		out->due = last || !out_room(s);
	}
	return taken;
}

int raftblk_bytes_push(struct raftblk_byte_stream *s)
{
	struct raftblk_records_out *out = &s->out;
	struct kvec vec = { .iov_base = out->buf + out->sent, .iov_len = out->sealed - out->sent };
	struct msghdr msg = { .msg_flags = FLAGS };
	int ret = kernel_sendmsg(s->sock, &msg, &vec, 1, vec.iov_len);

	if (ret > 0)
		out->sent += ret;
	if (out->sent == out->sealed)
		out_clear(s);
	return ret;
}

int raftblk_bytes_send(struct raftblk_byte_stream *s, struct kvec *vec, u32 nr, u32 bytes,
		       bool more)
{
	struct msghdr msg = { .msg_flags = FLAGS | (more ? MSG_MORE : 0) };

	iov_iter_kvec(&msg.msg_iter, ITER_SOURCE, vec, nr, bytes);
	return s->out.buf ? out_take(s, &msg.msg_iter, more) : sock_sendmsg(s->sock, &msg);
}

int raftblk_bytes_send_pages(struct raftblk_byte_stream *s, struct bio_vec *bv, u32 nr, u32 bytes,
			     bool more, bool copy)
{
	int flags = FLAGS | (more ? MSG_MORE : 0);
	struct iov_iter from;

	if (!s->out.buf)
		return copy ? compat_sock_copy_pages(s->sock, bv, nr, bytes, flags) :
			      compat_sock_send_pages(s->sock, bv, nr, bytes, flags);
	iov_iter_bvec(&from, ITER_SOURCE, bv, nr, bytes);
	return out_take(s, &from, more);
}

/* ---- receiving ---- */

static int sock_receive(struct socket *sock, struct iov_iter *to)
{
	struct msghdr msg = { .msg_iter = *to };

	return sock_recvmsg(sock, &msg, FLAGS);
}

/* The next record has come whole, and has @len bytes.  Return as in_next(). */
static int in_open(struct raftblk_byte_stream *s, u32 len)
{
	struct raftblk_records_in *in = &s->in;
	u32 askew = s->gcm ? (in->next - GCM_START) % RAFTBLK_GCM_ALIGN : 0;
	u8 *record = in->buf + in->next - askew;
	int bytes;

	/* It has come together with a short one, whose tag is no longer needed. */
	if (askew)
		memmove(record, record + askew, len);
	bytes = s->gcm ? raftblk_gcm_unseal(&in->way, record, len) :
			 raftblk_unseal(&in->way.cipher, record, len);
	if (bytes < 0)
		return bytes;
	in->at = record + RAFTBLK_SEALED_HEAD - in->buf;
	in->end = in->at + bytes;
	in->next += len;
	return bytes;
}

/*
 * Check the next record, and make its content the one to hand out.  Return a positive number, or as
 * raftblk_bytes_receive().
 *
 * If the length of the record is known, read no further than its end.  Then the next record begins
 * in an empty buffer, and a run of long ones is never moved.
 */
static int in_next(struct raftblk_byte_stream *s)
{
	struct raftblk_records_in *in = &s->in;
	struct iov_iter to;
	struct kvec vec;
	int len, have;

	for (;;) {
		have = in->tail - in->next;
		len = have < RAFTBLK_SEALED_HEAD ? s->longest :
						   raftblk_sealed_length(in->buf + in->next);
		if (len < 0 || len > s->longest)
			return -EBADMSG;
		if (have >= len)
			return in_open(s, len);
		if (in->next != s->start)
			memmove(in->buf + s->start, in->buf + in->next, have);
		in->next = s->start;
		in->tail = s->start + have;
		vec = (struct kvec){ .iov_base = in->buf + in->tail, .iov_len = len - have };
		iov_iter_kvec(&to, ITER_DEST, &vec, 1, vec.iov_len);
		len = sock_receive(s->sock, &to);
		if (len <= 0)
			return len;
		in->tail += len;
	}
}

int raftblk_bytes_receive(struct raftblk_byte_stream *s, struct iov_iter *to)
{
	struct raftblk_records_in *in = &s->in;
	int ret;

	if (!in->buf)
		return sock_receive(s->sock, to);
	ret = in->at < in->end ? 1 : in_next(s);
	if (ret <= 0)
		return ret;
	ret = copy_to_iter(in->buf + in->at, in->end - in->at, to);
	in->at += ret;
	return ret;
}

bool raftblk_bytes_are_left(const struct raftblk_byte_stream *s)
{
	const struct sock *sk = s->sock->sk;
	const struct tcp_sock *tp = tcp_sk(sk);

	return s->in.at < s->in.end || s->in.next < s->in.tail ||
	       READ_ONCE(tp->rcv_nxt) != READ_ONCE(tp->copied_seq) || READ_ONCE(sk->sk_err) ||
	       (READ_ONCE(sk->sk_shutdown) & RCV_SHUTDOWN);
}
