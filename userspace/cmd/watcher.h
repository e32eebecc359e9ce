/* SPDX-License-Identifier: GPL-2.0 */
/* What watch, top, monitor and guard share: a look at the volumes whenever something happens. */
#ifndef RAFTBLK_TOOL_WATCHER_H
#define RAFTBLK_TOOL_WATCHER_H

#include "../service/fstab.h"
#include "../view/health.h"
#include "../view/news.h"
#include "args.h"

#define LOOK_MS		1000

/*
 * Call @look with the volumes now, at every event and every @ms, until it returns something else
 * than EXIT_OK.  @all: also with the copies of pools that have no device
 */
int watch(struct target *t, const struct args *a, bool all, unsigned int ms,
	  int (*look)(const struct args *a, struct nl_volume *volumes));

/**
 * struct watched - a volume that monitor or guard has seen
 * @told: what was last reported
 * @advice: what was last said about the next boot
 */
struct watched {
	struct watched *next;
	char name[32];
	struct news told;
	char advice[FSTAB_ADVICE];
};

/* Return the volume; a new one counts as OK so far. */
struct watched *watched_find(const char *name);

#endif /* RAFTBLK_TOOL_WATCHER_H */
