#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# verify mends metadata under a running member, and rescue gives what a lost block of the map leaves.
# klog: ^raftblk: /dev/vd[bcd]: superblock [AB] is damaged and was rewritten
# klog: ^raftblk0 \(vol0?\): the metadata at sector \d+ of /dev/vdd is damaged and (was|could not be) rewritten; check the disk$
# klog: ^raftblk0 \(vol0\): scrub_(read|write) on /dev/vdd failed: error 5; check the disk$
# klog: ^scrub_written: \d+ callbacks suppressed$
. ./lib.sh

SPAN=$((1016 * 4096))	# bytes of the volume in a block of the place map
noise $TMP/noise 4096
noise $TMP/data $((24 << 20)) 1
disk=/dev/vdd name=vol0
rot()		# rot SECTOR...: each block is noise now
{
	for _s; do
		must put $TMP/noise $((_s * 512)) 0 4096 $disk
	done
}
super() { raftblk dump $disk | sed -n "s/^ *$1: //p"; }
counted() { [ "$(status $name metadata_damaged)/$(status $name metadata_mended)" = "$1" ]; }
scrub()		# scrub NAME DAMAGED/MENDED: the counts since the member came up
{
	fails "$1: verify" "only this member's metadata is checked" raftblk verify $name
	soon "$1: $2 are mended" counted "$2"
}
start()
{
	up $disk $name
	soon "a leader" is_ok
	soon "a checkpoint" ckpt_reaches $name
}

# Units have 4 KiB, so each of these writes moves one.  They are in blocks 0 and 2 of the map.
must mkjoiner $disk 16M 4M small
must raftblk rescue $disk --yes --no-up
places=$(super places_start) vmap=$(super vmap_start) history=$(($(super data_start) - 8))
second=$((places + 8 * $(super places_blocks)))
start
must raftblk upgrade $name --yes
must dd if=$TMP/data of="$BD" bs=1M oflag=direct
for first in 0 2040; do
	must dd if=$TMP/data of="$BD" bs=4096 skip=$first seek=$first count=60 oflag=direct
	soon "a checkpoint" ckpt_reaches $name
done
must raftblk down $name

# Superblock, vote, checkpoint, sections, place map and version map
A="0 16 32 64 $((places + 16)) $vmap"
B="8 24 40 128 $((second + 16)) $((vmap + 8))"

# shellcheck disable=SC2086	# lists of sectors
{
	start
	rot $A $history
	scrub "copies A and the history" 7/7
	check "status says so" sh -c "raftblk status $name | tr '\n' ' ' | tr -s ' ' | grep -q 'found 7 bad blocks'"
	rot $B
	scrub "copies B" 13/13
	rot $A $B
	scrub "both copies" 25/25
	# The superblock is checked last.  A verify before that would join the pass that runs.
	rot 16 0
	inject $name scrub_read 2
	inject $name scrub_write 1
	scrub "a block that cannot be read or written" 27/26
	scrub "the next verify" 28/27
	check "the member goes on" is_ok
	must raftblk down $name

	# Each copy that verify has written is enough for a start.
	for copies in "8 24 40 $((second + 16))" "0 16 32 $((places + 16))"; do
		rot $copies
		check "up without the blocks at $copies" raftblk up $disk
		find_bd $name
		check "the data is there" same $TMP/data 0
		must raftblk down $name
	done
}

# ---- both copies of a block of the place map are lost ----

rot $((places + 16)) $((second + 16))
fails "up refuses" "both copies of a block of the place map" raftblk up $disk
fails "rescue needs --force" "--force" raftblk rescue $disk --yes
raftblk rescue $disk --yes --force > $TMP/said
check "it lists what is lost" grep -q "bytes $((2 * SPAN)) to $((3 * SPAN - 1))\$" $TMP/said
find_bd $name
check "the data before it is there" same $TMP/data 0 0 $((2 * SPAN))
check "it reads as zeros" zeros $((2 * SPAN)) $SPAN
check "the data after it is there" same $TMP/data $((3 * SPAN)) $((3 * SPAN)) $((3 * SPAN))
must dd if=$TMP/data of="$BD" bs=$SPAN skip=2 seek=2 count=1 oflag=direct
must raftblk down $name
up $disk $name
check "it can be restored" same $TMP/data 0
must raftblk down $name

rot 16 24
check "rescue without votes" raftblk rescue $disk --yes --force
find_bd $name
check "gives all data" same $TMP/data 0
must raftblk down $name

rot 64 128
fails "without sections, rescue names release" "raftblk release" raftblk rescue $disk --yes --force
check "which needs none" raftblk release $disk --yes
check "and gives all data" same $TMP/data 0 0 $((24 << 20)) $disk

# ---- a log device ----

name=vol disk=/dev/vdc
create $name /dev/vdb --log-device $disk --log-size 16M
soon "a leader" is_ok
rot 0 8
scrub "the superblocks of a log device" 2/2
must raftblk down $name
check "the member comes up with them" raftblk up /dev/vdb
end
