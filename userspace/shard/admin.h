/* SPDX-License-Identifier: GPL-2.0 */
/* Procedures for a whole volume with shards.  They return an exit code. */
#ifndef RAFTBLK_TOOL_SHARD_ADMIN_H
#define RAFTBLK_TOOL_SHARD_ADMIN_H

#include "../cluster/resize.h"
#include "../cluster/verify.h"

int resize_shards(const struct target *t, struct resize *r);
int verify_shards(struct nl *nl, struct nl_volume *vol, const struct verify_request *q);

/* For the member on @path, of any kind.  @text: its own address, or "NODE=ADDR,..." for several */
int member_store_address(const char *path, const char *text);

#endif /* RAFTBLK_TOOL_SHARD_ADMIN_H */
