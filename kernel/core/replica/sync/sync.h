/* SPDX-License-Identifier: GPL-2.0 */
/* Chunks between members: catch-up, what a source does for others, and lost blocks. */
#ifndef RAFTBLK_REPLICA_SYNC_H
#define RAFTBLK_REPLICA_SYNC_H

#include "../apply/apply.h"

/* chunk.c */
u64 raftblk_chunk_count(const struct raftblk_replica *rep);
u32 raftblk_chunk_nsect(const struct raftblk_replica *rep, u64 chunk);
bool raftblk_chunk_overlaps(const struct raftblk_replica *rep, u64 chunk,
			    const struct raftblk_entry *e);
bool raftblk_chunk_is_applying(struct raftblk_replica *rep, u64 chunk);
void raftblk_chunk_io_fill(const struct raftblk_replica *rep, struct raftblk_chunk_io *io, u32 id,
			   u64 chunk, u64 *hash);

/* The number of blocks in a chunk.  Only the last chunk may have fewer. */
static inline u32 raftblk_chunk_nr_blocks(const struct raftblk_replica *rep)
{
	return rep->vmap->chunk_sectors / RAFTBLK_BLOCK_SECTORS;
}

/* The set of the first @nr blocks. */
static inline u64 raftblk_blocks_below(u64 nr)
{
	return nr < RAFTBLK_CHUNK_BLOCKS ? (1ULL << nr) - 1 : ~0ULL;
}

/*
 * The first three functions return a set of blocks, one bit each: all blocks of the chunk; those
 * that the sectors touch; those that the sectors cover as a whole.
 */
u64 raftblk_chunk_blocks(const struct raftblk_replica *rep, u64 chunk);
u64 raftblk_chunk_touched(const struct raftblk_replica *rep, u64 chunk, u64 sector, u32 nsect);
u64 raftblk_chunk_covered(const struct raftblk_replica *rep, u64 chunk, u64 sector, u32 nsect);
u32 raftblk_chunk_span(const struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 *sector);
u64 raftblk_chunk_rewritten(struct raftblk_replica *rep, u64 chunk, u64 after, u64 upto);

void raftblk_chunk_req_begin(struct raftblk_replica *rep, struct raftblk_chunk_req *q);
void raftblk_chunk_req_poll(struct raftblk_replica *rep, struct raftblk_chunk_req *q, u32 slot,
			    struct raftblk_msg *m);
bool raftblk_chunk_req_is_for(const struct raftblk_chunk_req *q, const struct raftblk_msg *m);
bool raftblk_chunk_data_is_whole(const struct raftblk_replica *rep, const struct raftblk_msg *m);
void raftblk_chunk_req_take(struct raftblk_replica *rep, struct raftblk_chunk_req *q,
			    struct raftblk_msg *m);
void raftblk_chunk_req_drop(struct raftblk_replica *rep, struct raftblk_chunk_req *q);
void raftblk_chunk_req_write(struct raftblk_replica *rep, struct raftblk_chunk_req *q, u32 id,
			     struct raftblk_chunk_io *io);
bool raftblk_chunk_req_is_due(const struct raftblk_replica *rep, const struct raftblk_chunk_req *q);
bool raftblk_chunk_req_is_io(const struct raftblk_chunk_req *q);
bool raftblk_chunk_req_holds(const struct raftblk_replica *rep, const struct raftblk_chunk_req *q,
			     const struct raftblk_entry *e);

/* lost.c */
void raftblk_lost_init(struct raftblk_replica *rep);
bool raftblk_lost_note(struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 stale, u64 index);
void raftblk_lost_forget(struct raftblk_replica *rep, u64 chunk, u64 blocks);
void raftblk_lost_applied(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index);
bool raftblk_lost_is_stale(const struct raftblk_replica *rep);
bool raftblk_lost_hides(const struct raftblk_replica *rep, const struct raftblk_req *req);

u64 raftblk_lost_looked(struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 bad);
void raftblk_lost_unwritable(struct raftblk_replica *rep, u64 chunk, u64 blocks);
u64 raftblk_lost_still(const struct raftblk_replica *rep, u64 chunk, u64 blocks);
u32 raftblk_lost_tell(struct raftblk_replica *rep, u64 chunk, u64 gone);
void raftblk_lost_retry(struct raftblk_replica *rep);
bool raftblk_lost_guards(const struct raftblk_replica *rep, u32 id);

/* catchup.c */
void raftblk_catchup_init(struct raftblk_replica *rep);
void raftblk_catchup_exit(struct raftblk_replica *rep);
bool raftblk_catchup_is_due(struct raftblk_replica *rep);
void raftblk_catchup_begin(struct raftblk_replica *rep, struct raftblk_ckpt *ckpt);
void raftblk_catchup_begun(struct raftblk_replica *rep);
void raftblk_catchup_ckpt_fill(struct raftblk_replica *rep, struct raftblk_ckpt *ckpt);
bool raftblk_catchup_ckpt_is_due(struct raftblk_replica *rep);
void raftblk_catchup_end(struct raftblk_replica *rep);
bool raftblk_catchup_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_catchup_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e);
void raftblk_catchup_applying(struct raftblk_replica *rep, const struct raftblk_entry *e,
			      u64 index);

