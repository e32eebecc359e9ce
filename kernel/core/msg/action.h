/* SPDX-License-Identifier: GPL-2.0 */
/* Actions: what the core asks of its caller. */
#ifndef RAFTBLK_ACTION_H
#define RAFTBLK_ACTION_H

#include "../format/history.h"
#include "event.h"
#include "msg.h"

/**
 * struct raftblk_chunk_io - a disk operation on a chunk, see RAFTBLK_ACT_CHUNK_*
 * @id: identifies the operation when its end is reported
 * @chunk: number of the chunk
 * @sector: first sector, counted from the start of the volume
 * @nsect: length.  Only the last block may be shorter than RAFTBLK_BLOCK_SECTORS
 * @differ: bit i: read or write block i; the others are left alone
 * @zero: for writes: which of these blocks are zeros; the others are in @payload, in order
 * @blank: for RAFTBLK_ACT_CHUNK_WRITE: other blocks that are zeros already, and may be discarded
 * @payload: for writes; valid until the end is reported, may be NULL
 * @zeroed: for RAFTBLK_ACT_CHUNK_SERVE: all blocks of the requester are zeros; @hash is not used
 * @key: key of the hashes
 * @hash: one hash for each block, valid until the end is reported.  RAFTBLK_ACT_CHUNK_SERVE
 *	compares the blocks with these hashes from the requester; 0 differs from every block.
 *	RAFTBLK_ACT_CHUNK_READ and _HASH store hashes here, with 0 for an unread or unreadable block
 */
struct raftblk_chunk_io {
	u32 id;
	u64 chunk;
	u64 sector;
	u32 nsect;
	u64 differ;
	u64 zero;
	u64 blank;
	struct raftblk_payload *payload;
	bool zeroed;
	struct raftblk_hash_key key;
	u64 *hash;
};

/**
 * enum raftblk_action_type - what the worker has to do
 *
 * Each description begins with the fields of struct raftblk_action that the action uses.  "Then
 * _x()" means: when the action has ended, the worker calls raftblk_replica_x().
 *
 * @RAFTBLK_ACT_SEND: msg: send it.  It holds no references to the payloads of its entries,
 *	so take references at once, before the log drops the payloads
 * @RAFTBLK_ACT_LOG_WRITE: write: encode it at once, and write it with FUA, also the payloads that
 *	are in slots; then _log_written()
 * @RAFTBLK_ACT_LOG_READ: index, entry: read entry.bytes at ring position entry.pos, or from its
 *	slots, and check the CRC; then _log_read()
 * @RAFTBLK_ACT_VOTE_WRITE: vote: write it to the slot for its generation, FUA; then _vote_written()
 * @RAFTBLK_ACT_CKPT_WRITE: ckpt: write it and its sections to the slot for its generation, FUA;
 *	then _ckpt_written()
 * @RAFTBLK_ACT_APPLY: index, entry, offset: write the entry's range to the data area, from this
 *	offset of its payload on, and hold a reference to the payload meanwhile; then _applied()
 * @RAFTBLK_ACT_FLUSH: flush the data area; then _flushed()
 * @RAFTBLK_ACT_READ: req: get the data from where its segments say; then _read_done()
 * @RAFTBLK_ACT_DONE: req: it has ended, see req->status, and belongs to the worker again
 * @RAFTBLK_ACT_OPENED: open: it has ended
 * @RAFTBLK_ACT_CHANGED: change: it has ended
 * @RAFTBLK_ACT_EVENT: event: tell userspace
 * @RAFTBLK_ACT_VMAP_WRITE: block: encode this block of the version map at once, and write it
 *	without FUA, because a flush follows; then _vmap_written()
 * @RAFTBLK_ACT_CHUNK_READ: io: read the chunk, fill io.hash; then _chunk_read()
 * @RAFTBLK_ACT_CHUNK_WRITE: io: write the blocks that differ; then _chunk_written()
 * @RAFTBLK_ACT_CHUNK_SERVE: io: read the chunk and compare it with io.hash; then _chunk_served()
 * @RAFTBLK_ACT_CHUNK_HASH: io: read the chunk, fill io.hash; then _chunk_served()
 * @RAFTBLK_ACT_REPAIR_LOOK: io: read each block alone, to find the unreadable ones; then
 *	_repair_looked()
 * @RAFTBLK_ACT_REPAIR_WRITE: io: write the blocks so that they are durable; then _repair_written()
 * @RAFTBLK_ACT_MARK: features: add them to both copies of the superblock, one after the other, with
 *	FUA, also on the log device; then _marked()
 * @RAFTBLK_ACT_HISTORY_WRITE: run: get its pages from _history_encode() at once, and write them
 *	without FUA, because a flush follows; then _history_written()
 * @RAFTBLK_ACT_HISTORY_READ: run: read its pages; then _history_read()
 * @RAFTBLK_ACT_PLACES_WRITE: places: get this block of the place map from _places_encode() at once,
 *	and write it to this copy; then _vmap_written(), as for the version map
 * @RAFTBLK_ACT_SCRUB_READ: scrub: read these blocks of metadata; then _scrub_read()
 * @RAFTBLK_ACT_SCRUB_WRITE: scrub: get the block from _scrub_encode() at once, and write it with
 *	FUA; then _scrub_written()
 * @RAFTBLK_ACT_SCRUB_SUPERS: read both copies of the superblock, also on the log device, and write
 *	bad ones again; then _scrubbed_supers()
 * @RAFTBLK_ACT_GROW: grow: make room for a data area of grow.sectors: read the present size of the
 *	device, zero the new space and flush (unless it is assumed to be zeros), and update both
 *	copies of the superblock; then _grown()
 */
