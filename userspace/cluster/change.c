// SPDX-License-Identifier: GPL-2.0
/* Asking for a change of members, leader, size, settings, features or keys. */
#include <errno.h>
#include <stdio.h>

#include "../module/change.h"
#include "../module/volume.h"
#include "arrival.h"
#include "ask.h"
#include "ask_internal.h"
#include "cache.h"

#define KIND(name)	(1U << RAFTBLK_CHANGE_##name)
#define MEMBERSHIP	(KIND(REMOVE) | KIND(SET) | KIND(LEAVE))
#define SETTING		(KIND(TUNE) | KIND(ELECTION) | KIND(CACHE))
#define FENCING		(KIND(FENCE) | KIND(UNFENCE))

/* What the leader means by @err, in its answer to a change of these @kinds */
static const struct refusal {
	u32 kinds;
	int err;
	const char *text;
} refusals[] = {
	{ KIND(TRANSFER), EALREADY, "that member is already the leader" },
	{ KIND(TRANSFER), ENOENT, "no voter has this node id; 'raftblk status' lists the members" },
	{ KIND(TRANSFER), EBUSY, "leadership is already being transferred; try again in a few seconds" },
	{ KIND(TRANSFER), EOPNOTSUPP, "that member is a witness: it has no data, so it cannot take over "
	  "leadership; choose another one" },
	{ KIND(TRANSFER), ETIMEDOUT, "that member did not take over in time; try again when 'raftblk "
	  "status' shows that it is up and has caught up" },

	{ MEMBERSHIP, ENOENT, "no member has this node id; 'raftblk status' lists them" },
	{ MEMBERSHIP, EBUSY, "this is the last voter with data, and without its vote nobody could use "
	  "the volume; first add another one" },
	{ MEMBERSHIP, EINPROGRESS, "another membership change is in progress; try again when 'raftblk "
	  "status' shows that it is done" },
	{ MEMBERSHIP, EALREADY, "the member is being replaced, or replaces another one; try again when "
	  "'raftblk status' shows that this is done" },
	{ MEMBERSHIP, ETXTBSY, "that member has the volume open for writing; first unmount or close the "
	  "volume there" },
	{ MEMBERSHIP, EHOSTDOWN, "the volume would lose its majority: of the remaining voters, too few "
	  "can be reached and have caught up; start them, or wait until they have caught up" },
	{ MEMBERSHIP, ENODATA, "the other copies have lost blocks, and that copy may have them; "
	  "see 'raftblk status', and --force in 'raftblk help balance'" },
	{ MEMBERSHIP, EADDRINUSE, "another member has that address; 'raftblk status' shows which" },

	{ KIND(RESIZE), EFBIG, "no volume can be that large; give a smaller size" },
	{ KIND(RESIZE), EINVAL, "the size has to be a multiple of 4 KiB" },
	{ KIND(RESIZE) | KIND(SHARDS), ERANGE, "the volume is larger than that and cannot shrink, "
	  "because the data beyond the new end would be lost" },
	{ KIND(RESIZE), EINPROGRESS, "the volume is already being resized to another size; try again "
	  "when this is done" },

	{ SETTING, ENOENT, "this machine is no longer a member of the volume" },
	{ SETTING, ETIMEDOUT, "the leader has not confirmed this in time" },
	{ KIND(TUNE) | KIND(CACHE), EBUSY, ASK_EXPORTED },

	{ KIND(UPGRADE), ETIMEDOUT, "the leader has not confirmed the upgrade in time, but it may still "
	  "happen; run this command again" },

	{ FENCING, ENOENT, "no member has this node id, and no client; 'raftblk status' lists them" },
	{ FENCING, EACCES, "this machine is fenced itself, so it cannot fence another one; run this "
	  "command on another member" },
	{ FENCING, EBUSY, "this member has the volume's service, which would start elsewhere while it "
	  "still runs there; first run 'raftblk service move', or wait until the service has moved. A "
	  "client that has died can be fenced when its --wait has passed" },

	{ KIND(SHARE), EMEDIUMTYPE, "the leader or the machine that writes runs a release before 0.5, "
	  "which cannot suspend the write cache; upgrade it, or first set cache=writethrough" },
	{ KIND(SHARE), ETIMEDOUT, "the leader has not confirmed the change in time, but the change may "
	  "still happen; 'raftblk status' shows whether it did. A machine that has lost cached writes has "
	  "to close the volume before it can be shared" },
	{ KIND(SHARE), ESTALE, "the volume keeps changing its owner; run this command again" },
	{ KIND(SHARE), EBUSY, "a service or 'raftblk hold' has the volume, and relies on being its only "
	  "writer; first run 'raftblk service remove' on all machines, or stop the resource in Pacemaker" },
	{ KIND(SHARE), ETXTBSY, "several machines have the volume open for writing; first unmount or "
	  "close it on all but one. 'raftblk status' names them" },

	{ KIND(KEYS), ENOSPC, "the volume has 15 tokens that can still be used, and no room for more; "
	  "wait until one is used or has expired, or end them all with 'raftblk key rotate'" },
	{ KIND(KEYS), ETIMEDOUT, "the leader has not confirmed this in time; when 'raftblk status' "
	  "shows a majority, run this command again" },

	{ KIND(CLIENT), EEXIST, "another client has this name; choose another one, or first run "
	  "'raftblk client remove'" },
	{ KIND(CLIENT), ENOSPC, "the volume has 24 clients, and no room for more; first remove one with "
	  "'raftblk client remove'" },
	{ KIND(CLIENT), ENOENT, "the volume has no such client; 'raftblk client list' shows them" },
	{ KIND(CLIENT), ETIMEDOUT, "the leader has not confirmed this in time, but it may still happen; "
	  "when 'raftblk status' shows a majority, see 'raftblk client list'" },

	{ KIND(SHARDS), EOPNOTSUPP, "the volume has no shards" },
	{ KIND(SHARDS), EINVAL, "each shard needs a multiple of 1 MiB, and no volume can be larger than "
	  "8 EiB" },

	{ FENCING | KIND(SHARE) | KIND(KEYS) | KIND(CLIENT), EOPNOTSUPP, ASK_NOT_UPGRADED },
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

int ask_check_client(const struct ask *q, struct nl *nl, enum raftblk_change_kind kind)
{
	if (!q->by_client || kind == RAFTBLK_CHANGE_FENCE)
		return 0;
	snprintf(nl->error, NL_ERROR_MAX, ASK_NEEDS_MEMBER);
	return -EREMOTE;
}

static const char *refusal_text(enum raftblk_change_kind kind, int err)
{
	for (const struct refusal *r = refusals; r < refusals + ARRAY_SIZE(refusals); r++)
		if (r->kinds & 1U << kind && r->err == -err)
			return r->text;
	return NULL;
}

static void explain_change(const struct ask *q, const struct raftblk_change *c, int err, char *text)
{
	const char *why = NULL;

	if (q->search.answered)
		why = refusal_text(c->kind, err);
	else if (q->search.lost)
		why = c->kind == RAFTBLK_CHANGE_TUNE ? "the leader did not answer" :
		      "the leader did not answer, but the change may still happen; 'raftblk status' "
		      "shows whether it did";
	else if (raftblk_search_found_no_copy(&q->search, err))
		why = NO_COPY_ANSWERS;
	if (why)
		snprintf(text, NL_ERROR_MAX, "%s", why);
	else
		ask_explain(q, err, reason(any_change, err), text);
}

/* So that the next command on this machine gets the new token, and shows the new setting. */
static bool has_keys(struct nl_volume *vol, const void *version)
{
	return vol->keys_version >= *(const u64 *)version;
}

/* The search has ended with @err.  Return the result of ask_change(). */
static int conclude(struct nl *nl, const struct ask *q, const struct raftblk_change *c, int err)
{
	if (!err)
		return 0;
	nl->cause = raftblk_refusal_of(&q->search, c->kind, err);
	if (!q->search.about_member)
		explain_change(q, c, err, nl->error);
	return raftblk_search_found_no_copy(&q->search, err) ? -EHOSTUNREACH : err;
}

void ask_take_reply(struct ask *q, const struct nl_change *reply)
{
	address_from_module(&reply->peer, &q->search.remote);
	q->search.asked = reply->asked;
	q->search.answered = reply->answered;
	q->search.lost = reply->answer_lost;
	q->search.about_member = reply->has.blocker || reply->has.fenced_at;
}

/* @keys: see raftblk_search_newer_keys() */
static int ask_module(struct nl *nl, const struct group *group, struct ask *q,
		      struct raftblk_change *c, u64 *keys)
{
	struct nl_change *reply __put = NULL;
	int err = nl_change(nl, group, c, &reply);

	if (!reply->has.peer) {
		if (reply->has.refusal)
			snprintf(nl->error, NL_ERROR_MAX, "%s%s",
				 err == -ENODEV ? "the volume was taken down on this machine" : NO_COPY_KNOWN,
				 reply->may_take_effect ? ", but the change may still happen" : "");
		return err;
	}
	ask_take_reply(q, reply);
	if (q->search.about_member) {
		c->who = reply->has.fenced_at ? c->to : reply->blocker;
		c->room = reply->has.fenced_at ? reply->fenced_at : reply->room / 512;
	}
	*keys = reply->keys_version;
	return conclude(nl, q, c, err);
}

/* The same beside a module before 0.4.  @self: this machine's node id */
static int ask_over_tcp(struct nl *nl, const struct group *group, struct ask *q,
			struct raftblk_change *c, u32 self, u64 *keys)
{
	int err;

	ask_set_change(q, c, RAFTBLK_SEARCH_TOTAL_MS);
	do {
		err = ask_find_route(q, nl, group);
		if (err)
			return err;
		err = ask_round(q);
	} while (ask_again(q, c->kind, err));
	*keys = raftblk_search_newer_keys(&q->search, &q->line, &q->answer);
	return conclude(nl, q, c, raftblk_search_end(&q->search, c, self, &q->answer, err));
}

int ask_change(struct nl *nl, const struct group *group, struct raftblk_change *c)
{
	struct nl_volume *root __put = NULL;
	int err = nl_get_group(nl, ROOT_OF(group), &root);
	struct ask q __ask_erase = { 0 };
	u64 keys = 0;

	if (err)
		return err;
	ask_describe(&q, root, group);
	err = ask_check_client(&q, nl, c->kind) ?:
	      nl->takes_changes ? ask_module(nl, group, &q, c, &keys) :
				  ask_over_tcp(nl, group, &q, c, root->node_id, &keys);
	if (!err && keys)
		arrival_await(nl, ROOT_OF(group), ARRIVAL_MS, has_keys, &keys);
	return err;
}
