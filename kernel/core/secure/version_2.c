// SPDX-License-Identifier: GPL-2.0
/* Version 2 of the handshake.  See "Handshake" in Documentation/internals/keys.md. */
#include "steps.h"

static_assert(sizeof(struct raftblk_wire_intro) <= RAFTBLK_NOISE_PAYLOAD_MAX, "the payload fits");

u32 raftblk_token_number(const u8 *token)
{
	__le32 word[RAFTBLK_KEY_LEN / sizeof(__le32)];

	raftblk_derive((u8 *)word, token, "raftblk token");
	return le32_to_cpu(word[0]);
}

/* ---- both sides ---- */

static void noise_begin(struct raftblk_handshake *h, bool client)
{
	struct raftblk_noise *n = &h->noise;

	memcpy(n->private_key, h->secrets.private_key, sizeof(n->private_key));
	get_random_bytes(n->ephemeral, sizeof(n->ephemeral));
	raftblk_derive(n->psk, h->proof, "raftblk psk");
	raftblk_noise_begin(n, client, h->prologue, sizeof(h->prologue));
}

static void gate_of(const struct raftblk_handshake *h, const u8 *message, u8 *gate)
{
	u8 key[RAFTBLK_KEY_LEN], buf[sizeof(h->prologue) + RAFTBLK_NOISE_1_BYTES];

	memcpy(buf, h->prologue, sizeof(h->prologue));
	memcpy(buf + sizeof(h->prologue), message, RAFTBLK_NOISE_1_BYTES);
	raftblk_derive(key, h->proof, "raftblk gate");
	raftblk_hmac(gate, key, buf, sizeof(buf));
	memzero_explicit(key, sizeof(key));
}

/*
 * A machine without a disk judges a member.  Former members know its token as well, so only the key
 * counts.  But a machine that attaches knows no keys yet.
 */
static bool member_is_trusted(const struct raftblk_handshake *h)
{
	const struct raftblk_disk_keys *k = &h->secrets.keys;
	const struct raftblk_disk_key *row;

	raftblk_for_each(row, k->member)
		if (row->id)
			return raftblk_keys_owner(k, h->noise.their_key) == h->peer_id;
	return h->role == RAFTBLK_CONN_JOIN;
}

/* A member judges a machine without a disk.  The leader decides who may attach. */
static bool client_is_trusted(const struct raftblk_handshake *h)
{
	if (h->role == RAFTBLK_CONN_JOIN)
		return true;
	return h->peer_id == le32_to_cpu(h->client.id) &&
	       raftblk_key_same(h->client.key, h->noise.their_key);
}

static bool key_is_trusted(const struct raftblk_handshake *h, bool server)
{
	bool borrows = raftblk_handshake_borrows(h);

	/* With a token, nobody knows the other's key.  So the psk has to do. */
	if (h->by_token)
		return true;
	if (h->by_client)
		return server ? client_is_trusted(h) : member_is_trusted(h);
	if (raftblk_is_client(h->peer_id) && (!borrows || h->peer_id <= RAFTBLK_MACHINE_IDS))
		return false;
	return raftblk_keys_trust(&h->secrets.keys, raftblk_keyring_id(borrows, h->id, h->peer_id),
				  h->noise.their_key, h->number);
}

static bool key_is_mine(const struct raftblk_handshake *h)
{
	u8 mine[RAFTBLK_KEY_LEN];

	return curve25519_generate_public(mine, h->secrets.private_key) &&
	       raftblk_key_same(mine, h->noise.their_key);
}

static void judge_key(struct raftblk_handshake *h, bool server)
{
	memcpy(h->theirs.public_key, h->noise.their_key, sizeof(h->theirs.public_key));
	h->trusted = key_is_trusted(h, server);
	h->local = h->looped && key_is_mine(h);
}

static void split(struct raftblk_handshake *h)
{
	raftblk_noise_split(&h->noise, &h->send, &h->receive);
	h->sealed = true;
}

/* What this side would like to follow VERDICT.  Each flag counts only if both sides set it. */
static u8 my_flags(const struct raftblk_handshake *h)
{
	u8 flags = 0;

	if (h->role == RAFTBLK_CONN_JOIN)
		return 0;
	if (h->local || raftblk_keys_are_plain(&h->secrets.keys))
		flags |= RAFTBLK_INTRO_PLAIN;
	if (h->has_gcm && h->role == RAFTBLK_CONN_DATA)
		flags |= RAFTBLK_INTRO_GCM;
	return flags;
}

static void introduce(const struct raftblk_handshake *h, struct raftblk_wire_intro *w)
{
	memset(w, 0, sizeof(*w));
	if (h->trusted && h->role != RAFTBLK_CONN_JOIN)
		raftblk_greeting_encode(&h->mine, &w->greeting);
	w->flags = my_flags(h);
}

static int introduced(struct raftblk_handshake *h, const struct raftblk_wire_intro *w)
{
	u8 both = my_flags(h) & w->flags;

	h->plain = both & RAFTBLK_INTRO_PLAIN;
	h->gcm = !h->plain && both & RAFTBLK_INTRO_GCM;
	return raftblk_step_greeted(h, &w->greeting);
}

/* ---- client ---- */

int raftblk_noise_first(struct raftblk_handshake *h, const struct raftblk_msg *in,
			struct raftblk_msg *out)
{
	const struct raftblk_wire_offer *o = in->body;
	struct raftblk_wire_noise_1 *w = &h->body.noise_1;
	const u8 *proof;
	int err;

