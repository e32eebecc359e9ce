// SPDX-License-Identifier: GPL-2.0
/* The life of a machine: format, boot, power cut, clean stop, pause. */
#include "../../userspace/port/format_user.h"
#include "sim.h"

struct machine machine[SIM_MACHINES];

struct node *node_in(u32 group, u32 id)
{
	struct node *first = raftblk_is_client(id) ? initiator_at(group, 0) : member_at(group, 0);

	for (struct node *n = first; n < first + sim.set.nodes + sim.set.clients; n++)
		if (n->exists && n->id == id && !n->rep.raft.recall.superseded)
			return n;
	return NULL;
}

u32 node_id_for(const struct node *n, const struct node *peer)
{
	return peer->is_client && !n->is_client ? root_of(n)->id : n->id;
}

/* If two machines run as the same member, others reach the one that they accept. */
static struct node *twin_reached(const struct node *from, u32 id)
{
	const struct raft *r = &from->rep.raft;
	int slot = raftblk_config_find(&r->config, id);
	struct node *n;

	for_each_node(n)
		if (n->up && n->id == id && slot >= 0 && n->rep.raft.recall.life == r->peer[slot].recall.life)
			return n;
	for_each_node(n)
		if (n->up && n->id == id && !net_is_cut(from, n))
			return n;
	return node_by_id(id);
}

struct node *node_reached(const struct node *from, u32 id)
{
	struct node *root;

	if (sim.set.twin)
		return twin_reached(from, id);
	if (!from->is_client || !from->group)
		return node_in(from->group, id);
	root = node_by_id(id);
	return root ? member_at(from->group, root->slot) : NULL;
}

/* Identifies the machine. */
u64 node_machine(const struct node *n)
{
	return 1000 + n->slot;
}

static u64 disk_sectors(void)
{
	return round_up(sim.set.ring_start + 2 * sim.set.ring_sectors + SIM_VMAP_SECTORS +
			sim.set.volume_max + SIM_NODES * SIM_DATA_MORE + once_room(), 8ULL);
}

/* Chosen without the generator: the history has no page, or so few that it may wrap around. */
static u64 map_room(const struct node *n)
{
	static const u64 room[] = { 16, 24, 32, SIM_VMAP_SECTORS, SIM_VMAP_SECTORS };

	return node_is_witness(n) ? 0 : room[(sim.seed / 5 + n->slot) % ARRAY_SIZE(room)];
}

static void node_make(struct node *n, u32 group, u32 slot, bool is_client)
{
	struct setup *s = &sim.set;

	n->slot = slot;
	n->group = group;
	n->is_client = is_client;
	n->life = 1;
	INIT_LIST_HEAD(&n->payloads);
	INIT_LIST_HEAD(&n->ops);
	INIT_LIST_HEAD(&n->waits);
	INIT_LIST_HEAD(&n->disk.inflight);
	n->deferred_tail = &n->deferred;
	if (!group) {
		n->base_local = rnd(1000 * SEC);
		n->ppm = 1000000;
		node_drift(n);
	}
	if (is_client)
		return;
	disk_make(&n->disk, disk_sectors());
	n->versions = calloc(SIM_EXTENTS, sizeof(*n->versions));
	n->vmap_blocks = calloc(SIM_VMAP_BLOCKS, sizeof(*n->vmap_blocks));
	n->table = calloc(s->max_entries, sizeof(*n->table));
	n->newest = calloc(s->volume_max, sizeof(*n->newest));
	assert(n->table && n->newest && n->versions && n->vmap_blocks);
}

struct raftblk_member node_describe(const struct node *n, u32 id)
{
	struct raftblk_member m = {
		.id = id,
		.flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW |
			 (node_is_witness(n) ? RAFTBLK_MEMBER_WITNESS : 0),
		.addr = { .family = 4, .port = 7789, .ip[3] = n->slot + 1 },
		.machine = n->group ? root_of(n)->id : 0,
	};

	node_incarnation(n, m.incarnation);
	return m;
}

