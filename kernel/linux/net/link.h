/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A group's part of the network code: its peers, and how connections to them are made.
 *
 * This code runs in the group's worker (established connections), in work items (connecting,
 * sending, receiving, and the handshake of accepted connections), in socket callbacks (softirq),
 * and in the callers of raftblk_net_start() and raftblk_net_stop().
 *
 * Lock order (socket callbacks take only sk_callback_lock):
 *	listeners_lock (listen.c)
 *	  sockset.lock
 *	    socket lock
 *	      sk_callback_lock
 *	conn->pump.lock
 *	  socket lock, or the lock of an engine (gcm.c)
 *	listener->lock
 *	  net->lock
 */
#ifndef RAFTBLK_LINK_H
#define RAFTBLK_LINK_H

#include <linux/kref.h>
#include <linux/ratelimit.h>
#include <linux/spinlock.h>

#include "../base/task.h"
#include "conn.h"
#include "net.h"
#include "sock.h"

struct raftblk_auth;
struct raftblk_link;
struct raftblk_listener;
struct raftblk_group;

/*
 * More than there can be peers, because the link of a peer that has left is still in use until the
 * last attempt to connect to it has ended.
 */
#define RAFTBLK_LINKS	(2 * RAFTBLK_MAX_MEMBERS)

/**
 * struct raftblk_dial - attempts to make one connection
 * @sock: NULL, or the socket of an attempt that has no answer yet.  Only the work uses it, like
 *	the next two
 * @addr, @since: where this attempt goes, and when it began, in jiffies
 * @busy: the work is queued or running; protected by net->lock, like the fields below
 * @backoff_ms: upper bound of the last delay, 0 if there was none
 * @absent: this is the client of a shard, and the last answer was that the machine has no copy
 * @there: the next attempt goes to link->place, where the peer was last met, not to the address in
 *	the configuration
 */
struct raftblk_dial {
	struct delayed_work work;
	struct raftblk_link *link;
	u8 role;
	struct socket *sock;
	struct raftblk_addr addr;
	unsigned long since;
	bool busy;
	u32 backoff_ms;
	bool absent;
	bool there;
};

/**
 * struct raftblk_link - a peer and the two connections to it
 * @id: node id of the peer; 0: this link is free
 * @dials: this member has the higher id, so it connects to the peer, and tries until it succeeds
 * @knocks: this member has the lower id, but tries to connect once, see raftblk_dial_knock()
 * @unlisted: this is the client of a shard that lists no copy on the peer.  Needs no lock
 * @incarnation, @addr: the peer's incarnation and configured address.  The address of a peer that
 *	has just joined may be unknown, see raftblk_net_admit()
 * @place: where the peer runs, according to the newest greeting that was accepted
 * @refused: sender of the last greeting that was not accepted.  It may be another machine that runs
 *	as the same peer
 * @knock_at: when to set @knocks if the peer has not connected by then, in jiffies
 * @knock: the peer's greeting from a handshake that led to no connection, until the worker reads
 *	it.  If its life is 0, there is none
 * @last_error: why the last attempt to connect failed or the last connection ended, -errno
 * @told: 0, or what the kernel log has said about the peer's version or key since it last
 *	connected, -errno
 * @needs_release: 0, or the release that the peer asked for when it last refused this member
 * @dial: attempts to make the control and the data connection
 * @conn: control and data connection, or NULL
 * @seen: bit mask of the roles that were connected before
 * @stat: counters of all connections so far
 * @log_limit: limits the messages about this peer in the kernel log
 *
 * The worker changes @id, @dials, @incarnation, @addr and @place under net->lock, and may read them
 * without it.  net->lock protects @knocks, @knock, @last_error, @told and @needs_release.  Only the
 * worker uses @refused, @knock_at, @conn, @seen and @stat.
 */
struct raftblk_link {
	struct raftblk_net *net;
	u32 id;
	bool dials;
	bool knocks;
	bool unlisted;
	u8 incarnation[16];
	struct raftblk_addr addr;
	struct raftblk_place place;
	struct raftblk_place refused;
	unsigned long knock_at;
	struct raftblk_greeting knock;
	int last_error;
	int told;
	u32 needs_release;
	struct raftblk_dial dial[2];
	struct raftblk_conn *conn[2];
	u8 seen;
	struct raftblk_net_stat stat;
	struct ratelimit_state log_limit;
};

/**
 * struct raftblk_visitor - a client that is connected, or was
 * @life: of the connections
 * @addr: where it came from; protected by net->lock
 */
