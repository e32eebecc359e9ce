/* SPDX-License-Identifier: GPL-2.0 */
/* What 'restore' shares with 'create'. */
#ifndef RAFTBLK_TOOL_CREATE_H
#define RAFTBLK_TOOL_CREATE_H

#include "../pool/plan/orders.h"
#include "args.h"

/*
 * Open the pool of @t, and describe the new volume that @a asks for.  It has 0 copies if @a names
 * no number.  Return an exit code.
 */
int create_describe_pooled(struct target *t, const struct args *a, struct pool_volume *v,
			   struct placement *where);

#endif /* RAFTBLK_TOOL_CREATE_H */
