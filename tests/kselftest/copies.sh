#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Two devices hold the same member: the newer one comes up, or none until the user chooses.
. ./lib.sh

copy()		# copy FROM TO
{
	must dd if="$1" of="$2" bs=1M count=32 conv=fsync iflag=direct
}

create vol /dev/vdb --log-size 4M --size 8M
noise $TMP/old 65536 1
noise $TMP/new 65536 2
must put $TMP/old 0
must raftblk down vol

fails "the original is not cloned" "/dev/vdb is no copy" raftblk clone /dev/vdb --addr 127.0.0.1 --yes

# The member was moved to a larger disk, and the old one is still in the machine.
copy /dev/vdb /dev/vda
fails "a copy that is as new" \
	"/dev/vda and /dev/vdb both hold node 1 of volume 'vol', and /dev/vdb is the original" \
	raftblk up /dev/vda
check "the user says which" raftblk up /dev/vda --force
find_bd vol
must put $TMP/new 0
must raftblk down vol
fails "the old disk no longer comes up" "was replaced by a copy" raftblk up /dev/vdb
up /dev/vda vol
check "the new one does, with what is new" same $TMP/new 0
must raftblk down vol

# The old disk appears first, and the new one is not there yet.
copy /dev/vda /dev/vdd
must dd if=/dev/zero of=/dev/vda bs=1M count=1
fails "not even when it is alone" "was replaced by a copy" raftblk up /dev/vdb
must raftblk wipe /dev/vdb --yes

# A copy of a volume in use, as a backup would make it.
up /dev/vdd vol
must put $TMP/old 65536
soon "a checkpoint" ckpt_reaches vol
copy /dev/vdd /dev/vda
must put $TMP/new 65536
soon "another checkpoint" ckpt_reaches vol
must raftblk down vol
fails "an older copy" "/dev/vda and /dev/vdd both hold node 1 of volume 'vol', and /dev/vdd is newer" \
	raftblk up /dev/vda
check "by its name, the newer one comes up" raftblk up vol
find_bd vol
check "the newer one has all" same $TMP/new 65536
fails_quietly() { ! "$@" > $TMP/said && grep -F "not needed: $_why" $TMP/said; }
_why="the volume is up on /dev/vdd"
check "systemd skips the copy" fails_quietly raftblk up /dev/vda --is-needed
must raftblk down vol
_why="it is a copy of /dev/vdd"
check "also before the member is up" fails_quietly raftblk up /dev/vda --is-needed
check "but not the member" raftblk up /dev/vdd --is-needed
fails "no clone beside the original" "both hold node 1" raftblk clone /dev/vda --addr 127.0.0.1 --yes

# Devices that hang do not hide the others.
must modprobe dm_mod
for name in one two; do
	must dmsetup create $name --table "0 8192 linear /dev/vdc 0"
	must dmsetup suspend $name
done
fails "the copy is found all the same" "/dev/vdd is newer" raftblk up /dev/vda
fails "and they are named" "Check /dev/dm-0, /dev/dm-1;" raftblk up /dev/vda
for name in one two; do
	must dmsetup resume $name
	soon "$name is free again" dmsetup remove $name
done
end
