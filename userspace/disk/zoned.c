// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "zoned.h"

/* A host-aware disk has zones too, but takes any write. */
int refuse_zoned(const char *path, dev_t rdev)
{
	char file[64], model[32];

	snprintf(file, sizeof(file), "/sys/dev/block/%u:%u/queue/zoned", major(rdev), minor(rdev));
	if (!read_first_line(file, model, sizeof(model)) || strcmp(model, "host-managed"))
		return EXIT_OK;
	return fail(REFUSED(UNSUPPORTED), "%s is a zoned disk (SMR or ZNS), which takes writes only in order, but a "
		    "member writes anywhere. Use another disk, or put dm-zoned on this one", path);
}
