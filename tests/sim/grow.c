// SPDX-License-Identifier: GPL-2.0
/* A growing volume: requests, what a machine does for them, and invariants. */
#include "../../userspace/port/format_user.h"
#include "sim.h"

/* ---- a larger data area ---- */

static void super_write(struct node *n, u64 sectors, u32 copy);

static void super_written(struct disk_op *op)
{
	struct node *n = op->node;
	u64 sectors = op->a;
	u64 *versions = n->versions;
	struct raftblk_vmap_block *blocks = n->vmap_blocks;

	if (!op->b) {
		super_write(n, sectors, 1);
		io_end(op);
		return;
	}
	io_end(op);
	COUNT(grows);
	n->super_busy = false;
	n->super.data_sectors = sectors;
	n->versions = calloc(SIM_EXTENTS, sizeof(*n->versions));
	n->vmap_blocks = calloc(SIM_VMAP_BLOCKS, sizeof(*n->vmap_blocks));
	assert(n->versions && n->vmap_blocks);
	raftblk_replica_grown(&n->rep, node_now(n), 0, sectors, n->versions, n->vmap_blocks);
	free(versions);
	free(blocks);
	node_run(n);
}

/* Write one copy after the other. */
static void super_write(struct node *n, u64 sectors, u32 copy)
{
	struct disk_op *op = io_new(n, DISK_WRITE, RAFTBLK_META_BYTES, super_written);
	struct raftblk_super s = n->super;

	s.data_sectors = sectors;
	raftblk_super_encode(&s, op->buf);
	op->fua = true;
	op->a = sectors;
	op->b = copy;
	disk_add(op, RAFTBLK_SUPER_SECTOR(copy), RAFTBLK_META_BYTES / SECTOR, 0);
	disk_submit(op);
}

static void new_area_flushed(struct disk_op *op)
{
	struct disk_op *again;

	/* Wait while the disk is being marked with a feature. */
	if (op->node->super_busy) {
		again = io_new(op->node, DISK_FLUSH, 0, new_area_flushed);
		again->a = op->a;
		disk_submit(again);
	} else {
		op->node->super_busy = true;
		super_write(op->node, op->a, 0);
	}
	io_end(op);
}

static void new_area_zeroed(struct disk_op *op)
{
	struct disk_op *flush = io_new(op->node, DISK_FLUSH, 0, new_area_flushed);

	flush->a = op->a;
	raftblk_replica_grow_moved(&op->node->rep, node_now(op->node), op->a);
	io_end(op);
	disk_submit(flush);
}

/* Sometimes the device is still too small, and sometimes it cannot be written. */
void node_grow(struct node *n, u64 sectors)
{
	u64 more = sectors - n->super.data_sectors;
	struct disk_op *op;

	trace("node %u: makes room for %llu sectors", n->id, (unsigned long long)sectors);
	if (chance(100) || sectors > sim.set.volume_max) {
		raftblk_replica_grown(&n->rep, node_now(n), chance(800) ? -ENOSPC : -EIO,
				      n->super.data_sectors, NULL, NULL);
		return;
	}
	op = io_new(n, DISK_WRITE, more * SECTOR, new_area_zeroed);
	op->a = sectors;
	disk_add(op, n->super.data_start + n->super.data_sectors, more, 0);
	disk_submit(op);
}

/* ---- the nemesis ---- */

/* Usually a little larger, in whole blocks; sometimes a size that is refused. */
static u64 some_size(const struct node *n)
{
	u32 b = RAFTBLK_BLOCK_SECTORS;
	u64 room = (sim.set.volume_max - ini_of(n)->size) / b;
	u64 few = rnd_range(1, 3);

	switch (rnd(10)) {
	case 0:
		return ini_of(n)->size - b * rnd(2);
	case 1:
		return room ? ini_of(n)->size + b * rnd(room) + b : RAFTBLK_SECTOR_MAX + b;
	case 2:
		return ini_of(n)->size + 1;
	default:
		return ini_of(n)->size + b * min(room, few);
	}
}

