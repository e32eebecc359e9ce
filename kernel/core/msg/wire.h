/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Encoded messages: a fixed header, then descriptors or another body, then payloads.
 *
 * A connection begins with the handshake below, whose messages have the same header.
 */
#ifndef RAFTBLK_WIRE_H
#define RAFTBLK_WIRE_H

#include "../format/meta.h"
#include "kind.h"
#include "wire_catchup.h"
#include "wire_change.h"
#include "wire_health.h"

#define RAFTBLK_WIRE_MAGIC	0x574b4c42	/* "BLKW" */
#define RAFTBLK_WIRE_VERSION	1	/* of the header */

/* Versions of the handshake */
#define RAFTBLK_HANDSHAKE_MAC	1
#define RAFTBLK_HANDSHAKE_NOISE	2

/*
 * The bits of struct raftblk_wire_hello.incompat.  There will be no others: see feature.h.
 * @RAFTBLK_WIRE_SHORT_LEASE: after the sender has heard from a leader, it votes for no other one
 *	for half a second.  Older versions wait for a second, and their leaders answer reads alone
 *	for almost as long (the lease).  The sender must not follow such a leader: its vote could
 *	elect another leader during the lease, and the old one would return old data
 */
#define RAFTBLK_WIRE_SHORT_LEASE	0x1ULL
/* The other side must have the same bits. */
#define RAFTBLK_WIRE_INCOMPAT		RAFTBLK_WIRE_SHORT_LEASE

#define RAFTBLK_WIRE_BODY_MAX	4096
/* The longest body on a control connection: HEALTH about all members */
#define RAFTBLK_WIRE_CONTROL_MAX (RAFTBLK_MAX_MEMBERS * sizeof(struct raftblk_wire_health))
#define RAFTBLK_WIRE_ERRNO_MAX	4095

/* types of handshake messages; those in enum raftblk_msg_type are lower */
#define RAFTBLK_WIRE_HELLO	64
#define RAFTBLK_WIRE_CHALLENGE	65
#define RAFTBLK_WIRE_RESPONSE	66
#define RAFTBLK_WIRE_WELCOME	67	/* no body */
#define RAFTBLK_WIRE_REFUSED	68	/* status: the reason, a positive errno; see below */
#define RAFTBLK_WIRE_REMOVED	69	/* the receiver is no longer a member */
#define RAFTBLK_WIRE_OFFER	70
#define RAFTBLK_WIRE_NOISE_1	71
#define RAFTBLK_WIRE_NOISE_2	72
#define RAFTBLK_WIRE_NOISE_3	73
#define RAFTBLK_WIRE_VERDICT	74	/* status: 0, or the reason of the refusal */

/* Bits of the word "flags".  The row of a type in kind.c says which field each bit stands for. */
#define RAFTBLK_MSG_F_TRANSFER		0x01
#define RAFTBLK_MSG_F_REJECT		0x02
#define RAFTBLK_MSG_F_HOLDING		0x04
#define RAFTBLK_MSG_F_BEHIND		0x08
#define RAFTBLK_MSG_F_NEEDED		0x10
#define RAFTBLK_MSG_F_INCOMPLETE	0x20
#define RAFTBLK_MSG_F_END		0x40	/* in LIST_RESP */
#define RAFTBLK_MSG_F_NEEDED_NEW	0x40	/* in vote requests */
#define RAFTBLK_MSG_F_STUCK		0x80
#define RAFTBLK_MSG_F_SHARED		0x01	/* in WISH and PROGRESS */
#define RAFTBLK_MSG_F_BLIND		0x02	/* in WISH and PULL_REQ */
#define RAFTBLK_MSG_F_WAITS		0x02	/* in PROGRESS */
#define RAFTBLK_MSG_F_AGAIN		0x04	/* in PROGRESS */
#define RAFTBLK_MSG_F_SUSPEND		0x08	/* in WISH and PROGRESS */
#define RAFTBLK_MSG_F_DRAINED		0x10	/* in WISH */
#define RAFTBLK_MSG_F_QUIET		0x01	/* in HEARTBEAT */
#define RAFTBLK_MSG_F_DIFFER		0x02	/* in HEARTBEAT */
#define RAFTBLK_MSG_F_EQUAL		0x04	/* in HEARTBEAT */
#define RAFTBLK_MSG_F_WAKE		0x01	/* in HEARTBEAT_RESP */
#define RAFTBLK_MSG_F_LOST_BLOCKS	0x08	/* in HEARTBEAT_RESP and APPEND_RESP */
#define RAFTBLK_MSG_F_ALL_BLOCKS	0x10	/* in HEARTBEAT_RESP and APPEND_RESP */

