/* SPDX-License-Identifier: GPL-2.0 */
/* Declarations that the files of the consensus share. */
#ifndef RAFTBLK_RAFT_INTERNAL_H
#define RAFTBLK_RAFT_INTERNAL_H

#include "raft.h"

#define RAFT_NEVER	(~0ULL)

/* raft.c */
struct raft_peer *raft_peer(struct raft *r, u32 id);
void raft_become_follower(struct raft *r, u64 now, u64 term, u32 leader);
void raft_become_leader(struct raft *r, u64 now);
void raft_vote_changed(struct raft *r, u64 now);
bool raft_may_campaign(const struct raft *r);
bool raft_is_witness(const struct raft *r);
bool raft_has_vote(const struct raft *r);
void raft_proof_check(struct raft *r);

/* The members, and a guest. */
static inline u32 raft_nr_peers(const struct raft *r)
{
	return r->config.nr + (r->guest ? 1 : 0);
}

/* Is this member in @slot?  Members have the same slot in config.member and in peer. */
static inline bool raft_is_self(const struct raft *r, u32 slot)
{
	return r->config.member[slot].id == r->id;
}

static inline bool raft_vote_is_durable(const struct raft *r)
{
	return r->vote_durable == r->vote_wanted;
}

/*
 * Return the time when this member stands for election if it hears from no leader.  It does not
 * stand while its vote is being written, because another candidate may be waiting for that vote.
 */
static inline u64 raft_election_due(const struct raft *r)
{
	if (!raft_vote_is_durable(r))
		return RAFT_NEVER;
	return r->election.needed ? r->election.first : r->election.at;
}

/* raft_election.c */
void raft_election_reset(struct raft *r, u64 now);
void raft_leader_heard(struct raft *r, u64 now, u32 leader);
void raft_campaign(struct raft *r, u64 now, bool transfer);
#define RAFT_CLAIM_NEEDED	1
#define RAFT_CLAIM_NEEDED_NEW	2
u8 raft_claims(const struct raft *r);
void raft_ask_rest(struct raft *r);
void raft_election_check(struct raft *r, u64 now);
void raft_receive_vote_req(struct raft *r, u64 now, const struct raftblk_msg *m);
void raft_receive_vote_resp(struct raft *r, u64 now, const struct raftblk_msg *m);
void raft_receive_timeout_now(struct raft *r, u64 now, const struct raftblk_msg *m);

/* raft_paxos.c: all that the rest of consensus knows of Paxos.  First for a voter ... */
struct raftblk_point raft_paxos_promise(const struct raft *r, const struct raftblk_msg *m);
void raft_receive_suffix_req(struct raft *r, u64 now, const struct raftblk_msg *m);
bool raft_paxos_gives(const struct raft *r, const struct raft_peer *p);
bool raft_paxos_poll_suffix(struct raft *r, u64 now, struct raft_peer *p, struct raftblk_msg *m);
/* ... and for a candidate */
void raft_paxos_begin(struct raft *r);
void raft_paxos_prepare(const struct raft *r, struct raftblk_msg *m);
bool raft_paxos_is_met(const struct raft *r, struct raftblk_point need);
bool raft_paxos_is_cut(const struct raft *r);
void raft_paxos_adopt(struct raft *r, u64 now);
bool raft_paxos_poll_request(struct raft *r, struct raft_peer *p, struct raftblk_msg *m);
void raft_receive_suffix(struct raft *r, u64 now, const struct raftblk_msg *m);
bool raft_paxos_gives_up(struct raft *r);

/* raft_follow.c */
bool raft_same_entry(struct raft *r, u64 index, u64 term, u32 mark);
bool raft_follow_entry(struct raft *r, u64 index, struct raftblk_entry *e);
void raft_commit_raise(struct raft *r, u64 commit);
void raft_receive_append(struct raft *r, u64 now, const struct raftblk_msg *m);
void raft_receive_heartbeat(struct raft *r, u64 now, const struct raftblk_msg *m);
u64 raft_ack_index(const struct raft *r);
bool raft_is_full(const struct raft *r);
/* Remove the entries from @index on. */
void raft_cut(struct raft *r, u64 index);

