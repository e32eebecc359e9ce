// SPDX-License-Identifier: GPL-2.0
/* Apply entries of the log to the data area. */
#include "apply.h"

/*
 * Return the last entry that may be applied: it is committed, and durable here (rule 11).  An entry
 * that is not committed may be replaced by another leader, and a write to the data area cannot be
 * undone.  An entry that is not durable here would be unknown after a crash, though applied.
 */
u64 raftblk_apply_limit(const struct raftblk_replica *rep)
{
	return min(rep->raft.commit, rep->log.durable);
}

/* ---- apply ---- */

void raftblk_apply_init(struct raftblk_replica *rep, const struct raftblk_apply_users *users)
{
	rep->apply.users = users;
	rep->apply.ended_at = rep->now;
}

void raftblk_apply_restart(struct raftblk_replica *rep, const struct raftblk_snapshot *at)
{
	rep->applied = *at;
	raftblk_writers_load(&rep->apply.writers, at);
	rep->apply.next = rep->applied.index + 1;
	rep->apply.nr_batch = 0;
	rep->apply.begun = 0;
	rep->apply.settled_bytes = 0;
	rep->apply.urgent = 0;
	raftblk_pending_applied(&rep->apply.pending, ~0ULL);
}

/* This is done only when the snapshot is needed, because each write changes the table. */
void raftblk_apply_seal(struct raftblk_replica *rep)
{
	raftblk_writers_store(&rep->apply.writers, &rep->applied);
}

void raftblk_apply_seal_ahead(struct raftblk_replica *rep)
{
	raftblk_writers_store(&rep->writers, &rep->applied);
}

void raftblk_apply_probed(struct raftblk_replica *rep, u64 index)
{
	raftblk_pending_applied(&rep->apply.unprobed, index);
}

/* Count the entry after rep->applied as applied.  Return 0, or -EUCLEAN if it should not exist. */
static int applied_pass(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	rep->applied.index++;
	rep->applied.term = e->term;
	raftblk_track_applied(rep, e);
	return raftblk_writers_step(&rep->apply.writers, e, rep->applied.index) ? 0 : -EUCLEAN;
}

static void applied_advance(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;
	int err = 0;

	while (!err && rep->applied.index + 1 < rep->apply.next) {
		e = raftblk_log_entry(&rep->log, rep->applied.index + 1);
		err = applied_pass(rep, e);
	}
	raftblk_pending_applied(&rep->apply.pending, rep->applied.index);
	rep->applied.owner = rep->apply.writers.owner;
	if (err)
		raftblk_replica_fault(rep, err);
	rep->apply.ended_at = rep->now;
	rep->ini.busy = true;
}

/* Wait for the payload and for earlier entries: a checkpoint stores sections as of rep->applied. */
static bool apply_sections(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	if (!e->payload || rep->applied.index + 1 != rep->apply.next)
		return false;
	if (!raftblk_sections_apply(&rep->applied.sections, e->sector, rep->ops.map(e->payload, 0),
				    e->bytes)) {
		raftblk_replica_fault(rep, -EUCLEAN);
		return false;
	}
	raftblk_sections_follow(rep);
	return true;
}

/*
 * Apply an entry that writes nothing to the data area.  On a witness, this is every entry.  Return
 * false if it cannot be applied yet, or on error.
 */
static bool apply_own(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	switch (e->op) {
	case RAFTBLK_OP_NOOP:
	case RAFTBLK_OP_OWNER:
	case RAFTBLK_OP_ACCESS:
	case RAFTBLK_OP_WRITE:		/* these three only on a witness, which has no data area */
	case RAFTBLK_OP_DISCARD:
	case RAFTBLK_OP_ZERO:
		return true;
	case RAFTBLK_OP_CONFIG:
		/*
		 * Ignore a configuration unless it is newer than the one that this member was told
		 * when it joined; see raft_config_appended().
		 */
		if (rep->apply.next <= rep->applied.config.index)
			return true;
		/*
		 * Wait for the payload, and until all earlier entries are applied, because a
		 * checkpoint stores the configuration as of rep->applied.
		 */
		if (!e->payload || rep->applied.index + 1 != rep->apply.next)
			return false;
		if (raftblk_config_decode(&rep->applied.config, rep->ops.map(e->payload, 0))) {
			raftblk_replica_fault(rep, -EUCLEAN);
			return false;
		}
		rep->applied.config.index = rep->apply.next;
		return true;
	case RAFTBLK_OP_RESIZE:
		/* Wait for earlier entries: a checkpoint stores the size as of rep->applied. */
		if (rep->applied.index + 1 != rep->apply.next)
			return false;
		rep->applied.volume_sectors = max(rep->applied.volume_sectors, e->sector);
		/*
		 * Write a checkpoint soon, because after a restart the volume has the size in the
		 * checkpoint until this member learns again what is committed.
		 */
		raftblk_ckpt_wish(rep, RAFTBLK_WISH_SOON);
		return true;
	case RAFTBLK_OP_SECTIONS:
		return apply_sections(rep, e);
	default:
		/*
		 * The operation is from a later version.  If it were skipped, this member's data
		 * would differ from that of the others.
		 */
		raftblk_replica_fault(rep, -EOPNOTSUPP);
		return false;
	}
}

