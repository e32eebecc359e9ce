// SPDX-License-Identifier: GPL-2.0
/*
 * Large writes once: most members have a place map, with units of a few sectors, and
 * clients write in streams.  The checks here go by what is on the disk, not by what the core thinks.
 */
#include "sim.h"

#define SPARES_MAX	12
#define UNIT_MAX	64
#define MAP_SECTORS	32	/* two copies of two blocks */

/* A sector of the disk has a payload of entry @index, from the record at @pos. */
struct promise {
	u64 pos;
	u64 index;
};

static u64 stream[2];

/* ---- the disk ---- */

void once_setup(struct setup *s)
{
	s->unit_sectors = 8 << rnd(s->max_req_sectors > 8 ? 4 : 2);
	s->streams = 300 + rnd(650);
	/* A member with a log device has no map. */
	s->log_only = false;
	s->main_only = false;
}

u64 once_room(void)
{
	return sim.set.once ? MAP_SECTORS + (SPARES_MAX + 1) * UNIT_MAX : 0;
}

static void places_init(struct node *n)
{
	free(n->places_memory);
	n->places_memory = calloc(1, raftblk_places_bytes(&n->super) + 1);
	assert(n->places_memory);
	raftblk_places_init(&n->places, &n->super, n->places_memory);
	memset(&n->once, 0, sizeof(n->once));
	n->once.places = &n->places;
	n->switches = 0;
}

/* Sometimes the map does not reach as far as the volume may grow. */
void once_format(struct node *n)
{
	struct raftblk_super *s = &n->super;
	u64 reach = chance(500) ? sim.set.volume_max : sim.set.volume_sectors;
	u64 end;

	if (!node_is_witness(n) && chance(750)) {
		end = raftblk_places_lay_out(s, s->vmap_start, reach, sim.set.unit_sectors,
					     rnd_range(2, SPARES_MAX));
		s->data_start += end - s->vmap_start;
		s->vmap_start = end;
	}
	places_init(n);
	free(n->promised);
	n->promised = NULL;
}

struct raftblk_run node_find(const struct node *n, u64 sector, u32 nsect)
{
	if (n->super.incompat & (RAFTBLK_WRITES_ONCE | RAFTBLK_ADOPTED))
		return raftblk_places_find(&n->places, sector, nsect);
	return (struct raftblk_run){ n->super.data_start + sector, nsect };
}

void disk_add_data(struct disk_op *op, u64 sector, u32 nsect, u32 offset)
{
	struct raftblk_run run;

	for (; nsect; nsect -= run.nsect, sector += run.nsect, offset += run.nsect * SECTOR) {
		run = node_find(op->node, sector, nsect);
		disk_add(op, run.sector, run.nsect, offset);
	}
}

void disk_add_slots(struct disk_op *op, const struct raftblk_entry *e, u32 offset)
{
	struct raftblk_run piece[2];
	u32 nr = raftblk_entry_pieces(&op->node->places.area, e, piece), i;

	for (i = 0; i < nr; offset += piece[i++].nsect * SECTOR)
		disk_add(op, piece[i].sector, piece[i].nsect, offset);
}

bool node_data_is_bad(const struct node *n, u64 sector, u32 nsect)
{
	for (; nsect; nsect--, sector++)
		if (disk_is_bad(&n->disk, node_find(n, sector, 1).sector, 1))
			return true;
	return false;
}

/* ---- the map on the disk ---- */

/* Reads what a power cut would leave, if the block at @without is lost. */
struct stable_reader {
	const struct disk *disk;
	u64 without;
};

static int stable_read(void *ctx, u64 sector, void *buf)
{
	const struct stable_reader *r = ctx;

	if (sector == r->without || disk_is_bad(r->disk, sector, RAFTBLK_META_BYTES / SECTOR))
		return -EIO;
	memcpy(buf, r->disk->stable + sector * SECTOR, RAFTBLK_META_BYTES);
	return 0;
}

static bool map_read(const struct node *n, struct raftblk_places *p, const struct raftblk_ckpt *c,
		     u64 without, const char **why)
{
	struct stable_reader stable = { &n->disk, without };
	u8 buf[RAFTBLK_META_BYTES];
	const struct raftblk_meta_reader reader = { stable_read, &stable, buf };

	return !raftblk_places_read(p, c, &reader, why);
}

