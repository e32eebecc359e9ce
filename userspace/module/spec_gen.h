/* SPDX-License-Identifier: GPL-2.0 */
/* Made by userspace/gen/specgen from Documentation/netlink/raftblk.yaml; do not edit. */
#ifndef RAFTBLK_SPEC_GEN_H
#define RAFTBLK_SPEC_GEN_H

#include "spec.h"

extern const struct spec_enum spec_role;
extern const struct spec_enum spec_progress;
extern const struct spec_enum spec_member_flag;
extern const struct spec_enum spec_trouble;
extern const struct spec_enum spec_feature;
extern const struct spec_enum spec_cache_mode;
extern const struct spec_enum spec_election;
extern const struct spec_enum spec_event_kind;
extern const struct spec_enum spec_refusal;
extern const struct spec_enum spec_member_role;

/* Counters of a volume. */
struct nl_stats {
	struct spec_head head;
	u64 reads;
	u64 read_bytes;
	u64 writes;
	u64 write_bytes;
	u64 discards;
	u64 discard_bytes;
	u64 errors;
	u64 log_writes;
	u64 log_write_bytes;
	u64 log_reads;
	u64 log_read_bytes;
	u64 applies;
	u64 apply_bytes;
	u64 flushes;
	u64 votes;
	u64 checkpoints;
	u64 rounds;
	u64 fetches;
	u64 fetch_bytes;
	u64 serves;
	u64 serve_bytes;
	u64 repaired;
	u64 repair_failed;
	u64 metadata_damaged;
	u64 metadata_mended;
	struct {
		u8 reads, read_bytes, writes, write_bytes, discards, discard_bytes, errors;
		u8 log_writes, log_write_bytes, log_reads, log_read_bytes, applies, apply_bytes;
		u8 flushes, votes, checkpoints, rounds, fetches, fetch_bytes, serves, serve_bytes;
		u8 repaired, repair_failed, metadata_damaged, metadata_mended;
	} has;
};
extern const struct spec_set spec_set_stats;

/* Progress of a member that copies changed data from other members to catch up. */
struct nl_catchup {
	struct spec_head head;
	u64 source;
	u64 done;
	u64 total;
	u64 received;
	u64 rate;
	u64 left_ms;
	struct {
		u8 source, done, total, received, rate, left_ms;
	} has;
};
extern const struct spec_set spec_set_catchup;

/* Address on which a member listens. */
struct nl_address {
	struct spec_head head;
	const char *ip;
	u64 port;
	struct {
		u8 ip, port;
	} has;
};
extern const struct spec_set spec_set_address;

/*
 * Numbers of operations by the time that they took.  The name of a counter is the longest
 * time that it counts, in µs; shorter times belong to the counters before it.
 */
struct nl_latency {
	struct spec_head head;
	u64 sum_us;
	u64 le_64;
	u64 le_128;
	u64 le_256;
	u64 le_512;
	u64 le_1024;
	u64 le_2048;
	u64 le_4096;
	u64 le_8192;
	u64 le_16384;
	u64 le_32768;
	u64 le_65536;
	u64 le_131072;
	u64 le_262144;
	u64 le_524288;
	u64 le_1048576;
	u64 le_2097152;
	u64 le_4194304;
	u64 le_8388608;
	u64 more;
	struct {
		u8 sum_us, le_64, le_128, le_256, le_512, le_1024, le_2048, le_4096, le_8192;
		u8 le_16384, le_32768, le_65536, le_131072, le_262144, le_524288, le_1048576;
		u8 le_2097152, le_4194304, le_8388608, more;
	} has;
};
extern const struct spec_set spec_set_latency;

/* A lock that a process holds. */
struct nl_lock {
	struct spec_head head;
	const char *name;
	u64 node_id;
	u64 token;
	struct {
		u8 name, node_id, token;
	} has;
};
extern const struct spec_set spec_set_lock;

/* A machine that may use the volume without a disk. */
struct nl_client {
	struct spec_head head;
	u64 id;
	const char *name;
	const char *public_key;
	bool connected;
	bool writes;
	bool fenced;
	struct {
		u8 id, name, public_key, connected, writes, fenced;
	} has;
};
extern const struct spec_set spec_set_client;

/* A member of a group, as seen by a machine that uses the group. */
struct nl_holder {
	struct spec_head head;
	u64 id;
	u64 machine;
	u64 flags;	/* enum raftblk_member_flag */
	u64 replaces;
	bool connected;
	bool leads;
	bool good;
	bool catching_up;
	bool lacks_blocks;
	struct {
		u8 id, machine, flags, replaces, connected, leads, good, catching_up, lacks_blocks;
	} has;
};
extern const struct spec_set spec_set_holder;

