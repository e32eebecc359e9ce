#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# backup: the files and their chain.  qemu-img is the judge.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev MODEL=$TMP/model DIR="$TMP/a dir; \$(false)"
MK=$O/userspace/mkbackup

fresh()		# fresh NAME BYTES [OPTION...]
{
	rm -rf "$DEV" "$MODEL"
	truncate -s "$2" "$DEV"
	"$RAFTBLK" create "$1" "$DEV" --addr 127.0.0.1 --no-up --log-size 4M --extent-size 1M \
		--large-writes twice "${@:3}" > /dev/null
}
empty() { rm -rf "$DIR" && mkdir "$DIR"; }
change() { "$MK" change "$DEV" "$MODEL" "$@"; }
write() { "$MK" write "$DEV" "$MODEL" "$@"; }
backup() { "$MK" backup "$DEV" "$DIR" "$@"; }
newest() { find "$DIR" -name '*.qcow2' | sort | tail -1; }
says() { grep -q "$1" "$TMP/out" "$TMP/err"; result $? "it says: $1"; }
# It would only warn of another size.
is_model()
{
	qemu-img check -q -f qcow2 "$1" &&
		[ "$(qemu-img compare -f qcow2 -F raw "$1" "$MODEL" 2>&1)" = "Images are identical." ]
}
good_backup() { backup && is_model "$(newest)"; }
sums() { (cd "$DIR" && sha256sum -c --quiet -- *.sha256); }
poke() { printf x | dd of="$1" bs=1 seek="$2" conv=notrunc status=none; }
# A file has seven clusters of its own, if it has data at all.
stores() { [ $(($(stat -c %s "$(newest)") / 65536 - 7)) = "$1" ]; }

random_chain()	# random_chain SEED FILES
{
	local sectors=20000 i
	fresh vol0 2G && empty || return
	for ((i = 1; i <= $2; i++)); do
		sectors=$((sectors + (i % 3 ? 0 : $1 * i * 7919 % 300000)))
		change $(($1 * 100 + i)) $sectors && GENERATION=$((1 + i / 4)) good_backup || return
	done
	sums
}
for seed in 1 $([ -n "${SHORT:-}" ] || seq 2 12); do
	check "random chain $seed, with growth" random_chain "$seed" 8
done
qemu-img convert -O raw "$(newest)" "$TMP/raw"
check "qemu-img converts it" qemu-img compare -f raw -F raw "$TMP/raw" "$MODEL"
mv "$DIR" "$TMP/moved"
check "the directory can move" is_model "$TMP/moved/0008.qcow2"

# ---- zeros ----

fresh vol0 70M --size 32M && empty && write 0 4096 0
check "a volume of zeros" good_backup
check "has no table for data" stores -1
write 128 1 1 && write 1024 1 1
check "two sectors in one extent" good_backup
says "0002.qcow2: vol0, changes since 0001.qcow2"
check "the zeros around them are left out" stores 8
check "and those between them are a hole" test "$(stat -c %b "$(newest)")" -le $((10 * 128))
write 0 2048 0
check "zeros over data" good_backup
check "take no room" stores 0
check "no change" good_backup
check "takes no room" stores -1

fresh vol0 70M && empty && change 1 65536 && backup > /dev/null
change 1 100000 && write 80000 8 5 1
check "data that 'resize --assume-zero' has added, with version 1" good_backup

fresh vol0 3T && empty && write $((2 ** 32 + 1)) 1 1
check "a large volume with one sector" backup
check "is sound" qemu-img check -q "$(newest)"
check "has that sector" qemu-io -r -c "read -P 1 $((2 ** 41 + 512)) 512" "$(newest)"
check "and nothing else" stores 1
peak() { PEAK=1 backup "$@" 2> /dev/null | awk '/^VmHWM/ { print $2 }'; }
large=$(peak full) again=$(GENERATION=2 peak)
fresh vol0 10G && empty && write 1 1 1
small=$(peak)
check "it takes about the memory of a small one: $large and $again KiB, against $small" \
	test $((large < small + 4096 && again < small + 4096 && large && again)) = 1

