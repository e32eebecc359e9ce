// SPDX-License-Identifier: GPL-2.0
/* What the seed decides about a run. */
#include "sim.h"

static u64 one_of(u32 nr, const u64 *v)
{
	return v[rnd(nr)];
}
#define ONE_OF(...) one_of(sizeof((u64[]){ __VA_ARGS__ }) / 8, (u64[]){ __VA_ARGS__ })

/*
 * Chosen without the generator: the machines are far apart.  An answer takes longer than the pause
 * after which questions are repeated.  Verify asks for one chunk after the other, and would not end.
 */
static bool with_distance(void)
{
	return sim.seed % 23 == 9 && sim.seed % 5;
}

static void setup_raft(struct raft_params *p)
{
	*p = (struct raft_params)RAFT_PARAMS_DEFAULT;
	p->election_ns = ONE_OF(100, 150, 200, 300, 500) * MSEC;
	if (sim.ambush)
		p->election_ns = 500 * MSEC;
	if (with_distance())
		p->election_ns = SEC;
	/* chosen without the generator */
	p->withhold_ns = p->election_ns / 4 * (2 + sim.seed % 3);
	p->heartbeat_ns = p->withhold_ns / rnd_range(4, 8);
	p->window_bytes = ONE_OF(8, 16, 64, 256) << 10;
	p->window_entries = ONE_OF(4, 16, 64, 256);
	p->batch_bytes = ONE_OF(4, 8, 32) << 10;
	p->quorum_reads = chance(250);
	p->recall_ns = 0;
}

static void setup_replica(struct setup *s)
{
	struct raftblk_replica_params *p = &s->params;

	setup_raft(&p->raft);
	p->cache_bytes = ONE_OF(8, 16, 64, 256) << 10;
	p->backlog_bytes = ONE_OF(32, 64, 256) << 10;
	p->apply_wait_ns = ONE_OF(0, 5, 50, 200) * MSEC;
	p->apply_hurry_ns = ONE_OF(0, 0, 10, 1000) * MSEC;
	p->apply_lead = 2;
	p->apply_bytes = sim.seed % 3 ? 2U << 20 : 4096;
	p->survey_blocks = sim.seed % 7 < 4 ? 64 : 4096;	/* chosen without the generator */
	p->ckpt_percent = rnd_range(15, 60);
	p->idle_ckpt_ns = ONE_OF(20, 100, 500) * MSEC;
	p->io_timeout_ns = chance(150) ? p->raft.election_ns * rnd_range(2, 10) : 0;
	p->look_ns = chance(500) ? p->raft.election_ns * rnd_range(4, 20) : 0;
}

static void setup_disk(struct setup *s)
{
	bool big = chance(200);

	s->block_sectors = big && chance(500) ? 8 : 1;
	s->log_align = big ? 4096 : 512;
	s->ring_start = RAFTBLK_SECTIONS_END;
	s->ring_sectors = big ? ONE_OF(512, 1024) : ONE_OF(128, 160, 256, 512);
	s->max_req_sectors = big ? 32 : 8;
	s->volume_sectors = s->block_sectors * ONE_OF(32, 64, 128);
	s->max_entries = ONE_OF(64, 128, 256, 1024);
	if (s->initial < s->nodes) {
		s->ring_sectors = 4096;
		s->max_entries = 2048;
	}
	s->torn_sectors = chance(200);
	s->sound = chance(300);
	s->disk_min = 20 * USEC;
	s->disk_max = ONE_OF(200, 1000, 5000) * USEC;
}

static void setup_net(struct setup *s)
{
	s->tcp = chance(500);
	s->drop = chance(500) ? ONE_OF(5, 30, 150) : 0;
	s->duplicate = chance(500) ? ONE_OF(10, 50) : 0;
	s->reorder = chance(500) ? ONE_OF(10, 100) : 0;
	s->corrupt = chance(200) ? 3 : 0;
	s->resets = 300;
	s->net_min = 30 * USEC;
	s->net_max = ONE_OF(100, 500, 4000) * USEC;
	if (with_distance()) {
		s->net_min = 80 * MSEC;
		s->net_max = 120 * MSEC;
	}
}

static bool with_witness(void);

/* Does an option ask for something that a volume with shards cannot have, or is not tried with? */
static bool wants_plain(void)
{
	return sim.pool || sim.witness || sim.adopt || sim.once || sim.clone || sim.ambush || sim.verdict;
}

