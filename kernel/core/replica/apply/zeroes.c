// SPDX-License-Identifier: GPL-2.0
/*
 * How much one entry may zero or discard.
 *
 * One device unmaps a TiB in seconds, and another has to write it.  With small entries the first
 * would wait for the log, and with large ones all writes would wait for the second.  So each member
 * measures its device, and halves the work that a sector counts for until zeroing is about as slow
 * as writing.  See "Zeroes" in Documentation/internals/storage.md.
 */
#include "apply.h"

/* A byte of work is to take between these times: 330 to 80 MB/s. */
#define FAST_NS		3
#define SLOW_NS		12

/* Return the largest shift that a majority has, and this member too. */
static u32 shift_agreed(const struct raftblk_replica *rep, u32 kind)
{
	const struct raft *r = &rep->raft;
	u64 shift[RAFTBLK_MAX_MEMBERS];
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		if (r->config.member[i].id == r->id)
			shift[i] = RAFTBLK_ZERO_SHIFT_MAX;
		else if (rep->now >= r->peer[i].recall.spoke_at + r->params.election_ns)
			shift[i] = 0;
		else if (!raftblk_member_has_data(&r->config.member[i]))
			shift[i] = RAFTBLK_ZERO_SHIFT_MAX;
		else
			shift[i] = rep->owed[i].zero_shift[kind];
	}
	return min_t(u64, rep->zeroes.shift[kind], raftblk_config_agreed(&r->config, shift));
}

static void zeroes_agree(struct raftblk_replica *rep)
{
	u32 kind;

	for (kind = 0; kind < RAFTBLK_ZERO_KINDS; kind++)
		rep->ini.zero_shift[kind] = shift_agreed(rep, kind);
}

void raftblk_zeroes_tell(const struct raftblk_replica *rep, struct raftblk_msg *m)
{
	memcpy(m->ack.zero_shift, rep->zeroes.shift, sizeof(m->ack.zero_shift));
}

void raftblk_zeroes_told(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	int slot = raftblk_config_find(&rep->raft.config, m->from);

	if (slot < 0)
		return;
	memcpy(rep->owed[slot].zero_shift, m->ack.zero_shift, sizeof(m->ack.zero_shift));
	zeroes_agree(rep);
}

/* A batch begins, and will zero the range of @e. */
void raftblk_zeroes_begin(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	rep->zeroes.work[raftblk_zero_kind(e->op)] += raftblk_apply_bytes(rep, e);
	rep->zeroes.began_at = rep->now;
}

/* The batch has ended.  Learn from its time if it had at least @enough bytes of work to zero. */
void raftblk_zeroes_ended(struct raftblk_replica *rep, u64 enough)
{
	struct raftblk_zeroes *z = &rep->zeroes;
	u64 ns = rep->now - z->began_at, work;
	u32 kind, was;

	for (kind = 0; kind < RAFTBLK_ZERO_KINDS; kind++) {
		was = z->shift[kind];
		work = z->work[kind];
		z->work[kind] = 0;
		if (work < enough)
			continue;
		if (ns < work * FAST_NS && z->shift[kind] < RAFTBLK_ZERO_SHIFT_MAX)
			z->shift[kind]++;
		for (; ns > work * SLOW_NS && z->shift[kind]; work *= 2)
			z->shift[kind]--;
		if (z->shift[kind] == was)
			continue;
		raftblk_replica_unapplied_again(rep);
		zeroes_agree(rep);
	}
}
