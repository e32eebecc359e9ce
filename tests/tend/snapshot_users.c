// SPDX-License-Identifier: GPL-2.0
/* What the users do with snapshots, and the faults that aim at those. */
#include "../../userspace/pool/admin/admin.h"
#include "snapshots.h"

/* In @w.faults, between the bits of faults.c. */
#define HOLDS_UP	(1U << 21)
#define LOSES_IMAGES	(1U << 22)
#define AT_FOUNDERS	(1U << 23)
#define AT_WRITES	(1U << 24)
#define VISITS		(1U << 25)
#define ROLLS_OFTEN	(1U << 26)
#define HAS_TIMERS	(1U << 27)
#define AT_PAUSES	(1U << 28)

/* The first one that is ready from @nr on, so that few volumes get many snapshots. */
static struct volume *ready_volume(u32 nr)
{
	for_each_volume(v)
		if (v->nr >= nr && v->was_ready && !v->deleted && !v->orphan)
			return v;
	return NULL;
}

static struct snapshot *any_snapshot(void)
{
	u32 first = rnd(w.nr_snapshots);

	for (u32 i = 0; i < w.nr_snapshots; i++) {
		struct snapshot *s = &w.snapshot[(first + i) % w.nr_snapshots];

		if (!s->deleted && (s->good || chance(100)))
			return s;
	}
	return NULL;
}

/* The name of series 10 begins with that of series 1. */
static void take(u32 series)
{
	u32 nr = 0, most = chance(400) ? rnd_range(2, TOGETHER) : 1;
	struct volume *v[TOGETHER], *next = ready_volume(series ? 0 : rnd(w.nr_volumes));

	for (; next && nr < most; next = ready_volume(next->nr + 1))
		v[nr++] = next;
	for (u32 times = nr ? 1 + chance(400) : 0; times; times--)
		command_snapshot(any_machine(), v, nr, series, series ? rnd_range(1, 2) : 0);
}

static void roll_back(struct snapshot *s)
{
	struct node *admin = any_machine();

	for_each_machine(n)
		if (n->device[s->volume->nr].listed && chance(500))
			admin = n;
	for_each_volume(v)
		if (same_name(v, s->volume) && chance(700))
			for_each_node(n)
				n->device[v->nr].open = false;
	command_rollback(admin, s);
	if (chance(200))
		command_rollback(any_machine(), s);
}

/* While a rollback is under way, machines attach its volume, write, and detach it. */
static void visit(struct volume *v)
{
	if (chance(200))
		command_attach(any_node(), v);
	for_each_node(n) {
		struct attachment *d = &n->device[v->nr];

		if (d->open && chance(500))
			command_detach(n, v);
		else if (d->minor && !v->fenced_at[n->nr] && chance(500))
			d->open = true;
	}
}

static void reboot(struct node *n)
{
	node_power_off(n, w.now + rnd(10 * SECOND));
}

/* A founder loses its copy, often before it has reported that. */
void snapshot_spoil_founder(struct volume *v, struct node *n)
{
	struct replica *copy = &n->copy[v->nr];

	if (w.calm || !(w.faults & AT_FOUNDERS) || !v->from || v->deleted)
		return;
	if (copy->unstarted && chance(200))
		reboot(n);
	if (copy->state == COPY_UP && v->begun >> n->nr & 1 && chance(v->was_ready ? 2 : 200))
		lv_lose_copy(n, v);
}

static void lose_image(const struct snapshot *s, struct node *n)
{
	if (!n->image[s->nr].lv)
		return;
	trace("s%u: n%u loses it", s->nr, n->id);
	n->image[s->nr] = (struct replica){ 0 };
	/* As after another command, tend soon asks LVM again. */
	n->lock_text = 0;
	module_send_event();
}

/* The snapshot that a rollback keeps is lost everywhere, before the command goes on. */
REPLACE(int, snapshots_take, struct pool *p, struct pool_snapshot *snap, u32 nr,
	struct snapshot_purpose purpose)
{
	int ret = __real_snapshots_take(p, snap, nr, purpose);

