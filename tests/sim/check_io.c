// SPDX-License-Identifier: GPL-2.0
/*
 * Invariants between the disk and everything else: nothing is answered before it is
 * durable, applied before it is committed, or reused before a checkpoint.  The simulated
 * disk decides what is durable, not the core.
 */
#include "sim.h"

/* ---- messages ---- */

static void check_vote(struct node *n, u64 term, u32 candidate)
{
	u64 room = n->voted_size;

	/* a higher term on disk is enough, because there will be no other vote in this one */
	if (n->stable_term < term || (n->stable_term == term && n->stable_voted_for != candidate))
		LOST("node %u: votes for %u in term %llu, but has (%llu, %u) on disk", n->id,
		     candidate, (unsigned long long)term, (unsigned long long)n->stable_term,
		     n->stable_voted_for);
	while (n->voted_size <= term)
		n->voted_size = n->voted_size ? n->voted_size * 2 : 256;
	if (room != n->voted_size) {
		n->voted = realloc(n->voted, n->voted_size * sizeof(*n->voted));
		assert(n->voted);
		memset(n->voted + room, 0, (n->voted_size - room) * sizeof(*n->voted));
	}
	if (n->voted[term] && n->voted[term] != candidate)
		LOST("node %u: votes for %u and for %llu in term %llu", n->id, candidate,
		     (unsigned long long)n->voted[term], (unsigned long long)term);
	n->voted[term] = candidate;
}

static bool holds(const struct node *n, u64 index)
{
	return index <= n->sh_last && index <= n->dur_last &&
	       (index < n->rep.log.first || n->dur_term[index] == n->sh_term[index]);
}

static void check_ack(struct node *n, const struct raftblk_msg *m)
{
	if (!holds(n, m->index))
		LOST("node %u: acknowledges %llu to %u, which is not on its disk", n->id,
		     (unsigned long long)m->index, m->to);
	if (n->stable_term < m->term)
		LOST("node %u: acknowledges in term %llu, but has term %llu on disk", n->id,
		     (unsigned long long)m->term, (unsigned long long)n->stable_term);
}

/* An acknowledgement says "equal to your log", so compare with the leader that receives it. */
static void check_matched(struct node *n, const struct raftblk_msg *m)
{
	struct node *to = node_in(n->group, m->to);

	if (!to || !to->up || to->rep.raft.role != RAFT_LEADER || to->rep.raft.term != m->term ||
	    m->index < to->rep.log.first || m->index < n->rep.log.first)
		return;
	if (m->index > to->sh_last || to->sh_term[m->index] != n->sh_term[m->index])
		LOST("node %u: acknowledges %llu, which differs from what its leader %u has", n->id,
		     (unsigned long long)m->index, m->to);
}

/* Lost or late messages never cause more repetitions than this. */
#define SENT_IN_VAIN	2000

/* A member without room for the next entry must not be sent it again and again. */
static void check_flood(struct node *n, const struct raftblk_msg *m)
{
	int slot = raftblk_config_find(&n->rep.raft.config, m->to);
	struct flood *f = &n->flood[max(slot, 0)];
	u64 match = slot < 0 ? 0 : n->rep.raft.peer[slot].match;

	if (f->match != match || sim.now > f->since + ELECTION)
		*f = (struct flood){ .match = match, .since = sim.now };
	if (m->nr && ++f->nr > SENT_IN_VAIN)
		sim_fail("node %u: sends the same entries behind %llu to node %u over and over",
			 n->id, (unsigned long long)match, m->to);
}

void check_send(struct node *n, const struct raftblk_msg *m)
{
	if (m->from != n->id)
		sim_fail("node %u: sends in the name of %u", n->id, m->from);
	switch (m->type) {
	case RAFTBLK_MSG_VOTE_REQ:
		check_vote(n, m->term, n->id);
		break;
	case RAFTBLK_MSG_VOTE_RESP:
		if (!m->status)
			check_vote(n, m->vote_resp.asked_term, m->to);
		sim.count->promises += !!m->index;
		break;
	case RAFTBLK_MSG_SUFFIX:
		check_vote(n, m->term, m->to);
		COUNT(suffixes);
		break;
	case RAFTBLK_MSG_APPEND_RESP:
		if (m->ack.reject)
			break;
		check_ack(n, m);
		check_matched(n, m);
		break;
	case RAFTBLK_MSG_HEARTBEAT_RESP:
		if (m->index)
			check_ack(n, m);
		check_matched(n, m);
		break;
	case RAFTBLK_MSG_SUBMIT:
		COUNT(submits);
		break;
	case RAFTBLK_MSG_APPEND:
		check_flood(n, m);
		if (m->nr && m->index + m->nr > n->sh_last)
			LOST("node %u: sends entries beyond its log", n->id);
		break;
	default:
		break;
	}
}

/* ---- records ---- */

