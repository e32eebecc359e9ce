// SPDX-License-Identifier: GPL-2.0
/* One member: it takes events, and hands out actions. */
#include "internal.h"

/* ---- events ---- */

void raftblk_replica_tick(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	if (raftblk_replica_halted(rep))
		return;
	raft_tick(&rep->raft, now);
	raftblk_replica_track(rep);
}

/*
 * This member was removed, or it also runs on another machine.  From now on it neither votes nor
 * acknowledges entries here.
 */
static void replica_leave(struct raftblk_replica *rep, enum raftblk_event_kind why)
{
	raft_remove(&rep->raft, rep->now);
	raftblk_move_want(&rep->ini, why == RAFTBLK_EVENT_REMOVED);
	raftblk_ini_remove(&rep->ini, why, rep->raft.config.index);
	raftblk_replica_changes_end(rep, -EPERM);
}

/* Does this member still talk to the others? */
static bool is_in_touch(const struct raftblk_replica *rep)
{
	return raftblk_replica_is_diskless(rep) ||
	       (!rep->raft.removed && !raftblk_replica_halted(rep));
}

void raftblk_replica_removed(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	if (is_in_touch(rep))
		replica_leave(rep, RAFTBLK_EVENT_REMOVED);
}

bool raftblk_replica_greeted(struct raftblk_replica *rep, u64 now, u32 id,
			     const struct raftblk_greeting *g)
{
	raftblk_replica_wake(rep, now);
	if (!is_in_touch(rep))
		return false;
	if (raft_is_superseded(&rep->raft, now, id, g)) {
		raft_supersede(&rep->raft);
		replica_leave(rep, RAFTBLK_EVENT_SUPERSEDED);
		return false;
	}
	if (raft_accepts_life(&rep->raft, now, id, g->life)) {
		raftblk_feature_greeted(rep, id, g);
		return raftblk_replica_admits(rep, g->features);
	}
	if (raft_copy_found(&rep->raft, now, id, g))
		raftblk_replica_event(rep, RAFTBLK_EVENT_COPY, id, 0);
	return false;
}

void raftblk_replica_connected(struct raftblk_replica *rep, u64 now, u32 id)
{
	raftblk_replica_wake(rep, now);
	if (raftblk_is_client(id)) {
		raftblk_viewer_connected(rep, id);
		return;
	}
	raftblk_replica_stir(rep, now);
	raft_peer_connected(&rep->raft, now, id);
	raftblk_lost_retry(rep);
	if (id == rep->ini.forward.leader)
		raftblk_forward_again(&rep->ini);
}

void raftblk_replica_reset(struct raftblk_replica *rep, u64 now, u32 id)
{
	raftblk_replica_stir(rep, now);
	raft_peer_reset(&rep->raft, id);
}

/* Writes that wait for room in the log may hold the memory that apply needs to make room. */
void raftblk_replica_relieve(struct raftblk_replica *rep, bool all)
{
	if (all)
		raftblk_queue_drop(rep);
	raftblk_cache_relieve(rep, all);
}

void raftblk_replica_resumed(struct raftblk_replica *rep, u64 now, u64 seed)
{
	raftblk_replica_stir(rep, now);
	if (!raftblk_replica_halted(rep))
		raft_resumed(&rep->raft, now, seed);
}

/*
 * Return how much work this member accepts with new entries, in bytes to write to its data area.
 *
 * An entry that zeroes takes only a few bytes in the log, but a device may need a long time to
 * apply it.  So the work for the entries that are not applied may be at most the size of the ring.
 *
 * If everything that is committed is applied, return at least 1, so that one more entry is
 * accepted, whatever its size.  The older entries may be from an earlier term, and a new leader can
 * commit them only with an entry of its own term.  If this member refused that entry, it could
 * never apply the older ones, and would never accept an entry again.  A committed entry that is not
 * durable here yet is no such case: it will be applied without a further entry.
 */
