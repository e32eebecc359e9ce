// SPDX-License-Identifier: GPL-2.0
/*
 * Checkpoints.
 *
 * There are two slots.  New content is written to both, one after the other, and counts as durable
 * when both have it.  So a crash can damage only one slot.  And if a sector goes bad later, the
 * other slot still has everything that counted as durable.
 */
#include "internal.h"

/* Does this member know of lost entries that the checkpoint on disk does not mention? */
static bool raftblk_loss_is_news(const struct raftblk_replica *rep)
{
	return !raftblk_reaches(rep->ckpt.proof, rep->raft.proof);
}

/*
 * This member may just have learnt that it has lost entries that it had acknowledged.  Then a
 * checkpoint has to say so before anything else happens.
 */
void raftblk_ckpt_check_loss(struct raftblk_replica *rep)
{
	rep->save.urgent |= raftblk_loss_is_news(rep);
}

/*
 * Begin with a checkpoint.  Recovery used the newer valid slot.  The other one may be older, so it
 * gets the same content before anything is written to the ring or sent.
 *
 * Recovery may have found that this member has lost entries that it may have acknowledged.  Then
 * both slots get a checkpoint that says so (rule 10).  Otherwise, after another crash, this member
 * would vote as if it had never acknowledged them.
 */
void raftblk_replica_ckpt_init(struct raftblk_replica *rep)
{
	rep->save.urgent = true;
	rep->save.ckpt = rep->ckpt;
	rep->save.slots = raftblk_loss_is_news(rep) ? 0 : 1;
	/* This checkpoint covers the same entries as the last one, so there is nothing to flush. */
	rep->save.state = RAFTBLK_CKPT_WANT_WRITE;
}

/* A change of the members is stored soon, because 'raftblk up --addr' changes only checkpoints. */
bool raftblk_ckpt_is_wanted(const struct raftblk_replica *rep)
{
	return rep->wishes & (RAFTBLK_WISH_SOON | RAFTBLK_WISH_KEYS) ||
	       raft_lacks_room(&rep->raft) ||
	       rep->applied.config.index > rep->ckpt.applied.config.index ||
	       (rep->raft.role == RAFT_LEADER && !rep->raft.lead.term_start);
}

/*
 * Has nothing been applied for a while?  A device that is probed gets its flushes anyway, and a
 * slow flush holds the log up.  There, a batch that is under way counts as being applied.
 */
static bool is_idle(struct raftblk_replica *rep)
{
	u64 moved_at = max(rep->apply.ended_at, rep->lost.moved_at);

	if ((rep->params.probe_ns || rep->timing.flush_ns) && rep->apply.nr_batch &&
	    !(rep->wishes & RAFTBLK_WISH_NEWS))
		return false;
	return raftblk_due(rep, moved_at + rep->params.idle_ckpt_ns);
}

static bool ckpt_is_due(struct raftblk_replica *rep)
{
	if (raftblk_catchup_drains(rep))
		return false;
	if (rep->save.urgent || (rep->ckpt.proof.index && !rep->raft.proof.index))
		return true;
	if (rep->once && rep->once->ckpt_is_due)
		return true;
	if (rep->raft.incomplete && raftblk_catchup_ckpt_is_due(rep))
		return true;
	/*
	 * If nothing was applied since the last checkpoint, a new one can only free records whose
	 * entries were cut.
	 */
	if (rep->applied.index == rep->ckpt.applied.index && !(rep->wishes & RAFTBLK_WISH_NEWS))
		return raftblk_ckpt_is_wanted(rep) &&
		       raftblk_log_replay_pos(&rep->log, rep->applied.index) > rep->log.ckpt_pos;
	return raftblk_ckpt_is_wanted(rep) || is_idle(rep) ||
	       raftblk_log_usage(&rep->log) >= rep->params.ckpt_percent;
}

static u64 flushed_index(const struct raftblk_replica *rep)
{
	return max(rep->ckpt.applied.index, rep->save.probed);
}

