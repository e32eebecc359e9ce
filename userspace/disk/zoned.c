// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "zoned.h"

/* A host-aware disk has zones too, but takes any write. */
int refuse_zoned(const char *path, dev_t rdev)
{
	char model[32];

	if (!read_attribute(rdev, "queue/zoned", model, sizeof(model)) || strcmp(model, "host-managed"))
		return EXIT_OK;
	return fail(REFUSED(UNSUPPORTED), "%s is a zoned disk (SMR or ZNS), which takes writes only in order, but a "
		    "member writes anywhere. Use another disk, or put dm-zoned on this one", path);
}