/**
 * struct raftblk_wire_header - 96 bytes before every message
 * @crc: CRC32C of header (crc as zero) and body
 * @body_bytes: length of the body, which follows the header.  In an APPEND, it consists of @nr
 *	descriptors
 * @payload_bytes: length of the payloads, which follow the body.  @crc does not cover them, because
 *	the body has a CRC of each payload
 * @auth_bytes: 0; reserved for a message authentication code after the header
 * @flags, @status, @index, @log_term, @commit, @ctx, @sent_at, @chunk: each type has its own use
 *	for these words, see its row in kind.c
 * @life: number of the sender's life, see struct raftblk_greeting
 */
struct raftblk_wire_header {
	__le32 magic;
	__le32 crc;
	__u8 version;
	__u8 type;
	__u8 flags;
	__u8 auth_bytes;
	__le16 nr;
	__le16 body_bytes;
	__le32 payload_bytes;
	__le32 from;
	__le32 to;
	__le32 status;
	__le64 term;
	__le64 index;
	__le64 log_term;
	__le64 commit;
	__le64 ctx;
	__le64 sent_at;
	__le64 chunk;
	__le64 life;
};

/* Body of a GOT whose status is 0.  @crc: CRC32C of the payload */
struct raftblk_wire_got {
	__le32 crc;
	__le32 reserved;
};

/* kinds of connections */
#define RAFTBLK_CONN_CONTROL	0
#define RAFTBLK_CONN_DATA	1
#define RAFTBLK_CONN_JOIN	2	/* one JOIN_REQ or CHANGE_REQ, also from non-members */
#define RAFTBLK_CONN_ANY	3	/* for handshake messages, which any connection has */

#define RAFTBLK_NONCE_LEN	32
#define RAFTBLK_MAC_LEN		32

/*
 * Documentation/internals/keys.md describes version 2 of the handshake.
 *
 * Version 1: HELLO ->, <- CHALLENGE, RESPONSE ->, <- WELCOME.  The side that connects sends HELLO.
 * The accepting side may send REFUSED instead of CHALLENGE or WELCOME, and close the connection.
 * Header fields that are not mentioned are 0 and are ignored.
 *
 * CHALLENGE and RESPONSE each have a MAC, which proves that the sender has the volume's key.  It is
 * HMAC-SHA256 with this key over a label (ASCII, without a NUL), the body of HELLO, and the body of
 * CHALLENGE (in CHALLENGE itself: up to the MAC).  So nobody can change the role, versions or
 * features on the way.  Nobody can use a MAC again in another handshake (replay) or with another
 * member, because the bodies have the nonces, node ids and incarnations of both sides.  Nobody can
 * send a MAC back to its sender (reflection), because the labels differ.
 *
 * The connecting side first checks CHALLENGE: the MAC, and whether it has reached the member that
 * it wants.  Only then does it send RESPONSE.  So somebody who merely accepts connections gets
 * nothing that was made with the key.
 *
 * The accepting side first checks the MAC in RESPONSE.  Then it checks whether the sender is a
 * member with the incarnation in HELLO, and wants to reach this member.  If not, it sends REFUSED,
 * or REMOVED if the sender was removed from the volume.  REMOVED has a MAC of its own, because a
 * member that receives it stops for good.
 */

/* Part of HELLO and CHALLENGE, see struct raftblk_greeting. */
struct raftblk_wire_greeting {
	__le64 life;
	__le64 age_ns;
	__u8 ip[16];
	__le16 port;
	__u8 family;
	__u8 reserved[5];
	__le64 known;
	__le64 known_ns;
	__u8 known_ip[16];
	__le16 known_port;
	__u8 known_family;
	__u8 reserved2[5];
};

