// SPDX-License-Identifier: GPL-2.0
/* The verdict in words, for a volume with shards. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "../../kernel/core/verdict/fate.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "../module/whole.h"
#include "health_internal.h"

/**
 * struct shards - all shards of a volume
 * @group: @nr of them; shard n is element n - 1
 * @copies: how many each should have
 * @self, @away: sets of machines
 * @cut: those in @away that probably run, so that only the link from here is cut
 */
struct shards {
	const struct view *v;
	const struct raftblk_group_verdict *group;
	u32 nr;
	u32 copies;
	u32 self, away, cut;
};

#define for_each_group(g, s) \
	for (const struct raftblk_group_verdict *g = (s)->group; g < (s)->group + (s)->nr; g++)

/* After this many ms, each shard has noticed that a machine is dead. */
#define NOTICE_MS	10000

/* Does a leader that is heard here count on machine @m, which is not? */
static bool serves_others(struct nl_volume *vol, struct nl_member *m,
			  const struct raftblk_group_verdict *g)
{
	struct nl_holder *holder = whole_holder(whole_group(vol, g->shard), m->id);

	return m->away > NOTICE_MS && g->leader && holder && holder->good && !holder->connected;
}

static void shards_read(const struct view *v, struct shards *s)
{
	*s = (struct shards){
		.v = v, .group = &v->verdict.group[1], .nr = v->verdict.shards,
		.copies = v->vol->copies, .self = raftblk_facts_self(&v->facts),
		.away = v->verdict.away, .cut = health_far_leader(v),
	};
	for_each_in(i, raftblk_facts_all(&v->facts))
		for_each_group(g, s)
			s->cut |= (u32)serves_others(v->vol, member(v, i), g) << i;
	/* A majority that runs elects a leader, unless it has one. */
	for_each_group(g, s)
		if (g->cause == RAFTBLK_CAUSE_NO_LEADER)
			s->cut |= g->unreached & s->away;
}

static struct nl_copy *local_copy(const struct shards *s, const struct raftblk_group_verdict *g)
{
	struct nl_group *group = whole_group(s->v->vol, g->shard);

	return group->has.copy ? &group->copy : NULL;
}

/*
 * Would 'balance' look into freeing this machine's copy?  Status asks no leader, so it cannot know
 * of a rescue.  A new copy is not listed yet, but has a higher id than all that are.
 */
static bool has_old_copy(const struct shards *s, const struct raftblk_group_verdict *g)
{
	struct nl_group *group = whole_group(s->v->vol, g->shard);
	struct raftblk_fate_facts f = {
		.led = g->leader, .listing = RAFTBLK_LISTS_LEARNER,
		.copy = observe_shard_local(&group->copy),
	};
	enum raftblk_fate fate;

	list_for_each(h, group->holders)
		if (h->id > group->copy.node_id)
			f.listing = RAFTBLK_LISTS_NOTHING;
	if (list_find(group->holders, id, group->copy.node_id))
		f.listing = RAFTBLK_LISTS_VOTER;
	fate = group->has.copy ? raftblk_shard_fate(&f) : RAFTBLK_FATE_STAYS;
	/* 'balance' has the leader tell the copy, but only one that runs can hear that. */
	return fate == RAFTBLK_FATE_ASK_LEADER ||
	       (fate == RAFTBLK_FATE_KEEP_UNTOLD && shard_is(&group->copy, RUNNING));
}

/* ---- what is wrong ---- */

/* The shards whose copy on machine @i does not work. */
static u64 failed_on(const struct shards *s, u32 i)
{
	u64 set = 0;

	for_each_group(g, s)
		if (g->holders & ~(g->leader ? g->good | g->behind : g->answering) &
		    ~(g->unreached & ~s->self) & (1U << i))
			set |= shard_bit(g->shard);
	return set;
}

/* Say what is wrong with the first copy here that fails.  Return the shards that have the same. */
static u64 add_local(const struct shards *s, u64 failed, char *text, char *next)
{
	struct nl_copy *first = local_copy(s, &s->group[__builtin_ctzll(failed)]);
	const char *name = s->v->name;
	bool old = has_old_copy(s, &s->group[__builtin_ctzll(failed)]);
	s64 fault = first ? observe_shard_error(first) : 0;
	u64 same = 0;

	for_each_group(g, s)
		if (!local_copy(s, g) == !first &&
		    observe_shard_error(&whole_group(s->v->vol, g->shard)->copy) == fault &&
		    has_old_copy(s, g) == old)
			same |= failed & shard_bit(g->shard);
	add(more(text, ", "), "this machine's copy of %s ", SHARDS_TEXT(same));
	if (!first) {
		add(text, "is not up");
		add(more(next, "; "), "run 'raftblk up %s'; if the copy is lost, run 'raftblk balance %s' "
		    "on the other machines", name, name);
	} else if (fault) {
		add(text, "has stopped (%s)", fault == -EUCLEAN ? "it is inconsistent" : strerror(-fault));
		add(more(next, "; "), "%s %s, then run 'raftblk down %s' and 'raftblk up %s'",
		    fault == -ENOSPC ? "make room for" : fault == -EUCLEAN ? "keep a copy of" : "check",
		    first->path, name, name);
	} else if (old) {
		add(text, "is an old one");	/* add_balance() has the advice */
	} else {
		add(text, "does not keep up");
		add(more(next, "; "), "check the disk of %s; dmesg may say more", first->path);
	}
	return same;
}

