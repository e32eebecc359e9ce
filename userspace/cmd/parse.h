/* SPDX-License-Identifier: GPL-2.0 */
/* Arguments that several verbs have. */
#ifndef RAFTBLK_TOOL_PARSE_H
#define RAFTBLK_TOOL_PARSE_H

#include "../pool/local/pool.h"
#include "../site/down.h"
#include "args.h"

/* Refuse a malformed node id, which takes no module.  @text may be a name, or NULL. */
int check_node(const char *text);

/* Split "POOL/NAME@SNAP" into @pool, and the names of @snap.  The second wants the pool @p. */
int parse_snapshot(const char *text, char pool[RAFTBLK_NAME_LEN], struct pool_snapshot *snap);
int parse_snapshot_in(const struct pool *p, const char *text, struct pool_snapshot *snap);

/* The options of down and detach */
#define OPT_DEF_DOWN \
	{ OPT_UNMOUNT, "unmount", NULL, \
	  "unmount the volume first; programs that use it have 10 s to end", FOR_ALL }, \
	{ OPT_FORCE, "force", NULL, \
	  "go on even if the volume is in use; unfinished I/O on this machine fails", FOR_ALL }
enum down_mode parse_down_mode(const struct args *a);

/* The value of --keep, such as "7" or "daily=7,monthly=12", or NULL.  Return an exit code. */
struct retention;
int parse_keep(const char *text, u32 most, struct retention *keep);

/* The same for --every */
int parse_every(const char *text, u32 *seconds);

#endif /* RAFTBLK_TOOL_PARSE_H */
