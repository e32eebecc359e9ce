/* SPDX-License-Identifier: GPL-2.0 */
/* What verify.c, verify_pool.c and verify_shards.c share. */
#ifndef RAFTBLK_TOOL_VERIFY_H
#define RAFTBLK_TOOL_VERIFY_H

#include "../module/nl.h"
#include "args.h"

/*
 * Wait until the comparison of a volume or of a copy has ended, and stop it if the user gives up.
 * Return its state, which the caller frees; or NULL after an error message.
 * @before, @after: for the progress: the bytes that other shards have had, and will have
 */
struct nl_volume *verify_await(struct nl *nl, const char *name, u64 before, u64 after);

/* Has the user given up? */
bool verify_is_interrupted(void);

/* Print the result; or print and free @json, unless that is NULL.  Return the exit code. */
int verify_report(struct nl_volume *vol, struct nl_verify *verify, struct json_object *json);

/* Do what @a asks for with one group.  @rewrite: the member of --rewrite, or 0 */
int verify_members(struct nl *nl, const struct args *a, const char *which, u32 rewrite);

/* The same for the catalog and each volume of the pool @name, if this machine leads it. */
int verify_pool(struct nl *nl, const struct args *a, const char *name);

/* If @name is the device of a pool's volume, let it stand for this machine's copy. */
void verify_prefer_copy(struct nl *nl, const char *name);

/* Do what @a asks for with a volume that has shards.  @rewrite: the machine of --rewrite, or 0 */
int verify_shards(struct nl *nl, const struct args *a, struct nl_volume *vol, u32 rewrite);

#endif /* RAFTBLK_TOOL_VERIFY_H */
