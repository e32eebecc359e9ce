// SPDX-License-Identifier: GPL-2.0
/* The verdict in words.  What decides is in kernel/core/verdict. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "catchup.h"
#include "facts.h"
#include "health_internal.h"

const struct health_state health_states[] = {
	[RAFTBLK_GRADE_OK] = { "ok", "OK", "green", EXIT_OK },
	[RAFTBLK_GRADE_CATCHING_UP] = { "catching-up", "CATCHING UP", "yellow", EXIT_CATCHING_UP },
	[RAFTBLK_GRADE_DEGRADED] = { "degraded", "DEGRADED", "yellow", EXIT_DEGRADED },
	[RAFTBLK_GRADE_ELECTING] = { "electing", "ELECTING", "yellow", EXIT_ELECTING },
	[RAFTBLK_GRADE_STOPPED] = { "stopped", "STOPPED", "red", EXIT_STOPPED },
	[RAFTBLK_GRADE_FAULT] = { "fault", "FAULT", "red", EXIT_FAULT },
};

enum raftblk_grade health_grade(const char *name)
{
	enum raftblk_grade state = RAFTBLK_GRADE_FAULT;

	while (state != RAFTBLK_GRADE_OK && strcmp(health_states[state].name, name))
		state--;
	return state;
}

#define WORD_ROW(name, word, grade)	word,

const char *health_cause(enum raftblk_cause cause)
{
	static const char *const words[] = { RAFTBLK_CAUSES(WORD_ROW) };

	return words[cause];
}

/* ---- members ---- */

static bool is_away(struct nl_member *m)
{
	return m->has.away;
}

bool health_other_version(struct nl_member *m)
{
	s64 err = m->last_error;

	return is_away(m) && (err == -EPROTONOSUPPORT || err == -ENOPKG || err == -EPROTOTYPE);
}

/* Does another member answer at its address, or its machine with a blank disk? */
static bool is_stranger(struct nl_member *m)
{
	s64 err = m->last_error;

	return is_away(m) && (err == -EREMCHG || err == -EKEYREJECTED);
}

/* Has it refused this member's key?  Either that is wrong, or it has missed too many secrets. */
static bool distrusts_us(struct nl_member *m)
{
	return is_away(m) && m->last_error == -EKEYREVOKED;
}

/* Its member has stopped, but its module keeps the connections. */
static bool is_connected(struct nl_member *m)
{
	return m->connected_control && m->connected_data;
}

/* Its machine answers that nothing listens at the port, or only other volumes. */
static bool is_down(struct nl_member *m)
{
	return m->last_error == -ECONNREFUSED || m->last_error == -ENOENT;
}

static void view_init(struct view *v, struct nl_volume *vol, time_t now)
{
	*v = (struct view){ .vol = vol, .name = vol->has.pool ? vol->pool : vol->name, .now = now };
	facts_read(vol, &v->facts);
	facts_judge(vol, &v->facts, &v->verdict);
}

static u32 those(const struct view *v, bool (*belongs)(struct nl_member *m))
{
	u32 set = 0;

	for_each_in(i, raftblk_facts_all(&v->facts))
		set |= (u32)belongs(member(v, i)) << i;
	return set;
}

u32 health_far_leader(const struct view *v)
{
	return v->facts.far_leader ? facts_bit(v->vol, v->facts.far_leader) : 0;
}

static u32 with_data(const struct view *v)
{
	return raftblk_facts_all(&v->facts) &
	       ~raftblk_facts_flagged(&v->facts, RAFTBLK_MEMBER_WITNESS);
}

static u32 voters(const struct view *v)
{
	return raftblk_facts_flagged(&v->facts, RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW);
}

static u32 troubled(const struct view *v, u32 troubles)
{
	return raftblk_facts_troubled(&v->facts, troubles);
}

static int spare_without(const struct view *v, u32 without)
{
	return raftblk_facts_spare(&v->facts, raftblk_facts_fit(&v->facts), without);
}

/* ---- sentences ---- */

