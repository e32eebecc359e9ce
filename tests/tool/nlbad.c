// SPDX-License-Identifier: GPL-2.0
/*
 * Malformed and unprivileged requests to the module, over plain netlink.  To be
 * run as root in a machine that has the module loaded and volume NAME up, and a
 * block device DEV that is blank.  Every refusal has to carry a sentence, and
 * afterwards the volume has to be as it was.
 *
 * usage: nlbad NAME DEV	TAP; exit 0 or 1
 */
#include <errno.h>
#include <inttypes.h>
#include <linux/genetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../userspace/module/message.h"
#include "../../userspace/module/nl.h"

static struct nl nl;
static int tests, failed;

static void result(bool good, const char *name)
{
	printf("%s %d - %s\n", good ? "ok" : "not ok", ++tests, name);
	failed |= !good;
}

/* Refused with @want and, if @sentence, words of the module's own? */
static void refused(struct nlmsghdr *nlh, int want, bool sentence, const char *name)
{
	int err = nl_call(&nl, nlh, NULL, NULL);
	bool good = err == -want && (!sentence || strcmp(nl.error, strerror(want)));

	if (!good)
		printf("# %d (%s), wanted %d%s\n", err, nl.error, -want,
		       sentence ? " and a sentence" : "");
	result(good, name);
}

static struct nlmsghdr *req(u8 cmd)
{
	return nl_request(&nl, cmd);
}

static struct nlmsghdr *of_volume(u8 cmd, const char *name)
{
	struct nlmsghdr *nlh = req(cmd);

	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_NAME, name);
	return nlh;
}

static void test_naming(const char *name)
{
	static const u8 cmds[] = {
		RAFTBLK_CMD_DOWN, RAFTBLK_CMD_GET, RAFTBLK_CMD_TOKEN,
	};
	struct nlmsghdr *nlh;
	char what[80], longest[64];

	memset(longest, 'x', sizeof(longest));
	for (size_t i = 0; i < ARRAY_SIZE(cmds); i++) {
		snprintf(what, sizeof(what), "command %u without a volume", cmds[i]);
		refused(req(cmds[i]), EINVAL, true, what);

		nlh = req(cmds[i]);
		mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_NAME, name);
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_MINOR, 0);
		snprintf(what, sizeof(what), "command %u with name and minor", cmds[i]);
		refused(nlh, EINVAL, true, what);

		nlh = req(cmds[i]);
		mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_NAME, "nobody");
		snprintf(what, sizeof(what), "command %u for an unknown name", cmds[i]);
		refused(nlh, ENODEV, true, what);

		nlh = req(cmds[i]);
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_MINOR, 0xffffffff);
		snprintf(what, sizeof(what), "command %u for an impossible minor", cmds[i]);
		refused(nlh, ENODEV, true, what);

		nlh = req(cmds[i]);
		mnl_attr_put(nlh, RAFTBLK_A_VOLUME_NAME, 40, longest);
		snprintf(what, sizeof(what), "command %u with a name without end", cmds[i]);
		refused(nlh, EINVAL, true, what);

		nlh = req(cmds[i]);
		mnl_attr_put_u16(nlh, RAFTBLK_A_VOLUME_MINOR, 0);
		snprintf(what, sizeof(what), "command %u with a short minor", cmds[i]);
		refused(nlh, EINVAL, true, what);

		nlh = req(cmds[i]);
		mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_NAME, name);
		mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_TERM, 1);
		snprintf(what, sizeof(what), "command %u with an attribute it does not take",
			 cmds[i]);
		refused(nlh, EINVAL, true, what);
	}
}

