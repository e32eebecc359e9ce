// SPDX-License-Identifier: GPL-2.0
/* A client dials the members, and they let it in or shut it out.  Its packets are in net.c. */
#include "../../kernel/core/replica/common/common.h"
#include "sim.h"

#define REFUSED_NS	(30 * ELECTION)	/* until a machine without a copy is dialled again */

/**
 * struct end - one side of a connection
 * @searches, @until: ini.searches when the other machine had no copy, and the end of the pause
 */
static struct end {
	bool open;
	u64 searches, until;
} ends[SIM_GROUPS * SIM_PEERS][SIM_PEERS];

static bool looks;

static struct end *end_of(const struct node *n, const struct node *peer)
{
	return &ends[n - node][(peer - node) % SIM_PEERS];
}

bool dial_is_open(const struct node *n, const struct node *peer)
{
	return end_of(n, peer)->open;
}

void dial_closed(const struct node *n, const struct node *peer)
{
	*end_of(n, peer) = (struct end){};
	dial_soon();
}

bool dial_reaches(const struct raftblk_replica *rep, u32 id, u32 role)
{
	const struct node *n = container_of(rep, struct node, rep), *client = node_in(n->group, id);

	return client && (role == RAFTBLK_CONN_ANY ? dial_is_open(n, client) :
			  net_ready(n, client, role == RAFTBLK_CONN_DATA));
}

static void pause_ends(struct event *ev)
{
	dial_soon();
}

/* The client of a shard leaves a machine alone for a while that has refused it. */
static bool dials(const struct node *client, const struct node *member)
{
	struct end *end = end_of(client, member);
	u64 searches = ini_of(client)->searches;

	if (raftblk_config_find(&client->client.peers, root_of(member)->id) < 0 ||
	    net_is_cut(client, member) || net_is_cut(member, client) || !root_of(member)->up ||
	    root_of(member)->impostor || (sim.now < end->until && searches == end->searches))
		return false;
	if (!member->up) {
		*end = (struct end){ .searches = searches, .until = sim.now + REFUSED_NS };
		sim_post(REFUSED_NS, pause_ends, NULL, NULL);
	}
	return node_is_at_work(member) && keys_trust(client, member);
}

static bool admits(const struct node *member, const struct node *client)
{
	return raftblk_is_user(&member->rep, client->id) && !ini_of(member)->removed &&
	       upgrade_admits(member, client) && keys_trust(member, client);
}

static void side_opens(struct node *n, const struct node *peer)
{
	end_of(n, peer)->open = true;
	raftblk_node_call(ini_of(n), connected, node_now(n), node_id_for(peer, n));
}

static void look_at(struct node *client, struct node *member)
{
	bool lax = sim.set.lax && !sim.healing;

	if (dial_is_open(client, member) && dial_is_open(member, client)) {
		if (!member->paused && !lax && !admits(member, client))
			net_break(member, client);
	} else if (client->paused || ini_of(client)->removed || !dials(client, member)) {
		;
	} else if (admits(member, client)) {
		COUNT(dials);
		trace("node %u/%u: connects to node %u", client->group, client->id, member->id);
		net_break(client, member);
		raftblk_client_view_due(&client->client, node_id_for(member, client));
		side_opens(client, member);
		side_opens(member, client);
		node_run(client);
		node_run(member);
	} else if (root_of(client)->is_client && raftblk_user_has_left(&member->rep, client->id)) {
		raftblk_node_call(ini_of(client), removed, node_now(client));
		node_run(client);
	}
}

static void look(struct event *ev)
{
	struct node *client, *member;

	looks = false;
	for_all_nodes(client)
		if (client->is_client)
			for_each_member(member, client->group)
				if (client->up && !client->stopping)
					look_at(client, member);
}

void dial_soon(void)
{
	if (looks || (!sim.set.clients && !BORROWERS))
		return;
	looks = true;
	sim_post(rnd(sim.set.steady ? MSEC : ELECTION / 5), look, NULL, NULL);
}