bool raftblk_replica_flush_covers(const struct raftblk_replica *rep, u64 sector)
{
	const struct raftblk_vmap *v = rep->vmap;

	return v->version[div64_u64(sector, v->extent_sectors)] <= flushed_index(rep);
}

/*
 * A flush alone shows whether the device has kept its writes.  A checkpoint also writes maps.  The
 * time counts from the first entry that no flush covers, so after a few writes the checkpoint of an
 * idle member comes first, and does for both.
 */
static bool probe_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (!rep->params.probe_ns || raftblk_catchup_drains(rep))
		return false;
	if (rep->applied.index <= flushed_index(rep)) {
		rep->save.begun_at = rep->now;
		return false;
	}
	if (!raftblk_due(rep, rep->save.begun_at + rep->params.probe_ns))
		return false;
	rep->save.begun_at = rep->now;
	rep->save.probing = rep->applied.index;
	rep->save.state = RAFTBLK_CKPT_PROBING;
	a->type = RAFTBLK_ACT_FLUSH;
	return true;
}

/* The last blocks were scrubbed at checkpoint @generation.  If both have work, they take turns. */
bool raftblk_ckpt_lets_scrub(struct raftblk_replica *rep, u64 generation)
{
	return rep->save.state == RAFTBLK_CKPT_IDLE && !raftblk_catchup_drains(rep) &&
	       (generation != rep->ckpt.generation || !ckpt_is_due(rep));
}

/* Copy the state before the flush, because the flush does not cover what is applied later. */
struct raftblk_ckpt *raftblk_ckpt_begin(struct raftblk_replica *rep)
{
	if (rep->health.heard_at)
		rep->save.ckpt.heard_at = rep->health.heard_at;
	raftblk_apply_seal(rep);
	rep->save.ckpt.applied = rep->applied;
	rep->save.ckpt.flags = RAFTBLK_CKPT_F_VMAP;
	rep->save.ckpt.lost = rep->lost.list;
	if (rep->once)
		raftblk_once_ckpt_begin(rep, &rep->save.ckpt);
	raftblk_ckpt_grant(rep, RAFTBLK_WISH_NEWS | RAFTBLK_WISH_KEYS);
	raftblk_catchup_ckpt_fill(rep, &rep->save.ckpt);
	rep->save.begun_at = rep->now;
	rep->save.probing = rep->applied.index;
	rep->save.map_next = 0;
	rep->save.state = RAFTBLK_CKPT_MAPPING;
	return &rep->save.ckpt;
}

/*
 * Write the changed blocks of the version map before the flush, so that one flush covers them and
 * the data area.  If a block changes again after its write, leave it for the next checkpoint,
 * because the new versions belong to entries that the present checkpoint does not cover.
 */
static bool map_write_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_vmap *v = rep->vmap;

	if (!v->nr_dirty || rep->save.map_writing == RAFTBLK_VMAP_WRITES)
		return false;
	rep->save.map_next = raftblk_vmap_next_dirty(v, rep->save.map_next);
	if (rep->save.map_next >= v->nr_blocks)
		return false;
	a->type = RAFTBLK_ACT_VMAP_WRITE;
	a->block = rep->save.map_next++;
	rep->save.map_writing++;
	return true;
}

static bool places_write_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (rep->save.map_writing == RAFTBLK_VMAP_WRITES || !raftblk_once_write_next(rep, a))
		return false;
	rep->save.map_writing++;
	return true;
}

/* The history comes first, because the map may have grown into the place where it is written. */
static bool map_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (raftblk_history_next(rep, rep->save.ckpt.applied.index, a))
		return true;
	if (rep->history.writing)
		return false;
	if (map_write_next(rep, a))
		return true;
	if (rep->once && places_write_next(rep, a))
		return true;
	if (rep->save.map_writing)
		return false;
	rep->save.state = RAFTBLK_CKPT_FLUSHING;
	a->type = RAFTBLK_ACT_FLUSH;
	return true;
}

void raftblk_replica_vmap_written(struct raftblk_replica *rep, u64 now, int status)
{
	raftblk_disk_ended(rep, now, RAFTBLK_ACT_VMAP_WRITE);
	rep->save.map_writing--;
	if (status)
		raftblk_replica_fault(rep, status);
}

