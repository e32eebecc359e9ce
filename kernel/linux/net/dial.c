// SPDX-License-Identifier: GPL-2.0
/* Connecting to peers.  Attempts are repeated only if the peer has the lower node id. */
#include <linux/random.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/sock.h>

#include "../base/queue.h"
#include "../base/task.h"
#include "../base/group.h"
#include "auth.h"
#include "link.h"

#define BACKOFF_MIN_MS	50
#define BACKOFF_MAX_MS	2000
/* The same for a machine on which no copy of the shard is up.  It may be about to come up. */
#define ABSENT_MIN_MS	4000
#define ABSENT_MAX_MS	8000
#define UNLISTED_MAX_MS	600000	/* the shard says that the machine has none */

/*
 * A member that has just started waits up to RAFT_RECALL_NS (4 s) for its peers.  In this time,
 * each peer that is up must be able to connect and to say what the member had acknowledged.  In the
 * worst case, a peer began to connect 1 s before the member was up, so both SYNs of that attempt
 * (at 0 s and 1 s) were lost.  The attempt ends after RAFTBLK_CONNECT_TIMEOUT_MS (2 s).  The next
 * one begins up to BACKOFF_MAX_MS (2 s) later, when the member has been up for 3 s.  So 1 s is left
 * for the handshake.
 */
static_assert(RAFT_RECALL_NS >=
	      (RAFTBLK_CONNECT_TIMEOUT_MS + BACKOFF_MAX_MS) * RAFTBLK_NSEC_PER_MSEC);

/* RAFT_LATE_TIMES must allow for greetings that are as old as the longest handshake when read. */
static_assert(RAFT_LATE_TIMES * RAFT_ELECTION_NS >
	      RAFTBLK_AUTH_TIMEOUT / HZ * RAFTBLK_NSEC_PER_SEC);

/* The longest time between two looks at a socket that waits for an answer. */
#define LOOK_MAX	(HZ / 10)

/* If a connection ends sooner than this, the delay before the next attempt grows. */
#define LIVED_LONG	(2 * HZ)

/* Half of the delay is random, so that members do not try at the same time again and again. */
static unsigned long dial_delay(struct raftblk_dial *dial)
{
	u32 ms, longest = READ_ONCE(dial->link->unlisted) ? UNLISTED_MAX_MS : ABSENT_MAX_MS;

	dial->backoff_ms = dial->absent ?
			   clamp_t(u32, dial->backoff_ms * 4, ABSENT_MIN_MS, longest) :
			   clamp_t(u32, dial->backoff_ms * 2, BACKOFF_MIN_MS, BACKOFF_MAX_MS);
	ms = dial->backoff_ms / 2;
	return msecs_to_jiffies(ms + get_random_u32() % (ms + 1));
}

static void dial_hang_up(struct raftblk_dial *dial)
{
	if (dial->sock)
		raftblk_sock_abort(dial->sock);
	dial->sock = NULL;
}

/*
 * Begin to connect dial->sock, or see how that has gone on.  Do not wait for the answer.  A
 * workqueue has only a few hundred places, and just one when memory is short.  The volumes of a
 * machine that is silent would take them all, and keep others from connecting.
 */
static int dial_connect(struct raftblk_dial *dial)
{
	int err;

	if (!dial->sock) {
		err = raftblk_sock_for(&dial->link->net->grp->super.listen, &dial->addr, true,
				       &dial->sock);
		if (err)
			return err;
		dial->since = jiffies;
	}
	err = raftblk_sock_connect(dial->sock, &dial->addr, false);
	if (err == -EINPROGRESS &&
	    jiffies - dial->since >= msecs_to_jiffies(RAFTBLK_CONNECT_TIMEOUT_MS))
		return -ETIMEDOUT;
	return err;
}

/* Look again soon, and then less and less often. */
static void dial_look_later(struct raftblk_dial *dial)
{
	unsigned long delay = clamp_t(unsigned long, (jiffies - dial->since) / 4, 1, LOOK_MAX);

	queue_delayed_work(raftblk_wq[RAFTBLK_WQ_NET], &dial->work, delay);
}

