// SPDX-License-Identifier: GPL-2.0
/* Running a command that goes to the leader, and replying to it. */
#include <linux/delay.h>
#include <linux/slab.h>

#include "../../core/ask/refusal.h"
#include "../base/extack.h"
#include "../base/group.h"
#include "../base/task.h"
#include "../report/netlink_put.h"
#include "../run/table.h"
#include "change.h"
#include "command.h"

#define POLL_MS		50

static_assert((int)RAFTBLK_A_CHANGE_PAD == (int)RAFTBLK_A_VOLUME_PAD);

static int refuse(struct raftblk_change_cmd *cmd, enum raftblk_refusal refusal, int err)
{
	cmd->refusal = refusal;
	return err;
}

/* Asking */

/* The command keeps the module in use, so it must not outlast its volume for long. */
static void sleep_between_rounds(const struct raftblk_group *root)
{
	u32 ms;

	for (ms = 0; ms < RAFTBLK_SEARCH_RETRY_MS && !raftblk_group_is_stopped(root); ms += POLL_MS)
		msleep(POLL_MS);
}

static int ask_leader(struct raftblk_change_cmd *cmd)
{
	struct raftblk_change *c = &cmd->change;
	struct raftblk_ask *q = &cmd->ask;
	int err;

	do {
		err = raftblk_ask_round(q);
		if (q->is_down)
			return refuse(cmd, RAFTBLK_REFUSAL_NOT_UP, -ENODEV);
		if (!q->search.route.nr)
			return refuse(cmd, RAFTBLK_REFUSAL_UNREACHABLE, err);
		if (!raftblk_search_repeats(&q->search, c->kind, err, raftblk_ask_now_ms()))
			break;
		sleep_between_rounds(q->root);
	} while (!raftblk_ask_is_abandoned(q));
	return raftblk_search_end(&q->search, c, q->root->super.node_id, &q->answer, err);
}

/* A request names the fence that it lifts, so that a late request cannot lift a newer fence. */
static int lift_present_fence(struct raftblk_change_cmd *cmd)
{
	struct raftblk_change *c = &cmd->change;
	int err = ask_leader(cmd);

	if (err != -ESTALE || !c->who)
		return err;
	c->fenced_at = c->room;
	c->who = 0;
	raftblk_change_encode(c, &cmd->body.change);
	cmd->ask.search.round = 0;
	return ask_leader(cmd);
}

/*
 * A copy dials only the members that it knows.  If all of those have left as well, only this answer
 * tells it that it has left.
 */
static void tell_own_copy(const struct raftblk_ask *q, const struct raftblk_config *committed)
{
	struct raftblk_group *copy = raftblk_copy_by_uuid(q->root, q->uuid);

	if (!copy)
		return;
	if (raftblk_config_has_outlived(committed, copy->super.node_id))
		raftblk_group_was_removed(copy);
	raftblk_group_put(copy);
}

static int list_members(struct raftblk_change_cmd *cmd)
{
	const struct raftblk_wire_join_resp *r;
	int err = ask_leader(cmd);

	if (err)
		return err;
	r = cmd->ask.answer.body;
	if (cmd->ask.answer.body_bytes < sizeof(*r) ||
	    memcmp(r->uuid, cmd->ask.uuid, sizeof(r->uuid)))
		return -EPROTO;
	err = raftblk_config_decode(&cmd->config, &r->config);
	/* As in raft_has_left(), a configuration that no entry has set proves nothing. */
	if (!err && r->config_index)
		tell_own_copy(&cmd->ask, &cmd->config);
	return err;
}

static int carry_out(struct raftblk_change_cmd *cmd)
{
	enum raftblk_change_kind kind = cmd->change.kind;
	u64 sent_at = div_u64(raftblk_netlink_sent_at(cmd->info), RAFTBLK_NSEC_PER_MSEC);

	cmd->ask.search.deadline = sent_at + RAFTBLK_SEARCH_TOTAL_MS;
	if (kind == RAFTBLK_CHANGE_JOIN)
		return list_members(cmd);
	if (cmd->ask.root->vol->cluster->is_client && kind != RAFTBLK_CHANGE_FENCE)
		return refuse(cmd, RAFTBLK_REFUSAL_UNSUPPORTED, -EREMOTE);
	if (kind == RAFTBLK_CHANGE_UNFENCE && !cmd->info->attrs[RAFTBLK_A_CHANGE_FENCED_AT])
		return lift_present_fence(cmd);
	return ask_leader(cmd);
}

/* Replying.  These return 0 or -EMSGSIZE. */

static int put_flag(struct sk_buff *reply, int attr, bool is_set)
{
	return is_set ? nla_put_flag(reply, attr) : 0;
}

