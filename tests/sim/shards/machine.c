// SPDX-License-Identifier: GPL-2.0
/* A machine: its workers, and what they tell each other. */
#include "sim.h"

struct machine machine[MACHINES];

static void worker_make(struct worker *w, struct machine *m, u32 group, u32 slot)
{
	memset(w, 0, offsetof(struct worker, rep));
	w->machine = m;
	w->group = group;
	w->slot = slot;
	w->disk.exists = false;
	INIT_LIST_HEAD(&w->inbox);
	INIT_LIST_HEAD(&w->payloads);
}

struct raftblk_member machine_describe(const struct machine *m, u32 group, u32 id)
{
	return (struct raftblk_member){
		.id = id,
		.flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW,
		.incarnation = { 1 + m->nr, group, id },
		.addr = { 4, 7789, { 10, 0, 0, 1 + m->nr } },
		.machine = group ? m->id : 0,
	};
}

/* The copies of each shard begin one machine further on. */
static void group_format(u32 group)
{
	struct raftblk_config config = { .nr = group ? sim.copies : sim.members };
	struct machine *on[MEMBERS];

	config.next_id = config.nr + 1;
	for (u32 i = 0; i < config.nr; i++) {
		on[i] = &machine[(group + i) % sim.members];
		config.member[i] = machine_describe(on[i], group, i + 1);
	}
	for (u32 i = 0; i < config.nr; i++)
		disk_format(machine_member(on[i], group), i + 1, &config, STRIPE);
}

void machines_make(void)
{
	for_each_machine(m) {
		m->nr = m - machine;
		m->id = m->nr < sim.members ? m->nr + 1 : 0;
		m->up = false;
		m->ticket = (struct raftblk_disk_view){ };
		for (u32 g = 0; g <= SHARDS; g++) {
			worker_make(&m->worker[g], m, g, m->nr);
			worker_make(&m->copy[g], m, g, MACHINES + m->nr);
		}
	}
	for_each_group(g)
		group_format(g);
}

void machines_free(void)
{
	for_each_machine(m)
		for_each_group(g) {
			worker_kill(&m->worker[g]);
			worker_kill(&m->copy[g]);
		}
}

struct machine *machine_any(void)
{
	u32 nr = rnd(sim.members + sim.clients);

	return &machine[nr < sim.members ? nr : MEMBERS + nr - sim.members];
}

void machine_boot(struct machine *m)
{
	if (m->up || !m->id)
		return;
	m->up = true;
	m->dev = (struct raftblk_device){ .shards = sim.shards };
	m->news = 0;
	m->roster.version = 0;
	for_each_group(g) {
		worker_start(&m->worker[g]);
		if (m->copy[g].disk.exists)
			worker_start(&m->copy[g]);
	}
}

void machine_crash(struct machine *m)
{
	bool silently = sim.steady || chance(500);

	if (!m->up)
		return;
	trace("m%u: crashes", m->nr + 1);
	COUNT(crashes);
	m->up = false;
	for_each_group(g) {
		net_close(&m->worker[g], 1000, silently);
		net_close(&m->copy[g], 1000, silently);
		worker_kill(&m->worker[g]);
		worker_kill(&m->copy[g]);
	}
	user_gone(m);
}

static void follow_root(struct worker *w, void *data)
{
	if (w->rep.roster.version != w->machine->roster.version)
		raftblk_replica_follow_root(&w->rep, sim.now, &w->machine->roster);
}

static void wake(struct worker *w, void *data)
{
}

void machine_spread(struct machine *m)
{
	if (m->roster.version != m->worker[0].rep.roster.version) {
		m->roster = m->worker[0].rep.roster;
		/* The tool stores a client's newest view, now and then. */
		if (machine_is_client(m) && chance(300))
			m->ticket = m->worker[0].rep.outside.view;
		for_each_shard(g) {
			event_post(worker_delay(), follow_root, &m->worker[g], 0);
			event_post(worker_delay(), follow_root, &m->copy[g], 0);
		}
	}
	if (m->news != m->dev.news) {
		m->news = m->dev.news;
		for_each_group(g)
			event_post(worker_delay(), wake, &m->worker[g], 0);
		user_hears_device(m);
	}
}
