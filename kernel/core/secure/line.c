// SPDX-License-Identifier: GPL-2.0
/* Single messages, in the clear or as one record each, and the handshake made of them. */
#include "line.h"

#define FRAME_MAX	(sizeof(struct raftblk_wire_header) + RAFTBLK_WIRE_BODY_MAX)

static u8 *message_of(struct raftblk_line *line)
{
	return (u8 *)&line->frame + sizeof(line->frame.before);
}

static u8 *record_of(struct raftblk_line *line)
{
	return message_of(line) - RAFTBLK_SEALED_HEAD;
}

int raftblk_line_send(struct raftblk_line *line, const struct raftblk_msg *m)
{
	u32 bytes = raftblk_wire_encode(m, NULL, NULL, message_of(line), FRAME_MAX);

	/* The step that makes NOISE_3 also makes the keys for what comes after it. */
	if (!line->h.sealed || m->type == RAFTBLK_WIRE_NOISE_3)
		return line->write(line, message_of(line), bytes);
	return line->write(line, record_of(line),
			   raftblk_seal(&line->h.send, record_of(line), bytes));
}

static int check_header(const struct raftblk_wire_header *h)
{
	return raftblk_wire_check_header(h) || h->payload_bytes ||
	       raftblk_msg_kind(h->type)->entries ? -EPROTO : 0;
}

static int read_clear(struct raftblk_line *line)
{
	const struct raftblk_wire_header *h = &line->frame.header;
	int err = line->read(line, message_of(line), sizeof(*h)) ?: check_header(h);

	if (err || !h->body_bytes)
		return err;
	return line->read(line, line->frame.body, le16_to_cpu(h->body_bytes));
}

static int read_record(struct raftblk_line *line)
{
	const struct raftblk_wire_header *h = &line->frame.header;
	int len = line->read(line, record_of(line), RAFTBLK_SEALED_HEAD) ?:
		  raftblk_sealed_length(record_of(line));

	if (len < 0)
		return len;
	if ((u32)len > FRAME_MAX + RAFTBLK_SEALED_EXTRA)
		return -EBADMSG;
	len = line->read(line, message_of(line), len - RAFTBLK_SEALED_HEAD) ?:
	      raftblk_unseal(&line->h.receive, record_of(line), len);
	if (len < 0)
		return len;
	return (u32)len == sizeof(*h) + le16_to_cpu(h->body_bytes) ? check_header(h) : -EPROTO;
}

int raftblk_line_receive(struct raftblk_line *line, struct raftblk_msg *m)
{
	return (line->h.sealed ? read_record(line) : read_clear(line)) ?:
	       raftblk_wire_decode(&line->frame.header, line->frame.body, m, NULL, 0);
}

/* A step has ended with @err and made @out.  Send that, and go on until it is the caller's turn. */
static int go_on(struct raftblk_line *line, int err, struct raftblk_msg *out)
{
	struct raftblk_msg in;
	int unsent;

	for (;;) {
		unsent = out->type ? raftblk_line_send(line, out) : 0;
		if (err || unsent || !line->h.expects)
			return err ?: unsent;
		err = raftblk_line_receive(line, &in);
		if (err)
			return err;
		err = raftblk_handshake_step(&line->h, &in, out);
	}
}

int raftblk_line_connect(struct raftblk_line *line)
{
	struct raftblk_msg out;

	raftblk_handshake_hello(&line->h, &out);
	return go_on(line, 0, &out);
}

int raftblk_line_hello(struct raftblk_line *line)
{
	struct raftblk_msg out = { };

	line->h.expects = RAFTBLK_WIRE_HELLO;
	return go_on(line, 0, &out);
}

int raftblk_line_accept(struct raftblk_line *line)
{
	struct raftblk_msg out;

	return go_on(line, raftblk_handshake_offer(&line->h, &out), &out);
}

int raftblk_line_verdict(struct raftblk_line *line, int err)
{
	struct raftblk_msg out;

	return go_on(line, raftblk_handshake_verdict(&line->h, err, &out), &out);
}
