/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What an administrator can do with a pool.  As a rule, a procedure changes the catalog, and then
 * waits until tend on each machine has done its part.  Those that return an int return an exit
 * code, after a message.
 */
#ifndef RAFTBLK_TOOL_POOL_ADMIN_H
#define RAFTBLK_TOOL_POOL_ADMIN_H

#include "../../cluster/ask.h"
#include "../../cluster/verify.h"
#include "../../disk/layout.h"
#include "../../lib/confirm.h"
#include "../../site/down.h"
#include "../../site/site.h"
#include "../../site/wipe.h"
#include "../local/pool.h"
#include "../plan/choose.h"
#include "../plan/orders.h"
#include "../plan/snapshot.h"
#include "../status/protection.h"

#define POOL_PATIENCE_MS 120000	/* without any progress; LVM gets as long for a command */
#define STAMP_LEN	16	/* "-20261231-235959", which follows the name of a series */
#define STAGING_PREFIX	"restoring-"	/* of the volume that a restore fills */

/* lookup.c */

/* Read the catalog, and copy the record of the volume @name to @v. */
int pool_find_volume(struct pool *p, const char *name, struct pool_volume *v);

/* The same for the snapshot whose volume and name are in @snap.  The first wants a finished one. */
int snapshot_find(struct pool *p, struct pool_snapshot *snap);
int snapshot_find_any(struct pool *p, struct pool_snapshot *snap);

/* Find the machine with disks that a user calls @text. */
int pool_find_machine(struct pool *p, const char *text, u32 *machine);

/* Wait a moment, and read root and catalog again.  Return false if the catalog cannot be read. */
bool pool_poll(struct pool *p);
/* The same, and return @v as it is now: NULL if it is gone, @v if the catalog cannot be read. */
const struct pool_volume *pool_poll_volume(struct pool *p, const struct pool_volume *v);

/* explain.c */

/* Explain why an order for the volume @name was refused with @err, unless that is 0. */
int pool_refused(const struct pool *p, const char *name, int err);

/* Refuse the command @verb on a witness.  The catalog has been read. */
int pool_refuse_witness(const struct pool *p, const char *verb);

/* Refuse because @user writes to @v, unheard by the pool.  @way_out follows "Stop it there, or". */
int pool_refuse_unheard(const struct pool *p, const struct pool_volume *v, u32 user,
			const char *way_out);

/* Print the last error of @machine, or ask whether tend runs there. */
void pool_tell_trouble(const struct pool *p, u32 machine);
/* The same after a short wait: only if the machine is away, or has reported an error. */
void pool_tell_known_trouble(const struct pool *p, u32 machine);

/* "the copy on n2 has lost 3 blocks of 4 KiB, from byte 8192 on".  It has to have lost some. */
#define LOST_TEXT_LEN	(POOL_HOST + 128)
#define LOST_TEXT(p, v, machine)	pooled_lost_text(p, v, machine, (char[LOST_TEXT_LEN]){ })
const char *pooled_lost_text(const struct pool *p, const struct pool_volume *v, u32 machine,
			     char text[LOST_TEXT_LEN]);

/* Explain why the copy that lost_keeps_copy() names does not leave. */
int pooled_refuse_kept(const struct pool *p, const struct pool_volume *v);

/* Say in a line why @machine is unfit.  The second one does so for each, and a copy of @v. */
void pool_tell_why(const struct pool *p, u32 machine, enum unfit why);
void pool_tell_unfit(const struct pool *p, const struct pool_volume *v);

/* Warn if the volume @uuid is larger than the thin pool of one of its copies. */
void pooled_warn_of_size(const struct pool *p, const u8 *uuid);

/* Explain why no volume can be made from the snapshot @uuid. */
int snapshot_refuse_clone(const struct pool *p, const u8 *uuid);

/*
 * volume_create.c.  @v is as for order_create() or, without a size, order_clone(), but no UUID.
 * With 0 copies, it gets the pool's default.
 */
int pooled_create(struct pool *p, const struct pool_volume *v, const struct placement *where,
		  bool wait);
/* The same, but silent after a success.  Then @v is the new record. */
int pooled_make(struct pool *p, struct pool_volume *v, const struct placement *where, bool wait);
/* Give @v that default now, from the catalog as it was last read. */
#define TOO_MANY_NAMED	"--on names more machines than the volume has copies; give --copies too"
int pooled_settle_copies(const struct pool *p, struct pool_volume *v,
			 const struct placement *where);
