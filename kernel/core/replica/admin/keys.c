// SPDX-License-Identifier: GPL-2.0
/*
 * The leader changes the keyring, and judges those who ask for changes.  "Changes" in
 * Documentation/internals/keys.md has the order of the entries.
 */
#include "admin.h"

static bool is_member(const struct raftblk_replica *rep, u32 id)
{
	return raftblk_config_find(&rep->raft.config, id) >= 0;
}

/* Node ids are given out in order, from 1 on, and never again. */
static u32 members_gone(const struct raftblk_replica *rep)
{
	return rep->raft.config.next_id - 1 - rep->raft.config.nr;
}

/* ---- making the next keyring ---- */

/* Write a section with a copy of the keyring to @to, which is zeroed.  Return the copy. */
static struct raftblk_disk_keys *draft_at(struct raftblk_replica *rep, void *to)
{
	struct raftblk_disk_keys *k = to + sizeof(struct raftblk_disk_section);

	raftblk_section_encode(to, RAFTBLK_SECTION_KEYS, raftblk_replica_keys(rep), sizeof(*k));
	k->version = cpu_to_le64(raftblk_keys_version(k) + 1);
	return k;
}

static struct raftblk_disk_keys *draft(struct raftblk_replica *rep)
{
	memset(rep->scratch.body.sections, 0, sizeof(rep->scratch.body.sections));
	return draft_at(rep, rep->scratch.body.sections);
}

static int draft_propose(struct raftblk_replica *rep, u64 *index)
{
	return raftblk_sections_propose(rep, 0, rep->scratch.body.sections,
					raftblk_section_space(sizeof(struct raftblk_disk_keys)),
					index);
}

/* There is always a place, because the keys of former members are dropped before any join. */
static void set_key(struct raftblk_disk_keys *k, u32 id, const u8 *public_key)
{
	struct raftblk_disk_key *row, *place = NULL;

	raftblk_for_each(row, k->member)
		if (le32_to_cpu(row->id) == id || (!row->id && !place))
			place = row;
	if (!place)
		return;
	place->id = cpu_to_le32(id);
	memcpy(place->key, public_key, sizeof(place->key));
}

/* Make a new secret, end all tokens, and drop the keys of former members. */
static void rotate(struct raftblk_replica *rep, struct raftblk_disk_keys *k)
{
	u32 number = raftblk_keys_number(k) + 1;
	struct raftblk_disk_key *row;

	raftblk_for_each(row, k->member)
		if (!is_member(rep, le32_to_cpu(row->id)))
			memset(row, 0, sizeof(*row));
	set_key(k, rep->raft.id, rep->params.public_key);
	k->number = cpu_to_le32(number);
	k->gone = cpu_to_le32(members_gone(rep));
	k->flags &= ~cpu_to_le32(RAFTBLK_KEYS_EXPOSED);
	rep->params.random(k->secret[number % RAFTBLK_SECRETS], RAFTBLK_KEY_LEN);
	memset(k->token, 0, sizeof(k->token));
	rep->params.random(k->token[0].key, RAFTBLK_KEY_LEN);
	k->token[0].flags = cpu_to_le32(RAFTBLK_TOKEN_GIVEN);
}

u32 raftblk_keys_first(struct raftblk_replica *rep, void *to)
{
	struct raftblk_disk_keys *k = draft_at(rep, to);
	const struct raftblk_offer *o;

	raftblk_for_each(o, rep->feature.offer)
		if (is_member(rep, o->id))
			set_key(k, o->id, o->public_key);
	rotate(rep, k);
	return raftblk_section_space(sizeof(*k));
}

/* ---- following the configuration ---- */

/*
 * Does somebody know secrets or tokens who must not?  A member whose join was interrupted has no
 * key here, but a token.  A rescue gives this member another key.
 */
static bool secret_is_due(const struct raftblk_replica *rep)
{
	const struct raftblk_disk_keys *k = raftblk_replica_keys(rep);
	const u8 *own = raftblk_keys_of(k, rep->raft.id);
	const struct raftblk_disk_key *row;

	if (!k->version)
		return false;
	raftblk_for_each(row, k->member)
		if (row->id && !is_member(rep, le32_to_cpu(row->id)))
			return true;
	return le32_to_cpu(k->gone) != members_gone(rep) ||
	       le32_to_cpu(k->flags) & RAFTBLK_KEYS_EXPOSED ||
	       (own && !raftblk_key_same(own, rep->params.public_key));
}

