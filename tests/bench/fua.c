// SPDX-License-Identifier: GPL-2.0
/*
 * A module for the benchmark's machines: their virtio disk seems to have FUA.
 *
 *	insmod fua.ko disk=/dev/vda
 *
 * virtio has no FUA.  QEMU's NVMe ignores it, and its SCSI disk flushes instead.  So the queue gets
 * the flag here, and each write with FUA ends @delay_us later.  Any number can wait at once.
 *
 * This models only the time.  Such a write is not durable.
 */
#include <linux/blk-mq.h>
#include <linux/blkdev.h>
#include <linux/fs.h>
#include <linux/hrtimer.h>
#include <linux/module.h>
#include <linux/slab.h>

static char *disk = "";
module_param(disk, charp, 0444);
static unsigned int delay_us;
module_param(delay_us, uint, 0644);

struct delayed {
	struct hrtimer timer;
	struct request *rq;
};

static struct file *file;
static struct request_queue *queue;
static const struct blk_mq_ops *driver_ops;
static struct blk_mq_ops own_ops;

static enum hrtimer_restart delay_ended(struct hrtimer *timer)
{
	struct delayed *d = container_of(timer, struct delayed, timer);

	driver_ops->complete(d->rq);
	kfree(d);
	return HRTIMER_NORESTART;
}

static void complete_later(struct request *rq)
{
	unsigned int us = rq->cmd_flags & REQ_FUA ? READ_ONCE(delay_us) : 0;
	/* Without memory, the warning in the kernel's log fails the run. */
	struct delayed *d = us ? kmalloc(sizeof(*d), GFP_ATOMIC) : NULL;

	if (!d) {
		WARN_ON(us);
		driver_ops->complete(rq);
		return;
	}
	d->rq = rq;
	hrtimer_init(&d->timer, CLOCK_MONOTONIC, HRTIMER_MODE_REL);
	d->timer.function = delay_ended;
	hrtimer_start(&d->timer, ns_to_ktime((u64)us * NSEC_PER_USEC), HRTIMER_MODE_REL);
}

static void set_fua(bool on)
{
	blk_mq_freeze_queue(queue);
	queue->mq_ops = on ? &own_ops : driver_ops;
#ifdef QUEUE_FLAG_FUA
	assign_bit(QUEUE_FLAG_FUA, &queue->queue_flags, on);
#else
	queue->limits.features &= ~BLK_FEAT_FUA;
	queue->limits.features |= on ? BLK_FEAT_FUA : 0;
#endif
	blk_mq_unfreeze_queue(queue);
}

static int __init fua_init(void)
{
	file = filp_open(disk, O_RDONLY, 0);
	if (IS_ERR(file))
		return PTR_ERR(file);
	if (S_ISBLK(file_inode(file)->i_mode))
		queue = bdev_get_queue(I_BDEV(file->f_mapping->host));
	if (!queue || !queue->mq_ops || !queue->mq_ops->complete) {
		filp_close(file, NULL);
		return -EINVAL;
	}
	driver_ops = queue->mq_ops;
	own_ops = *driver_ops;
	own_ops.complete = complete_later;
	set_fua(true);
	return 0;
}

static void __exit fua_exit(void)
{
	set_fua(false);
	synchronize_rcu();	/* for the end of the last delay_ended() */
	filp_close(file, NULL);
}

module_init(fua_init);
module_exit(fua_exit);
MODULE_DESCRIPTION("Makes a disk of the benchmark seem to have FUA");
MODULE_LICENSE("GPL");
