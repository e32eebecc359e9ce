// SPDX-License-Identifier: GPL-2.0
/* The thread of one replica.  It plays the part of kernel/linux/run. */
#include "../../../userspace/module/spec_gen.h"
#include "sim.h"

const char *worker_name(const struct worker *w)
{
	static char names[4][40];
	static u32 turn;
	char *name = names[turn++ % ARRAY_SIZE(names)];

	snprintf(name, sizeof(names[0]), "m%u/%s%u", w->machine->nr + 1,
		 !w->group ? "root" : w->slot < MACHINES ? "client" : "copy", w->group);
	return name;
}

u64 worker_delay(void)
{
	return rnd(!sim.steady && sim.now < sim.heal_at && chance(20) ? ELECTION / 2 : 100 * USEC);
}

/* Does the device of its machine use this worker? */
static bool is_of_device(const struct worker *w)
{
	return sim.shards && w->slot < MACHINES;
}

/* ---- start and end ---- */

static bool reaches(const struct raftblk_replica *rep, u32 id, u32 role)
{
	return net_reaches(container_of(rep, struct worker, rep), id, role);
}

static void client_start(struct worker *w, const struct raftblk_replica_params *params, u64 life)
{
	const struct raftblk_payload_ops ops = PAYLOAD_OPS(&w->payloads);
	const struct machine *m = w->machine;
	const struct raftblk_super super = {
		.node_id = machine_writer(m, w->group), .block_size = 512,
		.volume_sectors = le64_to_cpu(m->ticket.sectors),
		.shards = sim.shards, .copies = sim.copies, .shard = w->group,
		.shard_sectors = le64_to_cpu(m->ticket.shard_sectors),
	};
	struct raftblk_config config = m->roster.machines;

	if (!w->group && raftblk_view_decode(&m->ticket, &config))
		fail("%s: the view in its ticket is not valid", worker_name(w));
	raftblk_client_init(&w->rep, &super, &config, w->group ? NULL : &m->ticket, params, &ops,
			    sim.now, life);
}

void worker_start(struct worker *w)
{
	struct raftblk_replica_params params = sim.params;
	u64 life = raft_life(sim.now, rng_next());

	trace("%s: starts", worker_name(w));
	params.reaches = reaches;
	params.random = rng_key;
	machine_key(w->machine, params.public_key);
	w->up = true;
	w->tick_at = NEVER;
	memset(w->refused, 0, sizeof(w->refused));
	if (w->disk.exists)
		disk_load(w, &params, life);
	else
		client_start(w, &params, life);
	if (w->group)
		raftblk_replica_follow_root(&w->rep, sim.now, &w->machine->roster);
	net_look();
	worker_run(w);
}

void worker_kill(struct worker *w)
{
	if (!w->up)
		return;
	if (raft_leads(&w->rep.raft) && w->rep.raft.quiet.on)
		COUNT(quiet_leaders_lost);
	w->up = false;
	w->stalled = false;
	w->life++;
	events_drop(&w->inbox);
	payloads_gone(&w->payloads);
}

struct stall {
	struct worker *worker;
	u32 life;
};

static void resume(struct worker *none, void *data)
{
	const struct stall *s = data;

	if (s->worker->life != s->life)
		return;
	trace("%s: runs again", worker_name(s->worker));
	s->worker->stalled = false;
	events_resume(&s->worker->inbox);
	net_look();
}

void worker_stall(struct worker *w, u64 ns)
{
	if (!w->up || w->stalled || sim.now >= sim.heal_at)
		return;
	trace("%s: stalls", worker_name(w));
	COUNT(stalls);
	w->stalled = true;
	*(struct stall *)event_post(min(ns, sim.heal_at - sim.now), resume, NULL,
				    sizeof(struct stall)) = (struct stall){ w, w->life };
}

/* ---- actions ---- */

static void hear_event(struct worker *w, const struct raftblk_event *e)
{
	trace("%s: %s %lld %llu", worker_name(w), spec_event_kind.names[e->type], (long long)e->a,
	      (unsigned long long)e->b);
	switch (e->type) {
	case RAFTBLK_EVENT_FENCED:
		return user_fenced(w);
	case RAFTBLK_EVENT_CATCHUP_BEGIN:
		COUNT(boundaries);
		return;
	case RAFTBLK_EVENT_FAULT:
	case RAFTBLK_EVENT_REFUSED:
	case RAFTBLK_EVENT_OLDER_DISK:
	case RAFTBLK_EVENT_COPY:
	case RAFTBLK_EVENT_SUPERSEDED:
		fail("%s: has no cause for the event %s %lld %llu", worker_name(w),
		     spec_event_kind.names[e->type], (long long)e->a, (unsigned long long)e->b);
	default:
		return;
	}
}

static bool serve(struct worker *w)
{
	struct raftblk_device *dev = &w->machine->dev;

	if (!is_of_device(w) || !raftblk_device_is_due(dev, w->group, &w->rep))
		return false;
	raftblk_device_serve(dev, w->group, &w->rep, sim.now);
	sim.count.yields += w->rep.owner.yields;
	return true;
}

static void act(struct worker *w, struct raftblk_action *a)
{
	struct raftblk_device *dev = &w->machine->dev;

	switch (a->type) {
	case RAFTBLK_ACT_SEND:
		net_send(w, &a->msg);
		return payload_put(a->msg.payload);
	case RAFTBLK_ACT_DONE:
		if (a->req->status)
			serve(w);
		return user_done(w, a->req);
	case RAFTBLK_ACT_OPENED:
		trace("%s: open ends with %d", worker_name(w), a->open->status);
		if (raftblk_device_has_asked(dev, w->group, a->open))
			return raftblk_device_opened(dev, w->group, &w->rep, sim.now);
		return user_opened(w->machine, a->open);
	case RAFTBLK_ACT_CHANGED:
		return tool_answered(w, a->change);
	case RAFTBLK_ACT_EVENT:
		return hear_event(w, &a->event);
	default:
		return disk_begin(w, a);
	}
}

/* ---- rounds ---- */

static void tick(struct worker *w, void *at)
{
	if (*(u64 *)at != w->tick_at)
		return;
	w->tick_at = NEVER;
	if (sim.now >= raftblk_replica_deadline(&w->rep))
		raftblk_replica_tick(&w->rep, sim.now);
}

static void arm(struct worker *w)
{
	u64 at = max(raftblk_replica_deadline(&w->rep), sim.now + 10 * USEC);

	if (at >= w->tick_at)
		return;
	w->tick_at = at;
	*(u64 *)event_post(at - sim.now, tick, w, sizeof(at)) = at;
}

void worker_run(struct worker *w)
{
	struct raftblk_replica *rep = &w->rep;
	struct raftblk_action a;
	u32 actions = 0;
	u64 seen;

	do {
		oracle_follow(w);
		while (raftblk_replica_next(rep, sim.now, net_ready(w), &a)) {
			if (++actions > 10000)
				fail("%s: hands out actions without end", worker_name(w));
			oracle_follow(w);
			act(w, &a);
		}
	} while (serve(w));
	if (!w->group && rep->raft.quiet.on)
		fail("%s: is quiet", worker_name(w));
	seen = rep->raft.config_gen + rep->roster.version + rep->outside.searches;
	if (seen != w->seen)
		net_look();
	w->seen = seen;
	machine_spread(w->machine);
	arm(w);
}
