# SPDX-License-Identifier: GPL-2.0
# Find out what the kernel headers offer.  This looks for symbols, not for version numbers,
# because distributions backport changes.  Included by Kbuild; $(srctree) holds the headers.

compat-probe = $(shell grep -qsE '$(2)' $(srctree)/include/linux/$(1) && echo -D$(3))

ccflags-y += $(call compat-probe,blkdev.h,bdev_file_open_by_path,COMPAT_BDEV_FILE)
ccflags-y += $(call compat-probe,blkdev.h,typedef unsigned int __bitwise blk_mode_t,COMPAT_BLK_MODE)
ccflags-y += $(call compat-probe,blkdev.h,getgeo..struct gendisk,COMPAT_GETGEO_DISK)
ccflags-y += $(call compat-probe,blkdev.h,queue_limits_start_update,COMPAT_QUEUE_LIMITS)
ccflags-y += $(call compat-probe,blkdev.h,list_head slave_bdevs;,COMPAT_SLAVE_BDEVS)
ccflags-y += $(call compat-probe,blk_types.h,bd_mapping,COMPAT_BD_MAPPING)
ccflags-y += $(call compat-probe,../net/genetlink.h,pre_doit.*genl_split_ops,COMPAT_GENL_SPLIT_OPS)
ccflags-y += $(call compat-probe,net.h,kernel_sendpage_locked,COMPAT_SENDPAGE)
ccflags-y += $(call compat-probe,net.h,sockaddr_unsized,COMPAT_SOCKADDR_UNSIZED)
ccflags-y += $(call compat-probe,../net/sock.h,sk_use_task_frag,COMPAT_TASK_FRAG)