/* Give a blank @v the places that it would get now, or refuse.  This changes no record. */
int pooled_plan(const struct pool *p, struct pool_volume *v, const struct placement *where);
/* Follow the new record in @v until its first copies vote, or until that is not to be expected. */
void pooled_await_copies(struct pool *p, struct pool_volume *v);
/* Say why those copies are missing. */
void pooled_tell_missing(const struct pool *p, const struct pool_volume *v);

/*
 * volume_restore.c.  Check @from, and make @v with its data.  Signals stay put off.  @force: even
 * if the data may not fit
 */
struct restore;
int pooled_restore(struct pool *p, const struct restore *from, const struct pool_volume *v,
		   const struct placement *where, bool force);

/* volume_resize.c.  @v is from pool_find_volume(), and gets the new size. */
int pooled_check_size(u64 size);
int pooled_resize(struct pool *p, struct pool_volume *v, u64 size);

/*
 * volume_move.c.  @v is from pool_find_volume().  @confirm is asked before copies are given up.
 * @force: an old copy goes even if it may have blocks that the others have lost
 */
int pooled_set_copies(struct pool *p, const struct pool_volume *v, u32 copies, bool force,
		      confirm_fn *confirm);
int pooled_move(struct pool *p, const struct pool_volume *v, u32 from, u32 to, bool force,
		bool dry_run);
/* Let the copies go that only stay for such blocks. */
int pooled_give_up_blocks(struct pool *p, const struct pool_volume *v, bool dry_run);
int pool_balance(struct pool *p, bool dry_run);
/* Refuse because the root lacks the feature "catalog". */
int pool_refuse_old_release(const struct pool *p);

/* copies.c.  Set the default for new volumes.  @all: change the other volumes too, as above */
int pool_set_copies(struct pool *p, u32 copies, bool all, bool force, confirm_fn *confirm);
/* The machines that are no witnesses, by the catalog as it was last read */
u32 pool_count_servers(const struct pool *p);
/* After a join: two servers with a witness get two copies, unless somebody has chosen a number. */
int pool_fit_default(struct pool *p);
/* Say which losses the pool and its volumes survive, by the catalog as it was last read. */
void pool_tell_survival(const struct pool *p);

/*
 * volume_delete.c.  Check, then let the user confirm, then delete.  @detach: other machines may
 * have it attached
 */
int pooled_check_deletion(const struct pool *p, const struct pool_volume *v, bool detach);
int pooled_delete(struct pool *p, struct pool_volume *v, bool force);
/* Wait until the machines have freed a volume that is marked as deleted. */
void pooled_await_freed(struct pool *p, const struct pool_volume *v);

/* volume_attach.c.  @volume is a valid name. */
int pooled_attach(struct pool *p, const char *volume);
int pooled_detach(struct pool *p, const char *volume, enum down_mode mode);

/*
 * snapshot_take.c.  Take @nr snapshots of one moment, or none.  Each of @snap has volume, name and
 * series, and gets its record.  SNAPSHOT_NOT_DUE, without a message: see @purpose.every
 */
#define SNAPSHOT_NOT_DUE	100
int snapshots_take(struct pool *p, struct pool_snapshot *snap, u32 nr,
		   struct snapshot_purpose purpose);

/* snapshot_rollback.c.  @force: even if the volume has fewer copies afterwards */
int snapshot_rollback(struct pool *p, const struct pool_snapshot *snap, bool force);

/* snapshot_backup.c.  Find this machine's part of @snap, as the source of a backup. */
struct source;
int snapshot_find_source(struct pool *p, const struct pool_snapshot *snap, struct source *source);

/*
 * sweep.c.  Run @job for each volume that is ready, unless it matches one of the patterns in
 * @except, which has commas between them or is NULL.  One that fails stops no other.  @v lasts
 * until the catalog is read again.
 */
typedef int sweep_fn(struct pool *p, const struct pool_volume *v, const void *arg);
int pool_sweep(struct pool *p, const char *except, sweep_fn *job, const void *arg);

/* Note which volumes a timer with this period is to protect, so that status can miss it. */
int pool_sweep_expects(struct pool *p, const char *except, enum protection kind, u32 every);

/* backup.c.  Back up each volume into a directory of its name in @o->dir. */
struct backup_options;
int backup_pool(struct pool *p, const struct backup_options *o, const char *except);

