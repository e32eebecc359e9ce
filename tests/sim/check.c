// SPDX-License-Identifier: GPL-2.0
/*
 * Internal invariants, checked after every step of every member: the safety properties of
 * the thesis (figure 3.2), and the rules of DESIGN that keep them true on real disks.
 *
 * The registry knows every entry that ever existed.  An entry is (index, term) and has one
 * content and one predecessor, so Log Matching is checked for each entry instead of for
 * each pair of logs.
 */
#include "sim.h"

/**
 * struct reg - an entry that exists or existed in some log
 * @id: of a write: the id that it stores
 */
struct reg {
	u64 index;
	u64 prev_term;
	u64 id;
	struct raftblk_entry e;
	struct reg *next;
};

#define REG_HASH	4096
#define IDS		1024

/* committed[i]: the entry at index i, the term of the leader that committed it, and the step */
struct committed {
	struct reg *reg;
	u64 by_term;
	u64 step;
};

/**
 * struct ledger - what is known of one group
 * @left_in: by id: 0, or the term in which a configuration without it was committed
 * @left_at: how many entries were committed then
 * @replaced: by id: the member that replaces it
 * @leader_of: by term: slot + 1
 * @alone: the member that may commit alone, by the last committed configuration; or 0
 * @changed: the last committed entry that is no write
 */
static struct ledger {
	struct reg *reg_hash[REG_HASH];
	struct committed *committed;
	u64 nr, room;
	u64 left_in[IDS], left_at[IDS];
	u32 replaced[IDS];
	u32 *leader_of;
	u64 leader_room;
	u32 alone;
	u64 changed;
} ledger[SIM_GROUPS];

#define of(n)	(&ledger[(n)->group])

static void *grow(void *p, u64 *room, u64 want, size_t size)
{
	u64 old = *room;

	if (want < old)
		return p;
	while (*room <= want)
		*room = *room ? *room * 2 : 1024;
	p = realloc(p, *room * size);
	assert(p);
	memset((char *)p + old * size, 0, (*room - old) * size);
	return p;
}

static u32 reg_slot(u64 index, u64 term)
{
	return ((index * 0x9e3779b1) ^ (term * 0x85ebca6b)) % REG_HASH;
}

static struct reg *reg_find(const struct node *n, u64 index, u64 term)
{
	struct reg *r;

	for (r = of(n)->reg_hash[reg_slot(index, term)]; r; r = r->next)
		if (r->index == index && r->e.term == term)
			return r;
	return NULL;
}

void check_init(void)
{
	writers_init();
	grow_init();
	upgrade_init();
}

bool check_has_left(u32 group, u32 id)
{
	return id < IDS && ledger[group].left_in[id];
}

bool check_left_before(u32 group, u32 id, u64 index)
{
	return check_has_left(group, id) && ledger[group].left_at[id] < index;
}

u64 check_committed(u32 group)
{
	return ledger[group].nr;
}

u64 check_committed_when(u32 group, u64 index)
{
	return index <= ledger[group].nr ? ledger[group].committed[index].step : NEVER;
}

const struct raftblk_entry *check_committed_entry(u32 group, u64 index)
{
	assert(index && index <= ledger[group].nr);
	return &ledger[group].committed[index].reg->e;
}

u64 check_committed_write(u32 group, u64 index)
{
	return ledger[group].committed[index].reg->id;
}

/* Term of the committed entry at @index, 0 if there is none. */
u64 check_committed_term(u32 group, u64 index)
{
	return index && index <= ledger[group].nr ? check_committed_entry(group, index)->term : 0;
}

/* Is there a committed entry that let @n write under @token? */
bool check_was_owner(const struct node *n, u64 token)
{
	const struct raftblk_entry *e;

	if (!token || token > of(n)->nr)
		return false;
	if (token == n->inherited)
		return true;
	e = check_committed_entry(n->group, token);
	return e->op == RAFTBLK_OP_OWNER ? e->sector == n->id :
	       e->op == RAFTBLK_OP_ACCESS && e->sector == ((u64)RAFTBLK_ACCESS_OPEN << 32 | n->id);
}

/* ---- logs ---- */

