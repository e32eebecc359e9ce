/* SPDX-License-Identifier: GPL-2.0 */
/* The hashes of payloads in a record; struct raftblk_disk_hashes says why a CRC is not enough. */
#ifndef RAFTBLK_HASH_H
#define RAFTBLK_HASH_H

#include "../base/port_crypto.h"
#include "../format/entry.h"

static inline bool raftblk_record_is_hashed(const struct raftblk_disk_record *d)
{
	return le32_to_cpu(d->magic) == RAFTBLK_HASHED_MAGIC;
}

static inline bool raftblk_record_has_magic(const struct raftblk_disk_record *d)
{
	return le32_to_cpu(d->magic) == RAFTBLK_RECORD_MAGIC || raftblk_record_is_hashed(d);
}

/* Put @key into the hashed record @d, whose @nr is set. */
void raftblk_record_set_key(struct raftblk_disk_record *d, const u8 *key);

/* Then store the hash of @e, which is its entry @i, and has its payload in memory. */
void raftblk_record_set_hash(struct raftblk_disk_record *d, u32 i, const struct raftblk_entry *e,
			     const struct raftblk_payload_ops *ops);

/**
 * struct raftblk_payload_check - compares a payload, piece by piece, with what its record says
 * @record: stays as it is until the check has ended
 * @i: the number of the entry in @record
 * @crc: of the pieces so far
 * @hash: the same, if @record is hashed
 */
struct raftblk_payload_check {
	const struct raftblk_disk_record *record;
	u32 i;
	u32 crc;
	struct poly1305_desc_ctx hash;
};

void raftblk_payload_check_begin(struct raftblk_payload_check *c,
				 const struct raftblk_disk_record *d, u32 i);
void raftblk_payload_check_add(struct raftblk_payload_check *c, const void *data, u32 bytes);

/* Is it the payload that was written?  Each check has to end, even after an error. */
bool raftblk_payload_check_end(struct raftblk_payload_check *c);

#endif /* RAFTBLK_HASH_H */
