/* SPDX-License-Identifier: GPL-2.0 */
/* Giving each machine its share of the shards. */
#ifndef RAFTBLK_TOOL_BALANCE_H
#define RAFTBLK_TOOL_BALANCE_H

#include "../site/site.h"
#include "call.h"

/*
 * Free what this machine has given away, and take its share.  Have the tends of the others do the
 * same, and say what is left.  @site is locked, and its lock is given up while they work.
 * @drain: the node id of a machine that is to give all its copies away, or 0
 * Return EXIT_OK or an exit code.
 */
int balance_run(struct site *site, u32 drain);

/* Do only this machine's part, for a command on another one. */
int balance_answer(struct site *site, const struct call *call);

/* This machine has just joined: take its share if it is to @wait, or else say how to. */
int balance_after_join(struct site *site, bool wait);

/* Only print what each machine would do. */
int balance_show(struct site *site, u32 drain);

#endif /* RAFTBLK_TOOL_BALANCE_H */
