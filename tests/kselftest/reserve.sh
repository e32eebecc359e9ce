#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Without free memory, a volume goes on beside one that is stuck, and below another one.
# klog: ^device-mapper: core: CONFIG_IMA
# klog: ^raftblk\d+ \(stuck\): .*(hang|answer)
. ./lib.sh

MIB=$((1 << 20))
no_memory() { echo "$1" > /sys/module/raftblk/parameters/inject_no_memory; }
writes()	# writes BD: more than all reserves have
{
	for _ in 1 2 3 4 5 6; do
		timeout $((60 * FACTOR)) io write "$1" 0 $TMP/data || return
	done
	io same "$1" 0 $TMP/data
}
waiting() { [ "$(awk '{ print $2 }' "/sys/block/${1#/dev/}/inflight")" -ge "$2" ]; }

noise $TMP/data $((4 * MIB))
must modprobe dm_mod
must dmsetup create hangs --table "0 $((64 * 2048)) linear /dev/vda 0"
must dmsetup mknodes
create stuck /dev/mapper/hangs --log-size 8M
STUCK=$BD
create lower /dev/vdd --log-size 8M --size 64M
create upper "$BD" --log-size 8M --size 16M
UPPER=$BD
create beside /dev/vdb --log-size 8M
BESIDE=$BD
create small /dev/vdc --log-size 4M

exec 7<> "$STUCK"
must dmsetup suspend --noflush hangs
no_memory 1
# It would take all pages of the reserve if it could.
writers=
for at in $(seq 0 15); do
	io write fd:7 $((at * MIB)) $TMP/data 0 $MIB &
	writers="$writers $!"
done
soon "the stuck volume has requests" waiting "$STUCK" 16
check "another volume goes on" writes "$BESIDE"
check "so does one that is stacked on a volume" writes "$UPPER"
must dmsetup resume hangs
for writer in $writers; do
	must wait "$writer"
done
check "the stuck one goes on when its disk does" same $TMP/data $((15 * MIB)) 0 $MIB "$STUCK"
exec 7>&-

no_memory 0
raftblk events > $TMP/events & listener=$!
heard() { raftblk down small; raftblk up /dev/vdc; grep -q '"up"' $TMP/events; }
soon "events come" heard
no_memory 1
must raftblk down small
soon "one that is dropped is reported" grep -q lost $TMP/events
kill $listener
no_memory 0
must raftblk down upper
end