/* ---- batches ---- */

static bool batch_is_under_way(const struct raftblk_apply *ap)
{
	return ap->begun < ap->nr_batch || ap->nr;
}

u64 raftblk_apply_left(const struct raftblk_replica *rep)
{
	return rep->track.unapplied_bytes -
	       min(rep->track.unapplied_bytes, rep->apply.settled_bytes);
}

static bool batch_may_take(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	if ((e->bytes && !e->payload) || rep->apply.users->hold(rep, e))
		return false;
	/*
	 * The range was checked when the entry was proposed, and when it was received.  Check it
	 * once more, because a write beyond the end of the volume could destroy other data.
	 */
	if (e->nsect > rep->applied.volume_sectors ||
	    e->sector > rep->applied.volume_sectors - e->nsect) {
		raftblk_replica_fault(rep, -EUCLEAN);
		return false;
	}
	return !rep->once || !raftblk_switch_holds(rep, e);
}

static void batch_take(struct raftblk_replica *rep, struct raftblk_entry *e)
{
	struct raftblk_apply *ap = &rep->apply;

	if (!ap->nr_batch)
		ap->first = ap->next;
	ap->batch[ap->nr_batch++] = (struct raftblk_batch_item){
		.sector = e->sector,
		.nsect = e->nsect,
		.nr = ap->next - ap->first,
	};
	ap->settled_bytes += raftblk_apply_bytes(rep, e);
	/* Raise the version before the write: an extent with version 0 counts as never written. */
	if (e->op != RAFTBLK_OP_DISCARD || rep->raft.incomplete)
		raftblk_vmap_set(rep->vmap, e->sector, e->nsect, ap->next);
	else
		raftblk_vmap_discard(rep->vmap, e->sector, e->nsect, ap->next);
	if (rep->params.probe_ns)
		raftblk_pending_add(&ap->unprobed, e, ap->next);
	rep->apply.users->applying(rep, e, ap->next);
	if (rep->once)
		raftblk_switch_plan(rep, e, ap->next);
}

/*
 * Put the next entries that may be applied into the batch.  From here on, the other parts of the
 * replica treat them as being applied.
 */
static void batch_gather(struct raftblk_replica *rep)
{
	struct raftblk_apply *ap = &rep->apply;
	struct raftblk_entry *e;

	while (ap->next <= ap->limit && ap->nr_batch < RAFTBLK_APPLY_BATCH &&
	       (!ap->nr_batch || ap->settled_bytes < raftblk_batch_bytes(rep))) {
		e = raftblk_log_entry(&rep->log, ap->next);
		if (!e)
			return;
		if (raftblk_entry_is_data(e) && !raftblk_replica_is_witness(rep)) {
			if (!batch_may_take(rep, e))
				return;
			batch_take(rep, e);
			ap->next++;
			continue;
		}
		if (!apply_own(rep, e))
			return;
		ap->next++;
		if (!ap->nr_batch)
			applied_advance(rep);
	}
}

static struct raftblk_entry *batch_entry(struct raftblk_replica *rep, u32 i)
{
	return raftblk_log_entry(&rep->log, rep->apply.first + rep->apply.batch[i].nr);
}

static void batch_begin(struct raftblk_replica *rep)
{
	struct raftblk_apply *ap = &rep->apply;
	struct raftblk_entry *e;
	u32 i;

	raftblk_due_batch_begins(rep);
	raftblk_pending_turn(&ap->pending);
	raftblk_pending_turn(&ap->unprobed);
	batch_gather(rep);
	ap->nr_batch = raftblk_batch_choose(ap->batch, ap->nr_batch, rep->params.thin_sectors,
					    &ap->overlap);
	for (i = 0; i < ap->nr_batch; i++) {
		e = batch_entry(rep, i);
		e->state |= RAFTBLK_ENTRY_APPLYING;
		ap->settled_bytes -= raftblk_apply_bytes(rep, e);
		if (raftblk_entry_is_zeroes(e))
			raftblk_zeroes_begin(rep, e);
	}
}

