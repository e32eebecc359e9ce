/* SPDX-License-Identifier: GPL-2.0 */
/* The table of the groups on this machine.  Shards are in it, but are found through their root. */
#ifndef RAFTBLK_TABLE_H
#define RAFTBLK_TABLE_H

#include <linux/types.h>

struct netlink_ext_ack;
struct raftblk_group;

/* Reserve name, UUID and a minor number, and set grp->label.  The volume cannot be found yet. */
int raftblk_table_insert(struct raftblk_group *grp, struct netlink_ext_ack *extack);
void raftblk_table_set_up(struct raftblk_group *grp, bool up);

/* Reserve the name of a bare copy, which then is bare no longer.  Return 0 or -EEXIST. */
int raftblk_table_take_name(struct raftblk_group *grp, struct netlink_ext_ack *extack);

/* Let name and UUID be used again, and later the minor number. */
void raftblk_table_remove(struct raftblk_group *grp);
void raftblk_table_free_minor(struct raftblk_group *grp);

/* Note whether a volume that is taken down still uses its devices, and ask for such a device. */
void raftblk_table_set_going(struct raftblk_group *grp, bool going);
bool raftblk_table_awaits(dev_t dev);

/* Return the root of the volume with this UUID if it is up, with a reference, or NULL. */
struct raftblk_group *raftblk_volume_by_uuid(const u8 *uuid);
/* The same for this machine's copy of the group @uuid, if that has the machines of @root. */
struct raftblk_group *raftblk_copy_by_uuid(const struct raftblk_group *root, const u8 *uuid);

/*
 * Find a volume that is up: the one with the lowest minor number from @first to @last.  If @name
 * is not NULL, look only for this name, which a bare copy does not own.  Return its root with a
 * reference, or NULL.
 */
struct raftblk_group *raftblk_volume_find(const char *name, u32 first, u32 last);

/* Return a number that changes when a volume comes up or goes down.  It is never 0. */
u32 raftblk_volume_generation(void);

int raftblk_volume_init(void);

/* Called when the module is unloaded.  Waits until the last struct raftblk_group is freed. */
void raftblk_volume_exit(void);

/* Let @swap_places exchange the volumes of the two, and then let @client be found, in one step. */
void raftblk_table_swap(struct raftblk_group *copy, struct raftblk_group *client,
			void (*swap_places)(void *arg), void *arg);
/* Return the moved_token of this machine's device for the volume with @uuid, or 0. */
u64 raftblk_table_moved_token(const u8 *uuid);

#endif /* RAFTBLK_TABLE_H */
