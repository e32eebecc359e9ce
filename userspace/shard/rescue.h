/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Making a new volume from a root, and a copy of each of its shards in the same volume group.
 *
 * The copies get their new identity first, then all logical volumes their new tags, and the root
 * comes last.  The new UUID follows from the old root.  So the same command finds the rest of the
 * work, wherever it was interrupted.
 *
 * The functions return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_SHARD_RESCUE_H
#define RAFTBLK_TOOL_SHARD_RESCUE_H

#include "../disk/rescue.h"
#include "lvm.h"

/**
 * struct salvage - what is left of a volume with shards.  It is large, so allocate it
 * @uuid: of the new volume
 * @old, @new: the logical volumes with the tags of the old volume, and of the new one
 * @copy: of shard n in element n - 1; @open says whether there is one
 */
struct salvage {
	struct find *root;
	u8 uuid[16];
	struct lvm old, new;
	struct salvage_copy {
		bool open;
		struct device dev;
		struct find find;
	} copy[RAFTBLK_MAX_SHARDS];
};

/*
 * Open, read and show the copies that belong to the @root on @path.  Refuse if a shard has none.
 * @s is all zeros.  Call salvage_close() in any case.
 */
int salvage_open(struct salvage *s, const char *path, struct find *root, bool write);
void salvage_close(struct salvage *s);

/* Print a line on how new and how whole a copy is. */
void salvage_show_copy(const char *path, const struct find *f);

/* As far as the copy knows: has it caught up once, and not been removed since? */
bool salvage_copy_votes(const struct find *f);

/* Can the volume come up as it is, without another machine? */
bool salvage_needs_nobody(const struct salvage *s);

/* Make the new volume.  @dev: the root's device */
int salvage_make_new(struct salvage *s, const struct device *dev);

/* Bring up the copies of the new volume, whose root is up. */
int salvage_up_copies(const char *name);

#endif /* RAFTBLK_TOOL_SHARD_RESCUE_H */
