// SPDX-License-Identifier: GPL-2.0
/* The handshake, see auth.h. */
#include <crypto/algapi.h>
#include <crypto/hash.h>
#include <linux/errno.h>
#include <linux/random.h>

#include "auth.h"

struct crypto_shash *raftblk_auth_hmac(const u8 *key)
{
	struct crypto_shash *tfm = crypto_alloc_shash("hmac(sha256)", 0, 0);
	int err;

	if (IS_ERR(tfm))
		return tfm;
	err = crypto_shash_setkey(tfm, key, RAFTBLK_KEY_LEN);
	if (!err && crypto_shash_digestsize(tfm) != RAFTBLK_MAC_LEN)
		err = -EINVAL;
	if (err) {
		crypto_free_shash(tfm);
		return ERR_PTR(err);
	}
	return tfm;
}

int raftblk_auth_derive(const u8 *key, const char *label, void *out, u32 bytes)
{
	struct crypto_shash *tfm = raftblk_auth_hmac(key);
	u8 mac[RAFTBLK_MAC_LEN];
	int err;

	if (IS_ERR(tfm))
		return PTR_ERR(tfm);
	err = crypto_shash_tfm_digest(tfm, (const u8 *)label, strlen(label), mac);
	if (!err)
		memcpy(out, mac, bytes);
	memzero_explicit(mac, sizeof(mac));
	crypto_free_shash(tfm);
	return err;
}

/* Compute an HMAC over the label, HELLO, and the first @challenge_bytes of CHALLENGE. */
static int auth_mac(const struct raftblk_auth *a, const char *label, u32 challenge_bytes, u8 *mac)
{
	SHASH_DESC_ON_STACK(desc, a->hmac);
	int err;

	desc->tfm = a->hmac;
	err = crypto_shash_init(desc) ?:
	      crypto_shash_update(desc, (const u8 *)label, strlen(label)) ?:
	      crypto_shash_update(desc, (const u8 *)&a->hello, sizeof(a->hello)) ?:
	      crypto_shash_finup(desc, (const u8 *)&a->challenge, challenge_bytes, mac);
	shash_desc_zero(desc);
	return err;
}

/* Compute the server's MAC.  It covers the challenge up to the MAC itself. */
static int server_mac(const struct raftblk_auth *a, u8 *mac)
{
	return auth_mac(a, "raftblk server", offsetof(struct raftblk_wire_challenge, mac), mac);
}

/* Compute the client's MAC.  It covers the whole challenge, including the server's MAC. */
static int client_mac(const struct raftblk_auth *a, u8 *mac)
{
	return auth_mac(a, "raftblk client", sizeof(a->challenge), mac);
}

/* Compute the MAC of REMOVED, which the server sends: like client_mac(), with another label. */
static int removed_mac(const struct raftblk_auth *a, u8 *mac)
{
	return auth_mac(a, "raftblk removed", sizeof(a->challenge), mac);
}

/* Return -EIDRM if the MAC shows that a member has sent REMOVED, else -EPROTO. */
static int check_removed(const struct raftblk_auth *a)
{
	u8 mac[RAFTBLK_MAC_LEN];

	if (removed_mac(a, mac) || crypto_memneq(mac, a->frame.body, sizeof(mac)))
		return -EPROTO;
	return -EIDRM;
}

/*
 * Receive the next message, which must have this @type, and copy up to @bytes of its body.  If the
 * other side sends REFUSED or REMOVED instead, return the reason as -errno.
 */
static int auth_expect(struct raftblk_auth *a, struct socket *sock, u8 type, void *body,
		       u16 bytes)
{
	const struct raftblk_wire_header *h = &a->frame.header;
	struct raftblk_msg m;
	u32 status;
	int err;

	err = raftblk_frame_recv(sock, &a->frame, &m, a->deadline);
	if (err)
		return err;
	if (h->type == RAFTBLK_WIRE_REFUSED) {
		status = le32_to_cpu(h->status);
		if (!status || status >= MAX_ERRNO || status == EIDRM)
			return -EPROTO;
		if (status == EPROTONOSUPPORT && m.needs.features & ~a->offers)
			a->needs_release = m.needs.release;
		return -(int)status;
	}
	/* The server may answer our RESPONSE with REMOVED instead of WELCOME. */
	if (h->type == RAFTBLK_WIRE_REMOVED && type == RAFTBLK_WIRE_WELCOME)
		return check_removed(a);
	if (h->type != type)
		return -EPROTO;
	if (bytes)
		memcpy(body, a->frame.body, min_t(u32, bytes, m.body_bytes));
	return 0;
}

static int auth_send(struct raftblk_auth *a, struct socket *sock, u8 type, int status,
		     const void *body, u16 bytes)
{
	struct raftblk_msg m = {
		.type = type, .status = status, .body = body, .body_bytes = bytes,
	};

	if (type == RAFTBLK_WIRE_REFUSED && status == EPROTONOSUPPORT)
		raftblk_msg_say_needs(&m, a->needs);
	return raftblk_frame_send(sock, &a->frame, &m, a->deadline);
}

static int client_check_server(struct raftblk_auth *a)
{
	const struct raftblk_wire_challenge *c = &a->challenge;
	u8 mac[RAFTBLK_MAC_LEN];
	int err;

	/* check the MAC before using anything else in the challenge */
	err = server_mac(a, mac);
	if (err)
		return err;
	if (crypto_memneq(mac, c->mac, sizeof(mac)))
		return -EKEYREJECTED;
	/*
	 * Another member may have this address now.  Or the member may have another disk, which
	 * does not know what the member has acknowledged and how it has voted.
	 */
	if (le32_to_cpu(c->node_id) != a->peer_id ||
	    memcmp(c->incarnation, a->peer_incarnation, 16))
		return -EREMCHG;
	if (c->version != RAFTBLK_WIRE_VERSION)
		return -EPROTONOSUPPORT;
	err = raftblk_greeting_decode(&a->theirs, &c->greeting);
	a->theirs.features = le64_to_cpu(c->compat) & a->offers;
	return err ?: a->needs & ~a->theirs.features ? -ENOPKG : 0;
}

