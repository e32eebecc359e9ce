// SPDX-License-Identifier: GPL-2.0
/* The leader changes the list of clients, and judges what a client asks for. */
#include "admin.h"

static const struct raftblk_disk_clients *listed(const struct raftblk_replica *rep)
{
	return raftblk_sections_clients(&rep->applied.sections);
}

/* Copy the list to where a SECTIONS entry is made.  Return the copy. */
static struct raftblk_disk_clients *draft(struct raftblk_replica *rep)
{
	void *list = rep->scratch.body.sections;
	struct raftblk_disk_clients *all = list + sizeof(struct raftblk_disk_section);

	raftblk_section_encode(list, RAFTBLK_SECTION_CLIENTS, listed(rep), sizeof(*all));
	all->version = cpu_to_le64(le64_to_cpu(all->version) + 1);
	return all;
}

/* Make the draft with @now in the place of @old.  The change begins again when that is applied. */
static int replace(struct raftblk_replica *rep, const struct raftblk_disk_client *old,
		   const struct raftblk_disk_client *now, struct raftblk_change *c)
{
	struct raftblk_disk_clients *all = draft(rep);

	all->client[old - listed(rep)->client] = *now;
	if (!old->id)
		all->added = cpu_to_le32(le32_to_cpu(now->id) - RAFTBLK_CLIENT_IDS);
	return raftblk_sections_propose(rep, 0, rep->scratch.body.sections,
					raftblk_section_space(sizeof(*all)), &c->index) ?: -EAGAIN;
}

/* A member that is removed knows the tokens.  So a new secret ends those that are not used yet. */
static bool has_expired(const struct raftblk_replica *rep, const struct raftblk_disk_client *it)
{
	return !raftblk_key_is_set(it->key) && it->number != raftblk_replica_keys(rep)->number;
}

static int add(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raftblk_disk_clients *all = listed(rep);
	const struct raftblk_disk_client *it, *place = raftblk_client_by_name(all, c->name);
	u32 id = RAFTBLK_CLIENT_IDS + le32_to_cpu(all->added) + 1;
	struct raftblk_disk_client now = { .id = cpu_to_le32(id) };

	if (place && !has_expired(rep, place))
		return raftblk_key_same(place->token, c->token) ? 0 : -EEXIST;
	now.number = raftblk_replica_keys(rep)->number;
	memcpy(now.name, c->name, sizeof(now.name));
	memcpy(now.token, c->token, sizeof(now.token));
	if (place) {
		now.id = place->id;
		return replace(rep, place, &now, c);
	}
	raftblk_for_each(it, all->client)
		if (!it->id && (!place || raftblk_key_is_set(place->token)))
			place = it;
	return place && id < RAFTBLK_MACHINE_IDS ? replace(rep, place, &now, c) : -ENOSPC;
}

/*
 * When the client is off the list, forget_step() ends its right.  Its token stays until the place
 * is needed, so that a member can prove the removal to it.
 */
static int drop(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raftblk_disk_client *old = raftblk_client_by_id(listed(rep), c->to);
	const struct raftblk_writer *row = raftblk_writers_find(&rep->track.writers, c->to);
	struct raftblk_disk_client gone = { };

	if (old) {
		memcpy(gone.token, old->token, sizeof(gone.token));
		return replace(rep, old, &gone, c);
	}
	if (!raftblk_client_has_left(listed(rep), c->to))
		return -ENOENT;
	c->index = rep->log.last;
	return raftblk_writer_writes(row) ? -EAGAIN : 0;
}

bool raftblk_clients_drop_all(struct raftblk_replica *rep)
{
	const struct raftblk_disk_client *it;
	struct raftblk_disk_clients *all;
	bool any = false;
	u64 index;

	raftblk_for_each(it, listed(rep)->client)
		any |= !!it->id;
	if (!any)
		return false;
	all = draft(rep);
	memset(all->client, 0, sizeof(all->client));
	raftblk_sections_propose(rep, 0, rep->scratch.body.sections,
				 raftblk_section_space(sizeof(*all)), &index);
	return true;
}

static int attach(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raftblk_disk_client *old =
		raftblk_client_by_token(listed(rep), c->asker.token);
	struct raftblk_disk_client now;

	if (!old)
		return -ENOKEY;
	c->to = le32_to_cpu(old->id);
	if (raftblk_key_is_set(old->key))
		return 0;
	now = *old;
	memcpy(now.key, c->asker.public_key, sizeof(now.key));
	return replace(rep, old, &now, c);
}

int raftblk_client_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	if (!(rep->ini.features & RAFTBLK_FEATURE_CLIENTS) || !rep->keyring.version)
		return -EOPNOTSUPP;
	if (!raftblk_sections_are_newest(rep) || raftblk_replica_keys_change(rep))
		return -EAGAIN;
	if (c->client_op == RAFTBLK_CLIENT_ADD)
		return add(rep, c);
	return c->client_op == RAFTBLK_CLIENT_REMOVE ? drop(rep, c) : attach(rep, c);
}

static bool is_about_itself(const struct raftblk_change *c, u32 id)
{
	return (c->kind == RAFTBLK_CHANGE_LOCK && c->lock.node == id) ||
	       (c->kind == RAFTBLK_CHANGE_FENCE && c->to == id);
}

int raftblk_client_may_ask(const struct raftblk_replica *rep, const struct raftblk_change *c)
{
	const struct raftblk_disk_client *it = raftblk_client_by_token(listed(rep), c->asker.token);
	bool attaches = c->kind == RAFTBLK_CHANGE_CLIENT && c->client_op == RAFTBLK_CLIENT_ATTACH;
	u32 id = it ? le32_to_cpu(it->id) : 0;

	if (rep->ini.borrows)
		return raftblk_is_user(rep, c->asker.client) &&
		       is_about_itself(c, c->asker.client) ? 0 : -EKEYREJECTED;
	if (!raftblk_sections_are_newest(rep))
		return -EAGAIN;
	if (!it)
		return -ENOKEY;
	if (has_expired(rep, it))
		return -EKEYEXPIRED;
	if (!raftblk_key_is_set(it->key))
		return attaches ? 0 : -EKEYREJECTED;
	if (!raftblk_key_same(it->key, c->asker.public_key))
		return -EUSERS;
	return attaches || is_about_itself(c, id) ? 0 : -EKEYREJECTED;
}
