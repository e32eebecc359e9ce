// SPDX-License-Identifier: GPL-2.0
/*
 * When a batch begins, and how fast it is written.
 *
 * Entries gather, so that a block that is written several times goes to the data area once.  But
 * if a whole batch went to the disk at once, the log and all reads would wait behind it.  So while
 * new entries come, a batch is written only a little faster than the next one gathers.
 */
#include "apply.h"

/* Adjacent entries may be ahead of the credit by this part of a batch, so that they still merge. */
#define OVERDRAFT_PART	128
/* While apply keeps up, a batch waits for credit only for this part of params.apply_wait_ns. */
#define KEEP_UP_PART	8
/* The members take turns with their slices.  This many turns make a cycle. */
#define TURNS		3

u64 raftblk_batch_bytes(const struct raftblk_replica *rep)
{
	u64 memory = min(rep->params.cache_bytes, rep->params.backlog_bytes) / 2;

	/* Fill only part of the ring, because entries cannot leave it before they are applied. */
	return min(memory, rep->log.ring_sectors * 512 / 8);
}

/* Have enough entries gathered for @nr batches, including the one that is under way? */
static bool is_full(const struct raftblk_replica *rep, u32 nr)
{
	const struct raftblk_apply *ap = &rep->apply;

	return rep->track.unapplied_bytes >= nr * raftblk_batch_bytes(rep) ||
	       ap->limit >= ap->next + min(RAFTBLK_APPLY_BATCH, rep->log.max_entries / 8);
}

/*
 * Does somebody wait for entries to be applied, or will somebody do so soon?  A pool's catalog is
 * open only for a moment, and its writer trusts the list of machines only if its open is applied.
 */
static bool is_awaited(const struct raftblk_replica *rep)
{
	return raftblk_replica_is_witness(rep) || rep->raft.incomplete ||
	       raftblk_super_is_pool(&rep->super) ||
	       rep->applied.index < max(rep->track.replay_end, rep->apply.urgent) ||
	       rep->now < rep->apply.hurry_until || rep->apply.users->wait(rep);
}

void raftblk_apply_hurry(struct raftblk_replica *rep)
{
	rep->apply.hurry_until = rep->now + rep->params.apply_hurry_ns;
}

void raftblk_apply_keep_up(struct raftblk_replica *rep)
{
	rep->apply.keep_up_until = rep->now + rep->params.apply_hurry_ns;
}

static bool keeps_up(const struct raftblk_replica *rep)
{
	return rep->now <= rep->apply.keep_up_until;
}

void raftblk_apply_committed(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index)
{
	struct raftblk_apply *ap = &rep->apply;

	if (raftblk_replica_is_witness(rep))
		return;
	if (raftblk_entry_is_data(e))
		raftblk_pending_add(&ap->pending, e, index);
	else if (e->op == RAFTBLK_OP_CONFIG || e->op == RAFTBLK_OP_RESIZE ||
		 e->op == RAFTBLK_OP_SECTIONS || rep->raft.witness.on)
		ap->urgent = index;
}

static void count_credit(struct raftblk_replica *rep)
{
	u64 bytes = rep->track.unapplied_bytes;

	rep->apply.earned_bytes = bytes + (bytes >> rep->params.apply_lead);
	rep->apply.durable = rep->log.durable;
}

/*
 * An entry earns its credit when it is appended.  So the batch's writes start behind that entry's
 * record, and not just before the next one.  But dm-thin hands each write with FUA to its worker,
 * and the batch's writes would overtake the record.  So there the credit comes when a record ends.
 */
void raftblk_due_follow(struct raftblk_replica *rep)
{
	struct raftblk_apply *ap = &rep->apply;
	u64 limit = raftblk_apply_limit(rep);

	if (!rep->params.thin_sectors || ap->durable != rep->log.durable)
		count_credit(rep);
	if (ap->limit == limit)
		return;
	ap->limit = limit;
	ap->wait_until = rep->now + rep->params.apply_wait_ns;
}

bool raftblk_batch_is_due(struct raftblk_replica *rep)
{
	struct raftblk_apply *ap = &rep->apply;

	return ap->next <= ap->limit &&
	       (is_full(rep, 1) || is_awaited(rep) || keeps_up(rep) ||
		raftblk_due(rep, ap->wait_until));
}

