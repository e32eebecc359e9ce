// SPDX-License-Identifier: GPL-2.0
/* Records, and HMAC. */
#include <gcrypt.h>

#include "../../kernel/core/secure/steps.h"
#include "unit.h"

#define KEY	RAFTBLK_KEY_LEN
#define HEAD	RAFTBLK_SEALED_HEAD

static const struct raftblk_cipher fresh = { .key = { 1, 2, 3 } };

/* The values are from Python: hmac.new(key, data[:bytes], 'sha256').hexdigest() */
TEST(hmac_values, "hmac: gives what another implementation gives")
{
	static const struct {
		u32 bytes;
		const char *mac;
	} known[] = {
		{ 0, "d38b42096d80f45f826b44a9d5607de72496a415d3f4a1a8c88e3bb9da8dc1cb" },
		{ 1, "e711546e3faad4c7c4aa756bc26cad6abea8241984a0f6b0839c70ca61c4ef88" },
		{ 55, "ef3cd5285b72cc9a950e0031eedfca28c93cffdb14ca948f2932fb4d31fd0b7e" },
		{ 56, "4a0342cdc5a480d2d487b4c69b9611a2b796e8dd9acf8295f92123473098ebdc" },
		{ 64, "014883ee52a054030c349a728526f93606a65fddcdc3b48a78c09bd021ba4996" },
		{ 384, "70dcb1404286f29d3733a26c6e4a697d4d5fd5b3f5a7c7247bd750cd9caec52d" },
	};
	u8 key[KEY], data[RAFTBLK_HMAC_MAX], mac[KEY];
	char text[2 * KEY + 1];

	for (u32 i = 0; i < sizeof(key); i++)
		key[i] = i;
	for (u32 i = 0; i < sizeof(data); i++)
		data[i] = i * 7;
	for (u32 i = 0; i < ARRAY_SIZE(known); i++) {
		raftblk_hmac(mac, key, data, known[i].bytes);
		for (u32 at = 0; at < KEY; at++)
			sprintf(text + 2 * at, "%02x", mac[at]);
		CHECK(!strcmp(text, known[i].mac));
	}
	CHECK_EQ(raftblk_token_number(key), 0x1a2b92b4);
}

static u32 seal(struct raftblk_cipher *c, u8 *record, u32 bytes, u8 fill)
{
	memset(record + HEAD, fill, bytes);
	return raftblk_seal(c, record, bytes);
}

/* As a receiver does, which has got @bytes.  @record stays as it is. */
static int take(struct raftblk_cipher *c, const u8 *record, u32 bytes, u8 fill)
{
	static u8 copy[RAFTBLK_SEALED_MAX];
	int len = raftblk_sealed_length(record);

	if (len < 0)
		return len;
	CHECK_EQ(len, bytes);
	memcpy(copy, record, len);
	len = raftblk_unseal(c, copy, len);
	for (int i = 0; i < len; i++)
		CHECK_EQ(copy[HEAD + i], fill);
	return len;
}

TEST(sealed_lengths, "sealed: a record has 1 to 16,364 bytes, and no other length is believed")
{
	static const u32 sizes[] = { 1, 15, 16, 17, 239, 240, 4096, 16363, 16364 };
	struct raftblk_cipher send = fresh, receive = fresh;
	static u8 record[RAFTBLK_SEALED_MAX];

	for (u32 i = 0; i < ARRAY_SIZE(sizes); i++) {
		CHECK_EQ(seal(&send, record, sizes[i], i), sizes[i] + 20);
		CHECK_EQ(take(&receive, record, sizes[i] + 20, i), sizes[i]);
	}
	for (int said = 0; said <= 0xffff; said++) {
		const u8 head[] = { said >> 8, said, ~said >> 8, ~said };

		CHECK(raftblk_sealed_length(head) ==
		      (said >= 1 + 16 && said <= 16364 + 16 ? HEAD + said : -EBADMSG));
	}
}

