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

/* pool_form.c.  The root @s has its name, address and features. */
int pool_create(struct nl *nl, const struct args *a, struct raftblk_super *s);

/* This machine has made or joined the pool @name: report it, and start tend. */
int pool_welcome(struct nl *nl, const char *name);

/* pool_volume.c.  @req: as the options say */
int create_pooled(const struct args *a, const struct layout_request *req);
int resize_pooled(const struct args *a, u64 size, bool more);

int parse_snapshot_in(const struct pool *p, const char *text, struct pool_snapshot *snap);
/* Refuse if the machine @id has copies.  Fence it, or the client @id, in what it has attached. */
int named_prepare_removal(struct nl *nl, const char *name, u32 id);
int pool_parse_replace_after(const char *text, u64 *ms);
int named_set_replace_after(struct nl *nl, const char *name, u64 ms);

#endif /* RAFTBLK_TOOL_POOLS_H */