static void reg_insert(struct node *n, u64 index, const struct raftblk_entry *e, u64 prev_term)
{
	struct reg *r = calloc(1, sizeof(*r));
	u32 slot = reg_slot(index, e->term);

	assert(r);
	r->index = index;
	r->prev_term = prev_term;
	r->e = *e;
	if (e->op == RAFTBLK_OP_WRITE && e->payload)
		memcpy(&r->id, e->payload->data, sizeof(r->id));
	if (r->id && oracle_proposed(r->id))
		COUNT(reproposed);
	r->next = of(n)->reg_hash[slot];
	of(n)->reg_hash[slot] = r;
}

static void reg_add(struct node *n, u64 index, const struct raftblk_entry *e, u64 prev_term)
{
	reg_insert(n, index, e, prev_term);
	if (n->rep.raft.role != RAFT_LEADER || n->rep.raft.term != e->term)
		LOST("node %u: has entry %llu of term %llu, which no leader made", n->id,
		     (unsigned long long)index, (unsigned long long)e->term);
}

static bool same_entry(const struct raftblk_entry *a, const struct raftblk_entry *b)
{
	return a->term == b->term && a->token == b->token && a->sector == b->sector &&
	       a->nsect == b->nsect && a->bytes == b->bytes && a->crc == b->crc && a->op == b->op;
}

static void check_entry(struct node *n, u64 index)
{
	struct raftblk_entry *e = raftblk_log_entry(&n->rep.log, index);
	u64 prev = raftblk_log_term(&n->rep.log, index - 1);
	struct reg *r = reg_find(n, index, e->term);

	if (!r) {
		reg_add(n, index, e, prev);
		return;
	}
	if (!same_entry(&r->e, e))
		LOST("Log Matching: node %u has another entry at %llu of term %llu", n->id,
		     (unsigned long long)index, (unsigned long long)e->term);
	if (r->prev_term != prev)
		LOST("Log Matching: on node %u entry %llu of term %llu follows term %llu, not %llu",
		     n->id, (unsigned long long)index, (unsigned long long)e->term,
		     (unsigned long long)prev, (unsigned long long)r->prev_term);
}

void shadow_grow(struct node *n, u64 want)
{
	u64 room = n->sh_size;

	n->sh_term = grow(n->sh_term, &room, want, sizeof(u64));
	n->dur_term = grow(n->dur_term, &n->sh_size, want, sizeof(u64));
}

static void check_cut(struct node *n, u64 keep)
{
	struct raft *r = &n->rep.raft;

	trace("node %u: cuts its log behind %llu (was %llu)", n->id,
	      (unsigned long long)keep, (unsigned long long)n->sh_last);
	COUNT(cuts);
	if (keep < n->commit)
		LOST("node %u: cut committed entries: log kept up to %llu, commit %llu", n->id,
		     (unsigned long long)keep, (unsigned long long)n->commit);
	if (n->role == RAFT_LEADER && r->role == RAFT_LEADER && n->term == r->term)
		LOST("Leader Append-Only: node %u cut its log behind %llu", n->id,
		     (unsigned long long)keep);
}

/*
 * A witness may be the only member that has an entry that another one lacks, so it forgets
 * entries only when it needs their place.
 */
static void check_forgets(struct node *n)
{
	const struct raftblk_log *log = &n->rep.log;

	if (node_is_witness(n) && log->first > n->sh_first) {
		COUNT(witness_forgets);
		if (log->tail_pos + log->pending_sectors - n->sh_head <=
		    log->ring_sectors - log->ring_sectors / 8 &&
		    log->last - n->sh_first < log->max_entries - log->max_entries / 8)
			LOST("node %u: a witness forgets entry %llu, and has room for it", n->id,
			     (unsigned long long)n->sh_first);
	}
	n->sh_first = log->first;
	n->sh_head = log->head_pos;
}

/* Check what is new in the log since the last look; the cost depends only on that. */
static void check_log(struct node *n, bool all)
{
	struct raftblk_log *log = &n->rep.log;
	u64 i = log->last;

	shadow_grow(n, log->last + 1);
	if (log->first > log->last + 1 || log->durable > log->last || log->staged > log->last ||
	    log->durable > log->staged)
		LOST("node %u: log first %llu durable %llu staged %llu last %llu", n->id,
		     (unsigned long long)log->first, (unsigned long long)log->durable,
		     (unsigned long long)log->staged, (unsigned long long)log->last);
	while (i >= log->first &&
	       (all || i > n->sh_last || n->sh_term[i] != raftblk_log_term(log, i)))
		i--;
	if (i < n->sh_last && !all)
		check_cut(n, i);
	n->sh_last = log->last;
	check_forgets(n);
	for (i++; i <= log->last; i++) {
		check_entry(n, i);
		n->sh_term[i] = raftblk_log_term(log, i);
		if (n->sh_term[i] < raftblk_log_term(log, i - 1))
			LOST("node %u: terms go down at entry %llu", n->id, (unsigned long long)i);
	}
}

