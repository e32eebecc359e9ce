// SPDX-License-Identifier: GPL-2.0
/*
 * The feature keys: members listen only to those whom their keyrings trust, joiners
 * need tokens, and nobody who has left learns a later secret.  Nothing is encrypted here.  A
 * machine's public key follows from its disk's incarnation.
 */
#include "sim.h"

#define KEY	RAFTBLK_KEY_LEN
#define IDS	1024

/**
 * struct secret - a secret that was in a message or in a committed entry
 * @word: its first bytes
 * @since: 0, or the first committed entry that has it
 * @known: by id: it has reached that member
 */
struct secret {
	u64 word;
	u64 since;
	bool known[IDS];
};

static struct secret secrets[1024];
static u32 nr_secrets;

/* The keyring by what is committed. */
static struct raftblk_disk_keys newest;

/**
 * struct view - what a machine's trust depends on
 * @refused: a connection from or to it was refused since that last changed
 */
static struct view {
	u64 version;
	u64 config_gen;
	bool leads;
	bool refused;
} view[SIM_MACHINES];

/* By id: 0, or the configuration with which that member got its first keyring. */
static u64 joined_at[IDS];

/* The last one-time token that was asked for. */
static u8 once[KEY];

/* ---- the machines ---- */

static void key_of_disk(const u8 *incarnation, u8 *key)
{
	memcpy(key, incarnation, KEY / 2);
	memcpy(key + KEY / 2, incarnation, KEY / 2);
}

void keys_public(const struct node *n, u8 *key)
{
	key_of_disk(root_of(n)->super.incarnation, key);
}

/* A shard has the keyring of its root. */
static const struct raftblk_disk_keys *ring_of(const struct node *n)
{
	return raftblk_node_keys(ini_of(root_of(n)));
}

static bool trusts(const struct node *n, const struct node *peer)
{
	const struct raftblk_disk_keys *ring = ring_of(n);
	u32 number = raftblk_keys_common(ring, raftblk_keys_number(ring_of(peer)));
	const struct raftblk_disk_client *client;
	u8 key[KEY];

	keys_public(peer, key);
	if (root_of(n)->is_client)
		return raftblk_keys_owner(ring, key) == root_of(peer)->id;
	if (root_of(peer)->is_client) {
		client = raftblk_client_by_id(raftblk_sections_clients(&root_of(n)->rep.applied.sections),
					      peer->id);
		return client && raftblk_key_same(client->key, key);
	}
	if (n->group)
		return raftblk_keys_trust(ring, raftblk_keyring_id(true, n->id, node_id_for(peer, n)),
					  key, number);
	return raftblk_replica_trusts(&n->rep, peer->id, key, number);
}

bool keys_trust(const struct node *n, const struct node *peer)
{
	if (!n->up || !peer->up || trusts(n, peer))
		return true;
	COUNT(distrusted);
	view[n->slot].refused = true;
	view[peer->slot].refused = true;
	return false;
}

/* The log has older keyrings, which would let a former member in. */
static void check_joiner(const struct node *n)
{
	const struct node *m;

	for_each_node(m)
		if (m->up && check_left_before(0, m->id, joined_at[n->id]) && trusts(n, m))
			LOST("node %u: trusts %u, which had left before it joined", n->id, m->id);
}

/* With another keyring, configuration or role, connections may come about that were refused. */
void keys_follow(struct node *n)
{
	const struct view was = view[n->slot], is = {
		.version = n->rep.keyring.version,
		.config_gen = n->rep.raft.config_gen,
		.leads = n->rep.raft.role == RAFT_LEADER,
	};

	if (n->group || n->is_client)
		return;
	if (!n->impostor && joined_at[n->id])
		check_joiner(n);
	if (is.version == was.version && is.config_gen == was.config_gen && is.leads == was.leads)
		return;
	if (is.version != was.version)
		trace("node %u: has keyring %llu with secret %u", n->id,
		      (unsigned long long)is.version, raftblk_keys_number(ring_of(n)));
	view[n->slot] = is;
	for_each_with(w, n)
		if (was.refused && w->up)
			net_node_up(w);
}

