// SPDX-License-Identifier: GPL-2.0
/* These checks admit peers and keep them. */
#include "../base/group.h"
#include "../base/pool.h"
#include "link.h"

/* In a group that borrows, a client knows the members by their machines, so they speak as those. */
static const struct raftblk_super *identity_for(struct raftblk_group *grp,
						const struct raftblk_handshake *h)
{
	return h->by_client || raftblk_is_client(h->peer_id) ? grp->vol->cluster->self :
							       &grp->super;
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

void raftblk_trust_prepare(struct raftblk_group *grp, struct raftblk_handshake *h)
{
	const struct raftblk_super *s = identity_for(grp, h);
	struct raftblk_cluster *cluster = grp->vol->cluster;

	raftblk_keys_get(cluster, &h->secrets);
	h->id = s->node_id;
	memcpy(h->uuid, grp->super.uuid, sizeof(h->uuid));
	memcpy(h->incarnation, s->incarnation, sizeof(h->incarnation));
	h->shard = grp->shard;
	h->pooled = grp->vol->pool;
	if (cluster->is_client)
		h->by_client = true;
	else if (h->by_client)
		find_client(cluster, h);
}

int raftblk_trust_admit_client(struct raftblk_group *grp, const struct raftblk_handshake *h)
{
	if (h->by_client && !h->client.id)
		return -EIDRM;
	if (le32_to_cpu(h->hello.to_id) != identity_for(grp, h)->node_id)
		return -EREMCHG;
	return h->needs & ~h->theirs.features ? -EPROTONOSUPPORT : 0;
}

/* Under cluster->lock.  This is what the handshake has checked, but by the present keys. */
static bool cluster_trusts(const struct raftblk_cluster *cluster, const struct raftblk_conn *conn)
{
	const struct raftblk_group *grp = conn->net->grp;
	const u8 *key = conn->greeting.public_key;
	const struct raftblk_disk_client *client;

	if (cluster->is_client)
		return raftblk_keys_owner(&cluster->keys, key) == conn->peer;
	if (!raftblk_is_client(conn->peer) || conn->peer > RAFTBLK_MACHINE_IDS)
		return raftblk_keys_trust(&cluster->keys,
					  raftblk_keyring_id(true, grp->super.node_id, conn->peer),
					  key, conn->number);
	client = raftblk_client_by_id(&cluster->clients, conn->peer);
	return client && raftblk_key_same(client->key, key);
}

bool raftblk_conn_is_trusted(const struct raftblk_conn *conn)
{
	struct raftblk_group *grp = conn->net->grp;
	struct raftblk_cluster *cluster = grp->vol->cluster;
	bool trusted;

	if (!raftblk_group_borrows(grp) && !cluster->is_client && !raftblk_is_client(conn->peer))
		return raftblk_replica_trusts(raftblk_replica_of(grp->ini), conn->peer,
					      conn->greeting.public_key, conn->number);
	spin_lock_bh(&cluster->lock);
	trusted = cluster_trusts(cluster, conn);
	spin_unlock_bh(&cluster->lock);
	return trusted;
}

bool raftblk_net_is_plain(struct raftblk_group *grp)
{
	struct raftblk_cluster *cluster = grp->vol->cluster;
	bool plain;

	if (!raftblk_group_borrows(grp))
		return raftblk_keys_are_plain(raftblk_node_keys(grp->ini));
	spin_lock_bh(&cluster->lock);
	plain = raftblk_keys_are_plain(&cluster->keys);
	spin_unlock_bh(&cluster->lock);
	return plain;
}

bool raftblk_conn_is_current(const struct raftblk_conn *conn)
{
	struct raftblk_group *grp = conn->net->grp;

	return conn->life == conn->net->here.life && !grp->ini->removed &&
	       (!raftblk_group_is_copy(grp) ||
		raftblk_replica_admits(raftblk_replica_of(grp->ini), conn->greeting.features)) &&
	       raftblk_conn_is_trusted(conn) && conn->wanted_plain == raftblk_net_is_plain(grp);
}

void raftblk_net_follow_keys(struct raftblk_net *net)
{
	struct raftblk_group *grp = net->grp;
	bool leads = raftblk_node_contact(grp->ini).leads;

	net->moved |= leads && !net->led;
	net->led = leads;
	if (net->roster == grp->ini->roster.version)
		return;
	net->roster = grp->ini->roster.version;
	net->moved = true;
	/* A machine of the pool may have a new address. */
	if (grp->vol->pool)
		net->config_gen = 0;
	if (raftblk_group_borrows(grp))
		return;
	raftblk_keys_publish(grp);
	if (grp->vol->shards)
		raftblk_shards_kick(grp->vol);
	raftblk_pool_kick(grp->vol);
}
