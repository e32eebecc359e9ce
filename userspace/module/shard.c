// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/text.h"
#include "message.h"
#include "shard.h"

char *shard_name(const char *volume, u32 shard, char *name)
{
	if (shard)
		snprintf(name, SHARD_NAME, "%s/%u", volume, shard);
	else
		snprintf(name, SHARD_NAME, "%s", volume);
	return name;
}

u32 shard_parse(const char *name, char *volume)
{
	size_t len = strcspn(name, "/");
	unsigned long shard;
	char *end;

	if (!len || len >= RAFTBLK_NAME_LEN || !name[len] || name[0] == '.' ||
	    name[len + 1] < '1' || name[len + 1] > '9')
		return 0;
	shard = strtoul(name + len + 1, &end, 10);
	if (*end || shard > RAFTBLK_MAX_SHARDS)
		return 0;
	if (volume)
		snprintf(volume, RAFTBLK_NAME_LEN, "%.*s", (int)len, name);
	return shard;
}

char *shard_list(u64 set, char *text)
{
	snprintf(text, SHARD_LIST, "shard%s", set & (set - 1) ? "s" : "");
	for (bool first = true; set; first = false) {
		u32 from = __builtin_ctzll(set) + 1, to = from;

		while (to < RAFTBLK_MAX_SHARDS && set & shard_bit(to + 1))
			to++;
		to = to - from < 2 ? from : to;
		set &= ~(shard_bit(to) | (shard_bit(to) - 1));
		text_add(text, SHARD_LIST, "%s%u", first ? " " : set ? ", " : " and ", from);
		if (to > from)
			text_add(text, SHARD_LIST, " to %u", to);
	}
	return text;
}

int shard_overview(struct nl *nl, const char *volume, u32 shard, struct nl_volume **overview)
{
	char name[SHARD_NAME];

	return nl_get_since(nl, shard_name(volume, shard, name), true, nl_now(), overview);
}

int shard_copy(struct nl *nl, const char *volume, u32 shard, struct nl_volume **copy)
{
	char name[SHARD_NAME];

	return nl_get_since(nl, shard_name(volume, shard, name), false, nl_now(), copy);
}