/* The copies of each shard begin one machine further on.  A pool's witnesses join later. */
static void group_format(u32 group)
{
	u32 nr = group ? sim.set.copies : sim.set.initial;
	u32 machines = group && sim.set.witness ? data_machines() : sim.set.initial;
	struct raftblk_config c = {
		.nr = nr,
		.next_id = nr + 1,
		.open_sectors = sim.set.ring_sectors / 4,
	};

	for (u32 i = 0; i < nr; i++)
		c.member[i] = node_describe(member_at(group, (group + i) % machines), i + 1);
	for (u32 i = 0; i < nr; i++)
		node_format(member_at(group, (group + i) % machines), i + 1, &c,
			    sim.set.volume_sectors);
}

void machines_make(void)
{
	struct node *n;

	for_each_group(g) {
		memset(sim.uuid[g], sim.seed & 0xff, sizeof(sim.uuid[g]));
		raftblk_uuid_shard(sim.uuid[g], g);
		for (u32 slot = 0; slot < sim.set.nodes + sim.set.clients; slot++) {
			if (slot < sim.set.nodes)
				node_make(member_at(g, slot), g, slot, false);
			if (g || slot >= sim.set.nodes)
				node_make(initiator_at(g, slot), g, slot, true);
		}
	}
	if (sim.set.adopt)
		adopt_start();
	for_each_group(g)
		group_format(g);
	for_each_node(n)
		node_boot(n);
}

static void deferred_drop(struct node *n)
{
	while (n->deferred) {
		struct event *ev = n->deferred;

		n->deferred = ev->next;
		if (ev->drop)
			ev->drop(ev);
		free(ev);
	}
	n->deferred_tail = &n->deferred;
}

/* Incarnation of the machine's present disk. */
void node_incarnation(const struct node *n, u8 *to)
{
	memset(to, 0xa0 + n->slot, 16);
	to[14] = n->group;
	to[15] += n->disks;
}

static void super_put_in_pool(struct node *n)
{
	if (!sim.set.volumes)
		return;
	memcpy(n->super.uuid, sim.uuid[n->group], 16);
	memcpy(n->super.pool, sim.uuid[0], 16);
	n->super.incompat |= RAFTBLK_POOLED;
	n->super.copies = n->group ? sim.set.copies : 0;
}

static void super_fill(struct node *n, u64 sectors)
{
	struct raftblk_super *s = &n->super;

	memset(s, 0, sizeof(*s));
	memcpy(s->uuid, sim.uuid[n->group], 16);
	node_incarnation(n, s->incarnation);
	memset(s->secrets.first, 0x5e, sizeof(s->secrets.first));
	strcpy(s->name, "sim");
	s->node_id = n->id;
	s->block_size = sim.set.block_sectors * SECTOR;
	s->ring_start = sim.set.ring_start;
	s->ring_sectors = sim.set.ring[n->slot];
	s->data_start = s->ring_start + s->ring_sectors + map_room(n);
	s->data_sectors = node_is_witness(n) ? 0 : sectors;
	/* the volume does not get larger by this */
	if (s->data_sectors)
		s->data_sectors += n->slot * SIM_DATA_MORE;
	s->volume_sectors = sectors;
	s->log_align = sim.set.log_align;
	s->max_entries = sim.set.max_entries;
	s->extent_sectors = sim.set.extent_sectors;
	s->vmap_start = s->data_sectors ? s->ring_start + s->ring_sectors : 0;
	s->minor = ~0U;
	s->listen.family = 4;
	s->listen.port = 7789;
	s->listen.ip[3] = n->slot + 1;
	s->home.board = node_machine(n);
	super_put_in_pool(n);
	if (!sim.set.shards)
		return;
	s->incompat = RAFTBLK_SHARDED;
	s->shards = sim.set.shards;
	s->copies = sim.set.copies;
	s->shard = n->group;
	s->shard_sectors = n->group ? 0 : sim.set.volume_sectors;
}

/* Whatever is behind the data area is not zeros. */
static void leave_garbage(struct node *n)
{
	u64 s = n->super.data_start + n->super.data_sectors;
	u8 sector[SECTOR];

	memset(sector, 0xdb, sizeof(sector));
	for (; s < disk_sectors(); s++)
		disk_format(&n->disk, s, sector, sizeof(sector));
}

