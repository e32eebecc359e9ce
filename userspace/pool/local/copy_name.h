/* SPDX-License-Identifier: GPL-2.0 */
/* Which logical volume of this machine does POOL/NAME mean?  The pool need not be up. */
#ifndef RAFTBLK_TOOL_COPY_NAME_H
#define RAFTBLK_TOOL_COPY_NAME_H

#include "rescue_lvm.h"

/* Is @text such a name?  It may also be the relative path of a device, and then it means that. */
bool copy_name_given(const char *text);

enum copy_purpose {
	COPY_TO_RESCUE,
	COPY_TO_WIPE,	/* a copy that a pool uses counts only if there is no other */
};

/*
 * Read @s, and find the copy in it.  Refuse if several fit, or if one that may fit cannot be read.
 * Return an exit code.  Call lvm_listing_free() in any case.
 */
int copy_name_find(struct lvm_listing *s, const char *text, enum copy_purpose purpose,
		   const struct lv **copy);

#endif /* RAFTBLK_TOOL_COPY_NAME_H */
