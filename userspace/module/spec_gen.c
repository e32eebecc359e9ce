// SPDX-License-Identifier: GPL-2.0
/* Made by userspace/gen/specgen from Documentation/netlink/raftblk.yaml; do not edit. */
#include "spec_gen.h"

static const char *const spec_role_names[] = {
	[0] = "follower",
	[1] = "precandidate",
	[2] = "candidate",
	[3] = "leader",
};

const struct spec_enum spec_role = {
	.names = spec_role_names,
	.nr = 4,
};

static const char *const spec_progress_names[] = {
	[0] = "probe",
	[1] = "stream",
	[2] = "behind",
};

const struct spec_enum spec_progress = {
	.names = spec_progress_names,
	.nr = 3,
};

static const char *const spec_member_flag_names[] = {
	[0] = "old",
	[1] = "new",
	[2] = "promote",
	[3] = "witness",
	[4] = "stays",
	[5] = "alone",
};

const struct spec_enum spec_member_flag = {
	.names = spec_member_flag_names,
	.nr = 6,
};

static const char *const spec_trouble_names[] = {
	[0] = "stalled",
	[1] = "deaf",
	[2] = "behind",
	[3] = "late",
	[4] = "past-witness",
	[5] = "disk-hangs",
	[6] = "lost-log",
	[7] = "lost-full",
	[8] = "catchup-stalled",
	[9] = "io-waits",
	[10] = "lost-blocks",
	[11] = "disk-slow",
};

const struct spec_enum spec_trouble = {
	.names = spec_trouble_names,
	.nr = 12,
};

static const char *const spec_feature_names[] = {
	[8] = "sections",
	[9] = "history",
	[10] = "paxos",
	[11] = "writers",
	[12] = "locks",
	[13] = "keys",
	[14] = "clients",
	[15] = "hashes",
	[16] = "grace",
	[17] = "cache",
	[19] = "catalog",
	[20] = "devices",
	[21] = "witnesses",
};

const struct spec_enum spec_feature = {
	.names = spec_feature_names,
	.nr = 22,
};

static const char *const spec_cache_mode_names[] = {
	[0] = "writethrough",
	[1] = "writeback",
};

const struct spec_enum spec_cache_mode = {
	.names = spec_cache_mode_names,
	.nr = 2,
};

static const char *const spec_election_names[] = {
	[0] = "raft",
	[1] = "paxos",
};

const struct spec_enum spec_election = {
	.names = spec_election_names,
	.nr = 2,
};

static const char *const spec_event_kind_names[] = {
	[0] = "up",
	[1] = "down",
	[2] = "role",
	[3] = "leader",
	[4] = "owner",
	[5] = "fenced",
	[6] = "config",
	[7] = "behind",
	[8] = "fault",
	[9] = "proven",
	[10] = "catchup-begin",
	[11] = "catchup-source",
	[12] = "catchup-end",
	[13] = "removed",
	[14] = "waits-for-data",
	[15] = "read-repaired",
	[16] = "repair-failed",
	[17] = "verify-differs",
	[18] = "verify-end",
	[19] = "mended",
	[20] = "resized",
	[21] = "older-disk",
	[22] = "disk-stuck",
	[23] = "disk-answers",
	[24] = "refused",
	[25] = "blocks-lost",
	[26] = "lost-full",
	[27] = "copy",
	[28] = "superseded",
	[29] = "member-away",
	[30] = "member-back",
	[31] = "majority-lost",
	[32] = "majority-back",
	[33] = "upgraded",
};

const struct spec_enum spec_event_kind = {
	.names = spec_event_kind_names,
	.nr = 34,
};

static const char *const spec_refusal_names[] = {
	[1] = "failed",
	[2] = "invalid",
	[3] = "not-permitted",
	[4] = "no-module",
	[5] = "not-up",
	[6] = "not-found",
	[7] = "exists",
	[8] = "in-use",
	[9] = "in-progress",
	[10] = "no-room",
	[11] = "out-of-range",
	[12] = "unsupported",
	[13] = "not-upgraded",
	[14] = "no-leader",
	[15] = "unreachable",
	[16] = "timed-out",
	[17] = "majority-at-risk",
	[18] = "last-copy",
	[19] = "not-member",
	[20] = "wrong-key",
	[21] = "fenced",
	[22] = "damaged",
	[23] = "not-confirmed",
};