/* Write what `raftblk create` and `join` put on a disk. */
void node_format(struct node *n, u32 id, const struct raftblk_config *config, u64 sectors)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_vote v = { .generation = 0 };
	struct raftblk_ckpt c;

	n->id = id;
	n->told_size = sectors;
	super_fill(n, sectors);
	if (sim.set.once)
		once_format(n);
	raftblk_ckpt_first(&c, &n->super, config);
	if (sim.set.adopt)
		adopt_format(n, &c);
	leave_garbage(n);
	node_format_features(n, group_features(n->group, sim.set.features));
	v.term = c.applied.term;
	for (; v.generation < 2; v.generation++, c.generation++) {
		raftblk_vote_encode(&v, sim.uuid[n->group], buf);
		disk_format(&n->disk, RAFTBLK_VOTE_SECTOR(v.generation), buf, RAFTBLK_VOTE_BYTES);
		raftblk_ckpt_encode(&c, sim.uuid[n->group], buf);
		disk_format(&n->disk, RAFTBLK_CKPT_SECTOR(c.generation), buf, sizeof(buf));
	}
	n->exists = true;
}

void node_format_features(struct node *n, u64 features)
{
	u8 buf[RAFTBLK_META_BYTES];

	n->super.incompat |= features;
	raftblk_super_encode(&n->super, buf);
	disk_format(&n->disk, RAFTBLK_SUPER_SECTOR(0), buf, sizeof(buf));
	disk_format(&n->disk, RAFTBLK_SUPER_SECTOR(1), buf, sizeof(buf));
}

/* The machine gets a blank disk, so it may join as another member. */
void node_wipe(struct node *n)
{
	trace("machine %u: gets a blank disk, was node %u", n->slot, n->id);
	COUNT(wiped);
	node_power_cut(n);
	disk_free_all(&n->disk);
	disk_make(&n->disk, disk_sectors());
	n->disks++;
	n->exists = false;
	n->impostor = false;
	n->id = 0;
	n->stood = 0;
	n->incomplete = false;
	n->boundary = 0;
	n->sh_last = 0;
	n->dur_last = 0;
	n->rot_last = 0;
	n->rot_end = (struct raftblk_point){};
	n->heard_standing = 0;
	if (n->voted)
		memset(n->voted, 0, n->voted_size * sizeof(*n->voted));
}

static int ring_read(void *ctx, u64 sector, u32 nsect, void *buf)
{
	struct node *n = ctx;

	if (sector + nsect > n->super.ring_sectors)
		sim_fail("node %u: recovery reads over the end of the ring", n->id);
	return disk_read_now(&n->disk, n->super.ring_start + sector, nsect, buf);
}

static int slot_read(void *ctx, u64 sector, u32 nsect, void *buf)
{
	struct node *n = ctx;

	return disk_read_now(&n->disk, sector, nsect, buf);
}

/* Read copy A, or B if A was torn.  Afterwards both copies are equal. */
static void super_read(struct node *n)
{
	u8 buf[RAFTBLK_META_BYTES], other[RAFTBLK_META_BYTES];
	const char *why;
	u32 copy;

	for (copy = 0; copy < 2; copy++) {
		why = "cannot be read";
		if (disk_read_now(&n->disk, RAFTBLK_SUPER_SECTOR(copy), 8, buf) ||
		    raftblk_super_decode(&n->super, buf, &why))
			continue;
		if (!disk_read_now(&n->disk, RAFTBLK_SUPER_SECTOR(!copy), 8, other))
			raftblk_super_agree(&n->super, other);
		disk_format(&n->disk, RAFTBLK_SUPER_SECTOR(!copy), buf, sizeof(buf));
		return;
	}
	sim_fail("node %u: superblock refused: %s", n->id, why);
}

static int block_read(void *disk, u64 sector, void *buf)
{
	return disk_read_now(disk, sector, RAFTBLK_META_BYTES / SECTOR, buf);
}

int node_ckpt_read(struct node *n, u32 slot, struct raftblk_ckpt *c)
{
	u8 buf[RAFTBLK_META_BYTES];
	const struct raftblk_meta_reader reader = { block_read, &n->disk, buf };

	return raftblk_ckpt_read(c, sim.uuid[n->group], slot, &reader);
}

