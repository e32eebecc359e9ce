// SPDX-License-Identifier: GPL-2.0
/* An administrator changes who may write: fence, unfence, and whether the volume is shared. */
#include "admin.h"

static int access_propose(struct raftblk_replica *rep, u32 what, u32 node, struct raftblk_change *c)
{
	struct raftblk_entry e = raftblk_access_entry(what, node, 0);

	return raftblk_replica_propose(rep, &e, &c->index) ? -EAGAIN : 0;
}

/* Return 0 if the table at the end of the log may be changed for member @c->to. */
static int member_check(struct raftblk_replica *rep, const struct raftblk_change *c)
{
	const struct raftblk_writers *t = &rep->track.writers;

	if (raftblk_only_leader_writes(rep))
		return -EOPNOTSUPP;
	/* If the group borrows, its next leader may not know of the removal, and needs the ban. */
	if (raftblk_user_has_left(rep, c->to) &&
	    !(rep->ini.borrows && c->kind == RAFTBLK_CHANGE_FENCE && raftblk_is_client(c->to)))
		return -ENOENT;
	/* The roster may not have a new client yet.  Who borrows is asked only after its root. */
	if (!rep->ini.borrows && !raftblk_is_user(rep, c->to))
		return raftblk_sections_are_newest(rep) ? -ENOENT : -EAGAIN;
	return raftblk_writers_have_room(t, c->to) ? 0 : -EAGAIN;
}

/* A wish from before the newest open may have come last.  It says nothing about that open. */
static int wish_holds(const struct raftblk_msg_wish *wish, const struct raftblk_writer *w)
{
	if (wish->version < w->version)
		return -EAGAIN;
	return wish->kind == RAFTBLK_WISH_WRITE || wish->kind == RAFTBLK_WISH_RENEW;
}

/* A writer whose disk hangs lets others open, but it still has the device open. */
static int node_holds(struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_writer *w = raftblk_writers_find(&rep->track.writers, id);
	int holds = raftblk_replica_owner_holds(rep, id);

	if (holds || !raftblk_writer_writes(w))
		return holds;
	if (id == rep->raft.id)
		return !!rep->ini.owner.token;
	if (!raftblk_sender_is_heard(rep, id))
		return 0;
	return wish_holds(&raftblk_sender_find(rep, id)->wish, w);
}

/* Does @id write?  In a pool, the fence of a machine would also hit its copy. */
static int user_holds(struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_config *c = &rep->raft.config;
	int holds = node_holds(rep, id);
	u32 i;

	for (i = 0; !holds && raftblk_ini_in_pool(&rep->ini) && i < c->nr; i++)
		if (RAFTBLK_MACHINE_IDS + c->member[i].machine == id)
			holds = node_holds(rep, c->member[i].id);
	return holds;
}

/*
 * Of two machines that fence each other, the first one wins.  A member that is fenced already gets
 * another entry, so that an UNFENCE that is on its way does not lift this fence.
 *
 * A fence frees the volume at once.  A service would then start elsewhere while it still runs.
 * But a dead client has to be fenced before its removal, so it may be when its time has run out.
 */
int raftblk_fence_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raftblk_notice n;
	int serves = c->to == rep->track.writers.owner.node ? raftblk_owner_notice(rep, &n) : 0;
	int holds = c->if_idle ? user_holds(rep, c->to) : 0;

	if (c->by != c->to && raftblk_user_is_banned(rep, c->by))
		return -EACCES;
	if (holds)
		return holds < 0 ? holds : -ETXTBSY;
	if (serves && (!raftblk_is_client(c->to) || raftblk_owner_blocks(rep)))
		return serves < 0 ? serves : -EBUSY;
	return member_check(rep, c) ?: access_propose(rep, RAFTBLK_ACCESS_FENCE, c->to, c);
}

/* The asker's own table may be old, or it has none.  So say which fence there is. */
static int tell_fence(struct raftblk_replica *rep, const struct raftblk_writer *w,
		      struct raftblk_change *c)
{
	if (w->version > rep->raft.commit)
		return -EAGAIN;
	c->who = c->to;
	c->room = w->version;
	return -ESTALE;
}

int raftblk_unfence_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raftblk_writer *w = raftblk_writers_find(&rep->track.writers, c->to);
	int err = member_check(rep, c);

	c->index = w->version;
	if (err || !raftblk_writer_is_banned(w))
		return err;
	if (w->version != c->fenced_at)
		return tell_fence(rep, w, c);
	return access_propose(rep, RAFTBLK_ACCESS_UNFENCE, c->to, c);
}

/* The owner's word holds for one version of its row.  Is that the one at the end of the log? */
static bool is_owners_version(const struct raftblk_replica *rep, u64 version)
{
	const struct raftblk_writers *t = &rep->track.writers;

	return version == raftblk_writers_find(t, t->owner.node)->version;
}

