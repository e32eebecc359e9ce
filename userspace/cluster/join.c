// SPDX-License-Identifier: GPL-2.0
/* Asking to join a volume. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../disk/layout.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../module/change.h"
#include "ask.h"
#include "ask_internal.h"

static const struct reason not_let_in[] = {
	{ ETIMEDOUT, "the leader has not confirmed this in time. Perhaps there is no majority, or another "
		     "change is in progress: see 'raftblk status' on a member, then try again" },
	{ ESHUTDOWN, "the volume is being taken down on that machine; give the address of another "
		     "member" },
	{ ENOSPC, "the volume already has as many members as it can have; first remove one with "
		  "'raftblk member remove'" },
	{ EADDRINUSE, "another member already has the address of this machine. If that member was "
		      "this machine, take its place with --replace. Otherwise choose another --addr" },
	{ ENOENT, "the volume has no member with the node id that --replace names; 'raftblk "
		  "status' on a member lists them" },
	{ EALREADY, "a new member is already replacing the one that --replace names; 'raftblk status' on "
		    "a member shows both. To use this machine instead, first run 'raftblk member remove' "
		    "for the new member" },
	{ EINPROGRESS, "another membership change is in progress, or the member to be replaced is itself "
		       "replacing one; try again when 'raftblk status' shows that this is done" },
	{ EIDRM, "this machine became a member, but somebody has removed it again; to add it once "
		 "more, run this command again" },
	{ EOPNOTSUPP, "a witness can only replace a witness, and a member with data only a member "
		      "with data; join without --replace" },
	{ EPERM, "the member at that address was removed from the volume; give the address of another one" },
	{ EIO, "the member at that address has stopped after an error; give the address of another one. "
	       "'raftblk status' on that machine says what to do about it" },
	{ 0, "the leader refused to add this machine, or gave an answer that this version does not "
	     "know; install the same version of raftblk on all machines" }
};

/* Check the answer before using any of it. */
static int take_answer(const struct ask *q, struct join *join, struct raftblk_super *s, bool look)
{
	const struct raftblk_wire_join_resp *r = (const void *)q->line.frame.body;
	u32 block_size = le32_to_cpu(r->block_size), extent = le32_to_cpu(r->extent_sectors);
	u64 sectors = le64_to_cpu(r->volume_sectors), ring = le64_to_cpu(r->ring_sectors);

	if (memcmp(r->uuid, q->uuid, sizeof(r->uuid)) || !r->name[0] ||
	    strnlen((const char *)r->name, sizeof(r->name)) == sizeof(r->name) ||
	    (block_size != 512 && block_size != 4096) || !sectors || sectors > INT64_MAX >> 9 ||
	    ring > INT64_MAX >> 9 || extent < RAFTBLK_BLOCK_SECTORS || extent & (extent - 1) ||
	    extent > UINT32_MAX >> 9 || r->shards > RAFTBLK_MAX_SHARDS ||
	    raftblk_config_decode(&join->config, &r->config) ||
	    le64_to_cpu(r->config_index) > RAFTBLK_INDEX_MAX ||
	    (!look && raftblk_config_find(&join->config, le32_to_cpu(r->node_id)) < 0))
		return -EPROTO;
	/* The log also has older configurations, which do not include this member. */
	join->config.index = le64_to_cpu(r->config_index);
	join->layout = (struct layout_request){
		.volume = sectors * 512,
		.ring = ring * 512,
		.ring_is_hint = true,
		.ring_least = 1024ULL * join->config.open_sectors,
		.block_size = block_size,
		.extent = extent * 512,
	};
	s->node_id = le32_to_cpu(r->node_id);
	s->incompat |= q->answer.needs.features & join->offers;
	return 0;
}

/* The leader says which features the volume has, and since which release they exist. */
static int refuse_older(const struct ask *q, const struct join *join)
{
	u64 missing = q->answer.needs.features & ~join->offers;
	char names[RAFTBLK_FEATURES_TEXT];

	return fail(REFUSED(NOT_UPGRADED), "this machine lacks features of the volume (%s). %s raftblk "
		    RAFTBLK_RELEASE_FORMAT " or newer; 'raftblk version' shows the tool's and the module's version",
		    raftblk_features_text(missing, names),
		    missing & ~RAFTBLK_FEATURES ? "Install" : "Restart it, to load the kernel module of",
		    RAFTBLK_RELEASE_PARTS(q->answer.needs.release));
}

/* A volume without a keyring has only secret 0, which is its token. */
static void take_secrets(const struct ask *q, struct raftblk_secrets *s)
{
	const struct raftblk_wire_joined *j = (const void *)q->line.frame.body;
	bool has_keys = q->answer.body_bytes >= offsetof(struct raftblk_wire_joined, shard_sectors);

	memcpy(s->first, has_keys ? j->first : q->secrets.first, sizeof(s->first));
	if (has_keys)
		s->keys = j->keys;
}

static void take_name_and_kind(const struct ask *q, struct raftblk_super *s)
{
	const struct raftblk_wire_joined *j = (const void *)q->line.frame.body;

	memcpy(s->name, j->resp.name, sizeof(s->name));
	if (j->resp.is_pool)
		raftblk_super_make_pool(s);
	if (!j->resp.shards)
		return;
	s->incompat |= RAFTBLK_SHARDED;
	s->shards = j->resp.shards;
	s->copies = j->resp.copies;
	s->shard_sectors = q->answer.body_bytes >= sizeof(*j) ? le64_to_cpu(j->shard_sectors) : 0;
}

