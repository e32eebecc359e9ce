/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Tracepoints, see Documentation/tracing.md.  Callers pass what they have at hand, so a tracepoint
 * that is off costs next to nothing.
 */
#undef TRACE_SYSTEM
#define TRACE_SYSTEM raftblk

#if !defined(RAFTBLK_TRACE_H) || defined(TRACE_HEADER_MULTI_READ)
#define RAFTBLK_TRACE_H

#include <linux/blkdev.h>
#include <linux/tracepoint.h>

#include "copy.h"
#include "log_id.h"

/* Each event begins with its group, under the name that it has in the kernel log. */
#define RAFTBLK_TRACE_LABEL	sizeof_field(struct raftblk_group, label)
#define raftblk_trace_label(grp) memcpy(__entry->group, (grp)->label, sizeof(__entry->group))

/* Requests */

#define raftblk_trace_op(op) __print_symbolic(op, \
	{ RAFTBLK_REQ_READ, "read" }, { RAFTBLK_REQ_FLUSH, "flush" }, \
	{ RAFTBLK_OP_WRITE, "write" }, { RAFTBLK_OP_DISCARD, "discard" }, \
	{ RAFTBLK_OP_ZERO, "zero" })

DECLARE_EVENT_CLASS(raftblk_request,
	TP_PROTO(const struct raftblk_group *grp, const struct raftblk_req *req),
	TP_ARGS(grp, req),
	TP_STRUCT__entry(
		__array(char, group, RAFTBLK_TRACE_LABEL)
		__field(u64, sector)
		__field(u32, sectors)
		__field(u8, op)
	),
	TP_fast_assign(
		raftblk_trace_label(grp);
		__entry->sector = req->sector;
		__entry->sectors = req->nsect;
		__entry->op = req->op;
	),
	TP_printk("%s %s %llu + %u", __entry->group, raftblk_trace_op(__entry->op),
		  __entry->sector, __entry->sectors)
);

DEFINE_EVENT(raftblk_request, raftblk_request_begin,
	TP_PROTO(const struct raftblk_group *grp, const struct raftblk_req *req),
	TP_ARGS(grp, req)
);

DEFINE_EVENT(raftblk_request, raftblk_request_take,
	TP_PROTO(const struct raftblk_group *grp, const struct raftblk_req *req),
	TP_ARGS(grp, req)
);

TRACE_EVENT(raftblk_request_end,
	TP_PROTO(const struct raftblk_group *grp, const struct raftblk_req *req,
		 blk_status_t status),
	TP_ARGS(grp, req, status),
	TP_STRUCT__entry(
		__array(char, group, RAFTBLK_TRACE_LABEL)
		__field(u64, sector)
		__field(u32, sectors)
		__field(int, error)
		__field(u8, op)
	),
	TP_fast_assign(
		raftblk_trace_label(grp);
		__entry->sector = req->sector;
		__entry->sectors = req->nsect;
		__entry->error = blk_status_to_errno(status);
		__entry->op = req->op;
	),
	TP_printk("%s %s %llu + %u error=%d", __entry->group, raftblk_trace_op(__entry->op),
		  __entry->sector, __entry->sectors, __entry->error)
);

/* The log */

DECLARE_EVENT_CLASS(raftblk_index,
	TP_PROTO(const struct raftblk_copy *copy, u64 index),
	TP_ARGS(copy, index),
	TP_STRUCT__entry(
		__array(char, group, RAFTBLK_TRACE_LABEL)
		__field(u64, index)
	),
	TP_fast_assign(
		raftblk_trace_label(&copy->grp);
		__entry->index = index;
	),
	TP_printk("%s index=%llu", __entry->group, __entry->index)
);

DEFINE_EVENT(raftblk_index, raftblk_log_write,
	TP_PROTO(const struct raftblk_copy *copy, u64 index),
	TP_ARGS(copy, index)
);

DEFINE_EVENT(raftblk_index, raftblk_log_durable,
	TP_PROTO(const struct raftblk_copy *copy, u64 index),
	TP_ARGS(copy, index)
);

DEFINE_EVENT(raftblk_index, raftblk_commit,
	TP_PROTO(const struct raftblk_copy *copy, u64 index),
	TP_ARGS(copy, index)
);

/* Elections */

TRACE_DEFINE_ENUM(RAFT_FOLLOWER);
TRACE_DEFINE_ENUM(RAFT_PRECANDIDATE);
TRACE_DEFINE_ENUM(RAFT_CANDIDATE);
TRACE_DEFINE_ENUM(RAFT_LEADER);

#define raftblk_trace_role(role) __print_symbolic(role, \
	{ RAFT_FOLLOWER, "follower" }, { RAFT_PRECANDIDATE, "precandidate" }, \
	{ RAFT_CANDIDATE, "candidate" }, { RAFT_LEADER, "leader" })

TRACE_EVENT(raftblk_election,
	TP_PROTO(const struct raftblk_group *grp, const struct raft *r),
	TP_ARGS(grp, r),
	TP_STRUCT__entry(
		__array(char, group, RAFTBLK_TRACE_LABEL)
		__field(u64, term)
		__field(u32, role)
		__field(u32, vote)
		__field(u32, leader)
	),
	TP_fast_assign(
		raftblk_trace_label(grp);
		__entry->term = r->term;
		__entry->role = r->role;
		__entry->vote = raftblk_log_id(grp, r->voted_for);
		__entry->leader = raftblk_log_id(grp, r->leader);
	),
	TP_printk("%s %s term=%llu vote=%u leader=%u", __entry->group,
		  raftblk_trace_role(__entry->role), __entry->term, __entry->vote, __entry->leader)
);

#endif /* RAFTBLK_TRACE_H */

/* define_trace.h includes this file again.  Kbuild says where the path begins. */
#undef TRACE_INCLUDE_PATH
#define TRACE_INCLUDE_PATH base
#define TRACE_INCLUDE_FILE trace
#include <trace/define_trace.h>