const char *health_number(int n)
{
	static const char *const words[] = { "no", "one", "two", "three", "four", "five", "six", "seven" };

	return words[min_t(size_t, n, ARRAY_SIZE(words) - 1)];
}

/* The time of day, with the date if it was not today. */
static void add_since(char *text, time_t now, u64 ms)
{
	time_t then = now - ms / 1000;
	struct tm today, at;
	char when[32];

	localtime_r(&now, &today);
	localtime_r(&then, &at);
	strftime(when, sizeof(when), at.tm_yday == today.tm_yday && at.tm_year == today.tm_year ?
		 "%H:%M" : "%b %e %H:%M", &at);
	add(text, " since %s", when);
}

static void add_progress(char *text, struct nl_catchup *catchup)
{
	u64 done = catchup->done, total = catchup->total;

	if (total)
		add(text, " %u%%", percent_of(done, total));
	if (catchup->has.left_ms)
		catchup_add_left(text, HEALTH_TEXT, catchup->left_ms);
}

const char *health_add_names(char *text, const struct view *v, u32 set, const char *word)
{
	for_each_in(i, set) {
		int left = hweight32(set >> i) - 1;

		add(text, "%s", host(v, i));
		if (left)
			add(text, left > 1 ? ", " : " %s ", word);
	}
	return text;
}

/* What is wrong with member @i, which answers and is complete?  Add nothing if all is well. */
static void add_trouble(char *text, const struct view *v, u32 i)
{
	u32 troubles = v->facts.member[i].troubles, unheard = raftblk_facts_unheard(&v->facts, i);
	const char *name = host(v, i);

	if (troubles & RAFTBLK_TROUBLE_DISK_HANGS)
		add(more(text, ", "), "the disk of %s does not answer", name);
	else if (troubles & RAFTBLK_TROUBLE_DEAF)
		add(more(text, ", "), "%s does not hear the leader", name);
	else if (troubles & RAFTBLK_TROUBLE_STALLED)
		add(more(text, ", "), "%s answers but stores nothing", name);
	else if (troubles & RAFTBLK_TROUBLE_LOST_LOG)
		add(more(text, ", "), "%s has lost a part of its log", name);
	else if (unheard)
		add(more(text, ", "), "%s does not hear %s", name, names(v, unheard, "and"));
	else if (raftblk_facts_fit(&v->facts) & (1U << i))
		return;
	else if (troubles & RAFTBLK_TROUBLE_LATE)
		add(more(text, ", "), "%s is %" PRIu64 " s behind", name,
		    max(member(v, i)->lag_time / 1000, RAFTBLK_LATE_TIMES));
	else
		add(more(text, ", "), "%s lacks writes that the witness no longer has", name);
}

static void add_member(char *text, const struct view *v, u32 i)
{
	struct nl_member *m = member(v, i);

	if (health_other_version(m)) {
		add(more(text, ", "), "%s runs another version of raftblk", host(v, i));
	} else if (is_stranger(m) && v->vol->has.pool) {
		add(more(text, ", "), "%s answers, but not with its copy", host(v, i));
	} else if (is_stranger(m)) {
		add(more(text, ", "), "%s answers, but not with the disk of node %" PRIu64, host(v, i),
		    m->id);
	} else if (distrusts_us(m)) {
		add(more(text, ", "), "%s does not know this member's key", host(v, i));
	} else if (health_far_leader(v) & (1U << i)) {
		add(more(text, ", "), "this machine does not hear the leader %s", host(v, i));
	} else if (is_away(m)) {
		add(more(text, ", "), "%s away", host(v, i));
		add_since(text, v->now, m->away);
	} else if (troubled(v, RAFTBLK_TROUBLE_CATCHUP_STALLED) & (1U << i)) {
		add(more(text, ", "), "%s has to catch up but gets no further", host(v, i));
	} else if (!(raftblk_facts_complete(&v->facts) & (1U << i))) {
		add(more(text, ", "), "%s catching up", host(v, i));
		add_progress(text, m->self ? &v->vol->catchup : &m->catchup);
	} else {
		add_trouble(text, v, i);
	}
}

