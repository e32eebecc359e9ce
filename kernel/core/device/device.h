/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A device of several groups, which has one owner and is fenced as a whole.  See "One owner" in
 * Documentation/internals/shards.md.
 *
 * Group 0 is the root, and group i is this machine's client of shard i.  Each group has its own
 * worker, so the caller holds one lock around all functions that take a device.  They never wait.
 * When @news has changed, the caller wakes all workers, and whoever waits for an open.
 */
#ifndef RAFTBLK_DEVICE_H
#define RAFTBLK_DEVICE_H

#include "../initiator/client.h"

enum raftblk_device_state {
	RAFTBLK_DEVICE_CLOSED,
	RAFTBLK_DEVICE_CLAIMING,
	RAFTBLK_DEVICE_CONFIRMING,
	RAFTBLK_DEVICE_OPEN,
};

/**
 * struct raftblk_device_group - what the device has asked of one group; only its worker uses this
 * @open: the claim or, in the root, the confirmation.  The initiator has it while @asking
 * @epoch: of the last one that was asked for
 * @holds: the claim has succeeded, and is not given back yet
 * @news: that of the device when the worker last looked
 * @fenced, @stalled, @hears: the group's state at that time
 */
struct raftblk_device_group {
	struct raftblk_open open;
	u64 epoch;
	bool asking;
	bool holds;
	u32 news;
	bool fenced;
	bool stalled;
	bool hears;
};

/**
 * struct raftblk_device - the right to write to all shards
 * @epoch, @shared, @deadline: from the open of the root
 * @claimed, @stalled: how many shards are
 * @wanted: an open of the root waits
 * @heard: bit i: the leader of shard i + 1 answers that open, or has answered the last one
 * @status: why the last open has failed, as in struct raftblk_open; @culprit: in which group
 * @fenced: all requests have to fail until the device is closed
 * @spoiled: the reason is a cached write that has failed, see raftblk_ini_spoil()
 * @news: counts the changes that concern other groups
 * @stirred: bit i: shard i + 1 is still to be woken
 */
struct raftblk_device {
	u32 shards;
	enum raftblk_device_state state;
	u64 epoch;
	bool shared;
	u64 deadline;
	u32 claimed;
	u32 stalled;
	bool wanted;
	u64 heard;
	int status;
	u32 culprit;
	bool fenced;
	bool spoiled;
	u32 news;
	u64 stirred;
	struct raftblk_device_group group[1 + RAFTBLK_MAX_SHARDS];
};

/* A part of a request.  @shard counts from 1, and @sector is in that shard. */
struct raftblk_piece {
	u32 shard;
	u64 sector;
	u32 nsect;
};

/* Where is this sector of the device?  The piece reaches to the end of its stripe. */
struct raftblk_piece raftblk_stripe_find(u32 shards, u64 sector);

/* What @shard has of a range of the device.  That is one range there, or none if nsect is 0. */
struct raftblk_piece raftblk_stripe_share(u32 shards, u32 shard, u64 sector, u32 nsect);

/* Wake the client of @shard, so that it looks for the leader. */
void raftblk_device_stir(struct raftblk_device *dev, u32 shard);

/* Return a shard whose leader the last open of the root has not heard, or 0. */
u32 raftblk_device_unheard(const struct raftblk_device *dev);

/*
 * @root has succeeded, so claim the shards.  That has ended when the state is OPEN, or CLOSED
 * again.  In the second case, the caller closes the root.
 */
void raftblk_device_claim(struct raftblk_device *dev, const struct raftblk_open *root);

/* Give all claims back, or give up the open.  The caller closes the root. */
void raftblk_device_close(struct raftblk_device *dev);

static inline bool raftblk_device_is_opening(const struct raftblk_device *dev)
{
	enum raftblk_device_state state = READ_ONCE(dev->state);

	return state == RAFTBLK_DEVICE_CLAIMING || state == RAFTBLK_DEVICE_CONFIRMING;
}

/* Return the epoch with which reads may pass the gate of a shard, or 0. */
static inline u64 raftblk_device_epoch(const struct raftblk_device *dev)
{
	return dev->state == RAFTBLK_DEVICE_OPEN && !dev->fenced ? dev->epoch : 0;
}

/*
 * Does the worker of @group have to call raftblk_device_serve()?  It asks after each round, and
 * before it ends a request with an error.  This needs no lock.
 */
bool raftblk_device_is_due(const struct raftblk_device *dev, u32 group,
			   const struct raftblk_initiator *ini);

/* Let device and group act on what the other has done. */
void raftblk_device_serve(struct raftblk_device *dev, u32 group, struct raftblk_initiator *ini,
			  u64 now);

/* Is @open, from a RAFTBLK_ACT_OPENED of @group, that of the device? */
static inline bool raftblk_device_has_asked(const struct raftblk_device *dev, u32 group,
					    const struct raftblk_open *open)
{
	return open == &dev->group[group].open;
}

/* That open has ended. */
void raftblk_device_opened(struct raftblk_device *dev, u32 group, struct raftblk_initiator *ini,
			   u64 now);

#endif /* RAFTBLK_DEVICE_H */