const struct spec_enum spec_refusal = {
	.names = spec_refusal_names,
	.nr = 24,
};

static const char *const spec_member_role_names[] = {
	[1] = "voter",
	[2] = "learner",
};

const struct spec_enum spec_member_role = {
	.names = spec_member_role_names,
	.nr = 3,
};

static const struct spec_attr spec_set_stats_attrs[] = {
	{ SPEC_FIELD(nl_stats, reads, 2, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, read_bytes, 3, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, writes, 4, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, write_bytes, 5, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, discards, 6, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, discard_bytes, 7, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, errors, 8, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, log_writes, 9, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, log_write_bytes, 10, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, log_reads, 11, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, log_read_bytes, 12, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, applies, 13, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, apply_bytes, 14, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, flushes, 15, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, votes, 16, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, checkpoints, 17, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, rounds, 18, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, fetches, 19, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, fetch_bytes, 20, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, serves, 21, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, serve_bytes, 22, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, repaired, 23, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, repair_failed, 24, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, metadata_damaged, 25, SPEC_U64) },
	{ SPEC_FIELD(nl_stats, metadata_mended, 26, SPEC_U64) },
};

const struct spec_set spec_set_stats = {
	.attrs = spec_set_stats_attrs,
	.nr = 25,
	.size = sizeof(struct nl_stats),
};

static const struct spec_attr spec_set_catchup_attrs[] = {
	{ SPEC_FIELD(nl_catchup, source, 2, SPEC_U32) },
	{ SPEC_FIELD(nl_catchup, done, 3, SPEC_U64) },
	{ SPEC_FIELD(nl_catchup, total, 4, SPEC_U64) },
	{ SPEC_FIELD(nl_catchup, received, 5, SPEC_U64) },
	{ SPEC_FIELD(nl_catchup, rate, 6, SPEC_U64) },
	{ SPEC_FIELD(nl_catchup, left_ms, 7, SPEC_U64) },
};

const struct spec_set spec_set_catchup = {
	.attrs = spec_set_catchup_attrs,
	.nr = 6,
	.size = sizeof(struct nl_catchup),
};

static const struct spec_attr spec_set_address_attrs[] = {
	{ SPEC_FIELD(nl_address, ip, 1, SPEC_BINARY),
	  .hint = SPEC_HINT_IPV6, .min_len = 4, .max_len = 16 },
	{ SPEC_FIELD(nl_address, port, 2, SPEC_U16) },
};

const struct spec_set spec_set_address = {
	.attrs = spec_set_address_attrs,
	.nr = 2,
	.size = sizeof(struct nl_address),
};

static const struct spec_attr spec_set_latency_attrs[] = {
	{ SPEC_FIELD(nl_latency, sum_us, 2, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_64, 3, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_128, 4, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_256, 5, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_512, 6, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_1024, 7, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_2048, 8, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_4096, 9, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_8192, 10, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_16384, 11, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_32768, 12, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_65536, 13, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_131072, 14, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_262144, 15, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_524288, 16, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_1048576, 17, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_2097152, 18, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_4194304, 19, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, le_8388608, 20, SPEC_U64) },
	{ SPEC_FIELD(nl_latency, more, 21, SPEC_U64) },
};

const struct spec_set spec_set_latency = {
	.attrs = spec_set_latency_attrs,
	.nr = 20,
	.size = sizeof(struct nl_latency),
};

static const struct spec_attr spec_set_lock_attrs[] = {
	{ SPEC_FIELD(nl_lock, name, 2, SPEC_STRING) },
	{ SPEC_FIELD(nl_lock, node_id, 3, SPEC_U32) },
	{ SPEC_FIELD(nl_lock, token, 4, SPEC_U64) },
};

const struct spec_set spec_set_lock = {
	.attrs = spec_set_lock_attrs,
	.nr = 3,
	.size = sizeof(struct nl_lock),
};

