// SPDX-License-Identifier: GPL-2.0
/* One member: it takes events, and hands out actions. */
#include "replica_internal.h"

/* ---- events for userspace ---- */

/*
 * Queue an event.  If the queue is full, drop the oldest event of the same type, because the newest
 * one matters most.  If there is none, drop the oldest of all.
 */
void raftblk_replica_event3(struct raftblk_replica *rep, enum raftblk_event_kind type, s64 a, u64 b,
			    u64 c)
{
	u32 i = 0;

	if (rep->told.nr_events == RAFTBLK_PENDING_EVENTS) {
		while (i < rep->told.nr_events && rep->told.event[i].type != type)
			i++;
		if (i == rep->told.nr_events)
			i = 0;
		rep->told.nr_events--;
		memmove(&rep->told.event[i], &rep->told.event[i + 1],
			(rep->told.nr_events - i) * sizeof(rep->told.event[0]));
	}
	rep->told.event[rep->told.nr_events++] = (struct raftblk_event){
		.type = type, .a = a, .b = b, .c = c,
	};
}

void raftblk_replica_event(struct raftblk_replica *rep, enum raftblk_event_kind type, s64 a, u64 b)
{
	raftblk_replica_event3(rep, type, a, b, 0);
}

static bool event_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (!rep->told.nr_events)
		return false;
	a->type = RAFTBLK_ACT_EVENT;
	a->event = rep->told.event[0];
	rep->told.nr_events--;
	memmove(rep->told.event, rep->told.event + 1,
		rep->told.nr_events * sizeof(rep->told.event[0]));
	return true;
}

static void tell_role(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (r->role != rep->told.role || r->term != rep->told.term)
		raftblk_replica_event(rep, RAFTBLK_EVENT_ROLE, r->role, r->term);
	if (r->leader != rep->told.leader) {
		raftblk_replica_event(rep, RAFTBLK_EVENT_LEADER, r->leader, r->term);
		/* Ask the new leader at once. */
		rep->owner.pull_at = 0;
		rep->owner.release_at = 0;
		rep->read.ask_at = 0;
	}
	rep->told.role = r->role;
	rep->told.term = r->term;
	rep->told.leader = r->leader;
	if (raft_leads(r) && !rep->told.leads)
		rep->told.lead_since = rep->now;
	rep->told.leads = raft_leads(r);
}

/*
 * Apply those settings that have changed in the volume's configuration.  The others are left alone,
 * because they may have been changed for this member only.
 */
void raftblk_replica_follow_settings(struct raftblk_replica *rep)
{
	const struct raftblk_config *c = &rep->raft.config;
	int slot = raftblk_config_find(c, rep->raft.id);
	struct raftblk_settings new = {
		.io_timeout_ms = c->io_timeout_ms,
		.quorum_reads = c->quorum_reads,
		.rate_min = slot < 0 ? 0 : c->member[slot].rate_min,
		.rate_max = slot < 0 ? 0 : c->member[slot].rate_max,
	};
	struct raftblk_settings old = rep->told.settings;

	rep->told.settings = new;
	if (new.io_timeout_ms != old.io_timeout_ms)
		raftblk_replica_set_io_timeout(rep, rep->now,
					       new.io_timeout_ms * RAFTBLK_NSEC_PER_MSEC);
	if (new.quorum_reads != old.quorum_reads)
		rep->raft.params.quorum_reads = new.quorum_reads;
	if (new.rate_min && (new.rate_min != old.rate_min || new.rate_max != old.rate_max))
		raftblk_replica_set_rates(rep, rep->now, new.rate_min, new.rate_max);
}

/*
 * If the configuration has changed, rep->owed[i] may belong to another member now.  So clear all of
 * them.  Nothing is lost, because members repeat requests that are not answered.
 */
void raftblk_replica_config_moved(struct raftblk_replica *rep)
{
	if (rep->raft.config_gen == rep->told.config_gen)
		return;
	rep->told.config_gen = rep->raft.config_gen;
	memset(rep->owed, 0, sizeof(rep->owed));
	raftblk_replica_follow_settings(rep);
	raftblk_replica_event(rep, RAFTBLK_EVENT_CONFIG, 0, rep->raft.config.index);
}

