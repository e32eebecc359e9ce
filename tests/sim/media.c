// SPDX-License-Identifier: GPL-2.0
/* Disks lose or change what is on them, besides the records that a crash leaves torn. */
#include "sim.h"

/* ---- bits that flip silently ---- */

struct flip {
	struct flip *next;
	struct node *node;
	u64 sector;
	u64 at;		/* in bytes, on the disk */
	u8 good[SECTOR];
	u8 bad[SECTOR];
};

static struct flip *flips;
static bool wiped;

/* How many are left, or come back when a repair that is not flushed is lost. */
static u32 flips_left(void)
{
	const struct flip *f;
	u32 nr = 0;

	for (f = flips; f; f = f->next)
		nr += !memcmp(f->node->disk.data + f->at, f->bad, SECTOR) ||
		      !memcmp(f->node->disk.stable + f->at, f->bad, SECTOR);
	return nr;
}

static bool somebody_catches_up(void)
{
	const struct node *n;

	for_each_node(n)
		if (n->incomplete || n->rep.raft.incomplete)
			return true;
	return false;
}

/*
 * Flip each block on at most one member, so that a majority has the right content.  Flip
 * nothing while a member catches up, because it would copy the error, and never more than
 * verify repairs by itself.
 */
static void flip_try(struct event *ev)
{
	struct node *n = &node[rnd(sim.set.nodes)];
	u64 s = rnd_range(sim.set.flip_from, sim.set.volume_sectors - 1);
	struct flip *f;
	u32 byte;

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 2 * ELECTION), flip_try, NULL, NULL);
	if (s / RAFTBLK_BLOCK_SECTORS % sim.set.nodes != n->slot || somebody_catches_up() ||
	    flips_left() == RAFTBLK_VERIFY_MEND_MAX || !once_may_damage(n, s))
		return;
	COUNT(flips);
	trace("node %u: a bit of sector %llu flips", n->id, (unsigned long long)s);
	f = calloc(1, sizeof(*f));
	assert(f);
	*f = (struct flip){ .next = flips, .node = n, .sector = s };
	f->at = node_find(n, s, 1).sector * SECTOR;
	flips = f;
	memcpy(f->good, n->disk.data + f->at, SECTOR);
	memcpy(f->bad, f->good, SECTOR);
	byte = rnd(SECTOR);
	f->bad[byte] ^= 1U << rnd(8);
	memcpy(n->disk.data + f->at, f->bad, SECTOR);
	memcpy(n->disk.stable + f->at, f->bad, SECTOR);
}

/* Damage done on the disk itself, by a person, a bug or an attacker. */
void faults_wipe(struct node *n, u64 sector, u64 nsect)
{
	u64 at;

	trace("node %u: sectors %llu + %llu are wiped", n->id, (unsigned long long)sector,
	      (unsigned long long)nsect);
	wiped = true;
	n->old_rot |= raftblk_super_writes_once(&n->super);
	for (; nsect; nsect--, sector++) {
		at = node_find(n, sector, 1).sector * SECTOR;
		memset(n->disk.data + at, 0xdb, SECTOR);
		memset(n->disk.stable + at, 0xdb, SECTOR);
	}
}

bool faults_wiped(void)
{
	return wiped;
}

/* @id: 0: on any member */
bool faults_flipped(u32 id, u64 sector, u64 nsect)
{
	const struct flip *f;

	if (wiped)
		return true;
	for (f = flips; f; f = f->next)
		if ((!id || f->node->id == id) &&
		    f->sector >= round_down(sector, RAFTBLK_BLOCK_SECTORS) &&
		    f->sector < round_up(sector + nsect, RAFTBLK_BLOCK_SECTORS))
			return true;
	return false;
}

/*
 * A member that catches up may copy wrong data from another one, which is not what is
 * tested here.
 */
void faults_unflip(void)
{
	struct flip *f;

	for (f = flips; f; f = f->next) {
		u8 *data = f->node->disk.data + f->at;
		u8 *stable = f->node->disk.stable + f->at;

		if (!memcmp(data, f->bad, SECTOR)) {
			memcpy(data, f->good, SECTOR);
			backup_forget();
		}
		if (!memcmp(stable, f->bad, SECTOR))
			memcpy(stable, f->good, SECTOR);
	}
}

int faults_verify(struct node *n, bool repair, u32 rewrite)
{
	int err = raftblk_replica_verify(&n->rep, node_now(n), repair, rewrite);

	if (!err)
		COUNT(verifies);
	trace("node %u: is asked to compare all members: %d", n->id, err);
	return err;
}

static void verify_try(struct event *ev)
{
	struct node *at = chance(900) ? the_leader() : random_node(true);

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 4 * ELECTION), verify_try, NULL, NULL);
	if (!at || at->paused || at->stopping)
		return;
	if (chance(50))
		raftblk_replica_verify_stop(&at->rep, node_now(at));
	else
		faults_verify(at, chance(700), 0);
	node_run(at);
}

/* ---- metadata that is stored twice ---- */

static bool super_is_good(const struct node *n, u32 copy)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_super s;
	const char *why;

	return !disk_read_now((struct disk *)&n->disk, RAFTBLK_SUPER_SECTOR(copy), 8, buf) &&
	       !raftblk_super_decode(&s, buf, &why);
}

static bool slot_is_good(const struct node *n, u32 slot, bool vote)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_vote v;
	struct raftblk_ckpt c;

	if (!vote)
		return !node_ckpt_read((struct node *)n, slot, &c);
	return !disk_read_now((struct disk *)&n->disk, RAFTBLK_VOTE_SECTOR(slot), 1, buf) &&
	       !raftblk_vote_decode(&v, sim.uuid[n->group], buf);
}