/* ---- commit ---- */

/* An entry that was acknowledged in good faith and was damaged later counts as well. */
static bool durable_at(const struct node *n, u64 index, u64 term)
{
	return index <= max(n->dur_last, n->rot_last) && n->dur_term[index] == term;
}

/*
 * Does the member have this entry?  If it runs on two machines, one of them is enough, because the
 * earlier one counted until the later one came.
 */
static bool member_has(u32 group, u32 id, u64 index, u64 term)
{
	const struct node *n;

	if (blank_is_ghost(id))
		return blank_had(id, index, term);
	for_each_member(n, group)
		if (n->id == id && !n->incomplete && durable_at(n, index, term))
			return true;
	return witness_had(group, id, index, term);
}

static bool durable_on_majority(u32 group, const struct raftblk_config *c, u64 index, u64 term)
{
	u32 old = 0, new = 0, in_old = 0, in_new = 0;
	u32 i;

	for (i = 0; i < c->nr; i++) {
		bool has = member_has(group, c->member[i].id, index, term);
		u8 flags = c->member[i].flags;

		in_old += !!(flags & RAFTBLK_MEMBER_OLD);
		in_new += !!(flags & RAFTBLK_MEMBER_NEW);
		old += has && (flags & RAFTBLK_MEMBER_OLD);
		new += has && (flags & RAFTBLK_MEMBER_NEW);
	}
	/* both sets count, and not by the core's own counting */
	return 2 * old > in_old && 2 * new > in_new;
}

/* Are those in @set_a of @a in @set_b of @b? */
static bool subset(const struct raftblk_config *a, u8 set_a, const struct raftblk_config *b,
		   u8 set_b)
{
	u32 i;

	for (i = 0; i < a->nr; i++) {
		int k = raftblk_config_find(b, a->member[i].id);

		if ((a->member[i].flags & set_a) && (k < 0 || !(b->member[k].flags & set_b)))
			return false;
	}
	return true;
}

static bool same_set(const struct raftblk_config *a, u8 set_a, const struct raftblk_config *b,
		     u8 set_b)
{
	return subset(a, set_a, b, set_b) && subset(b, set_b, a, set_a);
}

/* Has this member made its configuration, as leader?  A candidate may have fetched one. */
static bool has_made_config(const struct node *n)
{
	const struct raft *r = &n->rep.raft;

	return r->role == RAFT_LEADER && raftblk_log_term(r->log, r->config.index) == r->term;
}

/* A leader makes one change at a time, and votes change only through a joint configuration. */
static void check_config(struct node *n)
{
	const struct raftblk_config *was = &n->config, *now = &n->rep.raft.config;

	if (!has_made_config(n) || now->index <= was->index)
		return;
	if (raftblk_config_alone_id(was) && !raftblk_config_alone_id(now))
		witness_check_return(n);
	if (was->index > n->rep.raft.commit)
		LOST("node %u: sets a configuration while that of %llu is not committed", n->id,
		     (unsigned long long)was->index);
	if (!same_set(now, RAFTBLK_MEMBER_OLD, was, RAFTBLK_MEMBER_NEW) &&
	    !same_set(now, RAFTBLK_MEMBER_OLD, was, RAFTBLK_MEMBER_OLD))
		LOST("node %u: the outgoing set of %llu is neither of those before", n->id,
		     (unsigned long long)now->index);
	if (raftblk_config_is_joint(was) && (raftblk_config_is_joint(now) ||
	    !same_set(now, RAFTBLK_MEMBER_NEW, was, RAFTBLK_MEMBER_NEW)))
		LOST("node %u: leaves the joint configuration for another", n->id);
	if (!raftblk_config_is_joint(was) &&
	    !same_set(now, RAFTBLK_MEMBER_OLD, was, RAFTBLK_MEMBER_OLD))
		LOST("node %u: the voters change in one step", n->id);
}

/* The configuration of the entry at @index. */
static const struct raftblk_config *config_at(const struct node *n, u64 index)
{
	const struct raft *r = &n->rep.raft;
	u32 i;

	if (r->config.index == index)
		return &r->config;
	for (i = 0; i < r->past.nr; i++)
		if (r->past.config[i].index == index)
			return &r->past.config[i];
	return n->config.index == index ? &n->config : NULL;
}