struct raftblk_visitor {
	u32 id;
	struct raftblk_addr addr;
	u64 life;
	struct raftblk_conn *conn[2];
};

/* The kernel log has a line about the refusal with this hash, which holds for a while. */
struct raftblk_logged {
	u32 what;
	u64 until;
};

/**
 * struct raftblk_net - a group's part of the network code
 * @kref: held by the group (from start to stop), and by each handshake that has found this struct
 * @grp: the group.  The worker, callbacks, dials and handshakes may use it until
 *	raftblk_net_stop() has ended
 * @offers: the features that this node has
 * @listener: NULL if the member has no address
 * @in_listener: in listener->nets; protected by listener->lock
 * @guests: sockets that are connecting, or in a handshake for this volume
 * @lock: protects the fields from @stopping to @knocked, and parts of struct raftblk_link
 * @stopping: no more attempts to connect begin, and nothing is added to @incoming
 * @incoming: authenticated connections for the worker, at most one per peer and role
 * @config: copy of the configuration in force, for handshakes
 * @settled: @config is committed, so a former member that is not in @config has left for good
 * @needs: copy of the features that a peer must have, for handshakes
 * @here: this member's address and life (a number that changes with each start), for greetings
 * @refusal: the last ones
 * @knocked: the worker has not yet read the @knock of some link
 * @moved: some connections may be out of date, see raftblk_link_is_current()
 * @led: this member was the leader when the worker last looked
 * @elsewhere: if this member was started later on another machine, the address of that machine;
 *	else its family is 0
 * @link: peers; only the first @nr_links were ever used
 * @config_gen: raft.config_gen when each member got its link; 0: there was no free link for one
 * @roster: version of the replica's roster when the connections were last checked
 * @searches: see struct raftblk_outside
 * @visitor: only the first @nr_visitors were ever used
 * @visitor_turn: who is read first; @visitor_stat: counters of all
 *
 * Only the worker uses @moved and the fields after it, except for @link.
 */
struct raftblk_net {
	struct kref kref;
	struct raftblk_group *grp;
	u64 offers;
	struct raftblk_listener *listener;
	struct list_head in_listener;
	struct raftblk_sockset guests;

	spinlock_t lock;	/* see above */
	bool stopping;
	struct list_head incoming;
	struct raftblk_config config;
	bool settled;
	u64 needs;
	struct raftblk_place here;
	struct raftblk_logged refusal[16];
	bool knocked;

	bool moved;
	bool led;
	struct raftblk_addr elsewhere;
	struct raftblk_link link[RAFTBLK_LINKS];
	u32 nr_links;
	u32 config_gen;
	u64 roster;
	u32 searches;
	struct raftblk_visitor visitor[RAFTBLK_USER_ROWS];
	u32 nr_visitors;
	u32 visitor_turn;
	struct raftblk_net_stat visitor_stat;
};

/* net.c */

void raftblk_net_put(struct raftblk_net *net);

/**
 * raftblk_net_add() - give a connection to the worker
 * @sock: socket after the handshake.  This function always takes it over, even on failure
 * @dial: the dial that made the connection, or NULL.  On success, its @busy is false
 *
 * The caller has removed the socket from net->guests, and holds a reference to @net or runs as one
 * of its dials.  Return: 0 or -errno.
 */
int raftblk_net_add(struct raftblk_net *net, struct socket *sock,
		    const struct raftblk_handshake *h, struct raftblk_dial *dial);

/**
 * raftblk_net_admit() - server: may the peer connect to this member?
 *
 * A peer that is not in this member's configuration may have joined while this member was away.  So
 * accept the peer if it is trusted, and a higher id than all that this member knows.  Otherwise
 * the two could not elect a leader together, although they may be a majority.
 *
 * Return: 0: yes.  -EIDRM: the peer was removed from the volume for good.  -EAGAIN: the peer is not
 * in our configuration, but that may change.  -ESTALE: the peer is a member, but has another disk.
 * -EREMCHG: the peer wants to reach another member.  -EINVAL: the peer's id is not above ours, so
 * this side has to connect.  -EPROTONOSUPPORT: the peer lacks a feature of the volume.
 * -EINPROGRESS: the peer has left and its key is gone, but a later configuration is not committed.
 * Hang up without a verdict, because that would blame the key.  The peer calls again.
 */
int raftblk_net_admit(struct raftblk_net *net, const struct raftblk_handshake *h);

/* Fill in what the handshake says about this side.  @h->peer_id and so on are set. */
void raftblk_net_greet(struct raftblk_net *net, struct raftblk_handshake *h);

