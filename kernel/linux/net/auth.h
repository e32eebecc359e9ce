/* SPDX-License-Identifier: GPL-2.0 */
/* The handshake of a new connection.  See core/msg/wire.h for its messages and what they prove. */
#ifndef RAFTBLK_AUTH_H
#define RAFTBLK_AUTH_H

#include "sock.h"

struct crypto_shash;

#define RAFTBLK_AUTH_TIMEOUT	(5 * HZ)	/* for the whole handshake */

/**
 * struct raftblk_auth - state of a handshake, on either side
 * @hmac: HMAC with the volume's key.  All handshakes share it, because they only read it
 * @role: RAFTBLK_CONN_*
 * @uuid: UUID of the volume
 * @id, @incarnation: node id of this side, and incarnation of its disk (a random number)
 * @peer_id, @peer_incarnation: the same of the other side.  The client sets them to the member that
 *	it wants to reach, and the handshake checks them.  The server takes them from HELLO; there,
 *	@peer_id is 0 if the client is not a member
 * @mine: greeting of this side, see struct raftblk_greeting
 * @theirs: greeting of the other side, filled in after it has proved that it has the key.  Not used
 *	with RAFTBLK_CONN_JOIN
 * @offers, @needs: the features that this side has, and those that the other side must have
 * @needs_release: client: 0, or the release that the server has asked for in its refusal
 * @deadline: limit for the handshake, in jiffies
 * @hello, @challenge: the messages exchanged
 * @frame: work space
 */
struct raftblk_auth {
	struct crypto_shash *hmac;
	u8 role;
	u8 uuid[16];
	u8 incarnation[16];
	u8 peer_incarnation[16];
	u32 id;
	u32 peer_id;
	struct raftblk_greeting mine;
	struct raftblk_greeting theirs;
	u64 offers;
	u64 needs;
	u32 needs_release;
	unsigned long deadline;
	struct raftblk_wire_hello hello;
	struct raftblk_wire_challenge challenge;
	struct raftblk_frame frame;
};

/* Return an HMAC-SHA256 with this key, or ERR_PTR.  May sleep. */
struct crypto_shash *raftblk_auth_hmac(const u8 *key);

/**
 * raftblk_auth_derive() - derive another key from the volume's key; return 0 or -errno
 * @label: purpose of the new key
 * @out: gets the first @bytes of HMAC-SHA256(key, label), at most RAFTBLK_MAC_LEN
 */
int raftblk_auth_derive(const u8 *key, const char *label, void *out, u32 bytes);

/**
 * raftblk_auth_client() - handshake on the side that connected
 *
 * Return: 0; -EKEYREJECTED: the other side has another key; -EREMCHG: it is not the member that we
 * want; -ENOPKG: it lacks some of @a->needs; -EIDRM: it has proved that we were removed; or another
 * -errno.  If the other side refused us, the -errno is the reason that it gave, for example -ENOENT
 * if it does not have the volume.
 */
int raftblk_auth_client(struct raftblk_auth *a, struct socket *sock);

/*
 * The other side has hung up on raftblk_auth_client().  Find out on a new connection whether it
 * runs the first release, which does that.
 */
bool raftblk_auth_is_format0(struct raftblk_auth *a, struct socket *sock);

/**
 * raftblk_auth_hello() - server: read HELLO, which names the volume
 *
 * Fills in @a->uuid, @a->role, @a->peer_id and @a->peer_incarnation.  Nothing proves them yet.
 *
 * Return: 0 or -errno.  -EPROTONOSUPPORT: the two sides have no common version; the peer was told.
 */
int raftblk_auth_hello(struct raftblk_auth *a, struct socket *sock);

/**
 * raftblk_auth_server() - server: send the challenge and check the response
 *
 * The caller has set @a->hmac, @a->id, @a->incarnation, @a->mine and @a->offers.
 *
 * Return: 0: the peer has the key, so its HELLO can be trusted; call raftblk_auth_verdict() next.
 * -EACCES: the peer has another key, and was told so.
 * Another -errno: the handshake has failed for another reason, and the peer was not told.
 */
int raftblk_auth_server(struct raftblk_auth *a, struct socket *sock);

/* Server: send WELCOME if @err is 0, REMOVED if it is -EIDRM, else REFUSED with @err. */
int raftblk_auth_verdict(struct raftblk_auth *a, struct socket *sock, int err);

#endif /* RAFTBLK_AUTH_H */
