// SPDX-License-Identifier: GPL-2.0
/*
 * Most netlink numbers of this module differ from today's, under the same version of the family.
 * GET and DOWN have the same numbers, and so have the attributes of their requests.
 */
#include <linux/genetlink.h>

#include "../lib/error.h"
#include "first_module.h"

static const struct spec_attr stats_attrs[] = {
	[2] = { .name = "reads", .type = SPEC_U64 },
};

static const struct spec_set stats = { .attrs = stats_attrs, .max = ARRAY_SIZE(stats_attrs) - 1 };

/* Without the owner: such a leader cannot be asked whether that one needs this member. */
static const struct spec_attr volume_attrs[] = {
	[2] = { .name = "path", .type = SPEC_STRING },
	[3] = { .name = "name", .type = SPEC_STRING },
	[4] = { .name = "minor", .type = SPEC_U32 },
	[21] = { .name = "quorum", .type = SPEC_BOOL },
	[22] = { .name = "commit", .type = SPEC_U64 },
	[34] = { .name = "stats", .type = SPEC_NEST, .nested = &stats },
};

const struct spec_set first_module_volume = {
	.attrs = volume_attrs,
	.max = ARRAY_SIZE(volume_attrs) - 1,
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
