// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <string.h>

#include "../../disk/scan.h"
#include "usage.h"

/* LVM makes a thin volume only while this much of the metadata is free, or a quarter of it. */
#define METADATA_RESERVE	(4ULL << 20)

static_assert(POOL_VG == LVM_NAME, "a profile has the whole name of the volume group");

static u32 metadata_limit(const struct lv *thin_pool)
{
	u64 bytes = thin_pool->metadata_bytes;

	return bytes ? 100 - min_t(u64, DIV_ROUND_UP(100 * METADATA_RESERVE, bytes), 25) : 100;
}

/* Is @name the @prefix, and then eight hex digits? */
static bool is_leftover(const char *name, const char *prefix)
{
	size_t at = strlen(prefix);

	return !strncmp(name, prefix, at) && strspn(name + at, "0123456789abcdef") == 8 && !name[at + 8];
}

bool usage_is_valid(const struct thin_usage *u)
{
	for (const char *at = u->vg; *at; at++)
		if (!isalnum((u8)*at) && !strchr("+_.-", *at))
			return false;
	return u->vg[0] != '-' && (!u->found.nr || is_leftover(u->found.first, LVM_FOUND "-")) &&
	       (!u->backups.nr || is_leftover(u->backups.first, BACKUP_LV_PREFIX));
}

static void count_leftover(struct leftovers *kind, const struct lv *lv)
{
	if (!kind->nr++)
		strcpy(kind->first, lv_name(lv));
}

struct thin_usage usage_of(const struct lvm_listing *l, const struct lv *thin_pool, u32 threshold)
{
	const struct vg *vg = &thin_pool->vg;
	struct thin_usage u = {
		.growth = vg->free / 2 / vg->extent * vg->extent,
		.data_limit = threshold,
		.metadata_limit = min(threshold, metadata_limit(thin_pool)),
	};
	double copies = 0, foreign = 0;

	strcpy(u.vg, vg->name);
	for_each_lv(lv, l) {
		double percent = lv->data_percent * lv->bytes / thin_pool->bytes;

		if (strcmp(lv->thin, thin_pool->path))
			continue;
		if (lv_is_thin_volume(lv) && !memcmp(lv->pool, thin_pool->pool, sizeof(lv->pool))) {
			copies += lv->kind == LV_COPY ? percent : 0;
		} else if (lv->kind == LV_BACKUP && is_leftover(lv_name(lv), BACKUP_LV_PREFIX)) {
			count_leftover(&u.backups, lv);
		} else if (lv->kind == LV_OTHER && is_leftover(lv_name(lv), LVM_FOUND "-")) {
			count_leftover(&u.found, lv);
		} else {
			u.nr_foreign++;
			foreign += percent;
		}
	}
	/* LVM counts a shared block for each thin volume that has it. */
	u.foreign = min(foreign, thin_pool->data_percent);
	u.copies = min(copies, thin_pool->data_percent - u.foreign);
	return u;
}