static int explain_join(const struct ask *q, const struct join *join, int err)
{
	if (err == -EPROTONOSUPPORT && q->search.answered)
		return refuse_older(q, join);
	return ask_fail(q, RAFTBLK_CHANGE_JOIN, err,
			common_reason(q, err) ?: reason(not_let_in, err));
}

/* Make the request.  @body has to last as long as @q. */
static void prepare(struct ask *q, const struct join *join, const struct raftblk_super *s,
		    bool look, struct raftblk_disk_member *body)
{
	struct raftblk_member wish = {
		.addr = s->listen,
		.flags = join->learner ? 0 : RAFTBLK_MEMBER_PROMOTE,
		.replaces = join->replaces,
		.machine = join->machine,
	};

	if (join->witness)
		wish.flags |= RAFTBLK_MEMBER_WITNESS;
	memcpy(wish.incarnation, s->incarnation, sizeof(wish.incarnation));
	raftblk_member_encode(&wish, body);
	*q = (struct ask){
		.request = {
			.type = RAFTBLK_MSG_JOIN_REQ,
			.join_req = { .features = join->offers, .look = look },
			.body = body,
			.body_bytes = sizeof(*body),
		},
		.search.local = s->listen,
		.search.deadline = now_ms() + RAFTBLK_SEARCH_TOTAL_MS,
	};
}

int ask_join(struct join *join, struct raftblk_super *s, bool look)
{
	struct raftblk_disk_member body;
	struct ask q __ask_erase;
	int err;

	prepare(&q, join, s, look, &body);
	q.by_token = true;
	memcpy(q.uuid, s->uuid, sizeof(q.uuid));
	memcpy(q.secrets.first, join->token, sizeof(join->token));
	memcpy(q.secrets.private_key, s->secrets.private_key, sizeof(q.secrets.private_key));
	memcpy(q.incarnation, s->incarnation, sizeof(q.incarnation));
	err = ask_patiently(&q, &join->remote);
	if (err)
		return explain_join(&q, join, err);
	if (take_answer(&q, join, s, look))
		return fail(EXIT_ERROR, "the leader's answer makes no sense. Install the same version of "
			    "raftblk on all machines. %sThen try again", look ? "" : "If 'raftblk status' on "
			    "a member shows a new learner, remove that learner with 'raftblk member remove'. ");
	take_secrets(&q, &s->secrets);
	take_name_and_kind(&q, s);
	return EXIT_OK;
}

static const struct reason no_copy_added[] = {
	{ ETIMEDOUT, "its leader has not confirmed this in time" },
	{ ENOENT, "the copy that was to be replaced is gone" },
	{ EALREADY, "another machine is replacing the same copy" },
	{ EINPROGRESS, "another change of its copies is in progress" },
	{ EADDRINUSE, "it still lists a copy at the address of this machine" },
	{ ENOSPC, "it already has as many copies as it can have" },
	{ EIDRM, "the new copy was added, but somebody has removed it again" },
	{ 0, "no machine with a copy has accepted the request" }
};

/* Return the error for the caller. */
static int explain_group(struct nl *nl, const struct ask *q, int err)
{
	if (!err)
		return 0;
	nl->cause = raftblk_refusal_of(&q->search, RAFTBLK_CHANGE_JOIN, err);
	snprintf(nl->error, NL_ERROR_MAX, "%s", !q->search.answered ? "its leader does not answer" :
		 common_reason(q, err) ?: reason(no_copy_added, err));
	return q->search.answered ? err : -EHOSTUNREACH;
}

int ask_join_group(struct nl *nl, const struct group *group, struct join *join,
		   struct raftblk_super *s, bool look)
{
	struct raftblk_disk_member body;
	struct ask q __ask_erase;
	int err;

	prepare(&q, join, s, look, &body);
	do {
		err = ask_find_route(&q, nl, group);
		if (err)
			return err;
		memcpy(q.incarnation, s->incarnation, sizeof(q.incarnation));
		err = ask_round(&q);
	} while (ask_again(&q, RAFTBLK_CHANGE_JOIN, err));
	return explain_group(nl, &q, err ?: take_answer(&q, join, s, look));
}

static int list_by_module(struct nl *nl, const struct group *group, struct raftblk_config *config)
{
	const struct raftblk_change look = { .kind = RAFTBLK_CHANGE_JOIN };
	struct nl_change *reply __put = NULL;
	int err = nl_change(nl, group, &look, &reply);
	struct ask q = { 0 };

	*config = (struct raftblk_config){ .next_id = reply->next_id };
	list_for_each(m, reply->members)
		if (config->nr < ARRAY_SIZE(config->member))
			config->member[config->nr++] = (struct raftblk_member){
				.id = m->id, .flags = m->flags, .machine = m->machine,
			};
	ask_take_reply(&q, reply);
	return reply->has.peer ? explain_group(nl, &q, err) : err;
}

/* The request needs the address of a joiner, but one that only looks does not use it. */
int ask_members_of(struct nl *nl, const struct group *group, struct raftblk_config *config)
{
	struct raftblk_super s = { .listen = { .family = 4, .port = 1, .ip = { 127, 0, 0, 1 } } };
	struct join join = { .offers = RAFTBLK_FEATURES };
	int err = nl->takes_changes ? list_by_module(nl, group, &join.config) :
				      ask_join_group(nl, group, &join, &s, true);

	*config = join.config;
	return err;
}
