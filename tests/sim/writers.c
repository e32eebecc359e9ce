// SPDX-License-Identifier: GPL-2.0
/*
 * A model of the right to write, which follows the committed log.  It shares no code with the
 * table of writers, so it can judge that table.
 *
 * An administrator shares the volume and fences machines.  Disks fail, and their machines go on.
 */
#include "../../kernel/core/replica/internal.h"
#include "sim.h"

#define IDS	256

/* ---- the model ---- */

/**
 * struct right - that of one member or client
 * @token: 0, or the token with which it may write
 * @unfence_of: the newest fence that somebody wants lifted
 * @heir: 0, or the machine that has inherited a right of this member
 */
struct right {
	u64 token;
	u64 fenced_at;
	u64 unfence_of;
	u32 heir;
};

/**
 * struct model - that of one group
 * @right: of members, of clients, and of the machines in a shard
 * @digests: of the core's @table after each committed entry; 0 before the table is stored
 */
static struct model {
	struct right right[3][IDS];
	bool shared;
	u64 shared_at;
	struct raftblk_writers table;
	u64 *digests, digests_room;
} model[SIM_GROUPS];

static struct right *right_of(u32 group, u32 id)
{
	assert(id % RAFTBLK_CLIENT_IDS < IDS);
	return &model[group].right[id / RAFTBLK_CLIENT_IDS][id % RAFTBLK_CLIENT_IDS];
}

static void model_reset(struct model *m)
{
	free(m->digests);
	memset(m, 0, sizeof(*m));
	m->table.room = RAFTBLK_WRITER_ROWS;
}

void writers_init(void)
{
	for_each_group(g)
		model_reset(&model[g]);
}

u64 writers_shared_since(u32 group)
{
	return model[group].shared ? model[group].shared_at : 0;
}

u64 writers_unshared_since(u32 group)
{
	return model[group].shared ? 0 : model[group].shared_at;
}

const struct raftblk_writers *writers_table(u32 group)
{
	return &model[group].table;
}

static u64 digest(const struct raftblk_writers *t)
{
	u64 sum = 1 + t->shared + 2 * t->owner.node + 64 * t->owner.token;
	const struct raftblk_writer *w;

	for (w = t->row; w < t->row + t->nr; w++)
		sum = (sum ^ w->node ^ w->flags << 8 ^ w->version << 10 ^ w->token << 24 ^ w->nonce ^
		       w->count << 40 ^ (u64)w->mark << 16) * 0x9e3779b97f4a7c15ULL;
	return t->stored ? sum : 0;
}

static void only(u32 group, u32 id)
{
	const struct right *stays = right_of(group, id);

	for (u32 kind = 0; kind < 3; kind++)
		for (struct right *r = model[group].right[kind]; r < model[group].right[kind] + IDS; r++)
			if (r != stays)
				r->token = 0;
}

static void commit_open(u32 group, u64 index, u32 id, bool alone)
{
	const struct node *n = id ? node_in(group, id) : NULL;
	struct right *r = right_of(group, id);

	if (id && (r->fenced_at || alone == model[group].shared))
		LOST("entry %llu lets node %u write, which it must not", (unsigned long long)index, id);
	if (n && node_in_pool(n) && !n->is_client &&
	    right_of(group, RAFTBLK_MACHINE_IDS + root_of(n)->id)->fenced_at)
		LOST("entry %llu lets node %u write, whose machine is fenced", (unsigned long long)index, id);
	if (n && node_is_witness(n))
		LOST("node %u: may write, and is a witness", id);
	if (r->token && !sim.set.twin && n && n->up && ini_of(n)->owner.token == r->token)
		LOST("entry %llu takes from node %u the right that it uses, for an old wish",
		     (unsigned long long)index, id);
	r->token = id ? index : 0;
	if (alone)
		only(group, id);
}

static void commit_access(u32 group, u64 index, u32 what, u32 id)
{
	struct right *r = right_of(group, id);

	if (what == RAFTBLK_ACCESS_OPEN)
		commit_open(group, index, id, false);
	if (what == RAFTBLK_ACCESS_CLOSE || what == RAFTBLK_ACCESS_FENCE ||
	    what == RAFTBLK_ACCESS_FORGET)
		r->token = 0;
	if (what == RAFTBLK_ACCESS_UNFENCE && r->unfence_of != r->fenced_at)
		LOST("entry %llu lifts a fence of node %u that nobody wants lifted",
		     (unsigned long long)index, id);
	if (what == RAFTBLK_ACCESS_FENCE || what == RAFTBLK_ACCESS_UNFENCE)
		r->fenced_at = what == RAFTBLK_ACCESS_FENCE ? index : 0;
	/* Only a clone forgets a machine that is still there. */
	if (what == RAFTBLK_ACCESS_FORGET && sim.set.founds)
		r->fenced_at = 0;
	if (what == RAFTBLK_ACCESS_SHARE || what == RAFTBLK_ACCESS_UNSHARE) {
		model[group].shared = what == RAFTBLK_ACCESS_SHARE;
		model[group].shared_at = index;
	}
	if (what == RAFTBLK_ACCESS_UNSHARE)
		only(group, id);
	sim.count->renewals += what == RAFTBLK_ACCESS_RENEW;
	sim.count->rows_forgotten += what == RAFTBLK_ACCESS_FORGET;
}

