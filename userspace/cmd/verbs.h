/* SPDX-License-Identifier: GPL-2.0 */
/* The list of verbs: help, completion and man page follow it. */
#ifndef RAFTBLK_TOOL_VERBS_H
#define RAFTBLK_TOOL_VERBS_H

#include "args.h"

/* In the order of the help.  The first verb of each task has the heading. */
#define VERBS(ROW) \
	ROW(create, "Make a volume, and let other machines join") \
	ROW(token, NULL) \
	ROW(join, NULL) \
	ROW(service, "Use it") \
	ROW(lock, NULL) \
	ROW(attach, NULL) \
	ROW(detach, NULL) \
	ROW(status, "See how it is") \
	ROW(watch, NULL) \
	ROW(top, NULL) \
	ROW(monitor, NULL) \
	ROW(up, "Look after it") \
	ROW(down, NULL) \
	ROW(member, NULL) \
	ROW(client, NULL) \
	ROW(balance, NULL) \
	ROW(resize, NULL) \
	ROW(delete, NULL) \
	ROW(snapshot, NULL) \
	ROW(set, NULL) \
	ROW(transfer, NULL) \
	ROW(verify, NULL) \
	ROW(backup, NULL) \
	ROW(backups, NULL) \
	ROW(restore, NULL) \
	ROW(key, NULL) \
	ROW(fence, NULL) \
	ROW(unfence, NULL) \
	ROW(upgrade, "Install a new release") \
	ROW(convert, NULL) \
	ROW(dump, "Work on the disk of a member that is down") \
	ROW(rescue, NULL) \
	ROW(clone, NULL) \
	ROW(release, NULL) \
	ROW(wipe, NULL) \
	ROW(help, "About this program") \
	ROW(version, NULL) \
	ROW(metrics, "For other programs") \
	ROW(events, NULL) \
	ROW(hold, NULL) \
	ROW(probe, NULL) \
	ROW(serve, NULL) \
	ROW(guard, NULL) \
	ROW(tend, NULL)

/* Each stands beside its code, with its options and its help. */
#define VERB_DECLARATION(name, heading)	extern const struct verb name##_verb;
VERBS(VERB_DECLARATION)

/* The two columns.  After the last verb comes NULL. */
extern const struct verb *const verbs[];
extern const char *const verb_headings[];

const struct verb *verb_find(const char *name);

/* Say that there is no verb @name, and return the exit code. */
int verb_refuse(const char *name);

/* resolve.c.  The functions that return an int return an exit code. */

/* Resolve the target of a parsed command line, run the verb on it, and close it. */
int verb_run(struct args *a);

/* Let @text name the target.  Only its form decides the kind; nothing is looked up. */
void target_set_name(struct target *t, const char *text);

/* Open @t->pool: the target, or the pool that it is in. */
int target_open_pool(struct target *t);

#endif /* RAFTBLK_TOOL_VERBS_H */
