// SPDX-License-Identifier: GPL-2.0
/*
 * The search of the right to write, on one volume of a pool.  judge.c has the rules.
 *
 * There are three machines.  One leads.  The user's machine has a member and a client, and its
 * device may move from the one to the other.  The rival is a client of the third machine, or uses
 * the leader's copy.
 *
 * Real: the events and actions of replica.c and client.c, and all that they call for opens and
 * writes.  That is core/initiator, format/writers.c, follow.c, diskless.c, admin/access.c, and
 * grant.c, inherit.c, admit.c, senders.c, owner.c and local.c of replica/io.  device/writeback.c is
 * the cache.
 *
 * Model:
 * - There is one log, with two open entries at most.  A step commits the first one.  An election
 *   drops them all, and makes the leader forget its senders.
 * - The member has no log.  It learns the committed table at once, and never leads.
 * - A message arrives at once, unless a case allows a delay.  See steps.c.
 * - Time stands still.  Each time-out is a step that may come at any moment.  The tidy functions
 *   clear times and counters after each step, so that states repeat.
 * - device.c and machine.c make the calls of kernel/linux, one at a time.
 *
 * Left out: reads, shards, services, lost blocks, releases before 0.5, and a change of the cache's
 * setting.  So are the hand-over of leadership, answers to heartbeats, and a new leader's wait for
 * the owner.  The search says nothing about progress, or about rule 24, which is a sum of times.
 */
#include <stdio.h>

#include "rights.h"

#define E(event)	(1ULL << (event))

#define OPENING		(E(OPEN) | E(WISH) | E(COMMIT) | E(PROGRESS) | E(FOLLOW) | E(OPENED) | \
			 E(CLOSE))
#define WRITING		(OPENING | E(WRITE) | E(SUBMIT) | E(RESUBMIT) | E(LANDED) | E(COMPLETED))
#define MOVING		(OPENING | E(CLIENT_STARTS) | E(MOVE) | E(INHERITED))
#define FAILING		(MOVING | E(DISK_FAILS))
#define REMOVING	(MOVING | E(LEAVE_BEGINS) | E(LEAVE_ENDS) | E(REMOVAL_TOLD))
#define RIVALRY		(E(REFUSED) | E(SILENCE) | E(TAKEN_OVER) | E(FENCED))
#define SUSPENDING	(WRITING | E(CACHED) | E(SHARE) | E(SHARED_AFTER_CACHE))

#define CASE(is_large, case_name, events, ...) { \
	.name = case_name, \
	.large = is_large, \
	.needs = events, \
	.bounds = &(const struct bounds){ .budget = __VA_ARGS__ }, \
}
#define SMALL(...)	CASE(false, __VA_ARGS__)
#define LARGE(...)	CASE(true, __VA_ARGS__)

static struct search_case cases[] = {
	SMALL("writes", WRITING | E(WRITE_EXPIRES) | E(OPEN_EXPIRES) | E(RENEWED) | E(RECEIVE),
	      { [OPENS] = 2, [WRITES] = 2, [TIMEOUTS] = 1, [DELAYS] = 1 }),
	SMALL("election", WRITING | E(ELECTION) | E(CUT) | E(RECEIVE),
	      { [OPENS] = 1, [WRITES] = 3, [ELECTIONS] = 1, [DELAYS] = 1 }),
	SMALL("rival", WRITING | RIVALRY,
	      { [OPENS] = 1, [WRITES] = 2, [RIVAL_OPENS] = 1, [RIVAL_WRITES] = 1, [SILENCES] = 1 }),
	SMALL("rival-leads", WRITING | RIVALRY | E(CUT),
	      { [OPENS] = 1, [WRITES] = 1, [RIVAL_OPENS] = 1, [RIVAL_WRITES] = 2, [SILENCES] = 1,
		[ELECTIONS] = 1 }, .rival_leads = true),
	SMALL("move", WRITING | FAILING | E(COPY_RESTARTS),
	      { [OPENS] = 2, [WRITES] = 2, [DISK_FAULTS] = 1, [RESTARTS] = 1 }),
	SMALL("leave", WRITING | REMOVING,
	      { [OPENS] = 1, [WRITES] = 2, [LEAVES] = 1 }),
	SMALL("move-rival", FAILING | E(REFUSED),
	      { [OPENS] = 1, [RIVAL_OPENS] = 1, [DISK_FAULTS] = 1 }),
	SMALL("move-fence", WRITING | FAILING | E(FENCE) | E(UNFENCE) | E(FENCED) | E(REFUSED),
	      { [OPENS] = 1, [WRITES] = 1, [DISK_FAULTS] = 1, [FENCES] = 1, [UNFENCES] = 1 }),
	SMALL("move-late", FAILING | E(RECEIVE) | E(SILENCE),
	      { [OPENS] = 1, [DISK_FAULTS] = 1, [DELAYS] = 1, [SILENCES] = 1 }),
	SMALL("old-client", FAILING | E(ATTACH_COPY) | E(ATTACH_CLIENT) | E(TWO_WRITERS),
	      { [OPENS] = 2, [DISK_FAULTS] = 1, [ATTACHES] = 1 },
	      .shared = true, .on_client = true),
	SMALL("late-client", FAILING | E(ATTACH_COPY) | E(OPEN_EXPIRES) | E(RECEIVE),
	      { [OPENS] = 2, [DISK_FAULTS] = 1, [ATTACHES] = 1, [TIMEOUTS] = 1, [DELAYS] = 1 },
	      .shared = true, .on_client = true, .late_opens = true),
	SMALL("cache", SUSPENDING | E(FLUSH) | E(FLUSHED) | E(WRITE_EXPIRES) |
	      E(SUSPENSION_EXPIRES) | E(TAKEN_OVER),
	      { [OPENS] = 1, [WRITES] = 2, [FLUSHES] = 1, [SWITCHES] = 1, [TIMEOUTS] = 1,
		[SILENCES] = 1 }, .cache = true),
	SMALL("cache-move", SUSPENDING | FAILING | E(UNSHARE),
	      { [OPENS] = 1, [WRITES] = 1, [SWITCHES] = 2, [DISK_FAULTS] = 1 }, .cache = true),
	SMALL("cache-rival", SUSPENDING | E(TWO_WRITERS) | E(CRASH),
	      { [OPENS] = 1, [WRITES] = 1, [RIVAL_OPENS] = 1, [RIVAL_WRITES] = 1, [SWITCHES] = 1,
		[CRASHES] = 1 }, .cache = true, .rival_leads = true),

