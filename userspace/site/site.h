/* SPDX-License-Identifier: GPL-2.0 */
/*
 * This machine's part of a volume with shards: its root member, and its copies.
 *
 * The functions return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_SITE_H
#define RAFTBLK_TOOL_SITE_H

#include "../cluster/removal.h"
#include "../module/nl.h"
#include "lvm.h"

/**
 * struct site - what one machine has of a volume with shards
 * @root: the superblock of its root member, without secrets
 * @lost_blocks: whether the user lets a copy go that may have blocks which the others have lost
 * @lock: a file that keeps other commands from changing the copies; -1: none
 */
struct site {
	struct nl *nl;
	struct raftblk_super root;
	struct lvm lvm;
	enum lost_blocks_choice lost_blocks;
	int lock;
};

/* Begin with what @root says.  The caller then reads the volume group. */
void site_init(struct site *site, struct nl *nl, const struct raftblk_super *root);

/* Wait until no other command changes this machine's copies.  Without @wait, return if one does. */
bool site_lock(struct site *site, bool wait);

/* Begin for a volume that is up, and read its volume group.  Call site_close() in any case. */
int site_open(struct site *site, struct nl *nl, struct nl_volume *vol, bool lock);
int site_open_named(struct site *site, struct nl *nl, const char *name);	/* with the lock */
void site_close(struct site *site);
#define __site_close	__attribute__((cleanup(site_close)))	/* begin with .lock = -1 */

/* Begin the superblock of a new copy. */
void site_new_copy(const struct site *site, u32 shard, struct raftblk_super *s);

/* Is @copy the superblock of a copy of @shard, in the volume with this UUID? */
bool is_shard_of(const struct raftblk_super *copy, const u8 *volume, u32 shard);

/* Is this machine's copy up? */
bool site_copy_is_up(struct site *site, u32 shard);

/* Has the copy's logical volume no trace of a superblock?  Then making it was interrupted. */
bool site_copy_is_blank(const struct site *site, u32 shard);

/* Bring up a copy, or all that are not up.  The root is up.  @force: as for home_check() */
int site_up_copy(struct site *site, u32 shard, bool force);
int site_up_copies(struct site *site, bool force);

/* The same for the root that is up on @path.  @wait: as for site_lock() */
int site_start_copies(struct nl *nl, const char *path, bool wait, bool force);

/* Take a copy down if it is up, erase its superblocks, and remove its logical volume. */
int site_free_copy(struct site *site, u32 shard);

/* The same for all copies, which are down; or for them and the root. */
int site_free_copies(struct site *site);
int site_free_all(struct site *site);

#endif /* RAFTBLK_TOOL_SITE_H */
