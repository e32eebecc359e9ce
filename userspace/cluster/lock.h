/* SPDX-License-Identifier: GPL-2.0 */
/* Questions to the leader about a lock.  See Documentation/internals/locks.md. */
#ifndef RAFTBLK_TOOL_LOCK_H
#define RAFTBLK_TOOL_LOCK_H

#include "../../kernel/core/msg/change.h"
#include "../module/nl.h"
#include "ask_internal.h"

/**
 * struct holder - a process that wants a lock, or holds it
 * @lock: its token is that of the last answer 0
 * @until: the command may run until this boot_ms() time, by the last answer 0
 * @other: after -EBUSY: node id of the holder
 * @why: after an error: the reason
 * @volume: the name of @group
 * @pool, @uuid: those of @volume, if a pool's machine holds the lock under its own id; else empty
 * @no_member: this machine has no member of it
 * @turn: how many questions in a row have found no leader
 */
struct holder {
	struct raftblk_lock lock;
	u64 until;
	u32 other;
	char why[NL_ERROR_MAX];
	char volume[RAFTBLK_NAME_LEN + 1];
	char pool[RAFTBLK_NAME_LEN];
	u8 uuid[16];
	struct group group;
	bool no_member;
	u32 turn;
	struct ask ask;
};

/* Prepare @h for the lock @name, which is valid but may be long.  Return an exit code. */
int holder_init(struct holder *h, struct nl *nl, const struct group *group, const char *name,
		u32 extra_ms);

/*
 * Ask once, for about a second at most.
 *
 * Return: 0; -EBUSY: another process holds the lock; -EAGAIN: there was no answer from a leader, so
 * the request may still be carried out; -ENOSPC: too many locks are held; or another -errno: asking
 * again is of no use.
 */
int holder_ask(struct holder *h, enum raftblk_lock_op op);

#endif /* RAFTBLK_TOOL_LOCK_H */
