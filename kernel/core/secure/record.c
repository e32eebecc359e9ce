// SPDX-License-Identifier: GPL-2.0
/* Sealing and opening records. */
#include "record.h"

/* Count a record, and call Noise's Rekey() when it is due. */
static void cipher_next(struct raftblk_cipher *c)
{
	u8 next[RAFTBLK_KEY_LEN + RAFTBLK_TAG_LEN];

	if (++c->nonce & (RAFTBLK_REKEY_AFTER - 1))
		return;
	memset(next, 0, sizeof(next));
	chacha20poly1305_encrypt(next, next, RAFTBLK_KEY_LEN, NULL, 0, ~0ULL, c->key);
	memcpy(c->key, next, sizeof(c->key));
	memzero_explicit(next, sizeof(next));
}

u32 raftblk_seal_head(u8 *record, u32 bytes)
{
	record[0] = (bytes + RAFTBLK_TAG_LEN) >> 8;
	record[1] = bytes + RAFTBLK_TAG_LEN;
	record[2] = ~record[0];
	record[3] = ~record[1];
	return bytes + RAFTBLK_SEALED_EXTRA;
}

u32 raftblk_seal(struct raftblk_cipher *c, u8 *record, u32 bytes)
{
	u8 *content = record + RAFTBLK_SEALED_HEAD;

	chacha20poly1305_encrypt(content, content, bytes, NULL, 0, c->nonce, c->key);
	cipher_next(c);
	return raftblk_seal_head(record, bytes);
}

int raftblk_sealed_length(const u8 *record)
{
	u32 length = RAFTBLK_SEALED_HEAD + (record[0] << 8 | record[1]);

	if ((record[0] ^ record[2]) != 0xff || (record[1] ^ record[3]) != 0xff ||
	    length <= RAFTBLK_SEALED_EXTRA || length > RAFTBLK_SEALED_MAX)
		return -EBADMSG;
	return length;
}

int raftblk_unseal(struct raftblk_cipher *c, u8 *record, u32 length)
{
	u8 *content = record + RAFTBLK_SEALED_HEAD;

	if (!chacha20poly1305_decrypt(content, content, length - RAFTBLK_SEALED_HEAD, NULL, 0,
				      c->nonce, c->key))
		return -EBADMSG;
	cipher_next(c);
	return length - RAFTBLK_SEALED_EXTRA;
}

/* ---- AES-256-GCM ---- */

static void gcm_rekey(struct raftblk_cipher *c)
{
	raftblk_derive(c->key, c->key, "raftblk gcm");
}

void raftblk_gcm_begin(struct raftblk_cipher *c)
{
	gcm_rekey(c);
	c->nonce = 0;
}

void raftblk_gcm_iv(const struct raftblk_cipher *c, u8 *iv)
{
	u64 nonce = c->nonce;
	u32 i;

	for (i = RAFTBLK_GCM_IV_LEN; i--; nonce >>= 8)
		iv[i] = nonce;
}

bool raftblk_gcm_next(struct raftblk_cipher *c)
{
	if (++c->nonce & (RAFTBLK_REKEY_AFTER - 1))
		return false;
	gcm_rekey(c);
	return true;
}
