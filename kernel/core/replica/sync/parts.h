/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the parts in this folder.  The words are explained in replica.h. */
#ifndef RAFTBLK_SYNC_PARTS_H
#define RAFTBLK_SYNC_PARTS_H

#include "../../format/history.h"
#include "catchup.h"

/**
 * struct raftblk_serving - requests from other members
 * @slot: all from @end on are free
 * @compared: one more than the last chunk whose hashes a leader has asked for; 0: none has
 */
struct raftblk_serving {
	struct raftblk_serve slot[RAFTBLK_SERVE_SLOTS];
	u32 end;
	u64 compared;
};

#define RAFTBLK_HISTORY_IO_PAGES	8	/* pages that are read or written at a time */

/**
 * struct raftblk_history - the end of the history, see format/history.h
 * @saved: entries up to here are written, are being written, or will never be
 * @tail: the page with entry @saved
 * @writing: the last entry of the write that is in flight; 0: there is none
 */
struct raftblk_history {
	u64 saved;
	struct raftblk_history_page tail;
	u64 writing;
};

#define RAFTBLK_SURVEYS			4	/* further members wait for their turn */
#define RAFTBLK_SURVEY_PARTS		256
#define RAFTBLK_SURVEY_PART_BYTES	RAFTBLK_SECTIONS_BYTES	/* for 1 GiB of the volume */

/**
 * struct raftblk_survey - which blocks of a window the entries in (@above, @upto] have changed
 * @peer: node id of the member that has asked; 0: the survey is free
 * @until: when to give the survey up, unless that member asks again
 * @seen: the survey has looked at the entries up to here
 * @resume_at: do not go on before this time
 * @failed: the history lacks an entry, so the version map has to do
 * @from, @end: the window, in blocks; multiples of 64
 * @beyond: the first block after the window that has changed; all ones: none
 * @left: about how many blocks have changed, from block @listed to the end of the volume
 * @part: a bit for each block of the window; NULL where none is set
 */
struct raftblk_survey {
	u32 peer;
	u64 until;
	u64 above;
	u64 upto;
	u64 seen;
	u64 resume_at;
	bool failed;
	u64 from;
	u64 end;
	u64 beyond;
	u64 listed;
	u64 left;
	struct raftblk_payload *part[RAFTBLK_SURVEY_PARTS];
};

/**
 * struct raftblk_surveys - surveys for other members
 * @nr: how many of @slot are not free
 * @reading: pages that are being read, from number @page on; @late_at: when they count as lost
 * @work: entries and words that were looked at in the present step
 */
struct raftblk_surveys {
	struct raftblk_survey slot[RAFTBLK_SURVEYS];
	u32 nr;
	struct raftblk_history_run reading;
	u64 page;
	u64 late_at;
	u32 work;
};

/**
 * struct raftblk_pace - when the next chunk may be read
 * @min_at, @max_at: when it is due at params.rate_min, and when it may begin at params.rate_max
 * @quiet_at: the disk counts as idle after this time, unless there is new I/O for users
 * @turn_end: when the last turn of catch-up has ended, or will end
 */
struct raftblk_pace {
	u64 min_at;
	u64 max_at;
	u64 quiet_at;
	u64 turn_end;
};

/**
 * struct raftblk_losses - blocks that this member does not have
 * @list: see lost.h
 * @full: the list has overflowed
 * @moved_at: when the list last changed
 * @hopes: counts the events after which another member may have the blocks
 */
struct raftblk_losses {
	struct raftblk_lost list;
	bool full;
	u64 moved_at;
	u64 hopes;
};

#endif /* RAFTBLK_SYNC_PARTS_H */
