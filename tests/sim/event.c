// SPDX-License-Identifier: GPL-2.0
/* The event queue. */
#include "sim.h"

static struct event **heap;
static u32 heap_nr, heap_room;

static bool before(const struct event *a, const struct event *b)
{
	return a->at < b->at || (a->at == b->at && a->seq < b->seq);
}

static void heap_push(struct event *ev)
{
	u32 i = heap_nr++;

	if (heap_nr > heap_room) {
		heap_room = heap_room ? heap_room * 2 : 256;
		heap = realloc(heap, heap_room * sizeof(*heap));
		assert(heap);
	}
	while (i && before(ev, heap[(i - 1) / 2])) {
		heap[i] = heap[(i - 1) / 2];
		i = (i - 1) / 2;
	}
	heap[i] = ev;
}

static struct event *heap_pop(void)
{
	struct event *top = heap[0];
	struct event *last = heap[--heap_nr];
	u32 i = 0, c;

	while ((c = 2 * i + 1) < heap_nr) {
		if (c + 1 < heap_nr && before(heap[c + 1], heap[c]))
			c++;
		if (!before(heap[c], last))
			break;
		heap[i] = heap[c];
		i = c;
	}
	heap[i] = last;
	return top;
}

struct event *sim_post(u64 delay, void (*fire)(struct event *ev), struct node *n, void *arg)
{
	struct event *ev = calloc(1, sizeof(*ev));

	assert(ev);
	ev->at = sim.now + delay;
	ev->seq = sim.seq++;
	ev->fire = fire;
	ev->node = n;
	ev->arg = arg;
	heap_push(ev);
	return ev;
}

static void event_drop(struct event *ev)
{
	if (ev->fire && ev->drop)
		ev->drop(ev);
	free(ev);
}

static void event_dispatch(struct event *ev)
{
	struct node *n = ev->node;

	if (!ev->fire || (ev->life && (ev->life != n->life || !n->up))) {
		event_drop(ev);
		return;
	}
	if (n && n->paused) {
		ev->next = NULL;
		*n->deferred_tail = ev;
		n->deferred_tail = &ev->next;
		return;
	}
	ev->fire(ev);
	free(ev);
}

void sim_step(void)
{
	struct event *ev;

	if (!heap_nr)
		sim_fail("nothing will ever happen again");
	if (++sim.steps == sim.max_steps)
		sim_fail("stopped after %llu steps, as asked", (unsigned long long)sim.steps);
	ev = heap_pop();
	sim.now = ev->at;
	event_dispatch(ev);
	if (!(sim.steps & 4095))
		check_everything();
}

static void ring(struct event *ev)
{
}

void sim_pass(u64 ns)
{
	u64 until = sim.now + ns;

	sim_post(ns, ring, NULL, NULL);
	while (sim.now < until)
		sim_step();
}
