// SPDX-License-Identifier: GPL-2.0
/*
 * The state of a group as netlink attributes.
 *
 * The worker writes the attributes, because only the worker may read the replica.  A request for
 * the state gets a copy of the last version.  So it never waits, even if the worker is busy.
 */
#include <linux/inet.h>

#include "../base/task.h"
#include "../dev/blk.h"
#include "../net/net.h"
#include "netlink_put.h"

/* How old the published state may be while something is happening. */
#define REPORT_NS	RAFTBLK_NSEC_PER_SEC

static_assert((int)RAFTBLK_MEMBER_FLAG_OLD == RAFTBLK_MEMBER_OLD);
static_assert((int)RAFTBLK_MEMBER_FLAG_NEW == RAFTBLK_MEMBER_NEW);
static_assert((int)RAFTBLK_MEMBER_FLAG_PROMOTE == RAFTBLK_MEMBER_PROMOTE);
static_assert((int)RAFTBLK_MEMBER_FLAG_WITNESS == RAFTBLK_MEMBER_WITNESS);
static_assert((int)RAFTBLK_MEMBER_FLAG_STAYS == RAFTBLK_MEMBER_STAYS);
static_assert((int)RAFTBLK_MEMBER_FLAG_ALONE == RAFTBLK_MEMBER_ALONE);
static_assert((u64)RAFTBLK_FEATURE_FLAG_SECTIONS == RAFTBLK_FEATURE_SECTIONS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_HISTORY == RAFTBLK_FEATURE_HISTORY);
static_assert((u64)RAFTBLK_FEATURE_FLAG_PAXOS == RAFTBLK_FEATURE_PAXOS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_WRITERS == RAFTBLK_FEATURE_WRITERS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_LOCKS == RAFTBLK_FEATURE_LOCKS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_KEYS == RAFTBLK_FEATURE_KEYS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_CLIENTS == RAFTBLK_FEATURE_CLIENTS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_HASHES == RAFTBLK_FEATURE_HASHES);
static_assert((u64)RAFTBLK_FEATURE_FLAG_GRACE == RAFTBLK_FEATURE_GRACE);
static_assert((u64)RAFTBLK_FEATURE_FLAG_CACHE == RAFTBLK_FEATURE_CACHE);
static_assert((u64)RAFTBLK_FEATURE_FLAG_CATALOG == RAFTBLK_FEATURE_CATALOG);
static_assert((u64)RAFTBLK_FEATURE_FLAG_DEVICES == RAFTBLK_FEATURE_DEVICES);
static_assert((u64)RAFTBLK_FEATURE_FLAG_WITNESSES == RAFTBLK_FEATURE_WITNESSES);

