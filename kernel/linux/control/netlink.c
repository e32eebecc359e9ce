// SPDX-License-Identifier: GPL-2.0
/*
 * Generic netlink.  The policies in netlink_gen.c have checked the form of every request;
 * the functions here check its meaning.  Every refusal has a message in extack.
 *
 * Commands run in parallel, and none of them touches a replica.  Instead, they read what the worker
 * has published (report/netlink_state.c), and have the worker make changes (raftblk_group_call()).
 * A command that may wait runs as a work item, see raftblk_netlink_wait().
 */
#include <linux/module.h>
#include <linux/slab.h>

#include "../base/extack.h"
#include "../base/task.h"
#include "../base/group.h"
#include "../base/copy.h"
#include "../lower/lower.h"
#include "../report/netlink_event.h"
#include "../report/netlink_state.h"
#include "../run/updown.h"
#include "command.h"
#include "netlink.h"
#include "netlink_gen.h"

/*
 * Generic netlink requires CAP_NET_ADMIN for commands with GENL_ADMIN_PERM.  Require CAP_SYS_ADMIN
 * as well, because a container may have CAP_NET_ADMIN, but must not touch disks.
 */
int raftblk_nl_pre_doit(const struct compat_genl_ops *ops, struct sk_buff *req,
			struct genl_info *info)
{
	if (!(ops->flags & GENL_ADMIN_PERM) || netlink_capable(req, CAP_SYS_ADMIN))
		return 0;
	GENL_SET_ERR_MSG(info, "this needs CAP_SYS_ADMIN; run this as root, and not in a container");
	return -EPERM;
}

/*
 * raftblk_netlink_find(), or the group of the shard that the request names.  In a doit, info->attrs
 * ends with the last attribute of that command, so this is only for GET and for commands that wait.
 */
static struct raftblk_group *find_group(struct genl_info *info)
{
	struct nlattr *shard = info->attrs[RAFTBLK_A_VOLUME_SHARD];
	struct raftblk_group *grp, *root = raftblk_netlink_find(info);

	if (IS_ERR(root) || !shard)
		return root;
	grp = raftblk_shards_find(root->vol, nla_get_u32(shard),
				  nla_get_flag(info->attrs[RAFTBLK_A_VOLUME_OVERVIEW]));
	raftblk_group_put(root);
	if (grp)
		return grp;
	GENL_SET_ERR_MSG(info, "no copy of this shard is up on this machine; 'raftblk status --shards' says where they are");
	return ERR_PTR(-ENODEV);
}

/* Have the worker of the volume call @fn with @info, and return its result. */
static int call_volume(struct genl_info *info, int (*fn)(struct raftblk_group *grp, void *info))
{
	struct raftblk_group *grp = find_group(info);
	int err;

	if (IS_ERR(grp))
		return PTR_ERR(grp);
	err = raftblk_group_call(grp, fn, info);
	raftblk_group_put(grp);
	if (err != -ESHUTDOWN)
		return err;
	GENL_SET_ERR_MSG(info, "the volume is being taken down, so nothing was done; when it is down, 'raftblk up' starts it again");
	return -ENODEV;
}

/* Answer at once, with the attributes that @put adds.  @grp is from one of the functions above. */
static int reply(struct genl_info *info, struct raftblk_group *grp, size_t size,
		 int (*put)(struct raftblk_group *grp, struct sk_buff *skb))
{
	struct sk_buff *skb;
	void *hdr;
	int err = -ENOMEM;

	if (IS_ERR(grp))
		return PTR_ERR(grp);
	skb = genlmsg_new(size, GFP_KERNEL);
	hdr = skb ? genlmsg_put_reply(skb, info, &raftblk_nl_family, 0, info->genlhdr->cmd) : NULL;
	if (hdr)
		err = put(grp, skb);
	raftblk_group_put(grp);
	if (err) {
		nlmsg_free(skb);
		return err;
	}
	genlmsg_end(skb, hdr);
	return genlmsg_reply(skb, info);
}

/* Up and down */

