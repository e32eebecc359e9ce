/* SPDX-License-Identifier: GPL-2.0 */
/* Comparing the data of the members of one group. */
#ifndef RAFTBLK_TOOL_VERIFY_H
#define RAFTBLK_TOOL_VERIFY_H

#include "../module/nl.h"

/**
 * struct verify_request - the options of 'raftblk verify'
 * @name: the target, for messages
 * @rewrite: the member or machine that gets this one's data, or 0
 */
struct verify_request {
	const char *name;
	u32 rewrite;
	bool repair, stop, no_wait, if_leader, json;
};

/*
 * Wait until the comparison of a volume or of a copy has ended, and stop it if the user gives up.
 * Return its state, which the caller frees; or NULL after an error message.
 * @before, @after: for the progress: the bytes that other shards have had, and will have
 */
struct nl_volume *verify_await(struct nl *nl, const struct group *group, u64 before, u64 after);

/* From now on, note if the user gives up. */
void verify_catch_signals(void);
bool verify_is_interrupted(void);

/* Print the result; or print and free @json, unless that is NULL.  Return the exit code. */
int verify_report(struct nl_volume *vol, struct nl_verify *verify, struct json_object *json);

/* Do what @q asks for.  Return an exit code. */
int verify_members(struct nl *nl, const struct group *group, const struct verify_request *q);

#endif /* RAFTBLK_TOOL_VERIFY_H */