/* Choose one of @of seeds.  Most things do not go together with a clone, an ambush or a root. */
static bool share(u32 of, u32 which)
{
	return !sim.clone && !sim.ambush && !BORROWERS && sim.seed % of == which;
}

/*
 * Chosen without using the generator.  The other runs with catch-up, and with enough
 * members to lose some, have other faults as well, and then no member can be left out in
 * the end.
 */
static bool with_early_end(void)
{
	return sim.seed % 10 == 7 && !BORROWERS;
}

static void setup_early_end(struct setup *s)
{
	s->end_early = s->nodes >= 3 && s->initial == s->nodes;
	s->away = true;
	s->throttle = false;
	s->ring_sectors = min(s->ring_sectors, s->log_align > 512 ? 512ULL : 128ULL);
}

/* Chosen without the generator: a member's disk is replaced by a blank one. */
static bool with_blank(void)
{
	return share(10, 3);
}

static bool may_blank(const struct setup *s)
{
	return with_blank() && s->lags && s->initial == s->nodes && s->nodes >= 3 &&
	       !s->members && !s->roles && !s->witness;
}

/*
 * Chosen without the generator.  With catch-up, because the disk may be so old that the others'
 * logs do not reach back far enough.
 */
static bool with_clone(void)
{
	return sim.clone || share(6, 4);
}

/* Chosen without the generator: logs are small, and members often fall behind them. */
static bool with_catchup(void)
{
	return sim.catchup || sim.seed % 5 < 2 || with_clone() || with_early_end() || with_blank() ||
	       (with_witness() && sim.seed % 5 < 4) || BORROWERS;
}

static void setup_catchup(struct setup *s)
{
	bool big = s->log_align > 512;

	s->extent_sectors = ONE_OF(8, 16, 64);
	/* most clients do not wait for lagging members */
	s->throttle = chance(300);
	s->away = chance(800);
	s->end_early = s->nodes >= 3 && s->initial == s->nodes && chance(300);
	/* and a ring is soon full */
	s->ring_sectors = big ? ONE_OF(512, 1024) : ONE_OF(128, 128, 160, 256);
	s->max_entries = ONE_OF(64, 128, 1024);
	s->think /= 2;
	if (chance(100)) {
		/* extents of several chunks, the last one short; chosen without the generator */
		s->volume_sectors = sim.seed % 2 ? 1800 : 4200;
		s->extent_sectors = sim.seed % 2 ? 1024 : 4096;
	} else if (chance(150)) {
		/* a map block that a power cut can tear */
		s->volume_sectors = 1024;
		s->extent_sectors = 8;
	}
	s->params.rate_min = chance(100) ? 0 : ONE_OF(64, 1024, 4096) << 10;
	s->params.rate_max = chance(600) ? 0 : ONE_OF(256, 1024, 8192) << 10;
	if (with_early_end())
		setup_early_end(s);
}

/* Chosen without the generator. */
static bool with_resizes(void)
{
	return sim.resize || share(6, 1) || (BORROWERS && chance(300));
}

/*
 * Chosen without the generator.  A member that becomes a learner becomes a voter again, so
 * the rest of the run stays the same.
 */
static bool with_roles(void)
{
	return share(7, 3);
}

/* Chosen without the generator: two members with data and a witness, or four and a witness. */
static bool with_witness(void)
{
	return sim.witness || share(8, 6);
}

static void setup_witness(struct setup *s)
{
	s->witness = true;
	s->nodes = ONE_OF(3, 3, 3, 5);
	s->initial = chance(s->adopt ? 600 : 200) ? 1 : s->nodes;
	COUNT(witness_seeds);
}

/* Two copies and a witness.  In some runs, either kind has a spare machine to move to. */
static void setup_pool_witness(struct setup *s)
{
	s->witness = true;
	s->nodes = s->initial = ONE_OF(3, 3, 3, 4, 4, 5);
	s->spare_witness = s->nodes > 3 && chance(s->nodes == 5 ? 800 : 200);
	s->copies = 2;
	COUNT(witness_seeds);
}