static int where_of(struct genl_info *info, struct raftblk_where *where)
{
	struct nlattr *number = info->attrs[RAFTBLK_A_VOLUME_DEVICE_NUMBER];
	struct nlattr *log_number = info->attrs[RAFTBLK_A_VOLUME_LOG_DEVICE_NUMBER];
	struct nlattr *path = info->attrs[RAFTBLK_A_VOLUME_PATH];
	struct nlattr *log_path = info->attrs[RAFTBLK_A_VOLUME_LOG_PATH];
	struct nlattr *ticket = info->attrs[RAFTBLK_A_VOLUME_TICKET];
	struct nlattr *shard = info->attrs[RAFTBLK_A_VOLUME_SHARD];

	if (ticket && !path && !log_path && !shard) {
		where->ticket = nla_data(ticket);
		return 0;
	}
	if (!path || !number || !log_path != !log_number || ticket) {
		GENL_SET_ERR_MSG(info, "the path or the number of the device is missing");
		return -EINVAL;
	}
	where->path = nla_data(path);
	where->dev = new_decode_dev(nla_get_u32(number));
	where->thin = nla_get_flag(info->attrs[RAFTBLK_A_VOLUME_THIN]);
	where->shard = shard ? nla_get_u32(shard) : 0;
	if (log_path) {
		where->log_path = nla_data(log_path);
		where->log_dev = new_decode_dev(nla_get_u32(log_number));
	}
	return 0;
}

/* Tell of @grp, which has come up, and drop the reference to it. */
static int answer_up(struct raftblk_group *grp, struct sk_buff *reply)
{
	int err;

	raftblk_netlink_event(grp, &(struct raftblk_event){ .type = RAFTBLK_EVENT_UP });
	err = nla_put_string(reply, RAFTBLK_A_VOLUME_NAME, grp->super.name) ?:
	      nla_put_u32(reply, RAFTBLK_A_VOLUME_MINOR, grp->vol->minor);
	raftblk_group_put(grp);
	return err;
}

static int run_up(struct genl_info *info, struct sk_buff *reply)
{
	struct raftblk_where where = { };
	struct raftblk_group *grp;

	return where_of(info, &where) ?: raftblk_volume_up(&where, info->extack, &grp) ?:
	       answer_up(grp, reply);
}

int raftblk_nl_up_doit(struct sk_buff *req, struct genl_info *info)
{
	return raftblk_netlink_wait(req, info, RAFTBLK_WQ_COMMAND, run_up);
}

static int attach_copy(struct genl_info *info, struct raftblk_group **out)
{
	struct raftblk_group *grp = raftblk_netlink_find(info);
	int err = IS_ERR(grp) ? PTR_ERR(grp) : raftblk_volume_attach(grp, info->extack);

	if (err && !IS_ERR(grp))
		raftblk_group_put(grp);
	*out = grp;
	return err;
}

static int attach_client(struct genl_info *info, struct raftblk_group **out)
{
	struct nlattr **a = info->attrs;
	struct raftblk_group *root;
	struct raftblk_borrowed b;
	int err = -ENXIO;

	if (!a[RAFTBLK_A_VOLUME_NAME] || !a[RAFTBLK_A_VOLUME_UUID] || !a[RAFTBLK_A_VOLUME_SIZE] ||
	    !a[RAFTBLK_A_VOLUME_BLOCK_SIZE]) {
		GENL_SET_ERR_MSG(info, "the volume's name, UUID, size or block size is missing");
		return -EINVAL;
	}
	root = raftblk_volume_find(nla_data(a[RAFTBLK_A_VOLUME_POOL]), 0, U32_MAX);
	b = (struct raftblk_borrowed){
		.pool = root ? root->vol : NULL,
		.name = nla_data(a[RAFTBLK_A_VOLUME_NAME]),
		.uuid = nla_data(a[RAFTBLK_A_VOLUME_UUID]),
		.sectors = nla_get_u64(a[RAFTBLK_A_VOLUME_SIZE]) >> 9,
		.block_size = nla_get_u32(a[RAFTBLK_A_VOLUME_BLOCK_SIZE]),
	};
	if (root && raftblk_super_is_pool(&root->super))
		err = raftblk_volume_up(&(struct raftblk_where){ .borrowed = &b }, info->extack,
					out);
	else
		GENL_SET_ERR_MSG(info, "no such pool is up on this machine; 'raftblk status' lists what is");
	if (root)
		raftblk_group_put(root);
	return err;
}

static int run_attach(struct genl_info *info, struct sk_buff *reply)
{
	struct raftblk_group *grp;
	int err = info->attrs[RAFTBLK_A_VOLUME_POOL] ? attach_client(info, &grp) :
						       attach_copy(info, &grp);

	return err ?: answer_up(grp, reply);
}