int raftblk_put_address(struct sk_buff *skb, int attr, const struct raftblk_addr *addr)
{
	struct nlattr *nest = nla_nest_start(skb, attr);

	if (!nest ||
	    nla_put(skb, RAFTBLK_A_ADDRESS_IP, addr->family == 6 ? 16 : 4, addr->ip) ||
	    nla_put_u16(skb, RAFTBLK_A_ADDRESS_PORT, addr->port))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_release(struct sk_buff *skb, int attr, u32 release)
{
	char text[sizeof("65535.65535")];

	snprintf(text, sizeof(text), RAFTBLK_RELEASE_FORMAT, RAFTBLK_RELEASE_PARTS(release));
	return nla_put_string(skb, attr, text);
}

static int put_connection(struct sk_buff *skb, struct raftblk_group *grp, u32 peer)
{
	struct raftblk_net_stat st = {};

	raftblk_net_stat(grp, peer, &st);
	if (nla_put_u8(skb, RAFTBLK_A_MEMBER_CONNECTED_CONTROL, st.connected[0]) ||
	    nla_put_u8(skb, RAFTBLK_A_MEMBER_CONNECTED_DATA, st.connected[1]) ||
	    ((st.connected[0] || st.connected[1]) &&
	     nla_put_u8(skb, RAFTBLK_A_MEMBER_ENCRYPTED, st.encrypted)) ||
	    put_u64(skb, RAFTBLK_A_MEMBER_TX_BYTES, st.tx_bytes) ||
	    put_u64(skb, RAFTBLK_A_MEMBER_RX_BYTES, st.rx_bytes) ||
	    put_u64(skb, RAFTBLK_A_MEMBER_TX_MESSAGES, st.tx_msgs) ||
	    put_u64(skb, RAFTBLK_A_MEMBER_RX_MESSAGES, st.rx_msgs) ||
	    put_u64(skb, RAFTBLK_A_MEMBER_RECONNECTS, st.reconnects) ||
	    (st.last_error && nla_put_s32(skb, RAFTBLK_A_MEMBER_LAST_ERROR, st.last_error)) ||
	    (st.needs_release &&
	     put_release(skb, RAFTBLK_A_MEMBER_NEEDS_RELEASE, st.needs_release)) ||
	    (st.runs_at.family &&
	     raftblk_put_address(skb, RAFTBLK_A_MEMBER_RUNS_AT, &st.runs_at)) ||
	    (st.copy_at.family && raftblk_put_address(skb, RAFTBLK_A_MEMBER_COPY_AT, &st.copy_at)))
		return -EMSGSIZE;
	return 0;
}

int raftblk_put_member(struct sk_buff *skb, struct raftblk_group *grp,
		       const struct raftblk_member *m, const u8 *key)
{
	const struct raftblk_addr *addr = raftblk_ini_address(grp->ini, m);
	u32 peer = m->machine && !raftblk_group_is_copy(grp) ? m->machine : m->id;
	const struct raftblk_addr *listen = &grp->super.listen;
	bool self = m->id == grp->ini->id;

	if (nla_put_u32(skb, RAFTBLK_A_MEMBER_ID, m->id) ||
	    nla_put_u32(skb, RAFTBLK_A_MEMBER_FLAGS, m->flags) ||
	    raftblk_put_address(skb, RAFTBLK_A_MEMBER_ADDRESS, addr) ||
	    (grp->vol->pool && nla_put_u32(skb, RAFTBLK_A_MEMBER_MACHINE, m->machine)) ||
	    nla_put(skb, RAFTBLK_A_MEMBER_INCARNATION, sizeof(m->incarnation), m->incarnation) ||
	    (m->replaces && nla_put_u32(skb, RAFTBLK_A_MEMBER_REPLACES, m->replaces)) ||
	    nla_put_u8(skb, RAFTBLK_A_MEMBER_SELF, self) ||
	    (key && nla_put(skb, RAFTBLK_A_MEMBER_PUBLIC_KEY, RAFTBLK_KEY_LEN, key)) ||
	    (self && !raftblk_addr_same(listen, addr) &&
	     raftblk_put_address(skb, RAFTBLK_A_MEMBER_RUNS_AT, listen)))
		return -EMSGSIZE;
	return self ? 0 : put_connection(skb, grp, peer);
}

int raftblk_put_user_name(struct sk_buff *skb, int attr, struct raftblk_group *grp, u32 id)
{
	const struct raftblk_config *machines = &grp->ini->roster.machines;
	int slot = raftblk_config_find(machines, id - RAFTBLK_MACHINE_IDS);
	struct raftblk_cluster *c = grp->vol->cluster;
	const struct raftblk_disk_client *client;
	char name[INET6_ADDRSTRLEN] = "?";

	if (slot >= 0 && machines->member[slot].addr.family == 6)
		snprintf(name, sizeof(name), "%pI6c", machines->member[slot].addr.ip);
	else if (slot >= 0)
		snprintf(name, sizeof(name), "%pI4", machines->member[slot].addr.ip);
	spin_lock_bh(&c->lock);
	client = c->is_client ? &c->ticket.client : raftblk_client_by_id(&c->clients, id);
	if (client && raftblk_client_name_ok(client->name))
		memcpy(name, client->name, sizeof(client->name));
	spin_unlock_bh(&c->lock);
	return nla_put_string(skb, attr, name);
}

static int put_stats(struct sk_buff *skb, const struct raftblk_group *grp, const u64 *more)
{
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_STATS);
	u32 i;

	if (!nest)
		return -EMSGSIZE;
	for (i = RAFTBLK_A_STATS_PAD + 1; i <= RAFTBLK_A_STATS_MAX; i++) {
		if (put_u64(skb, i, grp->count[i] + more[i]))
			return -EMSGSIZE;
	}
	nla_nest_end(skb, nest);
	return 0;
}

int raftblk_put_latency(struct sk_buff *skb, int attr, const struct raftblk_latency *l)
{
	struct nlattr *nest = nla_nest_start(skb, attr);
	u32 i;

	if (!nest || put_u64(skb, RAFTBLK_A_LATENCY_SUM_US, l->sum_us))
		return -EMSGSIZE;
	for (i = 0; i < RAFTBLK_LATENCY_BUCKETS; i++) {
		if (put_u64(skb, RAFTBLK_A_LATENCY_LE_64 + i, l->bucket[i]))
			return -EMSGSIZE;
	}
	nla_nest_end(skb, nest);
	return 0;
}

static int put_shards(struct sk_buff *skb, const struct raftblk_super *s)
{
	if (!s->shards)
		return 0;
	return nla_put_u32(skb, RAFTBLK_A_VOLUME_SHARDS, s->shards) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_COPIES, s->copies) ?:
	       s->shard ? nla_put_u32(skb, RAFTBLK_A_VOLUME_SHARD, s->shard) : 0;
}

