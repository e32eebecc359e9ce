/* SPDX-License-Identifier: GPL-2.0 */
/* Both sides of a handshake in one process, for unit tests and fuzzers. */
#ifndef PAIR_H
#define PAIR_H

#include "../../kernel/core/secure/line.h"

#define PAIR_CLIENT_ID	2
#define PAIR_SERVER_ID	1
#define PAIR_WAITS	1	/* the result of a side that has not ended */

enum pair_kind {
	PAIR_OLD,	/* no keyring, and the server speaks only version 1 */
	PAIR_OLD_JOIN,	/* the same, and the client is a joiner */
	PAIR_FIRST,	/* no keyring */
	PAIR_MEMBERS,	/* a keyring with secret 3, both keys and a token */
	PAIR_PLAIN,	/* the same with encrypt=off */
	PAIR_TOOL,	/* the client is the tool on a member */
	PAIR_TOKEN,	/* the client is a joiner */
	PAIR_NO_DISK,	/* the client is an attached machine without a disk */
	PAIR_SHARD,	/* the client is a member's machine, and the server a copy of a shard */
	PAIR_KINDS,
};

/**
 * struct pair - a client and a server; a copy of it can go on by itself
 * @result: of each side: PAIR_WAITS, 0 or -errno
 * @old_server: it acts like a release that has only version 1
 * @verdict: what the server says about a client that has got that far
 * @wire: the message that is on its way, with @bytes, of which @taken were read
 * @to_server: its direction
 * @sent: how many messages there were
 */
struct pair {
	struct raftblk_line client, server;
	struct {
		int client, server;
	} result;
	bool old_server;
	int verdict;
	u8 wire[sizeof(((struct raftblk_line *)0)->frame)] __attribute__((aligned(8)));
	u32 bytes, taken;
	bool to_server;
	u32 sent;
};

/* The caller may change both sides after this. */
void pair_make(struct pair *p, enum pair_kind kind);
/* The client sends HELLO. */
void pair_begin(struct pair *p);
/* Deliver the message that is on its way.  Return false if nobody waits for one. */
bool pair_step(struct pair *p);
/* Deliver all further messages.  Return true if both sides have a connection. */
bool pair_finish(struct pair *p);

static inline struct raftblk_line *pair_receiver(struct pair *p)
{
	return p->to_server ? &p->server : &p->client;
}

/* Make the secrets in @k those of a keyring whose newest one is @number. */
void pair_secrets(struct raftblk_disk_keys *k, u32 number);

/* Set the CRC of the message in the clear at @frame, unless it claims more than @room bytes. */
void pair_mend_crc(void *frame, u32 room);

#endif /* PAIR_H */
