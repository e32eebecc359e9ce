#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Swap on a volume on a thin pool: the probes of its checkpoints go on while memory is short.
# klog: ^device-mapper: core: CONFIG_IMA
# klog: ^raftblk0 \(vol\): node 1 starts on /dev/mapper/thin: newest log entry \d+, applied to \d+, term \d+$
. ./lib.sh

SECTORS=$((180 * 2048))
must modprobe dm_thin_pool
must dd if=/dev/zero of=/dev/vdc bs=4k count=1 oflag=direct
must dmsetup create pool --table "0 $SECTORS thin-pool /dev/vdc /dev/vdd 128 0"
must dmsetup message pool 0 "create_thin 0"
must dmsetup mknodes
must dmsetup create thin --table "0 $SECTORS thin /dev/mapper/pool 0"
must dmsetup mknodes
SWAP_DISK=/dev/mapper/thin exec sh ./swap.sh