/*
 * Write the checkpoint to one slot and, when called again, the same content to the other one.  The
 * generation selects the slot.
 */
static void ckpt_write(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_ckpt *ckpt = &rep->save.ckpt;

	if (!rep->save.slots) {
		if (rep->catchup.state != RAFTBLK_CATCHUP_BEGIN)
			raftblk_log_ckpt_fill(&rep->log, ckpt->applied.index, ckpt);
		ckpt->proof = rep->raft.proof;
		raft_promises_save(&rep->raft, ckpt->promise);
	}
	ckpt->generation++;
	rep->save.state = RAFTBLK_CKPT_WRITING;
	a->type = RAFTBLK_ACT_CKPT_WRITE;
	a->ckpt = ckpt;
}

bool raftblk_replica_ckpt_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	switch (rep->save.state) {
	case RAFTBLK_CKPT_COPYING:
		if (places_write_next(rep, a))
			return true;
		if (rep->save.map_writing)
			return false;
		rep->save.state = RAFTBLK_CKPT_IDLE;
		rep->ini.busy = true;	/* a catch-up may wait for this */
		return false;
	case RAFTBLK_CKPT_IDLE:
		if (raftblk_scrub_has_disk(rep))
			return false;
		if (!ckpt_is_due(rep))
			return probe_next(rep, a);
		raftblk_ckpt_begin(rep);
		fallthrough;
	case RAFTBLK_CKPT_MAPPING:
		return map_next(rep, a);
	case RAFTBLK_CKPT_WANT_WRITE:
		ckpt_write(rep, a);
		return true;
	default:
		return false;
	}
}

/*
 * The flush has ended, so everything that was applied before it is durable.  Only now may the
 * checkpoint be written (rule 12).
 */
void raftblk_replica_flushed(struct raftblk_replica *rep, u64 now, int status)
{
	raftblk_disk_ended(rep, now, RAFTBLK_ACT_FLUSH);
	if (status) {
		raftblk_replica_fault(rep, status);
		return;
	}
	if (rep->save.state == RAFTBLK_CKPT_FLUSHING)
		rep->save.state = RAFTBLK_CKPT_WANT_WRITE;
	else if (rep->save.state == RAFTBLK_CKPT_PROBING)
		rep->save.state = RAFTBLK_CKPT_IDLE;
	rep->save.probed = rep->save.probing;
	raftblk_apply_probed(rep, rep->save.probed);
}

void raftblk_replica_ckpt_written(struct raftblk_replica *rep, u64 now, int status)
{
	bool proven, completed;

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_CKPT_WRITE);
	if (status) {
		raftblk_replica_fault(rep, status);
		return;
	}
	if (rep->save.state != RAFTBLK_CKPT_WRITING)
		return;
	if (!rep->save.slots++) {
		rep->save.state = RAFTBLK_CKPT_WANT_WRITE;
		return;
	}
	rep->save.slots = 0;
	proven = rep->ckpt.proof.index && !rep->save.ckpt.proof.index;
	completed = rep->ckpt.flags & ~rep->save.ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE;
	rep->ckpt = rep->save.ckpt;
	rep->save.state = RAFTBLK_CKPT_IDLE;
	raftblk_ckpt_grant(rep, RAFTBLK_WISH_SOON);
	/* This member may have learnt meanwhile that it has lost more entries. */
	rep->save.urgent = raftblk_loss_is_news(rep);
	raftblk_log_ckpt_done(&rep->log, &rep->ckpt);
	if (rep->once) {
		raftblk_once_ckpt_done(rep);
		rep->save.state = RAFTBLK_CKPT_COPYING;
	}
	if (proven)
		raftblk_replica_event(rep, RAFTBLK_EVENT_PROVEN, 0, 0);
	if (rep->catchup.state == RAFTBLK_CATCHUP_BEGIN)
		raftblk_catchup_restart(rep);
	else if (completed)
		raftblk_catchup_end(rep);
}
