// SPDX-License-Identifier: GPL-2.0
/* 'create --from' and 'snapshot rollback', step by step. */
#include <errno.h>

#include "snapshots.h"

#define BEFORE	"before-rollback"

static bool is_being_made(const struct volume *v)
{
	for_each_node(n)
		if (n->command.step && n->command.clone == v)
			return true;
	return false;
}

/* Many commands are refused, so their volumes are used again, with other UUIDs. */
static struct volume *volume_new(struct snapshot *from, u32 name)
{
	struct volume *v = w.volume;

	while (v < w.volume + w.nr_volumes && (!v->from || v->recorded || is_being_made(v)))
		v++;
	if (v == w.volume + VOLUMES)
		return NULL;
	*v = (struct volume){
		.nr = v - w.volume, .uuid = { v - w.volume + 1, 0, v->uuid[2] + 1 },
		.name = name, .from = from,
	};
	w.nr_volumes = max(w.nr_volumes, v->nr + 1);
	return v;
}

static struct process *begin(struct node *n, const char *verb, struct snapshot *s, u32 name)
{
	struct process *p = command_begin(n, verb, s->volume, NULL);

	if (!p)
		return NULL;
	p->clone = volume_new(s, name);
	if (p->clone)
		trace("n%u: s%u is to become v%u", n->id, s->nr, p->clone->nr);
	return p->clone ? p : NULL;
}

/* ---- create --from ---- */

static int enter_clone(struct process *p)
{
	struct pool_volume wish = { .copies = p->clone->copies };

	volume_name(p->clone, wish.name);
	memcpy(wish.uuid, p->clone->uuid, sizeof(wish.uuid));
	memcpy(wish.from, p->clone->from->uuid, sizeof(wish.from));
	p->deadline = w.now + CREATE_MS;
	return order_clone(p->catalog, p->sight, &wish);
}

void command_clone(struct node *n, struct snapshot *s, u32 name)
{
	struct process *p = begin(n, "create --from", s, name);

	if (!p)
		return;
	p->volume = p->clone;
	p->clone->copies = chance(500) ? 3 : rnd_range(1, 4);
	change(p, enter_clone, chance(300) ? process_end : command_await_ready);
}

/* ---- rollback ---- */

static int lift_fences(struct process *p)
{
	if (!rollback_may_lift(p->catalog, &p->rollback))
		return -ESTALE;
	for_each_node(n)
		if (p->lifts >> n->nr & 1)
			count.fences_lifted += group_unfence(p->volume, p->node, n);
	return 0;
}

static void rollback_fails(struct process *p)
{
	if (p->entered || !p->lifts)
		process_end(p);
	else
		change(p, lift_fences, process_end);
}

static int enter_rollback(struct process *p)
{
	int err = order_rollback(p->catalog, p->sight, &p->rollback);

	count.rollbacks_stale += err == -ESTALE;
	p->entered = !err;
	return err;
}

/* The machines do the rest, so the command need not be followed any further. */
static void replace(struct process *p)
{
	change_or(p, enter_rollback, process_end, rollback_fails);
}

static void old_is_kept(struct process *p)
{
	p->clone->before = snapshot_of(p->attempt.snap[0].uuid);
	memcpy(p->rollback.before, p->clone->before->uuid, sizeof(p->rollback.before));
	p->rollback.fenced = p->user;
	p->rollback.nr_fenced = p->nr_users;
	replace(p);
}

static void keep_old(struct process *p)
{
	p->attempt = (struct attempt){
		.nr = 1, .snap = { { .name = BEFORE, .series = strlen(BEFORE) } },
	};
	volume_name(p->volume, p->attempt.snap[0].volume);
	snapshots_take(p, old_is_kept, rollback_fails);
}

static void look_at_fence(struct process *p);

static void fence(struct process *p)
{
	bool fenced = group_fence(p->volume, p->node, node_of(p->user[p->nr_fenced++]));

	process_next(p, fenced ? look_at_fence : rollback_fails);
}

static void look_at_fence(struct process *p)
{
	if (p->nr_fenced == p->nr_users) {
		keep_old(p);
	} else if (group_can_ask(p->volume, p->node)) {
		p->lifts |= ~p->volume->fenced & 1 << node_of(p->user[p->nr_fenced])->nr;
		process_next(p, fence);
	} else {
		rollback_fails(p);
	}
}

static int enter_claim(struct process *p)
{
	const struct pool_volume *old = catalog_volume(p->catalog, p->volume->uuid);
	int err = order_rollback_claim(p->catalog, &p->rollback);

	if (err)
		return err;
	p->nr_users = old->nr_users;
	memcpy(p->user, old->user, sizeof(p->user));
	return 0;
}

static void find_old(struct process *p)
{
	struct volume *v = p->clone;
	const struct pool_snapshot *snap = store_read(p) ?
					   catalog_snapshot(p->catalog, v->from->uuid) : NULL;
	const struct pool_volume *old = snap ? catalog_named(p->catalog, snap->volume) : NULL;

	look_at_nodes(p, false);
	if (!old || snap->state != SNAPSHOT_GOOD ||
	    !snapshot_cloners(p->catalog, p->sight, snap)) {
		process_end(p);
		return;
	}
	p->volume = v->replaces = volume_of(old->uuid);
	v->copies = v->replaces->copies;
	memcpy(p->rollback.uuid, v->uuid, sizeof(v->uuid));
	memcpy(p->rollback.from, snap->uuid, sizeof(snap->uuid));
	memcpy(p->rollback.replaces, old->uuid, sizeof(old->uuid));
	if (old->state != VOLUME_READY)
		replace(p);
	else if (p->node->device[p->volume->nr].open)
		process_end(p);
	else
		change(p, enter_claim, look_at_fence);
}

void command_rollback(struct node *n, struct snapshot *s)
{
	struct process *p = begin(n, "snapshot rollback", s, s->volume->name);

	if (!p)
		return;
	p->rollback = (struct rollback){ 0 };
	p->lifts = 0;
	p->entered = false;
	process_next(p, find_old);
}
