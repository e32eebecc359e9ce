/* SPDX-License-Identifier: GPL-2.0 */
/* What the verbs do for a pool, and for its volumes.  The functions return an exit code. */
#ifndef RAFTBLK_TOOL_POOLS_H
#define RAFTBLK_TOOL_POOLS_H

#include "../disk/layout.h"
#include "../pool/choose.h"
#include "../pool/pool.h"
#include "args.h"

/* pools.c */

/* @volume: what follows after "POOL/", which is a valid name; NULL if only the pool was named */
typedef int pool_verb(struct pool *p, const char *volume, const struct args *a, void *arg);

/* Open the pool that the first argument names, as "POOL" or "POOL/VOLUME", and call @fn. */
int pool_run(const struct args *a, pool_verb *fn, void *arg);
/* The same for @text in place of that argument. */
int pool_run_on(const char *text, const struct args *a, pool_verb *fn, void *arg);

/* Has the first argument the form "POOL/VOLUME"? */
bool names_pooled(const struct args *a);

/* Is it the name of a pool that is up? */
bool names_pool(const struct args *a);

/* Read the catalog, and copy the record of the volume @name to @v. */
int pool_find_volume(struct pool *p, const char *name, struct pool_volume *v);

/* Explain why an order for the volume @name was refused with @err, unless that is 0. */
int pool_refused(const struct pool *p, const char *name, int err);

/* Refuse because @user writes to @v, unheard by the pool.  @way_out follows "Stop it there, or". */
int pool_refuse_unheard(const struct pool *p, const struct pool_volume *v, u32 user,
			const char *way_out);

/* Wait a moment, and read root and catalog again.  Return false if the catalog cannot be read. */
bool pool_poll(struct pool *p);
/* The same, and return @v as it is now: NULL if it is gone, @v if the catalog cannot be read. */
const struct pool_volume *pool_poll_volume(struct pool *p, const struct pool_volume *v);

/* Print the last error of @machine, or ask whether tend runs there. */
void pool_tell_trouble(const struct pool *p, u32 machine);

/* Say in a line why @machine is unfit.  The second one does so for each, and a copy of @v. */
void pool_tell_why(const struct pool *p, u32 machine, enum unfit why);
void pool_tell_unfit(const struct pool *p, const struct pool_volume *v);

/* pool_form.c.  The root @s has its name, address and features. */
int pool_create(struct nl *nl, const struct args *a, struct raftblk_super *s);

/* This machine has made or joined the pool @name: report it, and start tend. */
int pool_welcome(struct nl *nl, const char *name);

/* pool_volume.c.  @req: as the options say */
int pooled_create(const struct args *a, const struct layout_request *req);
int pooled_resize(const struct args *a, u64 size, bool more);
/* Follow the new record in @v until its first copies vote, or until that is not to be expected. */
void pooled_await_copies(struct pool *p, struct pool_volume *v);
/* Say why those copies are missing. */
void pooled_tell_missing(const struct pool *p, const struct pool_volume *v);

/* delete.c.  Wait until the machines have freed a volume that is marked as deleted. */
void pooled_await_freed(struct pool *p, const struct pool_volume *v);

/* pool_attach.c.  @volume is a valid name. */
pool_verb pooled_attach, pooled_detach;
/* pooled_detach(), but it says nothing if it succeeds. */
int pooled_end_device(struct pool *p, const char *volume, const struct args *a);

/* pool_updown.c.  The root of the pool @name is up. */
int pool_up(struct nl *nl, const char *name);
int pool_down(struct nl *nl, const char *name, const struct args *a);
/* A volume that is attached here comes up with its pool. */
bool pooled_is_attached(const char *name);
int pooled_up(struct nl *nl, const char *name);

/* pool_machine.c */
pool_verb pool_balance;
/* Refuse if the machine @id has copies.  Fence it, or the client @id, in what it has attached. */
int pool_prepare_removal(struct nl *nl, const char *name, u32 id);
int pool_parse_replace_after(const char *text, u64 *ms);
int pool_set_replace_after(struct nl *nl, const char *name, u64 ms);

#endif /* RAFTBLK_TOOL_POOLS_H */