/* The peer has hung up without an answer.  Does it run the first release? */
static bool dial_finds_format0(struct raftblk_net *net, struct raftblk_auth *a,
			       const struct raftblk_addr *addr)
{
	struct raftblk_sockref ref;
	struct socket *sock;
	bool found = false;

	if (raftblk_sock_for(&net->grp->super.listen, addr, true, &sock))
		return false;
	if (!raftblk_sockset_add(&net->guests, &ref, sock)) {
		found = !raftblk_sock_connect(sock, addr, true) && raftblk_auth_is_format0(a, sock);
		raftblk_sockset_del(&net->guests, &ref);
	}
	raftblk_sock_abort(sock);
	return found;
}

/* dial->sock is connected, so do the handshake.  On success the worker gets the connection. */
static int dial_greet(struct raftblk_dial *dial, struct raftblk_auth *a)
{
	struct raftblk_net *net = dial->link->net;
	struct raftblk_group *grp = net->grp;
	struct raftblk_handshake *h = &a->line.h;
	struct socket *sock = dial->sock;
	struct raftblk_sockref ref;
	int err;

	err = raftblk_sockset_add(&net->guests, &ref, sock);
	if (err)
		return err;
	dial->sock = NULL;
	raftblk_auth_begin(a, sock);
	h->role = dial->role;
	raftblk_net_greet(net, h);
	err = raftblk_loop_connect(a);
	if (err == -EIDRM)
		raftblk_group_was_removed(grp);
	else if (err)
		raftblk_net_knocked(net, h);
	/* raftblk_net_stop() must not find the socket after it was released or passed on. */
	raftblk_sockset_del(&net->guests, &ref);
	if (!err)
		return raftblk_net_add(net, sock, h, dial);
	raftblk_sock_abort(sock);
	if (err == -ECONNRESET && !h->version && !raftblk_handshake_borrows(h) && !h->by_client &&
	    dial_finds_format0(net, a, &dial->addr))
		return -EPROTOTYPE;
	return err;
}

/* If @err is about the peer's version or key, say so in the log, only once.  Under net->lock. */
static void dial_tell(struct raftblk_link *link, int err)
{
	const struct raftblk_group *grp = link->net->grp;
	char names[RAFTBLK_FEATURES_TEXT];
	u64 needs = link->net->needs;

	if (!link->id)		/* the link was cleared during the handshake */
		return;
	/* The root speaks for its shards.  A member learns a new client's key a moment late. */
	if (err == link->told || raftblk_group_borrows(grp) ||
	    (grp->vol->cluster->is_client && err == -EKEYREVOKED))
		return;
	if (err == -EPROTOTYPE)
		grp_warn(grp, "node %u runs the first release of raftblk, which cannot talk to later ones. On that machine, take the volume down, install this version, restart, and run 'raftblk convert DEV'\n",
			 link->id);
	else if (err == -ENOPKG)
		grp_warn(grp, "node %u is not connected, because its module lacks features of this volume (%s); install raftblk " RAFTBLK_RELEASE_FORMAT " or newer there, and restart it\n",
			 link->id, raftblk_features_text(needs, names),
			 RAFTBLK_RELEASE_PARTS(raftblk_features_release(needs)));
	else if (err == -EPROTONOSUPPORT && link->needs_release)
		grp_warn(grp, "node %u refuses this member, because the volume needs raftblk " RAFTBLK_RELEASE_FORMAT " or newer; install that here, and restart\n",
			 link->id, RAFTBLK_RELEASE_PARTS(link->needs_release));
	else if (err == -EPROTONOSUPPORT)
		grp_warn(grp, "node %u runs another version of raftblk, so it is not connected; 'raftblk status %s' says what to do\n",
			 link->id, grp->super.name);
	else if (err == -EKEYREJECTED)
		grp_warn(grp, "refused the machine at the address of node %u, because it does not have that member's key; 'raftblk status %s' says what to do\n",
			 link->id, grp->super.name);
	else if (err == -EKEYREVOKED)
		grp_warn(grp, "node %u does not know this member's key; 'raftblk status %s' says what to do\n",
			 link->id, grp->super.name);
	else if (err == -EBADMSG)
		grp_warn(grp, "the connection to node %u was closed because a message arrived damaged; if this repeats, check the network, and who can change packets on it\n",
			 link->id);
	else
		return;
	link->told = err;
}

