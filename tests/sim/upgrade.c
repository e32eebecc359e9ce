// SPDX-License-Identifier: GPL-2.0
/*
 * Features: machines change between an old module and a new one, somebody asks for the upgrade at
 * any moment, and later the leader sets sections of any size, as further features will.
 */
#include "../../kernel/core/replica/internal.h"
#include "../../userspace/port/format_user.h"
#include "sim.h"

/* ---- old modules ---- */

/* Would an old module refuse the disk of @n? */
static bool is_too_new(struct node *n)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_super s;
	const char *why;

	for (u32 copy = 0; n->exists && !n->is_client && copy < 2; copy++)
		if (!disk_read_now(&n->disk, RAFTBLK_SUPER_SECTOR(copy), 8, buf) &&
		    !raftblk_super_decode(&s, buf, &why) &&
		    raftblk_super_features(&s) & ~sim.set.features)
			return true;
	return false;
}

/* Any start of a machine may change its module.  Release 0.1 had no clients. */
void upgrade_boot(struct node *n)
{
	bool was_old = n->old;

	n->old = sim.set.upgrades && !sim.healing && (sim.set.features || !n->is_client) &&
		 chance(n->old ? 400 : 200);
	for_each_with(w, n)
		if (n->old && is_too_new(w)) {
			COUNT(disks_too_new);
			n->old = false;
		}
	if (n->old && !was_old)
		COUNT(modules_back);
	if (n->old)
		trace("node %u: has the old module", n->id);
}

static bool admits(const struct node *n, const struct node *peer)
{
	return !n->up || n->is_client ||
	       raftblk_replica_admits(&n->rep, node_features(peer) |
					       (peer->is_client ? RAFTBLK_INNER_FEATURES : 0));
}

/* As the handshake decides. */
bool upgrade_admits(const struct node *a, const struct node *b)
{
	if (!sim.set.upgrades || (admits(a, b) && admits(b, a)))
		return true;
	COUNT(peers_too_old);
	return false;
}

/* The module of 0.1 ends the connection if it does not know a message or an entry. */
bool upgrade_is_understood(const struct node *n, const struct raftblk_msg *m)
{
	if (node_features(n))
		return true;
	for (u32 i = 0; m->ent && i < m->nr; i++)
		if (m->ent[i].op == RAFTBLK_OP_SECTIONS)
			return false;
	return (m->type < RAFTBLK_MSG_WISH || m->type > RAFTBLK_MSG_GOT) &&
	       m->type != RAFTBLK_MSG_BOUNDARY && m->type != RAFTBLK_MSG_BLOCKS;
}

/* The end phase expects no restarts, so the last old modules become new ones while they run. */
void upgrade_install(struct node *n)
{
	if (!n->old)
		return;
	n->old = false;
	for_each_with(w, n) {
		w->rep.params.features = RAFTBLK_FEATURES;
		if (w->up)
			net_node_up(w);
	}
}

