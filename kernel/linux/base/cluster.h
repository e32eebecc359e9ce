/* SPDX-License-Identifier: GPL-2.0 */
/* What this machine knows of the other machines, and of their keys. */
#ifndef RAFTBLK_CLUSTER_H
#define RAFTBLK_CLUSTER_H

#include <linux/spinlock.h>

#include "../../core/format/clients.h"
#include "../../core/initiator/initiator.h"

struct raftblk_group;

/**
 * struct raftblk_cluster - all groups of a volume use it, and all volumes of a pool
 * @self: this machine's id, secrets and port
 * @is_client: this machine has a @ticket, not a disk
 * @lock: protects the fields below.  Only the root's worker writes them
 * @keys, @clients, @roster: copies of those in the core
 * @ticket: only its view changes
 */
struct raftblk_cluster {
	const struct raftblk_super *self;
	bool is_client;
	spinlock_t lock;	/* see above */
	struct raftblk_disk_keys keys;
	struct raftblk_disk_clients clients;
	struct raftblk_roster roster;
	struct raftblk_disk_ticket ticket;
};

struct raftblk_cluster *raftblk_cluster_alloc(const struct raftblk_super *self);
/* The root's worker, or before it starts: let other tasks see keyring, clients and roster. */
void raftblk_keys_publish(struct raftblk_group *grp);
/* The worker of a group that borrows, or before it starts.  Return true if the roster is new. */
bool raftblk_roster_fetch(struct raftblk_group *grp);
/* Get this machine's secrets, with that keyring.  The caller erases them. */
void raftblk_keys_get(struct raftblk_cluster *c, struct raftblk_secrets *s);

#endif /* RAFTBLK_CLUSTER_H */