void health_add_members(char *text, const struct view *v, const char *before)
{
	char list[HEALTH_TEXT] = "";

	for_each_in(i, raftblk_facts_all(&v->facts))
		add_member(list, v, i);
	if (list[0])
		add(more(text, before), "%s", list);
}

/* What the next failure would do; @until: members are still catching up. */
static void add_spare(char *text, int spare, bool until)
{
	if (until)
		add(text, "; until this is done,");
	else
		add(text, ";");
	if (spare <= 0)
		add(text, " one more failure can stop the volume");
	else
		add(text, " %s more machine%s may fail", health_number(spare), spare > 1 ? "s" : "");
}

bool health_needs_vote(struct nl_volume *vol)
{
	struct view v;

	view_init(&v, vol, 0);
	return raftblk_verdict_needs_self(&v.facts, &v.verdict,
					  member_beside(vol, member_writer(vol, 0)),
					  member_beside(vol, member_holder(vol, 0)));
}

bool health_needs_self(struct nl_volume *vol, char why[HEALTH_TEXT])
{
	struct view v;

	why[0] = 0;
	if (!health_needs_vote(vol))
		return false;
	view_init(&v, vol, time(NULL));
	if (vol->groups) {
		health_add_reasons(why, &v);
		return why[0];
	}
	for_each_in(i, raftblk_facts_all(&v.facts) & ~raftblk_facts_fit(&v.facts)) {
		if (raftblk_facts_complete(&v.facts) & (1U << i))
			add_trouble(why, &v, i);
		else
			add(more(why, ", "), "%s is %s", host(&v, i),
			    is_away(member(&v, i)) ? "away" : "catching up");
	}
	return why[0];
}

/* What this machine could not read, or not get from the others, may be on a disk that was away. */
static void add_lost(char *text, struct nl_volume *vol, struct nl_member *m)
{
	u64 lost = vol->lost_blocks;

	if (lost && m && !m->self && !member_has_flag(m, RAFTBLK_MEMBER_WITNESS))
		add(text, "%s%" PRIu64 " blocks are missing on this machine, and %s may have the only copy of "
		    "them.", text[0] ? " " : "", lost, m->host);
}

bool health_needs(struct nl_volume *vol, u64 id, bool copy, char why[HEALTH_TEXT])
{
	struct view v;
	u32 it, copies;
	int spare;

	view_init(&v, vol, 0);
	it = facts_bit(vol, id);
	copies = raftblk_facts_complete(&v.facts) & with_data(&v);
	spare = spare_without(&v, it);
	why[0] = 0;
	if (raftblk_facts_margin(&v.facts, raftblk_facts_complete(&v.facts), it) < 0)
		return false;		/* the leader refuses this */
	if (spare <= 0 && spare_without(&v, 0) > 0)
		add(why, "After this, one more failure can stop '%s'.", v.name);
	if (copy && (copies & it) && hweight32(copies) == 2)
		add(more(why, " "), "After this, only %s has a whole copy of the data.",
		    host(&v, first_of(copies & ~it)));
	if (copy)
		add_lost(why, vol, member_find(vol, id));
	return why[0];
}

bool health_needs_copy(struct nl_volume *vol, u64 id, char why[HEALTH_TEXT])
{
	why[0] = 0;
	add_lost(why, vol, member_find(vol, id));
	return why[0];
}

/* ---- judgement ---- */

/* What to do about member @m, which runs another version. */
static void add_install(char *text, struct nl_volume *vol, struct nl_member *m)
{
	char what[FEATURES_ADVICE];

	if (m->last_error == -EPROTOTYPE)
		add(text, "%s has the first release, which cannot talk to later ones; take the volume down "
		    "there, install this version, restart, and run 'raftblk convert DEV'", m->host);
	else if (m->last_error == -ENOPKG)
		add(text, "the volume has the feature %s; install that on %s, and restart it",
		    features_describe(vol->offered_features & ~m->offered_features, what), m->host);
	else if (m->has.needs_release)
		add(text, "the volume needs raftblk %s or newer; install that on this machine, and restart it",
		    m->needs_release);
	else
		add(text, "install the same version of raftblk on all machines, and restart those where "
		    "'raftblk version' still shows an old kernel module");
}

