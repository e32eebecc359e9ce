// SPDX-License-Identifier: GPL-2.0
/* A client starts from a ticket or from the root, not from a disk. */
#include <linux/random.h>
#include <linux/slab.h>

#include "../../core/secure/crypto.h"
#include "../base/extack.h"
#include "../base/volume.h"
#include "client.h"

int raftblk_client_take_ticket(struct raftblk_volume *vol, const void *ticket,
			       struct netlink_ext_ack *extack)
{
	struct raftblk_cluster *c = vol->cluster;

	c->ticket = kmemdup(ticket, sizeof(*c->ticket), GFP_KERNEL);
	if (!c->ticket)
		return -ENOMEM;
	if (!raftblk_ticket_decode(c->ticket, &vol->super, &vol->roster.machines))
		return 0;
	NL_SET_ERR_MSG(extack, "the ticket is damaged; remove the client, add it again, and attach");
	return -EBADMSG;
}

void raftblk_client_of_shard(struct raftblk_volume *vol, unsigned int shard)
{
	struct raftblk_cluster *c = vol->cluster;
	struct raftblk_super *s = &vol->super;

	*s = *c->self;
	raftblk_secrets_forget(&s->secrets);
	raftblk_uuid_shard(s->uuid, shard);
	s->shard = shard;
	if (!c->ticket)
		s->node_id += RAFTBLK_MACHINE_IDS;
	spin_lock_bh(&c->lock);
	vol->roster.machines = c->roster.machines;
	spin_unlock_bh(&c->lock);
}

int raftblk_client_load(struct raftblk_volume *vol)
{
	static const struct raftblk_replica_params params = RAFTBLK_REPLICA_PARAMS_DEFAULT;
	const struct raftblk_disk_ticket *t = vol->root ? NULL : vol->cluster->ticket;
	struct raftblk_payload_ops ops;
	u8 public_key[RAFTBLK_KEY_LEN];

	if (t && !curve25519_generate_public(public_key, t->private_key))
		return -EINVAL;
	raftblk_payload_fill_ops(&ops, vol);
	raftblk_client_init(vol->client, &vol->super, &vol->roster.machines, t ? &t->view : NULL,
			    &raftblk_ini_params_of(&params), &ops, raftblk_now(),
			    raftblk_life(ktime_get_real_ns(), get_random_u64()));
	vol->client->rate_min = params.rate_min;
	return 0;
}
