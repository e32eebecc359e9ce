// SPDX-License-Identifier: GPL-2.0
/*
 * The cases of the search of votes and commit.  All kinds of faults at once would have too many
 * states, so each case has a few.  struct bounds explains the fields.
 */
#include "votes.h"

#define HAS(kind)	(1ULL << (kind))

/* What must happen in a case, by what it allows. */
#define VOTES		(HAS(ASK) | HAS(HEARTBEAT) | HAS(ENTRIES) | HAS(ELECTED) | HAS(COMMITTED))
#define STANDS		(VOTES | HAS(STAND))
#define RIVALS		(STANDS | HAS(WRITE) | HAS(CUT) | HAS(REFUSED))
#define SLOW		(HAS(STORE_VOTE) | HAS(STORE_LOG) | HAS(OWED))
#define LOSS		(HAS(DAMAGE) | HAS(PROVEN))
#define CATCH_UP	(HAS(WRAP) | HAS(BOUNDARY) | HAS(INCOMPLETE) | HAS(CHUNKS) | HAS(COMPLETE))
#define CHANGE		(HAS(JOINT) | HAS(CHANGED))
#define LEAVES		(HAS(REMOVE) | HAS(DEMOTE))
#define ALONE		(HAS(GO_ALONE) | HAS(COMMITTED_ALONE))
#define SKIPS		(HAS(BOUNDARY) | HAS(INCOMPLETE) | HAS(COMPLETE))
#define PREVOTE		(VOTES | HAS(TIME_OUT) | HAS(STEP_DOWN) | HAS(TRANSFER) | HAS(TOOK_OVER))

#define ALL_PAXOS	.paxos = ~0U

#define CASE(large, name, about, needs, ...) \
	{ name, about, large, needs, &(const struct bounds){ __VA_ARGS__ } }
#define SMALL(...)	CASE(false, __VA_ARGS__)
#define LARGE(...)	CASE(true, __VA_ARGS__)

