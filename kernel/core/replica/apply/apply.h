/* SPDX-License-Identifier: GPL-2.0 */
/* Entries on their way to the data area, and their payloads. */
#ifndef RAFTBLK_REPLICA_APPLY_H
#define RAFTBLK_REPLICA_APPLY_H

#include "../common/common.h"

/* apply.c */
void raftblk_apply_init(struct raftblk_replica *rep, const struct raftblk_apply_users *users);
void raftblk_apply_restart(struct raftblk_replica *rep, const struct raftblk_snapshot *at);
u64 raftblk_apply_limit(const struct raftblk_replica *rep);
bool raftblk_replica_apply_next(struct raftblk_replica *rep, struct raftblk_action *a);
/* Bring the sections of rep->applied up to date. */
void raftblk_apply_seal(struct raftblk_replica *rep);
/* The same, but with the writers as of rep->followed.  raftblk_apply_seal() has to undo that. */
void raftblk_apply_seal_ahead(struct raftblk_replica *rep);
/* A flush has shown that the device has kept all entries up to @index. */
void raftblk_apply_probed(struct raftblk_replica *rep, u64 index);
/* Bytes that must still be written to the data area to apply all entries of the log. */
u64 raftblk_apply_left(const struct raftblk_replica *rep);

/* due.c */
/* Entry @e has just become committed. */
void raftblk_apply_committed(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index);
/* For the next params.apply_hurry_ns, apply entries at once. */
void raftblk_apply_hurry(struct raftblk_replica *rep);
/* For the same time, let no entries gather, but still write them between the log's records. */
void raftblk_apply_keep_up(struct raftblk_replica *rep);
/* How many bytes gather before a batch begins, if nobody waits for them to be applied. */
u64 raftblk_batch_bytes(const struct raftblk_replica *rep);
/* A batch begins.  Only entries that are appended from now on let it write. */
void raftblk_due_batch_begins(struct raftblk_replica *rep);
/* Note how far entries may be applied.  Call this before the next two. */
void raftblk_due_follow(struct raftblk_replica *rep);
bool raftblk_batch_is_due(struct raftblk_replica *rep);
/* May @e, the next entry of the batch, be written now?  If so, it has to be. */
bool raftblk_entry_has_turn(struct raftblk_replica *rep, const struct raftblk_entry *e);

/* pending.c */
void raftblk_pending_add(struct raftblk_pending *p, const struct raftblk_entry *e, u64 index);
/* A batch begins.  Later entries go into the other half, if that is empty. */
void raftblk_pending_turn(struct raftblk_pending *p);
/* All entries up to @index are applied. */
void raftblk_pending_applied(struct raftblk_pending *p, u64 index);
bool raftblk_pending_has(const struct raftblk_pending *p, u64 sector, u32 nsect);

/* batch.c */
u32 raftblk_batch_choose(struct raftblk_batch_item *item, u32 nr, bool thin, bool *overlap);

/* switch.c; only with rep->once */
/* May these sectors of the data area be written now?  If not, they may after a checkpoint. */
bool raftblk_switch_lets_write(struct raftblk_replica *rep, u64 sector, u32 nsect);
/* The oldest entry that this leader has yet to send to a peer that lags; ~0: none. */
u64 raftblk_switch_needed(const struct raftblk_replica *rep);
/* Should the batch end before @e?  If it takes @e, call the next function. */
bool raftblk_switch_holds(struct raftblk_replica *rep, const struct raftblk_entry *e);
void raftblk_switch_plan(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index);
/*
 * @e is a copy of an entry of the batch that is in slots.  Cut its range down to what has to be
 * copied, which may be nothing.  Return how many bytes were cut from its start.
 */
u32 raftblk_switch_trim(const struct raftblk_replica *rep, struct raftblk_entry *e);
void raftblk_switch_batch_end(struct raftblk_replica *rep);

/* zeroes.c */
void raftblk_zeroes_begin(struct raftblk_replica *rep, const struct raftblk_entry *e);
void raftblk_zeroes_ended(struct raftblk_replica *rep, u64 enough);
/* Members tell their leader how fast they zero, in each HEARTBEAT_RESP. */
void raftblk_zeroes_tell(const struct raftblk_replica *rep, struct raftblk_msg *m);
void raftblk_zeroes_told(struct raftblk_replica *rep, const struct raftblk_msg *m);

/* cache.c */
void raftblk_cache_restart(struct raftblk_replica *rep);
bool raftblk_replica_load_next(struct raftblk_replica *rep, struct raftblk_action *a);
void raftblk_loads_step(struct raftblk_replica *rep);
void raftblk_cache_relieve(struct raftblk_replica *rep, bool all);
void raftblk_replica_trim(struct raftblk_replica *rep);
void raftblk_replica_forget(struct raftblk_replica *rep);

#endif /* RAFTBLK_REPLICA_APPLY_H */
