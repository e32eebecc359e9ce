/* SPDX-License-Identifier: GPL-2.0 */
/* Bringing a member up. */
#ifndef RAFTBLK_MEMBER_H
#define RAFTBLK_MEMBER_H

#include "../../kernel/core/format/meta.h"
#include "../module/nl.h"

/*
 * Bring up the member on a device, and wait for the volume's device.  @name: 32 bytes, or NULL.
 * Return EXIT_OK or an exit code.
 */
int member_up(struct nl *nl, const char *path, char *name, u32 *minor);

/* The same on a connection of its own. */
int member_bring_up(const char *path, u32 *minor);

/* Bring up the copy of a shard, whose volume is up.  Return EXIT_OK or an exit code. */
int member_up_copy(struct nl *nl, const char *path, u32 shard);

/* The same for a copy in a pool.  If the module refuses it, @refusal gets the error. */
int member_up_pooled(struct nl *nl, const char *path, int *refusal);

/* Does this refusal of the module say that what is on the device is damaged or suspect? */
bool member_is_unusable(int err);

/* Wait a few seconds at most for /dev/raftblk/NAME. */
void member_await_device(const char *name, u32 minor);

/* @path has become the only member of a new volume.  Bring it up if @up, and say how it is. */
int member_up_new(const char *path, const char *name, bool up);

/* Say that the member @s, which was just made, is up. */
void member_show_new(const struct raftblk_super *s, u32 minor);

/* Bring up a member that the cluster has just added.  So @path must stay even if this fails. */
int member_up_joined(struct nl *nl, const char *path, const struct raftblk_super *s);

/*
 * Can this machine listen on the address?  Check this before writing anything or asking a
 * cluster.  Return EXIT_OK or an exit code.
 */
int member_check_local(const struct raftblk_addr *addr);

/* Parse an address, called @what in the error message.  Return EXIT_OK or EXIT_USAGE. */
int member_parse_addr(const char *what, const char *text, struct raftblk_addr *addr);

#endif /* RAFTBLK_MEMBER_H */