static const struct spec_attr spec_set_client_attrs[] = {
	{ SPEC_FIELD(nl_client, id, 2, SPEC_U32) },
	{ SPEC_FIELD(nl_client, name, 3, SPEC_STRING) },
	{ SPEC_FIELD(nl_client, public_key, 4, SPEC_BINARY),
	  .hint = SPEC_HINT_HEX, .min_len = 32, .max_len = 32 },
	{ SPEC_FIELD(nl_client, connected, 5, SPEC_BOOL) },
	{ SPEC_FIELD(nl_client, writes, 6, SPEC_BOOL) },
	{ SPEC_FIELD(nl_client, fenced, 7, SPEC_BOOL) },
};

const struct spec_set spec_set_client = {
	.attrs = spec_set_client_attrs,
	.nr = 6,
	.size = sizeof(struct nl_client),
};

static const struct spec_attr spec_set_holder_attrs[] = {
	{ SPEC_FIELD(nl_holder, id, 2, SPEC_U32) },
	{ SPEC_FIELD(nl_holder, machine, 3, SPEC_U32) },
	{ SPEC_FIELD(nl_holder, flags, 4, SPEC_U32),
	  .values = &spec_member_flag, .flags = true },
	{ SPEC_FIELD(nl_holder, replaces, 5, SPEC_U32) },
	{ SPEC_FIELD(nl_holder, connected, 6, SPEC_BOOL) },
	{ SPEC_FIELD(nl_holder, leads, 7, SPEC_BOOL) },
	{ SPEC_FIELD(nl_holder, good, 8, SPEC_BOOL) },
	{ SPEC_FIELD(nl_holder, catching_up, 9, SPEC_BOOL) },
	{ SPEC_FIELD(nl_holder, lacks_blocks, 10, SPEC_BOOL) },
};

const struct spec_set spec_set_holder = {
	.attrs = spec_set_holder_attrs,
	.nr = 9,
	.size = sizeof(struct nl_holder),
};

static const struct spec_attr spec_set_finding_attrs[] = {
	{ SPEC_FIELD(nl_finding, node_id, 2, SPEC_U32) },
	{ SPEC_FIELD(nl_finding, offset, 3, SPEC_U64) },
	{ SPEC_FIELD(nl_finding, bytes, 4, SPEC_U64) },
	{ SPEC_FIELD(nl_finding, mended, 5, SPEC_BOOL) },
	{ SPEC_FIELD(nl_finding, shard, 0, SPEC_U64) },
};

const struct spec_set spec_set_finding = {
	.attrs = spec_set_finding_attrs,
	.nr = 5,
	.size = sizeof(struct nl_finding),
};

static const struct spec_attr spec_set_event_attrs[] = {
	{ SPEC_FIELD(nl_event, type, 2, SPEC_U32),
	  .values = &spec_event_kind },
	{ SPEC_FIELD(nl_event, name, 3, SPEC_STRING) },
	{ SPEC_FIELD(nl_event, minor, 4, SPEC_U32) },
	{ SPEC_FIELD(nl_event, node_id, 5, SPEC_U32) },
	{ SPEC_FIELD(nl_event, role, 6, SPEC_U32),
	  .values = &spec_role },
	{ SPEC_FIELD(nl_event, term, 7, SPEC_U64) },
	{ SPEC_FIELD(nl_event, token, 8, SPEC_U64) },
	{ SPEC_FIELD(nl_event, index, 9, SPEC_U64) },
	{ SPEC_FIELD(nl_event, error, 10, SPEC_S32) },
	{ SPEC_FIELD(nl_event, offset, 11, SPEC_U64) },
	{ SPEC_FIELD(nl_event, bytes, 12, SPEC_U64) },
	{ SPEC_FIELD(nl_event, differ, 13, SPEC_U64) },
	{ SPEC_FIELD(nl_event, mended, 14, SPEC_U64) },
	{ SPEC_FIELD(nl_event, size, 15, SPEC_U64) },
	{ SPEC_FIELD(nl_event, milliseconds, 16, SPEC_U64) },
	{ SPEC_FIELD(nl_event, reason, 17, SPEC_STRING) },
	{ SPEC_FIELD(nl_event, features, 18, SPEC_U64),
	  .values = &spec_feature, .flags = true },
};

