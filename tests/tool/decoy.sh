#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# e2fsck on the device of a member that has adopted ext4.  E2FSCK names further versions to try.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev LOG=$TMP/log
PATH=$PATH:/sbin:/usr/sbin
adopt() { "$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up --adopt "$@"; }
field() { "$RAFTBLK" dump "$DEV" --json | grep -m 1 -oP "\"$1\": *\K[0-9]+"; }
has_mib() { [ $(($(field "$1") / 2048)) -eq "$2" ]; }
is_unknown() { ! blkid -p "$DEV"; }
no_decoy() { cmp -n 4K -i 8M:0 "$DEV" /dev/zero; }

# ext4 SIZE BLOCK ROOM
ext4()
{
	rm -f "$DEV" "$LOG"
	truncate -s 64M "$LOG"
	mke2fs -q -F -t ext4 -O ^has_journal -b "$2" "$DEV" "$1" > /dev/null
	truncate -s "+$3" "$DEV"
}

# Any write, also of the same bytes, would change the time.
is_spared()
{
	touch -d 2001-01-01 "$DEV" "$TMP/then"
	for program in e2fsck ${E2FSCK:-}; do
		"$program" -fy "$DEV" 2>&1 | grep 'unsupported feature' || return
	done
	[ ! "$DEV" -nt "$TMP/then" ]
}

# spared SIZE BLOCK ROOM OPTION...
spared() { ext4 "$1" "$2" "$3" && adopt "${@:4}" && is_spared; }

for block in 1024 2048 4096; do
	check "blocks of $block bytes" spared 300M $block 30M
	check "blocks of $block bytes, with a log device" spared 300M $block 11M --log-device "$LOG"
done
check "libblkid sees no filesystem" is_unknown
check "release" "$RAFTBLK" release "$DEV" --yes
check "gives a sound filesystem" e2fsck -fn "$DEV"

check "data that is smaller than the front" spared 6M 1024 30M
check "a log whose size is given" spared 40M 1024 15M --log-size 4M
check "keeps that size" has_mib ring_sectors 4
check "a device with just the room that is asked for" spared 40M 1024 19M
check "has a smaller log" has_mib ring_sectors 8
check "wipe" "$RAFTBLK" wipe "$DEV" --yes
check "leaves nothing that would stop a later e2fsck" no_decoy

check "a log of the full size" spared 1G 4096 200M
check "gives the room, so the front is as large as with 0.2" has_mib data_start 66

ext4 40M 1024 0
refused "with a log device, the advice includes the room" 1 " 11 MiB are missing" \
	adopt --log-device "$LOG"
ext4 40M 1024 3M
adopt --log-device "$LOG" --dry-run > /dev/null 2> "$TMP/said"
check "a device without it gets a warning" grep "no room for the guard.* 8 MiB larger" "$TMP/said"
check "and is adopted all the same" adopt --log-device "$LOG"
end
