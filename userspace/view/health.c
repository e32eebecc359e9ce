// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/terminal.h"
#include "../lib/text.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "catchup.h"
#include "health.h"

static const struct {
	const char *name, *label, *color;
	int code;
} states[] = {
	[HEALTH_OK] = { "ok", "OK", "green", EXIT_OK },
	[HEALTH_CATCHING_UP] = { "catching-up", "CATCHING UP", "yellow", EXIT_CATCHING_UP },
	[HEALTH_DEGRADED] = { "degraded", "DEGRADED", "yellow", EXIT_DEGRADED },
	[HEALTH_ELECTING] = { "electing", "ELECTING", "yellow", EXIT_ELECTING },
	[HEALTH_STOPPED] = { "stopped", "STOPPED", "red", EXIT_STOPPED },
	[HEALTH_FAULT] = { "fault", "FAULT", "red", EXIT_FAULT },
};

const char *health_name(enum health_state state)
{
	return states[state].name;
}

const char *health_label(enum health_state state)
{
	return states[state].label;
}

const char *health_color(enum health_state state)
{
	return states[state].color;
}

int health_exit(enum health_state state)
{
	return states[state].code;
}

#define add(text, ...)	text_add(text, HEALTH_TEXT, __VA_ARGS__)

/* ---- members ---- */

static bool is_away(struct json_object *m)
{
	return j_get(m, "away");
}

bool health_other_version(struct json_object *m)
{
	s64 err = j_s64(m, "last_error");

	return is_away(m) && (err == -EPROTONOSUPPORT || err == -ENOPKG || err == -EPROTOTYPE);
}

/* A member that lacks more than the log has stores no new write, and is about to catch up. */
static bool is_incomplete(struct json_object *vol, struct json_object *m)
{
	return j_bool(m, "self") ? !!j_get(vol, "catchup") :
	       j_bool(m, "incomplete") || !strcmp(j_str(m, "progress"), "behind");
}

static bool is_voter(struct json_object *m)
{
	return member_has_flag(m, "old") || member_has_flag(m, "new");
}

/**
 * struct crowd - members of one kind
 * @other: NULL, or one of them that runs another version of raftblk
 * @last: node id of the last one
 * @names: "n1, n2 and n3", or with another word than "and"
 */
struct crowd {
	int nr;
	struct json_object *other;
	u64 last;
	char names[HEALTH_TEXT];
};

static bool is_away_with_data(struct json_object *m)
{
	return is_away(m) && !member_has_flag(m, "witness");
}

static void crowd_find(struct crowd *c, struct json_object *vol,
		       bool (*belongs)(struct json_object *m), const char *word)
{
	struct json_object *members = j_get(vol, "members"), *before = NULL;

	memset(c, 0, sizeof(*c));
	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);

		if (!belongs(m))
			continue;
		if (before)
			add(c->names, "%s%s", c->nr > 1 ? ", " : "", j_str(before, "host"));
		before = m;
		c->last = j_u64(m, "id");
		if (health_other_version(m))
			c->other = m;
		c->nr++;
	}
	if (c->nr > 1)
		add(c->names, " %s ", word);
	if (before)
		add(c->names, "%s", j_str(before, "host"));
}

/*
 * How many more voters may fail if member @without, or 0, is no voter?  Negative: there is no
 * majority.  While the members change, both sets of voters need one.  @whole: members that are
 * catching up do not count, and one with data has to be left.
 */
static int spare_without(struct json_object *vol, bool whole, u64 without)
{
	static const char *const set[] = { "old", "new" };
	struct json_object *members = j_get(vol, "members");
	int spare = 99;

	for (size_t s = 0; s < ARRAY_SIZE(set); s++) {
		int all = 0, here = 0, copies = 0;

		for (size_t i = 0; members && i < json_object_array_length(members); i++) {
			struct json_object *m = json_object_array_get_idx(members, i);

			if (!member_has_flag(m, set[s]) || j_u64(m, "id") == without)
				continue;
			all++;
			if (is_away(m) || (whole && is_incomplete(vol, m)))
				continue;
			here++;
			copies += !member_has_flag(m, "witness");
		}
		if (all)
			spare = min(spare, here - (all / 2 + 1));
		if (all && whole)
			spare = min(spare, max(copies - 1, 0));
	}
	return spare;
}

