/* SPDX-License-Identifier: GPL-2.0 */
/* Finding out where the copies are.  The functions return EXIT_OK or an exit code. */
#ifndef RAFTBLK_TOOL_CENSUS_H
#define RAFTBLK_TOOL_CENSUS_H

#include "../module/nl.h"
#include "call.h"
#include "plan.h"

/* Take what this machine has last heard of the machines and the shards. */
int census_take(struct nl *nl, const char *volume, struct placement *p);

/*
 * The same, but first wait a while for shards without a leader, and for copies that do not work.
 * That is how it looks for a moment after an election, or when a machine is busy or has come up.
 */
int census_settled(struct nl *nl, const char *volume, struct placement *p);

/* The same, but do not wait again for the shards that are in trouble in @p, which may be zeros. */
int census_again(struct nl *nl, const char *volume, struct placement *p);

/* Wait until the root and each shard have a leader. */
int census_await_leaders(struct nl *nl, const char *name);

/* Refuse if there is a shard of which nothing is known. */
int census_check_whole(const char *volume, const struct placement *p);

/* What to call a machine in a message. */
const char *census_host(const struct placement *p, u32 machine);

/* Append a machine's name to a list.  @list: CENSUS_LIST bytes */
#define CENSUS_LIST	(RAFTBLK_MAX_MEMBERS * 66)
void census_list(char *list, const struct machine *m);

/* Name the machines whose tend has begun its part, and has not done it. */
void census_tell_failed(const char *volume, const struct placement *p, const struct round *r);

#endif /* RAFTBLK_TOOL_CENSUS_H */
