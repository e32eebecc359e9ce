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
	vol->ticket = kmemdup(ticket, sizeof(*vol->ticket), GFP_KERNEL);
	if (!vol->ticket)
		return -ENOMEM;
	if (!raftblk_ticket_decode(vol->ticket, &vol->super, &vol->roster.machines))
		return 0;
	NL_SET_ERR_MSG(extack, "the ticket is damaged; remove the client, add it again, and attach");
	return -EBADMSG;
}

void raftblk_client_of_shard(struct raftblk_volume *vol, unsigned int shard)
{
	struct raftblk_volume *root = vol->root;
	struct raftblk_super *s = &vol->super;

	*s = root->super;
	raftblk_secrets_forget(&s->secrets);
	raftblk_uuid_shard(s->uuid, shard);
	s->shard = shard;
	if (!root->client)
		s->node_id += RAFTBLK_MACHINE_IDS;
	spin_lock_bh(&root->state_lock);
	vol->roster.machines = root->roster.machines;
	spin_unlock_bh(&root->state_lock);
}

int raftblk_client_load(struct raftblk_volume *vol)
{
	static const struct raftblk_replica_params params = RAFTBLK_REPLICA_PARAMS_DEFAULT;
	struct raftblk_payload_ops ops;
	u8 public_key[RAFTBLK_KEY_LEN];

	if (vol->ticket && !curve25519_generate_public(public_key, vol->ticket->private_key))
		return -EINVAL;
	raftblk_payload_fill_ops(&ops, vol);
	raftblk_client_init(vol->client, &vol->super, &vol->roster.machines,
			    vol->ticket ? &vol->ticket->view : NULL,
			    &raftblk_ini_params_of(&params), &ops, raftblk_now(),
			    raftblk_life(ktime_get_real_ns(), get_random_u64()));
	vol->client->rate_min = params.rate_min;
	return 0;
}
