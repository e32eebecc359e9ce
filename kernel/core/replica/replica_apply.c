// SPDX-License-Identifier: GPL-2.0
/* Apply entries of the log to the data area, and read payloads back from the ring. */
#include "replica_internal.h"

/* How long a payload that was read from the ring is pinned in memory, at most. */
#define PIN_NS	(1000 * RAFTBLK_NSEC_PER_MSEC)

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

void raftblk_apply_restart(struct raftblk_replica *rep)
{
	rep->apply.next = rep->applied.index + 1;
	rep->apply.nr_batch = 0;
	rep->apply.begun = 0;
	rep->apply.settled_bytes = 0;
	rep->apply.nr_pins = 0;
	rep->apply.unreadable = 0;
	rep->apply.trim_above = rep->params.cache_bytes;
}

/* Count the entry after rep->applied as applied.  Return 0, or -EUCLEAN if it should not exist. */
static int applied_pass(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	rep->applied.index++;
	rep->applied.term = e->term;
	rep->track.unapplied_bytes -= min(rep->track.unapplied_bytes, raftblk_apply_bytes(rep, e));
	if (e->op == RAFTBLK_OP_OWNER)
		rep->applied.owner = (struct raftblk_owner){ e->sector, rep->applied.index };
	/* A leader may propose a write only with the token of the last OWNER entry before it. */
	if (raftblk_entry_is_data(e) && e->token != rep->applied.owner.token)
		return -EUCLEAN;
	return 0;
}

