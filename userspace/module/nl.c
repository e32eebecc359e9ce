// SPDX-License-Identifier: GPL-2.0
/* Generic netlink, on libmnl. */
#include <ctype.h>
#include <errno.h>
#include <linux/genetlink.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../../kernel/version.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "first_module.h"
#include "message.h"
#include "nl.h"

#define NL_BUF_BYTES	65536
#define DUMP_TRIES	10
#define PATIENCE_MS	128	/* how long to wait for a member's state; at most twice that */

/**
 * struct answer - answer to a request
 * @set: how to read it
 * @all: list of the decoded volumes
 * @malformed: a part could not be decoded
 */
struct answer {
	const struct spec_set *set;
	struct nl_volume *all;
	bool malformed;
};

static bool decode(void *obj, const struct spec_set *set, const struct nlmsghdr *nlh)
{
	return nl_decode(obj, set, mnl_nlmsg_get_payload_offset(nlh, sizeof(struct genlmsghdr)),
			 mnl_nlmsg_get_payload_len(nlh) - sizeof(struct genlmsghdr));
}

static int on_data(const struct nlmsghdr *nlh, void *arg)
{
	struct answer *ans = arg;

	if (ans->set && !decode(spec_append(&ans->all, &spec_set_volume), ans->set, nlh))
		ans->malformed = true;
	return MNL_CB_OK;
}

/* The kernel sends no message with EPERM if its own check of the caller fails. */
static void no_sentence(struct nl *nl, int err)
{
	snprintf(nl->error, sizeof(nl->error), "%s%s", strerror(err), err != EPERM ? "" :
		 geteuid() ? "; run this as root" : "; run this outside of the container");
}

/* Read the message of the extended ack, which begins @skip bytes into the payload. */
static void read_sentence(struct nl *nl, const struct nlmsghdr *nlh, int err, unsigned int skip)
{
	const struct nlattr *attr;

	if (err)
		no_sentence(nl, err);
	if (!(nlh->nlmsg_flags & NLM_F_ACK_TLVS))
		return;
	mnl_attr_for_each(attr, nlh, skip) {
		if (mnl_attr_get_type(attr) == NLMSGERR_ATTR_MSG &&
		    mnl_attr_validate(attr, MNL_TYPE_NUL_STRING) >= 0)
			snprintf(nl->error, sizeof(nl->error), "%s", mnl_attr_get_str(attr));
	}
}

static struct nl *current;	/* libmnl passes no argument to control callbacks */

static int on_error(const struct nlmsghdr *nlh, void *arg)
{
	const struct nlmsgerr *err = mnl_nlmsg_get_payload(nlh);
	unsigned int skip = sizeof(*err);

	(void)arg;
	if (mnl_nlmsg_get_payload_len(nlh) < sizeof(*err)) {
		errno = EPROTO;
		return MNL_CB_ERROR;
	}
	/* The message follows the refused request, unless the kernel left that out. */
	if (!(nlh->nlmsg_flags & NLM_F_CAPPED))
		skip += mnl_nlmsg_get_payload_len(&err->msg);
	read_sentence(current, nlh, -err->error, skip);
	if (!err->error)
		return MNL_CB_STOP;
	errno = -err->error;
	return MNL_CB_ERROR;
}

/* The end of a dump has its error in the same place. */
static int on_done(const struct nlmsghdr *nlh, void *arg)
{
	const int *err = mnl_nlmsg_get_payload(nlh);

	(void)arg;
	if (mnl_nlmsg_get_payload_len(nlh) >= sizeof(*err) && *err < 0) {
		read_sentence(current, nlh, -*err, sizeof(*err));
		errno = -*err;
		return MNL_CB_ERROR;
	}
	return MNL_CB_STOP;
}

int nl_misread(struct nl *nl)
{
	snprintf(nl->error, sizeof(nl->error), "the kernel module's answer makes no sense. "
		 NL_CHECK_VERSION);
	return -EPROTO;
}

int nl_code(const struct nl *nl, int err)
{
	static const enum raftblk_refusal of_errno[] = {
		[ENODEV] = RAFTBLK_REFUSAL_NOT_UP,
		[EBUSY] = RAFTBLK_REFUSAL_IN_USE,
		[EEXIST] = RAFTBLK_REFUSAL_EXISTS,
		[EALREADY] = RAFTBLK_REFUSAL_IN_PROGRESS,
		[EHOSTUNREACH] = RAFTBLK_REFUSAL_UNREACHABLE,
		[EREMOTE] = RAFTBLK_REFUSAL_UNSUPPORTED,
	};

	return with_cause(code_of(-err),
			  nl->cause ?: (size_t)-err < ARRAY_SIZE(of_errno) ? of_errno[-err] : 0);
}

