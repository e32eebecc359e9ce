#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Damaged superblocks, slots and log records are repaired, or refused with a message.
# klog: ^raftblk: /dev/vda: superblock (A is damaged and was rewritten from B|B is damaged and was rewritten from A)$
# klog: ^raftblk: /dev/vda: a newer version of raftblk has written this disk, in format version 2; install that version$
# klog: ^raftblk0 \(vol\): flush on /dev/vda failed: error 5; check the disk$
# klog: ^raftblk0 \(vol\): this member has stopped: error 5; check /dev/
# klog: ^raftblk0 \(vol\): the log is damaged at entry \d+: .*; this member cannot become the leader until it has got the lost entries from the others$
. ./lib.sh

SUPER_A=0 SUPER_B=8 VOTE_A=16 VOTE_B=24 CKPT_A=32 CKPT_B=40
noise $TMP/noise 4096
rot()		# rot SECTOR...: each begins with noise now
{
	for _s; do
		must put $TMP/noise $((_s * 512)) 0 4096 /dev/vda
	done
}
keep() { must dd if=/dev/vda of=$TMP/kept bs=1M count=8 iflag=direct status=none; }
restore() { must dd if=$TMP/kept of=/dev/vda bs=1M oflag=direct conv=notrunc status=none; }
refused()	# refused NAME SENTENCE: up says so, and nothing on the disk changes
{
	_sum=$(digest /dev/vda)
	fails "$1" "$2" raftblk up /dev/vda
	is "$1: nothing changed" "$(digest /dev/vda)" "$_sum"
	restore
}
mended()	# mended NAME: up, with the data
{
	check "$1: up" raftblk up /dev/vda
	find_bd vol
	check "$1: the data is there" same $TMP/data 0
	must raftblk down vol
}

noise $TMP/data 65536
create vol /dev/vda --log-size 4M --size 8M
must put $TMP/data 0
soon "a checkpoint" ckpt_reaches vol
must raftblk down vol
keep

rot $SUPER_A
mended "superblock A rotten"
check "it is whole again" raftblk dump /dev/vda
rot $SUPER_B
mended "superblock B rotten"
check "it is whole again, too" raftblk dump /dev/vda
restore
# A superblock of a later release is not a damaged one: using the other copy would mean
# treating new data by old rules.
must ./superver /dev/vda $SUPER_A 2
refused "superblock A of a later version" "unknown format version"
rot $SUPER_A
must ./superver /dev/vda $SUPER_B 2
refused "superblock A rotten, B of a later version" "unknown format version"
rot $SUPER_A $SUPER_B
refused "both superblocks rotten" "it has no raftblk superblock"
rot $VOTE_A
mended "one vote rotten"
restore
rot $VOTE_B
mended "the other vote rotten"
restore
rot $VOTE_A $VOTE_B
refused "both votes rotten" "both copies of this member's vote are damaged"
rot $CKPT_A $CKPT_B
refused "both checkpoints rotten" "both copies of the checkpoint are damaged"

# As after a crash: the log has entries above the last checkpoint.
up /dev/vda vol
soon "a leader, whose first entry needs a checkpoint" is_ok
soon "quiet" ckpt_reaches vol
inject vol flush 1
noise $TMP/more 65536 1
must put $TMP/more 65536
stopped() { [ "$(attr state)" = failed ]; }
soon "stopped before a checkpoint" stopped
must raftblk down vol
keep
must raftblk dump /dev/vda --records
ring=$(sed -n 's/^ *ring_start: //p' $TMP/.out)
write=$(sed -n '/record at/h; / write .*128+128 /{g; s/.* at \([0-9]*\):.*/\1/p}' $TMP/.out)
last=$(sed -n 's/.*record at \([0-9]*\):.*/\1/p' $TMP/.out | tail -n 1)

up /dev/vda vol
check "the log brings it back" same $TMP/more 65536
must raftblk down vol
restore

rot $((ring + last))
up /dev/vda vol
soon "a torn tail is cut" is_ok
check "a torn tail takes nothing with it" same $TMP/more 65536
must raftblk down vol
restore

# Acknowledged entries must not be forgotten silently.
rot $((ring + write + 8))
echo 300 > /sys/module/raftblk/parameters/open_timeout_ms
up /dev/vda vol
proving() { [ "$(attr state)" = proving ]; }
soon "rot below a durable entry: state" proving
is "rot: does not lead" "$(attr role)" follower
raftblk status vol > $TMP/status
grep -q "This member has lost log entries" $TMP/status
result $? "rot: status says so"
fails "rot: cannot be written" "timed out" put $TMP/more 0
must raftblk down vol
up /dev/vda vol
soon "rot: the next up has not forgotten" proving
must raftblk down vol
restore
up /dev/vda vol
soon "the disk as it was" is_ok
check "the disk as it was: data" same $TMP/more 65536
end
