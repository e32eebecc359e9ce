// SPDX-License-Identifier: GPL-2.0
/*
 * The thin pool's name tells the pool, and the superblock tells the volume.  The name of a copy's
 * logical volume proves neither: both names may have dashes, and 'rescue --name' keeps it.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../disk/device.h"
#include "../../lib/error.h"
#include "../../lib/text.h"
#include "../../module/pooled.h"
#include "copy.h"
#include "copy_name.h"

#define UUID_DIGITS	8	/* at the end of a copy's name */

/**
 * struct search - the copies that fit
 * @thin, @prefix: the name of the thin pool, and how that of a copy begins when it is made
 * @found: one of them; @nr: how many; @list: all of them, for a message
 * @unread: one that may fit, but cannot be read
 * @is_lost: there is no second one of that kind, and its superblocks are lost
 */
struct search {
	const struct lvm_listing *stock;
	const char *volume;
	enum copy_purpose purpose;
	char thin[LVM_NAME];
	char prefix[LVM_NAME];
	const struct lv *found;
	const struct lv *unread;
	bool is_lost;
	u32 nr;
	char list[2000];
};

bool copy_name_given(const char *text)
{
	char pool[RAFTBLK_NAME_LEN];
	const char *volume = pooled_split(text, pool);
	struct stat st;

	/* A bad name is refused as one, unless it may be a relative path. */
	if (!volume || (name_problem(volume) && !access(pool, F_OK)))
		return false;
	/* A directory of that name is likely to be where the volume is mounted. */
	return stat(text, &st) ||
	       !(S_ISBLK(st.st_mode) || (S_ISREG(st.st_mode) && getenv(ALLOW_FILE_ENV)));
}

/* Each volume group may have a thin pool of that name. */
static int activate(struct lvm_listing *s, const char *name)
{
	int ret = EXIT_OK;

	for (u32 i = 0; !ret && i < s->nr; i++)
		if (s->lv[i].kind == LV_THIN_POOL && !strcmp(lv_name(&s->lv[i]), name))
			ret = lvm_check_unique(s, s->lv[i].vg.name) ?: stock_activate(s, &s->lv[i]);
	return ret;
}

static bool was_made_so(const struct search *q, const struct lv *lv)
{
	const char *name = lv_name(lv);
	size_t len = strlen(q->prefix);

	return strlen(name) == len + UUID_DIGITS && !strncmp(name, q->prefix, len);
}

static const char *describe(const struct search *q, const struct lv *lv)
{
	if (lv->begun)
		return "its rescue was interrupted";
	return stock_user(q->stock, lv) ? "of this machine's pool" : "left over from an earlier pool";
}

static void consider(struct search *q, const struct lv *lv)
{
	struct raftblk_super s;
	int err = copy_read_super(lv, &s);

	if (err && was_made_so(q, lv)) {
		q->is_lost = !q->unread && supers_are_lost(err);
		q->unread = lv;
	}
	if (err)
		return;
	/* An interrupted 'rescue --name' is run again with the old name. */
	if (strcmp(s.name, q->volume) &&
	    !(q->purpose == COPY_TO_RESCUE && lv->begun && was_made_so(q, lv)))
		return;
	q->found = lv;
	q->nr++;
	text_add(q->list, sizeof(q->list), "\n  %s, %s", lv->path, describe(q, lv));
}

/* A witness's log is in no thin pool, and keeps its name. */
static bool is_in_pool(const struct search *q, const struct lv *lv)
{
	return lv->thin[0] ? !strcmp(basename(lv->thin), q->thin) : was_made_so(q, lv);
}

static void search(struct search *q, bool used)
{
	for_each_lv(lv, q->stock)
		if (lv->kind == LV_COPY && is_in_pool(q, lv) &&
		    !!stock_user(q->stock, lv) == used)
			consider(q, lv);
}

int copy_name_find(struct lvm_listing *s, const char *text, enum copy_purpose purpose,
		   const struct lv **copy)
{
	char pool[RAFTBLK_NAME_LEN], both[2 * RAFTBLK_NAME_LEN];
	struct search q = { .stock = s, .volume = pooled_split(text, pool), .purpose = purpose };
	int ret;

	snprintf(both, sizeof(both), "%s-%s", pool, q.volume);
	lvm_make_name(q.prefix, both, "");
	lvm_make_name(q.thin, pool, "thin");
	ret = pooled_check_name(text, EXIT_ERROR) ?: lvm_search(s) ?: activate(s, q.thin);
	if (ret)
		return ret;
	search(&q, false);
	if (purpose == COPY_TO_RESCUE || (!q.nr && !q.unread))
		search(&q, true);
	if (q.is_lost && !q.nr && purpose == COPY_TO_RESCUE)
		return fail(REFUSED(DAMAGED), "%s " SUPERS_LOST_TEXT, q.unread->path);
	if (q.unread)
		return fail(EXIT_ERROR, "nothing was done, because %s may be a copy of %s, but cannot be "
			    "read; see 'lvs' and 'raftblk dump %s'%s%s", q.unread->path, text,
			    q.unread->path, q.nr ? ". For another copy, give its device:" : "", q.list);
	if (q.nr > 1)
		return fail(EXIT_ERROR, "nothing was done, because this machine has %u copies that are called "
			    "%s. Give the device of the one that you mean:%s", q.nr, text, q.list);
	if (q.nr && s->silent[0])
		return fail(REFUSED(TIMED_OUT), "nothing was done, because another copy of %s may be on a device "
			    "that does not answer: %s. If you mean this copy, give its device:%s", text,
			    s->silent, q.list);
	*copy = q.found;
	return q.nr ? EXIT_OK : lvm_check_complete(s, text) ?:
	       fail(REFUSED(NOT_FOUND), "this machine has no copy of %s, and no such device; 'raftblk status %s' "
		    "shows where the copies are", text, pool);
}