/* What to do about the members in @set, which do not know this member's key. */
static void add_distrust(char *text, const struct view *v, u32 set)
{
	if (v->vol->leader)
		add(text, "%s has missed too many changes of the key; 'raftblk transfer' to a member that "
		    "is older than its absence, or else replace it", host(v, first_of(set)));
	else
		add(text, "if this disk is a copy from before the upgrade, replace this member; otherwise "
		    "%s has missed too many changes of the key, so start the other members",
		    host(v, first_of(set)));
}

void health_add_ask(char *text, const struct view *v, u32 i)
{
	char ask[HEALTH_TEXT] = "";

	add(ask, "'raftblk status %s' on %s says more", FULL_NAME(v->vol), host(v, i));
	if (!strstr(text, ask))
		add(more(text, "; "), "%s", ask);
}

void health_add_cut(char *text, const struct view *v, u32 set)
{
	if (set && !strstr(text, "routes from here"))
		add(more(text, "; "), "check the firewall and the routes from here to %s",
		    names(v, set, "and"));
}

u32 health_add_running(char *text, const struct view *v, u32 away)
{
	u32 connected = away & those(v, is_connected), down = away & ~connected & those(v, is_down);

	for_each_in(i, connected)
		health_add_ask(text, v, i);
	if (down)
		add(more(text, "; "), "run 'raftblk up %s' on %s (or open the port in the firewall)", v->name,
		    names(v, down, "and"));
	return connected | down;
}

void health_add_start(char *text, const struct view *v, u32 away, const char *word)
{
	u32 other = away & those(v, health_other_version), strangers = away & those(v, is_stranger);
	u32 off = away & ~strangers & ~health_far_leader(v);

	if (other) {
		add_install(more(text, "; "), v->vol, member(v, first_of(other)));
		return;
	}
	if (away & those(v, distrusts_us)) {
		add_distrust(more(text, "; "), v, away & those(v, distrusts_us));
		return;
	}
	health_add_cut(text, v, health_far_leader(v) & ~strangers);
	off &= ~health_add_running(text, v, off);
	if (off)
		add(more(text, "; "), "start %s (or repair %s network)", names(v, off, word),
		    hweight32(off) > 1 ? "their" : "its");
	if (strangers)
		add(more(text, "; "), "bring the right disk up on %s", names(v, strangers, word));
}

/* I/O waits for the members in @away, or one of them. */
static void add_start_or_rescue(char *text, const struct view *v, u32 away, const char *word)
{
	u32 strangers = away & those(v, is_stranger);

	/* A member that has left is never told if all members that it knows have left too. */
	if (strangers)
		add(more(text, "; "), "if 'raftblk status %s' on %s shows a leader, this machine's copy is "
		    "an old one, so follow the advice there", FULL_NAME(v->vol),
		    host(v, first_of(strangers)));
	health_add_start(text, v, away, word);
	if (away && !health_far_leader(v) &&
	    !(away & (those(v, health_other_version) | those(v, distrusts_us))))
		add(text, "; if %s gone for good, 'raftblk help rescue' says what to do",
		    hweight32(away) > 1 ? "they are" : "it is");
}

/* A member that is away, and will not come back, is replaced; unless that has begun already. */
static void add_replace(char *text, const struct view *v, u32 away)
{
	if (v->vol->is_pool || v->vol->has.pool) {
		health_add_pool_replaces(text, v, away);
		return;
	}
	for_each_in(i, raftblk_facts_all(&v->facts)) {
		struct nl_member *m = member(v, i);

		if (!m->has.replaces)
			continue;
		if (is_away(m))
			add(text, "; if %s is gone for good, run 'raftblk member remove %s %" PRIu64 "'",
			    host(v, i), v->name, m->id);
		return;
	}
	if (hweight32(away) == 1 && !those(v, health_other_version))
		add(text, "; if it is gone for good, run 'raftblk member replace %s %" PRIu64 "'", v->name,
		    member(v, first_of(away))->id);
}

