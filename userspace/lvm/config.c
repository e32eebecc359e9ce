// SPDX-License-Identifier: GPL-2.0
/* Reading LVM's configuration. */
#include <stdio.h>

#include "../lib/text.h"
#include "run.h"

#define THRESHOLD	"thin_pool_autoextend_threshold"

u32 lv_threshold(const struct lv *thin_pool)
{
	struct lvm_command c = {
		.words = WORDS("lvmconfig", "--typeconfig=full", "activation/" THRESHOLD,
			       FORMAT("--file=/proc/self/fd/%d", REPORT_FD),
			       thin_pool->profile[0] ? "--metadataprofile" : NULL, thin_pool->profile),
	};
	struct disks disks;
	u32 percent = 100;

	disks_of_group(&disks, &thin_pool->vg);
	lvm_run(&c, &disks);
	sscanf(c.report, THRESHOLD "=%u", &percent);
	lvm_finish(&c, true);
	return min(percent, 100U);
}
