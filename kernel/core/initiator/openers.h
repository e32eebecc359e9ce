/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Has the last writer closed the device?
 *
 * Every kernel says how the device is opened, but not every one says which opener closes it.  So
 * the number of writers is known only between two bounds.  The right to write ends when the upper
 * bound is 0, so a writer never loses it.
 *
 * An exclusive opener, such as a filesystem, is not counted as a writer here.  The kernel always
 * knows whether there is one.  It keeps the right even if it has opened the device for reading,
 * because a filesystem can be remounted for writing without a new open.
 */
#ifndef RAFTBLK_OPENERS_H
#define RAFTBLK_OPENERS_H

#include "../base/port.h"

enum raftblk_closer {
	RAFTBLK_CLOSER_UNKNOWN,
	RAFTBLK_CLOSER_WRITER,
	RAFTBLK_CLOSER_OTHER,
};

/**
 * struct raftblk_openers - who has the device open on this machine
 * @all: how often it is open
 * @least, @most: bounds for how many of these are writers
 */
struct raftblk_openers {
	u32 all;
	u32 least;
	u32 most;
};

void raftblk_openers_open(struct raftblk_openers *o, bool writer);
void raftblk_openers_close(struct raftblk_openers *o, enum raftblk_closer who);

/* At least @readers of the present openers are no writers. */
void raftblk_openers_found(struct raftblk_openers *o, u32 readers);

/* Could raftblk_openers_found() end the right to write?  @held: there is an exclusive opener. */
static inline bool raftblk_openers_in_doubt(const struct raftblk_openers *o, bool held)
{
	return !held && !o->least && o->most;
}

/* Does this machine still need the right to write? */
static inline bool raftblk_openers_may_write(const struct raftblk_openers *o, bool held)
{
	return held || o->most;
}

#endif /* RAFTBLK_OPENERS_H */
