// SPDX-License-Identifier: GPL-2.0
#include "openers.h"

void raftblk_openers_open(struct raftblk_openers *o, bool writer)
{
	o->all++;
	o->least += writer;
	o->most += writer;
}

void raftblk_openers_close(struct raftblk_openers *o, enum raftblk_closer who)
{
	o->all--;
	if (who != RAFTBLK_CLOSER_OTHER && o->least)
		o->least--;
	if (who == RAFTBLK_CLOSER_WRITER && o->most)
		o->most--;
	raftblk_openers_found(o, 0);
}

void raftblk_openers_found(struct raftblk_openers *o, u32 readers)
{
	o->most = min(o->most, o->all - readers);
}
