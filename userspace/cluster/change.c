// SPDX-License-Identifier: GPL-2.0
/* Asking for a change of members, leader, size, settings, features or keys. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/address.h"
#include "../lib/clock.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "../port/format_user.h"
#include "arrival.h"
#include "ask.h"
#include "ask_internal.h"
#include "cache.h"

static const struct reason not_transferred[] = {
	{ EALREADY, "that member is already the leader" },
	{ ENOENT, "no voter has this node id; 'raftblk status' lists the members" },
	{ EBUSY, "leadership is already being transferred; try again in a few seconds" },
	{ EOPNOTSUPP, "that member is a witness: it has no data, so it cannot take over "
		      "leadership; choose another one" },
	{ ETIMEDOUT, "that member did not take over in time; try again when 'raftblk status' shows that "
		     "it is up and has caught up" },
	{ 0, NULL }
};

static const struct reason not_changed[] = {
	{ ENOENT, "no member has this node id; 'raftblk status' lists them" },
	{ EBUSY, "this is the last voter with data, and without its vote nobody could use the volume; "
		 "first add another one" },
	{ EINPROGRESS, "another membership change is in progress; try again when 'raftblk status' "
		       "shows that it is done" },
	{ EALREADY, "the member is being replaced, or replaces another one; try again when 'raftblk "
		    "status' shows that this is done" },
	{ ETXTBSY, "that member has the volume open for writing; first unmount or close the volume there" },
	{ EHOSTDOWN, "the volume would lose its majority: of the remaining voters, too few can be "
		     "reached and have caught up; start them, or wait until they have caught up" },
	{ EADDRINUSE, "another member has that address; 'raftblk status' shows which" },
	{ 0, NULL }
};

static const struct reason not_stored[] = {
	{ ENOENT, "this machine is no longer a member of the volume" },
	{ ETIMEDOUT, "the leader has not confirmed this in time" },
	{ 0, NULL }
};

static const struct reason not_resized[] = {
	{ EFBIG, "no volume can be that large; give a smaller size" },
	{ EINVAL, "the size has to be a multiple of 4 KiB" },
	{ ERANGE, "the volume is larger than that and cannot shrink, because the data beyond the new "
		  "end would be lost" },
	{ EINPROGRESS, "the volume is already being resized to another size; try again when this is done" },
	{ 0, NULL }
};

static const struct reason not_upgraded[] = {
	{ ETIMEDOUT, "the leader has not confirmed the upgrade in time, but it may still happen; run this "
		     "command again" },
	{ 0, NULL }
};

static const struct reason not_fenced[] = {
	{ ENOENT, "no member has this node id, and no client; 'raftblk status' lists them" },
	{ EOPNOTSUPP, ASK_NOT_UPGRADED },
	{ EACCES, "this machine is fenced itself, so it cannot fence another one; run this command on "
		  "another member" },
	{ EBUSY, "this member has the volume's service, which would start elsewhere while it still "
		 "runs there; first run 'raftblk service move', or wait until the service has moved" },
	{ 0, NULL }
};

static const struct reason not_shared[] = {
	{ EMEDIUMTYPE, CACHE_NOT_SHARED "; first set cache=writethrough" },
	{ EOPNOTSUPP, ASK_NOT_UPGRADED },
	{ EBUSY, "a service or 'raftblk hold' has the volume, and relies on being its only writer; first "
		 "run 'raftblk service remove' on all machines, or stop the resource in Pacemaker" },
	{ ETXTBSY, "several machines have the volume open for writing; first unmount or close it on all "
		   "but one. 'raftblk status' names them" },
	{ 0, NULL }
};

static const struct reason keys_not_changed[] = {
	{ EOPNOTSUPP, ASK_NOT_UPGRADED },
	{ ENOSPC, "the volume has 15 tokens that can still be used, and no room for more; wait until one "
		  "is used or has expired, or end them all with 'raftblk key rotate'" },
	{ ETIMEDOUT, "the leader has not confirmed this in time; when 'raftblk status' shows a majority, "
		     "run this command again" },
	{ 0, NULL }
};

static const struct reason clients_not_changed[] = {
	{ EOPNOTSUPP, ASK_NOT_UPGRADED },
	{ EEXIST, "another client has this name; choose another one, or first run 'raftblk client remove'" },
	{ ENOSPC, "the volume has 24 clients, and no room for more; first remove one with 'raftblk client "
		  "remove'" },
	{ ENOENT, "the volume has no such client; 'raftblk client list' shows them" },
	{ ETIMEDOUT, "the leader has not confirmed this in time, but it may still happen; when 'raftblk "
		     "status' shows a majority, see 'raftblk client list'" },
	{ 0, NULL }
};

static const struct reason shards_not_used[] = {
	{ EOPNOTSUPP, "the volume has no shards" },
	{ EINVAL, "each shard needs a multiple of 1 MiB, and no volume can be larger than 8 EiB" },
	{ ERANGE, "the volume is larger than that and cannot shrink, because the data beyond the new "
		  "end would be lost" },
	{ 0, NULL }
};

static const struct reason any_change[] = {
	{ ETIMEDOUT, "the leader has not confirmed the change in time, but the change may still happen; "
		     "'raftblk status' shows whether it did" },
	{ ESHUTDOWN, "the volume is being taken down on that machine; run this command on another "
		     "member" },
	{ EPERM, "that machine was removed from the volume; run this command on a member" },
	{ EIO, "the member on that machine has stopped after an error; run this command on another "
	       "member" },
	{ 0, "the leader refused the change, and this version does not know the reason; install "
	     "the same version of raftblk on all machines" }
};

int ask_prepare_change(struct ask *q, struct nl *nl, const char *group,
		       const struct raftblk_change *c, struct whom *whom)
{
	int err = ask_as_member(q, nl, group) ?: ask_whom(q, nl, group, whom);

	if (err || !q->by_client || c->kind == RAFTBLK_CHANGE_FENCE)
		return err;
	snprintf(nl->error, NL_ERROR_MAX, ASK_NEEDS_MEMBER);
	return -EREMOTE;
}

bool leader_may_change(const struct ask *q, int err)
{
	if (!q->asked || passes(q, err))
		return true;
	/* An answer of this machine's member about itself does not change, but a shard goes on. */
	return q->answered && (err == -EPERM || err == -EIO) &&
	       (q->borrows || memcmp(q->remote.ip, q->local.ip, sizeof(q->local.ip)));
}

