// SPDX-License-Identifier: GPL-2.0
#include <linux/module.h>
#include <linux/slab.h>
#include <net/sock.h>

#include "../base/extack.h"
#include "../base/group.h"
#include "../run/updown.h"
#include "command.h"
#include "netlink_gen.h"

/* This file serves both attribute sets. */
static_assert((int)RAFTBLK_A_CHANGE_NAME == (int)RAFTBLK_A_VOLUME_NAME);
static_assert((int)RAFTBLK_A_CHANGE_MINOR == (int)RAFTBLK_A_VOLUME_MINOR);
static_assert((int)RAFTBLK_A_CHANGE_MAX <= (int)RAFTBLK_A_VOLUME_MAX);

struct raftblk_group *raftblk_netlink_find(struct genl_info *info)
{
	struct nlattr *name = info->attrs[RAFTBLK_A_VOLUME_NAME];
	struct nlattr *number = info->attrs[RAFTBLK_A_VOLUME_MINOR];
	u32 minor = number ? nla_get_u32(number) : 0;
	struct raftblk_group *grp;

	if (!name == !number) {
		GENL_SET_ERR_MSG(info, "name the volume by either its name or its minor number");
		return ERR_PTR(-EINVAL);
	}
	grp = name ? raftblk_volume_find(nla_data(name), 0, U32_MAX) :
		     raftblk_volume_find(NULL, minor, minor);
	if (!grp) {
		GENL_SET_ERR_MSG(info, "no such volume is up on this machine; 'raftblk status' lists those that are");
		return ERR_PTR(-ENODEV);
	}
	return grp;
}

/*
 * Commands that wait for a disk or for the worker
 *
 * A doit is the function that generic netlink calls for a command.  It runs with the list of
 * families locked for readers.  Until the doit returns, no family can be added or removed, so no
 * module that has one can be loaded or unloaded.  While a task waits for the lock to do so, all
 * other users of generic netlink wait behind this task.  So a command that may wait runs as a work
 * item of its own, and its doit returns -EINTR at once.  Netlink then sends no acknowledgement, as
 * at the start of a dump.  The work item sends the answer and the acknowledgement later.  The
 * requesting task waits in recvmsg() and can always be killed; the work item goes on anyway.
 */

/* Room for the acknowledgement: the header of the request, and a message. */
#define ACK_BYTES	512

/**
 * struct waiting - a running command
 * @work: the work item, which calls @run and then frees this structure
 * @run: see raftblk_netlink_wait()
 * @info: for @run
 * @portid: netlink port of the requester
 * @requester: its socket, with a reference
 * @sent_at: when the request came
 * @answer: buffer for the answer and the acknowledgement.  It is allocated before the command
 *	runs, because a lack of memory must not be reported after the command has succeeded
 * @request: the original request
 */
struct waiting {
	struct work_struct work;
	int (*run)(struct genl_info *info, struct sk_buff *reply);
	struct genl_info info;
	u32 portid;
	struct sock *requester;
	u64 sent_at;
	struct sk_buff *answer;
	struct nlmsghdr request[];
};

static void put_ack(struct waiting *w, int err, const char *why)
{
	struct nlmsghdr *nlh = nlmsg_put(w->answer, w->portid, w->request->nlmsg_seq, NLMSG_ERROR,
					 sizeof(struct nlmsgerr), NLM_F_CAPPED);
	struct nlmsgerr *ack;

	if (WARN_ON_ONCE(!nlh))
		return;
	ack = nlmsg_data(nlh);
	ack->error = err;
	ack->msg = *w->request;
	if (why && !nla_put_string(w->answer, NLMSGERR_ATTR_MSG, why))
		nlh->nlmsg_flags |= NLM_F_ACK_TLVS;
	nlmsg_end(w->answer, nlh);
}

/* Run the command.  Drop the answer if the command puts no attributes into it. */
static int run_command(struct waiting *w, struct genl_info *info)
{
	void *hdr = genlmsg_put(w->answer, w->portid, info->snd_seq, &raftblk_nl_family, 0,
				info->genlhdr->cmd);
	unsigned int empty = w->answer->len;
	int err = w->run(info, w->answer);

	if (w->answer->len == empty)
		genlmsg_cancel(w->answer, hdr);
	else
		genlmsg_end(w->answer, hdr);
	return err;
}

static void waiting_work(struct work_struct *work)
{
	struct waiting *w = container_of(work, struct waiting, work);
	struct nlattr *attrs[RAFTBLK_A_VOLUME_MAX + 1];
	struct netlink_ext_ack extack = {};
	int err;

	w->info = (struct genl_info){
		.snd_seq = w->request->nlmsg_seq,
		.snd_portid = w->portid,
		.genlhdr = nlmsg_data(w->request),
		.attrs = attrs,
		.extack = &extack,
	};
	/* No policy is needed here, because it was applied before the doit. */
	err = nla_parse_deprecated(attrs, RAFTBLK_A_VOLUME_MAX,
				   nlmsg_attrdata(w->request, GENL_HDRLEN),
				   nlmsg_attrlen(w->request, GENL_HDRLEN), NULL, &extack);
	err = err ?: run_command(w, &w->info);
	if (err || w->request->nlmsg_flags & NLM_F_ACK)
		put_ack(w, err, extack._msg);
	/*
	 * Drop the reference to the module before the answer is sent.  A user may remove the module
	 * as soon as the answer arrives, and the reference would prevent that.  This code stays in
	 * memory until the work has ended, because raftblk_exit() waits for the work.
	 */
	module_put(THIS_MODULE);
	/* Another socket may have the port now.  The family exists only in the first namespace. */
	if (sock_flag(w->requester, SOCK_DEAD))
		nlmsg_free(w->answer);
	else
		genlmsg_unicast(&init_net, w->answer, w->portid);
	sock_put(w->requester);
	kfree_sensitive(w);
}

int raftblk_netlink_wait(struct sk_buff *req, struct genl_info *info, enum raftblk_wq queue,
			 int (*run)(struct genl_info *info, struct sk_buff *reply))
{
	u32 bytes = info->nlhdr->nlmsg_len;
	struct waiting *w;

	/* A doit holds no reference to the module, which may be in the middle of being removed. */
	if (!try_module_get(THIS_MODULE)) {
		raftblk_extack(info->extack, "the module raftblk is being removed");
		return -ENODEV;
	}
	w = kmalloc(sizeof(*w) + bytes, GFP_KERNEL);
	if (!w)
		goto err_put;
	w->answer = genlmsg_new(GENLMSG_DEFAULT_SIZE + ACK_BYTES, GFP_KERNEL);
	if (!w->answer)
		goto err_free;
	INIT_WORK(&w->work, waiting_work);
	w->run = run;
	w->portid = info->snd_portid;
	w->requester = NETLINK_CB(req).sk;
	sock_hold(w->requester);
	w->sent_at = raftblk_now();
	memcpy(w->request, info->nlhdr, bytes);
	queue_work(raftblk_wq[queue], &w->work);
	return -EINTR;

err_free:
	kfree(w);
err_put:
	module_put(THIS_MODULE);
	return -ENOMEM;
}

u64 raftblk_netlink_sent_at(const struct genl_info *info)
{
	return container_of(info, struct waiting, info)->sent_at;
}

const struct sock *raftblk_netlink_requester(const struct genl_info *info)
{
	return container_of(info, struct waiting, info)->requester;
}
