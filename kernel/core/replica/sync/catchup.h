/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A member is behind if the leader's log no longer has the next entry that it needs.  It then
 * catches up by extents: another member, the source, sends it the chunks of the data area that have
 * changed.  See "Catch-up" in Documentation/internals/catch-up.md.
 *
 * - Extent: a part of the data area.  Its version is the index of the newest entry applied to it.
 * - Chunk: the part of an extent that is sent at once.  Block: 4096 bytes, the unit of comparison.
 * - Boundary: a committed entry.  A member that catches up begins a new log after it.
 * - Tag of a chunk: an index.  The source had applied all entries up to it when it read the chunk.
 * - Lost block: a block that a member does not have, see lost.h.
 */
#ifndef RAFTBLK_CATCHUP_H
#define RAFTBLK_CATCHUP_H

#include "../../format/config.h"
#include "../../format/meta.h"
#include "../../msg/msg.h"
#include "../../format/vmap.h"
#include "../../base/rate.h"
#include "../../msg/wire_catchup.h"

#define RAFTBLK_FETCH_SLOTS	8	/* chunks that a member fetches at a time */
#define RAFTBLK_SERVE_SLOTS	16	/* chunks that others may request from a member at a time */
#define RAFTBLK_SERVE_READS	4	/* chunks read at a time; entries that change them wait */

/**
 * struct raftblk_chunk_diff - how a chunk differs from what the requester has
 * @differ: bit i: block i differs
 * @zero: which of these blocks are all zeros
 * @crc: CRC of @payload, 0 if there is none
 * @bytes: length of @payload
 * @payload: the other blocks that differ, in order; raftblk_replica_chunk_served() takes it over
 */
struct raftblk_chunk_diff {
	u64 differ;
	u64 zero;
	u32 crc;
	u32 bytes;
	struct raftblk_payload *payload;
};

enum raftblk_chunk_state {
	RAFTBLK_CHUNK_FREE,
	RAFTBLK_CHUNK_READ,		/* read this member's own data */
	RAFTBLK_CHUNK_READING,
	RAFTBLK_CHUNK_ASK,		/* ask another member, not before @ask_at */
	RAFTBLK_CHUNK_ASKED,		/* waiting for the answer */
	RAFTBLK_CHUNK_HAVE,		/* the answer has arrived; write it */
	RAFTBLK_CHUNK_WRITING,
	RAFTBLK_CHUNK_DONE,		/* repairs only: the repair has ended */
};

/**
 * struct raftblk_chunk_req - a chunk whose content comes from another member, see chunk.c
 * @ctx: number of the request; the answer repeats it
 * @need: the answer is too old if its tag is lower than this
 * @peer: node id of the member that was asked last
 * @ask_at: in state ASK: do not ask before this time
 * @until: at this time, ask another member
 * @drops: how many answers were too old or, in a catch-up, refused for that reason.  From
 *	RAFTBLK_DROPS_MAX on, entries that change the chunk wait for the next answer
 * @after: for repairs, in state HAVE: tag of the answer.  Do not write the answer before apply has
 *	begun with this entry, because the entry must be committed and durable here first
 * @nsect: length of the chunk when the answer came
 * @differ, @zero, @payload: the answer, as in struct raftblk_chunk_io
 */
struct raftblk_chunk_req {
	enum raftblk_chunk_state state;
	u64 chunk;
	u64 ctx;
	u64 need;
	u32 peer;
	u64 ask_at;
	u64 until;
	u32 drops;
	u64 after;
	u32 nsect;
	u64 differ;
	u64 zero;
	struct raftblk_payload *payload;
};

/**
 * struct raftblk_fetch - a chunk being fetched to catch up
 * @blocks: those of its blocks that may have changed; the others are left alone
 * @zeroed: the chunk was never written here, so it is zeros
 * @unread: this member asks for @blocks without reading its own, because they have changed
 * @hash: hashes of this member's blocks; 0: unknown
 * @blank: blocks that a thin device may discard: they are zeros here and, after the answer, on the
 *	source too
 * @lost_at: 0, or when to take the chunk although the sources have lost some of its blocks
 * @lost: blocks that both the source and this member have lost
 */
struct raftblk_fetch {
	struct raftblk_chunk_req req;
	u64 blocks;
	bool zeroed;
	bool unread;
	u64 hash[RAFTBLK_CHUNK_BLOCKS];
	u64 blank;
	u64 lost_at;
	u64 lost;
};

enum raftblk_serve_state {
	RAFTBLK_SERVE_FREE,
	RAFTBLK_SERVE_WAITING,		/* for its turn, or until entry @need is applied */
	RAFTBLK_SERVE_HOLD,		/* entries for the chunk are being applied; new ones wait */
	RAFTBLK_SERVE_READING,
	RAFTBLK_SERVE_LATE,		/* the disk may have lost the read; drop its data */
	RAFTBLK_SERVE_READY,		/* the answer can be sent */
};