void health_add_checks(char *text, const struct view *v)
{
	u32 hangs = troubled(v, RAFTBLK_TROUBLE_DISK_HANGS);
	u32 deaf = troubled(v, RAFTBLK_TROUBLE_DEAF) & ~hangs;
	u32 stalled = troubled(v, RAFTBLK_TROUBLE_STALLED) & ~hangs & ~deaf;
	u32 stuck = troubled(v, RAFTBLK_TROUBLE_CATCHUP_STALLED);
	u32 full = troubled(v, RAFTBLK_TROUBLE_LOST_FULL);

	for_each_in(i, voters(v))
		if (raftblk_facts_unheard(&v->facts, i))
			deaf |= 1U << i;
	if (hangs)
		add(more(text, "; "), "check the disk of %s", names(v, hangs, "and"));
	if (deaf)
		add(more(text, "; "), "check the firewall and the routes of %s, because each member has to "
		    "reach every other one", names(v, deaf, "and"));
	if (stalled)
		add(more(text, "; "), "check " LARGE_PACKETS " from the leader to %s, and the disk there",
		    names(v, stalled, "and"));
	if (stuck && full)
		add(more(text, "; "), "too many blocks are lost on %s, so this does not end by itself: "
		    "restore or overwrite the blocks that dmesg names there", names(v, full, "and"));
	else if (stuck)
		add(more(text, "; "), "check " LARGE_PACKETS " to %s, the disks, and 'rate-max' on the "
		    "other members", names(v, stuck, "and"));
}

/* No member will ever lead.  Nothing is lost by waiting, but nothing is gained. */
static void add_way_out(char *text, const struct view *v)
{
	if (v->vol->has.pool && v->facts.nr == 1) {
		add(text, "this does not end by itself; 'raftblk rescue %s/%s --force' goes on with "
		    "what the only copy has", v->vol->pool, v->vol->name);
		return;
	}
	if (v->vol->has.pool) {
		add(text, "this does not end by itself; 'raftblk help rescue' says what to do");
		return;
	}
	add(text, "this does not end by itself: make a new volume from the best copy. Run 'raftblk down %s "
	    "--force' on all machines, and follow %s", v->name,
	    v->vol->has.shards ? "recovery-shards.md" : "\"Which copy is newer\" in recovery.md");
}

static void judge_without_leader(const struct view *v, struct health *h)
{
	u32 away = those(v, is_away);
	int margin = raftblk_facts_margin(&v->facts, ~away, 0);

	if (h->verdict.cause == RAFTBLK_CAUSE_NO_MAJORITY) {
		add(h->why, "no majority answers, and I/O waits");
		health_add_members(h->why, v, ": ");
		add_start_or_rescue(h->next, v, away, margin > -2 ? "or" : "and");
	} else if (h->verdict.cause == RAFTBLK_CAUSE_NOBODY_CAN_LEAD) {
		add(h->why, "no member can lead, and I/O waits: %s may lack writes that were completed, "
		    "because of a damaged log or an older copy of a disk",
		    names(v, troubled(v, RAFTBLK_TROUBLE_LOST_LOG), "and"));
		if (away & voters(v))
			add_start_or_rescue(h->next, v, away & voters(v), "and");
		else
			add_way_out(h->next, v);
	} else if (h->verdict.cause == RAFTBLK_CAUSE_NO_LEADER && away) {
		/* The others do not vote while they hear a leader, so that one may be missing. */
		add(h->why, "a majority answers, but this machine has heard no leader for %" PRIu64 " s, and "
		    "I/O may wait", v->facts.electing_ms / 1000);
		health_add_members(h->why, v, ": ");
		health_add_cut(h->next, v, away & ~health_add_running(h->next, v, away));
		add(more(h->next, "; "), "if the others have no leader either, check their disks and links");
	} else if (h->verdict.cause == RAFTBLK_CAUSE_NO_LEADER) {
		add(h->why, "a majority answers, but has elected no leader for %" PRIu64 " s, and I/O waits",
		    v->facts.electing_ms / 1000);
		health_add_members(h->why, v, ": ");
		add(h->next, "check the disks, and whether each member can reach every other one");
	} else {
		add(h->why, "there is no leader yet, and I/O waits");
		health_add_start(h->next, v, away, "or");
	}
}