#define RAFTBLK_BY_SECRET	0	/* the secrets of a member */
#define RAFTBLK_BY_TOKEN	1	/* a token, to join */
#define RAFTBLK_BY_CLIENT	2	/* the token of a client */

/**
 * struct raftblk_wire_hello - body of HELLO, from the side that connected
 * @uuid: UUID of the volume
 * @incarnation: UUID of the sender's disk
 * @node_id: node id of the sender; 0 with RAFTBLK_CONN_JOIN
 * @to_id: node id of the member to reach; 0 with RAFTBLK_CONN_JOIN, because any member can answer
 * @role: RAFTBLK_CONN_*
 * @version_min, @version_max: versions of the handshake that the sender speaks
 * @by_token: version 2: what the sender has, RAFTBLK_BY_*
 * @number: version 2: the number of that token, or of the sender's newest secret
 * @compat: the features that the sender has, RAFTBLK_FEATURE_*
 * @incompat: RAFTBLK_WIRE_INCOMPAT
 * @greeting: all 0 with RAFTBLK_CONN_JOIN, and if @version_min is 2
 * @nonce: random, never used twice
 */
struct raftblk_wire_hello {
	__u8 uuid[16];
	__u8 incarnation[16];
	__le32 node_id;
	__le32 to_id;
	__u8 role;
	__u8 version_min;
	__u8 version_max;
	__u8 by_token;
	__le32 number;
	__le64 compat;
	__le64 incompat;
	struct raftblk_wire_greeting greeting;
	__u8 nonce[RAFTBLK_NONCE_LEN];
};

/* Every release sends this much of HELLO, which is enough to compare versions. */
#define RAFTBLK_HELLO_MIN	offsetof(struct raftblk_wire_hello, greeting)
/* The first release (format 0) has a HELLO of this length, and hangs up on any other. */
#define RAFTBLK_HELLO_FORMAT0	96

/**
 * struct raftblk_wire_challenge - body of CHALLENGE, the answer to HELLO
 * @incarnation: UUID of the sender's disk
 * @node_id: node id of the sender
 * @version: 1
 * @compat: the features that both sides have
 * @greeting: its @known is 0 if the sender does not know the incarnation in HELLO
 * @nonce: random, never used twice
 * @mac: HMAC-SHA256(key, "raftblk server" || hello || this struct up to here)
 */
struct raftblk_wire_challenge {
	__u8 incarnation[16];
	__le32 node_id;
	__u8 version;
	__u8 reserved[3];
	__le64 compat;
	struct raftblk_wire_greeting greeting;
	__u8 nonce[RAFTBLK_NONCE_LEN];
	__u8 mac[RAFTBLK_MAC_LEN];
};

/**
 * struct raftblk_wire_response - body of RESPONSE and of REMOVED
 * @mac: HMAC-SHA256(key, label || hello || challenge).  The label is "raftblk client" in RESPONSE,
 *	and "raftblk removed" in REMOVED
 */
struct raftblk_wire_response {
	__u8 mac[RAFTBLK_MAC_LEN];
};

/**
 * struct raftblk_wire_offer - body of OFFER, the answer to HELLO in version 2
 * @incarnation, @node_id, @compat, @nonce: as in struct raftblk_wire_challenge
 * @version: 2
 * @number: of the secret or token to use
 */
struct raftblk_wire_offer {
	__u8 incarnation[16];
	__le32 node_id;
	__u8 version;
	__u8 reserved[3];
	__le64 compat;
	__le32 number;
	__le32 reserved2;
	__u8 nonce[RAFTBLK_NONCE_LEN];
};

#define RAFTBLK_INTRO_PLAIN	0x01	/* the sender wants no records */
#define RAFTBLK_INTRO_GCM	0x02	/* the sender offers AES-256-GCM for them */

/* Payload of Noise's third message, and body of VERDICT.  @flags: RAFTBLK_INTRO_* */
struct raftblk_wire_intro {
	struct raftblk_wire_greeting greeting;
	__u8 flags;
	__u8 reserved[7];
};

