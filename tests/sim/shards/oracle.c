// SPDX-License-Identifier: GPL-2.0
/*
 * The oracle: one for the whole device.
 *
 * A write *lands* when the first member knows that its entry is committed.  It has to land once at
 * most, in the place that the stripes give it, before it completes, and while its open has the
 * right.  A read has to return what its sectors had at some time while it ran.
 */
#include "sim.h"

/* @landed: 0, or how many writes had landed with this one */
struct write {
	const struct machine *machine;
	u64 epoch, sector;
	u32 nsect, crc;
	u32 landed;
};

static struct write writes[1 << 14];
static u32 nr_writes, landings;
static u32 device[SHARDS * GROUP_SECTORS];	/* the write that each sector has */
static u64 committed[1 + SHARDS];
static u64 claimed[1 + SHARDS];			/* the highest epoch */
static u32 alone_in[1 + SHARDS];		/* who made the last claim, if that was not shared */
static struct raftblk_writers root;
static struct raftblk_owner unshared;	/* who has stayed, and the index of the entry */

/* By machine: the newest epoch that is void, and the clock when each became so. */
static struct {
	u64 epoch;
	u32 since;
} voided[MACHINES];

void oracle_reset(void)
{
	memset(device, 0, sizeof(device));
	nr_writes = 0;
	landings = 0;
	memset(committed, 0, sizeof(committed));
	memset(claimed, 0, sizeof(claimed));
	memset(alone_in, 0, sizeof(alone_in));
	memset(voided, 0, sizeof(voided));
}

/* ---- rights ---- */

const struct raftblk_writers *oracle_root(void)
{
	return &root;
}

u64 oracle_root_index(void)
{
	return committed[0];
}

void oracle_void(const struct machine *m, u64 epoch)
{
	if (epoch <= voided[m->nr].epoch)
		return;
	voided[m->nr].epoch = epoch;
	voided[m->nr].since = landings;
}

/* A shard that nobody has claimed as shared keeps its one writer until the next claim. */
static bool is_alone_in_a_shard(const struct machine *m)
{
	for_each_shard(g)
		if (alone_in[g] == machine_writer(m, g))
			return true;
	return false;
}

void oracle_unshared(void)
{
	for_each_machine(m)
		if (m->id != unshared.node && !is_alone_in_a_shard(m))
			oracle_void(m, unshared.token);
}

bool oracle_is_void(const struct machine *m, u64 epoch)
{
	return epoch && epoch <= voided[m->nr].epoch;
}

/* ---- writes ---- */

u32 oracle_write(const struct machine *m, u64 epoch, u64 sector, struct raftblk_payload *p)
{
	u32 id = ++nr_writes;

	if (id == ARRAY_SIZE(writes))
		fail("there are too many writes");
	for (u32 at = 0; at < p->bytes; at += 512)
		memcpy(p->data + at, &id, sizeof(id));
	writes[id - 1] = (struct write){
		.machine = m, .epoch = epoch, .sector = sector, .nsect = p->bytes / 512,
		.crc = sim_crc(p->data, p->bytes),
	};
	return id;
}

/* This is the rule of the stripes once more, from the shard's side. */
static u64 device_sector(u32 group, u64 sector)
{
	if (!group)
		return sector;
	return (sector / STRIPE * sim.shards + group - 1) * STRIPE + sector % STRIPE;
}

static void land(u32 group, const struct raftblk_entry *e)
{
	u64 sector = device_sector(group, e->sector);
	u32 id = nr_writes;
	struct write *w;

	while (id && (writes[id - 1].crc != e->crc || writes[id - 1].nsect != e->nsect))
		id--;
	if (!id || writes[id - 1].sector != sector || !group != !sim.shards)
		fail("group %u has a write to sector %llu that nobody has made", group,
		     (unsigned long long)sector);
	w = &writes[id - 1];
	trace("write %u lands", id);
	if (w->landed)
		fail("write %u lands twice", id);
	if (oracle_is_void(w->machine, w->epoch))
		fail("write %u of m%u lands in group %u after its right has ended", id,
		     w->machine->nr + 1, group);
	w->landed = ++landings;
	for (u32 i = 0; i < w->nsect; i++)
		device[sector + i] = id;
}

static bool is_access(const struct raftblk_entry *e, u32 what)
{
	return e->op == RAFTBLK_OP_ACCESS && e->sector >> 32 == what;
}

/* The root's confirmation hides most late claims from the users, so look at the log. */
static void follow_claims(u32 shard, const struct raftblk_entry *e)
{
	bool alone = e->op == RAFTBLK_OP_OWNER && e->sector;

	if (alone && e->token < claimed[shard])
		fail("shard %u goes to epoch %llu after epoch %llu", shard,
		     (unsigned long long)e->token, (unsigned long long)claimed[shard]);
	if (!alone && !is_access(e, RAFTBLK_ACCESS_OPEN))
		return;
	claimed[shard] = max(claimed[shard], e->token);
	alone_in[shard] = alone ? e->sector : 0;
}

void oracle_follow(struct worker *w)
{
	struct raftblk_replica *rep = &w->rep;
	u64 *index = &committed[w->group];

	while (*index < rep->followed) {
		const struct raftblk_entry *e = raftblk_log_entry(&rep->log, ++*index);

		if (!e)
			fail("%s: is the first to commit an entry that it lacks", worker_name(w));
		if (raftblk_entry_is_data(e))
			land(w->group, e);
		else if (w->group)
			follow_claims(w->group, e);
		else if (is_access(e, RAFTBLK_ACCESS_UNSHARE))
			unshared = (struct raftblk_owner){ (u32)e->sector, *index };
		if (!w->group)
			root = rep->writers;
	}
}

void oracle_written(u32 id)
{
	if (!writes[id - 1].landed)
		fail("write %u is complete, and has not landed", id);
}

/* ---- reads ---- */

void oracle_read(u64 sector, u32 nsect, struct sight *s)
{
	s->clock = landings;
	memcpy(s->value, &device[sector], nsect * sizeof(*device));
}

void oracle_was_read(const struct machine *m, u64 epoch, u64 sector, u32 nsect,
		     const struct sight *s, const u8 *data)
{
	for (u32 i = 0; i < nsect; i++) {
		u32 id = *(const u32 *)(data + i * 512);
		const struct write *w = id && id <= nr_writes ? &writes[id - 1] : NULL;

		if (id != s->value[i] &&
		    (!w || w->landed <= s->clock || sector + i - w->sector >= w->nsect))
			fail("m%u reads write %u in sector %llu, which had write %u", m->nr + 1, id,
			     (unsigned long long)(sector + i), s->value[i]);
		if (w && oracle_is_void(m, epoch) && w->landed > voided[m->nr].since)
			fail("m%u reads write %u, which came after its right had ended", m->nr + 1, id);
	}
}
