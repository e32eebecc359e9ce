/* SPDX-License-Identifier: GPL-2.0 */
/* Setting up the replica of a client, as lower/load.h does for a member. */
#ifndef RAFTBLK_RUN_CLIENT_H
#define RAFTBLK_RUN_CLIENT_H

struct netlink_ext_ack;
struct raftblk_disk_ticket;
struct raftblk_volume;

/* Set the cluster's ticket and vol->super.  Return 0, or -errno with a message in @extack. */
int raftblk_client_take_ticket(struct raftblk_volume *vol, const void *ticket,
			       struct netlink_ext_ack *extack);

/* Set vol->super for the client of @shard.  vol->cluster is set. */
void raftblk_client_of_shard(struct raftblk_volume *vol, unsigned int shard);

/* Set up vol->client after one of the above.  Return 0 or -errno. */
int raftblk_client_load(struct raftblk_volume *vol);

#endif /* RAFTBLK_RUN_CLIENT_H */
