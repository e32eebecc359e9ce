#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# A device grows to where an older one has left its signature, and beyond what its map can take.
# klog: ^raftblk0 \(vol\): /dev/mapper/low now has room for a volume of \d+ MiB$
. ./lib.sh

MIB=$((1 << 20)) LOW=/dev/mapper/low
table() { must dmsetup load low --table "$1"; must dmsetup resume low; }
lower() { table "0 $(($1 * 2048)) linear /dev/vda 0"; }

# leave BYTES MAGIC: a block of 4 KiB with that beginning
leave()
{
	# shellcheck disable=SC2059
	printf "$2" | dd of=/dev/vda bs=4096 seek=$(($1 / 4096)) conv=sync,fsync status=none
}
drbd_ended_at() { leave $(($1 * MIB - 4096)) '%60s\203\164\002\153'; }
md_ended_at() { leave $(($1 * MIB - 65536)) '\374\116\053\251\0\0\0\0\132'; }
shows() { blkid -p $LOW | grep -q "$1"; }
is_clean() { ! blkid -p $LOW; }

must modprobe dm_mod
must dmsetup create low --table "0 $((20 * 2048)) linear /dev/vda 0"
must dmsetup mknodes
noise $TMP/data $MIB
create vol $LOW --log-size 4M --size 8M --extent-size 64K
must put $TMP/data $((7 * MIB))

drbd_ended_at 24
lower 24
check "the larger device shows DRBD's signature" shows drbd
check "the volume grows" raftblk resize vol 17M
must raftblk down vol	# blkid reads through the cache, which lasts while the device is open
check "which erases it" is_clean
check "so the member is found" raftblk up vol
must raftblk down vol

md_ended_at 28
lower 28
fails "a signature from before a resize is named" "type linux_raid_member" raftblk up $LOW
fails "also in a search" "has a signature" raftblk up vol
check "--force passes it" raftblk up $LOW --force
must raftblk down vol
advice=$(raftblk up $LOW 2>&1 | sed -n 's/.*erase it: //p')
check "the advice erases it: $advice" sh -c "$advice"
up $LOW vol
check "the data is whole" same $TMP/data $((7 * MIB))

# One MiB of map has room for 4032 MiB in extents of 64 KiB.
fails "a small device is the limit" "the device of node 1 has room for" raftblk resize vol 5G
table "0 $((28 * 2048)) linear /dev/vda 0
$((28 * 2048)) $((6144 * 2048)) error
$((6172 * 2048)) 2048 linear /dev/vda $((28 * 2048))"
fails "on a large one, the map is" "version map of node 1 has room for a volume of 3.9 GiB" \
	raftblk resize vol 5G
check "the volume grows up to that limit" raftblk resize vol 4227858432 --assume-zero
must raftblk down vol
must dmsetup remove low
end