void check_log_write(struct node *n, const struct raftblk_log_write *w, u64 sectors)
{
	struct raftblk_log *log = &n->rep.log;
	struct record *r = &n->rec[n->rec_tail++ % NODE_RECORDS];
	u64 needed;
	u32 i;

	if (n->rec_tail - n->rec_head > RAFTBLK_LOG_WRITES)
		LOST("node %u: too many records on their way", n->id);
	memset(r, 0, sizeof(*r));
	r->id = w->id;
	r->pos = w->pos;
	r->sectors = sectors;
	r->first = w->first;
	r->nr = w->nr;
	r->durable_pos = raftblk_log_durable_pos(log);
	for (i = 0; i < w->nr; i++)
		r->term[i] = raftblk_log_term(log, w->first + i);
	/*
	 * a leader sends nothing before it was elected in its term; the last entry has the
	 * highest
	 */
	if (r->term[w->nr - 1] > n->stable_term)
		LOST("node %u: writes entries of term %llu to the log, but has %llu on disk", n->id,
		     (unsigned long long)r->term[w->nr - 1], (unsigned long long)n->stable_term);
	needed = min(n->ckpt_slot[0].replay_pos, n->ckpt_slot[1].replay_pos);
	if (max(w->pos + sectors, w->clear_pos + w->clear_sectors) > needed + log->ring_sectors)
		LOST("node %u: record at %llu overwrites what recovery needs (%llu)", n->id,
		     (unsigned long long)w->pos, (unsigned long long)needed);
}

static void record_landed(struct node *n, const struct record *r)
{
	u32 i;

	for (i = 0; i < r->nr; i++)
		n->dur_term[r->first + i] = r->term[i];
	n->dur_last = r->first + r->nr - 1;
	n->disk_evidence = max(n->disk_evidence, r->durable_pos);
}

/* Records count in order, because recovery does not find one behind a hole. */
void check_log_landed(struct node *n, u64 id)
{
	u64 i;

	for (i = n->rec_head; i < n->rec_tail; i++)
		if (n->rec[i % NODE_RECORDS].id == id)
			n->rec[i % NODE_RECORDS].done = true;
	while (n->rec_head < n->rec_tail && n->rec[n->rec_head % NODE_RECORDS].done)
		record_landed(n, &n->rec[n->rec_head++ % NODE_RECORDS]);
}

void check_vote_landed(struct node *n, const struct raftblk_vote *v)
{
	const struct raftblk_vote *other = &n->vote_slot[!(v->generation & 1)];

	if (v->term < other->term)
		LOST("node %u: term on disk goes back", n->id);
	n->vote_slot[v->generation & 1] = *v;
	n->stable_term = other->term;
	n->stable_voted_for = other->voted_for;
	n->disk_evidence = max(n->disk_evidence, v->durable_pos);
}

/* ---- apply and checkpoint ---- */

static bool overlap(const struct raftblk_entry *a, const struct raftblk_entry *b)
{
	return raftblk_entry_is_data(a) && raftblk_entry_is_data(b) &&
	       raftblk_entry_overlaps(a, b->sector, b->nsect);
}

static void check_apply_order(struct node *n, u64 index, const struct raftblk_entry *e)
{
	u32 i;

	for (i = 0; i < ARRAY_SIZE(n->applying); i++) {
		struct raftblk_entry *o;

		if (!n->applying[i])
			continue;
		o = raftblk_log_entry(&n->rep.log, n->applying[i]);
		if (o && overlap(o, e))
			LOST("node %u: applies %llu while %llu, which overlaps, is on its way", n->id,
			     (unsigned long long)index, (unsigned long long)n->applying[i]);
	}
}

void check_apply(struct node *n, u64 index, const struct raftblk_entry *e)
{
	u32 i;

	if (index > n->rep.raft.commit || index > check_committed(n->group))
		LOST("node %u: applies %llu, which is not committed", n->id,
		     (unsigned long long)index);
	if (index > n->sh_last || n->sh_term[index] != e->term || !holds(n, index))
		LOST("node %u: applies %llu, which is not durable here", n->id,
		     (unsigned long long)index);
	check_apply_order(n, index, e);
	for (i = 0; i < ARRAY_SIZE(n->applying); i++) {
		if (!n->applying[i]) {
			n->applying[i] = index;
			return;
		}
	}
	LOST("node %u: too many entries on their way to the data area", n->id);
}

/* Does each sector of the entry have its data or newer data? */
static bool is_applied(const struct node *n, u64 index, const struct raftblk_entry *e)
{
	u32 newer = 0;
	u64 i;

	for (i = e->sector; i < e->sector + e->nsect; i++) {
		if (n->newest[i] < index)
			return false;
		newer += n->newest[i] > index;
	}
	if (newer == e->nsect)
		COUNT(applies_spared);
	return true;
}

/* Find out up to where everything is applied.  Entries that change no data need no apply. */
static void applied_advance(struct node *n)
{
	for (;;) {
		u64 next = n->applied_to + 1;
		struct raftblk_entry *e = raftblk_log_entry(&n->rep.log, next);

		if (!e || next > n->rep.raft.commit)
			return;
		if (raftblk_entry_is_data(e) && !node_is_witness(n) && !is_applied(n, next, e))
			return;
		n->applied_to = next;
	}
}