static bool somebody_leaves(const struct raftblk_config *config)
{
	const u8 stays = RAFTBLK_MEMBER_NEW | RAFTBLK_MEMBER_STAYS;
	u32 i;

	for (i = 0; i < config->nr; i++)
		if (raftblk_member_votes(&config->member[i]) && !(config->member[i].flags & stays))
			return true;
	return false;
}

bool raftblk_replica_keys_change(const struct raftblk_replica *rep)
{
	if (rep->keyring.version)
		return secret_is_due(rep) || somebody_leaves(&rep->raft.config);
	/* The first keyring is in the log, or a new volume is about to make it. */
	return rep->feature.needed & RAFTBLK_FEATURE_KEYS &&
	       (!raftblk_sections_are_newest(rep) || rep->raft.config.nr == 1);
}

/* A configuration that is not committed may be cut, and bring a removed member back. */
static bool may_draft(const struct raftblk_replica *rep)
{
	return raft_leads(&rep->raft) && rep->raft.config.index <= rep->raft.commit &&
	       raftblk_sections_are_newest(rep);
}

void raftblk_keys_config_moved(struct raftblk_replica *rep)
{
	rep->keyring.check = true;
}

/* Only a rescue or a clone leaves a member alone with a keyring that does not have its key. */
static bool was_rescued(const struct raftblk_replica *rep)
{
	const u8 *own = raftblk_keys_of(raftblk_replica_keys(rep), rep->raft.id);

	return rep->raft.config.nr == 1 && (!own || !raftblk_key_same(own, rep->params.public_key));
}

void raftblk_keys_step(struct raftblk_replica *rep)
{
	u64 index;

	rep->keyring.check = secret_is_due(rep);
	if (!rep->keyring.check || !may_draft(rep))
		return;
	/* The clients are those of the old volume.  They go first, while that can still be told. */
	if (was_rescued(rep) && raftblk_clients_drop_all(rep))
		return;
	rotate(rep, draft(rep));
	draft_propose(rep, &index);
}

bool raftblk_keys_have_followed(const struct raftblk_replica *rep, const struct raftblk_change *c)
{
	if (!(rep->ini.features & RAFTBLK_FEATURE_KEYS) ||
	    (c->kind != RAFTBLK_CHANGE_KEYS && c->kind != RAFTBLK_CHANGE_UPGRADE &&
	     c->kind != RAFTBLK_CHANGE_REMOVE))
		return true;
	return min(c->index, rep->feature.logged_at) <= rep->applied.index && !secret_is_due(rep);
}

/* ---- who may connect, and ask ---- */

/*
 * A learner without a key has never come up, because its join was interrupted.  Whoever comes in
 * its name must not get the log, which will have later secrets.  No commit needs a learner, so a
 * leader that has not applied the key yet will do so.
 */
bool raftblk_replica_trusts(const struct raftblk_replica *rep, u32 id, const u8 *public_key,
			    u32 number)
{
	const struct raftblk_disk_keys *k = raftblk_replica_keys(rep);

	if (rep->raft.role == RAFT_LEADER && k->version && !raftblk_keys_of(k, id) &&
	    is_member(rep, id) && !raftblk_config_votes(&rep->raft.config, id))
		return false;
	return raftblk_keys_trust(k, id, public_key, number);
}

static bool has_expired(const struct raftblk_disk_token *t, u64 clock)
{
	return t->expires && clock >= le64_to_cpu(t->expires);
}

static int may_join(const struct raftblk_replica *rep, const struct raftblk_change *c)
{
	const struct raftblk_disk_keys *k = raftblk_replica_keys(rep);
	const struct raftblk_config *config = &rep->raft.config;
	const struct raftblk_asker *a = &c->asker;
	int slot = raftblk_config_find(config, raftblk_keys_owner(k, a->public_key));
	int place = raftblk_keys_find_token(k, a->token);

	if (place < 0)
		return place;
	/* It may ask again for an answer that was lost, but a key serves only one member. */
	if (slot >= 0)
		return memcmp(config->member[slot].incarnation, c->member.incarnation,
			      sizeof(c->member.incarnation)) ? -EKEYREJECTED : 0;
	if (k->token[place].used_by)
		return -EUSERS;
	return has_expired(&k->token[place], a->clock) ? -EKEYEXPIRED : 0;
}