static void test_others(const char *name)
{
	struct nlmsghdr *nlh;

	refused(req(RAFTBLK_CMD_UP), EINVAL, true, "up without a path");
	nlh = req(RAFTBLK_CMD_UP);
	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_PATH, "/dev/null");
	refused(nlh, EINVAL, true, "up without the number of the device");
	nlh = req(RAFTBLK_CMD_UP);
	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_PATH, "/dev/null");
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_DEVICE_NUMBER, 0);
	refused(nlh, ENXIO, true, "up of no block device");
	nlh = req(RAFTBLK_CMD_UP);
	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_PATH, "");
	refused(nlh, EINVAL, true, "up of an empty path");
	nlh = of_volume(RAFTBLK_CMD_SET, name);
	refused(nlh, EINVAL, true, "set nothing");
	nlh = of_volume(RAFTBLK_CMD_SET, name);
	mnl_attr_put_u8(nlh, RAFTBLK_A_VOLUME_QUORUM_READS, 2);
	refused(nlh, ERANGE, true, "set quorum reads to 2");
	nlh = of_volume(RAFTBLK_CMD_SET, name);
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_RATE_MAX, 0);
	refused(nlh, EINVAL, true, "set a rate of four bytes");
	nlh = of_volume(RAFTBLK_CMD_SET, name);
	mnl_attr_put_u64(nlh, RAFTBLK_A_VOLUME_RATE_MIN, 0);
	refused(nlh, ERANGE, true, "set a least rate of 0");
	nlh = of_volume(RAFTBLK_CMD_VERIFY, "nobody");
	refused(nlh, ENODEV, true, "verify of an unknown name");
	refused(req(RAFTBLK_CMD_VERIFY), EINVAL, true, "verify without a volume");
	nlh = of_volume(RAFTBLK_CMD_VERIFY, name);
	mnl_attr_put_u8(nlh, RAFTBLK_A_VOLUME_REPAIR, 1);
	refused(nlh, ERANGE, false, "verify with a flag that has a value");
	nlh = of_volume(RAFTBLK_CMD_VERIFY, name);
	mnl_attr_put_u64(nlh, RAFTBLK_A_VOLUME_RATE_MAX, 0);
	refused(nlh, EINVAL, true, "verify with a rate, which it does not take");
	nlh = of_volume(RAFTBLK_CMD_VERIFY, name);
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_REWRITE, 0);
	refused(nlh, ERANGE, true, "verify with node 0 to be rewritten");
	nlh = of_volume(RAFTBLK_CMD_VERIFY, name);
	mnl_attr_put(nlh, RAFTBLK_A_VOLUME_STOP, 0, NULL);
	refused(nlh, ENOENT, true, "verify to be stopped where none is under way");
	refused(req(RAFTBLK_CMD_EVENT), EOPNOTSUPP, false, "an event is no request");
	refused(req(99), EOPNOTSUPP, false, "an unknown command");

	nlh = req(RAFTBLK_CMD_GET);
	nlh->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_NAME, name);
	refused(nlh, EINVAL, true, "a dump of one volume");
}

/* Random attributes in random order to every command that changes nothing. */
static void test_random(void)
{
	static const u8 cmds[] = { RAFTBLK_CMD_GET, RAFTBLK_CMD_TOKEN };

	srand(7);
	for (int i = 0; i < 20000; i++) {
		struct nlmsghdr *nlh = req(cmds[rand() % ARRAY_SIZE(cmds)]);
		u8 data[64];

		for (int n = rand() % 6; n > 0; n--) {
			for (size_t k = 0; k < sizeof(data); k++)
				data[k] = rand() % 3 ? rand() % 24 : rand();
			mnl_attr_put(nlh, rand() % 48, rand() % sizeof(data), data);
			if (rand() % 2)
				((struct nlattr *)(mnl_nlmsg_get_payload_tail(nlh) - 4))->nla_type ^=
					rand() % 2 ? NLA_F_NESTED : 0;
		}
		nl_call(&nl, nlh, NULL, NULL);
	}
	result(true, "20000 random requests");
}

static void test_unprivileged(const char *name, const char *dev)
{
	struct nl_volume *all __put = NULL;
	struct nlmsghdr *nlh;
	struct nl other;

	if (setresuid(65534, 65534, 0)) {
		result(false, "becoming somebody else");
		return;
	}
	/* The privilege is that of who opened the socket, and of who sends. */
	if (nl_open(&other, true)) {
		result(false, "a socket of somebody else's");
		return;
	}
	nl_close(&nl);
	nl = other;
	nlh = req(RAFTBLK_CMD_UP);
	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_PATH, dev);
	refused(nlh, EPERM, false, "unprivileged up");
	nlh = of_volume(RAFTBLK_CMD_DOWN, name);
	refused(nlh, EPERM, false, "unprivileged down");
	nlh = of_volume(RAFTBLK_CMD_TOKEN, name);
	refused(nlh, EPERM, false, "unprivileged token");
	nlh = of_volume(RAFTBLK_CMD_SET, name);
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_IO_TIMEOUT, 1);
	refused(nlh, EPERM, false, "unprivileged set");
	nlh = of_volume(RAFTBLK_CMD_VERIFY, name);
	refused(nlh, EPERM, false, "unprivileged verify");
	if (nl_get(&nl, name, &all)) {
		result(false, "unprivileged status");
		return;
	}
	result(!all->has.key, "unprivileged status, without the key");
}

/* Name, minor, uuid, settings: what no refused request may have changed. */
static char *state_of(const char *name)
{
	struct nl_volume *v __put = NULL;
	char *text;

	if (nl_get(&nl, name, &v) ||
	    asprintf(&text, "%s %" PRIu64 " %s %" PRIu64 " %" PRIu64 " %d %" PRIu64, v->name, v->minor,
		     v->uuid, v->config_index, v->io_timeout, v->quorum_reads, v->openers) < 0)
		return NULL;
	return text;
}

int main(int argc, char **argv)
{
	char *before, *after;

	if (argc != 3)
		return 2;
	setbuf(stdout, NULL);
	puts("TAP version 13");
	if (nl_open(&nl, true))
		return 1;
	before = state_of(argv[1]);
	result(before, "the volume is up");
	test_naming(argv[1]);
	test_others(argv[1]);
	test_random();
	test_unprivileged(argv[1], argv[2]);
	after = state_of(argv[1]);
	result(before && after && !strcmp(before, after), "nothing has changed");
	printf("1..%d\n", tests);
	nl_close(&nl);
	return failed;
}
