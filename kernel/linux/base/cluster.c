// SPDX-License-Identifier: GPL-2.0
/* How machines and keys get from the core of one group to handshakes, and to other groups. */
#include <linux/slab.h>

#include "volume.h"

struct raftblk_cluster *raftblk_cluster_alloc(const struct raftblk_super *self)
{
	struct raftblk_cluster *c = kvzalloc(sizeof(*c), GFP_KERNEL);

	if (!c)
		return NULL;
	c->self = self;
	spin_lock_init(&c->lock);
	return c;
}

void raftblk_cluster_free(struct raftblk_cluster *c)
{
	kfree_sensitive(c->ticket);
	kvfree_sensitive(c, sizeof(*c));
}

void raftblk_keys_publish(struct raftblk_volume *vol)
{
	struct raftblk_cluster *c = vol->cluster;

	spin_lock_bh(&c->lock);
	c->keys = *raftblk_node_keys(vol->ini);
	if (vol->replica)
		c->clients = *raftblk_sections_clients(&vol->replica->applied.sections);
	c->roster = vol->ini->roster;
	if (c->ticket)
		c->ticket->view = vol->client->view;
	spin_unlock_bh(&c->lock);
}

bool raftblk_roster_fetch(struct raftblk_volume *vol)
{
	struct raftblk_cluster *c = vol->cluster;

	/* Only the low half is read without the lock, because that is one word anywhere. */
	if ((u32)data_race(c->roster.version) == (u32)vol->ini->roster.version)
		return false;
	spin_lock_bh(&c->lock);
	vol->roster = c->roster;
	spin_unlock_bh(&c->lock);
	raftblk_node_call(vol->ini, follow_root, raftblk_now(), &vol->roster);
	return true;
}

void raftblk_keys_get(struct raftblk_cluster *c, struct raftblk_secrets *s)
{
	*s = c->self->secrets;
	spin_lock_bh(&c->lock);
	s->keys = c->keys;
	spin_unlock_bh(&c->lock);
}
