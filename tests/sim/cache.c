// SPDX-License-Identifier: GPL-2.0
/*
 * What cache=writeback promises, judged by the committed log.  request.c runs the cache.
 *
 * Each write notes the last one that had completed in the cache, and must not be committed without
 * it.  So a group has a prefix, and a flush has to look only at the last write to each group.
 */
#include "sim.h"

static struct cached last[SIM_MACHINES];	/* of the newest open */
static struct note {
	struct cached needs;
	bool cached;
} *notes;					/* by the id of a write */
static u64 room;

/* Return one of these writes that is not committed, or 0. */
static unsigned long long missing(const struct cached *c)
{
	for_each_group(g)
		if (c->id[g] && !order_index(c->id[g]))
			return c->id[g];
	return 0;
}

void cache_open(const struct node *n, bool on)
{
	last[n->slot] = (struct cached){};
	memset(&machine_of(n)->cache, 0, sizeof(machine_of(n)->cache));
	raftblk_writeback_open(&machine_of(n)->cache, on);
}

bool cache_close(const struct node *n)
{
	if (!raftblk_writeback_close(&machine_of(n)->cache)) {
		COUNT(closes_held);
		return false;
	}
	if (!machine_of(n)->cache.lost && missing(&last[n->slot]))
		sim_fail("node %u: closes before write %llu is committed", n->id, missing(&last[n->slot]));
	return true;
}

struct cached cache_content(const struct node *n)
{
	return last[n->slot];
}

void cache_write(const struct node *via, u64 id, const struct raftblk_writeback_item *item)
{
	if (id >= room) {
		notes = realloc(notes, 2 * id * sizeof(*notes));
		assert(notes);
		memset(notes + room, 0, (2 * id - room) * sizeof(*notes));
		room = 2 * id;
	}
	for_each_group(g)
		if (g == via->group || item->preflush)
			notes[id].needs.id[g] = last[via->slot].id[g];
	notes[id].cached = item->req->cached;
	if (!item->req->cached)
		return;
	if (item->fua || item->preflush)
		sim_fail("node %u: write %llu completes without its flush", via->id, (unsigned long long)id);
	COUNT(writes_cached);
	sim.count->cached_after_sharing += writers_unshared_since(front_of(via)->group) >
					   root_of(via)->session;
	last[via->slot].id[via->group] = id;
}

static void worker_goes_on(struct event *ev)
{
	node_run(ev->node);
}

/* As run/worker.c at the end of a round. */
void cache_publish(struct node *n)
{
	n->may_cache = raftblk_node_call(ini_of(n), may_cache);
	if (n->may_cache && (ini_of(n)->owner.fenced || !ini_of(n)->owner.token))
		sim_fail("node %u: would cache writes that it knows to fail", n->id);
	if (!raftblk_ini_drains(ini_of(n)) || !raftblk_writeback_is_drained(&machine_of(n)->cache))
		return;
	trace("node %u/%u: its cache is drained", n->group, n->id);
	COUNT(caches_drained);
	raftblk_ini_drained(ini_of(n), node_now(n));
	sim_post(0, worker_goes_on, n, NULL)->life = n->life;
}

void cache_commit(u32 group, u64 id)
{
	if (id >= room)
		return;
	if (missing(&notes[id].needs))
		sim_fail("write %llu is committed without write %llu, which had completed before",
			 (unsigned long long)id, missing(&notes[id].needs));
	/* Another machine may have read that place, or written to it, since the write completed. */
	if (notes[id].cached && writers_shared_since(sim.set.shards ? 0 : group))
		sim_fail("write %llu has completed in a cache, and is committed on a shared volume",
			 (unsigned long long)id);
}

bool cache_takes_turns(void)
{
	return sim.set.caches && sim.set.shares;
}

void cache_flushed(const struct node *n, const struct cached *content)
{
	COUNT(flushes_done);
	if (missing(content))
		sim_fail("node %u: a flush succeeds without write %llu", n->id, missing(content));
}

/* The cache is on most of the time.  It is switched more often where the volume is shared. */
static void admin_try(struct event *ev)
{
	struct node *at = leader_of(some_volume());

	if (sim.healing)
		return;
	sim_post(rnd_range(1, 4 * ELECTION), admin_try, NULL, NULL);
	if (!node_is_at_work(at) || at->old || sim.now < sim.rest_until)
		return;
	if (!at->rep.ini.writeback || chance(sim.set.shares ? 200 : 30))
		ask_change(at, CHANGE(CACHE, .writeback = !at->rep.ini.writeback));
	node_run(at);
}

void cache_start(void)
{
	sim_post(0, admin_try, NULL, NULL);
}
