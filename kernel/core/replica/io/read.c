// SPDX-License-Identifier: GPL-2.0
/*
 * Reads.  A read sees every write that completed before it was submitted.
 *
 * So this member has to be certain that its commit index covers those writes.  A leader is certain
 * while it leads.  Any other member asks the leader for the leader's commit index, and waits until
 * its own commit index is as high (ReadIndex, section 6.4 of the Raft thesis).  Then the read gets
 * data from the data area, and from memory where committed entries are not applied yet.  If this
 * member's copy is of no use, or it has no leader, another member reads for it.
 */
#include "io.h"

/* ---- the pieces of a read ---- */

/* Cut segment @i in two at sector @at, which is inside it.  Return false if there is no room. */
static bool segment_split(struct raftblk_req *req, u32 i, u64 at)
{
	struct raftblk_segment *s = &req->segment[i];

	if (req->nr_segments == RAFTBLK_READ_SEGMENTS)
		return false;
	memmove(s + 1, s, (req->nr_segments - i) * sizeof(*s));
	req->nr_segments++;
	s[0].nsect = at - s[0].sector;
	s[1].nsect -= s[0].nsect;
	s[1].sector = at;
	return true;
}

/*
 * Use the data of @piece for the sectors of the read that have no data yet.  So the caller begins
 * with the newest piece.  Return false if the read needs data of @piece that is not in memory
 * (neither payload nor zero), or would have too many segments.
 */
bool raftblk_read_lay(struct raftblk_req *req, const struct raftblk_segment *piece)
{
	u32 i;

	for (i = 0; i < req->nr_segments; i++) {
		struct raftblk_segment *s = &req->segment[i];
		u64 from = max(s->sector, piece->sector);
		u64 end = min(s->sector + s->nsect, piece->sector + piece->nsect);

		if (s->payload || s->zero || from >= end)
			continue;
		if (!piece->payload && !piece->zero)
			return false;
		if (s->sector < from) {
			if (!segment_split(req, i, from))
				return false;
			continue;	/* the second half comes next */
		}
		if (end < s->sector + s->nsect && !segment_split(req, i, end))
			return false;
		s->payload = piece->payload;
		s->offset = piece->offset + (from - piece->sector) * 512;
		s->zero = piece->zero;
	}
	return true;
}

static bool read_overlay(struct raftblk_replica *rep, struct raftblk_req *req)
{
	struct raftblk_segment piece = {};
	const struct raftblk_entry *e;
	u64 i;

	/*
	 * All attempts of a read use the same commit index, req->index.  Newer entries are
	 * concurrent with the read, so it need not see them.  If it did, a steady stream of small
	 * writes could cut the read into too many pieces at each attempt.
	 */
	if (!req->index)
		req->index = rep->raft.commit;
	if (rep->followed >= req->index &&
	    !raftblk_replica_is_pending(rep, req->sector, req->nsect))
		return true;
	/*
	 * Begin with the newest entry, because the read has to return the newest data.  Include
	 * entries that are being applied, because the device may not have their data yet.
	 */
	for (i = min(req->index, rep->raft.commit); i > rep->applied.index; i--) {
		e = raftblk_log_entry(&rep->log, i);
		if (!e || !raftblk_entry_is_data(e) ||
		    !raftblk_entry_overlaps(e, req->sector, req->nsect))
			continue;
		piece.sector = e->sector;
		piece.nsect = e->nsect;
		piece.zero = !e->bytes;
		piece.payload = e->payload;
		if (!raftblk_read_lay(req, &piece))
			return false;
	}
	return true;
}

static void read_plan(struct raftblk_replica *rep, struct raftblk_req *req)
{
	u32 i;

	if (!req->peer && raftblk_ban_is_committed(rep, rep->raft.id)) {
		raftblk_req_end(&rep->ini, req, -EIO);
		return;
	}
	/* This member may no longer learn that its right has ended. */
	if (!req->peer && rep->ini.move.wanted)
		return;
	/*
	 * If the disk hangs, let the read wait here, where a time-out can end it.  A read that was
	 * sent to the disk cannot end before the disk answers, because until then the disk may
	 * write into the reader's pages.
	 */
	if (rep->raft.stuck.disk || (req->term && raftblk_lend(rep, req)))
		return;
	/*
	 * If the volume has just grown, wait until the RESIZE entry is applied.  A checkpoint has
	 * the applied size, so it cannot name lost blocks beyond that.
	 */
	if (!rep->read.room || req->sector + req->nsect > rep->applied.volume_sectors) {
		/* Time that is spent waiting for the disk does not count, so set a new deadline. */
		req->deadline = raftblk_req_deadline(&rep->ini, req);
		return;
	}
	req->nr_segments = 1;
	req->segment[0] = (struct raftblk_segment){
		.sector = req->sector,
		.nsect = req->nsect,
	};
	if (!read_overlay(rep, req)) {
		req->nr_segments = 0;	/* no references were taken yet */
		rep->read.needs_apply = true;
		return;
	}
	for (i = 0; i < req->nr_segments; i++)
		if (req->segment[i].payload)
			rep->ops.get(req->segment[i].payload);
	list_move_tail(&req->link, &rep->ini.read.planned);
	rep->read.room--;
}

