// SPDX-License-Identifier: GPL-2.0
/*
 * Probes: each has the very calls that the module makes if it compiles.  This file is not part of
 * the module, see probe.mk.  The versions are those of Linus's tree, and only for orientation.
 */
#include <linux/blkdev.h>
#include <linux/file.h>
#include <linux/net.h>
#include <linux/workqueue.h>
#if defined(PROBE_GENL_SPLIT_OPS)
#include <net/genetlink.h>
#elif defined(PROBE_TASK_FRAG)
#include <net/sock.h>
#endif

long probe(struct block_device *bdev, struct queue_limits *lim, struct socket *sock);
long probe(struct block_device *bdev, struct queue_limits *lim, struct socket *sock)
{
#ifdef PROBE_BDEV_HOLDER	/* 6.5 to 6.7 */
	blkdev_put(blkdev_get_by_dev(0, BLK_OPEN_READ, lim, NULL), lim);
#endif
#ifdef PROBE_BDEV_HANDLE	/* 6.7 and 6.8 */
	bdev_release(bdev_open_by_dev(0, BLK_OPEN_READ, lim, NULL));
#endif
#ifdef PROBE_BDEV_FILE		/* from 6.9 */
	bdev_fput(bdev_file_open_by_dev(0, BLK_OPEN_READ, lim, NULL));
#endif
#ifdef PROBE_BDEV_SYNCHRONOUS	/* from 6.3 */
	return bdev_synchronous(bdev);
#endif
#ifdef PROBE_BD_MAPPING		/* from 6.10 */
	return !bdev->bd_mapping;
#endif
#ifdef PROBE_SLAVE_BDEVS	/* if the kernel has the device mapper */
	return list_is_singular(&bdev->bd_disk->slave_bdevs);
#endif
#ifdef PROBE_ALLOC_DISK_LIMITS	/* from 6.9 */
	return !blk_alloc_disk(lim, NUMA_NO_NODE);
#endif
#ifdef PROBE_LIMITS_FEATURES	/* from 6.11 */
	lim->features = BLK_FEAT_IO_STAT | BLK_FEAT_NOWAIT;
#endif
#ifdef PROBE_BLK_MODE		/* from 6.5 */
	return bdev->bd_disk->fops->open(bdev->bd_disk, BLK_OPEN_WRITE);
#endif
#ifdef PROBE_GETGEO_DISK	/* from 6.18 */
	return bdev->bd_disk->fops->getgeo(bdev->bd_disk, NULL);
#endif
#ifdef PROBE_GENL_SPLIT_OPS	/* from 6.2 */
	return ((struct genl_family *)lim)->pre_doit((struct genl_split_ops *)lim, NULL, NULL);
#endif
#ifdef PROBE_SENDPAGE		/* up to 6.4 */
	return kernel_sendpage_locked(sock->sk, NULL, 0, 0, MSG_SENDPAGE_NOTLAST);
#endif
#ifdef PROBE_SOCKADDR_UNSIZED	/* from 6.19 */
	return kernel_bind(sock, (struct sockaddr_unsized *)lim, 0);
#endif
#ifdef PROBE_TASK_FRAG		/* from 6.2 */
	sock->sk->sk_use_task_frag = false;
#endif
#ifdef PROBE_WQ_PERCPU		/* from 6.17 */
	return WQ_PERCPU;
#endif
	return 0;
}
