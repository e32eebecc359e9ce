/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What the catalog must have at least.  A checksum does not find a record that reads as zeros, or
 * as it was before a lost write.  The manifest does.  It may lag behind the records, because
 * release 0.3 does not write it, and a change may end at any point.  It is never ahead of them.
 * Nothing here does I/O.
 */
#ifndef RAFTBLK_TOOL_MANIFEST_H
#define RAFTBLK_TOOL_MANIFEST_H

#include "catalog.h"

/**
 * struct manifest - the manifest of a catalog
 * @nr: no record below this is blank
 * @has_marks: @mark is kept up to date.  That needs RAFTBLK_FEATURE_CATALOG, because a machine of
 *	0.3 may delete a volume and free its record while no other one looks
 * @mark: the volume or snapshot in each record, and the state that it has reached; or 0
 */
struct manifest {
	u32 nr;
	bool has_marks;
	u32 mark[CATALOG_RECORDS];
};

/* Make the records of @c that are missing or stale RECORD_DAMAGED.  Call this before settling. */
void manifest_check(const struct manifest *m, struct catalog *c);

/* Before @c is stored: drop the marks that it would contradict.  Return true if there were any. */
bool manifest_loosen(struct manifest *m, const struct catalog *c);

/* After @c is stored: describe it.  Return true if @m has changed. */
bool manifest_renew(struct manifest *m, const struct catalog *c);

#endif /* RAFTBLK_TOOL_MANIFEST_H */
