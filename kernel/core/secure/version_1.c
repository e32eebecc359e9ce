// SPDX-License-Identifier: GPL-2.0
/* Version 1 of the handshake, for members of older releases.  msg/wire.h says what it proves. */
#include "steps.h"

#define SERVER_PROVES	offsetof(struct raftblk_wire_challenge, mac)

/* Compute an HMAC over the label, HELLO, and the first @bytes of CHALLENGE. */
static void mac_of(const struct raftblk_handshake *h, const char *label, u32 bytes, u8 *mac)
{
	u8 buf[RAFTBLK_HMAC_MAX];
	u32 len = strlen(label);

	static_assert(sizeof("raftblk removed") + sizeof(h->hello) + sizeof(h->challenge) <=
		      sizeof(buf), "the longest text fits");

	memcpy(buf, label, len);
	memcpy(buf + len, &h->hello, sizeof(h->hello));
	memcpy(buf + len + sizeof(h->hello), &h->challenge, bytes);
	raftblk_hmac(mac, h->secrets.first, buf, len + sizeof(h->hello) + bytes);
}

static bool mac_is(const struct raftblk_handshake *h, const char *label, u32 bytes, const u8 *said)
{
	u8 mac[RAFTBLK_MAC_LEN];

	mac_of(h, label, bytes, mac);
	return raftblk_key_same(mac, said);
}

/* ---- client ---- */

int raftblk_mac_respond(struct raftblk_handshake *h, const struct raftblk_msg *in,
			struct raftblk_msg *out)
{
	struct raftblk_wire_challenge *c = &h->challenge;
	int err;

	memcpy(c, in->body, sizeof(*c));
	h->version = RAFTBLK_HANDSHAKE_MAC;
	if (!mac_is(h, "raftblk server", SERVER_PROVES, c->mac))
		return -EKEYREJECTED;
	h->trusted = true;
	err = raftblk_step_meet(h, c->node_id, c->incarnation, c->compat);
	if (err == -EREMCHG)
		return err;
	if (c->version != RAFTBLK_HANDSHAKE_MAC)
		return -EPROTONOSUPPORT;
	/* Even a peer that lacks features says where it runs, and which ones it has. */
	err = raftblk_step_greeted(h, &c->greeting) ?: err;
	if (err)
		return err;
	mac_of(h, "raftblk client", sizeof(*c), h->body.response.mac);
	return raftblk_step_say(h, out, RAFTBLK_WIRE_RESPONSE, &h->body, sizeof(h->body.response),
				RAFTBLK_WIRE_WELCOME);
}

int raftblk_mac_removed(struct raftblk_handshake *h, const struct raftblk_msg *in)
{
	return mac_is(h, "raftblk removed", sizeof(h->challenge), in->body) ? -EIDRM : -EPROTO;
}

/* ---- server ---- */

void raftblk_mac_challenge(struct raftblk_handshake *h, struct raftblk_msg *out)
{
	struct raftblk_wire_challenge *c = &h->challenge;

	memcpy(c->incarnation, h->incarnation, sizeof(c->incarnation));
	c->node_id = cpu_to_le32(h->id);
	c->version = RAFTBLK_HANDSHAKE_MAC;
	c->compat = cpu_to_le64(h->theirs.features);
	raftblk_greeting_encode(&h->mine, &c->greeting);
	get_random_bytes(c->nonce, sizeof(c->nonce));
	mac_of(h, "raftblk server", SERVER_PROVES, c->mac);
	raftblk_step_say(h, out, RAFTBLK_WIRE_CHALLENGE, c, sizeof(*c), RAFTBLK_WIRE_RESPONSE);
}

int raftblk_mac_check(struct raftblk_handshake *h, const struct raftblk_msg *in,
		      struct raftblk_msg *out)
{
	if (!mac_is(h, "raftblk client", sizeof(h->challenge), in->body))
		return raftblk_handshake_verdict(h, -EACCES, out);
	h->trusted = true;
	memcpy(h->proof, h->secrets.first, sizeof(h->proof));
	return raftblk_step_greeted(h, &h->hello.greeting);
}

void raftblk_mac_say_removed(struct raftblk_handshake *h, struct raftblk_msg *out)
{
	mac_of(h, "raftblk removed", sizeof(h->challenge), h->body.response.mac);
	raftblk_step_say(h, out, RAFTBLK_WIRE_REMOVED, &h->body, sizeof(h->body.response), 0);
}
