// SPDX-License-Identifier: GPL-2.0
/* A client takes events and hands out actions, as a member does.  It follows their views. */
#include "../format/clients.h"
#include "initiator_internal.h"

/* A setting that has not changed is left alone, because it may have been set only here. */
static void settings_take(struct raftblk_client *c, const struct raftblk_config *config)
{
	if (config->io_timeout_ms != c->stored.io_timeout_ms)
		raftblk_ini_set_io_timeout(&c->ini, c->ini.now,
					   config->io_timeout_ms * RAFTBLK_NSEC_PER_MSEC);
	if (config->quorum_reads != c->stored.quorum_reads)
		c->quorum_reads = config->quorum_reads;
	c->stored.io_timeout_ms = config->io_timeout_ms;
	c->stored.quorum_reads = config->quorum_reads;
}

static void peers_take(struct raftblk_client *c, const struct raftblk_config *config)
{
	c->peers = *config;
	c->peers_gen++;
}

void raftblk_client_init(struct raftblk_client *c, const struct raftblk_super *super,
			 const struct raftblk_config *peers, const struct raftblk_disk_view *view,
			 const struct raftblk_ini_params *params,
			 const struct raftblk_payload_ops *ops, u64 now, u64 life)
{
	struct raftblk_initiator *ini = &c->ini;

	memset(c, 0, sizeof(*c));
	raftblk_ini_init(ini, super, &c->peers, params, ops, life);
	raftblk_ini_wake(ini, now);
	ini->of_client = true;
	c->life = life;
	c->began_at = now;
	c->keys = super->secrets.keys;
	/* The device checks the range of a request, and the leader does so again. */
	ini->size = super->shard ? RAFTBLK_SECTOR_MAX : super->volume_sectors;
	ini->told_size = ini->size;
	peers_take(c, peers);
	if (!raftblk_ini_in_pool(ini))
		settings_take(c, peers);
	if (!view)
		return;
	raftblk_roster_set(ini, peers, 0, 0);
	ini->features = le64_to_cpu(view->features);
	ini->writeback = le32_to_cpu(view->flags) & RAFTBLK_VIEW_WRITEBACK;
	c->view = *view;
	c->view.leader = 0;
	c->view.good = 0;
	c->view.behind = 0;
	c->config = *peers;
}

void raftblk_client_await_device(struct raftblk_client *c)
{
	c->awaits_device = true;
}

void raftblk_client_inherit(struct raftblk_client *c, u64 now, struct raftblk_initiator *member)
{
	struct raftblk_initiator *ini = &c->ini;

	raftblk_ini_wake(member, now);
	raftblk_ini_stir(ini, now);
	ini->size = max(ini->size, member->size);
	ini->told_size = member->told_size;
	ini->features |= member->features;
	ini->writeback = member->writeback;
	/* The time-out may have been set only on this machine. */
	settings_take(c, member->config);
	raftblk_ini_set_io_timeout(ini, now, member->params.io_timeout_ns);
	if (c->config.index > member->config->index)
		settings_take(c, &c->config);
	raftblk_ini_move(ini, member);
	c->awaits_device = false;
}

/* ---- views ---- */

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
static bool has_new_key(const struct raftblk_client *c, const struct raftblk_disk_view *v,
			const struct raftblk_config *config)
{
	const struct raftblk_disk_key *row;

	raftblk_for_each(row, v->key)
		if (raftblk_config_find(config, le32_to_cpu(row->id)) >= 0 &&
		    !raftblk_keys_of(&c->keys, le32_to_cpu(row->id)))
			return true;
	return false;
}

/* Only a leader knows how the members are.  But any member may know of a new one, who leads. */
static bool view_take(struct raftblk_client *c, const struct raftblk_msg *m,
		      const struct raftblk_config *config)
{
	const struct raftblk_disk_view *v = m->body;
	__le16 good = c->view.good, behind = c->view.behind;
	__le32 leader = c->view.leader;

	if (!v->leader && m->from == c->leads)
		c->leads = 0;
	if (v->leader && raftblk_was_rescued(&c->ini, c->term, m->term))
		c->config.index = 0;
	if (config->index < c->config.index || raftblk_was_rescued(&c->ini, m->term, c->term))
		return false;
	if (v->leader && m->term >= c->term) {
		c->view = *v;
		c->leads = m->from;
		c->term = m->term;
	} else if (config->index > c->config.index || !c->config.nr ||
		   has_new_key(c, v, config)) {
		c->view = *v;
		c->view.leader = leader;
		c->view.good = set_moved(good, &c->config, config);
		c->view.behind = set_moved(behind, &c->config, config);
	} else {
		return false;
	}
	c->config = *config;
	return true;
}