/* Read both slots of each kind.  A bad slot is treated as if it had never been written. */
static void slots_read(struct node *n, bool *have_vote, bool *have_ckpt)
{
	u8 buf[RAFTBLK_META_BYTES];
	bool vote, ckpt;
	u32 i;

	*have_vote = false;
	*have_ckpt = false;
	for (i = 0; i < 2; i++) {
		vote = !disk_read_now(&n->disk, RAFTBLK_VOTE_SECTOR(i), 1, buf) &&
		       !raftblk_vote_decode(&n->vote_slot[i], sim.uuid[n->group], buf);
		ckpt = !node_ckpt_read(n, i, &n->ckpt_slot[i]);
		if (!vote)
			memset(&n->vote_slot[i], 0, sizeof(n->vote_slot[i]));
		if (!ckpt)
			memset(&n->ckpt_slot[i], 0, sizeof(n->ckpt_slot[i]));
		*have_vote |= vote;
		*have_ckpt |= ckpt;
	}
}

static void meta_read(struct node *n, struct raftblk_vote *vote, struct raftblk_ckpt *ckpt)
{
	bool have_vote, have_ckpt;

	super_read(n);
	slots_read(n, &have_vote, &have_ckpt);
	if (!have_vote || !have_ckpt)
		sim_fail("node %u: no valid %s slot", n->id, have_vote ? "checkpoint" : "vote");
	*vote = n->vote_slot[n->vote_slot[1].generation > n->vote_slot[0].generation];
	*ckpt = n->ckpt_slot[n->ckpt_slot[1].generation > n->ckpt_slot[0].generation];
	n->stable_term = vote->term;
	n->stable_voted_for = vote->voted_for;
	n->disk_ckpt_index = ckpt->applied.index;
	n->disk_evidence = max(ckpt->durable_pos, vote->durable_pos);
	n->proof_index = ckpt->proof.index;
	n->incomplete = ckpt->flags & RAFTBLK_CKPT_F_INCOMPLETE;
}

static const void *vmap_slot(struct node *n, u32 block, u32 slot, u8 *buf)
{
	u64 sector = raftblk_vmap_sector(&n->super, block, slot);

	return disk_read_now(&n->disk, sector, 8, buf) ? NULL : buf;
}

static void vmap_read(struct node *n, u64 applied)
{
	u8 even[RAFTBLK_META_BYTES], odd[RAFTBLK_META_BYTES];
	u32 i;

	memset(n->versions, 0, SIM_EXTENTS * sizeof(*n->versions));
	memset(n->vmap_blocks, 0, SIM_VMAP_BLOCKS * sizeof(*n->vmap_blocks));
	raftblk_vmap_init(&n->vmap, &n->super, n->versions, n->vmap_blocks);
	for (i = 0; n->super.vmap_start && i < n->vmap.nr_blocks; i++)
		raftblk_vmap_load(&n->vmap, i, vmap_slot(n, i, 0, even), vmap_slot(n, i, 1, odd),
				  applied);
	if (n->vmap.vague) {
		COUNT(map_vague);
		sim.vague = true;
	}
}

static void boot_state(struct node *n)
{
	n->life++;
	n->up = true;
	n->stopping = false;
	n->nr_io = 0;
	n->tick_at = NEVER;
	n->tick_gen++;
	n->spins = 0;
	n->run_due = false;
	n->super_busy = false;
	n->gate = (struct raftblk_read_gate){};
	n->may_cache = false;
	n->direct_busy = 0;
	n->direct_ended = 0;
}

/* A machine that was set back while it ran knows nothing of that until its hypervisor tells it. */
static void node_goes_on(struct node *n)
{
	struct raft *r = &n->rep.raft;
	u32 i;

	r->recall.life = n->resumes;
	r->recall.sure = true;
	for (i = 0; i < r->config.nr; i++) {
		r->peer[i].recall.told = true;
		r->peer[i].owe.recall_req = false;
	}
	raftblk_node_call(ini_of(n), resumed, node_now(n), rng_next());
	n->resumes = 0;
}

/*
 * The number of a life is exact to 17 ms.  Between two starts of a real machine there is more time,
 * but here a machine may start 16 times in one instant.
 */
static u64 next_life(const struct node *n)
{
	u64 life = raftblk_life(node_now(n), rng_next());

	return n->ran[0] - life < 16 << 24 ? raftblk_life_after(n->ran[0], life) : life;
}

