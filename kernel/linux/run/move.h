/* SPDX-License-Identifier: GPL-2.0 */
/* A device moves from a pool's copy to a new client.  See Documentation/internals/devices.md. */
#ifndef RAFTBLK_RUN_MOVE_H
#define RAFTBLK_RUN_MOVE_H

struct raftblk_copy;
struct raftblk_group;
struct raftblk_volume;

/* Worker: raftblk_move_is_due().  Begin the move, if the copy has a device. */
void raftblk_move_begin(struct raftblk_copy *copy);

/* Worker of a client whose volume has a former copy: look after the reads that are left there. */
void raftblk_move_watch(struct raftblk_group *client);

/* No request of @vol is left.  Release what it has kept of its former copy, if any. */
void raftblk_move_end(struct raftblk_volume *vol);

#endif /* RAFTBLK_RUN_MOVE_H */
