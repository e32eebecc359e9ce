// SPDX-License-Identifier: GPL-2.0
#include "../../kernel/core/format/vmap.h"
#include "../disk/home.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "room.h"

/* Set @need to the size that the logical volume of a copy has to have. */
static int measure(const struct site *site, u32 shard, u64 bytes, u64 *need)
{
	const char *path = site->lvm.lv[shard].path;
	struct home_disk d;
	u64 most;

	if (!home_describe(path, &d))
		return fail(REFUSED(DAMAGED), "%s cannot be read; run 'raftblk balance %s', which says what to do",
			    path, site->root.name);
	most = raftblk_vmap_reach(&d.super) * 512;
	if (bytes > most)
		return fail(REFUSED(OUT_OF_RANGE), "%s has room in its version map for a volume of %s at most; give a "
			    "smaller size", path, SIZE_TEXT(most * site->root.shards));
	*need = lvm_round(&site->lvm, (d.super.data_start + RAFTBLK_TAIL_SECTORS) * 512 + bytes);
	return EXIT_OK;
}

int room_make(struct site *site, const struct placement *p, u64 bytes)
{
	u64 more[RAFTBLK_MAX_SHARDS + 1] = { 0 }, sum = 0;
	struct lvm *lvm = &site->lvm;
	int ret = EXIT_OK;

	for (u32 shard = 1; shard <= p->shards && !ret; shard++) {
		u64 need = 0;

		if (lvm_has(lvm, shard) && shard_holder_on(&p->shard[shard], site->root.node_id))
			ret = measure(site, shard, bytes, &need);
		more[shard] = need - min(need, lvm->lv[shard].bytes);
		sum += more[shard];
	}
	ret = ret ?: lvm_check_room(lvm, sum, "larger copies ('raftblk balance' frees those that have "
				    "moved away)");
	for (u32 shard = 1; shard <= p->shards && !ret; shard++) {
		if (!more[shard])
			continue;
		progress_show("enlarging logical volumes", shard, p->shards, false);
		ret = lvm_extend(lvm, shard, lvm->lv[shard].bytes + more[shard]);
	}
	progress_end();
	return ret;
}