static int spare_voters(struct json_object *vol, bool whole)
{
	return spare_without(vol, whole, 0);
}

/* Which members can be reached and have all data? */
static int find_copies(struct json_object *vol, u64 without, const char **host)
{
	struct json_object *members = j_get(vol, "members");
	int nr = 0;

	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);

		if (is_away(m) || is_incomplete(vol, m) || member_has_flag(m, "witness") ||
		    j_u64(m, "id") == without)
			continue;
		*host = j_str(m, "host");
		nr++;
	}
	return nr;
}

/* ---- sentences ---- */

static const char *number(int n)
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

static void add_progress(char *text, struct json_object *catchup)
{
	u64 done = j_u64(catchup, "done"), total = j_u64(catchup, "total");

	if (total)
		add(text, " %u%%", percent_of(done, total));
	if (j_get(catchup, "left_ms"))
		catchup_add_left(text, HEALTH_TEXT, j_u64(catchup, "left_ms"));
}

/* "n3 away since 12:03, n4 catching up 25%, 3 min left" */
static void add_members(char *text, struct json_object *vol, time_t now)
{
	struct json_object *members = j_get(vol, "members");
	const char *comma = "";

	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);

		if (health_other_version(m)) {
			add(text, "%s%s runs another version of raftblk", comma, j_str(m, "host"));
		} else if (is_away(m)) {
			add(text, "%s%s away", comma, j_str(m, "host"));
			add_since(text, now, j_u64(m, "away"));
		} else if (is_incomplete(vol, m)) {
			add(text, "%s%s catching up", comma, j_str(m, "host"));
			add_progress(text, j_get(j_bool(m, "self") ? vol : m, "catchup"));
		} else {
			continue;
		}
		comma = ", ";
	}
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
		add(text, " %s more machine%s may fail", number(spare), spare > 1 ? "s" : "");
}

bool health_needs_vote(struct json_object *vol)
{
	struct json_object *self = member_self(vol);

	return j_u64(vol, "owner") && is_voter(self) && !is_incomplete(vol, self) &&
	       !spare_voters(vol, true);
}

bool health_needs_self(struct json_object *vol, char why[HEALTH_TEXT])
{
	struct json_object *members = j_get(vol, "members");
	const char *comma = "";

	why[0] = 0;
	if (!health_needs_vote(vol))
		return false;
	for (size_t i = 0; i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);

		if (!is_away(m) && !is_incomplete(vol, m))
			continue;
		add(why, "%s%s is %s", comma, j_str(m, "host"), is_away(m) ? "away" : "catching up");
		comma = ", ";
	}
	return why[0];
}

/* What this machine could not read, or not get from the others, may be on a disk that was away. */
static void add_lost(char *text, struct json_object *vol, struct json_object *m)
{
	u64 lost = j_u64(vol, "lost_blocks");

	if (lost && m && !j_bool(m, "self") && !member_has_flag(m, "witness"))
		add(text, "%s%" PRIu64 " blocks are missing on this machine, and %s may have the only copy of "
		    "them.", text[0] ? " " : "", lost, j_str(m, "host"));
}

bool health_needs(struct json_object *vol, u64 id, bool copy, char why[HEALTH_TEXT])
{
	int spare = spare_without(vol, true, id);
	const char *host = "";

	why[0] = 0;
	if (spare < 0)
		return false;		/* the leader refuses this */
	if (!spare && spare_voters(vol, true) > 0)
		add(why, "After this, one more failure can stop '%s'.", j_str(vol, "name"));
	if (copy && find_copies(vol, 0, &host) > 1 && find_copies(vol, id, &host) == 1)
		add(why, "%sAfter this, only %s has a whole copy of the data.", why[0] ? " " : "", host);
	if (copy)
		add_lost(why, vol, member_find(vol, id));
	return why[0];
}

