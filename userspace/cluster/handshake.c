// SPDX-License-Identifier: GPL-2.0
/* The handshake; wire.h describes what each side proves, and when. */
#include <errno.h>
#include <gcrypt.h>
#include <string.h>

#include "../lib/random.h"
#include "ask_internal.h"

static int hmac(const struct ask *q, const char *label, const struct raftblk_wire_hello *hello,
		const struct raftblk_wire_challenge *c, size_t challenge_bytes, u8 *mac)
{
	gcry_buffer_t parts[] = {
		{ .data = (void *)q->key, .len = sizeof(q->key) },
		{ .data = (void *)label, .len = strlen(label) },
		{ .data = (void *)hello, .len = sizeof(*hello) },
		{ .data = (void *)c, .len = challenge_bytes },
	};

	if (!gcry_control(GCRYCTL_INITIALIZATION_FINISHED_P)) {
		gcry_check_version(NULL);
		gcry_control(GCRYCTL_INITIALIZATION_FINISHED);
	}
	return gcry_md_hash_buffers(GCRY_MD_SHA256, GCRY_MD_FLAG_HMAC, mac, parts,
				    ARRAY_SIZE(parts)) ? -EIO : 0;
}

static int say(struct ask *q, int fd, u8 type, const void *body, u16 bytes)
{
	const struct raftblk_msg m = { .type = type, .body = body, .body_bytes = bytes };

	return frame_send(q, fd, &m);
}

static int expect(struct ask *q, int fd, u8 type)
{
	struct raftblk_msg m;
	int err = frame_recv(q, fd, &m);

	if (err)
		return err;
	if (m.type == RAFTBLK_WIRE_REFUSED && m.status && m.status <= RAFTBLK_WIRE_ERRNO_MAX)
		return -(int)m.status;
	return m.type == type ? 0 : -EPROTO;
}

int handshake(struct ask *q, int fd)
{
	struct raftblk_wire_hello hello = {
		.role = RAFTBLK_CONN_JOIN,
		.version_min = RAFTBLK_WIRE_VERSION,
		.version_max = RAFTBLK_WIRE_VERSION,
		.compat = cpu_to_le64(RAFTBLK_FEATURES),
		.incompat = cpu_to_le64(RAFTBLK_WIRE_INCOMPAT),
	};
	struct raftblk_wire_challenge c;
	struct raftblk_wire_response resp;
	u8 mac[RAFTBLK_MAC_LEN];
	int err;

	memcpy(hello.uuid, q->uuid, sizeof(hello.uuid));
	memcpy(hello.incarnation, q->incarnation, sizeof(hello.incarnation));
	random_bytes(hello.nonce, sizeof(hello.nonce));
	err = say(q, fd, RAFTBLK_WIRE_HELLO, &hello, sizeof(hello));
	if (!err)
		err = expect(q, fd, RAFTBLK_WIRE_CHALLENGE);
	if (err)
		return err;
	memcpy(&c, q->frame.body, sizeof(c));
	/* A peer with another key must not get a proof that was made with this one. */
	err = hmac(q, "raftblk server", &hello, &c, offsetof(typeof(c), mac), mac);
	if (!err && memcmp(mac, c.mac, sizeof(mac)))
		err = -EKEYREJECTED;
	if (!err && c.version != RAFTBLK_WIRE_VERSION)
		err = -EPROTONOSUPPORT;
	if (!err)
		err = hmac(q, "raftblk client", &hello, &c, sizeof(c), resp.mac);
	if (!err)
		err = say(q, fd, RAFTBLK_WIRE_RESPONSE, &resp, sizeof(resp));
	return err ? err : expect(q, fd, RAFTBLK_WIRE_WELCOME);
}