/* Ids are not reused, so a member that is missing has left for good. */
static void commit_left(const struct node *n, const struct raftblk_config *c)
{
	u32 i, id;

	for (i = 0; i < c->nr; i++)
		if (c->member[i].replaces < IDS)
			of(n)->replaced[c->member[i].replaces] = c->member[i].id;
	for (id = 1; id < c->next_id && id < IDS; id++) {
		if (of(n)->left_in[id] || raftblk_config_find(c, id) >= 0)
			continue;
		of(n)->left_in[id] = n->rep.raft.term;
		of(n)->left_at[id] = of(n)->nr;
		if (raftblk_config_find(c, of(n)->replaced[id]) >= 0)
			COUNT(replacements);
		trace("node %u has left", id);
	}
}

static void commit_config(struct node *n, u64 index)
{
	const struct raftblk_config *c = config_at(n, index);

	if (c) {
		commit_left(n, c);
		of(n)->alone = raftblk_config_alone_id(c);
	}
	if ((n->rep.raft.config.index == index && raftblk_config_is_joint(&n->rep.raft.config)) ||
	    (n->config.index == index && raftblk_config_is_joint(&n->config)))
		COUNT(joint_configs);
}

u32 check_alone(u32 group)
{
	return ledger[group].alone;
}

u64 check_changed(u32 group)
{
	return ledger[group].changed;
}

/* A configuration and the first entry of a term need a majority, even then. */
static bool may_commit_alone(const struct node *n, const struct reg *r)
{
	return of(n)->alone == n->id && r->e.op != RAFTBLK_OP_CONFIG && r->prev_term == r->e.term &&
	       member_has(n->group, n->id, r->index, r->e.term);
}

static void commit_first(struct node *n, u64 index)
{
	struct reg *r = reg_find(n, index, n->sh_term[index]);

	if (!r)
		sim_fail("node %u: commits entry %llu, which never was", n->id,
			 (unsigned long long)index);
	if (index != of(n)->nr + 1)
		LOST("node %u: commits %llu, but nobody has committed what is before it", n->id,
		     (unsigned long long)index);
	if (check_has_left(n->group, n->id))
		LOST("node %u: commits %llu after it has left", n->id, (unsigned long long)index);
	if (n->rep.raft.role != RAFT_LEADER && n->role != RAFT_LEADER)
		LOST("node %u: commits %llu before any leader did", n->id,
		     (unsigned long long)index);
	if (may_commit_alone(n, r))
		COUNT(commits_alone);
	else if (!durable_on_majority(n->group, &n->config, index, r->e.term) &&
		 !durable_on_majority(n->group, &n->rep.raft.config, index, r->e.term))
		LOST("node %u: commits entry %llu of term %llu, which is not durable on a majority",
		     n->id, (unsigned long long)index, (unsigned long long)r->e.term);
	of(n)->committed = grow(of(n)->committed, &of(n)->room, index + 1, sizeof(struct committed));
	of(n)->committed[index] = (struct committed){ r, n->rep.raft.term, sim.steps };
	of(n)->nr = index;
	writers_commit(n->group, index, &r->e);
	rights_commit(n->group, index, &r->e);
	grow_commit(n->group, index, &r->e);
	upgrade_commit(n->group, index, &r->e);
	if (r->e.op == RAFTBLK_OP_CONFIG)
		commit_config(n, index);
	if (raftblk_entry_is_data(&r->e)) {
		oracle_commit(n->group, &r->e, r->id, index);
		order_commit(n->group, &r->e, r->id, index);
	} else {
		of(n)->changed = index;
	}
}

/* The volume begins after entry 1, which no log has.  It stands for write @id. */
void check_adopted(const struct raftblk_entry *e, u64 id)
{
	struct reg *r = calloc(1, sizeof(*r));
	u32 slot = reg_slot(1, e->term);
	const struct node *n = node;

	assert(r);
	*r = (struct reg){ .index = 1, .id = id, .e = *e, .next = of(n)->reg_hash[slot] };
	of(n)->reg_hash[slot] = r;
	of(n)->committed = grow(of(n)->committed, &of(n)->room, 2, sizeof(struct committed));
	of(n)->committed[1] = (struct committed){ r, e->term, sim.steps };
	of(n)->nr = 1;
	writers_commit(0, 1, &(struct raftblk_entry){ .op = RAFTBLK_OP_NOOP, .term = e->term });
	grow_commit(0, 1, e);
	upgrade_commit(0, 1, e);
}

