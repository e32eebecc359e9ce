// SPDX-License-Identifier: GPL-2.0
/*
 * Most netlink numbers of this module differ from today's, under the same version of the family.
 * GET and DOWN have the same numbers, and so have the attributes of their requests.
 */
#include <linux/genetlink.h>

#include "../lib/error.h"
#include "first_module.h"
#include "spec_gen.h"

static const struct spec_attr stats_attrs[] = {
	{ SPEC_FIELD(nl_stats, reads, 2, SPEC_U64) },
};

static const struct spec_set stats = { .attrs = stats_attrs, .nr = ARRAY_SIZE(stats_attrs) };

/* Without the owner: such a leader cannot be asked whether that one needs this member. */
static const struct spec_attr volume_attrs[] = {
	{ SPEC_FIELD(nl_volume, path, 2, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, name, 3, SPEC_STRING) },
	{ SPEC_FIELD(nl_volume, minor, 4, SPEC_U32) },
	{ SPEC_FIELD(nl_volume, quorum, 21, SPEC_BOOL) },
	{ SPEC_FIELD(nl_volume, commit, 22, SPEC_U64) },
	{ SPEC_FIELD(nl_volume, stats, 34, SPEC_NEST), .nested = &stats },
};

const struct spec_set first_module_volume = {
	.attrs = volume_attrs,
	.nr = ARRAY_SIZE(volume_attrs),
};

static u32 op_field(const struct nlattr *op, u16 type)
{
	const struct nlattr *attr;

	mnl_attr_for_each_nested(attr, op)
		if (mnl_attr_get_type(attr) == type)
			return mnl_attr_get_u32(attr);
	return 0;
}

/* There DOWN is a dump.  Every later module has to take it as a plain request. */
bool first_module_has(const struct nlattr *ops)
{
	const struct nlattr *op;

	mnl_attr_for_each_nested(op, ops)
		if (op_field(op, CTRL_ATTR_OP_ID) == RAFTBLK_CMD_DOWN)
			return !(op_field(op, CTRL_ATTR_OP_FLAGS) & GENL_CMD_CAP_DO);
	return false;
}

int first_module_refuse(void)
{
	return fail(EXIT_NO_MODULE, "the loaded kernel module is from the first release of raftblk: on "
		    "all members, run 'raftblk down NAME' and 'raftblk convert DEV' for each volume, then "
		    "restart the machine, or run 'modprobe -r raftblk' and 'raftblk up'");
}
