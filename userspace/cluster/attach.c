// SPDX-License-Identifier: GPL-2.0
/* Asking for a client's ticket. */
#include <errno.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/text.h"
#include "ask.h"
#include "ask_internal.h"

#define ADD_AGAIN	"on a member, run 'raftblk client add' with another name, or after 'raftblk " \
			"client remove'"

static const struct reason not_attached[] = {
	{ ENOKEY, "that machine does not know this token. It is wrong, or its client was removed; "
		  "'raftblk client list' on a member shows the clients" },
	{ EKEYEXPIRED, "the token has ended, because a member was removed or the key was changed before it "
		       "was used; 'raftblk client add' with the same name prints a new one" },
	{ EUSERS, "the token was already used, by another machine or before a 'raftblk detach', and "
		  "serves only once; " ADD_AGAIN },
	{ 0, NULL }
};

static const struct reason not_answered[] = {
	{ ETIMEDOUT, "the leader has not confirmed this in time; when 'raftblk status' on a member shows a "
		     "majority, run this command again" },
	{ ESHUTDOWN, "the volume is being taken down on that machine; give the address of another "
		     "member" },
	{ EPERM, "the member at that address was removed from the volume; give the address of another one" },
	{ EIO, "the member at that address has stopped after an error; give the address of another one" },
	{ 0, "the leader refused, and this version does not know the reason; install the same version "
	     "of raftblk on all machines" }
};

static int explain(const struct ask *q, int err)
{
	const char *why = reason(not_attached, err) ?: common_reason(q, err);

	return ask_fail(q, RAFTBLK_CHANGE_CLIENT, err, why ?: reason(not_answered, err));
}

/* The name becomes part of a path and of a unit's name, so it has to be a usual one. */
static int take_ticket(const struct ask *q, struct raftblk_disk_ticket *t)
{
	struct raftblk_config config;
	struct raftblk_super s;
	bool ok;

	memcpy(t, q->line.frame.body, sizeof(*t));
	memcpy(t->private_key, q->secrets.private_key, sizeof(t->private_key));
	raftblk_ticket_seal(t);
	ok = q->answer.body_bytes >= sizeof(*t) && !raftblk_ticket_decode(t, &s, &config) &&
	     !name_problem(s.name) && !memcmp(t->uuid, q->uuid, sizeof(t->uuid)) &&
	     raftblk_key_same(t->client.token, q->secrets.first);
	explicit_bzero(&s, sizeof(s));
	return ok ? EXIT_OK : fail(EXIT_ERROR, "the leader's answer makes no sense; install the same "
				   "version of raftblk on all machines, and try again");
}

int ask_attach(const struct attach *a, struct raftblk_disk_ticket *t)
{
	const struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_ATTACH,
	};
	struct ask q __ask_erase = { .by_client = true };
	int err = 0, ret = EXIT_ERROR;

	memcpy(q.uuid, a->token.uuid, sizeof(q.uuid));
	memcpy(q.secrets.first, a->token.key, sizeof(q.secrets.first));
	memcpy(q.secrets.private_key, a->private_key, sizeof(q.secrets.private_key));
	/* Even a member that does not know the token may only be behind. */
	for (u32 i = 0; i < a->nr && ret && err != -EUSERS && err != -EKEYEXPIRED; i++) {
		ask_set_change(&q, &c, RAFTBLK_SEARCH_TOTAL_MS);
		err = ask_patiently(&q, &a->remote[i]);
		ret = err ? explain(&q, err) : take_ticket(&q, t);
	}
	return ret;
}
