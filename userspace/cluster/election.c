// SPDX-License-Identifier: GPL-2.0
/* Choose how a volume elects its leaders. */
#include <errno.h>
#include <string.h>

#include "../lib/error.h"
#include "../module/features.h"
#include "../module/nl.h"
#include "../module/shard.h"
#include "../module/volume.h"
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

int election_set(struct nl *nl, const char *volume, bool paxos)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_ELECTION, .paxos = paxos };
	const char *election = paxos ? "paxos" : "raft";
	struct nl_volume *vol __put = NULL;
	int err = nl_show(nl, volume, &vol);

	if (err)
		return err;
	if (!features_may_ask(vol, RAFTBLK_FEATURE_PAXOS))
		return paxos ? refuse_not_upgraded(volume) : EXIT_OK;
	/* The root comes last, so that 'raftblk status' shows the setting only if all have it. */
	for (u32 shard = vol->shards + 1; shard-- && !err; )
		err = ask_change(nl, SHARD_GROUP(volume, shard), &c);
	if (err == -EOPNOTSUPP)
		return refuse_not_upgraded(volume);
	if (err)
		return fail(nl_code(nl, err), "%s: the election may not have been set: %s. Run 'raftblk set "
			    "%s election=%s' again", volume, nl->error, volume, election);
	arrival_await(nl, volume, ARRIVAL_MS, has_arrived, election);
	return EXIT_OK;
}