static void check_commit(struct node *n)
{
	u64 commit = n->rep.raft.commit;
	bool first = commit > of(n)->nr;
	u64 i;

	if (commit == n->commit)
		return;
	if (commit < n->commit || commit > n->rep.log.last) {
		LOST("node %u: commit goes from %llu to %llu, log ends at %llu", n->id,
		     (unsigned long long)n->commit, (unsigned long long)commit,
		     (unsigned long long)n->rep.log.last);
		n->commit = min(commit, n->rep.log.last);
		return;
	}
	/* after a restart it could tell this to a deposed leader, or be taken to agree with it */
	if (n->rep.raft.term > n->stable_term)
		LOST("node %u: takes %llu for committed in term %llu, but has %llu on disk", n->id,
		     (unsigned long long)commit, (unsigned long long)n->rep.raft.term,
		     (unsigned long long)n->stable_term);
	for (i = n->commit + 1; i <= commit; i++) {
		if (i > of(n)->nr)
			commit_first(n, i);
		else if (i >= n->rep.log.first && of(n)->committed[i].reg->e.term != n->sh_term[i])
			LOST("State Machine Safety: node %u commits term %llu at %llu, another term %llu",
			     n->id, (unsigned long long)n->sh_term[i], (unsigned long long)i,
			     (unsigned long long)of(n)->committed[i].reg->e.term);
	}
	if (first && n->rep.raft.role == RAFT_LEADER && n->sh_term[commit] != n->rep.raft.term)
		LOST("node %u: leader of term %llu commits entry %llu of term %llu by counting",
		     n->id, (unsigned long long)n->rep.raft.term, (unsigned long long)commit,
		     (unsigned long long)n->sh_term[commit]);
	n->commit = commit;
}

/* ---- roles ---- */

/* While a leader relies on its lease there must be no newer leader, or its reads would be stale. */
static void check_leases(struct node *n)
{
	struct node *m;

	for_each_member(m, n->group)
		if (m->up && m->rep.raft.term < n->rep.raft.term &&
		    raft_lease_valid(&m->rep.raft, node_now(m)))
			LOST("Lease: node %u leads term %llu while the lease of node %u holds", n->id,
			     (unsigned long long)n->rep.raft.term, m->id);
}

/*
 * A service is started elsewhere some time after a new leader was elected.  So the old leader must
 * know in time that it may have been replaced.  Clocks may drift as much as leases allow.
 */
static void check_replaced(struct node *n)
{
	struct node *m;

	for_each_member(m, n->group) {
		const struct raft *r = &m->rep.raft;
		u64 lease = r->params.withhold_ns / 100 * r->params.lease_percent;

		if (m->up && r->term < n->rep.raft.term &&
		    raftblk_config_votes(&r->config, r->id) &&
		    raft_leads_until(r, node_now(m)) > node_now(m) + r->params.election_ns - lease)
			LOST("Service: node %u leads term %llu, but node %u relies on its majority for too long",
			     n->id, (unsigned long long)n->rep.raft.term, m->id);
	}
}

static void check_leader(struct node *n)
{
	u64 term = n->rep.raft.term;
	u64 i;

	COUNT(leaders);
	sim.count->logs_adopted += !!n->rep.raft.paxos.need.index;
	if (node_is_witness(n))
		COUNT(witness_leads);
	of(n)->leader_of = grow(of(n)->leader_of, &of(n)->leader_room, term + 1, sizeof(*of(n)->leader_of));
	if (of(n)->leader_of[term])
		LOST("Election Safety: nodes %u and %u both lead term %llu",
		     member_at(n->group, of(n)->leader_of[term] - 1)->id, n->id, (unsigned long long)term);
	of(n)->leader_of[term] = n->slot + 1;
	/* with votes of a later term; it may have had those of an earlier term before it left */
	if (check_has_left(n->group, n->id) && of(n)->left_in[n->id] < term)
		LOST("node %u: leads term %llu after it has left", n->id, (unsigned long long)term);
	if (n->stable_term < term || n->stable_voted_for != n->id)
		LOST("node %u: leads term %llu before its own vote is on disk", n->id,
		     (unsigned long long)term);
	check_leases(n);
	if (!n->group)
		check_replaced(n);
	for (i = max(n->rep.log.first, 1ULL); i <= of(n)->nr; i++)
		if (of(n)->committed[i].by_term < term &&
		    (i > n->sh_last || n->sh_term[i] != of(n)->committed[i].reg->e.term))
			LOST("Leader Completeness: node %u leads term %llu without entry %llu of term %llu",
			     n->id, (unsigned long long)term, (unsigned long long)i,
			     (unsigned long long)of(n)->committed[i].reg->e.term);
}

