/* SPDX-License-Identifier: GPL-2.0 */
/* Shared by the files of this folder. */
#ifndef RAFTBLK_LOWER_INTERNAL_H
#define RAFTBLK_LOWER_INTERNAL_H

#include <linux/bio.h>
#include <linux/llist.h>

#include "../../compat/blk.h"
#include "../base/task.h"
#include "../base/copy.h"
#include "lower.h"

/* A record being written to the ring. */
struct raftblk_log_io {
	struct raftblk_io io;
	u64 id;
	u64 since;
	void *header;			/* RAFTBLK_META_BYTES */
	u32 nr;
	u64 in_slots;			/* bit i: payload[i] does not go to the ring */
	struct raftblk_payload *payload[RAFTBLK_RECORD_MAX_ENTRIES];
};

/* A payload being read from the ring. */
struct raftblk_load_io {
	struct raftblk_io io;
	u64 index;
	u64 term;
	u64 pos;
	u32 bytes;
	u32 crc;
	u32 nr_pieces;			/* 0, or the payload is in slots, not at @pos */
	struct raftblk_run piece[2];
	struct raftblk_payload *payload;
};

#define RAFTBLK_RANGE_MAX_SECTORS (1U << 22)	/* maximum sectors of a bio without data: 2 GiB */
#define RAFTBLK_ZERO_STEP_BYTES	(1U << 20)	/* per step, if the device cannot zero by itself */
#define RAFTBLK_LOOK_BYTES	(64U << 10)	/* per step, if the range is read */
#define RAFTBLK_LOOK_PAGES	(RAFTBLK_LOOK_BYTES / PAGE_SIZE)

/* The mark that shows whether a thin volume has carried out a discard, see thin.c. */
#define RAFTBLK_MARK_BYTES	4096

/**
 * struct raftblk_thin_piece - the part of a range that is zeroed next on a thin volume
 * @nsect: its length
 * @discard: it consists of whole blocks of the pool, and one request can discard them
 * @mark: the sector for the mark.  0: there is none, so the piece has to be read in any case
 */
struct raftblk_thin_piece {
	u32 nsect;
	bool discard;
	u64 mark;
};

/* The next step of zeroing. */
enum raftblk_zeroing {
	RAFTBLK_ZERO_BY_DEVICE,
	RAFTBLK_ZERO_BY_PAGES,		/* write zeros as data */
	RAFTBLK_ZERO_LOOK,		/* read, and write zeros where there is other data */
	/* For each piece on a thin volume, in this order.  LOOK follows where it is needed. */
	RAFTBLK_ZERO_PEEK,		/* read the place of the mark */
	RAFTBLK_ZERO_MARK,		/* write the mark, unless other data serves as one */
	RAFTBLK_ZERO_DISCARD,
	RAFTBLK_ZERO_CHECK,		/* read the place of the mark again */
	RAFTBLK_ZERO_CHECKED,
};

struct raftblk_apply_io {
	struct raftblk_io io;
	u64 index;
	struct raftblk_entry entry;	/* with a reference to its payload */
	u64 zero_sector;		/* next sector of the device to be zeroed */
	u64 zero_left;			/* of its run */
	u32 zero_later;			/* sectors of the entry after that run */
	enum raftblk_zeroing zeroing;
	u32 looked;			/* this many bytes before zero_sector are in lower->look */
	struct raftblk_thin_piece piece;	/* what is left of it begins at zero_sector */
};

/* How far is a repair with writing its whole chunk? */
enum raftblk_whole {
	RAFTBLK_WHOLE_NOT_BEGUN,
	RAFTBLK_WHOLE_READING,
	RAFTBLK_WHOLE_WRITING,
};

