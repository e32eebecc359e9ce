#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# The right to write ends with the last writer, and what still has it is named.
# Until a volume of release 0.1 is upgraded, a reader keeps it, too.
. ./lib.sh

owner() { [ "$(attr owner)" = "$1" ]; }
names() { raftblk status vol | grep -F -- "$1"; }
keeps()		# keeps NAME: a reader comes and goes, and the right stays
{
	must dd "if=$BD" of=/dev/null count=1
	is "$1" "$(status vol openers)" 1
}

create vol /dev/vda
noise $TMP/data 65536
must mkdir -p /mnt/vol

# Two processes share the reader's descriptor.
exec 7< "$BD"
sleep 1000 &
sleeper=$!
must dd if=$TMP/data "of=$BD" conv=notrunc
soon "it ends although a reader stays" owner 0
check "what was only in the page cache is written" same $TMP/data 0
fails "down names the readers" "process $sleeper (sleep)" raftblk down vol
kill $sleeper
wait $sleeper 2> /dev/null

exec 8<> "$BD"
keeps "a writer keeps it"
check "and is named" names "open for writing in process $$ ("
exec 8>&-
soon "until it closes" owner 0

holder=$(raftblk hold "$BD")
keeps "'raftblk hold' keeps it"
check "and is named" names "held by process $holder (raftblk)"
# With pages of 64 KiB, Linux 6.1 cannot mount so small a journal twice on an open disk.
must mkfs.ext4 -q -O ^has_journal "$BD"
must mount "$BD" /mnt/vol
must umount /mnt/vol
keeps "also across a mount"

# A filesystem that was mounted read-only with the right may be remounted.
must mount -o ro "$BD" /mnt/vol
kill "$holder"
soon "the holder ends" test ! -e "/proc/$holder/fd/9"
check "remounted for writing" mount -o remount,rw /mnt/vol
check "and written" dd if=$TMP/data of=/mnt/vol/file conv=fsync
must umount /mnt/vol
soon "it ends with the unmount" owner 0

# This writer has no descriptor.
must modprobe loop
must losetup /dev/loop0 "$BD"
keeps "a loop device keeps it"
check "and is named" names "loop0 is built on it"
must losetup -d /dev/loop0
soon "until it is detached" owner 0
exec 7<&-
must raftblk down vol

hand_to_reader()	# as the resource agent of 0.1 does
{
	exec 8<> "$BD"
	exec 7< "$BD"
	must dd if=$TMP/data seek=1 bs=65536 status=none "of=$BD" conv=notrunc
	exec 8>&-
}
create vol /dev/vdb --compat 0.1
hand_to_reader
keeps "before the upgrade, a reader keeps it"
check "and is named" names "process $$ ("
check "the last writer has written the page cache all the same" same $TMP/data 65536
exec 7<&-
soon "until it closes" owner 0
exec 7< "$BD"
is "a reader alone does not get it" "$(attr owner)" 0
hand_to_reader
keeps "a reader has it when the upgrade comes"
must raftblk upgrade vol --yes
soon "the upgrade ends it" owner 0
hand_to_reader
soon "from then on it ends with the last writer" owner 0
exec 7<&-
must raftblk down vol

create vol /dev/vdc --compat 0.1
exec 8<> "$BD"
must raftblk upgrade vol --yes
check "a writer writes after the upgrade" sh -c "dd if=$TMP/data conv=fsync >&8"
keeps "and keeps it"
exec 8>&-
soon "until it closes" owner 0
end