int raftblk_nl_attach_doit(struct sk_buff *req, struct genl_info *info)
{
	return raftblk_netlink_wait(req, info, RAFTBLK_WQ_COMMAND, run_attach);
}

static int run_down(struct genl_info *info, struct sk_buff *reply)
{
	bool force = nla_get_flag(info->attrs[RAFTBLK_A_VOLUME_FORCE]);
	struct raftblk_group *grp = find_group(info);
	int err;

	if (IS_ERR(grp))
		return PTR_ERR(grp);
	err = raftblk_volume_down(grp, force, info->extack);
	if (!err)
		raftblk_netlink_event(grp, &(struct raftblk_event){ .type = RAFTBLK_EVENT_DOWN });
	raftblk_group_put(grp);
	return err;
}

int raftblk_nl_down_doit(struct sk_buff *req, struct genl_info *info)
{
	return raftblk_netlink_wait(req, info, RAFTBLK_WQ_COMMAND, run_down);
}

/* State */

int raftblk_nl_get_doit(struct sk_buff *req, struct genl_info *info)
{
	return reply(info, find_group(info), RAFTBLK_NETLINK_STATE_MAX, raftblk_netlink_put_state);
}

int raftblk_nl_get_start(struct netlink_callback *cb)
{
	/* A volume with many members needs more than the default size. */
	cb->min_dump_alloc = RAFTBLK_NETLINK_STATE_MAX;
	return 0;
}

/* Dump all volumes.  cb->args[0] is where to continue: the lowest minor number not shown yet. */
int raftblk_nl_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct raftblk_group *grp;
	void *hdr;
	long next;
	int err;

	/* Check this here, because raftblk_nl_get_start() has no extended ack. */
	if (nlmsg_attrlen(cb->nlh, GENL_HDRLEN)) {
		NL_SET_ERR_MSG(cb->extack, "a dump shows all volumes and takes no attributes");
		return -EINVAL;
	}
	for (;;) {
		/* Read the generation before the table, so that later changes are noticed. */
		cb->seq = raftblk_volume_generation();
		grp = raftblk_volume_find(NULL, cb->args[0], U32_MAX);
		if (!grp)
			return skb->len;
		hdr = genlmsg_put(skb, NETLINK_CB(cb->skb).portid, cb->nlh->nlmsg_seq,
				  &raftblk_nl_family, NLM_F_MULTI, RAFTBLK_CMD_GET);
		err = hdr ? raftblk_netlink_put_state(grp, skb) : -EMSGSIZE;
		next = (long)grp->vol->minor + 1;
		raftblk_group_put(grp);
		if (err) {
			genlmsg_cancel(skb, hdr);
			return skb->len ?: err;
		}
		genl_dump_check_consistent(cb, hdr);
		genlmsg_end(skb, hdr);
		cb->args[0] = next;
	}
}

/* The volume's token, and this member's secrets */

static int put_ticket(struct raftblk_cluster *c, struct sk_buff *skb)
{
	struct raftblk_disk_ticket *t = kmalloc(sizeof(*t), GFP_KERNEL);
	int err;

	if (!t)
		return -ENOMEM;
	spin_lock_bh(&c->lock);
	*t = c->ticket;
	spin_unlock_bh(&c->lock);
	raftblk_ticket_seal(t);
	err = nla_put(skb, RAFTBLK_A_VOLUME_TICKET, sizeof(*t), t);
	kfree_sensitive(t);
	return err;
}

static int put_token(struct raftblk_group *grp, struct sk_buff *skb)
{
	struct raftblk_secrets *secrets = kmalloc(sizeof(*secrets), GFP_KERNEL);
	struct raftblk_cluster *c = grp->vol->cluster;
	const struct raftblk_super *s = &grp->super;
	static const u8 none[RAFTBLK_KEY_LEN];
	int err;

	if (!secrets)
		return -ENOMEM;
	raftblk_keys_get(c, secrets);
	err = nla_put_string(skb, RAFTBLK_A_VOLUME_NAME, s->name) ?:
	      nla_put(skb, RAFTBLK_A_VOLUME_UUID, sizeof(s->uuid), s->uuid) ?:
	      nla_put(skb, RAFTBLK_A_VOLUME_KEY, RAFTBLK_KEY_LEN,
		      c->is_client ? none : raftblk_plain_token(secrets)) ?:
	      nla_put(skb, RAFTBLK_A_VOLUME_SECRETS, sizeof(*secrets), secrets) ?:
	      c->is_client ? put_ticket(c, skb) : 0;
	kfree_sensitive(secrets);
	return err;
}

