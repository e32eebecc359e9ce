#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Features: new volumes have them, 'upgrade' marks both devices first, and sections are kept twice.
# klog: ^raftblk0 \(vol\): mark on /dev/vdb failed: error 5; check the disk$
# klog: ^raftblk0 \(vol\): this member has stopped: error 5; check /dev/
. ./lib.sh

SECTIONS_A=64 SECTIONS_B=128
noise $TMP/data 65536
noise $TMP/noise 4096 1
is_on() { raftblk status vol --json | tr -d ' \n' | grep -q '"features":\["sections","history","paxos","writers","locks","keys","clients","hashes","grace","cache","catalog","devices","witnesses"\]'; }
is_off() { raftblk status vol --json | tr -d ' \n' | grep -q '"features":\[\]'; }
marks()		# marks DEV: in how many superblocks the bits of the features are set
{
	for _sector in 0 8; do
		dd if="$1" bs=4096 skip=$((_sector / 8)) count=1 iflag=direct status=none |
			od -An -tu1 -j25 -N1
	done | grep -cw 255
}
stopped() { [ "$(status vol fault)" = -5 ]; }
rot() { must put $TMP/noise $(($1 * 512)) 0 4096 /dev/vda; }

fails "a release is a number" "--compat is a release such as 0.1" \
	raftblk create vol /dev/vdb --addr 127.0.0.1 --compat old
fails "an old release has no Paxos" "release 0.1 does not know Paxos" \
	raftblk create vol /dev/vdb --addr 127.0.0.1 --compat 0.1 --election paxos
fails "there are two elections" "raft or paxos, not 'zab'" \
	raftblk create vol /dev/vdb --addr 127.0.0.1 --election zab
create vol /dev/vdb --log-device /dev/vdc --log-size 16M --compat 0.1
must put $TMP/data 0
check "with --compat, there are no features" is_off
is "and no marks" "$(marks /dev/vdb) $(marks /dev/vdc)" "0 0"
raftblk status vol | grep -q "'raftblk upgrade vol' switches them on"
result $? "status says that the volume can be upgraded"
fails "no Paxos before that" "vol is not upgraded" raftblk set vol election=paxos
fails "no locks before that" "the volume is not upgraded" raftblk lock vol job -- true
check "but Raft" raftblk set vol election=raft

inject vol mark 1
fails "an upgrade fails if the disk cannot be marked" "stopped after an error" raftblk upgrade vol
soon "the member has stopped" stopped
must raftblk down vol
! raftblk dump /dev/vdb --records | grep -q 'op.*sections'
result $? "the entry has not reached the log"
up /dev/vdb vol
soon "the volume works again" is_ok
check "upgrade" raftblk upgrade vol --yes
soon "the feature is on" is_on
is "all four superblocks are marked" "$(marks /dev/vdb) $(marks /dev/vdc)" "2 2"
raftblk upgrade vol | grep -q "nothing was done"
result $? "a second upgrade changes nothing"
check "locks after that" raftblk lock -n vol job -- true
check "Paxos, as people type it, beside another setting" raftblk set vol election=Paxos rate-min=8M
raftblk status vol --settings | grep -q election=paxos
result $? "status shows it"
check "the data is there" same $TMP/data 0
must raftblk down vol

create vol /dev/vda --log-size 4M --size 8M
soon "a new volume has the feature" is_on
must put $TMP/data 0
soon "a checkpoint" ckpt_reaches vol
must raftblk down vol
raftblk dump /dev/vda | grep -q hash-key
result $? "dump shows the sections"
for sector in $SECTIONS_A $SECTIONS_B; do
	rot "$sector"
	up /dev/vda vol
	check "sections at sector $sector rotten: the others are enough" is_on
	check "the data is there" same $TMP/data 0
	must raftblk down vol
done

rot $SECTIONS_A
rot $SECTIONS_B
sum=$(digest /dev/vda)
fails "both copies rotten" "the feature 'sections'" raftblk up /dev/vda
is "nothing changed" "$(digest /dev/vda)" "$sum"
end
