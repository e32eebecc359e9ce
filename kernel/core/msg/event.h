/* SPDX-License-Identifier: GPL-2.0 */
/* Events: what a member reports to userspace and to the kernel log. */
#ifndef RAFTBLK_EVENT_H
#define RAFTBLK_EVENT_H

#include "../base/port.h"
#include "../../uapi/raftblk.h"

/* Why a message cannot be true; see doubt.c. */
enum raftblk_doubt {
	RAFTBLK_DOUBT_NONE,
	RAFTBLK_DOUBT_TERM,
	RAFTBLK_DOUBT_INDEX,
	RAFTBLK_DOUBT_LOG_TERM,
	RAFTBLK_DOUBT_ACK,
	RAFTBLK_DOUBT_LEADER,
	RAFTBLK_DOUBT_TOKEN,
	RAFTBLK_DOUBT_RANGE,
	RAFTBLK_DOUBT_COMMITTED,
	RAFTBLK_DOUBT_CONFIG,
	RAFTBLK_DOUBT_SECTIONS,
	RAFTBLK_DOUBT_FEATURE,
	RAFTBLK_DOUBT_SUFFIX,
	RAFTBLK_DOUBT_REQUEST,
	RAFTBLK_DOUBT_STREAM,
};

/* Describes what is wrong with the message, as part of a sentence. */
const char *raftblk_doubt_text(enum raftblk_doubt doubt);

/**
 * struct raftblk_event - an event
 * @a: a node id, a role, a count, or -errno
 * @b: a term, a token, an index, a sector, a size in sectors, a time in milliseconds, or features
 * @c: a count of sectors, or a term
 *
 * event_put() in netlink_event.c shows what they mean for each type.
 */
struct raftblk_event {
	enum raftblk_event_kind type;
	s64 a;
	u64 b;
	u64 c;
};

#endif /* RAFTBLK_EVENT_H */