const struct spec_set spec_set_event = {
	.attrs = spec_set_event_attrs,
	.nr = 17,
	.size = sizeof(struct nl_event),
};

static const struct spec_attr spec_set_number_attrs[] = {
	{ SPEC_FIELD(nl_number, value, 0, SPEC_U64) },
};

const struct spec_set spec_set_number = {
	.attrs = spec_set_number_attrs,
	.nr = 1,
	.size = sizeof(struct nl_number),
};

static const struct spec_attr spec_set_member_attrs[] = {
	{ SPEC_FIELD(nl_member, id, 2, SPEC_U32) },
	{ SPEC_FIELD(nl_member, flags, 3, SPEC_U32),
	  .values = &spec_member_flag, .flags = true },
	{ SPEC_FIELD(nl_member, address, 4, SPEC_NEST),
	  .nested = &spec_set_address },
	{ SPEC_FIELD(nl_member, incarnation, 5, SPEC_BINARY),
	  .hint = SPEC_HINT_UUID, .min_len = 16, .max_len = 16 },
	{ SPEC_FIELD(nl_member, self, 6, SPEC_BOOL) },
	{ SPEC_FIELD(nl_member, progress, 7, SPEC_U32),
	  .values = &spec_progress },
	{ SPEC_FIELD(nl_member, match, 8, SPEC_U64) },
	{ SPEC_FIELD(nl_member, lag, 9, SPEC_U64) },
	{ SPEC_FIELD(nl_member, lag_bytes, 10, SPEC_U64) },
	{ SPEC_FIELD(nl_member, heard, 11, SPEC_U64) },
	{ SPEC_FIELD(nl_member, connected_control, 12, SPEC_BOOL) },
	{ SPEC_FIELD(nl_member, connected_data, 13, SPEC_BOOL) },
	{ SPEC_FIELD(nl_member, tx_bytes, 14, SPEC_U64) },
	{ SPEC_FIELD(nl_member, rx_bytes, 15, SPEC_U64) },
	{ SPEC_FIELD(nl_member, tx_messages, 16, SPEC_U64) },
	{ SPEC_FIELD(nl_member, rx_messages, 17, SPEC_U64) },
	{ SPEC_FIELD(nl_member, reconnects, 18, SPEC_U64) },
	{ SPEC_FIELD(nl_member, last_error, 19, SPEC_S32) },
	{ SPEC_FIELD(nl_member, incomplete, 20, SPEC_BOOL) },
	{ SPEC_FIELD(nl_member, replaces, 21, SPEC_U32) },
	{ SPEC_FIELD(nl_member, lag_time, 22, SPEC_U64) },
	{ SPEC_FIELD(nl_member, runs_at, 23, SPEC_NEST),
	  .nested = &spec_set_address },
	{ SPEC_FIELD(nl_member, copy_at, 24, SPEC_NEST),
	  .nested = &spec_set_address },
	{ SPEC_FIELD(nl_member, away, 25, SPEC_U64) },
	{ SPEC_FIELD(nl_member, catchup, 26, SPEC_NEST),
	  .nested = &spec_set_catchup },
	{ SPEC_FIELD(nl_member, offered_features, 27, SPEC_U64),
	  .values = &spec_feature, .flags = true },
	{ SPEC_FIELD(nl_member, needs_release, 28, SPEC_STRING) },
	{ SPEC_FIELD(nl_member, troubles, 29, SPEC_U32),
	  .values = &spec_trouble, .flags = true },
	{ SPEC_FIELD(nl_member, unheard_ids, 30, SPEC_U32),
	  .nested = &spec_set_number, .multi = true },
	{ SPEC_FIELD(nl_member, writes, 39, SPEC_BOOL) },
	{ SPEC_FIELD(nl_member, fenced, 40, SPEC_BOOL) },
	{ SPEC_FIELD(nl_member, public_key, 41, SPEC_BINARY),
	  .hint = SPEC_HINT_HEX, .min_len = 32, .max_len = 32 },
	{ SPEC_FIELD(nl_member, encrypted, 42, SPEC_BOOL) },
	{ SPEC_FIELD(nl_member, machine, 43, SPEC_U32) },
	{ SPEC_FIELD(nl_member, rests, 44, SPEC_BOOL) },
	{ SPEC_FIELD(nl_member, alone_since, 45, SPEC_U64) },
	{ SPEC_FIELD(nl_member, part, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_member, host, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_member, copies, 0, SPEC_U64) },
};

