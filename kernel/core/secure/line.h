/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A line: single messages without payload, on a connection that may block.  It serves the
 * handshake, and the questions that follow it with RAFTBLK_CONN_JOIN.
 */
#ifndef RAFTBLK_LINE_H
#define RAFTBLK_LINE_H

#include "handshake.h"

/**
 * struct raftblk_line - too large for a kernel stack; begins as zeros, and has to be erased
 * @write, @read: move exactly @bytes; return 0 or -errno
 * @h: the handshake, whose first fields the caller sets
 * @frame: the last message.  With the bytes around @header and @body, it is a record
 */
struct raftblk_line {
	int (*write)(struct raftblk_line *line, const void *buf, u32 bytes);
	int (*read)(struct raftblk_line *line, void *buf, u32 bytes);
	struct raftblk_handshake h;
	struct {
		u8 before[8];
		struct raftblk_wire_header header;
		u8 body[RAFTBLK_WIRE_BODY_MAX + RAFTBLK_TAG_LEN];
	} frame;
};

/* All of these return 0 or -errno: that of the connection, or one of raftblk_handshake_step(). */

int raftblk_line_send(struct raftblk_line *line, const struct raftblk_msg *m);

/* m->body stays valid until the next call. */
int raftblk_line_receive(struct raftblk_line *line, struct raftblk_msg *m);

/* Client: the whole handshake. */
int raftblk_line_connect(struct raftblk_line *line);

/* Server: read HELLO.  Nothing proves yet what it says. */
int raftblk_line_hello(struct raftblk_line *line);

/* Server: the steps from there to the verdict. */
int raftblk_line_accept(struct raftblk_line *line);

/* Server: see raftblk_handshake_verdict().  This may also follow raftblk_line_hello(). */
int raftblk_line_verdict(struct raftblk_line *line, int err);

#endif /* RAFTBLK_LINE_H */
