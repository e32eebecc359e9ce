/* SPDX-License-Identifier: GPL-2.0 */
/* A volume's list of clients: looking them up, and asking the leader to change it. */
#ifndef RAFTBLK_TOOL_CLIENTS_H
#define RAFTBLK_TOOL_CLIENTS_H

#include "../lib/token.h"
#include "../module/target.h"

/* The client with this id, or NULL.  Only a member knows the clients. */
struct nl_client *clients_find(struct nl_volume *vol, u64 id);

/* These return EXIT_OK, or an exit code after an error message. */

/* Add a client with a valid @name.  Erase its @token. */
int clients_add(const struct target *t, const char *name, struct token *token);

/* After EXIT_OK, no write of the client takes effect.  With shards, it may be gone already. */
int clients_remove(const struct target *t, u32 id);

#endif /* RAFTBLK_TOOL_CLIENTS_H */