/* ---- who knows which secret ---- */

static struct secret *secret_at(const struct raftblk_disk_keys *k, u32 place)
{
	struct secret *s;
	u64 word;

	memcpy(&word, k->secret[place], sizeof(word));
	for (s = secrets; s < secrets + nr_secrets; s++)
		if (s->word == word)
			return s;
	assert(nr_secrets < ARRAY_SIZE(secrets));
	secrets[nr_secrets++] = (struct secret){ .word = word };
	return s;
}

static void check_known(const struct secret *s, u32 id)
{
	if (s->known[id] && check_left_before(0, id, s->since))
		LOST("node %u: knows the secret of entry %llu, and had left before", id,
		     (unsigned long long)s->since);
}

static void learn(u32 id, const struct raftblk_disk_keys *k)
{
	struct secret *s;
	u32 place;

	assert(id < IDS);
	for (place = 0; k && place < RAFTBLK_SECRETS; place++) {
		if (!raftblk_key_is_set(k->secret[place]))
			continue;
		s = secret_at(k, place);
		s->known[id] = true;
		check_known(s, id);
	}
}

/* The keyring in a list of sections, or NULL. */
static const struct raftblk_disk_keys *ring_in(const u8 *list, u32 bytes)
{
	const struct raftblk_disk_section *d;
	u32 at;

	for (at = 0; at + sizeof(*d) + sizeof(newest) <= bytes;
	     at += raftblk_section_space(le32_to_cpu(d->bytes))) {
		d = (const void *)(list + at);
		if (le32_to_cpu(d->type) == RAFTBLK_SECTION_KEYS)
			return (const void *)(d + 1);
	}
	return NULL;
}

void keys_in_entry(const struct node *n, const struct raftblk_entry *e)
{
	if (!n->group && e->op == RAFTBLK_OP_SECTIONS && e->payload)
		learn(n->id, ring_in(e->payload->data, e->bytes));
}

void keys_in_message(const struct node *n, const struct raftblk_msg *m)
{
	u32 i;

	for (i = 0; m->ent && i < m->nr; i++)
		keys_in_entry(n, &m->ent[i]);
	if (!n->group && m->type == RAFTBLK_MSG_BOUNDARY && m->payload)
		learn(n->id, ring_in(m->payload->data, m->bytes));
}

static struct secret *newest_secret(void)
{
	return secret_at(&newest, raftblk_keys_number(&newest) % RAFTBLK_SECRETS);
}

void keys_commit(u64 index, const struct raftblk_sections *sections)
{
	const struct raftblk_disk_keys *k;
	struct secret *s;
	u32 id;

	k = raftblk_sections_content(sections, RAFTBLK_SECTION_KEYS);
	if (!k || !memcmp(k, &newest, sizeof(*k)))
		return;
	if (raftblk_keys_version(k) != raftblk_keys_version(&newest) + 1)
		LOST("the keyring of entry %llu does not follow from the last one",
		     (unsigned long long)index);
	newest = *k;
	s = newest_secret();
	if (s->since)
		return;
	COUNT(secrets_made);
	s->since = index;
	for (id = 1; id < IDS; id++)
		check_known(s, id);
}

/* ---- requests ---- */

/* The token is from any member, so it may have ended. */
void keys_join(struct raftblk_change *c)
{
	const struct node *n = random_node(true);

	c->asker.kind = RAFTBLK_ASKER_TOKEN;
	key_of_disk(c->member.incarnation, c->asker.public_key);
	if (raftblk_key_is_set(once) && chance(400))
		memcpy(c->asker.token, once, KEY);
	else if (n)
		memcpy(c->asker.token, (chance(700) ? &newest : ring_of(n))->token[0].key, KEY);
}

