// SPDX-License-Identifier: GPL-2.0
/* The attributes of a member: its consensus and log, and what it knows of the others. */
#include "../base/copy.h"
#include "../net/net.h"
#include "netlink_put.h"

/* If a peer lacks more entries than this, do not add up their bytes: that would take too long. */
#define LAG_WALK_MAX	4096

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
	u32 progress = p->progress;
	u64 bytes;

	if (progress == RAFT_BEHIND && !raft_needs_catchup(&rep->raft, slot))
		progress = RAFT_PROBE;
	if (!self && (nla_put_u32(skb, RAFTBLK_A_MEMBER_PROGRESS, progress) ||
		      nla_put_u8(skb, RAFTBLK_A_MEMBER_INCOMPLETE,
				 raft_catches_up(&rep->raft, slot))))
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

static int put_offer(struct sk_buff *skb, const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_offer *o = raftblk_feature_offer(rep, id);

	if (id == rep->raft.id)
		return put_u64(skb, RAFTBLK_A_MEMBER_OFFERED_FEATURES, rep->params.features);
	return o ? put_u64(skb, RAFTBLK_A_MEMBER_OFFERED_FEATURES, o->features) : 0;
}

static int put_troubles(struct sk_buff *skb, const struct raftblk_config *config,
			const struct raftblk_copy_facts *m)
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

/* @c is NULL in a pool. */
static int put_client(struct sk_buff *skb, struct raftblk_copy *copy, u32 id,
		      const struct raftblk_disk_client *c)
{
	const struct raftblk_replica *rep = &copy->replica;
	const struct raftblk_writer *w = raftblk_writers_find(&rep->writers, id);
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_CLIENT);

	if (!nest || nla_put_u32(skb, RAFTBLK_A_CLIENT_ID, id) ||
	    (c ? nla_put_string(skb, RAFTBLK_A_CLIENT_NAME,
				raftblk_client_name_ok(c->name) ? c->name : "?") :
		 raftblk_put_user_name(skb, RAFTBLK_A_CLIENT_NAME, &copy->grp, id)) ||
	    (c && raftblk_key_is_set(c->key) &&
	     nla_put(skb, RAFTBLK_A_CLIENT_PUBLIC_KEY, sizeof(c->key), c->key)) ||
	    nla_put_u8(skb, RAFTBLK_A_CLIENT_CONNECTED,
		       raftblk_net_reaches(rep, id, RAFTBLK_CONN_ANY)) ||
	    nla_put_u8(skb, RAFTBLK_A_CLIENT_WRITES, raftblk_writer_writes(w)) ||
	    nla_put_u8(skb, RAFTBLK_A_CLIENT_FENCED, raftblk_writer_is_banned(w)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* In a pool, any machine may use the volume without a copy.  Show those that do, or are fenced. */
static int put_if_seen(struct sk_buff *skb, struct raftblk_copy *copy, u32 id)
{
	const struct raftblk_writer *w = raftblk_writers_find(&copy->replica.writers, id);

	return raftblk_writer_writes(w) || raftblk_writer_is_banned(w) ||
	       raftblk_net_reaches(&copy->replica, id, RAFTBLK_CONN_ANY) ?
	       put_client(skb, copy, id, NULL) : 0;
}

static int put_clients(struct sk_buff *skb, struct raftblk_copy *copy)
{
	const struct raftblk_roster *r = &copy->replica.ini.roster;
	const struct raftblk_disk_client *c;
	int err = 0;
	u32 i;

	raftblk_for_each(c, raftblk_sections_clients(&copy->replica.applied.sections)->client)
		if (!err && c->id)
			err = put_client(skb, copy, le32_to_cpu(c->id), c);
	if (!copy->grp.vol->pool)
		return err;
	for (i = 0; !err && i < RAFTBLK_MAX_CLIENTS; i++)
		if (r->client[i])
			err = put_if_seen(skb, copy, r->client[i]);
	for (i = 0; !err && i < r->machines.nr; i++)
		err = put_if_seen(skb, copy, RAFTBLK_MACHINE_IDS + r->machines.member[i].id);
	return err;
}

/* Before there is a keyring, show the key with which the member has connected. */
static const u8 *public_key(const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_offer *o = raftblk_feature_offer(rep, id);
	const u8 *key = raftblk_keys_of(raftblk_replica_keys(rep), id);

	if (id == rep->raft.id)
		return rep->params.public_key;
	return !key && o && raftblk_key_is_set(o->public_key) ? o->public_key : key;
}

static int put_member(struct sk_buff *skb, struct raftblk_copy *copy, u32 slot,
		      const struct raftblk_facts *facts)
{
	struct raftblk_replica *rep = &copy->replica;
	const struct raftblk_member *m = &rep->raft.config.member[slot];
	u32 id = m->id;
	const struct raftblk_member_health *h = raftblk_health_find(rep, id);
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_MEMBER);
	u64 heard_at = rep->raft.peer[slot].recall.spoke_at, now = raftblk_now();
	bool leads = rep->raft.role == RAFT_LEADER, self = id == rep->raft.id;
	struct raftblk_alone alone = raftblk_replica_alone(rep);

	if (!nest || raftblk_put_member(skb, &copy->grp, m, public_key(rep, id)) ||
	    put_offer(skb, rep, id) || put_rights(skb, rep, id) ||
	    (leads && put_progress(skb, rep, slot)) ||
	    (h && !leads && put_told(skb, h, self)) ||
	    (h && !self && put_health(skb, h)) ||
	    (h && h->rests && nla_put_u8(skb, RAFTBLK_A_MEMBER_RESTS, 1)) ||
	    (alone.id == id && put_u64(skb, RAFTBLK_A_MEMBER_ALONE_SINCE, alone.since)) ||
	    put_troubles(skb, &rep->raft.config, &facts->member[slot]) ||
	    (!self && heard_at && heard_at <= now &&
	     put_u64(skb, RAFTBLK_A_MEMBER_HEARD, div_u64(now - heard_at, RAFTBLK_NSEC_PER_MSEC))))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_devices(struct sk_buff *skb, const struct raftblk_copy *copy)
{
	u64 failed_write = atomic64_read(&copy->failed_write);

	if (failed_write && put_u64(skb, RAFTBLK_A_VOLUME_FAILED_WRITE, (failed_write - 1) << 9))
		return -EMSGSIZE;
	if (nla_put_string(skb, RAFTBLK_A_VOLUME_PATH, copy->path) ||
	    put_u64(skb, RAFTBLK_A_VOLUME_LOG_SIZE, copy->grp.super.ring_sectors << 9) ||
	    raftblk_put_latency(skb, RAFTBLK_A_VOLUME_LOG_LATENCY, &copy->log_time))
		return -EMSGSIZE;
	if (!copy->log_path)
		return 0;
	return nla_put_string(skb, RAFTBLK_A_VOLUME_LOG_PATH, copy->log_path) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_LOG_FAILED,
			  copy->replica.fault && copy->log_failed);
}

static int put_consensus(struct sk_buff *skb, const struct raftblk_replica *rep,
			 const struct raftblk_facts *facts)
{
	const struct raft *r = &rep->raft;

	return nla_put_u32(skb, RAFTBLK_A_VOLUME_ROLE, r->role) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_TERM, r->term) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_QUORUM, facts->quorum) ?:
	       (facts->far_leader ?
		nla_put_u32(skb, RAFTBLK_A_VOLUME_FAR_LEADER, facts->far_leader) : 0) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_ELECTING, facts->electing_ms) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LEADERS_LOST, facts->leaders_lost) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_WAITING, raftblk_replica_waiting_ms(rep)) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_LEADS_UNTIL, raft_leads_until(r, raftblk_now())) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_PROOF, r->proof.index) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_RECALLING, !r->recall.sure) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_SET_BACK, r->recall.olders) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_BEHIND, raftblk_replica_is_behind(rep)) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_WAITS_FOR_DATA, facts->waits_for_data) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_DISKLESS, raftblk_move_is_due(&rep->ini) ||
			  (rep->diskless && !rep->ini.removed)) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_REMOVED,
			  raftblk_copy_is(facts->own, RAFTBLK_IS_REMOVED)) ?:
	       nla_put_s32(skb, RAFTBLK_A_VOLUME_FAULT, rep->fault) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_KEYS_CHANGING, raftblk_replica_keys_change(rep));
}

