#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Adopted devices: I/O across the seams, also on a thin volume and with large sectors.
# klog: ^device-mapper: core: CONFIG_IMA
# klog: ^device-mapper: thin: \d+:\d+: (switching pool to|growing the data device)
# klog: ^raftblk0 \(vol\): /dev/\S+ now has room for a volume of \d+ MiB$
# klog: ^raftblk0: detected capacity change
# klog: ^raftblk0 \(vol\): .*(listen|address)
. ./lib.sh

MIB=$((1 << 20))
FRONT=$((14 * MIB))		# with a log of 4 MiB, and the decoy
KEPT=$((18 * MIB + 4096))
GROWN=$((26 * MIB))

# The file /tmp/model always has what the volume should have.
model() { must dd of=$TMP/model bs=4k seek=$(($1 / 4096)) count=$(($2 / 4096)) conv=notrunc "$3"; }
is_model() { cmp -n $GROWN $TMP/model "$1"; }

across()	# across NAME OFFSET: write, and discard a part of that, on both sides of it
{
	must put $TMP/new $(($2 - MIB / 2))
	model $(($2 - MIB / 2)) $MIB if=$TMP/new
	soon "$1: applied" ckpt_reaches vol
	check "$1: a write across it" same $TMP/new $(($2 - MIB / 2))
	must blkdiscard -f -o $(($2 - MIB / 4)) -l $((MIB / 2)) "$BD"
	model $(($2 - MIB / 4)) $((MIB / 2)) if=/dev/zero
	soon "$1: applied" ckpt_reaches vol
	check "$1: a discard across it" zeros $(($2 - MIB / 4)) $((MIB / 2))
}

story()		# story NAME DEV BLOCK_SIZE
{
	noise $TMP/model $KEPT
	must dd if=$TMP/model of="$2" bs=1M conv=fsync
	create vol "$2" --adopt --size $KEPT --log-size 4M --yes
	is "$1: the block size" "$(queue logical_block_size)" "$3"
	must raftblk resize vol $GROWN
	must truncate -s $GROWN $TMP/model
	across "$1, the end of the front" $FRONT
	across "$1, the end of the old data" $KEPT
	check "$1: the volume" is_model "$BD"
	must put $TMP/new 0
	model 0 $MIB if=$TMP/new
	must raftblk down vol
	check "$1: release" raftblk release "$2" --yes
	check "$1: the plain device" is_model "$2"
}

noise $TMP/new $MIB 2

must modprobe dm_thin_pool
must dmsetup create pool --table "0 $((192 * 2048)) thin-pool /dev/vdc /dev/vdd 128 0"
must dmsetup mknodes
must dmsetup message pool 0 "create_thin 0"
must dmsetup create thin --table "0 $((48 * 2048)) thin /dev/mapper/pool 0"
must dmsetup mknodes
story thin /dev/mapper/thin 512
check "zeros take no space" test "$(dmsetup status thin | cut -d ' ' -f 4)" -lt $((21 * 2048))
must dmsetup remove_all

must modprobe loop
must losetup --sector-size 4096 /dev/loop0 /dev/vdd
story "large sectors" /dev/loop0 4096
must losetup -d /dev/loop0

must sh -c 'echo 2048,16M | sfdisk -q /dev/vda'
must sh -c 'echo precious | dd of=/dev/vda1 conv=fsync'
before=$(digest /dev/vda1)
nc -l -p 7450 &
soon "another program has the port" sh -c 'ss -ltn | grep -q :7450'
fails "a member that cannot come up" "has its data back" \
	raftblk create vol /dev/vda --addr 127.0.0.1 --adopt --size 20M --yes
kill $!
wait
is "leaves the data as it was" "$(digest /dev/vda1)" "$before"
create vol /dev/vda --adopt --size 20M --yes
check "the partition of an adopted disk is gone" test ! -e /sys/block/vda/vda1
must raftblk down vol
must raftblk release /dev/vda --yes
is "and is back after release" "$(digest /dev/vda1)" "$before"
# The next test gets a blank disk, but the kernel would still have the partition.
must wipefs -a /dev/vda
must test ! -e /sys/block/vda/vda1
end
