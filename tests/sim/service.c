// SPDX-License-Identifier: GPL-2.0
/*
 * A service never runs twice.  Each program that has the device gives a notice, as 'raftblk serve'
 * does.  Its lease and its notice say how long it may run, and until then no other machine may get
 * the volume.  With --service, owners are also cut off while the others try to take over.
 */
#include "sim.h"

/**
 * struct service - on one machine
 * @lease: as it was last seen under @token
 * @wait_ms: of the longest notice that the machine knows to be committed
 * @safe_until: by its machine's clock; 0: it has no promise
 */
static struct service {
	u32 group;
	u64 token, lease, safe_until;
	u32 wait_ms;
} service[SIM_MACHINES];

static bool is_cut;

/* Not where a machine's memory is copied or set back, or where messages lie. */
bool service_is_on(void)
{
	return (sim.service || sim.seed % 12 == 9) && !sim.set.shares && !sim.set.ambushed &&
	       !sim.set.twin && !sim.set.set_back && !sim.set.lies && !sim.snapshots &&
	       !sim.takeover && !sim.lagging && !sim.measure;
}

static u32 committed_wait(struct node *front)
{
	const struct raftblk_service *news = raftblk_ini_service(ini_of(front), node_now(front));
	struct raftblk_notice n = { };

	if (!front->is_client)
		raftblk_sections_notice(&front->rep.applied.sections, ini_of(front)->owner.token, &n);
	return max(n.wait_ms, news ? news->notice.wait_ms : 0);
}

/* The others wait from a time before the lease's end on.  Their clocks may be faster. */
static u64 promise(const struct service *s)
{
	u64 wait = s->wait_ms * MSEC, overlap = ELECTION - sim.set.params.raft.withhold_ns;

	return s->lease - overlap + wait - (wait + ELECTION) * 2 * sim.set.drift_ppm / 1000000 - USEC;
}

static void service_look(struct node *front)
{
	const struct raftblk_initiator *ini = ini_of(front);
	struct service *s = &service[front->slot];

	if (s->group != front->group || s->token != ini->owner.token)
		*s = (struct service){ .group = front->group, .token = ini->owner.token };
	if (s->lease == raftblk_ini_lease(ini))
		return;
	s->lease = raftblk_ini_lease(ini);
	s->wait_ms = max(s->wait_ms, committed_wait(front));
	s->safe_until = s->wait_ms ? promise(s) : 0;
	sim.count->leases_of_clients += front->is_client;
	if (front->is_client && ini->owner.service.lease_ns && !ini->owner.service.notice.wait_ms)
		sim_fail("node %u: has a lease without a notice", front->id);
}

/* A service is killed at once when its machine learns that the token is gone. */
static void service_check(const struct node *n)
{
	const struct service *s = &service[n->slot];
	const struct node *front = front_of(n);

	if (!s->safe_until || !front->up || front->group != s->group ||
	    ini_of(front)->owner.token != s->token || node_now(front) >= s->safe_until)
		return;
	if (writers_table(s->group)->owner.token > s->token)
		sim_fail("node %u: may run its service for %llu us more, but has lost the volume",
			 front->id, (unsigned long long)(s->safe_until - node_now(front)) / USEC);
}

void service_watch(struct node *n)
{
	struct node *m;

	if (!service_is_on())
		return;
	if (n == front_of(n))
		service_look(n);
	for_each_machine(m)
		service_check(m);
}

static void daemon_step(struct event *ev)
{
	struct node *n = ev->node, *front = front_of(n);
	struct raftblk_notice notice = { .wait_ms = (2 + (sim.seed + n->slot) % 2) * ELECTION / MSEC };

	if (sim.healing)
		return;
	sim_post(ELECTION / 3, daemon_step, n, NULL);
	if (!node_is_at_work(front) || !raftblk_ini_has_leases(ini_of(front)))
		return;
	notice.ready = service[n->slot].safe_until;
	raftblk_node_call(ini_of(front), tick, node_now(front));
	raftblk_ini_stand_by(ini_of(front), node_now(front), !n->opens && n->slot % 2);
	if (n->opens && front->is_client)
		raftblk_ini_give_notice(ini_of(front), node_now(front), &notice);
	else if (n->opens)
		raftblk_replica_give_notice(&front->rep, node_now(front), &notice);
	else if (is_cut && !n->opening && !n->stopping)
		user_open(n);
	node_run(front);
}

static void owner_returns(struct event *ev)
{
	is_cut = false;
	if (!sim.healing)
		net_cut_off(ev->arg, ~0U, false);
}

/* It returns at about the time when its notice runs out.  The leader may hand over at once. */
static void owner_is_cut(struct event *ev)
{
	struct node *n, *leader, *heir;

	if (sim.healing)
		return;
	sim_post(ELECTION, owner_is_cut, NULL, NULL);
	for_each_machine(n) {
		const struct service *s = &service[n->slot];

		if (is_cut || !n->up || !s->safe_until || s->lease < node_now(n) || chance(600))
			continue;
		is_cut = true;
		net_cut_off(n, ~0U, true);
		sim_post(s->wait_ms * MSEC + rnd(2 * ELECTION), owner_returns, NULL, n);
		leader = leader_of(s->group);
		heir = random_member(s->group);
		if (node_is_at_work(leader) && heir && chance(500))
			ask_transfer(leader, heir->id);
	}
}

void service_start(void)
{
	struct node *n;

	for_each_machine(n)
		sim_post(n->slot * MSEC, daemon_step, n, NULL);
	if (sim.service)
		sim_post(ELECTION, owner_is_cut, NULL, NULL);
}
