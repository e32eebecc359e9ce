// SPDX-License-Identifier: GPL-2.0
/* What goes wrong, and what the users do meanwhile.  Each seed has only some kinds of faults. */
#include "snapshots.h"

/* In @w.faults, above the bits for the table faults[]. */
#define GENERAL		((1U << 21) - 1)	/* that table, and ambush.c */
#define AT_REPLACEMENTS	(1U << 29)
#define DELETES_BEHIND	(1U << 30)
#define REMOVES_AT_ONCE	(1U << 31)

static u64 a_while(void)
{
	return w.now + rnd(chance(500) ? 30 * SECOND : 4 * w.replace_after);
}

struct node *any_machine(void)
{
	struct node *n;

	do
		n = &w.node[rnd(MACHINES)];
	while (!n->in_pool);
	return n;
}

struct node *any_server(void)
{
	bool exists = false;
	struct node *n;

	for_each_machine(other)
		exists |= other->in_pool && !other->witness;
	do
		n = any_machine();
	while (n->witness && exists);
	return n;
}

struct node *any_node(void)
{
	return chance(150) ? &w.node[MACHINES] : any_machine();
}

static struct volume *any_volume(void)
{
	return &w.volume[rnd(w.nr_volumes)];
}

static void power_cut(void)
{
	struct node *n = any_node();

	node_power_off(n, a_while());
}

static void power_cuts(void)
{
	for (u32 i = rnd_range(2, 4); i; i--)
		power_cut();
}

static void death(void)
{
	struct node *n = any_node();

	if (chance(400) && root_survives_without(n))
		node_power_off(n, FOR_EVER);
}

static void partition(void)
{
	for_each_node(n) {
		n->side = chance(350);
		trace("n%u is on side %u", n->id, n->side);
	}
	w.heal_at = a_while();
	net_update();
}

static void cut(void)
{
	struct node *a = any_node();

	a->cut |= (chance(500) ? 1 << any_node()->nr : rnd(1 << NODES)) & ~(1 << a->nr);
	trace("n%u is cut from the nodes %#x", a->id, a->cut);
	w.heal_at = a_while();
	net_update();
}

static void ailment(void)
{
	struct node *n = any_machine();
	enum ailment what = rnd(AILMENTS);

	trace("n%u has ailment %u", n->id, what);
	n->ails_until[what] = a_while();
}

void spoil_copy(struct node *n, const struct volume *v)
{
	struct replica *copy = &n->copy[v->nr];

	if (copy->spoilt)
		return;
	trace("v%u: the copy of n%u is spoilt", v->nr, n->id);
	copy->spoilt = copy->member;
	copy->unusable = copy->spoilt && chance(600);
	copy->headless = copy->unusable && chance(300);
	module_stop(copy);
}

static void damage(void)
{
	struct node *n = any_machine();

	spoil_copy(n, any_volume());
}

/* The image has the volume's first member, which has left.  That knows none of the present ones. */
static void set_back_to_founder(struct node *n, struct volume *v)
{
	if (!v->was_ready || v->from || n->gone || v->group.member[0].id == 1 || n->thin_failed ||
	    n->thin_repaired)
		return;
	trace("v%u: n%u starts from an older image with a member that has left", v->nr, n->id);
	node_power_off(n, a_while());
	lv_bring_back(n, v);
}

/* The image has a copy from a time when a volume had no other. */
static void set_back(void)
{
	struct node *n = any_machine();
	struct volume *v = any_volume();
	struct replica *copy = &n->copy[v->nr];
	const struct sight_member *own = copy_member(v, n);

	if (n->witness)
		return;
	if (v->copies > 1)
		return set_back_to_founder(n, v);
	if (!v->was_ready || v->from || n->gone || (own && v->group.nr > 1) ||
	    (!own && (copy->lv || v->group.member[0].id == 1)) || n->knows == 1U << n->nr)
		return;
	trace("v%u: n%u starts from an older image with its only copy", v->nr, n->id);
	n->set_back = true;
	if (!own)
		lv_bring_back(n, v);
	copy->old = true;
	node_power_off(n, a_while());
}

static void lose_copy(void)
{
	struct node *n = any_machine();
	struct volume *v = any_volume();

	lv_lose_copy(n, v);
}

static void thin_failure(void)
{
	if (chance(400))
		lvs_fail(any_machine());
}

/* 'lvconvert --repair' needs a thin pool that nothing uses. */
void thin_pool_repair(struct node *n)
{
	trace("n%u: its thin pool is repaired", n->id);
	n->thin_failed = false;
	n->thin_repaired = true;
	node_power_off(n, w.now);
}

/* The copy that is to leave is lost, and the machine that was to take over falls out. */
static void spoil_replacement(void)
{
	for_each_volume(v) {
		for_each_member(m, &v->group) {
			struct node *n = node_of(m->machine);

			if (group_replaces(&v->group, m->id) && chance(100))
				lv_lose_copy(n, v);
			if (m->replaces && chance(100))
				command_drain(any_machine(), n, true);
		}
	}
}

static void empty_disk(struct node *n, u64 boot_at)
{
	trace("n%u gets an empty disk", n->id);
	node_power_off(n, boot_at);
	n->has_thin = false;
	n->thin_failed = false;
	n->thin_repaired = false;
	memset(n->copy, 0, sizeof(n->copy));
	memset(n->draft, 0, sizeof(n->draft));
	memset(n->image, 0, sizeof(n->image));
}

/* As after 'join --replace': the machine has a new id, and the same address. */
void disk_replace(struct node *old)
{
	if (!old->in_pool || !root_survives_without(old) || !any_machine()->has_root)
		return;
	for_each_machine(n) {
		if (n->in_pool || n->gone)
			continue;
		trace("n%u comes back as n%u", old->id, n->id);
		count.disks_replaced++;
		old->in_pool = false;
		empty_disk(old, FOR_EVER);
		n->port = old->port;
		node_join(n, old->witness);
		return;
	}
}