/*
 * Lose a sector of a superblock, vote, checkpoint or the version map.  Only a start reads
 * them, so it happens just before one.  A crash may have torn one of the two copies; then
 * the other must stay.
 */
void faults_boot(struct node *n)
{
	u32 which = rnd(2), sectors = 8;
	u64 at;

	if (sim.healing || sim.set.sound || !chance(250))
		return;
	switch (rnd(5)) {
	case 0:
		if (!super_is_good(n, !which))
			return;
		COUNT(supers_lost);
		at = RAFTBLK_SUPER_SECTOR(which);
		break;
	case 1:
		/* after this the map can no longer be compared with the history */
		if (!n->super.vmap_start || !chance(200))
			return;
		at = raftblk_vmap_sector(&n->super, rnd(raftblk_vmap_nr_blocks(&n->super)), which);
		break;
	case 2:
		if (!slot_is_good(n, !which, true))
			return;
		COUNT(slots_lost);
		at = RAFTBLK_VOTE_SECTOR(which);
		sectors = 1;
		break;
	default:
		if (!slot_is_good(n, !which, false))
			return;
		COUNT(slots_lost);
		at = RAFTBLK_CKPT_SECTOR(which);
		if (n->ckpt_slot[which].applied.sections.bytes && chance(500)) {
			COUNT(sections_lost);
			at = RAFTBLK_SECTIONS_SECTOR(which);
			sectors = raftblk_ckpt_list_bytes(&n->ckpt_slot[which]) / SECTOR;
		}
	}
	at += rnd(sectors);
	trace("node %u: loses sector %llu", n->id, (unsigned long long)at);
	disk_rot(&n->disk, at, chance(500));
}

/* ---- old records ---- */

/*
 * Only lagging members need old records, and may get extents instead.  Often this hits the
 * leader, which they ask.
 */
static void old_rot_try(struct event *ev)
{
	u32 group = rnd(1 + BORROWERS);
	struct node *n = chance(700) ? leader_of(group) : random_member(group);
	const struct raftblk_entry *e;
	u64 last, end;

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 3 * ELECTION), old_rot_try, NULL, NULL);
	if (!n)
		return;
	last = min(n->ckpt_slot[0].applied.index, n->ckpt_slot[1].applied.index);
	end = min(n->ckpt_slot[0].replay_pos, n->ckpt_slot[1].replay_pos);
	if (last < n->rep.log.first)
		return;
	e = raftblk_log_entry(&n->rep.log, rnd_range(n->rep.log.first, last));
	if (!e || !e->bytes || e->in_slots || e->pos + e->bytes / SECTOR > end)
		return;
	COUNT(old_rotten);
	trace("node %u: an old record at %llu rots", n->id, (unsigned long long)e->rec_pos);
	n->old_rot = true;
	disk_rot(&n->disk, n->super.ring_start + (e->pos + rnd(e->bytes / SECTOR)) %
		 n->super.ring_sectors, chance(500));
}

/* ---- blocks that become unreadable ---- */

/* Return the only complete member while others catch up, or NULL. */
static struct node *last_complete(u32 group)
{
	struct node *n, *last = NULL;

	for_each_member(n, group) {
		if (!n->exists || n->incomplete || node_is_witness(n))
			continue;
		if (last)
			return NULL;
		last = n;
	}
	return last;
}

/* Members can note this many lost chunks, even if they are on several disks. */
#define BAD_CHUNKS_MAX	(RAFTBLK_LOST_CHUNKS / 3)

static bool has_many_bad(const struct node *n)
{
	u64 size = sim.set.volume_sectors, s;
	u32 nr = 0;

	for (s = 0; s < size; s += sim.set.extent_sectors)
		nr += node_data_is_bad(n, s, min_t(u64, sim.set.extent_sectors, size - s));
	return nr >= BAD_CHUNKS_MAX;
}

static void lose_block(struct node *n, u64 block)
{
	u64 s = block * RAFTBLK_BLOCK_SECTORS;

	if (has_many_bad(n))
		return;
	s += rnd(min(sim.set.volume_sectors - s, (u64)RAFTBLK_BLOCK_SECTORS));
	if (!once_may_damage(n, s))
		return;
	COUNT(bad_blocks);
	trace("node %u: sector %llu can no longer be read", n->id, (unsigned long long)s);
	disk_rot(&n->disk, node_find(n, s, 1).sector, true);
}

/*
 * Each block of the volume becomes unreadable on at most one member, so another one normally has
 * it.  No member has it if that one was the last complete member.
 */
static void lse_try(struct event *ev)
{
	u32 group = BORROWERS ? rnd_range(1, BORROWERS) : 0;
	struct node *n = member_at(group, rnd(sim.set.nodes));
	u64 blocks = DIV_ROUND_UP(sim.set.volume_sectors, RAFTBLK_BLOCK_SECTORS);
	u64 block = rnd(chance(500) ? min(blocks, 3ULL) : blocks);

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, ELECTION / 2), lse_try, NULL, NULL);
	if (last_complete(n->group)) {
		COUNT(last_copies_bad);
		lose_block(last_complete(n->group), block);
	}
	for (; block < blocks; block++) {
		if (n->exists && !node_is_witness(n) && block % sim.set.nodes == n->slot)
			lose_block(n, block);
		if (chance(700))
			return;
	}
}

/* ---- beginning ---- */

void media_start(void)
{
	if (sim.set.verify) {
		sim_post(rnd(ELECTION), flip_try, NULL, NULL);
		sim_post(rnd(4 * ELECTION), verify_try, NULL, NULL);
	}
	if (sim.set.lse)
		sim_post(rnd(ELECTION), lse_try, NULL, NULL);
	if (sim.set.old_rot)
		sim_post(rnd(ELECTION), old_rot_try, NULL, NULL);
}
