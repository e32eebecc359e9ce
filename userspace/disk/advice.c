// SPDX-License-Identifier: GPL-2.0
#include "../lib/text.h"
#include "advice.h"

#define add(text, ...)	text_add(text, ADVICE_TEXT, __VA_ARGS__)

const char *advice_add_drain(char *text, const char *name, u32 node)
{
	add(text, "run 'raftblk balance %s --drain %u' on the other machines, and then 'raftblk member "
	    "remove %s %u' on one of them (if too few would be left, first add one with 'raftblk member "
	    "add %s')", name, node, name, node, name);
	return text;
}

const char *advice_add_replace(char *text, const struct raftblk_super *s)
{
	if (s->shard)
		add(text, "run 'raftblk balance %s' on the other machines", s->name);
	else if (raftblk_super_in_pool(s))
		add(text, "run 'raftblk status', which says how the pool replaces this copy");
	else if (s->shards)
		advice_add_drain(text, s->name, s->node_id);
	else
		add(text, "run 'raftblk member replace %s %u' on another member", s->name, s->node_id);
	return text;
}

const char *advice_add_clone(char *text, const char *path, const struct raftblk_super *s)
{
	if (s->shards)
		add(text, "If this is a copy, as for a test system, do not bring it up: parts of a volume "
		    "with shards make no clone. Copy the data from /dev/raftblk/%s to a new volume "
		    "instead.\n", s->name);
	else if (s->incompat & RAFTBLK_POOLED)
		add(text, "If this is a copy, as for a test system, do not bring it up. 'raftblk help "
		    "rescue' says how the root becomes a pool of its own.\n");
	else
		add(text, "If this is a copy, as for a test system, run 'raftblk clone %s --addr ADDR'. "
		    "That leaves the original volume alone.\n", path);
	return text;
}