static u64 work_left(const struct raftblk_replica *rep)
{
	u64 most = rep->log.ring_sectors * 512;

	if (raftblk_replica_is_witness(rep))
		return ~0ULL;
	if (rep->track.unapplied_bytes < most)
		return most - rep->track.unapplied_bytes;
	return rep->applied.index >= rep->raft.commit;
}

/* An answer to a heartbeat also has news for the parts of the replica. */
static void heartbeat_answered(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	int slot = raftblk_config_find(&rep->raft.config, m->from);

	raftblk_zeroes_told(rep, m);
	if (slot >= 0) {
		rep->owed[slot].spare = m->ack.spare;
		raftblk_lend_told(rep, slot, m);
	}
	if (m->ack.caller)
		raftblk_caller_told(rep, m);
}

static void receive_consensus(struct raftblk_replica *rep, u64 now, const struct raftblk_msg *m)
{
	raft_set_work_left(&rep->raft, work_left(rep), rep->zeroes.shift);
	raft_receive(&rep->raft, now, m);
	if (rep->raft.contradicted) {
		raftblk_replica_event(rep, RAFTBLK_EVENT_REFUSED, m->from, RAFTBLK_DOUBT_COMMITTED);
		raftblk_replica_fault(rep, -EUCLEAN);
		return;
	}
	raftblk_ckpt_check_loss(rep);
	raftblk_replica_track(rep);
	if (m->type == RAFTBLK_MSG_HEARTBEAT) {
		raftblk_replica_owner_told(rep, m->heartbeat.owner_node, m->heartbeat.owner_token);
		raftblk_lend_warned(rep, m);
	}
	if (m->type == RAFTBLK_MSG_HEARTBEAT_RESP)
		heartbeat_answered(rep, m);
}

#define RECEIVER_ROW(type, function) \
	[type] = function

static raftblk_receiver *const receiver[] = { RAFTBLK_RECEIVERS(RECEIVER_ROW) };

/*
 * Does this member take such a message from the sender in @slot?  Consensus checks its senders
 * itself.  Other messages count only from members and clients.  The exceptions are answers of the
 * leader, because it may have joined after this member's configuration was made.  Without a disk,
 * this member does not know who leads, and takes only what is for its initiator.
 */
static bool is_expected(struct raftblk_replica *rep, int slot, const struct raftblk_msg *m)
{
	struct raft *r = &rep->raft;

	if (m->from == r->id || m->type >= ARRAY_SIZE(receiver) || !receiver[m->type])
		return false;
	if (rep->fault)
		return receiver[m->type] == raftblk_receive_answer &&
		       (slot >= 0 || m->from == r->guest || raft_guest(r, rep->now, m->from));
	return slot >= 0 || raftblk_is_client(m->from) ||
	       (raftblk_msg_kind(m->type)->from_guest && m->from == r->leader);
}

static void receive_own(struct raftblk_replica *rep, struct raftblk_msg *m)
{
	int slot = raftblk_config_find(&rep->raft.config, m->from);

	if (!is_expected(rep, slot, m))
		return;
	receiver[m->type](rep, slot, m);
	if (!rep->diskless)
		raftblk_replica_track(rep);
}

static bool is_of_latest_life(struct raftblk_replica *rep, const struct raftblk_msg_kind *kind,
			      const struct raftblk_msg *m)
{
	return (kind->from_user && raft_knows_life(&rep->raft, m->from, m->life)) ||
	       raft_accepts_life(&rep->raft, rep->now, m->from, m->life);
}

/* Does @m count?  A client may send only what a user sends. */
static bool is_heeded(struct raftblk_replica *rep, const struct raftblk_msg_kind *kind,
		      const struct raftblk_msg *m)
{
	if (raftblk_replica_halted(rep) && !raftblk_replica_is_diskless(rep))
		return false;
	if (raftblk_is_client(m->from) && (!kind->from_user || !raftblk_is_user(rep, m->from)))
		return false;
	return is_of_latest_life(rep, kind, m) && !raftblk_replica_doubts(rep, m);
}

