// SPDX-License-Identifier: GPL-2.0
/* From netlink attributes to a question for the leader.  The policies have checked their forms. */
#include "../base/extack.h"
#include "../base/group.h"
#include "change.h"

#define attr(cmd, name)	((cmd)->info->attrs[RAFTBLK_A_CHANGE_##name])

static_assert((int)RAFTBLK_MEMBER_ROLE_VOTER == (int)RAFTBLK_SET_VOTER);
static_assert((int)RAFTBLK_MEMBER_ROLE_LEARNER == (int)RAFTBLK_SET_LEARNER);

static int invalid(const struct raftblk_change_cmd *cmd, const char *why)
{
	raftblk_extack(cmd->info->extack, why);
	return -EINVAL;
}

static int parse_group(struct raftblk_change_cmd *cmd)
{
	struct raftblk_ask *q = &cmd->ask;
	const struct raftblk_super *s = &q->root->super;

	q->shard = attr(cmd, SHARD) ? nla_get_u32(attr(cmd, SHARD)) : 0;
	if (q->shard > s->shards)
		return invalid(cmd, "attribute shard: the volume has no such shard");
	if (attr(cmd, UUID) && !raftblk_super_is_pool(s))
		return invalid(cmd, "attribute uuid: name or minor has to be that of a pool");
	memcpy(q->uuid, attr(cmd, UUID) ? nla_data(attr(cmd, UUID)) : s->uuid, sizeof(q->uuid));
	raftblk_uuid_shard(q->uuid, q->shard);
	return 0;
}

static int parse_address(struct raftblk_change_cmd *cmd, struct raftblk_addr *addr)
{
	struct nlattr *ip = nla_find_nested(attr(cmd, ADDRESS), RAFTBLK_A_ADDRESS_IP);
	struct nlattr *port = nla_find_nested(attr(cmd, ADDRESS), RAFTBLK_A_ADDRESS_PORT);

	if (!ip || (nla_len(ip) != 4 && nla_len(ip) != 16) ||
	    !memchr_inv(nla_data(ip), 0, nla_len(ip)))
		return invalid(cmd, "attribute ip: it needs 4 or 16 bytes that are not all 0");
	if (!port)
		return invalid(cmd, "attribute port: it is missing");
	addr->family = nla_len(ip) == 4 ? 4 : 6;
	addr->port = nla_get_u16(port);
	nla_memcpy(addr->ip, ip, sizeof(addr->ip));
	return 0;
}

static int parse_set(struct raftblk_change_cmd *cmd)
{
	if (attr(cmd, ROLE))
		cmd->change.role = nla_get_u32(attr(cmd, ROLE));
	if (attr(cmd, ADDRESS))
		return parse_address(cmd, &cmd->change.member.addr);
	return attr(cmd, ROLE) ? 0 : invalid(cmd, "attribute role or address: both are missing");
}

static int parse_fence(struct raftblk_change_cmd *cmd)
{
	const struct raftblk_group *root = cmd->ask.root;

	if (!attr(cmd, FORCE) && !raftblk_ask_is_indirect(&cmd->ask))
		cmd->change.by = root->super.node_id;
	cmd->change.if_idle = attr(cmd, IF_IDLE);
	/* A leader of release 0.2 would hang up, but it has no pools. */
	if (cmd->change.if_idle && !attr(cmd, UUID) && !root->vol->pool)
		return invalid(cmd, "attribute if-idle: it is only for a volume of a pool");
	return 0;
}

static int parse_remove(struct raftblk_change_cmd *cmd)
{
	cmd->change.force = attr(cmd, FORCE);
	if (!attr(cmd, COPIES))
		return 0;
	cmd->change.copies = nla_get_u32(attr(cmd, COPIES));
	return attr(cmd, UUID) ? 0 : invalid(cmd, "attribute copies: it needs the attribute uuid");
}

static bool is_plain(const struct raftblk_group *root)
{
	return !root->super.shards && !raftblk_super_is_pool(&root->super) && !root->vol->pool;
}

/* The leader of a group that borrows would accept these ids, and the fence would stop nobody. */
static bool can_write(const struct raftblk_ask *q, u32 id)
{
	if (!raftblk_ask_is_indirect(q) && !q->root->vol->pool)
		return true;
	return id <= RAFTBLK_MACHINE_IDS + RAFTBLK_CLIENT_IDS &&
	       (!q->shard || raftblk_is_client(id));
}

