// SPDX-License-Identifier: GPL-2.0
/* The pool's commands, step by step. */
#include <errno.h>

#include "snapshots.h"

struct process *command_begin(struct node *n, const char *verb, struct volume *v,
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
	p->clone = NULL;
	p->attempt.nr = 0;
	return p;
}

static const struct pool_volume *read_record(struct process *p)
{
	return store_read(p) ? catalog_volume(p->catalog, p->volume->uuid) : NULL;
}

/* ---- delete ---- */

static int delete(struct process *p)
{
	p->volume->doomed = true;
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
	if (command_begin(n, "delete", v, NULL))
		process_next(&n->command, find_users);
}

/* The administrator vouches that nobody writes. */
void command_delete_by_force(struct node *n, struct volume *v)
{
	struct process *p = command_begin(n, "delete --force", v, NULL);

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

	volume_name(p->volume, wish.name);
	memcpy(wish.uuid, p->volume->uuid, sizeof(wish.uuid));
	p->deadline = w.now + CREATE_MS;
	return order_create(p->catalog, p->sight, &wish);
}

static int give_up(struct process *p)
{
	p->volume->doomed |= !p->volume->was_ready;
	return order_give_up(p->catalog, p->volume->uuid);
}

void command_await_ready(struct process *p)
{
	const struct pool_volume *v = read_record(p);
	bool hopeless = w.now > p->deadline;

	if (v)
		volume_for_each_place(place, v)
			hopeless |= place->own == OWN_REFUSED;
	if (v && v->state >= VOLUME_READY)
		process_end(p);
	else if (hopeless)
		change(p, give_up, process_end);
	else
		process_sleep(p, command_await_ready, 3 * SECOND);
}

void command_create(struct node *n, u32 name)
{
	struct volume *v = &w.volume[w.nr_volumes];
	u32 machines = __builtin_popcount(n->knows) - 1;

	if (w.nr_volumes >= CREATES)
		return;
	v->nr = w.nr_volumes;
	if (!command_begin(n, "create", v, NULL))
		return;
	v->uuid[0] = ++w.nr_volumes;
	v->copies = chance(400) ? 3 : rnd_range(1, min(machines, 5U));
	v->name = name;
	change(&n->command, create, command_await_ready);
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

static bool has_namesake(const struct process *p)
{
	for_each_volume(v)
		if (v != p->volume && v->name == p->volume->name && p->node->device[v->nr].listed)
			return true;
	return false;
}

static void attach_begin(struct process *p)
{
	if (!process_lock(p))
		return;
	if (has_namesake(p))
		process_end(p);
	else
		change(p, attach, device_list);
}

void command_attach(struct node *n, struct volume *v)
{
	if (command_begin(n, "attach", v, NULL))
		process_next(&n->command, attach_begin);
}

/* It goes by the name, so it may leave the volume of a rollback. */
static int remove_user(struct process *p)
{
	char name[RAFTBLK_NAME_LEN];
	struct pool_volume *v = catalog_named(p->catalog, volume_name(p->volume, name));

	if (v && !has_namesake(p))
		volume_user_remove(v, p->node->id);
	return 0;
}

/* Only a rollback can tell whether the command or tend takes the user out of the record. */
static void device_unlist(struct process *p)
{
	device_of(p)->listed = false;
	if (w.takes_snapshots)
		change(p, remove_user, process_end);
	else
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
	if (command_begin(n, "detach", v, NULL))
		process_next(&n->command, device_down);
}

/* ---- the others ---- */

static int resize(struct process *p)
{
	return order_resize(p->catalog, p->volume->uuid, p->value);
}

void command_resize(struct node *n, struct volume *v)
{
	if (!command_begin(n, "resize", v, NULL))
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
	if (!command_begin(n, drained ? "drain" : "undrain", NULL, target))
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
	if (command_begin(n, "member remove", NULL, target))
		change(&n->command, remove_node, process_end);
}

static int replace_after(struct process *p)
{
	return order_replace_after(p->catalog, w.replace_after);
}

void command_replace_after(struct node *n)
{
	if (command_begin(n, "set replace-after", NULL, n))
		change(&n->command, replace_after, process_end);
}