/* A batch that zeroes is not paced, because its time shows how fast the device is (zeroes.c). */
static bool is_paced(struct raftblk_replica *rep)
{
	struct raftblk_apply *ap = &rep->apply;

	if (rep->zeroes.work[0] || rep->zeroes.work[1] || is_full(rep, 2) || is_awaited(rep))
		return false;
	if (keeps_up(rep) &&
	    raftblk_due(rep, ap->began_at + rep->params.apply_wait_ns / KEEP_UP_PART))
		return false;
	return !raftblk_due(rep, ap->wait_until);
}

/* The bytes that the batch may write now */
static s64 credit(const struct raftblk_replica *rep)
{
	return rep->apply.earned_bytes - rep->apply.spent_bytes;
}

void raftblk_due_batch_begins(struct raftblk_replica *rep)
{
	count_credit(rep);
	rep->apply.spent_bytes = rep->apply.earned_bytes;
	rep->apply.in_run = false;
	rep->apply.began_at = rep->now;
}

/* Does @item begin a chunk of a thin pool? */
static bool begins_chunk(const struct raftblk_replica *rep, const struct raftblk_batch_item *item)
{
	return !raftblk_into_chunk(rep, rep->super.data_start + item->sector);
}

/*
 * Would the next entry of the batch merge with one that is starting now?  A thin pool neither
 * zeroes nor copies a chunk that one write covers, so there a run ends where a chunk does.
 */
static bool extends_run(const struct raftblk_replica *rep)
{
	const struct raftblk_apply *ap = &rep->apply;
	const struct raftblk_batch_item *item = &ap->batch[ap->begun];

	if (!ap->in_run || item[-1].sector + item[-1].nsect != item->sector)
		return false;
	if (rep->params.thin_sectors)
		return !begins_chunk(rep, item) && (u64)-credit(rep) < rep->params.slice_bytes;
	return (u64)-credit(rep) < raftblk_batch_bytes(rep) / OVERDRAFT_PART;
}

/* The entries that fill a chunk have to start together, so they wait for room for all. */
static bool chunk_waits(const struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	const struct raftblk_apply *ap = &rep->apply;
	const struct raftblk_batch_item *item = &ap->batch[ap->begun];
	u32 chunk = rep->params.thin_sectors, nr = chunk / e->nsect;

	return nr > 1 && nr <= RAFTBLK_APPLY_DEPTH / 2 && ap->nr + nr > RAFTBLK_APPLY_DEPTH &&
	       ap->begun + 1 < ap->nr_batch && item[1].sector == item->sector + item->nsect &&
	       begins_chunk(rep, item);
}

/*
 * A slice holds up this member's log.  If only one of three copies writes a slice at a time, the
 * other two commit without it.  The index of the log is the clock that they all have.  With fewer
 * copies, each slice holds up the commit, so they all write theirs at the same time.
 */
static bool is_turn_for_slice(const struct raftblk_replica *rep)
{
	u32 cycle = DIV_ROUND_UP(rep->params.slice_bytes, RAFTBLK_BLOCK_SECTORS * 512);
	u32 turn = (u32)rep->log.last % cycle * TURNS / cycle;
	u32 place;

	return rep->apply.users->copies(rep, &place) < TURNS || place % TURNS == turn;
}

/* While new chunks delay the log, they come in slices.  Then only one record in many waits. */
static s64 least_credit(const struct raftblk_replica *rep)
{
	if (!rep->timing.sliced_bytes || rep->apply.in_run)
		return 1;
	return rep->params.slice_bytes * (is_turn_for_slice(rep) ? 1 : 2);
}

/*
 * Scattered entries start as soon as they have credit.  If they went in groups, the next write of
 * the log would wait behind a group on a disk that limits its requests.
 */
bool raftblk_entry_has_turn(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	struct raftblk_apply *ap = &rep->apply;

	if (ap->writing_bytes >= rep->params.apply_bytes ||
	    (rep->params.thin_sectors && chunk_waits(rep, e)))
		return false;
	ap->in_run = credit(rep) >= least_credit(rep) || extends_run(rep);
	if (!ap->in_run)
		return !is_paced(rep);
	ap->spent_bytes += raftblk_apply_bytes(rep, e);
	return true;
}
