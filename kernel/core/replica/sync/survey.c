// SPDX-License-Identifier: GPL-2.0
/*
 * A source finds out which blocks another member has missed.
 *
 * The history is in the order of the log, but the other member fetches in the order of the disk,
 * and each block only once.  So a survey goes through the history, and sets a bit for each block.
 * To save memory, it does this for one window of the volume at a time.
 */
#include "sync.h"

#define WORD_BLOCKS	64
#define PAGE_BLOCKS	(8ULL * RAFTBLK_MAP_BYTES)
#define PART_BLOCKS	(8ULL * RAFTBLK_SURVEY_PART_BYTES)
#define NO_BLOCK	(~0ULL)

/* A volume has at most this many windows, as long as one takes no more than all parts. */
#define WINDOWS		32
/* Look at this many entries and words at a time, so that the worker is not busy for long. */
#define STEP_WORK	(1U << 15)
/* Give a survey up if its member has not asked for this many election times. */
#define IDLE_FACTOR	30

static void survey_free(struct raftblk_replica *rep, struct raftblk_survey *s)
{
	u32 i;

	for (i = 0; i < RAFTBLK_SURVEY_PARTS; i++)
		rep->ops.put(s->part[i]);
	rep->survey.nr -= !!s->peer;
	memset(s, 0, sizeof(*s));
}

void raftblk_survey_exit(struct raftblk_replica *rep)
{
	struct raftblk_survey *s;

	raftblk_for_each(s, rep->survey.slot)
		survey_free(rep, s);
}

/* Return the survey for member @peer or, if @peer is 0, a free one.  NULL: there is none. */
struct raftblk_survey *raftblk_survey_find(struct raftblk_replica *rep, u32 peer)
{
	struct raftblk_survey *s;

	raftblk_for_each(s, rep->survey.slot)
		if (s->peer == peer)
			return s;
	return NULL;
}

static u64 window_blocks(const struct raftblk_replica *rep)
{
	u64 share = rep->applied.volume_sectors / RAFTBLK_BLOCK_SECTORS / WINDOWS;

	return min_t(u64, round_up(max(share, rep->params.survey_blocks), WORD_BLOCKS),
		     RAFTBLK_SURVEY_PARTS * PART_BLOCKS);
}

/*
 * Member @peer asks for the blocks from @block on that the entries in (@above, @upto] have changed.
 * If only @upto is new, because the member has fallen behind again, its survey goes on from where
 * it is.  Otherwise that member might fall behind each time before a survey has ended.
 */
void raftblk_survey_ask(struct raftblk_replica *rep, u32 peer, u64 block, u64 above, u64 upto)
{
	struct raftblk_survey *s = raftblk_survey_find(rep, peer) ?: raftblk_survey_find(rep, 0);

	if (!s)
		return;
	if (!s->peer || s->above != above || block < s->from || block >= s->end) {
		survey_free(rep, s);
		rep->survey.nr++;
		s->peer = peer;
		s->above = above;
		s->seen = above;
		s->from = round_down(block, WORD_BLOCKS);
		s->end = s->from + window_blocks(rep);
		s->beyond = NO_BLOCK;
	}
	s->upto = upto;
	s->until = rep->now + IDLE_FACTOR * raftblk_catchup_patience(rep);
}

/* ---- the bits ---- */

/* The word with the bit of @block, which is in the window; NULL if its part has no memory yet. */
static u64 *word_of(struct raftblk_replica *rep, const struct raftblk_survey *s, u64 block)
{
	struct raftblk_payload *part = s->part[(block - s->from) / PART_BLOCKS];
	u32 at = (block - s->from) % PART_BLOCKS;
	u64 *page;

	if (!part)
		return NULL;
	page = rep->ops.map(part, at / PAGE_BLOCKS * RAFTBLK_MAP_BYTES);
	return page + at % PAGE_BLOCKS / WORD_BLOCKS;
}

/* Set the bits from @block up to @end.  Return false if memory is short. */
static bool bits_set(struct raftblk_replica *rep, struct raftblk_survey *s, u64 block, u64 end)
{
	u64 next, bits, *word;

	for (; block < end; block = next) {
		struct raftblk_payload **part = &s->part[(block - s->from) / PART_BLOCKS];

		*part = *part ?: rep->ops.alloc_spare(rep->ops.ctx, RAFTBLK_SURVEY_PART_BYTES);
		word = word_of(rep, s, block);
		if (!word)
			return false;
		next = min(round_down(block, WORD_BLOCKS) + WORD_BLOCKS, end);
		bits = raftblk_blocks_below(next - block) << block % WORD_BLOCKS;
		s->left += hweight64(bits & ~*word);
		*word |= bits;
		rep->survey.work++;
	}
	return true;
}

/*
 * Return the first block from @block on that has changed.  That may be one beyond the window, or
 * all ones if there is none.
 */
