// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <linux/fs.h>
#include <stdio.h>
#include <sys/ioctl.h>

#include "../lib/error.h"
#include "copy.h"
#include "head.h"
#include "move.h"
#include "signature.h"
#include "super.h"
#include "way.h"

#define TAIL_BYTES	(RAFTBLK_TAIL_SECTORS * 512ULL)

/* Otherwise the kernel would go on offering the partitions of the data that was there. */
static void reread_partitions(const struct device *dev)
{
	ioctl(dev->fd, BLKRRPART, 0);
}

static struct head_label label_for(const struct raftblk_super *s, u64 sectors)
{
	return (struct head_label){
		.kept_end = raftblk_super_kept_end(s) * 512,
		.front = s->data_start * 512,
		.size = sectors * 512,
	};
}

/* Where a member has the head of its data. */
static u64 head_place(const struct head_label *l)
{
	return l->kept_end ?: l->front;
}

/*
 * DRBD has its superblock at the end, and that must not outlive the rest of its metadata.  The
 * label of a move that was given up would count again when the first block has marks.
 */
static int erase_leftovers(const struct device *dev)
{
	return head_labels_forget(dev) ?:
	       device_zero(dev, dev->bytes - TAIL_BYTES, TAIL_BYTES, NULL) ?: device_sync(dev);
}

int move_in(const struct device *dev, const struct raftblk_super *s)
{
	struct head_label l = label_for(s, s->data_sectors);
	u64 at = head_place(&l), len = min(l.front, l.size);
	struct copier c = { dev, "moving the front of the data", .total = 2 * len };
	int ret = copy_result(dev, erase_leftovers(dev)) ?: copy_checked(&c, 0, at, len) ?:
		  copy_result(dev, head_crc(dev, at, &l.head_crc) ?:
				   head_mark(dev, at, l.head_crc, true) ?:
				   head_label_write(dev, &l));

	if (!ret)
		reread_partitions(dev);
	return ret;
}

static bool shows_signature(const struct device *dev)
{
	char list[512];

	return list_signatures(dev, list, sizeof(list)) > 0;
}

/* @flaw: why the move may end with wrong data, or NULL */
static int check_flaw(const struct device *dev, const char *flaw, bool force)
{
	if (flaw && force)
		fprintf(stderr, "The data on %s may be wrong: %s.\n", dev->path, flaw);
	if (!flaw || force)
		return EXIT_OK;
	return fail(EXIT_ERROR, "raftblk was moving the data on %s, and cannot go on: %s. Restore a backup. "
		    "If there is none, 'raftblk release --force %s' gives the data as it is", dev->path,
		    flaw, dev->path);
}

/* The head is at @at.  Take it as it is, with zeros for what cannot be read if @skip_bad. */
static int head_accept(const struct device *dev, struct head_label *l, u64 at, bool skip_bad)
{
	struct copier c = { dev, .skip_bad = true };

	if (!skip_bad)
		return copy_result(dev, head_crc(dev, at, &l->head_crc));
	return copy_in_place(&c, at, HEAD_HELD, &l->head_crc);
}

static int restore(const struct device *dev, bool usable, bool force)
{
	static struct head_return r;
	int ret = check_flaw(dev, head_prepare(dev, usable, &r), force) ?:
		  copy_result(dev, head_restore(dev, &r));

	if (!ret)
		reread_partitions(dev);
	return ret;
}

static int take_steps(const struct device *dev, struct head_label *l, bool skip_bad)
{
	struct way w = way_at(l, l->steps);
	struct copier c = { dev, "moving the data", w.bytes, way_at(l, ~0ULL).bytes, skip_bad };
	int ret = EXIT_OK, err = 0;
	struct step s;

	while (!ret && !err && way_next(&w, &s)) {
		l->steps = w.steps;
		ret = copy_range(&c, s.from, s.to, s.len);
		if (!ret)
			err = device_sync(dev) ?: head_label_write(dev, l);
	}
	return ret ?: copy_result(dev, err);
}

/* After an interruption, one block may lack the label, and marks may be missing or damaged. */
static int follow(const struct device *dev, struct head_label *l, bool force)
{
	/* Behind the data are second copies of some of it, and perhaps the rest of the log. */
	struct step rest = way_rest(l);

	return copy_result(dev, head_label_write(dev, l) ?:
				head_mark(dev, l->size, l->head_crc, false)) ?:
	       take_steps(dev, l, force) ?:
	       copy_result(dev, device_zero(dev, rest.to, rest.len, NULL) ?: device_sync(dev) ?:
				head_labels_end(dev, l)) ?:
	       restore(dev, false, force);
}

static int check_size(const struct device *dev, const struct head_label *l)
{
	if (l->front < 3 * HEAD_HELD || l->front > dev->bytes || l->size > dev->bytes - l->front)
		return fail(EXIT_ERROR, "%s is smaller than when raftblk began to move the data on it; "
			    "give it its former size back", dev->path);
	return EXIT_OK;
}

int move_out(const struct device *dev, const struct raftblk_super *s, u64 sectors, bool skip_bad)
{
	struct head_label l = label_for(s, sectors);

	return check_size(dev, &l) ?: head_accept(dev, &l, head_place(&l), skip_bad) ?:
	       follow(dev, &l, skip_bad);
}

/* A program that has taken the device since may have left marks in the second block. */
static bool is_marked(const struct device *dev)
{
	return head_marked(dev, 0) != MARKED_NOT ||
	       (head_marked(dev, 1) != MARKED_NOT && !shows_signature(dev));
}

bool move_is_pending(const struct device *dev)
{
	struct head_label l;
	struct raftblk_super s;
	int err = super_peek(dev, &s);

	if (!err)
		return s.incompat & RAFTBLK_RETIRED && head_label_read(dev, &l);
	return err != -EOPNOTSUPP && is_marked(dev);
}

static int refuse_taken(const struct device *dev)
{
	char list[512];

	if (head_marked(dev, 0) == MARKED_WHOLLY || list_signatures(dev, list, sizeof(list)) <= 0)
		return EXIT_OK;
	return fail(EXIT_ERROR, "raftblk was interrupted while it moved the data on %s, and another "
		    "program has put this on it since: %s. 'raftblk release --force' puts the old "
		    "data back over that", dev->path, list);
}

static int check_steps(const struct device *dev, struct head_label *l, bool force)
{
	u64 doubts = l->may_be_behind ? way_catch_up(dev, l) : 0;
	char flaw[200];

	snprintf(flaw, sizeof(flaw), "a label of release 0.2 is damaged, so %" PRIu64 " bytes may not "
		 "have been moved", doubts);
	return check_flaw(dev, doubts ? flaw : NULL, force);
}

static int check_head(const struct device *dev, struct head_label *l, bool force)
{
	u64 at = way_at(l, l->steps).head;

	return head_is_whole(dev, at, l->head_crc) ? EXIT_OK :
	       check_flaw(dev, HEAD_DAMAGED, force) ?: head_accept(dev, l, at, true);
}

int move_resume(const struct device *dev, bool force)
{
	struct head_label l;

	if (!move_is_pending(dev))
		return EXIT_OK;
	if (!head_label_read(dev, &l))
		return restore(dev, shows_signature(dev), force);
	return (force ? EXIT_OK : refuse_taken(dev)) ?: check_size(dev, &l) ?:
	       check_steps(dev, &l, force) ?: check_head(dev, &l, force) ?: follow(dev, &l, force);
}
