/* SPDX-License-Identifier: GPL-2.0 */
/* The primitives, and keys that are derived with them. */
#ifndef RAFTBLK_CRYPTO_H
#define RAFTBLK_CRYPTO_H

#include "../base/port_crypto.h"
#include "../format/keys.h"

#define RAFTBLK_TAG_LEN	16
#define RAFTBLK_HMAC_MAX	384

/* HMAC-SHA256 (RFC 2104) of at most RAFTBLK_HMAC_MAX bytes.  @key and @mac have 32 bytes. */
void raftblk_hmac(u8 *mac, const u8 *key, const void *data, u32 bytes);

/* Derive a key for the purpose @label.  @out may be @key. */
static inline void raftblk_derive(u8 *out, const u8 *key, const char *label)
{
	raftblk_hmac(out, key, label, strlen(label));
}

#endif /* RAFTBLK_CRYPTO_H */
