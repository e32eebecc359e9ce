/* SPDX-License-Identifier: GPL-2.0 */
/* What only the files of this folder use. */
#ifndef RAFTBLK_INITIATOR_INTERNAL_H
#define RAFTBLK_INITIATOR_INTERNAL_H

#include "client.h"

/* No file of this folder can name these types, or include their headers. */
#pragma GCC poison raft raftblk_log raftblk_replica

/* Has a rescue come between these terms?  Then the shard has gone on from an older entry. */
static inline bool raftblk_was_rescued(const struct raftblk_initiator *ini, u64 before, u64 after)
{
	return ini->shard && after > before && after - before > RAFTBLK_RESCUE_TERMS / 2;
}

/* open.c */
void raftblk_owner_init(struct raftblk_initiator *ini);
void raftblk_owner_move(struct raftblk_initiator *to, struct raftblk_initiator *from);
void raftblk_confirm_end(struct raftblk_initiator *ini, int status);

/* request.c */
void raftblk_requests_init(struct raftblk_initiator *ini);
/* End all requests except reads that the worker has begun. */
void raftblk_requests_end(struct raftblk_initiator *ini, int status);
void raftblk_writes_end(struct raftblk_initiator *ini, int status);

/* write.c */
/* The log has gone back, so the next row counts whatever its index is. */
void raftblk_stream_rewind(struct raftblk_initiator *ini);
/* Send no more writes until the row has a new version. */
void raftblk_stream_renew(struct raftblk_initiator *ini);
void raftblk_stream_move(struct raftblk_initiator *to, const struct raftblk_initiator *from);
void raftblk_numbered_expire(struct raftblk_initiator *ini);

/* forward.c */
bool raftblk_forward_sleeps(struct raftblk_initiator *ini, enum raftblk_wish_kind wish,
			    bool watches);
void raftblk_receive_progress(struct raftblk_initiator *ini, const struct raftblk_msg *m);

/* move.c */
/* The committed @row of this node has no token.  Return true if the right may live on. */
bool raftblk_move_sees_row_gone(struct raftblk_initiator *ini, const struct raftblk_writer *row);
void raftblk_ini_move(struct raftblk_initiator *to, struct raftblk_initiator *from);
bool raftblk_move_heeds(const struct raftblk_initiator *ini, const struct raftblk_writer *row,
			u64 nonce);

/* service.c */
void raftblk_service_ask(const struct raftblk_initiator *ini, struct raftblk_msg_wish *wish);
void raftblk_service_learn(struct raftblk_initiator *ini, const struct raftblk_msg *m);

/* read.c */
void raftblk_gets_again(struct raftblk_initiator *ini);
/* Return a read for which a GET is due, or NULL. */
struct raftblk_req *raftblk_get_next(struct raftblk_initiator *ini);
/* Return the place of this machine's copy if it is to get that GET, or -1. */
int raftblk_near_slot(struct raftblk_initiator *ini, const struct raftblk_req *req);
void raftblk_receive_got(struct raftblk_initiator *ini, struct raftblk_msg *m);

#endif /* RAFTBLK_INITIATOR_INTERNAL_H */
