// SPDX-License-Identifier: GPL-2.0
/* The pool's commands, step by step. */
#include <errno.h>
#include <stdio.h>

#include "../../userspace/pool/orders.h"
#include "world.h"

#define TRIES		5
#define CREATE_MS	(90 * SECOND)

/* ---- a change of the catalog ---- */

static void change_begin(struct process *p);

static void change_again(struct process *p)
{
	store_release(p);
	if (++p->tries < TRIES)
		process_sleep(p, change_begin, 1 + rnd(300));
	else
		process_end(p);
}

static void change_write(struct process *p)
{
	if (store_write(p) < 0) {
		change_again(p);
		return;
	}
	store_release(p);
	process_next(p, p->then);
}

static void change_begin(struct process *p)
{
	int err;

	if (!store_take(p)) {
		change_again(p);
		return;
	}
	look(p);
	store_read(p);
	err = p->order(p);
	if (err) {
		trace("n%u: the command is refused with %d", p->node->id, err);
		count.name_taken += err == -EEXIST;
		process_end(p);
		return;
	}
	process_next(p, change_write);
}

static void change(struct process *p, int (*order)(struct process *p), step_fn *then)
{
	p->order = order;
	p->then = then;
	p->tries = 0;
	process_next(p, change_begin);
}

static struct process *begin(struct node *n, const char *verb, struct volume *v,
			     struct node *target)
{
	struct process *p = &n->command;

	if (!n->runs || p->step)
		return NULL;
	trace("n%u# %s %c%u", n->id, verb, v ? 'v' : 'n', v ? v->nr : target->id);
	p->volume = v;
	p->target = target;
	p->nr_users = 0;
	p->nr_fenced = 0;
	return p;
}

static const struct pool_volume *read_record(struct process *p)
{
	return store_read(p) ? catalog_volume(p->catalog, p->volume->uuid) : NULL;
}

/* ---- delete ---- */

static int delete(struct process *p)
{
	return order_delete(p->catalog, p->volume->uuid, p->user, p->nr_fenced);
}

static void fence_next(struct process *p)
{
	if (p->nr_fenced == p->nr_users)
		change(p, delete, process_end);
	else if (group_fence(p->volume, p->node, node_of(p->user[p->nr_fenced++])))
		process_next(p, fence_next);
	else
		process_end(p);
}

static void find_users(struct process *p)
{
	const struct pool_volume *v = read_record(p);

	while (v && p->nr_users < v->nr_users && !reaches(p->node, node_of(v->user[p->nr_users]))) {
		p->user[p->nr_users] = v->user[p->nr_users];
		p->nr_users++;
	}
	process_next(p, v && p->nr_users == v->nr_users ? fence_next : process_end);
}

void command_delete(struct node *n, struct volume *v)
{
	if (begin(n, "delete", v, NULL))
		process_next(&n->command, find_users);
}

/* The administrator vouches that nobody writes. */
void command_delete_by_force(struct node *n, struct volume *v)
{
	struct process *p = begin(n, "delete --force", v, NULL);

	if (!p)
		return;
	v->fenced = ~0U;
	for_each_node(user)
		p->user[p->nr_fenced++] = user->id;
	change(p, delete, process_end);
}

/* ---- create ---- */

static int create(struct process *p)
{
	struct pool_volume wish = {
		.copies = p->volume->copies, .block_size = 4096, .extent = 1 << 20,
		.log_bytes = 64 << 20, .size = GIB,
	};

	snprintf(wish.name, sizeof(wish.name), "name%u", (u32)p->value);
	memcpy(wish.uuid, p->volume->uuid, sizeof(wish.uuid));
	p->deadline = w.now + CREATE_MS;
	return order_create(p->catalog, p->sight, &wish);
}

static void wait_until_ready(struct process *p)
{
	const struct pool_volume *v = read_record(p);
	bool hopeless = w.now > p->deadline;

	if (v)
		volume_for_each_place(place, v)
			hopeless |= place->own == OWN_REFUSED;
	if (v && v->state >= VOLUME_READY)
		process_end(p);
	else if (hopeless)
		change(p, delete, process_end);
	else
		process_sleep(p, wait_until_ready, 3 * SECOND);
}

void command_create(struct node *n, u32 name)
{
	struct volume *v = &w.volume[w.nr_volumes];
	u32 machines = __builtin_popcount(n->knows) - 1;

	if (w.nr_volumes == VOLUMES)
		return;
	v->nr = w.nr_volumes;
	if (!begin(n, "create", v, NULL))
		return;
	v->uuid[0] = ++w.nr_volumes;
	v->copies = chance(400) ? 3 : rnd_range(1, min(machines, 5U));
	n->command.value = name;
	change(&n->command, create, wait_until_ready);
}

/* ---- attach, detach ---- */

static struct device *device_of(const struct process *p)
{
	return &p->node->device[p->volume->nr];
}

static int attach(struct process *p)
{
	return order_attach(p->catalog, p->volume->uuid, p->node->id);
}

static void device_up(struct process *p)
{
	device_of(p)->up = true;
	process_end(p);
}

static void device_list(struct process *p)
{
	oracle_attach(p->volume);
	device_of(p)->listed = true;
	process_next(p, device_up);
}

static void attach_begin(struct process *p)
{
	if (process_lock(p))
		change(p, attach, device_list);
}

void command_attach(struct node *n, struct volume *v)
{
	if (begin(n, "attach", v, NULL))
		process_next(&n->command, attach_begin);
}

static void device_unlist(struct process *p)
{
	device_of(p)->listed = false;
	process_end(p);
}

static void device_down(struct process *p)
{
	if (!process_lock(p))
		return;
	device_of(p)->open = false;
	device_of(p)->up = false;
	process_next(p, device_unlist);
}

void command_detach(struct node *n, struct volume *v)
{
	if (begin(n, "detach", v, NULL))
		process_next(&n->command, device_down);
}

/* ---- the others ---- */

static int resize(struct process *p)
{
	return order_resize(p->catalog, p->volume->uuid, p->value);
}

void command_resize(struct node *n, struct volume *v)
{
	if (!begin(n, "resize", v, NULL))
		return;
	n->command.value = rnd_range(1, 10) * GIB;
	change(&n->command, resize, process_end);
}

static int drain(struct process *p)
{
	return p->target->in_pool ? order_drain(p->catalog, p->target->id, p->value) : -ENOENT;
}

void command_drain(struct node *n, struct node *target, bool drained)
{
	if (!begin(n, drained ? "drain" : "undrain", NULL, target))
		return;
	n->command.value = drained;
	change(&n->command, drain, process_end);
}

/* It changes no record, but holds the right, so that the machine gets no copy meanwhile. */
static int remove_node(struct process *p)
{
	struct node *n = p->target;

	if (!n->in_pool || n == p->node || !root_survives_without(n))
		return -EINVAL;
	if (volume_that_needs(p->catalog, p->sight, n->id))
		return -EBUSY;
	if (reaches(p->node, n))
		oracle_remove(n);
	count.removed++;
	n->in_pool = false;
	n->gone = true;
	node_power_off(n);
	return 0;
}

void command_remove(struct node *n, struct node *target)
{
	if (begin(n, "member remove", NULL, target))
		change(&n->command, remove_node, process_end);
}

static int replace_after(struct process *p)
{
	return order_replace_after(p->catalog, w.replace_after);
}

void command_replace_after(struct node *n)
{
	if (begin(n, "set replace-after", NULL, n))
		change(&n->command, replace_after, process_end);
}
