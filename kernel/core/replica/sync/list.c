// SPDX-License-Identifier: GPL-2.0
/*
 * Which chunks to fetch.  A member that is catching up asks its source for lists of the chunks that
 * have changed, one list after the other.  If it can, the source names their blocks as well.
 */
#include "sync.h"

static bool list_is_used_up(const struct raftblk_replica *rep)
{
	return !rep->catchup.list.complete && !rep->catchup.list.nr;
}

static bool needs_list(const struct raftblk_replica *rep)
{
	return list_is_used_up(rep) && !raftblk_catchup_is_blind(rep);
}

/* The first range ends here, or with this member's volume. */
static u64 range_end(const struct raftblk_replica *rep)
{
	const struct raftblk_catchup *c = &rep->catchup;

	return max(c->list.next, min(c->todo[0].to, raftblk_chunk_count(rep)));
}

/* No source knows where the data of an adopted device differs, so list every chunk. */
void raftblk_list_all(struct raftblk_replica *rep)
{
	struct raftblk_chunk_list *l = &rep->catchup.list;
	u32 per = raftblk_chunk_nr_blocks(rep);
	u64 end = range_end(rep), all = raftblk_blocks_below(per);

	if (!list_is_used_up(rep) || !raftblk_catchup_is_blind(rep))
		return;
	while (l->next < end && l->nr < RAFTBLK_LIST_MAX)
		l->item[l->nr++] = (struct raftblk_list_item){ l->next++, all };
	l->complete = l->next == end;
	l->left = (end - l->next) * per;
}

/*
 * If a list is needed, start its time limit now, and not when the request is sent.  If the source
 * is down, the request is never sent, and without a limit no other source would be tried.
 */
void raftblk_list_await(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;

	if (needs_list(rep) && c->list.until == RAFTBLK_NEVER)
		c->list.until = raftblk_remind(rep, max(rep->now, c->list.ask_at) +
						       raftblk_catchup_patience(rep));
}

/*
 * Take the chunks in the list, but none beyond the end of this member's volume.  The source may
 * have such chunks if it has applied a RESIZE entry that this member has not.  This member gets
 * that entry, and all writes beyond the old end, with the log after the boundary.
 */
static void list_take(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	struct raftblk_catchup *c = &rep->catchup;
	u32 per = raftblk_chunk_nr_blocks(rep);
	u64 end = range_end(rep);
	u32 i;

	for (i = 0; i < m->nr && raftblk_listed_chunk(m, i) < end; i++) {
		c->list.item[i].chunk = raftblk_listed_chunk(m, i);
		c->list.item[i].blocks = raftblk_listed_blocks(m, i) & raftblk_blocks_below(per);
	}
	c->list.nr = i;
	c->list.exact = m->type == RAFTBLK_MSG_BLOCKS;
	c->list.complete = m->list_resp.end || m->list_resp.next >= end;
	c->list.next = c->list.complete ? end : m->list_resp.next;
	c->list.left = (end - c->list.next) * per;
	if (c->list.exact)
		c->list.left = min(c->list.left, m->list_resp.left);
	else if (m->list_resp.left < end - c->list.next)
		c->list.left = m->list_resp.left * per;
}

/* A member that has never applied an entry needs all that was ever written, and no history. */
static bool wants_blocks(const struct raftblk_replica *rep)
{
	return rep->ini.features & RAFTBLK_FEATURE_HISTORY && rep->catchup.todo[0].above;
}

/*
 * Is this list worth taking?  A source lists whole chunks if its history has a gap, for example
 * because it has caught up itself.  That may be a thousand times more work, so try others first.
 */
static bool list_will_do(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	const struct raftblk_config *config = &rep->raft.config;
	struct raftblk_chunk_list *l = &rep->catchup.list;
	u32 i, sources = 0;

	if (m->type == RAFTBLK_MSG_BLOCKS)
		l->coarse = 0;
	if (m->type == RAFTBLK_MSG_BLOCKS || !wants_blocks(rep))
		return true;
	for (i = 0; i < config->nr; i++)
		sources += config->member[i].id != rep->raft.id &&
			   raftblk_member_has_data(&config->member[i]);
	l->coarse = min(l->coarse + 1, sources);
	return l->coarse >= sources;
}

void raftblk_receive_list(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_catchup *c = &rep->catchup;

	if (c->state != RAFTBLK_CATCHUP_FETCH || !c->list.ctx || m->ctx != c->list.ctx)
		return;
	/* Ignore the refusal if another source was asked in the meantime. */
	if (m->status && m->from != c->source)
		return;
	if (!m->status && (m->list_resp.next < c->list.next ||
			   (m->nr && raftblk_listed_chunk(m, 0) < c->list.next)))
		return;
	c->list.ctx = 0;
	c->list.asked = false;
	c->list.until = RAFTBLK_NEVER;
	/* An answer without progress counts as a refusal, so that another source is asked. */
	if (m->status || !(m->nr || m->list_resp.end || m->list_resp.next > c->list.next) ||
	    !list_will_do(rep, m)) {
		c->list.ask_at = raftblk_source_refused(rep, m);
		return;
	}
	list_take(rep, m);
}

bool raftblk_list_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_catchup *c = &rep->catchup;

	if (!needs_list(rep) || c->list.asked || !raftblk_due(rep, c->list.ask_at))
		return false;
	if (!c->list.ctx)
		c->list.ctx = ++rep->ini.ctx;
	c->list.asked = true;
	c->list.until = raftblk_remind(rep, rep->now + raftblk_catchup_patience(rep));
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_LIST_REQ, slot);
	m->ctx = c->list.ctx;
	m->list_req.first = c->list.next;
	m->list_req.above = c->todo[0].above;
	m->list_req.blocks = wants_blocks(rep);
	m->index = rep->raft.boundary.index;
	return true;
}

/* Has the source not answered in time?  Then the list may be requested again at once. */
bool raftblk_list_expire(struct raftblk_replica *rep)
{
	struct raftblk_chunk_list *l = &rep->catchup.list;

	if (!raftblk_due(rep, l->until))
		return false;
	l->asked = false;
	l->until = RAFTBLK_NEVER;
	l->ask_at = rep->now;
	return true;
}