	LARGE("rival-late", WRITING | RIVALRY | E(RECEIVE),
	      { [OPENS] = 1, [WRITES] = 2, [RIVAL_OPENS] = 1, [RIVAL_WRITES] = 1, [DELAYS] = 1,
		[SILENCES] = 1 }),
	LARGE("rival-moves", WRITING | FAILING | RIVALRY | E(FENCE),
	      { [OPENS] = 1, [WRITES] = 1, [RIVAL_OPENS] = 1, [DISK_FAULTS] = 1, [FENCES] = 1,
		[SILENCES] = 1 }),
	LARGE("two-delays", WRITING | E(RECEIVE) | E(CUT) | E(RENEWED),
	      { [OPENS] = 1, [WRITES] = 2, [TIMEOUTS] = 1, [ELECTIONS] = 1, [DELAYS] = 2 }),
	LARGE("all-faults", WRITING | FAILING | RIVALRY | E(RECEIVE) | E(FENCE),
	      { [OPENS] = 1, [WRITES] = 1, [RIVAL_OPENS] = 1, [DISK_FAULTS] = 1, [FENCES] = 1,
		[DELAYS] = 1, [SILENCES] = 1 }, .rival_leads = true, .late_opens = true),
	LARGE("leave-late", WRITING | REMOVING | E(RECEIVE) | E(CUT),
	      { [OPENS] = 1, [WRITES] = 2, [LEAVES] = 1, [ELECTIONS] = 1, [DELAYS] = 1 }),
	LARGE("two-ids", FAILING | E(ATTACH_COPY) | E(RECEIVE) | E(SILENCE) | E(TWO_WRITERS),
	      { [OPENS] = 2, [DISK_FAULTS] = 1, [ATTACHES] = 1, [TIMEOUTS] = 1, [DELAYS] = 1,
		[SILENCES] = 1 }, .shared = true, .on_client = true),
	LARGE("cache-late", SUSPENDING | FAILING | E(UNSHARE) | E(RECEIVE),
	      { [OPENS] = 1, [WRITES] = 1, [SWITCHES] = 2, [DISK_FAULTS] = 1, [DELAYS] = 1 },
	      .cache = true),
	{ }
};

/* ---- the bounds in words ---- */

static const char * const budget_names[BUDGETS] = {
	[OPENS] = "opens", [WRITES] = "writes", [RIVAL_OPENS] = "rival's opens",
	[RIVAL_WRITES] = "rival's writes", [FLUSHES] = "flushes", [TIMEOUTS] = "time-outs",
	[DISK_FAULTS] = "disk faults", [LEAVES] = "removals", [RESTARTS] = "restarts",
	[ATTACHES] = "attaches", [CRASHES] = "crashes", [ELECTIONS] = "elections",
	[FENCES] = "fences", [UNFENCES] = "unfences", [SWITCHES] = "switches of sharing",
	[DELAYS] = "delayed messages", [SILENCES] = "silences",
};

static void bounds_describe(const struct bounds *b, char *text)
{
	enum budget i;

	text += sprintf(text, "%sshared%s%s%s", b->shared ? "" : "not ", b->cache ? ", cache" : "",
			b->on_client ? ", begins as a client" : "",
			b->rival_leads ? ", the rival leads" : "");
	for (i = OPENS; i < BUDGETS; i++)
		if (b->budget[i])
			text += sprintf(text, "%s %s %d", i == OPENS ? ";" : ",", budget_names[i],
					b->budget[i]);
	if (b->late_opens)
		strcpy(text, " (only wishes to open)");
}

/* This runs before main(), which prints these words. */
static void __attribute__((constructor)) cases_describe(void)
{
	static char about[ARRAY_SIZE(cases)][512];
	u32 i;

	for (i = 0; cases[i].name; i++) {
		bounds_describe(cases[i].bounds, about[i]);
		cases[i].about = about[i];
	}
}

const struct search_model search_model = {
	.cases = cases,
	.events = event_names,
	.size = sizeof(struct state),
	.begin = steps_begin,
	.expand = steps_expand,
	.name_step = step_name,
	.describe = state_describe,
};
