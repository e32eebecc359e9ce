// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/random.h"
#include "command.h"
#include "message.h"
#include "spec_gen.h"
#include "volume.h"

int nl_up(struct nl *nl, const struct nl_disks *disks, struct nl_volume **reply)
{
	struct nlmsghdr *nlh = nl_request(nl, RAFTBLK_CMD_UP);

	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_PATH, disks->path);
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_DEVICE_NUMBER, disks->rdev);
	nl_put_flag(nlh, RAFTBLK_A_VOLUME_THIN, disks->thin);
	if (disks->log_path[0]) {
		mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_LOG_PATH, disks->log_path);
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_LOG_DEVICE_NUMBER, disks->log_rdev);
	}
	if (disks->shard)
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_SHARD, disks->shard);
	return nl_call(nl, nlh, &spec_set_volume, reply);
}

int nl_attach(struct nl *nl, const struct raftblk_disk_ticket *ticket, struct nl_volume **reply)
{
	struct nlmsghdr *nlh = nl_request(nl, RAFTBLK_CMD_UP);

	mnl_attr_put(nlh, RAFTBLK_A_VOLUME_TICKET, sizeof(*ticket), ticket);
	return nl_call(nl, nlh, &spec_set_volume, reply);
}

int nl_attach_copy(struct nl *nl, u32 minor, struct nl_volume **reply)
{
	struct nlmsghdr *nlh = nl_request(nl, RAFTBLK_CMD_ATTACH);

	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_MINOR, minor);
	return nl_call(nl, nlh, &spec_set_volume, reply);
}

int nl_attach_borrowed(struct nl *nl, const char *pool, const struct nl_borrowed *b,
		       struct nl_volume **reply)
{
	struct nlmsghdr *nlh = nl_request(nl, RAFTBLK_CMD_ATTACH);

	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_POOL, pool);
	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_NAME, b->name);
	mnl_attr_put(nlh, RAFTBLK_A_VOLUME_UUID, sizeof(b->uuid), b->uuid);
	mnl_attr_put_u64(nlh, RAFTBLK_A_VOLUME_SIZE, b->size);
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_BLOCK_SIZE, b->block_size);
	return nl_call(nl, nlh, &spec_set_volume, reply);
}

static struct nlmsghdr *request_for(struct nl *nl, const struct group *group, u8 cmd)
{
	struct nlmsghdr *nlh = nl_request(nl, cmd);

	nl_put_group(nlh, group);
	return nlh;
}

static int ask_token(struct nl *nl, const struct group *group, struct nl_volume **reply)
{
	return nl_call(nl, request_for(nl, group, RAFTBLK_CMD_TOKEN), &spec_set_volume, reply);
}

int nl_ticket(struct nl *nl, const char *name, struct raftblk_disk_ticket *ticket)
{
	struct nl_volume *reply __put = NULL;
	int err = ask_token(nl, VOLUME_GROUP(name), &reply);

	if (err)
		return err;
	if (!reply->has.ticket) {
		snprintf(nl->error, sizeof(nl->error), "this machine is a member, not a client");
		err = -EINVAL;
	} else if (member_parse_hex(reply->ticket, (u8 *)ticket, sizeof(*ticket))) {
		err = nl_misread(nl);
	}
	return err;
}

int member_down(struct nl *nl, const struct group *group, bool force)
{
	struct nlmsghdr *nlh = request_for(nl, group, RAFTBLK_CMD_DOWN);

	if (nl->first)
		nlh->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	nl_put_flag(nlh, RAFTBLK_A_VOLUME_FORCE, force);
	return nl_call(nl, nlh, NULL, NULL);
}

/* An older module has only the key.  It does not know who asks, so any private key will do. */
static int take_secrets(struct nl_volume *reply, const struct token *t, struct raftblk_secrets *s)
{
	if (reply->has.secrets)
		return member_parse_hex(reply->secrets, (u8 *)s, sizeof(*s));
	secrets_new(s);
	memcpy(s->first, t->key, sizeof(s->first));
	return 0;
}

int member_token(struct nl *nl, const struct group *group, struct token *t,
		 struct raftblk_secrets *s)
{
	struct nl_volume *reply __put = NULL;
	int err = ask_token(nl, group, &reply);

	if (err)
		return err;
	if (member_parse_hex(reply->uuid, t->uuid, sizeof(t->uuid)) ||
	    member_parse_hex(reply->key, t->key, sizeof(t->key)) ||
	    (s && take_secrets(reply, t, s)))
		err = nl_misread(nl);
	return err;
}

int nl_set(struct nl *nl, const struct group *group, const struct nl_settings *s)
{
	struct nlmsghdr *nlh = request_for(nl, group, RAFTBLK_CMD_SET);

	if (s->has_io_timeout)
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_IO_TIMEOUT, s->io_timeout_ms);
	if (s->has_read_mode)
		mnl_attr_put_u8(nlh, RAFTBLK_A_VOLUME_QUORUM_READS, s->quorum_reads);
	if (s->has_rate_min)
		mnl_attr_put_u64(nlh, RAFTBLK_A_VOLUME_RATE_MIN, s->rate_min);
	if (s->has_rate_max)
		mnl_attr_put_u64(nlh, RAFTBLK_A_VOLUME_RATE_MAX, s->rate_max);
	return nl_call(nl, nlh, NULL, NULL);
}

int nl_suspect(struct nl *nl, const struct group *group)
{
	struct nlmsghdr *nlh = request_for(nl, group, RAFTBLK_CMD_SET);

	nl_put_flag(nlh, RAFTBLK_A_VOLUME_SUSPECT, true);
	return nl_call(nl, nlh, NULL, NULL);
}

int nl_give_notice(struct nl *nl, const char *name, u32 wait_ms, bool ready, bool exports)
{
	struct nlmsghdr *nlh = request_for(nl, VOLUME_GROUP(name), RAFTBLK_CMD_SET);
	int err;

	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_OWNER_WAIT, wait_ms);
	mnl_attr_put_u8(nlh, RAFTBLK_A_VOLUME_OWNER_READY, ready);
	nl_put_flag(nlh, RAFTBLK_A_VOLUME_OWNER_EXPORTS, exports);
	err = nl_call(nl, nlh, NULL, NULL);
	/* A module before 0.5 refuses the attribute, but the service needs its notice. */
	return err == -EINVAL && exports ? nl_give_notice(nl, name, wait_ms, ready, false) : err;
}

int nl_stand_by(struct nl *nl, const char *name, bool on)
{
	struct nlmsghdr *nlh = request_for(nl, VOLUME_GROUP(name), RAFTBLK_CMD_SET);

	mnl_attr_put_u8(nlh, RAFTBLK_A_VOLUME_STANDBY, on);
	return nl_call(nl, nlh, NULL, NULL);
}

int nl_verify(struct nl *nl, const struct group *group, bool repair, u32 rewrite)
{
	struct nlmsghdr *nlh = request_for(nl, group, RAFTBLK_CMD_VERIFY);

	nl_put_flag(nlh, RAFTBLK_A_VOLUME_REPAIR, repair);
	if (rewrite)
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_REWRITE, rewrite);
	return nl_call(nl, nlh, NULL, NULL);
}

int nl_verify_stop(struct nl *nl, const struct group *group)
{
	struct nlmsghdr *nlh = request_for(nl, group, RAFTBLK_CMD_VERIFY);

	nl_put_flag(nlh, RAFTBLK_A_VOLUME_STOP, true);
	return nl_call(nl, nlh, NULL, NULL);
}
