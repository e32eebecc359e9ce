#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# On a thin logical volume only written data takes space, and a full pool loses nothing.
# klog: ^device-mapper: core: CONFIG_IMA
# klog: ^device-mapper: thin: \d+:\d+: (reached low water mark|no free data space|switching pool to|growing the data device)
# klog: ^raftblk0 \(vol\): node 1 starts on /dev/mapper/thin: newest log entry \d+, applied to \d+, term \d+$
# klog: ^raftblk0 \(vol\): (log_write|vote|ckpt|vmap|history_write|apply|flush) on /dev/mapper/thin failed: error 28; check the disk$
# klog: ^raftblk0 \(vol\): this member has stopped, because /dev/mapper/thin has too little space; enlarge
# klog: ^(I/O|critical space allocation) error, dev (raftblk0|dm-\d+), sector \d+ op 0x
# klog: ^Buffer I/O error on dev (raftblk0|dm-\d+), logical block \d+, (async page read|lost async page write)$
. ./lib.sh

MIB=$((1 << 20))
pool()		# pool MIB: it has so much space, in blocks of 64 KiB
{
	_sectors=$(($1 * 2048))
	echo "0 $_sectors linear /dev/vdd 0" > $TMP/space
	echo "0 $_sectors thin-pool /dev/vdc /dev/mapper/space 128 0 1 error_if_no_space" > $TMP/pool
}
used()		# MiB of the pool
{
	dmsetup status pool | awk '{ split($6, n, "/"); print int(n[1] / 16) }'
}
takes_less() { [ "$(used)" -lt "$1" ] || { echo "$(used) MiB" >&2; return 1; }; }

must modprobe dm_thin_pool
pool 64
must dd if=/dev/zero of=/dev/vdc bs=4k count=1 oflag=direct
must dmsetup create space $TMP/space
must dmsetup mknodes
must dmsetup create pool $TMP/pool
must dmsetup message pool 0 "create_thin 0"
must dmsetup mknodes
must dmsetup create thin --table "0 $((180 * 2048)) thin /dev/mapper/pool 0"
must dmsetup mknodes
noise $TMP/data $((8 * MIB))
# Old data there is freed.
must dd if=$TMP/data of=/dev/mapper/thin bs=1M seek=100 oflag=direct

create vol /dev/mapper/thin --log-size 4M
check "create takes little space" takes_less 6
check "all is zeros" zeros $((90 * MIB)) $((30 * MIB))
must put $TMP/data $((8 * MIB))
soon "applied" ckpt_reaches vol
fails "what is written takes space" "MiB" takes_less 8
check "discard of all" blkdiscard -f "$BD"
soon "applied" ckpt_reaches vol
check "gives it back" takes_less 8
check "and reads as zeros" zeros 0 $((32 * MIB))
must put $TMP/data 0
check "discard of parts of the pool's blocks" blkdiscard -f -o 4096 -l $((MIB - 8192)) "$BD"
soon "applied" ckpt_reaches vol
check "zeros there" zeros 4096 $((MIB - 8192))
check "as it was before" same $TMP/data 0 0 4096
check "and behind" same $TMP/data $((MIB - 4096)) $((MIB - 4096)) $((MIB + 4096))

written=0
fill()		# until it is full
{
	while [ $written -lt 15 ]; do
		put $TMP/data $((written * 8 * MIB)) || return
		written=$((written + 1))
	done
}
fails "writing more than the pool has" "Input/output error" fill
stopped() { [ "$(attr state)" = failed ]; }
soon "state" stopped
raftblk status vol > $TMP/status
check "status says why" grep -q "/dev/mapper/thin has too little space" $TMP/status
must raftblk down vol
pool 150
for dev in space pool; do
	must dmsetup suspend --noflush $dev
	must dmsetup load $dev $TMP/$dev
	must dmsetup resume $dev
done
up /dev/mapper/thin vol
i=0
while [ $i -lt $written ]; do
	check "after enlarging it, write $i is there" same $TMP/data $((i * 8 * MIB))
	i=$((i + 1))
done
[ $written -gt 2 ]
result $? "there were some"
check "writes go on" put $TMP/data $((100 * MIB))
end