static void view_follow(struct raftblk_client *c)
{
	struct raftblk_initiator *ini = &c->ini;
	u32 kind;

	ini->features = le64_to_cpu(c->view.features);
	for (kind = 0; kind < RAFTBLK_ZERO_KINDS; kind++)
		ini->zero_shift[kind] = min_t(u8, c->view.zero_shift[kind], RAFTBLK_ZERO_SHIFT_MAX);
	if (ini->shard)
		return;
	settings_take(c, &c->config);
	ini->writeback = le32_to_cpu(c->view.flags) & RAFTBLK_VIEW_WRITEBACK;
	ini->size = max(ini->size, le64_to_cpu(c->view.sectors));
	if (ini->borrows)
		return;
	if (c->config.index != c->peers.index) {
		peers_take(c, &c->config);
		raftblk_ini_event(ini, RAFTBLK_EVENT_CONFIG, 0, c->peers.index);
	}
	raftblk_view_keys(&c->view, &c->keys);
	raftblk_roster_set(ini, &c->peers, 0, le64_to_cpu(c->view.shard_sectors));
}

static void near_find(struct raftblk_client *c)
{
	u32 i, machine = c->ini.id - RAFTBLK_MACHINE_IDS;

	c->ini.read.near = 0;
	for (i = 0; c->own_follows && i < c->config.nr; i++)
		if (c->config.member[i].machine == machine && le16_to_cpu(c->view.good) & 1U << i)
			c->ini.read.near = machine;
}

static void receive_view(struct raftblk_client *c, const struct raftblk_msg *m)
{
	const struct raftblk_disk_view *v = m->body;
	u64 index = c->config.index;
	u32 leads = c->leads, good = le16_to_cpu(c->view.good);

	if (raftblk_view_decode(v, &c->incoming) ||
	    !v->shard_sectors != (!c->ini.shards || c->ini.shard)) {
		raftblk_ini_event(&c->ini, RAFTBLK_EVENT_REFUSED, m->from, RAFTBLK_DOUBT_CONFIG);
		return;
	}
	if (raftblk_ini_in_pool(&c->ini) && RAFTBLK_MACHINE_IDS + m->from == c->ini.id)
		c->own_follows = m->view.follows;
	/* The device can be read although the link to the leader is cut. */
	if (c->ini.borrows && m->view.follows && !leads) {
		raftblk_ini_event(&c->ini, RAFTBLK_EVENT_LEADER, m->view.follows, m->term);
		c->ini.searches++;
	}
	if (!view_take(c, m, &c->incoming))
		return;
	view_follow(c);
	if (c->config.index != index || le16_to_cpu(c->view.good) & ~good)
		c->ini.searches++;
	if (c->leads && c->leads != leads)
		raftblk_ini_event(&c->ini, RAFTBLK_EVENT_LEADER, c->leads, c->term);
	/* A shard's leader moves while it is busy, so do not wait until the old one is missed. */
	if (c->ini.shard && c->ini.forward.leader && c->term > c->ini.forward.term)
		raftblk_forward_again(&c->ini);
}

/* ---- events ---- */

void raftblk_client_receive(struct raftblk_client *c, u64 now, struct raftblk_msg *m)
{
	struct raftblk_initiator *ini = &c->ini;

	raftblk_ini_wake(ini, now);
	if (!ini->stopping && raftblk_config_find(&c->peers, m->from) >= 0) {
		if (m->type == RAFTBLK_MSG_VIEW) {
			receive_view(c, m);
			near_find(c);
		}
		raftblk_ini_receive(ini, m);
		/* A client has no log, so it does not learn the owner's token. */
		if (m->type == RAFTBLK_MSG_PROGRESS && m->from == ini->forward.leader && !m->status)
			raftblk_owner_is(ini, (struct raftblk_owner){ .node = m->progress.owner });
	}
	raftblk_msg_release(m, ini->put);
}

void raftblk_client_tick(struct raftblk_client *c, u64 now)
{
	raftblk_ini_wake(&c->ini, now);
}

void raftblk_client_open(struct raftblk_client *c, u64 now, struct raftblk_open *open)
{
	raftblk_ini_wake(&c->ini, now);
	raftblk_open_begin(&c->ini, open,
			   open->wary && !raftblk_ini_has_leases(&c->ini) ? -EPERM : 0);
}

void raftblk_client_connected(struct raftblk_client *c, u64 now, u32 id)
{
	raftblk_ini_wake(&c->ini, now);
	if (id == c->ini.forward.leader)
		raftblk_forward_again(&c->ini);
}

/* The old connection may have ended because a newer view did not get through. */
void raftblk_client_view_due(struct raftblk_client *c, u32 id)
{
	if (id == c->leads)
		c->leads = 0;
}

/* Another copy of this machine may run, too.  Neither must take the other's answers for its own. */
void raftblk_client_resumed(struct raftblk_client *c, u64 now, u64 seed)
{
	struct raftblk_req *req;

	raftblk_ini_stir(&c->ini, now);
	c->life = raftblk_life_after(c->life, seed);
	c->began_at = now;
	c->ini.ctx = seed >> 1;
	list_for_each_entry(req, &c->ini.read.waiting, link)
		raftblk_read_restart(&c->ini, req);
}

