// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../lib/error.h"
#include "../../lib/file.h"
#include "../../module/command.h"
#include "../../module/features.h"
#include "../../module/volume.h"
#include "suspect.h"

#define STAMP_PATH	100

static const char *const reasons[SUSPICIONS] = {
	[SUSPECT_FAILED] = "its thin pool has failed",
	[SUSPECT_REPAIRED] = "its thin pool was repaired",
	[SUSPECT_NOT_ZEROED] = "its thin pool has stopped zeroing new blocks",
	[SUSPECT_SET_BACK] = "this machine's disk was set back to an older state",
};

const char *suspect_reason(const struct thin *t, const struct lv *lv)
{
	return reasons[lv->suspicion ?: t->suspicion];
}

static int tag(struct pool *p, const struct lv *lv, enum suspicion why)
{
	int ret;

	if (lv->suspicion)
		return EXIT_OK;
	ret = thin_suspect(p->thin, lv, why);
	if (!ret)
		printf("%s: %s is suspect, because %s\n", p->name, lv->path, reasons[why]);
	fflush(stdout);
	return ret;
}

bool suspect_is_deferred(struct pool *p)
{
	enum suspicion why = p->thin->suspicion;

	if ((why != SUSPECT_REPAIRED && why != SUSPECT_NOT_ZEROED) ||
	    features_of_module() & RAFTBLK_FEATURE_DEVICES)
		return false;
	if (!p->up && pool_look_at_volumes(p))
		return true;
	list_for_each(vol, p->up)
		if (pool_has(p, vol) && !member_is_client(vol))
			return true;
	return false;
}

static int tag_all(struct pool *p)
{
	struct thin *t = p->thin;
	int ret = EXIT_OK;

	for (u32 i = 0; t->suspicion && !ret && i < t->nr; i++)
		ret = tag(p, &t->lv[i], t->suspicion);
	for (u32 i = 0; t->suspicion && !ret && i < t->nr_snapshots; i++)
		ret = tag(p, &t->snapshot[i], t->suspicion);
	if (!ret && t->old_metadata.path[0])
		ret = thin_note_repair(t);
	return ret;
}

int suspect_tag_all(struct pool *p)
{
	const struct thin *t = p->thin;
	int ret = suspect_is_deferred(p) ? EXIT_OK : tag_all(p);

	if (!ret && t->suspicion == SUSPECT_NOT_ZEROED)
		ret = fail(REFUSED(DAMAGED), THIN_NOT_ZEROING_TEXT, t->name, t->name);
	return ret;
}

/* The size of this file is the root's count that tend has acted on. */
static char *stamp_path(const struct pool *p, char path[STAMP_PATH])
{
	snprintf(path, STAMP_PATH, RUN_DIR "/set-back-%s", p->name);
	return path;
}

bool suspect_is_set_back(const struct pool *p)
{
	char path[STAMP_PATH];
	struct stat st;

	return p->root->set_back &&
	       (stat(stamp_path(p, path), &st) || (u64)st.st_size != p->root->set_back);
}

static int stop_and_tag(struct pool *p, const u8 *uuid)
{
	const struct lv *lv = thin_find(p->thin, uuid);
	struct nl_volume *vol = pool_copy_up(p, uuid);
	int err = vol ? nl_suspect(p->nl, GROUP_OF(vol)) : 0;

	if (err)
		return pooled_fail(p, vol->name, err);
	return lv ? tag(p, lv, SUSPECT_SET_BACK) : EXIT_OK;
}

int suspect_set_back(struct pool *p)
{
	const struct sight *s = p->sight;
	char path[STAMP_PATH];
	int ret = EXIT_OK;

	for (u32 i = 0; !ret && i < s->nr_copies; i++)
		if (s->copy[i].alone)
			ret = stop_and_tag(p, s->copy[i].uuid);
	if (ret)
		return ret;
	mkdir(RUN_DIR, 0755);
	mknod(stamp_path(p, path), S_IFREG | 0644, 0);
	return truncate(path, p->root->set_back) ? fail(EXIT_ERROR, "%s: %m", path) : EXIT_OK;
}

void suspect_forget_set_back(const struct pool *p)
{
	char path[STAMP_PATH];

	unlink(stamp_path(p, path));
}
