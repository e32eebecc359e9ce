/* SPDX-License-Identifier: GPL-2.0 */
/* The list of clients, and the ticket that each of them keeps. */
#ifndef RAFTBLK_CLIENTS_H
#define RAFTBLK_CLIENTS_H

#include "meta.h"

/*
 * Is this a client's name, padded with NULs to RAFTBLK_NAME_LEN?  It has letters, digits and ".-_",
 * and begins with a letter, so that it cannot be taken for a node id.
 */
bool raftblk_client_name_ok(const char *name);

/* The list in @s, or an empty one. */
const struct raftblk_disk_clients *raftblk_sections_clients(const struct raftblk_sections *s);

/* The client with this id, name or token, or NULL. */
const struct raftblk_disk_client *raftblk_client_by_id(const struct raftblk_disk_clients *all,
						       u32 id);
const struct raftblk_disk_client *raftblk_client_by_name(const struct raftblk_disk_clients *all,
							 const char *name);
const struct raftblk_disk_client *raftblk_client_by_token(const struct raftblk_disk_clients *all,
							  const u8 *token);

/* Was client @id removed?  That is final, because ids are not used again. */
bool raftblk_client_has_left(const struct raftblk_disk_clients *all, u32 id);

/* Decode the configuration of a view to @config.  Return 0, or -EPROTO if @v is not valid. */
int raftblk_view_decode(const struct raftblk_disk_view *v, struct raftblk_config *config);

/* Set the magic number and the CRC. */
void raftblk_ticket_seal(struct raftblk_disk_ticket *t);

/*
 * Check a ticket.  Fill in @s as for a member without a disk, with the secrets for handshakes, and
 * @config.  Return 0, -ENODATA if this is no ticket, or -EBADMSG if it is damaged.
 */
int raftblk_ticket_decode(const struct raftblk_disk_ticket *t, struct raftblk_super *s,
			  struct raftblk_config *config);

/* Give the keyring of a client what @v says.  It has no secrets, and its version stays 0. */
void raftblk_view_keys(const struct raftblk_disk_view *v, struct raftblk_disk_keys *k);

#endif /* RAFTBLK_CLIENTS_H */