/* snapshot_delete.c */
int snapshot_delete(struct pool *p, struct pool_snapshot *snap);
/* Free the @nr snapshots on @machine alone.  Others have to keep them. */
int snapshots_give_up(struct pool *p, const struct pool_snapshot *snap, u32 nr, u32 machine);
/* Delete what @keep does not name in the series of each of @snap. */
int snapshots_prune(struct pool *p, const struct pool_snapshot *snap, u32 nr,
		    const struct retention *keep);
/* Print what that would delete if @snap were taken now.  Only @p->catalog changes. */
int snapshots_preview(struct pool *p, struct pool_snapshot *snap, u32 nr,
		      const struct retention *keep);
/* Wait until the machines that answer have freed all snapshots that are deleted or given up. */
void snapshots_await_freed(struct pool *p);

/* machine.c.  A drained machine gets no copies, and loses those that it has. */
int pool_set_drained(struct pool *p, u32 machine, bool drained);
int pool_await_drain(struct pool *p, u32 machine);
/* A large copy takes hours, and the catalog shows only its beginning and its end. */
bool pool_is_copying(const struct pool *p);
/* Refuse if the machine @id has copies.  Fence it, or the client @id, in what it has attached. */
int pool_prepare_removal(struct pool *p, u32 id);
/* After that, for a machine: check again, and send the @request that removes it. */
int pool_ask_removal(const struct target *root, struct raftblk_change *request);
int pool_set_replace_after(struct pool *p, u64 ms);

/* updown.c.  The root of the pool @name is up. */
int pool_up(struct nl *nl, const char *name);
/* Take a pool or any volume down, and let the units of systemd follow. */
int down_with_units(struct nl *nl, struct nl_volume *vol, enum down_mode mode);
/* The same for the pool @root, and wait until its tend has ended. */
int pool_stop(struct nl *nl, struct nl_volume *root, enum down_mode mode);
/* A volume that is attached here comes up with its pool. */
bool pooled_is_attached(const char *name);
int pooled_up(struct nl *nl, const char *name);

/* verify.c.  Compare the catalog and each volume, if this machine leads it. */
int verify_pool(struct pool *p, const struct verify_request *q);

/* form.c.  The root @s has its name, address and features. */
int pool_create(struct nl *nl, const char *vg, struct raftblk_super *s);

/**
 * struct root_join - how this machine joins a pool, or a volume with shards
 * @layout: of the root
 * @take_share: with shards, it gets @wait when the root is up
 * @enrol: gets @data; formats the root's device, and has the cluster add the member
 * @join: has the members, and the one that this machine replaces
 * @force: skip kept_check()
 * @witness: this machine is to be only a witness of the pool's volumes
 */
struct root_join {
	const char *vg;
	const struct layout_request *layout;
	bool wait;
	int (*take_share)(struct site *site, bool wait);
	int (*enrol)(const struct device *dev, void *data);
	void *data;
	const struct join *join;
	bool force;
	bool witness;
};

/* @s has what the leader has said about the root.  @q->enrol completes it. */
int root_join(struct nl *nl, const struct raftblk_super *s, const struct root_join *q);

/* This machine has made or joined the pool @name: report it, and start tend. */
int pool_welcome(struct nl *nl, const char *name);

/* replace.c.  On another machine: refuse if @machine answers, and ask if data goes with it. */
int pool_check_replacement(struct pool *p, u32 machine, confirm_fn *confirm);
/* On that machine: check, ask, and take down and remove what is left of the old root. */
int pool_prepare_rejoin(struct nl *nl, const struct raftblk_super *s, const struct root_join *q,
			confirm_fn *confirm);
/* After that: root_join(), and bring up the copies that are left, and the attached devices. */
int pool_rejoin(struct nl *nl, const struct raftblk_super *s, const struct root_join *q);
/* Does @root work, and has the older node @old left?  Then finish what follows the join. */
bool pool_has_rejoined(struct nl_volume *root, u32 old);
int pool_resume_rejoin(struct nl *nl, struct nl_volume *root, u32 old, const struct root_join *q);

/* wipe.c.  As wipe_device(), for the root of a pool or a copy in one. */
int wipe_in_pool(struct device *dev, const struct raftblk_super *s, const struct wipe_request *q);
/* Refuse a copy that a pool uses. */
int wipe_check_left_over(const struct lvm_listing *s, const struct lv *copy);

#endif /* RAFTBLK_TOOL_POOL_ADMIN_H */
