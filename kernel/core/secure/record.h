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

/* Write only the head of such a record.  Return the length of the record. */
u32 raftblk_seal_head(u8 *record, u32 bytes);

/* The length of the record that begins with these RAFTBLK_SEALED_HEAD bytes, or -EBADMSG. */
int raftblk_sealed_length(const u8 *record);

/* Check and decrypt a record of that @length in place.  Return its content's length or -EBADMSG. */
int raftblk_unseal(struct raftblk_cipher *c, u8 *record, u32 length);

/* Keys and nonces for records with AES-256-GCM.  The cipher itself is the caller's. */

#define RAFTBLK_GCM_MAX		(RAFTBLK_SEALED_MAX - 16)	/* leaves room to align it */
#define RAFTBLK_GCM_IV_LEN	12

/* Turn what the handshake has left into the state for the first such record. */
void raftblk_gcm_begin(struct raftblk_cipher *c);

/* The nonce of the next record. */
void raftblk_gcm_iv(const struct raftblk_cipher *c, u8 *iv);

/* Count a record.  Return true if that has changed the key. */
bool raftblk_gcm_next(struct raftblk_cipher *c);

#endif /* RAFTBLK_SECURE_RECORD_H */
