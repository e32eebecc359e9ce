/* SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note */
/*
 * Requests to the leader.  The attribute "request" of the netlink command "change" has one of these
 * structures, and so has the message CHANGE_REQ between machines.
 *
 * All integers are little endian.  kernel/core/msg/change.h says how each request can end.
 */
#ifndef _UAPI_RAFTBLK_CHANGE_H
#define _UAPI_RAFTBLK_CHANGE_H

#include "raftblk_disk.h"

/* Kinds of changes, with their numbers on the wire.  JOIN has a message of its own. */
enum raftblk_change_kind {
	RAFTBLK_CHANGE_JOIN,
	RAFTBLK_CHANGE_TRANSFER,
	RAFTBLK_CHANGE_REMOVE,
	RAFTBLK_CHANGE_SET,
	RAFTBLK_CHANGE_RESIZE,
	RAFTBLK_CHANGE_TUNE,
	RAFTBLK_CHANGE_LEAVE,		/* asks whether the member may go down */
	RAFTBLK_CHANGE_UPGRADE,		/* switches features on */
	RAFTBLK_CHANGE_ELECTION,	/* chooses Raft or Paxos */
	RAFTBLK_CHANGE_LOCK,		/* takes, confirms or releases a lock */
	RAFTBLK_CHANGE_FENCE,		/* cuts a machine off */
	RAFTBLK_CHANGE_UNFENCE,
	RAFTBLK_CHANGE_SHARE,		/* chooses whether several machines may write */
	RAFTBLK_CHANGE_KEYS,		/* changes the keyring */
	RAFTBLK_CHANGE_CLIENT,		/* changes the list of clients */
	RAFTBLK_CHANGE_SHARDS,		/* lets a volume use more of each of its shards */
	RAFTBLK_CHANGE_CACHE,		/* chooses writethrough or writeback */
	RAFTBLK_CHANGE_PAUSE,		/* holds the log still for a snapshot */
};

/* The role that SET gives to a member. */
enum raftblk_set_role {
	RAFTBLK_SET_KEEP,
	RAFTBLK_SET_VOTER,
	RAFTBLK_SET_LEARNER,
};

/* What TUNE changes. */
#define RAFTBLK_TUNE_IO_TIMEOUT	0x01
#define RAFTBLK_TUNE_READ_MODE	0x02
#define RAFTBLK_TUNE_RATES	0x04
#define RAFTBLK_TUNE_ALL	0x07

/* In the part of a REMOVE, beside the number of copies.  Since release 0.5. */
#define RAFTBLK_REMOVE_FORCE	0x80

/* What LOCK does. */
enum raftblk_lock_op {
	RAFTBLK_LOCK_TAKE = 1,
	RAFTBLK_LOCK_CONFIRM,
	RAFTBLK_LOCK_RELEASE,
};

/* What KEYS does. */
enum raftblk_keys_op {
	RAFTBLK_KEYS_ROTATE = 1,
	RAFTBLK_KEYS_ENCRYPT_ON,
	RAFTBLK_KEYS_ENCRYPT_OFF,
	RAFTBLK_KEYS_TOKEN,
	RAFTBLK_KEYS_TOKEN_ONCE,
};

/* What CLIENT does. */
enum raftblk_client_op {
	RAFTBLK_CLIENT_ADD = 1,
	RAFTBLK_CLIENT_REMOVE,
	RAFTBLK_CLIENT_ATTACH,		/* from the client itself */
};

/* What PAUSE does. */
enum raftblk_pause_op {
	RAFTBLK_PAUSE_BEGIN = 1,
	RAFTBLK_PAUSE_AWAIT,
	RAFTBLK_PAUSE_DONE,
};

/**
 * struct raftblk_wire_change - body of CHANGE_REQ
 * @kind: enum raftblk_change_kind
 * @part: for SET: enum raftblk_set_role; for RESIZE: 1 if the new space already holds zeros; for
 *	TUNE: RAFTBLK_TUNE_* flags; for ELECTION: 1 for Paxos; for SHARE: 1 for shared; for CACHE:
 *	1 for writeback; for FENCE: 1 to spare a machine that writes;
 *	for PAUSE: enum raftblk_pause_op; for REMOVE: the copies that have to stay, or 0, and
 *	RAFTBLK_REMOVE_FORCE
 * @family, @port, @addr: for SET: new address of the member, or all 0 to keep the present one.  For
 *	TUNE: @family is 1 if a majority has to confirm each read, else 0
 * @to: node id of the member to change; 0 for RESIZE, UPGRADE, ELECTION and SHARDS.  For SHARE
 *	and PAUSE see change.h
 * @io_timeout: for TUNE: in milliseconds; else 0
 * @size: for RESIZE: size of the volume in sectors; for SHARDS: of each shard
 * @features: for UPGRADE: the features to switch on
 * @by: for FENCE: node id of the member that asks, or 0
 * @fenced_at: for UNFENCE: index of the entry that has fenced the member
 * @extra_ms: for LOCK: see struct raftblk_disk_lock.  Release 0.2 refuses any but 0
 * @nonce: for PAUSE: names the pause; not 0
 * @rate_min, @rate_max: for TUNE: new limits of member @to, see struct raftblk_disk_member
 */
struct raftblk_wire_change {
	__u8 kind;
	__u8 part;
	__u8 family;
	__u8 reserved;
	__le32 to;
	__le16 port;
	__le16 reserved2;
	__le32 io_timeout;
	union {
		__u8 addr[16];
		__le64 size;
		__le64 features;
		__le64 by;
		__le64 fenced_at;
		__le64 extra_ms;
		__le64 nonce;
		struct {
			__le64 rate_min;
			__le64 rate_max;
		};
	};
};

/**
 * struct raftblk_wire_lock - body of CHANGE_REQ for LOCK
 * @change: part is an enum raftblk_lock_op, to is the node id of the holder, and extra_ms is its
 *	extra time.  The rest is 0
 * @nonce, @name: see struct raftblk_disk_lock
 */
struct raftblk_wire_lock {
	struct raftblk_wire_change change;
	__le64 nonce;
	char name[RAFTBLK_LOCK_NAME_LEN];
};

/**
 * struct raftblk_wire_share - body of CHANGE_REQ for SHARE.  Release 0.2 knows only @change
 * @epoch: see change.h
 * @only_older: 0 or 1; see change.h.  Since release 0.5
 */
struct raftblk_wire_share {
	struct raftblk_wire_change change;
	__le64 epoch;
	__u8 only_older;
	__u8 reserved[7];
};

/**
 * struct raftblk_wire_keys - body of CHANGE_REQ for KEYS
 * @change: part is an enum raftblk_keys_op.  The rest is 0
 * @token, @seconds: the new token and how long it lasts; else 0
 */
struct raftblk_wire_keys {
	struct raftblk_wire_change change;
	__u8 token[RAFTBLK_KEY_LEN];
	__le32 seconds;
	__le32 reserved;
};

/**
 * struct raftblk_wire_client - body of CHANGE_REQ for CLIENT
 * @change: part is an enum raftblk_client_op.  With REMOVE, to is the client's id.  The rest is 0
 * @name, @token: ADD: those of the new client; else 0
 *
 * The body of the answer to ATTACH is a struct raftblk_disk_ticket, without private key and CRC.
 */
struct raftblk_wire_client {
	struct raftblk_wire_change change;
	char name[RAFTBLK_NAME_LEN];
	__u8 token[RAFTBLK_KEY_LEN];
};

#endif /* _UAPI_RAFTBLK_CHANGE_H */