static int put_log(struct sk_buff *skb, const struct raftblk_replica *rep)
{
	return put_u64(skb, RAFTBLK_A_VOLUME_COMMIT, rep->raft.commit) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_APPLIED, rep->applied.index) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_FIRST, rep->log.first) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_LAST, rep->log.last) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_DURABLE, rep->log.durable) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_CHECKPOINT, rep->ckpt.applied.index) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LOG_USAGE, raftblk_log_usage(&rep->log)) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_QUORUM_READS, rep->raft.params.quorum_reads) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_ELECTION, rep->raft.params.paxos ?
			   RAFTBLK_ELECTION_PAXOS : RAFTBLK_ELECTION_RAFT) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_RATE_MIN, rep->params.rate_min) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_RATE_MAX, rep->params.rate_max) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_EXTENT_SIZE, rep->vmap->extent_sectors << 9) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_DATA_GENERATION,
		       raftblk_replica_data_generation(rep)) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_LOST_BLOCKS, raftblk_lost_count(&rep->lost.list)) ?:
	       (rep->lost.list.nr ? put_u64(skb, RAFTBLK_A_VOLUME_FIRST_LOST,
					    raftblk_replica_first_lost(rep) << 9) : 0);
}

int raftblk_copy_report(struct sk_buff *skb, struct raftblk_group *grp, u64 now)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);
	const struct raftblk_replica *rep = &copy->replica;
	const u64 more[RAFTBLK_A_STATS_MAX + 1] = {
		[RAFTBLK_A_STATS_READS] = atomic64_read(&copy->direct_reads),
		[RAFTBLK_A_STATS_READ_BYTES] = atomic64_read(&copy->direct_read_bytes),
		[RAFTBLK_A_STATS_REPAIRED] = rep->repair.blocks,
		[RAFTBLK_A_STATS_REPAIR_FAILED] = rep->repair.failed,
		[RAFTBLK_A_STATS_METADATA_DAMAGED] = rep->scrub.count.damaged,
		[RAFTBLK_A_STATS_METADATA_MENDED] = rep->scrub.count.mended,
	};
	struct raftblk_catchup_progress own = { };
	struct raftblk_facts facts;
	u32 i;

	raftblk_replica_facts(rep, now, &facts);
	raftblk_replica_progress(rep, now, &own);
	if (raftblk_put_group(skb, grp, rep->ini.size, more) || put_devices(skb, copy) ||
	    put_consensus(skb, rep, &facts) || put_log(skb, rep) ||
	    (own.incomplete && put_catchup(skb, RAFTBLK_A_VOLUME_CATCHUP, &own)) ||
	    put_verify(skb, rep) || put_locks(skb, rep) || put_clients(skb, copy) ||
	    (rep->raft.recall.superseded &&
	     raftblk_put_address(skb, RAFTBLK_A_VOLUME_ELSEWHERE, raftblk_net_elsewhere(grp))))
		return -EMSGSIZE;
	for (i = 0; i < rep->raft.config.nr; i++)
		if (put_member(skb, copy, i, &facts))
			return -EMSGSIZE;
	return 0;
}
