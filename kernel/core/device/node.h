/* SPDX-License-Identifier: GPL-2.0 */
/* A node is a member or a client.  Code that serves both knows it by its initiator. */
#ifndef RAFTBLK_NODE_H
#define RAFTBLK_NODE_H

#include "../initiator/client.h"
#include "../replica/replica.h"

/* Call raftblk_client_@fn() or raftblk_replica_@fn(). */
#define raftblk_node_call(i, fn, ...) \
	((i)->of_client ? raftblk_client_##fn(raftblk_client_of(i), ##__VA_ARGS__) : \
			  raftblk_replica_##fn(raftblk_replica_of(i), ##__VA_ARGS__))

/**
 * struct raftblk_contact - what connections depend on, beside ini->config; see struct raft
 * @settled: the configuration is known to be committed
 * @needs, @offers: the features that a peer must have, and those that this node has
 */
struct raftblk_contact {
	u32 config_gen;
	u32 guest;
	u32 leader;
	u64 life;
	u64 began_at;
	bool leads;
	bool settled;
	u64 needs;
	u64 offers;
};

static inline struct raftblk_contact raftblk_node_contact(const struct raftblk_initiator *ini)
{
	const struct raftblk_replica *rep = raftblk_replica_of(ini);
	const struct raftblk_client *c = raftblk_client_of(ini);
	const struct raft *r = &rep->raft;

	if (ini->of_client)
		return (struct raftblk_contact){ c->peers_gen, 0, raftblk_client_leader(c), c->life,
						 c->began_at, .offers = RAFTBLK_FEATURES };
	return (struct raftblk_contact){
		r->config_gen, r->guest, r->leader, r->recall.life, r->recall.began_at,
		.leads = r->role == RAFT_LEADER,
		.settled = r->config.index && r->config.index <= r->commit,
		.needs = rep->feature.needed,
		.offers = rep->params.features,
	};
}

static inline const struct raftblk_disk_keys *raftblk_node_keys(const struct raftblk_initiator *ini)
{
	return ini->of_client ? &raftblk_client_of(ini)->keys :
				raftblk_replica_keys(raftblk_replica_of(ini));
}

#endif /* RAFTBLK_NODE_H */
