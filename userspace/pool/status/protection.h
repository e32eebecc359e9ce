/* SPDX-License-Identifier: GPL-2.0 */
/*
 * When was a volume last protected, and is that overdue?  The catalog has the last snapshot and the
 * last comparison.  A stamp on this machine says whether a timer here is to repeat them.
 */
#ifndef RAFTBLK_TOOL_POOL_PROTECTION_H
#define RAFTBLK_TOOL_POOL_PROTECTION_H

#include "../../backup/stamp.h"
#include "../local/pool.h"

enum protection { BY_SNAPSHOT, BY_BACKUP, BY_COMPARISON, PROTECTIONS };

/* As in JSON and the metrics */
extern const char *const protection_names[PROTECTIONS];

/* A timer of the whole pool has come by, and does so each @every seconds.  0: it leaves @v out */
void protection_expect(const struct pool *p, const struct pool_volume *v, enum protection kind,
		       u32 every);

struct stamp_verdict protection_judge(const struct pool *p, const struct pool_volume *v,
				      enum protection kind);

#endif /* RAFTBLK_TOOL_POOL_PROTECTION_H */
