/* SPDX-License-Identifier: GPL-2.0 */
/* wipe for the logical volumes of a pool.  The functions return an exit code. */
#ifndef RAFTBLK_TOOL_WIPE_POOL_H
#define RAFTBLK_TOOL_WIPE_POOL_H

#include "../disk/device.h"
#include "../lib/confirm.h"
#include "../pool/rescue_lvm.h"
#include "args.h"

/* With or without --yes, the command says what it gives up. */
static inline confirm_fn *wipe_confirm(const struct args *a)
{
	return a->opt[OPT_YES] ? confirm_unasked : confirm_name;
}

/* Ask, and then remove all that belongs to @root, except that itself.  This may renew @s. */
int wipe_pool_parts(struct lvm_listing *s, const struct lv *root, const struct raftblk_super *super,
		    const struct args *a);

/* Refuse a copy that a pool uses. */
int wipe_check_left_over(const struct lvm_listing *s, const struct lv *copy);

/* Ask, and remove a copy that no pool uses.  Refuse any other.  This closes @dev if it goes on. */
int wipe_pool_copy(const struct lvm_listing *s, const struct lv *copy, struct device *dev,
		   const struct args *a);

/* Is the member on @path the only one of its group that has data? */
bool wipe_is_only_copy(const char *path);

#endif /* RAFTBLK_TOOL_WIPE_POOL_H */