bool no_copy_answers(const struct ask *q, int err)
{
	return q->borrows && !q->answered && err == -ENOENT;
}

static void explain_change(const struct ask *q, const struct raftblk_change *c, int err, char *text)
{
	static const struct reason *const of_kind[] = {
		[RAFTBLK_CHANGE_TRANSFER] = not_transferred,
		[RAFTBLK_CHANGE_REMOVE] = not_changed,
		[RAFTBLK_CHANGE_SET] = not_changed,
		[RAFTBLK_CHANGE_RESIZE] = not_resized,
		[RAFTBLK_CHANGE_TUNE] = not_stored,
		[RAFTBLK_CHANGE_LEAVE] = not_changed,
		[RAFTBLK_CHANGE_UPGRADE] = not_upgraded,
		[RAFTBLK_CHANGE_ELECTION] = not_stored,
		[RAFTBLK_CHANGE_FENCE] = not_fenced,
		[RAFTBLK_CHANGE_UNFENCE] = not_fenced,
		[RAFTBLK_CHANGE_SHARE] = not_shared,
		[RAFTBLK_CHANGE_KEYS] = keys_not_changed,
		[RAFTBLK_CHANGE_CLIENT] = clients_not_changed,
		[RAFTBLK_CHANGE_SHARDS] = shards_not_used,
		[RAFTBLK_CHANGE_CACHE] = not_stored,
	};
	const char *why = NULL;
	char addr[ADDRESS_TEXT];

	if (q->answered)
		why = reason(of_kind[c->kind], err);
	else if (q->lost)
		why = c->kind == RAFTBLK_CHANGE_TUNE ? "the leader did not answer" :
		      "the leader did not answer, but the change may still happen; 'raftblk status' "
		      "shows whether it did";
	else if (no_copy_answers(q, err))
		why = NO_COPY_ANSWERS;
	if (why) {
		snprintf(text, NL_ERROR_MAX, "%s", why);
		return;
	}
	why = common_reason(q, err);
	snprintf(text, NL_ERROR_MAX, "%s: %s", address_format(&q->remote, addr),
		 why ? why : reason(any_change, err));
}

