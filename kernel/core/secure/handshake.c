// SPDX-License-Identifier: GPL-2.0
/* The handshake: HELLO, the choice of the version, refusals, and the order of the steps. */
#include "steps.h"

static u8 oldest_version(const struct raftblk_handshake *h)
{
	return h->needs & RAFTBLK_FEATURE_KEYS || h->secrets.keys.version ||
	       raftblk_handshake_borrows(h) || h->by_client ?
	       RAFTBLK_HANDSHAKE_NOISE : RAFTBLK_HANDSHAKE_MAC;
}

/* ---- both sides ---- */

int raftblk_step_greeted(struct raftblk_handshake *h, const struct raftblk_wire_greeting *w)
{
	struct raftblk_greeting g;

	if (h->role == RAFTBLK_CONN_JOIN)
		return 0;
	if (raftblk_greeting_decode(&g, w))
		return -EPROTO;
	g.features = h->theirs.features;
	memcpy(g.public_key, h->theirs.public_key, sizeof(g.public_key));
	h->theirs = g;
	return 0;
}

/* A peer that has shown no public key must not count as ready for a keyring. */
static void take_features(struct raftblk_handshake *h, __le64 compat)
{
	h->theirs.features = le64_to_cpu(compat) & h->offers;
	if (h->version == RAFTBLK_HANDSHAKE_MAC)
		h->theirs.features &= ~RAFTBLK_FEATURE_KEYS;
	/* An upgrade does not wait for clients, so it must not shut an older one out. */
	if (h->by_client || raftblk_is_client(h->peer_id))
		h->theirs.features |= RAFTBLK_INNER_FEATURES;
}

/* ---- client ---- */

void raftblk_handshake_hello(struct raftblk_handshake *h, struct raftblk_msg *out)
{
	struct raftblk_wire_hello *w = &h->hello;

	memcpy(w->uuid, h->uuid, sizeof(w->uuid));
	memcpy(w->incarnation, h->incarnation, sizeof(w->incarnation));
	w->node_id = cpu_to_le32(h->id);
	w->to_id = cpu_to_le32(h->peer_id);
	w->role = h->role;
	w->version_min = oldest_version(h);
	w->version_max = RAFTBLK_HANDSHAKE_NOISE;
	w->by_token = h->by_client ? RAFTBLK_BY_CLIENT : h->by_token;
	w->number = w->by_token ? cpu_to_le32(raftblk_token_number(h->secrets.first)) :
				  h->secrets.keys.number;
	w->compat = cpu_to_le64(h->offers);
	w->incompat = cpu_to_le64(RAFTBLK_WIRE_INCOMPAT);
	if (w->version_min == RAFTBLK_HANDSHAKE_MAC)
		raftblk_greeting_encode(&h->mine, &w->greeting);
	get_random_bytes(w->nonce, sizeof(w->nonce));
	sha256((const u8 *)w, sizeof(*w), h->prologue[0]);
	raftblk_step_say(h, out, RAFTBLK_WIRE_HELLO, w, sizeof(*w), RAFTBLK_WIRE_OFFER);
}

/*
 * Another member may have the address now.  Or the member may have another disk, which does not
 * know what the member has acknowledged and how it has voted.
 */
int raftblk_step_meet(struct raftblk_handshake *h, __le32 id, const u8 *incarnation, __le64 compat)
{
	if (h->peer_id && (le32_to_cpu(id) != h->peer_id ||
			   memcmp(incarnation, h->peer_incarnation, sizeof(h->peer_incarnation))))
		return -EREMCHG;
	h->peer_id = le32_to_cpu(id);
	take_features(h, compat);
	return h->needs & ~h->theirs.features ? -ENOPKG : 0;
}

int raftblk_step_refused(struct raftblk_handshake *h, const struct raftblk_msg *in)
{
	if (!in->status || in->status > RAFTBLK_WIRE_ERRNO_MAX)
		return -EPROTO;
	if (in->status == EPROTONOSUPPORT && in->needs.features & ~h->offers)
		h->needs_release = in->needs.release;
	return -(int)in->status;
}

/* Anybody on the way can send this.  So it must not count as a verdict on this side's key. */
static int hear_refusal(struct raftblk_handshake *h, const struct raftblk_msg *in)
{
	int err = raftblk_step_refused(h, in);

	/* Only an older release, which does not speak version 2, names no feature. */
	if (err == -EPROTONOSUPPORT && !in->needs.features && h->needs & RAFTBLK_FEATURE_KEYS)
		return -ENOPKG;
	return err == -EIDRM || err == -EKEYREVOKED ? -EPROTO : err;
}

/* ---- server ---- */

static int hear_hello(struct raftblk_handshake *h, const struct raftblk_msg *in,
		      struct raftblk_msg *out)
{
	const struct raftblk_wire_hello *w = &h->hello;