static void client_boot(struct node *n, const struct raftblk_replica_params *params)
{
	const struct raftblk_payload_ops ops = PAYLOAD_OPS(&n->payloads);
	const struct machine *m = machine_of(n);
	struct raftblk_config config = m->roster.machines;

	n->super = (struct raftblk_super){
		.node_id = n->id, .block_size = sim.set.block_sectors * SECTOR,
		.volume_sectors = node_in_pool(n) ? sim.set.volume_sectors : le64_to_cpu(m->ticket.sectors),
		.shards = sim.set.shards, .copies = sim.set.copies,
		.shard = sim.set.shards ? n->group : 0,
		.shard_sectors = le64_to_cpu(m->ticket.shard_sectors),
	};
	super_put_in_pool(n);
	node_incarnation(n, n->super.incarnation);
	if (!n->group && raftblk_view_decode(&m->ticket, &config))
		sim_fail("node %u: the view in its ticket is not valid", n->id);
	if (!n->group)
		raftblk_view_keys(&m->ticket, &n->super.secrets.keys);
	raftblk_client_init(&n->client, &n->super, &config, n->group ? NULL : &m->ticket,
			    &raftblk_ini_params_of(params), &ops, node_now(n), next_life(n));
	trace("node %u/%u: up, life %u", n->group, n->id, n->life);
}

static void member_boot(struct node *n, struct raftblk_replica_params params)
{
	static u8 buf[64 << 10];
	const struct raftblk_payload_ops ops = PAYLOAD_OPS(&n->payloads);
	const struct raftblk_reader reader = { ring_read, n, buf, sizeof(buf), slot_read };
	struct raftblk_recovered found = {};
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	int err;

	params.slow_zeroes = sim.set.slow_zeroes & (1U << n->slot);
	/* Until a section says otherwise.  The module of 0.1 would not understand a candidate. */
	params.raft.paxos = sim.set.features && (sim.set.election == ELECTION_PAXOS ||
						 (sim.set.election == ELECTION_MIXED && chance(500)));
	memset(n->table, 0, sim.set.max_entries * sizeof(*n->table));
	/* everything that is read from here on counts as durable */
	disk_flush_now(&n->disk);
	faults_boot(n);
	meta_read(n, &vote, &ckpt);
	keys_public(n, params.public_key);
	upgrade_check(n, &ckpt.applied);
	vmap_read(n, ckpt.applied.index);
	once_boot(n, &ckpt);
	params.once = &n->once;
	err = raftblk_replica_init(&n->rep, &n->super, &vote, &ckpt, &params, &ops,
				   n->table, &reader, &n->vmap, node_now(n),
				   next_life(n), &found);
	if (err)
		sim_fail("node %u: does not start: %d %s", n->id, err, found.why ? found.why : "");
	history_boot(n);
	once_booted(n);
	if (n->resumes)
		node_goes_on(n);
	trace("node %u/%u: up, life %u, term %llu log %llu..%llu commit %llu%s%s proof %llu",
	      n->group, n->id, n->life, (unsigned long long)n->rep.raft.term,
	      (unsigned long long)n->rep.log.first, (unsigned long long)n->rep.log.last,
	      (unsigned long long)n->rep.raft.commit, found.torn ? ", torn tail" : "",
	      found.corrupt_index ? ", corruption" : "", (unsigned long long)found.proof.index);
	check_boot(n, &found);
}

static void boot_one(struct node *n)
{
	struct raftblk_replica_params params = sim.set.params;

	boot_state(n);
	pool_started(n);
	memmove(n->ran + 1, n->ran, sizeof(n->ran) - sizeof(n->ran[0]));
	n->ran[0] = raftblk_node_contact(ini_of(n)).life;
	params.features = node_features(n);
	params.random = rng_key;
	params.reaches = dial_reaches;
	if (n->is_client)
		client_boot(n, &params);
	else
		member_boot(n, params);
	move_boot(n);
	if (n->group)
		raftblk_node_call(ini_of(n), follow_root, node_now(n), &machine_of(n)->roster);
	else
		user_start(n);
	net_node_up(n);
	node_run_at(n, node_now(n));
}

