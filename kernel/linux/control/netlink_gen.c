// SPDX-License-Identifier: GPL-2.0
/* Made by userspace/gen/specgen from Documentation/netlink/raftblk.yaml; do not edit. */
#include "netlink_gen.h"

const char *const raftblk_refusal_text[] = {
	[RAFTBLK_REFUSAL_FAILED] = "failed: None of the other causes fits.",
	[RAFTBLK_REFUSAL_INVALID] = "invalid: The request is malformed.",
	[RAFTBLK_REFUSAL_NOT_PERMITTED] = "not-permitted: The caller lacks a privilege.",
	[RAFTBLK_REFUSAL_NO_MODULE] = "no-module: The kernel module is not loaded.",
	[RAFTBLK_REFUSAL_NOT_UP] = "not-up: The volume or pool is not up on this machine.",
	[RAFTBLK_REFUSAL_NOT_FOUND] = "not-found: What the request names does not exist.",
	[RAFTBLK_REFUSAL_EXISTS] = "exists: The name or the address is taken.",
	[RAFTBLK_REFUSAL_IN_USE] = "in-use: A program, a machine or another volume uses it.",
	[RAFTBLK_REFUSAL_IN_PROGRESS] = "in-progress: Another change is under way.",
	[RAFTBLK_REFUSAL_NO_ROOM] = "no-room: A disk, a pool or a table is too full, or too few machines can take a copy.",
	[RAFTBLK_REFUSAL_OUT_OF_RANGE] = "out-of-range: The size is too large or too small.",
	[RAFTBLK_REFUSAL_UNSUPPORTED] = "unsupported: This kind of volume, member or machine cannot do that.",
	[RAFTBLK_REFUSAL_NOT_UPGRADED] = "not-upgraded: A machine or the volume lacks a feature.",
	[RAFTBLK_REFUSAL_NO_LEADER] = "no-leader: No leader is known.  A majority may be missing.",
	[RAFTBLK_REFUSAL_UNREACHABLE] = "unreachable: A machine that is needed does not answer.",
	[RAFTBLK_REFUSAL_TIMED_OUT] = "timed-out: The request was not confirmed in time.",
	[RAFTBLK_REFUSAL_MAJORITY_AT_RISK] = "majority-at-risk: The remaining voters that answer would be no majority.",
	[RAFTBLK_REFUSAL_LAST_COPY] = "last-copy: The volume needs this copy.",
	[RAFTBLK_REFUSAL_NOT_MEMBER] = "not-member: A machine that takes part in the request was removed.",
	[RAFTBLK_REFUSAL_WRONG_KEY] = "wrong-key: A key or a token is not accepted.",
	[RAFTBLK_REFUSAL_FENCED] = "fenced: A fence prevents it.",
	[RAFTBLK_REFUSAL_DAMAGED] = "damaged: A disk, a copy or a record is damaged.",
	[RAFTBLK_REFUSAL_NOT_CONFIRMED] = "not-confirmed: The tool needs a confirmation, or --yes.",
};

/* RAFTBLK_CMD_UP */
static const struct nla_policy raftblk_up_nl_policy[RAFTBLK_A_VOLUME_SHARD + 1] = {
	[RAFTBLK_A_VOLUME_PATH] = { .type = NLA_NUL_STRING, .len = 4095, },
	[RAFTBLK_A_VOLUME_DEVICE_NUMBER] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_THIN] = { .type = NLA_FLAG, },
	[RAFTBLK_A_VOLUME_LOG_PATH] = { .type = NLA_NUL_STRING, .len = 255, },
	[RAFTBLK_A_VOLUME_LOG_DEVICE_NUMBER] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_TICKET] = NLA_POLICY_EXACT_LEN(1928),
	[RAFTBLK_A_VOLUME_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
};

