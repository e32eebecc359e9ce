/* SPDX-License-Identifier: GPL-2.0 */
/*
 * How the two kinds of group begin.  The functions that allocate return one reference, or NULL if
 * memory is short.  Those that load also put the group into the table, and return 0 or -errno with
 * a message in @extack.  The group's "end" undoes the rest, even after a failure.
 */
#ifndef RAFTBLK_RUN_KIND_H
#define RAFTBLK_RUN_KIND_H

#include <linux/types.h>

struct netlink_ext_ack;
struct raftblk_group;
struct raftblk_volume;

/* What a client has to know of a volume in @pool.  @sectors: the volume has at least this size */
struct raftblk_borrowed {
	struct raftblk_volume *pool;
	const char *name;
	const u8 *uuid;
	u64 sectors;
	u32 block_size;
};

/*
 * The devices of a member; for the fields see struct raftblk_copy.  @shard: the number that its
 * superblock has to have.  A client has a @ticket instead, or it uses the volume @borrowed of a
 * pool.
 */
struct raftblk_where {
	dev_t dev;
	const char *path;
	dev_t log_dev;
	const char *log_path;
	bool thin;
	u32 shard;
	const void *ticket;
	const struct raftblk_borrowed *borrowed;
};

struct raftblk_group *raftblk_copy_alloc(const struct raftblk_where *where);
int raftblk_copy_load(struct raftblk_group *grp, struct netlink_ext_ack *extack);

struct raftblk_group *raftblk_client_alloc(u32 shard);
int raftblk_client_load_root(struct raftblk_group *grp, const void *ticket,
			     struct netlink_ext_ack *extack);
int raftblk_client_load_borrowed(struct raftblk_group *grp, const struct raftblk_borrowed *b,
				 struct netlink_ext_ack *extack);
int raftblk_client_load_shard(struct raftblk_group *grp, struct netlink_ext_ack *extack);

#endif /* RAFTBLK_RUN_KIND_H */
