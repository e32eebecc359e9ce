// SPDX-License-Identifier: GPL-2.0
/*
 * Questions that only the leader can answer.  They come from a module (ask.c) or from the tool.
 * Each question has a connection of its own, with role RAFTBLK_CONN_JOIN.  If this member does not
 * lead, it answers with the address of the leader.
 */
#include <linux/slab.h>

#include "../../core/ask/search.h"
#include "../base/task.h"
#include "../base/copy.h"
#include "auth.h"
#include "link.h"

#define ANSWER_TIMEOUT_NS	(RAFTBLK_SEARCH_LEADER_MS * RAFTBLK_NSEC_PER_MSEC)

/**
 * struct answer - a question that the volume's worker answers
 * @wait: the task that did the handshake waits here until the worker has answered
 * @change: the requested change and its result
 * @type: type of the question; the answer's type is the next number
 * @look: the asking machine does not join yet, and only wants to know the volume's properties
 * @may_wait: there is room for the question to wait for a leader
 * @needs: the features that a joiner must have, filled in by the worker
 * @keys_version: that of the keyring, filled in by the worker
 * @bytes: length of @body
 * @body: body of the answer, filled in by the worker
 */
struct answer {
	struct raftblk_wait wait;
	struct raftblk_change change;
	u8 type;
	bool look;
	bool may_wait;
	u64 needs;
	u64 keys_version;
	u16 bytes;
	u8 body[sizeof(struct raftblk_wire_joined)] __aligned(8);
};

/* In the worker */

/* The new member needs these before it can connect to anybody. */
static void put_secrets(struct answer *ans, struct raftblk_copy *copy)
{
	struct raftblk_wire_joined *j = (void *)ans->body;

	memcpy(j->first, copy->grp.super.secrets.first, sizeof(j->first));
	j->keys = *raftblk_replica_keys(&copy->replica);
	j->shard_sectors = cpu_to_le64(copy->grp.ini->roster.shard_sectors);
	ans->bytes = sizeof(*j);
}

static void put_ticket(struct answer *ans, struct raftblk_copy *copy)
{
	const struct raftblk_replica *rep = &copy->replica;
	const struct raftblk_disk_clients *all = raftblk_sections_clients(&rep->applied.sections);
	const struct raftblk_disk_client *client = raftblk_client_by_id(all, ans->change.to);
	struct raftblk_disk_ticket *t = (void *)ans->body;

	BUILD_BUG_ON(sizeof(*t) > sizeof(ans->body));
	if (!client) {
		ans->change.status = -ENOKEY;
		return;
	}
	memcpy(t->uuid, copy->grp.super.uuid, sizeof(t->uuid));
	memcpy(t->name, copy->grp.super.name, sizeof(t->name));
	t->block_size = cpu_to_le32(copy->grp.super.block_size);
	t->shards = copy->grp.super.shards;
	t->copies = copy->grp.super.copies;
	t->is_pool = raftblk_super_is_pool(&copy->grp.super);
	t->client = *client;
	raftblk_replica_view(rep, &t->view);
	ans->bytes = sizeof(*t);
}

/* Does the keyring have the key of the one who asks?  Then that is a member, not just invited. */
static bool has_joined(const struct answer *ans, const struct raftblk_replica *rep)
{
	return !ans->look &&
	       raftblk_keys_owner(raftblk_replica_keys(rep), ans->change.asker.public_key);
}

/*
 * Add what a machine must know to format its disk and join, such as how large its log should be.  A
 * witness answers with EAGAIN, because its own log may have another size than the logs of members
 * with data.  The machine asks again, and the witness soon hands leadership to a member with data.
 */
static void put_volume(struct answer *ans, struct raftblk_copy *copy)
{
	const struct raftblk_config *config = raft_config_committed(&copy->replica.raft);
	struct raftblk_wire_join_resp *r = (void *)ans->body;

	if (raftblk_group_is_witness(&copy->grp)) {
		ans->change.status = -EAGAIN;
		return;
	}
	memcpy(r->uuid, copy->grp.super.uuid, sizeof(r->uuid));
	memcpy(r->name, copy->grp.super.name, sizeof(r->name));
	r->node_id = cpu_to_le32(ans->change.member.id);
	r->block_size = cpu_to_le32(copy->grp.super.block_size);
	r->volume_sectors = cpu_to_le64(copy->grp.ini->size);
	r->ring_sectors = cpu_to_le64(copy->grp.super.ring_sectors);
	r->extent_sectors = cpu_to_le32(copy->grp.super.extent_sectors);
	r->shards = copy->grp.super.shards;
	r->copies = copy->grp.super.copies;
	r->is_pool = raftblk_super_is_pool(&copy->grp.super);
	r->config_index = cpu_to_le64(config->index);
	raftblk_config_encode(config, &r->config);
	ans->bytes = sizeof(*r);
	if (has_joined(ans, &copy->replica))
		put_secrets(ans, copy);
}

