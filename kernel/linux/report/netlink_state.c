// SPDX-License-Identifier: GPL-2.0
/*
 * The state of a volume as netlink attributes.
 *
 * The worker writes the attributes, because only the worker may read the replica.  A request for
 * the state gets a copy of the last version.  So it never waits, even if the worker is busy.
 */
#include <net/netlink.h>

#include "../base/task.h"
#include "../base/volume.h"
#include "../net/net.h"
#include "netlink_state.h"

/* If a peer lacks more entries than this, do not add up their bytes: that would take too long. */
#define LAG_WALK_MAX	4096

/* How old the published state may be while something is happening. */
#define REPORT_NS	RAFTBLK_NSEC_PER_SEC

static_assert((int)RAFTBLK_MEMBER_FLAG_OLD == RAFTBLK_MEMBER_OLD);
static_assert((int)RAFTBLK_MEMBER_FLAG_NEW == RAFTBLK_MEMBER_NEW);
static_assert((int)RAFTBLK_MEMBER_FLAG_PROMOTE == RAFTBLK_MEMBER_PROMOTE);
static_assert((int)RAFTBLK_MEMBER_FLAG_WITNESS == RAFTBLK_MEMBER_WITNESS);
static_assert((int)RAFTBLK_MEMBER_FLAG_STAYS == RAFTBLK_MEMBER_STAYS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_SECTIONS == RAFTBLK_FEATURE_SECTIONS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_HISTORY == RAFTBLK_FEATURE_HISTORY);
static_assert((u64)RAFTBLK_FEATURE_FLAG_PAXOS == RAFTBLK_FEATURE_PAXOS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_WRITERS == RAFTBLK_FEATURE_WRITERS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_LOCKS == RAFTBLK_FEATURE_LOCKS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_KEYS == RAFTBLK_FEATURE_KEYS);
static_assert((u64)RAFTBLK_FEATURE_FLAG_HASHES == RAFTBLK_FEATURE_HASHES);
static_assert((u64)RAFTBLK_FEATURE_FLAG_GRACE == RAFTBLK_FEATURE_GRACE);

