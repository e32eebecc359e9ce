/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What the commands change in the catalog.  Each changes one record, or none if it refuses.  They
 * return 0 or -errno, and may be repeated if it is unknown whether the record was stored.  Nothing
 * here does I/O.
 */
#ifndef RAFTBLK_TOOL_ORDERS_H
#define RAFTBLK_TOOL_ORDERS_H

#include "sight.h"

/*
 * @wish has name, uuid, copies, and the fields for its layout.  This machine is preferred.
 * -EEXIST: the name is taken; -EHOSTDOWN: too few machines are fit; -ENOSPC: the catalog is full
 */
int order_create(struct catalog *c, const struct sight *s, const struct pool_volume *wish);

/* -ENOENT: it is deleted; -EAGAIN: it is not ready; -ENOSPC: it has too many users */
int order_attach(struct catalog *c, const u8 *uuid, u32 user);

/* -ENOENT, -EAGAIN: as above; -ERANGE: it would shrink; -EFBIG: see volume_limit() */
int order_resize(struct catalog *c, const u8 *uuid, u64 size);

/* @fenced: the @nr users that can no longer write.  -EBUSY: another one has attached it */
int order_delete(struct catalog *c, const u8 *uuid, const u32 *fenced, u32 nr);

/* -ENOSPC: the catalog is full */
int order_drain(struct catalog *c, u32 machine, bool drained);
int order_replace_after(struct catalog *c, u64 ms);

/*
 * Return a volume for whose sake @machine must stay in the pool, or NULL.  One that answers has to
 * give up its places itself, because its copy may have got the vote since the leader last reported.
 */
const struct pool_volume *volume_that_needs(const struct catalog *c, const struct sight *s,
					    u32 machine);

#endif /* RAFTBLK_TOOL_ORDERS_H */
