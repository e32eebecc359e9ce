/* SPDX-License-Identifier: GPL-2.0 */
/* Arguments that name an address, a member or a volume. */
#ifndef RAFTBLK_TOOL_PARSE_H
#define RAFTBLK_TOOL_PARSE_H

#include "../shard/down.h"
#include "../module/node.h"
#include "args.h"

/* Parse an address, called @what in the error message.  Return EXIT_OK or EXIT_USAGE. */
int member_parse_addr(const char *what, const char *text, struct raftblk_addr *addr);

/* node_find() for a volume that is up on this machine.  A node id needs no module. */
int member_parse_node(const char *volume, enum node_kinds kinds, const char *text, u32 *id);

/*
 * If the user left out the volume's name, put that of the only volume on this machine into its
 * place.  Return EXIT_OK or an exit code.
 */
int member_add_name(struct args *a);

/* Names such as VOL/3 are for the tool's own use.  Return EXIT_OK if @a has none. */
int member_refuse_shards(const struct args *a);

/* Turn POOL/NAME into NAME, and refuse what the verb does not take; see enum verb_pools. */
int member_follow_pools(struct args *a);

enum down_mode parse_down_mode(const struct args *a);

#endif /* RAFTBLK_TOOL_PARSE_H */