static int parse_member(struct raftblk_change_cmd *cmd, enum raftblk_change_kind kind)
{
	struct raftblk_change *c = &cmd->change;

	if (!attr(cmd, NODE_ID))
		return invalid(cmd, "attribute node-id: it is missing");
	/* Otherwise a program could take the fence of a root for that of the whole volume. */
	if (kind != RAFTBLK_CHANGE_TRANSFER && !is_plain(cmd->ask.root) && !attr(cmd, ONE_GROUP))
		return invalid(cmd, "attribute one-group: it is needed with shards or a pool");
	c->kind = kind;
	c->to = nla_get_u32(attr(cmd, NODE_ID));
	if (kind == RAFTBLK_CHANGE_FENCE && !can_write(&cmd->ask, c->to))
		return invalid(cmd, "attribute node-id: no machine writes to this group with it");
	if (attr(cmd, FENCED_AT))
		c->fenced_at = nla_get_u64(attr(cmd, FENCED_AT));
	raftblk_change_encode(c, &cmd->body.change);
	return 0;
}

/* The answers to LOCK, PAUSE and ATTACH have more than the reply can hold. */
static int parse_encoded(struct raftblk_change_cmd *cmd)
{
	struct raftblk_change *c = &cmd->change;
	struct raftblk_msg *m = &cmd->ask.request;

	if (!attr(cmd, REQUEST))
		return invalid(cmd, "attribute request: it is missing");
	m->body_bytes = nla_memcpy(&cmd->body, attr(cmd, REQUEST), sizeof(cmd->body));
	if (raftblk_change_decode(c, &cmd->body.change, m->body_bytes))
		return invalid(cmd, "attribute request: it is malformed");
	if (raftblk_change_command(c->kind) != RAFTBLK_CMD_CHANGE ||
	    c->kind == RAFTBLK_CHANGE_LOCK || c->kind == RAFTBLK_CHANGE_PAUSE ||
	    c->client_op == RAFTBLK_CLIENT_ATTACH)
		return invalid(cmd, "attribute request: this command does not take its kind");
	return 0;
}

/* The question needs the address of a joiner, but one that only looks does not use it. */
static void make_look(struct raftblk_change_cmd *cmd)
{
	struct raftblk_member joiner = { .addr = { .family = 4, .port = 1 } };
	struct raftblk_msg *m = &cmd->ask.request;

	memcpy(joiner.incarnation, cmd->ask.root->super.incarnation, sizeof(joiner.incarnation));
	raftblk_member_encode(&joiner, &cmd->body.joiner);
	cmd->change.kind = RAFTBLK_CHANGE_JOIN;
	m->type = RAFTBLK_MSG_JOIN_REQ;
	m->body_bytes = sizeof(cmd->body.joiner);
	m->join_req.features = RAFTBLK_FEATURES;
	m->join_req.look = true;
}

static int parse_question(struct raftblk_change_cmd *cmd)
{
	switch (cmd->info->genlhdr->cmd) {
	case RAFTBLK_CMD_MEMBER_REMOVE:
		return parse_remove(cmd) ?: parse_member(cmd, RAFTBLK_CHANGE_REMOVE);
	case RAFTBLK_CMD_MEMBER_SET:
		return parse_set(cmd) ?: parse_member(cmd, RAFTBLK_CHANGE_SET);
	case RAFTBLK_CMD_TRANSFER:
		return parse_member(cmd, RAFTBLK_CHANGE_TRANSFER);
	case RAFTBLK_CMD_FENCE:
		return parse_fence(cmd) ?: parse_member(cmd, RAFTBLK_CHANGE_FENCE);
	case RAFTBLK_CMD_UNFENCE:
		return parse_member(cmd, RAFTBLK_CHANGE_UNFENCE);
	case RAFTBLK_CMD_MEMBER_LIST:
		/* Any other group lets only the holder of a token look. */
		if (!raftblk_ask_is_indirect(&cmd->ask) && !cmd->ask.root->vol->pool)
			return invalid(cmd, "attribute shard or uuid: both are missing");
		make_look(cmd);
		return 0;
	default:
		return parse_encoded(cmd);
	}
}

int raftblk_change_parse(struct raftblk_change_cmd *cmd)
{
	cmd->ask.request = (struct raftblk_msg){
		.type = RAFTBLK_MSG_CHANGE_REQ,
		.body = &cmd->body,
		.body_bytes = sizeof(cmd->body.change),
	};
	return parse_group(cmd) ?: parse_question(cmd);
}
