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
# A file has seven clusters of its own, if it has data at all.
stores() { [ $(($(stat -c %s "$(newest)") / 65536 - 7)) = "$1" ]; }

random_chain()	# random_chain SEED FILES
{
	local sectors=20000 i
	fresh vol0 2G && empty || return
	for ((i = 1; i <= $2; i++)); do
		sectors=$((sectors + (i % 3 ? 0 : $1 * i * 7919 % 300000)))
		change $(($1 * 100 + i)) $sectors && good_backup || return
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

# ---- the log ----

fresh vol0 70M --size 32M && empty && "$O/userspace/mkring" "$DEV" --wrap 1:1:16:0 2:1:8:0
{ head -c 4096 /dev/zero | tr '\0' '\2'; head -c 4096 /dev/zero | tr '\0' '\1'; } > "$MODEL"
truncate -s 32M "$MODEL"
check "entries that are only in the log, around the end of the ring" good_backup
fresh vol0 70M && "$O/userspace/mkring" "$DEV" --behind 1
refused "a copy that is catching up" 1 "is catching up" backup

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
poke() { printf x | dd of="$1" bs=1 seek="$2" conv=notrunc status=none; }
broken "the newest file is cut off" "0003.qcow2 was cut off" truncate -s -1 0003.qcow2
broken "an older one is empty" "0001.qcow2 was cut off" truncate -s 0 0001.qcow2
broken "one has grown" "0002.qcow2 was changed" truncate -s +64K 0002.qcow2
broken "one is missing" "0002.qcow2 is missing" rm 0002.qcow2
broken "a sum is missing" "0001.qcow2 has no .sha256" rm 0001.qcow2.sha256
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
