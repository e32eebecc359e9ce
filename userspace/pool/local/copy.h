/* SPDX-License-Identifier: GPL-2.0 */
/* Making, starting and freeing this machine's copy of a volume.  Each may be interrupted. */
#ifndef RAFTBLK_TOOL_COPY_IN_POOL_H
#define RAFTBLK_TOOL_COPY_IN_POOL_H

#include "../../../kernel/core/format/meta.h"
#include "../../cluster/removal.h"
#include "pool.h"

/* The size of a copy's logical volume, and the reverse. */
u64 copy_bytes(u64 size, u64 log_bytes, u32 extent);
u64 copy_room(u64 lv_bytes, u64 log_bytes, u32 extent);

/* The extent for a new volume, so that it can grow to 16 times its size, and to 4 TiB at least. */
u32 copy_extent(u64 size);

/* Read its superblock, without the secrets.  Return as device_super(). */
int copy_read_super(const struct lv *lv, struct raftblk_super *s);

/* Is it certain that this logical volume has no log and no data? */
bool copy_has_no_data(const struct lv *lv);

/* Is this copy, which is down, a majority by itself?  Yes in case of doubt. */
bool copy_is_alone(const struct lv *lv);

/* The machine that such a copy names.  0 if it has other voters, and in case of doubt. */
u32 copy_alone_on(const struct lv *lv);

/* Make such a copy name @machine, after that machine has got a new node id. */
int copy_set_machine(const struct lv *lv, u32 machine);

/* Make the first copy, or one more.  @refused is set if the failure is that of this machine. */
int copy_found(struct pool *p, const struct pool_volume *v, bool *refused);
int copy_join(struct pool *p, const struct pool_volume *v, bool *refused);

/* The same in place of an unusable copy.  That goes once the group has admitted the new one. */
int copy_renew(struct pool *p, const struct pool_volume *v, bool *refused);

/*
 * Make a copy from this machine's snapshot, and leave it down.  This reads the catalog again, so @v
 * is not valid afterwards.  @refused: as above
 */
int copy_clone(struct pool *p, const struct pool_volume *v, bool *refused);

/*
 * Bring the copy up.  One that has stopped is taken down first, unless its device is open.
 * @refusal gets the reason of a refusal, for member_is_unusable().
 */
int copy_start(struct pool *p, const u8 *uuid, int *refusal);

/* Ask the leader of @v to remove its member @id.  Return as ask_removal(). */
int copy_ask_removal(struct pool *p, const struct pool_volume *v, u32 id,
		     enum lost_blocks_choice choice);

/* Take it down, if it is up.  @force: even if its device is open */
int copy_take_down(struct pool *p, const u8 *uuid, bool force);

/* The same, and remove its logical volume. */
int copy_free(struct pool *p, const u8 *uuid, bool force, const char *ground);

/* Remove a copy that is down, a snapshot or a draft.  The log gets its name and the @ground. */
int copy_remove_lv(struct pool *p, const struct lv *lv, const char *ground);

/* The same, but only if the volume's leader knows that its member has left. */
int copy_free_if_left(struct pool *p, const struct pool_volume *v);

/* @err: from device_super().  A failed read proves nothing, because it may succeed later. */
#define supers_are_lost(err)	((err) == -ENODATA || (err) == -EBADMSG)
#define SUPERS_LOST_TEXT	"has lost both superblocks, so no rescue can use it. The pool builds " \
				"it again if the other copies work. If there are none, restore a " \
				"backup into a new volume"

#endif /* RAFTBLK_TOOL_COPY_IN_POOL_H */