/* RAFTBLK_CMD_DOWN */
static const struct nla_policy raftblk_down_nl_policy[RAFTBLK_A_VOLUME_SHARD + 1] = {
	[RAFTBLK_A_VOLUME_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_VOLUME_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_FORCE] = { .type = NLA_FLAG, },
	[RAFTBLK_A_VOLUME_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
};

/* RAFTBLK_CMD_GET */
static const struct nla_policy raftblk_get_nl_policy[RAFTBLK_A_VOLUME_OVERVIEW + 1] = {
	[RAFTBLK_A_VOLUME_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_VOLUME_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
	[RAFTBLK_A_VOLUME_OVERVIEW] = { .type = NLA_FLAG, },
};

/* RAFTBLK_CMD_TOKEN */
static const struct nla_policy raftblk_token_nl_policy[RAFTBLK_A_VOLUME_MINOR + 1] = {
	[RAFTBLK_A_VOLUME_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_VOLUME_MINOR] = { .type = NLA_U32, },
};

/* RAFTBLK_CMD_SET */
static const struct nla_policy raftblk_set_nl_policy[RAFTBLK_A_VOLUME_OWNER_EXPORTS + 1] = {
	[RAFTBLK_A_VOLUME_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_VOLUME_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_IO_TIMEOUT] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_QUORUM_READS] = NLA_POLICY_MAX(NLA_U8, 1),
	[RAFTBLK_A_VOLUME_RATE_MIN] = NLA_POLICY_MIN(NLA_U64, 1),
	[RAFTBLK_A_VOLUME_RATE_MAX] = { .type = NLA_U64, },
	[RAFTBLK_A_VOLUME_OWNER_WAIT] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_OWNER_READY] = NLA_POLICY_MAX(NLA_U8, 1),
	[RAFTBLK_A_VOLUME_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
	[RAFTBLK_A_VOLUME_SUSPECT] = { .type = NLA_FLAG, },
	[RAFTBLK_A_VOLUME_STANDBY] = NLA_POLICY_MAX(NLA_U8, 1),
	[RAFTBLK_A_VOLUME_OWNER_EXPORTS] = { .type = NLA_FLAG, },
};

/* RAFTBLK_CMD_VERIFY */
static const struct nla_policy raftblk_verify_nl_policy[RAFTBLK_A_VOLUME_SHARD + 1] = {
	[RAFTBLK_A_VOLUME_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_VOLUME_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_REPAIR] = { .type = NLA_FLAG, },
	[RAFTBLK_A_VOLUME_STOP] = { .type = NLA_FLAG, },
	[RAFTBLK_A_VOLUME_REWRITE] = NLA_POLICY_MIN(NLA_U32, 1),
	[RAFTBLK_A_VOLUME_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
};

/* RAFTBLK_CMD_ATTACH */
static const struct nla_policy raftblk_attach_nl_policy[RAFTBLK_A_VOLUME_POOL + 1] = {
	[RAFTBLK_A_VOLUME_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_VOLUME_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_UUID] = NLA_POLICY_EXACT_LEN(16),
	[RAFTBLK_A_VOLUME_SIZE] = { .type = NLA_U64, },
	[RAFTBLK_A_VOLUME_BLOCK_SIZE] = { .type = NLA_U32, },
	[RAFTBLK_A_VOLUME_POOL] = { .type = NLA_NUL_STRING, .len = 31, },
};

/* RAFTBLK_CMD_MEMBER_REMOVE */
static const struct nla_policy raftblk_member_remove_nl_policy[RAFTBLK_A_CHANGE_COPIES + 1] = {
	[RAFTBLK_A_CHANGE_UUID] = NLA_POLICY_EXACT_LEN(16),
	[RAFTBLK_A_CHANGE_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_CHANGE_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_CHANGE_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
	[RAFTBLK_A_CHANGE_ONE_GROUP] = { .type = NLA_FLAG, },
	[RAFTBLK_A_CHANGE_NODE_ID] = NLA_POLICY_MIN(NLA_U32, 1),
	[RAFTBLK_A_CHANGE_FORCE] = { .type = NLA_FLAG, },
	[RAFTBLK_A_CHANGE_COPIES] = NLA_POLICY_RANGE(NLA_U32, 1, 15),
};

static const struct nla_policy raftblk_address_nl_policy[RAFTBLK_A_ADDRESS_PORT + 1] = {
	[RAFTBLK_A_ADDRESS_IP] = NLA_POLICY_RANGE(NLA_BINARY, 4, 16),
	[RAFTBLK_A_ADDRESS_PORT] = NLA_POLICY_MIN(NLA_U16, 1),
};

/* RAFTBLK_CMD_MEMBER_SET */
static const struct nla_policy raftblk_member_set_nl_policy[RAFTBLK_A_CHANGE_ADDRESS + 1] = {
	[RAFTBLK_A_CHANGE_UUID] = NLA_POLICY_EXACT_LEN(16),
	[RAFTBLK_A_CHANGE_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_CHANGE_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_CHANGE_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
	[RAFTBLK_A_CHANGE_ONE_GROUP] = { .type = NLA_FLAG, },
	[RAFTBLK_A_CHANGE_NODE_ID] = NLA_POLICY_MIN(NLA_U32, 1),
	[RAFTBLK_A_CHANGE_ROLE] = NLA_POLICY_RANGE(NLA_U32, 1, 2),
	[RAFTBLK_A_CHANGE_ADDRESS] = NLA_POLICY_NESTED(raftblk_address_nl_policy),
};

/* RAFTBLK_CMD_TRANSFER */
static const struct nla_policy raftblk_transfer_nl_policy[RAFTBLK_A_CHANGE_NODE_ID + 1] = {
	[RAFTBLK_A_CHANGE_UUID] = NLA_POLICY_EXACT_LEN(16),
	[RAFTBLK_A_CHANGE_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_CHANGE_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_CHANGE_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
	[RAFTBLK_A_CHANGE_NODE_ID] = NLA_POLICY_MIN(NLA_U32, 1),
};

/* RAFTBLK_CMD_FENCE */
static const struct nla_policy raftblk_fence_nl_policy[RAFTBLK_A_CHANGE_IF_IDLE + 1] = {
	[RAFTBLK_A_CHANGE_UUID] = NLA_POLICY_EXACT_LEN(16),
	[RAFTBLK_A_CHANGE_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_CHANGE_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_CHANGE_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
	[RAFTBLK_A_CHANGE_ONE_GROUP] = { .type = NLA_FLAG, },
	[RAFTBLK_A_CHANGE_NODE_ID] = NLA_POLICY_MIN(NLA_U32, 1),
	[RAFTBLK_A_CHANGE_FORCE] = { .type = NLA_FLAG, },
	[RAFTBLK_A_CHANGE_IF_IDLE] = { .type = NLA_FLAG, },
};

/* RAFTBLK_CMD_UNFENCE */
static const struct nla_policy raftblk_unfence_nl_policy[RAFTBLK_A_CHANGE_FENCED_AT + 1] = {
	[RAFTBLK_A_CHANGE_UUID] = NLA_POLICY_EXACT_LEN(16),
	[RAFTBLK_A_CHANGE_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_CHANGE_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_CHANGE_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
	[RAFTBLK_A_CHANGE_ONE_GROUP] = { .type = NLA_FLAG, },
	[RAFTBLK_A_CHANGE_NODE_ID] = NLA_POLICY_MIN(NLA_U32, 1),
	[RAFTBLK_A_CHANGE_FENCED_AT] = { .type = NLA_U64, },
};

/* RAFTBLK_CMD_MEMBER_LIST */
static const struct nla_policy raftblk_member_list_nl_policy[RAFTBLK_A_CHANGE_SHARD + 1] = {
	[RAFTBLK_A_CHANGE_UUID] = NLA_POLICY_EXACT_LEN(16),
	[RAFTBLK_A_CHANGE_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_CHANGE_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_CHANGE_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
};

/* RAFTBLK_CMD_CHANGE */
static const struct nla_policy raftblk_change_do_nl_policy[RAFTBLK_A_CHANGE_REQUEST + 1] = {
	[RAFTBLK_A_CHANGE_UUID] = NLA_POLICY_EXACT_LEN(16),
	[RAFTBLK_A_CHANGE_NAME] = { .type = NLA_NUL_STRING, .len = 31, },
	[RAFTBLK_A_CHANGE_MINOR] = { .type = NLA_U32, },
	[RAFTBLK_A_CHANGE_SHARD] = NLA_POLICY_RANGE(NLA_U32, 1, 64),
	[RAFTBLK_A_CHANGE_REQUEST] = NLA_POLICY_RANGE(NLA_BINARY, 32, 96),
};

static const struct genl_ops raftblk_nl_ops[] = {
	{
		.cmd		= RAFTBLK_CMD_UP,
		.doit		= raftblk_nl_up_doit,
		.policy		= raftblk_up_nl_policy,
		.maxattr	= RAFTBLK_A_VOLUME_SHARD,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_DOWN,
		.doit		= raftblk_nl_down_doit,
		.policy		= raftblk_down_nl_policy,
		.maxattr	= RAFTBLK_A_VOLUME_SHARD,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_GET,
		.doit		= raftblk_nl_get_doit,
		.start		= raftblk_nl_get_start,
		.dumpit		= raftblk_nl_get_dumpit,
		.policy		= raftblk_get_nl_policy,
		.maxattr	= RAFTBLK_A_VOLUME_OVERVIEW,
	},
	{
		.cmd		= RAFTBLK_CMD_TOKEN,
		.doit		= raftblk_nl_token_doit,
		.policy		= raftblk_token_nl_policy,
		.maxattr	= RAFTBLK_A_VOLUME_MINOR,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_SET,
		.doit		= raftblk_nl_set_doit,
		.policy		= raftblk_set_nl_policy,
		.maxattr	= RAFTBLK_A_VOLUME_OWNER_EXPORTS,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_VERIFY,
		.doit		= raftblk_nl_verify_doit,
		.policy		= raftblk_verify_nl_policy,
		.maxattr	= RAFTBLK_A_VOLUME_SHARD,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_ATTACH,
		.doit		= raftblk_nl_attach_doit,
		.policy		= raftblk_attach_nl_policy,
		.maxattr	= RAFTBLK_A_VOLUME_POOL,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_MEMBER_REMOVE,
		.doit		= raftblk_nl_change_doit,
		.policy		= raftblk_member_remove_nl_policy,
		.maxattr	= RAFTBLK_A_CHANGE_COPIES,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_MEMBER_SET,
		.doit		= raftblk_nl_change_doit,
		.policy		= raftblk_member_set_nl_policy,
		.maxattr	= RAFTBLK_A_CHANGE_ADDRESS,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_TRANSFER,
		.doit		= raftblk_nl_change_doit,
		.policy		= raftblk_transfer_nl_policy,
		.maxattr	= RAFTBLK_A_CHANGE_NODE_ID,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_FENCE,
		.doit		= raftblk_nl_change_doit,
		.policy		= raftblk_fence_nl_policy,
		.maxattr	= RAFTBLK_A_CHANGE_IF_IDLE,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_UNFENCE,
		.doit		= raftblk_nl_change_doit,
		.policy		= raftblk_unfence_nl_policy,
		.maxattr	= RAFTBLK_A_CHANGE_FENCED_AT,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_MEMBER_LIST,
		.doit		= raftblk_nl_change_doit,
		.policy		= raftblk_member_list_nl_policy,
		.maxattr	= RAFTBLK_A_CHANGE_SHARD,
		.flags		= GENL_ADMIN_PERM,
	},
	{
		.cmd		= RAFTBLK_CMD_CHANGE,
		.doit		= raftblk_nl_change_doit,
		.policy		= raftblk_change_do_nl_policy,
		.maxattr	= RAFTBLK_A_CHANGE_REQUEST,
		.flags		= GENL_ADMIN_PERM,
	},
};

static const struct genl_multicast_group raftblk_nl_mcgrps[] = {
	[RAFTBLK_NLGRP_EVENTS] = { .name = "events", },
};

/*
 * parallel_ops: without it, generic netlink would hold its global mutex during each
 * command, and all other users of generic netlink in the system would wait.  With it, a
 * doit holds only a read lock on the list of families.  But even that blocks others for as
 * long as the doit runs, so a doit never waits, see raftblk_netlink_wait().
 */
struct genl_family raftblk_nl_family __ro_after_init = {
	.name		= RAFTBLK_FAMILY_NAME,
	.version	= RAFTBLK_FAMILY_VERSION,
	.netnsok	= false,
	.parallel_ops	= true,
	.module		= THIS_MODULE,
	.pre_doit	= raftblk_nl_pre_doit,
	.ops		= raftblk_nl_ops,
	.n_ops		= ARRAY_SIZE(raftblk_nl_ops),
	.mcgrps		= raftblk_nl_mcgrps,
	.n_mcgrps	= ARRAY_SIZE(raftblk_nl_mcgrps),
};