static int put_u64(struct sk_buff *skb, int attr, u64 value)
{
	/* PAD has the same number in every attribute set. */
	static_assert((int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_MEMBER_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_STATS_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_LATENCY_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_CATCHUP_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_VERIFY_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_FINDING_PAD);

	return nla_put_u64_64bit(skb, attr, value, RAFTBLK_A_VOLUME_PAD);
}

static int put_address(struct sk_buff *skb, int attr, const struct raftblk_addr *addr)
{
	struct nlattr *nest = nla_nest_start(skb, attr);

	if (!nest ||
	    nla_put(skb, RAFTBLK_A_ADDRESS_IP, addr->family == 6 ? 16 : 4, addr->ip) ||
	    nla_put_u16(skb, RAFTBLK_A_ADDRESS_PORT, addr->port))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* Add what every member knows about member @m. */
static int put_known(struct sk_buff *skb, const struct raftblk_member *m)
{
	return nla_put_u32(skb, RAFTBLK_A_MEMBER_ID, m->id) ?:
	       nla_put_u32(skb, RAFTBLK_A_MEMBER_FLAGS, m->flags) ?:
	       put_address(skb, RAFTBLK_A_MEMBER_ADDRESS, &m->addr) ?:
	       nla_put(skb, RAFTBLK_A_MEMBER_INCARNATION, sizeof(m->incarnation), m->incarnation) ?:
	       (m->replaces ? nla_put_u32(skb, RAFTBLK_A_MEMBER_REPLACES, m->replaces) : 0);
}

/*
 * Set @bytes to the length of the payloads of all entries after @match.  If there are more than
 * LAG_WALK_MAX entries, use the space that they take in the ring as an estimate.  Return false if
 * the log no longer has all of these entries.
 */
static bool lag_bytes(struct raftblk_log *log, u64 match, u64 *bytes)
{
	u64 index = match + 1;

	if (index < log->first)
		return false;
	if (log->last - match > LAG_WALK_MAX && index <= log->staged) {
		*bytes = (log->tail_pos - raftblk_log_entry(log, index)->rec_pos) << 9;
		return true;
	}
	for (*bytes = 0; index <= log->last; index++)
		*bytes += raftblk_log_entry(log, index)->bytes;
	return true;
}

/* Add what only the leader knows about a member. */
static int put_progress(struct sk_buff *skb, struct raftblk_replica *rep, u32 slot)
{
	const struct raft_peer *p = &rep->raft.peer[slot];
	bool self = rep->raft.config.member[slot].id == rep->raft.id;
	u64 match = min(p->match, rep->log.last);
	u64 bytes;

	if (!self && (nla_put_u32(skb, RAFTBLK_A_MEMBER_PROGRESS, p->progress) ||
		      nla_put_u8(skb, RAFTBLK_A_MEMBER_INCOMPLETE, p->incomplete)))
		return -EMSGSIZE;
	if (self)
		match = rep->log.durable;
	if (put_u64(skb, RAFTBLK_A_MEMBER_MATCH, match))
		return -EMSGSIZE;
	if (!raft_lag_is_known(&rep->raft, slot))
		return 0;
	if (put_u64(skb, RAFTBLK_A_MEMBER_LAG, rep->log.last - match) ||
	    put_u64(skb, RAFTBLK_A_MEMBER_LAG_TIME,
		    div_u64(raft_lag_ns(&rep->raft, raftblk_now(), slot), RAFTBLK_NSEC_PER_MSEC)))
		return -EMSGSIZE;
	return lag_bytes(&rep->log, match, &bytes) ?
	       put_u64(skb, RAFTBLK_A_MEMBER_LAG_BYTES, bytes) : 0;
}

static int put_catchup(struct sk_buff *skb, int attr, const struct raftblk_catchup_progress *p)
{
	struct nlattr *nest = nla_nest_start(skb, attr);
	u64 chunk = (u64)p->chunk_sectors << 9;

	if (!nest || nla_put_u32(skb, RAFTBLK_A_CATCHUP_SOURCE, p->source) ||
	    put_u64(skb, RAFTBLK_A_CATCHUP_DONE, p->done * chunk) ||
	    put_u64(skb, RAFTBLK_A_CATCHUP_TOTAL, (p->done + p->left) * chunk) ||
	    put_u64(skb, RAFTBLK_A_CATCHUP_RECEIVED, p->bytes) ||
	    (p->rate_known && put_u64(skb, RAFTBLK_A_CATCHUP_RATE, p->rate)) ||
	    (p->left_ms && put_u64(skb, RAFTBLK_A_CATCHUP_LEFT_MS, p->left_ms)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* Add what the leader has said about a member. */
static int put_told(struct sk_buff *skb, const struct raftblk_member_health *h, bool self)
{
	if (!self && nla_put_u8(skb, RAFTBLK_A_MEMBER_INCOMPLETE, h->incomplete))
		return -EMSGSIZE;
	if (h->lag_known && (put_u64(skb, RAFTBLK_A_MEMBER_LAG, h->lag) ||
			     put_u64(skb, RAFTBLK_A_MEMBER_LAG_TIME, h->lag_ms)))
		return -EMSGSIZE;
	return 0;
}

static int put_health(struct sk_buff *skb, const struct raftblk_member_health *h)
{
	if (h->away && put_u64(skb, RAFTBLK_A_MEMBER_AWAY,
			       div_u64(raftblk_now() - h->since, RAFTBLK_NSEC_PER_MSEC)))
		return -EMSGSIZE;
	return h->progress.incomplete ?
	       put_catchup(skb, RAFTBLK_A_MEMBER_CATCHUP, &h->progress) : 0;
}

static int put_release(struct sk_buff *skb, int attr, u32 release)
{
	char text[sizeof("65535.65535")];

	snprintf(text, sizeof(text), RAFTBLK_RELEASE_FORMAT, RAFTBLK_RELEASE_PARTS(release));
	return nla_put_string(skb, attr, text);
}

static int put_offer(struct sk_buff *skb, const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_offer *o = raftblk_feature_offer(rep, id);

	if (id == rep->raft.id)
		return put_u64(skb, RAFTBLK_A_MEMBER_OFFERED_FEATURES, rep->params.features);
	return o ? put_u64(skb, RAFTBLK_A_MEMBER_OFFERED_FEATURES, o->features) : 0;
}

/* Before there is a keyring, show the key with which the member has connected. */
static int put_public_key(struct sk_buff *skb, const struct raftblk_volume *vol, u32 id)
{
	const struct raftblk_replica *rep = vol->replica;
	const struct raftblk_offer *o = rep ? raftblk_feature_offer(rep, id) : NULL;
	const u8 *key = raftblk_keys_of(raftblk_node_keys(vol->ini), id);

	if (rep && id == rep->raft.id)
		key = rep->params.public_key;
	else if (!key && o && raftblk_key_is_set(o->public_key))
		key = o->public_key;
	return key ? nla_put(skb, RAFTBLK_A_MEMBER_PUBLIC_KEY, RAFTBLK_KEY_LEN, key) : 0;
}

static int put_connection(struct sk_buff *skb, struct raftblk_volume *vol, u32 slot)
{
	u64 heard_at = vol->replica ? vol->replica->raft.peer[slot].recall.spoke_at : 0;
	struct raftblk_net_stat st = {};
	u64 now = raftblk_now();

	raftblk_net_stat(vol, slot, &st);
	if (heard_at && heard_at <= now &&
	    put_u64(skb, RAFTBLK_A_MEMBER_HEARD, div_u64(now - heard_at, RAFTBLK_NSEC_PER_MSEC)))
		return -EMSGSIZE;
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
	    (st.runs_at.family && put_address(skb, RAFTBLK_A_MEMBER_RUNS_AT, &st.runs_at)) ||
	    (st.copy_at.family && put_address(skb, RAFTBLK_A_MEMBER_COPY_AT, &st.copy_at)))
		return -EMSGSIZE;
	return 0;
}

static int put_troubles(struct sk_buff *skb, const struct raftblk_config *config,
			const struct raftblk_member_facts *m)
{
	int err = nla_put_u32(skb, RAFTBLK_A_MEMBER_TROUBLES, m->troubles);
	u32 i;

	for (i = 0; i < config->nr && !err; i++)
		if (m->unheard & (1U << i))
			err = nla_put_u32(skb, RAFTBLK_A_MEMBER_UNHEARD_ID, config->member[i].id);
	return err;
}

/* A member that has stopped no longer follows the log, but the leader tells it its own row. */
static int put_rights(struct sk_buff *skb, const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_writer *w = raftblk_writers_find(&rep->writers, id);

	if (id == rep->raft.id)
		w = &rep->ini.stream.row;
	else if (rep->fault)
		return 0;
	return nla_put_u8(skb, RAFTBLK_A_MEMBER_WRITES, raftblk_writer_writes(w)) ?:
	       nla_put_u8(skb, RAFTBLK_A_MEMBER_FENCED, raftblk_writer_is_banned(w));
}

static int put_member(struct sk_buff *skb, struct raftblk_volume *vol, u32 slot,
		      const struct raftblk_facts *facts)
{
	struct raftblk_replica *rep = vol->replica;
	const struct raftblk_member *m = &vol->ini->config->member[slot];
	const struct raftblk_member_health *h = rep ? raftblk_health_find(rep, m->id) : NULL;
	const struct raftblk_addr *listen = &vol->super.listen;
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_MEMBER);
	bool leads = rep && rep->raft.role == RAFT_LEADER;
	bool self = m->id == vol->ini->id;

	if (!nest || put_known(skb, m) || nla_put_u8(skb, RAFTBLK_A_MEMBER_SELF, self) ||
	    (rep && (put_offer(skb, rep, m->id) || put_rights(skb, rep, m->id))) ||
	    put_public_key(skb, vol, m->id) ||
	    (leads && put_progress(skb, rep, slot)) ||
	    (h && !leads && put_told(skb, h, self)) ||
	    (h && !self && put_health(skb, h)) ||
	    put_troubles(skb, vol->ini->config, &facts->member[slot]) ||
	    (self && !raftblk_addr_same(listen, &m->addr) &&
	     put_address(skb, RAFTBLK_A_MEMBER_RUNS_AT, listen)) ||
	    (!self && put_connection(skb, vol, slot)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static u64 size_of(const struct raftblk_volume *vol)
{
	if (!vol->super.shard)
		return raftblk_ini_sectors(vol->ini);
	return vol->client ? le64_to_cpu(vol->client->view.sectors) : vol->ini->size;
}

static int put_identity(struct sk_buff *skb, const struct raftblk_volume *vol)
{
	const struct raftblk_super *s = &vol->super;
	const struct raftblk_replica *rep = vol->replica;

	return nla_put_string(skb, RAFTBLK_A_VOLUME_NAME, s->name) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_MINOR, vol->minor) ?:
	       nla_put(skb, RAFTBLK_A_VOLUME_UUID, sizeof(s->uuid), s->uuid) ?:
	       nla_put_string(skb, RAFTBLK_A_VOLUME_PATH, vol->path) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_SIZE, size_of(vol) << 9) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_BLOCK_SIZE, s->block_size) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_NODE_ID, s->node_id) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_LOG_SIZE,
		       vol->lower ? s->ring_sectors << 9 : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_FEATURES, vol->ini->features) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_OFFERED_FEATURES,
		       rep ? rep->params.features : RAFTBLK_FEATURES);
}

