// SPDX-License-Identifier: GPL-2.0
/* Steps and states in words.  The words of a step are its line in a trace. */
#include <stdio.h>

#include "votes.h"

const char * const kind_names[NR_KINDS] = {
	[STAND] = "stands",
	[TIME_OUT] = "times out",
	[STEP_DOWN] = "hears no majority",
	[TRANSFER] = "begins a transfer to",
	[WRITE] = "takes a write",
	[REMOVE] = "begins to remove",
	[DEMOTE] = "begins to demote",
	[GO_ALONE] = "begins to go alone",
	[END_ALONE] = "ceases to be alone",
	[STORE_VOTE] = "stores its vote",
	[STORE_LOG] = "stores its log",
	[STORE_BOUNDARY] = "stores its boundary",
	[CRASH] = "crashes and starts",
	[DAMAGE] = "starts with damage at entry",
	[RESTORE] = "starts from an old image",
	[WRAP] = "drops its applied entries",
	[COMPLETE] = "is complete",
	[ASK] = "asks for the vote of",
	[HEARTBEAT] = "sends a heartbeat to",
	[ENTRIES] = "sends its next append to",
	[OWED] = "sends what it owes to",
	[BOUNDARY] = "names a boundary to",
	[CHUNKS] = "sends all chunks to",
	[LATE] = "the late message arrives",
	[ELECTED] = "an election",
	[COMMITTED] = "a commit",
	[CUT] = "a cut of a log",
	[REFUSED] = "a refused vote",
	[ADOPTED] = "a candidate fetches entries",
	[INCOMPLETE] = "a catch-up",
	[PROVEN] = "a member has its lost entries again",
	[JOINT] = "a joint configuration",
	[CHANGED] = "the end of a change of members",
	[WITNESS_LEADS] = "a witness leads",
	[TOOK_OVER] = "a member stands because its leader has asked it to",
	[COMMITTED_ALONE] = "a commit without a majority",
	[RIVAL_COMMITS] = "an old image lets the other copy commit",
};

static const char * const fate_names[] = {
	[ANSWERED] = "",
	[ANSWER_LOST] = "; the answer is lost",
	[ANSWER_LATE] = "; the answer is late",
	[IS_LATE] = "; that is late",
};

void name_step(const void *state, u32 number, char *text)
{
	const union step step = { .number = number };

	if (step.id)
		text += sprintf(text, "%u ", step.id);
	text += sprintf(text, "%s", kind_names[step.kind]);
	if (step.peer)
		text += sprintf(text, " %u", step.peer);
	if (step.arg)
		text += sprintf(text, step.peer ? " at entry %u" : " %u", step.arg);
	strcpy(text, fate_names[step.fate]);
}

static void describe_member(u32 number)
{
	const struct raft *r = &member.raft;
	u64 i;

	member_load(number);
	printf("# %u: %s in term %u, vote for %u, commit %u, log from %u:", r->id,
	       raft_role_name(r->role), (u32)r->term, r->voted_for, (u32)r->commit,
	       (u32)r->log->first);
	for (i = r->log->first; i <= r->log->last; i++)
		printf(i > r->log->durable ? " (%u%s)" : " %u%s", (u32)raftblk_log_term(r->log, i),
		       raftblk_log_entry(r->log, i)->op == RAFTBLK_OP_CONFIG ? "c" : "");
	if (raftblk_config_alone_id(&r->config))
		printf(", %u is alone", raftblk_config_alone_id(&r->config));
	if (r->incomplete)
		printf(", incomplete");
	if (r->proof.index)
		printf(", has lost entries up to %u", (u32)r->proof.index);
	puts(r->removed ? ", removed" : "");
}

void describe(const void *state)
{
	const struct state *s = state;
	u32 i;

	puts("# Logs show the terms of entries; c: a configuration; in brackets: not durable.");
	for (i = 0; i < nr_members; i++)
		describe_member(s->member[i]);
}
