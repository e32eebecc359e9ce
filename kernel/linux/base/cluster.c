// SPDX-License-Identifier: GPL-2.0
/* How machines and keys get from the core of one group to handshakes, and to other groups. */
#include <linux/slab.h>

#include "group.h"

struct raftblk_cluster *raftblk_cluster_alloc(const struct raftblk_super *self)
{
	struct raftblk_cluster *c = kvzalloc(sizeof(*c), GFP_KERNEL);

	if (!c)
		return NULL;
	c->self = self;
	spin_lock_init(&c->lock);
	return c;
}

void raftblk_keys_publish(struct raftblk_group *grp)
{
	struct raftblk_cluster *c = grp->vol->cluster;
	struct raftblk_initiator *ini = grp->ini;

	spin_lock_bh(&c->lock);
	c->keys = *raftblk_node_keys(ini);
	c->roster = ini->roster;
	if (c->is_client)
		c->ticket.view = raftblk_client_of(ini)->view;
	else
		c->clients = *raftblk_sections_clients(&raftblk_replica_of(ini)->applied.sections);
	spin_unlock_bh(&c->lock);
}

bool raftblk_roster_fetch(struct raftblk_group *grp)
{
	struct raftblk_cluster *c = grp->vol->cluster;

	/* Only the low half is read without the lock, because that is one word anywhere. */
	if ((u32)data_race(c->roster.version) == (u32)grp->ini->roster.version)
		return false;
	spin_lock_bh(&c->lock);
	grp->roster = c->roster;
	spin_unlock_bh(&c->lock);
	raftblk_node_call(grp->ini, follow_root, raftblk_now(), &grp->roster);
	return true;
}

void raftblk_keys_get(struct raftblk_cluster *c, struct raftblk_secrets *s)
{
	*s = c->self->secrets;
	spin_lock_bh(&c->lock);
	s->keys = c->keys;
	spin_unlock_bh(&c->lock);
}