static int put_log_device(struct sk_buff *skb, const struct raftblk_volume *vol)
{
	if (!vol->log_path)
		return 0;
	return nla_put_string(skb, RAFTBLK_A_VOLUME_LOG_PATH, vol->log_path) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_LOG_FAILED,
			  vol->replica->fault && vol->log_failed);
}

static int put_notice(struct sk_buff *skb, const struct raftblk_replica *rep)
{
	struct raftblk_notice n;

	if (!raftblk_sections_notice(&rep->applied.sections, rep->ini.owner.committed.token, &n))
		return 0;
	return nla_put_u32(skb, RAFTBLK_A_VOLUME_OWNER_WAIT, n.wait_ms) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_OWNER_READY, n.ready);
}

static int put_keys(struct sk_buff *skb, const struct raftblk_volume *vol)
{
	const struct raftblk_replica *rep = vol->replica;
	const struct raftblk_disk_keys *k = raftblk_node_keys(vol->ini);

	return nla_put_u8(skb, RAFTBLK_A_VOLUME_ENCRYPT, !raftblk_keys_are_plain(k)) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_SECRET_NUMBER, raftblk_keys_number(k)) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_KEYS_VERSION, raftblk_keys_version(k)) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_KEYS_CHANGING,
			  rep && raftblk_replica_keys_change(rep));
}