bool health_needs_copy(struct json_object *vol, u64 id, char why[HEALTH_TEXT])
{
	why[0] = 0;
	add_lost(why, vol, member_find(vol, id));
	return why[0];
}

/* ---- judgement ---- */

const char *health_failed_disk(struct json_object *vol)
{
	return j_str(vol, j_bool(vol, "log_failed") ? "log_path" : "path");
}

const char *health_silent_disk(struct json_object *vol, u64 *ms)
{
	bool log = j_u64(vol, "log_silent") > j_u64(vol, "disk_silent");

	*ms = j_u64(vol, log ? "log_silent" : "disk_silent");
	return *ms > DISK_SILENT_MS ? j_str(vol, log ? "log_path" : "path") : NULL;
}

/* The disk may have the only copy of some writes. */
static void judge_inconsistent(struct json_object *vol, bool alone, struct health *h)
{
	const char *name = j_str(vol, "name"), *path = j_str(vol, "path"), *log = j_str(vol, "log_path");

	add(h->why, "this member has stopped, because its data or its log is inconsistent");
	if (alone)
		add(h->next, "run 'raftblk down %s', then copy all of %s%s%s to a safe place; after that, run "
		    "'raftblk up %s'; if the member stops again, restore a backup", name, path,
		    log[0] ? " and " : "", log, path);
	else
		add(h->next, "run 'raftblk down %s', then disconnect %s%s%s and keep what is on it, because "
		    "that may be the only copy of some writes; after that, run 'raftblk member replace %s %" PRIu64
		    "' on another member, and use other disks in the command that it prints", name, path,
		    log[0] ? " and " : "", log, name, j_u64(vol, "node_id"));
}

/* Not every error is that of a disk, and a good one may have the only copy of some writes. */
static void judge_fault(struct json_object *vol, s64 fault, struct health *h)
{
	const char *name = j_str(vol, "name"), *path = j_str(vol, "path");
	bool alone = json_object_array_length(j_get(vol, "members")) == 1;

	if (fault == -EUCLEAN) {
		judge_inconsistent(vol, alone, h);
		return;
	}
	add(h->why, "this member has stopped: %s", strerror(-fault));
	add(h->next, "%s %s%s, then run 'raftblk down %s' and 'raftblk up %s'",
	    fault == -ENOSPC ? "enlarge" : "check", health_failed_disk(vol),
	    fault == -ENOSPC ? " (if it is a thin volume, its pool)" : "", name, name);
	if (fault != -ENOSPC && alone && j_bool(vol, "log_failed"))
		add(h->next, "; if that device is lost, 'raftblk help rescue' says how to go on with %s", path);
	else if (fault != -ENOSPC && alone)
		add(h->next, "; if the disk is lost, restore a backup");
	else if (fault != -ENOSPC)
		add(h->next, "; if the disk is lost, run 'raftblk down %s', and 'raftblk member replace %s %" PRIu64
		    "' on another member, or 'raftblk help rescue' if the others have no majority", name, name,
		    j_u64(vol, "node_id"));
}

/* Something is wrong with the member on this machine.  Return false if nothing is. */
static bool judge_self(struct json_object *vol, struct health *h)
{
	const char *name = j_str(vol, "name"), *path = j_str(vol, "path");
	struct json_object *owner = member_find(vol, j_u64(vol, "owner"));
	s64 fault = j_s64(vol, "fault");
	u64 silent;
	const char *hangs = health_silent_disk(vol, &silent);

	h->state = HEALTH_FAULT;
	if (fault) {
		judge_fault(vol, fault, h);
	} else if (j_bool(vol, "removed")) {
		add(h->why, "this machine was removed from the volume");
		add(h->next, "if nobody needs the data on its disk, run 'raftblk down %s' and 'raftblk wipe "
		    "%s'", name, path);
	} else if (j_get(vol, "elsewhere")) {
		add(h->why, "another machine runs a copy of this member, and the volume uses the copy");
		add(h->next, "if the copy is right, run 'raftblk down %s' and 'raftblk wipe %s' here; if this "
		    "one is right, first run 'raftblk down %s' and 'raftblk wipe DEV' on the other machine, "
		    "then 'raftblk down %s' and 'raftblk up %s' here", name, path, name, name, path);
	} else if (j_bool(vol, "fenced")) {
		if (owner && !j_bool(owner, "self"))
			add(h->why, "%s has taken over the volume, and ", j_str(owner, "host"));
		add(h->why, "programs that use the volume here get errors");
		add(h->next, "end these programs, and unmount the volume here");
	} else if (hangs) {
		add(h->why, "the disk %s has not answered for %" PRIu64 " s", hangs, silent / 1000);
		add(h->next, "check the disk; dmesg may say more");
	} else {
		return false;
	}
	return true;
}