static void dial_work(struct work_struct *work)
{
	struct raftblk_dial *dial = container_of(work, struct raftblk_dial, work.work);
	unsigned int noreclaim = memalloc_noreclaim_save();
	struct raftblk_link *link = dial->link;
	struct raftblk_net *net = link->net;
	u8 incarnation[sizeof(link->incarnation)];
	struct raftblk_auth *a = NULL;
	u32 id, needs_release;
	bool wanted, met;
	int err;

	spin_lock(&net->lock);
	id = link->id;
	memcpy(incarnation, link->incarnation, sizeof(incarnation));
	wanted = (link->dials || link->knocks || (dial->sock && id)) && !net->stopping;
	link->knocks = false;
	if (!dial->sock)
		dial->addr = dial->there && link->place.life ? link->place.addr : link->addr;
	spin_unlock(&net->lock);

	err = wanted ? dial_connect(dial) : -ECANCELED;
	if (err == -EINPROGRESS) {
		dial_look_later(dial);
		goto out;
	}
	if (!err) {
		a = kzalloc(sizeof(*a), GFP_NOIO);
		err = -ENOMEM;
	}
	if (a) {
		a->line.h.peer_id = id;
		memcpy(a->line.h.peer_incarnation, incarnation, sizeof(incarnation));
		err = dial_greet(dial, a);
	}
	needs_release = a ? a->line.h.needs_release : 0;
	met = a;
	kfree_sensitive(a);
	if (!err)
		goto out;	/* raftblk_net_add() has cleared dial->busy */

	dial_hang_up(dial);
	spin_lock(&net->lock);
	/* Take turns between the configured address and the one where the peer was last met. */
	dial->there = !raftblk_addr_same(&dial->addr, &link->place.addr);
	/* A machine that is down has no copy either, if it had none. */
	dial->absent = raftblk_group_borrows(net->grp) && !raftblk_group_is_copy(net->grp) &&
		       (err == -ENOENT || (dial->absent && !met));
	link->needs_release = needs_release;
	dial_tell(link, err);
	if (err != -EINVAL)	/* then the peer connects, and may have done so already */
		link->last_error = err;
	if (link->dials && !net->stopping)
		queue_delayed_work(raftblk_wq[RAFTBLK_WQ_NET], &dial->work, dial_delay(dial));
	else
		dial->busy = false;
	spin_unlock(&net->lock);
out:
	memalloc_noreclaim_restore(noreclaim);
}

void raftblk_dial_init(struct raftblk_dial *dial, struct raftblk_link *link, u8 role)
{
	INIT_DELAYED_WORK(&dial->work, dial_work);
	dial->link = link;
	dial->role = role;
}

void raftblk_dial_stop(struct raftblk_dial *dial)
{
	unsigned int noreclaim;

	cancel_delayed_work_sync(&dial->work);
	noreclaim = memalloc_noreclaim_save();
	dial_hang_up(dial);
	memalloc_noreclaim_restore(noreclaim);
}

void raftblk_dial_hurry(struct raftblk_dial *dial)
{
	struct raftblk_net *net = dial->link->net;

	spin_lock(&net->lock);
	if (!net->stopping && cancel_delayed_work(&dial->work))
		queue_delayed_work(raftblk_wq[RAFTBLK_WQ_NET], &dial->work, 0);
	spin_unlock(&net->lock);
}

void raftblk_dial_knock(struct raftblk_dial *dial)
{
	struct raftblk_link *link = dial->link;
	struct raftblk_net *net = link->net;

	spin_lock(&net->lock);
	if (link->id && !net->stopping && !dial->busy) {
		dial->busy = true;
		link->knocks = true;
		queue_delayed_work(raftblk_wq[RAFTBLK_WQ_NET], &dial->work, 0);
	}
	spin_unlock(&net->lock);
}

static void dial_start(struct raftblk_dial *dial, bool afresh, bool pause)
{
	struct raftblk_link *link = dial->link;
	struct raftblk_net *net = link->net;

	spin_lock(&net->lock);
	if (link->dials && !net->stopping && !dial->busy) {
		dial->busy = true;
		dial->absent = false;
		if (afresh)
			dial->backoff_ms = 0;
		queue_delayed_work(raftblk_wq[RAFTBLK_WQ_NET], &dial->work,
				   pause ? dial_delay(dial) : 0);
	}
	spin_unlock(&net->lock);
}

void raftblk_dial_start(struct raftblk_dial *dial)
{
	dial_start(dial, true, false);
}

void raftblk_dial_again(struct raftblk_dial *dial, unsigned long lived)
{
	dial_start(dial, lived >= LIVED_LONG, true);
}
