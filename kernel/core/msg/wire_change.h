/* SPDX-License-Identifier: GPL-2.0 */
/* Requests to the leader to change membership, leadership or size. */
#ifndef RAFTBLK_WIRE_CHANGE_H
#define RAFTBLK_WIRE_CHANGE_H

#include "../base/port.h"
#include "../../uapi/raftblk_change.h"

struct raftblk_change;

/**
 * struct raftblk_wire_resize_resp - body of CHANGE_RESP to RESIZE or UPGRADE if a member refuses or
 * has not answered yet, and to LOCK if a process on another member or on this one holds the lock
 * @who: node id of that member
 * @room: RESIZE: largest size in sectors that is possible there.  UNFENCE: see change.h
 */
struct raftblk_wire_resize_resp {
	__le32 who;
	__le32 reserved;
	__le64 room;
};

/*
 * Check and decode a request, whose body @d has @bytes, at least sizeof(*@d).  Fields of @c that
 * the request does not set become 0.  The leader checks later whether a size makes sense.
 *
 * Return: 0, or -EPROTO if a field is not valid for this kind of change, or if SET changes nothing.
 */
int raftblk_change_decode(struct raftblk_change *c, const struct raftblk_wire_change *d, u32 bytes);

/* Encode @c, which is not a JOIN.  The tool adds the rest of the longer bodies. */
void raftblk_change_encode(const struct raftblk_change *c, struct raftblk_wire_change *d);

/* The netlink command that asks for this kind of change: enum raftblk_cmd. */
u8 raftblk_change_command(enum raftblk_change_kind kind);

#endif /* RAFTBLK_WIRE_CHANGE_H */
