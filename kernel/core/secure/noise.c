// SPDX-License-Identifier: GPL-2.0
/* The Noise handshake.  The functions have the names that the specification gives them. */
#include "noise.h"

#define KEY	RAFTBLK_KEY_LEN

enum token { T_END, T_E, T_S, T_EE, T_ES, T_SE, T_PSK };

static const char protocol[] = "Noise_XXpsk3_25519_ChaChaPoly_SHA256";
static const u8 pattern[][5] = {
	{ T_E },
	{ T_E, T_EE, T_S, T_ES },
	{ T_S, T_SE, T_PSK },
};

/* ---- SymmetricState ---- */

/* @third may be NULL.  @first may be @chain. */
static void hkdf(const u8 *chain, const u8 *input, u32 bytes, u8 *first, u8 *second, u8 *third)
{
	u8 *const out[] = { first, second, third };
	u8 key[KEY], last[KEY + 1];
	u32 i, len = 0;

	raftblk_hmac(key, chain, input, bytes);
	for (i = 0; i < ARRAY_SIZE(out) && out[i]; i++, len = KEY) {
		last[len] = i + 1;
		raftblk_hmac(last, key, last, len + 1);
		memcpy(out[i], last, KEY);
	}
	memzero_explicit(key, sizeof(key));
	memzero_explicit(last, sizeof(last));
}

static void mix_hash(struct raftblk_noise *n, const void *data, u32 bytes)
{
	u8 buf[KEY + RAFTBLK_NOISE_PAYLOAD_MAX + RAFTBLK_TAG_LEN];

	memcpy(buf, n->hash, KEY);
	memcpy(buf + KEY, data, bytes);
	sha256(buf, KEY + bytes, n->hash);
	memzero_explicit(buf, sizeof(buf));
}

static void mix_key(struct raftblk_noise *n, const u8 *input)
{
	hkdf(n->chain, input, KEY, n->chain, n->cipher.key, NULL);
	n->cipher.nonce = 0;
}

static void mix_key_and_hash(struct raftblk_noise *n, const u8 *input)
{
	u8 hash[KEY];

	hkdf(n->chain, input, KEY, n->chain, hash, n->cipher.key);
	n->cipher.nonce = 0;
	mix_hash(n, hash, KEY);
	memzero_explicit(hash, sizeof(hash));
}

/* There is always a key, because a pattern with a psk mixes the first ephemeral key in. */
static void encrypt_and_hash(struct raftblk_noise *n, u8 *out, const void *plain, u32 bytes)
{
	chacha20poly1305_encrypt(out, plain, bytes, n->hash, KEY, n->cipher.nonce++, n->cipher.key);
	mix_hash(n, out, bytes + RAFTBLK_TAG_LEN);
}

static bool decrypt_and_hash(struct raftblk_noise *n, const u8 *in, void *plain, u32 bytes)
{
	if (!chacha20poly1305_decrypt(plain, in, bytes + RAFTBLK_TAG_LEN, n->hash, KEY,
				      n->cipher.nonce++, n->cipher.key))
		return false;
	mix_hash(n, in, bytes + RAFTBLK_TAG_LEN);
	return true;
}

/* ---- HandshakeState ---- */

void raftblk_noise_begin(struct raftblk_noise *n, bool initiator, const void *prologue, u32 bytes)
{
	static_assert(sizeof(protocol) - 1 > KEY, "the name is hashed, not padded");

	n->initiator = initiator;
	n->done = 0;
	sha256((const u8 *)protocol, sizeof(protocol) - 1, n->hash);
	memcpy(n->chain, n->hash, KEY);
	mix_hash(n, prologue, bytes);
}

static void mix_ephemeral(struct raftblk_noise *n, const u8 *public_key)
{
	mix_hash(n, public_key, KEY);
	mix_key(n, public_key);
}

/* The tokens that put nothing into a message.  The first letter is about the initiator's key. */
static bool mix_token(struct raftblk_noise *n, enum token t)
{
	bool my_static = t == (n->initiator ? T_SE : T_ES);
	bool their_static = t == (n->initiator ? T_ES : T_SE);
	u8 shared[KEY];
	bool ok;

	if (t == T_PSK) {
		mix_key_and_hash(n, n->psk);
		return true;
	}
	ok = curve25519(shared, my_static ? n->private_key : n->ephemeral,
			their_static ? n->their_key : n->their_ephemeral);
	mix_key(n, shared);
	memzero_explicit(shared, sizeof(shared));
	return ok;
}

int raftblk_noise_write(struct raftblk_noise *n, u8 *message, const void *payload, u32 bytes)
{
	const u8 *t;
	bool ok = true;

	for (t = pattern[n->done++]; *t && ok; t++) {
		if (*t == T_E) {
			ok = curve25519_generate_public(message, n->ephemeral);
			mix_ephemeral(n, message);
			message += KEY;
		} else if (*t == T_S) {
			ok = curve25519_generate_public(message, n->private_key);
			encrypt_and_hash(n, message, message, KEY);
			message += KEY + RAFTBLK_TAG_LEN;
		} else {
			ok = mix_token(n, *t);
		}
	}
	if (!ok)
		return -EBADMSG;
	encrypt_and_hash(n, message, payload, bytes);
	return 0;
}

int raftblk_noise_read(struct raftblk_noise *n, const u8 *message, void *payload, u32 bytes)
{
	const u8 *t;
	bool ok = true;

	for (t = pattern[n->done++]; *t && ok; t++) {
		if (*t == T_E) {
			memcpy(n->their_ephemeral, message, KEY);
			mix_ephemeral(n, message);
			message += KEY;
		} else if (*t == T_S) {
			ok = decrypt_and_hash(n, message, n->their_key, KEY);
			message += KEY + RAFTBLK_TAG_LEN;
		} else {
			ok = mix_token(n, *t);
		}
	}
	return ok && decrypt_and_hash(n, message, payload, bytes) ? 0 : -EBADMSG;
}

void raftblk_noise_split(struct raftblk_noise *n, struct raftblk_cipher *send,
			 struct raftblk_cipher *receive)
{
	struct raftblk_cipher *first = n->initiator ? send : receive;
	struct raftblk_cipher *second = n->initiator ? receive : send;

	hkdf(n->chain, n->chain, 0, first->key, second->key, NULL);
	send->nonce = 0;
	receive->nonce = 0;
	memzero_explicit(n, sizeof(*n));
}