void upgrade_heal(void)
{
	struct node *n;

	for_each_machine(n)
		upgrade_install(n);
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

/* Restart a machine with the old module or, more rarely, any, so that it may get another module. */
static void change_module(void)
{
	struct node *n = &node[rnd(sim.set.nodes)];

	if (!node_is_at_work(n) ||
	    !chance(n->old ? 800 : ini_of(n)->features & ~sim.set.features ? 20 : 100))
		return;
	node_stop(n);
	sim_post(rnd(ELECTION), boot_again, NULL, n);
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

/* On a volume of 0.1, a writer needs its vote.  That shows only if nobody upgrades the volume. */
static bool stays_old(void)
{
	return !sim.set.features && sim.set.roles;
}

static void upgrade_try(struct event *ev)
{
	u32 group = rnd(1 + BORROWERS);
	struct node *at = chance(800) ? leader_of(group) : random_member(group);
	u64 all = group_features(group, RAFTBLK_FEATURES);

	if (sim.healing)
		return;
	sim_post(rnd_range(1, 4 * ELECTION), upgrade_try, NULL, NULL);
	if (sim.set.upgrades)
		change_module();
	if (!node_is_at_work(at) || sim.now < sim.rest_until)
		return;
	if (ini_of(at)->features && sim.set.election == ELECTION_MIXED && chance(300))
		ask_change(at, CHANGE(ELECTION, .paxos = chance(500)));
	else if (ini_of(at)->features && sim.set.election == ELECTION_PAXOS &&
		 !at->rep.raft.params.paxos)
		ask_change(at, CHANGE(ELECTION, .paxos = true));
	else if (ini_of(at)->features && chance(ini_of(at)->features == all ? 900 : 300))
		set_section(at);
	else if (!stays_old() && !root_of(at)->old && (!sim.set.upgrades || chance(300)))
		ask_change(at, CHANGE(UPGRADE, .features = all));
	node_run(at);
}

void upgrade_start(void)
{
	if (sim.set.upgrades)
		COUNT(upgrade_seeds);
	sim_post(rnd(4 * ELECTION), upgrade_try, NULL, NULL);
}

/* ---- invariants ---- */

/* The payloads of the last SECTIONS entries that were written to any log. */
static struct payload_copy {
	u32 crc;
	u8 data[RAFTBLK_SECTIONS_ENTRY_BYTES] __attribute__((aligned(8)));
} logged[512];
static u32 nr_logged;

/* The sections of a group by what is committed, and what they were from each index on. */
static struct history {
	struct raftblk_sections now;
	u32 nr;
	struct {
		u64 index;
		u32 bytes;
		u32 crc;
	} was[1 << 16];
} history[SIM_GROUPS];

void upgrade_forget(u32 group)
{
	memset(&history[group].now, 0, sizeof(history[group].now));
	history[group].nr = 1;
}

void upgrade_init(void)
{
	for_each_group(g)
		upgrade_forget(g);
}

/* Will each member hash a write that begins now? */
bool upgrade_has_hashes(u32 group)
{
	return !sim.set.upgrades ||
	       raftblk_sections_features(&history[group].now) & RAFTBLK_FEATURE_HASHES;
}

static const struct payload_copy *logged_find(u32 crc)
{
	u32 i;

	for (i = 0; i < min(nr_logged, ARRAY_SIZE(logged)); i++)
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
	struct payload_copy *p = &logged[nr_logged % ARRAY_SIZE(logged)];

	upgrade_check_marked(n, e->sector);
	keys_in_entry(n, e);
	if (logged_find(e->crc))
		return;
	nr_logged++;
	p->crc = e->crc;
	memcpy(p->data, e->payload->data, e->bytes);
}

void upgrade_commit(u32 group, u64 index, const struct raftblk_entry *e)
{
	struct history *h = &history[group];
	const struct payload_copy *p;

	if (e->op != RAFTBLK_OP_SECTIONS)
		return;
	p = logged_find(e->crc);
	if (!p || !raftblk_sections_apply(&h->now, e->sector, p->data, e->bytes)) {
		LOST("entry %llu has sections that nobody has written, or that do not fit",
		     (unsigned long long)index);
		return;
	}
	keys_commit(index, &h->now);
	assert(h->nr < ARRAY_SIZE(h->was));
	h->was[h->nr].index = index;
	h->was[h->nr].bytes = h->now.bytes;
	h->was[h->nr++].crc = h->now.crc;
}

void upgrade_ended(const struct node *n, const struct raftblk_change *c)
{
	if (c->status == -EPROTONOSUPPORT)
		COUNT(upgrades_refused);
	if (c->status)
		return;
	COUNT(upgrades);
	if (sim.set.upgrades && c->features & ~sim.set.features)
		sim.set.features ? COUNT(upgrades_from_0_2) : COUNT(upgrades_from_0_1);
	if (c->features & ~raftblk_sections_features(&history[n->group].now))
		LOST("node %u: says that the volume is upgraded, and no such entry is committed", n->id);
}

/* The CRC of the sections, without the table of writers, for which there is writers_check(). */
static u32 crc_of(const struct node *n, const struct raftblk_sections *s)
{
	static struct raftblk_sections copy;
	static u32 last[ARRAY_SIZE(node)][2];
	u32 *known = last[n - node];

	if (!raftblk_sections_content(s, RAFTBLK_SECTION_WRITERS))
		return s->crc;
	if (known[0] != s->crc) {
		memcpy(copy.list, s->list, s->bytes);
		copy.bytes = s->bytes;
		memset(raftblk_sections_edit(&copy, RAFTBLK_SECTION_WRITERS), 0,
		       raftblk_writers_bytes(raftblk_sections_features(s)));
		known[0] = s->crc;
		known[1] = sim_crc(copy.list, copy.bytes);
	}
	return known[1];
}

/* The sections follow from the log, and an old module never gets to see a new feature. */
void upgrade_check(const struct node *n, const struct raftblk_snapshot *s)
{
	const struct history *h = &history[n->group];
	u32 i = h->nr - 1;

	while (h->was[i].index > s->index)
		i--;
	if (s->sections.bytes != h->was[i].bytes || crc_of(n, &s->sections) != h->was[i].crc)
		LOST("node %u: its sections are not those of entry %llu", n->id,
		     (unsigned long long)s->index);
	if (root_of(n)->old &&
	    (raftblk_sections_features(&s->sections) |
	     (s == &n->rep.applied ? n->rep.feature.needed : 0)) & ~sim.set.features)
		LOST("node %u: has the old module, and something that needs a feature", n->id);
}