/* A range in which a member's data differs from that of the others. */
struct nl_finding {
	struct spec_head head;
	u64 node_id;
	u64 offset;
	u64 bytes;
	bool mended;
	u64 shard;
	struct {
		u8 node_id, offset, bytes, mended, shard;
	} has;
};
extern const struct spec_set spec_set_finding;

/* An event.  Its type decides which fields are present. */
struct nl_event {
	struct spec_head head;
	u64 type;	/* enum raftblk_event_kind */
	const char *name;
	u64 minor;
	u64 node_id;
	u64 role;	/* enum raftblk_role */
	u64 term;
	u64 token;
	u64 index;
	s64 error;
	u64 offset;
	u64 bytes;
	u64 differ;
	u64 mended;
	u64 size;
	u64 milliseconds;
	const char *reason;
	u64 features;	/* enum raftblk_feature */
	struct {
		u8 type, name, minor, node_id, role, term, token, index, error, offset, bytes;
		u8 differ, mended, size, milliseconds, reason, features;
	} has;
};
extern const struct spec_set spec_set_event;

/* An element of a list. */
struct nl_number {
	struct spec_head head;
	u64 value;
	struct {
		u8 value;
	} has;
};
extern const struct spec_set spec_set_number;

/* A member of a volume.  The fields from progress on are present only if they are known. */
struct nl_member {
	struct spec_head head;
	u64 id;
	u64 flags;	/* enum raftblk_member_flag */
	struct nl_address address;
	const char *incarnation;
	bool self;
	u64 progress;	/* enum raftblk_progress */
	u64 match;
	u64 lag;
	u64 lag_bytes;
	u64 heard;
	bool connected_control;
	bool connected_data;
	u64 tx_bytes;
	u64 rx_bytes;
	u64 tx_messages;
	u64 rx_messages;
	u64 reconnects;
	s64 last_error;
	bool incomplete;
	u64 replaces;
	u64 lag_time;
	struct nl_address runs_at;
	struct nl_address copy_at;
	u64 away;
	struct nl_catchup catchup;
	u64 offered_features;	/* enum raftblk_feature */
	const char *needs_release;
	u64 troubles;	/* enum raftblk_trouble */
	struct nl_number *unheard_ids;
	bool writes;
	bool fenced;
	const char *public_key;
	bool encrypted;
	u64 machine;
	bool rests;
	u64 alone_since;
	const char *part;
	const char *host;
	u64 copies;
	struct {
		u8 id, flags, address, incarnation, self, progress, match, lag, lag_bytes, heard;
		u8 connected_control, connected_data, tx_bytes, rx_bytes, tx_messages, rx_messages;
		u8 reconnects, last_error, incomplete, replaces, lag_time, runs_at, copy_at, away;
		u8 catchup, offered_features, needs_release, troubles, unheard_ids, writes, fenced;
		u8 public_key, encrypted, machine, rests, alone_since, part, host, copies;
	} has;
};
extern const struct spec_set spec_set_member;

/* This machine's copy of a shard. */
struct nl_copy {
	struct spec_head head;
	const char *path;
	u64 node_id;
	u64 role;	/* enum raftblk_role */
	u64 term;
	s64 fault;
	bool removed;
	struct nl_address elsewhere;
	u64 disk_silent;
	u64 lost_blocks;
	u64 log_usage;
	struct nl_catchup catchup;
	struct {
		u8 path, node_id, role, term, fault, removed, elsewhere, disk_silent, lost_blocks;
		u8 log_usage, catchup;
	} has;
};
extern const struct spec_set spec_set_copy;

/*
 * Progress or result of the command verify, which compares the data of all members.  Only
 * the member that was the leader at that time has this.
 */
struct nl_verify {
	struct spec_head head;
	bool running;
	s64 status;
	u64 done;
	u64 total;
	u64 differ;
	u64 mended;
	u64 skipped;
	u64 in_part;
	struct nl_finding *findings;
	u64 ended;
	u64 metadata_damaged;
	u64 metadata_mended;
	struct nl_number *shards;
	struct {
		u8 running, status, done, total, differ, mended, skipped, in_part, findings, ended;
		u8 metadata_damaged, metadata_mended, shards;
	} has;
};
extern const struct spec_set spec_set_verify;

/* A request to the leader, and its result. */
struct nl_change {
	struct spec_head head;
	const char *uuid;
	const char *name;
	u64 minor;
	u64 shard;
	bool one_group;
	u64 node_id;
	u64 role;	/* enum raftblk_member_role */
	struct nl_address address;
	bool force;
	bool if_idle;
	u64 fenced_at;
	const char *request;
	u64 refusal;	/* enum raftblk_refusal */
	bool may_take_effect;
	struct nl_address peer;
	bool asked;
	bool answered;
	bool answer_lost;
	u64 blocker;
	u64 room;
	u64 keys_version;
	struct nl_member *members;
	u64 next_id;
	u64 copies;
	struct {
		u8 uuid, name, minor, shard, one_group, node_id, role, address, force, if_idle;
		u8 fenced_at, request, refusal, may_take_effect, peer, asked, answered;
		u8 answer_lost, blocker, room, keys_version, members, next_id, copies;
	} has;
};
extern const struct spec_set spec_set_change;