/**
 * struct raftblk_chunk_op - an operation on a chunk or its blocks: read, compare or write
 *
 * A chunk is a part of the data area, with up to RAFTBLK_CHUNK_BLOCKS blocks.  Capitals name the
 * actions that use a field: READ, HASH, SERVE and WRITE are RAFTBLK_ACT_CHUNK_READ and so on.
 * While bios or @work are in progress, the worker does not touch the operation.
 *
 * @work: hashes or compares blocks, which would take the worker too long
 * @what: the replica's description of the operation
 * @payload: READ, HASH, SERVE: the blocks that were read, without gaps; REPAIR_WRITE: see @whole
 * @hash: READ, HASH: the result; SERVE: hashes of the other member's blocks
 * @diff: SERVE: the result
 * @by_pages: WRITE, REPAIR_WRITE: write zeros as data
 * @zeros: READ: the blocks that are all zeros, if the device is thin
 * @discarding: WRITE: zeros are being discarded on a thin volume, or read afterwards
 * @unchecked: WRITE: the blocks that are still to be read then
 * @check: WRITE: buffer for one of these blocks
 * @whole, @place: REPAIR_WRITE: its second attempt, and the chunk's first sector on the device
 * @vec: list of pages for the bios, see struct raftblk_bio_chain
 * @buf: REPAIR_LOOK, and READ after an error: buffer for one block
 * @block, @bad: the same: the block being read, and the unreadable ones.  WRITE uses @block too
 */
struct raftblk_chunk_op {
	struct raftblk_io io;
	struct work_struct work;
	struct raftblk_chunk_io what;
	struct raftblk_payload *payload;
	u64 hash[RAFTBLK_CHUNK_BLOCKS];
	struct raftblk_chunk_diff diff;
	bool by_pages;
	u64 zeros;
	bool discarding;
	u64 unchecked;
	void *check;
	enum raftblk_whole whole;
	u64 place;
	struct bio_vec vec[RAFTBLK_CHUNK_BLOCKS];
	void *buf;
	u32 block;
	u64 bad;
};

/**
 * struct raftblk_grow_op - making room for a larger data area
 * @task: returns the operation to the worker
 * @sectors: requested size of the data area
 * @room: size of the data area for which space is ready so far.  If @sectors does not fit on the
 *	device, this is the largest size that fits.  Written by @work, read by the worker
 * @version, @block: memory for the version map of a data area of @sectors
 * @busy: the operation is in progress; only the worker uses this
 * @flushing: the new space is ready, and is being flushed and noted in the superblock
 */
struct raftblk_grow_op {
	struct work_struct work;
	struct raftblk_task task;
	u64 sectors;
	u64 room;
	bool assume_zero;
	bool busy;
	bool flushing;
	int status;
	u64 *version;
	struct raftblk_vmap_block *block;
};

/* Features being added to the superblocks. */
struct raftblk_mark_op {
	struct raftblk_io io;
	struct work_struct work;
	u64 features;
	void *buf;			/* RAFTBLK_META_BYTES */
};

enum raftblk_probe_step {
	RAFTBLK_PROBE_IDLE,
	RAFTBLK_PROBE_SPARE,		/* allocate the spare block; once after each start */
	RAFTBLK_PROBE_WRITE,
	RAFTBLK_PROBE_DISCARD,
	RAFTBLK_PROBE_READ,
};

/**
 * struct raftblk_probe - the check of the thin pool, see probe.c; only the worker uses it
 * @sector: the block that a probe uses; 0: there are no probes
 * @spare: the spare block; 0: the head has no room for one
 * @has_spare: the spare block was written since the start
 * @step: the step that is in progress
 * @attempts: how many discards the block has survived
 * @had_error: a step has failed, so the remaining steps use @spare
 * @served: the operations that wait for the running probe
 * @waiting: those that wait for the next one
 * @again: the next probe is due even if no operation waits
 * @condemned: userspace has said that the device is suspect
 * @fault: 0, or the error with which the member has stopped.  Then all later probes fail with it
 * @mark: sets RAFTBLK_SUSPECT in the superblocks.  It is queued once, and then owns @buf
 */
struct raftblk_probe {
	struct raftblk_io io;
	u32 sector;
	u32 spare;
	bool has_spare;
	enum raftblk_probe_step step;
	u32 attempts;
	bool had_error;
	struct llist_node *served;
	struct llist_head waiting;
	bool again;
	bool condemned;
	int fault;
	void *buf;			/* RAFTBLK_META_BYTES */
	struct work_struct mark;
};

#define RAFTBLK_SCRUB_BYTES	(RAFTBLK_SCRUB_BLOCKS * RAFTBLK_META_BYTES)

