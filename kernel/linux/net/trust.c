// SPDX-License-Identifier: GPL-2.0
/* These checks admit peers and keep them. */
#include "../base/shards.h"
#include "link.h"

/* A client knows the members of a shard by their machines, so they speak as their root does. */
static const struct raftblk_super *identity_for(struct raftblk_volume *vol, u32 peer)
{
	return raftblk_is_client(peer) ? vol->cluster->self : &vol->super;
}

/* A client that was removed is found as well, so that it can be told. */
static void find_client(struct raftblk_cluster *cluster, struct raftblk_handshake *h)
{
	const struct raftblk_disk_client *c;
	struct raftblk_disk_client it;

	raftblk_for_each(c, cluster->clients.client) {
		spin_lock_bh(&cluster->lock);
		it = *c;
		spin_unlock_bh(&cluster->lock);
		if (raftblk_key_is_set(it.token) &&
		    raftblk_token_number(it.token) == le32_to_cpu(h->hello.number) && !h->client.id)
			h->client = it;
	}
	memzero_explicit(&it, sizeof(it));
}

void raftblk_trust_prepare(struct raftblk_volume *vol, struct raftblk_handshake *h)
{
	const struct raftblk_super *s = identity_for(vol, h->peer_id);
	struct raftblk_cluster *cluster = vol->cluster;

	raftblk_keys_get(cluster, &h->secrets);
	h->id = s->node_id;
	memcpy(h->uuid, vol->super.uuid, sizeof(h->uuid));
	memcpy(h->incarnation, s->incarnation, sizeof(h->incarnation));
	h->shard = vol->root;
	if (cluster->ticket)
		h->by_client = true;
	else if (h->by_client)
		find_client(cluster, h);
}

int raftblk_trust_admit_client(struct raftblk_volume *vol, const struct raftblk_handshake *h)
{
	if (h->by_client && !h->client.id)
		return -EIDRM;
	if (le32_to_cpu(h->hello.to_id) != identity_for(vol, h->peer_id)->node_id)
		return -EREMCHG;
	return h->needs & ~h->theirs.features ? -EPROTONOSUPPORT : 0;
}

/* Under cluster->lock.  This is what the handshake has checked, but by the present keys. */
static bool cluster_trusts(const struct raftblk_cluster *cluster, const struct raftblk_conn *conn)
{
	const struct raftblk_volume *vol = conn->net->vol;
	const u8 *key = conn->greeting.public_key;
	const struct raftblk_disk_client *client;

	if (cluster->ticket)
		return raftblk_keys_owner(&cluster->keys, key) == conn->peer;
	if (!raftblk_is_client(conn->peer) || conn->peer > RAFTBLK_MACHINE_IDS)
		return raftblk_keys_trust(&cluster->keys,
					  raftblk_keyring_id(true, vol->super.node_id, conn->peer),
					  key, conn->number);
	client = raftblk_client_by_id(&cluster->clients, conn->peer);
	return client && raftblk_key_same(client->key, key);
}

bool raftblk_conn_is_trusted(const struct raftblk_conn *conn)
{
	struct raftblk_volume *vol = conn->net->vol;
	struct raftblk_cluster *cluster = vol->cluster;
	bool trusted;

	if (!vol->root && !vol->client && !raftblk_is_client(conn->peer))
		return raftblk_replica_trusts(vol->replica, conn->peer, conn->greeting.public_key,
					      conn->number);
	spin_lock_bh(&cluster->lock);
	trusted = cluster_trusts(cluster, conn);
	spin_unlock_bh(&cluster->lock);
	return trusted;
}

static bool wants_plain(struct raftblk_volume *vol)
{
	bool plain;

	if (!vol->root)
		return raftblk_keys_are_plain(raftblk_node_keys(vol->ini));
	spin_lock_bh(&vol->cluster->lock);
	plain = raftblk_keys_are_plain(&vol->cluster->keys);
	spin_unlock_bh(&vol->cluster->lock);
	return plain;
}

bool raftblk_conn_is_current(const struct raftblk_conn *conn)
{
	struct raftblk_volume *vol = conn->net->vol;

	return conn->life == conn->net->here.life && !vol->ini->removed &&
	       (vol->client || raftblk_replica_admits(vol->replica, conn->greeting.features)) &&
	       raftblk_conn_is_trusted(conn) && conn->wanted_plain == wants_plain(vol);
}

void raftblk_net_follow_keys(struct raftblk_net *net)
{
	struct raftblk_volume *vol = net->vol;
	bool leads = vol->replica && vol->replica->raft.role == RAFT_LEADER;

	net->moved |= leads && !net->led;
	net->led = leads;
	if (net->roster == vol->ini->roster.version)
		return;
	net->roster = vol->ini->roster.version;
	net->moved = true;
	if (!vol->root)
		raftblk_keys_publish(vol);
	if (vol->shards)
		raftblk_shards_kick(vol);
}
