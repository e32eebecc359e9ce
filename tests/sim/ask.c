// SPDX-License-Identifier: GPL-2.0
/* Changes of the volume that somebody asks a member for, and what must hold when it answers. */
#include "sim.h"

/**
 * struct wait - a change that is not answered yet
 * @committed: how many entries were when it was asked for
 * @former: a former member asks
 */
struct wait {
	struct raftblk_change change;
	struct list_head link;
	struct node *joiner;
	u64 committed;
	bool former, by_tool, for_snapshot;
};

static void wait_free(struct wait *w)
{
	list_del(&w->link);
	free(w);
}

void asks_gone(struct node *n)
{
	struct wait *w, *next;

	list_for_each_entry_safe(w, next, &n->waits, link) {
		if (n->stopping)
			sim_fail("node %u: stopped without ending a change", n->id);
		if (w->joiner)
			faults_joined();
		wait_free(w);
	}
}

/* ---- questions ---- */

/* The answer comes when @at runs. */
static struct wait *ask(struct node *at, const struct raftblk_change *c)
{
	struct wait *w = calloc(1, sizeof(*w));

	assert(w);
	trace("node %u/%u: is asked for change %d of node %u", at->group, at->id, c->kind, c->to);
	list_add_tail(&w->link, &at->waits);
	w->committed = check_committed(at->group);
	w->change = *c;
	w->change.deadline = node_now(at) + 4 * ELECTION;
	if (c->kind == RAFTBLK_CHANGE_UNFENCE)
		writers_unfence_asked(at->group, c);
	raftblk_replica_change(&at->rep, node_now(at), &w->change);
	return w;
}

void ask_change(struct node *at, struct raftblk_change c)
{
	ask(at, &c);
}

void ask_for_tool(struct node *at, struct raftblk_change c, struct node *joiner)
{
	struct wait *w = ask(at, &c);

	w->by_tool = true;
	w->joiner = joiner;
}

void ask_for_snapshot(struct node *at, struct raftblk_change c)
{
	ask(at, &c)->for_snapshot = true;
}

struct raftblk_change ask_to_join(const struct node *joiner, u32 replaces, bool learner)
{
	struct raftblk_change c = CHANGE(JOIN, .member = node_describe(joiner, 0), .learner = learner,
					 .features = node_features(joiner),
					 .witness = node_is_witness(joiner));

	c.member.flags = 0;
	c.member.replaces = replaces;
	/* the old id may still have the old address */
	c.member.addr.port += replaces ? 0 : joiner->disks;
	if (!joiner->group)
		keys_join(&c);
	return c;
}

void ask_join(struct node *at, struct node *joiner, u32 replaces, bool learner)
{
	struct raftblk_change c = ask_to_join(joiner, replaces, learner);

	ask(at, &c)->joiner = joiner;
}

void ask_keys(struct node *at, const struct raftblk_change *c, bool former)
{
	ask(at, c)->former = former;
}

/* ---- answers ---- */

static void fenced(const struct node *n, const struct wait *w)
{
	const struct raftblk_change *c = &w->change;

	COUNT(fences);
	if (c->index <= w->committed || c->index > check_committed(n->group) ||
	    check_committed_entry(n->group, c->index)->sector !=
	    ((u64)RAFTBLK_ACCESS_FENCE << 32 | c->to))
		LOST("node %u: says that %u is fenced, and no such entry is committed", n->id, c->to);
}

static void resized(struct node *n, const struct raftblk_change *c)
{
	switch (c->status) {
	case 0:
		COUNT(resizes);
		if (ini_of(n)->size < c->size)
			LOST("node %u: says that the volume has %llu sectors, it has %llu", n->id,
			     (unsigned long long)c->size, (unsigned long long)ini_of(n)->size);
		break;
	case -ENOSPC:
		COUNT(resize_small);
		break;
	case -EHOSTDOWN:
		COUNT(resize_away);
		break;
	case -ESTALE:
		COUNT(resize_behind);
		break;
	case -ERANGE:
		COUNT(resize_shrinks);
		break;
	}
}

/* Format the joiner's disk with the leader's answer, through the real disk format. */
static void joined(struct node *at, struct wait *w)
{
	const struct raftblk_config *known = raft_config_committed(&at->rep.raft);
	struct raftblk_disk_config d;
	struct raftblk_config config;

	/* it was added, and removed again before it learnt of that */
	if (check_has_left(at->group, w->change.member.id))
		return;
	/* Its machine has been started with an old module since. */
	if (at->group && at->rep.feature.needed & ~node_features(w->joiner))
		return;
	COUNT(joins);
	if (w->joiner->was) {
		COUNT(blank_joins);
		if (w->change.member.replaces == w->joiner->was)
			COUNT(blank_replaces);
	}
	raftblk_config_encode(known, &d);
	memset(&config, 0, sizeof(config));
	if (raftblk_config_decode(&config, &d) ||
	    raftblk_config_find(&config, w->change.member.id) < 0)
		sim_fail("node %u: let %u join, but is not in the configuration",
			 at->id, w->change.member.id);
	config.index = known->index;
	node_format(w->joiner, w->change.member.id, &config, ini_of(at)->size);
	if (!at->group) {
		keys_joined(at, w->joiner, &w->change);
		w->joiner->super.shard_sectors = ini_of(at)->roster.shard_sectors;
	}
	if (node_features(w->joiner))
		node_format_features(w->joiner, at->rep.feature.needed);
	node_boot(w->joiner);
}

void ask_answered(struct node *n, struct raftblk_change *c)
{
	struct wait *w = container_of(c, struct wait, change);

	trace("node %u/%u: change %d ended with %d (leader %u, id %u)", n->group, n->id, c->kind,
	      c->status, c->leader, c->member.id);
	if (c->kind == RAFTBLK_CHANGE_TRANSFER && !c->status)
		COUNT(transfers);
	if (c->kind == RAFTBLK_CHANGE_ELECTION && !c->status)
		COUNT(elections_set);
	if (c->kind == RAFTBLK_CHANGE_FENCE && !c->status)
		fenced(n, w);
	if (c->kind == RAFTBLK_CHANGE_SHARE && !c->status && !c->shared)
		COUNT(unshares);
	if (c->kind == RAFTBLK_CHANGE_RESIZE)
		resized(n, c);
	if (c->kind == RAFTBLK_CHANGE_UPGRADE)
		upgrade_ended(n, c);
	if (c->kind == RAFTBLK_CHANGE_PAUSE)
		pause_check_answer(n, c, w->committed);
	if (w->for_snapshot)
		snapshot_answered(n, c);
	if (w->former && !c->status)
		LOST("node %u: changes the keyring for a machine that has left", n->id);
	if (c->status == -EKEYREVOKED || c->status == -ENOKEY || c->status == -EUSERS)
		COUNT(askers_refused);
	if (w->joiner && c->status == -EPROTONOSUPPORT) {
		COUNT(joiners_too_old);
		upgrade_install(root_of(w->joiner));
	}
	if (c->kind == RAFTBLK_CHANGE_SET && !c->status) {
		if (c->role == RAFTBLK_SET_VOTER)
			COUNT(promotions);
		else
			COUNT(demotions);
	}
	if (c->kind == RAFTBLK_CHANGE_REMOVE && !c->status) {
		COUNT(removals);
		if (!check_has_left(n->group, c->to))
			LOST("node %u: says that %u has left", n->id, c->to);
	}
	if (w->joiner) {
		if (!c->status)
			joined(n, w);
		faults_joined();
	}
	if (w->by_tool)
		tool_answered(n, c);
	wait_free(w);
}
