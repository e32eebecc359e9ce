/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Connections to the other members of a volume.
 *
 * Each pair of members has two TCP connections, control and data, which the member with the
 * higher node id dials.  Blocking steps (connect, handshake) run in work items.  An established
 * connection belongs to the group's worker, which never blocks on its socket.  Socket callbacks
 * only set a flag and wake the worker.  Large messages are sent by a work item, see pump.c.
 */
#ifndef RAFTBLK_NET_H
#define RAFTBLK_NET_H

#include "../../core/msg/wire.h"

struct raftblk_change;
struct raftblk_replica;
struct raftblk_copy;
struct raftblk_group;
struct netlink_ext_ack;

/*
 * Set grp->net, and listen for peers if this member has an address.  May sleep.  Return 0, or
 * -errno with a message in @extack.
 */
int raftblk_net_start(struct raftblk_group *grp, struct netlink_ext_ack *extack);

/*
 * Close every connection.  When this returns, grp->net is NULL, and no callback and no work item of
 * the network code uses the volume or kicks the worker.  Call this only after
 * raftblk_worker_quiesce(), so that the worker calls nothing marked "worker only" below.  May
 * sleep.  The worker itself must not call this.
 */
void raftblk_net_stop(struct raftblk_group *grp);

/*
 * Worker only: take over new connections, receive messages and pass them to
 * raftblk_replica_receive(), and send what fits into the sockets.  Return true if the limit
 * for one call was reached; then call it again.
 */
bool raftblk_net_work(struct raftblk_group *grp);

/*
 * Worker only: the machine was set back with its memory.  Close all connections, because their keys
 * would be used twice with the same nonces.
 */
void raftblk_net_resumed(struct raftblk_group *grp);

/* Any context, before that: the present connections of all groups send nothing from now on. */
void raftblk_net_silence(void);

/*
 * Worker only: to which members can a message be queued now?  Return the bits for raft_poll().  A
 * bit is 0 if there is no connection or its queue is full.
 */
u32 raftblk_net_ready(struct raftblk_group *grp);

/*
 * Worker only: queue a message, or drop it if there is no connection or no room.  In both cases,
 * this function takes over the caller's reference to m->payload.  A message that is queued gets
 * references of its own to the payloads of its entries.
 */
void raftblk_net_send(struct raftblk_group *grp, const struct raftblk_msg *m);

/*
 * Worker only: let the queued messages leave.  Call this once after several calls of
 * raftblk_net_send(), so that the messages share TCP segments.  If the members have changed, this
 * also connects to the new ones, and drops the connections to those that have left.
 */
void raftblk_net_flush(struct raftblk_group *grp);

/* Worker only: see "reaches" in struct raftblk_replica_params. */
bool raftblk_net_reaches(const struct raftblk_replica *rep, u32 id, u32 role);

/* Worker only: are there both connections to member @id? */
bool raftblk_net_is_connected(struct raftblk_group *grp, u32 id);

/* Worker only: does this member lead, or is it connected to the leader? */
bool raftblk_net_has_leader(struct raftblk_group *grp);

/* Worker only: warn that two machines run as node @id or, if @id is 0, as this member. */
void raftblk_net_tell_copy(struct raftblk_group *grp, u32 id);

/*
 * Worker only: return the address of the machine where this member was started again, later than
 * here.  If there is no such machine, the family of the address is 0.
 */
const struct raftblk_addr *raftblk_net_elsewhere(const struct raftblk_group *grp);

/* Worker only: change @c has ended with c->status.  Answer the tool that has asked for it. */
void raftblk_answer_changed(struct raftblk_copy *copy, struct raftblk_change *c);

/* The two connections to a peer, for status.  An address with family 0 is not set. */
struct raftblk_net_stat {
	bool connected[2];		/* control, data */
	bool encrypted;			/* all that are connected, and leave this machine */
	u64 tx_bytes, rx_bytes;
	u64 tx_msgs, rx_msgs;
	u64 reconnects;
	int last_error;			/* why the last connection or attempt failed, -errno */
	u32 needs_release;		/* 0, or the release that the peer has asked for */
	struct raftblk_addr runs_at;	/* where the peer runs, if not at its configured address */
	struct raftblk_addr copy_at;	/* address of a second machine that runs as this peer */
};

/* Worker only: fill @st for the peer @id. */
void raftblk_net_stat(struct raftblk_group *grp, u32 id, struct raftblk_net_stat *st);

/* Has the group encrypt=off, or the root that it borrows from? */
bool raftblk_net_is_plain(struct raftblk_group *grp);

#endif /* RAFTBLK_NET_H */