/* What is wrong with the copies on machine @i, which answers? */
static void add_machine(const struct shards *s, u32 i, char *text, char *next)
{
	u64 failed = failed_on(s, i), behind = 0, cut = 0;
	const char *name = host(s->v, i);

	for_each_group(g, s) {
		behind |= g->behind & (1U << i) ? shard_bit(g->shard) : 0;
		cut |= (g->cut | (g->unreached & ~s->self)) & (1U << i) ? shard_bit(g->shard) : 0;
	}
	while (failed && s->self & (1U << i))
		failed &= ~add_local(s, failed, text, next);
	if (failed) {
		add(more(text, ", "), "the copy of %s on %s does not work", SHARDS_TEXT(failed), name);
		health_add_ask(next, s->v, i);
	}
	if (behind)
		add(more(text, ", "), "%s catching up on %s", name, SHARDS_TEXT(behind));
	if (cut)
		add(more(text, ", "), "this machine does not reach %s on %s", SHARDS_TEXT(cut), name);
	if (cut && !strstr(next, "firewall"))
		health_add_cut(next, s->v, 1U << i);
}

static void add_reasons(const struct shards *s, char *text, char *next)
{
	const struct view *v = s->v;
	bool strays = false;

	if (member_is_client(v->vol)) {
		health_add_holders(v, text, next);
	} else {
		health_add_members(text, v, ", ");
		health_add_start(next, v, s->away & ~s->cut, "and");
		health_add_cut(next, v, s->cut);
		health_add_checks(next, v);
	}
	for_each_in(i, raftblk_facts_all(&v->facts) & ~s->away)
		add_machine(s, i, text, next);
	for_each_group(g, s)
		strays |= g->strays;
	if (strays)
		add(more(text, ", "), "a machine with copies was removed");
}

void health_add_reasons(char *text, const struct view *v)
{
	struct shards s;

	shards_read(v, &s);
	add_reasons(&s, text, (char[HEALTH_TEXT]){ });
}

/* "2 of 12 shards have 1 of 3 copies, and 4 have 2", or that all have enough */
static void add_copies(char *text, const struct shards *s)
{
	bool all = true;

	for (u32 copies = 0; copies < s->copies; copies++) {
		u32 nr = 0;

		for_each_group(g, s)
			nr += g->copies == copies;
		if (nr && all)
			add(text, "%u of %u shards %s %u of %u copies", nr, s->nr, nr > 1 ? "have" : "has",
			    copies, s->copies);
		else if (nr)
			add(text, ", and %u %s %u", nr, nr > 1 ? "have" : "has", copies);
		all &= !nr;
	}
	if (all)
		add(text, "each of %u shards has %u cop%s", s->nr, s->copies, s->copies > 1 ? "ies" : "y");
}

static void add_survival(const struct shards *s, struct health *h)
{
	struct raftblk_survival left = s->v->verdict.survival;

	if (left.spare > 0)
		add(h->why, "; the volume survives any %d machine%s", left.spare, left.spare > 1 ? "s" : "");
	else if (left.needed)
		add(h->why, "; I/O stops if %s fails%s", names(s->v, left.needed, "or"),
		    s->away ? " too" : "");
	else
		add(h->why, "; one more failure can stop the volume");
	if (left.spare == 1 && left.survived)
		add(h->why, ", and %u of the %u pairs", left.survived, left.sets);
	else if (left.spare > 1 && left.survived)
		add(h->why, ", and %u of the %u sets of %d", left.survived, left.sets, left.spare + 1);
}

/* ---- where copies belong ---- */

static u32 copies_on(const struct shards *s, u32 i)
{
	u32 nr = 0;

	for_each_group(g, s)
		nr += (g->holders >> i) & 1;
	return nr;
}

/* The machines that lack a shard with too few copies, or that have less than their share. */
static u32 takers(const struct shards *s)
{
	u32 all = raftblk_facts_all(&s->v->facts), set = 0, most = 0;
	u32 share = s->nr * s->copies / max(s->v->facts.nr, 1U);

	for_each_in(i, all)
		most = max(most, copies_on(s, i));
	for_each_in(i, all)
		if (copies_on(s, i) + 1 < most && copies_on(s, i) < share)
			set |= 1U << i;
	for_each_group(g, s)
		if (hweight32(g->holders) < s->copies)
			set |= all & ~g->holders;
	return set & ~s->away;
}

