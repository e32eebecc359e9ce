/* SPDX-License-Identifier: GPL-2.0 */
/* A client: an initiator, and its view of the members.  See Documentation/internals/clients.md. */
#ifndef RAFTBLK_CORE_CLIENT_H
#define RAFTBLK_CORE_CLIENT_H

#include "initiator.h"

/**
 * struct raftblk_client - a machine that uses a group, and is no member
 * @life: see raftblk_life(); it began at @began_at
 * @peers: whom the caller dials.  In a group that borrows, these are the members of the root,
 *	because any of those machines may have a copy.  @peers_gen counts the changes
 * @keys: their public keys
 * @leader: the peer that answers the wishes, or 0
 * @view, @config: the newest view, and its configuration.  Both are zeros if there was none
 * @leads: the peer that has sent that view as the leader of @term; 0: it has stopped leading, or
 *	has not sent a view on its present connection
 * @search_at: when to raise ini.searches, if no leader answers until then; 0: one answers
 * @quorum_reads, @rate_min, @rate_max: a client takes and shows these settings, to no effect
 * @stored: the settings that the configuration had last
 * @awaits_device: see raftblk_client_await_device()
 * @own_follows: in a pool: the last view of this machine's copy has said that it can read
 * @incoming: work space
 */
struct raftblk_client {
	struct raftblk_initiator ini;
	u64 life;
	u64 began_at;
	struct raftblk_config peers;
	u32 peers_gen;
	struct raftblk_disk_keys keys;
	u32 leader;
	struct raftblk_disk_view view;
	struct raftblk_config config;
	u32 leads;
	u64 term;
	u64 search_at;
	bool quorum_reads;
	u64 rate_min;
	u64 rate_max;
	struct {
		u32 io_timeout_ms;
		bool quorum_reads;
	} stored;
	bool awaits_device;
	bool own_follows;
	struct raftblk_config incoming;
};

#define raftblk_client_of(i)	container_of(i, struct raftblk_client, ini)

/* @super and @view come from the ticket.  A group that borrows has no @view. */
void raftblk_client_init(struct raftblk_client *c, const struct raftblk_super *super,
			 const struct raftblk_config *peers, const struct raftblk_disk_view *view,
			 const struct raftblk_ini_params *params,
			 const struct raftblk_payload_ops *ops, u64 now, u64 life);

/*
 * Before the first action: send no wish until raftblk_client_inherit().  The machine may have the
 * member's right already, and a client without an opener would give it back.
 */
void raftblk_client_await_device(struct raftblk_client *c);

/*
 * Take the device of this machine's @member, with its opens, requests and right to write.  @c has
 * none of these.  Reads that are at the member's disk end there with -EAGAIN; submit them again.
 */
void raftblk_client_inherit(struct raftblk_client *c, u64 now, struct raftblk_initiator *member);

/* The connection for data to @id is new.  Call this before anything is received on it. */
void raftblk_client_view_due(struct raftblk_client *c, u32 id);

/* The node id of the leader, for users; 0: none answers. */
u32 raftblk_client_leader(const struct raftblk_client *c);

/* These work as their namesakes in replica.h.  The actions are SEND, DONE, OPENED and EVENT. */
bool raftblk_client_next(struct raftblk_client *c, u64 now, u32 ready, struct raftblk_action *a);
u64 raftblk_client_deadline(const struct raftblk_client *c);
bool raftblk_client_may_cache(const struct raftblk_client *c);
bool raftblk_client_leave(struct raftblk_client *c, u64 now);
void raftblk_client_tick(struct raftblk_client *c, u64 now);
void raftblk_client_receive(struct raftblk_client *c, u64 now, struct raftblk_msg *m);
void raftblk_client_open(struct raftblk_client *c, u64 now, struct raftblk_open *open);
void raftblk_client_connected(struct raftblk_client *c, u64 now, u32 id);
void raftblk_client_resumed(struct raftblk_client *c, u64 now, u64 seed);
void raftblk_client_removed(struct raftblk_client *c, u64 now);
void raftblk_client_stop(struct raftblk_client *c, u64 now);
void raftblk_client_follow_root(struct raftblk_client *c, u64 now,
				const struct raftblk_roster *root);

#endif /* RAFTBLK_CORE_CLIENT_H */
