// SPDX-License-Identifier: GPL-2.0
/* Choose how a volume elects its leaders. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../module/features.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "ask.h"
#include "election.h"

#define ARRIVAL_MS	2000	/* for the leader's word to reach this machine's member */

const char *election_of(struct json_object *vol)
{
	return j_get(vol, "election") ? j_str(vol, "election") : "raft";
}

int election_parse(const char *text, bool *paxos)
{
	*paxos = !strcasecmp(text, "paxos");
	if (!*paxos && strcasecmp(text, "raft"))
		return fail(EXIT_USAGE, "the election is raft or paxos, not '%s'", text);
	return EXIT_OK;
}

static int refuse_not_upgraded(const char *volume)
{
	return fail(EXIT_ERROR, "%s is not upgraded, and older releases do not know Paxos. When all "
		    "machines run this release, run 'raftblk upgrade %s', and then this command again",
		    volume, volume);
}

/* So that a 'raftblk status' right after the command shows the new setting. */
static void await_arrival(struct nl *nl, const char *volume, const char *election)
{
	u64 deadline = now_ms() + ARRIVAL_MS;
	struct json_object *all;
	bool arrived = false;

	while (!arrived && now_ms() < deadline && !nl_get(nl, volume, &all)) {
		arrived = !strcmp(election_of(json_object_array_get_idx(all, 0)), election);
		json_object_put(all);
		if (!arrived)
			usleep(20000);
	}
}

int election_set(struct nl *nl, const char *volume, bool paxos)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_ELECTION, .paxos = paxos };
	const char *election = paxos ? "paxos" : "raft";
	struct json_object *vol;
	bool known;
	int err = member_volume(nl, volume, &vol);

	if (err)
		return err;
	/* An old leader would not understand the request. */
	known = features_from_json(j_get(vol, "features")) & RAFTBLK_FEATURE_PAXOS ||
		(j_get(vol, "election") && !features_lacking(vol, RAFTBLK_FEATURE_PAXOS));
	json_object_put(vol);
	if (!known)
		return paxos ? refuse_not_upgraded(volume) : EXIT_OK;
	err = ask_change(nl, volume, &c);
	if (err == -EOPNOTSUPP)
		return refuse_not_upgraded(volume);
	if (err)
		return fail(code_of(-err), "%s: the election may not have been set: %s. Run 'raftblk set "
			    "%s election=%s' again", volume, nl->error, volume, election);
	await_arrival(nl, volume, election);
	return EXIT_OK;
}