static int own_cache_drain(struct raftblk_replica *rep)
{
	raftblk_ini_suspend(&rep->ini);
	return raftblk_ini_is_drained(&rep->ini) &&
	       is_owners_version(rep, rep->ini.stream.row.version) ? 0 : -EAGAIN;
}

static int owner_drain(struct raftblk_replica *rep, struct raftblk_sender *s, int too_old)
{
	if (!s->wish.suspends)
		return too_old;
	s->suspend = true;
	return s->wish.drained && is_owners_version(rep, s->wish.version) ? 0 : -EAGAIN;
}

/* A silent owner loses its right when it would for an open.  So its cached writes never land. */
static void owner_end(struct raftblk_replica *rep)
{
	struct raftblk_entry e = raftblk_owner_entry(0, 0);
	u64 index;

	if (!raftblk_owner_blocks(rep) && !raftblk_replica_propose(rep, &e, &index))
		rep->ini.busy = true;
}

/*
 * C6.  Return 0 if no machine has a cached write that could still be committed, or may cache one.
 * The owner may have some even if the cache has been switched off.  But that is all that an owner
 * or an asker of release 0.4 can do, so it has to be enough for them.
 *
 * A right that has ended in a root may live on in a shard.  So the asker has to end those first,
 * and name the epoch for which it has done so.
 */
static int cache_suspend(struct raftblk_replica *rep, const struct raftblk_change *c)
{
	const struct raftblk_writers *t = &rep->track.writers;
	int too_old = rep->ini.writeback ? -EMEDIUMTYPE : 0;
	u32 owner = t->owner.node;

	if (!raftblk_sections_content(&rep->applied.sections, RAFTBLK_SECTION_CACHE))
		return 0;
	if (!t->owner.token)
		return 0;	/* nobody has ever written */
	if (raftblk_ini_is_root(&rep->ini) && c->epoch != t->owner.token && (c->epoch || too_old))
		return c->epoch ? -ESTALE : too_old;
	if (!owner)
		return 0;
	if (owner == rep->raft.id)
		return own_cache_drain(rep);
	if (raftblk_sender_is_heard(rep, owner))
		return owner_drain(rep, raftblk_sender_find(rep, owner), too_old);
	owner_end(rep);
	return -EAGAIN;
}

/* A service must run on one machine only, and relies on the volume for that. */
static int share_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raftblk_notice n;
	int serves = raftblk_owner_notice(rep, &n);

	if (serves < 0)
		return serves;
	if (serves || (rep->track.writers.owner.node == rep->raft.id && rep->ini.owner.wary))
		return -EBUSY;
	return cache_suspend(rep, c) ?: access_propose(rep, RAFTBLK_ACCESS_SHARE, 0, c);
}

static int unshare_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	u32 stays = c->to;
	/* Idle writers of a shard are silent.  The root has decided who stays. */
	int nr = rep->super.shard ? 0 : raftblk_writers_held(rep, 0, &stays);

	if (nr < 0 || nr > 1)
		return nr < 0 ? nr : -ETXTBSY;
	return access_propose(rep, RAFTBLK_ACCESS_UNSHARE, stays, c);
}

/* The request may be late.  The volume may be shared by now, and have writers that have to stay. */
static int older_rights_end(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raftblk_writers *t = &rep->track.writers;
	const struct raftblk_writer *w;

	for (w = t->row; w < t->row + t->nr; w++)
		if (raftblk_writer_writes(w) && w->nonce < c->epoch &&
		    access_propose(rep, RAFTBLK_ACCESS_CLOSE, w->node, c))
			return -EAGAIN;
	c->index = rep->log.last;
	return 0;
}

int raftblk_share_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raftblk_writers *t = &rep->track.writers;

	if (rep->super.shard && c->only_older)
		return older_rights_end(rep, c);
	/* No claim has made this shard shared, so its owner may be one whose right has ended. */
	if (rep->super.shard && !c->shared && t->owner.node &&
	    raftblk_writers_find(t, t->owner.node)->nonce < c->epoch)
		return access_propose(rep, RAFTBLK_ACCESS_CLOSE, t->owner.node, c);
	if (c->shared == t->shared) {
		c->index = rep->log.last;
		return 0;
	}
	if (!raftblk_only_leader_writes(rep))
		return c->shared ? share_begin(rep, c) : unshare_begin(rep, c);
	/* A new volume is about to switch its features on. */
	return rep->feature.marked & RAFTBLK_FEATURE_WRITERS && rep->raft.config.nr == 1 ?
	       -EAGAIN : -EOPNOTSUPP;
}
