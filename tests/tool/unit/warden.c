// SPDX-License-Identifier: GPL-2.0
/* A caller of the warden that never gives another deadline. */
#include <stdlib.h>

#include "../../../userspace/lib/clock.h"
#include "../../../userspace/lib/warden.h"
#include "unit.h"

int run_warden(const char *ms, char *const argv[])
{
	int code;

	if (warden_start(argv, boot_ms() + atoi(ms)))
		return 200;
	switch (warden_finish(&code)) {
	case WARDEN_DONE:
		return code;
	case WARDEN_LATE:
		return 201;
	default:
		return 202;
	}
}
