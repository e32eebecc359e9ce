/* SPDX-License-Identifier: GPL-2.0 */
/* The volumes that this machine uses as a client. */
#ifndef RAFTBLK_TOOL_ATTACHED_H
#define RAFTBLK_TOOL_ATTACHED_H

#include "../module/nl.h"

/* Has this machine a ticket for the volume @name, which is not up? */
bool attached_is_down(struct nl *nl, const char *name);

/* Start or stop the unit of the volume; see systemd_follow(). */
void attached_follow(const char *name, bool up);

/*
 * Print what is wrong with the tickets, or with that of the volume @only.  Return EXIT_FAULT if one
 * is of another machine.
 */
int attached_tell(struct nl *nl, const char *only);

/* The others return EXIT_OK, or an exit code after an error message. */

/* Refuse a ticket of another machine. */
int attached_refuse_copy(const char *name);

/* Make such a ticket this machine's.  Ask first, unless @yes. */
int attached_take_over(const char *name, bool yes);

/* Bring the volume up from its ticket, unless it is up, and say so. */
int attached_up(struct nl *nl, const char *name);

/* The same for all tickets.  Add their number to @tried. */
int attached_up_all(struct nl *nl, int *tried);

/* If this machine is a client of the volume, store the members that the module knows now. */
int attached_renew(struct nl *nl, const char *volume);

/* Refuse if this machine is a client of @vol, because what follows needs a member. */
int attached_refuse(struct nl_volume *vol);

/* Refuse to become a member of the volume with this UUID if this machine is its client. */
int attached_refuse_join(const u8 *uuid);

#endif /* RAFTBLK_TOOL_ATTACHED_H */
