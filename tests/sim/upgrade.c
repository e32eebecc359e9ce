// SPDX-License-Identifier: GPL-2.0
/*
 * Features: machines change between an old module and a new one, somebody asks for the upgrade at
 * any moment, and later the leader sets sections of any size, as further features will.
 */
#include "../../kernel/core/replica/internal.h"
#include "../../userspace/port/format_user.h"
#include "sim.h"

/* ---- old modules ---- */

/* An old module refuses a disk with a feature.  Otherwise any restart may change the module. */
void upgrade_boot(struct node *n)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_super s;
	bool was_old = n->old;
	const char *why;

	n->old = sim.set.upgrades && !sim.healing && chance(n->old ? 400 : 200);
	/* super_read() has made copy A the one that counts */
	if (n->old && !disk_read_now(&n->disk, RAFTBLK_SUPER_SECTOR(0), 8, buf) &&
	    !raftblk_super_decode(&s, buf, &why) && raftblk_super_features(&s)) {
		COUNT(disks_too_new);
		n->old = false;
	}
	if (n->old && !was_old)
		COUNT(modules_back);
	if (n->old)
		trace("node %u: has the old module", n->id);
}

/* As the handshake decides. */
bool upgrade_admits(const struct node *a, const struct node *b)
{
	if ((!a->up || raftblk_replica_admits(&a->rep, node_features(b))) &&
	    (!b->up || raftblk_replica_admits(&b->rep, node_features(a))))
		return true;
	COUNT(peers_too_old);
	return false;
}

/* An old module ends the connection if it does not know a message or an entry. */
bool upgrade_is_understood(const struct node *n, const struct raftblk_msg *m)
{
	u32 i;

	for (i = 0; n->old && m->ent && i < m->nr; i++)
		if (m->ent[i].op == RAFTBLK_OP_SECTIONS)
			return false;
	if (n->old && m->type >= RAFTBLK_MSG_WISH && m->type <= RAFTBLK_MSG_GOT)
		return false;
	return !n->old || (m->type != RAFTBLK_MSG_BOUNDARY && m->type != RAFTBLK_MSG_BLOCKS);
}

/* The end phase expects no restarts, so the last old modules become new ones while they run. */
void upgrade_heal(void)
{
	struct node *n;

	for_each_node(n) {
		if (!n->old)
			continue;
		n->old = false;
		n->rep.params.features = SIM_FEATURES;
		net_node_up(n);
	}
}

/* ---- the mark on the disk ---- */

static void mark_write(struct node *n, u64 features, u32 copy);

static void mark_written(struct disk_op *op)
{
	struct node *n = op->node;
	u64 features = op->a;

	if (!op->b) {
		mark_write(n, features, 1);
		io_end(op);
		return;
	}
	io_end(op);
	COUNT(marks);
	n->super.incompat |= features;
	n->super_busy = false;
	raftblk_replica_marked(&n->rep, node_now(n), 0);
	node_run(n);
}

static void mark_write(struct node *n, u64 features, u32 copy)
{
	struct disk_op *op = io_new(n, DISK_WRITE, RAFTBLK_META_BYTES, mark_written);

	raftblk_super_encode(&n->super, op->buf);
	raftblk_super_mark(op->buf, features);
	op->fua = true;
	op->a = features;
	op->b = copy;
	disk_add(op, RAFTBLK_SUPER_SECTOR(copy), RAFTBLK_META_BYTES / SECTOR, 0);
	disk_submit(op);
	upgrade_step(n);
}

static void mark_read(struct disk_op *op)
{
	struct node *n = op->node;

	/* A resize may be changing the superblocks. */
	if (n->super_busy) {
		upgrade_mark(n, op->a);
	} else {
		n->super_busy = true;
		mark_write(n, op->a, 0);
	}
	io_end(op);
}

void upgrade_mark(struct node *n, u64 features)
{
	struct disk_op *op = io_new(n, DISK_READ, 0, mark_read);

	trace("node %u: marks its disk", n->id);
	op->a = features;
	disk_submit(op);
}

/* ---- the nemesis ---- */

/* @n has reached some step of an upgrade. */
void upgrade_step(struct node *n)
{
	if (!sim.healing && sim.set.upgrades && sim.set.faults && chance(200))
		sim_post(rnd(4 * sim.set.disk_max), fault_strike, NULL,
			 chance(700) ? n : &node[rnd(sim.set.nodes)]);
}

static bool is_at_work(const struct node *n)
{
	return n && n->up && !n->paused && !n->stopping;
}

/* Restart a machine with the old module or, more rarely, any, so that it may get another module. */
static void change_module(void)
{
	struct node *n = &node[rnd(sim.set.nodes)];

	if (!is_at_work(n) || !chance(n->old ? 800 : n->rep.feature.on ? 20 : 100))
		return;
	node_stop(n);
	sim_post(rnd(sim.set.params.raft.election_ns), boot_again, NULL, n);
}

/* Mostly small sections, sometimes so many large ones that the list is full. */
static void set_section(struct node *n)
{
	static __le64 content[RAFTBLK_SECTIONS_ENTRY_BYTES / 8], list[ARRAY_SIZE(content)];
	u32 most = sizeof(list) - sizeof(struct raftblk_disk_section);
	u32 i, bytes = sim.seed % 8 ? rnd(100) : most - rnd(most / 4);
	u64 index;

	for (i = 0; i < DIV_ROUND_UP(bytes, 8); i++)
		content[i] = rng_next();
	memset(list, 0, sizeof(list));
	bytes = raftblk_section_encode(list, 1000 + rnd(12), content, bytes);
	raftblk_replica_wake(&n->rep, node_now(n));
	if (raft_leads(&n->rep.raft) && !n->rep.fault &&
	    !raftblk_sections_propose(&n->rep, 0, list, bytes, &index))
		COUNT(sections_set);
}