int nl_fail(const struct nl *nl, const char *name, int err)
{
	return err ? fail(nl_code(nl, err), "%s%s%s", name ?: "", name ? ": " : "", nl->error) : EXIT_OK;
}

bool nl_module_version(char *buf, size_t size)
{
	return read_first_line("/sys/module/raftblk/version", buf, size);
}

void nl_explain_version(char *error, int err, const char *loaded)
{
	if ((err == EOPNOTSUPP || strstr(error, "Unknown attribute")) &&
	    strcmp(loaded, RAFTBLK_VERSION))
		text_add(error, NL_ERROR_MAX, ": the loaded kernel module has version %s, and this tool "
			 RAFTBLK_VERSION "; install the same version of both, then restart this "
			 "machine, or take all volumes down and run 'modprobe -r raftblk' and 'raftblk up'",
			 loaded);
}

static int transact(struct nl *nl, struct nlmsghdr *nlh, mnl_cb_t cb, void *arg)
{
	static mnl_cb_t control[NLMSG_MIN_TYPE] = {
		[NLMSG_ERROR] = on_error,
		[NLMSG_DONE] = on_done,
	};
	char loaded[64];
	ssize_t n;
	int ret;

	current = nl;
	nl->error[0] = 0;
	nl->cause = 0;
	if (mnl_socket_sendto(nl->sock, nlh, nlh->nlmsg_len) < 0)
		goto err;
	do {
		/* An answer that is left unread would be taken for that of the next request. */
		n = TEMP_FAILURE_RETRY(mnl_socket_recvfrom(nl->sock, nl->buf, NL_BUF_BYTES));
		if (n < 0)
			goto err;
		ret = mnl_cb_run2(nl->buf, n, nl->seq, nl->portid, cb, arg, control,
				  ARRAY_SIZE(control));
	} while (ret == MNL_CB_OK);
	if (ret >= 0)
		return 0;
err:
	ret = -errno;
	if (!nl->error[0])
		no_sentence(nl, -ret);
	if (nl_module_version(loaded, sizeof(loaded)))
		nl_explain_version(nl->error, -ret, loaded);
	return ret;
}

static struct nlmsghdr *request(struct nl *nl, u16 family, u8 cmd, u16 flags)
{
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(nl->buf);
	struct genlmsghdr *genl = mnl_nlmsg_put_extra_header(nlh, sizeof(*genl));

	nlh->nlmsg_type = family;
	nlh->nlmsg_flags = NLM_F_REQUEST | flags;
	nlh->nlmsg_seq = ++nl->seq;
	genl->cmd = cmd;
	genl->version = RAFTBLK_FAMILY_VERSION;
	return nlh;
}

struct nlmsghdr *nl_request(struct nl *nl, u8 cmd)
{
	return request(nl, nl->family, cmd, NLM_F_ACK);
}

void nl_put_group(struct nlmsghdr *nlh, const struct group *group)
{
	static const char by_name[] = "/dev/raftblk/";
	const char *which = group->root, *number = NULL;

	if (group->shard)
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_SHARD, group->shard);
	if (!strncmp(which, by_name, strlen(by_name)))
		which += strlen(by_name);
	else if (!strncmp(which, "/dev/raftblk", 12))
		number = which + 12;
	if (group->pool)
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_MINOR, group->minor);
	else if (number && isdigit((unsigned char)*number))
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_MINOR, strtoul(number, NULL, 10));
	else
		mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_NAME, which);
}

int nl_call(struct nl *nl, struct nlmsghdr *nlh, const struct spec_set *set,
	    struct nl_volume **reply)
{
	struct answer ans = { .set = set };
	int err = transact(nl, nlh, on_data, &ans);

	if (!err && set && (ans.malformed || list_count(ans.all) != 1))
		err = nl_misread(nl);
	if (!err && set)
		*reply = spec_get(ans.all);
	spec_put(ans.all);
	return err;
}

static int on_reply(const struct nlmsghdr *nlh, void *arg)
{
	struct spec_head *reply = arg;

	if (decode(reply, reply->set, nlh))
		return MNL_CB_OK;
	errno = -nl_misread(current);
	return MNL_CB_ERROR;
}

int nl_call_into(struct nl *nl, struct nlmsghdr *nlh, struct spec_head *reply)
{
	return transact(nl, nlh, on_reply, reply);
}

static const struct spec_set *volume_set(const struct nl *nl)
{
	return nl->first ? &first_module_volume : &spec_set_volume;
}