/* Rings may have different sizes. */
static void setup_rings(struct setup *s)
{
	u64 least = s->ring_sectors / 2;
	u32 i;

	least = max(least, s->log_align > 512 ? 512ULL : 128ULL);
	for (i = 0; i < SIM_NODES; i++)
		s->ring[i] = chance(400) ? s->ring_sectors : chance(500) ? 2 * s->ring_sectors :
			     least;
	/* a lost record must exist somewhere else, and few members have data */
	if (s->witness && chance(700))
		s->faults &= ~(1U << FAULT_ROT);
}

/*
 * Chosen without the generator, for one seed in seven; these have catch-up, or nobody could
 * join for long.
 */
static bool with_members(void)
{
	return share(7, 5);
}

/*
 * Chosen without the generator.  Not with changes of members, because a new member may get the
 * data from the only one that has it.
 */
static bool with_lse(const struct setup *s)
{
	return (sim.lse || share(5, 1) || (s->copies > 1 && chance(150))) && s->lags && s->nodes > 1 &&
	       !s->members && !s->roles && (!s->witness || s->volumes) && !s->blank;
}

/*
 * Chosen without the generator, and only without other faults of the media.  Members rarely
 * fall behind, because a member that catches up from one with a wrong block gets the wrong
 * block as well.
 */
static bool with_verify(const struct setup *s)
{
	return share(5, 0) && s->lags && s->initial == s->nodes && s->nodes >= 3 &&
	       !s->members && !s->roles && !s->witness;
}

static void setup_verify(struct setup *s)
{
	s->verify = true;
	s->volume_sectors = max_t(u64, s->volume_sectors, 512);
	s->flip_from = s->volume_sectors * 3 / 4;
	s->throttle = true;
	s->away = false;
	s->end_early = false;
	s->ring_sectors = 4096;
	s->max_entries = 2048;
	COUNT(verify_seeds);
}

/*
 * Chosen without the generator.  In most of these runs a disk is set back, alone or with
 * its machine's memory.  Then a starting member waits much longer for the others, so that
 * it hears all that are up.
 */
static void setup_recall(struct setup *s)
{
	struct raft_params *p = &s->params.raft;

	s->with_memory = sim.seed % 6 == 3;
	if (!sim.recall && sim.seed % 3 != 2 && !s->with_memory)
		return;
	COUNT(recall_seeds);
	p->recall_ns = p->election_ns;
	s->set_back = share(2, 1) && s->initial == s->nodes && s->nodes > 1 && !s->members &&
		      !s->roles && !s->lse && !s->verify && !s->resizes && !s->blank;
	if (!s->set_back)
		return;
	p->recall_ns = 40 * p->election_ns;
	s->tcp = true;	/* nothing from an earlier life arrives in a later one */
	s->log_only = !s->with_memory && sim.seed / 3 % 3 == 1;
	s->main_only = !s->with_memory && sim.seed / 3 % 3 == 2;
}

/* Chosen without the generator. */
static bool with_slow_votes(void)
{
	return sim.seed % 11 == 6;
}

/* Chosen without the generator: all members or some. */
static u32 slow_zeroes(void)
{
	return sim.seed % 7 == 3 ? sim.seed / 7 % 16 : 0;
}

/* Chosen without the generator. */
static bool with_hangs(void)
{
	return sim.seed % 3 == 1;
}

/* Chosen without the generator. */
static bool with_lies(void)
{
	return sim.seed % 4 == 2;
}

/* Chosen without the generator. */
static bool with_direct_reads(void)
{
	return sim.seed % 13 < 7;
}

/* Chosen without the generator, and one machine is left over. */
static void setup_twin(struct setup *s)
{
	struct raft_params *p = &s->params.raft;

	s->twin = (with_clone() || share(12, 2)) && s->initial == s->nodes && s->nodes == 3 &&
		  !s->witness && !s->members && !s->roles && !s->blank && !s->lse && !s->verify &&
		  !s->resizes && !s->set_back;
	if (!s->twin)
		return;
	s->nodes++;
	s->clients = 0;
	s->cloned = with_clone() && s->lags;
	if (!s->cloned)
		return;
	s->faults &= ~(1U << FAULT_ROT);
	p->recall_ns = 40 * p->election_ns;
	s->tcp = true;
}

