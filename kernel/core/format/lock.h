/* SPDX-License-Identifier: GPL-2.0 */
/* The table of held locks, see struct raftblk_disk_lock and Documentation/internals/locks.md. */
#ifndef RAFTBLK_LOCK_H
#define RAFTBLK_LOCK_H

#include "sections.h"

/* A holder may run for this long after it has asked a question that the leader confirms. */
#define RAFTBLK_LOCK_HOLD_MS	3000

/* The leader frees a lock that it has not confirmed for this long.  Both without extra time. */
#define RAFTBLK_LOCK_FREE_MS	8000

/* See struct raftblk_disk_lock.  @name has zeros from its end on. */
struct raftblk_lock {
	char name[RAFTBLK_LOCK_NAME_LEN + 1];
	u32 node;
	u64 nonce;
	u64 token;
	u32 extra_ms;
};

/* The payload of a SECTIONS entry that sets the table. */
struct raftblk_lock_list {
	struct raftblk_disk_section head;
	struct raftblk_disk_lock place[RAFTBLK_MAX_LOCKS];
};

/* Do the RAFTBLK_LOCK_NAME_LEN bytes at @name hold a valid name, and only zeros after it? */
bool raftblk_lock_name_ok(const char *name);

/* Get the lock in @place of the table in @s.  Return false if that place is free. */
bool raftblk_lock_at(const struct raftblk_sections *s, u32 place, struct raftblk_lock *l);

/* Fill @list with the table in @s. */
void raftblk_lock_list_begin(struct raftblk_lock_list *list, const struct raftblk_sections *s);

/* Put @l into @place, or free that place if @l is NULL. */
void raftblk_lock_list_set(struct raftblk_lock_list *list, u32 place, const struct raftblk_lock *l);

/* Leave out the free places at the end.  Return the length of the payload. */
u32 raftblk_lock_list_end(struct raftblk_lock_list *list);

#endif /* RAFTBLK_LOCK_H */