/* The leader @at has let @joiner in, whose superblock is about to be written. */
void keys_joined(const struct node *at, struct node *joiner, const struct raftblk_change *c)
{
	const struct raftblk_disk_keys *k = ring_of(at);

	if (!k->version)
		return;
	COUNT(token_joins);
	if (raftblk_keys_owner(k, c->asker.public_key) != joiner->id)
		LOST("node %u: lets %u join, and does not have its key", at->id, joiner->id);
	joiner->super.secrets.keys = *k;
	learn(joiner->id, k);
	joined_at[joiner->id] = c->index;
}

/*
 * A member does not trust a newcomer if it has missed RAFTBLK_SECRETS secrets.  So where machines
 * join, nobody asks for a new secret while a member is half that far behind.
 */
static bool may_rotate(void)
{
	const struct node *n;

	if (sim.set.initial == sim.set.nodes && !sim.set.members && !sim.set.blank && !BORROWERS)
		return true;
	for_each_node(n)
		if (n->exists && !n->impostor && !check_has_left(0, n->id) &&
		    raftblk_keys_number(ring_of(n)) + RAFTBLK_SECRETS / 2 <
		    raftblk_keys_number(&newest))
			return false;
	return true;
}

static void ask(struct node *at, const struct node *asker)
{
	static const enum raftblk_keys_op ops[] = {
		RAFTBLK_KEYS_ROTATE, RAFTBLK_KEYS_ROTATE, RAFTBLK_KEYS_ENCRYPT_ON,
		RAFTBLK_KEYS_ENCRYPT_OFF, RAFTBLK_KEYS_TOKEN_ONCE,
	};
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_KEYS,
		.keys_op = ops[rnd(ARRAY_SIZE(ops))],
		.asker.kind = RAFTBLK_ASKER_MEMBER,
	};

	keys_public(asker, c.asker.public_key);
	if (c.keys_op == RAFTBLK_KEYS_TOKEN_ONCE) {
		rng_key(once, KEY);
		memcpy(c.token, once, KEY);
		c.seconds = 60;
	}
	ask_keys(at, &c, check_has_left(0, asker->id) || asker->impostor);
	node_run(at);
	if (sim.set.faults && chance(50))
		sim_post(rnd(4 * sim.set.disk_max), fault_strike, NULL, at);
}

/* In some seeds, a member misses more secrets than a keyring holds. */
static void keys_try(struct event *ev)
{
	u64 every = ELECTION * (sim.set.rotates ? 1 : 24);
	struct node *at = chance(800) ? the_leader() : random_node(true);
	const struct node *asker = &node[rnd(sim.set.nodes)];

	if (sim.healing)
		return;
	sim_post(rnd_range(1, every), keys_try, NULL, NULL);
	if (at && at->up && !at->paused && !at->stopping && asker->exists && may_rotate())
		ask(at, asker);
}

void keys_start(void)
{
	sim_post(rnd(4 * ELECTION), keys_try, NULL, NULL);
}

/* ---- the end ---- */

void keys_check_end(void)
{
	const struct raftblk_disk_key *row;
	const struct node *n;
	u8 key[KEY];
	u32 id;

	if (!newest.version)
		return;
	raftblk_for_each(row, newest.member)
		if (check_has_left(0, le32_to_cpu(row->id)))
			LOST("node %u: has left, and its key is still there", le32_to_cpu(row->id));
	for (id = 1; id < IDS; id++)
		if (check_has_left(0, id) && newest_secret()->known[id])
			LOST("node %u: has left, and knows the newest secret", id);
	for_each_node(n) {
		if (!n->up || check_has_left(0, n->id) || n->rep.raft.recall.superseded)
			continue;
		keys_public(n, key);
		if (memcmp(ring_of(n), &newest, sizeof(newest)) ||
		    raftblk_keys_owner(&newest, key) != n->id)
			LOST("node %u: lacks the newest keyring, or is not in it", n->id);
	}
}
