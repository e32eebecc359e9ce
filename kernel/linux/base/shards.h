/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What the groups of a volume with shards have in common.  Each group is a struct raftblk_volume of
 * its own: the root, which has the disk, this machine's client of each shard, and its copies.
 */
#ifndef RAFTBLK_SHARDS_H
#define RAFTBLK_SHARDS_H

#include <linux/mutex.h>
#include <linux/wait.h>

#include "../../core/device/device.h"
#include "volume.h"

/**
 * struct raftblk_shards - belongs to the root, and is freed with it
 * @admin: held while a copy comes into @copy, and while the root begins to go down
 * @lock: protects the fields below.  No other lock of the module is taken under it
 * @device: see device.h
 * @opener: waits while @device is opening
 * @led: bit i: shard i + 1 has had a leader
 * @client, @copy: by the shard's number - 1, or NULL.  While the disk takes requests, @client does
 *	not change and needs no lock
 */
struct raftblk_shards {
	struct mutex admin;	/* see above */
	spinlock_t lock;	/* see above */
	struct raftblk_device device;
	wait_queue_head_t opener;
	u64 led;
	struct raftblk_volume *client[RAFTBLK_MAX_SHARDS];
	struct raftblk_volume *copy[RAFTBLK_MAX_SHARDS];
};

/* Set root->shards if its superblock says so.  Return 0 or -ENOMEM. */
int raftblk_shards_alloc(struct raftblk_volume *root);

/* Let the group @vol be found and woken through its root, or no longer. */
void raftblk_shards_list(struct raftblk_volume *vol, bool listed);

/* Return this machine's client or copy of @shard, with a reference, or NULL. */
struct raftblk_volume *raftblk_shards_find(struct raftblk_volume *root, u32 shard, bool client);

/* Wake the workers of all groups. */
void raftblk_shards_kick(struct raftblk_volume *root);

/* See the functions of device.h with the same endings. */
void raftblk_shards_stir(struct raftblk_volume *root, u32 shard);
u32 raftblk_shards_unheard(struct raftblk_volume *root);
void raftblk_shards_close(struct raftblk_volume *root);

/*
 * Claim the shards after @open of the root, and wait for that.  Return 0; -EINTR: the task was
 * killed; or -errno as in struct raftblk_open, with the group that has failed in @culprit.
 */
int raftblk_shards_claim(struct raftblk_volume *root, const struct raftblk_open *open,
			 u32 *culprit);

/* Worker of any group.  Follow the root and the device.  Return true if that was necessary. */
bool raftblk_shards_serve(struct raftblk_volume *vol);

/* Worker of any group: @open has ended.  Return false if it is not one of the device. */
bool raftblk_shards_opened(struct raftblk_volume *vol, struct raftblk_open *open);

/* Worker of a shard's client: it has a leader.  Return true if it is the last one to get one. */
bool raftblk_shards_led(struct raftblk_volume *vol);
/* Has each shard of this device had a leader?  Also true if it has no shards. */
bool raftblk_shards_are_led(const struct raftblk_volume *root);

#endif /* RAFTBLK_SHARDS_H */
