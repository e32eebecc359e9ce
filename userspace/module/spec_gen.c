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
};

const struct spec_enum spec_member_flag = {
	.names = spec_member_flag_names,
	.nr = 5,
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
};

const struct spec_enum spec_trouble = {
	.names = spec_trouble_names,
	.nr = 10,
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
};

const struct spec_enum spec_feature = {
	.names = spec_feature_names,
	.nr = 17,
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

static const struct spec_attr spec_set_volume_attrs[] = {
	[RAFTBLK_A_VOLUME_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_VOLUME_PATH] = {
		.name = "path", .type = SPEC_STRING, .max_len = 4095,
	},
	[RAFTBLK_A_VOLUME_NAME] = {
		.name = "name", .type = SPEC_STRING, .max_len = 31,
	},
	[RAFTBLK_A_VOLUME_MINOR] = {
		.name = "minor", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_FORCE] = {
		.name = "force", .type = SPEC_FLAG,
	},
	[RAFTBLK_A_VOLUME_UUID] = {
		.name = "uuid", .type = SPEC_BINARY, .hint = SPEC_HINT_UUID, .min_len = 16,
		.max_len = 16,
	},
	[RAFTBLK_A_VOLUME_KEY] = {
		.name = "key", .type = SPEC_BINARY, .hint = SPEC_HINT_HEX, .min_len = 32,
		.max_len = 32,
	},
	[RAFTBLK_A_VOLUME_IO_TIMEOUT] = {
		.name = "io_timeout", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_QUORUM_READS] = {
		.name = "quorum_reads", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_SIZE] = {
		.name = "size", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_BLOCK_SIZE] = {
		.name = "block_size", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_NODE_ID] = {
		.name = "node_id", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_ROLE] = {
		.name = "role", .type = SPEC_U32, .values = &spec_role,
	},
	[RAFTBLK_A_VOLUME_TERM] = {
		.name = "term", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_LEADER] = {
		.name = "leader", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_OWNER] = {
		.name = "owner", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_OWNER_TOKEN] = {
		.name = "owner_token", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_OPENERS] = {
		.name = "openers", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_FENCED] = {
		.name = "fenced", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_QUORUM] = {
		.name = "quorum", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_COMMIT] = {
		.name = "commit", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_APPLIED] = {
		.name = "applied", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_FIRST] = {
		.name = "first", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_LAST] = {
		.name = "last", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_DURABLE] = {
		.name = "durable", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_CHECKPOINT] = {
		.name = "checkpoint", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_LOG_SIZE] = {
		.name = "log_size", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_LOG_USAGE] = {
		.name = "log_usage", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_PROOF] = {
		.name = "proof", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_FAULT] = {
		.name = "fault", .type = SPEC_S32,
	},
	[RAFTBLK_A_VOLUME_BEHIND] = {
		.name = "behind", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_CONFIG_INDEX] = {
		.name = "config_index", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_STATS] = {
		.name = "stats", .type = SPEC_NEST, .nested = &spec_set_stats,
	},
	[RAFTBLK_A_VOLUME_MEMBER] = {
		.name = "member", .type = SPEC_NEST, .nested = &spec_set_member, .multi = true,
	},
	[RAFTBLK_A_VOLUME_EXTENT_SIZE] = {
		.name = "extent_size", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_CATCHUP] = {
		.name = "catchup", .type = SPEC_NEST, .nested = &spec_set_catchup,
	},
	[RAFTBLK_A_VOLUME_RATE_MIN] = {
		.name = "rate_min", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_RATE_MAX] = {
		.name = "rate_max", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_REMOVED] = {
		.name = "removed", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_WAITS_FOR_DATA] = {
		.name = "waits_for_data", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_REPAIR] = {
		.name = "repair", .type = SPEC_FLAG,
	},
	[RAFTBLK_A_VOLUME_STOP] = {
		.name = "stop", .type = SPEC_FLAG,
	},
	[RAFTBLK_A_VOLUME_VERIFY] = {
		.name = "verify", .type = SPEC_NEST, .nested = &spec_set_verify,
	},
	[RAFTBLK_A_VOLUME_DEVICE_NUMBER] = {
		.name = "device_number", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_AS_OF] = {
		.name = "as_of", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_DISK_SILENT] = {
		.name = "disk_silent", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_REWRITE] = {
		.name = "rewrite", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_THIN] = {
		.name = "thin", .type = SPEC_FLAG,
	},
	[RAFTBLK_A_VOLUME_LOST_BLOCKS] = {
		.name = "lost_blocks", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_ELSEWHERE] = {
		.name = "elsewhere", .type = SPEC_NEST, .nested = &spec_set_address,
	},
	[RAFTBLK_A_VOLUME_WRITE_LATENCY] = {
		.name = "write_latency", .type = SPEC_NEST, .nested = &spec_set_latency,
	},
	[RAFTBLK_A_VOLUME_LOG_LATENCY] = {
		.name = "log_latency", .type = SPEC_NEST, .nested = &spec_set_latency,
	},
	[RAFTBLK_A_VOLUME_LOG_PATH] = {
		.name = "log_path", .type = SPEC_STRING, .max_len = 255,
	},
	[RAFTBLK_A_VOLUME_LOG_DEVICE_NUMBER] = {
		.name = "log_device_number", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_LOG_SILENT] = {
		.name = "log_silent", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_LOG_FAILED] = {
		.name = "log_failed", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_LEADS_UNTIL] = {
		.name = "leads_until", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_FEATURES] = {
		.name = "features", .type = SPEC_U64, .values = &spec_feature, .flags = true,
	},
	[RAFTBLK_A_VOLUME_OFFERED_FEATURES] = {
		.name = "offered_features", .type = SPEC_U64, .values = &spec_feature,
		.flags = true,
	},
	[RAFTBLK_A_VOLUME_OWNER_WAIT] = {
		.name = "owner_wait", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_OWNER_READY] = {
		.name = "owner_ready", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_ELECTING] = {
		.name = "electing", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_LEADERS_LOST] = {
		.name = "leaders_lost", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_WAITING] = {
		.name = "waiting", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_ELECTION] = {
		.name = "election", .type = SPEC_U32, .values = &spec_election,
	},
	[RAFTBLK_A_VOLUME_LOCK] = {
		.name = "lock", .type = SPEC_NEST, .nested = &spec_set_lock, .multi = true,
	},
	[RAFTBLK_A_VOLUME_SHARED] = {
		.name = "shared", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_DISKLESS] = {
		.name = "diskless", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_ENCRYPT] = {
		.name = "encrypt", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_SECRET_NUMBER] = {
		.name = "secret_number", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_KEYS_VERSION] = {
		.name = "keys_version", .type = SPEC_U64,
	},
	[RAFTBLK_A_VOLUME_KEYS_CHANGING] = {
		.name = "keys_changing", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_SECRETS] = {
		.name = "secrets", .type = SPEC_BINARY, .hint = SPEC_HINT_HEX, .min_len = 0,
		.max_len = 65535,
	},
	[RAFTBLK_A_VOLUME_TICKET] = {
		.name = "ticket", .type = SPEC_BINARY, .hint = SPEC_HINT_HEX, .min_len = 1928,
		.max_len = 1928,
	},
	[RAFTBLK_A_VOLUME_CLIENT_NAME] = {
		.name = "client_name", .type = SPEC_STRING, .max_len = 31,
	},
	[RAFTBLK_A_VOLUME_CLIENT] = {
		.name = "client", .type = SPEC_NEST, .nested = &spec_set_client, .multi = true,
	},
	[RAFTBLK_A_VOLUME_SHARDS] = {
		.name = "shards", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_COPIES] = {
		.name = "copies", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_SHARD] = {
		.name = "shard", .type = SPEC_U32,
	},
	[RAFTBLK_A_VOLUME_OVERVIEW] = {
		.name = "overview", .type = SPEC_FLAG,
	},
	[RAFTBLK_A_VOLUME_HOLDER] = {
		.name = "holder", .type = SPEC_NEST, .nested = &spec_set_holder, .multi = true,
	},
	[RAFTBLK_A_VOLUME_WRITES_ONCE] = {
		.name = "writes_once", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VOLUME_FAR_LEADER] = {
		.name = "far_leader", .type = SPEC_U32,
	},
};

const struct spec_set spec_set_volume = {
	.attrs = spec_set_volume_attrs,
	.max = RAFTBLK_A_VOLUME_MAX,
};

static const struct spec_attr spec_set_client_attrs[] = {
	[RAFTBLK_A_CLIENT_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_CLIENT_ID] = {
		.name = "id", .type = SPEC_U32,
	},
	[RAFTBLK_A_CLIENT_NAME] = {
		.name = "name", .type = SPEC_STRING, .max_len = 31,
	},
	[RAFTBLK_A_CLIENT_PUBLIC_KEY] = {
		.name = "public_key", .type = SPEC_BINARY, .hint = SPEC_HINT_HEX, .min_len = 32,
		.max_len = 32,
	},
	[RAFTBLK_A_CLIENT_CONNECTED] = {
		.name = "connected", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_CLIENT_WRITES] = {
		.name = "writes", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_CLIENT_FENCED] = {
		.name = "fenced", .type = SPEC_BOOL,
	},
};

const struct spec_set spec_set_client = {
	.attrs = spec_set_client_attrs,
	.max = RAFTBLK_A_CLIENT_MAX,
};

static const struct spec_attr spec_set_holder_attrs[] = {
	[RAFTBLK_A_HOLDER_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_HOLDER_ID] = {
		.name = "id", .type = SPEC_U32,
	},
	[RAFTBLK_A_HOLDER_MACHINE] = {
		.name = "machine", .type = SPEC_U32,
	},
	[RAFTBLK_A_HOLDER_FLAGS] = {
		.name = "flags", .type = SPEC_U32, .values = &spec_member_flag, .flags = true,
	},
	[RAFTBLK_A_HOLDER_REPLACES] = {
		.name = "replaces", .type = SPEC_U32,
	},
	[RAFTBLK_A_HOLDER_CONNECTED] = {
		.name = "connected", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_HOLDER_LEADS] = {
		.name = "leads", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_HOLDER_GOOD] = {
		.name = "good", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_HOLDER_CATCHING_UP] = {
		.name = "catching_up", .type = SPEC_BOOL,
	},
};

const struct spec_set spec_set_holder = {
	.attrs = spec_set_holder_attrs,
	.max = RAFTBLK_A_HOLDER_MAX,
};

static const struct spec_attr spec_set_lock_attrs[] = {
	[RAFTBLK_A_LOCK_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_LOCK_NAME] = {
		.name = "name", .type = SPEC_STRING, .max_len = 32,
	},
	[RAFTBLK_A_LOCK_NODE_ID] = {
		.name = "node_id", .type = SPEC_U32,
	},
	[RAFTBLK_A_LOCK_TOKEN] = {
		.name = "token", .type = SPEC_U64,
	},
};

const struct spec_set spec_set_lock = {
	.attrs = spec_set_lock_attrs,
	.max = RAFTBLK_A_LOCK_MAX,
};

static const struct spec_attr spec_set_verify_attrs[] = {
	[RAFTBLK_A_VERIFY_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_VERIFY_RUNNING] = {
		.name = "running", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_VERIFY_STATUS] = {
		.name = "status", .type = SPEC_S32,
	},
	[RAFTBLK_A_VERIFY_DONE] = {
		.name = "done", .type = SPEC_U64,
	},
	[RAFTBLK_A_VERIFY_TOTAL] = {
		.name = "total", .type = SPEC_U64,
	},
	[RAFTBLK_A_VERIFY_DIFFER] = {
		.name = "differ", .type = SPEC_U64,
	},
	[RAFTBLK_A_VERIFY_MENDED] = {
		.name = "mended", .type = SPEC_U64,
	},
	[RAFTBLK_A_VERIFY_SKIPPED] = {
		.name = "skipped", .type = SPEC_U64,
	},
	[RAFTBLK_A_VERIFY_IN_PART] = {
		.name = "in_part", .type = SPEC_U64,
	},
	[RAFTBLK_A_VERIFY_FINDING] = {
		.name = "finding", .type = SPEC_NEST, .nested = &spec_set_finding, .multi = true,
	},
	[RAFTBLK_A_VERIFY_ENDED] = {
		.name = "ended", .type = SPEC_U64,
	},
	[RAFTBLK_A_VERIFY_METADATA_DAMAGED] = {
		.name = "metadata_damaged", .type = SPEC_U64,
	},
	[RAFTBLK_A_VERIFY_METADATA_MENDED] = {
		.name = "metadata_mended", .type = SPEC_U64,
	},
};

const struct spec_set spec_set_verify = {
	.attrs = spec_set_verify_attrs,
	.max = RAFTBLK_A_VERIFY_MAX,
};

static const struct spec_attr spec_set_finding_attrs[] = {
	[RAFTBLK_A_FINDING_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_FINDING_NODE_ID] = {
		.name = "node_id", .type = SPEC_U32,
	},
	[RAFTBLK_A_FINDING_OFFSET] = {
		.name = "offset", .type = SPEC_U64,
	},
	[RAFTBLK_A_FINDING_BYTES] = {
		.name = "bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_FINDING_MENDED] = {
		.name = "mended", .type = SPEC_BOOL,
	},
};

const struct spec_set spec_set_finding = {
	.attrs = spec_set_finding_attrs,
	.max = RAFTBLK_A_FINDING_MAX,
};

static const struct spec_attr spec_set_catchup_attrs[] = {
	[RAFTBLK_A_CATCHUP_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_CATCHUP_SOURCE] = {
		.name = "source", .type = SPEC_U32,
	},
	[RAFTBLK_A_CATCHUP_DONE] = {
		.name = "done", .type = SPEC_U64,
	},
	[RAFTBLK_A_CATCHUP_TOTAL] = {
		.name = "total", .type = SPEC_U64,
	},
	[RAFTBLK_A_CATCHUP_RECEIVED] = {
		.name = "received", .type = SPEC_U64,
	},
	[RAFTBLK_A_CATCHUP_RATE] = {
		.name = "rate", .type = SPEC_U64,
	},
	[RAFTBLK_A_CATCHUP_LEFT_MS] = {
		.name = "left_ms", .type = SPEC_U64,
	},
};

const struct spec_set spec_set_catchup = {
	.attrs = spec_set_catchup_attrs,
	.max = RAFTBLK_A_CATCHUP_MAX,
};

static const struct spec_attr spec_set_address_attrs[] = {
	[RAFTBLK_A_ADDRESS_IP] = {
		.name = "ip", .type = SPEC_BINARY, .hint = SPEC_HINT_IPV6, .min_len = 4,
		.max_len = 16,
	},
	[RAFTBLK_A_ADDRESS_PORT] = {
		.name = "port", .type = SPEC_U16,
	},
};

const struct spec_set spec_set_address = {
	.attrs = spec_set_address_attrs,
	.max = RAFTBLK_A_ADDRESS_MAX,
};

static const struct spec_attr spec_set_member_attrs[] = {
	[RAFTBLK_A_MEMBER_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_MEMBER_ID] = {
		.name = "id", .type = SPEC_U32,
	},
	[RAFTBLK_A_MEMBER_FLAGS] = {
		.name = "flags", .type = SPEC_U32, .values = &spec_member_flag, .flags = true,
	},
	[RAFTBLK_A_MEMBER_ADDRESS] = {
		.name = "address", .type = SPEC_NEST, .nested = &spec_set_address,
	},
	[RAFTBLK_A_MEMBER_INCARNATION] = {
		.name = "incarnation", .type = SPEC_BINARY, .hint = SPEC_HINT_UUID, .min_len = 16,
		.max_len = 16,
	},
	[RAFTBLK_A_MEMBER_SELF] = {
		.name = "self", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_MEMBER_PROGRESS] = {
		.name = "progress", .type = SPEC_U32, .values = &spec_progress,
	},
	[RAFTBLK_A_MEMBER_MATCH] = {
		.name = "match", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_LAG] = {
		.name = "lag", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_LAG_BYTES] = {
		.name = "lag_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_HEARD] = {
		.name = "heard", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_CONNECTED_CONTROL] = {
		.name = "connected_control", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_MEMBER_CONNECTED_DATA] = {
		.name = "connected_data", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_MEMBER_TX_BYTES] = {
		.name = "tx_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_RX_BYTES] = {
		.name = "rx_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_TX_MESSAGES] = {
		.name = "tx_messages", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_RX_MESSAGES] = {
		.name = "rx_messages", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_RECONNECTS] = {
		.name = "reconnects", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_LAST_ERROR] = {
		.name = "last_error", .type = SPEC_S32,
	},
	[RAFTBLK_A_MEMBER_INCOMPLETE] = {
		.name = "incomplete", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_MEMBER_REPLACES] = {
		.name = "replaces", .type = SPEC_U32,
	},
	[RAFTBLK_A_MEMBER_LAG_TIME] = {
		.name = "lag_time", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_RUNS_AT] = {
		.name = "runs_at", .type = SPEC_NEST, .nested = &spec_set_address,
	},
	[RAFTBLK_A_MEMBER_COPY_AT] = {
		.name = "copy_at", .type = SPEC_NEST, .nested = &spec_set_address,
	},
	[RAFTBLK_A_MEMBER_AWAY] = {
		.name = "away", .type = SPEC_U64,
	},
	[RAFTBLK_A_MEMBER_CATCHUP] = {
		.name = "catchup", .type = SPEC_NEST, .nested = &spec_set_catchup,
	},
	[RAFTBLK_A_MEMBER_OFFERED_FEATURES] = {
		.name = "offered_features", .type = SPEC_U64, .values = &spec_feature,
		.flags = true,
	},
	[RAFTBLK_A_MEMBER_NEEDS_RELEASE] = {
		.name = "needs_release", .type = SPEC_STRING, .max_len = 65535,
	},
	[RAFTBLK_A_MEMBER_TROUBLES] = {
		.name = "troubles", .type = SPEC_U32, .values = &spec_trouble, .flags = true,
	},
	[RAFTBLK_A_MEMBER_UNHEARD_ID] = {
		.name = "unheard_id", .type = SPEC_U32, .multi = true,
	},
	[RAFTBLK_A_MEMBER_WRITES] = {
		.name = "writes", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_MEMBER_FENCED] = {
		.name = "fenced", .type = SPEC_BOOL,
	},
	[RAFTBLK_A_MEMBER_PUBLIC_KEY] = {
		.name = "public_key", .type = SPEC_BINARY, .hint = SPEC_HINT_HEX, .min_len = 32,
		.max_len = 32,
	},
	[RAFTBLK_A_MEMBER_ENCRYPTED] = {
		.name = "encrypted", .type = SPEC_BOOL,
	},
};

const struct spec_set spec_set_member = {
	.attrs = spec_set_member_attrs,
	.max = RAFTBLK_A_MEMBER_MAX,
};

static const struct spec_attr spec_set_stats_attrs[] = {
	[RAFTBLK_A_STATS_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_STATS_READS] = {
		.name = "reads", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_READ_BYTES] = {
		.name = "read_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_WRITES] = {
		.name = "writes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_WRITE_BYTES] = {
		.name = "write_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_DISCARDS] = {
		.name = "discards", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_DISCARD_BYTES] = {
		.name = "discard_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_ERRORS] = {
		.name = "errors", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_LOG_WRITES] = {
		.name = "log_writes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_LOG_WRITE_BYTES] = {
		.name = "log_write_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_LOG_READS] = {
		.name = "log_reads", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_LOG_READ_BYTES] = {
		.name = "log_read_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_APPLIES] = {
		.name = "applies", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_APPLY_BYTES] = {
		.name = "apply_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_FLUSHES] = {
		.name = "flushes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_VOTES] = {
		.name = "votes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_CHECKPOINTS] = {
		.name = "checkpoints", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_ROUNDS] = {
		.name = "rounds", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_FETCHES] = {
		.name = "fetches", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_FETCH_BYTES] = {
		.name = "fetch_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_SERVES] = {
		.name = "serves", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_SERVE_BYTES] = {
		.name = "serve_bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_REPAIRED] = {
		.name = "repaired", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_REPAIR_FAILED] = {
		.name = "repair_failed", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_METADATA_DAMAGED] = {
		.name = "metadata_damaged", .type = SPEC_U64,
	},
	[RAFTBLK_A_STATS_METADATA_MENDED] = {
		.name = "metadata_mended", .type = SPEC_U64,
	},
};

const struct spec_set spec_set_stats = {
	.attrs = spec_set_stats_attrs,
	.max = RAFTBLK_A_STATS_MAX,
};

static const struct spec_attr spec_set_latency_attrs[] = {
	[RAFTBLK_A_LATENCY_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_LATENCY_SUM_US] = {
		.name = "sum_us", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_64] = {
		.name = "le_64", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_128] = {
		.name = "le_128", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_256] = {
		.name = "le_256", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_512] = {
		.name = "le_512", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_1024] = {
		.name = "le_1024", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_2048] = {
		.name = "le_2048", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_4096] = {
		.name = "le_4096", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_8192] = {
		.name = "le_8192", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_16384] = {
		.name = "le_16384", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_32768] = {
		.name = "le_32768", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_65536] = {
		.name = "le_65536", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_131072] = {
		.name = "le_131072", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_262144] = {
		.name = "le_262144", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_524288] = {
		.name = "le_524288", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_1048576] = {
		.name = "le_1048576", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_2097152] = {
		.name = "le_2097152", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_4194304] = {
		.name = "le_4194304", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_LE_8388608] = {
		.name = "le_8388608", .type = SPEC_U64,
	},
	[RAFTBLK_A_LATENCY_MORE] = {
		.name = "more", .type = SPEC_U64,
	},
};

const struct spec_set spec_set_latency = {
	.attrs = spec_set_latency_attrs,
	.max = RAFTBLK_A_LATENCY_MAX,
};

static const struct spec_attr spec_set_event_attrs[] = {
	[RAFTBLK_A_EVENT_PAD] = {
		.name = "pad", .type = SPEC_PAD,
	},
	[RAFTBLK_A_EVENT_TYPE] = {
		.name = "type", .type = SPEC_U32, .values = &spec_event_kind,
	},
	[RAFTBLK_A_EVENT_NAME] = {
		.name = "name", .type = SPEC_STRING, .max_len = 65535,
	},
	[RAFTBLK_A_EVENT_MINOR] = {
		.name = "minor", .type = SPEC_U32,
	},
	[RAFTBLK_A_EVENT_NODE_ID] = {
		.name = "node_id", .type = SPEC_U32,
	},
	[RAFTBLK_A_EVENT_ROLE] = {
		.name = "role", .type = SPEC_U32, .values = &spec_role,
	},
	[RAFTBLK_A_EVENT_TERM] = {
		.name = "term", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_TOKEN] = {
		.name = "token", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_INDEX] = {
		.name = "index", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_ERROR] = {
		.name = "error", .type = SPEC_S32,
	},
	[RAFTBLK_A_EVENT_OFFSET] = {
		.name = "offset", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_BYTES] = {
		.name = "bytes", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_DIFFER] = {
		.name = "differ", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_MENDED] = {
		.name = "mended", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_SIZE] = {
		.name = "size", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_MILLISECONDS] = {
		.name = "milliseconds", .type = SPEC_U64,
	},
	[RAFTBLK_A_EVENT_REASON] = {
		.name = "reason", .type = SPEC_STRING, .max_len = 65535,
	},
	[RAFTBLK_A_EVENT_FEATURES] = {
		.name = "features", .type = SPEC_U64, .values = &spec_feature, .flags = true,
	},
};

const struct spec_set spec_set_event = {
	.attrs = spec_set_event_attrs,
	.max = RAFTBLK_A_EVENT_MAX,
};