/* Blocks of metadata at @sector being checked or rewritten.  The rest is for the superblocks. */
struct raftblk_scrub_op {
	struct raftblk_io io;
	u64 sector;
	void *buf;			/* RAFTBLK_SCRUB_BYTES */
	struct work_struct work;
	struct raftblk_scrub_count count;
};

#define RAFTBLK_HISTORY_IO_BYTES	(RAFTBLK_HISTORY_IO_PAGES * RAFTBLK_META_BYTES)

/* A slot being written (vote, checkpoint or a map), pages of the history, or a flush. */
struct raftblk_meta_io {
	struct raftblk_io io;
	void *buf;			/* RAFTBLK_META_BYTES, or RAFTBLK_HISTORY_IO_BYTES */
};

/**
 * struct raftblk_lower_dev - a device that is open
 * @path: for messages
 * @fua: the device supports FUA, or has no volatile cache
 * @prompt: the driver never sleeps in submit_bio(), unlike stacked ones and those of NBD or eMMC
 * @submitter: submits bios that may have to wait for a place in the device's queue.  Each device
 *	has its own, because the log must go on while the other device hangs
 * @deferred: bios for @submitter, newest first; @submit: the work item that takes them all
 * @inflight: number of operations in progress on this device; only the worker uses it
 * @waits: points to copy->disk_waits or copy->log_waits
 * @super: the superblock as both copies should have it; under super_lock
 */
struct raftblk_lower_dev {
	struct compat_bdev handle;
	struct block_device *bdev;
	const char *path;
	bool fua;
	bool prompt;
	struct workqueue_struct *submitter;
	struct llist_head deferred;
	struct work_struct submit;
	u32 inflight;
	unsigned long *waits;
	u8 super[RAFTBLK_META_BYTES] __aligned(8);
};

enum raftblk_bio_kind {
	RAFTBLK_BIO_LIST,	/* with room for a list of pages */
	RAFTBLK_BIO_PIECE,	/* without: clones, bios for scattered blocks, bios without data */
	RAFTBLK_BIO_KINDS
};

/**
 * struct raftblk_lower - the lower device of a volume
 * @main: the member's device
 * @apart: the log device, if there is one
 * @log_dev: points to the one of these two that has the log
 * @load_free, @apply_free, @map_free: elements of @load, @apply and @map that are not in use.  The
 *	replica never needs more than there are, so the worker need not check for an empty list
 * @starved: operations that wait for memory for their data, newest first
 * @buf: buffers of RAFTBLK_META_BYTES: one for each element of @log, @map, @fetch and @repair, two
 *	for those elements of @meta that write slots, and one each for @mark, @probe and @test
 * @test: see raftblk_lower_test_read()
 * @sections: RAFTBLK_SECTIONS_BYTES for the sections of the checkpoint that is being written
 * @super_lock: held while a superblock is read, changed and written; never taken by the worker
 * @meta: memory for each kind of operation of which only one is in progress at a time
 * @chunk_reads: number of chunks being read for RAFTBLK_ACT_CHUNK_READ
 * @bios: for when those that all volumes share are in use, see bio.c
 * @no_write_zeroes: the device claims to support REQ_OP_WRITE_ZEROES, but has failed to do it
 * @look: pages for zeroing ranges.  Blocks are read into them first, so that zeros are written only
 *	where the device has other data.  The pages exist only if the device cannot zero ranges by
 *	itself, but can discard them or is thin.  One set is enough, because the replica zeroes one
 *	entry at a time on such a device
 * @look_vec: list of pages for writing these zeros
 * @reads: the struct raftblk_read_io that are in flight
 * @unsettled: NULL, or the entry for which a thin volume has got a discard.  Until it is applied,
 *	the device may show what no reader may see in its range: a mark, or an origin's data
 * @freed: copy->once->freed as of the last checkpoint
 * @inject, @inject_no_memory: see raftblk_lower_debugfs()
 */
struct raftblk_lower {
	struct raftblk_copy *copy;
	struct raftblk_lower_dev main;
	struct raftblk_lower_dev apart;
	struct raftblk_lower_dev *log_dev;
	struct bio_set bios[RAFTBLK_BIO_KINDS];
	bool no_write_zeroes;
	struct page *look[RAFTBLK_LOOK_PAGES];
	struct bio_vec look_vec[RAFTBLK_LOOK_PAGES];
	struct list_head reads;
	const struct raftblk_entry *unsettled;
	u32 freed;

