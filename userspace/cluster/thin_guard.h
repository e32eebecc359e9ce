/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Keeping members out of a thin pool that has failed, or that has stopped zeroing new blocks.  The
 * module's own probe sees only a failure, and not in every thin pool.  See "A thin pool that fails"
 * in Documentation/internals/storage.md.
 */
#ifndef RAFTBLK_TOOL_THIN_GUARD_H
#define RAFTBLK_TOOL_THIN_GUARD_H

#include "../module/nl.h"

/* May the member on @path start?  Return EXIT_OK, or an exit code after an error message. */
int thin_guard_start(const char *path);

/*
 * May a repair that no start has noticed have cost the member on @path data?  If so, say why.  This
 * is for commands that take a member's data without starting it.  It writes nothing.
 */
bool thin_guard_sees_repair(const char *path);

/* Name the thin volumes on which a search for members can read nothing. */
void thin_guard_tell_unreadable(void);

/* Make the member @vol suspect if its thin pool has gone wrong. */
struct nl_volume;
void thin_guard_look(struct nl *nl, struct nl_volume *vol);

/*
 * Stop the members of the volume or pool @name whenever their thin pool goes wrong.  This returns
 * an exit code when @name is down.
 */
int thin_guard_run(const char *name);

/* Do that in a child, which ends with this process.  So it goes on while LVM hangs. */
void thin_guard_fork(const char *name);

#endif /* RAFTBLK_TOOL_THIN_GUARD_H */