int raftblk_nl_token_doit(struct sk_buff *req, struct genl_info *info)
{
	return reply(info, raftblk_netlink_find(info),
		     GENLMSG_DEFAULT_SIZE + sizeof(struct raftblk_disk_ticket), put_token);
}

/* Tuning */

/* Change the limits for catching up.  Return 0, or -errno without having changed anything. */
static int set_rates(struct genl_info *info, u64 *rate_min, u64 *rate_max)
{
	struct nlattr *new_min = info->attrs[RAFTBLK_A_VOLUME_RATE_MIN];
	struct nlattr *new_max = info->attrs[RAFTBLK_A_VOLUME_RATE_MAX];
	u64 high = new_max ? nla_get_u64(new_max) : *rate_max;
	u64 low = new_min ? nla_get_u64(new_min) : min(*rate_min, high ?: U64_MAX);

	if (high && low > high) {
		GENL_SET_ERR_MSG(info, "rate-min must not be above rate-max; raise rate-max as well");
		return -ERANGE;
	}
	*rate_min = low;
	*rate_max = high;
	return 0;
}

static const struct raftblk_reason notice_error[] = {
	{ -EOPNOTSUPP, "this needs 'raftblk upgrade', and on a client an owner-wait above 0" },
	{ -EPERM, "this machine does not have the volume open for writing" },
	{ -EAGAIN, "this member does not lead, or an earlier change is not applied yet; try again" },
	{ 0, NULL }
};

static bool has_notice(struct genl_info *info)
{
	return info->attrs[RAFTBLK_A_VOLUME_OWNER_WAIT] ||
	       info->attrs[RAFTBLK_A_VOLUME_OWNER_READY];
}

static int give_notice(struct raftblk_group *grp, struct genl_info *info)
{
	struct nlattr *wait = info->attrs[RAFTBLK_A_VOLUME_OWNER_WAIT];
	struct nlattr *ready = info->attrs[RAFTBLK_A_VOLUME_OWNER_READY];
	struct raftblk_notice n = {
		.wait_ms = wait ? nla_get_u32(wait) : 0,
		.ready = ready && nla_get_u8(ready),
		.exports = nla_get_flag(info->attrs[RAFTBLK_A_VOLUME_OWNER_EXPORTS]),
	};
	int err = raftblk_group_is_copy(grp) ?
		  raftblk_replica_give_notice(raftblk_replica_of(grp->ini), raftblk_now(), &n) :
		  raftblk_ini_give_notice(grp->ini, raftblk_now(), &n);

	raftblk_explain(info->extack, err, notice_error);
	return err;
}

static int set_on_copy(struct raftblk_replica *rep, struct genl_info *info)
{
	struct nlattr *reads = info->attrs[RAFTBLK_A_VOLUME_QUORUM_READS];
	u64 low = rep->params.rate_min, high = rep->params.rate_max;
	int err = set_rates(info, &low, &high);

	if (err)
		return err;
	if (info->attrs[RAFTBLK_A_VOLUME_RATE_MIN] || info->attrs[RAFTBLK_A_VOLUME_RATE_MAX])
		raftblk_replica_set_rates(rep, raftblk_now(), low, high);
	if (reads)
		raft_set_quorum_reads(&rep->raft, nla_get_u8(reads));
	return 0;
}

static int set_on_client(struct raftblk_client *c, struct genl_info *info)
{
	struct nlattr *reads = info->attrs[RAFTBLK_A_VOLUME_QUORUM_READS];
	int err = set_rates(info, &c->rate_min, &c->rate_max);

	if (!err && reads)
		c->quorum_reads = nla_get_u8(reads);
	return err;
}

static int set_in_worker(struct raftblk_group *grp, void *arg)
{
	struct genl_info *info = arg;
	struct nlattr *timeout = info->attrs[RAFTBLK_A_VOLUME_IO_TIMEOUT];
	struct nlattr *standby = info->attrs[RAFTBLK_A_VOLUME_STANDBY];
	int err = has_notice(info) ? give_notice(grp, info) : 0;

	if (err)
		return err;
	err = raftblk_group_is_copy(grp) ? set_on_copy(raftblk_replica_of(grp->ini), info) :
					   set_on_client(raftblk_client_of(grp->ini), info);
	if (!err && standby)
		raftblk_ini_stand_by(grp->ini, raftblk_now(), nla_get_u8(standby));
	if (!err && timeout)
		raftblk_ini_set_io_timeout(grp->ini, raftblk_now(),
					   nla_get_u32(timeout) * RAFTBLK_NSEC_PER_MSEC);
	return err;
}