	if (ret || !purpose.rollback || w.calm || !w.crowded || !(w.faults & LOSES_IMAGES))
		return ret;
	for_each_machine(n)
		lose_image(current->taken, n);
	process_sleep(60 * SECOND);
	return ret;
}

static void aim_at(struct volume *v)
{
	if (w.faults & AT_PAUSES && v->leader && pause_is_on(v) && chance(100))
		reboot(v->leader);
	for_each_machine(n)
		snapshot_spoil_founder(v, n);
	/* An administrator who sees no success types the command again. */
	if (v->replaces && !v->was_ready && !v->deleted &&
	    chance(w.faults & ROLLS_OFTEN ? 40 : 10))
		command_rollback(any_machine(), v->from);
	if (v->before && v->was_ready && !v->deleted && w.faults & ROLLS_OFTEN && chance(50))
		roll_back(v->before);
}

/* The change that would store a replaced volume as deleted is cut short, again and again. */
bool snapshot_write_fails(const struct record *old)
{
	return !w.calm && w.faults & AT_WRITES && old->kind == RECORD_VOLUME &&
	       old->volume.state != VOLUME_DELETED && volume_of(old->volume.uuid)->heir &&
	       chance(985);
}

/* Chance alone seldom lets a process sleep in a pause, or right after its snapshot. */
void snapshot_hold_up(u32 permille)
{
	if (!w.calm && w.faults & HOLDS_UP && chance(permille))
		process_sleep(rnd(chance(500) ? 8 * SECOND : 150 * SECOND));
}

/* Programs go on writing while their volumes get snapshots. */
static void keep_busy(struct volume *v)
{
	bool busy = false;

	for_each_node(n) {
		struct attachment *d = &n->device[v->nr];

		d->open |= d->minor && chance(300);
		busy |= d->listed;
	}
	if (!busy)
		command_attach(any_node(), v);
}

static void aim_at_command(const struct process *p)
{
	const struct intent *meant = &p->intent;

	for (u32 i = 0; meant->together[1] && i < TOGETHER && meant->together[i]; i++)
		keep_busy(meant->together[i]);
	/* The next one of the series comes before this command has pruned. */
	if (meant->keep == 1 && p->taken && p->taken->good && chance(50))
		command_snapshot(any_machine(), &p->taken->volume, 1, p->taken->series, 9);
	if (meant->kind != ROLL_BACK)
		return;
	for_each_volume(v)
		if (w.faults & VISITS && !v->deleted && !strcmp(v->name, meant->name))
			visit(v);
	if (w.faults & LOSES_IMAGES && p->taken && p->taken->good && !p->taken->volume->heir &&
	    chance(300))
		for_each_machine(n)
			lose_image(p->taken, n);
}

void snapshot_users_step(void)
{
	struct snapshot *s = w.nr_snapshots ? any_snapshot() : NULL;

	if (s && w.faults & HAS_TIMERS && chance(10))
		any_machine()->ails_until[AIL_NEARLY_FULL] = w.now + rnd(300 * SECOND);
	if (chance(s ? 5 : 50))
		take(0);
	if (w.faults & HAS_TIMERS && chance(20))
		take(chance(700) ? 1 : 10);
	if (chance(40) && ready_volume(0))
		command_attach(any_node(), s ? s->volume : ready_volume(0));
	if (s && chance(5))
		command_snapshot_delete(any_machine(), s);
	if (s && w.crowded && chance(10))
		command_snapshot_give_up(any_machine(), s, any_machine());
	if (s && chance(8))
		command_clone(any_machine(), s, rnd(2 * CREATES));
	if (s && chance(w.faults & ROLLS_OFTEN ? 40 : 10))
		roll_back(s);
	if (s && w.faults & LOSES_IMAGES && chance(30))
		lose_image(s, any_machine());
	for_each_volume(v)
		aim_at(v);
	for_each_machine(n)
		if (n->command.pid)
			aim_at_command(&n->command);
}