void raftblk_replica_receive(struct raftblk_replica *rep, u64 now, struct raftblk_msg *m)
{
	const struct raftblk_msg_kind *kind = raftblk_msg_kind(m->type);

	raftblk_replica_wake(rep, now);
	if (is_heeded(rep, kind, m)) {
		if (rep->ini.borrows)
			raftblk_quiet_hears(rep, m);
		if (kind->consensus && !rep->fault)
			receive_consensus(rep, now, m);
		else
			receive_own(rep, m);
	}
	raftblk_msg_release(m, rep->ops.put);
}

void raftblk_replica_log_written(struct raftblk_replica *rep, u64 now, u64 id, int status)
{
	raftblk_disk_ended(rep, now, RAFTBLK_ACT_LOG_WRITE);
	raftblk_serve_io_ended(rep);
	if (status)
		raftblk_replica_fault(rep, status);
	if (raftblk_replica_halted(rep))
		return;
	raftblk_timing_record_ended(rep, id);
	if (raftblk_log_written(&rep->log, id))
		raft_log_durable(&rep->raft, now);
	raftblk_replica_track(rep);
}

/* ---- consequences of events ---- */

/* Is anything going on here that needs the other members, or that they should hear of? */
static bool is_busy(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	return r->incomplete || r->proof.index || raftblk_disk_hangs(rep) || r->follow.behind ||
	       !r->recall.sure || rep->lost.list.nr || rep->serve.end || rep->served.nr ||
	       raftblk_disk_is_slow(rep) ||
	       rep->verify.state != RAFTBLK_VERIFY_OFF || raftblk_repair_is_active(rep) ||
	       !list_empty(&rep->change.waiting) || !list_empty(&rep->ini.owner.opens) ||
	       (!rep->super.shard && !list_empty(&rep->ini.read.waiting));
}

/* A volume of a pool is not quiet while it has a writer, because take-over goes by its answers. */
static bool is_written(struct raftblk_replica *rep)
{
	u32 writer;

	if (rep->super.shard)
		return false;
	return raftblk_owner_wish(&rep->ini) != RAFTBLK_WISH_NONE ||
	       (raft_leads(&rep->raft) && raftblk_writers_held(rep, 0, &writer));
}

/* This runs after each event, so it leaves out parts that have nothing to do. */
static void replica_settle(struct raftblk_replica *rep)
{
	raftblk_replica_track(rep);
	if (rep->fault)
		return;
	if (rep->cache.loading)
		raftblk_loads_step(rep);
	if (rep->raft.witness.on)
		raftblk_boundary_step(rep);
	raftblk_disk_step(rep);
	raftblk_tell_changes(rep);
	if (rep->pause.until)
		raftblk_pause_step(rep);
	if (raftblk_ini_in_pool(&rep->ini))
		raftblk_machine_step(rep);
	raftblk_replica_owner_step(rep);
	if (rep->feature.marked & ~rep->ini.features)
		raftblk_feature_step(rep);
	if (rep->keyring.check)
		raftblk_keys_step(rep);
	raftblk_locks_step(rep);
	if (!list_empty(&rep->change.waiting))
		raftblk_replica_changes_step(rep);
	raftblk_requests_expire(&rep->ini, raftblk_copy_answers(rep));
	if (rep->now < rep->senders.until) {
		raftblk_senders_step(rep);
		raftblk_notice_step(rep);
	}
	if (rep->ini.owner.token || rep->queue.nr)
		raftblk_admit_step(rep);
	raftblk_slow_step(rep);
	raftblk_repair_step(rep);
	raftblk_replica_reads_step(rep);
	if (raftblk_replica_forwards(rep))
		raftblk_local_step(rep);
	raftblk_replica_trim(rep);
	if (rep->cache.unreadable)
		raftblk_replica_forget(rep);
	if (rep->catchup.state != RAFTBLK_CATCHUP_OFF)
		raftblk_catchup_step(rep);
	if (rep->survey.nr)
		raftblk_survey_step(rep);
	if (rep->serve.end)
		raftblk_serve_step(rep);
	if (rep->serve.end || rep->verify.state != RAFTBLK_VERIFY_OFF)
		raftblk_verify_step(rep);
	if (rep->ini.borrows)
		raftblk_quiet_step(rep, is_busy(rep), is_written(rep));
	raftblk_health_step(rep);
	if (rep->ini.lends)
		raftblk_roster_step(rep);
	if (rep->viewers.nr)
		raftblk_view_step(rep);
}