/* Lengths of Noise's messages without their payloads */
#define RAFTBLK_NOISE_1_BYTES	48
#define RAFTBLK_NOISE_2_BYTES	96
#define RAFTBLK_NOISE_3_BYTES	64

/* Body of NOISE_1.  @gate: a MAC, which is checked before any work with public keys */
struct raftblk_wire_noise_1 {
	__u8 message[RAFTBLK_NOISE_1_BYTES];
	__u8 gate[RAFTBLK_MAC_LEN];
};

#define RAFTBLK_JOIN_LOOK	1	/* status of JOIN_REQ: answer, but do not add the sender */

/**
 * struct raftblk_wire_join_resp - body of JOIN_RESP with status 0 or EREMOTE
 * @node_id: id of the new member; 0 in answer to RAFTBLK_JOIN_LOOK
 * @config, @config_index: the newest committed configuration, and the entry that set it
 * @shards, @copies: see struct raftblk_disk_super
 * @is_pool: 1 if this is the root of a pool
 * @leader: with EREMOTE: the member to ask instead
 */
struct raftblk_wire_join_resp {
	__u8 uuid[16];
	__u8 name[RAFTBLK_NAME_LEN];
	__le32 node_id;
	__le32 block_size;
	__le64 volume_sectors;
	__le64 ring_sectors;
	__le32 extent_sectors;
	__u8 shards;
	__u8 copies;
	__u8 is_pool;
	__u8 reserved;
	struct raftblk_disk_member leader;
	__le64 config_index;
	struct raftblk_disk_config config;
};

/**
 * struct raftblk_wire_joined - body of JOIN_RESP to a new member of a volume with a keyring
 * @first: secret 0
 * @shard_sectors: see struct raftblk_disk_super
 */
struct raftblk_wire_joined {
	struct raftblk_wire_join_resp resp;
	__u8 first[RAFTBLK_KEY_LEN];
	struct raftblk_disk_keys keys;
	__le64 shard_sectors;
};

/* For REFUSED, VERDICT and JOIN_RESP: say that the volume needs @features. */
static inline void raftblk_msg_say_needs(struct raftblk_msg *m, u64 features)
{
	m->needs.features = features;
	m->needs.release = features ? raftblk_features_release(features) : 0;
}

void raftblk_greeting_encode(const struct raftblk_greeting *g, struct raftblk_wire_greeting *w);

/* Return 0, or -EPROTO and @g->life = 0 if the life or an address is missing or not valid. */
int raftblk_greeting_decode(struct raftblk_greeting *g, const struct raftblk_wire_greeting *w);

/*
 * Encode the header and body of @m, whose type must exist.  If it has entries, @ent(i) returns
 * them, i = 0 ... nr - 1.  Return the length, or 0 if it is more than @room, the size of @buf.
 */
u32 raftblk_wire_encode(const struct raftblk_msg *m,
			const struct raftblk_entry *(*ent)(void *ctx, u32 i), void *ctx,
			void *buf, u32 room);

/**
 * raftblk_wire_check_header() - check a header before its fields are used
 *
 * Checks magic, version and type, and that the lengths are within limits and fit the
 * type.  A body that is one structure may be longer than this code expects, because a later release
 * may add to its end.  raftblk_wire_decode() checks the CRC when the body has arrived.
 *
 * Return: 0 or -EPROTO.
 */
int raftblk_wire_check_header(const struct raftblk_wire_header *h);

/**
 * raftblk_wire_decode() - check a complete header and body, and decode them
 * @m: m->body will point to @body
 * @ent: room for RAFTBLK_MSG_MAX_ENTRIES; payload pointers are set to NULL
 * @max_sector: end of the volume, see raftblk_entry_decode()
 *
 * Return: 0; -EBADMSG: the CRC is wrong, so the message was damaged on the way; -EPROTO: its
 * content is not valid.
 */
int raftblk_wire_decode(const struct raftblk_wire_header *h, const void *body,
			struct raftblk_msg *m, struct raftblk_entry *ent, u64 max_sector);

#endif /* RAFTBLK_WIRE_H */