static int put_locks(struct sk_buff *skb, const struct raftblk_replica *rep)
{
	struct raftblk_lock l;
	struct nlattr *nest;
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_LOCKS; i++) {
		if (!raftblk_lock_at(&rep->applied.sections, i, &l))
			continue;
		nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_LOCK);
		if (!nest || nla_put_string(skb, RAFTBLK_A_LOCK_NAME, l.name) ||
		    nla_put_u32(skb, RAFTBLK_A_LOCK_NODE_ID, l.node) ||
		    put_u64(skb, RAFTBLK_A_LOCK_TOKEN, l.token))
			return -EMSGSIZE;
		nla_nest_end(skb, nest);
	}
	return 0;
}

/* A client has no consensus and no log, but the same attributes. */
static int put_consensus(struct sk_buff *skb, const struct raftblk_volume *vol,
			 const struct raftblk_facts *facts)
{
	const struct raftblk_replica *rep = vol->replica;
	const struct raft *r = rep ? &rep->raft : NULL;
	u64 now = raftblk_now();

	return nla_put_u32(skb, RAFTBLK_A_VOLUME_ROLE, r ? r->role : RAFT_FOLLOWER) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_TERM, r ? r->term : 0) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LEADER, raftblk_node_contact(vol->ini).leader) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_QUORUM, facts->quorum) ?:
	       (facts->far_leader ?
		nla_put_u32(skb, RAFTBLK_A_VOLUME_FAR_LEADER, facts->far_leader) : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_ELECTING, facts->electing_ms) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LEADERS_LOST, facts->leaders_lost) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_WAITING, r ? raftblk_replica_waiting_ms(rep) : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_LEADS_UNTIL, r ? raft_leads_until(r, now) : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_PROOF, r ? r->proof.index : 0) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_BEHIND, r && r->follow.behind) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_WAITS_FOR_DATA, facts->waits_for_data) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_CONFIG_INDEX, vol->ini->config->index) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_OWNER, vol->ini->owner.committed.node) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_OWNER_TOKEN, vol->ini->owner.committed.token) ?:
	       (rep ? put_notice(skb, rep) : 0) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_SHARED, vol->ini->stream.shared) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_DISKLESS,
			  (!rep || rep->diskless) && !vol->ini->removed) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_OPENERS, vol->ini->owner.openers) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_FENCED, vol->ini->owner.fenced) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_REMOVED, facts->removed) ?:
	       nla_put_s32(skb, RAFTBLK_A_VOLUME_FAULT, facts->fault ? rep->fault : 0);
}

