// SPDX-License-Identifier: GPL-2.0
/*
 * Most netlink numbers of this module differ from today's, under the same version of the family.
 * GET and DOWN have the same numbers, and so have the attributes of their requests.
 */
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

int first_module_refuse(void)
{
	return fail(EXIT_NO_MODULE, "the loaded kernel module is from the first release of raftblk: on "
		    "all members, run 'raftblk down NAME' and 'raftblk convert DEV' for each volume, then "
		    "restart the machine, or run 'modprobe -r raftblk' and 'raftblk up'");
}