	h->version = RAFTBLK_HANDSHAKE_NOISE;
	h->number = le32_to_cpu(o->number);
	proof = raftblk_secret(&h->secrets, h->by_token || h->by_client ? 0 : h->number);
	if (o->version != RAFTBLK_HANDSHAKE_NOISE || !o->node_id || !proof)
		return -EPROTO;
	memcpy(h->proof, proof, sizeof(h->proof));
	sha256(in->body, in->body_bytes, h->prologue[1]);
	noise_begin(h, true);
	err = raftblk_step_meet(h, o->node_id, o->incarnation, o->compat) ?:
	      raftblk_noise_write(&h->noise, w->message, "", 0);
	if (err)
		return err;
	gate_of(h, w->message, w->gate);
	return raftblk_step_say(h, out, RAFTBLK_WIRE_NOISE_1, w, sizeof(*w), RAFTBLK_WIRE_NOISE_2);
}

int raftblk_noise_third(struct raftblk_handshake *h, const struct raftblk_msg *in,
			struct raftblk_msg *out)
{
	struct raftblk_wire_intro intro;
	int err = raftblk_noise_read(&h->noise, in->body, &intro, 0);

	if (err)
		return err;
	judge_key(h, false);
	if (!h->trusted)
		return -EKEYREJECTED;
	introduce(h, &intro);
	err = raftblk_noise_write(&h->noise, h->body.noise, &intro, sizeof(intro));
	if (err)
		return err;
	split(h);
	return raftblk_step_say(h, out, RAFTBLK_WIRE_NOISE_3, &h->body, sizeof(h->body.noise),
				RAFTBLK_WIRE_VERDICT);
}

/* A refusal may have a greeting as well. */
int raftblk_noise_judged(struct raftblk_handshake *h, const struct raftblk_msg *in)
{
	int err = introduced(h, in->body);

	return in->status ? raftblk_step_refused(h, in) : err;
}

/* ---- server ---- */

static const u8 *token_by_number(const struct raftblk_secrets *s, u32 number)
{
	const u8 *token;
	u32 place;

	for (place = 0; place < RAFTBLK_TOKENS; place++) {
		token = raftblk_token(s, place);
		if (token && raftblk_token_number(token) == number)
			return token;
	}
	return NULL;
}

/* Return the secret or the token that the client has to prove, or NULL. */
static const u8 *proof_wanted(struct raftblk_handshake *h)
{
	h->number = le32_to_cpu(h->hello.number);
	/* A shard lets in whoever its root has let in, and asks no more. */
	if (h->shard && h->role == RAFTBLK_CONN_JOIN && (h->by_token || h->by_client))
		return NULL;
	/* A token is for joining the pool.  Its clients may ask a volume for locks. */
	if (h->pooled && h->by_token)
		return NULL;
	if (h->by_client)
		return raftblk_key_is_set(h->client.token) ? h->client.token : NULL;
	if (h->by_token)
		return token_by_number(&h->secrets, h->number);
	h->number = raftblk_keys_common(&h->secrets.keys, h->number);
	return raftblk_secret(&h->secrets, h->number);
}

int raftblk_noise_offer(struct raftblk_handshake *h, struct raftblk_msg *out)
{
	struct raftblk_wire_offer *o = &h->body.offer;
	const u8 *proof = proof_wanted(h);

	if (!proof)
		return raftblk_handshake_verdict(h, -ENOKEY, out);
	memcpy(h->proof, proof, sizeof(h->proof));
	memcpy(o->incarnation, h->incarnation, sizeof(o->incarnation));
	o->node_id = cpu_to_le32(h->id);
	o->version = RAFTBLK_HANDSHAKE_NOISE;
	o->compat = cpu_to_le64(h->theirs.features);
	o->number = cpu_to_le32(h->number);
	get_random_bytes(o->nonce, sizeof(o->nonce));
	sha256((const u8 *)o, sizeof(*o), h->prologue[1]);
	return raftblk_step_say(h, out, RAFTBLK_WIRE_OFFER, o, sizeof(*o), RAFTBLK_WIRE_NOISE_1);
}

int raftblk_noise_second(struct raftblk_handshake *h, const struct raftblk_msg *in,
			 struct raftblk_msg *out)
{
	const struct raftblk_wire_noise_1 *w = in->body;
	u8 gate[RAFTBLK_MAC_LEN];

	gate_of(h, w->message, gate);
	if (!raftblk_key_same(gate, w->gate))
		return raftblk_handshake_verdict(h, -EACCES, out);
	noise_begin(h, false);
	return raftblk_noise_read(&h->noise, w->message, gate, 0) ?:
	       raftblk_noise_write(&h->noise, h->body.noise, "", 0) ?:
	       raftblk_step_say(h, out, RAFTBLK_WIRE_NOISE_2, &h->body, RAFTBLK_NOISE_2_BYTES,
				RAFTBLK_WIRE_NOISE_3);
}

int raftblk_noise_check(struct raftblk_handshake *h, const struct raftblk_msg *in)
{
	struct raftblk_wire_intro intro;
	int err = raftblk_noise_read(&h->noise, in->body, &intro, sizeof(intro));

	if (err)
		return err;
	judge_key(h, true);
	split(h);
	return h->trusted ? introduced(h, &intro) : 0;
}

void raftblk_noise_verdict(struct raftblk_handshake *h, struct raftblk_msg *out)
{
	introduce(h, &h->body.intro);
	raftblk_step_say(h, out, RAFTBLK_WIRE_VERDICT, &h->body, sizeof(h->body.intro), 0);
}
