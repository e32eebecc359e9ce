/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The host names that the machines of a pool have reported.  Each machine caches them in a file in
 * /run, so naming a machine needs neither root nor a majority.  The pool's names.c fills it.
 */
#ifndef RAFTBLK_TOOL_HOSTNAMES_H
#define RAFTBLK_TOOL_HOSTNAMES_H

#include "../lib/address.h"
#include "spec_gen.h"

#define HOSTNAME_UNUSABLE	"-"

/**
 * struct hostname - what a machine calls itself
 * @machine, @ip: its node id in the pool, and its address
 * @name: one that hostname_is_usable() accepts, or HOSTNAME_UNUSABLE
 * @shown: /etc/hosts lacks @ip, and @name is usable and fits no other machine or client
 */
struct hostname {
	u32 machine;
	char ip[ADDRESS_BYTES];
	char name[ADDRESS_HOST];
	bool shown;
};

/* Can @name be typed as it is, and be taken for no node id, address, option or keyword? */
bool hostname_is_usable(const char *name);

/* Return false if the name of @machine is not known. */
bool hostname_of(const char *pool, u32 machine, struct hostname *found);

/* The same for a member of any volume.  Its address has to fit too. */
bool hostname_find(struct nl_volume *vol, struct nl_member *m, struct hostname *found);

/* If this fails, no name is known afterwards. */
void hostnames_store(const char *pool, const struct hostname *all, u32 nr);

#endif /* RAFTBLK_TOOL_HOSTNAMES_H */
