#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Zeroing a thin volume reads only what the pool may have kept, and always leaves zeros.
# klog: ^device-mapper: core: CONFIG_IMA
# klog: ^device-mapper: thin: \d+:\d+: (switching pool to|growing the data device)
# klog: ^raftblk0 \(vol\): node 1 starts on /dev/mapper/thin: newest log entry \d+, applied to \d+, term \d+$
# klog: ^raftblk0 \(vol\): /dev/mapper/thin now has room for a volume of \d+ MiB$
# klog: ^raftblk0: detected capacity change
. ./lib.sh

MIB=$((1 << 20))
GIB=$((1 << 30))
THIN=/dev/mapper/thin

pool_table() { echo "0 $((192 * 2048)) thin-pool /dev/vdc /dev/vdd $1 0 ${2:-0}"; }
table() { echo "0 $(($1 / 512)) thin /dev/mapper/pool 0 ${2:-}"; }
change()	# change DEVICE TABLE
{
	must dmsetup load "$1" --table "$2"
	must dmsetup resume "$1"
}
begin()		# begin BYTES BLOCK_SECTORS [FEATURES [ORIGIN]]: a new pool with one volume
{
	[ ! -e /sys/block/raftblk0 ] || must raftblk down vol
	must dmsetup remove_all
	must dd if=/dev/zero of=/dev/vdc bs=4k count=1 oflag=direct
	must dmsetup create pool --table "$(pool_table "$2" "${3:-}")"
	must dmsetup mknodes
	must dmsetup message pool 0 "create_thin 0"
	must dmsetup create thin --table "$(table "$1" "${4:-}")"
	must dmsetup mknodes
}
read_kib() { awk '{ print int($3 / 2) }' /sys/block/dm-1/stat; }
used_kib() { dmsetup status thin | awk '{ print int($4 / 2) }'; }
below()		# below LIMIT GOT
{
	echo "$2, wanted less than $1"
	[ "$2" -lt "$1" ]
}
# Discard 4 MiB of data, but for 4 KiB at each end.  Its last blocks were never written.
discard_some()	# discard_some NAME
{
	check "$1: discard" blkdiscard -f -o 4096 -l $((4 * MIB - 8192)) "$BD"
	soon "$1: applied" ckpt_reaches vol
	check "$1: zeros" zeros 4096 $((4 * MIB - 8192))
	check "$1: as it was before" same $TMP/data 0 0 4096
	check "$1: and behind" same $TMP/data $((4 * MIB - 4096)) 0 4096
}
fill()
{
	must put $TMP/data 0
	must put $TMP/data $((4 * MIB - 4096)) 0 4096
	soon "applied" ckpt_reaches vol
}

must modprobe dm_thin_pool
noise $TMP/data $((2 * MIB))

# It would take a day to read all of it.
begin $((100 << 40)) 128
began=$(date +%s)
check "create on 100 TiB" timeout $((30 * FACTOR)) \
	raftblk create vol $THIN --addr 127.0.0.1 --log-size 4M
echo "# $(($(date +%s) - began)) s, $(read_kib) KiB read"
find_bd vol
check "reads little" below $((64 << 10)) "$(read_kib)"
fill
before=$(read_kib) used=$(used_kib)
check "a large discard" blkdiscard -f -o $((1 << 40)) -l $GIB "$BD"
soon "applied" ckpt_reaches vol
echo "# $(($(read_kib) - before)) KiB read"
check "reads little" below $((8 << 10)) $(($(read_kib) - before))
check "leaves no mark" below $((used + 512)) "$(used_kib)"
check "is zeros" zeros $((1 << 40)) $((32 * MIB))
must dmsetup suspend thin
must dmsetup message pool 0 "create_snap 1 0"
must dmsetup resume thin
discard_some "with a snapshot"

# Readers of a range that has only ever had zeros, while it gets marks.
reader()
{
	while [ ! -e $TMP/enough ]; do
		zeros $((2 << 40)) $((8 * MIB)) || return
	done
}
reader & reading=$!
for _ in $(seq 20); do
	must blkdiscard -f -o $((2 << 40)) -l $((8 * MIB)) "$BD"
done
touch $TMP/enough
check "a reader sees no mark" wait $reading

# The last of these blocks of 192 KiB reaches beyond the end, so no discard frees it.
begin $((4 * GIB)) 384
for at in 100 2000 4094; do
	must put $TMP/data $((at * MIB)) 0 $((2 * MIB)) $THIN
done
create vol $THIN --log-size 4M
check "create over old data reads little" below $((16 << 10)) "$(read_kib)"
check "it is gone" zeros $((70 * MIB)) $((40 * MIB))
check "at the end, too" zeros $((4094 * MIB)) $((2 * MIB)) $THIN
fill
discard_some "odd blocks"
change thin "$(table $((12 * GIB)))"
must raftblk down vol
must put $TMP/data $((5 * GIB)) 0 $((2 * MIB)) $THIN
up $THIN vol
before=$(read_kib)
check "resize" raftblk resize vol 10G
check "reads little" below $((8 << 10)) $(($(read_kib) - before))
check "old data in the new part is gone" zeros $((5 * GIB)) $((2 * MIB)) $THIN

# Such a pool takes writes to the blocks that it has.  For a discard it only reports success.
# Its blocks are too large for a probe, which would stop the member.
begin $((64 * MIB)) 2048
create vol $THIN --log-size 4M
for _ in 1 2 3; do
	fill
done
change pool "$(pool_table 2048 "1 read_only")"
discard_some "read-only pool"

begin $((64 * MIB)) 128 "1 ignore_discard"
must put $TMP/data $((32 * MIB)) 0 $((2 * MIB)) $THIN
create vol $THIN --log-size 4M
check "ignore_discard: create leaves zeros" zeros 0 "$(size)"
fill
discard_some ignore_discard

# The origin has data in every second MiB, so it has none where a mark would be.
for at in $(seq 0 2 30); do
	must put $TMP/data $((at * MIB)) 0 $MIB /dev/vdb
done
begin $((32 * MIB)) 128 0 /dev/vdb
create vol $THIN --log-size 4M
check "external origin: create leaves zeros" zeros 0 "$(size)"
for at in 0 1; do
	check "external origin: discard" blkdiscard -f -o $((at * MIB)) -l $((4 * MIB)) "$BD"
	soon "applied" ckpt_reaches vol
	check "external origin: zeros" zeros 0 $((8 * MIB))
done
end