/* How long a request for chunks waits for an answer before another member is asked. */
static inline u64 raftblk_catchup_patience(const struct raftblk_replica *rep)
{
	return rep->raft.params.election_ns;
}

/* list.c */
/* Does this member know nothing about the blocks of the range that it is fetching? */
static inline bool raftblk_catchup_is_blind(const struct raftblk_replica *rep)
{
	return rep->catchup.todo[0].above == RAFTBLK_ABOVE_UNKNOWN;
}

void raftblk_list_all(struct raftblk_replica *rep);
void raftblk_list_await(struct raftblk_replica *rep);
bool raftblk_list_expire(struct raftblk_replica *rep);
bool raftblk_list_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* fetch.c */
/* A member has refused to send chunks, with the answer @m.  Return when to ask again. */
u64 raftblk_source_refused(struct raftblk_replica *rep, const struct raftblk_msg *m);
void raftblk_fetch_start(struct raftblk_replica *rep);
bool raftblk_fetch_stop(struct raftblk_replica *rep);
u64 raftblk_fetch_left(const struct raftblk_replica *rep);
void raftblk_fetch_step(struct raftblk_replica *rep);
u64 raftblk_fetch_cursor(const struct raftblk_replica *rep);
bool raftblk_fetch_is_done(const struct raftblk_replica *rep);
bool raftblk_fetch_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_fetch_next(struct raftblk_replica *rep, struct raftblk_action *a);
int raftblk_source_next(const struct raftblk_replica *rep, u32 id, u32 mask);
void raftblk_fetch_receive(struct raftblk_replica *rep, struct raftblk_msg *m);

/* history.c */
void raftblk_history_restart(struct raftblk_replica *rep, u64 index);
bool raftblk_history_next(struct raftblk_replica *rep, u64 index, struct raftblk_action *a);
u64 raftblk_history_in_memory(const struct raftblk_replica *rep);
u64 raftblk_history_span(struct raftblk_replica *rep, u64 index);

/* survey.c */
void raftblk_survey_exit(struct raftblk_replica *rep);
void raftblk_survey_ask(struct raftblk_replica *rep, u32 peer, u64 block, u64 above, u64 upto);
struct raftblk_survey *raftblk_survey_find(struct raftblk_replica *rep, u32 peer);
void raftblk_survey_step(struct raftblk_replica *rep);
bool raftblk_survey_next(struct raftblk_replica *rep, struct raftblk_action *a);
u64 raftblk_survey_next_block(struct raftblk_replica *rep, const struct raftblk_survey *s,
			      u64 block);
u64 raftblk_survey_list(struct raftblk_replica *rep, struct raftblk_survey *s, u64 block, u32 nr);

static inline bool raftblk_survey_has_ended(const struct raftblk_survey *s)
{
	return s->failed || s->seen >= s->upto;
}

/* listing.c */
bool raftblk_listing_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* boundary.c */
/* Tell consensus which boundary a witness would get. */
void raftblk_boundary_step(struct raftblk_replica *rep);
bool raftblk_boundary_answer(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* serve.c */
static inline bool raftblk_may_serve(const struct raftblk_replica *rep)
{
	return !rep->raft.incomplete && rep->catchup.state == RAFTBLK_CATCHUP_OFF &&
	       rep->super.data_sectors;
}

void raftblk_serve_exit(struct raftblk_replica *rep);
void raftblk_serve_step(struct raftblk_replica *rep);
bool raftblk_serve_hash(struct raftblk_replica *rep, u32 peer, u64 ctx, u64 chunk, u64 index);
bool raftblk_serve_is_idle(const struct raftblk_replica *rep);
bool raftblk_serve_is_awaited(const struct raftblk_replica *rep);
bool raftblk_serve_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_serve_next(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_serve_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e);
bool raftblk_serve_done(struct raftblk_replica *rep, u64 now, u32 id,
			const struct raftblk_chunk_diff *diff, int status);
void raftblk_serve_self(struct raftblk_replica *rep,
			void (*take)(struct raftblk_replica *rep, const struct raftblk_serve *s));

/* pace.c */
void raftblk_serve_pace(struct raftblk_replica *rep, u64 chunk, u64 skip);
void raftblk_serve_io_ended(struct raftblk_replica *rep);
u64 raftblk_serve_pace_at(const struct raftblk_replica *rep);
bool raftblk_serve_has_turn(struct raftblk_replica *rep);

#endif /* RAFTBLK_REPLICA_SYNC_H */
