/* SPDX-License-Identifier: GPL-2.0 */
/* Giving this machine its share of the shards. */
#ifndef RAFTBLK_TOOL_BALANCE_H
#define RAFTBLK_TOOL_BALANCE_H

#include "site.h"

/*
 * Free what this machine has given away, take its share, and say what is left for the others.
 * @drain: the node id of a machine that is to give all its copies away, or 0
 * Return EXIT_OK or an exit code.
 */
int balance_run(struct site *site, u32 drain);

/* Only print what each machine would do. */
int balance_show(struct site *site, u32 drain);

#endif /* RAFTBLK_TOOL_BALANCE_H */