/* Most volumes are new.  Release 0.1 had no shards, and 0.2 has a hole that an ambush aims at. */
static void setup_release(struct setup *s)
{
	s->upgrades = (sim.upgrade || chance(300)) && !s->twin && !s->set_back && !s->ambushed &&
		      !s->volumes;
	s->features = RAFTBLK_FEATURES;
	if (s->upgrades)
		s->features = s->shards || (!sim.ambush && chance(400)) ?
			      raftblk_features_of(RAFTBLK_RELEASE(0, 2)) : 0;
	s->hasty = !s->upgrades && !BORROWERS && chance(150);
}

/* Chosen without the generator, and without regard to what else the seed decides. */
static void setup_election(struct setup *s)
{
	u32 eighth = sim.seed * 0x9e3779b97f4a7c15ULL >> 61;

	s->election = sim.raft ? ELECTION_RAFT : sim.paxos || eighth < 3 ? ELECTION_PAXOS :
		      eighth == 3 ? ELECTION_MIXED : ELECTION_RAFT;
	sim.count->paxos_seeds += s->election == ELECTION_PAXOS;
	sim.count->mixed_seeds += s->election == ELECTION_MIXED;
}

/* Chosen without the generator.  Not where a restart needs care. */
static void setup_writers(struct setup *s)
{
	u32 bits = sim.seed * 0xc2b2ae3d27d4eb4fULL >> 58;

	s->shares = sim.shared || bits % (s->shards ? 2 : 4) == 0;
	s->fences = s->shares ? bits & 4 : bits / 4 % 4 == 1 && bits % 2;
	s->disks_fail = bits / 16 == 0 && !s->set_back && !s->twin && !s->blank;
}

/* Chosen without the generator.  Cached writes count as requests in flight. */
static void setup_cache(struct setup *s)
{
	s->caches = sim.cache ||
		    (!sim.no_cache && !sim.shared && sim.seed * 0xd6e8feb86659fd93ULL >> 62 == 0);
	if (s->caches)
		s->depth = max(s->depth, 8U);
}

static void setup_locks(struct setup *s)
{
	s->locks = sim.locks || chance(150);
	s->params.lock_ns = 8 * s->params.raft.election_ns;
}

static void setup_members(struct setup *s)
{
	s->members = true;
	s->nodes = max(s->nodes, 3U);
	if (s->initial > 1)
		s->initial = s->nodes - rnd(s->nodes / 2 + 1);
	else if (chance(500))
		s->initial = s->nodes - 1;
}

/* Shards have the machines for themselves, and the tool changes them. */
static void setup_shards(struct setup *s)
{
	s->ambushed = chance(250);
	s->nodes = s->initial = s->ambushed ? 4 : ONE_OF(3, 3, 4, 4, 4, 5);
	s->copies = s->ambushed || chance(800) ? 3 : rnd_range(1, 2);
	if (s->ambushed)
		s->shards = s->clients = 2;
}

static void setup_stripes(struct setup *s)
{
	s->volume_sectors = STRIPE;
	s->volume_max = s->resizes ? 3 * STRIPE : STRIPE;
	s->extent_sectors = 64;
	s->throttle = false;
	s->end_early = false;
	s->run_ns /= s->ambushed ? 6 : 2;
	if (s->ambushed)
		s->params.io_timeout_ns = 0;
}

static void setup_pool(struct setup *s)
{
	s->nodes = s->initial = ONE_OF(3, 4, 4, 4, 4, 5);
	s->copies = chance(800) ? 3 : rnd_range(1, 2);
}

/* Three groups cost much time.  So most runs are short, and full of faults. */
static void setup_volumes(struct setup *s)
{
	struct raft_params *p = &s->params.raft;

	s->throttle = false;
	s->end_early = false;
	if (chance(50))
		return;
	s->run_ns /= 6;
	s->think *= 2;
	s->fault_every = min(s->fault_every, 3 * p->election_ns);
	p->heartbeat_ns = p->withhold_ns / 4;
	if (s->volume_sectors > 256) {
		s->volume_sectors = 256;
		s->volume_max = s->resizes ? 512 : 256;
		s->extent_sectors = 64;
	}
}

