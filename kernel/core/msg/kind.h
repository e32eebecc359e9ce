/* SPDX-License-Identifier: GPL-2.0 */
/* Properties of the types of messages.  kind.c has a row for each type. */
#ifndef RAFTBLK_KIND_H
#define RAFTBLK_KIND_H

#include "msg.h"

struct raftblk_wire_header;

/**
 * struct raftblk_msg_field - where a field of struct raftblk_msg travels in the header
 * @name: as in struct raftblk_msg, for traces
 * @at, @size: offset and size in struct raftblk_msg
 * @word: offset of the 64 bits of the header that contain the field
 * @shift, @mask: the field is (these bits >> @shift) & @mask
 * @max: a message with a larger value is not valid
 * @is_index: the value is the index of an entry
 */
struct raftblk_msg_field {
	const char *name;
	u64 mask;
	u64 max;
	u8 at;
	u8 size;
	u8 word;
	u8 shift;
	bool is_index;
};

/**
 * enum raftblk_msg_says - what a message says about the entry that it names
 * @RAFTBLK_SAYS_NOTHING: nothing that the receiver can check, or there is no such entry
 * @RAFTBLK_SAYS_OWN: it is in the sender's log
 * @RAFTBLK_SAYS_ACKED: the sender has it from the receiver; see struct raftblk_msg_ack
 * @RAFTBLK_SAYS_PROMISED: the receiver has acknowledged it; see struct raftblk_msg_recall_resp
 * @RAFTBLK_SAYS_COMMITTED: it is committed
 * @RAFTBLK_SAYS_REQUEST: nothing, but it has reads or writes, which must fit the volume
 */
enum raftblk_msg_says {
	RAFTBLK_SAYS_NOTHING,
	RAFTBLK_SAYS_OWN,
	RAFTBLK_SAYS_ACKED,
	RAFTBLK_SAYS_PROMISED,
	RAFTBLK_SAYS_COMMITTED,
	RAFTBLK_SAYS_REQUEST,
};

/**
 * struct raftblk_msg_kind - properties of a message type
 * @name: as in enum raftblk_msg_type
 * @conn: kind of connection that it belongs to, RAFTBLK_CONN_*
 * @field, @nr_fields: its fields, besides type, nr, from, to, term and life
 * @answer: type of the answer, if the same code handles several types of requests
 * @consensus: raft_receive() takes it
 * @recall: it is about promises, so it counts before the receiver is sure of its own
 * @promises_term: its term is on the sender's disk
 * @from_guest: it counts from a leader that is not in the receiver's configuration
 * @from_user: it does not show that its sender works as a member, whose disk may have failed
 * @says: what it says about the entry that it names
 * @body: length of the body, at least; not used if @lengths_ok is set
 * @may_refuse: there is no body if the status is not 0
 * @bulk: nr and payload_bytes of the header may be other than 0
 * @entries: the body describes nr entries, and their payloads follow
 * @payload_crc: if it may have one payload instead, the offset of its CRC in the body
 * @body_index: returns an index that the body has and that @says holds for as well, or NULL
 * @lengths_ok: checks the lengths in the header, or NULL
 * @check: checks the content when the lengths are right, or NULL; returns 0 or -EPROTO
 */
struct raftblk_msg_kind {
	const char *name;
	u8 conn;
	u8 nr_fields;
	const struct raftblk_msg_field *field;
	u8 answer;
	bool consensus;
	bool recall;
	bool promises_term;
	bool from_guest;
	bool from_user;
	enum raftblk_msg_says says;
	u16 body;
	bool may_refuse;
	bool bulk;
	bool entries;
	u16 payload_crc;
	u64 (*body_index)(const void *body);
	bool (*lengths_ok)(const struct raftblk_wire_header *h, u32 body);
	int (*check)(const struct raftblk_msg *m);
};

/* The properties of a type, or NULL if there is no such type. */
const struct raftblk_msg_kind *raftblk_msg_kind(u8 type);

/* The highest index of an entry in the fields of @m, or 0. */
u64 raftblk_msg_top_index(const struct raftblk_msg *m);

/* The CRC that m->payload of a received message must have. */
u32 raftblk_msg_payload_crc(const struct raftblk_msg *m);

static inline u64 raftblk_msg_get(const struct raftblk_msg *m, const struct raftblk_msg_field *f)
{
	const void *p = (const u8 *)m + f->at;

	if (f->size == sizeof(u64))
		return *(const u64 *)p;
	return f->size == sizeof(u32) ? *(const u32 *)p : *(const u8 *)p;
}

static inline void raftblk_msg_set(struct raftblk_msg *m, const struct raftblk_msg_field *f,
				   u64 value)
{
	void *p = (u8 *)m + f->at;

	if (f->size == sizeof(u64))
		*(u64 *)p = value;
	else if (f->size == sizeof(u32))
		*(u32 *)p = value;
	else
		*(u8 *)p = value;
}

#endif /* RAFTBLK_KIND_H */