/* A shard. */
struct nl_group {
	struct spec_head head;
	u64 shard;
	u64 size;
	u64 electing;
	struct nl_holder *holders;
	const char *state;
	const char *cause;
	u64 good_copies;
	struct nl_copy copy;
	struct {
		u8 shard, size, electing, holders, state, cause, good_copies, copy;
	} has;
};
extern const struct spec_set spec_set_group;

/* A volume as this member sees it. */
struct nl_volume {
	struct spec_head head;
	const char *path;
	const char *name;
	u64 minor;
	bool force;
	const char *uuid;
	const char *key;
	u64 io_timeout;
	bool quorum_reads;
	u64 size;
	u64 block_size;
	u64 node_id;
	u64 role;	/* enum raftblk_role */
	u64 term;
	u64 leader;
	u64 owner;
	u64 owner_token;
	u64 openers;
	bool fenced;
	bool quorum;
	u64 commit;
	u64 applied;
	u64 first;
	u64 last;
	u64 durable;
	u64 checkpoint;
	u64 log_size;
	u64 log_usage;
	u64 proof;
	s64 fault;
	bool behind;
	u64 config_index;
	struct nl_stats stats;
	struct nl_member *members;
	u64 extent_size;
	struct nl_catchup catchup;
	u64 rate_min;
	u64 rate_max;
	bool removed;
	bool waits_for_data;
	bool repair;
	bool stop;
	struct nl_verify verify;
	u64 device_number;
	u64 as_of;
	u64 disk_silent;
	u64 rewrite;
	bool thin;
	u64 lost_blocks;
	struct nl_address elsewhere;
	struct nl_latency write_latency;
	struct nl_latency log_latency;
	const char *log_path;
	u64 log_device_number;
	u64 log_silent;
	bool log_failed;
	u64 leads_until;
	u64 features;	/* enum raftblk_feature */
	u64 offered_features;	/* enum raftblk_feature */
	u64 owner_wait;
	bool owner_ready;
	u64 electing;
	u64 leaders_lost;
	u64 waiting;
	u64 election;	/* enum raftblk_election */
	struct nl_lock *locks;
	bool shared;
	bool diskless;
	bool encrypt;
	u64 secret_number;
	u64 keys_version;
	bool keys_changing;
	const char *secrets;
	const char *ticket;
	const char *client_name;
	struct nl_client *clients;
	u64 shards;
	u64 copies;
	u64 shard;
	bool overview;
	struct nl_holder *holders;
	bool writes_once;
	u64 far_leader;
	u64 cache;	/* enum raftblk_cache_mode */
	u64 lost_writes;
	bool is_pool;
	const char *pool;
	bool bare;
	bool suspect;
	bool recalling;
	u64 set_back;
	u64 data_generation;
	u64 lease_until;
	bool owner_holds;
	struct nl_number *standby_ids;
	bool standby;
	u64 first_lost;
	u64 failed_write;
	bool owner_exports;
	struct nl_group *groups;
	const char *device;
	const char *state;
	const char *cause;
	u64 spare;
	const char *service;
	const char *why;
	const char *next;
	/* Not in JSON: "cause" as enum raftblk_cause, if the tool has set that. */
	u32 cause_number;
	struct {
		u8 path, name, minor, force, uuid, key, io_timeout, quorum_reads, size, block_size;
		u8 node_id, role, term, leader, owner, owner_token, openers, fenced, quorum;
		u8 commit, applied, first, last, durable, checkpoint, log_size, log_usage, proof;
		u8 fault, behind, config_index, stats, members, extent_size, catchup, rate_min;
		u8 rate_max, removed, waits_for_data, repair, stop, verify, device_number, as_of;
		u8 disk_silent, rewrite, thin, lost_blocks, elsewhere, write_latency, log_latency;
		u8 log_path, log_device_number, log_silent, log_failed, leads_until, features;
		u8 offered_features, owner_wait, owner_ready, electing, leaders_lost, waiting;
		u8 election, locks, shared, diskless, encrypt, secret_number, keys_version;
		u8 keys_changing, secrets, ticket, client_name, clients, shards, copies, shard;
		u8 overview, holders, writes_once, far_leader, cache, lost_writes, is_pool, pool;
		u8 bare, suspect, recalling, set_back, data_generation, lease_until, owner_holds;
		u8 standby_ids, standby, first_lost, failed_write, owner_exports, groups, device;
		u8 state, cause, spare, service, why, next;
	} has;
};
extern const struct spec_set spec_set_volume;

#endif /* RAFTBLK_SPEC_GEN_H */
