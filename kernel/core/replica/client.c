// SPDX-License-Identifier: GPL-2.0
/*
 * A client: a replica that never had a disk.  It runs as diskless.c says, and learns of the members
 * from their views.  See Documentation/internals/clients.md.
 *
 * The client of a shard knows the members by their machines.  Its configuration is that of the
 * root, because any of those machines may have a copy.
 */
#include "internal.h"

void raftblk_client_init(struct raftblk_replica *rep, const struct raftblk_super *super,
			 const struct raftblk_config *config, const struct raftblk_disk_view *view,
			 const struct raftblk_replica_params *params,
			 const struct raftblk_payload_ops *ops, u64 now, u64 life)
{
	static const struct raftblk_vote no_vote;

	raftblk_replica_prepare(rep, super, params, ops, now, life);
	rep->super.data_sectors = RAFTBLK_SECTOR_MAX;	/* it is no witness */
	raftblk_log_init(&rep->log, super, ops, NULL);
	raft_init(&rep->raft, super->node_id, &params->raft, &rep->log, &no_vote, config);
	raft_start(&rep->raft, (struct raftblk_point){ }, now, life);
	raftblk_replica_do_without_disk(rep);
	/* The device checks the range of a request, and the leader does so again. */
	raftblk_replica_assume(rep, super->shard ? RAFTBLK_SECTOR_MAX : super->volume_sectors);
	raftblk_settings_init(rep);
	raftblk_tell_init(rep);
	raftblk_roster_follow(rep);
	if (!view)
		return;
	rep->outside.view = *view;
	rep->outside.view.leader = 0;
	rep->outside.view.good = 0;
	rep->outside.view.behind = 0;
	rep->outside.config = *config;
}

/* Turn a set of members of @from into the same set of members of @to. */
static __le16 set_moved(__le16 set, const struct raftblk_config *from,
			const struct raftblk_config *to)
{
	u32 i, moved = 0;
	int slot;

	for (i = 0; i < to->nr; i++) {
		slot = raftblk_config_find(from, to->member[i].id);
		if (slot >= 0 && le16_to_cpu(set) & (1U << slot))
			moved |= 1U << i;
	}
	return cpu_to_le16(moved);
}

/* A member may have committed a configuration before it applies the keyring that goes with it. */
static bool has_new_key(const struct raftblk_replica *rep, const struct raftblk_disk_view *v,
			const struct raftblk_config *config)
{
	const struct raftblk_disk_key *row;

	raftblk_for_each(row, v->key)
		if (raftblk_config_find(config, le32_to_cpu(row->id)) >= 0 &&
		    !raftblk_keys_of(&rep->super.secrets.keys, le32_to_cpu(row->id)))
			return true;
	return false;
}

/* Only a leader knows how the members are.  But any member may know of a new one, who leads. */
static bool view_take(struct raftblk_replica *rep, const struct raftblk_msg *m,
		      const struct raftblk_config *config)
{
	const struct raftblk_disk_view *v = m->body;
	struct raftblk_outside *o = &rep->outside;
	__le16 good = o->view.good, behind = o->view.behind;
	__le32 leader = o->view.leader;

	if (!v->leader && m->from == o->leads)
		o->leads = 0;
	if (v->leader && raftblk_was_rescued(rep, o->term, m->term))
		o->config.index = 0;
	if (config->index < o->config.index || raftblk_was_rescued(rep, m->term, o->term))
		return false;
	if (v->leader && m->term >= o->term) {
		o->view = *v;
		o->leads = m->from;
		o->term = m->term;
	} else if (config->index > o->config.index || !o->config.nr ||
		   has_new_key(rep, v, config)) {
		o->view = *v;
		o->view.leader = leader;
		o->view.good = set_moved(good, &o->config, config);
		o->view.behind = set_moved(behind, &o->config, config);
	} else {
		return false;
	}
	o->config = *config;
	return true;
}