const struct search_case cases[] = {
	SMALL("raft", "3 voters, 3 terms, 2 writes", RIVALS,
	      "vvv", .terms = 3, .entries = 3),
	SMALL("paxos", "3 voters with Paxos, 3 terms, 1 write", RIVALS | HAS(ADOPTED),
	      "vvv", .terms = 3, .entries = 2, ALL_PAXOS),
	SMALL("prevote", "3 blank voters, 2 terms, pre-votes, transfers, batches", PREVOTE,
	      "vvv", .terms = 2, .blank = true, .prevote = true, .batches = true),
	SMALL("crashes", "3 voters, 2 terms, slow disks, crashes", STANDS | SLOW | HAS(CRASH),
	      "vvv", .terms = 2, .slow_disks = true, .crashes = true),
	SMALL("late", "3 voters, 2 terms, 1 write, late messages", RIVALS | HAS(LATE),
	      "vvv", .terms = 2, .entries = 2, .late = true),
	SMALL("repeats", "3 voters, 1 term, 2 writes, late and repeated messages",
	      HAS(WRITE) | HAS(COMMITTED) | HAS(LATE) | HAS(TIME_OUT),
	      "vvv", .terms = 1, .entries = 3, .late = true, .probes = true),
	SMALL("damage", "3 voters, two with Paxos, 2 terms, 2 writes, a damaged record",
	      RIVALS | LOSS,
	      "vvv", .terms = 2, .entries = 3, .damage = true, .paxos = 1 | 2),
	SMALL("resend", "3 voters, 2 terms, 1 write, a damaged record, repeated messages",
	      RIVALS | LOSS | HAS(TIME_OUT),
	      "vvv", .terms = 2, .entries = 2, .damage = true, .probes = true),
	SMALL("two", "2 voters, 2 terms, 2 writes, slow disks, crashes, a damaged record",
	      RIVALS | SLOW | LOSS | HAS(CRASH),
	      "vv", .terms = 2, .entries = 3, .slow_disks = true, .crashes = true, .damage = true),
	SMALL("catch-up", "3 voters, 2 terms, 1 write, catch-ups", RIVALS | CATCH_UP,
	      "vvv", .terms = 2, .entries = 2, .wraps = true),
	SMALL("catch-up-slow", "3 voters, 1 term, 2 writes, catch-ups, slow disks, crashes",
	      CATCH_UP | HAS(COMMITTED) | HAS(STORE_BOUNDARY) | HAS(CRASH),
	      "vvv", .terms = 1, .entries = 3, .wraps = true, .slow_disks = true, .crashes = true),
	SMALL("witness", "2 voters with Paxos and a witness, 2 terms, 1 write, catch-ups",
	      RIVALS | CATCH_UP | HAS(WITNESS_LEADS) | HAS(ADOPTED),
	      "vvw", .terms = 2, .entries = 2, .wraps = true, ALL_PAXOS),
	SMALL("rests", "2 copies and a witness that rests, 2 terms, 2 writes",
	      RIVALS | SKIPS | HAS(WITNESS_LEADS),
	      "vvw", .terms = 2, .entries = 3, .pool = true, .skips = true),
	SMALL("alone", "2 copies with Paxos and a witness, 2 terms, 1 write, going alone",
	      RIVALS | ALONE | HAS(END_ALONE) | HAS(ADOPTED),
	      "vvw", .terms = 2, .entries = 3, .pool = true, .alone = 3, ALL_PAXOS),
	SMALL("alone-crash", "2 copies and a witness, 1 term, 1 write, going alone, crashes",
	      ALONE | HAS(END_ALONE) | HAS(STORE_LOG) | HAS(CRASH),
	      "vvw", .terms = 1, .entries = 3, .pool = true, .alone = 4, .slow_disks = true,
	      .crashes = true),
	SMALL("old-image", "2 copies and a witness, 2 terms, going alone, an old image",
	      ALONE | HAS(RESTORE) | HAS(RIVAL_COMMITS),
	      "vvw", .terms = 2, .entries = 3, .pool = true, .alone = 2, .old_image = true),
	SMALL("replace", "3 voters, of which a learner replaces one, 2 terms", STANDS | CHANGE,
	      "vvv2", .terms = 2),
	SMALL("promote", "2 voters with Paxos and a learner that gets a vote, 3 terms",
	      STANDS | CHANGE | HAS(ADOPTED),
	      "vvl", .terms = 3, ALL_PAXOS),
	SMALL("remove", "3 voters, of which one leaves, 2 terms, a damaged record",
	      STANDS | CHANGE | LOSS | LEAVES,
	      "vvv", .terms = 2, .removes = true, .damage = true),
	SMALL("two-changes", "3 voters, 1 term, 1 write; a learner gets a vote, and a voter leaves",
	      HAS(WRITE) | HAS(COMMITTED) | CHANGE | LEAVES,
	      "vvvl", .terms = 1, .entries = 2, .removes = true),

	LARGE("four-terms", "3 voters with Paxos, 4 terms, 1 write", RIVALS | HAS(ADOPTED),
	      "vvv", .terms = 4, .entries = 2, ALL_PAXOS),
	LARGE("all-crash", "3 voters, 3 terms, 1 write, crashes, a damaged record",
	      RIVALS | LOSS | HAS(CRASH),
	      "vvv", .terms = 3, .entries = 2, .crashes = true, .damage = true),
	LARGE("all-slow",
	      "3 voters with Paxos, 2 terms, 1 write, slow disks, crashes, a damaged record",
	      RIVALS | SLOW | LOSS | HAS(CRASH),
	      "vvv", .terms = 2, .entries = 2, .slow_disks = true, .crashes = true, .damage = true,
	      ALL_PAXOS),
	LARGE("all-late", "3 voters with Paxos, 3 terms, late messages",
	      STANDS | HAS(LATE) | HAS(ADOPTED),
	      "vvv", .terms = 3, .late = true, ALL_PAXOS),
	LARGE("catch-up-long", "3 voters, 2 terms, 2 writes, catch-ups", RIVALS | CATCH_UP,
	      "vvv", .terms = 2, .entries = 3, .wraps = true),
	LARGE("witness-damage",
	      "2 voters and a witness, 2 terms, 1 write, catch-ups, crashes, a damaged record",
	      RIVALS | CATCH_UP | LOSS | HAS(WITNESS_LEADS) | HAS(CRASH),
	      "vvw", .terms = 2, .entries = 2, .wraps = true, .crashes = true, .damage = true),
	LARGE("alone-slow", "2 copies and a witness, 2 terms, going alone, slow disks, crashes",
	      HAS(GO_ALONE) | HAS(END_ALONE) | SLOW | HAS(CRASH),
	      "vvw", .terms = 2, .pool = true, .alone = 3, .slow_disks = true, .crashes = true),
	LARGE("alone-rests", "2 copies and a witness that rests, 2 terms, 1 write, going alone",
	      RIVALS | ALONE | SKIPS | HAS(END_ALONE),
	      "vvw", .terms = 2, .entries = 3, .pool = true, .skips = true, .alone = 4),
	LARGE("replace-damage",
	      "3 voters, of which a learner replaces one, 2 terms, a damaged record",
	      STANDS | CHANGE | LOSS,
	      "vvv2", .terms = 2, .damage = true),
	LARGE("promote-behind",
	      "2 voters and a learner that gets a vote, 2 terms, catch-ups",
	      STANDS | CHANGE | CATCH_UP,
	      "vvl", .terms = 2, .wraps = true),
	{ }
};