/* The root may have been on the lost disk, or on another one. */
static void new_disk(void)
{
	struct node *n = any_machine();

	if (chance(400))
		empty_disk(n, a_while());
	else if (chance(600))
		disk_replace(n);
}

static void new_machine(void)
{
	struct node *n = &w.node[rnd(MACHINES)];

	if (n->in_pool || n->gone || !any_machine()->has_root)
		return;
	node_join(n, w.has_witnesses && !w.old_release && chance(400));
}

static void drain(void)
{
	command_drain(any_machine(), any_machine(), true);
}

static void undrain(void)
{
	catalog_for_each(r, &stored, RECORD_MACHINE)
		if (r->machine.drained && chance(600))
			command_drain(any_machine(), node_of(r->machine.id), false);
}

static void drain_or_undrain(void)
{
	undrain();
	drain();
}

static void (*const faults[])(void) = {
	power_cut, power_cuts, death, partition, cut, ailment, ailment, damage, lose_copy,
	new_disk, new_machine, drain, undrain, drain_or_undrain, root_damage, set_back,
	thin_failure, set_back,
};

void faults_init(void)
{
	w.faults = rng_next();
	w.stalls = chance(700) ? rnd(60) : 0;
	w.kills = chance(600) ? rnd(15) : 0;
	w.errors = chance(600) ? rnd(60) : 0;
	w.replace_after = rnd_range(20, 90) * SECOND;
	/* A rollback has many steps, and with all these faults it seldom comes to the last. */
	if (w.takes_snapshots && chance(500)) {
		w.faults &= ~GENERAL | 1 << rnd(ARRAY_SIZE(faults));
		w.stalls /= 4;
		w.kills /= 4;
	}
}

void net_heal(void)
{
	trace("the network is whole");
	w.heal_at = 0;
	for_each_node(n) {
		n->side = 0;
		n->cut = 0;
	}
	net_update();
}

void faults_step(void)
{
	u32 kind = rnd(ARRAY_SIZE(faults));

	if (w.heal_at && (w.calm || w.now >= w.heal_at))
		net_heal();
	if (w.calm || chance(50))
		root_rescue();
	for_each_node(n) {
		if (n->thin_failed && (w.calm || chance(30)))
			thin_pool_repair(n);
		if (n->in_pool && !n->runs && !n->gone && (w.calm || w.now >= n->boot_at))
			node_boot(n);
		if (ails(n, AIL_DISK) || (ails(n, AIL_FULL) && !n->witness && chance(200)))
			for_each_volume(v)
				module_stop(&n->copy[v->nr]);
	}
	/* The pool first gets some volumes. */
	if (!w.calm && w.now > 50 * SECOND && w.faults >> kind & 1 && chance(60))
		faults[kind]();
	if (!w.calm && w.faults & AT_REPLACEMENTS)
		spoil_replacement();
	if (!w.calm && w.loses_blocks)
		blocks_fault_step();
	ambush_step();
}

static void create(void)
{
	u32 name = rnd(2 * CREATES);

	command_create(any_machine(), name);
	if (chance(150))
		command_create(any_machine(), name);
}

static void use_device(struct node *n, struct volume *v)
{
	struct attachment *d = &n->device[v->nr];

	if (d->minor && chance(50))
		d->open = !d->open;
	if (d->open)
		group_write(v, n);
	if (d->listed && chance(5))
		command_detach(n, v);
}

/* An administrator who is in a hurry asks again and again. */
static void remove_drained(void)
{
	catalog_for_each(r, &stored, RECORD_MACHINE)
		if (r->machine.drained)
			command_remove(any_machine(), node_of(r->machine.id));
}

/* Chance alone seldom needs a fence, or has an attach meet one. */
static void delete_behind_user(void)
{
	struct node *admin = any_machine();
	struct volume *v = any_volume();

	for_each_node(n) {
		if (!n->device[v->nr].listed || reaches(admin, n))
			continue;
		command_delete(admin, v, false);
		if (chance(300))
			command_attach(any_node(), v);
	}
}

/* A user has let machines join, and only waits for the upgrade to fill them. */
static void await_upgrade(void)
{
	w.old_release = w.now < w.upgrade_at;
	if (!w.moves_copies || w.now + 20 * SECOND < w.upgrade_at)
		return;
	if (w.old_release)
		new_machine();
	else
		command_balance(any_machine());
}

void users_step(void)
{
	if (w.old_release)
		await_upgrade();
	else if (w.has_witnesses)
		witness_step();
	if (w.now > 25 * SECOND && chance(w.nr_volumes < 5 ? 200 : 10))
		create();
	if (!w.nr_volumes)
		return;
	if (w.upgrade_at != FOR_EVER && chance(50))
		command(any_machine(), "upgrade " POOL "/%s", any_volume()->name);
	if (w.takes_snapshots)
		snapshot_users_step();
	if (w.moves_copies)
		placement_users_step();
	if (chance(60))
		command_attach(any_node(), any_volume());
	if (chance(10))
		command(any_machine(), "resize " POOL "/%s %uG", any_volume()->name,
			(u32)rnd_range(1, 10));
	if (chance(10))
		command_delete(any_machine(), any_volume(), false);
	if (w.faults & DELETES_BEHIND && chance(100))
		delete_behind_user();
	if (w.faults & REMOVES_AT_ONCE && chance(200))
		remove_drained();
	for_each_node(n)
		for_each_volume(v)
			if (n->device[v->nr].listed)
				use_device(n, v);
}