u64 raftblk_survey_next_block(struct raftblk_replica *rep, const struct raftblk_survey *s,
			      u64 block)
{
	const u64 *word;

	while (block < s->end) {
		word = word_of(rep, s, block);
		if (word && *word >> block % WORD_BLOCKS)
			return block + __ffs64(*word >> block % WORD_BLOCKS);
		if (word)
			block = round_down(block, WORD_BLOCKS) + WORD_BLOCKS;
		else
			block = min(s->from + round_up(block - s->from + 1, PART_BLOCKS), s->end);
	}
	return max(block, s->beyond);
}

/* Return which of the @nr blocks from @block on have changed, for a list.  They are in one word. */
u64 raftblk_survey_list(struct raftblk_replica *rep, struct raftblk_survey *s, u64 block, u32 nr)
{
	u64 bits = *word_of(rep, s, block) >> block % WORD_BLOCKS & raftblk_blocks_below(nr);

	if (block >= s->listed)
		s->left -= min_t(u64, s->left, hweight64(bits));
	s->listed = max(s->listed, block + nr);
	return bits;
}

/* ---- going through the history ---- */

/* May the survey look at its next entry now? */
static bool survey_goes_on(struct raftblk_replica *rep, const struct raftblk_survey *s)
{
	return s->peer && !raftblk_survey_has_ended(s) && s->seen + 1 < rep->apply.next &&
	       raftblk_due(rep, s->resume_at);
}

/* Look at the next entry, whose span is @span. */
static void survey_take(struct raftblk_replica *rep, struct raftblk_survey *s, u64 span)
{
	u64 first = raftblk_span_first(span), end = raftblk_span_end(span);

	if (span == RAFTBLK_SPAN_UNKNOWN) {
		s->failed = true;
		return;
	}
	if (!bits_set(rep, s, max(first, s->from), min(end, s->end))) {
		s->resume_at = rep->now + rep->raft.params.heartbeat_ns;
		return;
	}
	if (end > s->end) {
		s->beyond = min(s->beyond, max(first, s->end));
		s->left += end - max(first, s->end);
	}
	s->seen++;
	if (++rep->survey.work > STEP_WORK)
		s->resume_at = rep->now + 1;
}

static bool survey_needs_disk(struct raftblk_replica *rep, const struct raftblk_survey *s)
{
	return survey_goes_on(rep, s) && s->seen + 1 < raftblk_history_in_memory(rep);
}

/* If the history cannot be read, the version map will do.  The disk may never answer. */
static bool disk_is_useless(struct raftblk_replica *rep)
{
	return !raftblk_history_room(&rep->super) ||
	       (rep->survey.reading.pages && raftblk_due(rep, rep->survey.late_at));
}

void raftblk_survey_step(struct raftblk_replica *rep)
{
	struct raftblk_survey *s;

	rep->survey.work = 0;
	raftblk_for_each(s, rep->survey.slot) {
		if (s->peer && raftblk_due(rep, s->until))
			survey_free(rep, s);
		if (survey_needs_disk(rep, s)) {
			s->failed = disk_is_useless(rep);
			continue;
		}
		while (survey_goes_on(rep, s))
			survey_take(rep, s, raftblk_history_span(rep, s->seen + 1));
	}
}

/* Do not read while the history is being written, because the pages may be the same. */
bool raftblk_survey_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_surveys *v = &rep->survey;
	const struct raftblk_survey *s;
	u64 end;

	if (!v->nr || v->reading.pages || rep->history.writing)
		return false;
	raftblk_for_each(s, v->slot) {
		if (!survey_needs_disk(rep, s))
			continue;
		v->page = raftblk_history_page_of(s->seen + 1);
		end = raftblk_history_page_of(min(s->upto, raftblk_history_in_memory(rep) - 1)) + 1;
		end = min(end, v->page + RAFTBLK_HISTORY_IO_PAGES);
		v->reading = raftblk_history_run(&rep->super, v->page, end - v->page);
		v->late_at = raftblk_remind(rep, rep->now + RAFTBLK_DISK_PATIENCE(rep));
		a->type = RAFTBLK_ACT_HISTORY_READ;
		a->run = v->reading;
		return a->run.pages;
	}
	return false;
}

/* Each survey whose next entry is in page @nr takes the entries from there on. */
static void page_take(struct raftblk_replica *rep, const struct raftblk_history_page *page, u64 nr)
{
	u64 first = nr * RAFTBLK_HISTORY_PAGE_SPANS;
	struct raftblk_survey *s;

	raftblk_for_each(s, rep->survey.slot)
		while (s->seen + 1 - first < RAFTBLK_HISTORY_PAGE_SPANS && survey_goes_on(rep, s))
			survey_take(rep, s, raftblk_history_get(page, s->seen + 1 - first));
}

void raftblk_replica_history_read(struct raftblk_replica *rep, u64 now, void *buf, int status)
{
	struct raftblk_surveys *v = &rep->survey;
	struct raftblk_history_page *page = buf;
	u32 i;

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_HISTORY_READ);
	v->work = 0;
	for (i = 0; i < v->reading.pages; i++) {
		if (status)
			raftblk_history_clear(&page[i], 0);
		else
			raftblk_history_check(&page[i], rep->super.uuid, v->page + i);
		page_take(rep, &page[i], v->page + i);
	}
	v->reading.pages = 0;
}
