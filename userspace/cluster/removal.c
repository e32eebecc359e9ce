// SPDX-License-Identifier: GPL-2.0
#include <errno.h>

#include "removal.h"

int ask_removal(struct nl *nl, const struct group *group, u32 id, u32 copies,
		enum lost_blocks_choice choice)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = id, .copies = copies };
	int err = ask_change(nl, group, &c);

	/* A leader of release 0.4 would hang up on a forced removal, but never gives -ENODATA. */
	if (err == -ENODATA && choice == GIVE_UP_BLOCKS) {
		c.force = true;
		err = ask_change(nl, group, &c);
	}
	return err == -ENOENT ? 0 : err;
}
