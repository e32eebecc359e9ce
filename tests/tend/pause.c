// SPDX-License-Identifier: GPL-2.0
/* The pause of a volume's leader.  It runs out, and a new leader knows nothing of it. */
#include <errno.h>

#include "snapshots.h"

#define PAUSE_MS	2500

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

/* Return 0 if the leader answers, and the pause of @s has not ended. */
static int ask(const struct snapshot *s, const struct node *asker)
{
	if (!group_can_ask(s->volume, asker))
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

int pause_begin(struct snapshot *s, struct node *asker, u32 takers, struct raftblk_point *end)
{
	struct pause *p = &s->volume->pause;
	int err = ask(s, asker);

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

int pause_await(struct snapshot *s, struct node *n)
{
	const struct volume *v = s->volume;
	int err = ask(s, n);

	if (err)
		return err;
	return v->pause.until && v->pause.nonce == s->moment && n->copy[v->nr].index == v->index ?
	       0 : -ETIMEDOUT;
}

void pause_done(struct snapshot *s, struct node *asker, u32 machine)
{
	if (!ask(s, asker) && turn_to(&s->volume->pause, s->moment))
		s->volume->pause.done |= 1 << machine;
}