enum raftblk_action_type {
	RAFTBLK_ACT_SEND,
	RAFTBLK_ACT_LOG_WRITE,
	RAFTBLK_ACT_LOG_READ,
	RAFTBLK_ACT_VOTE_WRITE,
	RAFTBLK_ACT_CKPT_WRITE,
	RAFTBLK_ACT_APPLY,
	RAFTBLK_ACT_FLUSH,
	RAFTBLK_ACT_READ,
	RAFTBLK_ACT_DONE,
	RAFTBLK_ACT_OPENED,
	RAFTBLK_ACT_CHANGED,
	RAFTBLK_ACT_EVENT,
	RAFTBLK_ACT_VMAP_WRITE,
	RAFTBLK_ACT_CHUNK_READ,
	RAFTBLK_ACT_CHUNK_WRITE,
	RAFTBLK_ACT_CHUNK_SERVE,
	RAFTBLK_ACT_CHUNK_HASH,
	RAFTBLK_ACT_REPAIR_LOOK,
	RAFTBLK_ACT_REPAIR_WRITE,
	RAFTBLK_ACT_MARK,
	RAFTBLK_ACT_HISTORY_WRITE,
	RAFTBLK_ACT_HISTORY_READ,
	RAFTBLK_ACT_PLACES_WRITE,
	RAFTBLK_ACT_SCRUB_READ,
	RAFTBLK_ACT_SCRUB_WRITE,
	RAFTBLK_ACT_SCRUB_SUPERS,
	RAFTBLK_ACT_GROW,
};

#define RAFTBLK_ACTION_TYPES	(RAFTBLK_ACT_GROW + 1)

struct raftblk_action {
	enum raftblk_action_type type;
	union {
		struct raftblk_msg msg;
		struct raftblk_log_write *write;
		struct {
			u64 index;
			struct raftblk_entry entry;	/* a copy */
			u32 offset;
		};
		struct raftblk_vote vote;
		const struct raftblk_ckpt *ckpt;	/* valid until _ckpt_written() */
		struct raftblk_req *req;
		struct raftblk_open *open;
		struct raftblk_change *change;
		u32 block;
		struct {
			u32 block;
			u32 copy;
			bool fua;
		} places;
		struct {
			u64 sector;
			u32 blocks;	/* of RAFTBLK_META_BYTES; RAFTBLK_SCRUB_BLOCKS at most */
		} scrub;
		u64 features;
		struct raftblk_chunk_io io;
		struct raftblk_history_run run;
		struct {
			u64 sectors;
			bool assume_zero;
		} grow;
		struct raftblk_event event;
	};
};

/*
 * Must the worker publish the read gate again before it carries out this action?  Yes if the action
 * lets anybody notice a change.  Yes for APPLY, too: while an entry is being written, the disk may
 * return the new data to one read and the old data to a later one, so it must be pending first.
 * That may not be published yet if the write timed out, because then no DONE followed the commit.
 */
static inline bool raftblk_action_shows(const struct raftblk_action *a)
{
	return a->type == RAFTBLK_ACT_SEND || a->type == RAFTBLK_ACT_DONE ||
	       a->type == RAFTBLK_ACT_OPENED || a->type == RAFTBLK_ACT_CHANGED ||
	       a->type == RAFTBLK_ACT_EVENT || a->type == RAFTBLK_ACT_APPLY;
}

#endif /* RAFTBLK_ACTION_H */