static void tell_changes(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	bool waits;

	tell_role(rep);
	raftblk_replica_config_moved(rep);
	if (r->recall.olders != rep->told.olders) {
		raftblk_replica_event3(rep, RAFTBLK_EVENT_OLDER_DISK, r->recall.older_id,
				       r->recall.older_index, r->recall.older_term);
		/*
		 * Another member remembers votes or acknowledgements of this member that this disk
		 * does not have.  So the data here may be old, and a program that has the device
		 * open already must be fenced.  It can be open after a restore from a VM snapshot
		 * with memory, or if the other member was away when this one started.
		 */
		if (rep->owner.token)
			raftblk_replica_fence(rep, 0);
	}
	rep->told.olders = r->recall.olders;
	if (!r->removed && raft_has_left(r, r->id))
		raftblk_replica_removed(rep, rep->now);
	if (r->follow.behind && !rep->told.behind)
		raftblk_replica_event(rep, RAFTBLK_EVENT_BEHIND, 0, 0);
	rep->told.behind = r->follow.behind;
	waits = raft_waits_for_data(r, rep->now);
	if (waits && !rep->told.waits)
		raftblk_replica_event(rep, RAFTBLK_EVENT_WAITS_FOR_DATA, r->leader, 0);
	rep->told.waits = waits;
}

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
	raftblk_replica_event(rep, why, 0, rep->raft.config.index);
	/* Requests that wait here could never complete. */
	raftblk_replica_requests_end(rep, -EIO);
	raftblk_replica_opens_end(rep, -EPERM, 0);
	raftblk_replica_changes_end(rep, -EPERM);
	if (rep->owner.token)
		raftblk_replica_fence(rep, 0);
	rep->raft.device.holding = false;
}

void raftblk_replica_removed(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	if (!rep->raft.removed && !raftblk_replica_halted(rep))
		replica_leave(rep, RAFTBLK_EVENT_REMOVED);
}

bool raftblk_replica_greeted(struct raftblk_replica *rep, u64 now, u32 id,
			     const struct raftblk_greeting *g)
{
	raftblk_replica_wake(rep, now);
	if (rep->raft.removed || raftblk_replica_halted(rep))
		return false;
	if (raft_is_superseded(&rep->raft, now, id, g)) {
		rep->raft.recall.superseded = true;
		replica_leave(rep, RAFTBLK_EVENT_SUPERSEDED);
		return false;
	}
	if (raft_accepts_life(&rep->raft, now, id, g->life)) {
		raftblk_feature_greeted(rep, id, g->features);
		return raftblk_replica_admits(rep, g->features);
	}
	if (raft_copy_found(&rep->raft, now, id, g))
		raftblk_replica_event(rep, RAFTBLK_EVENT_COPY, id, 0);
	return false;
}

void raftblk_replica_connected(struct raftblk_replica *rep, u64 now, u32 id)
{
	raftblk_replica_wake(rep, now);
	raft_peer_connected(&rep->raft, now, id);
	raftblk_lost_retry(rep);
}

void raftblk_replica_resumed(struct raftblk_replica *rep, u64 now, u64 seed)
{
	raftblk_replica_wake(rep, now);
	if (!raftblk_replica_halted(rep))
		raft_resumed(&rep->raft, now, seed);
}

/*
 * Return how much work this member accepts with new entries, in bytes to write to its data area.
 *
 * An entry that zeroes takes only a few bytes in the log, but a device that cannot zero by itself
 * needs a long time to apply it.  So with such a device, a sector to be zeroed counts like a sector
 * of data, and the entries that are not applied may have at most as many bytes as the ring.
 *
 * If everything that may be applied is applied, return at least 1, so that one more entry is
 * accepted, whatever its size.  The older entries may be from an earlier term, and a new leader can
 * commit them only with an entry of its own term.  If this member refused that entry, it could
 * never apply the older ones, and would never accept an entry again.
 */