static void applied_advance(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;
	int err = 0;

	while (!err && rep->applied.index + 1 < rep->apply.next) {
		e = raftblk_log_entry(&rep->log, rep->applied.index + 1);
		err = applied_pass(rep, e);
	}
	if (err)
		raftblk_replica_fault(rep, err);
	rep->apply.ended_at = rep->now;
	rep->busy = true;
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
		rep->save.wanted = true;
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

/* Return how many bytes gather before a batch begins, if nobody waits for them to be applied. */
static u64 batch_bytes(const struct raftblk_replica *rep)
{
	u64 memory = min(rep->params.cache_bytes, rep->params.backlog_bytes) / 2;

	/* Fill only part of the ring, because entries cannot leave it before they are applied. */
	return min(memory, rep->log.ring_sectors * 512 / 8);
}

static bool batch_is_under_way(const struct raftblk_apply *ap)
{
	return ap->begun < ap->nr_batch || ap->nr;
}

/*
 * Does somebody wait for entries to be applied, or will somebody do so soon?  For example, a read
 * can go straight to the disk only when everything is applied.
 */
static bool apply_is_awaited(const struct raftblk_replica *rep)
{
	return raftblk_replica_is_witness(rep) || rep->raft.incomplete ||
	       rep->apply.next <= rep->track.replay_end ||
	       rep->now < rep->apply.hurry_until || !list_empty(&rep->read.waiting) ||
	       !list_empty(&rep->write.waiting) || raftblk_ckpt_is_wanted(rep) ||
	       rep->catchup.serve_end || rep->verify.state != RAFTBLK_VERIFY_OFF ||
	       raftblk_repair_is_active(rep);
}

/*
 * Should a batch begin now?  Entries gather until there are many, until no more come, or until
 * somebody waits for them to be applied.  If a block is written several times meanwhile, only its
 * newest data goes to the data area.
 */
static bool apply_is_due(struct raftblk_replica *rep)
{
	struct raftblk_apply *ap = &rep->apply;
	u64 limit = raftblk_apply_limit(rep);

	if (ap->limit != limit) {
		ap->limit = limit;
		ap->wait_until = rep->now + rep->params.apply_wait_ns;
	}
	if (ap->next > limit)
		return false;
	return rep->track.unapplied_bytes >= batch_bytes(rep) ||
	       limit - ap->next >= min(RAFTBLK_APPLY_BATCH, rep->log.max_entries / 8) ||
	       apply_is_awaited(rep) || raftblk_due(rep, ap->wait_until);
}

void raftblk_apply_hurry(struct raftblk_replica *rep)
{
	rep->apply.hurry_until = rep->now + rep->params.apply_hurry_ns;
}

u64 raftblk_apply_left(const struct raftblk_replica *rep)
{
	return rep->track.unapplied_bytes -
	       min(rep->track.unapplied_bytes, rep->apply.settled_bytes);
}

static bool batch_may_take(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	if ((e->bytes && !e->payload) || raftblk_catchup_holds(rep, e))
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
	return true;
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
	raftblk_catchup_applying(rep, e, ap->next);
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
	       (!ap->nr_batch || ap->settled_bytes < batch_bytes(rep))) {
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

	batch_gather(rep);
	ap->nr_batch = raftblk_batch_choose(ap->batch, ap->nr_batch, &ap->overlap);
	for (i = 0; i < ap->nr_batch; i++) {
		e = batch_entry(rep, i);
		e->state |= RAFTBLK_ENTRY_APPLYING;
		ap->settled_bytes -= raftblk_apply_bytes(rep, e);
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
	applied_advance(rep);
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

	if (!batch_is_under_way(ap) && !raftblk_catchup_drains(rep) && apply_is_due(rep))
		batch_begin(rep);
	if (ap->begun == ap->nr_batch || ap->nr == RAFTBLK_APPLY_DEPTH)
		return false;
	e = batch_entry(rep, ap->begun);
	if (apply_waits(rep, e))
		return false;
	a->type = RAFTBLK_ACT_APPLY;
	a->index = ap->first + ap->batch[ap->begun++].nr;
	a->entry = *e;
	ap->index[ap->nr++] = a->index;
	return true;
}

void raftblk_replica_applied(struct raftblk_replica *rep, u64 now, u64 index, int status)
{
	struct raftblk_entry *e = raftblk_log_entry(&rep->log, index);
	struct raftblk_apply *ap = &rep->apply;
	u32 i;

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_APPLY);
	raftblk_serve_io_ended(rep);
	for (i = 0; i < ap->nr && ap->index[i] != index; i++)
		;
	if (i == ap->nr)
		return;
	ap->index[i] = ap->index[--ap->nr];
	/*
	 * This member is being stopped, so the write may have been aborted halfway.  Then the entry
	 * does not count as applied, and is applied again after the next start.
	 */
	if (rep->stopping)
		return;
	if (status) {
		raftblk_replica_fault(rep, status);
		return;
	}
	ap->settled_bytes += raftblk_apply_bytes(rep, e);
	raftblk_lost_applied(rep, e, index);
	if (!batch_is_under_way(ap))
		batch_end(rep);
}

void raftblk_replica_zeroes_slowly(struct raftblk_replica *rep)
{
	rep->params.slow_zeroes = true;
	raftblk_replica_unapplied_again(rep);
}

/* ---- memory ---- */

static bool pin_wanted(const struct raftblk_replica *rep, u64 index)
{
	const struct raft *r = &rep->raft;
	u32 i;

	if (index >= rep->apply.next)
		return true;
	for (i = 0; r->role == RAFT_LEADER && i < r->config.nr; i++)
		if (r->config.member[i].id != r->id && r->peer[i].next <= index &&
		    index < r->peer[i].next + RAFTBLK_MSG_MAX_ENTRIES)
			return true;
	return false;
}

static void pin_drop(struct raftblk_replica *rep, u32 i)
{
	struct raftblk_entry *e = raftblk_log_entry(&rep->log, rep->apply.pin[i].index);

	if (e)
		e->state &= ~RAFTBLK_ENTRY_PINNED;
	rep->apply.pin[i] = rep->apply.pin[--rep->apply.nr_pins];
}

static void pins_expire(struct raftblk_replica *rep)
{
	u32 i = 0;

	while (i < rep->apply.nr_pins) {
		if (rep->now < rep->apply.pin[i].until &&
		    pin_wanted(rep, rep->apply.pin[i].index))
			i++;
		else
			pin_drop(rep, i);
	}
}

/*
 * Keep a payload that was read from the ring in memory until it has been used.  Otherwise it might
 * be read again and again, because trimming drops the oldest payloads first.
 */
static void pin_add(struct raftblk_replica *rep, u64 index)
{
	struct raftblk_entry *e = raftblk_log_entry(&rep->log, index);

	if (!e || rep->apply.nr_pins == ARRAY_SIZE(rep->apply.pin))
		return;
	e->state |= RAFTBLK_ENTRY_PINNED;
	rep->apply.pin[rep->apply.nr_pins].index = index;
	rep->apply.pin[rep->apply.nr_pins++].until = rep->now + PIN_NS;
}

/*
 * Drop payloads from memory if they take more than params.cache_bytes.  Do this in large steps,
 * because each step may have to walk over all entries whose payload was dropped before.  If more
 * than cache_bytes must be kept, try again when payloads have grown by another step.
 */
void raftblk_replica_trim(struct raftblk_replica *rep)
{
	/* Payloads of the batch stay in memory until it has ended, because reads need them. */
	u64 kept = rep->apply.settled_bytes;
	u32 budget = rep->params.cache_bytes;
	u32 step = budget / 8;

	if (rep->apply.nr_pins)
		pins_expire(rep);
	if (rep->log.cached_bytes <= rep->apply.trim_above + kept)
		return;
	raftblk_log_trim_cache(&rep->log, budget - step + kept, rep->log.last + 1);
	rep->apply.trim_above = max_t(u64, budget, rep->log.cached_bytes + step);
}

/*
 * Memory is short, and may stay so.  So apply entries at once for a while.  A member that has
 * stopped applies nothing more, and needs no payload.
 */
void raftblk_replica_relieve(struct raftblk_replica *rep, bool all)
{
	if (raftblk_replica_halted(rep)) {
		raftblk_log_exit(&rep->log);
		return;
	}
	raftblk_apply_hurry(rep);
	raftblk_log_trim_cache(&rep->log, 0, all ? rep->log.last + 1 : rep->apply.next);
}

/*
 * A peer needs the payload of entry @index, but no more payloads may be pinned.  If a later entry
 * is pinned for a peer, release the pin with the highest index and return true.  Otherwise the peer
 * would have to wait until a pin expires.  Later entries are pinned if appends were lost, so that
 * this leader has to send again from an earlier entry on.
 */
static bool pins_yield(struct raftblk_replica *rep, u64 index)
{
	u32 i, last = 0;

	if (!index || rep->apply.loading || !rep->apply.nr_pins)
		return false;
	for (i = 1; i < rep->apply.nr_pins; i++)
		if (rep->apply.pin[i].index > rep->apply.pin[last].index)
			last = i;
	if (rep->apply.pin[last].index <= index || rep->apply.pin[last].index >= rep->apply.next)
		return false;
	pin_drop(rep, last);
	return true;
}

/* ---- payloads from the ring ---- */

/* Is the payload of @e needed by apply, but neither in memory nor being read? */
static bool load_is_missing(const struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	return e && e->bytes && !e->payload && !(e->state & RAFTBLK_ENTRY_LOADING) &&
	       (!raftblk_entry_is_data(e) || !raftblk_replica_is_witness(rep));
}

/*
 * Return the first entry whose payload has to be read from the ring to go on with apply.  Return 0
 * if there is none, or if the next entry to be applied lacks nothing.  Later entries count only if
 * there is @room to read their payloads ahead.
 */
static u64 load_for_apply(struct raftblk_replica *rep, bool room)
{
	u64 end = min(raftblk_apply_limit(rep),
		      rep->apply.next + (room ? RAFTBLK_LOAD_DEPTH - 1 : 0));
	const struct raftblk_entry *next = raftblk_log_entry(&rep->log, rep->apply.next);
	u64 i;

	if (!next || !next->bytes || next->payload)
		return 0;
	for (i = rep->apply.next; i <= end; i++)
		if (load_is_missing(rep, raftblk_log_entry(&rep->log, i)))
			return i;
	return 0;
}

bool raftblk_replica_load_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_entry *e;
	bool room;
	u64 i;

	if (rep->apply.loading >= RAFTBLK_LOAD_DEPTH || raftblk_catchup_drains(rep))
		return false;
	/*
	 * Read ahead until payloads take 1.5 times cache_bytes.  New entries alone may fill
	 * cache_bytes, and peers that lag need room for older ones.
	 */
	room = rep->apply.loading + rep->apply.nr_pins < RAFTBLK_PINS &&
	       rep->log.cached_bytes < rep->params.cache_bytes + rep->params.cache_bytes / 2;
	i = load_for_apply(rep, room);
	if (!i) {
		i = raft_load(&rep->raft, rep->idle.ready, rep->apply.unreadable + 1);
		if (!room && rep->apply.loading + rep->apply.nr_pins && !pins_yield(rep, i))
			return false;
	}
	e = i ? raftblk_log_entry(&rep->log, i) : NULL;
	if (!e)
		return false;
	e->state |= RAFTBLK_ENTRY_LOADING;
	rep->apply.loading++;
	a->type = RAFTBLK_ACT_LOG_READ;
	a->index = i;
	a->entry = *e;
	return true;
}

