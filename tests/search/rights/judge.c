// SPDX-License-Identifier: GPL-2.0
/* The rules.  The judge sees what programs are told, and which entries are committed. */
#include "rights.h"

#define has(set, bit)	((set) >> (bit) & 1)

/* @was, @is: the committed table before and after the step */
struct view {
	const struct facts *was;
	const struct facts *is;
	const struct state *state;
	struct judge *j;
};

static u32 all_rights(const struct facts *f)
{
	return f->rights[AT_LEADER] | f->rights[AT_USER] | f->rights[AT_RIVAL];
}

/* The writes of the open with @token that may still land. */
static u16 writes_with(const struct judge *j, u8 token)
{
	u16 set = 0;
	u32 i;

	for (i = 0; token && i < ARRAY_SIZE(j->token); i++)
		set |= (j->token[i] == token) << i;
	return set;
}

static bool is_spent(const struct view *v, enum budget budget)
{
	return v->state->left[budget] < bounds->budget[budget];
}

/* ---- committed entries ---- */

static const char *write_lands(struct view *v, u32 write, u8 token)
{
	struct judge *j = v->j;
	u16 skipped = writes_with(j, token) & ((1 << write) - 1);
	u32 i;

	if (has(j->landed, write))
		return "a write lands twice";
	if (!j->token[write])
		return "a write lands after a later one of its open";
	if (token != j->token[write] || !has(v->was->rights[write / WRITES_MAX], token))
		return "a write lands without the right of its open";
	if (token < j->owner_at)
		return "a write lands after another open has become the owner";
	if (skipped & (~j->failed | j->in_cache))
		return "a write lands before an earlier one that is waiting or was cached";
	for (i = 0; i <= write; i++)
		if (has(skipped, i) || i == write)
			j->token[i] = 0;
	j->landed |= 1 << write;
	j->in_cache &= ~(1 << write);
	j->awaited &= j->in_cache;
	search_saw(LANDED);
	return NULL;
}

static bool is_access(const struct committed *e, u32 what)
{
	return e->op == RAFTBLK_OP_ACCESS && e->access == what;
}

static bool is_banned(const struct facts *f, enum place place)
{
	enum node node;

	for (node = 0; node < NODES; node++)
		if (place_of(node) == place && has(f->banned, node))
			return true;
	return false;
}

/* An open of another machine takes the volume over.  So does a switch of sharing. */
static bool takes_over(const struct committed *e, enum place place)
{
	if (e->by_admin)
		return e->op == RAFTBLK_OP_OWNER || is_access(e, RAFTBLK_ACCESS_UNSHARE);
	return e->op == RAFTBLK_OP_OWNER && e->node != NODES && place_of(e->node) != place;
}

/*
 * Has the leader had a reason to take an open device for closed?  A member that starts again before
 * its client has spoken is one, because such a start takes long.
 */
static bool may_miss(const struct view *v)
{
	return is_spent(v, SILENCES) || is_spent(v, ELECTIONS) || is_spent(v, DELAYS) ||
	       is_spent(v, RESTARTS);
}

static void rights_end(struct view *v, const struct committed *e)
{
	enum place place;

	for (place = 0; place < PLACES; place++) {
		u32 ended = v->was->rights[place] & ~v->is->rights[place];

		if (ended && takes_over(e, place))
			search_saw(TAKEN_OVER);
		if (takes_over(e, place) && may_miss(v))
			v->j->excused |= ended;
		if (is_banned(v->is, place))
			v->j->excused |= v->was->rights[place];
	}
}

