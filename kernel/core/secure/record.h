/* SPDX-License-Identifier: GPL-2.0 */
/* Records: a length, ciphertext and a tag.  See "Records" in Documentation/internals/keys.md. */
#ifndef RAFTBLK_SECURE_RECORD_H
#define RAFTBLK_SECURE_RECORD_H

#include "crypto.h"

#define RAFTBLK_SEALED_HEAD	4
#define RAFTBLK_SEALED_MAX	16384
#define RAFTBLK_SEALED_EXTRA	(RAFTBLK_SEALED_HEAD + RAFTBLK_TAG_LEN)
#define RAFTBLK_SEALED_CONTENT	(RAFTBLK_SEALED_MAX - RAFTBLK_SEALED_EXTRA)
#define RAFTBLK_REKEY_AFTER	(1U << 20)

/* One direction of a connection: Noise's CipherState. */
struct raftblk_cipher {
	u8 key[RAFTBLK_KEY_LEN];
	u64 nonce;
};

/*
 * Make a record in place.  Its content of @bytes, 1 to RAFTBLK_SEALED_CONTENT, stands at
 * @record + RAFTBLK_SEALED_HEAD, with room for the tag.  Return the length of the record.
 */
u32 raftblk_seal(struct raftblk_cipher *c, u8 *record, u32 bytes);

/* The length of the record that begins with these RAFTBLK_SEALED_HEAD bytes, or -EBADMSG. */
int raftblk_sealed_length(const u8 *record);

/* Check and decrypt a record of that @length in place.  Return its content's length or -EBADMSG. */
int raftblk_unseal(struct raftblk_cipher *c, u8 *record, u32 length);

#endif /* RAFTBLK_SECURE_RECORD_H */