const struct spec_set spec_set_member = {
	.attrs = spec_set_member_attrs,
	.nr = 39,
	.size = sizeof(struct nl_member),
};

static const struct spec_attr spec_set_copy_attrs[] = {
	{ SPEC_FIELD(nl_copy, path, 2, SPEC_STRING) },
	{ SPEC_FIELD(nl_copy, node_id, 12, SPEC_U32) },
	{ SPEC_FIELD(nl_copy, role, 13, SPEC_U32),
	  .values = &spec_role },
	{ SPEC_FIELD(nl_copy, term, 14, SPEC_U64) },
	{ SPEC_FIELD(nl_copy, fault, 30, SPEC_S32) },
	{ SPEC_FIELD(nl_copy, removed, 39, SPEC_BOOL) },
	{ SPEC_FIELD(nl_copy, elsewhere, 50, SPEC_NEST),
	  .nested = &spec_set_address },
	{ SPEC_FIELD(nl_copy, disk_silent, 46, SPEC_U32) },
	{ SPEC_FIELD(nl_copy, lost_blocks, 49, SPEC_U64) },
	{ SPEC_FIELD(nl_copy, log_usage, 28, SPEC_U32) },
	{ SPEC_FIELD(nl_copy, catchup, 36, SPEC_NEST),
	  .nested = &spec_set_catchup },
};

const struct spec_set spec_set_copy = {
	.attrs = spec_set_copy_attrs,
	.nr = 11,
	.size = sizeof(struct nl_copy),
};

static const struct spec_attr spec_set_verify_attrs[] = {
	{ SPEC_FIELD(nl_verify, running, 2, SPEC_BOOL) },
	{ SPEC_FIELD(nl_verify, status, 3, SPEC_S32) },
	{ SPEC_FIELD(nl_verify, done, 4, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, total, 5, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, differ, 6, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, mended, 7, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, skipped, 8, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, in_part, 9, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, findings, 10, SPEC_NEST),
	  .nested = &spec_set_finding, .multi = true },
	{ SPEC_FIELD(nl_verify, ended, 11, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, metadata_damaged, 12, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, metadata_mended, 13, SPEC_U64) },
	{ SPEC_FIELD(nl_verify, shards, 0, SPEC_U64),
	  .nested = &spec_set_number, .multi = true },
};

const struct spec_set spec_set_verify = {
	.attrs = spec_set_verify_attrs,
	.nr = 13,
	.size = sizeof(struct nl_verify),
};