/* ---- when a read may be served ---- */

static void read_again(struct raftblk_replica *rep, struct raftblk_req *req)
{
	list_move_tail(&req->link, &rep->ini.read.waiting);
	raftblk_read_restart(&rep->ini, req);
}

void raftblk_reads_take_back(struct raftblk_replica *rep)
{
	struct raftblk_req *req, *n;

	raftblk_broken_restart(rep);
	list_for_each_entry_safe(req, n, &rep->ini.read.planned, link)
		read_again(rep, req);
}

/*
 * Leader: until when may reads ignore the entries that are not committed?
 *
 * On a shared volume, an entry that has been open for long may be from a machine that has
 * died.  It must not take effect after others have read what that machine left (rule 24).
 */
static u64 open_entries_ignored_until(const struct raftblk_replica *rep)
{
	u32 now_ms = div64_u64(rep->now, RAFTBLK_NSEC_PER_MSEC);
	const struct raftblk_entry *e;
	u64 age;

	if (!rep->writers.shared || rep->raft.commit == rep->log.last)
		return RAFTBLK_NEVER;
	e = raftblk_log_look(&rep->log, rep->raft.commit + 1);
	age = (u64)(u32)(now_ms + 1 - e->at_ms) * RAFTBLK_NSEC_PER_MSEC;
	return rep->now + raftblk_late_ns(rep) - min(age, raftblk_late_ns(rep));
}

/* Leader: return the entry that must be committed before a read that begins now, or 0. */
static u64 read_floor(const struct raftblk_replica *rep)
{
	return rep->now < open_entries_ignored_until(rep) ? 0 : rep->log.last;
}

/*
 * This member leads, so the read waits until that is confirmed.  All reads that need a new
 * confirmation share one.  @round is its number, or 0 if there is none yet.
 */
static void read_step_lead(struct raftblk_replica *rep, struct raftblk_req *req, u64 *round)
{
	struct raft *r = &rep->raft;

	if (req->state == RAFTBLK_REQ_LENT)
		return;
	if (req->term != r->term) {
		raftblk_read_restart(&rep->ini, req);
		req->term = r->term;
		req->index = read_floor(rep);
	}
	if (!req->round) {
		if (!*round)
			*round = raft_read_begin(r, rep->now);
		req->round = *round;
	}
	if (!raft_read_confirmed(r, rep->now, req->round) || r->commit < req->index)
		return;
	if (req->state == RAFTBLK_REQ_RECHECK)
		raftblk_req_end(&rep->ini, req, 0);
	else
		read_plan(rep, req);
}

/*
 * Another member leads, so the read needs the leader's commit index.  All reads that need a new
 * READ_REQ share one.  @ctx is the ctx of this READ_REQ, or 0 if there is none yet.
 */
static void read_step_follow(struct raftblk_replica *rep, struct raftblk_req *req, u64 *ctx)
{
	/* Start again if this member led before, or if the READ_REQ is no longer valid. */
	if (req->term || (!req->index && req->round != rep->read.asked))
		raftblk_read_restart(&rep->ini, req);
	if (!req->round && (*ctx || !rep->read.asked)) {
		/* The answer to an older READ_REQ may lack later writes, so send a new one. */
		if (!*ctx) {
			*ctx = ++rep->ini.ctx;
			rep->read.asked = *ctx;
			rep->read.ask_at = rep->now;
		}
		req->round = *ctx;
	}
	if (req->index && rep->raft.commit >= req->index)
		read_plan(rep, req);
}

/* Does any read still wait for the answer to the last READ_REQ? */
static bool remote_wanted(const struct raftblk_replica *rep)
{
	const struct raftblk_req *req;

	list_for_each_entry(req, &rep->ini.read.waiting, link)
		if (!req->term && req->round == rep->read.asked)
			return true;
	return false;
}

/* A read for another machine cannot be passed on, so it needs this disk, however slow that is. */
static bool spares_slow_disk(const struct raftblk_replica *rep)
{
	return raftblk_disk_is_slow(rep) && raftblk_replica_forwards(rep) && rep->raft.leader &&
	       !rep->served.nr;
}

