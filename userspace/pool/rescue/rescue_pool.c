// SPDX-License-Identifier: GPL-2.0
/* rescue for the root of a pool: make a new pool of this machine and its copies. */
#include <stdio.h>
#include <string.h>

#include "../../cluster/member.h"
#include "../../cluster/wait.h"
#include "../../disk/home.h"
#include "../../lib/confirm.h"
#include "../../lib/error.h"
#include "../../lvm/lvm.h"
#include "../admin/admin.h"
#include "rescue.h"

static int check_root(const struct device *dev, const struct find *f)
{
	if (find_needs_nobody(f) && !find_is_mixture(f) && !find_is_damaged(f))
		return fail(EXIT_ERROR, "the pool has not lost its majority, because this machine needs no "
			    "other one; run 'raftblk up %s'. To rescue one of its volumes, give the copy",
			    dev->path);
	if (raftblk_lost_count(&f->ckpt.lost))
		return fail(REFUSED(DAMAGED), "%s has blocks that cannot be read. Rescue the pool on another "
			    "machine, and bring the copies of this one in afterwards", dev->path);
	puts("May be missing:\n"
	     "  - whatever was written to a volume after the last contact of its copy");
	return rescue_check_alone(f);
}

/* Take the new address, and have the user agree. */
static int prepare(const struct rescue_request *q, struct find *f)
{
	int ret = rescue_take_address(q, f);

	return ret || q->yes ? ret :
	       confirm_name("\nThis makes a NEW POOL of this machine, and a new volume of each copy. The "
			    "other machines\nand the clients are not in it. They keep the old pool, which "
			    "goes on by itself if most\nof its machines start again. If they still work, start "
			    "them instead.", "pool", f->super.name);
}

static int begin_on(const struct device *dev, struct lvm_listing *s, const struct rescue_request *q,
		    struct find *f)
{
	int ret = rescue_root_show(s, dev, f, q->force) ?: check_root(dev, f);
	const struct lv *root = stock_at(s, LV_ROOT, dev->path);

	if (ret || q->dry_run)
		return ret;
	if (!root)
		return fail(EXIT_ERROR, "LVM no longer lists %s; see 'lvs'", dev->path);
	return prepare(q, f) ?: rescue_root_begin(root, dev, f);
}

static int begin(struct lvm_listing *s, const struct rescue_request *q, const char *name)
{
	const char *path = q->path;
	bool change = !q->dry_run;
	struct device dev __device_close = { .fd = -1 };
	struct find f __find_release = { .in_part = true };
	int ret;

	if (home_in_use(path))
		return fail(REFUSED(IN_USE), "the pool '%s' is up on this machine. If it has lost its majority for "
			    "good, first run 'raftblk down %s --force'", name, name);
	ret = change ? device_claim(&dev, path, q->force) : device_open(&dev, path, false);
	if (ret)
		return ret;
	ret = (q->force ? EXIT_OK : home_refuse_reused(&dev)) ?:
	      read_disk(&dev, change, &f);
	if (!ret)
		printf("%s is the root of node %u of the pool '%s'.\n", path, f.super.node_id, name);
	return ret ?: begin_on(&dev, s, q, &f);
}

static int finish_in(struct target *t, const struct rescue_request *q, const char *name)
{
	u32 left = 0;
	int ret = pool_open(t->pool, t->nl, name) ?: rescue_root_finish(t->pool, q->force, &left);

	if (ret)
		return fail(ret, "the rescue is not finished; run this command again");
	ret = pool_welcome(t->nl, name);
	printf("'raftblk member add %s' prints how another machine joins it. Then the volumes get their\n"
	       "other copies by themselves.\n", name);
	return ret || !left ? ret :
	       fail(EXIT_ERROR, "%u of this machine's copies are not in the new pool; see above", left);
}

/* After a power cut, the new root may have come up by itself. */
static int finish(struct target *t, const struct rescue_request *q, const char *name)
{
	u32 minor;

	return target_connect(t, false) ?:
	       (home_in_use(q->path) ? EXIT_OK : member_up(t->nl, q->path, NULL, &minor)) ?:
	       member_wait_leader(t->nl, name) ?: finish_in(t, q, name);
}

int rescue_pool(struct target *t, const struct rescue_request *q, const struct raftblk_super *super)
{
	struct lvm_listing s __listing = { 0 };
	const struct lv *root;
	int ret;

	lvm_keep_no_archive();
	ret = stock_read(&s, q->path);
	if (ret)
		return ret;
	root = stock_at(&s, LV_ROOT, q->path);
	if (root && root->witness)
		ret = fail(REFUSED(UNSUPPORTED), "this machine is only a witness of the pool '%s', and has no data; "
			   "rescue the pool on a machine with copies", super->name);
	else if (root && rescue_is_halfway(root, super))
		printf("The rescue of the pool '%s' was interrupted. This command finishes it%s.\n",
		       super->name, q->dry_run ? ", without --dry-run" : "");
	else if (root && !memcmp(root->pool, super->uuid, sizeof(root->pool)))
		ret = begin(&s, q, super->name);
	else
		ret = fail(EXIT_ERROR, "%s holds the root of the pool '%s', but is not the logical volume with "
			   "its tags, so the copies cannot be found; see 'lvs -o +tags'", q->path,
			   super->name);
	return ret || q->dry_run ? ret : finish(t, q, super->name);
}