static void check_role(struct node *n)
{
	struct raft *r = &n->rep.raft;

	/* besides, the tables of these checks would get too large */
	if (r->term >> 24)
		sim_fail("node %u: believes in term %llu", n->id, (unsigned long long)r->term);
	if (r->term < n->term)
		LOST("node %u: term goes from %llu to %llu", n->id, (unsigned long long)n->term,
		     (unsigned long long)r->term);
	if (r->role != RAFT_FOLLOWER && r->incomplete)
		LOST("node %u: is %s and incomplete", n->id, raft_role_name(r->role));
	if (r->role == n->role && r->term == n->term)
		return;
	trace("node %u: %s of term %llu", n->id, raft_role_name(r->role),
	      (unsigned long long)r->term);
	if (r->role == RAFT_CANDIDATE && (n->role != RAFT_CANDIDATE || n->term != r->term))
		COUNT(elections);
	/* a vote that was granted or requested earlier may arrive late, but not again and again */
	if (r->role == RAFT_CANDIDATE && check_has_left(n->group, n->id) && ++n->stood > 3)
		LOST("node %u: has left and raises the term again and again", n->id);
	if (r->role == RAFT_LEADER)
		check_leader(n);
	n->role = r->role;
	n->term = r->term;
}

static void check_writer(struct node *n)
{
	unsigned long long token = ini_of(n)->owner.token;

	if (token && !check_was_owner(n, token))
		LOST("node %u: writes under token %llu, which is not its own, or not committed",
		     n->id, token);
	if (!n->is_client)
		writers_check(n, &n->rep.writers, n->rep.followed);
	/* No PROGRESS corrects a leader's initiator, so its writes would wait for ever. */
	if (raft_leads(&n->rep.raft) && ini_of(n)->stream.index < n->rep.followed)
		LOST("node %u: leads, and its initiator has missed committed entry %llu", n->id,
		     (unsigned long long)n->rep.followed);
}

#define PROMOTE_LAG	64

/* A pool's witness gets no writes, so it needs only the last configuration. */
static bool has_enough_to_vote(const struct node *learner, const struct node *leader)
{
	if (node_in_pool(learner) && node_is_witness(learner))
		return learner->dur_last >= leader->config.index;
	return learner->dur_last + PROMOTE_LAG >= leader->rep.raft.commit;
}

/*
 * A learner that is catching up, lacks much of the log or never appeared must not become a
 * voter, because it could not do its part.
 */
static void check_promotion(struct node *n)
{
	const struct raftblk_config *now = &n->rep.raft.config;
	u32 i;

	for (i = 0; i < now->nr; i++) {
		const struct node *m = node_in(n->group, now->member[i].id);
		int was = raftblk_config_find(&n->config, now->member[i].id);

		if (!has_made_config(n) || was < 0 ||
		    !raftblk_member_votes(&now->member[i]) ||
		    raftblk_member_votes(&n->config.member[was]))
			continue;
		if (!m || m->incomplete || (!m->scarred && !has_enough_to_vote(m, n)))
			LOST("node %u: promotes node %u, which lacks what it would have to have",
			     n->id, now->member[i].id);
		if (n->config.member[was].replaces)
			lost_check_replaced(n, n->config.member[was].replaces);
	}
}

void check_node(struct node *n)
{
	struct raftblk_log *log = &n->rep.log;

	if (n->is_client)
		return check_writer(n);
	if (!n->group && n->rep.raft.quiet.on)
		sim_fail("node %u: is a root, and quiet", n->id);
	if (log->last != n->sh_last || n->sh_term[log->last] != raftblk_log_term(log, log->last))
		check_log(n, false);
	check_commit(n);
	grow_check(n);
	once_check(n);
	upgrade_check(n, &n->rep.applied);
	check_role(n);
	check_writer(n);
	/* another configuration may have taken the index of one that was cut */
	if (memcmp(&n->config, &n->rep.raft.config, sizeof(n->config))) {
		check_promotion(n);
		check_config(n);
		n->config = n->rep.raft.config;
	}
	sim.count->chunks_dropped += n->rep.catchup.dropped - n->dropped;
	n->dropped = n->rep.catchup.dropped;
}