static int condemn_in_worker(struct raftblk_group *grp, void *arg)
{
	struct genl_info *info = arg;

	if (!raftblk_group_is_copy(grp)) {
		GENL_SET_ERR_MSG(info, "this machine has no disk for the volume");
		return -EOPNOTSUPP;
	}
	raftblk_lower_condemn(raftblk_copy_of(grp));
	return 0;
}

static int run_set(struct genl_info *info, struct sk_buff *reply)
{
	if (info->attrs[RAFTBLK_A_VOLUME_SUSPECT])
		return call_volume(info, condemn_in_worker);
	if (!info->attrs[RAFTBLK_A_VOLUME_IO_TIMEOUT] && !info->attrs[RAFTBLK_A_VOLUME_STANDBY] &&
	    !info->attrs[RAFTBLK_A_VOLUME_QUORUM_READS] && !has_notice(info) &&
	    !info->attrs[RAFTBLK_A_VOLUME_RATE_MIN] && !info->attrs[RAFTBLK_A_VOLUME_RATE_MAX]) {
		GENL_SET_ERR_MSG(info, "the request contains no setting");
		return -EINVAL;
	}
	return call_volume(info, set_in_worker);
}

int raftblk_nl_set_doit(struct sk_buff *req, struct genl_info *info)
{
	return raftblk_netlink_wait(req, info, RAFTBLK_WQ_COMMAND, run_set);
}

/* Verify */

static const struct raftblk_reason verify_error[] = {
	{ -EREMOTE, "this member does not lead, or is a witness; run this on the leader, which 'raftblk status' shows. If the leader is a witness, first run 'raftblk transfer'" },
	{ -EALREADY, "the members are already being compared; 'raftblk status' shows the progress" },
	{ -EBUSY, "a member is catching up; try again when it has finished" },
	{ -ENODEV, "there is no other member with data to compare with; only this member's metadata is checked, and 'raftblk status' shows any damage" },
	{ -ESRCH, "no other member with data has this node id; 'raftblk status' lists them" },
	{ -ENOENT, "the members are not being compared, so there is nothing to stop" },
	{ 0, NULL }
};

static int verify_in_worker(struct raftblk_group *grp, void *arg)
{
	struct genl_info *info = arg;
	struct nlattr *rewrite = info->attrs[RAFTBLK_A_VOLUME_REWRITE];
	bool repair = nla_get_flag(info->attrs[RAFTBLK_A_VOLUME_REPAIR]);
	int err;

	if (!raftblk_group_is_copy(grp))
		err = -EREMOTE;
	else if (nla_get_flag(info->attrs[RAFTBLK_A_VOLUME_STOP]))
		err = raftblk_replica_verify_stop(raftblk_replica_of(grp->ini), raftblk_now());
	else
		err = raftblk_replica_verify(raftblk_replica_of(grp->ini), raftblk_now(), repair,
					     rewrite ? nla_get_u32(rewrite) : 0);
	raftblk_explain(info->extack, err, verify_error);
	return err;
}

static int run_verify(struct genl_info *info, struct sk_buff *reply)
{
	return call_volume(info, verify_in_worker);
}

int raftblk_nl_verify_doit(struct sk_buff *req, struct genl_info *info)
{
	return raftblk_netlink_wait(req, info, RAFTBLK_WQ_COMMAND, run_verify);
}

/* Init and exit */

int raftblk_netlink_init(void)
{
	int err = genl_register_family(&raftblk_nl_family);

	if (!err)
		raftblk_netlink_events_start(&raftblk_nl_family, RAFTBLK_NLGRP_EVENTS);
	return err;
}

void raftblk_netlink_exit(void)
{
	raftblk_netlink_events_stop();
	/* This waits for each doit that is running.  No command begins afterwards. */
	genl_unregister_family(&raftblk_nl_family);
}

MODULE_ALIAS_GENL_FAMILY(RAFTBLK_FAMILY_NAME);
