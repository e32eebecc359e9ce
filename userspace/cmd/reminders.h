/* SPDX-License-Identifier: GPL-2.0 */
/* Troubles that leave the state of a volume as it is, so that only a mail can tell of them. */
#ifndef RAFTBLK_TOOL_REMINDERS_H
#define RAFTBLK_TOOL_REMINDERS_H

#include "../view/health.h"

enum {
	REMIND_SNAPSHOTS, REMIND_BACKUPS, REMIND_COMPARISONS, REMIND_DISKS, REMIND_ALONE, REMINDERS
};

/* @volume: the first volume or pool that has this trouble, or NULL */
struct reminder {
	const struct nl_volume *volume;
	const char *subject;
	const char *next;
	char why[HEALTH_TEXT];
};

/* Return false if the module does not answer. */
bool reminders_find(struct nl_volume *volumes, struct reminder found[REMINDERS]);

#endif /* RAFTBLK_TOOL_REMINDERS_H */
