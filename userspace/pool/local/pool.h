/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A pool whose root is up on this machine, as a member or as a client.  The functions of this
 * folder that do I/O return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_POOL_H
#define RAFTBLK_TOOL_POOL_H

#include "../../lib/address.h"
#include "../../module/volume.h"
#include "../plan/sight.h"
#include "thin.h"

/**
 * struct pool - this machine's part of a pool
 * @self: its node id in the root
 * @lock: see pool_lock(); -1: not held
 * @root: the state of the root, as of the last look
 * @up: all that was up on this machine at the last pool_look(), also of other pools
 * @catalog: as it was last read
 * @blocks: what store.c has read beside it
 * @ask_at: tend does not ask for damaged blocks again before this time
 * @memory: what tend remembers between its rounds
 * @rescues: the command frees damaged records, so it gets a catalog that has some.  With several
 *	machines, its change is stored only if none is left
 */
struct pool {
	struct nl *nl;
	char name[RAFTBLK_NAME_LEN];
	u8 uuid[16];
	u32 self;
	bool is_client;
	int lock;
	struct nl_volume *root;
	struct nl_volume *up;
	struct thin *thin;
	struct sight *sight;
	struct catalog *catalog;
	struct blocks *blocks;
	u64 ask_at;
	struct memory *memory;
	bool rescues;
};

/* This also takes the machines into @p->sight.  Call pool_close() in any case. */
int pool_open(struct pool *p, struct nl *nl, const char *name);
void pool_close(struct pool *p);

/* Refuse on a client. */
int pool_check_member(const struct pool *p);

/*
 * Keep tend and other commands from changing this machine's copies and devices.  Return false if
 * one of them has not finished within @ms.
 */
#define POOL_LOCK_FOREVER	(~0ULL)
bool pool_lock(struct pool *p, u64 ms);
void pool_unlock(struct pool *p);

/* Take that lock before the root is up.  Closing the file that this returns releases it. */
int pool_lock_early(const char *name);

/* nl_fail() for a @volume of the pool. */
int pooled_fail(const struct pool *p, const char *volume, int err);

/* Does the machine or client @id answer? */
bool pool_hears(const struct pool *p, u32 id);

/* What to call the machine or client @id.  The text lasts until the end of the caller's block. */
#define pool_host(p, id)	member_user((p)->root, id, (char[ADDRESS_HOST]){ })

/* names.c: cache the host names of @p->catalog for all commands, see module/hostnames.h. */
void pool_learn_names(const struct pool *p);

/* look.c */

/* Renew @p->root, and the machines and clients of @p->sight.  This prints nothing: 0 or -errno. */
int pool_look_at_root(struct pool *p);

/* Renew @p->up. */
int pool_look_at_volumes(struct pool *p);

/* Renew the whole sight.  LVM is asked only if its last answer is old. */
int pool_look(struct pool *p);

/* In @p->up: the volume's copy on this machine, and the one that has its device; or NULL. */
struct nl_volume *pool_copy_up(const struct pool *p, const u8 *uuid);
struct nl_volume *pool_device_up(const struct pool *p, const u8 *uuid);

/* What the leader @vol writes into the catalog about member @m */
enum seen pool_judge_member(struct nl_volume *vol, struct nl_member *m);
bool pool_has(const struct pool *p, struct nl_volume *vol);

#endif /* RAFTBLK_TOOL_POOL_H */
