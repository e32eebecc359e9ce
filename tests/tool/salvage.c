// SPDX-License-Identifier: GPL-2.0
/*
 * Does the rescue of a volume with shards free what it has read of a damaged place map?
 *
 * usage: salvage FILE		a member with such a map, which is listed as the copy of shard 1
 */
#include <stdio.h>

#include "../../userspace/disk/remains.h"
#include "../../userspace/shard/rescue.h"
#include "../../userspace/site/lvm.h"

static int freed;

void __real_remains_free(struct remains *r);

void __wrap_remains_free(struct remains *r)
{
	freed += !!r;
	__real_remains_free(r);
}

int __wrap_lvm_read_root(struct lvm *lvm, const u8 *uuid, const char *root)
{
	(void)uuid;
	snprintf(lvm->lv[1].path, LVM_PATH, "%s", root);
	return 0;
}

int __wrap_lvm_activate(struct lvm *lvm)
{
	(void)lvm;
	return 0;
}

int main(int argc, char **argv)
{
	static struct find root = { .super.shards = 1, .in_part = true };
	const struct rescue_request q = { .dry_run = true };

	if (argc != 2)
		return 2;
	rescue_shards(&(struct device){ .path = argv[1] }, &q, &root);
	printf("%d maps were freed\n", freed);
	return freed != 1;
}