	struct llist_head load_free;
	struct llist_head apply_free;
	struct llist_head map_free;
	struct llist_head starved;
	void *buf[RAFTBLK_LOG_WRITES + 5 + RAFTBLK_VMAP_WRITES + RAFTBLK_REPAIR_LOOKS +
		  RAFTBLK_FETCH_SLOTS];
	void *sections;
	struct mutex super_lock;	/* see above */
	struct raftblk_log_io log[RAFTBLK_LOG_WRITES];	/* by id, as in struct raftblk_log */
	struct raftblk_load_io load[RAFTBLK_LOAD_DEPTH];
	struct raftblk_apply_io apply[RAFTBLK_APPLY_DEPTH];
	struct raftblk_meta_io meta[RAFTBLK_ACTION_TYPES];

	u32 chunk_reads;
	struct raftblk_meta_io map[RAFTBLK_VMAP_WRITES];
	struct raftblk_chunk_op fetch[RAFTBLK_FETCH_SLOTS];	/* by the action's id */
	struct raftblk_chunk_op serve[RAFTBLK_SERVE_SLOTS];
	struct raftblk_chunk_op repair[RAFTBLK_REPAIR_LOOKS];
	struct raftblk_grow_op grow;
	struct raftblk_mark_op mark;
	struct raftblk_scrub_op scrub;
	struct raftblk_probe probe;
	struct raftblk_meta_io test;
	atomic_t inject[RAFTBLK_ACTION_TYPES];
	atomic_t inject_no_memory;
};

/**
 * struct raftblk_bio_chain - builds the bios of one operation
 * @sector: sector of the device for the next bytes
 * @vecs: about how many pages will follow
 * @vec: NULL, or a list with room for all pages, which the bios of the operation share.  It must
 *	exist until the operation has ended.  Without it, each bio has a list of its own, which
 *	makes the bio large
 * @bio: the current bio, not submitted yet
 * @room: how many more sectors fit into @bio
 */
struct raftblk_bio_chain {
	struct raftblk_io *io;
	blk_opf_t opf;
	u64 sector;
	u32 vecs;
	struct bio_vec *vec;
	struct bio *bio;
	u32 room;
};

extern const struct raftblk_io_type raftblk_io_log_write, raftblk_io_log_read, raftblk_io_apply,
	raftblk_io_read, raftblk_io_vote, raftblk_io_ckpt, raftblk_io_vmap, raftblk_io_chunk_read,
	raftblk_io_chunk_write, raftblk_io_chunk_serve, raftblk_io_chunk_hash,
	raftblk_io_repair_look, raftblk_io_repair_write, raftblk_io_mark, raftblk_io_history_write,
	raftblk_io_history_read, raftblk_io_places, raftblk_io_scrub_read, raftblk_io_scrub_write,
	raftblk_io_scrub_supers;

/* io.c */

/* Worker: begin an operation.  It cannot complete before raftblk_io_end(). */
void raftblk_io_begin(struct raftblk_lower *lower, struct raftblk_io *io,
		      enum raftblk_action_type kind);
/*
 * Worker: begin an operation with raftblk_io_type.begin().  Return false if there is no memory for
 * its data yet.  Then raftblk_lower_retry() tries again.
 */
bool raftblk_io_try(struct raftblk_copy *copy, struct raftblk_io *io,
		    enum raftblk_action_type kind);
/* Return false if a fault was injected: then io->status is set, and nothing may be submitted. */
bool raftblk_io_admit(struct raftblk_lower *lower, struct raftblk_io *io);
/* Call this when everything is submitted.  The operation ends when all its bios have ended, too. */
void raftblk_io_end(struct raftblk_io *io);
/* Pass an ended operation to the worker.  Any context.  The caller must not touch @io any more. */
void raftblk_io_hand_over(struct raftblk_io *io);
void raftblk_io_fail(struct raftblk_io *io, int err);
/* Worker: the last step has ended, so the operation is no longer in flight. */
void raftblk_io_uncount(struct raftblk_io *io);

/* bio.c.  Worker only, except for the first three. */

int raftblk_bios_init(struct raftblk_lower *lower);
/* Also works if raftblk_bios_init() was not called, or failed. */
void raftblk_bios_exit(struct raftblk_lower *lower);
void raftblk_bios_submit_deferred(struct work_struct *work);

