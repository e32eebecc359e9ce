/* SPDX-License-Identifier: GPL-2.0 */
/* What the files behind handshake.h share. */
#ifndef RAFTBLK_STEPS_H
#define RAFTBLK_STEPS_H

#include "handshake.h"

/* Send a message of @type, and expect one of type @then.  Return 0. */
static inline int raftblk_step_say(struct raftblk_handshake *h, struct raftblk_msg *out, u8 type,
				   const void *body, u32 bytes, u8 then)
{
	*out = (struct raftblk_msg){ .type = type, .body = body, .body_bytes = bytes };
	h->expects = then;
	return 0;
}

/* handshake.c */

/* Client: is this the member that it wants, and does that have the features that it needs? */
int raftblk_step_meet(struct raftblk_handshake *h, __le32 id, const u8 *incarnation, __le64 compat);
/* Take the greeting of a trusted peer, and keep the features and the key in @h->theirs. */
int raftblk_step_greeted(struct raftblk_handshake *h, const struct raftblk_wire_greeting *w);
/* Client: the reason that @in gives, as -errno. */
int raftblk_step_refused(struct raftblk_handshake *h, const struct raftblk_msg *in);

/* version_1.c */

void raftblk_mac_challenge(struct raftblk_handshake *h, struct raftblk_msg *out);
int raftblk_mac_respond(struct raftblk_handshake *h, const struct raftblk_msg *in,
			struct raftblk_msg *out);
int raftblk_mac_check(struct raftblk_handshake *h, const struct raftblk_msg *in,
		      struct raftblk_msg *out);
void raftblk_mac_say_removed(struct raftblk_handshake *h, struct raftblk_msg *out);
int raftblk_mac_removed(struct raftblk_handshake *h, const struct raftblk_msg *in);

/* version_2.c */
int raftblk_noise_offer(struct raftblk_handshake *h, struct raftblk_msg *out);
int raftblk_noise_first(struct raftblk_handshake *h, const struct raftblk_msg *in,
			struct raftblk_msg *out);
int raftblk_noise_second(struct raftblk_handshake *h, const struct raftblk_msg *in,
			 struct raftblk_msg *out);
int raftblk_noise_third(struct raftblk_handshake *h, const struct raftblk_msg *in,
			struct raftblk_msg *out);
int raftblk_noise_check(struct raftblk_handshake *h, const struct raftblk_msg *in);
void raftblk_noise_verdict(struct raftblk_handshake *h, struct raftblk_msg *out);
int raftblk_noise_judged(struct raftblk_handshake *h, const struct raftblk_msg *in);

#endif /* RAFTBLK_STEPS_H */
