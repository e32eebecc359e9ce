// SPDX-License-Identifier: GPL-2.0
/*
 * The leader grants, confirms and frees locks.  "Why two holders never run at once" in
 * Documentation/internals/locks.md has the argument that this code follows.
 */
#include "admin.h"

/* May @node take a lock, or have one confirmed? */
static bool may_hold(const struct raftblk_replica *rep, u32 node)
{
	return raftblk_is_user(rep, node) && !raftblk_user_is_banned(rep, node);
}

/* Does a node other than @but hold a lock that it could have confirmed? */
bool raftblk_locks_held(const struct raftblk_replica *rep, u32 but)
{
	struct raftblk_lock held;
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_LOCKS; i++)
		if (raftblk_lock_at(&rep->applied.sections, i, &held) && held.node != but &&
		    may_hold(rep, held.node))
			return true;
	return false;
}

static int table_propose(struct raftblk_replica *rep)
{
	struct raftblk_lock_list *list = &rep->locks.draft;
	u64 index;

	return raftblk_sections_propose(rep, 0, list, raftblk_lock_list_end(list), &index);
}

/* ---- freeing the locks of silent holders ---- */

/* An earlier leader may have confirmed any lock until a moment ago. */
static void count_from_now(struct raftblk_replica *rep)
{
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_LOCKS; i++)
		rep->locks.free_at[i] = rep->now + rep->params.lock_ns;
	memset(rep->locks.only_taken, 0, sizeof(rep->locks.only_taken));
	rep->locks.term = rep->raft.term;
	rep->locks.look_at = 0;
}

/*
 * The sender of a take may be gone, so only a confirmation earns the extra time.  An eighth more is
 * for clocks that run at different speeds.
 */
static u64 free_time(const struct raftblk_locks *t, u32 place, const struct raftblk_lock *held)
{
	u64 extra = t->only_taken[place] ? 0 : (u64)held->extra_ms * RAFTBLK_NSEC_PER_MSEC;

	return t->free_at[place] + extra + extra / 8;
}

static void free_silent(struct raftblk_replica *rep)
{
	struct raftblk_locks *t = &rep->locks;
	struct raftblk_lock held;
	u32 i;

	raftblk_lock_list_begin(&t->draft, &rep->applied.sections);
	t->look_at = RAFTBLK_NEVER;
	for (i = 0; i < RAFTBLK_MAX_LOCKS; i++) {
		if (!raftblk_lock_at(&rep->applied.sections, i, &held))
			continue;
		t->look_at = min(t->look_at, free_time(t, i, &held));
		if (raftblk_due(rep, free_time(t, i, &held)))
			raftblk_lock_list_set(&t->draft, i, NULL);
	}
	/* If this fails, look_at has passed, so it is tried again after the next event. */
	if (t->look_at <= rep->now)
		table_propose(rep);
}

void raftblk_locks_step(struct raftblk_replica *rep)
{
	if (rep->raft.role != RAFT_LEADER)
		return;
	if (rep->locks.term != rep->raft.term)
		count_from_now(rep);
	if (raftblk_due(rep, rep->locks.look_at) && raft_leads(&rep->raft) &&
	    raftblk_locks_are_newest(rep))
		free_silent(rep);
}

/* ---- questions ---- */

/* Return the place of the lock @name and fill in @held, or return -ENOENT. */
static int place_of(const struct raftblk_replica *rep, const char *name, struct raftblk_lock *held)
{
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_LOCKS; i++)
		if (raftblk_lock_at(&rep->applied.sections, i, held) &&
		    !memcmp(held->name, name, RAFTBLK_LOCK_NAME_LEN))
			return i;
	return -ENOENT;
}

/* Propose the table with @l in @place.  The question waits, and is answered from the new table. */
static int place_propose(struct raftblk_replica *rep, u32 place, const struct raftblk_lock *l)
{
	raftblk_lock_list_begin(&rep->locks.draft, &rep->applied.sections);
	raftblk_lock_list_set(&rep->locks.draft, place, l);
	return table_propose(rep) ?: -EAGAIN;
}

static int grant(struct raftblk_replica *rep, struct raftblk_lock l)
{
	struct raftblk_lock held;
	u32 place = 0;

	while (raftblk_lock_at(&rep->applied.sections, place, &held))
		place++;
	if (place == RAFTBLK_MAX_LOCKS)
		return -ENOSPC;
	l.token = rep->log.last + 1;
	rep->locks.only_taken[place] = true;
	rep->locks.free_at[place] = rep->now + rep->params.lock_ns;
	rep->locks.look_at = min(rep->locks.look_at, rep->locks.free_at[place]);
	return place_propose(rep, place, &l);
}

static int answer(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raftblk_lock held;
	int place = place_of(rep, c->lock.name, &held);
	bool holds = place >= 0 && held.node == c->lock.node && held.nonce == c->lock.nonce;

	if (c->lock_op == RAFTBLK_LOCK_RELEASE) {
		c->end = raftblk_log_point(&rep->log, rep->raft.commit);
		return holds ? place_propose(rep, place, NULL) : 0;
	}
	if (!may_hold(rep, c->lock.node))
		return -ENOENT;
	if (holds) {
		rep->locks.free_at[place] = rep->now + rep->params.lock_ns;
		if (c->lock_op == RAFTBLK_LOCK_CONFIRM)
			rep->locks.only_taken[place] = false;
		c->lock.token = held.token;
		return 0;
	}
	if (c->lock_op == RAFTBLK_LOCK_CONFIRM)
		return -ENOLCK;
	if (place < 0)
		return grant(rep, c->lock);
	c->who = held.node;
	return -EBUSY;
}

/* Each answer is a linearizable read of the table, so it needs no entry of its own. */
int raftblk_lock_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	/* A leader without that feature would not wait for the extra time. */
	u64 needs = c->lock.extra_ms ? RAFTBLK_FEATURE_GRACE : RAFTBLK_FEATURE_LOCKS;

	/* An entry that is not applied yet may be about to free any lock. */
	if (!raftblk_change_may_read(rep, c) || !raftblk_locks_are_newest(rep))
		return -EAGAIN;
	/* A backup gets the commit index with a release, also on a volume that has no locks. */
	if (c->lock_op != RAFTBLK_LOCK_RELEASE && !(rep->ini.features & needs))
		return -EOPNOTSUPP;
	return answer(rep, c);
}