/*
 * The whole batch is in the data area.  Only now do its entries count as applied, because an older
 * entry may not have been written if a newer one of the batch covers it.
 */
static void batch_end(struct raftblk_replica *rep)
{
	struct raftblk_apply *ap = &rep->apply;
	u32 i;

	for (i = 0; i < ap->nr_batch; i++)
		batch_entry(rep, i)->state &= ~RAFTBLK_ENTRY_APPLYING;
	ap->nr_batch = 0;
	ap->begun = 0;
	ap->settled_bytes = 0;
	if (rep->once)
		raftblk_switch_batch_end(rep);
	applied_advance(rep);
	raftblk_zeroes_ended(rep, raftblk_batch_bytes(rep) / 2);
}

/* Pass over the entries that switches will put in place. */
static void batch_skip(struct raftblk_replica *rep)
{
	struct raftblk_apply *ap = &rep->apply;
	struct raftblk_entry part;

	for (; ap->begun < ap->nr_batch; ap->begun++) {
		part = *batch_entry(rep, ap->begun);
		if (part.in_slots)
			raftblk_switch_trim(rep, &part);
		if (part.nsect)
			return;
		ap->settled_bytes += part.bytes;
	}
	if (!batch_is_under_way(ap))
		batch_end(rep);
}

/*
 * Must this entry wait for one that is being written?  Yes if the two overlap.  Besides, zeros are
 * written for only one entry at a time, so that log writes and reads get through to the device.
 */
static bool apply_waits(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	bool slow = raftblk_zeroes_slowly(rep, e);
	const struct raftblk_entry *other;
	u32 i;

	for (i = 0; (slow || rep->apply.overlap) && i < rep->apply.nr; i++) {
		other = raftblk_log_entry(&rep->log, rep->apply.index[i]);
		if (raftblk_entry_overlaps(other, e->sector, e->nsect) ||
		    (slow && raftblk_zeroes_slowly(rep, other)))
			return true;
	}
	return false;
}

bool raftblk_replica_apply_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_apply *ap = &rep->apply;
	const struct raftblk_entry *e;

	raftblk_due_follow(rep);
	if (!batch_is_under_way(ap) && !raftblk_catchup_drains(rep) && raftblk_batch_is_due(rep))
		batch_begin(rep);
	if (rep->once && rep->once->nr_planned)
		batch_skip(rep);
	if (ap->begun == ap->nr_batch || ap->nr == RAFTBLK_APPLY_DEPTH)
		return false;
	e = batch_entry(rep, ap->begun);
	if (apply_waits(rep, e) || !raftblk_entry_has_turn(rep, e))
		return false;
	raftblk_timing_apply_begins(rep);
	ap->writing_bytes += e->bytes;
	a->type = RAFTBLK_ACT_APPLY;
	a->index = ap->first + ap->batch[ap->begun++].nr;
	a->entry = *e;
	a->offset = e->in_slots ? raftblk_switch_trim(rep, &a->entry) : 0;
	ap->index[ap->nr++] = a->index;
	return true;
}

/* Tell the other users of the data area which part of @e is there now. */
static void entry_written(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index)
{
	struct raftblk_entry part;

	if (e->in_slots) {
		part = *e;
		raftblk_switch_trim(rep, &part);
		e = &part;
	}
	rep->apply.users->applied(rep, e, index);
}

void raftblk_replica_applied(struct raftblk_replica *rep, u64 now, u64 index, int status)
{
	struct raftblk_entry *e = raftblk_log_entry(&rep->log, index);
	struct raftblk_apply *ap = &rep->apply;
	u32 i;

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_APPLY);
	for (i = 0; i < ap->nr && ap->index[i] != index; i++)
		;
	if (i == ap->nr)
		return;
	ap->index[i] = ap->index[--ap->nr];
	ap->writing_bytes -= e->bytes;
	raftblk_timing_apply_ended(rep, e);
	/*
	 * This member is being stopped, so the write may have been aborted halfway.  Then the entry
	 * does not count as applied, and is applied again after the next start.
	 */
	if (rep->ini.stopping)
		return;
	if (status) {
		raftblk_replica_fault(rep, status);
		return;
	}
	ap->settled_bytes += raftblk_apply_bytes(rep, e);
	entry_written(rep, e, index);
	if (!batch_is_under_way(ap))
		batch_end(rep);
}

void raftblk_replica_zeroes_slowly(struct raftblk_replica *rep)
{
	rep->params.slow_zeroes = true;
	raftblk_replica_unapplied_again(rep);
}
