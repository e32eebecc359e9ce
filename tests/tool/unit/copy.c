// SPDX-License-Identifier: GPL-2.0
/* The state of a copy, for all facts.  Release 0.4 had several rules, and they are the oracle. */
#include "../../../userspace/module/message.h"
#include "../../../userspace/pool/local/pool.h"
#include "../../../userspace/view/facts.h"
#include "unit.h"

#define T(name)		RAFTBLK_TROUBLE_##name
#define VOTER		(RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW)
#define UNFIT		(T(DISK_HANGS) | T(STALLED) | T(LOST_LOG))
#define TROUBLES	(2 * T(IO_WAITS))
#define IS(f, question)	raftblk_copy_is(raftblk_copy_state(f), RAFTBLK_IS_##question)

static struct raftblk_copy_facts nth_member(u32 n)
{
	return (struct raftblk_copy_facts){
		.away = n & 1, .incomplete = n & 2, .flags = n & 4 ? VOTER : 0, .troubles = n >> 3,
	};
}

static void test_members(void)
{
	bool counts = true, pool = true, shard = true;

	for (u32 n = 0; n < 8 * TROUBLES; n++) {
		struct raftblk_copy_facts f = nth_member(n);
		bool behind = f.incomplete || f.troubles & T(BEHIND);
		bool lags = f.flags && f.troubles & (T(LATE) | T(PAST_WITNESS));

		counts &= IS(&f, COMPLETE) == (!f.away && !behind);
		counts &= IS(&f, COUNTED) ==
			  (!f.away && !behind && !lags && !(f.troubles & (UNFIT | T(DEAF))));
		pool &= IS(&f, FAILING) == (f.away || f.troubles & UNFIT) && !IS(&f, FREEABLE);
		shard &= IS(&f, LOST) == (f.away || (!behind && f.troubles & UNFIT));
	}
	check(counts, "copy: it counts just if the verdict of 0.4 counted on it");
	check(pool, "copy: a pool replaces just what 0.4 replaced, and so no late or deaf copy");
	check(shard, "copy: the same holds for a shard");
}

static void test_local(void)
{
	bool frees = true, runs = true, reads = true;

	for (u32 n = 0; n < 32 * 8 * TROUBLES; n++) {
		struct raftblk_copy_facts f = nth_member(n >> 5);

		f.fault = n & 1;
		f.removed = n & 2;
		f.superseded = n & 4;
		f.disk_silent = n & 8;
		f.rescued = n & 16;
		frees &= IS(&f, FREEABLE) == (f.removed && !f.rescued && !f.superseded);
		runs &= IS(&f, RUNNING) == !(f.fault || f.removed || f.superseded || f.away);
		reads &= !IS(&f, READABLE) ||
			 (IS(&f, RUNNING) && !f.disk_silent && !f.incomplete &&
			  !(f.troubles & (UNFIT | T(BEHIND) | T(LATE) | T(DEAF))));
	}
	check(frees, "copy: only one that has heard of its removal, and of no rescue, is freed");
	check(runs, "copy: it runs unless it has stopped, has left or is superseded");
	check(reads, "copy: none is read whose data may be old");
}

/* Machines without a copy go by the catalog, and the others by the module. */
static void test_catalog_agrees(void)
{
	struct nl_volume *vol __put = spec_new(&spec_set_volume);
	struct nl_member *m = NULL;
	bool agree = true, kept = true;

	for (u32 id = 1; id <= 3; id++) {
		m = field_append(vol, members, &spec_set_member);
		field_set(m, id, id);
		field_set(m, self, id == 1);
		field_set(m, flags, VOTER);
		field_set(m, lag, 0);
	}
	for (m->troubles = 0; m->troubles < TROUBLES; m->troubles++) {
		struct raftblk_facts facts;
		enum seen seen = pool_judge_member(vol, m);

		facts_read(vol, &facts);
		agree &= (seen == SEEN_GOOD) == (raftblk_facts_fit(&facts) == 7);
		kept &= (seen == SEEN_BAD) == !!(m->troubles & UNFIT);
	}
	check(agree, "copy: the catalog calls it good just if the module's verdict counts on it");
	check(kept, "copy: the catalog calls no copy bad that is only late or deaf");
}

void test_copy(void)
{
	test_members();
	test_local();
	test_catalog_agrees();
}