static const struct spec_attr spec_set_change_attrs[] = {
	{ SPEC_FIELD(nl_change, uuid, 2, SPEC_BINARY),
	  .hint = SPEC_HINT_UUID, .min_len = 16, .max_len = 16 },
	{ SPEC_FIELD(nl_change, name, 3, SPEC_STRING) },
	{ SPEC_FIELD(nl_change, minor, 4, SPEC_U32) },
	{ SPEC_FIELD(nl_change, shard, 5, SPEC_U32) },
	{ SPEC_FIELD(nl_change, one_group, 6, SPEC_FLAG) },
	{ SPEC_FIELD(nl_change, node_id, 7, SPEC_U32) },
	{ SPEC_FIELD(nl_change, role, 8, SPEC_U32),
	  .values = &spec_member_role },
	{ SPEC_FIELD(nl_change, address, 9, SPEC_NEST),
	  .nested = &spec_set_address },
	{ SPEC_FIELD(nl_change, force, 10, SPEC_FLAG) },
	{ SPEC_FIELD(nl_change, if_idle, 11, SPEC_FLAG) },
	{ SPEC_FIELD(nl_change, fenced_at, 12, SPEC_U64) },
	{ SPEC_FIELD(nl_change, request, 13, SPEC_BINARY),
	  .hint = SPEC_HINT_HEX, .min_len = 32, .max_len = 96 },
	{ SPEC_FIELD(nl_change, refusal, 14, SPEC_U32),
	  .values = &spec_refusal },
	{ SPEC_FIELD(nl_change, may_take_effect, 15, SPEC_FLAG) },
	{ SPEC_FIELD(nl_change, peer, 16, SPEC_NEST),
	  .nested = &spec_set_address },
	{ SPEC_FIELD(nl_change, asked, 17, SPEC_FLAG) },
	{ SPEC_FIELD(nl_change, answered, 18, SPEC_FLAG) },
	{ SPEC_FIELD(nl_change, answer_lost, 19, SPEC_FLAG) },
	{ SPEC_FIELD(nl_change, blocker, 20, SPEC_U32) },
	{ SPEC_FIELD(nl_change, room, 21, SPEC_U64) },
	{ SPEC_FIELD(nl_change, keys_version, 22, SPEC_U64) },
	{ SPEC_FIELD(nl_change, members, 23, SPEC_NEST),
	  .nested = &spec_set_member, .multi = true },
	{ SPEC_FIELD(nl_change, next_id, 24, SPEC_U32) },
	{ SPEC_FIELD(nl_change, copies, 25, SPEC_U32) },
};

const struct spec_set spec_set_change = {
	.attrs = spec_set_change_attrs,
	.nr = 24,
	.size = sizeof(struct nl_change),
};

static const struct spec_attr spec_set_group_attrs[] = {
	{ SPEC_FIELD(nl_group, shard, 86, SPEC_U32) },
	{ SPEC_FIELD(nl_group, size, 10, SPEC_U64) },
	{ SPEC_FIELD(nl_group, electing, 62, SPEC_U64) },
	{ SPEC_FIELD(nl_group, holders, 88, SPEC_NEST),
	  .nested = &spec_set_holder, .multi = true },
	{ SPEC_FIELD(nl_group, state, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_group, cause, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_group, good_copies, 0, SPEC_U64) },
	{ SPEC_FIELD(nl_group, copy, 0, SPEC_NEST),
	  .nested = &spec_set_copy },
};

const struct spec_set spec_set_group = {
	.attrs = spec_set_group_attrs,
	.nr = 8,
	.size = sizeof(struct nl_group),
};

