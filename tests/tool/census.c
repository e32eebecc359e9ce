// SPDX-License-Identifier: GPL-2.0
/*
 * A shard's leader still calls this machine's copy good.  Does the census take that copy for lost?
 *
 * usage: census works|missing|stopped|older|unknown	what the module says about the copy
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../../userspace/module/shard.h"
#include "../../userspace/shard/census.h"

#define SELF	2
#define COPY	7

static const char *state;

int __wrap_nl_show(struct nl *nl, const char *which, struct nl_volume **vol)
{
	static struct nl_member self = { .id = SELF, .address.ip = "" };
	static struct nl_member other = { .head.next = &self, .id = 1, .address.ip = "" };
	static struct nl_volume root = { .node_id = SELF, .shards = 1, .members = &other };

	(void)nl, (void)which;
	*vol = spec_get(spec_get(&root));
	return 0;
}

int __wrap_shard_overview(struct nl *nl, const char *name, u32 shard, struct nl_volume **vol)
{
	static struct nl_holder own = {
		.id = COPY, .machine = SELF, .flags = RAFTBLK_MEMBER_OLD, .good = true
	};
	static struct nl_holder leader = {
		.head.next = &own, .id = 1, .machine = 1, .flags = RAFTBLK_MEMBER_OLD, .good = true,
		.leads = true
	};
	static struct nl_volume overview = { .holders = &leader };

	(void)nl, (void)name, (void)shard;
	*vol = spec_get(spec_get(&overview));
	return 0;
}

int __wrap_shard_copy(struct nl *nl, const char *name, u32 shard, struct nl_volume **vol)
{
	static struct nl_volume copy;

	(void)nl, (void)name, (void)shard;
	if (!strcmp(state, "missing"))
		return -ENODEV;
	if (!strcmp(state, "unknown"))
		return -ENOMEM;
	copy.node_id = strcmp(state, "older") ? COPY : COPY - 1;
	copy.fault = strcmp(state, "stopped") ? 0 : -EIO;
	*vol = spec_get(spec_get(&copy));
	return 0;
}

int main(int argc, char **argv)
{
	static struct placement p;
	const struct shard *s = &p.shard[1];

	state = argv[1];
	if (argc != 2 || census_take(NULL, "vol0", &p))
		return 2;
	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++)
		printf("%s%s", h == s->holder ? "" : " ", holder_is_lost(&p, s, h) ? "lost" : "good");
	putchar('\n');
	return 0;
}
