// SPDX-License-Identifier: GPL-2.0
/* version: of the tool, the protocol, the disk format and the module. */
#include <stdio.h>
#include <string.h>

#include "../../kernel/uapi/raftblk.h"
#include "../../kernel/uapi/raftblk_disk.h"
#include "../../kernel/version.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "args.h"
#include "verbs.h"

static int run_version(const struct args *a)
{
	char loaded[64];
	struct nl nl __nl_close = { };

	(void)a;
	if (!nl_module_version(loaded, sizeof(loaded)))
		strcpy(loaded, "not loaded");
	if (!nl_open_any(&nl, true) && nl.first)
		strcpy(loaded, "loaded, from the first release");
	printf("raftblk %s, netlink protocol %d, disk format %d\nkernel module: %s\n",
	       RAFTBLK_VERSION, RAFTBLK_FAMILY_VERSION, RAFTBLK_FORMAT_VERSION, loaded);
	return EXIT_OK;
}

const struct verb version_verb = {
	.name = "version", .args = "", .min = 0, .max = 0,
	.summary = "show versions",
	.run = run_version,
	.help =
	"Prints the versions of the tool, the protocol, the disk format and the module.",
};
