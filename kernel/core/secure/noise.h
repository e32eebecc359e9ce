/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Noise_XXpsk3_25519_ChaChaPoly_SHA256, after revision 34 of the Noise Protocol Framework:
 *
 *	-> e
 *	<- e, ee, s, es
 *	-> s, se, psk
 */
#ifndef RAFTBLK_NOISE_H
#define RAFTBLK_NOISE_H

#include "record.h"

#define RAFTBLK_NOISE_PAYLOAD_MAX	128	/* also of the prologue */

/**
 * struct raftblk_noise - Noise's HandshakeState
 * @initiator: this side sends the first message
 * @done: how many messages were written or read
 * @hash, @chain, @cipher: Noise's h, ck, and k with n
 * @private_key, @ephemeral, @psk: set by the caller before the first message.  @ephemeral is random
 * @their_key, @their_ephemeral: Noise's rs and re
 */
struct raftblk_noise {
	bool initiator;
	u8 done;
	u8 hash[RAFTBLK_KEY_LEN];
	u8 chain[RAFTBLK_KEY_LEN];
	struct raftblk_cipher cipher;
	u8 private_key[RAFTBLK_KEY_LEN];
	u8 ephemeral[RAFTBLK_KEY_LEN];
	u8 psk[RAFTBLK_KEY_LEN];
	u8 their_key[RAFTBLK_KEY_LEN];
	u8 their_ephemeral[RAFTBLK_KEY_LEN];
};

void raftblk_noise_begin(struct raftblk_noise *n, bool initiator, const void *prologue, u32 bytes);

/*
 * Write or read the next message, whose payload has @bytes.  The caller knows the length of the
 * message, because it follows from that of the payload.
 *
 * Return: 0, or -EBADMSG if the other side has sent a wrong tag or a bad public key.
 */
int raftblk_noise_write(struct raftblk_noise *n, u8 *message, const void *payload, u32 bytes);
int raftblk_noise_read(struct raftblk_noise *n, const u8 *message, void *payload, u32 bytes);

/* After the third message: get the keys for records, and erase @n. */
void raftblk_noise_split(struct raftblk_noise *n, struct raftblk_cipher *send,
			 struct raftblk_cipher *receive);

#endif /* RAFTBLK_NOISE_H */
