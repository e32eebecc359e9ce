// SPDX-License-Identifier: GPL-2.0
/*
 * Machines that use the volume through this one: what they wish, and what they are told.  Their
 * side is in forward.c.
 */
#include "io.h"

struct raftblk_sender *raftblk_sender_find(struct raftblk_replica *rep, u32 node)
{
	struct raftblk_sender *s;

	raftblk_for_each(s, rep->senders.sender)
		if (s->node == node)
			return s;
	return NULL;
}

/* Give @node the place of the sender that has been silent for longest. */
static struct raftblk_sender *sender_add(struct raftblk_replica *rep, u32 node)
{
	struct raftblk_sender *s, *place = NULL;

	raftblk_for_each(s, rep->senders.sender)
		if (!s->queued && (!place || s->heard_at < place->heard_at))
			place = s;
	if (place)
		*place = (struct raftblk_sender){ .node = node };
	return place;
}

static bool is_heard(const struct raftblk_replica *rep, const struct raftblk_sender *s)
{
	return s->node && rep->now < s->heard_at + rep->raft.params.election_ns;
}

bool raftblk_sender_is_heard(struct raftblk_replica *rep, u32 node)
{
	const struct raftblk_sender *s = raftblk_sender_find(rep, node);

	return s && is_heard(rep, s);
}

void raftblk_sender_turn_away(struct raftblk_replica *rep, u32 node)
{
	struct raftblk_sender *s = raftblk_sender_find(rep, node);

	if (s)
		s->turned_away = true;
}

static bool may_ask_again(const struct raftblk_replica *rep, const struct raftblk_sender *s)
{
	return s->turned_away && rep->served.nr <= ARRAY_SIZE(rep->served.read) / 2 &&
	       rep->served.bytes <= RAFTBLK_SERVED_BYTES / 2;
}

bool raftblk_sender_holds(struct raftblk_replica *rep, const struct raftblk_writer *w)
{
	const struct raftblk_sender *s = raftblk_sender_find(rep, w->node);

	return s && is_heard(rep, s) && s->wish.holding && s->wish.nonce == w->nonce;
}

/* The echo counts for one version of the row, because the machine may have been restarted. */
void raftblk_sender_echoes(struct raftblk_replica *rep, struct raftblk_sender *s, u64 version,
			   u64 echo)
{
	if (version != raftblk_writers_find(&rep->track.writers, s->node)->version)
		return;
	if (version != s->version) {
		s->version = version;
		s->echo = 0;
		s->dropped = 0;
	}
	if (echo <= rep->now)
		s->echo = max(s->echo, echo);
}

/* A client must not be able to unseat leaders while the volume is another machine's. */
bool raftblk_may_complain(const struct raftblk_replica *rep, u32 node)
{
	const struct raftblk_writer *w = raftblk_writers_find(&rep->track.writers, node);

	return !raftblk_is_client(node) || raftblk_writer_writes(w) ||
	       (!raftblk_writer_is_banned(w) &&
		(rep->super.shard || !rep->track.writers.owner.node));
}

/* Each member notes the wish, because it may be about to lead. */
void raftblk_receive_wish(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_sender *s = raftblk_sender_find(rep, m->from) ?: sender_add(rep, m->from);

	if (!s)
		return;
	raftblk_caller_heard(rep, s);
	s->wish = m->wish;
	/* An echo of another leader's clock proves nothing here. */
	if (rep->raft.role != RAFT_LEADER || m->term != rep->raft.term)
		s->wish.echo = 0;
	s->heard_at = rep->now;
	s->refusal = 0;
	s->owed = true;
	rep->senders.until = rep->now + rep->raft.params.election_ns;
	if (rep->raft.role != RAFT_LEADER)
		return;
	if (m->wish.kind == RAFTBLK_WISH_WRITE && m->term == rep->raft.term)
		raftblk_sender_echoes(rep, s, m->wish.version, m->wish.echo);
	/*
	 * Perhaps only some of this leader's packets reach the sender.  So it makes way after a
	 * while, unless it commits for others.  A repair would only begin again on the next leader.
	 */
	if (m->wish.stalled && list_empty(&rep->ini.read.broken) &&
	    raftblk_may_complain(rep, m->from))
		raft_lead_wanted(&rep->raft, rep->now);
}

/* A wish that cannot be decided yet is tried again, until its sender would have repeated it. */
void raftblk_senders_step(struct raftblk_replica *rep)
{
	struct raftblk_sender *s;
	int err;

	if (!raftblk_replica_admits_others(rep))
		return;
	raftblk_for_each(s, rep->senders.sender) {
		if (!s->node || s->refusal || rep->now >= s->heard_at + RAFTBLK_ASK_NS ||
		    !raftblk_may_use(rep, s->node))
			continue;
		err = raftblk_wish_grant(rep, s->node, &s->wish);
		if (err && err != -EAGAIN) {
			s->refusal = -err;
			s->owed = true;
		}
	}
}

static void progress_fill(struct raftblk_replica *rep, struct raftblk_sender *s,
			  const struct raftblk_writer *w, struct raftblk_msg *m)
{
	const struct raftblk_writer *end = raftblk_writers_find(&rep->track.writers, s->node);

	raftblk_writer_encode(w, &rep->scratch.body.progress.row);
	m->body = &rep->scratch.body.progress.row;
	m->body_bytes = sizeof(rep->scratch.body.progress.row);
	m->index = rep->followed;
	m->ctx = s->wish.nonce;
	m->status = s->refusal;
	m->progress = (struct raftblk_msg_progress){
		.clock = rep->now,
		.taken = end->version == w->version ? end->count : w->count,
		.dropped = s->queued ? 0 : s->dropped,
		.owner = s->refusal ? rep->track.writers.owner.node : rep->writers.owner.node,
		.shared = rep->writers.shared,
		.waits = s->queued,
		.again = may_ask_again(rep, s),
		.suspend = s->suspend,
	};
	if (s->owed && s->wish.clock)
		raftblk_lease_answer(rep, s, m);
	s->turned_away &= !m->progress.again;
	s->suspend = false;
	s->owed = false;
	s->told_version = w->version;
	s->told_count = w->count;
}

/* Answer each wish, and tell each sender at once when its committed row changes. */
bool raftblk_progress_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	const struct raftblk_writer *w;
	struct raftblk_sender *s;

	if (!raft_leads(&rep->raft) || raftblk_only_leader_writes(rep))
		return false;
	raftblk_for_each(s, rep->senders.sender) {
		if (!is_heard(rep, s))
			continue;
		w = raftblk_row_meant(&rep->writers, s->node, &s->wish);
		if (!s->owed && w->version == s->told_version && w->count == s->told_count &&
		    !may_ask_again(rep, s))
			continue;
		if (!raftblk_user_is_ready(rep, ready, s->node, RAFTBLK_CONN_CONTROL))
			continue;
		raftblk_replica_msg_to(rep, m, RAFTBLK_MSG_PROGRESS, s->node);
		progress_fill(rep, s, w, m);
		return true;
	}
	return false;
}