static u64 work_left(const struct raftblk_replica *rep)
{
	u64 most = rep->log.ring_sectors * 512;

	if (!rep->params.slow_zeroes)
		return ~0ULL;
	if (rep->track.unapplied_bytes < most)
		return most - rep->track.unapplied_bytes;
	return rep->applied.index >= min(rep->raft.commit, rep->log.durable);
}

static void receive_consensus(struct raftblk_replica *rep, u64 now, const struct raftblk_msg *m)
{
	rep->raft.follow.work_left = work_left(rep);
	raft_receive(&rep->raft, now, m);
	if (rep->raft.contradicted) {
		raftblk_replica_event(rep, RAFTBLK_EVENT_REFUSED, m->from, RAFTBLK_DOUBT_COMMITTED);
		raftblk_replica_fault(rep, -EUCLEAN);
		return;
	}
	/*
	 * This member may just have learnt that it has lost entries that it had acknowledged.  Then
	 * a checkpoint has to say so before anything else happens.
	 */
	if (raftblk_loss_is_news(rep))
		rep->save.urgent = true;
	raftblk_replica_track(rep);
	if (m->type == RAFTBLK_MSG_HEARTBEAT)
		raftblk_replica_owner_told(rep, m->status, m->chunk);
}

#define RECEIVER_ROW(type, function) \
	[type] = function

static raftblk_receiver *const receiver[] = { RAFTBLK_RECEIVERS(RECEIVER_ROW) };

static void receive_own(struct raftblk_replica *rep, struct raftblk_msg *m)
{
	int slot = raftblk_config_find(&rep->raft.config, m->from);

	if (m->from == rep->raft.id || m->type >= ARRAY_SIZE(receiver) || !receiver[m->type])
		return;
	/*
	 * Ignore messages from nodes that are not members.  The exception is the leader's answer to
	 * a request to catch up, because the leader may have joined after this member's
	 * configuration was made.
	 */
	if (slot < 0 && (!raftblk_msg_is_boundary(m->type) || m->from != rep->raft.leader))
		return;
	receiver[m->type](rep, slot, m);
}

void raftblk_replica_receive(struct raftblk_replica *rep, u64 now, struct raftblk_msg *m)
{
	u32 i;

	raftblk_replica_wake(rep, now);
	if (!raftblk_replica_halted(rep) && raft_accepts_life(&rep->raft, now, m->from, m->life) &&
	    !raftblk_replica_doubts(rep, m)) {
		if (raftblk_msg_is_consensus(m->type))
			receive_consensus(rep, now, m);
		else
			receive_own(rep, m);
	}
	for (i = 0; m->ent && i < m->nr; i++) {
		rep->ops.put(m->ent[i].payload);
		m->ent[i].payload = NULL;
	}
	rep->ops.put(m->payload);
	m->payload = NULL;
}

void raftblk_replica_log_written(struct raftblk_replica *rep, u64 now, u64 id, int status)
{
	raftblk_disk_ended(rep, now, RAFTBLK_ACT_LOG_WRITE);
	raftblk_serve_io_ended(rep);
	if (status)
		raftblk_replica_fault(rep, status);
	if (raftblk_replica_halted(rep))
		return;
	if (raftblk_log_written(&rep->log, id))
		raft_log_durable(&rep->raft, now);
	raftblk_replica_track(rep);
}

/* ---- consequences of events ---- */

static void replica_settle(struct raftblk_replica *rep)
{
	raftblk_replica_track(rep);
	raftblk_disk_step(rep);
	tell_changes(rep);
	raftblk_replica_owner_step(rep);
	raftblk_feature_step(rep);
	raftblk_replica_changes_step(rep);
	raftblk_replica_requests_expire(rep);
	raftblk_replica_writes_step(rep);
	raftblk_repair_step(rep);
	raftblk_replica_reads_step(rep);
	raftblk_replica_trim(rep);
	raftblk_replica_forget(rep);
	raftblk_catchup_step(rep);
	raftblk_health_step(rep);
}

/*
 * Hand out an event if the size has changed.  It comes before all other actions, so that a program
 * whose open or RESIZE has just succeeded finds the device with its new size.
 */
