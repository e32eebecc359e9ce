// SPDX-License-Identifier: GPL-2.0
/* Reasons for errors that any request may end with. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/address.h"
#include "../lib/error.h"
#include "ask_internal.h"

static const struct reason not_asked[] = {
	{ ECONNREFUSED, "connection refused, probably because no volume is up at that address and port; "
			"run 'raftblk up' on that machine" },
	{ ETIMEDOUT, "no answer from that address; check that the machine is up, and that no firewall "
		     "blocks the port" },
	{ EHOSTUNREACH, "that machine cannot be reached; check that it is up, that the address is right, "
			"and that no firewall refuses the connection" },
	{ ENETUNREACH, "there is no route from here to that address; check 'ip route'" },
	{ EADDRNOTAVAIL, "cannot be reached from here, because this machine no longer has the address "
			 "of its own member; check 'ip address'" },
	{ ECONNRESET, "that machine closed the connection; try again. If this happens each time, check "
		      "that raftblk uses that address and port" },
	{ ENOENT, "another volume is up at that address, but not this one; run 'raftblk up' on that "
		  "machine. If you gave a token, check that it is from the right volume" },
	{ EPROTO, "what answers at that address is not raftblk, or is another version of it; check the "
		  "address, the port, and 'raftblk version' on both machines" },
	{ 0, NULL }
};

#define OTHER_KEY	"that machine has another key for this volume; if you gave a token, 'raftblk token' on a " \
			"member prints the right one"
#define NEW_TOKEN	"'raftblk token' on a member prints a new one"

static const struct reason any_question[] = {
	{ EKEYREJECTED, OTHER_KEY },
	{ EACCES, OTHER_KEY },
	{ ENOKEY, "that machine does not know this token. It is wrong, or it has ended because a member was "
		  "removed or the key was changed; " NEW_TOKEN },
	{ EKEYEXPIRED, "the token has expired, by the leader's clock. 'raftblk key list' on the leader shows its "
		       "end and that clock; " NEW_TOKEN },
	{ EUSERS, "the token was already used, and serves only one join; " NEW_TOKEN },
	{ EKEYREVOKED, "this machine's key is not that of a member, probably because it was removed; run "
		       "this command on a member" },
	{ EBADMSG, "a message was damaged or changed on the way; try again. If this repeats, check the "
		   "network" },
	{ EREMOTE, "the members do not agree on who leads; try again" },
	{ EAGAIN, "the volume has no leader that can answer; 'raftblk status' on a member says why" },
	{ ECONNRESET, "the connection was lost before the answer; try again" },
	{ EPROTONOSUPPORT, "that machine uses another protocol. Install the same version of raftblk on "
			   "both machines, and restart those where 'raftblk version' still shows an "
			   "old kernel module" },
	{ 0, NULL }
};

const char *reason(const struct reason *r, int err)
{
	while (r->err && r->err != -err)
		r++;
	return r->text;
}

int ask_fail(const struct ask *q, enum raftblk_change_kind kind, int err, const char *why)
{
	return fail(with_cause(code_of(-err), raftblk_refusal_of(&q->search, kind, err)), "%s%s: %s",
		    ADDRESS_TEXT(&q->search.remote), q->search.redirected ? " (the leader)" : "", why);
}

void ask_explain(const struct ask *q, int err, const char *other, char text[NL_ERROR_MAX])
{
	snprintf(text, NL_ERROR_MAX, "%s: %s", ADDRESS_TEXT(&q->search.remote),
		 common_reason(q, err) ?: other);
}

const char *common_reason(const struct ask *q, int err)
{
	const char *why = q->search.asked ? NULL : reason(not_asked, err);

	if (q->by_client && err == -ENOKEY)
		return "this machine is no longer a client of the volume; 'raftblk detach' deletes its ticket";
	/* After the question, the connection can be lost in many ways. */
	if (q->search.asked && !q->search.answered && err != -ETIMEDOUT && err != -EPROTO)
		err = -ECONNRESET;
	if (!why)
		why = reason(any_question, err);
	return why || q->search.asked ? why : strerror(-err);
}
