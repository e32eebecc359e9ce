// SPDX-License-Identifier: GPL-2.0
/* The history on a machine's disk, and what a source lists with its help. */
#include "sim.h"

static void was_written(struct disk_op *op)
{
	struct node *n = op->node;

	io_end(op);
	raftblk_replica_history_written(&n->rep, node_now(n), 0);
	node_run(n);
}

static void add_run(struct disk_op *op, struct raftblk_history_run run)
{
	const struct raftblk_super *s = &op->node->super;
	u32 nsect = run.pages * RAFTBLK_HISTORY_PAGE_SECTORS;

	if (run.sector < s->vmap_start + raftblk_vmap_sectors(s) ||
	    run.sector + nsect > s->data_start || run.pages > RAFTBLK_HISTORY_IO_PAGES)
		sim_fail("node %u: the history leaves its place", op->node->id);
	disk_add(op, run.sector, nsect, 0);
}

void history_write(struct node *n, struct raftblk_history_run run)
{
	struct disk_op *op = io_new(n, DISK_WRITE, run.pages * RAFTBLK_META_BYTES, was_written);

	COUNT(history_writes);
	upgrade_check_marked(n, RAFTBLK_FEATURE_HISTORY);
	raftblk_replica_history_encode(&n->rep, op->buf);
	add_run(op, run);
	disk_submit(op);
}

static void was_read(struct disk_op *op)
{
	struct node *n = op->node;

	raftblk_replica_history_read(&n->rep, node_now(n), op->buf, op->failed ? -EIO : 0);
	io_end(op);
	node_run(n);
}

/* Now and then memory is short, or a sector has gone bad since it was written. */
void history_read(struct node *n, struct raftblk_history_run run)
{
	struct disk_op *op = io_new(n, DISK_READ, run.pages * RAFTBLK_META_BYTES, was_read);

	COUNT(history_reads);
	spare_refusals = chance(100);
	if (!sim.set.sound && chance(20))
		disk_rot(&n->disk, run.sector + rnd(RAFTBLK_HISTORY_PAGE_SECTORS), chance(500));
	add_run(op, run);
	disk_submit(op);
}

void history_boot(struct node *n)
{
	u64 sector = raftblk_replica_history_tail(&n->rep);
	struct raftblk_history_page page;

	spare_refusals = 0;
	if (sector && !disk_read_now(&n->disk, sector, RAFTBLK_HISTORY_PAGE_SECTORS, &page))
		raftblk_replica_history_found(&n->rep, &page);
}

/* Which blocks of the chunk do the committed entries in (@above, @upto] change? */
static u64 changed(const struct node *n, u64 chunk, u64 above, u64 upto, bool discards)
{
	u64 start = raftblk_vmap_chunk_sector(&n->vmap, chunk), blocks = 0, i, at;
	const struct raftblk_entry *e;

	for (i = above + 1; i <= upto; i++) {
		e = check_committed_entry(n->group, i);
		if (!raftblk_entry_is_data(e) || (e->op == RAFTBLK_OP_DISCARD && !discards))
			continue;
		for (at = max(e->sector, start);
		     at < min(e->sector + e->nsect, start + n->vmap.chunk_sectors); at++)
			blocks |= 1ULL << (at - start) / RAFTBLK_BLOCK_SECTORS;
	}
	return blocks;
}

/* A list has all blocks that were written, and none that no entry has touched. */
void history_check_list(const struct node *n, const struct raftblk_msg *m)
{
	int slot = raftblk_config_find(&n->rep.raft.config, m->to);
	const struct raftblk_owed_list *l = &n->rep.owed[slot].list;
	u64 chunk, blocks;
	u32 i = 0;

	if (m->type == RAFTBLK_MSG_LIST_RESP) {
		sim.count->lists_coarse += !m->status && l->blocks;
		return;
	}
	COUNT(lists_fine);
	for (chunk = l->from; chunk < m->list_resp.next; chunk++) {
		blocks = 0;
		if (i < m->nr && raftblk_listed_chunk(m, i) == chunk)
			blocks = raftblk_listed_blocks(m, i++);
		if (changed(n, chunk, l->above, l->need, false) & ~blocks)
			LOST("node %u: lists too few blocks of chunk %llu", n->id,
			     (unsigned long long)chunk);
		if (blocks & ~changed(n, chunk, l->above, n->rep.apply.next - 1, true))
			LOST("node %u: lists blocks of chunk %llu that have not changed", n->id,
			     (unsigned long long)chunk);
	}
}
