// SPDX-License-Identifier: GPL-2.0
#include "volume.h"

/* A group needs its majorities, and a voter with data. */
static int group_margin(const struct raftblk_group_verdict *g, u32 left)
{
	left &= g->good & ~g->cut;
	return min_t(int, raftblk_holders_margin(g, left), hweight32(g->data & left) - 1);
}

/* How many more of the machines in @left may fail?  Negative: too few are left. */
static int margin(const struct raftblk_facts *f, const struct raftblk_volume_verdict *v, u32 sound,
		  u32 left)
{
	int least = RAFTBLK_MAX_MEMBERS;
	u32 flag, shard;

	if (!v->shards)
		return group_margin(&v->group[0], left);
	for (flag = RAFTBLK_MEMBER_OLD; flag <= RAFTBLK_MEMBER_NEW; flag <<= 1) {
		u32 voters = raftblk_facts_flagged(f, flag), needed = hweight32(voters) / 2 + 1;

		least = min_t(int, least, hweight32(voters & sound & left) - needed);
	}
	for (shard = 1; shard <= v->shards; shard++)
		least = min(least, group_margin(&v->group[shard], left));
	return least;
}

/* @sound: the machines on which the root can rely */
static struct raftblk_survival survival(const struct raftblk_facts *f,
					const struct raftblk_volume_verdict *v, u32 sound)
{
	u32 failed, up = raftblk_facts_all(f) & ~v->away;
	struct raftblk_survival s = { .spare = max(margin(f, v, sound, up), -1) };

	/* This visits each subset of @up. */
	for (failed = up; failed && s.spare >= 0; failed = (failed - 1) & up) {
		if ((int)hweight32(failed) != s.spare + 1)
			continue;
		s.sets++;
		if (margin(f, v, sound, up & ~failed) >= 0)
			s.survived++;
		else if (!s.spare)
			s.needed |= failed;
	}
	return s;
}

static void conclude(struct raftblk_verdict *v, enum raftblk_cause cause, int spare)
{
	v->cause = cause;
	v->grade = raftblk_cause_grade(cause);
	v->spare = v->grade > RAFTBLK_GRADE_DEGRADED ? 0 : max(spare, 0);
}

/* A client goes by its own connections, and by the leader's word. */
static void judge_client(const struct raftblk_facts *f, const struct raftblk_group_facts *root,
			 struct raftblk_volume_verdict *v)
{
	struct raftblk_group_verdict *g = &v->group[0];
	bool removed = raftblk_copy_is(f->own, RAFTBLK_IS_REMOVED);
	enum raftblk_cause own = removed ? RAFTBLK_CAUSE_REMOVED :
				 f->fenced ? RAFTBLK_CAUSE_FENCED :
				 f->no_service ? RAFTBLK_CAUSE_NO_SERVICE : RAFTBLK_CAUSE_NONE;

	v->away = raftblk_facts_all(f) & ~raftblk_holders_answering(root, f->quorum);
	raftblk_judge_group(f, v->away, root, g);
	v->root.sound = g->good & ~g->cut;
	conclude(&v->root, min(own, g->cause), group_margin(g, ~0U));
}

void raftblk_judge_volume(const struct raftblk_facts *f, const struct raftblk_outside_facts *o,
			  struct raftblk_volume_verdict *v)
{
	u32 shard;

	v->shards = o->shards;
	v->away = raftblk_facts_all(f) & ~raftblk_facts_answering(f);
	if (o->client)
		judge_client(f, &o->group[0], v);
	else
		raftblk_judge(f, &v->root);
	v->whole = v->root;
	if (!o->client && !o->shards)
		return;
	for (shard = 1; shard <= o->shards; shard++) {
		raftblk_judge_group(f, v->away, &o->group[shard], &v->group[shard]);
		/* Little is known of the shards of a root that waits. */
		if (v->root.grade < RAFTBLK_GRADE_STOPPED)
			v->whole.cause = min(v->whole.cause, v->group[shard].cause);
	}
	v->survival = survival(f, v, v->root.sound);
	conclude(&v->whole, v->whole.cause, v->survival.spare);
}

bool raftblk_verdict_needs_self(const struct raftblk_facts *f,
				const struct raftblk_volume_verdict *v, bool writer, bool lock)
{
	u32 self = raftblk_facts_self(f), fit = raftblk_facts_fit(f);

	if (v->shards && writer && self & survival(f, v, fit).needed)
		return true;
	if ((writer || lock) && self & raftblk_facts_flagged(f, RAFTBLK_MEMBER_ALONE))
		return true;
	/* Locks need only the root. */
	return (lock || (!v->shards && writer)) && !raftblk_facts_spare(f, fit, 0) &&
	       self & fit & raftblk_facts_flagged(f, RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW);
}

/* Nobody knows which blocks a copy lacks, so one of the other working @copies has to have all. */
static bool may_have_last_block(u32 self, u32 copies, u32 lacking)
{
	return self & copies && !(copies & ~self & ~lacking);
}

static bool shard_may_need(const struct raftblk_volume_verdict *v, u32 self)
{
	const struct raftblk_group_verdict *g;

	for (g = &v->group[1]; g <= &v->group[v->shards]; g++)
		if (may_have_last_block(self, g->good & g->data, g->lacking))
			return true;
	return false;
}

bool raftblk_verdict_spares_self(const struct raftblk_facts *f,
				 const struct raftblk_volume_verdict *v)
{
	u32 self = raftblk_facts_self(f), left = v->root.sound & ~self;
	u32 copies = raftblk_facts_flagged(f, RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW) &
		     ~raftblk_facts_flagged(f, RAFTBLK_MEMBER_WITNESS);

	/* The volume does without this machine already. */
	if (!self || (!v->shards && !raftblk_copy_is(f->own, RAFTBLK_IS_RUNNING)))
		return true;
	if (!f->quorum || v->whole.grade == RAFTBLK_GRADE_STOPPED ||
	    self & raftblk_facts_flagged(f, RAFTBLK_MEMBER_ALONE))
		return false;
	if (v->shards)
		return margin(f, v, left, ~v->away & ~self) >= 0 && !shard_may_need(v, self);
	return raftblk_facts_margin(f, left, 0) >= 0 && left & copies &&
	       !may_have_last_block(self, v->root.sound & copies,
				    raftblk_facts_troubled(f, RAFTBLK_TROUBLE_LOST_BLOCKS));
}
