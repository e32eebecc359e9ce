#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# A lower device fails: the member stops with EIO and a report; the other volume goes on.
# klog: ^raftblk1 \(vol\): (log_write|vote|ckpt|vmap|history_write|apply|flush|read) on /dev/vda failed: error 5; check the disk$
# klog: ^raftblk1 \(vol\): this member has stopped: error 5; check /dev/
# klog: ^Buffer I/O error on dev raftblk1, logical block \d+, (async page read|lost async page write)$
. ./lib.sh

noise $TMP/data 65536
noise $TMP/more 65536 1
create other /dev/vdb --size 8M --log-size 4M
OTHER=$BD
must put $TMP/more 0

stopped() { [ "$(status vol fault)" = -5 ]; }
# fault KIND COMMAND...: let the next operation of this kind fail, and provoke one
fault()
{
	_kind=$1
	shift
	inject vol "$_kind" 1
	"$@" > $TMP/provoked 2>&1
	soon "$_kind: stops" stopped
	is "$_kind: state" "$(attr state)" failed
	raftblk status vol > $TMP/status
	grep -q 'this member has stopped: Input/output error' $TMP/status
	result $? "$_kind: status says why"
	is "$_kind: the fault was used up" \
		"$(cat /sys/kernel/debug/raftblk/vol/inject/"$_kind")" 0
	dmesg | tail -n 20 | grep -q "$_kind on /dev/vda failed: error 5"
	result $? "$_kind: the log says where"
	fails "$_kind: no more writes" "Input/output error" put $TMP/more 65536 0 65536 fd:8
	fails "$_kind: no more reads" "Input/output error" io zeros fd:8 0 4096
	fails "$_kind: nobody can open it for writing" "" dd if=/dev/null of="$BD" conv=notrunc
	check "$_kind: the other volume reads" same $TMP/more 0 0 65536 "$OTHER"
	check "$_kind: and writes" put $TMP/more 65536 0 65536 "$OTHER"
	exec 8>&-
	check "$_kind: down" raftblk down vol
	up /dev/vda vol
	soon "$_kind: up, state" is_ok
	check "$_kind: what was acknowledged is there" same $TMP/data 0
	check "$_kind: works again" put $TMP/data 0
}

create vol /dev/vda --size 8M --log-size 4M
must put $TMP/data 0
for kind in log_write apply; do
	exec 8<> "$BD"
	fault $kind put $TMP/more 131072
done
for kind in flush ckpt; do
	exec 8<> "$BD"
	fault $kind put $TMP/data 0
done

# A failed read is tried again.  If it goes on failing, that concerns only its reader.
exec 8< "$BD"
soon "read: everything in place" ckpt_reaches vol
inject vol read 1
check "read: once is no error" same $TMP/data 0 0 65536 fd:8
inject vol read 100
fails "read: an error" "Input/output error" same $TMP/data 0 0 65536 fd:8
inject vol read 0
is "read: the member goes on" "$(attr state)" ok
check "read: and the next one succeeds" same $TMP/data 0 0 65536 fd:8
is "read: counted" "$(status vol errors)" 1
exec 8>&-

# A disk is not at fault if there is no memory for a request to it.
inject vol no_memory 20
check "no memory: a write" put $TMP/more 0
soon "no memory: applied, and a checkpoint" ckpt_reaches vol
check "no memory: read" same $TMP/more 0
is "no memory: it happened" "$(cat /sys/kernel/debug/raftblk/vol/inject/no_memory)" 0
is "no memory: the member goes on" "$(attr state)" ok
check "down" raftblk down vol
end
