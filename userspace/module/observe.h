/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The state of a copy, from what the module says of it.  No other file of the tool reads a copy's
 * raw flags; tests/lint/copies checks that.  The rule is in kernel/core/verdict/copy.c.
 */
#ifndef RAFTBLK_TOOL_OBSERVE_H
#define RAFTBLK_TOOL_OBSERVE_H

#include "../../kernel/core/verdict/copy.h"
#include "spec_gen.h"

/* The facts about a member of @vol that all members know, except @unheard */
struct raftblk_copy_facts observe_member(const struct nl_volume *vol, const struct nl_member *m);

/* The facts that only this machine knows about its own copy.  A client can only be removed. */
struct raftblk_copy_facts observe_local(const struct nl_volume *vol);

/* The state of a member, as the leader @vol judges it */
enum raftblk_copy_state observe_as_leader(const struct nl_volume *vol, const struct nl_member *m);

/* The state of this machine's copy: by its local facts alone, or by those of the group as well */
enum raftblk_copy_state observe_own(const struct nl_volume *vol);
enum raftblk_copy_state observe_own_in_group(const struct nl_volume *vol);

/* The same as observe_own(), for a shard's copy in the status of the whole volume */
enum raftblk_copy_state observe_shard(const struct nl_copy *copy);

/* Its local facts */
struct raftblk_copy_facts observe_shard_local(const struct nl_copy *copy);

/* Ask about this machine's copy, as in own_is(vol, RUNNING). */
#define own_is(vol, question)	raftblk_copy_is(observe_own(vol), RAFTBLK_IS_##question)
#define shard_is(copy, question) raftblk_copy_is(observe_shard(copy), RAFTBLK_IS_##question)

/* Why the copy has stopped: -errno, RAFTBLK_FAULT_SUSPECT or 0.  This chooses words and cures. */
s64 observe_error(const struct nl_volume *vol);
s64 observe_shard_error(const struct nl_copy *copy);

/* Which disk of this machine's copy has not answered for too long, and for how many ms?  Or NULL */
const char *observe_silent_disk(const struct nl_volume *vol, u64 *ms);

#endif /* RAFTBLK_TOOL_OBSERVE_H */
