/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Noticing that a plain member's thin pool was repaired while the member was down.  The repair may
 * have dropped blocks, and its only trace is the old metadata, which LVM keeps as POOL_metaN.  So
 * /etc/raftblk/NAME.repairs lists those that the member has seen at its first start.  A pool uses
 * tags for this; see pool/local/suspect.h.
 */
#ifndef RAFTBLK_TOOL_THIN_REPAIRS_H
#define RAFTBLK_TOOL_THIN_REPAIRS_H

#include "../../kernel/core/format/meta.h"

/*
 * Return the number of new repairs below the member @s on the thin volume @path, or -1 if LVM does
 * not tell.  A thin volume that is not LVM's has none.  Each start calls this with @starts set, and
 * the first start writes the file.
 */
int thin_count_repairs(const char *path, const struct raftblk_super *s, bool starts);

#endif /* RAFTBLK_TOOL_THIN_REPAIRS_H */
