// SPDX-License-Identifier: GPL-2.0
/* The roster: who may use a volume, and what its shards have to know of the root. */
#include "common.h"

static bool has_client(const struct raftblk_roster *r, u32 id)
{
	const u32 *client;

	raftblk_for_each(client, r->client)
		if (*client == id)
			return true;
	return false;
}

bool raftblk_is_user(const struct raftblk_replica *rep, u32 id)
{
	if (!raftblk_is_client(id))
		return raftblk_config_find(&rep->raft.config, id) >= 0;
	if (id <= RAFTBLK_MACHINE_IDS)
		return has_client(&rep->roster, id);
	return rep->super.shard &&
	       raftblk_config_find(&rep->roster.machines, id - RAFTBLK_MACHINE_IDS) >= 0;
}

bool raftblk_user_has_left(const struct raftblk_replica *rep, u32 id)
{
	if (!raftblk_is_client(id))
		return !raftblk_is_user(rep, id);
	if (id <= RAFTBLK_MACHINE_IDS)
		return id - RAFTBLK_CLIENT_IDS <= rep->roster.added && !raftblk_is_user(rep, id);
	return raftblk_config_has_left(&rep->roster.machines, id - RAFTBLK_MACHINE_IDS);
}

struct raftblk_msg_read_resp raftblk_roster_age(const struct raftblk_replica *rep)
{
	struct raftblk_msg_read_resp age = { rep->roster.machines.index + 1, rep->roster.added };
	const u32 *client;

	raftblk_for_each(client, rep->roster.client)
		age.clients_left -= !!*client;
	return age;
}

bool raftblk_roster_lags(const struct raftblk_replica *rep,
			 const struct raftblk_msg_read_resp *leader)
{
	struct raftblk_msg_read_resp own = raftblk_roster_age(rep);

	return !leader->machines || own.machines < leader->machines ||
	       own.clients_left < leader->clients_left;
}

void raftblk_roster_take(struct raftblk_replica *rep, const struct raftblk_roster *root)
{
	rep->roster = *root;
}

static u64 shard_sectors(const struct raftblk_replica *rep)
{
	const __le64 *said = raftblk_sections_content(&rep->applied.sections,
						      RAFTBLK_SECTION_SHARDS);

	if (raftblk_replica_is_client(rep))
		said = &rep->outside.view.shard_sectors;
	if (!said || !raftblk_shard_sectors_ok(rep->super.shards, le64_to_cpu(*said)))
		return rep->super.shard_sectors;
	return max(le64_to_cpu(*said), rep->super.shard_sectors);
}

void raftblk_roster_follow(struct raftblk_replica *rep)
{
	const struct raftblk_disk_clients *all = raftblk_sections_clients(&rep->applied.sections);
	struct raftblk_roster *r = &rep->roster;
	u64 sectors = shard_sectors(rep);
	u32 i;

	if (rep->super.shard)
		return;
	r->added = le32_to_cpu(all->added);
	for (i = 0; i < RAFTBLK_MAX_CLIENTS; i++)
		r->client[i] = le32_to_cpu(all->client[i].id);
	if (r->shard_sectors && sectors > r->shard_sectors)
		raftblk_replica_event(rep, RAFTBLK_EVENT_RESIZED, 0, sectors * rep->super.shards);
	r->shard_sectors = max(r->shard_sectors, sectors);
	r->machines = *raft_config_committed(&rep->raft);
	r->index = max(rep->applied.index, r->machines.index);
	r->version++;
}

/* The machines that are away, by their place in the roster.  A client goes by the view. */
static u32 machines_away(const struct raftblk_replica *rep)
{
	const struct raftblk_config *c = &rep->roster.machines;
	const struct raftblk_member_health *h;
	u32 away = 0;
	int slot;

	if (raftblk_replica_is_client(rep))
		return ~le16_to_cpu(rep->outside.view.good) & ((1U << c->nr) - 1);
	raftblk_for_each(h, rep->health.member) {
		slot = h->away ? raftblk_config_find(c, h->id) : -1;
		if (slot >= 0)
			away |= 1U << slot;
	}
	return away;
}

void raftblk_roster_step(struct raftblk_replica *rep)
{
	struct raftblk_roster *r = &rep->roster;
	bool stale = rep->raft.removed || (rep->fault && !raftblk_replica_is_client(rep));
	u32 away;

	if (raft_config_committed(&rep->raft)->index != r->machines.index)
		raftblk_roster_follow(rep);
	away = machines_away(rep);
	if (away == r->away && stale == r->stale && rep->raft.removed == r->removed &&
	    rep->params.io_timeout_ns == r->io_timeout_ns)
		return;
	r->stale = stale;
	r->removed = rep->raft.removed;
	r->away = away;
	r->io_timeout_ns = rep->params.io_timeout_ns;
	r->version++;
}