/* A machine can be removed only when its copies have other places. */
static void add_gone(const struct shards *s, char *next)
{
	const struct view *v = s->v;
	u32 gone = first_of(s->away);

	add(next, "; if it is gone for good, ");
	if (copies_on(s, gone) && v->facts.nr <= s->copies)
		add(next, "add a machine with 'raftblk member add %s', and then ", v->name);
	else if (copies_on(s, gone))
		add(next, "run 'raftblk balance %s' on the other machines, and then ", v->name);
	add(next, "run 'raftblk member remove %s %" PRIu64 "'", v->name, member(v, gone)->id);
}

static void add_balance(const struct shards *s, char *next)
{
	const struct view *v = s->v;
	u32 machines = v->facts.nr, take = takers(s);
	bool untidy = false;
	u64 removed = 0;

	for_each_group(g, s) {
		removed |= has_old_copy(s, g) ? shard_bit(g->shard) : 0;
		untidy |= g->strays || (hweight32(g->holders) > s->copies && !g->behind);
	}
	if (hweight32(s->away) == 1 && !s->cut)
		add_gone(s, next);
	if (take)
		add(more(next, "; "), "run 'raftblk balance %s' on %s", v->name, names(v, take, "and"));
	else if (untidy && !removed)
		add(more(next, "; "), "run 'raftblk balance %s'", v->name);
	if (machines < s->copies)
		add(more(next, "; "), "add %s more machine%s with 'raftblk member add %s'",
		    health_number(s->copies - machines), s->copies - machines > 1 ? "s" : "", v->name);
	if (removed)
		add(more(next, "; "), "run 'raftblk balance %s' here, to free the space of the old copy of %s, "
		    "unless a rescue has left that behind",
		    v->name, SHARDS_TEXT(removed));
}

/* ---- the sentence ---- */

static void add_waiting(const struct shards *s, struct health *h)
{
	bool unheard = true, unreached = true;
	u64 set = 0;

	for_each_group(g, s) {
		if (g->cause != h->verdict.cause)
			continue;
		set |= shard_bit(g->shard);
		unheard &= !g->holders && !g->strays;
		unreached &= !!(g->unreached & ~s->self);
	}
	if (unreached) {
		add(h->why, "this machine reaches a majority, but no leader in %s, and I/O may wait",
		    SHARDS_TEXT(set));
		return;
	}
	if (unheard)
		add(h->why, "no copy of %s has answered", SHARDS_TEXT(set));
	else if (h->verdict.cause == RAFTBLK_CAUSE_ELECTING)
		add(h->why, "there is no leader yet in %s", SHARDS_TEXT(set));
	else if (h->verdict.cause == RAFTBLK_CAUSE_NO_LEADER)
		add(h->why, "no leader gets elected in %s", SHARDS_TEXT(set));
	else
		add(h->why, "there is no majority of good copies in %s", SHARDS_TEXT(set));
	add(h->why, ", and I/O waits");
}

/* The shards that have no majority without the machines that are really away. */
static u64 without_majority(const struct shards *s)
{
	u64 set = 0;

	for_each_group(g, s)
		if (g->holders && raftblk_holders_margin(g, ~s->away | s->cut) < 0)
			set |= shard_bit(g->shard);
	return set;
}

/* The root has a majority, so the shards in @stopped can be rescued in place, one by one. */
static void add_rescue(const struct shards *s, u64 stopped, char *next)
{
	u32 keepers = 0;

	add(next, "; if %s gone for good, ", hweight32(s->away) > 1 ? "they are" : "it is");
	for_each_group(g, s) {
		if (!(stopped & shard_bit(g->shard)))
			continue;
		if (g->holders & s->self && local_copy(s, g)) {
			add(next, "run 'raftblk rescue %s'", local_copy(s, g)->path);
			return;
		}
		keepers |= g->holders & ~s->away & ~s->self;
	}
	if (keepers)
		add(next, "'raftblk status %s' on %s says how to rescue the shard", s->v->name,
		    host(s->v, first_of(keepers)));
	else
		add(next, "'raftblk help rescue' says what to do");
}

void health_tell_shards(const struct view *v, struct health *h)
{
	bool waits = h->verdict.grade >= RAFTBLK_GRADE_ELECTING, client = member_is_client(v->vol);
	char reasons[HEALTH_TEXT] = "";
	struct shards s;

	shards_read(v, &s);
	if (waits)
		add_waiting(&s, h);
	else
		add_copies(more(h->why, "; "), &s);
	add_reasons(&s, reasons, h->next);
	if (reasons[0])
		add(h->why, ": %s", reasons);
	if (!waits)
		add_survival(&s, h);
	if (!waits && !client)
		add_balance(&s, h->next);
	if (h->verdict.grade == RAFTBLK_GRADE_STOPPED && s.away && without_majority(&s) && !client)
		add_rescue(&s, without_majority(&s), h->next);
	if (h->next[0] || !(h->verdict.grade == RAFTBLK_GRADE_STOPPED ||
			    h->verdict.cause == RAFTBLK_CAUSE_FEW_COPIES))
		return;
	add(h->next, "'raftblk status %s --shards' on %s says more", v->name,
	    client ? "a member" : "the other machines");
}