static int put_log(struct sk_buff *skb, const struct raftblk_volume *vol)
{
	const struct raftblk_replica *rep = vol->replica;
	const struct raftblk_client *c = vol->client;
	u64 timeout_ms = div_u64(vol->ini->params.io_timeout_ns, RAFTBLK_NSEC_PER_MSEC);
	u32 usage = rep ? raftblk_log_usage(&rep->log) : 0;

	return put_u64(skb, RAFTBLK_A_VOLUME_COMMIT, rep ? rep->raft.commit : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_APPLIED, rep ? rep->applied.index : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_FIRST, rep ? rep->log.first : 1) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_LAST, rep ? rep->log.last : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_DURABLE, rep ? rep->log.durable : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_CHECKPOINT, rep ? rep->ckpt.applied.index : 0) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LOG_USAGE, usage) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_IO_TIMEOUT, min_t(u64, timeout_ms, U32_MAX)) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_QUORUM_READS,
			  rep ? rep->raft.params.quorum_reads : c->quorum_reads) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_ELECTION, rep && rep->raft.params.paxos ?
			   RAFTBLK_ELECTION_PAXOS : RAFTBLK_ELECTION_RAFT) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_RATE_MIN, rep ? rep->params.rate_min : c->rate_min) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_RATE_MAX, rep ? rep->params.rate_max : c->rate_max) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_EXTENT_SIZE,
			   rep ? rep->vmap->extent_sectors << 9 : 0);
}

static int put_finding(struct sk_buff *skb, const struct raftblk_verify_finding *f)
{
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VERIFY_FINDING);

	if (!nest || nla_put_u32(skb, RAFTBLK_A_FINDING_NODE_ID, f->node) ||
	    put_u64(skb, RAFTBLK_A_FINDING_OFFSET, f->sector << 9) ||
	    put_u64(skb, RAFTBLK_A_FINDING_BYTES, (u64)f->nsect << 9) ||
	    nla_put_u8(skb, RAFTBLK_A_FINDING_MENDED, f->mended))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* Add the progress or the result of verify, if it has run since this member came up. */
