/* SPDX-License-Identifier: GPL-2.0 */
/* Telling the sender of a netlink command why it was refused. */
#ifndef RAFTBLK_EXTACK_H
#define RAFTBLK_EXTACK_H

#include <linux/netlink.h>

/*
 * Set the message of @extack.  Use this instead of NL_SET_ERR_MSG() if the message is not a string
 * literal.  @why must stay valid, because only the pointer is kept.
 */
static inline void raftblk_extack(struct netlink_ext_ack *extack, const char *why)
{
	if (extack)
		extack->_msg = why;
}

/* What an error means.  In a table, the last row has error 0 and stands for all others. */
struct raftblk_reason {
	int err;
	const char *why;
};

static inline void raftblk_explain(struct netlink_ext_ack *extack, int err,
				   const struct raftblk_reason *r)
{
	while (r->err && r->err != err)
		r++;
	raftblk_extack(extack, r->why);
}

#endif /* RAFTBLK_EXTACK_H */
