// SPDX-License-Identifier: GPL-2.0
/* The part of a volume's state that is about clients and shards. */
#include <net/netlink.h>

#include "../base/volume.h"
#include "../net/net.h"
#include "netlink_state.h"

static_assert((u64)RAFTBLK_FEATURE_FLAG_CLIENTS == RAFTBLK_FEATURE_CLIENTS);

static int put_client(struct sk_buff *skb, const struct raftblk_replica *rep,
		      const struct raftblk_disk_client *c)
{
	u32 id = le32_to_cpu(c->id);
	const struct raftblk_writer *w = raftblk_writers_find(&rep->writers, id);
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_CLIENT);

	if (!nest || nla_put_u32(skb, RAFTBLK_A_CLIENT_ID, id) ||
	    nla_put_string(skb, RAFTBLK_A_CLIENT_NAME,
			   raftblk_client_name_ok(c->name) ? c->name : "?") ||
	    (raftblk_key_is_set(c->key) &&
	     nla_put(skb, RAFTBLK_A_CLIENT_PUBLIC_KEY, sizeof(c->key), c->key)) ||
	    nla_put_u8(skb, RAFTBLK_A_CLIENT_CONNECTED,
		       raftblk_net_reaches(rep, id, RAFTBLK_CONN_ANY)) ||
	    nla_put_u8(skb, RAFTBLK_A_CLIENT_WRITES, raftblk_writer_writes(w)) ||
	    nla_put_u8(skb, RAFTBLK_A_CLIENT_FENCED, raftblk_writer_is_banned(w)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_holder(struct sk_buff *skb, struct raftblk_volume *vol, u32 slot)
{
	const struct raftblk_client *c = vol->client;
	const struct raftblk_member *m = &c->config.member[slot];
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_HOLDER);
	u32 machine = m->machine ?: m->id;
	bool connected = raftblk_net_is_connected(vol, machine);

	if (!nest || nla_put_u32(skb, RAFTBLK_A_HOLDER_ID, m->id) ||
	    nla_put_u32(skb, RAFTBLK_A_HOLDER_MACHINE, machine) ||
	    nla_put_u32(skb, RAFTBLK_A_HOLDER_FLAGS, m->flags) ||
	    (m->replaces && nla_put_u32(skb, RAFTBLK_A_HOLDER_REPLACES, m->replaces)) ||
	    nla_put_u8(skb, RAFTBLK_A_HOLDER_CONNECTED, connected) ||
	    nla_put_u8(skb, RAFTBLK_A_HOLDER_LEADS, connected && c->leads == machine &&
		       le32_to_cpu(c->view.leader) == m->id) ||
	    nla_put_u8(skb, RAFTBLK_A_HOLDER_GOOD, le16_to_cpu(c->view.good) >> slot & 1) ||
	    nla_put_u8(skb, RAFTBLK_A_HOLDER_CATCHING_UP, le16_to_cpu(c->view.behind) >> slot & 1))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

u64 raftblk_report_leaderless_ms(struct raftblk_volume *vol, u64 now)
{
	const struct raftblk_client *c = vol->client;
	struct raftblk_report *r = vol->report;

	if (c->leads && raftblk_net_is_connected(vol, c->leads) && !c->search_at) {
		r->leaderless_at = 0;
		return 0;
	}
	r->leaderless_at = r->leaderless_at ?: now;
	return div_u64(now - r->leaderless_at, RAFTBLK_NSEC_PER_MSEC);
}

static int put_shards(struct sk_buff *skb, const struct raftblk_super *s)
{
	if (!s->shards)
		return 0;
	return nla_put_u32(skb, RAFTBLK_A_VOLUME_SHARDS, s->shards) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_COPIES, s->copies) ?:
	       s->shard ? nla_put_u32(skb, RAFTBLK_A_VOLUME_SHARD, s->shard) : 0;
}

int raftblk_netlink_put_clients(struct sk_buff *skb, struct raftblk_volume *vol)
{
	const struct raftblk_replica *rep = vol->replica;
	const struct raftblk_disk_client *c;
	int err = put_shards(skb, &vol->super);
	u32 i;

	if (!err && vol->client && !vol->root)
		err = nla_put_string(skb, RAFTBLK_A_VOLUME_CLIENT_NAME,
				     vol->cluster->ticket->client.name);
	for (i = 0; !err && !rep && i < vol->client->config.nr; i++)
		err = put_holder(skb, vol, i);
	if (!rep)
		return err;
	raftblk_for_each(c, raftblk_sections_clients(&rep->applied.sections)->client)
		if (!err && c->id)
			err = put_client(skb, rep, c);
	return err;
}
