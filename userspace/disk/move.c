// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

#include "../lib/error.h"
#include "copy.h"
#include "head.h"
#include "move.h"
#include "signature.h"
#include "super.h"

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
	struct head_label old;

	return (head_label_read(dev, &old) ? 0 : head_labels_erase(dev)) ?:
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

/**
 * struct way_out - a move out of a member, as a series of steps
 * @step: number of the next one.  Those that the label counts are passed over
 */
struct way_out {
	struct head_label label;
	struct copier copier;
	u64 step;
};

/* A step leaves its source as it is, so it can be done again until the label counts it. */
static int step(struct way_out *w, u64 from, u64 to, u64 len)
{
	const struct device *dev = w->copier.dev;
	int ret, err;

	if (w->step++ < w->label.steps)
		return EXIT_OK;
	ret = copy_range(&w->copier, from, to, len);
	if (ret)
		return ret;
	w->label.steps++;
	err = device_sync(dev) ?: head_label_write(dev, &w->label);
	return err ? copy_result(dev, err) : EXIT_OK;
}

/*
 * The data from @placed on is one front too far up.  Move it down, piece by piece.  The head is at
 * the top of the gap, and climbs with it.  It ends right behind the data.
 */
static int shift(struct way_out *w, u64 placed)
{
	const struct head_label *l = &w->label;
	u64 first = placed, head = head_place(l), n;
	int ret = EXIT_OK;

	for (; placed < l->size && !ret; placed += n) {
		u64 top = placed + l->front - HEAD_HELD;

		n = min(l->size - placed, l->front - 2 * HEAD_HELD);
		if (head != top)
			ret = step(w, head, top, HEAD_HELD);
		head = top;
		w->copier.done = (l->kept_end ? l->front : 0) + placed - first;
		ret = ret ?: step(w, placed + l->front, placed, n);
	}
	return ret || head == l->size ? ret : step(w, head, l->size, HEAD_HELD);
}

/* The head is at @at.  Take it as it is, with zeros for what cannot be read if @skip_bad. */
static int head_accept(const struct device *dev, struct head_label *l, u64 at, bool skip_bad)
{
	struct copier c = { dev, .skip_bad = true };

	if (!skip_bad)
		return copy_result(dev, head_crc(dev, at, &l->head_crc));
	return copy_in_place(&c, at, HEAD_HELD, &l->head_crc);
}

static int restore(const struct device *dev)
{
	int err = head_restore(dev);

	if (err == -EBADMSG)
		return fail(EXIT_ERROR, "%s: raftblk was moving the data on it, but the copy of its first "
			    "128 KiB has been overwritten since; restore a backup", dev->path);
	reread_partitions(dev);
	return copy_result(dev, err);
}

static int follow(const struct device *dev, const struct head_label *label, bool skip_bad)
{
	struct way_out w = { *label, { dev, "moving the data", .skip_bad = skip_bad }, 0 };
	const struct head_label *l = &w.label;
	int ret;

	if (l->front < 3 * HEAD_HELD || l->front > dev->bytes || l->size > dev->bytes - l->front)
		return fail(EXIT_ERROR, "%s is smaller than when raftblk began to move the data on it; "
			    "give it its former size back", dev->path);
	w.copier.total = l->kept_end ? l->front + l->size - l->kept_end : l->size;
	ret = copy_result(dev, head_mark(dev, l->size, l->head_crc, false));
	if (!ret && l->kept_end)
		ret = step(&w, l->kept_end + HEAD_HELD, HEAD_HELD, l->front - HEAD_HELD);
	ret = ret ?: shift(&w, l->kept_end ?: HEAD_HELD);
	if (!ret && skip_bad)
		ret = head_accept(dev, &w.label, l->size, true) ?:
		      copy_result(dev, head_mark(dev, l->size, l->head_crc, false));
	/* Behind the data are second copies of some of it, and perhaps the rest of the log. */
	return ret ?:
	       copy_result(dev, device_zero(dev, l->size + HEAD_HELD, l->front - HEAD_HELD, NULL) ?:
				device_sync(dev) ?: head_labels_end(dev, l)) ?:
	       restore(dev);
}

int move_out(const struct device *dev, const struct raftblk_super *s, u64 sectors, bool skip_bad)
{
	struct head_label l = label_for(s, sectors);

	return head_accept(dev, &l, head_place(&l), skip_bad) ?:
	       copy_result(dev, head_label_write(dev, &l)) ?: follow(dev, &l, skip_bad);
}

bool move_is_pending(const struct device *dev)
{
	struct head_label l;
	struct raftblk_super s;
	const char *why;
	int copy, err = device_super(dev, &s, &copy, &why);

	raftblk_secrets_forget(&s.secrets);
	if (!err)
		return s.incompat & RAFTBLK_RETIRED && !head_label_read(dev, &l);
	return err != -EOPNOTSUPP && head_marked(dev) != MARKED_NOT;
}

int move_resume(const struct device *dev, bool force)
{
	struct head_label l;
	char list[512];
	int err;

	if (!move_is_pending(dev))
		return EXIT_OK;
	err = head_label_read(dev, &l);
	if (err == -ENODATA)
		return restore(dev);
	if (!force && head_marked(dev) != MARKED_WHOLLY &&
	    list_signatures(dev, list, sizeof(list)) > 0)
		return fail(EXIT_ERROR, "raftblk was interrupted while it moved the data on %s, and another "
			    "program has put this on it since: %s. 'raftblk release --force' puts the old "
			    "data back over that", dev->path, list);
	return copy_result(dev, err) ?: follow(dev, &l, force);
}
