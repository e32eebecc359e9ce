// SPDX-License-Identifier: GPL-2.0
/* A round of 'raftblk tend', step by step. */
#include "../../userspace/pool/revise.h"
#include "world.h"

#define ROUND_MS	(10 * SECOND)

static void round_begin(struct process *p);

static void round_end(struct process *p)
{
	process_end(p);
	process_sleep(p, round_begin,
		      p->nr_chores ? rnd(3 * SECOND) : rnd_range(SECOND, 2 * ROUND_MS));
}

void tend_next_chore(struct process *p)
{
	if (p->chore == p->nr_chores || (p->chore && chance(100))) {
		round_end(p);
		return;
	}
	p->chore++;
	process_next(p, chore_begin);
}

static void list_chores(struct process *p)
{
	store_release(p);
	p->nr_chores = chores_list(p->sight, p->has_catalog ? p->catalog : NULL, p->node->memory,
				   p->chores);
	p->chore = 0;
	tend_next_chore(p);
}

/* No chore may follow from changes that were not stored. */
static void change_fails(struct process *p)
{
	p->has_catalog = false;
	list_chores(p);
}

static void write_news(struct process *p)
{
	int wrote = store_write(p);

	p->has_catalog &= wrote >= 0;
	if (wrote > 0 || (wrote < 0 && chance(500)))
		process_next(p, write_news);
	else
		list_chores(p);
}

static void revise_again(struct process *p)
{
	if (w.holder != p) {
		change_fails(p);
		return;
	}
	store_read(p);
	catalog_revise(p->catalog, p->sight, p->node->memory);
	oracle_revised(p);
	process_next(p, write_news);
}

static void take_right(struct process *p)
{
	if (!store_take(p)) {
		change_fails(p);
		return;
	}
	look_at_nodes(p, !is_client(p->node));
	process_next(p, revise_again);
}

/* Only a change of the catalog can be sure who has left, but this guess says when to try. */
static bool has_news(struct process *p)
{
	p->sight->knows_who_left = !is_client(p->node);
	catalog_revise(p->catalog, p->sight, p->node->memory);
	p->sight->knows_who_left = false;
	return store_is_changed(p);
}

static void read_catalog(struct process *p)
{
	memory_watch(p->node->memory, p->sight, store_read(p) ? p->catalog : NULL);
	oracle_watched(p);
	if (p->has_catalog && has_news(p))
		process_next(p, take_right);
	else
		list_chores(p);
}

static void round_begin(struct process *p)
{
	if (!process_lock(p))
		return;
	look(p);
	process_next(p, read_catalog);
}

void tend_start(struct node *n, u64 after_ms)
{
	/* One recall for each volume and snapshot, and one for the thin pool. */
	memset(n->memory, 0, offsetof(struct memory, recall[VOLUMES + SNAPSHOTS + 1]));
	n->storm_at = 0;
	process_sleep(&n->tend, round_begin, after_ms);
}