# ---- the log ----

fresh vol0 70M --size 32M && empty && "$O/userspace/mkring" "$DEV" --wrap 1:1:16:0 2:1:8:0
{ head -c 4096 /dev/zero | tr '\0' '\2'; head -c 4096 /dev/zero | tr '\0' '\1'; } > "$MODEL"
truncate -s 32M "$MODEL"
check "entries that are only in the log, around the end of the ring" good_backup
fresh vol0 70M && "$O/userspace/mkring" "$DEV" --behind 1
refused "a copy that is catching up" 1 "is catching up" backup

# ---- changes that raise no version ----

# Version 1 is older than each backup, so this is what a repair or a disk that was set back leaves.
unseen() { write "$1" 8 "$2" 1; }
silent() { ! grep -q "compares the whole" "$TMP/err"; result $? "it compares only what it must"; }
# Another member has its notes in another folder.
other() { cp --sparse=always "$DEV" "$TMP/other/dev" && "$MK" backup "$TMP/other/dev" "$DIR"; }
mkdir "$TMP/other"
fresh vol0 2G && empty && write 0 4096 1 && write 3000000 256 2 && backup > /dev/null
write 8192 8 3
check "the same generation" good_backup
silent
unseen 128 4 && unseen 3000128 5
GENERATION=2 check "a copy that was repaired" good_backup
says "compares the whole volume.*was started, repaired or caught up"
says "128 KiB differ from the chain without a write"
check "only what differs is stored" stores 3
unseen 256 6
GENERATION=0 check "a module that names no generation" good_backup
unseen 384 7
GENERATION=0 check "and again" good_backup
says "the module cannot say"
unseen 512 8 && rm "$TMP"/*.note
check "a machine without a note" good_backup
says "does not know whether the two are equal"

cp --sparse=always "$DEV" "$TMP/right" && cp --sparse=always "$MODEL" "$TMP/model-right"
unseen 640 9 && write 100000 8 9 1 && write 1500000 8 9 1
check "another member, with wrong data where this one has data, and where it has none" other
cp --sparse=always "$TMP/right" "$DEV" && cp --sparse=always "$TMP/model-right" "$MODEL"
check "this member's next backup has its own data again" good_backup
silent
check "all sums are right" sums
chmod u+w "$DIR/0001.qcow2" && poke "$DIR/0001.qcow2" $((65536 + 7))
GENERATION=3 refused "a chain that cannot be compared" 1 "0001.qcow2 has a damaged table" backup

# A damaged block of the version map hides that an extent was never written.  The scrub then mends
# the block, and a discard clears a flipped bit there.  Neither raises a version.
super() { "$RAFTBLK" dump "$DEV" --json |
	python3 -c 'import json, sys; print(json.load(sys.stdin)["super"][sys.argv[1]])' "$1"; }
fresh vol0 70M --size 32M && empty && write 0 8 1 && backup > /dev/null && write 8 8 2
cp --sparse=always "$DEV" "$TMP/right"
poke "$DEV" $(($(super vmap_start) * 512 + 100)) && poke "$DEV" $((($(super data_start) + 4096) * 512))
check "a copy with a damaged version map, and a flipped bit" backup
check "the file has that bit" qemu-io -r -c "read -P 0x78 2M 1" "$(newest)"
cp --sparse=always "$TMP/right" "$DEV"
check "the next backup has the zeros again" good_backup
silent

# ---- snapshots ----

fresh vol0 70M --size 32M && empty && write 0 4096 1 && backup > /dev/null
cp --sparse=always "$DEV" "$TMP/right" && cp "$MODEL" "$TMP/model-right" && unseen 128 2
SNAPSHOT=a-name-that-has-31-characters-x check "a snapshot that differs without a write" good_backup
says "0002.qcow2: vol0@a-name-that-has-31-characters-x, changes since 0001.qcow2"
cp --sparse=always "$TMP/right" "$DEV" && cp "$TMP/model-right" "$MODEL"
check "the next backup has the member's data again" good_backup
silent

# ---- lost blocks ----

unreadable() { BAD=$((start + $1 * 4096)) LD_PRELOAD=$O/userspace/eio.so backup; }
lacks() { dd if=/dev/zero of="$MODEL" bs=4k seek="$1" count=1 conv=notrunc status=none; }
lost_sectors() { [ "$(od -An -tu4 -j272 -N4 "$(newest)")" -eq "$1" ]; }
fresh vol0 70M --size 32M && empty && write 0 4096 90 && cp "$MODEL" "$TMP/model-right"
start=$(grep -obam1 'Z\{512\}' "$DEV" | sed -n '1s/:.*//p')
refused "a block that cannot be read" 1 "--force backs up the rest" unreadable 100
FORCE=1 check "with --force" unreadable 100
says "^  bytes 409600 to 413695$"
lacks 100
check "the file has all the rest" is_model "$(newest)"
check "and its label counts the block" lost_sectors 8
cp "$TMP/model-right" "$MODEL"
check "the next backup gets the block, once it can be read" good_backup
FORCE=1 check "a lost block that the chain has" unreadable 100
check "stays in it" is_model "$(newest)"
check "and is not counted" lost_sectors 0
for block in 63 64 255; do "$MK" stale "$DEV" $((block * 8)) && lacks $block; done
refused "blocks that the disk returns with old data" 1 "has lost blocks" backup
for time in first second; do
	FORCE=1 GENERATION=2 check "with --force, the $time time" good_backup
	says "^  bytes 258048 to 266239$"
	check "its label counts them" lost_sectors 24
