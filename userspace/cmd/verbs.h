/* SPDX-License-Identifier: GPL-2.0 */
/* The list of verbs: help, completion and man page follow it. */
#ifndef RAFTBLK_TOOL_VERBS_H
#define RAFTBLK_TOOL_VERBS_H

#include "args.h"

/* Each stands beside its code, with its options and its help. */
extern const struct verb create_verb;
extern const struct verb token_verb;
extern const struct verb join_verb;
extern const struct verb attach_verb;
extern const struct verb detach_verb;
extern const struct verb up_verb;
extern const struct verb down_verb;
extern const struct verb status_verb;
extern const struct verb watch_verb;
extern const struct verb top_verb;
extern const struct verb monitor_verb;
extern const struct verb metrics_verb;
extern const struct verb events_verb;
extern const struct verb transfer_verb;
extern const struct verb member_verb;
extern const struct verb client_verb;
extern const struct verb key_verb;
extern const struct verb resize_verb;
extern const struct verb set_verb;
extern const struct verb fence_verb;
extern const struct verb unfence_verb;
extern const struct verb verify_verb;
extern const struct verb backup_verb;
extern const struct verb service_verb;
extern const struct verb lock_verb;
extern const struct verb dump_verb;
extern const struct verb upgrade_verb;
extern const struct verb convert_verb;
extern const struct verb rescue_verb;
extern const struct verb balance_verb;
extern const struct verb clone_verb;
extern const struct verb release_verb;
extern const struct verb wipe_verb;
extern const struct verb hold_verb;
extern const struct verb probe_verb;
extern const struct verb serve_verb;
extern const struct verb guard_verb;
extern const struct verb delete_verb;
extern const struct verb snapshot_verb;
extern const struct verb tend_verb;
extern const struct verb version_verb;
extern const struct verb help_verb;

/* In the order of the help; the last one is NULL. */
extern const struct verb *const verbs[];

/* The task whose verbs begin with @v, or NULL. */
const char *verb_heading(const struct verb *v);

const struct verb *verb_find(const char *name);

/* resolve.c.  The functions that return an int return an exit code. */

/* Resolve the target of a parsed command line, run the verb on it, and close it. */
int verb_run(struct args *a);

/* Let @text name the target.  Only its form decides the kind; nothing is looked up. */
void target_set_name(struct target *t, const char *text);

/* Open @t->pool: the target, or the pool that it is in. */
int target_open_pool(struct target *t);

#endif /* RAFTBLK_TOOL_VERBS_H */
