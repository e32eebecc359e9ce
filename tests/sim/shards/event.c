// SPDX-License-Identifier: GPL-2.0
/* Virtual time: a heap of events. */
#include "sim.h"

static struct event *heap[1 << 16], *firing;
static u32 nr;
static u64 seq;

static bool before(const struct event *a, const struct event *b)
{
	return a->at < b->at || (a->at == b->at && a->seq < b->seq);
}

static void push(struct event *ev)
{
	u32 i = nr++;

	if (nr == ARRAY_SIZE(heap))
		fail("events pile up");
	for (; i && before(ev, heap[(i - 1) / 2]); i = (i - 1) / 2)
		heap[i] = heap[(i - 1) / 2];
	heap[i] = ev;
}

static struct event *pop(void)
{
	struct event *top = heap[0], *last = heap[--nr];
	u32 i, child;

	for (i = 0; (child = 2 * i + 1) < nr; i = child) {
		child += child + 1 < nr && before(heap[child + 1], heap[child]);
		if (!before(heap[child], last))
			break;
		heap[i] = heap[child];
	}
	heap[i] = last;
	return top;
}

void *event_post(u64 delay, void (*fire)(struct worker *w, void *data), struct worker *w, u32 bytes)
{
	struct event *ev = malloc(sizeof(*ev) + bytes);

	if (!ev)
		abort();
	*ev = (struct event){
		.at = sim.now + delay, .seq = seq++, .fire = fire, .worker = w,
		.life = w ? w->life : 0,
	};
	push(ev);
	return ev->data;
}

void event_hold(struct list_head *list)
{
	list_add_tail(&firing->link, list);
	firing = NULL;
}

/* Their time has passed, so they come next, in their old order. */
void events_resume(struct list_head *list)
{
	struct event *ev, *next;

	list_for_each_entry_safe(ev, next, list, link)
		push(ev);
	INIT_LIST_HEAD(list);
}

void events_drop(struct list_head *list)
{
	struct event *ev, *next;

	list_for_each_entry_safe(ev, next, list, link)
		free(ev);
	INIT_LIST_HEAD(list);
}

void events_reset(void)
{
	while (nr)
		free(heap[--nr]);
	free(firing);
	firing = NULL;
}

void event_step(void)
{
	struct worker *w;

	if (!nr)
		fail("nothing will ever happen again");
	firing = pop();
	w = firing->worker;
	sim.now = max(sim.now, firing->at);
	COUNT(events);
	if (!w) {
		firing->fire(NULL, firing->data);
	} else if (w->life != firing->life || !w->up) {
		;
	} else if (w->stalled) {
		event_hold(&w->inbox);
	} else {
		firing->fire(w, firing->data);
		worker_run(w);
	}
	free(firing);
	firing = NULL;
}

static void ring(struct worker *w, void *data)
{
	**(bool **)data = true;
}

void pass(u64 ns)
{
	static bool rung;

	rung = false;
	*(bool **)event_post(ns, ring, NULL, sizeof(bool *)) = &rung;
	while (!rung)
		event_step();
}