static const struct spec_attr spec_set_volume_attrs[] = {
	{ SPEC_FIELD(nl_volume, path, 2, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, name, 3, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, minor, 4, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, force, 5, SPEC_FLAG) },
	{ SPEC_FIELD(nl_volume, uuid, 6, SPEC_BINARY),
	  .hint = SPEC_HINT_UUID, .min_len = 16, .max_len = 16 },
	{ SPEC_FIELD(nl_volume, key, 7, SPEC_BINARY),
	  .hint = SPEC_HINT_HEX, .min_len = 32, .max_len = 32 },
	{ SPEC_FIELD(nl_volume, io_timeout, 8, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, quorum_reads, 9, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, size, 10, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, block_size, 11, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, node_id, 12, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, role, 13, SPEC_U32),
	  .values = &spec_role },
	{ SPEC_FIELD(nl_volume, term, 14, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, leader, 15, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, owner, 16, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, owner_token, 17, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, openers, 18, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, fenced, 19, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, quorum, 20, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, commit, 21, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, applied, 22, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, first, 23, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, last, 24, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, durable, 25, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, checkpoint, 26, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, log_size, 27, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, log_usage, 28, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, proof, 29, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, fault, 30, SPEC_S32) },
	{ SPEC_FIELD(nl_volume, behind, 31, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, config_index, 32, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, stats, 33, SPEC_NEST),
	  .nested = &spec_set_stats },
	{ SPEC_FIELD(nl_volume, members, 34, SPEC_NEST),
	  .nested = &spec_set_member, .multi = true },
	{ SPEC_FIELD(nl_volume, extent_size, 35, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, catchup, 36, SPEC_NEST),
	  .nested = &spec_set_catchup },
	{ SPEC_FIELD(nl_volume, rate_min, 37, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, rate_max, 38, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, removed, 39, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, waits_for_data, 40, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, repair, 41, SPEC_FLAG) },
	{ SPEC_FIELD(nl_volume, stop, 42, SPEC_FLAG) },
	{ SPEC_FIELD(nl_volume, verify, 43, SPEC_NEST),
	  .nested = &spec_set_verify },
	{ SPEC_FIELD(nl_volume, device_number, 44, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, as_of, 45, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, disk_silent, 46, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, rewrite, 47, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, thin, 48, SPEC_FLAG) },
	{ SPEC_FIELD(nl_volume, lost_blocks, 49, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, elsewhere, 50, SPEC_NEST),
	  .nested = &spec_set_address },
	{ SPEC_FIELD(nl_volume, write_latency, 51, SPEC_NEST),
	  .nested = &spec_set_latency },
	{ SPEC_FIELD(nl_volume, log_latency, 52, SPEC_NEST),
	  .nested = &spec_set_latency },
	{ SPEC_FIELD(nl_volume, log_path, 53, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, log_device_number, 54, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, log_silent, 55, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, log_failed, 56, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, leads_until, 57, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, features, 58, SPEC_U64),
	  .values = &spec_feature, .flags = true },
	{ SPEC_FIELD(nl_volume, offered_features, 59, SPEC_U64),
	  .values = &spec_feature, .flags = true },
	{ SPEC_FIELD(nl_volume, owner_wait, 60, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, owner_ready, 61, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, electing, 62, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, leaders_lost, 63, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, waiting, 64, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, election, 65, SPEC_U32),
	  .values = &spec_election },
	{ SPEC_FIELD(nl_volume, locks, 66, SPEC_NEST),
	  .nested = &spec_set_lock, .multi = true },
	{ SPEC_FIELD(nl_volume, shared, 74, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, diskless, 75, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, encrypt, 76, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, secret_number, 77, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, keys_version, 78, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, keys_changing, 79, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, secrets, 80, SPEC_BINARY),
	  .hint = SPEC_HINT_HEX, .min_len = 0, .max_len = 65535 },
	{ SPEC_FIELD(nl_volume, ticket, 81, SPEC_BINARY),
	  .hint = SPEC_HINT_HEX, .min_len = 1928, .max_len = 1928 },
	{ SPEC_FIELD(nl_volume, client_name, 82, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, clients, 83, SPEC_NEST),
	  .nested = &spec_set_client, .multi = true },
	{ SPEC_FIELD(nl_volume, shards, 84, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, copies, 85, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, shard, 86, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, overview, 87, SPEC_FLAG) },
	{ SPEC_FIELD(nl_volume, holders, 88, SPEC_NEST),
	  .nested = &spec_set_holder, .multi = true },
	{ SPEC_FIELD(nl_volume, writes_once, 89, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, far_leader, 90, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, cache, 91, SPEC_U32),
	  .values = &spec_cache_mode },
	{ SPEC_FIELD(nl_volume, lost_writes, 92, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, is_pool, 93, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, pool, 94, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, bare, 95, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, suspect, 96, SPEC_FLAG) },
	{ SPEC_FIELD(nl_volume, recalling, 97, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, set_back, 98, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, data_generation, 99, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, lease_until, 100, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, owner_holds, 101, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, standby_ids, 102, SPEC_U32),
	  .nested = &spec_set_number, .multi = true },
	{ SPEC_FIELD(nl_volume, standby, 103, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, first_lost, 104, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, failed_write, 105, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, owner_exports, 106, SPEC_FLAG) },
	{ SPEC_FIELD(nl_volume, groups, 0, SPEC_NEST),
	  .nested = &spec_set_group, .multi = true },
	{ SPEC_FIELD(nl_volume, device, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, state, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, cause, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, spare, 0, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, service, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, why, 0, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, next, 0, SPEC_STRING) },
};

const struct spec_set spec_set_volume = {
	.attrs = spec_set_volume_attrs,
	.nr = 106,
	.size = sizeof(struct nl_volume),
};