/* ---- clones ---- */

static void regs_rewind(struct ledger *l, u64 index)
{
	struct reg **head, **at, *r;

	raftblk_for_each(head, l->reg_hash)
		for (at = head; (r = *at);) {
			if (r->index <= index) {
				at = &r->next;
				continue;
			}
			*at = r->next;
			free(r);
		}
}

void check_rewind(u32 group, u64 index, const struct raftblk_config *founders)
{
	u64 i, term = check_committed_term(group, index);
	struct ledger *l = &ledger[group];

	regs_rewind(l, index);
	l->nr = index;
	l->alone = 0;
	l->changed = index;
	for (i = term + 1; i < l->leader_room; i++)
		l->leader_of[i] = 0;
	for (i = 1; i < IDS; i++) {
		l->left_in[i] = raftblk_config_has_left(founders, i) ? term : 0;
		l->left_at[i] = index;
		l->replaced[i] = 0;
	}
	grow_forget(group);
	upgrade_forget(group);
	lock_forget(group);
	for (i = 1; i <= index; i++) {
		grow_commit(group, i, check_committed_entry(group, i));
		upgrade_commit(group, i, check_committed_entry(group, i));
	}
	writers_rewind(group, index);
	order_rewind(group, index);
	oracle_rewind(group, index);
}

void check_founder(struct node *n, u64 index)
{
	shadow_grow(n, index + 1);
	for (u64 i = 1; i <= index; i++)
		n->sh_term[i] = n->dur_term[i] = check_committed_term(n->group, i);
	n->sh_last = n->dur_last = index;
}

/* Log Matching then shows whether the other founders have got the same. */
void check_appended(struct node *n, u64 index, const struct raftblk_entry *e)
{
	if (!reg_find(n, index, e->term))
		reg_insert(n, index, e, e->term);
}

/* ---- restart ---- */

/* If the lost record has cut the log, recovery brings back older entries with the same indices. */
static void note_rot_end(struct node *n)
{
	struct raftblk_point end = { .index = n->dur_last, .term = n->dur_term[n->dur_last] };

	if (!n->rotten)
		n->rot_end = (struct raftblk_point){};
	else if (raftblk_reaches(end, n->rot_end))
		n->rot_end = end;
}

void check_boot(struct node *n, const struct raftblk_recovered *found)
{
	struct raftblk_log *log = &n->rep.log;
	u64 i;

	/* the checkpoint was written, but nobody was told */
	if (n->rep.raft.incomplete && n->rep.raft.boundary.index != n->boundary)
		check_log_reset(n, n->rep.raft.boundary.index, n->rep.raft.boundary.term);
	n->dropped = 0;
	shadow_grow(n, max(log->last, n->dur_last) + 1);
	if (found->torn)
		COUNT(torn_tails);
	if (found->corrupt_index) {
		COUNT(corruption_found);
		if (!n->rotten)
			LOST("node %u: takes what a power cut left for corruption at %llu: %s", n->id,
			     (unsigned long long)found->corrupt_index, found->why);
	}
	/*
	 * entries that were cut may be gone or not, depending on whether their replacement
	 * was written
	 */
	for (i = log->first; !n->rotten && i <= n->dur_last && i <= n->sh_last; i++)
		if (n->sh_term[i] == n->dur_term[i] &&
		    (i > log->last || raftblk_log_term(log, i) != n->dur_term[i]))
			LOST("node %u: entry %llu of term %llu was durable and is not recovered", n->id,
			     (unsigned long long)i, (unsigned long long)n->dur_term[i]);
	if (n->rep.raft.proof.index)
		n->rotten = true;
	n->sh_last = log->last;
	n->sh_first = log->first;
	check_log(n, true);
	note_rot_end(n);
	/* where records were damaged, the entries that they had replaced may be back */
	for (i = log->first; i <= log->last; i++)
		if (!n->robbed || i > n->dur_last)
			n->dur_term[i] = n->sh_term[i];
	n->robbed = false;
	if (n->rotten)
		n->rot_last = max(n->rot_last, n->dur_last);
	/* the content of a disk that was set back has just been checked */
	if (n->set_back && !n->rep.raft.proof.index)
		n->rotten = false;
	n->dur_last = log->last;
	sim.count->recovered_entries += log->last + 1 - log->first;
	n->commit = n->rep.raft.commit;
	n->term = n->rep.raft.term;
	n->role = n->rep.raft.role;
	n->config = n->rep.raft.config;
	n->rec_head = 0;
	n->rec_tail = 0;
	n->flushed = n->rep.applied.index;
	n->applied_to = n->rep.applied.index;
	if (n->commit > of(n)->nr)
		LOST("node %u: starts with %llu committed, but only %llu are", n->id,
		     (unsigned long long)n->commit, (unsigned long long)of(n)->nr);
	if (!n->incomplete)
		check_vmap(n, false);
	memset(n->newest, 0, sim.set.volume_max * sizeof(*n->newest));
	memset(n->applying, 0, sizeof(n->applying));
}

