#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# create --adopt and release on files: bad input, sizes, and a power cut at each write.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev DATA=$TMP/data LOG=$TMP/log
PATH=$PATH:/sbin:/usr/sbin
adopt() { "$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up --adopt "$@"; }
release() { "$RAFTBLK" release "$DEV" --yes "$@"; }
is_back() { cmp -n "$(stat -c %s "$DATA")" "$DATA" "$DEV"; }
is_unknown() { ! blkid -p "$DEV"; }
says() { local pattern=$1; shift; "$@" 2>&1 | tee /dev/stderr | grep -qE -e "$pattern"; }
moves() { "$O/userspace/tear_moves" "$DEV" "$1" "${2:-$DATA}" 2> "$TMP/said"; }
ring() { "$O/userspace/mkring" "$DEV" "$@"; }
noise() { head -c "$1" /dev/urandom > "$DATA"; }
# plain MORE: the device has the data, and that much room behind it.
plain() { cp "$DATA" "$DEV"; truncate -s "+$1" "$DEV"; }
member() { rm -f "$DEV"; touch "$DEV"; moves "$1"; }

# ext4 SIZE: all of its free blocks have noise
ext4() { noise "$1"; mke2fs -q -F -t ext4 -L precious -E nodiscard "$DATA"; }

# tears NAME COMMAND [DATA]
tears()
{
	moves "$2" "${3:-}" > "$TMP/out"
	result $? "a power cut at each write of $1"
	grep '^#' "$TMP/out" | tail -n 20
}

# ---- there and back ----

ext4 40M
plain 20M
check "a dry run names the data" says 'has ext4 on it' adopt --dry-run
check "and changes nothing" is_back
check "ext4 is adopted" adopt
check "no other program finds it any more" is_unknown
check "dump shows its size" says '"adopted_sectors": *81920' "$RAFTBLK" dump "$DEV" --json
check "the blocks are the device's sectors" says '"block_size": *512' "$RAFTBLK" dump "$DEV" --json
unchanged "adopting a member" "$DEV" 1 "is a member of raftblk volume 'vol0'" adopt
unchanged "release without a terminal" "$DEV" 1 "--yes goes on" "$RAFTBLK" release "$DEV"
check "release says what is on the device" says "plain device now, with this on it: ext4" release
check "every byte is back" is_back
check "nothing is left behind the data" cmp -n 20M -i 40M:0 "$DEV" /dev/zero
unchanged "releasing a plain device" "$DEV" 1 "not a member" release

plain 3M
truncate -s 8M "$LOG"
check "with a log device, little room is enough" adopt --log-device "$LOG"
check "release names the log device" says "raftblk wipe $LOG" release
check "every byte is back" is_back

noise 5M
plain 30M
check "data that is smaller than the front is adopted" adopt --size 5M --log-size 16M --yes
check "and released" release
check "every byte is back" is_back

truncate -s 0 "$DATA"
truncate -s 30M "$DATA"
echo 'label: gpt
size=10M' | sfdisk -q "$DATA"
plain 20M
check "a disk with GPT says where it ends" says 'which has 30(.0)? MiB' adopt --dry-run

# ---- bad input ----

ext4 40M
plain 0
unchanged "no room" "$DEV" 1 "needs 19(.0)? MiB behind that. 19 MiB are missing" adopt
check "it says how to make room" says "resize2fs $DEV 21M" adopt
e2fsck -fp "$DEV" > /dev/null && resize2fs "$DEV" 21M > /dev/null 2>&1
truncate -s 40M "$DEV"
check "which works" adopt
plain 20M
unchanged "a filesystem larger than --size" "$DEV" 1 "ext4 .* is larger than --size" adopt --size 30M
unchanged "a --size beyond the device" "$DEV" 1 "has only 62914560 bytes" adopt --size 8000000T
unchanged "--compat 0.1" "$DEV" 1 "release 0.1 cannot" adopt --compat 0.1
unchanged "--assume-zero" "$DEV" 2 "leave out --assume-zero" adopt --assume-zero
unchanged "--large-writes once" "$DEV" 2 "does not go with" adopt --large-writes once
refused "--dry-run alone" 2 "needs --adopt" "$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --dry-run
unchanged "a device in use" "$DEV" 1 "in use" flock "$DEV" "$RAFTBLK" create vol0 "$DEV" --adopt \
	--addr 127.0.0.1 --no-up

# The superblock of md 0.90 is in the last 64 KiB, so the filesystem shows as well.
printf '\xfc\x4e\x2b\xa9\0\0\0\0\x5a\0\0\0' |
	dd of="$DEV" bs=64K seek=$((60 * 16 - 1)) conv=notrunc status=none
printf '\0\x40\0\0' | dd of="$DEV" bs=1 seek=$(((60 * 16 - 1) * 65536 + 32)) conv=notrunc status=none
unchanged "a part of a RAID" "$DEV" 1 "only a part .*linux_raid_member" adopt

noise 30M
plain 0
unchanged "data of unknown size" "$DEV" 1 "--size 31457280. Then enlarge the device by 18 MiB" adopt
plain 18M
unchanged "a size that nobody confirms" "$DEV" 1 "cannot check that" adopt --size 31457280
check "a size that is confirmed" adopt --size 31457280 --yes

noise 4M
member twice
ring --behind 3 2:1:0:0
unchanged "releasing an incomplete member" "$DEV" 1 "it is incomplete" release
check "--force takes it as it is" says "may be wrong: it is incomplete" release --force
member twice
ring --heard 9 1:1:0:0
unchanged "releasing a member that lags" "$DEV" 1 "another member had newer writes" release
truncate -s 0 "$DEV"
truncate -s 64M "$DEV"
"$O/userspace/mkjoiner" "$DEV" 16M
unchanged "releasing a witness" "$DEV" 1 "witness, which has no data" release

ext4 8M
member twice && moves fill
bad_head() { BAD=$(($(stat -c %s "$DEV") - (8 << 20) + 65536)) LD_PRELOAD=$O/userspace/eio.so "$@"; }
refused "a bad block in the head" 1 "with --force, blocks that cannot" bad_head release
check "--force goes on" says "becomes zeros" bad_head release --force
check "and gives all the rest" cmp -i 68K -n $((8124 << 10)) "$DATA" "$DEV"

# ---- power cuts ----

member twice && moves fill
"$O/userspace/tear_moves" "$DEV" stop "$DATA" > /dev/null 2>&1
for verb in dump rescue; do
	check "$verb knows a device that is half released" says "interrupted while it moved" \
		"$RAFTBLK" "$verb" "$DEV"
done
unchanged "create on it" "$DEV" 1 "'raftblk release' puts it back" \
	"$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up
echo 'label: dos' | sfdisk -q "$DEV" > /dev/null
unchanged "release, when another program has taken it" "$DEV" 1 "another program .*: dos" release
check "--force goes on" release --force
check "every byte is back" is_back

ext4 7172K
plain 7M
tears "create --adopt" create
adopt
tears "release" release
end_if_short
plain 7M
tears "join --adopt" join
adopt

truncate -s +6500K "$DEV"
head -c 6500K /dev/urandom >> "$DATA"
moves grow && moves fill
tears "release, after the volume has grown" release

ext4 4100K
member twice && moves fill
tears "release of a member that was never adopted" release

# Units 0 to 15 begin in slots 5 to 20.  The first entry waits in a spare slot.
member once
ring --place 0:1 --place 1:5 --place 2:6 --place 4:10 --place 5:11 --place 6:9 --place 9:15 \
	--place 10:14 --place 15:2 1:1:16:0:7 2:1:8:0
moves fill
tears "join --adopt on the disk of a former member" join
{ head -c 4K /dev/zero | tr '\0' '\2'; head -c 4K /dev/zero | tr '\0' '\1'; tail -c +8193 "$DATA"; } \
	> "$TMP/applied"
tears "release of a member that writes once, with entries in its log" release "$TMP/applied"

# ---- a large device ----

# The counters of a process include those of the children that it has waited for.
truncate -s 0 "$DEV"
yes | head -c 400M > "$DEV"
truncate -s 1025G "$DEV"
traffic=$(adopt --size 1T --yes && awk '/^[rw]char/ { sum += $2 } END { print int(sum / 2^20) }' \
	"/proc/$BASHPID/io")
echo "# $traffic MiB read and written"
# Zeroing the front and the end takes less than 400 MiB more.
check "adopting 1 TiB reads and writes less than 2 GiB" test "$traffic" -gt 800 -a "$traffic" -lt 1648
end
