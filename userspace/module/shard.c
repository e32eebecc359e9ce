// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>

#include "../lib/text.h"
#include "message.h"
#include "shard.h"

const char *group_text(const struct group *group, char buf[SHARD_NAME])
{
	if (!group->shard)
		return group->root;
	snprintf(buf, SHARD_NAME, "%s/%u", group->root, group->shard);
	return buf;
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
	return nl_get_since(nl, SHARD_GROUP(volume, shard), true, nl_now(), overview);
}

int shard_copy(struct nl *nl, const char *volume, u32 shard, struct nl_volume **copy)
{
	return nl_get_since(nl, SHARD_GROUP(volume, shard), false, nl_now(), copy);
}