/* Return what a flush that is submitted now will make durable. */
u64 check_flush(struct node *n)
{
	applied_advance(n);
	return n->applied_to;
}

void check_applied(struct node *n, u64 index, struct raftblk_run range)
{
	u64 i;

	for (i = 0; i < ARRAY_SIZE(n->applying); i++)
		if (n->applying[i] == index)
			n->applying[i] = 0;
	for (i = range.sector; i < range.sector + range.nsect; i++) {
		if (n->newest[i] > index)
			LOST("node %u: applies %llu over %llu, which is newer", n->id,
			     (unsigned long long)index, (unsigned long long)n->newest[i]);
		n->newest[i] = index;
	}
	applied_advance(n);
}

/* Is there an operation on data in (from, to]? */
static bool data_between(struct node *n, u64 from, u64 to)
{
	for (from++; from <= to; from++) {
		struct raftblk_entry *e = raftblk_log_entry(&n->rep.log, from);

		if (!e || raftblk_entry_is_data(e))
			return true;
	}
	return false;
}

void check_ckpt_write(struct node *n, const struct raftblk_ckpt *c)
{
	struct raftblk_writers writers;

	raftblk_writers_load(&writers, &c->applied);
	writers_check(n, &writers, c->applied.index);
	if (check_ckpt_begins(n, c)) {
		if (check_committed_term(n->group, c->boundary.index) != c->boundary.term)
			LOST("node %u: begins to catch up behind (%llu, %llu), which is not committed",
			     n->id, (unsigned long long)c->boundary.index,
			     (unsigned long long)c->boundary.term);
		return;
	}
	if (c->applied.index > n->rep.raft.commit)
		LOST("node %u: checkpoint at %llu, commit is %llu", n->id,
		     (unsigned long long)c->applied.index, (unsigned long long)n->rep.raft.commit);
	if (c->applied.index > n->flushed && data_between(n, n->flushed, c->applied.index))
		LOST("node %u: checkpoint says applied up to %llu, but only %llu is flushed", n->id,
		     (unsigned long long)c->applied.index, (unsigned long long)n->flushed);
	if (c->applied.index < n->disk_ckpt_index)
		LOST("node %u: checkpoint goes back", n->id);
	if (c->applied.index > n->dur_last)
		LOST("node %u: checkpoint at %llu, but only %llu is durable", n->id,
		     (unsigned long long)c->applied.index, (unsigned long long)n->dur_last);
}

void check_ckpt_landed(struct node *n, const struct raftblk_ckpt *c)
{
	n->ckpt_slot[c->generation & 1] = *c;
	n->disk_ckpt_index = c->applied.index;
	n->disk_evidence = max(n->disk_evidence, c->durable_pos);
	n->incomplete = (n->ckpt_slot[0].flags | n->ckpt_slot[1].flags) & RAFTBLK_CKPT_F_INCOMPLETE;
}

/* Is this the checkpoint that begins a catch-up? */
bool check_ckpt_begins(const struct node *n, const struct raftblk_ckpt *c)
{
	return (c->flags & RAFTBLK_CKPT_F_INCOMPLETE) && c->boundary.index != n->boundary;
}

/* The log was replaced by an empty one, so empty the simulator's copies of it as well. */
void check_log_reset(struct node *n, u64 index, u64 term)
{
	u32 i;

	if (n->rep.catchup.nr_todo > 1)
		COUNT(catchups_again);
	/* Only a volume without the table of writers may carry out a write twice. */
	if (!n->rep.writers.stored && !list_empty(&ini_of(n)->write.waiting))
		sim.redone = true;
	shadow_grow(n, index + 1);
	n->boundary = index;
	n->sh_first = index + 1;
	n->sh_head = n->rep.log.head_pos;
	n->sh_last = index;
	n->sh_term[index] = term;
	n->dur_last = index;
	n->dur_term[index] = term;
	n->commit = index;
	n->flushed = index;
	n->applied_to = index;
	n->rec_head = n->rec_tail;
	for (i = 0; i < NODE_RECORDS; i++)
		n->rec[i].first = 0;
	memset(n->newest, 0, sim.set.volume_max * sizeof(*n->newest));
	memset(n->applying, 0, sizeof(n->applying));
}

/* ---- requests ---- */

void check_done(struct node *n, const struct raftblk_req *req)
{
	if (req->op == RAFTBLK_REQ_READ || req->status)
		return;
	if (!req->index || req->index > check_committed(n->group))
		LOST("node %u: a write is done that is not committed (index %llu)", n->id,
		     (unsigned long long)req->index);
}

/* After a clean stop, damage of a durable record must not pass for a torn write. */
void check_stopped(struct node *n)
{
	const struct raftblk_replica *rep = &n->rep;

	if (rep->fault || rep->raft.removed || rep->save.urgent || rep->scrub.left)
		return;
	if (n->disk_evidence < raftblk_log_durable_pos(&rep->log))
		sim_fail("node %u: has stopped, but its disk does not say how far the log is durable",
			 n->id);
}