/* What to do about member @m, which runs another version. */
static void add_install(char *text, struct json_object *vol, struct json_object *m)
{
	char what[FEATURES_ADVICE];

	if (j_s64(m, "last_error") == -EPROTOTYPE)
		add(text, "%s has the first release, which cannot talk to later ones; take the volume down "
		    "there, install this version, restart, and run 'raftblk convert DEV'", j_str(m, "host"));
	else if (j_s64(m, "last_error") == -ENOPKG)
		add(text, "the volume has the feature %s; install that on %s, and restart it",
		    features_describe(features_from_json(j_get(vol, "offered_features")) &
				      ~features_from_json(j_get(m, "offered_features")), what),
		    j_str(m, "host"));
	else if (j_get(m, "needs_release"))
		add(text, "the volume needs raftblk %s or newer; install that on this machine, and restart it",
		    j_str(m, "needs_release"));
	else
		add(text, "install the same version of raftblk on all machines, and restart those where "
		    "'raftblk version' still shows an old kernel module");
}

static void add_start(char *text, struct json_object *vol, const struct crowd *away)
{
	if (away->other)
		add_install(text, vol, away->other);
	else
		add(text, "start %s (or repair %s network)", away->names, away->nr > 1 ? "their" : "its");
}

#define LATE_MS		10000	/* a write that takes longer counts as waiting */

/*
 * Do so few members confirm new entries that none can be committed?  Their disks may hang, or only
 * small packets get through.  While the members change, both sets of voters need a majority.
 */
static bool stores_nothing(struct json_object *vol)
{
	static const char *const set[] = { "old", "new" };
	struct json_object *members = j_get(vol, "members");

	for (size_t s = 0; s < ARRAY_SIZE(set); s++) {
		int all = 0, store = 0;

		for (size_t i = 0; members && i < json_object_array_length(members); i++) {
			struct json_object *m = json_object_array_get_idx(members, i);

			if (!member_has_flag(m, set[s]))
				continue;
			all++;
			store += !is_away(m) && !is_incomplete(vol, m) && j_u64(m, "lag_time") <= LATE_MS;
		}
		if (all && store <= all / 2)
			return true;
	}
	return false;
}

/* I/O waits, and somebody has to come back.  Return false if it does not wait. */
static bool judge_waiting(struct json_object *vol, time_t now, struct health *h)
{
	bool data = j_bool(vol, "waits_for_data"), quorum = j_bool(vol, "quorum");
	int spare = spare_voters(vol, false);
	struct crowd away;
	const char *host;

	/* Members that are catching up elect nobody. */
	data |= !quorum && spare >= 0 && !find_copies(vol, 0, &host);
	if (quorum && !data && !stores_nothing(vol))
		return false;
	h->state = HEALTH_STOPPED;
	crowd_find(&away, vol, data ? is_away_with_data : is_away, data || spare > -2 ? "or" : "and");
	if (data) {
		add(h->why, "I/O waits for %s, because the members that are up lack some of the data",
		    away.nr ? away.names : "another member with data");
	} else if (quorum && spare_voters(vol, true) >= 0) {
		add(h->why, "too few of the members that answer store new writes, and I/O waits");
		if (!away.nr)
			add(h->next, "check their disks, and whether the network passes large packets");
	} else if (quorum) {
		add(h->why, "I/O waits until members have caught up: ");
		add_members(h->why, vol, now);
	} else if (spare < 0) {
		add(h->why, "no majority answers, and I/O waits: ");
		add_members(h->why, vol, now);
	} else {
		h->state = HEALTH_ELECTING;
		add(h->why, "there is no leader yet, and I/O waits");
	}
	if (away.nr)
		add_start(h->next, vol, &away);
	if (away.nr && !away.other && h->state == HEALTH_STOPPED && (data || !quorum))
		add(h->next, "; if %s gone for good, 'raftblk help rescue' says what to do",
		    away.nr > 1 ? "they are" : "it is");
	return true;
}