static void resize_try(struct event *ev)
{
	u32 group = some_volume();
	struct node *at = chance(700) ? leader_of(group) : random_member(group);

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 6 * ELECTION), resize_try, NULL, NULL);
	if (!at || !at->up || at->paused || at->stopping)
		return;
	ask_change(at, CHANGE(RESIZE, .size = some_size(at)));
	/* another request at the same time, or the same one again */
	if (chance(150))
		ask_change(at, CHANGE(RESIZE, .size = some_size(at)));
	node_run(at);
	if (chance(200))
		sim_post(rnd(6 * sim.set.disk_max), fault_strike, NULL, at);
}

/* @n has reached some step of a resize. */
void grow_step(struct node *n)
{
	if (!sim.healing && sim.set.faults && chance(150))
		sim_post(rnd(4 * sim.set.disk_max), fault_strike, NULL,
			 chance(700) ? n : &node[rnd(sim.set.nodes)]);
}

void grow_start(void)
{
	sim_post(rnd(4 * ELECTION), resize_try, NULL, NULL);
}

/* ---- invariants ---- */

/* Sizes of a group, each valid from an index on. */
static struct sizes {
	u32 nr;
	u64 index[256];
	u64 sectors[256];
} sizes[SIM_GROUPS];

void grow_forget(u32 group)
{
	sizes[group] = (struct sizes){ .nr = 1, .sectors = { sim.set.volume_sectors } };
}

void grow_init(void)
{
	for_each_group(g)
		grow_forget(g);
}

/* Size of the group according to what is committed up to @index. */
u64 grow_size_at(u32 group, u64 index)
{
	u32 i = sizes[group].nr - 1;

	while (sizes[group].index[i] > index)
		i--;
	return sizes[group].sectors[i];
}

/* The volume only grows, and nothing is written beyond its end. */
void grow_commit(u32 group, u64 index, const struct raftblk_entry *e)
{
	struct sizes *s = &sizes[group];
	u64 size = s->sectors[s->nr - 1];

	if (raftblk_entry_is_data(e) && e->sector + e->nsect > size)
		LOST("entry %llu lies behind the end of the volume, which has %llu sectors",
		     (unsigned long long)index, (unsigned long long)size);
	if (e->op != RAFTBLK_OP_RESIZE)
		return;
	if (e->sector <= size)
		LOST("entry %llu makes %llu sectors of %llu", (unsigned long long)index,
		     (unsigned long long)e->sector, (unsigned long long)size);
	assert(s->nr < ARRAY_SIZE(s->index));
	s->index[s->nr] = index;
	s->sectors[s->nr++] = e->sector;
}

/*
 * The size follows from the log: users see the committed one, and the disk has the applied
 * one.  A joiner knows how large the volume was when it joined.  Nobody has a larger volume
 * than room for it.
 */
void grow_check(const struct node *n)
{
	const struct raftblk_replica *rep = &n->rep;
	u64 size = max(n->told_size, grow_size_at(n->group, rep->raft.commit));
	u64 applied = max(n->told_size, grow_size_at(n->group, rep->applied.index));

	if (rep->fault)
		return;
	if (rep->ini.size != size)
		LOST("node %u: the volume has %llu sectors, by what is committed %llu", n->id,
		     (unsigned long long)rep->ini.size, (unsigned long long)size);
	if (rep->applied.volume_sectors != applied)
		LOST("node %u: the volume has %llu sectors, by what is applied %llu", n->id,
		     (unsigned long long)rep->applied.volume_sectors, (unsigned long long)applied);
	if (!node_is_witness(n) && rep->ini.size > n->super.data_sectors)
		LOST("node %u: the volume has %llu sectors, and there is room for %llu", n->id,
		     (unsigned long long)rep->ini.size, (unsigned long long)n->super.data_sectors);
}
