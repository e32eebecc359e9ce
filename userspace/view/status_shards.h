/* SPDX-License-Identifier: GPL-2.0 */
/* The part of the status that is about shards.  Without shards, these functions do nothing. */
#ifndef RAFTBLK_STATUS_SHARDS_H
#define RAFTBLK_STATUS_SHARDS_H

#include "../module/spec_gen.h"

/* Add "state", "cause" and "good_copies" to each group, and "copies" to each member. */
void status_describe_shards(struct nl_volume *vol);

/* Show a line for each group. */
void status_show_shards(struct nl_volume *vol);

/* Show each copy on this machine that is catching up, with a bar. */
void status_show_copies(struct nl_volume *vol);

#endif /* RAFTBLK_STATUS_SHARDS_H */