static void upgrade_try(struct event *ev)
{
	struct node *at = chance(800) ? the_leader() : random_node(true);

	if (sim.healing)
		return;
	sim_post(rnd_range(1, 4 * sim.set.params.raft.election_ns), upgrade_try, NULL, NULL);
	if (sim.set.upgrades)
		change_module();
	if (!is_at_work(at))
		return;
	if (at->rep.feature.on && sim.set.election == ELECTION_MIXED && chance(300))
		client_election(at, chance(500));
	else if (at->rep.feature.on && sim.set.election == ELECTION_PAXOS &&
		 !at->rep.raft.params.paxos)
		client_election(at, true);
	else if (at->rep.feature.on && chance(900))
		set_section(at);
	else if (!at->old && (!sim.set.upgrades || chance(300)))
		client_upgrade(at);
	node_run(at);
}

void upgrade_start(void)
{
	if (sim.set.upgrades)
		COUNT(upgrade_seeds);
	sim_post(rnd(4 * sim.set.params.raft.election_ns), upgrade_try, NULL, NULL);
}

/* ---- invariants ---- */

/* The payloads of SECTIONS entries that were written to any log. */
static struct payload_copy {
	u32 crc;
	u8 data[RAFTBLK_SECTIONS_ENTRY_BYTES] __attribute__((aligned(8)));
} logged[512];
static u32 nr_logged;

/* The sections by what is committed, and what they were from each index on. */
static struct raftblk_sections model;
static struct {
	u64 index;
	u32 bytes;
	u32 crc;
} history[ARRAY_SIZE(logged) + 1];
static u32 nr_history;

void upgrade_reset(void)
{
	memset(&model, 0, sizeof(model));
	nr_logged = 0;
	nr_history = 1;
	keys_reset();
}

/* Will each member hash a write that begins now? */
bool upgrade_has_hashes(void)
{
	return !sim.set.upgrades || raftblk_sections_features(&model) & RAFTBLK_FEATURE_HASHES;
}

static const struct payload_copy *logged_find(u32 crc)
{
	u32 i;

	for (i = 0; i < nr_logged; i++)
		if (logged[i].crc == crc)
			return &logged[i];
	return NULL;
}

/* Something that needs @features is written now.  No superblock may let an old module in. */
void upgrade_check_marked(const struct node *n, u64 features)
{
	struct raftblk_super s;
	const char *why;
	u32 copy;

	for (copy = 0; features && copy < 2; copy++)
		if (!raftblk_super_decode(&s, n->disk.stable + RAFTBLK_SUPER_SECTOR(copy) * SECTOR,
					  &why) && features & ~raftblk_super_features(&s))
			LOST("node %u: writes what needs a feature, and superblock %c lacks its bit",
			     n->id, 'A' + copy);
}

void upgrade_logged(const struct node *n, const struct raftblk_entry *e)
{
	upgrade_check_marked(n, e->sector);
	keys_in_entry(n, e);
	if (logged_find(e->crc))
		return;
	assert(nr_logged < ARRAY_SIZE(logged));
	logged[nr_logged].crc = e->crc;
	memcpy(logged[nr_logged++].data, e->payload->data, e->bytes);
}

void upgrade_commit(u64 index, const struct raftblk_entry *e)
{
	const struct payload_copy *p;

	if (e->op != RAFTBLK_OP_SECTIONS)
		return;
	p = logged_find(e->crc);
	if (!p || !raftblk_sections_apply(&model, e->sector, p->data, e->bytes)) {
		LOST("entry %llu has sections that nobody has written, or that do not fit",
		     (unsigned long long)index);
		return;
	}
	keys_commit(index, &model);
	assert(nr_history < ARRAY_SIZE(history));
	history[nr_history].index = index;
	history[nr_history].bytes = model.bytes;
	history[nr_history++].crc = model.crc;
}

void upgrade_ended(const struct node *n, const struct raftblk_change *c)
{
	if (c->status == -EPROTONOSUPPORT)
		COUNT(upgrades_refused);
	if (c->status)
		return;
	COUNT(upgrades);
	if (c->features & ~raftblk_sections_features(&model))
		LOST("node %u: says that the volume is upgraded, and no such entry is committed", n->id);
}

/* The CRC of the sections, without the table of writers, for which there is writers_check(). */
static u32 crc_of(const struct node *n, const struct raftblk_sections *s)
{
	static struct raftblk_sections copy;
	static u32 last[SIM_NODES][2];
	u32 *known = last[n->slot];

	if (!raftblk_sections_content(s, RAFTBLK_SECTION_WRITERS))
		return s->crc;
	if (known[0] != s->crc) {
		memcpy(copy.list, s->list, s->bytes);
		copy.bytes = s->bytes;
		memset(raftblk_sections_edit(&copy, RAFTBLK_SECTION_WRITERS), 0,
		       sizeof(struct raftblk_disk_writers));
		known[0] = s->crc;
		known[1] = sim_crc(copy.list, copy.bytes);
	}
	return known[1];
}

/* The sections follow from the log, and an old module never gets to see any. */
void upgrade_check(const struct node *n, const struct raftblk_snapshot *s)
{
	u32 i = nr_history - 1;

	while (history[i].index > s->index)
		i--;
	if (s->sections.bytes != history[i].bytes || crc_of(n, &s->sections) != history[i].crc)
		LOST("node %u: its sections are not those of entry %llu", n->id,
		     (unsigned long long)s->index);
	if (n->old && (s->sections.bytes || (s == &n->rep.applied && n->rep.feature.needed)))
		LOST("node %u: has the old module, and something that needs a feature", n->id);
}
