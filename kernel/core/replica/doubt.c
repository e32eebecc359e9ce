// SPDX-License-Identifier: GPL-2.0
/*
 * Recognise messages that cannot be true.  They are dropped, as if they had been lost on the
 * network.  See "What a member believes" in Documentation/internals/consensus.md.
 */
#include "internal.h"

/* A message may be this many terms ahead: one election per second for eight years. */
#define TERM_STEP	(1ULL << 28)
/*
 * A member that has no term yet accepts terms up to TERM_FIRST.  No volume gets that far, because a
 * false message can raise the term by TERM_STEP at most, and it would take 4096 of them.
 */
#define TERM_FIRST	(TERM_STEP << 12)
/* A message may name an entry this far ahead: a million writes per second for half a year. */
#define INDEX_STEP	(1ULL << 44)
/* A leader cannot store this many entries between two heartbeats. */
#define LEAD_STEP	(1ULL << 16)

static const char * const why[] = {
	[RAFTBLK_DOUBT_TERM] = "the message has a higher term than any member can have reached",
	[RAFTBLK_DOUBT_INDEX] = "the message names a log entry that cannot exist yet",
	[RAFTBLK_DOUBT_LOG_TERM] = "a log entry has a later term than the message",
	[RAFTBLK_DOUBT_ACK] = "the node confirms log entries that were never sent to it",
	[RAFTBLK_DOUBT_LEADER] = "the node names log entries that its leader does not have",
	[RAFTBLK_DOUBT_TOKEN] = "a write comes from a node that did not have the volume open for writing",
	[RAFTBLK_DOUBT_RANGE] = "a log entry reaches beyond the end of the volume",
	[RAFTBLK_DOUBT_COMMITTED] = "the node has another log entry than this member where a majority has agreed on one",
	[RAFTBLK_DOUBT_CONFIG] = "the message has a damaged list of members",
	[RAFTBLK_DOUBT_SECTIONS] = "the message has damaged sections",
	[RAFTBLK_DOUBT_FEATURE] = "the message needs a feature that this version of raftblk does not have",
	[RAFTBLK_DOUBT_SUFFIX] = "the node sends other log entries than it has promised in the election",
	[RAFTBLK_DOUBT_REQUEST] = "a read or write does not fit the volume",
	[RAFTBLK_DOUBT_STREAM] = "the node's writes do not go on from those that are in the log",
};

const char *raftblk_doubt_text(enum raftblk_doubt doubt)
{
	return doubt < ARRAY_SIZE(why) && why[doubt] ? why[doubt] : "?";
}

static bool term_is_far(const struct raft *r, u64 term)
{
	return term > r->term + (r->term ? TERM_STEP : TERM_FIRST);
}

static bool index_is_far(const struct raft *r, u64 index)
{
	return index > max(r->log->last, r->commit) + INDEX_STEP;
}

/*
 * Is @index higher than any that the leader can have?  Its heartbeats say what it has stored.
 * Return false if there was no heartbeat in this term, or if this member no longer takes them.
 */
static bool leader_lacks(const struct raftblk_replica *rep, u64 index)
{
	const struct raft *r = &rep->raft;
	int slot = raftblk_replica_leader_slot(rep);
	const struct raftblk_promise *pr = slot < 0 ? NULL : &r->peer[slot].recall.promise;

	return pr && !rep->fault && pr->ack_term == r->term &&
	       index > max(pr->index, r->log->last) + LEAD_STEP;
}

static enum raftblk_doubt doubt_ack(const struct raft *r, const struct raftblk_msg *m)
{
	bool mine = r->role == RAFT_LEADER && m->term == r->term;

	return mine && m->index > r->log->last ? RAFTBLK_DOUBT_ACK : RAFTBLK_DOUBT_NONE;
}

static enum raftblk_doubt doubt_config(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	const void *config = raftblk_log_config(&rep->log, e);

	return config && !raftblk_config_decode(&rep->scratch.config, config) ?
	       RAFTBLK_DOUBT_NONE : RAFTBLK_DOUBT_CONFIG;
}

static enum raftblk_doubt doubt_sections(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	if (e->sector & ~rep->params.features)
		return RAFTBLK_DOUBT_FEATURE;
	return e->payload && raftblk_sections_entry_ok(rep->ops.map(e->payload, 0), e->bytes) ?
	       RAFTBLK_DOUBT_NONE : RAFTBLK_DOUBT_SECTIONS;
}

/*
 * Check an entry of an APPEND.  A committed entry that cannot be applied would stop this member
 * after each start.
 */
static enum raftblk_doubt doubt_entry(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	u64 room = rep->super.data_sectors;

	if (e->op == RAFTBLK_OP_CONFIG)
		return doubt_config(rep, e);
	if (e->op == RAFTBLK_OP_SECTIONS)
		return doubt_sections(rep, e);
	if (raftblk_replica_is_witness(rep))
		return RAFTBLK_DOUBT_NONE;
	if (e->op == RAFTBLK_OP_RESIZE ? e->sector > room :
	    raftblk_entry_is_data(e) && (e->nsect > room || e->sector > room - e->nsect))
		return RAFTBLK_DOUBT_RANGE;
	return RAFTBLK_DOUBT_NONE;
}