done
fresh vol0 70M --size 32M --block-size 512 && empty && "$O/userspace/mkring" "$DEV" 1:1:12:0
"$MK" stale "$DEV" 0 && "$MK" stale "$DEV" 8
head -c 4096 /dev/zero | tr '\0' '\1' > "$MODEL" && truncate -s 32M "$MODEL"
FORCE=1 check "the log has all of one lost block, and half of another" good_backup
says "^  bytes 4096 to 8191$"
fresh vol0 70M && "$O/userspace/mkring" "$DEV" --behind 1
FORCE=1 refused "--force accepts no other flaw" 1 "is catching up" backup

# ---- --every, and the metrics ----

at() { TIME=$(date -d "$1" +%s) EVERY=${EVERY:-86400} backup "${@:2}"; }
due() { at "$@" | grep qcow2; }
not_due() { local said; said=$(at "$@") && [ -z "$said" ]; }
metric() { "$MK" metrics "$TMP" | grep -x "raftblk_backup_$1_seconds{.*} $2"; }
export TZ=PST8
fresh vol0 70M --size 32M && write 0 8 1 && rm -r "$DIR" "$TMP/vol0.stamp"
refused "a timer without its directory" 1 "mkdir" at now
check "is known to the metrics" metric interval 86400
check "as one without a backup" metric timestamp 0
empty
check "the first backup is due" due "2024-01-02 00:10"
check "no other on that local day" not_due "2024-01-02 23:50"
check "nor a full one" not_due "2024-01-02 23:50" full
check "one on the next day" due "2024-01-03 00:05"
EVERY=604800 check "a week ends on Sunday" not_due "2024-01-07 23:00"
EVERY=604800 check "and the next begins on Monday" due "2024-01-08 01:00"
check "a clock that is ahead" due "2090-01-01"
check "stops no later backup" due "2024-01-09"
check "and does not count" metric timestamp "$(date -d 2024-01-09 +%s)"
for i in 1 2 3 4; do cp --sparse=always "$DEV" "$DEV$i"; done
for i in 1 2 3 4; do DEV=$DEV$i at "2024-01-10" 2> /dev/null || echo failed & done | cat > "$TMP/four"
check "of four at once, one makes it, and none fails" test "$(wc -l < "$TMP/four")" = 1
chmod u+w "$DIR/0001.qcow2" && poke "$DIR/0001.qcow2" $((65536 * 5))
"$RAFTBLK" backups "$DIR" --check > /dev/null 2>&1
check "after a check has found damage, one is due at once" due "2024-01-10"
says "is full, because a check has found 0001.qcow2 damaged"
check "but only one" not_due "2024-01-10"
chmod u+w "$(newest)" && truncate -s -1 "$(newest)"
check "a broken chain does not stop the timer" due "2024-01-10"
says "was cut off"
fresh other 70M --size 32M
refused "the directory of another volume does" 1 "has the backups of" at "2024-01-10"
fresh vol0 70M --size 32M && write 0 8 1
check "the backup of another volume of this name does not count" due "2024-01-10"
rm -f "$(newest)"
check "nor does one that is gone" due "2024-01-10"
says "was lost or never finished"
"$MK" stale "$DEV" 0 && FORCE=1 GENERATION=2 at "2024-01-11" > /dev/null 2>&1
check "a backup that lacks blocks is no good one" metric timestamp "$(date -d 2024-01-10 +%s)"
for bad in "vol0 . --every 1" "vol0 . --every 0s" "vol0 - --every 1d" "tank/db@a . --every 1d" \
	"vol0 - --keep 1" "vol0 . --keep 0"; do
	read -ra words <<< "$bad"
	refused "backup $bad" 2 "${words[2]}" "$RAFTBLK" backup "${words[@]}"
