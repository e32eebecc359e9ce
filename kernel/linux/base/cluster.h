/* SPDX-License-Identifier: GPL-2.0 */
/* What this machine knows of the other machines, and of their keys. */
#ifndef RAFTBLK_CLUSTER_H
#define RAFTBLK_CLUSTER_H

#include <linux/spinlock.h>

#include "../../core/format/clients.h"
#include "../../core/initiator/initiator.h"

struct raftblk_volume;

/**
 * struct raftblk_cluster - a plain volume or a root has one, and shards use that of their root
 * @self: this machine's id, secrets and port
 * @lock: protects the fields below.  Only the worker of the group that has it writes them
 * @keys, @clients, @roster: copies of those in the core
 * @ticket: NULL unless the machine is a client.  Only its view changes
 */
struct raftblk_cluster {
	const struct raftblk_super *self;
	spinlock_t lock;	/* see above */
	struct raftblk_disk_keys keys;
	struct raftblk_disk_clients clients;
	struct raftblk_roster roster;
	struct raftblk_disk_ticket *ticket;
};

struct raftblk_cluster *raftblk_cluster_alloc(const struct raftblk_super *self);
void raftblk_cluster_free(struct raftblk_cluster *c);
/* Worker, or before it starts: let other tasks see the core's keyring, clients and roster. */
void raftblk_keys_publish(struct raftblk_volume *vol);
/* A shard's worker, or before it starts: take the root's roster.  Return true if it is new. */
bool raftblk_roster_fetch(struct raftblk_volume *vol);
/* Get this machine's secrets, with that keyring.  The caller erases them. */
void raftblk_keys_get(struct raftblk_cluster *c, struct raftblk_secrets *s);

#endif /* RAFTBLK_CLUSTER_H */
