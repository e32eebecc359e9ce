/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The way out of a member, as a series of steps that follows from a label.  A step leaves its
 * source as it is, so it can be done again until the labels count it.  The next step may overwrite
 * that source.  Labels on disks count these steps, so the series must never change.
 */
#ifndef RAFTBLK_TOOL_WAY_H
#define RAFTBLK_TOOL_WAY_H

#include "head.h"

/* A copy, in bytes */
struct step {
	u64 from, to, len;
};

/**
 * struct way - a position between two steps
 * @steps, @bytes: how much lies before it
 * @placed: the data from here on is one front too far up
 * @head: where the head waits
 */
struct way {
	const struct head_label *label;
	u64 steps, bytes;
	u64 placed, head;
};

/* The position after that many @steps, or the end. */
struct way way_at(const struct head_label *l, u64 steps);

/* Get the next step, and go past it.  Return false at the end. */
bool way_next(struct way *w, struct step *s);

/* What is zeroed after the last step; it has no source. */
struct step way_rest(const struct head_label *l);

/*
 * For a label that may be behind: count its next step if that must not be done again.  Return how
 * many bytes are wrong if the step was not done after all; 0 if the data proves it.
 */
u64 way_catch_up(const struct device *dev, struct head_label *l);

#endif /* RAFTBLK_TOOL_WAY_H */
