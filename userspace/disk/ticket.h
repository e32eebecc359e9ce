/* SPDX-License-Identifier: GPL-2.0 */
/* The files of a client: its ticket, and its key until it has a ticket. */
#ifndef RAFTBLK_TOOL_TICKET_H
#define RAFTBLK_TOOL_TICKET_H

#include <glob.h>

#include "../../kernel/core/format/clients.h"
#include "etc.h"

/* On the root filesystem, because raftblk-generator looks for them. */
#define TICKETS		ETC

/* A ticket has the client's private key.  __ticket_erase erases it with the scope. */
void ticket_erase(struct raftblk_disk_ticket *t);
#define __ticket_erase	__attribute__((cleanup(ticket_erase)))

/* Is there a file for the volume @name, even a damaged one? */
bool ticket_exists(const char *name);

/* Was it last used by another machine or installation?  One of release 0.2 does not say. */
bool ticket_is_foreign(const char *name);

/* Does the file lack a change of the members that @t has? */
bool ticket_is_behind(const struct raftblk_disk_ticket *t);

struct ticket_iter {
	glob_t files;
	size_t next;
};

/* The name of the next volume that has one, or NULL.  Begin with zeros, and go on to the end. */
const char *ticket_next(struct ticket_iter *all);

/* Find the ticket of the volume with this UUID.  Erase @t. */
bool ticket_find(const u8 *uuid, struct raftblk_disk_ticket *t);

/* These return EXIT_OK, or an exit code after an error message.  What they write is durable. */

/* Erase @t. */
int ticket_load(const char *name, struct raftblk_disk_ticket *t);

/*
 * Get the private key with which this machine attaches to a volume.  The first call makes it.  A
 * token serves only the first key that uses it, so the key has to outlast an interruption.
 */
int ticket_key(const u8 *uuid, u8 *private_key);

/* Store the answer to ATTACH, which has the key from now on.  It belongs to this machine. */
int ticket_store(struct raftblk_disk_ticket *t);

/*
 * Store a newer view, and that the ticket belongs to this machine.  This does nothing if the file
 * is gone, or is that of another client.
 */
int ticket_renew(struct raftblk_disk_ticket *t);

int ticket_delete(const char *name);

#endif /* RAFTBLK_TOOL_TICKET_H */
