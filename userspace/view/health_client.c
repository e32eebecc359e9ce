// SPDX-License-Identifier: GPL-2.0
/* The verdict in words, on a client.  It knows less than a member, and can change nothing. */
#include <inttypes.h>

#include "../lib/address.h"
#include "../module/volume.h"
#include "health_internal.h"

static void tell_removed(const struct view *v, struct health *h)
{
	add(h->why, "the members refuse this client, because it was removed from the volume");
	add(h->next, "unmount the volume here, and run 'raftblk detach %s'", v->name);
}

static void tell_fenced(const struct view *v, struct health *h)
{
	u64 owner = v->vol->owner, self = v->vol->node_id;
	bool has_ticket = member_has_ticket(v->vol);

	if (or_zero(list_find(v->vol->clients, id, self), fenced)) {
		add(h->why, "this machine is fenced, so it can neither read nor write the volume");
		add(h->next, "end the programs that use the volume here, and unmount it; then run 'raftblk "
		    "unfence %s %s'%s", FULL_NAME(v->vol),
		    has_ticket ? v->vol->client_name : USER_TEXT(v->vol, self),
		    has_ticket ? " on a machine with a copy" : "");
		return;
	}
	if (owner && owner != self)
		add(h->why, "%s has the volume, and ", USER_TEXT(v->vol, owner));
	add(h->why, "programs that use the volume here get errors");
	add(h->next, "end these programs, and unmount the volume here; if this client is fenced, 'raftblk "
	    "status %s' on a member says so", FULL_NAME(v->vol));
}

void health_add_holders(const struct view *v, char *text, char *next)
{
	const struct raftblk_group_verdict *g = &v->verdict.group[0];
	u32 silent = raftblk_facts_all(&v->facts) & ~g->answering & ~g->unreached;
	u32 ill = g->leader ? g->answering & ~g->good & ~g->behind : 0;
	u32 cut = g->cut | g->unreached;

	if (silent)
		add(more(text, ", "), "%s %s not answer", names(v, silent, "and"),
		    hweight32(silent) > 1 ? "do" : "does");
	for_each_in(i, ill)
		add(more(text, ", "), "%s answers but is not up to date", host(v, i));
	for_each_in(i, g->behind)
		add(more(text, ", "), "%s catching up", host(v, i));
	if (cut)
		add(more(text, ", "), "this machine does not reach %s", names(v, cut, "or"));
	silent &= ~health_add_running(next, v, silent);
	if (silent)
		add(more(next, "; "), "start %s (or repair the network)", names(v, silent, "and"));
	health_add_cut(next, v, cut);
	if (ill || g->unreached)
		health_add_ask(next, v, first_of(ill ?: g->answering));
}

static void tell_waiting(const struct view *v, struct health *h)
{
	const struct raftblk_group_verdict *g = &v->verdict.group[0];
	char list[HEALTH_TEXT] = "";

	if (h->verdict.cause == RAFTBLK_CAUSE_ELECTING && !g->holders) {
		add(h->why, "no member has answered yet, and I/O waits");
		return;
	}
	if (g->unreached)
		add(h->why, "this machine reaches a majority, but no leader, and I/O may wait");
	else if (h->verdict.cause == RAFTBLK_CAUSE_ELECTING)
		add(h->why, "there is no leader yet, and I/O waits");
	else if (h->verdict.cause == RAFTBLK_CAUSE_NO_MAJORITY)
		add(h->why, "this machine reaches no majority, and I/O waits");
	else if (h->verdict.cause == RAFTBLK_CAUSE_NO_LEADER)
		add(h->why, "no leader has answered for %" PRIu64 " s, and I/O waits",
		    v->facts.electing_ms / 1000);
	else
		add(h->why, "too few members have all of the data, and I/O waits");
	health_add_holders(v, list, h->next);
	if (list[0])
		add(h->why, ": %s", list);
	if (h->next[0] || h->verdict.grade != RAFTBLK_GRADE_STOPPED)
		return;
	add(h->next, "'raftblk status %s' on a member says more", v->name);
	/* A leader counts once its view has arrived, and that is larger than a packet. */
	if (h->verdict.cause == RAFTBLK_CAUSE_NO_LEADER)
		add(h->next, "; if there is a leader, check " LARGE_PACKETS " from it to this machine");
}

void health_tell_client_stop(const struct view *v, struct health *h)
{
	if (h->verdict.cause == RAFTBLK_CAUSE_REMOVED)
		tell_removed(v, h);
	else if (h->verdict.cause == RAFTBLK_CAUSE_FENCED)
		tell_fenced(v, h);
	else
		tell_waiting(v, h);
}

void health_tell_client(const struct view *v, struct health *h)
{
	const struct raftblk_group_verdict *g = &v->verdict.group[0];
	struct raftblk_survival s = v->verdict.survival;

	health_add_holders(v, h->why, h->next);
	if (s.spare > 0)
		add(more(h->why, "; "), "any %s of %s may fail", health_number(s.spare),
		    names(v, h->verdict.sound & (g->old.machines | g->new.machines), "and"));
	else if (s.needed)
		add(more(h->why, "; "), "I/O stops if %s fails", names(v, s.needed, "or"));
	else
		add(more(h->why, "; "), "one more failure can stop the volume");
}