/* raft_lead.c */
/* Find out where the logs match, beginning with the entry before @next. */
void raft_lead_probe(struct raft_peer *p, u64 next);
int raft_append_own(struct raft *r, u64 now, const struct raftblk_entry *e, u64 *index);
void raft_lead_noop(struct raft *r, u64 now);
void raft_lead_commit(struct raft *r);
void raft_lead_tick(struct raft *r, u64 now);
void raft_receive_append_resp(struct raft *r, u64 now, const struct raftblk_msg *m);
void raft_receive_heartbeat_resp(struct raft *r, u64 now, const struct raftblk_msg *m);
void raft_name_previous(const struct raft *r, const struct raft_peer *p, struct raftblk_msg *m);
u16 raft_gather(struct raft *r, const struct raft_peer *p, u32 *bytes);
bool raft_lead_poll(struct raft *r, u64 now, struct raft_peer *p, struct raftblk_msg *m);

/* raft_quiet.c; the last two only while the group is quiet */
void raft_quiet_heartbeat(struct raft *r, u64 now, bool quiet);
void raft_quiet_tick(struct raft *r, u64 now);
u64 raft_quiet_deadline(const struct raft *r);

/* raft_read.c */
/* Compute the lease again: an answer to a heartbeat has come, or the members have changed. */
void raft_lease_renew(struct raft *r);
u64 raft_lease_ns(const struct raft *r);

/* raft_recall.c */
void raft_recall_init(struct raft *r, u64 now, u64 life);
/* Begin a new life.  As after a start, first ask the others what this member has promised. */
void raft_begin_anew(struct raft *r, u64 now, u64 life);
void raft_recall_ask(struct raft *r, struct raft_peer *p);
void raft_recall_tick(struct raft *r, u64 now);
void raft_recall_check_again(struct raft *r, u64 now, struct raft_peer *p);
u64 raft_recall_deadline(const struct raft *r);
void raft_receive_recall(struct raft *r, u64 now, const struct raftblk_msg *m);
bool raft_recall_poll(struct raft *r, u64 now, struct raft_peer *p, struct raftblk_msg *m);
void raft_promise_made(const struct raft *r, struct raft_peer *p);
void raft_promise_note(const struct raft *r, struct raft_peer *p, const struct raftblk_msg *m);

/* raft_stuck.c */
void raft_patience_reset(struct raft *r);
bool raft_lead_gives_up(struct raft *r, u64 now);
/* The peers to which a witness does not hand over yet, by their slots. */
u32 raft_passed_over(const struct raft *r, u64 now);
/* Do the other members that spoke lately have a majority without this one? */
bool raft_is_spare(const struct raft *r, u64 now);
/* Return which members have asked for votes lately.  Bit i: the member whose id is i modulo 32. */
u32 raft_askers(const struct raft *r, u64 now);
/* A follower says that these members have asked it for votes. */
void raft_askers_told(struct raft *r, u64 now, u32 mask);

/* raft_member.c */
void raft_peers_rebuild(struct raft *r, const struct raftblk_config *config);
void raft_config_step(struct raft *r, u64 now);
bool raft_is_whole(const struct raft_peer *p);

/* raft_witness.c */
/* The members have changed. */
void raft_witness_find(struct raft *r);
/* Does another member commit alone?  Then this member may lack committed entries. */
bool raft_leaves_lead_to_other(const struct raft *r);
/* Return the last entry that this leader may commit without a majority, or 0. */
u64 raft_alone_commit(const struct raft *r);
int raft_propose_alone(struct raft *r, u64 now, bool alone);
/* Return the last entry that the member in @slot may get now. */
u64 raft_send_limit(const struct raft *r, u32 slot);
bool raft_witness_skips(const struct raft *r, u32 slot);
/* The member in @slot, which may be this leader, has stored the log up to @index. */
void raft_copy_stored(struct raft *r, u64 now, u32 slot, u64 index);
/* This member has become leader. */
void raft_witness_begin(struct raft *r, u64 now);
void raft_witness_step(struct raft *r, u64 now);

#endif /* RAFTBLK_RAFT_INTERNAL_H */