void setup_choose(struct setup *s)
{
	memset(s, 0, sizeof(*s));
	s->volumes = sim.snapshots ? rnd_range(1, 2) : sim.pool ? 2 : 0;
	s->shards = sim.shards || (!wants_plain() && chance(150)) ? rnd_range(2, 3) : 0;
	s->clients = sim.clients || chance(BORROWERS ? 600 : 300) ? rnd_range(1, 2) : 0;
	s->adopt = !BORROWERS && (sim.adopt || chance(200));
	s->once = !BORROWERS && (sim.once || chance(600));
	s->rotates = sim.keys || chance(150);
	s->lax = chance(500);
	s->nodes = ONE_OF(1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5);
	s->initial = s->nodes;
	if (chance(150)) {
		s->initial = 1;
		s->nodes = ONE_OF(2, 3, 3, 5);
	}
	if (sim.clone)
		s->nodes = s->initial = 3;
	if (sim.ambush)
		s->nodes = s->initial = 5;
	if (s->shards)
		setup_shards(s);
	if (s->volumes)
		setup_pool(s);
	if (with_witness())
		s->volumes ? setup_pool_witness(s) : setup_witness(s);
	if (with_members())
		setup_members(s);
	setup_replica(s);
	setup_disk(s);
	setup_net(s);
	s->run_ns = s->params.raft.election_ns * rnd_range(60, 140);
	s->think = s->run_ns / ONE_OF(200, 400, 800);
	s->depth = ONE_OF(1, 4, 8, 16);
	s->fault_every = s->params.raft.election_ns * ONE_OF(1, 3, 10);
	s->faults = rng_next() & ((1U << FAULT_KINDS) - 1);
	if (chance(100))
		s->faults = 0;
	s->drift_ppm = ONE_OF(0, 1000, 50000, 100000);
	s->throttle = !chance(50);
	s->extent_sectors = 64;
	s->lags = with_catchup() || s->members;
	if (s->lags)
		setup_catchup(s);
	s->roles = with_roles() && s->nodes >= 3 && s->initial == s->nodes;
	s->blank = may_blank(s);
	if (s->blank)
		s->faults &= ~(1U << FAULT_ROT);	/* one copy is missing already */
	s->lse = with_lse(s);
	if (with_verify(s) && !s->lse)
		setup_verify(s);
	setup_rings(s);
	s->params.raft.align_sectors = s->log_align / SECTOR;
	/* a witness may be the only member that has them */
	s->old_rot = !s->witness && chance(500);
	/* A member that was admitted but never started does not answer. */
	s->params.repair_ns = s->initial < s->nodes ? 5 * SEC : 1000 * SEC;
	s->resizes = with_resizes();
	s->volume_max = s->resizes ? 2 * s->volume_sectors : s->volume_sectors;
	if (s->shards)
		setup_stripes(s);
	if (s->volumes)
		setup_volumes(s);
	setup_recall(s);
	setup_twin(s);
	setup_release(s);
	setup_election(s);
	setup_writers(s);
	setup_cache(s);
	if (sim.ambush)
		ambush_setup(s);
	setup_locks(s);
	s->slow_votes = with_slow_votes();
	s->slow_zeroes = slow_zeroes();
	s->lies = with_lies() && !s->cloned;
	/* A member that catches up copies flipped bits. */
	s->hangs = with_hangs() && !s->cloned;
	if (s->hangs)
		COUNT(hang_seeds);
	s->direct = with_direct_reads();
	s->rounds = chance(400);
	s->full_logs = chance(200);
	if (s->full_logs)
		s->faults |= 1U << FAULT_ALL_CRASH;
	if (s->once)
		once_setup(s);
	if (sim.snapshots)
		snapshots_setup(s);
	if (sim.backup)
		s->run_ns /= 2;
	speed_setup(s);
}

void setup_print(const struct setup *s)
{
	trace("%u machines, %u at first%s; %s; %s election %llu ms; ring %llu, volume %llu, block %u sectors; faults %x every %llu ms",
	      s->nodes, s->initial, s->witness ? ", the last one a witness" : "", s->tcp ? "connections" : "datagrams",
	      s->lags ? "small logs; " : "",
	      (unsigned long long)(s->params.raft.election_ns / MSEC),
	      (unsigned long long)s->ring_sectors, (unsigned long long)s->volume_sectors,
	      s->block_sectors, s->faults, (unsigned long long)(s->fault_every / MSEC));
	trace("%u clients, %u %s with %u copies; features %llx at first%s%s", s->clients, BORROWERS,
	      s->volumes ? "volumes" : "shards", s->copies, (unsigned long long)s->features,
	      s->once ? "; once" : "", s->adopt ? "; adopted" : "");
}
