// SPDX-License-Identifier: GPL-2.0
/*
 * A source lists what another member has to fetch.  The version map says which chunks may have
 * changed.  If the history reaches back far enough, a survey says which of their blocks have.
 */
#include "sync.h"

/* The answer has to wait until entry @m->index is applied, so apply keeps up for a while. */
void raftblk_receive_list_req(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_owed_list *l = &rep->owed[slot].list;

	raftblk_apply_keep_up(rep);
	l->until = rep->now + raftblk_catchup_patience(rep) / 2;
	l->ctx = m->ctx;
	l->from = m->list_req.first;
	l->above = m->list_req.above;
	l->need = m->index;
	l->blocks = m->list_req.blocks && raftblk_may_serve(rep);
	if (l->blocks)
		raftblk_survey_ask(rep, m->from, l->from * raftblk_chunk_nr_blocks(rep), l->above,
				   l->need);
}

/* Return 0 if the list can be made now, else why not. */
static int list_status(struct raftblk_replica *rep, const struct raftblk_owed_list *l,
		       const struct raftblk_survey *s)
{
	if (!raftblk_may_serve(rep) || l->need >= rep->apply.next)
		return -EAGAIN;
	return l->blocks && !(s && raftblk_survey_has_ended(s)) ? -EBUSY : 0;
}

/*
 * Return how many changed chunks follow the @nr chunks that are listed now.  They are counted only
 * for the first list of a requester, because it takes long to search a large map.  For later lists,
 * @nr is subtracted from the last result.
 */
static u64 chunks_left(struct raftblk_replica *rep, struct raftblk_owed_list *l, u64 next, u32 nr)
{
	if (l->from && l->from == l->left_from && l->above == l->left_above)
		l->left -= min_t(u64, l->left, nr);
	else
		l->left = raftblk_vmap_count_above(rep->vmap, next, raftblk_chunk_count(rep),
						   l->above);
	l->left_from = next;
	l->left_above = l->above;
	return l->left;
}

static void put_chunks(struct raftblk_replica *rep, struct raftblk_owed_list *l,
		       struct raftblk_msg *m)
{
	__le64 *listed = rep->scratch.body.listed;
	u64 end = raftblk_chunk_count(rep);
	u64 chunk = raftblk_vmap_next_above(rep->vmap, l->from, end, l->above);

	while (chunk < end && m->nr < RAFTBLK_LIST_MAX) {
		listed[m->nr++] = cpu_to_le64(chunk);
		chunk = raftblk_vmap_next_above(rep->vmap, chunk + 1, end, l->above);
	}
	m->list_resp.next = chunk;
	m->list_resp.left = chunks_left(rep, l, chunk, m->nr);
	m->body = listed;
	m->body_bytes = m->nr * sizeof(*listed);
}

/*
 * Return the first chunk from @chunk on that has changed according to both the survey and the map,
 * or a chunk beyond the survey's window.  The map knows that a discard has changed nothing where
 * nothing was ever written.
 */
static u64 next_in_both(struct raftblk_replica *rep, const struct raftblk_survey *s, u64 chunk)
{
	u64 end = raftblk_chunk_count(rep), block;
	u32 per = raftblk_chunk_nr_blocks(rep);

	do {
		block = raftblk_survey_next_block(rep, s, chunk * per);
		chunk = raftblk_vmap_next_above(rep->vmap, div64_u64(block, per), end, s->above);
	} while (chunk < end && chunk * per > block && chunk * per < s->end);
	return chunk;
}

static void put_blocks(struct raftblk_replica *rep, struct raftblk_owed_list *l,
		       struct raftblk_survey *s, struct raftblk_msg *m)
{
	struct raftblk_wire_blocks *listed = rep->scratch.body.blocks;
	u64 chunk = next_in_both(rep, s, l->from);
	u32 per = raftblk_chunk_nr_blocks(rep);

	while (chunk < raftblk_chunk_count(rep) && chunk * per < s->end &&
	       m->nr < RAFTBLK_LIST_MAX) {
		listed[m->nr].chunk = cpu_to_le64(chunk);
		listed[m->nr++].blocks = cpu_to_le64(raftblk_survey_list(rep, s, chunk * per, per));
		chunk = next_in_both(rep, s, chunk + 1);
	}
	m->type = RAFTBLK_MSG_BLOCKS;
	m->list_resp.next = chunk;
	m->list_resp.left = min(s->left, chunks_left(rep, l, chunk, m->nr) * per);
	m->body = listed;
	m->body_bytes = m->nr * sizeof(*listed);
}

/*
 * Answer a LIST_REQ when the list can be made, if this member is no source, or shortly before the
 * requester gives up.
 */
bool raftblk_listing_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_owed_list *l = &rep->owed[slot].list;
	struct raftblk_survey *s;
	u32 status;

	if (!l->ctx)
		return false;
	s = l->blocks ? raftblk_survey_find(rep, rep->raft.config.member[slot].id) : NULL;
	status = -list_status(rep, l, s);
	if (status && raftblk_may_serve(rep) && !raftblk_due(rep, l->until))
		return false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_LIST_RESP, slot);
	m->ctx = l->ctx;
	m->status = status;
	l->ctx = 0;
	if (status)
		return true;
	if (s && !s->failed)
		put_blocks(rep, l, s, m);
	else
		put_chunks(rep, l, m);
	m->list_resp.end = m->list_resp.next >= raftblk_chunk_count(rep);
	return true;
}
