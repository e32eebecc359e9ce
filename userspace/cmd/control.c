// SPDX-License-Identifier: GPL-2.0
/* set, version */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../kernel/core/raft/raft.h"
#include "../cluster/ask.h"
#include "../disk/format.h"
#include "../cluster/member.h"
#include "../module/nl.h"
#include "../lib/tool.h"

/* In ms.  With less, requests may fail at each election. */
#define IO_TIMEOUT_MIN	(2 * RAFT_ELECTION_NS / RAFTBLK_NSEC_PER_MSEC)
#define IO_TIMEOUT_MAX	(RAFTBLK_QUORUM_READS - 1)	/* what a configuration can store */

/* rate-min=SIZE, rate-max=SIZE or rate-max=none */
static int put_rate(struct nlmsghdr *nlh, const char *setting)
{
	bool max = setting[6] == 'a';
	const char *text = setting + 9;
	u64 rate = 0;

	if ((!max || strcmp(text, "none")) && (parse_size(text, &rate) || !rate))
		return fail(EXIT_USAGE, "'%s': give the bytes per second, as in 500K or 10M; 0 is not "
			    "possible%s", setting, max ? ", but 'none' removes the limit" : "");
	mnl_attr_put_u64(nlh, max ? RAFTBLK_A_VOLUME_RATE_MAX : RAFTBLK_A_VOLUME_RATE_MIN, rate);
	return EXIT_OK;
}

/* Say so where a timeout may not do what was meant. */
static void warn_of_timeout(const char *setting, u32 ms, bool bare)
{
	if (ms && bare)
		fprintf(stderr, "'%s': a number without a unit means milliseconds; for seconds, add an s\n",
			setting);
	if (ms && ms < IO_TIMEOUT_MIN)
		fprintf(stderr, "'%s': I/O may wait %llu ms for a new leader, so with this timeout it may "
			"fail at any election, on every member\n", setting, IO_TIMEOUT_MIN);
	if (ms > IO_TIMEOUT_MAX)
		fprintf(stderr, "'%s': the longest timeout is used instead, which is 24 days and 20 hours\n",
			setting);
}

static int put_timeout(struct nlmsghdr *nlh, const char *setting, bool warn)
{
	const char *text = strchr(setting, '=') + 1;
	u32 ms;

	if (parse_duration(text, &ms))
		return fail(EXIT_USAGE, "'%s': a time looks like 30s or 5m; 0 means forever", setting);
	if (warn)
		warn_of_timeout(setting, ms, !strpbrk(text, "ms"));
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_IO_TIMEOUT, min(ms, IO_TIMEOUT_MAX));
	return EXIT_OK;
}

static int put_setting(struct nlmsghdr *nlh, const char *setting, bool warn)
{
	if (!strncmp(setting, "rate-min=", 9) || !strncmp(setting, "rate-max=", 9))
		return put_rate(nlh, setting);
	if (!strncmp(setting, "io-timeout=", 11))
		return put_timeout(nlh, setting, warn);

	if (!strcmp(setting, "read-mode=lease")) {
		mnl_attr_put_u8(nlh, RAFTBLK_A_VOLUME_QUORUM_READS, 0);
	} else if (!strcmp(setting, "read-mode=quorum")) {
		mnl_attr_put_u8(nlh, RAFTBLK_A_VOLUME_QUORUM_READS, 1);
	} else {
		return fail(EXIT_USAGE, "unknown setting '%s'; the settings are io-timeout=TIME, "
			    "read-mode=lease or read-mode=quorum, rate-min=SIZE, rate-max=SIZE",
			    setting);
	}
	return EXIT_OK;
}

static bool is_given(const struct args *a, const char *setting)
{
	for (int i = 1; i < a->nr_pos; i++) {
		if (!strncmp(a->pos[i], setting, strlen(setting)))
			return true;
	}
	return false;
}

/*
 * Keep the settings in the volume's configuration, which takes a majority.  They are taken from
 * the module, because one rate may have changed the other.
 */
static int keep_settings(struct nl *nl, const struct args *a)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TUNE };
	struct json_object *vol;
	int ret = member_volume(nl, a->pos[0], &vol);

	if (ret)
		return ret;
	c.to = j_u64(vol, "node_id");
	c.tune = (is_given(a, "io-timeout=") ? RAFTBLK_TUNE_IO_TIMEOUT : 0) |
		 (is_given(a, "read-mode=") ? RAFTBLK_TUNE_READ_MODE : 0) |
		 (is_given(a, "rate-") ? RAFTBLK_TUNE_RATES : 0);
	c.io_timeout_ms = j_u64(vol, "io_timeout");
	c.quorum_reads = j_bool(vol, "quorum_reads");
	c.member.rate_min = j_u64(vol, "rate_min");
	c.member.rate_max = j_u64(vol, "rate_max");
	json_object_put(vol);
	ret = ask_change(nl, a->pos[0], &c);
	if (ret)
		return fail(code_of(-ret), "%s: the setting applies on this machine until the volume is "
			    "taken down, but may not have been stored: %s. To store it, run this command "
			    "again", a->pos[0], nl->error);
	return EXIT_OK;
}

int unnamed_set(const struct args *a)
{
	return strchr(a->pos[0], '=') ? 0 : -1;
}

int run_set(const struct args *a)
{
	char scratch[1024] __attribute__((aligned(8)));
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(scratch);
	struct nl nl;
	int ret = EXIT_OK;

	/* Check the settings before talking to the module. */
	for (int i = 1; i < a->nr_pos && !ret; i++)
		ret = put_setting(nlh, a->pos[i], true);
	if (ret)
		return ret;
	ret = nl_open(&nl, false);
	if (ret)
		return ret;
	nlh = nl_request(&nl, RAFTBLK_CMD_SET);
	nl_put_volume(nlh, a->pos[0]);
	for (int i = 1; i < a->nr_pos; i++)
		put_setting(nlh, a->pos[i], false);
	ret = nl_order(&nl, nlh, a->pos[0]);
	if (!ret)
		ret = keep_settings(&nl, a);
	nl_close(&nl);
	return ret;
}

int run_version(const struct args *a)
{
	char loaded[64];
	struct nl nl;

	(void)a;
	if (!nl_module_version(loaded, sizeof(loaded)))
		strcpy(loaded, "not loaded");
	if (!nl_open_any(&nl, true) && nl.first)
		strcpy(loaded, "loaded, from the first release");
	nl_close(&nl);
	printf("raftblk %s, netlink protocol %d, disk format %d\nkernel module: %s\n",
	       RAFTBLK_VERSION, RAFTBLK_FAMILY_VERSION, RAFTBLK_FORMAT_VERSION, loaded);
	return EXIT_OK;
}