/* Decide whether another member reads for this one. */
static bool reads_are_remote(struct raftblk_replica *rep)
{
	bool remote = raftblk_copy_is_unfit(rep) || spares_slow_disk(rep) ||
		      (!rep->raft.leader && raftblk_helper_slot(&rep->ini) >= 0);

	if (likely(!remote && !rep->ini.read.remote))
		return false;
	raftblk_reads_set_remote(&rep->ini, remote);
	rep->read.asked = 0;
	return remote;
}

void raftblk_replica_reads_step(struct raftblk_replica *rep)
{
	bool leads = raft_leads(&rep->raft);
	struct raftblk_req *req, *n;
	u64 fresh = 0;

	rep->read.needs_apply = false;
	if (rep->lend.any)
		raftblk_lend_step(rep);
	if (!leads && rep->served.nr && !raftblk_follower_serves(rep))
		raftblk_served_drop(rep);
	if ((!leads || rep->ini.read.remote) && reads_are_remote(rep))
		return;
	/* Limit how many reads are in flight.  This function runs again when one ends. */
	rep->read.room = 0;
	if (list_empty(&rep->ini.read.planned) && rep->disk.reads.busy < RAFTBLK_READ_DEPTH)
		rep->read.room = RAFTBLK_READ_DEPTH - rep->disk.reads.busy;
	/*
	 * Reads wait while this member catches up, because some parts of its data area are older
	 * than others (rule 16).
	 */
	if (rep->raft.incomplete || raftblk_catchup_drains(rep)) {
		rep->read.asked = 0;
		return;
	}
	/*
	 * Reads wait if this leader has not committed an entry of its term yet, because it is not
	 * known yet which earlier writes are committed.  If only the leader writes, an owner's
	 * reads wait for leadership as its writes do.
	 */
	if (!leads && (rep->raft.role == RAFT_LEADER ||
		       (rep->ini.owner.token && raftblk_only_leader_writes(rep)))) {
		rep->read.asked = 0;
		return;
	}
	if (leads || !remote_wanted(rep))
		rep->read.asked = 0;
	list_for_each_entry_safe(req, n, &rep->ini.read.waiting, link) {
		if (leads)
			read_step_lead(rep, req, &fresh);
		else
			read_step_follow(rep, req, &fresh);
	}
}

bool raftblk_replica_read_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, &rep->ini.read.planned, link) {
		/* If the disk would return old data, treat that like a read error. */
		if (raftblk_lost_hides(rep, req)) {
			rep->ini.busy = true;
			if (!raftblk_broken_add(rep, req))
				raftblk_req_end(&rep->ini, req, -EIO);
			continue;
		}
		req->state = RAFTBLK_REQ_READING;
		req->sent_at = rep->now;
		list_move_tail(&req->link, &rep->ini.read.reading);
		a->type = RAFTBLK_ACT_READ;
		a->req = req;
		return true;
	}
	return false;
}

/*
 * The data has arrived.  This member led when it sent the read to the disk.  The data counts only
 * if it still leads now.  The check before the read is not enough, because any time may have passed
 * between that check and the read itself (rule 5).
 */
static void read_recheck(struct raftblk_replica *rep, struct raftblk_req *req)
{
	struct raft *r = &rep->raft;

	list_move_tail(&req->link, &rep->ini.read.waiting);
	if (req->term != r->term || !raft_leads(r)) {
		raftblk_read_restart(&rep->ini, req);
	} else if (raft_lease_valid(r, rep->now)) {
		raftblk_req_end(&rep->ini, req, 0);
	} else {
		req->state = RAFTBLK_REQ_RECHECK;
		req->round = 0;
	}
}

void raftblk_replica_read_done(struct raftblk_replica *rep, u64 now, struct raftblk_req *req,
			       int status)
{
	raftblk_disk_ended(rep, now, RAFTBLK_ACT_READ);
	raftblk_serve_io_ended(rep);
	raftblk_lend_own_read_ended(rep, req);
	if (req->peer && (raftblk_replica_halted(rep) || rep->raft.removed || status == -ENOMEM)) {
		raftblk_req_end(&rep->ini, req, -EAGAIN);
	} else if (!req->peer && rep->ini.move.done) {
		raftblk_req_end(&rep->ini, req, -EAGAIN);
	} else if (!req->peer && raftblk_move_is_due(&rep->ini) && !rep->ini.owner.fenced) {
		read_again(rep, req);
	} else if ((rep->ini.owner.fenced && !req->peer) || rep->raft.removed ||
		   (rep->fault && !raftblk_replica_is_diskless(rep))) {
		raftblk_req_end(&rep->ini, req, -EIO);
	} else if (rep->ini.stopping) {
		raftblk_req_end(&rep->ini, req, -ESHUTDOWN);
	} else if (rep->fault) {
		read_again(rep, req);
	} else if (status) {
		if (!raftblk_broken_add(rep, req))
			raftblk_req_end(&rep->ini, req, status);
	} else if (req->term) {
		read_recheck(rep, req);
	} else {
		raftblk_req_end(&rep->ini, req, 0);
	}
}

