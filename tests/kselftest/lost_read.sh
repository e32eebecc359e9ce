#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# The disk never answers some reads: who only looks gets an error, and the volume can be taken down.
# klog: ^EXT4-fs .*raftblk0
# klog: ^Buffer I/O error on dev raftblk0, logical block \d+, async page read$
# klog: ^raftblk0 \(vol\): /dev/mapper/low has not answered for \d+ ms; another member may take over as leader; check the disk$
# klog: ^raftblk0 \(vol\): the volume is down, but /dev/(mapper/low|dm-[01]) stays in use until its last requests have ended; if that takes long, check the disk$
. ./lib.sh

MIB=2048	# in sectors
SIZE=$((32 * MIB))
must modprobe dm_mod
create vol /dev/vda --log-size 4M --size 8M
must raftblk down vol
start=$(raftblk dump /dev/vda --json | sed -n 's/^ *"data_start": *\([0-9]*\).*/\1/p')
hole=$((start + 4 * MIB))
end=$((hole + MIB))
must dmsetup create hole --table "0 $MIB linear /dev/vda $hole"
must dmsetup mknodes
must dmsetup create low --table "0 $hole linear /dev/vda 0
$hole $MIB linear /dev/mapper/hole 0
$end $((SIZE - end)) linear /dev/vda $end"
must dmsetup mknodes
echo 500 > /sys/module/raftblk/parameters/reader_timeout_ms
up /dev/mapper/low vol
soon "state" is_ok

must dmsetup suspend --noflush --nolockfs hole
look() { dd if="$BD" of=/dev/null bs=4k count=1 skip="$1"; }
dd if="$BD" of=/dev/null bs=4k count=1 skip=1024 2> $TMP/killed & killed=$!
waits() { [ "$(cut -d' ' -f3 /proc/$killed/stat)" = D ]; }
soon "a reader waits for a lost request" waits
kill -KILL $killed
ended() { ! kill -0 $killed; }
soon "it can be killed" ended
noticed() { raftblk status vol | grep -q "has not answered for"; }
soon "the disk counts as hanging, although its other blocks can be read" noticed
fails "another one gets an error" "Input/output error" look 1025
check "down, although the disk still has the requests" raftblk down vol
check "the device is gone" test ! -e "$BD"
fails "up says why not" "has not finished its last requests" raftblk up /dev/mapper/low

must dmsetup resume hole
again() { raftblk up /dev/mapper/low; }
soon "up when it has answered" again
find_bd vol
soon "state" is_ok
check "and the block can be read" look 1024

# An open for writing, or a read outside the hole, may wait for a moment as well.
stuck()
{
	for _ in 1 2 3 4 5 6 7 8 9 10; do
		waits || return 1
		usleep 300000
	done
}

# Whoever may write waits for the disk, at the latest when the device is closed.
closes() { [ -d /proc/$killed ] && [ -z "$(ls /proc/$killed/fd 2> /dev/null)" ]; }
must dmsetup suspend --noflush --nolockfs hole
dd if="$BD" of=/dev/null bs=4k count=1 skip=1026 3<> "$BD" 2> $TMP/killed & killed=$!
soon "a writer reads" stuck
kill -KILL $killed
soon "its last close waits" closes
check "down by force" raftblk down vol --force
soon "it has closed the device" ended
check "the device is gone" test ! -e "$BD"
must dmsetup resume hole

# A filesystem's own pages wait for the disk, and umount for them.
soon "up" again
find_bd vol
soon "state" is_ok
must mkfs.ext4 -q -O ^has_journal "$BD"
must mkdir -p /mnt/vol
must mount "$BD" /mnt/vol
must noise /mnt/vol/file $((6 << 20))
must umount /mnt/vol
must mount -o ro "$BD" /mnt/vol
# Load the file's extents now.  They go through the device's own page cache, and so may time out.
must dd if=/mnt/vol/file of=/dev/null bs=1M iflag=direct
must dmsetup suspend --noflush --nolockfs hole
cat /mnt/vol/file > /dev/null 2> $TMP/killed & killed=$!
soon "a file is read" stuck
kill -KILL $killed
soon "it can be killed" ended
umount /mnt/vol & killed=$!
soon "umount waits" waits
check "down by force" raftblk down vol --force
check "the name is free" raftblk create vol /dev/vdb --addr 127.0.0.1 --log-size 4M
soon "the new volume works" is_ok /dev/raftblk1
must dmsetup resume hole
soon "umount ends" ended
gone() { ! test -e /dev/raftblk0; }
soon "and the old device goes" gone
end