/* A handshake has led to no connection.  Pass the peer's greeting, if it came, to the worker. */
void raftblk_net_knocked(struct raftblk_net *net, const struct raftblk_handshake *h);

/* trust.c */

/* Fill in this side's identity and secrets, for raftblk_net_greet(). */
void raftblk_trust_prepare(struct raftblk_group *grp, struct raftblk_handshake *h);

/* As raftblk_net_admit(), for a client. */
int raftblk_trust_admit_client(struct raftblk_group *grp, const struct raftblk_handshake *h);

/* Worker: would the peer be let in now?  And would the connection be made like this? */
bool raftblk_conn_is_trusted(const struct raftblk_conn *conn);
bool raftblk_conn_is_current(const struct raftblk_conn *conn);

/* Worker: use the replica's keyring for handshakes, and notice if it trusts fewer peers. */
void raftblk_net_follow_keys(struct raftblk_net *net);

/* visitor.c; worker only */

struct raftblk_visitor *raftblk_visitor_find(struct raftblk_net *net, u32 id);
/* Take over a new connection of a client, or close it. */
void raftblk_visitor_take(struct raftblk_net *net, struct raftblk_conn *conn);
/* Drop the connections that are out of date, or @all. */
void raftblk_visitors_tidy(struct raftblk_net *net, bool all);
/* Return true if there may be more to read. */
bool raftblk_visitors_receive(struct raftblk_net *net, u32 role, s64 *budget);
void raftblk_visitors_flush(struct raftblk_net *net, u32 role);

/* link.c; worker only */

/* Return the link of peer @id, or NULL. */
struct raftblk_link *raftblk_link_find(struct raftblk_net *net, u32 id);

/* Return a free link whose former peer is no longer being dialled, or NULL. */
struct raftblk_link *raftblk_link_unused(struct raftblk_net *net);

/* Use this link for member @m, or update it if it is used for @m already. */
void raftblk_link_set(struct raftblk_link *link, const struct raftblk_member *m);

/* Close the connections to a peer that is no longer needed, and free its link. */
void raftblk_link_clear(struct raftblk_link *link);

/* Act on the peer's greeting.  Return false if one of the two sides does not accept the other. */
bool raftblk_link_greeted(struct raftblk_link *link, const struct raftblk_greeting *g);

/* Is the connection still valid?  Not if it would not be made like this now. */
bool raftblk_link_is_current(const struct raftblk_link *link, const struct raftblk_conn *conn);

/* The peer should dial this member but does not.  Connect once; net_knock() repeats this. */
void raftblk_link_knock(struct raftblk_link *link);

/* Drop a connection because of @err.  The side that dials tries again. */
void raftblk_link_drop(struct raftblk_link *link, u32 role, int err);

/* A connection has failed.  Drop it, and the other one to that peer. */
void raftblk_link_fail(struct raftblk_link *link, u32 role, int err);

/* Take over a new connection, replacing an older one, or close it if it is not accepted. */
void raftblk_link_take(struct raftblk_net *net, struct raftblk_conn *conn);

/* dial.c */

void raftblk_dial_init(struct raftblk_dial *dial, struct raftblk_link *link, u8 role);
/* End the attempts, and wait for that.  The caller has set net->stopping. */
void raftblk_dial_stop(struct raftblk_dial *dial);

/* Worker: start dialling, if this side dials and has not started yet. */
void raftblk_dial_start(struct raftblk_dial *dial);

/*
 * Worker: start dialling after a pause, because a connection has ended.  The pause grows if one
 * connection after the other ends early.  @lived: how many jiffies the ended connection existed; 0
 * if it was not accepted.
 */
void raftblk_dial_again(struct raftblk_dial *dial, unsigned long lived);

/* Worker: end the pause before the next attempt. */
void raftblk_dial_hurry(struct raftblk_dial *dial);

/* Worker: connect once, although the peer should dial. */
void raftblk_dial_knock(struct raftblk_dial *dial);

/* answer.c */

/* Receive one question after the handshake, and answer it.  Blocks for at most a few seconds. */
void raftblk_answer(struct raftblk_net *net, struct raftblk_auth *a, bool may_wait);

/* listen.c */

/* Let peers find @net at the volume's address.  Return 0 or -errno.  May sleep. */
int raftblk_listen(struct raftblk_net *net, const struct raftblk_addr *addr);

/* Undo raftblk_listen().  After that, no new handshake can find @net.  May sleep. */
void raftblk_unlisten(struct raftblk_net *net);

#endif /* RAFTBLK_LINK_H */
