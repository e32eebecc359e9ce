// SPDX-License-Identifier: GPL-2.0
/* The view: what a member tells its clients about the group.  Their side is in client.c. */
#include "../../base/crc.h"
#include "admin.h"

/* As the leader judges it.  A member that has not answered this leader does not work yet. */
static enum raftblk_copy_state member_state(const struct raftblk_replica *rep,
					    const struct raftblk_member *m)
{
	const struct raftblk_member_health *h = raftblk_health_find(rep, m->id);
	int slot = raftblk_config_find(&rep->raft.config, m->id);
	struct raftblk_copy_facts f = { .flags = m->flags };

	if (!h || slot < 0)
		return RAFTBLK_COPY_AWAY;
	raftblk_member_facts(rep, h, &f);
	f.away |= !f.self && !rep->raft.peer[slot].lease_at;
	if (raft_needs_catchup(&rep->raft, slot))
		f.troubles |= RAFTBLK_TROUBLE_BEHIND;
	return raftblk_copy_state(&f);
}

static bool has_lost_blocks(const struct raftblk_replica *rep, u32 id)
{
	return raftblk_health_find(rep, id)->said & RAFTBLK_TROUBLE_LOST_BLOCKS;
}

/*
 * A client calls a copy with neither bit degraded, as members call a deaf one.  But 'balance'
 * replaces a shard's copy with neither bit, so there a deaf one is behind.
 */
static void put_health(const struct raftblk_replica *rep, const struct raftblk_config *config,
		       struct raftblk_disk_view *v)
{
	u32 i, good = 0, behind = 0, lacking = 0;

	for (i = 0; i < config->nr; i++) {
		enum raftblk_copy_state state = member_state(rep, &config->member[i]);

		if (raftblk_copy_is(state, RAFTBLK_IS_COUNTED))
			good |= 1U << i;
		else if (!raftblk_copy_is(state, RAFTBLK_IS_LOST) &&
			 (state != RAFTBLK_COPY_DEAF || rep->super.shard))
			behind |= 1U << i;
		if (state != RAFTBLK_COPY_AWAY && has_lost_blocks(rep, config->member[i].id))
			lacking |= 1U << i;
	}
	v->leader = cpu_to_le32(rep->raft.id);
	v->good = cpu_to_le16(good);
	v->behind = cpu_to_le16(behind);
	v->lacking = cpu_to_le16(lacking);
}

/* A client of release 0.4 would refuse RAFTBLK_MEMBER_ALONE, and no client needs it. */
static void put_config(const struct raftblk_config *config, struct raftblk_disk_config *d)
{
	int slot = raftblk_config_find(config, raftblk_config_alone_id(config));

	raftblk_config_encode(config, d);
	if (slot < 0)
		return;
	d->member[slot].flags &= ~RAFTBLK_MEMBER_ALONE;
	d->member[slot].replaces = 0;
}

void raftblk_replica_view(const struct raftblk_replica *rep, struct raftblk_disk_view *v)
{
	const struct raftblk_config *config = raft_config_committed(&rep->raft);
	const struct raftblk_disk_keys *k = raftblk_replica_keys(rep);
	bool suspended = rep->ini.writeback && rep->writers.shared;

	memset(v, 0, sizeof(*v));
	v->config_index = cpu_to_le64(config->index);
	put_config(config, &v->config);
	v->sectors = cpu_to_le64(rep->ini.size);
	v->features = cpu_to_le64(rep->ini.features);
	memcpy(v->zero_shift, rep->ini.zero_shift, sizeof(v->zero_shift));
	if (raft_leads(&rep->raft))
		put_health(rep, config, v);
	if (rep->super.shard)
		return;
	v->shard_sectors = cpu_to_le64(rep->ini.roster.shard_sectors);
	v->flags = cpu_to_le32((raftblk_keys_are_plain(k) ? RAFTBLK_VIEW_PLAIN : 0) |
			       (rep->ini.writeback ? RAFTBLK_VIEW_WRITEBACK : 0) |
			       (suspended ? RAFTBLK_VIEW_SUSPENDED : 0) |
			       (rep->quiet.written ? RAFTBLK_VIEW_WRITTEN : 0) |
			       (rep->params.slow_zeroes ? 0 : RAFTBLK_VIEW_DISCARDS));
	memcpy(v->key, k->member, sizeof(v->key));
}

/* The place of a client that is no longer connected can be used again. */
void raftblk_viewer_connected(struct raftblk_replica *rep, u32 id)
{
	struct raftblk_viewers *all = &rep->viewers;
	u32 i, place = all->nr;

	for (i = 0; i < all->nr; i++)
		if (all->id[i] == id)
			place = i;
	if (place == ARRAY_SIZE(all->id))
		for (i = 0; i < all->nr; i++)
			if (!raftblk_client_is_connected(rep, all->id[i]))
				place = i;
	if (place == ARRAY_SIZE(all->id))
		return;
	all->nr = max(all->nr, place + 1);
	all->id[place] = id;
	all->owed |= 1ULL << place;
}

static u32 leader_followed(const struct raftblk_replica *rep)
{
	return raftblk_follower_serves(rep) ? rep->raft.leader : 0;
}

/* Put the present view into the scratch space.  If it has changed, all clients are owed it. */
static void view_refresh(struct raftblk_replica *rep)
{
	struct raftblk_disk_view *v = &rep->scratch.body.view;
	struct raftblk_viewers *all = &rep->viewers;
	u32 crc;

	raftblk_replica_view(rep, v);
	crc = raftblk_crc(v, sizeof(*v)) + leader_followed(rep);
	if (crc != all->crc || rep->raft.term != all->term)
		all->owed = (1ULL << all->nr) - 1;
	all->crc = crc;
	all->term = rep->raft.term;
}

/*
 * The view changes with health, which is looked at a few times a second, and with the roster.  The
 * new leader of a shard sends it at once, because a busy owner may be waiting for it.
 *
 * A writer may come and go between two looks.  A sleeping client has to wake up for it, or it would
 * not learn that the data has changed.
 */
void raftblk_view_step(struct raftblk_replica *rep)
{
	struct raftblk_viewers *all = &rep->viewers;

	if (all->looked_at == rep->health.looked_at && all->roster == rep->ini.roster.version &&
	    all->written == rep->quiet.written &&
	    !(rep->super.shard && rep->told.lead_since == rep->now))
		return;
	all->looked_at = rep->health.looked_at;
	all->roster = rep->ini.roster.version;
	all->written = rep->quiet.written;
	view_refresh(rep);
}

/*
 * A change may come and go between two looks, and a client may get the view just then.  So the next
 * look compares with the view that was sent.  Otherwise that client would keep it for good.
 */
bool raftblk_view_poll(struct raftblk_replica *rep, struct raftblk_msg *m)
{
	struct raftblk_viewers *all = &rep->viewers;
	u32 i;

	for (i = 0; i < all->nr; i++) {
		if (!(all->owed & 1ULL << i))
			continue;
		if (!raftblk_client_is_connected(rep, all->id[i]))
			all->owed &= ~(1ULL << i);
		if (!raftblk_user_is_ready(rep, 0, all->id[i], RAFTBLK_CONN_DATA))
			continue;
		view_refresh(rep);
		all->owed &= ~(1ULL << i);
		raftblk_replica_msg_to(rep, m, RAFTBLK_MSG_VIEW, all->id[i]);
		m->view.follows = leader_followed(rep);
		m->body = &rep->scratch.body.view;
		m->body_bytes = sizeof(rep->scratch.body.view);
		return true;
	}
	return false;
}
