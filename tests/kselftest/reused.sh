#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# A former member's disk that another program has taken over is left alone.
# klog: ^raftblk: /dev/vda: superblock A is damaged and was rewritten from B$
. ./lib.sh

noise $TMP/data 65536
label() { must mkswap "$1"; }	# it writes only the first 4 KiB

create vol /dev/vda --log-size 4M --size 8M
must put $TMP/data 0
must raftblk down vol
label /dev/vda
sum=$(digest /dev/vda)
raftblk up | grep -q "no member to bring up"
result $? "'up' does not find it"
fails "named, it is refused" "holds something else now: swap" raftblk up /dev/vda
is "nothing changed" "$(digest /dev/vda)" "$sum"
check "with --force, it comes up" raftblk up /dev/vda --force --yes
find_bd vol
check "and has its data" same $TMP/data 0
must raftblk down vol

create other /dev/vdb --log-device /dev/vdc --log-size 16M
must raftblk down other
label /dev/vdc
sum=$(digest /dev/vdc)
fails "a log device that was taken over is missing" "log" raftblk up /dev/vdb
is "and is not changed" "$(digest /dev/vdc)" "$sum"
end
