// SPDX-License-Identifier: GPL-2.0
/* Attributes of the disk.  They show the state that the worker last published, and never wait. */
#include <linux/sysfs.h>

#include "blk_internal.h"

/* Return the member's state in one word.  If several apply, return the most important one. */
static const char *state_word(const struct raftblk_group *grp, const struct raftblk_state *s)
{
	if (test_bit(RAFTBLK_GRP_DYING, &grp->flags))
		return "going";
	if (s->fault)
		return "failed";
	if (s->removed)
		return s->superseded ? "superseded" : "removed";
	if (s->fenced || s->banned)
		return "fenced";
	if (s->incomplete)
		return "catching-up";
	if (s->behind)
		return "behind";
	if (!raftblk_shards_are_led(grp->vol))
		return "no-leader";
	if (s->proving)
		return "proving";
	return s->leader ? "ok" : "no-leader";
}

/* Define an attribute.  @_value is an expression that may use grp, the root, and s, its state. */
#define RAFTBLK_ATTR(_name, _format, _value) \
static ssize_t _name##_show(struct device *dev, struct device_attribute *attr, char *buf) \
{ \
	struct raftblk_volume *vol = dev_to_disk(dev)->private_data; \
	struct raftblk_group *grp = vol->root; \
	struct raftblk_state s; \
\
	raftblk_group_state(grp, &s); \
	return sysfs_emit(buf, _format "\n", _value); \
} \
static DEVICE_ATTR_RO(_name)

RAFTBLK_ATTR(name, "%s", grp->super.name);
RAFTBLK_ATTR(uuid, "%pU", grp->super.uuid);
RAFTBLK_ATTR(node, "%u", grp->super.node_id);
RAFTBLK_ATTR(role, "%s", raft_role_name(s.role));
RAFTBLK_ATTR(term, "%llu", s.term);
RAFTBLK_ATTR(leader, "%u", s.leader);
RAFTBLK_ATTR(owner, "%u", s.owner);
RAFTBLK_ATTR(state, "%s", state_word(grp, &s));
RAFTBLK_ATTR(kind, "%s",
	     vol->pool ? "pooled" : raftblk_super_is_pool(&grp->super) ? "pool" : "plain");

static struct attribute *raftblk_attrs[] = {
	&dev_attr_name.attr,
	&dev_attr_uuid.attr,
	&dev_attr_node.attr,
	&dev_attr_role.attr,
	&dev_attr_term.attr,
	&dev_attr_leader.attr,
	&dev_attr_owner.attr,
	&dev_attr_state.attr,
	&dev_attr_kind.attr,
	NULL
};

static const struct attribute_group raftblk_group = {
	.name	= "raftblk",
	.attrs	= raftblk_attrs,
};

const struct attribute_group *raftblk_blk_groups[] = {
	&raftblk_group,
	NULL
};