/* The fence of the client is that of the machine, so it also holds for the member. */
static const char *access_changes(struct view *v, const struct committed *e)
{
	u32 rights = all_rights(v->is);
	bool several = rights & (rights - 1);

	if (e->op == RAFTBLK_OP_OWNER)
		v->j->owner_at = v->is->commit;
	rights_end(v, e);
	if (is_access(e, RAFTBLK_ACCESS_INHERIT))
		search_saw(INHERITED);
	if (is_access(e, RAFTBLK_ACCESS_RENEW))
		search_saw(RENEWED);
	if (several)
		search_saw(TWO_WRITERS);
	if (several && !v->is->shared)
		return "a volume that is not shared has two writers";
	if (v->is->nonce_twice)
		return "an open is granted again, although its machine has inherited it";
	if (has(v->was->banned, CLIENT) && v->is->rights[AT_USER] & ~v->was->rights[AT_USER])
		return "a fenced machine gets a right";
	return NULL;
}

static const char *entry_commits(struct view *v, const struct committed *e)
{
	u8 token = part_facts(AT_USER, v->state->part[AT_USER])->token;

	if (v->is->commit == INDEX_END)
		return "the log grows without end";
	if (is_access(e, RAFTBLK_ACCESS_SHARE) && bounds->cache && v->j->landed &&
	    has(all_rights(v->is), token))
		search_saw(SHARED_AFTER_CACHE);
	if (e->op == RAFTBLK_OP_WRITE)
		return write_lands(v, e->write, e->token);
	return access_changes(v, e);
}

/* ---- what programs are told ---- */

static const char *open_fails(const struct view *v, int refusal)
{
	search_saw(REFUSED);
	if (refusal == EBUSY && is_spent(v, OPENS) && is_spent(v, RIVAL_OPENS))
		return NULL;
	if (refusal == EPERM && is_spent(v, FENCES))
		return NULL;
	return "an open fails, although no other machine has opened and none was fenced";
}

/* @dev: the device before the step */
static const char *requests_end(struct view *v, const struct facts *dev, const struct outcome *o)
{
	struct judge *j = v->j;

	if (o->completed & ~j->landed)
		return "a write completes, and is not committed";
	if (o->cached && dev->fenced)
		return "a write completes in the cache of a machine that knows of its fence";
	if (o->flushed && j->awaited)
		return "a flush succeeds, and a write that had completed is not committed";
	if (o->closed && j->in_cache & writes_with(j, dev->token))
		return "the last close does not wait for the cache";
	return NULL;
}

static void results_note(const struct outcome *o)
{
	if (o->opened)
		search_saw(OPENED);
	if (o->completed)
		search_saw(COMPLETED);
	if (o->cached)
		search_saw(CACHED);
	if (o->flushed)
		search_saw(FLUSHED);
	if (o->error)
		search_saw(FENCED);
	if (o->cut)
		search_saw(CUT);
}

/* C6.  A cached write whose right has ended never lands, and cache.md allows that loss. */
static const char *cache_check(const struct view *v)
{
	u32 i;

	for (i = 0; v->is->shared && v->j->in_cache >> i; i++)
		if (has(v->j->in_cache, i) && has(all_rights(v->is), v->j->token[i]))
			return "the volume is shared while a completed write is only in a cache";
	return NULL;
}

const char *judge_step(const struct state *before, struct state *s, enum event kind,
		       enum place place, const struct outcome *o)
{
	const struct facts *dev = part_facts(place, before->part[place]);
	struct judge *j = &s->judge;
	struct view v = {
		.was = part_facts(AT_LEADER, before->part[AT_LEADER]),
		.is = part_facts(AT_LEADER, s->part[AT_LEADER]),
		.state = s,
		.j = j,
	};
	const char *fault = kind == COMMIT ? entry_commits(&v, &o->entry) : NULL;

	if (o->submitted)
		j->token[__builtin_ctz(o->submitted)] = dev->token;
	if (kind == FLUSH)
		j->awaited = j->in_cache & writes_with(j, dev->token);
	j->in_cache |= o->cached;
	j->failed = (j->failed | o->failed) & ~j->landed;
	results_note(o);
	if (o->error && !has(j->excused, dev->token ?: part_facts(place, o->part)->token))
		fault = fault ?: "a writer gets an error without a take-over or a fence";
	if (o->refusal)
		fault = fault ?: open_fails(&v, o->refusal);
	return fault ?: requests_end(&v, dev, o) ?: cache_check(&v);
}
