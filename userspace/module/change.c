// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../port/format_user.h"
#include "change.h"
#include "message.h"

static void put_address(struct nlmsghdr *nlh, const struct raftblk_addr *addr)
{
	struct nlattr *nest = mnl_attr_nest_start(nlh, RAFTBLK_A_CHANGE_ADDRESS);

	mnl_attr_put(nlh, RAFTBLK_A_ADDRESS_IP, addr->family == 4 ? 4 : 16, addr->ip);
	mnl_attr_put_u16(nlh, RAFTBLK_A_ADDRESS_PORT, addr->port);
	mnl_attr_nest_end(nlh, nest);
}

static void put_member(struct nlmsghdr *nlh, const struct raftblk_change *c)
{
	mnl_attr_put_u32(nlh, RAFTBLK_A_CHANGE_NODE_ID, c->to);
	nl_put_flag(nlh, RAFTBLK_A_CHANGE_ONE_GROUP, c->kind != RAFTBLK_CHANGE_TRANSFER);
	nl_put_flag(nlh, RAFTBLK_A_CHANGE_FORCE,
		    c->kind == RAFTBLK_CHANGE_FENCE ? !c->by : c->force);
	nl_put_flag(nlh, RAFTBLK_A_CHANGE_IF_IDLE, c->if_idle);
	if (c->kind == RAFTBLK_CHANGE_UNFENCE)
		mnl_attr_put_u64(nlh, RAFTBLK_A_CHANGE_FENCED_AT, c->fenced_at);
	if (c->copies)
		mnl_attr_put_u32(nlh, RAFTBLK_A_CHANGE_COPIES, c->copies);
	if (c->role != RAFTBLK_SET_KEEP)
		mnl_attr_put_u32(nlh, RAFTBLK_A_CHANGE_ROLE, c->role);
	if (c->member.addr.family)
		put_address(nlh, &c->member.addr);
}

static void put_encoded(struct nlmsghdr *nlh, const struct raftblk_change *c)
{
	union raftblk_change_body body;
	u32 bytes = raftblk_change_body_encode(c, &body);

	mnl_attr_put(nlh, RAFTBLK_A_CHANGE_REQUEST, bytes, &body);
	explicit_bzero(&body, sizeof(body));
}

int nl_change(struct nl *nl, const struct group *group, const struct raftblk_change *c,
	      struct nl_change **reply)
{
	u8 command = raftblk_change_command(c->kind);
	struct nlmsghdr *nlh = nl_request(nl, command);

	/* Name and minor have the same numbers in both attribute sets. */
	nl_put_group(nlh, ROOT_OF(group));
	if (group->shard)
		mnl_attr_put_u32(nlh, RAFTBLK_A_CHANGE_SHARD, group->shard);
	if (group->uuid)
		mnl_attr_put(nlh, RAFTBLK_A_CHANGE_UUID, 16, group->uuid);
	if (command == RAFTBLK_CMD_CHANGE)
		put_encoded(nlh, c);
	else if (command != RAFTBLK_CMD_MEMBER_LIST)
		put_member(nlh, c);
	*reply = spec_new(&spec_set_change);
	return nl_call_into(nl, nlh, &(*reply)->head);
}
