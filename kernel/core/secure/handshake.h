/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The handshake of a new connection, in both versions and for both sides.  Each step takes the
 * message that has come, and makes the one to send.  line.h runs the steps on a socket.
 */
#ifndef RAFTBLK_HANDSHAKE_H
#define RAFTBLK_HANDSHAKE_H

#include "../msg/wire.h"
#include "noise.h"

/**
 * struct raftblk_handshake - one side of a handshake; begins as zeros, and has to be erased
 * @uuid, @role: the volume, and RAFTBLK_CONN_*
 * @by_token: the client has a token.  It keeps that in @secrets.first
 * @by_client: the same, but it is the token of a machine without a disk.  The server then sets
 *	@client to the one with the number in HELLO, if there is one
 * @peer_id, @peer_incarnation: the other side.  A client names the member that it wants to reach,
 *	or 0 for any.  The tool has the node id 0
 *
 * The client sets the fields above.  The server takes them from HELLO.  Both set these:
 * @id, @incarnation, @secrets, @mine: this side, and its greeting
 * @shard: the group is a shard, and @secrets are those of its root
 * @pooled: the same for a volume of a pool
 * @offers, @needs: the features that this side has, and those that the other side must have
 * @has_gcm: this side has AES-256-GCM in hardware
 * @looped: the caller knows that both ends of the connection are its own, on this machine
 *
 * The results:
 * @expects: type of the message for the next step; 0: it is the caller's turn
 * @version: RAFTBLK_HANDSHAKE_*; 0: the server has not answered
 * @number, @proof: the secret or token that is used, and its number
 * @trusted: the other side is who it says, see raftblk_keys_trust()
 * @local: @looped, and the other side has the key of this one
 * @theirs: its greeting.  The life is 0 unless it is trusted, and always with RAFTBLK_CONN_JOIN
 * @needs_release: 0, or the release that the server has asked for in its refusal
 * @sealed: what comes next is in records, which @send and @receive are for
 * @plain: neither side wants records, so they end after VERDICT
 * @gcm: the records after VERDICT use AES-256-GCM
 *
 * Work space:
 * @hello: that message
 * @prologue: the hashes of HELLO and OFFER
 * @noise: version 2
 * @challenge: version 1: that message
 * @body: of the message to send
 */
struct raftblk_handshake {
	u8 uuid[16];
	u8 role;
	bool by_token;
	bool by_client;
	u32 peer_id;
	u8 peer_incarnation[16];

	u32 id;
	u8 incarnation[16];
	struct raftblk_secrets secrets;
	struct raftblk_disk_client client;
	bool shard;
	bool pooled;
	struct raftblk_greeting mine;
	u64 offers;
	u64 needs;
	bool has_gcm;
	bool looped;

	u8 expects;
	u8 version;
	u32 number;
	u8 proof[RAFTBLK_KEY_LEN];
	bool trusted;
	bool local;
	struct raftblk_greeting theirs;
	u32 needs_release;
	bool sealed;
	bool plain;
	bool gcm;
	struct raftblk_cipher send;
	struct raftblk_cipher receive;

	struct raftblk_wire_hello hello;
	u8 prologue[2][RAFTBLK_KEY_LEN];
	struct raftblk_noise noise;
	struct raftblk_wire_challenge challenge;
	union {
		struct raftblk_wire_response response;
		struct raftblk_wire_offer offer;
		struct raftblk_wire_noise_1 noise_1;
		struct raftblk_wire_intro intro;
		u8 noise[RAFTBLK_NOISE_3_BYTES + sizeof(struct raftblk_wire_intro)];
	} body;
};

static inline bool raftblk_handshake_borrows(const struct raftblk_handshake *h)
{
	return h->shard || h->pooled;
}

/*
 * Each of these functions sets @out to the message to send.  Its type is 0 if there is none.  After
 * an error, it may be a refusal.
 */

/* The number by which HELLO names @token. */
u32 raftblk_token_number(const u8 *token);

/* Client: begin. */
void raftblk_handshake_hello(struct raftblk_handshake *h, struct raftblk_msg *out);

/**
 * raftblk_handshake_step() - take the message @in, which raftblk_wire_decode() has checked
 *
 * A server sets @h->expects to RAFTBLK_WIRE_HELLO for its first step.  Then it is its turn twice:
 * to look the volume up and make an offer, and to give its verdict.
 *
 * Return: 0, or
 * - on both sides: -EPROTO; -EBADMSG: a tag is wrong; -EPROTONOSUPPORT: no common version
 * - server: -EACCES: the client does not have the secret
 * - client: -EKEYREJECTED: the server is not trusted; -EREMCHG: it is another member; -ENOPKG: it
 *   lacks some of @h->needs; -EIDRM: it has proved that this member was removed; or its refusal
 */
int raftblk_handshake_step(struct raftblk_handshake *h, const struct raftblk_msg *in,
			   struct raftblk_msg *out);

/* Server: answer HELLO.  Return 0, -EPROTONOSUPPORT, or -ENOKEY if the token is unknown. */
int raftblk_handshake_offer(struct raftblk_handshake *h, struct raftblk_msg *out);

/*
 * Server: let the client in, or refuse it with @err.  A client that is not trusted may be told
 * -EIDRM.  Any other verdict on it becomes -EKEYREVOKED.  Return the verdict.
 */
int raftblk_handshake_verdict(struct raftblk_handshake *h, int err, struct raftblk_msg *out);

#endif /* RAFTBLK_HANDSHAKE_H */