/* A member that is away, and will not come back, is replaced; unless that has begun already. */
static void add_replace(char *text, struct json_object *vol, const struct crowd *away)
{
	struct json_object *members = j_get(vol, "members");
	const char *name = j_str(vol, "name");

	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);

		if (!j_get(m, "replaces"))
			continue;
		if (is_away(m))
			add(text, "; if %s is gone for good, run 'raftblk member remove %s %" PRIu64 "'",
			    j_str(m, "host"), name, j_u64(m, "id"));
		return;
	}
	if (away->nr == 1 && !away->other)
		add(text, "; if it is gone for good, run 'raftblk member replace %s %" PRIu64 "'", name,
		    away->last);
}

static bool is_voter_with_data(struct json_object *m)
{
	return is_voter(m) && !member_has_flag(m, "witness");
}

/* Nothing is wrong: say what the volume would survive. */
static void judge_good(struct json_object *vol, struct health *h)
{
	int spare = spare_voters(vol, true);
	struct crowd voters;

	/* If a majority would be left, it is the last copy that matters. */
	crowd_find(&voters, vol,
		   !spare && spare_voters(vol, false) > 0 ? is_voter_with_data : is_voter,
		   spare > 0 ? "and" : "or");
	if (spare > 0)
		add(h->why, "any %s of %s may fail", number(spare), voters.names);
	else
		add(h->why, "I/O stops if %s fails", voters.names);
}

static void judge_losses(struct json_object *vol, struct health *h)
{
	u64 lost = j_u64(vol, "lost_blocks");
	struct json_object *v = j_get(vol, "verify");
	u64 differ = j_bool(v, "running") ? 0 : j_u64(v, "differ") - j_u64(v, "mended");

	if (differ) {
		h->state = HEALTH_DEGRADED;
		add(h->why, "; %" PRIu64 " blocks differ between the members", differ);
		add(h->next, "%s'raftblk help verify' says how to repair them", h->next[0] ? "; " : "");
	}
	if (!lost && !j_u64(vol, "proof"))
		return;
	h->state = HEALTH_DEGRADED;
	if (!lost) {
		add(h->why, "; this machine has lost a part of its log, and gets it from the others");
		return;
	}
	add(h->why, "; %" PRIu64 " blocks are missing on this machine", lost);
	add(h->next, "%sdmesg says which blocks are missing, and what to do", h->next[0] ? "; " : "");
}

void health_judge(struct json_object *vol, time_t now, struct health *h)
{
	struct crowd away;

	memset(h, 0, sizeof(*h));
	if (judge_self(vol, h) || judge_waiting(vol, now, h))
		return;
	h->state = HEALTH_OK;
	crowd_find(&away, vol, is_away, "and");
	add_members(h->why, vol, now);
	if (away.nr) {
		h->state = HEALTH_DEGRADED;
		add_spare(h->why, spare_voters(vol, true), false);
		add_start(h->next, vol, &away);
		add_replace(h->next, vol, &away);
	} else if (h->why[0]) {
		h->state = HEALTH_CATCHING_UP;
		add_spare(h->why, spare_voters(vol, true), true);
	} else {
		judge_good(vol, h);
	}
	judge_losses(vol, h);
}