static int get_all(struct nl *nl, struct nl_volume **volumes)
{
	int err;

	/* EINTR: volumes came up or went down during the dump, so it is not consistent. */
	for (int i = 0; i < DUMP_TRIES; i++) {
		struct answer ans = { .set = volume_set(nl) };
		struct nlmsghdr *nlh = request(nl, nl->family, RAFTBLK_CMD_GET, NLM_F_DUMP);

		err = transact(nl, nlh, on_data, &ans);
		if (!err && !ans.malformed) {
			*volumes = ans.all;
			return 0;
		}
		spec_put(ans.all);
		if (err != -EINTR)
			return err ? err : nl_misread(nl);
		/* Discard the rest of that dump, so that it is not taken for the next one. */
		while (recv(nl_fd(nl), nl->buf, NL_BUF_BYTES, MSG_DONTWAIT) > 0)
			;
	}
	return err;
}

/* Refuse the state of another volume, which has got the minor of @group meanwhile. */
static int check_same(struct nl *nl, const struct group *group, struct nl_volume **vol)
{
	if (!group->pool ||
	    (!strcmp((*vol)->name, group->root) && !strcmp((*vol)->pool, group->pool)))
		return 0;
	spec_put(*vol);
	*vol = NULL;
	snprintf(nl->error, NL_ERROR_MAX, "%s/%s is no longer up on this machine", group->pool,
		 group->root);
	return -ENODEV;
}

static int get_state(struct nl *nl, const struct group *group, bool overview,
		     struct nl_volume **volumes)
{
	struct nlmsghdr *nlh;

	*volumes = NULL;
	if (!group)
		return get_all(nl, volumes);
	nlh = nl_request(nl, RAFTBLK_CMD_GET);
	nl_put_group(nlh, group);
	nl_put_flag(nlh, RAFTBLK_A_VOLUME_OVERVIEW, overview);
	return nl_call(nl, nlh, volume_set(nl), volumes) ?: check_same(nl, group, volumes);
}

static bool is_newer(struct nl_volume *volumes, u64 than)
{
	list_for_each(vol, volumes)
		if (vol->as_of < than)
			return false;
	return true;
}

u64 nl_now(void)
{
	struct timespec now;

	clock_gettime(CLOCK_BOOTTIME, &now);
	return now.tv_sec * 1000000000ULL + now.tv_nsec;
}

/*
 * The module answers at once with its last published state, which may be a second old, and
 * makes sure that the next answer is newer.  Only a member that hangs does not renew it.
 */
int nl_get_since(struct nl *nl, const struct group *group, bool overview, u64 since,
		 struct nl_volume **volumes)
{
	int err;

	for (long ms = 1;; ms *= 2) {
		err = get_state(nl, group, overview, volumes);
		if (err || nl->first || ms > PATIENCE_MS || is_newer(*volumes, since))
			return err;
		spec_put(*volumes);
		usleep(ms * 1000);
	}
}

/* Read the family's number and that of its multicast group. */
static int on_group(const struct nlattr *attr, void *arg)
{
	struct nl *nl = arg;
	const struct nlattr *a;
	const char *name = NULL;
	u32 id = 0;

	mnl_attr_for_each_nested(a, attr) {
		if (mnl_attr_get_type(a) == CTRL_ATTR_MCAST_GRP_NAME)
			name = mnl_attr_get_str(a);
		if (mnl_attr_get_type(a) == CTRL_ATTR_MCAST_GRP_ID)
			id = mnl_attr_get_u32(a);
	}
	if (name && !strcmp(name, RAFTBLK_MCGRP_EVENTS))
		nl->group = id;
	return MNL_CB_OK;
}

static u32 op_field(const struct nlattr *op, u16 type)
{
	const struct nlattr *attr;

	mnl_attr_for_each_nested(attr, op)
		if (mnl_attr_get_type(attr) == type)
			return mnl_attr_get_u32(attr);
	return 0;
}

int nl_note_op(const struct nlattr *op, void *arg)
{
	u32 cmd = op_field(op, CTRL_ATTR_OP_ID);
	struct nl *nl = arg;

	/* In the first release, DOWN is a dump.  Each later one takes it as a plain request. */
	if (cmd == RAFTBLK_CMD_DOWN)
		nl->first = !(op_field(op, CTRL_ATTR_OP_FLAGS) & GENL_CMD_CAP_DO);
	nl->takes_changes |= cmd == RAFTBLK_CMD_CHANGE;
	return MNL_CB_OK;
}

static int on_family(const struct nlmsghdr *nlh, void *arg)
{
	struct nl *nl = arg;
	const struct nlattr *attr;

	mnl_attr_for_each(attr, nlh, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) == CTRL_ATTR_FAMILY_ID)
			nl->family = mnl_attr_get_u16(attr);
		if (mnl_attr_get_type(attr) == CTRL_ATTR_OPS)
			mnl_attr_parse_nested(attr, nl_note_op, nl);
		if (mnl_attr_get_type(attr) == CTRL_ATTR_MCAST_GROUPS)
			mnl_attr_parse_nested(attr, on_group, nl);
	}
	return MNL_CB_OK;
}

