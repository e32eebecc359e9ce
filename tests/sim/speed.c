// SPDX-License-Identifier: GPL-2.0
/*
 * Members adapt to their disks: they apply in slices, write zeros ahead of the log, append in
 * rounds, lend reads, and hand leadership over.  For that, disks are slow now and then.
 */
#include "sim.h"

/* Chosen without the generator, for a third of the seeds.  The sizes are those of a small ring. */
void speed_setup(struct setup *s)
{
	struct raftblk_replica_params *p = &s->params;
	const struct raftblk_replica_params usual = RAFTBLK_REPLICA_PARAMS_DEFAULT;

	s->adapts = sim.speed || (sim.seed * 0x330b68a56eb5d5edULL >> 32) % 3 == 0;
	if (!s->adapts)
		return;
	p->apply_lead = usual.apply_lead;
	p->gather_bytes = usual.gather_bytes;
	p->lend_sectors = usual.lend_sectors;
	p->slow_ns = 2 * p->raft.election_ns;
	p->round_ns = s->disk_min;
	s->flush_ns = chance(300) && !s->calm ? min(8 * s->disk_max, p->raft.heartbeat_ns / 2) : 0;
	/* The module writes no zeros to a log on a device of its own. */
	if (s->log_only || s->main_only || chance(400))
		return;
	p->thin_sectors = s->log_align > SECTOR ? 32 : 8;
	p->clear_sectors = 4 * p->thin_sectors;
	p->slice_bytes = 4 * p->thin_sectors * SECTOR;
	p->probe_ns = p->raft.election_ns;
}

static void disk_recovers(struct event *ev)
{
	struct node *n = ev->arg;

	n->disk.drag = 0;
}

/* Programs keep their queues full for as long as the disk is slow. */
static void keep_busy(struct event *ev)
{
	struct node *slow = ev->arg, *n;

	if (!slow->disk.drag || sim.healing)
		return;
	for_each_machine(n)
		if (n->opens || n == root_of(slow) || chance(100))
			user_burst(n);
	sim_post(ELECTION / 8, keep_busy, NULL, slow);
}

static void slow_down(struct event *ev)
{
	u32 group = rnd(1 + BORROWERS);
	struct node *n = chance(800) ? leader_of(group) : random_member(group);

	if (sim.healing)
		return;
	sim_post(rnd_range(ELECTION, 60 * ELECTION), slow_down, NULL, NULL);
	if (!n || n->disk.drag)
		return;
	COUNT(dragging_disks);
	trace("node %u/%u: its disk is slow", n->group, n->id);
	n->disk.drag = rnd_range(ELECTION / 20, ELECTION / 2);
	sim_post(ELECTION * rnd_range(2, 8), disk_recovers, NULL, n);
	sim_post(0, keep_busy, NULL, n);
}

void speed_start(void)
{
	if (sim.set.adapts && !sim.set.calm)
		sim_post(rnd_range(1, 20 * ELECTION), slow_down, NULL, NULL);
}

static void count_message(const struct node *n, const struct raftblk_msg *m)
{
	const struct raftblk_req *req;

	if (m->type == RAFTBLK_MSG_TIMEOUT_NOW && n->rep.now < n->rep.slow.until)
		COUNT(slow_leaders);
	if (m->type != RAFTBLK_MSG_GET || !m->get.commit)
		return;
	COUNT(reads_lent);
	list_for_each_entry(req, &n->rep.ini.read.waiting, link)
		if (req->round == m->ctx && req->peer)
			COUNT(reads_lent_for_others);
}

void speed_count(const struct node *n, const struct raftblk_action *a)
{
	const struct raftblk_replica *rep = &n->rep;

	if (a->type == RAFTBLK_ACT_SEND)
		count_message(n, &a->msg);
	if (a->type == RAFTBLK_ACT_LOG_WRITE && a->write->clear_sectors)
		COUNT(records_with_zeros);
	if (a->type == RAFTBLK_ACT_LOG_WRITE && rep->round.writes > 1)
		COUNT(records_in_rounds);
	if (a->type == RAFTBLK_ACT_APPLY && rep->timing.sliced_bytes)
		COUNT(applies_sliced);
	if (a->type == RAFTBLK_ACT_FLUSH && rep->save.state == RAFTBLK_CKPT_PROBING)
		COUNT(probes);
}