static int put_attempt(struct sk_buff *reply, const struct raftblk_search *s)
{
	return raftblk_put_address(reply, RAFTBLK_A_CHANGE_PEER, &s->remote) ?:
	       put_flag(reply, RAFTBLK_A_CHANGE_ASKED, s->asked) ?:
	       put_flag(reply, RAFTBLK_A_CHANGE_ANSWERED, s->answered) ?:
	       put_flag(reply, RAFTBLK_A_CHANGE_ANSWER_LOST, s->lost);
}

static int put_members(struct sk_buff *reply, const struct raftblk_config *config)
{
	const struct raftblk_member *m;

	for (m = config->member; m < config->member + config->nr; m++) {
		struct nlattr *nest = nla_nest_start(reply, RAFTBLK_A_CHANGE_MEMBER);

		if (!nest || nla_put_u32(reply, RAFTBLK_A_MEMBER_ID, m->id) ||
		    nla_put_u32(reply, RAFTBLK_A_MEMBER_FLAGS, m->flags) ||
		    raftblk_put_address(reply, RAFTBLK_A_MEMBER_ADDRESS, &m->addr) ||
		    nla_put_u32(reply, RAFTBLK_A_MEMBER_MACHINE, m->machine) ||
		    nla_put_u32(reply, RAFTBLK_A_MEMBER_REPLACES, m->replaces))
			return -EMSGSIZE;
		nla_nest_end(reply, nest);
	}
	return nla_put_u32(reply, RAFTBLK_A_CHANGE_NEXT_ID, config->next_id);
}

static int put_success(struct sk_buff *reply, const struct raftblk_change_cmd *cmd)
{
	const struct raftblk_ask *q = &cmd->ask;
	u64 version = raftblk_search_newer_keys(&q->search, &q->auth.line, &q->answer);

	if (cmd->change.kind == RAFTBLK_CHANGE_JOIN)
		return put_members(reply, &cmd->config);
	return version ? put_u64(reply, RAFTBLK_A_CHANGE_KEYS_VERSION, version) : 0;
}

static int put_blocker(struct sk_buff *reply, const struct raftblk_change *c)
{
	if (c->kind == RAFTBLK_CHANGE_UNFENCE)
		return put_u64(reply, RAFTBLK_A_CHANGE_FENCED_AT, c->room);
	return nla_put_u32(reply, RAFTBLK_A_CHANGE_BLOCKER, c->who) ?:
	       put_u64(reply, RAFTBLK_A_CHANGE_ROOM, c->room << 9);
}

static int put_failure(struct sk_buff *reply, const struct raftblk_change_cmd *cmd, int err)
{
	const struct raftblk_search *s = &cmd->ask.search;
	enum raftblk_refusal refusal = cmd->refusal ?: raftblk_refusal_of(s, cmd->change.kind, err);
	/* An error of this machine is no leader's judgement. */
	bool may_take_effect = raftblk_may_take_effect(s, cmd->refusal ? -EAGAIN : err);

	raftblk_extack(cmd->info->extack, raftblk_refusal_text[refusal]);
	return nla_put_u32(reply, RAFTBLK_A_CHANGE_REFUSAL, refusal) ?:
	       put_flag(reply, RAFTBLK_A_CHANGE_MAY_TAKE_EFFECT, may_take_effect) ?:
	       cmd->change.who ? put_blocker(reply, &cmd->change) : 0;
}

/* The reply has room for all of this.  Return @err. */
static int conclude(struct sk_buff *reply, const struct raftblk_change_cmd *cmd, int err)
{
	WARN_ON_ONCE(!cmd->refusal && put_attempt(reply, &cmd->ask.search));
	WARN_ON_ONCE(err ? put_failure(reply, cmd, err) : put_success(reply, cmd));
	return err;
}

/* The commands */

static int run_on_volume(struct raftblk_change_cmd *cmd, struct sk_buff *reply)
{
	struct raftblk_group *root = raftblk_netlink_find(cmd->info);
	int err;

	if (root == ERR_PTR(-ENODEV))
		return conclude(reply, cmd, refuse(cmd, RAFTBLK_REFUSAL_NOT_UP, -ENODEV));
	if (IS_ERR(root))
		return PTR_ERR(root);
	cmd->ask.root = root;
	err = raftblk_change_parse(cmd) ?: conclude(reply, cmd, carry_out(cmd));
	raftblk_group_put(root);
	return err;
}

static int run_change(struct genl_info *info, struct sk_buff *reply)
{
	struct raftblk_change_cmd *cmd = kvzalloc(sizeof(*cmd), GFP_KERNEL);
	int err;

	if (!cmd)
		return -ENOMEM;
	cmd->info = info;
	cmd->ask.requester = raftblk_netlink_requester(info);
	err = run_on_volume(cmd, reply);
	kvfree_sensitive(cmd, sizeof(*cmd));
	return err;
}

/* All commands of the attribute set "change" begin here. */
int raftblk_nl_change_doit(struct sk_buff *req, struct genl_info *info)
{
	return raftblk_netlink_wait(req, info, RAFTBLK_WQ_CHANGE, run_change);
}