/* Return the node that may write with @token, or 0. */
static u32 holder_of(u32 group, u64 token)
{
	u32 id = check_committed_entry(group, token)->sector, heir = right_of(group, id)->heir;

	return right_of(group, id)->token == token ? id : right_of(group, heir)->token == token ? heir : 0;
}

static void commit_inherit(u32 group, u64 index, u32 heir, u64 token)
{
	u32 id = holder_of(group, token);
	const struct node *n = node_in(group, id);

	if (!id || raftblk_is_client(id) || right_of(group, heir)->fenced_at ||
	    (n && heir != RAFTBLK_MACHINE_IDS + root_of(n)->id))
		LOST("entry %llu gives node %u a right that it must not get", (unsigned long long)index, heir);
	COUNT(rights_inherited);
	right_of(group, id)->token = 0;
	right_of(group, id)->heir = heir;
	right_of(group, heir)->token = token;
}

static void commit_write(u32 group, u64 index, const struct raftblk_entry *e)
{
	const struct raftblk_entry *grant = e->token && e->token < index ?
					    check_committed_entry(group, e->token) : NULL;

	if (!grant || raftblk_entry_is_data(grant) || !holder_of(group, e->token))
		LOST("entry %llu is committed with token %llu, with which nobody may write",
		     (unsigned long long)index, (unsigned long long)e->token);
	sim.count->writes_shared += model[group].shared;
}

static void check_rights(u32 group, u64 index)
{
	const struct raftblk_writers *t = &model[group].table;
	const struct raftblk_writer *w;

	for (w = t->row; t->stored && w < t->row + t->nr; w++)
		if (right_of(group, w->node)->token != (raftblk_writer_writes(w) ? w->token : 0))
			LOST("after entry %llu, the table is wrong about the right of node %u",
			     (unsigned long long)index, w->node);
}

void writers_commit(u32 group, u64 index, const struct raftblk_entry *e)
{
	struct model *m = &model[group];

	if (e->op == RAFTBLK_OP_OWNER)
		commit_open(group, index, e->sector, true);
	else if (e->op == RAFTBLK_OP_ACCESS && e->sector >> 32 == RAFTBLK_ACCESS_INHERIT)
		commit_inherit(group, index, (u32)e->sector, e->token);
	else if (e->op == RAFTBLK_OP_ACCESS)
		commit_access(group, index, e->sector >> 32, (u32)e->sector);
	else if (raftblk_entry_is_data(e))
		commit_write(group, index, e);
	raftblk_writers_step(&m->table, e, index);
	check_rights(group, index);
	if (index >= m->digests_room) {
		m->digests_room = 2 * index + 1024;
		m->digests = realloc(m->digests, m->digests_room * sizeof(*m->digests));
		assert(m->digests);
	}
	m->digests[index] = digest(&m->table);
}

void writers_rewind(u32 group, u64 index)
{
	model_reset(&model[group]);
	for (u64 i = 1; i <= index; i++) {
		const struct raftblk_entry *e = check_committed_entry(group, i);

		/* It was judged when it was committed. */
		if (e->op == RAFTBLK_OP_ACCESS && e->sector >> 32 == RAFTBLK_ACCESS_UNFENCE) {
			struct right *r = right_of(group, (u32)e->sector);

			r->unfence_of = r->fenced_at;
		}
		writers_commit(group, i, e);
	}
}

/* A writer whose right has ended must not see what was written afterwards. */
void writers_check_read(const struct node *n, u64 token, u64 seen)
{
	u64 i;

	if (!token || holder_of(n->group, token))
		return;
	for (i = token + 1; i < seen; i++) {
		const struct raftblk_entry *e = check_committed_entry(n->group, i);

		if (e->op == RAFTBLK_OP_OWNER ||
		    (e->op == RAFTBLK_OP_ACCESS && e->sector == ((u64)RAFTBLK_ACCESS_FENCE << 32 | n->id)))
			LOST("node %u: reads entry %llu, and its right has ended with entry %llu", n->id,
			     (unsigned long long)seen, (unsigned long long)i);
	}
}