static int put_pool(struct sk_buff *skb, const struct raftblk_group *grp)
{
	if (!grp->vol->pool)
		return raftblk_super_is_pool(&grp->super) ?
		       nla_put_u8(skb, RAFTBLK_A_VOLUME_IS_POOL, 1) : 0;
	return nla_put_string(skb, RAFTBLK_A_VOLUME_POOL, grp->vol->cluster->self->name) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_BARE, raftblk_group_is_bare(grp));
}

static int put_cache(struct sk_buff *skb, struct raftblk_group *grp)
{
	if (grp->shard)
		return 0;
	return nla_put_u32(skb, RAFTBLK_A_VOLUME_CACHE, grp->ini->writeback ?
			   RAFTBLK_CACHE_WRITEBACK : RAFTBLK_CACHE_WRITETHROUGH) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LOST_WRITES, raftblk_blk_lost_writes(grp->vol));
}

int raftblk_put_group(struct sk_buff *skb, struct raftblk_group *grp, u64 sectors, const u64 *more)
{
	const struct raftblk_initiator *ini = grp->ini;
	const struct raftblk_disk_keys *k = raftblk_node_keys(ini);
	u64 timeout_ms = div_u64(ini->params.io_timeout_ns, RAFTBLK_NSEC_PER_MSEC);
	struct raftblk_contact contact = raftblk_node_contact(ini);
	const struct raftblk_super *s = &grp->super;

	return nla_put_string(skb, RAFTBLK_A_VOLUME_NAME, s->name) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_MINOR, grp->vol->minor) ?:
	       nla_put(skb, RAFTBLK_A_VOLUME_UUID, sizeof(s->uuid), s->uuid) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_SIZE,
		       (grp->shard ? sectors : raftblk_ini_sectors(ini)) << 9) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_BLOCK_SIZE, s->block_size) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_NODE_ID, s->node_id) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_FEATURES, ini->features) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_OFFERED_FEATURES, contact.offers) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_WRITES_ONCE, raftblk_super_writes_once(s)) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LEADER, contact.leader) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_CONFIG_INDEX, ini->config->index) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_OWNER, ini->owner.committed.node) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_OWNER_TOKEN, ini->owner.committed.token) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_SHARED, ini->stream.shared) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_OPENERS, ini->owner.openers) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_FENCED, ini->owner.fenced) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_IO_TIMEOUT, min_t(u64, timeout_ms, U32_MAX)) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_ENCRYPT, !raftblk_net_is_plain(grp)) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_SECRET_NUMBER, raftblk_keys_number(k)) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_KEYS_VERSION, raftblk_keys_version(k)) ?:
	       put_cache(skb, grp) ?: put_shards(skb, s) ?: put_pool(skb, grp) ?:
	       raftblk_put_service(skb, grp) ?: put_stats(skb, grp, more) ?:
	       raftblk_put_latency(skb, RAFTBLK_A_VOLUME_WRITE_LATENCY, &grp->write_time);
}

/* Publishing the state */

void raftblk_report_publish(struct raftblk_group *grp)
{
	struct raftblk_report *r = &grp->report;
	u64 now = raftblk_now();

	if (raftblk_group_is_stopped(grp) ||
	    (!test_and_clear_bit(RAFTBLK_GRP_ASKED, &grp->flags) && now < raftblk_report_due(grp)))
		return;
	skb_trim(r->draft, 0);
	if (WARN_ON_ONCE(put_u64(r->draft, RAFTBLK_A_VOLUME_AS_OF, now) ?:
			 grp->ops->report(r->draft, grp, now)))
		return;
	r->at = now;
	r->round = grp->count[RAFTBLK_A_STATS_ROUNDS];
	spin_lock(&r->lock);
	swap(r->shown, r->draft);
	spin_unlock(&r->lock);
}

u64 raftblk_report_due(const struct raftblk_group *grp)
{
	const struct raftblk_report *r = &grp->report;

	return r->round == grp->count[RAFTBLK_A_STATS_ROUNDS] ? U64_MAX : r->at + REPORT_NS;
}

int raftblk_netlink_put_state(struct raftblk_group *grp, struct sk_buff *skb)
{
	struct raftblk_report *r = &grp->report;
	struct raftblk_silence silence;
	int err = -EMSGSIZE;

	/*
	 * Ask the worker to publish the present state, but do not wait for it.  This request gets
	 * the state that was published before.  Whoever needs a newer state can ask again.
	 */
	set_bit(RAFTBLK_GRP_ASKED, &grp->flags);
	raftblk_group_kick(grp);
	spin_lock(&r->lock);
	if (skb_tailroom(skb) >= r->shown->len) {
		skb_put_data(skb, r->shown->data, r->shown->len);
		err = 0;
	}
	spin_unlock(&r->lock);
	silence = grp->ops->silence(grp);
	if (!err && silence.has_log)
		err = nla_put_u32(skb, RAFTBLK_A_VOLUME_LOG_SILENT, silence.log_ms);
	return err ?: nla_put_u32(skb, RAFTBLK_A_VOLUME_DISK_SILENT, silence.disk_ms);
}
