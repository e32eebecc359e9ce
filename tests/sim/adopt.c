// SPDX-License-Identifier: GPL-2.0
/*
 * Disks that have data when they become members.  In most seeds the first members
 * have it, and the oracle takes it for a write of the whole volume.  Most joiners bring nearly the
 * same data: some of their sectors are zeros, and some are those of no write.
 */
#include "../../userspace/port/format_user.h"
#include "sim.h"

static u64 first_write;		/* 0: the volume begins with zeros */

void adopt_start(void)
{
	struct raftblk_entry e = {
		.op = RAFTBLK_OP_WRITE,
		.term = 1,
		.nsect = sim.set.volume_sectors,
	};
	struct raftblk_ckpt c = {};

	if (!chance(650))
		return;
	COUNT(adopted_seeds);
	/* A data area may be larger than the volume, and all of its extents get version 1. */
	sim.vague = true;
	raftblk_ckpt_adopted(&c);
	first_write = oracle_write(node, 0, 0, e.nsect, false);
	order_write(0, first_write);
	oracle_commit(0, &e, first_write, c.applied.index);
	order_commit(0, &e, first_write, c.applied.index);
	oracle_write_done(first_write, 0);
	if (c.applied.index)
		check_adopted(&e, first_write);
}

static void keep_in_place(struct node *n)
{
	struct raftblk_super *s = &n->super;

	if (raftblk_super_writes_once(s))
		return;
	s->incompat |= RAFTBLK_ADOPTED;
	s->adopted_sectors = round_down(s->volume_sectors, 8ULL);
	raftblk_places_init(&n->places, s, NULL);
	sim.count->adopted_in_place += !!raftblk_super_kept_end(s);
}

/* @wrong: permille of the sectors */
static void fill(struct node *n, u32 wrong)
{
	u8 sector[SECTOR];
	u64 s;

	for (s = 0; s < n->super.volume_sectors; s++) {
		memcpy(sector, oracle_model(0) + s * SECTOR, SECTOR);
		if (chance(wrong))
			memset(sector, chance(300) ? 0 : 0xad, SECTOR);
		disk_format(&n->disk, node_find(n, s, 1).sector, sector, SECTOR);
	}
}

void adopt_format(struct node *n, struct raftblk_ckpt *c)
{
	bool first = !c->applied.config.index;

	if (n->impostor || (first ? !first_write : node_is_witness(n) || n->old || chance(250)))
		return;
	if (first)
		raftblk_ckpt_adopted(c);
	else
		raftblk_ckpt_blind(c);
	sim.count->blind_joins += !first;
	shadow_grow(n, 2);
	n->sh_term[1] = n->dur_term[1] = c->applied.term;
	if (node_is_witness(n))
		return;
	if (!(n->super.data_start % 8))
		keep_in_place(n);
	fill(n, first ? 0 : chance(500) ? 10 : 300);
}