/* Add the leader's address.  If it is unknown, answer as if there were no leader. */
static void put_leader(struct answer *ans, struct raftblk_copy *copy)
{
	const struct raftblk_config *config = copy->grp.ini->config;
	int slot = raftblk_config_find(config, ans->change.leader);
	struct raftblk_member leader;
	u32 at = 0;

	if (slot < 0) {
		ans->change.status = -EAGAIN;
		return;
	}
	ans->bytes = sizeof(struct raftblk_disk_member);
	if (ans->type == RAFTBLK_MSG_JOIN_REQ) {
		at = offsetof(struct raftblk_wire_join_resp, leader);
		ans->bytes = sizeof(struct raftblk_wire_join_resp);
	}
	leader = config->member[slot];
	leader.addr = *raftblk_ini_address(copy->grp.ini, &leader);
	leader.flags &= ~RAFTBLK_MEMBER_ALONE;	/* a client of release 0.4 would refuse it */
	raftblk_member_encode(&leader, (void *)(ans->body + at));
}

/* If a member prevents a RESIZE, UPGRADE or LOCK, say which one, and how much room it has. */
static void put_culprit(struct answer *ans)
{
	struct raftblk_wire_resize_resp *r = (void *)ans->body;

	if (!ans->change.who)
		return;
	r->who = cpu_to_le32(ans->change.who);
	r->room = cpu_to_le64(ans->change.room);
	ans->bytes = sizeof(*r);
}

void raftblk_answer_changed(struct raftblk_copy *copy, struct raftblk_change *c)
{
	struct answer *ans = container_of(c, struct answer, change);

	if (ans->type == RAFTBLK_MSG_JOIN_REQ)
		ans->needs = copy->replica.feature.needed;
	/* The client's next handshake may depend on the new keyring, so publish it first. */
	if (!raftblk_group_is_stopped(&copy->grp))
		raftblk_net_follow_keys(copy->grp.net);
	ans->keys_version = copy->replica.keyring.version;
	if (!c->status && ans->type == RAFTBLK_MSG_JOIN_REQ)
		put_volume(ans, copy);
	else if (!c->status && c->client_op == RAFTBLK_CLIENT_ATTACH)
		put_ticket(ans, copy);
	else if (c->status == -EREMOTE)
		put_leader(ans, copy);
	else if (c->status == -ETIMEDOUT && !c->leader && !c->index)
		c->status = -EAGAIN;
	else if (c->status)
		put_culprit(ans);
	raftblk_wait_answer(&ans->wait);
}

/* Return 0 if this member leads, else -errno.  Only the leader has the newest information. */
static int check_leads(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (rep->fault)
		return -EIO;
	if (r->removed)
		return -EPERM;
	if (raft_leads(r))
		return 0;
	return r->leader && r->leader != r->id ? -EREMOTE : -EAGAIN;
}

static void answer_task(struct raftblk_group *grp, struct raftblk_task *task, bool stopped)
{
	struct answer *ans = container_of(task, struct answer, wait.task);
	struct raftblk_copy *copy = raftblk_copy_of(grp);	/* clients do not listen */

	if (!stopped && !ans->look && (ans->may_wait || check_leads(&copy->replica) != -EAGAIN)) {
		raftblk_replica_change(&copy->replica, raftblk_now(), &ans->change);
		return;
	}
	ans->change.leader = copy->replica.raft.leader;
	ans->change.status = stopped ? -ESHUTDOWN : check_leads(&copy->replica);
	if (!ans->change.status && !raftblk_replica_admits(&copy->replica, ans->change.features))
		ans->change.status = -EPROTONOSUPPORT;
	if (!ans->change.status)
		ans->change.status = raftblk_replica_may_ask(&copy->replica, &ans->change);
	raftblk_answer_changed(copy, &ans->change);
}

/* In the work item of the handshake, see listen.c */