TEST(sealed_bits, "sealed: each changed bit is noticed")
{
	struct raftblk_cipher send = fresh, receive = fresh;
	u8 record[100 + RAFTBLK_SEALED_EXTRA];

	seal(&send, record, 100, 9);
	for (u32 bit = 0; bit < 8 * sizeof(record); bit++) {
		record[bit / 8] ^= 1 << bit % 8;
		CHECK(take(&receive, record, sizeof(record), 9) == -EBADMSG);
		record[bit / 8] ^= 1 << bit % 8;
	}
	CHECK_EQ(take(&receive, record, sizeof(record), 9), 100);
}

TEST(sealed_order, "sealed: a record is taken only in its place")
{
	struct raftblk_cipher send = fresh, receive = fresh;
	u8 record[3][8 + RAFTBLK_SEALED_EXTRA];

	for (u32 i = 0; i < 3; i++)
		seal(&send, record[i], 8, 9);
	for (u32 due = 0; due < 3; due++) {
		for (u32 i = 0; i < 3; i++)
			if (i != due)
				CHECK(take(&receive, record[i], sizeof(*record), 9) == -EBADMSG);
		CHECK_EQ(take(&receive, record[due], sizeof(*record), 9), 8);
	}
}

/* Noise's ENCRYPT(k, n, no associated data, 32 zeros), without the code under test. */
static void encrypt_zeros(u8 *out, const u8 *key, u64 nonce)
{
	gcry_cipher_hd_t cipher;
	u8 iv[12] = { };

	for (u32 i = 0; i < 8; i++)
		iv[4 + i] = nonce >> 8 * i;
	memset(out, 0, KEY);
	CHECK(!gcry_cipher_open(&cipher, GCRY_CIPHER_CHACHA20, GCRY_CIPHER_MODE_POLY1305, 0));
	CHECK(!gcry_cipher_setkey(cipher, key, KEY) && !gcry_cipher_setiv(cipher, iv, sizeof(iv)));
	CHECK(!gcry_cipher_encrypt(cipher, out, KEY, NULL, 0));
	CHECK(!gcry_cipher_gettag(cipher, out + KEY, RAFTBLK_TAG_LEN));
	gcry_cipher_close(cipher);
}

/* Rekey() takes the first 32 bytes of that with the largest nonce, and leaves the nonce alone. */
TEST(sealed_rekey, "sealed: the key changes after each 2^20 records, as Noise defines it")
{
	u8 record[KEY + RAFTBLK_SEALED_EXTRA], key[KEY], want[KEY + RAFTBLK_TAG_LEN];
	struct raftblk_cipher send = fresh, receive = fresh;

	memcpy(key, fresh.key, KEY);
	for (u64 half = 1; half <= 4; half++) {
		send.nonce = (half << 19) - 2;
		receive.nonce = send.nonce;
		for (u64 nonce = send.nonce; nonce < (half << 19) + 2; nonce++) {
			seal(&send, record, KEY, 0);
			if (nonce % (1 << 20) == 0) {
				encrypt_zeros(want, key, ~0ULL);
				memcpy(key, want, KEY);
			}
			encrypt_zeros(want, key, nonce);
			CHECK(!memcmp(record + HEAD, want, sizeof(want)));
			CHECK_EQ(take(&receive, record, sizeof(record), 0), KEY);
		}
	}
}

TEST(sealed_gcm, "sealed: GCM has keys of its own, a new one after 2^20 records, and Noise's nonce")
{
	struct raftblk_cipher c = fresh;
	u8 first[KEY], second[KEY], iv[RAFTBLK_GCM_IV_LEN];

	raftblk_hmac(first, fresh.key, "raftblk gcm", 11);
	raftblk_hmac(second, first, "raftblk gcm", 11);
	c.nonce = 1;
	raftblk_gcm_begin(&c);
	CHECK(!c.nonce && !memcmp(c.key, first, KEY));
	while (!raftblk_gcm_next(&c))
		;
	CHECK(c.nonce == 1 << 20 && !memcmp(c.key, second, KEY));
	c.nonce = 0x0102030405060708;
	raftblk_gcm_iv(&c, iv);
	CHECK(!memcmp(iv, "\0\0\0\0\1\2\3\4\5\6\7\10", sizeof(iv)));
}
