/* SPDX-License-Identifier: GPL-2.0 */
/* Taking one step of the plan.  The functions return EXIT_OK or an exit code. */
#ifndef RAFTBLK_TOOL_MOVE_H
#define RAFTBLK_TOOL_MOVE_H

#include "../site/site.h"
#include "call.h"
#include "plan.h"

/**
 * struct mover - this machine, while it takes its share
 * @drain: the machine that is to give all its copies away, or 0
 * @call: what tend answers; NULL in the command that was typed
 * @stands_in: it has its share, and makes missing copies that the plan gives to others
 * @now, @plan: as of the last move_look()
 * @gave: the machines whose copies were replaced
 */
struct mover {
	struct site *site;
	u32 drain;
	const struct call *call;
	bool stands_in;
	struct placement now;
	struct plan plan;
	u32 nr_gave;
	u32 gave[RAFTBLK_MAX_SHARDS];
};

/* Find out where the copies are, and make the plan. */
int move_look(struct mover *m);

/* Is @machine in @m->gave?  Put it there. */
bool move_has_given(const struct mover *m, u32 machine);
void move_note_giver(struct mover *m, u32 machine);

/* Take the step, and wait until its effect can be seen.  This may be interrupted at any point. */
int move_step(struct mover *m, const struct step *step);

#endif /* RAFTBLK_TOOL_MOVE_H */