static int hear_join(struct answer *ans, const struct raftblk_handshake *h,
		     const struct raftblk_msg *m)
{
	struct raftblk_change *c = &ans->change;
	struct raftblk_member *member = &c->member;

	if (raftblk_member_decode(member, m->body) || member->id || !member->addr.port)
		return -EPROTO;
	if (member->flags && member->flags != RAFTBLK_MEMBER_PROMOTE &&
	    member->flags != (RAFTBLK_MEMBER_PROMOTE | RAFTBLK_MEMBER_WITNESS))
		return -EPROTO;
	/* the request must name the same disk as the handshake */
	if (memcmp(member->incarnation, h->peer_incarnation, sizeof(member->incarnation)))
		return -EPROTO;
	ans->look = m->join_req.look;
	c->kind = RAFTBLK_CHANGE_JOIN;
	c->features = m->join_req.features;
	c->learner = !(member->flags & RAFTBLK_MEMBER_PROMOTE);
	c->witness = member->flags & RAFTBLK_MEMBER_WITNESS;
	return 0;
}

static int hear(struct answer *ans, struct raftblk_line *line)
{
	struct raftblk_asker *asker = &ans->change.asker;
	const struct raftblk_handshake *h = &line->h;
	struct raftblk_msg m;
	int err = raftblk_line_receive(line, &m);

	if (err)
		return err;
	ans->type = m.type;
	if (m.type == RAFTBLK_MSG_JOIN_REQ)
		err = hear_join(ans, h, &m);
	else if (m.type == RAFTBLK_MSG_CHANGE_REQ)
		err = raftblk_change_decode(&ans->change, m.body, m.body_bytes);
	else
		err = -EPROTO;
	ans->change.deadline = raftblk_now() + ANSWER_TIMEOUT_NS;
	asker->kind = h->by_client ? RAFTBLK_ASKER_CLIENT :
		      h->by_token ? RAFTBLK_ASKER_TOKEN : RAFTBLK_ASKER_MEMBER;
	asker->clock = ktime_get_real_seconds();
	memcpy(asker->public_key, h->theirs.public_key, sizeof(asker->public_key));
	if (h->by_token || h->by_client)
		memcpy(asker->token, h->proof, sizeof(asker->token));
	if (h->by_client && raftblk_key_same(h->client.key, h->theirs.public_key))
		asker->client = le32_to_cpu(h->client.id);
	return err;
}

/* Have the worker answer, and wait for that.  Return 0, or -errno if there is no answer. */
static int ask_volume(struct raftblk_net *net, struct answer *ans)
{
	int err;

	ans->wait.task.fn = answer_task;
	err = raftblk_wait_post(net->grp, &ans->wait);
	while (!err && !wait_for_completion_timeout(&ans->wait.done, HZ / 10))
		if (READ_ONCE(net->stopping))
			err = -ESHUTDOWN;
	return err;
}

static void answer_send(const struct answer *ans, struct raftblk_auth *a)
{
	struct raftblk_msg m = {
		.type = raftblk_msg_kind(ans->type)->answer,
		.status = -ans->change.status,
		.index = ans->change.end.index ?: ans->change.lock.token,
		.log_term = ans->change.end.term,
		.body = ans->body,
		.body_bytes = ans->bytes,
	};

	if (ans->type == RAFTBLK_MSG_JOIN_REQ)
		raftblk_msg_say_needs(&m, ans->needs);
	else
		m.ctx = ans->keys_version;
	raftblk_auth_begin(a, a->sock);
	raftblk_line_send(&a->line, &m);
}

/* Is the answer a refusal of the one who asks, not of the change? */
static bool refuses_asker(const struct answer *ans)
{
	int status = ans->change.status;

	return status == -ENOKEY || status == -EKEYEXPIRED || status == -EUSERS ||
	       status == -EKEYREVOKED || status == -EKEYREJECTED ||
	       (status == -EPROTONOSUPPORT && ans->type == RAFTBLK_MSG_JOIN_REQ);
}

void raftblk_answer(struct raftblk_net *net, struct raftblk_auth *a, bool may_wait)
{
	struct answer *ans = kzalloc(sizeof(*ans), GFP_NOIO);
	int err;

	if (!ans)
		return;
	err = hear(ans, &a->line);
	if (err) {
		raftblk_auth_tell(net, a, err);
		kfree_sensitive(ans);
		return;
	}
	ans->may_wait = may_wait;
	if (!ask_volume(net, ans)) {
		if (refuses_asker(ans))
			raftblk_auth_tell(net, a, ans->change.status);
		answer_send(ans, a);
	}
	raftblk_wait_put(&ans->wait);
}