static int find_family(struct nl *nl)
{
	struct nlmsghdr *nlh = request(nl, GENL_ID_CTRL, CTRL_CMD_GETFAMILY, NLM_F_ACK);

	mnl_attr_put_strz(nlh, CTRL_ATTR_FAMILY_NAME, RAFTBLK_FAMILY_NAME);
	return transact(nl, nlh, on_family, nl);
}

static void load_module(void)
{
	pid_t pid = fork();

	if (!pid) {
		execlp("modprobe", "modprobe", "raftblk", NULL);
		execl("/sbin/modprobe", "modprobe", "raftblk", NULL);
		_exit(127);
	}
	if (pid > 0)
		waitpid(pid, NULL, 0);
}

int nl_open_any(struct nl *nl, bool quiet)
{
	char loaded[64];
	int one = 1, err;

	memset(nl, 0, sizeof(*nl));
	nl->buf = malloc(NL_BUF_BYTES);
	nl->sock = mnl_socket_open2(NETLINK_GENERIC, SOCK_CLOEXEC);
	if (!nl->buf || !nl->sock || mnl_socket_bind(nl->sock, 0, MNL_SOCKET_AUTOPID) < 0) {
		err = errno;
		nl_close(nl);
		return quiet ? EXIT_ERROR : fail(EXIT_ERROR, "cannot open a netlink socket to the kernel "
						 "module: %s", strerror(err));
	}
	nl->portid = mnl_socket_get_portid(nl->sock);
	nl->seq = time(NULL);
	mnl_socket_setsockopt(nl->sock, NETLINK_EXT_ACK, &one, sizeof(one));
	mnl_socket_setsockopt(nl->sock, NETLINK_CAP_ACK, &one, sizeof(one));
	err = find_family(nl);
	if (err && !quiet && geteuid() == 0) {
		load_module();
		err = find_family(nl);
	}
	if (!err)
		return EXIT_OK;
	nl_close(nl);
	if (quiet)
		return EXIT_NO_MODULE;
	if (nl_module_version(loaded, sizeof(loaded)))
		return fail(EXIT_NO_MODULE, "the kernel module raftblk is loaded, but does not answer here; run "
			    "this outside of containers and other network namespaces");
	if (geteuid())
		return fail(EXIT_NO_MODULE, "the kernel module raftblk is not loaded; load it with 'modprobe "
			    "raftblk' as root");
	return fail(EXIT_NO_MODULE, "the kernel module raftblk is not loaded, and 'modprobe raftblk' could not "
		    "load it. 'dkms status raftblk' says whether it was built for this kernel; if not, "
		    "install linux-headers-$(uname -r), or on Proxmox proxmox-headers-$(uname -r). 'Key was rejected' means Secure Boot: see "
		    DOCUMENTS "/install.md");
}

int nl_open(struct nl *nl, bool quiet)
{
	int ret = nl_open_any(nl, quiet);

	if (ret || !nl->first)
		return ret;
	nl_close(nl);
	return quiet ? EXIT_NO_MODULE : first_module_refuse();
}

void nl_close(struct nl *nl)
{
	if (nl->sock)
		mnl_socket_close(nl->sock);
	free(nl->buf);
	nl->sock = NULL;
	nl->buf = NULL;
}

int nl_subscribe(struct nl *nl)
{
	if (mnl_socket_setsockopt(nl->sock, NETLINK_ADD_MEMBERSHIP, &nl->group,
				  sizeof(nl->group)) < 0)
		return fail(EXIT_ERROR, NL_NO_EVENTS, strerror(errno));
	return EXIT_OK;
}

int nl_fd(const struct nl *nl)
{
	return mnl_socket_get_fd(nl->sock);
}

int nl_event(struct nl *nl, int timeout_ms, struct nl_event **event)
{
	struct pollfd p = { .fd = nl_fd(nl), .events = POLLIN };
	const struct nlmsghdr *nlh = (void *)nl->buf;
	struct nl_event *got __put = NULL;
	ssize_t n;
	int ret = poll(&p, 1, timeout_ms);

	if (ret <= 0)
		return ret < 0 ? -errno : 0;
	/* Each event arrives in a datagram of its own. */
	n = mnl_socket_recvfrom(nl->sock, nl->buf, NL_BUF_BYTES);
	if (n < 0)
		return -errno;
	if (!mnl_nlmsg_ok(nlh, n) || nlh->nlmsg_type != nl->family ||
	    mnl_nlmsg_get_payload_len(nlh) < sizeof(struct genlmsghdr))
		return 0;
	got = spec_new(&spec_set_event);
	if (!decode(got, &spec_set_event, nlh))
		return -EBADMSG;
	if (event)
		*event = spec_get(got);
	return 1;
}