int raftblk_auth_client(struct raftblk_auth *a, struct socket *sock)
{
	struct raftblk_wire_hello *h = &a->hello;
	struct raftblk_wire_response resp;

	memset(h, 0, sizeof(*h));
	memcpy(h->uuid, a->uuid, sizeof(h->uuid));
	memcpy(h->incarnation, a->incarnation, sizeof(h->incarnation));
	h->node_id = cpu_to_le32(a->id);
	h->to_id = cpu_to_le32(a->peer_id);
	h->role = a->role;
	h->version_min = RAFTBLK_WIRE_VERSION;
	h->version_max = RAFTBLK_WIRE_VERSION;
	h->compat = cpu_to_le64(a->offers);
	h->incompat = cpu_to_le64(RAFTBLK_WIRE_INCOMPAT);
	raftblk_greeting_encode(&a->mine, &h->greeting);
	get_random_bytes(h->nonce, sizeof(h->nonce));

	return auth_send(a, sock, RAFTBLK_WIRE_HELLO, 0, h, sizeof(*h)) ?:
	       auth_expect(a, sock, RAFTBLK_WIRE_CHALLENGE, &a->challenge, sizeof(a->challenge)) ?:
	       client_check_server(a) ?:
	       client_mac(a, resp.mac) ?:
	       auth_send(a, sock, RAFTBLK_WIRE_RESPONSE, 0, &resp, sizeof(resp)) ?:
	       auth_expect(a, sock, RAFTBLK_WIRE_WELCOME, NULL, 0);
}

/*
 * That release reads a HELLO of its own length, and refuses it because of RAFTBLK_WIRE_INCOMPAT.
 * Later ones hang up on so short a HELLO.
 */
bool raftblk_auth_is_format0(struct raftblk_auth *a, struct socket *sock)
{
	return !auth_send(a, sock, RAFTBLK_WIRE_HELLO, 0, &a->hello, RAFTBLK_HELLO_FORMAT0) &&
	       auth_expect(a, sock, RAFTBLK_WIRE_CHALLENGE, NULL, 0) == -EPROTONOSUPPORT;
}

int raftblk_auth_hello(struct raftblk_auth *a, struct socket *sock)
{
	const struct raftblk_wire_hello *h = &a->hello;
	int err;

	err = auth_expect(a, sock, RAFTBLK_WIRE_HELLO, &a->hello, sizeof(a->hello));
	if (err)
		return err;
	/* Compare the versions first, because the length of HELLO depends on them. */
	if (h->version_min > RAFTBLK_WIRE_VERSION || h->version_max < RAFTBLK_WIRE_VERSION ||
	    le64_to_cpu(h->incompat) != RAFTBLK_WIRE_INCOMPAT) {
		raftblk_auth_verdict(a, sock, -EPROTONOSUPPORT);
		return -EPROTONOSUPPORT;
	}
	if (le16_to_cpu(a->frame.header.body_bytes) < sizeof(*h) || h->role > RAFTBLK_CONN_JOIN)
		return -EPROTO;
	a->role = h->role;
	memcpy(a->uuid, h->uuid, sizeof(a->uuid));
	memcpy(a->peer_incarnation, h->incarnation, sizeof(a->peer_incarnation));
	a->peer_id = le32_to_cpu(h->node_id);
	return 0;
}

int raftblk_auth_server(struct raftblk_auth *a, struct socket *sock)
{
	const struct raftblk_wire_hello *h = &a->hello;
	struct raftblk_wire_challenge *c = &a->challenge;
	struct raftblk_wire_response resp;
	u8 mac[RAFTBLK_MAC_LEN];
	int err;

	memset(c, 0, sizeof(*c));
	memcpy(c->incarnation, a->incarnation, sizeof(c->incarnation));
	c->node_id = cpu_to_le32(a->id);
	c->version = RAFTBLK_WIRE_VERSION;
	c->compat = h->compat & cpu_to_le64(a->offers);
	raftblk_greeting_encode(&a->mine, &c->greeting);
	get_random_bytes(c->nonce, sizeof(c->nonce));
	err = server_mac(a, c->mac) ?:
	      auth_send(a, sock, RAFTBLK_WIRE_CHALLENGE, 0, c, sizeof(*c)) ?:
	      auth_expect(a, sock, RAFTBLK_WIRE_RESPONSE, &resp, sizeof(resp)) ?:
	      client_mac(a, mac);
	if (err)
		return err;
	if (crypto_memneq(mac, resp.mac, sizeof(mac))) {
		raftblk_auth_verdict(a, sock, -EACCES);
		return -EACCES;
	}
	if (a->role == RAFTBLK_CONN_JOIN)
		return 0;
	err = raftblk_greeting_decode(&a->theirs, &h->greeting);
	a->theirs.features = le64_to_cpu(c->compat);
	return err;
}

int raftblk_auth_verdict(struct raftblk_auth *a, struct socket *sock, int err)
{
	u8 mac[RAFTBLK_MAC_LEN];

	if (err == -EIDRM) {
		err = removed_mac(a, mac);
		return err ?: auth_send(a, sock, RAFTBLK_WIRE_REMOVED, 0, mac, sizeof(mac));
	}
	if (err)
		return auth_send(a, sock, RAFTBLK_WIRE_REFUSED, -err, NULL, 0);
	return auth_send(a, sock, RAFTBLK_WIRE_WELCOME, 0, NULL, 0);
}