static int put_verify(struct sk_buff *skb, const struct raftblk_replica *rep)
{
	const struct raftblk_verify *v = &rep->verify;
	struct raftblk_verify_progress p;
	struct nlattr *nest;
	u64 chunk;
	u32 i;

	if (!v->ctx)
		return 0;
	raftblk_replica_verify_progress(rep, &p);
	chunk = (u64)p.chunk_sectors << 9;
	nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_VERIFY);
	if (!nest || nla_put_u8(skb, RAFTBLK_A_VERIFY_RUNNING, p.running) ||
	    nla_put_s32(skb, RAFTBLK_A_VERIFY_STATUS, v->status) ||
	    put_u64(skb, RAFTBLK_A_VERIFY_DONE, p.done * chunk) ||
	    put_u64(skb, RAFTBLK_A_VERIFY_TOTAL, p.total * chunk) ||
	    put_u64(skb, RAFTBLK_A_VERIFY_DIFFER, v->differ) ||
	    put_u64(skb, RAFTBLK_A_VERIFY_MENDED, v->mended) ||
	    put_u64(skb, RAFTBLK_A_VERIFY_SKIPPED, v->skipped * chunk) ||
	    put_u64(skb, RAFTBLK_A_VERIFY_IN_PART, v->left_out * chunk) ||
	    put_u64(skb, RAFTBLK_A_VERIFY_METADATA_DAMAGED,
		    rep->scrub.count.damaged - v->scrubbed.damaged) ||
	    put_u64(skb, RAFTBLK_A_VERIFY_METADATA_MENDED,
		    rep->scrub.count.mended - v->scrubbed.mended) ||
	    (!p.running && put_u64(skb, RAFTBLK_A_VERIFY_ENDED,
				   div_u64(raftblk_now() - v->ended_at, RAFTBLK_NSEC_PER_MSEC))))
		return -EMSGSIZE;
	for (i = 0; i < v->nr_findings; i++)
		if (put_finding(skb, &v->finding[i]))
			return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_stats(struct sk_buff *skb, const struct raftblk_volume *vol)
{
	const struct raftblk_replica *rep = vol->replica;
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_STATS);
	/* What others count: reads past the worker, and repairs by the core. */
	const u64 more[RAFTBLK_A_STATS_MAX + 1] = {
		[RAFTBLK_A_STATS_READS] = atomic64_read(&vol->direct_reads),
		[RAFTBLK_A_STATS_READ_BYTES] = atomic64_read(&vol->direct_read_bytes),
		[RAFTBLK_A_STATS_REPAIRED] = rep ? rep->repair.blocks : 0,
		[RAFTBLK_A_STATS_REPAIR_FAILED] = rep ? rep->repair.failed : 0,
		[RAFTBLK_A_STATS_METADATA_DAMAGED] = rep ? rep->scrub.count.damaged : 0,
		[RAFTBLK_A_STATS_METADATA_MENDED] = rep ? rep->scrub.count.mended : 0,
	};
	u32 i;

	if (!nest)
		return -EMSGSIZE;
	for (i = RAFTBLK_A_STATS_PAD + 1; i <= RAFTBLK_A_STATS_MAX; i++) {
		if (put_u64(skb, i, vol->count[i] + more[i]))
			return -EMSGSIZE;
	}
	nla_nest_end(skb, nest);
	return 0;
}

static int put_latency(struct sk_buff *skb, int attr, const struct raftblk_latency *l)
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