	memcpy(&h->hello, in->body, min_t(u32, in->body_bytes, sizeof(*w)));
	/* Compare the versions first, because the length of HELLO depends on them. */
	if (w->version_min > RAFTBLK_HANDSHAKE_NOISE || w->version_max < RAFTBLK_HANDSHAKE_MAC ||
	    le64_to_cpu(w->incompat) != RAFTBLK_WIRE_INCOMPAT) {
		h->needs = RAFTBLK_FEATURES;	/* see hear_refusal() */
		return raftblk_handshake_verdict(h, -EPROTONOSUPPORT, out);
	}
	h->version = min_t(u8, w->version_max, RAFTBLK_HANDSHAKE_NOISE);
	h->role = w->role;
	h->peer_id = le32_to_cpu(w->node_id);
	if (in->body_bytes < sizeof(*w) || h->role > RAFTBLK_CONN_JOIN)
		return -EPROTO;
	/* In version 1, the secret is the token. */
	h->by_client = h->version != RAFTBLK_HANDSHAKE_MAC && w->by_token == RAFTBLK_BY_CLIENT;
	h->by_token = h->version == RAFTBLK_HANDSHAKE_MAC ? h->role == RAFTBLK_CONN_JOIN :
							    w->by_token && !h->by_client;
	if (h->by_token && h->role != RAFTBLK_CONN_JOIN)
		return -EPROTO;
	memcpy(h->uuid, w->uuid, sizeof(h->uuid));
	memcpy(h->peer_incarnation, w->incarnation, sizeof(h->peer_incarnation));
	sha256(in->body, in->body_bytes, h->prologue[0]);
	return 0;
}

int raftblk_handshake_offer(struct raftblk_handshake *h, struct raftblk_msg *out)
{
	if (h->version < oldest_version(h))
		return raftblk_handshake_verdict(h, -EPROTONOSUPPORT, out);
	take_features(h, h->hello.compat);
	if (h->version == RAFTBLK_HANDSHAKE_NOISE)
		return raftblk_noise_offer(h, out);
	raftblk_mac_challenge(h, out);
	return 0;
}

int raftblk_handshake_verdict(struct raftblk_handshake *h, int err, struct raftblk_msg *out)
{
	if (!h->trusted && (h->sealed ? err != -EIDRM : !err))
		err = -EKEYREVOKED;
	if (h->sealed)
		raftblk_noise_verdict(h, out);
	else if (err == -EIDRM)
		raftblk_mac_say_removed(h, out);
	else
		raftblk_step_say(h, out, err ? RAFTBLK_WIRE_REFUSED : RAFTBLK_WIRE_WELCOME, NULL,
				 0, 0);
	out->status = -err;
	if (err == -EPROTONOSUPPORT)
		raftblk_msg_say_needs(out, h->needs);
	return err;
}

/* ---- steps ---- */

/* May a message of @type come instead of the one that is expected? */
static bool may_come_instead(const struct raftblk_handshake *h, u8 type)
{
	switch (h->expects) {
	case RAFTBLK_WIRE_OFFER:
		if (type == RAFTBLK_WIRE_CHALLENGE)
			return oldest_version(h) == RAFTBLK_HANDSHAKE_MAC;
		return type == RAFTBLK_WIRE_REFUSED;
	case RAFTBLK_WIRE_NOISE_2:
		return type == RAFTBLK_WIRE_REFUSED;
	case RAFTBLK_WIRE_WELCOME:
		return type == RAFTBLK_WIRE_REFUSED || type == RAFTBLK_WIRE_REMOVED;
	default:
		return false;
	}
}

int raftblk_handshake_step(struct raftblk_handshake *h, const struct raftblk_msg *in,
			   struct raftblk_msg *out)
{
	bool in_turn = in->type == h->expects || may_come_instead(h, in->type);

	out->type = 0;
	h->expects = 0;
	switch (in_turn ? in->type : 0) {
	case RAFTBLK_WIRE_HELLO:
		return hear_hello(h, in, out);
	case RAFTBLK_WIRE_REFUSED:
		return hear_refusal(h, in);

	case RAFTBLK_WIRE_OFFER:
		return raftblk_noise_first(h, in, out);
	case RAFTBLK_WIRE_NOISE_1:
		return raftblk_noise_second(h, in, out);
	case RAFTBLK_WIRE_NOISE_2:
		return raftblk_noise_third(h, in, out);
	case RAFTBLK_WIRE_NOISE_3:
		return raftblk_noise_check(h, in);
	case RAFTBLK_WIRE_VERDICT:
		return raftblk_noise_judged(h, in);

	case RAFTBLK_WIRE_CHALLENGE:
		return raftblk_mac_respond(h, in, out);
	case RAFTBLK_WIRE_RESPONSE:
		return raftblk_mac_check(h, in, out);
	case RAFTBLK_WIRE_REMOVED:
		return raftblk_mac_removed(h, in);
	case RAFTBLK_WIRE_WELCOME:
		return 0;
	default:
		return -EPROTO;
	}
}