/* So that the next command on this machine gets the new token, and shows the new setting. */
static bool has_keys(struct nl_volume *vol, const void *version)
{
	return vol->keys_version >= *(const u64 *)version;
}

/* The first answer was lost, so the request was sent again, but the member had been removed. */
static bool was_removed(const struct ask *q, const struct raftblk_change *c, int err)
{
	u8 own[RAFTBLK_KEY_LEN];

	if (!q->lost || c->kind != RAFTBLK_CHANGE_REMOVE)
		return false;
	return (err == -ENOENT && q->answered) ||
	       (err == -EKEYREVOKED && !q->borrows &&
		curve25519_generate_public(own, q->secrets.private_key) &&
		raftblk_keys_owner(&q->secrets.keys, own) == c->to);
}

static int ask_leader(struct nl *nl, const char *volume, struct ask *q, struct raftblk_change *c)
{
	const struct raftblk_wire_resize_resp *r = (void *)q->line.frame.body;
	struct whom whom;
	u32 turn = 0;
	int err;

	do {
		err = ask_prepare_change(q, nl, volume, c, &whom);
		if (err)
			return err;
		err = ask_any(q, &whom, turn++);
		/*
		 * If there is a body, the answer is about another member, whatever the
		 * error code is.
		 */
		if (q->answered && err && err != -EREMOTE && q->answer.body_bytes) {
			c->who = le32_to_cpu(r->who);
			c->room = le64_to_cpu(r->room);
			return err;
		}
		/* The caller asks again itself, until its own time limit. */
		if (c->kind == RAFTBLK_CHANGE_LEAVE)
			break;
	} while (err && leader_may_change(q, err) && pause_ask(q));
	if (was_removed(q, c, err))
		return 0;
	if (err)
		explain_change(q, c, err, nl->error);
	else if (!q->borrows && !q->by_client &&
		 q->answer.ctx > raftblk_keys_version(&q->secrets.keys))
		arrival_await(nl, volume, ARRIVAL_MS, has_keys, &q->answer.ctx);
	return no_copy_answers(q, err) ? -EHOSTUNREACH : err;
}

union body {
	struct raftblk_wire_change change;
	struct raftblk_wire_share share;
	struct raftblk_wire_keys keys;
	struct raftblk_wire_client client;
};

/* Return the length. */
static u32 encode(const struct raftblk_change *c, union body *body)
{
	switch (c->kind) {
	case RAFTBLK_CHANGE_SHARE:
		raftblk_share_encode(c, &body->share);
		return sizeof(body->share);
	case RAFTBLK_CHANGE_KEYS:
		raftblk_keys_encode(c, &body->keys);
		return sizeof(body->keys);
	case RAFTBLK_CHANGE_CLIENT:
		raftblk_client_encode(c, &body->client);
		return sizeof(body->client);
	default:
		raftblk_change_encode(c, &body->change);
		return sizeof(body->change);
	}
}

int ask_change(struct nl *nl, const char *volume, struct raftblk_change *c)
{
	union body body;
	struct ask q = {
		.request = { .type = RAFTBLK_MSG_CHANGE_REQ, .body = &body },
		.deadline = now_ms() + TOTAL_MS,
	};
	int err;

	q.request.body_bytes = encode(c, &body);
	err = ask_leader(nl, volume, &q, c);
	explicit_bzero(&q, sizeof(q));
	explicit_bzero(&body, sizeof(body));
	return err;
}