static enum raftblk_doubt doubt_append(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	/* The writers before these entries are known only if they begin where this log ends. */
	const struct raftblk_writers *t = &rep->track.writers;
	bool known = m->index == rep->track.last && raftblk_log_knows_writers(rep) &&
		     raftblk_log_term(&rep->log, m->index) == m->log_term;
	const struct raftblk_entry *e;
	enum raftblk_doubt doubt;
	u64 owner = 0;		/* if an entry of the message has named one */
	u32 i;

	for (i = 0; m->ent && i < m->nr; i++) {
		e = &m->ent[i];
		if (raftblk_entry_is_data(e) &&
		    (owner ? e->token != owner : known && !raftblk_writers_allow(t, e->token)))
			return RAFTBLK_DOUBT_TOKEN;
		doubt = doubt_entry(rep, e);
		if (doubt)
			return doubt;
		if (e->op == RAFTBLK_OP_OWNER || e->op == RAFTBLK_OP_ACCESS) {
			owner = e->op == RAFTBLK_OP_OWNER ? m->index + 1 + i : 0;
			known = false;
		}
	}
	return RAFTBLK_DOUBT_NONE;
}

/*
 * Check a GET or a SUBMIT.  Its sender knows only what is committed, so the leader has a volume of
 * that size.  Each write that it has counted is an entry, too.  Any version may be true, because a
 * later leader may have given it.  admit.c drops the writes of a version that it does not know.
 */
static enum raftblk_doubt doubt_request(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	u32 i;

	if (!raftblk_replica_admits_others(rep) || m->term != rep->raft.term ||
	    !raftblk_is_user(rep, m->from))
		return RAFTBLK_DOUBT_NONE;
	if (m->type == RAFTBLK_MSG_GET)
		return raftblk_range_fits(rep, m->get.sector, m->get.nsect) ?
		       RAFTBLK_DOUBT_NONE : RAFTBLK_DOUBT_REQUEST;
	for (i = 0; i < m->nr; i++)
		if (!raftblk_entry_is_data(&m->ent[i]) ||
		    !raftblk_range_fits(rep, m->ent[i].sector, m->ent[i].nsect))
			return RAFTBLK_DOUBT_REQUEST;
	return m->index > rep->log.last + LEAD_STEP ? RAFTBLK_DOUBT_STREAM : RAFTBLK_DOUBT_NONE;
}

/*
 * Check a RECALL_RESP, which says in which terms this member has made promises.  These terms may be
 * above the sender's own term, because a member that withholds its vote does not adopt the term.
 * But they cannot be far above it.  This also protects a joiner, which has no term to compare with.
 */
static enum raftblk_doubt doubt_recall(const struct raft *r, const struct raftblk_msg *m)
{
	u64 term = max(m->recall_resp.term, m->recall_resp.ack_term);

	if (term_is_far(r, term) || term > m->term + TERM_STEP)
		return RAFTBLK_DOUBT_TERM;
	return m->log_term > m->recall_resp.ack_term ? RAFTBLK_DOUBT_LOG_TERM : RAFTBLK_DOUBT_NONE;
}

/* The body may name a committed entry too, and that one may be above @m->index. */
static enum raftblk_doubt doubt_committed(struct raftblk_replica *rep, const struct raftblk_msg *m,
					  const struct raftblk_msg_kind *kind)
{
	u64 index = m->index;

	if (m->body && kind->body_index)
		index = max(index, kind->body_index(m->body));
	if (index_is_far(&rep->raft, index))
		return RAFTBLK_DOUBT_INDEX;
	return leader_lacks(rep, index) ? RAFTBLK_DOUBT_LEADER : RAFTBLK_DOUBT_NONE;
}

static enum raftblk_doubt doubt_type(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	const struct raftblk_msg_kind *kind = raftblk_msg_kind(m->type);

	switch (kind->says) {
	case RAFTBLK_SAYS_OWN:
		if (m->log_term > m->term)
			return RAFTBLK_DOUBT_LOG_TERM;
		if (m->type == RAFTBLK_MSG_SUFFIX && raft_suffix_is_false(&rep->raft, m))
			return RAFTBLK_DOUBT_SUFFIX;
		return kind->entries ? doubt_append(rep, m) : RAFTBLK_DOUBT_NONE;
	case RAFTBLK_SAYS_ACKED:
		return doubt_ack(&rep->raft, m);
	case RAFTBLK_SAYS_PROMISED:
		return doubt_recall(&rep->raft, m);
	case RAFTBLK_SAYS_COMMITTED:
		return doubt_committed(rep, m, kind);
	case RAFTBLK_SAYS_REQUEST:
		return doubt_request(rep, m);
	default:
		return RAFTBLK_DOUBT_NONE;
	}
}

/* A deposed leader judges requests by an old state.  A later leader may have grown the volume. */
static bool may_accuse(const struct raftblk_replica *rep, enum raftblk_doubt doubt)
{
	return (doubt != RAFTBLK_DOUBT_REQUEST && doubt != RAFTBLK_DOUBT_STREAM) ||
	       rep->now < raft_leads_until(&rep->raft, rep->now);
}

bool raftblk_replica_doubts(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	const struct raft *r = &rep->raft;
	enum raftblk_doubt doubt = RAFTBLK_DOUBT_NONE;

	if (term_is_far(r, m->term))
		doubt = RAFTBLK_DOUBT_TERM;
	else if (index_is_far(r, raftblk_msg_top_index(m)))
		doubt = RAFTBLK_DOUBT_INDEX;
	else
		doubt = doubt_type(rep, m);
	if (!doubt)
		return false;
	if (may_accuse(rep, doubt))
		raftblk_replica_event(rep, RAFTBLK_EVENT_REFUSED, m->from, doubt);
	return true;
}
