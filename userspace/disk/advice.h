/* SPDX-License-Identifier: GPL-2.0 */
/* Advice by the kind of volume: one with shards refuses 'clone' and 'member replace'. */
#ifndef RAFTBLK_TOOL_ADVICE_H
#define RAFTBLK_TOOL_ADVICE_H

#include "../../kernel/core/format/meta.h"

#define ADVICE_TEXT	512

/* What follows the advice to run 'member replace' for the root of a pool */
#define NEW_ROOT_TEXT	"That prints the command which gives this machine a new root; its copies " \
			"and snapshots stay. If the other machines have no majority, see " \
			DOCUMENTS "/recovery-disk.md"

/* How a machine with shards gives up its place: "run ...", without a full stop. */
#define advice_drain(name, node)	advice_add_drain((char[ADVICE_TEXT]){ }, name, node)
const char *advice_add_drain(char *text, const char *name, u32 node);

/* How the member, root or copy @s is replaced, in the same form. */
#define advice_replace(s)	advice_add_replace((char[ADVICE_TEXT]){ }, s)
const char *advice_add_replace(char *text, const struct raftblk_super *s);

/*
 * The first hint wherever a disk may be a copy, because the others change the original volume.  A
 * whole line.
 */
#define advice_clone(path, s)	advice_add_clone((char[ADVICE_TEXT]){ }, path, s)
const char *advice_add_clone(char *text, const char *path, const struct raftblk_super *s);

#endif /* RAFTBLK_TOOL_ADVICE_H */
