// SPDX-License-Identifier: GPL-2.0
/*
 * A model of the right to write, which follows the committed log.  It shares no code with the
 * table of writers, so it can judge that table.
 *
 * An administrator shares the volume and fences machines.  Disks fail, and their machines go on.
 */
#include "../../kernel/core/replica/internal.h"
#include "sim.h"

#define ELECTION	(sim.set.params.raft.election_ns)
#define IDS		1024

/* ---- the model ---- */

static u64 token_of[IDS];	/* by id: 0, or the token with which it may write */
static u64 fenced_at[IDS];
static u64 unfence_of[IDS];	/* the newest fence that somebody wants lifted */
static bool shared;
static u64 shared_at;

/* The core's table after each committed entry, as a digest; 0 before the table is stored. */
static struct raftblk_writers table;
static u64 *digests, digests_room;

void writers_reset(void)
{
	memset(token_of, 0, sizeof(token_of));
	memset(fenced_at, 0, sizeof(fenced_at));
	memset(unfence_of, 0, sizeof(unfence_of));
	memset(&table, 0, sizeof(table));
	shared = false;
	shared_at = 0;
}

u64 writers_shared_since(void)
{
	return shared ? shared_at : 0;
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

static void only(u32 id)
{
	u64 token = token_of[id];

	memset(token_of, 0, sizeof(token_of));
	token_of[id] = token;
}

static void commit_open(u64 index, u32 id, bool alone)
{
	if (id && (fenced_at[id] || alone == shared))
		LOST("entry %llu lets node %u write, which it must not", (unsigned long long)index, id);
	if (id && node_by_id(id) && node_is_witness(node_by_id(id)))
		LOST("node %u: may write, and is a witness", id);
	if (token_of[id] && !sim.set.twin && node_by_id(id) && node_by_id(id)->up &&
	    node_by_id(id)->rep.owner.token == token_of[id])
		LOST("entry %llu takes from node %u the right that it uses, for an old wish",
		     (unsigned long long)index, id);
	token_of[id] = id ? index : 0;
	if (alone)
		only(id);
}

static void commit_access(u64 index, u32 what, u32 id)
{
	if (what == RAFTBLK_ACCESS_OPEN)
		commit_open(index, id, false);
	if (what == RAFTBLK_ACCESS_CLOSE || what == RAFTBLK_ACCESS_FENCE ||
	    what == RAFTBLK_ACCESS_FORGET)
		token_of[id] = 0;
	if (what == RAFTBLK_ACCESS_UNFENCE && unfence_of[id] != fenced_at[id])
		LOST("entry %llu lifts a fence of node %u that nobody wants lifted",
		     (unsigned long long)index, id);
	if (what == RAFTBLK_ACCESS_FENCE || what == RAFTBLK_ACCESS_UNFENCE)
		fenced_at[id] = what == RAFTBLK_ACCESS_FENCE ? index : 0;
	if (what == RAFTBLK_ACCESS_SHARE || what == RAFTBLK_ACCESS_UNSHARE) {
		shared = what == RAFTBLK_ACCESS_SHARE;
		shared_at = index;
	}
	if (what == RAFTBLK_ACCESS_UNSHARE)
		only(id);
	sim.count->renewals += what == RAFTBLK_ACCESS_RENEW;
	sim.count->rows_forgotten += what == RAFTBLK_ACCESS_FORGET;
}

static void commit_write(u64 index, const struct raftblk_entry *e)
{
	u32 id = e->token && e->token < index ? (u32)check_committed_entry(e->token)->sector : 0;

	if (id >= IDS || !e->token || token_of[id] != e->token)
		LOST("entry %llu is committed with token %llu, with which nobody may write",
		     (unsigned long long)index, (unsigned long long)e->token);
	sim.count->writes_shared += shared;
}

static void check_rights(u64 index)
{
	const struct raftblk_writer *w;

	for (w = table.row; table.stored && w < table.row + table.nr; w++)
		if (token_of[w->node] != (raftblk_writer_writes(w) ? w->token : 0))
			LOST("after entry %llu, the table is wrong about the right of node %u",
			     (unsigned long long)index, w->node);
}

void writers_commit(u64 index, const struct raftblk_entry *e)
{
	if (e->op == RAFTBLK_OP_OWNER)
		commit_open(index, e->sector, true);
	else if (e->op == RAFTBLK_OP_ACCESS)
		commit_access(index, e->sector >> 32, (u32)e->sector);
	else if (raftblk_entry_is_data(e))
		commit_write(index, e);
	raftblk_writers_step(&table, e, index);
	check_rights(index);
	if (index >= digests_room) {
		digests_room = 2 * index + 1024;
		digests = realloc(digests, digests_room * sizeof(*digests));
		assert(digests);
	}
	digests[index] = digest(&table);
}

/* A writer whose right has ended must not see what was written afterwards. */
void writers_check_read(const struct node *n, u64 token, u64 seen)
{
	u64 i;

	if (!token || token_of[n->id] == token)
		return;
	for (i = token + 1; i < seen; i++) {
		const struct raftblk_entry *e = check_committed_entry(i);

		if (e->op == RAFTBLK_OP_OWNER ||
		    (e->op == RAFTBLK_OP_ACCESS && e->sector == ((u64)RAFTBLK_ACCESS_FENCE << 32 | n->id)))
			LOST("node %u: reads entry %llu, and its right has ended with entry %llu", n->id,
			     (unsigned long long)seen, (unsigned long long)i);
	}
}

/* All members have the same table at the same index, however they got there. */
void writers_check(const struct node *n, const struct raftblk_writers *t, u64 index)
{
	if (index && index <= check_committed() && digest(t) != digests[index])
		LOST("node %u: its table of writers is not that of entry %llu", n->id,
		     (unsigned long long)index);
}

/* ---- an administrator ---- */

static bool is_at_work(const struct node *n)
{
	return n && n->up && !n->paused && !n->stopping;
}

static void unfence(struct node *at, u32 id)
{
	unfence_of[id] = fenced_at[id];
	client_unfence(at, id, fenced_at[id]);
}

static void fence_or_unfence(struct node *at)
{
	const struct node *n, *victim = &node[rnd(sim.set.nodes)];

	for_each_node(n)
		if (n->id && fenced_at[n->id] && chance(800)) {
			/* Somebody else may just be fencing it again. */
			if (chance(200))
				client_fence(at, n->id, 0);
			unfence(at, n->id);
			return;
		}
	if (victim->id && chance(300))
		client_fence(at, victim->id, node[rnd(sim.set.nodes)].id);
}

static void admin_try(struct event *ev)
{
	struct node *at = the_leader();

	if (sim.healing)
		return;
	sim_post(rnd_range(1, 4 * ELECTION), admin_try, NULL, NULL);
	if (!is_at_work(at))
		return;
	if (sim.set.shares && (!shared || chance(100)))
		client_share(at, !shared);
	else if (sim.set.fences)
		fence_or_unfence(at);
	/* Memory is short. */
	if (chance(100)) {
		raftblk_replica_relieve(&at->rep, true);
		raftblk_replica_wake(&at->rep, node_now(at));
	}
	node_run(at);
}

/* Return false if no member is fenced any more. */
bool writers_unfence(struct node *at)
{
	bool any = false;
	struct node *n;

	for_each_node(n)
		if (n->id && fenced_at[n->id] && !check_has_left(n->id)) {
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

	for_each_node(n)
		disk_mend(n);
}

static void disk_try(struct event *ev)
{
	struct node *n = chance(600) ? the_leader() : random_node(true);
	u64 away = rnd_range(1, 20) * ELECTION;

	if (sim.healing)
		return;
	sim_post(away + rnd(20 * ELECTION), disk_try, NULL, NULL);
	if (!is_at_work(n) || n->rep.fault)
		return;
	writers_fail_disk(n);
	sim_post(away, disk_mended, NULL, n);
}

void writers_start(void)
{
	if (sim.set.shares || sim.set.fences)
		sim_post(rnd(4 * ELECTION), admin_try, NULL, NULL);
	if (sim.set.disks_fail)
		sim_post(rnd(20 * ELECTION), disk_try, NULL, NULL);
}