void raftblk_client_removed(struct raftblk_client *c, u64 now)
{
	raftblk_ini_wake(&c->ini, now);
	if (c->ini.refusal)
		return;
	c->leader = 0;
	raftblk_ini_remove(&c->ini, RAFTBLK_EVENT_REMOVED, c->peers.index);
}

/* The root's settings stay there.  Only a shard takes the time-out, which may be a local one. */
void raftblk_client_follow_root(struct raftblk_client *c, u64 now,
				const struct raftblk_roster *root)
{
	struct raftblk_initiator *ini = &c->ini;

	raftblk_ini_wake(ini, now);
	if (root->removed)
		raftblk_client_removed(c, now);
	if (root->machines.index != c->peers.index && !ini->removed) {
		peers_take(c, &root->machines);
		ini->searches++;
	}
	if (ini->shard && root->io_timeout_ns != ini->params.io_timeout_ns)
		raftblk_ini_set_io_timeout(ini, now, root->io_timeout_ns);
	if (ini->roster.away & ~root->away)
		ini->searches++;
	ini->roster = *root;
}

bool raftblk_client_leave(struct raftblk_client *c, u64 now)
{
	raftblk_ini_stir(&c->ini, now);
	return !c->ini.stopping && !c->ini.owner.openers && raftblk_forward_closes(&c->ini);
}

void raftblk_client_stop(struct raftblk_client *c, u64 now)
{
	raftblk_ini_wake(&c->ini, now);
	c->ini.stopping = true;
	c->ini.refusal = -EIO;
	raftblk_ini_end_all(&c->ini, -EIO);
}

/* ---- actions ---- */

static void client_settle(struct raftblk_client *c)
{
	struct raftblk_initiator *ini = &c->ini;
	/* Only an answer to a wish says who the owner is, and when it has closed the device. */
	bool watches = c->leads && le32_to_cpu(c->view.flags) & RAFTBLK_VIEW_WRITTEN;
	enum raftblk_wish_kind wish;

	ini->busy = false;
	c->leader = raftblk_forward_hears(ini) ? ini->forward.leader : 0;
	raftblk_ini_step(ini, c->life, c->leader);
	wish = raftblk_owner_wish(ini);
	raftblk_forward_step(ini, wish, 0, !raftblk_forward_sleeps(ini, wish, watches));
	/* The leader may be on a machine that had no copy when it was last asked. */
	if (ini->forward.asleep || c->leader) {
		c->search_at = 0;
	} else if (!c->search_at) {
		c->search_at = ini->now + ini->params.heartbeat_ns;
	} else if (ini->now >= c->search_at) {
		c->search_at = ini->now + ini->params.election_ns;
		ini->searches++;
	}
}

bool raftblk_client_next(struct raftblk_client *c, u64 now, u32 ready, struct raftblk_action *a)
{
	struct raftblk_route route = { .life = c->life };
	struct raftblk_initiator *ini = &c->ini;

	ini->now = now;
	if (ini->refusal)
		raftblk_ini_end_all(ini, ini->refusal);
	else if (ini->busy)
		client_settle(c);
	if (ini->lends)
		raftblk_roster_update(ini, ~le16_to_cpu(c->view.good) & ((1U << c->peers.nr) - 1),
				      ini->removed);
	if (raftblk_ini_next(ini, a) || raftblk_event_next(ini, a))
		return true;
	if (c->awaits_device)
		return false;
	route.wish = raftblk_owner_wish(ini);
	route.holding = raftblk_owner_insists(ini);
	a->type = RAFTBLK_ACT_SEND;
	return !ini->refusal && raftblk_forward_poll(ini, &route, ready, &a->msg);
}

/* A client in a pool knows the members by their machines, and asks nobody while it sleeps. */
u32 raftblk_client_leader(const struct raftblk_client *c)
{
	const struct raftblk_roster *r = &c->ini.roster;
	int slot = raftblk_config_find(&r->machines, c->leads);
	bool waits = !c->ini.forward.asleep &&
		     c->ini.now > c->ini.forward.fine_at + c->ini.params.election_ns;

	if (!raftblk_ini_in_pool(&c->ini))
		return c->leader;
	if (!c->leader && (slot < 0 || r->away & (1U << slot) || waits))
		return 0;
	return c->leads ? le32_to_cpu(c->view.leader) : 0;
}

/*
 * The setting may be that of an old ticket until a leader has sent its view.  And a view may bring
 * the setting before a PROGRESS has said that the volume is shared.
 */
bool raftblk_client_may_cache(const struct raftblk_client *c)
{
	return raftblk_ini_may_cache(&c->ini) && c->leader && c->leader == c->leads &&
	       !(le32_to_cpu(c->view.flags) & RAFTBLK_VIEW_SUSPENDED);
}

u64 raftblk_client_deadline(const struct raftblk_client *c)
{
	return c->ini.refusal ? RAFTBLK_NEVER : c->ini.wake_at;
}
