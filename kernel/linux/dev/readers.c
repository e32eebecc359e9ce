// SPDX-License-Identifier: GPL-2.0
/*
 * Finding the readers of the disk, for kernels that do not say who closes it.
 *
 * Writers cannot be counted in this way, because some have no file descriptor: a loop device, a
 * mapping, or a driver such as nvmet.  But if every opener is found as a reader, there is no
 * writer.
 */
#include <linux/fdtable.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>

#include "blk_internal.h"

/**
 * struct readers - a search
 * @mapping: that of the disk, and so of each file that has it open
 * @room: how often the disk is open
 * @nr: how many are in @file
 * @file: the readers that were found.  Several descriptors may share a file
 */
struct readers {
	struct address_space *mapping;
	u32 room;
	u32 nr;
	struct file *file[];
};

/* Return 1 to end the search, because a writer was found, or nothing is left to find. */
static int readers_add(const void *data, struct file *file, unsigned int fd)
{
	struct readers *r = (struct readers *)data;
	u32 i;

	if (file->f_mapping != r->mapping)
		return 0;
	if ((file->f_mode & (FMODE_READ | FMODE_WRITE)) != FMODE_READ)
		return 1;
	for (i = 0; i < r->nr; i++)
		if (r->file[i] == file)
			return 0;
	r->file[r->nr++] = file;
	return r->nr == r->room;
}

/*
 * Return a lower bound for how many openers only read.  A file that is found cannot be closed
 * during the search, and no other can be opened, because both need gd->open_mutex.
 */
u32 raftblk_readers_count(struct raftblk_gendisk *d)
{
	struct readers *r = kzalloc(struct_size(r, file, d->who.all), GFP_NOIO | __GFP_NOWARN);
	struct files_struct *before = NULL;
	struct task_struct *process, *task;
	int over = 0;
	u32 nr;

	lockdep_assert_held(&d->gd->open_mutex);
	if (!r)
		return 0;
	r->mapping = compat_bdev_mapping(d->gd->part0);
	r->room = d->who.all;
	rcu_read_lock();
	for_each_process_thread(process, task) {
		task_lock(task);
		/* As a rule, the threads of a process share their descriptors. */
		if (task->files != before)
			over = iterate_fd(task->files, 0, readers_add, r);
		before = task->files;
		task_unlock(task);
		if (over)
			goto out;
	}
out:
	rcu_read_unlock();
	nr = r->nr;
	kfree(r);
	return nr;
}
