/* SPDX-License-Identifier: GPL-2.0 */
/* Building and decoding netlink messages.  Only this folder does that. */
#ifndef RAFTBLK_TOOL_MESSAGE_H
#define RAFTBLK_TOOL_MESSAGE_H

#include <libmnl/libmnl.h>

#include "nl.h"

/* The module's answer cannot be decoded: set @nl->error.  Returns -EPROTO. */
int nl_misread(struct nl *nl);

/* Begin a request; then add attributes and call nl_call(). */
struct nlmsghdr *nl_request(struct nl *nl, u8 cmd);

static inline void nl_put_flag(struct nlmsghdr *nlh, u16 attr, bool is_set)
{
	if (is_set)
		mnl_attr_put(nlh, attr, 0, NULL);
}

/* Add the root, which is a name, /dev/raftblk/NAME or /dev/raftblkN, and the shard. */
void nl_put_group(struct nlmsghdr *nlh, const struct group *group);

/*
 * Send a request and wait for the answer.  Return 0, or -errno with nl->error set.
 * @set, @reply: how to decode the answer, and the result; NULL if no answer is expected
 */
int nl_call(struct nl *nl, struct nlmsghdr *nlh, const struct spec_set *set,
	    struct nl_volume **reply);

/* The same for a command that also replies when it fails.  @reply is from spec_new(). */
int nl_call_into(struct nl *nl, struct nlmsghdr *nlh, struct spec_head *reply);

/* nl_get(), for a state that is not older than @since.  @overview: see shard_overview() */
int nl_get_since(struct nl *nl, const struct group *group, bool overview, u64 since,
		 struct nl_volume **volumes);

/* For each element of CTRL_ATTR_OPS: note in the struct nl at @arg what the module can do. */
int nl_note_op(const struct nlattr *op, void *arg);

/* Fill in a struct from spec_new().  Return false if the attributes are malformed. */
bool nl_decode(void *obj, const struct spec_set *set, const void *attrs, size_t len);

#endif /* RAFTBLK_TOOL_MESSAGE_H */