static int put_state(struct sk_buff *skb, struct raftblk_volume *vol, u64 now)
{
	const struct raftblk_replica *rep = vol->replica;
	struct raftblk_catchup_progress own = { };
	struct raftblk_facts facts;
	u32 i;

	if (rep) {
		raftblk_replica_facts(rep, now, &facts);
		raftblk_replica_progress(rep, now, &own);
	} else {
		memset(&facts, 0, sizeof(facts));
		facts.quorum = vol->client->leader;
		facts.electing_ms = raftblk_report_leaderless_ms(vol, now);
		facts.removed = vol->ini->removed;
	}
	if (put_identity(skb, vol) || put_log_device(skb, vol) ||
	    nla_put_u8(skb, RAFTBLK_A_VOLUME_WRITES_ONCE, raftblk_super_writes_once(&vol->super)) ||
	    put_u64(skb, RAFTBLK_A_VOLUME_AS_OF, now) ||
	    put_consensus(skb, vol, &facts) || put_log(skb, vol) ||
	    put_u64(skb, RAFTBLK_A_VOLUME_LOST_BLOCKS,
		    rep ? raftblk_lost_count(&rep->lost.list) : 0) ||
	    (own.incomplete && put_catchup(skb, RAFTBLK_A_VOLUME_CATCHUP, &own)) ||
	    (rep && (put_verify(skb, rep) || put_locks(skb, rep))) || put_keys(skb, vol) ||
	    raftblk_netlink_put_clients(skb, vol) || put_stats(skb, vol) ||
	    put_latency(skb, RAFTBLK_A_VOLUME_WRITE_LATENCY, &vol->write_time) ||
	    put_latency(skb, RAFTBLK_A_VOLUME_LOG_LATENCY, &vol->log_time) ||
	    (rep && rep->raft.recall.superseded &&
	     put_address(skb, RAFTBLK_A_VOLUME_ELSEWHERE, raftblk_net_elsewhere(vol))))
		return -EMSGSIZE;
	/* The peers of a shard's client are the members of the root. */
	for (i = 0; i < vol->ini->config->nr && (vol->lower || !vol->root); i++) {
		if (put_member(skb, vol, i, &facts))
			return -EMSGSIZE;
	}
	return 0;
}

/* Publishing the state */

void raftblk_report_publish(struct raftblk_volume *vol)
{
	struct raftblk_report *r = vol->report;
	u64 now = raftblk_now();

	if (raftblk_volume_is_stopped(vol) ||
	    (!test_and_clear_bit(RAFTBLK_VOL_ASKED, &vol->flags) && now < raftblk_report_due(vol)))
		return;
	skb_trim(r->draft, 0);
	if (WARN_ON_ONCE(put_state(r->draft, vol, now)))
		return;
	r->at = now;
	r->round = vol->count[RAFTBLK_A_STATS_ROUNDS];
	spin_lock(&r->lock);
	swap(r->shown, r->draft);
	spin_unlock(&r->lock);
}

u64 raftblk_report_due(const struct raftblk_volume *vol)
{
	const struct raftblk_report *r = vol->report;

	return r->round == vol->count[RAFTBLK_A_STATS_ROUNDS] ? U64_MAX : r->at + REPORT_NS;
}

int raftblk_netlink_put_state(struct raftblk_volume *vol, struct sk_buff *skb)
{
	struct raftblk_report *r = vol->report;
	int err = -EMSGSIZE;

	/*
	 * Ask the worker to publish the present state, but do not wait for it.  This request gets
	 * the state that was published before.  Whoever needs a newer state can ask again.
	 */
	set_bit(RAFTBLK_VOL_ASKED, &vol->flags);
	raftblk_volume_kick(vol);
	spin_lock(&r->lock);
	if (skb_tailroom(skb) >= r->shown->len) {
		skb_put_data(skb, r->shown->data, r->shown->len);
		err = 0;
	}
	spin_unlock(&r->lock);
	if (!err && vol->log_path)
		err = nla_put_u32(skb, RAFTBLK_A_VOLUME_LOG_SILENT, raftblk_volume_log_silent(vol));
	return err ?: nla_put_u32(skb, RAFTBLK_A_VOLUME_DISK_SILENT,
				  raftblk_volume_disk_silent(vol));
}