/* All members have the same table at the same index, however they got there. */
void writers_check(const struct node *n, const struct raftblk_writers *t, u64 index)
{
	if (index && index <= check_committed(n->group) &&
	    digest(t) != model[n->group].digests[index])
		LOST("node %u: its table of writers is not that of entry %llu", n->id,
		     (unsigned long long)index);
}

void writers_unfence_asked(u32 group, const struct raftblk_change *c)
{
	struct right *r = right_of(group, c->to);

	r->unfence_of = max(r->unfence_of, c->fenced_at);
}

/* ---- an administrator of a volume without shards, who does not wait for answers ---- */

static void unfence(struct node *at, u32 id)
{
	ask_change(at, CHANGE(UNFENCE, .to = id, .fenced_at = right_of(at->group, id)->fenced_at));
}

static void fence_or_unfence(struct node *at)
{
	const struct node *victim = initiator_at(at->group, rnd(sim.set.nodes + sim.set.clients));

	if (at->group && chance(400))
		victim = member_at(at->group, victim->slot);
	for_each_peer(n, at->group)
		if (n->id && right_of(at->group, n->id)->fenced_at && chance(800)) {
			/* Somebody else may just be fencing it again. */
			if (chance(200))
				ask_change(at, CHANGE(FENCE, .to = n->id));
			unfence(at, n->id);
			return;
		}
	if (victim->id && chance(300))
		ask_change(at, CHANGE(FENCE, .to = victim->id, .by = member_at(at->group, rnd(sim.set.nodes))->id,
				      .if_idle = at->group && chance(300)));
}

static void admin_try(struct event *ev)
{
	u32 group = some_volume();
	struct node *at = leader_of(group);

	if (sim.healing)
		return;
	sim_post(rnd_range(1, 4 * ELECTION), admin_try, NULL, NULL);
	if (!node_is_at_work(at))
		return;
	if (sim.set.shares && (!model[group].shared || chance(cache_takes_turns() ? 700 : 100)))
		ask_change(at, CHANGE(SHARE, .shared = !model[group].shared));
	else if (sim.set.fences)
		fence_or_unfence(at);
	/* Memory is short. */
	if (chance(100)) {
		raftblk_replica_relieve(&at->rep, true);
		raftblk_replica_wake(&at->rep, node_now(at));
	}
	node_run(at);
}

/* Return false if no machine is fenced any more in the group that @at leads. */
bool writers_unfence(struct node *at)
{
	bool any = false;

	for_each_peer(n, at->group)
		if (n->id && node_counts(n->is_client ? root_of(n) : n) &&
		    right_of(at->group, n->id)->fenced_at) {
			unfence(at, n->id);
			any = true;
		}
	node_run(at);
	return any;
}

/* ---- disks that fail ---- */

void writers_fail_disk(struct node *n)
{
	trace("node %u: its disk fails", n->id);
	n->disk_failed = n->life;
	raftblk_replica_wake(&n->rep, node_now(n));
	raftblk_replica_fault(&n->rep, -EIO);
	sim.count->diskless += n->rep.diskless;
	node_run(n);
}

/* The disk works again, for example because its cable is back. */
static void disk_mend(struct node *n)
{
	if (!n->up || n->disk_failed != n->life)
		return;
	node_power_cut(n);
	node_boot(n);
}

static void disk_mended(struct event *ev)
{
	if (!sim.final)
		disk_mend(ev->arg);
}

void writers_mend_disks(void)
{
	struct node *n;

	for_all_nodes(n)
		disk_mend(n);
}

static void disk_try(struct event *ev)
{
	u32 group = rnd(1 + BORROWERS);
	struct node *n = chance(600) ? leader_of(group) : random_member(group);
	u64 away = rnd_range(1, 20) * ELECTION;

	if (sim.healing)
		return;
	sim_post(away + rnd(20 * ELECTION), disk_try, NULL, NULL);
	if (!node_is_at_work(n) || n->rep.fault)
		return;
	writers_fail_disk(n);
	sim_post(away, disk_mended, NULL, n);
}

void writers_start(void)
{
	if (!sim.set.shards && (sim.set.shares || sim.set.fences))
		sim_post(rnd(4 * ELECTION), admin_try, NULL, NULL);
	if (sim.set.disks_fail)
		sim_post(rnd(20 * ELECTION), disk_try, NULL, NULL);
}
