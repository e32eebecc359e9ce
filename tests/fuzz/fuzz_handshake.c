// SPDX-License-Identifier: GPL-2.0
/*
 * Input: four bytes of options, then data.  The options are the mode, an enum pair_kind, a number,
 * and where in a message the data begins.  All CRCs are made right, so that what is behind them is
 * reached.
 *
 * - Modes 0 and 1: the data is all that a client or a server reads from a stranger.  If the number
 *   is odd, the stranger has recorded another connection, and XORs the data into that.
 * - Mode 2: a valid handshake runs, and somebody on the way XORs the data into one message.
 * - Mode 3: the other side has the keys, and XORs the data into its verdict before it seals that.
 */
#include "../shell/pair.h"
#include "fuzz.h"

#define HEADER	sizeof(struct raftblk_wire_header)
#define STEPS	6

static struct pair pair;

/* The state while message @nr, from 0, is on its way.  X25519 is too slow to make it each time. */
static const struct pair *valid(enum pair_kind kind, u32 nr)
{
	static struct pair state[PAIR_KINDS][STEPS];
	struct pair *p = &state[kind][nr];

	if (p->sent)
		return p;
	if (nr) {
		*p = *valid(kind, nr - 1);
		pair_step(p);
	} else {
		pair_make(p, kind);
		pair_begin(p);
	}
	return p;
}

static void xor_into(u8 *to, u32 bytes, u32 at, const u8 *data, size_t size)
{
	for (at %= bytes; size && at < bytes; size--)
		to[at++] ^= *data++;
}

/* ---- a stranger ---- */

static u8 stream[4 * sizeof(pair.wire)];
static u32 stream_bytes, stream_taken;

static int stranger_read(struct raftblk_line *line, void *buf, u32 bytes)
{
	if (bytes > stream_bytes - stream_taken)
		return -ECONNRESET;
	memcpy(buf, stream + stream_taken, bytes);
	stream_taken += bytes;
	return 0;
}

static void stream_add(const u8 *data, size_t size)
{
	size = min(size, sizeof(stream) - stream_bytes);
	memcpy(stream + stream_bytes, data, size);
	stream_bytes += size;
}

static void stream_mend(void)
{
	static struct {
		struct raftblk_wire_header header;
		u8 body[RAFTBLK_WIRE_BODY_MAX];
	} frame;
	u32 at, bytes;

	for (at = 0; at + HEADER <= stream_bytes; at += bytes) {
		memcpy(&frame, stream + at, HEADER);
		bytes = HEADER + le16_to_cpu(frame.header.body_bytes);
		if (bytes > sizeof(frame) || at + bytes > stream_bytes)
			return;
		memcpy(&frame, stream + at, bytes);
		frame.header.magic = cpu_to_le32(RAFTBLK_WIRE_MAGIC);
		frame.header.version = RAFTBLK_WIRE_VERSION;
		pair_mend_crc(&frame, bytes);
		memcpy(stream + at, &frame, bytes);
	}
}

static void meet_stranger(struct raftblk_line *line)
{
	int err;

	line->read = stranger_read;
	if (line == &pair.client)
		err = raftblk_line_connect(line);
	else
		err = raftblk_line_hello(line) ?: raftblk_line_accept(line) ?:
		      raftblk_line_verdict(line, 0);
	FUZZ_CHECK(err < 0 && err != -EIDRM);
	FUZZ_CHECK(!line->h.trusted && !line->h.sealed && !line->h.plain && !line->h.theirs.life);
}

/* ---- a valid handshake with one changed message ---- */

static void change_on_the_way(u32 at, const u8 *data, size_t size)
{
	const struct raftblk_wire_header *h = (const void *)pair.wire;
	bool sealed = pair_receiver(&pair)->h.sealed, both_plain;
	u32 from = sealed ? 0 : HEADER, bytes = pair.bytes;
	u8 before[sizeof(pair.wire)];

	both_plain = raftblk_keys_are_plain(&pair.client.h.secrets.keys);
	memcpy(before, pair.wire, bytes);
	xor_into(pair.wire, bytes, at, data, size);
	if (!sealed) {
		/* Zeros follow, if the message says that it is longer. */
		memset(pair.wire + bytes, 0, sizeof(pair.wire) - bytes);
		pair.bytes = min(sizeof(pair.wire), HEADER + le16_to_cpu(h->body_bytes));
		pair_mend_crc(pair.wire, pair.bytes);
	}
	if (!memcmp(before + from, pair.wire + from, bytes - from)) {
		/* Only the header is changed.  Do not pay for the rest of the handshake. */
		pair_step(&pair);
	} else {
		pair_finish(&pair);
		FUZZ_CHECK(pair.result.client);
	}
	FUZZ_CHECK(pair.result.client != -EIDRM);
	FUZZ_CHECK(both_plain || (!pair.client.h.plain && !pair.server.h.plain));
}

static void change_verdict(u32 at, const u8 *data, size_t size)
{
	const struct raftblk_handshake *h = &pair.client.h;
	struct raftblk_cipher opens = h->receive, seals = h->receive;
	u8 frame[sizeof(pair.wire)] __attribute__((aligned(8)));
	int bytes = raftblk_unseal(&opens, pair.wire, pair.bytes);

	FUZZ_CHECK(bytes > 0);
	memcpy(frame, pair.wire + RAFTBLK_SEALED_HEAD, bytes);
	xor_into(frame, bytes, at, data, size);
	pair_mend_crc(frame, bytes);
	memcpy(pair.wire + RAFTBLK_SEALED_HEAD, frame, bytes);
	raftblk_seal(&seals, pair.wire, bytes);
	pair_finish(&pair);
	FUZZ_CHECK(pair.result.client <= 0 && pair.result.client >= -RAFTBLK_WIRE_ERRNO_MAX);
	FUZZ_CHECK(!h->plain || raftblk_keys_are_plain(&h->secrets.keys));
	FUZZ_CHECK(pair.result.client || h->role == RAFTBLK_CONN_JOIN || h->theirs.life);
}

int fuzz_handshake(const u8 *data, size_t size)
{
	enum pair_kind kind;
	u32 mode, steps, nr;

	if (size < 4)
		return 0;
	mode = data[0] % 4;
	kind = data[1] % PAIR_KINDS;
	steps = kind <= PAIR_OLD_JOIN ? 4 : STEPS;
	if (mode < 2) {
		stream_bytes = 0;
		stream_taken = 0;
		for (nr = !mode; data[2] & 1 && nr < steps; nr += 2)
			stream_add(valid(kind, nr)->wire, valid(kind, nr)->bytes);
		if (stream_bytes)
			xor_into(stream, stream_bytes, data[3], data + 4, size - 4);
		else
			stream_add(data + 4, size - 4);
		stream_mend();
		pair = *valid(kind, 0);
		meet_stranger(mode ? &pair.server : &pair.client);
	} else if (mode == 2) {
		pair = *valid(kind, data[2] % steps);
		change_on_the_way(data[3], data + 4, size - 4);
	} else if (steps == STEPS) {
		pair = *valid(kind, STEPS - 1);
		change_verdict(data[3], data + 4, size - 4);
	}
	return 0;
}

FUZZ_TARGET(fuzz_handshake)