/* Could the member start from each of its checkpoints, without this block? */
static bool maps_survive(const struct node *n, u64 without)
{
	const struct raftblk_ckpt *c;
	struct raftblk_places p;
	const char *why;
	bool ok = true;

	raftblk_for_each(c, n->ckpt_slot) {
		void *memory = calloc(1, raftblk_places_bytes(&n->super));

		assert(memory);
		raftblk_places_init(&p, &n->super, memory);
		/* A slot that could not be read is all zeros here. */
		ok &= !c->applied.volume_sectors || map_read(n, &p, c, without, &why);
		free(memory);
	}
	return ok;
}

static void lose_copy(struct node *n)
{
	u64 at = raftblk_places_sector(&n->places, rnd(n->places.blocks), rnd(2));

	if (sim.healing || sim.set.sound || !chance(150) || !maps_survive(n, at))
		return;
	COUNT(places_lost);
	trace("node %u: loses the block of the place map at %llu", n->id, (unsigned long long)at);
	disk_rot(&n->disk, at + rnd(8), chance(500));
}

void once_boot(struct node *n, const struct raftblk_ckpt *ckpt)
{
	const char *why;

	places_init(n);
	if (!n->places.blocks)
		return;
	lose_copy(n);
	if (!map_read(n, &n->places, ckpt, 0, &why))
		sim_fail("node %u: does not start: %s", n->id, why);
}

/* Nothing is promised by records that recovery has not taken. */
void once_booted(struct node *n)
{
	u64 i;

	if (!n->rep.once)
		return;
	if (!n->promised)
		n->promised = calloc(n->disk.sectors, sizeof(*n->promised));
	assert(n->promised);
	for (i = 0; i < n->disk.sectors; i++)
		if (n->set_back || n->promised[i].pos >= n->rep.log.tail_pos)
			n->promised[i] = (struct promise){};
}

static void places_written(struct disk_op *op)
{
	struct node *n = op->node;

	io_end(op);
	raftblk_replica_vmap_written(&n->rep, node_now(n), 0);
	node_run(n);
}

void once_places_write(struct node *n, const struct raftblk_action *a)
{
	struct disk_op *op = io_new(n, DISK_WRITE, RAFTBLK_META_BYTES, places_written);
	u64 at = raftblk_places_sector(&n->places, a->places.block, a->places.copy);

	COUNT(places_writes);
	if (!maps_survive(n, at))
		LOST("node %u: overwrites the only copy of a block of the place map", n->id);
	op->fua = a->places.fua;
	raftblk_replica_places_encode(&n->rep, a->places.block, op->buf);
	disk_add(op, at, RAFTBLK_META_BYTES / SECTOR, 0);
	disk_submit(op);
	if (chance(100))
		faults_record_written(n);
}

void once_ckpt_landed(const struct node *n)
{
	if (n->rep.once && !maps_survive(n, 0))
		LOST("node %u: a checkpoint is on the disk without its place map", n->id);
}

/* ---- slots ---- */

/* Would recovery check the payload in this sector of the disk? */
static bool is_promised(const struct node *n, u64 sector)
{
	const struct raftblk_ckpt *c;

	raftblk_for_each(c, n->ckpt_slot)
		if (n->promised && n->promised[sector].pos >= c->replay_pos &&
		    n->promised[sector].index > c->applied.index)
			return true;
	return false;
}

void once_check_write(const struct disk_op *op)
{
	const struct disk_piece *p;
	u64 s;

	for (p = op->piece; op->node->rep.once && p < op->piece + op->nr_pieces; p++)
		for (s = p->sector; s < p->sector + p->nsect; s++)
			if (is_promised(op->node, s))
				LOST("node %u: overwrites the payload of entry %llu, which recovery needs",
				     op->node->id, (unsigned long long)op->node->promised[s].index);
}

void once_record_written(struct node *n, const struct raftblk_log_write *w)
{
	const struct raftblk_entry *e;
	struct raftblk_run piece[2];
	u64 index, s;
	u32 i;

	for (index = w->first; index < w->first + w->nr; index++) {
		e = raftblk_log_entry(&n->rep.log, index);
		if (!e->in_slots)
			continue;
		COUNT(payloads_in_slots);
		sim.count->payloads_in_two += !!e->slot[1];
		for (i = raftblk_entry_pieces(&n->places.area, e, piece); i--;)
			for (s = piece[i].sector; s < piece[i].sector + piece[i].nsect; s++)
				n->promised[s] = (struct promise){ w->pos, index };
	}
}

