// SPDX-License-Identifier: GPL-2.0
#include "../base/crc.h"
#include "hash.h"

static struct raftblk_disk_hashes *hashes_of(const struct raftblk_disk_record *d)
{
	return (void *)&d->desc[le16_to_cpu(d->nr)];
}

/* The second half of Poly1305's key hides the first from those who see hashes.  No user does. */
static void hash_begin(struct poly1305_desc_ctx *ctx, const struct raftblk_disk_record *d)
{
	u8 key[POLY1305_KEY_SIZE] = { 0 };

	memcpy(key, hashes_of(d)->key, RAFTBLK_HASH_KEY_BYTES);
	poly1305_init(ctx, key);
}

void raftblk_record_set_key(struct raftblk_disk_record *d, const u8 *key)
{
	memcpy(hashes_of(d)->key, key, RAFTBLK_HASH_KEY_BYTES);
}

void raftblk_record_set_hash(struct raftblk_disk_record *d, u32 i, const struct raftblk_entry *e,
			     const struct raftblk_payload_ops *ops)
{
	u8 hash[POLY1305_DIGEST_SIZE];
	struct poly1305_desc_ctx ctx;
	u32 at;

	if (!e->bytes)
		return;
	hash_begin(&ctx, d);
	for (at = 0; at < e->bytes; at += RAFTBLK_MAP_BYTES)
		poly1305_update(&ctx, ops->map(e->payload, at),
				min_t(u32, e->bytes - at, RAFTBLK_MAP_BYTES));
	poly1305_final(&ctx, hash);
	memcpy(hashes_of(d)->hash[i], hash, RAFTBLK_HASH_BYTES);
}

void raftblk_payload_check_begin(struct raftblk_payload_check *c,
				 const struct raftblk_disk_record *d, u32 i)
{
	c->record = d;
	c->i = i;
	c->crc = 0;
	if (raftblk_record_is_hashed(d))
		hash_begin(&c->hash, d);
}

void raftblk_payload_check_add(struct raftblk_payload_check *c, const void *data, u32 bytes)
{
	c->crc = raftblk_crc_update(c->crc, data, bytes);
	if (raftblk_record_is_hashed(c->record))
		poly1305_update(&c->hash, data, bytes);
}

bool raftblk_payload_check_end(struct raftblk_payload_check *c)
{
	bool crc_fits = c->crc == le32_to_cpu(c->record->desc[c->i].crc);
	u8 hash[POLY1305_DIGEST_SIZE];

	if (!raftblk_record_is_hashed(c->record))
		return crc_fits;
	poly1305_final(&c->hash, hash);
	return crc_fits && !memcmp(hashes_of(c->record)->hash[c->i], hash, RAFTBLK_HASH_BYTES);
}
