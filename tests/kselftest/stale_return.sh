#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# A snapshot of a disk without a serial number is not taken for the disk that has come back.
# klog: ^raftblk0 \(vol\): \w+ on /dev/\S+ failed: error \d+; check the disk$
# klog: ^raftblk0 \(vol\): this member has stopped: error \d+; check /dev/
# klog: ^Buffer I/O error on dev
. ./lib.sh

stopped() { [ "$(status vol fault)" != 0 ]; }
noise $TMP/data 65536
must modprobe dm_mod
must dmsetup create disk --table "0 65536 linear /dev/vdb 0"
must dmsetup create snapshot --table "0 65536 linear /dev/vda 0"
must dmsetup mknodes

create vol /dev/mapper/disk --log-size 4M --size 8M
must dd if=/dev/mapper/disk of=/dev/mapper/snapshot bs=1M conv=fsync iflag=direct
must put $TMP/data 0
soon "a checkpoint" ckpt_reaches vol
must dmsetup wipe_table --force --nolockfs disk
put $TMP/data 0 2> /dev/null
soon "the member has stopped" stopped

fails "the snapshot does not come up" "vol" raftblk up /dev/mapper/snapshot
check "and the member is left as it was" stopped
must raftblk down vol --force
for name in disk snapshot; do
	soon "$name is free again" dmsetup remove $name
done
end
