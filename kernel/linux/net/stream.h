/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The bytes of an established connection, in records or in the clear.  One task may send while
 * another one receives.  Nothing here waits for the peer, and only raftblk_bytes_init() allocates.
 */
#ifndef RAFTBLK_NET_STREAM_H
#define RAFTBLK_NET_STREAM_H

#include <linux/bvec.h>
#include <linux/uio.h>

#include "../../core/secure/handshake.h"
#include "gcm.h"

struct socket;

/**
 * struct raftblk_records_out - records to send
 * @buf: NULL if the stream is in the clear; else it has @size bytes
 * @sent, @sealed: the records before @sealed are complete, and the socket has all before @sent
 * @open: length of the content of the next record so far
 * @due: the records have to be sent before more is taken
 */
struct raftblk_records_out {
	struct raftblk_direction way;
	u8 *buf;
	u32 size;
	u32 sent;
	u32 sealed;
	u32 open;
	bool due;
};

/**
 * struct raftblk_records_in - records that have come
 * @buf: NULL if the stream is in the clear; else it has RAFTBLK_SEALED_MAX bytes
 * @at, @end: this part of @buf is checked content that was not handed out yet
 * @next, @tail: this part has come after that record, and is not checked
 */
struct raftblk_records_in {
	struct raftblk_direction way;
	u8 *buf;
	u32 at;
	u32 end;
	u32 next;
	u32 tail;
};

/**
 * struct raftblk_byte_stream - both directions
 * @gcm: the records use AES-256-GCM, not ChaCha20-Poly1305
 * @start: where the first record in a buffer begins
 * @longest: length of the longest record
 */
struct raftblk_byte_stream {
	struct socket *sock;
	bool gcm;
	u32 start;
	u32 longest;
	struct raftblk_records_out out;
	struct raftblk_records_in in;
};

/* Go on where the handshake @h has ended.  Return 0 or -ENOMEM.  May sleep. */
int raftblk_bytes_init(struct raftblk_byte_stream *s, struct socket *sock,
		       const struct raftblk_handshake *h);
void raftblk_bytes_exit(struct raftblk_byte_stream *s);	/* also if that has failed */

static inline bool raftblk_bytes_are_sealed(const struct raftblk_byte_stream *s)
{
	return s->out.buf;
}

/*
 * Send.  With @more, the caller sends again at once.  Return how many bytes were taken, or -errno;
 * -EAGAIN if the socket has no room.  Call these only while raftblk_bytes_are_due() is false.
 * @copy: the pages will be used again.  Otherwise see compat_sock_send_pages()
 */
int raftblk_bytes_send(struct raftblk_byte_stream *s, struct kvec *vec, u32 nr, u32 bytes,
		       bool more);
int raftblk_bytes_send_pages(struct raftblk_byte_stream *s, struct bio_vec *bv, u32 nr, u32 bytes,
			     bool more, bool copy);

/* Are there bytes that were taken, and wait for raftblk_bytes_push()? */
static inline bool raftblk_bytes_are_due(const struct raftblk_byte_stream *s)
{
	return s->out.due;
}

/* Give them to the socket.  Return how many bytes it has taken, or -errno. */
int raftblk_bytes_push(struct raftblk_byte_stream *s);

/*
 * Receive into @to.  Return how many bytes have come; 0: the peer has closed; -EAGAIN: none yet;
 * -EBADMSG: a record is damaged; or another -errno.
 */
int raftblk_bytes_receive(struct raftblk_byte_stream *s, struct iov_iter *to);

/* Is there still data, the end of the stream or an error to receive? */
bool raftblk_bytes_are_left(const struct raftblk_byte_stream *s);

#endif /* RAFTBLK_NET_STREAM_H */
