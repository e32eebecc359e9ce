// SPDX-License-Identifier: GPL-2.0
/* Choose how a volume elects its leaders. */
#include <errno.h>
#include <string.h>

#include "../lib/error.h"
#include "../module/features.h"
#include "../module/nl.h"
#include "arrival.h"
#include "ask.h"
#include "election.h"

int election_parse(const char *text, bool *paxos)
{
	*paxos = !strcasecmp(text, "paxos");
	if (!*paxos && strcasecmp(text, "raft"))
		return fail(EXIT_USAGE, "the election is raft or paxos, not '%s'", text);
	return EXIT_OK;
}

static int refuse_not_upgraded(const char *volume)
{
	return fail(REFUSED(NOT_UPGRADED), "%s is not upgraded, and older releases do not know Paxos. When all "
		    "machines run this release, run 'raftblk upgrade %s', and then this command again",
		    volume, volume);
}

static bool has_arrived(struct nl_volume *vol, const void *election)
{
	return !strcmp(spec_word(&spec_election, vol->election), election);
}

int election_set(const struct target *t, bool paxos)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_ELECTION, .paxos = paxos };
	const char *election = paxos ? "paxos" : "raft";
	int err = 0;

	if (!features_may_ask(t->vol, RAFTBLK_FEATURE_PAXOS))
		return paxos ? refuse_not_upgraded(t->name) : EXIT_OK;
	/* The root comes last, so that 'raftblk status' shows the setting only if all have it. */
	for (u32 shard = t->vol->shards + 1; shard-- && !err; )
		err = ask_change(t->nl, SHARD_OF(&t->group, shard), &c);
	if (err == -EOPNOTSUPP)
		return refuse_not_upgraded(t->name);
	if (err)
		return fail(nl_code(t->nl, err), "%s: the election may not have been set: %s. Run 'raftblk set "
			    "%s election=%s' again", t->name, t->nl->error, t->name, election);
	arrival_await(t->nl, &t->group, ARRIVAL_MS, has_arrived, election);
	return EXIT_OK;
}