/* This runs before each action, so it calls only the part that has something. */
static inline bool ended_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (raftblk_ini_next(&rep->ini, a))
		return true;
	if (!list_empty(&rep->change.ended))
		return raftblk_changed_next(rep, a);
	return rep->ini.events.nr && raftblk_event_next(&rep->ini, a);
}

static bool log_write_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_log_write *w;

	if (raftblk_catchup_drains(rep) || !raftblk_feature_is_marked(rep) ||
	    !raftblk_vote_covers_log(rep) ||
	    (rep->timing.is_busy && raftblk_timing_record_waits(rep)))
		return false;
	if (rep->once && rep->log.staged != rep->log.last)
		rep->once->spares.needed = raftblk_switch_needed(rep);
	raftblk_log_set_hashes(&rep->log, rep->feature.marked & RAFTBLK_FEATURE_HASHES);
	w = raftblk_log_next_write(&rep->log);
	if (!w)
		return false;
	raftblk_timing_record_begins(rep, w);
	a->type = RAFTBLK_ACT_LOG_WRITE;
	a->write = w;
	return true;
}

/* These messages are rare, so look first whether there can be one. */
static bool seldom_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	const struct raftblk_owed *o = &rep->owed[slot];

	if (!o->grow.owe && !o->boundary && !o->list.ctx && !o->mended.ctx && !o->health &&
	    !o->pull.ctx && list_empty(&rep->change.waiting))
		return false;
	return raftblk_pull_answer(rep, slot, m) ||
	       raftblk_grow_poll(rep, slot, m) || raftblk_boundary_answer(rep, slot, m) ||
	       raftblk_listing_poll(rep, slot, m) || raftblk_mended_poll(rep, slot, m) ||
	       raftblk_health_poll(rep, slot, m);
}

/* Make the next message about reads and writes of machines that do not lead. */
static bool users_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	if (rep->now < rep->senders.until &&
	    (rep->raft.role == RAFT_LEADER ? raftblk_progress_poll(rep, ready, m) :
					     raftblk_offer_poll(rep, ready, m)))
		return true;
	if (rep->served.nr && raftblk_got_poll(rep, ready, m))
		return true;
	if (rep->lend.unsent && raftblk_lend_poll(rep, ready, m))
		return true;
	if (rep->viewers.owed && raftblk_view_poll(rep, m))
		return true;
	return rep->ini.forward.wish_at && raftblk_local_poll(rep, ready, m);
}

/* Make the next message of consensus or, if there is none, another short question or answer. */
static bool owed_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	bool asks = rep->local.owe_pull || rep->local.owe_release;
	u32 i;

	if (raft_poll(&rep->raft, rep->now, ready, m)) {
		if (m->type == RAFTBLK_MSG_HEARTBEAT)
			raftblk_lend_warn(rep, m);
		if (m->type != RAFTBLK_MSG_HEARTBEAT_RESP)
			return true;
		raftblk_zeroes_tell(rep, m);
		raftblk_slow_tell(rep, m);
		raftblk_lend_tell(rep, m);
		if (rep->now < rep->senders.until)
			m->ack.caller = raftblk_caller(rep, ready);
		if (m->ack.caller)
			raft_leader_unreached(&rep->raft, rep->now);
		return true;
	}
	for (i = 0; i < rep->raft.config.nr; i++)
		if ((ready & (1U << i)) &&
		    ((asks && raftblk_replica_owner_poll(rep, i, m)) ||
		     raftblk_replica_read_poll(rep, i, m) || seldom_poll(rep, i, m)))
			return true;
	return users_poll(rep, ready, m);
}

