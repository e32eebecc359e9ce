// SPDX-License-Identifier: GPL-2.0
/* HMAC on top of sha256().  Older kernels have it only in an interface that allocates. */
#include "crypto.h"

#define BLOCK	64

static void hash_keyed(u8 *out, const u8 *key, u8 pad, const void *data, u32 bytes)
{
	u8 buf[BLOCK + RAFTBLK_HMAC_MAX];
	u32 i;

	memset(buf, pad, BLOCK);
	for (i = 0; i < RAFTBLK_KEY_LEN; i++)
		buf[i] ^= key[i];
	memcpy(buf + BLOCK, data, bytes);
	sha256(buf, BLOCK + bytes, out);
	memzero_explicit(buf, sizeof(buf));
}

void raftblk_hmac(u8 *mac, const u8 *key, const void *data, u32 bytes)
{
	u8 inner[RAFTBLK_KEY_LEN];

	hash_keyed(inner, key, 0x36, data, bytes);
	hash_keyed(mac, key, 0x5c, inner, sizeof(inner));
	memzero_explicit(inner, sizeof(inner));
}