static bool size_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (rep->told.size == rep->size)
		return false;
	rep->told.size = rep->size;
	a->type = RAFTBLK_ACT_EVENT;
	a->event.type = RAFTBLK_EVENT_RESIZED;
	a->event.a = 0;
	a->event.b = rep->size;
	return true;
}

static bool ended_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (size_next(rep, a))
		return true;
	if (!list_empty(&rep->told.done)) {
		a->type = RAFTBLK_ACT_DONE;
		a->req = list_first_entry(&rep->told.done, struct raftblk_req, link);
		list_del_init(&a->req->link);
	} else if (!list_empty(&rep->told.opened)) {
		a->type = RAFTBLK_ACT_OPENED;
		a->open = list_first_entry(&rep->told.opened, struct raftblk_open, link);
		list_del_init(&a->open->link);
	} else if (!list_empty(&rep->told.changed)) {
		a->type = RAFTBLK_ACT_CHANGED;
		a->change = list_first_entry(&rep->told.changed, struct raftblk_change, link);
		list_del_init(&a->change->link);
	} else {
		return event_next(rep, a);
	}
	return true;
}

static bool log_write_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_log_write *w;

	if (raftblk_catchup_drains(rep) || !raftblk_feature_is_marked(rep))
		return false;
	w = raftblk_log_next_write(&rep->log);
	if (!w)
		return false;
	a->type = RAFTBLK_ACT_LOG_WRITE;
	a->write = w;
	return true;
}

/* Make the next message of consensus or, if there is none, another short question or answer. */
static bool owed_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	u32 i;

	if (raft_poll(&rep->raft, rep->now, ready, m))
		return true;
	for (i = 0; i < rep->raft.config.nr; i++)
		if ((ready & (1U << i)) &&
		    (raftblk_replica_owner_poll(rep, i, m) ||
		     raftblk_replica_read_poll(rep, i, m) || raftblk_grow_poll(rep, i, m) ||
		     raftblk_serve_answer(rep, i, m) || raftblk_mended_poll(rep, i, m) ||
		     raftblk_health_poll(rep, i, m)))
			return true;
	return false;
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
	raftblk_fetch_next,
	raftblk_replica_load_next,
	raftblk_grow_next,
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
		return raftblk_replica_ckpt_next(rep, a);
	for (i = 0; i < ARRAY_SIZE(work); i++) {
		if (rep->idle.work & (1U << i))
			continue;
		if (work[i](rep, a))
			return true;
		rep->idle.work |= 1U << i;
	}
	return false;
}

bool raftblk_replica_next(struct raftblk_replica *rep, u64 now, u32 ready,
			  struct raftblk_action *a)
{
	rep->now = now;
	if (ready != rep->idle.ready)
		rep->idle = (struct raftblk_idle){ .ready = ready };
	for (;;) {
		if (rep->busy && !raftblk_replica_halted(rep)) {
			rep->busy = false;
			replica_settle(rep);
			rep->idle = (struct raftblk_idle){ .ready = ready };
		}
		if (ended_next(rep, a))
			return true;
		if (raftblk_replica_halted(rep))
			return false;
		if (work_next(rep, a)) {
			raftblk_disk_began(rep, a->type);
			return true;
		}
		if (!rep->busy && !rep->told.nr_events)
			return false;
	}
}

u64 raftblk_replica_deadline(const struct raftblk_replica *rep)
{
	return raftblk_replica_halted(rep) ? RAFTBLK_NEVER :
	       min(rep->wake_at, raft_deadline(&rep->raft));
}

/* ---- messages ---- */

/* Return the place of the leader in raft.config.member; -1: none, or this member leads. */
int raftblk_replica_leader_slot(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (!r->leader || r->leader == r->id)
		return -1;
	return max(raftblk_config_find(&r->config, r->leader), -1);
}

void raftblk_replica_msg(const struct raftblk_replica *rep, struct raftblk_msg *m, u8 type,
			 u32 slot)
{
	memset(m, 0, sizeof(*m));
	m->type = type;
	m->from = rep->raft.id;
	m->to = rep->raft.peer[slot].id;
	m->term = rep->raft.term;
	m->life = rep->raft.recall.life;
}