void check_down(struct node *n)
{
	n->role = RAFT_FOLLOWER;
}

/*
 * Compare the version map with what the committed history says about the applied entries.
 * If a version is too low, a member that catches up would miss a change.  A discard of what was
 * never written may count as a change or not.
 */
void check_vmap(const struct node *n, bool exact)
{
	u64 extents = n->vmap.nr_extents;
	u64 *want = calloc(extents, sizeof(*want));
	u64 *most = calloc(extents, sizeof(*most));
	u64 i, x;

	assert((want && most) || !extents);
	for (i = 1; extents && i <= n->rep.applied.index && i <= of(n)->nr; i++) {
		const struct raftblk_entry *e = &of(n)->committed[i].reg->e;

		for (x = e->sector / n->vmap.extent_sectors; raftblk_entry_is_data(e) &&
		     x <= (e->sector + e->nsect - 1) / n->vmap.extent_sectors; x++) {
			most[x] = i;
			if (want[x] || e->op != RAFTBLK_OP_DISCARD)
				want[x] = i;
		}
	}
	for (x = 0; x < extents; x++)
		if (n->vmap.version[x] < want[x] || (exact && n->vmap.version[x] > most[x]))
			LOST("node %u: version of extent %llu is %llu, not %llu", n->id,
			     (unsigned long long)x, (unsigned long long)n->vmap.version[x],
			     (unsigned long long)want[x]);
	free(want);
	free(most);
}

/*
 * A member says that it is complete, so its data area must match its applied entries.  It
 * may already show later committed entries, because a source that was restarted had applied
 * more than it knows.
 */
void check_caught_up(const struct node *n)
{
	u64 *want = calloc(sim.set.volume_max, sizeof(*want));
	u8 sector[SECTOR];
	u64 i, s;

	assert(want);
	if (node_is_witness(n)) {
		free(want);
		return;
	}
	for (i = 1; i <= of(n)->nr; i++) {
		const struct reg *r = of(n)->committed[i].reg;

		for (s = r->e.sector; raftblk_entry_is_data(&r->e) &&
		     s < r->e.sector + r->e.nsect; s++)
			want[s] = i > n->rep.applied.index ? NEVER : r->id;
	}
	for (s = 0; s < n->rep.applied.volume_sectors; s++) {
		if (want[s] == NEVER || lost_here(n, s))
			continue;
		memset(sector, 0, sizeof(sector));
		if (want[s])
			oracle_fill(want[s], s, 1, sector);
		if (memcmp(node_data(n, s), sector, SECTOR))
			LOST("node %u: has caught up, but sector %llu is not that of write %llu", n->id,
			     (unsigned long long)s, (unsigned long long)want[s]);
	}
	free(want);
	check_vmap(n, false);
}

/* A switch has put this sector in place.  Does it have what the applied entries have left there? */
void check_switched(const struct node *n, u64 s)
{
	u64 i = n->rep.applied.index;
	u8 sector[SECTOR] = {};

	while (i && !(raftblk_entry_is_data(&of(n)->committed[i].reg->e) &&
		      raftblk_entry_overlaps(&of(n)->committed[i].reg->e, s, 1)))
		i--;
	if (i && of(n)->committed[i].reg->id)
		oracle_fill(of(n)->committed[i].reg->id, s, 1, sector);
	if (memcmp(node_data(n, s), sector, SECTOR))
		LOST("node %u: has switched sector %llu to a slot that lacks entry %llu", n->id,
		     (unsigned long long)s, (unsigned long long)i);
}

/* Compare all logs entry by entry, to find errors that left no trace at the end of a log. */
void check_everything(void)
{
	struct node *n;

	for_all_nodes(n)
		if (n->up && !n->is_client)
			check_log(n, true);
}
