/* SPDX-License-Identifier: GPL-2.0 */
/* Users' I/O: reads, writes, who may write, and the repair of blocks that a request needs. */
#ifndef RAFTBLK_REPLICA_IO_H
#define RAFTBLK_REPLICA_IO_H

#include "../sync/sync.h"

/* request.c */
void raftblk_requests_init(struct raftblk_replica *rep);
u64 raftblk_req_deadline(const struct raftblk_replica *rep, const struct raftblk_req *req);
void raftblk_req_end(struct raftblk_replica *rep, struct raftblk_req *req, int status);
/* End all requests except reads that the worker has begun. */
void raftblk_replica_requests_end(struct raftblk_replica *rep, int status);
void raftblk_replica_requests_expire(struct raftblk_replica *rep);
void raftblk_waiting_writes_end(struct raftblk_replica *rep, int status);
bool raftblk_done_next(struct raftblk_replica *rep, struct raftblk_action *a);

/* write.c */
void raftblk_replica_writes_cut(struct raftblk_replica *rep, u64 from);
void raftblk_replica_writes_returned(struct raftblk_replica *rep);
void raftblk_replica_writes_committed(struct raftblk_replica *rep);
void raftblk_replica_writes_step(struct raftblk_replica *rep);

/* read.c */
void raftblk_read_release(struct raftblk_replica *rep, struct raftblk_req *req);
void raftblk_read_restart(struct raftblk_replica *rep, struct raftblk_req *req);
bool raftblk_read_lay(struct raftblk_req *req, const struct raftblk_segment *piece);
void raftblk_replica_reads_step(struct raftblk_replica *rep);
bool raftblk_replica_read_next(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_replica_read_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
void raftblk_read_ask_now(struct raftblk_replica *rep);

/* owner.c */
void raftblk_owner_init(struct raftblk_replica *rep);
void raftblk_owner_cut(struct raftblk_replica *rep, u64 from);
void raftblk_owner_ask_now(struct raftblk_replica *rep);
bool raftblk_opened_next(struct raftblk_replica *rep, struct raftblk_action *a);
void raftblk_owner_restart(struct raftblk_replica *rep);
void raftblk_owner_committed(struct raftblk_replica *rep, struct raftblk_owner owner);
void raftblk_replica_fence(struct raftblk_replica *rep, u32 owner);
void raftblk_replica_owner_told(struct raftblk_replica *rep, u32 owner, u64 token);
void raftblk_replica_owner_step(struct raftblk_replica *rep);
void raftblk_replica_opens_end(struct raftblk_replica *rep, int status, u32 owner);
bool raftblk_replica_owner_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
/* Return 1 if @node has the device open for writing, 0 if not, -EAGAIN if that is not known yet. */
int raftblk_replica_owner_holds(struct raftblk_replica *rep, u32 node);

/* broken.c */
bool raftblk_broken_add(struct raftblk_replica *rep, struct raftblk_req *req);
void raftblk_broken_step(struct raftblk_replica *rep);
/*
 * Another member has sent the blocks in @s->bad, but nobody has sent those in @s->gone.  Give the
 * data to the reads that wait for it, and let reads of blocks in @s->gone fail.
 */
void raftblk_broken_settled(struct raftblk_replica *rep, const struct raftblk_repair *s);
void raftblk_broken_ended(struct raftblk_replica *rep, u64 chunk);
/* This member catches up, so its data area changes.  Restart the reads that wait for a repair. */
void raftblk_broken_restart(struct raftblk_replica *rep);

/* repair.c */
void raftblk_repair_exit(struct raftblk_replica *rep);
/*
 * Find out which of the blocks @want are unreadable here, and get those from other members.
 * @brief: the repair may give up early, because no request of a user waits for it.  Return NULL if
 * all slots are taken, or if the chunk is under repair already.
 */
struct raftblk_repair *raftblk_repair_blocks(struct raftblk_replica *rep, u64 chunk, u64 want,
					     bool brief);
/* Return the repair of this chunk, or NULL. */
struct raftblk_repair *raftblk_repair_find(struct raftblk_replica *rep, u64 chunk);
void raftblk_repair_step(struct raftblk_replica *rep);
bool raftblk_repair_is_writing(const struct raftblk_replica *rep);
bool raftblk_repair_is_active(const struct raftblk_replica *rep);
bool raftblk_mended_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
bool raftblk_repair_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_repair_next(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_repair_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e);
void raftblk_repair_applying(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index);
void raftblk_repair_applied(struct raftblk_replica *rep, const struct raftblk_entry *e);

/* retry.c */
int raftblk_lost_check(struct raftblk_replica *rep, const struct raftblk_req *req);
void raftblk_lost_step(struct raftblk_replica *rep);

#endif /* RAFTBLK_REPLICA_IO_H */