done

# ---- the restore, as the manual and the help have it ----

MANUAL=$TOP/Documentation/backup.md
from_manual()
{
	sed -n '/^    n2# cd \/backup/,/^$/p' "$MANUAL" |
		sed 's/^    n2# //; s|/backup/vol0|DIR|; s/0010/0002/g; s|/dev/raftblk/restored|DEVICE|'
}
from_help() { "$RAFTBLK" backup --help | sed -n '/^    cd DIR/,/^$/p'; }
restore()	# restore FROM [WORD...]: the words come before the shell
{
	local text
	text=$("$1" | sed "s|DIR|$TMP/site|; s|DEVICE|$TMP/raw|")
	[ -n "$text" ] && rm -f "$TMP/raw" && truncate -s 32M "$TMP/raw" &&
		"${@:2}" sh -c "$text" > /dev/null && cmp "$TMP/raw" "$MODEL"
}
site() { rm -rf "$TMP/site" && cp -a "$DIR" "$TMP/site" && chmod u+w "$TMP/site"/*; }
fresh vol0 70M --size 32M && empty && write 0 8 1 && backup > /dev/null
mv "$DIR" "$TMP/first" && empty && write 0 8 2 && backup > /dev/null
write 4096 8 3 && backup > /dev/null
for from in from_manual from_help; do
	site
	check "$from: it restores" restore $from
	refused "$from: a flush fails" 1 "Input/output error" restore $from \
		strace -f -o /dev/null -e inject=fdatasync,fsync:error=EIO
	cp "$TMP/first"/* "$TMP/site"
	refused "$from: the base and its sum are of another chain" 1 "did NOT match" restore $from
	site && rm "$TMP/site/0002.qcow2.sha256"
	check "$from: the last sum is missing" eval "! restore $from"
	site && : > "$TMP/site/0002.qcow2" && rm "$TMP/site/0002.links.sha256"
	(cd "$TMP/site" && sha256sum 0002.qcow2 > 0002.qcow2.sha256)
	refused "$from: an empty file" 1 "not in qcow2 format" restore $from
done

rm "$DIR/0002.links.sha256"
check "a chain with the sums of 0.3 goes on" good_backup
check "each backup is read once" test "$(cat "$DIR"/*.sha256 | grep -c 'qcow2$')" = 3
site && cp "$TMP/first"/* "$TMP/site"
refused "its new file finds a base of another chain" 1 "did NOT match" restore from_manual
by_ids() { (cd "$1" && eval "$(sed -n 's|/backup/vol0/||g; s/^    n2# cmp/cmp/p' "$MANUAL")"); }
check "the manual's check for files of 0.3" by_ids "$DIR"
check "finds a base of another chain" eval "! by_ids $TMP/site"

# ---- a pipe ----

fresh vol0 70M --size 32M && write 100 3000 1 && write 1000 500 0
"$MK" backup "$DEV" - | cat > "$TMP/piped"
check "through a pipe" is_model "$TMP/piped"
for cut in 65536 $((65536 * 10)); do
	head -c -$cut "$TMP/piped" > "$TMP/cut"
	refused "qemu-img restores no file that lacks $cut bytes" 1 "Could not open" \
		qemu-img convert -f qcow2 -O raw "$TMP/cut" "$TMP/raw"
done
refused "a terminal" 2 "is a terminal" python3 -c \
	'import os, subprocess, sys; sys.exit(subprocess.call(sys.argv[1:], stdout=os.openpty()[1]))' \
	"$RAFTBLK" backup vol0 -

# ---- bad directories ----

empty && cp --sparse=always "$DEV" "$TMP/older"
for i in 1 2 3; do write $((i * 5000)) 8 $i && backup > /dev/null; done
cp -a "$DIR" "$TMP/good"
broken()	# broken NAME PATTERN COMMAND...: the command spoils the chain
{
	rm -rf "$DIR" && cp -a "$TMP/good" "$DIR" && chmod u+w "$DIR"/*
	(cd "$DIR" && "${@:3}")
	ls -A "$DIR" > "$TMP/listed"
	refused "$1" 1 "$2" backup
	check "$1: no new file" diff "$TMP/listed" <(ls -A "$DIR")
}
broken "the newest file is cut off" "0003.qcow2 was cut off" truncate -s -1 0003.qcow2
broken "an older one is empty" "0001.qcow2 was cut off" truncate -s 0 0001.qcow2
broken "one has grown" "0002.qcow2 was changed" truncate -s +64K 0002.qcow2
broken "one is missing" "0002.qcow2 is missing" rm 0002.qcow2
broken "a sum is missing" "0001.qcow2 has no .sha256" rm 0001.qcow2.sha256
broken "a sum is damaged" "0002.qcow2 has a .sha256 that is damaged" poke 0002.qcow2.sha256 3
broken "a sum of another chain" "0002.qcow2 has a .links.sha256 that.*does not fit" \
	cp "$TMP/moved/0001.qcow2.sha256" .
broken "one is renamed" "0007.qcow2 was renamed" mv 0003.qcow2 0007.qcow2
broken "a label is damaged" "0003.qcow2 has a damaged header" poke 0003.qcow2 128
broken "another program's file" "0004.qcow2 was not written by raftblk" \
	qemu-img create -q -f qcow2 0004.qcow2 1M
broken "a file of another chain" "0002.qcow2 belongs to another chain" cp "$TMP/moved/0002.qcow2" .
check "--full begins a new chain" backup full
says "0004.qcow2: vol0, full"
check "which goes on" good_backup
says "changes since 0004.qcow2"

refused "no directory" 1 "No such file.*mkdir" "$MK" backup "$DEV" "$TMP/none"
refused "two at once" 1 "another backup" flock "$DIR/.raftblk-lock" "$MK" backup "$DEV" "$DIR"
ls -A "$DIR" > "$TMP/listed"
limited() { (trap '' XFSZ; ulimit -f 512; backup full); }
refused "a full target" 1 "cannot write to" limited
check "leaves nothing" diff "$TMP/listed" <(ls -A "$DIR")
killed() { (ulimit -c 0 -f 512; backup full); compgen -G "$DIR/.raftblk-part-*"; }
check "a backup that is killed leaves a hidden file" killed
check "the next one" good_backup
check "removes it" test -z "$(compgen -G "$DIR/.raftblk-part-*")"

# ---- backups that cannot be incremental ----

cp "$TMP/older" "$DEV"
check "a copy that is older than the last backup" backup
says "is full, because the last backup is newer"
fresh vol0 70M --size 32M && write 0 8 9
check "a new volume of the same name" good_backup
says "is full, because the volume was rescued, rolled back or created again"
for ((i = 1; i < 30; i++)); do backup > /dev/null; done
check "a long chain" good_backup
says "is full, because the chain has 30 files"
fresh other 70M --size 32M && write 0 8 9
refused "another volume" 1 "has the backups of the volume 'vol0'" backup

end
