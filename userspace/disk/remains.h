/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What remains of a place map with which the member cannot start.  See "A damaged map" in
 * Documentation/internals/large-writes.md.
 */
#ifndef RAFTBLK_TOOL_REMAINS_H
#define RAFTBLK_TOOL_REMAINS_H

#include <stdio.h>

#include "rescue.h"

/*
 * If the map of @f is damaged, set @f->remains.  Its log must have been read.  This writes nothing.
 * Return EXIT_OK or an exit code.
 */
int remains_read(const struct device *dev, struct find *f);

/* These three accept NULL. */
void remains_free(struct remains *r);
/* Is some data of the volume lost, or in doubt? */
bool remains_lack_data(const struct remains *r);
/* List the ranges of that data, as items under a heading. */
void remains_list(const struct remains *r, FILE *out);

/*
 * Zero what is lost, write a whole map, and put its version into @f->ckpt.  The map counts when the
 * caller has written that checkpoint.  The old member must never start with it, because it would
 * serve the zeros.  Without remains, do nothing.  Return EXIT_OK or an exit code.
 */
int remains_mend(const struct device *dev, struct find *f);

#endif /* RAFTBLK_TOOL_REMAINS_H */
