/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What the core needs from its environment: types, byte order, lists and CRC32C.  The core is
 * compiled twice: for raftblk.ko, and for userspace (simulator, tests and tool).  All differences
 * between the two are in this file and in port_crypto.h.
 */
#ifndef RAFTBLK_PORT_H
#define RAFTBLK_PORT_H

#ifdef __KERNEL__

#include <linux/bitops.h>
#include <linux/bug.h>
#include <linux/build_bug.h>
#include <linux/crc32c.h>
#include <linux/errno.h>
#include <linux/kernel.h>
#include <linux/list.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/sort.h>
#include <linux/string.h>
#include <linux/types.h>
#include <asm/barrier.h>
#include <asm/byteorder.h>
#include <asm/page.h>

#define RAFTBLK_PAGE_BYTES	((u32)PAGE_SIZE)

#else
#include "port_user.h"

#define RAFTBLK_PAGE_BYTES	4096
#endif

/* Loop over all elements of an array; @at points to the current one. */
#define raftblk_for_each(at, array) \
	for ((at) = (array); (at) < (array) + ARRAY_SIZE(array); (at)++)

#define RAFTBLK_NSEC_PER_MSEC	1000000ULL
#define RAFTBLK_NSEC_PER_SEC	1000000000ULL

#endif /* RAFTBLK_PORT_H */
