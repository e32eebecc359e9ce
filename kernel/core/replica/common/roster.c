// SPDX-License-Identifier: GPL-2.0
/* The roster: who may use a volume, and what the groups that borrow from it know. */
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
		return has_client(&rep->ini.roster, id);
	return rep->ini.borrows &&
	       raftblk_config_find(&rep->ini.roster.machines, id - RAFTBLK_MACHINE_IDS) >= 0;
}

bool raftblk_user_has_left(const struct raftblk_replica *rep, u32 id)
{
	if (!raftblk_is_client(id))
		return !raftblk_is_user(rep, id);
	if (id <= RAFTBLK_MACHINE_IDS)
		return id - RAFTBLK_CLIENT_IDS <= rep->ini.roster.added &&
		       !raftblk_is_user(rep, id);
	return raftblk_config_has_left(&rep->ini.roster.machines, id - RAFTBLK_MACHINE_IDS);
}

u32 raftblk_user_machine(const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_config *c = &rep->raft.config;
	int slot = raftblk_ini_in_pool(&rep->ini) ? raftblk_config_find(c, id) : -1;

	return slot < 0 ? id : RAFTBLK_MACHINE_IDS + c->member[slot].machine;
}

/* In a pool, a fence of a machine also holds for a copy that it gets later. */
static bool is_banned_in(const struct raftblk_replica *rep, const struct raftblk_writers *t, u32 id)
{
	u32 machine = raftblk_user_machine(rep, id);

	return raftblk_writer_is_banned(raftblk_writers_find(t, id)) ||
	       (machine != id && raftblk_writer_is_banned(raftblk_writers_find(t, machine)));
}

bool raftblk_user_is_banned(const struct raftblk_replica *rep, u32 id)
{
	return is_banned_in(rep, &rep->track.writers, id);
}

bool raftblk_ban_is_committed(const struct raftblk_replica *rep, u32 id)
{
	return is_banned_in(rep, &rep->writers, id);
}

struct raftblk_msg_read_resp raftblk_roster_age(const struct raftblk_replica *rep)
{
	const struct raftblk_roster *r = &rep->ini.roster;
	struct raftblk_msg_read_resp age = { r->machines.index + 1, r->added };
	const u32 *client;

	raftblk_for_each(client, r->client)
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

/*
 * The machine has left its pool, so the other copies no longer answer.  This one does not count as
 * removed, because only its group may say that its data is no longer needed.
 */
static void use_ends(struct raftblk_replica *rep)
{
	raftblk_replica_set_refusal(rep);
	raftblk_ini_end_all(&rep->ini, -EIO);
	raftblk_ini_lose(&rep->ini, rep->now);
}

void raftblk_replica_follow_root(struct raftblk_replica *rep, u64 now,
				 const struct raftblk_roster *root)
{
	raftblk_replica_wake(rep, now);
	if (root->away & ~rep->ini.roster.away || root->stale)
		raftblk_replica_stir(rep, now);
	if (rep->ini.roster.away & ~root->away)
		rep->ini.searches++;
	rep->ini.roster = *root;
	if (root->removed && raftblk_ini_in_pool(&rep->ini))
		use_ends(rep);
}

void raftblk_roster_follow(struct raftblk_replica *rep)
{
	const struct raftblk_disk_clients *all = raftblk_sections_clients(&rep->applied.sections);
	struct raftblk_roster *r = &rep->ini.roster;
	const __le64 *sectors;
	u32 i;

	if (rep->ini.borrows)
		return;
	r->added = le32_to_cpu(all->added);
	for (i = 0; i < RAFTBLK_MAX_CLIENTS; i++)
		r->client[i] = le32_to_cpu(all->client[i].id);
	sectors = raftblk_sections_content(&rep->applied.sections, RAFTBLK_SECTION_SHARDS);
	raftblk_roster_set(&rep->ini, raft_config_committed(&rep->raft), rep->applied.index,
			   sectors ? le64_to_cpu(*sectors) : 0);
}

/* The machines that are away, by their place in the roster. */
static u32 machines_away(const struct raftblk_replica *rep)
{
	const struct raftblk_config *c = &rep->ini.roster.machines;
	const struct raftblk_member_health *h;
	u32 away = 0;
	int slot;

	raftblk_for_each(h, rep->health.member) {
		slot = h->away ? raftblk_config_find(c, h->id) : -1;
		if (slot >= 0)
			away |= 1U << slot;
	}
	return away;
}

void raftblk_roster_step(struct raftblk_replica *rep)
{
	if (raft_config_committed(&rep->raft)->index != rep->ini.roster.machines.index)
		raftblk_roster_follow(rep);
	raftblk_roster_update(&rep->ini, machines_away(rep), rep->raft.removed || rep->fault);
}
