/* SPDX-License-Identifier: GPL-2.0 */
/* How well a volume is, in a word and a sentence. */
#ifndef RAFTBLK_TOOL_HEALTH_H
#define RAFTBLK_TOOL_HEALTH_H

#include <time.h>

#include "../../kernel/core/verdict/verdict.h"
#include "../module/spec_gen.h"

#define HEALTH_TEXT	768

/**
 * struct health - a judgement
 * @why: what is wrong, or how many machines may fail
 * @next: what to do about it; may be empty
 */
struct health {
	struct raftblk_verdict verdict;
	char why[HEALTH_TEXT];
	char next[HEALTH_TEXT];
};

/*
 * Judge a volume from what the module says of it, with the hosts of its members.  @now: the
 * time of day, for "away since".
 */
void health_judge(struct nl_volume *vol, time_t now, struct health *h);

/* Does a member not answer because it runs a version of raftblk that does not fit this one? */
bool health_other_version(struct nl_member *member);

/* Would the volume stop for a writer if this machine went down? */
bool health_needs_vote(struct nl_volume *vol);

/* The same, but only if that is because others are missing.  Then say which ones. */
bool health_needs_self(struct nl_volume *vol, char why[HEALTH_TEXT]);

/* See raftblk_verdict_spares_self(). */
bool health_spares_self(struct nl_volume *vol);

/*
 * A member is about to lose its vote, and with @copy its data too.  If one more failure would then
 * stop the volume, if a single copy would be left, or if it may have blocks that are missing here,
 * say so.
 */
bool health_needs(struct nl_volume *vol, u64 id, bool copy, char why[HEALTH_TEXT]);

/* May a member that is about to be replaced have the only copy of blocks?  Then say so. */
bool health_needs_copy(struct nl_volume *vol, u64 id, char why[HEALTH_TEXT]);

/* Which disk of this member has returned the error in "fault"? */
const char *health_failed_disk(struct nl_volume *vol);

/* Each grade as in JSON ("catching-up"), for people ("CATCHING UP"), and as the exit code. */
extern const struct health_state {
	const char *name, *label, *color;
	int code;
} health_states[];

/* Put a verdict into the fields of @vol. */
void health_store(struct nl_volume *vol, enum raftblk_cause cause, const char *why,
		  const char *next);
/* The cause in those fields; RAFTBLK_CAUSE_NONE if there is no verdict yet. */
enum raftblk_cause health_stored_cause(const struct nl_volume *vol);

/* As in JSON: "no-majority", ... */
const char *health_cause(enum raftblk_cause cause);

#endif /* RAFTBLK_TOOL_HEALTH_H */
