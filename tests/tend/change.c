// SPDX-License-Identifier: GPL-2.0
/* A change of the catalog by a command or a chore, step by step. */
#include <errno.h>

#include "world.h"

#define TRIES	5

static void change_begin(struct process *p);

static void change_fails(struct process *p, int err)
{
	store_release(p);
	p->err = err;
	p->otherwise(p);
}

static void change_again(struct process *p)
{
	store_release(p);
	if (++p->tries < TRIES)
		process_sleep(p, change_begin, 1 + rnd(300));
	else
		change_fails(p, -EIO);
}

static void change_write(struct process *p)
{
	if (store_write(p) < 0) {
		change_again(p);
	} else if (store_is_changed(p)) {
		process_next(p, change_write);
	} else {
		store_release(p);
		process_next(p, p->then);
	}
}

static void change_begin(struct process *p)
{
	int err;

	if (!store_take(p)) {
		change_again(p);
		return;
	}
	look_at_nodes(p, false);
	store_read(p);
	err = p->order(p);
	if (err) {
		trace("n%u: the change is refused with %d", p->node->id, err);
		count.name_taken += err == -EEXIST;
		change_fails(p, err);
		return;
	}
	process_next(p, change_write);
}

void change_or(struct process *p, int (*order)(struct process *p), step_fn *then,
	       step_fn *otherwise)
{
	p->order = order;
	p->then = then;
	p->otherwise = otherwise;
	p->tries = 0;
	p->sight->self = p->node->id;
	process_next(p, change_begin);
}

void change(struct process *p, int (*order)(struct process *p), step_fn *then)
{
	change_or(p, order, then, process_end);
}
