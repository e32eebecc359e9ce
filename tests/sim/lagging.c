// SPDX-License-Identifier: GPL-2.0
/*
 * How long does a take-over take in each election, if the next owner lacks an entry?
 *
 * With --lagging, each seed is one case: a round trip, an election, three members with data or two
 * and a witness, and an opener that has or lacks the last write.  The rest is as in takeover.c.
 */
#include "sim.h"

enum { CASE_LAGS = 1, CASE_PAXOS = 2, CASE_WITNESS = 4, CASES_PER_TRIP = 8 };

static const u64 round_trip[] = { 200 * USEC, 10 * MSEC, 50 * MSEC };

#define CASES		(ARRAY_SIZE(round_trip) * CASES_PER_TRIP)
#define SLOWER_PERCENT	10	/* what the missing entry may cost with Paxos */

void lagging_setup(struct setup *s)
{
	u64 trip = round_trip[sim.seed % CASES / CASES_PER_TRIP];

	takeover_setup(s);
	s->resets = 0;
	s->witness = sim.seed & CASE_WITNESS;
	s->election = sim.seed & CASE_PAXOS ? ELECTION_PAXOS : ELECTION_RAFT;
	s->net_min = trip * 45 / 100;
	s->net_max = trip * 55 / 100;
}

static void write_and_wait(struct node *n)
{
	takeover_write(n);
	while (n->nr_ops)
		sim_step();
}

void lagging_run(void)
{
	struct node *owner = &node[rnd(2)], *opener = &node[!owner->slot];
	u64 until, witness_leads;

	takeover_own(owner);
	write_and_wait(owner);
	for (until = sim.now + SEC + rnd(SEC); sim.now < until;)
		sim_step();
	if (sim.seed & CASE_LAGS)
		net_cut_link(owner, opener, true, true);
	write_and_wait(owner);
	/* Give the slower follower the time to get what was sent. */
	for (until = sim.now + sim.set.net_max; sim.now < until;)
		sim_step();
	if ((opener->rep.log.last < owner->rep.log.last) != (sim.seed & CASE_LAGS))
		sim_fail("the opener's log is not what this case is about");
	witness_leads = sim.count->witness_leads;
	node_power_cut(owner);
	takeover_time(opener, sim.seed % CASES);
	if (sim.seed & CASE_PAXOS && sim.count->witness_leads != witness_leads)
		sim_fail("the witness has led, although the opener could have fetched");
}

bool lagging_print(void)
{
	bool ok = true;
	u32 row, column;

	printf("# %-30s %19s %19s\n", "median take-over, ms", "Raft", "Paxos");
	printf("# %-30s %9s %9s %9s %9s\n", "the opener lacks", "nothing", "an entry", "nothing",
	       "an entry");
	for (row = 0; row < CASES; row += CASE_WITNESS) {
		u64 has = takeover_percentile(row | CASE_PAXOS, 50);
		u64 lacks = takeover_percentile(row | CASE_PAXOS | CASE_LAGS, 50);
		bool slow = lacks > has + has * SLOWER_PERCENT / 100;

		printf("# round trip %4.1f ms, %-10s", round_trip[row / CASES_PER_TRIP] / 1e6,
		       row & CASE_WITNESS ? "witness" : "no witness");
		for (column = 0; column < CASE_WITNESS; column++)
			printf(" %9.0f", takeover_percentile(row | column, 50) / 1e6);
		printf("%s\n", slow ? "  too slow" : "");
		ok &= !slow;
	}
	return ok;
}
