#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# create --adopt on files, with each kind of data as its own tools leave it.  The scenario
# adopt_sizes has the states that take a kernel to make, and all of LVM.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev OTHER=$TMP/other
PATH=$PATH:/sbin:/usr/sbin
adopt() { "$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up --adopt "$@" < /dev/null; }
says() { local pattern=$1; shift; "$@" 2>&1 | tee /dev/stderr | grep -qE -e "$pattern"; }
quiet() { "$@" > "$TMP/said" 2>&1 || { result 1 "$*"; sed 's/^/# /' "$TMP/said"; }; }
blank() { rm -f "${2:-$DEV}"; truncate -s "$1" "${2:-$DEV}"; }
put() { dd of="$DEV" bs=1M seek="$1" conv=notrunc,sparse status=none; }
table() { printf '%s\n' "$@" | quiet sfdisk -q "$DEV"; }

# stops NAME PATTERN [OPTION...]
stops() { unchanged "$1" "$DEV" 1 "$2" adopt "${@:3}"; }

# Run the command that a refusal names.  resize2fs would make the file shorter.
follow()	# follow PROGRAM
{
	local advice size

	size=$(stat -c %s "$DEV")
	advice=$(adopt 2>&1 | grep -E "^ +$1" | sed 's/e2fsck -f/& -y/')
	sh -c "${advice:-exit 2}"
	# 1: e2fsck has repaired something
	[ $? -le 1 ] && truncate -s "$size" "$DEV"
}

there_and_back()	# there_and_back MIB [OPTION...]
{
	local before

	before=$(head -c "$1M" "$DEV" | cksum)
	adopt "${@:2}" &&
		says "\"adopted_sectors\": *$(($1 * 2048))\\b" "$RAFTBLK" dump "$DEV" --json &&
		"$RAFTBLK" release "$DEV" --yes && [ "$(head -c "$1M" "$DEV" | cksum)" = "$before" ]
}

# takes NAME MIB [OPTION...]: the volume has this size, and release gives all of it back
takes() { check "$1" there_and_back "${@:2}"; }

# ---- ext2, ext3 and ext4 ----

for kind in ext2 ext3 ext4 'ext4 -O ^64bit' 'ext4 -O meta_bg,^resize_inode'; do
	blank 16M
	# shellcheck disable=SC2086
	quiet mke2fs -q -t $kind "$DEV"
	quiet resize2fs "$DEV" 32M
	truncate -s 60M "$DEV"
	takes "$kind, enlarged" 32
	quiet resize2fs -f "$DEV" 20M
	truncate -s 60M "$DEV"
	takes "$kind, shrunk" 20
done

blank 60M
quiet mke2fs -q -t ext4 -O bigalloc "$DEV" 32M
takes "ext4 with clusters" 32
truncate -s 24M "$DEV"
stops "a device that was cut off" "has only 25165824 bytes, but the ext4 .* former size"
truncate -s 60M "$DEV"
takes "with its former size" 32
stops "a size that is too small" "larger than --size.* Give at least" --size 24M --yes
takes "a size that is larger" 36 --size 36M

# The journal has the superblock of 32 MiB, and the one in its place still says 16 MiB.
blank 16M
quiet mke2fs -q -t ext4 -b 4096 "$DEV"
quiet resize2fs "$DEV" 32M
truncate -s 60M "$DEV"
head -c 4096 "$DEV" > "$OTHER"
printf '%s\n' journal_open "journal_write -b 0 $OTHER" journal_close 'ssv blocks_count 4096' |
	quiet debugfs -w -f - "$DEV"
stops "a growth that is only in the journal" "not unmounted cleanly"
stops "also with --yes" "not unmounted cleanly" --yes
stops "with --size, it is asked about" "cannot check that the ext4" --size 16M
check "a dry run says so" says "16(.0)? MiB, until it is unmounted cleanly" adopt --dry-run
check "the advice replays the journal" follow e2fsck
takes "and then the growth counts" 32

for state in 0 3; do
	blank 60M
	quiet mke2fs -q -t ext2 "$DEV" 16M
	quiet debugfs -w -R "ssv state $state" "$DEV"
	stops "ext2 in state $state" "not unmounted cleanly"
	check "the advice checks it" follow e2fsck
	takes "and helps" 16
done

blank 60M
quiet mke2fs -q -O journal_dev "$DEV" 16M
stops "the journal of another device" "jbd .* is the journal of" --size 16M --yes

# ---- room ----

full() { blank 48M; quiet mke2fs -q -t ext4 "$DEV"; }
figure() { adopt 2>&1 | sed -En "s/.*$1 ([0-9]+)(\\.0)? MiB.*/\\1/p"; }

full
check "the advice shrinks a filesystem" follow e2fsck
check "which makes room" adopt
full
truncate -s "+$(figure 'Enlarge the disk or partition by')M" "$DEV"
takes "so does a device that is enlarged as advised" 48
full
truncate -s "+$(figure 'With --log-device, only')M" "$DEV"
blank 32M "$OTHER"
takes "and a log device" 48 --log-device "$OTHER"

# typing WORD: with a terminal.  A progress bar leaves a line open, which awk ends.
typing()
{
	echo "$1" | script -qec "$RAFTBLK create vol0 $DEV --addr 127.0.0.1 --no-up --adopt" /dev/null |
		awk 1
	return "${PIPESTATUS[1]}"
}

for at in 16 59; do
	blank 60M
	quiet mke2fs -q -t ext4 "$DEV" 16M
	echo precious | put $at
	check "a dry run sees data at $at MiB" says "not blank behind its first 16" adopt --dry-run
	check "a terminal is asked about it" says "nothing was done" typing no
	check "which keeps it" grep -q precious "$DEV"
done
check "the device's name goes on" typing "$DEV"
blank 60M
quiet mke2fs -q -t ext4 "$DEV" 16M
check "nothing is asked if the room is blank" typing no
blank 60M
quiet mke2fs -q -t ext4 "$DEV" 16M
echo leftover | put 16
takes "a script is not stopped by what is left over there" 16

# ---- XFS ----

# dry NAME PATTERN: the dry run finds this size, and has no doubt
dry()
{
	adopt --dry-run > "$TMP/said" 2>&1 && grep -qE "which has $2(.0)? MiB" "$TMP/said" &&
		! grep -qE 'cannot check|other devices' "$TMP/said"
	result $? "$1"
}

for options in '-s size=512' '-s size=4096' '-l su=256k' '-m crc=0 -l version=1' '-d agcount=3'; do
	blank 400M
	# shellcheck disable=SC2086
	quiet mkfs.xfs -q -d size=300m $options "$DEV"
	dry "XFS with $options" 300
done
quiet xfs_db -x -c 'logformat -c 7' "$DEV"
dry "XFS whose log has gone round" 300

blank 400M
blank 64M "$OTHER"
quiet mkfs.xfs -q -d size=300m -r "rtdev=$OTHER" "$DEV"
stops "XFS with a realtime device" "has a realtime device.* Copy the data" --yes
quiet mkfs.xfs -qf -d size=300m -l "logdev=$OTHER" "$DEV"
stops "XFS with its log elsewhere" "has its log on another device" --yes
mv "$OTHER" "$DEV"
stops "that log" "is the log of a filesystem" --size 32M --yes

# ---- btrfs ----

blank 60M
quiet mkfs.btrfs -q --mixed -b 32M "$DEV"
takes "btrfs" 32
blank 32M
blank 32M "$OTHER"
quiet mkfs.btrfs -q --mixed -d single -m single "$DEV" "$OTHER"
stops "btrfs on two devices" "btrfs .* is on several devices" --yes

# ---- partitions ----

mv "$DEV" "$TMP/half"
blank 70M
table 'label: gpt' 'start=1M size=32M' 'start=33M size=32M'
truncate -s 100M "$DEV"
put 1 < "$TMP/half"
stops "half of a btrfs in a partition" "btrfs in partition 1 of .* is on several devices"
check "a dry run names it" says "btrfs in partition 1" adopt --dry-run
takes "--yes goes on" 70 --yes
put 33 < "$OTHER"
takes "both halves on one disk" 70

blank 20M
table 'label: gpt' 'start=1M size=16M'
quiet mke2fs -q -t ext4 -E offset=1048576 "$DEV" 16M
truncate -s 40M "$DEV"
dry "GPT on a disk that was enlarged" 20
echo ',+' | quiet sfdisk -q -N 1 "$DEV"
truncate -s 70M "$DEV"
takes "GPT whose partition has grown" 40
truncate -s 30M "$DEV"
stops "GPT whose end was cut off" "does not say where it ends"
table 'label: gpt' 'start=1M size=16M'
truncate -s 70M "$DEV"
takes "GPT that has shrunk" 30

# ---- what does not say where it ends ----

luks() { printf key | cryptsetup luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 "$@" -; }

for kind in luks1 luks2 swap dos 'btrfs and dos'; do
	blank 24M
	case $kind in
	luks1) quiet luks --type luks1 "$DEV" ;;
	luks2) quiet luks --type luks2 --luks2-keyslots-size 1M "$DEV" ;;
	swap) quiet mkswap "$DEV" ;;
	dos) table 'label: dos' 'start=1M size=16M' ;;
	*) quiet mkfs.btrfs -q --mixed "$DEV"; table 'label: dos' 'start=1M size=16M' ;;
	esac
	stops "$kind" "does not say where it ends.* --size 25165824"
	truncate -s "+$(figure 'Then enlarge the device by')M" "$DEV"
	echo precious | put 22
	stops "$kind, with a size" "cannot check that" --size 25165824
	[ "$kind" = "${kind#luks}" ] ||
		stops "$kind, with a size of the past" "not blank behind its first 20" --size 20M
	takes "$kind, as advised" 24 --size 25165824 --yes
done
end