/*
 * The payload of an entry cannot be read from the ring.  If the entry is not applied, this member
 * cannot go on.  Else only members that lag need it, and they can get the data in another way, see
 * raftblk_replica_forget().
 */
static void load_failed(struct raftblk_replica *rep, u64 index)
{
	if (index >= rep->apply.next)
		raftblk_replica_fault(rep, -EIO);
	else
		rep->apply.unreadable = max(rep->apply.unreadable, index);
}

/*
 * Remove the entries up to the unreadable one from the log.  Members that still need them are told
 * that they are behind, and fetch the changed chunks instead.  First a checkpoint has to cover the
 * entry, because recovery reads all entries after the checkpoint.
 */
void raftblk_replica_forget(struct raftblk_replica *rep)
{
	if (!rep->apply.unreadable)
		return;
	if (rep->apply.unreadable > rep->log.ckpt_index) {
		rep->save.wanted = true;
		return;
	}
	raftblk_log_forget(&rep->log, rep->apply.unreadable);
	rep->apply.unreadable = 0;
}

void raftblk_replica_log_read(struct raftblk_replica *rep, u64 now, u64 index, u64 term,
			      struct raftblk_payload *p, int status)
{
	struct raftblk_entry *e = raftblk_log_entry(&rep->log, index);

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_LOG_READ);
	rep->apply.loading--;
	/*
	 * Ignore what was read if the entry was replaced or removed in the meantime, because its
	 * place in the ring may have been reused.
	 */
	if (!e || e->term != term || !(e->state & RAFTBLK_ENTRY_LOADING)) {
		rep->ops.put(p);
		return;
	}
	e->state &= ~RAFTBLK_ENTRY_LOADING;
	if (status || !p) {
		rep->ops.put(p);
		if (!raftblk_replica_halted(rep))
			load_failed(rep, index);
		return;
	}
	if (raftblk_log_set_payload(&rep->log, index, term, p))
		pin_add(rep, index);
	else
		rep->ops.put(p);
}