static void judge_io_waits(const struct view *v, struct health *h)
{
	const char *owner = names(v, troubled(v, RAFTBLK_TROUBLE_IO_WAITS), "and");

	add(h->why, "I/O waits on %s, which %s the volume open", owner,
	    hweight32(troubled(v, RAFTBLK_TROUBLE_IO_WAITS)) > 1 ? "have" : "has");
	health_add_members(h->why, v, ": ");
	if (troubled(v, RAFTBLK_TROUBLE_IO_WAITS) & raftblk_facts_fit(&v->facts))
		add(h->next, "check " LARGE_PACKETS " from %s to the others, and the disk there", owner);
	health_add_checks(h->next, v);
}

/* I/O waits. */
static void judge_waiting(const struct view *v, struct health *h)
{
	u32 away = those(v, is_away), data = away & with_data(v);

	switch (h->verdict.cause) {
	case RAFTBLK_CAUSE_NO_COPY:
		add(h->why, "no member has all of the data, and I/O waits");
		add_way_out(h->next, v);
		break;
	case RAFTBLK_CAUSE_DATA_MISSING:
		add(h->why, "I/O waits for %s, because the members that are up lack some of the data",
		    data ? names(v, data, "or") : "another member with data");
		add_start_or_rescue(h->next, v, data, "or");
		break;
	case RAFTBLK_CAUSE_TOO_FEW_COMPLETE:
		add(h->why, "I/O waits until members have caught up");
		health_add_members(h->why, v, ": ");
		health_add_start(h->next, v, away, "or");
		health_add_checks(h->next, v);
		break;
	case RAFTBLK_CAUSE_TOO_FEW_STORE:
		add(h->why, "too few of the members that answer store new writes, and I/O waits");
		health_add_members(h->why, v, ": ");
		health_add_start(h->next, v, away, "or");
		health_add_checks(h->next, v);
		if (!h->next[0])
			add(h->next, "check their disks, and " LARGE_PACKETS);
		break;
	case RAFTBLK_CAUSE_IO_WAITS:
		judge_io_waits(v, h);
		break;
	default:
		judge_without_leader(v, h);
	}
}

/* No member has a trouble: say what the volume would survive. */
static void add_good(char *text, const struct view *v, u32 spare)
{
	/* If a majority would be left, it is the last copy that matters. */
	u32 needed = raftblk_facts_margin(&v->facts, ~0U, 0) > 0 ? with_data(v) : ~0U;

	if (spare)
		add(text, "any %s of %s may fail", health_number(spare), names(v, voters(v), "and"));
	else
		add(text, "I/O stops if %s fails", names(v, voters(v) & needed, "or"));
}

static void judge_members(const struct view *v, struct health *h)
{
	u32 away = those(v, is_away);
	char list[HEALTH_TEXT] = "";

	health_add_members(list, v, "");
	if (list[0])
		add_spare(list, h->verdict.spare, h->verdict.cause == RAFTBLK_CAUSE_CATCHING_UP);
	else
		add_good(list, v, h->verdict.spare);
	add(more(h->why, "; "), "%s", list);
	health_add_start(h->next, v, away, "and");
	if (away && !health_far_leader(v))
		add_replace(h->next, v, away);
	health_add_checks(h->next, v);
}

static bool is_fenced(struct nl_member *m)
{
	return m->fenced;
}

