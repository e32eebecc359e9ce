// SPDX-License-Identifier: GPL-2.0
/*
 * States repeat only if times, counters and positions on disk do.  So after each event, this file
 * sets them to fixed values.  It also clears the fields that the member's role does not read.  A
 * field that it does not know stays as it is, which can only make the search larger.
 *
 * The fixed times say: each time-out is due, no vote is withheld, and each peer has just answered.
 */
#include "votes.h"

static void entry_clear(struct raftblk_entry *e)
{
	struct raftblk_entry was = *e;

	memset(e, 0, sizeof(*e));
	e->term = was.term;
	e->at_ms = was.term && bounds->old_image ? NOW / RAFTBLK_NSEC_PER_MSEC : 0;
	e->op = was.op;
	e->sector = was.sector;
	e->nsect = was.nsect;
	e->bytes = was.bytes;
	e->crc = was.crc;
	e->payload = payload_shared(was.payload);
}

static void entries_clear(struct raftblk_entry *slot, u64 first, u64 last)
{
	u64 i;

	for (i = first; i < first + ENTRIES_MAX; i++)
		if (i <= last)
			entry_clear(&slot[i % ENTRIES_MAX]);
		else
			memset(&slot[i % ENTRIES_MAX], 0, sizeof(*slot));
}

static void log_clear(struct raftblk_log *log)
{
	u64 i;

	entries_clear(log->slot, log->first, log->last);
	log->head_pos = 0;
	log->tail_pos = 0;
	log->tail_crc = 0;
	log->next_write_id = 1;
	memset(log->write, 0, sizeof(log->write));
	log->trim_next = 0;
	log->cut_from = 0;
	log->pending_sectors = 0;
	for (i = log->staged + 1; i <= log->last; i++)
		log->pending_sectors += raftblk_entry_sectors(raftblk_log_entry(log, i)->bytes, 1);
}

static void peer_clear_times(struct raft_peer *p)
{
	p->probe_at = 0;
	p->progress_at = bounds->probes ? 0 : NOW;
	p->heartbeat_at = 0;
	p->lag_since = 0;
	p->asked_at = 0;
	p->took_part_at = 0;
	p->heard_at = NOW;
	p->lease_at = bounds->old_image && p->lease_at != NOW ? 1 : NOW;
	p->stored = 0;
	p->stored_at = 0;
	p->inflight_bytes = 0;
	p->heartbeat.round = 0;
	p->heartbeat.sent_at = NOW;
	memset(&p->recall, 0, sizeof(p->recall));
	p->recall.told = true;
	p->owe.vote_req = false;
	p->owe.heartbeat = false;
}

static void peer_clear_unread(const struct raft *r, struct raft_peer *p)
{
	if (!p->owe.vote_resp)
		memset(&p->vote_resp, 0, sizeof(p->vote_resp));
	if (!p->append_resp.reject)
		memset(&p->append_resp, 0, sizeof(p->append_resp));
	if (p->gives.term != r->term || r->leader)
		memset(&p->gives, 0, sizeof(p->gives));
	if (r->role == RAFT_FOLLOWER || r->role == RAFT_LEADER)
		memset(&p->vote, 0, sizeof(p->vote));
	/* These say only whom a candidate asks again, and when it stands again. */
	p->vote.refused &= r->role == RAFT_CANDIDATE && bounds->prevote;
	p->vote.hopeless = false;
	p->vote.claims = 0;
	p->claimed = 0;
	/* This matters only if a follower refuses entries that it has acknowledged. */
	if (!bounds->probes)
		p->probe_sent = false;
	if (r->role == RAFT_LEADER && p->id != r->id)
		return;
	raft_lead_probe(p, p->gives.term ? p->next : 0);
	p->match = 0;
	p->counted = 0;
	p->gap = 0;
	p->incomplete = false;
	p->lease_at = bounds->old_image ? 1 : NOW;
}

/* The witness is awake, and may always get the newest boundary. */
static void witness_clear(struct raft *r)
{
	bool names = r->role == RAFT_LEADER && !raft_is_witness(r);

	r->witness.awake = true;
	r->witness.refresh_at = RAFT_NEVER;
	raft_set_pool(r, 0);
	if (names && bounds->skips)
		raft_set_boundary(r, r->commit, r->commit);
	if (names)
		raft_lease_renew(r);
}

static void raft_clear(struct raft *r)
{
	u32 i;

	r->vote_wanted = !raft_vote_is_durable(r);
	r->vote_durable = 0;
	r->lead = (struct raft_lead){
		.term_start = r->lead.term_start, .transfer_to = r->lead.transfer_to,
	};
	r->election = (struct raft_election){
		.by_transfer = r->election.by_transfer, .random = 1,
	};
	r->recall = (struct raft_recall){ .life = 1, .sure = true };
	r->stuck = (struct raft_stuck){ .moved_at = NOW };
	raft_patience_reset(r);
	memset(&r->witness, 0, sizeof(r->witness));
	r->follow.work_left = ~0ULL;
	r->config_gen = 0;
	r->poll_turn = 0;
	memset(&r->incoming, 0, sizeof(r->incoming));
	for (i = r->past.nr; i < RAFT_CONFIG_HISTORY; i++)
		memset(&r->past.config[i], 0, sizeof(r->past.config[i]));
	if (r->role != RAFT_CANDIDATE)
		raft_paxos_begin(r);
	if (!r->incomplete)
		r->boundary = (struct raftblk_point){ };
	for (i = 0; i < raft_nr_peers(r); i++) {
		peer_clear_times(&r->peer[i]);
		peer_clear_unread(r, &r->peer[i]);
	}
	memset(&r->peer[i], 0, (MEMBERS_MAX + 1 - i) * sizeof(r->peer[0]));
	if (bounds->pool)
		witness_clear(r);
}

void member_clear(void)
{
	raft_clear(&member.raft);
	log_clear(&member.log);
	entries_clear(member.disk.entry, member.disk.base.index + 1, member.disk.last);
	if (!member.disk.incomplete)
		member.disk.boundary = (struct raftblk_point){ };
}

void message_clear(struct message *message)
{
	entries_clear(message->ent, 0, ENTRIES_MAX - 1);
}