/**
 * struct raftblk_serve - a chunk that another member has requested
 * @peer: its node id
 * @ctx, @chunk, @skip: from the request
 * @need: entry that has to be applied first
 * @until: in state WAITING: when to refuse the request; the request with the lowest value is
 *	answered first.  READING: when the read counts as lost.  READY: when to drop the answer
 * @status: 0, or -errno: why there is no data
 * @urgent: read the chunk without waiting for params.rate_min and rate_max
 * @zeroed: all blocks of the requester are zeros, so it has sent no hashes
 * @hash: hashes of the requester's blocks or, with @exact, of this member's blocks
 * @repair: the requester wants only blocks whose hash is 0, to repair them
 * @lost, @lost_index: blocks that this member has lost, so it did not read them; no entry above
 *	@lost_index has changed them
 * @exact: for verify: answer with the hashes of all blocks as they are after entry @need
 * @tag: tag of the data that was read
 * @version: version of the extent
 * @diff: the answer
 */
struct raftblk_serve {
	enum raftblk_serve_state state;
	u32 peer;
	u64 ctx;
	u64 chunk;
	u64 skip;
	u64 need;
	u64 until;
	int status;
	bool urgent;
	bool zeroed;
	bool repair;
	u64 lost;
	u64 lost_index;
	bool exact;
	u64 hash[RAFTBLK_CHUNK_BLOCKS];
	u64 tag;
	u64 version;
	struct raftblk_chunk_diff diff;
};

enum raftblk_catchup_state {
	RAFTBLK_CATCHUP_OFF,
	RAFTBLK_CATCHUP_DRAIN,		/* the boundary is known; wait for operations to end */
	RAFTBLK_CATCHUP_BEGIN,		/* write the checkpoint that says "incomplete" */
	RAFTBLK_CATCHUP_FETCH,		/* incomplete; fetch chunks */
};

/**
 * struct raftblk_chunk_list - chunks to fetch next
 * @next: in the range catchup.todo[0], all chunks below chunk @next were listed
 * @complete: the whole range was listed
 * @exact: @item comes from the history, so a missed entry has touched each of its blocks
 * @item: chunks that were listed but not begun, @nr of them, with the blocks to fetch
 * @left: about how many blocks the source still has to list
 * @coarse: how many sources in a row have listed whole chunks, although blocks were asked for
 * @ctx: ctx of the open request for a list; 0: there is none
 * @asked: that request was sent to the present source
 * @ask_at: do not ask for a list before this time
 * @until: at this time, try another source; RAFTBLK_NEVER: no list is needed now
 */
struct raftblk_chunk_list {
	u64 next;
	bool complete;
	bool exact;
	struct raftblk_list_item {
		u64 chunk;
		u64 blocks;
	} item[RAFTBLK_LIST_MAX];
	u32 nr;
	u64 left;
	u32 coarse;
	u64 ctx;
	bool asked;
	u64 ask_at;
	u64 until;
};

/**
 * struct raftblk_catchup - state of the catch-up
 * @ask_ctx: ctx of the unanswered request for a boundary, 0: none; @ask_at: when to send it (again)
 *
 * @boundary: in DRAIN and BEGIN: the entry after which the log will begin again; @leader, @term:
 *	the leader that named it, and its term
 *
 * @todo: ranges of chunks to be fetched, in this order, @nr_todo of them.  The first one may
 *	include chunks that are done
 * @blank: the data area was never written before this start, so an extent with version 0 is zeros
 * @first_pass: the data area was still blank at @boundary, and no chunk is fetched a second time
 * @source: node id of the member that is asked for chunks
 * @tag: the highest tag of any chunk that was fetched
 * @saved_at: when the progress was last written to disk
 * @data_at: when the last content came; @gap: how far apart contents have come lately
 * @rate: speed, in bytes of the volume that were compared
 * @done, @bytes, @dropped, @sources: statistics: blocks done, bytes received, answers that were too
 *	old, changes of source
 * @writes: how many writes of chunks have ended since this member was started
 */
struct raftblk_catchup {
	enum raftblk_catchup_state state;
	u64 ask_ctx;
	u64 ask_at;

	u32 leader;
	u64 term;
	struct raftblk_snapshot boundary;

	struct raftblk_range todo[RAFTBLK_TODO_RANGES];
	u32 nr_todo;
	bool blank;
	bool first_pass;
	u32 source;
	struct raftblk_chunk_list list;
	u64 tag;
	u64 saved_at;
	struct raftblk_fetch fetch[RAFTBLK_FETCH_SLOTS];
	u64 data_at;
	u64 gap;
	struct raftblk_rate rate;
	u64 done;
	u64 bytes;
	u64 dropped;
	u64 sources;
	u64 writes;
};

/**
 * struct raftblk_catchup_progress - progress of the catch-up, for users
 * @incomplete: the member is catching up
 * @source: node id of the source
 * @done: how much was compared since the catch-up began or the member was started
 * @left: how much is left; 0 may also mean that this is not known yet
 * @chunk_sectors: the unit of these two
 * @bytes: bytes of content received
 * @rate, @rate_known: bytes of the volume done per second, if that is known
 * @left_ms: how long the rest will take; 0: unknown
 */
struct raftblk_catchup_progress {
	bool incomplete;
	u32 source;
	u64 done;
	u64 left;
	u32 chunk_sectors;
	u64 bytes;
	u64 rate;
	bool rate_known;
	u64 left_ms;
};

#endif /* RAFTBLK_CATCHUP_H */
