// SPDX-License-Identifier: GPL-2.0
/* See snapshot.h. */
#include "snapshot.h"

void raftblk_config_trail_note(void *trail, u64 index, const void *payload)
{
	struct raftblk_config_trail *t = trail;

	if (!payload) {
		if (t->newest.index >= index && t->before.nr)
			t->newest = t->before;
		return;
	}
	/* The checkpoint of a joiner or a founder has a newer configuration than its log. */
	if (index <= t->newest.index)
		return;
	t->before = t->newest;
	if (raftblk_config_decode(&t->newest, payload))
		t->newest.nr = 0;
	t->newest.index = index;
}

static bool is_whole(const struct raftblk_snapshot_facts *f)
{
	return !f->proof.index && !(f->ckpt->flags & RAFTBLK_CKPT_F_INCOMPLETE) &&
	       !f->ckpt->lost.nr;
}

/* Founders are named by their machines, and all have to see the same voters there. */
static bool can_found(const struct raftblk_snapshot_facts *f)
{
	const struct raftblk_config *c = f->config;
	int slot = raftblk_config_find(c, f->node_id);

	return slot >= 0 && c->index <= f->last.index && !raftblk_config_is_joint(c) &&
	       raftblk_config_voter_on(c, c->member[slot].machine) == slot;
}

/*
 * The checkpoint does not tell, because later entries may be in the log.  Nor does the index alone,
 * because a leader that was replaced may have another entry there.
 */
bool raftblk_snapshot_counts(const struct raftblk_snapshot_facts *f, struct raftblk_point end)
{
	if (f->last.index != end.index || f->last.term != end.term)
		return false;
	return is_whole(f) && can_found(f);
}

/* Return the slots of the voters on these machines as bits, or 0 if they cannot be the founders. */
static u32 founders_of(const struct raftblk_snapshot_facts *f, const u32 *machine, u32 nr)
{
	u32 i, mask = 0;
	int slot;

	for (i = 0; i < nr; i++) {
		slot = raftblk_config_voter_on(f->config, machine[i]);
		if (slot < 0 || mask & (1U << slot))
			return 0;
		mask |= 1U << slot;
	}
	slot = raftblk_config_find(f->config, f->node_id);
	return slot >= 0 && mask & (1U << slot) ? mask : 0;
}

int raftblk_ckpt_founder(struct raftblk_ckpt *c, const struct raftblk_snapshot_facts *f,
			 const u32 *machine, u32 nr)
{
	struct raftblk_config *config = &c->applied.config;
	u32 i, kept = 0, mask = founders_of(f, machine, nr);

	if (!mask || !is_whole(f) || !can_found(f))
		return -EINVAL;
	*config = *f->config;
	for (i = 0; i < config->nr; i++)
		if (mask & (1U << i))
			config->member[kept++] = config->member[i];
	memset(config->member + kept, 0, (config->nr - kept) * sizeof(config->member[0]));
	config->nr = kept;
	raftblk_config_set_alone(config, 0, 0);
	config->index = f->last.index;
	/* A later snapshot may know of promises that an earlier one of another member lacks. */
	memset(c->promise, 0, sizeof(c->promise));
	return 0;
}

/* The highest epoch goes first, in case there is no room for all. */
struct raftblk_entry raftblk_forget_entry(const struct raftblk_writers *t)
{
	const struct raftblk_writer *w = t->row;

	while (w->nonce != raftblk_writers_epoch(t))
		w++;
	return raftblk_access_entry(RAFTBLK_ACCESS_FORGET, w->node, 0);
}