static bool (*const poll[])(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m) = {
	owed_poll,
	raftblk_catchup_poll,
	raftblk_repair_poll,
	raftblk_fetch_poll,
	raftblk_serve_poll,
	raftblk_verify_poll,
};

static bool message_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	u32 i;

	a->type = RAFTBLK_ACT_SEND;
#pragma GCC unroll 32	/* direct calls are much cheaper than those through the table */
	for (i = 0; i < ARRAY_SIZE(poll); i++) {
		if (rep->idle.poll & (1U << i))
			continue;
		if (poll[i](rep, rep->idle.ready, &a->msg))
			return true;
		rep->idle.poll |= 1U << i;
	}
	return false;
}

/* Sorted by importance: first what writes wait for, then reads, then everything else. */
static bool (*const work[])(struct raftblk_replica *rep, struct raftblk_action *a) = {
	raftblk_replica_vote_next,
	log_write_next,
	message_next,
	raftblk_feature_mark_next,
	raftblk_replica_read_next,
	raftblk_replica_apply_next,
	raftblk_repair_next,
	raftblk_serve_next,
	raftblk_survey_next,
	raftblk_fetch_next,
	raftblk_replica_load_next,
	raftblk_grow_next,
	raftblk_scrub_next,
	raftblk_replica_ckpt_next,
};

/*
 * Get an action from work[].  A function that has nothing to do is not called again before the next
 * event.
 */
static bool work_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	u32 i;

	/* Nothing else may be written or sent before an urgent checkpoint is on disk. */
	if (rep->save.urgent)
		return raftblk_scrub_has_disk(rep) ? raftblk_scrub_next(rep, a) :
						     raftblk_replica_ckpt_next(rep, a);
#pragma GCC unroll 32	/* as in message_next() */
	for (i = 0; i < ARRAY_SIZE(work); i++) {
		if (rep->idle.work & (1U << i))
			continue;
		if (work[i](rep, a))
			return true;
		rep->idle.work |= 1U << i;
	}
	return false;
}

static bool diskless_next(struct raftblk_replica *rep, u32 ready, struct raftblk_action *a)
{
	if (rep->ini.busy) {
		rep->ini.busy = false;
		raftblk_diskless_settle(rep);
	}
	if (ended_next(rep, a))
		return true;
	a->type = RAFTBLK_ACT_SEND;
	return raftblk_local_poll(rep, ready, &a->msg);
}

static bool halted_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (!raftblk_replica_last_vote_is_due(rep))
		return false;
	raftblk_vote_write(rep, a);
	raftblk_disk_began(rep, a->type);
	return true;
}

bool raftblk_replica_next(struct raftblk_replica *rep, u64 now, u32 ready,
			  struct raftblk_action *a)
{
	rep->now = now;
	rep->ini.now = now;
	if (ready != rep->idle.ready)
		rep->idle = (struct raftblk_idle){ .ready = ready };
	for (;;) {
		if (rep->ini.busy && !raftblk_replica_halted(rep)) {
			rep->ini.busy = false;
			replica_settle(rep);
			rep->idle = (struct raftblk_idle){ .ready = ready };
		}
		if (rep->fault && raftblk_replica_is_diskless(rep))
			return diskless_next(rep, ready, a);
		if (rep->fault && rep->ini.lends)
			raftblk_roster_step(rep);
		if (rep->fault)
			raftblk_replica_end_all(rep);
		if (ended_next(rep, a))
			return true;
		if (raftblk_replica_halted(rep))
			return halted_next(rep, a);
		if (work_next(rep, a)) {
			raftblk_disk_began(rep, a->type);
			return true;
		}
		if (!rep->ini.busy && !rep->ini.events.nr)
			return false;
	}
}

u64 raftblk_replica_deadline(const struct raftblk_replica *rep)
{
	if (raftblk_replica_halted(rep))
		return raftblk_replica_is_diskless(rep) || raftblk_move_is_due(&rep->ini) ?
		       rep->ini.wake_at : RAFTBLK_NEVER;
	return min(rep->ini.wake_at, raft_deadline(&rep->raft));
}
