// SPDX-License-Identifier: GPL-2.0
/* Orders of events that chance hardly reaches.  Each begins in a pool that is well, if it can. */
#include "snapshots.h"

#define SETTLE_MS	(300 * SECOND)
#define BUSY_CREATES	3

/* Any volume that is ready, or NULL. */
struct volume *story_volume(void)
{
	struct volume *v = &w.volume[rnd(w.nr_volumes ?: 1)];

	return v->was_ready && !v->deleted && !v->orphan ? v : NULL;
}

/* One machine makes all new volumes, and its LVM needs 50 s for each. */
void story_busy_machine(void)
{
	struct node *on = any_server();
	char id[12];
	u32 nr = 0;

	for_each_machine(n)
		nr += n->runs;
	if (nr < BUSY_CREATES || w.nr_volumes + BUSY_CREATES > CREATES || is_drained(&stored, on->id))
		return;
	nr = 0;
	sprintf(id, "%u", on->id);
	w.lvcreate_ms = 50 * SECOND;
	for_each_machine(n)
		await_command(n);
	for_each_machine(n)
		if (n->runs && nr++ < BUSY_CREATES)
			command_create_on(n, 2 * CREATES + nr, 1, id);
	nr = 0;
	for_each_machine(n)
		if (n->runs && nr++ < BUSY_CREATES && await_command(n))
			wrong("'%s' gives up while its machine makes other volumes", n->command.line);
	w.lvcreate_ms = 0;
	count.busy_creates++;
}

/* The user accepts a suspect snapshot as it is, and its disk cannot read it for a while. */
void story_accepted_snapshot(void)
{
	struct node *n = any_machine();

	for_each_snapshot(s) {
		struct replica *image = &n->image[s->nr];

		if (!image->counts || image->spoilt || s->deleted || s->orphan)
			continue;
		image->lv->suspicion = SUSPECT_FAILED;
		image->spoilt = true;
		run_for(SETTLE_MS);
		image->lv->suspicion = SUSPECT_NONE;
		run_for(SETTLE_MS);
		image->spoilt = false;
		count.images_accepted++;
		return;
	}
}

/* Before the upgrade: a new copy waits for a writer, and then another copy is to leave instead. */
void story_other_writer(struct node *admin)
{
	struct volume *v = story_volume();
	struct node *writer;

	if (!v || v->upgraded || v->group.nr < 2)
		return;
	writer = group_holder(v, 0);
	await_command(writer);
	command_attach(writer, v);
	await_command(writer);
	writer->device[v->nr].open = writer->device[v->nr].minor;
	await_command(admin);
	command_drain(admin, writer, true);
	await_command(admin);
	command_drain(admin, writer, false);
	await_command(admin);
	command_drain(admin, node_of(v->group.member[1].machine), true);
	await_command(admin);
}

/* Two users give the same order, and it stalls.  The later command must not take it back. */
void story_same_order(void)
{
	struct node *a = any_machine(), *b = any_machine();
	struct volume *v = story_volume();

	if (!v || v->copies == 1 || a == b || !a->runs || !b->runs)
		return;
	await_command(a);
	await_command(b);
	for_each_machine(n)
		stall_tend(n);
	command_copies(a, v, 1);
	command_copies(b, v, 1);
	while (a->command.pid && b->command.pid && !a->command.orders && !b->command.orders)
		run_for(SECOND);
	if (a->command.pid && b->command.pid)
		process_end(a->command.orders ? &a->command : &b->command);
	await_command(a);
	await_command(b);
	run_for(STALL_MS);
}

/* A clone gets ready without one of its founders, whose snapshot then becomes suspect. */
void story_suspect_founder(void)
{
	struct node *n = any_machine();

	for_each_snapshot(s) {
		struct replica *image = &n->image[s->nr];
		u32 holders = 0;

		for_each_machine(other)
			holders += other->runs && other->image[s->nr].counts;
		if (!n->runs || !image->counts || image->spoilt || s->deleted || s->orphan || holders < 3)
			continue;
		await_command(n);
		stall_tend(n);
		command_clone(n, s, 2 * CREATES + BUSY_CREATES + 1);
		run_for(STALL_MS / 2);
		if (image->lv) {
			image->lv->suspicion = SUSPECT_FAILED;
			image->spoilt = image->untrusted = true;
		}
		run_for(STALL_MS);
		return;
	}
}

/* A volume is to grow while one of its machines is away.  The others are well. */
void story_resize_without_one(void)
{
	struct volume *v = story_volume();
	struct node *asker;

	if (!v || v->group.nr < 3)
		return;
	asker = node_of(v->group.member[0].machine);
	await_command(asker);
	node_power_off(node_of(v->group.member[1].machine), FOR_EVER);
	run_for(20 * SECOND);
	command(asker, "resize " POOL "/%s %uG", v->name, (u32)(v->size / GIB) + 1);
	await_command(asker);
	if (asker->command.blamed)
		wrong("'%s' blames a machine that is well", asker->command.line);
}