static void view_follow(struct raftblk_replica *rep)
{
	const struct raftblk_outside *o = &rep->outside;

	raftblk_zeroes_agreed(rep, o->view.zero_shift);
	if (rep->super.shard)
		return;
	if (o->config.index != rep->raft.config.index)
		raft_adopt(&rep->raft, &o->config);
	raftblk_replica_config_moved(rep);
	raftblk_replica_assume(rep, le64_to_cpu(o->view.sectors));
	raftblk_view_keys(&o->view, &rep->super.secrets.keys);
	raftblk_roster_follow(rep);
}

static void receive_view(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	const struct raftblk_disk_view *v = m->body;
	struct raftblk_outside *o = &rep->outside;
	u64 index = o->config.index;
	u32 leads = o->leads, good = le16_to_cpu(o->view.good);

	if (raftblk_view_decode(v, &rep->scratch.config) ||
	    !v->shard_sectors != (!rep->super.shards || rep->super.shard)) {
		raftblk_replica_event(rep, RAFTBLK_EVENT_REFUSED, m->from, RAFTBLK_DOUBT_CONFIG);
		return;
	}
	/* The device can be read although the link to a shard's leader is cut. */
	if (rep->super.shard && m->view.follows && !leads) {
		raftblk_replica_event(rep, RAFTBLK_EVENT_LEADER, m->view.follows, m->term);
		o->searches++;
	}
	if (!view_take(rep, m, &rep->scratch.config))
		return;
	view_follow(rep);
	if (o->config.index != index || le16_to_cpu(o->view.good) & ~good)
		o->searches++;
	if (o->leads && o->leads != leads)
		raftblk_replica_event(rep, RAFTBLK_EVENT_LEADER, o->leads, o->term);
}

void raftblk_client_receive(struct raftblk_replica *rep, struct raftblk_msg *m)
{
	if (raftblk_config_find(&rep->raft.config, m->from) < 0)
		return;
	if (m->type == RAFTBLK_MSG_VIEW)
		receive_view(rep, m);
	else
		raftblk_diskless_receive(rep, m);
	if (m->type == RAFTBLK_MSG_PROGRESS && m->from == rep->forward.leader && !m->status)
		raftblk_owner_heard(rep, m->progress.owner);
}

/* The leader may be on a machine that had no copy when it was last asked. */
void raftblk_client_step(struct raftblk_replica *rep)
{
	struct raftblk_outside *o = &rep->outside;

	if (rep->forward.asleep || raftblk_forward_hears(rep)) {
		o->search_at = 0;
	} else if (!o->search_at) {
		o->search_at = rep->now + rep->raft.params.heartbeat_ns;
	} else if (rep->now >= o->search_at) {
		o->search_at = rep->now + rep->raft.params.election_ns;
		o->searches++;
	}
}

/* Another copy of this machine may run, too.  Neither must take the other's answers for its own. */
void raftblk_client_resumed(struct raftblk_replica *rep, u64 seed)
{
	struct raftblk_req *req;

	raft_resumed(&rep->raft, rep->now, seed);
	rep->ctx = seed >> 1;
	list_for_each_entry(req, &rep->read.waiting, link)
		raftblk_read_restart(rep, req);
}

/* The root's settings are not for the shard, except for the time-out, which may be a local one. */
static void client_follow_root(struct raftblk_replica *rep, const struct raftblk_roster *root)
{
	if (root->removed)
		raftblk_replica_removed(rep, rep->now);
	if (root->machines.index != rep->raft.config.index && !rep->raft.removed) {
		raft_adopt(&rep->raft, &root->machines);
		rep->outside.searches++;
	}
	if (root->io_timeout_ns != rep->params.io_timeout_ns)
		raftblk_replica_set_io_timeout(rep, rep->now, root->io_timeout_ns);
}

void raftblk_replica_follow_root(struct raftblk_replica *rep, u64 now,
				 const struct raftblk_roster *root)
{
	raftblk_replica_wake(rep, now);
	if (raftblk_replica_is_client(rep))
		client_follow_root(rep, root);
	else if (root->away & ~rep->roster.away || root->stale)
		raftblk_replica_stir(rep, now);
	if (rep->roster.away & ~root->away)
		rep->outside.searches++;
	raftblk_roster_take(rep, root);
}