/* ---- reads that go past the replica ---- */

/*
 * Must all reads go through the replica now?  Yes while chunks are sent to other members, and
 * during verify and repair.  These have to know about each read, because they give way to reads or
 * work on the same blocks.
 */
static bool gate_is_watched(const struct raftblk_replica *rep)
{
	return rep->now < rep->pace.min_at || !raftblk_serve_is_idle(rep) ||
	       raftblk_repair_is_active(rep) || rep->verify.state != RAFTBLK_VERIFY_OFF;
}

void raftblk_replica_gate(const struct raftblk_replica *rep, struct raftblk_read_gate *gate)
{
	const struct raft *r = &rep->raft;

	*gate = (struct raftblk_read_gate){ .term = r->term };
	if (raftblk_replica_halted(rep) || rep->ini.owner.fenced || r->removed || r->incomplete ||
	    r->stuck.disk || raftblk_replica_is_witness(rep) || raftblk_catchup_drains(rep) ||
	    raftblk_ban_is_committed(rep, r->id) || rep->ini.move.wanted)
		return;
	gate->until = raft_lease_until(r, rep->now);
	if (rep->super.shard && gate->until)
		gate->epoch = raftblk_near_epoch(rep);
	if (rep->writers.shared && gate->until)
		gate->until = min(gate->until, open_entries_ignored_until(rep));
	gate->clean = gate->until && rep->followed >= r->commit &&
		      rep->applied.volume_sectors == rep->ini.size && !gate_is_watched(rep) &&
		      !raftblk_lost_is_stale(rep);
	gate->lend = gate->clean ? raftblk_lend_room(rep) : 0;
}

/* ---- asking for the commit index ---- */

void raftblk_read_ask_now(struct raftblk_replica *rep)
{
	rep->read.ask_at = 0;
}

bool raftblk_replica_read_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raft *r = &rep->raft;

	if (rep->read.asked && r->peer[slot].id == r->leader &&
	    raftblk_due(rep, rep->read.ask_at)) {
		rep->read.ask_at = rep->now + RAFTBLK_ASK_NS;
		raftblk_replica_msg(rep, m, RAFTBLK_MSG_READ_REQ, slot);
		m->ctx = rep->read.asked;
		return true;
	}
	if (!rep->owed[slot].read.ctx ||
	    !raft_read_confirmed(r, rep->now, rep->owed[slot].read.round) ||
	    r->commit < min(rep->owed[slot].read.index, rep->log.last))
		return false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_READ_RESP, slot);
	m->ctx = rep->owed[slot].read.ctx;
	rep->owed[slot].read.ctx = 0;
	/* The commit index covers all writes that had completed when the READ_REQ arrived. */
	m->index = r->commit;
	if (rep->ini.borrows)
		m->read_resp = raftblk_roster_age(rep);
	return true;
}

void raftblk_receive_read_req(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	/* Only a leader answers.  The READ_REQ will be repeated. */
	if (!raft_leads(&rep->raft))
		return;
	/*
	 * If the READ_REQ was repeated, a round of heartbeats for it is running already.  If each
	 * repetition began a new round, none might ever be confirmed.
	 */
	if (rep->owed[slot].read.ctx == m->ctx)
		return;
	rep->owed[slot].read.ctx = m->ctx;
	rep->owed[slot].read.index = read_floor(rep);
	rep->owed[slot].read.round = raft_read_begin(&rep->raft, rep->now);
}

void raftblk_receive_read_resp(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_req *req;

	/*
	 * The answer is valid no matter who leads now.  Its sender still led after the READ_REQ was
	 * sent, so m->index covers all writes that had completed before the READ_REQ.
	 */
	if (!rep->read.asked || m->ctx != rep->read.asked)
		return;
	raft_commit_told(&rep->raft, m);
	rep->read.asked = 0;
	if (rep->ini.borrows && raftblk_roster_lags(rep, &m->read_resp))
		raftblk_follower_withdraws(rep);
	list_for_each_entry(req, &rep->ini.read.waiting, link)
		if (!req->term && req->round == m->ctx)
			req->index = max_t(u64, m->index, 1);
}
