// SPDX-License-Identifier: GPL-2.0
/* The primitives of kernel/core/base/port_crypto.h, from libgcrypt. */
#include <gcrypt.h>
#include <stdlib.h>
#include <sys/random.h>

#include "../../kernel/core/secure/crypto.h"

/* Nothing that needs a key can go on without the primitive. */
static void must(gcry_error_t err)
{
	if (!err)
		return;
	fprintf(stderr, "raftblk: libgcrypt cannot encrypt: %s%s\n", gcry_strerror(err),
		gcry_fips_mode_active() ? "; raftblk does not work in FIPS mode" : "");
	exit(1);
}

static void start_library(void)
{
	if (gcry_control(GCRYCTL_INITIALIZATION_FINISHED_P))
		return;
	gcry_check_version(NULL);
	gcry_control(GCRYCTL_INITIALIZATION_FINISHED);
}

void get_random_bytes(void *buf, size_t len)
{
	while (len) {
		ssize_t n = getrandom(buf, len, 0);

		if (n < 0 && errno != EINTR) {
			perror("raftblk: no random numbers");
			exit(1);
		}
		buf = (u8 *)buf + max(n, 0);
		len -= max(n, 0);
	}
}

void sha256(const u8 *data, size_t len, u8 *out)
{
	start_library();
	gcry_md_hash_buffer(GCRY_MD_SHA256, out, data, len);
}

bool curve25519(u8 *shared, const u8 *private_key, const u8 *public_key)
{
	u8 scalar[RAFTBLK_KEY_LEN];

	start_library();
	/* Below, a refusal would look like a bad key of the other side. */
	if (gcry_fips_mode_active())
		must(gcry_error(GPG_ERR_NOT_SUPPORTED));
	/* RFC 7748, section 5 */
	memcpy(scalar, private_key, sizeof(scalar));
	scalar[0] &= 248;
	scalar[31] = (scalar[31] & 127) | 64;
	if (gcry_ecc_mul_point(GCRY_ECC_CURVE25519, shared, scalar, public_key))
		memset(shared, 0, RAFTBLK_KEY_LEN);
	explicit_bzero(scalar, sizeof(scalar));
	return raftblk_key_is_set(shared);
}

bool curve25519_generate_public(u8 *public_key, const u8 *private_key)
{
	static const u8 base[RAFTBLK_KEY_LEN] = { 9 };

	return raftblk_key_is_set(private_key) && curve25519(public_key, private_key, base);
}

static gcry_cipher_hd_t cipher_for(const u8 *ad, size_t ad_len, u64 nonce, const u8 *key)
{
	const __le64 count = cpu_to_le64(nonce);
	gcry_cipher_hd_t cipher;
	u8 iv[12] = { 0 };

	start_library();
	memcpy(iv + 4, &count, sizeof(count));
	must(gcry_cipher_open(&cipher, GCRY_CIPHER_CHACHA20, GCRY_CIPHER_MODE_POLY1305, 0));
	must(gcry_cipher_setkey(cipher, key, RAFTBLK_KEY_LEN));
	must(gcry_cipher_setiv(cipher, iv, sizeof(iv)));
	if (ad_len)
		must(gcry_cipher_authenticate(cipher, ad, ad_len));
	return cipher;
}

void chacha20poly1305_encrypt(u8 *dst, const u8 *src, size_t src_len, const u8 *ad, size_t ad_len,
			      u64 nonce, const u8 *key)
{
	gcry_cipher_hd_t cipher = cipher_for(ad, ad_len, nonce, key);

	must(gcry_cipher_encrypt(cipher, dst, src_len, src, src_len));
	must(gcry_cipher_gettag(cipher, dst + src_len, RAFTBLK_TAG_LEN));
	gcry_cipher_close(cipher);
}

bool chacha20poly1305_decrypt(u8 *dst, const u8 *src, size_t src_len, const u8 *ad, size_t ad_len,
			      u64 nonce, const u8 *key)
{
	gcry_cipher_hd_t cipher = cipher_for(ad, ad_len, nonce, key);
	size_t len = src_len - RAFTBLK_TAG_LEN;
	bool ok;

	must(gcry_cipher_decrypt(cipher, dst, len, src, len));
	ok = !gcry_cipher_checktag(cipher, src + len, RAFTBLK_TAG_LEN);
	gcry_cipher_close(cipher);
	return ok;
}

void poly1305_init(struct poly1305_desc_ctx *ctx, const u8 *key)
{
	gcry_mac_hd_t mac;

	start_library();
	must(gcry_mac_open(&mac, GCRY_MAC_POLY1305, 0, NULL));
	must(gcry_mac_setkey(mac, key, POLY1305_KEY_SIZE));
	ctx->mac = mac;
}

void poly1305_update(struct poly1305_desc_ctx *ctx, const u8 *data, unsigned int len)
{
	must(gcry_mac_write(ctx->mac, data, len));
}

void poly1305_final(struct poly1305_desc_ctx *ctx, u8 *digest)
{
	size_t len = POLY1305_DIGEST_SIZE;

	must(gcry_mac_read(ctx->mac, digest, &len));
	gcry_mac_close(ctx->mac);
}