/*
 * Return a sector of the disk with a payload of the record at @pos, or 0.  The power cut may have
 * left a checkpoint that nobody was told of.  The payloads that it covers may be data by now.
 */
u64 once_payload_of(struct node *n, u64 pos)
{
	u64 s, pick = 0, found = 0, applied = n->disk_ckpt_index;
	struct raftblk_ckpt c;
	u32 slot;

	for (slot = 0; n->promised && slot < 2; slot++)
		if (!node_ckpt_read(n, slot, &c))
			applied = max(applied, c.applied.index);
	for (s = 0; n->promised && s < n->disk.sectors; s++)
		if (n->promised[s].pos == pos && n->promised[s].index > applied && !rnd(++found))
			pick = s;
	return pick;
}

/*
 * This sector of the volume may hold the payload of an entry as well.  If recovery needs that, its
 * loss is that of a record, which faults_rot() causes where the others can make up for it.
 */
bool once_may_damage(struct node *n, u64 sector)
{
	if (!raftblk_super_writes_once(&n->super))
		return true;
	if (is_promised(n, node_find(n, sector, 1).sector))
		return false;
	n->old_rot = true;
	return true;
}

/* Each slot has to be that of one unit, or spare. */
static void check_slots(struct node *n)
{
	const struct raftblk_area *a = &n->places.area;
	u8 *users = calloc(a->spares + a->units + 1, 1);
	u32 i;

	assert(users);
	for (i = 0; i < a->units; i++)
		users[raftblk_places_slot(&n->places, i)]++;
	for (i = 0; i < a->spares; i++)
		users[n->once.spares.at[i].slot]++;
	for (i = 1; i <= a->spares + a->units; i++)
		if (users[i] != 1)
			LOST("node %u: slot %u has %u users", n->id, i, users[i]);
	free(users);
}

/* A switch applies all entries up to its last one to the unit. */
void once_check(struct node *n)
{
	const struct raftblk_switch *sw;
	u32 i, nsect = sim.set.unit_sectors;

	if (n->switches == n->once.made)
		return;
	for (; n->switches < n->once.made; n->switches++) {
		sw = raftblk_switch_at(&n->once, n->switches);
		COUNT(switches);
		trace("node %u: switches unit %u with entry %llu", n->id, sw->unit,
		      (unsigned long long)sw->last);
		if (sw->last > check_committed(0) || sw->last > n->dur_last)
			sim_fail("node %u: switches with entry %llu, which may not be applied", n->id,
				 (unsigned long long)sw->last);
		for (i = sw->unit * nsect; i < (sw->unit + 1) * nsect; i++) {
			check_switched(n, i);
			n->newest[i] = sw->last;
		}
	}
	check_slots(n);
}

/* ---- clients ---- */

/* Let a stream go on where a slot of some member ends, even if that has not heard of a cut yet. */
static void stream_resume(u64 *at)
{
	const struct node *m = &node[rnd(sim.set.nodes)];
	const struct raftblk_spare *s;

	if (!m->up || !m->once.spares.nr_open)
		return;
	s = m->once.spares.open[rnd(m->once.spares.nr_open)];
	*at = (u64)s->unit * sim.set.unit_sectors + s->filled;
}

/* Turn a write into the next one of a stream, or leave it as it is. */
void once_stream(const struct node *n, u64 *sector, u32 *nsect)
{
	u32 b = chance(900) ? max(sim.set.block_sectors, sim.set.log_align / SECTOR) :
			      sim.set.block_sectors;
	u64 *at = &stream[chance(200)], size = raftblk_ini_sectors(ini_of(n));

	if (!chance(sim.set.streams))
		return;
	if (chance(sim.now < sim.unrest_at + ELECTION ? 700 : 50))
		stream_resume(at);
	*nsect = chance(500) ? sim.set.max_req_sectors : round_up(*nsect, b);
	if (*at + *nsect > size || chance(*at % b ? 500 : 80))
		*at = round_down(min(*sector, size - *nsect), sim.set.unit_sectors);
	*sector = *at;
	*at += *nsect;
}

/* Some reads take so long that the slot of their unit may get another use meanwhile. */
void once_delay_read(struct disk_op *op)
{
	if (op->node->rep.once && !sim.healing && chance(100))
		op->stuck = rnd(ELECTION);
}
