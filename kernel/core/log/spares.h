/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The slots that hold no unit, and which payloads go there instead of into the ring.  L1 to L8 are
 * the rules in Documentation/internals/large-writes.md.
 */
#ifndef RAFTBLK_SPARES_H
#define RAFTBLK_SPARES_H

#include "../format/places.h"

#define RAFTBLK_OPEN_SLOTS	16	/* that many streams of writes are followed at a time */

struct raftblk_log;

/**
 * enum raftblk_spare_state
 * @RAFTBLK_SPARE_FREE: recovery does not need it.  Entries that are kept for peers may name it
 * @RAFTBLK_SPARE_OPEN: it has the first part of its unit, and the next write may continue it
 * @RAFTBLK_SPARE_FULL: it has the whole unit as of its last entry, so it may take the unit's place
 * @RAFTBLK_SPARE_CLOSED: it only holds payloads, as the ring does
 * @RAFTBLK_SPARE_RETIRED: its unit has left it, but the map on disk may not say so yet
 */
enum raftblk_spare_state {
	RAFTBLK_SPARE_FREE,
	RAFTBLK_SPARE_OPEN,
	RAFTBLK_SPARE_FULL,
	RAFTBLK_SPARE_CLOSED,
	RAFTBLK_SPARE_RETIRED,
};

/**
 * struct raftblk_spare - a slot that holds no unit
 * @filled: its payloads end this many sectors after the start of @unit
 * @last: no later entry of the log names it.  RETIRED: the entry with which the unit has left
 * @pos: position of the last record that names it, even if those entries were cut
 */
struct raftblk_spare {
	enum raftblk_spare_state state;
	u32 slot;
	u32 unit;
	u32 filled;
	u64 last;
	u64 pos;
};

/**
 * struct raftblk_spares - all of them
 * @at: raftblk_area.spares of these are used
 * @open: those that are OPEN, @nr_open of them, the oldest first
 * @next: where the search for a free one begins.  Going round keeps neighbours together
 * @stream_end: the sector after the last large write
 * @needed: the oldest entry that a lagging peer has to get.  The replica sets this
 */
struct raftblk_spares {
	struct raftblk_spare at[RAFTBLK_SPARE_SLOTS];
	struct raftblk_spare *open[RAFTBLK_OPEN_SLOTS];
	u32 nr_open;
	u32 next;
	u64 stream_end;
	u64 needed;
};

#define raftblk_for_each_spare(s, log) \
	for ((s) = (log)->spares->at; (s) < (log)->spares->at + (log)->area.spares; (s)++)

/* Let @log use the slots that no unit has in @places.  Return false if two units share a slot. */
bool raftblk_spares_init(struct raftblk_log *log, struct raftblk_spares *spares,
			 struct raftblk_places *places);

/* Return NULL if @slot holds a unit. */
struct raftblk_spare *raftblk_spares_find(struct raftblk_log *log, u32 slot);

/* Entry @index goes into the record at @pos.  Give it slots if that pays, and if there are any. */
void raftblk_spares_assign(struct raftblk_log *log, struct raftblk_entry *e, u64 index, u64 pos);

/* Recovery needs the slots of @e.  Return false if one of them holds a unit. */
bool raftblk_spares_recover(struct raftblk_log *log, const struct raftblk_entry *e, u64 index);

/* The entries from @index on have left the log. */
void raftblk_spares_cut(struct raftblk_log *log, u64 index);

/* Recovery no longer reads the records below @pos, and none of them is being written. */
void raftblk_spares_release(struct raftblk_log *log, u64 pos);

#endif /* RAFTBLK_SPARES_H */