/* Return a bio for the device of @io, with the pages of @bio.  Call raftblk_io_begin() before. */
struct bio *raftblk_bio_clone(struct raftblk_io *io, struct bio *bio);
/*
 * Submit a bio that bio.c has allocated.  This never waits for the device.  The operation cannot
 * end before the bio has ended.
 */
void raftblk_bio_submit(struct bio *bio);

/* Add bytes of a page.  Submit the current bio if they do not fit into it. */
void raftblk_chain_add(struct raftblk_bio_chain *c, struct page *page, u32 off, u32 len);
/* The same for whole blocks of RAFTBLK_META_BYTES from vmalloc(). */
void raftblk_chain_add_vmalloc(struct raftblk_bio_chain *c, void *buf, u32 bytes);
/* Put the next @run.nsect sectors of a payload, from byte @off on, at @run. */
void raftblk_chain_add_run(struct raftblk_bio_chain *c, const struct raftblk_payload *p, u32 off,
			   struct raftblk_run run);
/* Continue at another place on the device. */
void raftblk_chain_seek(struct raftblk_bio_chain *c, u64 sector);
void raftblk_chain_submit(struct raftblk_bio_chain *c);

/* Read or write one buffer from kmalloc(), within a page.  This also calls raftblk_io_end(). */
void raftblk_buf_submit(struct raftblk_io *io, blk_opf_t opf, u64 sector, void *buf, u32 bytes);
/* Submit a bio without data: write-zeroes, discard or flush.  @nsect must fit into one bio. */
void raftblk_range_submit(struct raftblk_io *io, blk_opf_t opf, u64 sector, u32 nsect);

/* Return the flags for a durable write of @bytes in @vecs pages.  May set io->flush_after. */
blk_opf_t raftblk_stable_opf(struct raftblk_io *io, u32 bytes, u32 vecs);

/* data.c */

/*
 * The device failed to zero a range.  If the error says that it never can, write zeros as data from
 * now on.  Some devices claim that they can zero ranges, and then refuse.
 */
void raftblk_zero_failed(struct raftblk_copy *copy, const struct raftblk_io *io);

/* Can the device zero ranges?  It may claim that and fail, see raftblk_zero_failed(). */
static inline bool raftblk_zeroes_by_device(const struct raftblk_lower *lower)
{
	return !lower->no_write_zeroes && bdev_write_zeroes_sectors(lower->main.bdev);
}

/*
 * Flags for background I/O.  They keep the block layer from throttling it as writeback, because
 * that would block the worker.
 */
#define RAFTBLK_BACKGROUND_OPF	(REQ_SYNC | REQ_IDLE)

/* thin.c */

/* Find the first piece of the @left sectors from @sector on. */
void raftblk_thin_piece(struct block_device *bdev, u64 sector, u64 left,
			struct raftblk_thin_piece *piece);
/* Fill @buf, which has RAFTBLK_MARK_BYTES, with the mark. */
void raftblk_thin_mark(const struct raftblk_copy *copy, void *buf);
/* Not for the worker: zero the first part of a range.  *@nsect becomes the length of that part. */
int raftblk_thin_zero_sync(struct raftblk_copy *copy, u64 sector, u32 *nsect);

/* probe.c */

void raftblk_probe_init(struct raftblk_lower *lower);
/* Call this when the superblock is known.  Return false if the device cannot be probed. */
bool raftblk_probe_place(struct raftblk_copy *copy);
/*
 * Worker: hold @io back until a probe has ended, and then hand it over again.  Its status is 0 if
 * no write so far was dropped.  Otherwise the member has stopped, with -EIO or as suspect.
 */
void raftblk_probe_await(struct raftblk_lower *lower, struct raftblk_io *io);
/* Worker: the bios of lower->probe.io have ended. */
void raftblk_probe_step_ended(struct raftblk_lower *lower);
/* Worker: the member has stopped.  Mark its superblock if the thin pool is the cause. */
void raftblk_probe_after_fault(struct raftblk_lower *lower);

/* grow.c */

void raftblk_grow_init(struct raftblk_lower *lower);

#endif /* RAFTBLK_LOWER_INTERNAL_H */
