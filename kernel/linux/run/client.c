// SPDX-License-Identifier: GPL-2.0
/* What only a client does: it starts from a ticket or from its volume, not from a disk. */
#include <linux/random.h>
#include <linux/sizes.h>

#include "../../core/secure/crypto.h"
#include "../base/extack.h"
#include "../base/group.h"
#include "../base/pool.h"
#include "../report/netlink_state.h"
#include "../report/publish.h"
#include "kind.h"
#include "move.h"
#include "table.h"
#include "worker.h"

/* What a client takes to come up, with its shares of the reserves. */
#define CLIENT_BYTES		SZ_2M

struct client_group {
	struct raftblk_group grp;
	struct raftblk_client client;
};

static bool client_round(struct raftblk_group *grp)
{
	bool more = raftblk_worker_receive(grp);

	if (grp->vol->former)
		raftblk_move_watch(grp);
	return raftblk_worker_act(grp) || more;
}

static u64 client_deadline(struct raftblk_group *grp, u64 now)
{
	return raftblk_client_deadline(raftblk_client_of(grp->ini));
}

/* No read goes past the worker, so there is no gate. */
static void client_show(struct raftblk_group *grp)
{
}

static void client_state(struct raftblk_group *grp, struct raftblk_state *s)
{
	s->role = RAFT_FOLLOWER;
	s->leader = raftblk_client_of(grp->ini)->leads;
	s->diskless = true;
}

static void client_stop(struct raftblk_group *grp)
{
	raftblk_client_stop(raftblk_client_of(grp->ini), raftblk_now());
}

static bool client_is_busy(struct raftblk_group *grp)
{
	return false;
}

static struct raftblk_silence client_silence(struct raftblk_group *grp)
{
	return (struct raftblk_silence){ .path = "the device" };
}

static void client_end(struct raftblk_group *grp)
{
	raftblk_worker_stop(grp);
	raftblk_payload_pool_exit(&grp->pool);
}

static const struct raftblk_group_ops client_ops = {
	.noun		= "client",
	.letter		= 'c',
	.round		= client_round,
	.deadline	= client_deadline,
	.show		= client_show,
	.tell		= raftblk_client_tell,
	.state		= client_state,
	.report		= raftblk_client_report,
	.stop		= client_stop,
	.is_busy	= client_is_busy,
	.silence	= client_silence,
	.end		= client_end,
};

struct raftblk_group *raftblk_client_alloc(u32 shard)
{
	u32 report = shard ? RAFTBLK_NETLINK_OVERVIEW_MAX : RAFTBLK_NETLINK_STATE_MAX;
	struct client_group *c = raftblk_group_alloc(&client_ops, sizeof(*c), shard, report);

	if (!c)
		return NULL;
	c->grp.ini = &c->client.ini;
	return &c->grp;
}

/* grp->super and grp->roster.machines are set. */
static int client_load(struct raftblk_group *grp, const struct raftblk_disk_view *view,
		       struct netlink_ext_ack *extack)
{
	static const struct raftblk_replica_params params = RAFTBLK_REPLICA_PARAMS_DEFAULT;
	struct raftblk_client *client = raftblk_client_of(grp->ini);
	struct raftblk_payload_ops ops;
	int err;

	/* A device waits for a bare client, and memory may be short because of that. */
	if (!raftblk_group_is_bare(grp) && !raftblk_memory_allows(CLIENT_BYTES))
		return -ENOMEM;
	err = raftblk_table_insert(grp, extack) ?: raftblk_payload_pool_init(&grp->pool, grp);
	if (err)
		return err;
	raftblk_payload_fill_ops(&ops, grp);
	raftblk_client_init(client, &grp->super, &grp->roster.machines, view,
			    &raftblk_ini_params_of(&params), &ops, raftblk_now(),
			    raftblk_life(ktime_get_real_ns(), get_random_u64()));
	client->rate_min = params.rate_min;
	if (raftblk_group_is_bare(grp))
		raftblk_client_await_device(client);
	return 0;
}

int raftblk_client_load_root(struct raftblk_group *grp, const void *ticket,
			     struct netlink_ext_ack *extack)
{
	struct raftblk_cluster *c = grp->vol->cluster;
	u8 public_key[RAFTBLK_KEY_LEN];

	c->is_client = true;
	memcpy(&c->ticket, ticket, sizeof(c->ticket));
	if (raftblk_ticket_decode(&c->ticket, &grp->super, &grp->roster.machines)) {
		NL_SET_ERR_MSG(extack, "the ticket is damaged; remove the client, add it again, and attach");
		return -EBADMSG;
	}
	if (!curve25519_generate_public(public_key, c->ticket.private_key))
		return -EINVAL;
	return client_load(grp, &c->ticket.view, extack);
}

/* Begin the client of a group that borrows: it is this machine, and dials all the others. */
static void client_borrow(struct raftblk_group *grp)
{
	struct raftblk_cluster *c = grp->vol->cluster;
	struct raftblk_super *s = &grp->super;

	*s = *c->self;
	raftblk_secrets_forget(&s->secrets);
	if (!c->is_client)
		s->node_id += RAFTBLK_MACHINE_IDS;
	spin_lock_bh(&c->lock);
	grp->roster.machines = c->roster.machines;
	spin_unlock_bh(&c->lock);
}

int raftblk_client_load_borrowed(struct raftblk_group *grp, const struct raftblk_borrowed *b,
				 struct netlink_ext_ack *extack)
{
	struct raftblk_super *s = &grp->super;

	if (raftblk_pool_enter(grp->vol, b->pool)) {
		NL_SET_ERR_MSG(extack, "the pool is being taken down");
		return -ENXIO;
	}
	client_borrow(grp);
	memcpy(s->uuid, b->uuid, sizeof(s->uuid));
	strscpy_pad(s->name, b->name, sizeof(s->name));
	s->volume_sectors = b->sectors;
	s->block_size = b->block_size;
	if (!raftblk_name_ok(s->name) || !raftblk_super_in_pool(s) ||
	    (s->block_size != 512 && s->block_size != 4096) || !b->sectors ||
	    b->sectors > RAFTBLK_SECTOR_MAX || b->sectors & (s->block_size / 512 - 1)) {
		NL_SET_ERR_MSG(extack, "the name, UUID, size or block size cannot be that of a volume");
		return -EINVAL;
	}
	return client_load(grp, NULL, extack);
}

int raftblk_client_load_shard(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	client_borrow(grp);
	raftblk_uuid_shard(grp->super.uuid, grp->shard);
	grp->super.shard = grp->shard;
	return client_load(grp, NULL, extack);
}
