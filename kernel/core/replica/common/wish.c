// SPDX-License-Identifier: GPL-2.0
/* Any part may ask for a checkpoint.  ckpt.c decides when one is written. */
#include "common.h"

void raftblk_ckpt_wish(struct raftblk_replica *rep, enum raftblk_wish wish)
{
	rep->wishes |= wish;
}

void raftblk_ckpt_grant(struct raftblk_replica *rep, enum raftblk_wish wish)
{
	rep->wishes &= ~wish;
}