int raftblk_replica_may_ask(const struct raftblk_replica *rep, const struct raftblk_change *c)
{
	const struct raftblk_disk_keys *k = raftblk_replica_keys(rep);
	bool joins = c->kind == RAFTBLK_CHANGE_JOIN;

	if (!rep->keyring.version && c->asker.kind != RAFTBLK_ASKER_CLIENT)
		return raftblk_replica_keys_change(rep) ? -EAGAIN : 0;
	if (c->asker.kind == RAFTBLK_ASKER_CLIENT)
		return raftblk_client_may_ask(rep, c);
	if (joins && (!raftblk_sections_are_newest(rep) || secret_is_due(rep)))
		return -EAGAIN;
	if (c->asker.kind == RAFTBLK_ASKER_SELF)
		return 0;
	if (joins != (c->asker.kind == RAFTBLK_ASKER_TOKEN))
		return -EKEYREJECTED;
	if (joins)
		return may_join(rep, c);
	if (is_member(rep, raftblk_keys_owner(k, c->asker.public_key)))
		return 0;
	/* An entry that is not applied or not committed may still make it a member. */
	return may_draft(rep) && !secret_is_due(rep) ? -EKEYREVOKED : -EAGAIN;
}

/* ---- requests ---- */

int raftblk_keys_enrol(struct raftblk_replica *rep, const struct raftblk_change *c)
{
	const u8 *known = raftblk_keys_of(raftblk_replica_keys(rep), c->member.id);
	struct raftblk_disk_keys *k;
	u64 index;
	int place;

	/* Anybody can learn a member's incarnation, and name it in a request. */
	if (known)
		return raftblk_key_same(known, c->asker.public_key) ? 0 : -EKEYREJECTED;
	if (!may_draft(rep))
		return -EAGAIN;
	k = draft(rep);
	set_key(k, c->member.id, c->asker.public_key);
	place = raftblk_keys_find_token(k, c->asker.token);
	if (place >= 0 && le32_to_cpu(k->token[place].flags) & RAFTBLK_TOKEN_ONCE)
		k->token[place].used_by = cpu_to_le32(c->member.id);
	return draft_propose(rep, &index) ?: -EAGAIN;
}

/* Prefer a free place, so that a token that has ended can be told from a wrong one. */
static int add_token(struct raftblk_disk_keys *k, const struct raftblk_change *c)
{
	u32 once = c->keys_op == RAFTBLK_KEYS_TOKEN_ONCE ? RAFTBLK_TOKEN_ONCE : 0;
	struct raftblk_disk_token *t, *place = NULL;

	if (raftblk_keys_find_token(k, c->token) >= 0)
		return 0;
	raftblk_for_each(t, k->token)
		if (!t->flags || (!place && (t->used_by || has_expired(t, c->asker.clock))))
			place = t;
	if (!place)
		return -ENOSPC;
	*place = (struct raftblk_disk_token){
		.expires = cpu_to_le64(c->asker.clock + c->seconds),
		.flags = cpu_to_le32(RAFTBLK_TOKEN_GIVEN | once),
	};
	memcpy(place->key, c->token, sizeof(place->key));
	return 0;
}

static int edit(struct raftblk_replica *rep, struct raftblk_disk_keys *k,
		const struct raftblk_change *c)
{
	switch (c->keys_op) {
	case RAFTBLK_KEYS_ROTATE:
		rotate(rep, k);
		return 0;
	case RAFTBLK_KEYS_ENCRYPT_ON:
		if (raftblk_keys_are_plain(k))
			k->flags ^= cpu_to_le32(RAFTBLK_KEYS_PLAIN | RAFTBLK_KEYS_EXPOSED);
		return 0;
	case RAFTBLK_KEYS_ENCRYPT_OFF:
		k->flags |= cpu_to_le32(RAFTBLK_KEYS_PLAIN);
		return 0;
	default:
		return add_token(k, c);
	}
}

int raftblk_keys_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	if (!rep->keyring.version)
		return -EOPNOTSUPP;
	if (!may_draft(rep) || secret_is_due(rep))
		return -EAGAIN;
	return edit(rep, draft(rep), c) ?: draft_propose(rep, &c->index);
}
