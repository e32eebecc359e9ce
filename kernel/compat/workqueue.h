/* SPDX-License-Identifier: GPL-2.0 */
/* Older kernels bind a workqueue to the processors by default, and have no flag for that. */
#ifndef RAFTBLK_COMPAT_WORKQUEUE_H
#define RAFTBLK_COMPAT_WORKQUEUE_H

#include <linux/workqueue.h>

#ifndef COMPAT_WQ_PERCPU
#define WQ_PERCPU	0
#endif

#endif /* RAFTBLK_COMPAT_WORKQUEUE_H */
