// SPDX-License-Identifier: GPL-2.0
/* The pause of a volume's leader.  It runs out, and a new leader knows nothing of it. */
#include "../../userspace/cluster/pause.h"
#include "snapshots.h"

#define PAUSE_MS	2500
#define AWAIT_MS	2000

bool pause_is_on(struct volume *v)
{
	struct pause *p = &v->pause;
	bool released = p->done & 1 && __builtin_popcount(p->done) > p->takers;

	if (p->until && (released || w.now >= p->until)) {
		count.pauses_run_out += !released;
		p->ended = p->nonce;
		p->until = 0;
	}
	return p->until;
}

const struct sight_member *snapshot_voter_on(const struct snapshot *s, u32 machine)
{
	for_each_member(m, &s->group)
		if (m->machine == machine && seen_votes(m->seen))
			return m;
	return NULL;
}

static struct snapshot *snapshot_for(const struct group *group, u64 nonce)
{
	for (struct snapshot *s = w.snapshot + w.nr_snapshots; s-- > w.snapshot;)
		if (s->moment == nonce && s->volume == volume_of(group->uuid))
			return s;
	wrong("n%u names a pause that no snapshot has", current->node->id);
}

/* Return 0 if the leader answers, and the pause of @s has not ended. */
static int ask(const struct snapshot *s)
{
	if (!group_can_ask(s->volume, current->node))
		return -ETIMEDOUT;
	pause_is_on(s->volume);
	return s->volume->pause.ended == s->moment ? -ESTALE : 0;
}

/* Return false if another pause lasts. */
static bool turn_to(struct pause *p, u64 nonce)
{
	if (p->nonce != nonce && !p->until) {
		p->nonce = nonce;
		p->done = 0;
	}
	return p->nonce == nonce;
}

static int begin(struct snapshot *s, u32 takers, struct raftblk_point *end)
{
	struct pause *p = &s->volume->pause;
	int err = ask(s);

	if (err || !turn_to(p, s->moment))
		return err ?: -ETIMEDOUT;
	if (!p->until) {
		trace("v%u pauses for s%u", s->volume->nr, s->nr);
		p->until = w.now + PAUSE_MS;
		p->takers = takers;
	}
	oracle_paused(s);
	*end = (struct raftblk_point){ .index = s->volume->index, .term = 1 };
	return 0;
}

static int is_ready(const struct snapshot *s, const struct node *n)
{
	const struct volume *v = s->volume;
	int err = ask(s);

	if (err)
		return err;
	return v->pause.until && v->pause.nonce == s->moment && n->copy[v->nr].index == v->index ?
	       0 : -ETIMEDOUT;
}

REPLACE(int, pause_begin, struct nl *nl, const struct group *group, u64 nonce, u32 takers,
	struct raftblk_point *end)
{
	int err = begin(snapshot_for(group, nonce), takers, end);

	process_step();
	snapshot_hold_up(150);
	return module_answer(nl, err);
}

REPLACE(int, pause_await, struct nl *nl, const struct group *group, u64 nonce, u32 machine)
{
	const struct snapshot *s = snapshot_for(group, nonce);
	u64 until = w.now + AWAIT_MS;
	int err;

	while ((err = is_ready(s, node_of(machine))) == -ETIMEDOUT && w.now < until)
		process_sleep(AWAIT_MS / 4);
	if (err != -ETIMEDOUT)
		snapshot_hold_up(100);
	return module_answer(nl, err);
}

REPLACE(int, pause_done, struct nl *nl, const struct group *group, u64 nonce, u32 machine)
{
	const struct snapshot *s = snapshot_for(group, nonce);
	int err = ask(s);

	if (!err && turn_to(&s->volume->pause, nonce))
		s->volume->pause.done |= 1 << machine;
	process_step();
	return module_answer(nl, err);
}
