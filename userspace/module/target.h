/* SPDX-License-Identifier: GPL-2.0 */
/* The volume or pool that a command is about.  An int that is returned is an exit code. */
#ifndef RAFTBLK_TOOL_MODULE_TARGET_H
#define RAFTBLK_TOOL_MODULE_TARGET_H

#include "../../kernel/uapi/raftblk_disk.h"
#include "nl.h"

enum target_kind {
	TARGET_OTHER,		/* none was named, or it is not up */
	TARGET_PLAIN,
	TARGET_SHARDS,		/* a volume with shards */
	TARGET_POOL,
	TARGET_POOLED,		/* a volume in a pool */
	TARGET_KINDS
};

/**
 * struct target - what the command line names; verb_run() resolves it
 * @nl: the command's socket, open if @connected
 * @any_module: the module of the first release will do
 * @typed: the user's word, or NULL
 * @name: the same without "POOL/", for messages
 * @pool_name: that POOL, or ""
 * @group: for requests to the module
 * @copy_name: its name, after target_prefer_copy()
 * @vol: its state, or NULL if that is not known
 * @pool: after target_open_pool()
 */
struct target {
	struct nl *nl;
	bool connected;
	bool any_module;
	enum target_kind kind;
	const char *typed;
	const char *name;
	char pool_name[RAFTBLK_NAME_LEN];
	struct group group;
	char copy_name[RAFTBLK_NAME_LEN];
	struct nl_volume *vol;
	struct pool *pool;
};

/* nl_open(), unless that is done. */
int target_connect(struct target *t, bool quiet);

/* Take over the state @vol, which may be NULL, and the kind from it. */
void target_set_state(struct target *t, struct nl_volume *vol);

/* Ask the module for the current state, and store it in @t->vol.  Fail if the target is not up. */
int target_refresh(struct target *t);

/* Call target_refresh(), unless @t->vol is set already. */
int target_require(struct target *t);

/* In a pool, a machine may have a copy beside its device.  Make that copy the target. */
void target_prefer_copy(struct target *t);

/* Refuse on a client that has no key of a member. */
int target_check_member(const struct target *t);

/* The group, or NULL if none was named. */
static inline const struct group *target_or_all(const struct target *t)
{
	return t->name ? &t->group : NULL;
}

#endif /* RAFTBLK_TOOL_MODULE_TARGET_H */
