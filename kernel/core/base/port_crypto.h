/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The cryptographic primitives.  In the module they are those of the kernel's library, which
 * neither allocate nor sleep.  In userspace, port/crypto_user.c has them under the same names.
 */
#ifndef RAFTBLK_PORT_CRYPTO_H
#define RAFTBLK_PORT_CRYPTO_H

#include "port.h"

#ifdef __KERNEL__

#include <crypto/chacha20poly1305.h>
#include <crypto/curve25519.h>
#include <crypto/poly1305.h>
#include <crypto/sha2.h>
#include <linux/random.h>

#else

void get_random_bytes(void *buf, size_t len);
void sha256(const u8 *data, size_t len, u8 *out);

/* Return false if the result is zero, which a peer can bring about with a bad public key. */
bool curve25519(u8 *shared, const u8 *private_key, const u8 *public_key);
bool curve25519_generate_public(u8 *public_key, const u8 *private_key);

/* The tag follows the ciphertext.  @dst may be @src. */
void chacha20poly1305_encrypt(u8 *dst, const u8 *src, size_t src_len, const u8 *ad, size_t ad_len,
			      u64 nonce, const u8 *key);
bool chacha20poly1305_decrypt(u8 *dst, const u8 *src, size_t src_len, const u8 *ad, size_t ad_len,
			      u64 nonce, const u8 *key);

#define POLY1305_KEY_SIZE	32
#define POLY1305_DIGEST_SIZE	16

struct poly1305_desc_ctx {
	void *mac;
};

/* Only poly1305_final() frees what poly1305_init() takes. */
void poly1305_init(struct poly1305_desc_ctx *ctx, const u8 *key);
void poly1305_update(struct poly1305_desc_ctx *ctx, const u8 *data, unsigned int len);
void poly1305_final(struct poly1305_desc_ctx *ctx, u8 *digest);

#endif

#endif /* RAFTBLK_PORT_CRYPTO_H */