void node_boot(struct node *n)
{
	struct machine *m = machine_of(n);

	if (n->up || !n->exists || (n->group && (!root_of(n)->up || root_of(n)->stopping)))
		return;
	if (!n->group) {
		upgrade_boot(n);
		m->dev = (struct raftblk_device){ .shards = sim.set.shards };
		m->news = 0;
		m->roster.version = 0;
		for_each_borrower(g) {
			initiator_at(g, n->slot)->exists = !machine_is_witness(n) &&
				(sim.set.shards || !member_at(g, n->slot)->exists);
			initiator_at(g, n->slot)->id = n->id + (n->is_client ? 0 : RAFTBLK_MACHINE_IDS);
		}
	}
	for_each_with(w, n)
		if (w->exists)
			boot_one(w);
}

static void root_goes_on(struct event *ev)
{
	node_run(ev->node);
}

/*
 * If a superseded machine was started again, it would replace the other one.  Somebody takes care
 * that it is not.
 */
void node_is_down(struct node *n)
{
	user_node_down(n);
	n->up = false;
	n->stopping = false;
	n->life++;
	net_node_down(n);
	check_down(n);
	if (n->rep.raft.recall.superseded)
		n->exists = false;
	if (root_of(n)->stopping)
		sim_post(0, root_goes_on, root_of(n), NULL)->life = root_of(n)->life;
}

static void power_cut_one(struct node *n, bool only_reset)
{
	if (raft_leads(&n->rep.raft) && n->rep.raft.quiet.on)
		COUNT(quiet_leaders_lost);
	if (n->is_client)
		;
	else if (only_reset)
		disk_reset(&n->disk);
	else
		disk_power_cut(&n->disk);
	n->stopping = false;
	n->paused = false;
	n->pause_in_run = false;
	n->late_now = 0;
	n->trapped = false;
	deferred_drop(n);
	node_is_down(n);
	payloads_gone(&n->payloads);
}

void node_power_cut(struct node *n)
{
	bool only_reset = n->up && !sim.healing && chance(200);

	if (!n->up)
		return;
	trace("node %u/%u: %s", n->group, n->id, only_reset ? "reset" : "power cut");
	COUNT(crashes);
	sim.count->resets += only_reset;
	for_each_with(w, n)
		if (w->up)
			power_cut_one(w, only_reset);
}

/* An open that claims shards holds the device, so nobody can bring it down. */
void node_stop(struct node *n)
{
	for_each_with(w, n)
		if (w->paused)
			return;
	if (!n->up || n->stopping || (sim.set.shards && n->opening))
		return;
	trace("node %u/%u: clean stop", n->group, n->id);
	COUNT(clean_restarts);
	for_each_with(w, n) {
		if (!w->up || w->stopping)
			continue;
		raftblk_node_call(ini_of(w), leave, node_now(w));
		node_run_at(w, node_now(w));
		w->stopping = true;
		w->pause_in_run = false;
		raftblk_node_call(ini_of(w), stop, node_now(w));
		node_run(w);
	}
}

void node_stall(struct node *n)
{
	if (!node_is_at_work(n))
		return;
	trace("node %u/%u: paused", n->group, n->id);
	COUNT(pauses);
	n->paused = true;
}

void node_pause(struct node *n)
{
	for_each_with(w, n)
		node_stall(w);
}

/* Everything that waited arrives at once: packets in order, the rest in any order. */
static void resume_one(struct node *n)
{
	struct event *ev = n->deferred;

	n->pause_in_run = false;
	if (!n->paused)
		return;
	trace("node %u/%u: resumed", n->group, n->id);
	dial_soon();
	n->paused = false;
	n->resumed_at = sim.now;
	n->deferred = NULL;
	n->deferred_tail = &n->deferred;
	if (n->late_now) {
		u64 now = n->late_now;

		n->late_now = 0;
		node_run_at(n, now);
	}
	while (ev) {
		struct event *next = ev->next;
		struct event *again;
		u64 delay = chance(500) ? rnd(500 * USEC) : 0;

		if (ev->drop == net_packet_drop)
			delay = 0;
		again = sim_post(delay, ev->fire, ev->node, ev->arg);
		again->drop = ev->drop;
		again->life = ev->life;
		free(ev);
		ev = next;
	}
}

void node_resume(struct node *n)
{
	for_each_with(w, n)
		resume_one(w);
}