/* In a pool, a fence holds for both ids of a machine. */
static bool is_fenced_as_member(struct nl_volume *vol, struct nl_client *client)
{
	return or_zero(list_find(vol->members, machine, client->id - RAFTBLK_MACHINE_IDS), fenced);
}

static void add_fenced(char *text, const struct view *v)
{
	u32 fenced = those(v, is_fenced);

	if (fenced)
		add(text, "; %s %s fenced", names(v, fenced, "and"), hweight32(fenced) > 1 ? "are" : "is");
	list_for_each(client, v->vol->clients)
		if (client->fenced && !is_fenced_as_member(v->vol, client))
			add(text, "; %s is fenced", USER_TEXT(v->vol, client->id));
}

/* A client may be switched off at any time, so this does not change the grade. */
static void add_lost_writers(const struct view *v, struct health *h)
{
	if (v->vol->leader != v->vol->node_id)
		return;
	list_for_each(client, v->vol->clients) {
		if (!client->writes || client->connected)
			continue;
		add(h->why, "; %s has the right to write, but is not connected to the leader",
		    USER_TEXT(v->vol, client->id));
		add(more(h->next, "; "), "if %s is to use the volume, 'raftblk status %s' there says more",
		    client->id > RAFTBLK_MACHINE_IDS ? USER_TEXT(v->vol, client->id) : client->name,
		    v->vol->name);
	}
}

/* A service on one machine alone may be what the user wants, so this changes no grade. */
static void add_standby(const struct view *v, struct health *h)
{
	if (volume_lacks_standby(v->vol)) {
		add(h->why, "; no other machine could take the service");
		add(more(h->next, "; "), "'raftblk service %s' on another machine says what it lacks",
		    v->vol->name);
	} else if (volume_service_needs_upgrade(v->vol)) {
		add(h->why, "; this machine cannot take the service without a copy");
		add(more(h->next, "; "), "load the module of 0.4 here, and run 'raftblk upgrade %s' on a member",
		    v->vol->has.pool ? v->vol->pool : v->vol->name);
	}
}

/* I/O goes on. */
static void judge_working(const struct view *v, struct health *h)
{
	struct nl_verify *verify = &v->vol->verify;

	if (v->facts.no_service) {
		add(h->why, "the service runs nowhere");
		add(h->next, "'raftblk service %s' on each machine says why", v->vol->name);
	}
	if (v->vol->groups)
		health_tell_shards(v, h);
	else if (member_is_client(v->vol))
		health_tell_client(v, h);
	else
		judge_members(v, h);
	add_fenced(h->why, v);
	add_lost_writers(v, h);
	add_standby(v, h);
	if (v->facts.leaders_lost >= RAFTBLK_RESTLESS) {
		add(h->why, "; leaders keep changing, and I/O pauses each time");
		add(more(h->next, "; "), "check whether the network loses packets, or machines or disks "
		    "stand still at times; dmesg says who has led");
	}
	if (v->facts.differ) {
		add(h->why, "; %" PRIu64 " blocks differ between the members",
		    verify->differ - verify->mended);
		add(more(h->next, "; "), "'raftblk help verify' says how to repair them");
	}
	if (v->facts.lost_blocks) {
		add(h->why, "; %" PRIu64 " blocks are missing on this machine", v->vol->lost_blocks);
		add(more(h->next, "; "), "dmesg says which blocks are missing, and what to do");
	}
}

void health_judge(struct nl_volume *vol, time_t now, struct health *h)
{
	struct view v;

	view_init(&v, vol, now);
	*h = (struct health){ .verdict = v.verdict.whole };
	if (h->verdict.grade < RAFTBLK_GRADE_ELECTING)
		judge_working(&v, h);
	else if (h->verdict.cause != v.verdict.root.cause)
		health_tell_shards(&v, h);
	else if (member_is_client(vol))
		health_tell_client_stop(&v, h);
	else if (h->verdict.grade == RAFTBLK_GRADE_FAULT)
		health_judge_self(vol, h);
	else
		judge_waiting(&v, h);
	health_tell_pool(&v, h);
}
