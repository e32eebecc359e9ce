#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# What reads a directory of backups: the list, the check, a restore and --keep.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

cd "$TMP" || exit 1
# qemu-img would take this for a protocol.
DIR="a:b, \$(false)"
MK=$O/userspace/mkbackup CHAINS=$O/userspace/chains

fresh()		# fresh NAME
{
	rm -f dev model && truncate -s 70M dev &&
		"$RAFTBLK" create "$1" dev --addr 127.0.0.1 --no-up --log-size 4M --extent-size 1M \
			--size 16M --block-size 512 --large-writes twice > /dev/null
}
backup() { "$MK" backup dev "$DIR" "$@" &> said; }
# Day N writes to its own extent, and keeps the volume as the file dayN.
day() { "$MK" write dev model $(($1 * 2048)) 128 "$1" && cp model "day$1" && backup "${@:2}"; }
reset() { rm -rf "$DIR" raw && cp -a good "$DIR" && chmod u+w "$DIR"/*; }
poke() { printf x | dd of="$1" bs=1 seek="${2:-$((5 * 65536))}" conv=notrunc status=none; }
says() { grep -qE -e "$1" out err; result $? "it says: $1"; }
same() { check "$1" diff <(echo "$2") <(echo "$3"); }
# field NAME [OPTION]: of each backup
field()
{
	"$RAFTBLK" backups "$DIR" --json "${@:2}" 2> /dev/null |
		sed -n "s/^ *\"$1\": *\"\?\([^\",]*\).*/\1/p" | xargs
}
restore() { rm -f raw && "${@:2}" "$CHAINS" restore "$1" raw; }
restores() { restore "$1" && cmp raw "$2"; }
numbers() { find "./$DIR" -name '????.qcow2' -printf '%f\n' | sort | sed 's/^0*//; s/\..*//' | xargs; }

mkdir "$DIR"
refused "a list of nothing" 1 "has no backups" "$RAFTBLK" backups "$DIR"
refused "a list by the volume's name" 1 "name the directory" "$RAFTBLK" backups tank/db
refused "a restore of nothing" 1 "has no backups" "$RAFTBLK" restore "$DIR" tank/db
fresh vol0 && day 1 && day 2 && day 3 && mv "$DIR" foreign && mkdir "$DIR"
begin=$(date +%s)
fresh vol0 && day 1 && day 2 && day 3 && cp dev dev3 && day 4 full && day 5 && day 6 full
cp -a "$DIR" good

# ---- the list ----

check "the list" "$RAFTBLK" backups "$DIR"
says "0005.qcow2 +0004 +[-0-9]{10} [:0-9]{8} +vol0 +16(.0)? MiB +512 +512(.0)? KiB +not checked"
same "the chains" "$(field chain)" "$(echo 000{1,1,1,4,4,6}.qcow2)"
same "the files' sizes" "$(field file_size)" "$(stat -c %s "$DIR"/*.qcow2 | xargs)"
check "the time" test "$(field time | cut -d ' ' -f 1)" -ge "$begin"
same "the check" "$(field state --check)" "good good good good good good"
check "changes nothing" diff -r good "$DIR"
refused "no directory" 1 "none: No such file" "$RAFTBLK" backups none
module_loaded || refused "a volume may be called list" 5 "module" "$RAFTBLK" backup list "$DIR"

# ---- a restore ----

for i in 1 2 3 4 5; do
	check "day $i restores" restores "$DIR/000$i.qcow2" "day$i"
done
check "a directory means its last file" restores "$DIR/" day6
check "zeros are not written" test "$(stat -c %b raw)" -le $((7 * 128))
"$MK" write dev model 2048 128 0 && "$MK" write dev model 4096 128 9 && backup
check "zeros and new data over old data" restores "$DIR" model
same "the room that it needs" "$(cat out)" $((5 * 65536))
check "on a terminal" restore "$DIR" env TERM=xterm python3 -c \
	'import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) > 0)' < /dev/null
says "checking \[#+\] 100%.*restoring \[#+\] 100%"

refused "a write fails" 1 "qemu-img has failed" restore "$DIR" \
	strace -f -o /dev/null -e inject=pwrite64,pwritev,pwritev2:error=ENOSPC
refused "a flush fails" 1 "cannot flush|qemu-img has failed" restore "$DIR" \
	strace -f -o /dev/null -e inject=fdatasync,fsync:error=EIO
refused "no qemu-img" 1 "install the package qemu-utils" env PATH=bin "$RAFTBLK" restore "$DIR" tank/db
before_qemu()	# before_qemu COMMAND: a restore, whose qemu-img first runs this
{
	mkdir -p hook && printf '#!/bin/sh\n%s\nexec %s "$@"\n' "$1" "$(command -v qemu-img)" > hook/qemu-img
	chmod +x hook/qemu-img && PATH=$TMP/hook:$PATH restore "$DIR"
}
refused "qemu-img is killed" 1 "qemu-img has ended: Killed" before_qemu "kill -9 \$\$"
refused "a signal, while qemu-img hangs" 1 "interrupted" before_qemu "kill \$PPID; exec sleep 600"
refused "a file is replaced after the check" 1 "0006.qcow2 was changed during" \
	before_qemu "cp -f ../foreign/0001.qcow2 0006.qcow2"

reset && ln -s 0003.qcow2 "$DIR/latest.qcow2" && ln -s "$TMP/$DIR/latest.qcow2" newest
check "a link to a backup" restores "$DIR/latest.qcow2" day3
check "a link to that link, in another directory" restores newest day3
mv "$DIR/0003.qcow2" elsewhere && ln -s ../elsewhere "$DIR/0003.qcow2"
check "a backup that is a link itself" restores newest day3

reset
refused "no such file" 1 "0009.qcow2: No such file" "$RAFTBLK" restore "$DIR/0009.qcow2" tank/db
refused "another kind of file" 1 "not the name of a backup" "$RAFTBLK" restore model tank/db
refused "a device as the target" 2 "name a new volume in a pool" "$RAFTBLK" restore "$DIR" /dev/null
refused "the order of 'backup'" 2 "the backup comes first" "$RAFTBLK" restore tank/db "$TMP/good"
rm "$DIR/0006.qcow2"
refused "an older day does not pass for the last" 1 "0006.qcow2 is missing" restore "$DIR"

# ---- bad chains ----

broken()	# broken NAME PATTERN COMMAND...: the command spoils the second day
{
	reset && (cd "$DIR" && "${@:3}")
	refused "$1" 1 "$2" restore "$DIR/0003.qcow2"
	check "$1: nothing is made" test ! -e raw
	check "$1: the check says which days are left" grep -qxE "good (broken ){1,2}good good good" \
		<(field state --check)
}
broken "a missing file" "0002.qcow2 is missing" rm 0002.qcow2
broken "with its sum" "needs 0002.qcow2, which is missing" rm 0002.qcow2 0002.qcow2.sha256
broken "a missing sum" "0002.qcow2 has no .sha256" rm 0002.qcow2.sha256
broken "a damaged sum" "0002.qcow2 has a .sha256 that is damaged" poke 0002.qcow2.sha256 3
broken "a short file" "0002.qcow2 was cut off" truncate -s -1 0002.qcow2
broken "a damaged label" "0002.qcow2 has a damaged header" poke 0002.qcow2 128
broken "a damaged table" "0002.qcow2 has a table that is damaged" poke 0002.qcow2 $((65536 + 7))
broken "a renamed file" "0002.qcow2 was renamed" cp 0005.qcow2 0002.qcow2
broken "a named pipe" "0002.qcow2 cannot be read" sh -c "rm 0002.qcow2 && mkfifo 0002.qcow2"
broken "a foreign file" "0002.qcow2 and 0001.qcow2 belong to different" cp ../foreign/0002.qcow2{,.sha256} .
broken "another program's file" "0002.qcow2 was not written by raftblk" \
	qemu-img create -q -f qcow2 0002.qcow2 1M
with_right_sum() { poke 0002.qcow2 "$1" && sha256sum 0002.qcow2 > 0002.qcow2.sha256; }
for at in size:29 encryption:35 features:79 backing-format:320; do
	broken "a header with other ${at%:*}" "0002.qcow2 has a damaged header" with_right_sum "${at#*:}"
done
broken "damaged data" "0002.qcow2 is damaged" poke 0002.qcow2
check "the day before still restores" restores "$DIR/0001.qcow2" day1
"$RAFTBLK" backups "$DIR" > out 2> err
result $(($? != 1)) "the list remembers the damage"
says "0003.qcow2 .* no, needs 0002.qcow2"
says "2 of 6 backups"
cp good/0002.qcow2 "$DIR"
check "the right file is back" restores "$DIR/0003.qcow2" day3
check "and its mark is gone" diff -r good "$DIR"
refused "a read fails" 1 "0002.qcow2 cannot be read .Input/output" restore "$DIR/0003.qcow2" \
	strace -o /dev/null -P "$TMP/$DIR/0002.qcow2" -e inject=read:error=EIO

reset && poke "$DIR/0006.qcow2" && field state --check > /dev/null && backup
check "no backup builds on a marked file" grep "0007.qcow2: vol0, full" said
rm "$DIR"/000[67].qcow2{,.sha256} && backup
check "a mark does not pass to the next file of that name" "$RAFTBLK" backups "$DIR"

# ---- --keep ----

prune() { "${@:2}" "$CHAINS" prune "$DIR" "000$(numbers | sed 's/.* //').qcow2" "$1"; }
leaves() { prune "$1" && numbers && [ "$(numbers)" = "$2" ]; }
ALL="1 2 3 4 5 6"
reset && touch "$DIR"/{notes,1.qcow2,0001.qcow2.bak}
check "--keep 4 needs the first chain" leaves 4 "$ALL"
check "--keep 3 does not" leaves 3 "4 5 6"
says "0001.qcow2 to 0003.qcow2: deleted, because of --keep 3"
check "--keep 2 splits no chain" leaves 2 "4 5 6"
check "--keep 1" leaves 1 6
same "other files stay" "$(LC_ALL=C ls "$DIR")" \
	"$(printf '%s\n' 0001.qcow2.bak 0006.qcow2{,.sha256} 1.qcow2 notes)"
check "the only chain stays" leaves 1 6

reset && poke "$DIR/0006.qcow2"
refused "the new backup is damaged" 1 "0006.qcow2 is damaged" prune 1
refused "and known to be" 1 "deletes nothing" prune 1
same "so all stay" "$(numbers)" "$ALL"
reset && poke "$DIR/0004.qcow2"
refused "a backup that would be kept is damaged" 1 "0004.qcow2 is damaged" prune 2
check "it does not count from then on" leaves 2 "$ALL"
check "but goes in its turn" leaves 1 6
check "with its mark" test -z "$(find "./$DIR" -name '0004*')"

reset && cp foreign/* "$DIR"
check "the chain of another volume with the same name stays" leaves 1 "1 2 3 6"
says "leaves .*0001.qcow2 to 0003.qcow2 alone.*of another volume"
reset && cp foreign/0002.qcow2 "$DIR"
check "so does a chain with one such file" leaves 1 "1 2 3 6"
reset && poke "$DIR/0003.qcow2" 128
check "or with a label that cannot be read" leaves 1 "1 2 3 6"
reset && ln -sf ../good/0001.qcow2 "$DIR"
check "or with a link" leaves 1 "1 2 3 6"

interrupted()	# interrupted N: at the Nth removal
{
	reset && ! prune 3 strace -o /dev/null -e "inject=unlinkat:error=EIO:when=$1" &&
		(cd "$DIR" && sha256sum --quiet -c -- *.sha256) && leaves 3 "4 5 6" &&
		"$RAFTBLK" backups "$DIR"
}
for i in 1 3 4 9; do
	check "removal $i fails, and the next run finishes" interrupted $i
done

reset && SNAPSHOT=monday TIME=1000 "$MK" backup dev3 "$DIR" &> said
check "the backup of an old snapshot displaces no newer data" leaves 1 "6 7"
same "the list names the snapshot" "$(field snapshot)" monday
refused "and it does not pass for the newest" 1 "has a later time" restore "$DIR"

reset && cp dev lossy && "$MK" stale lossy 4096 && FORCE=1 "$MK" backup lossy "$DIR" full &> said
same "the list shows lost blocks" "$(field lost_bytes)" "0 0 0 0 0 0 4096"
check "such a backup deletes nothing" leaves 1 "$ALL 7"
backup
check "and does not count later" leaves 2 "6 7 8"

reset && fresh vol0 && backup full
check "the backup of a new volume deletes none of the old one" leaves 1 "$ALL 7"
refused "a directory with two volumes" 1 "0006.qcow2 is of another volume.*Name the file" restore "$DIR"
check "its list" "$RAFTBLK" backups "$DIR"
says "The volume changes between 0006.qcow2 and 0007.qcow2"

# ---- a chain of release 0.3 ----

IMAGES=$TOP/tests/release/images/81531be7
mkdir old && tar -xf "$IMAGES/pool.tar.xz" -C old --no-same-owner
as_recorded()
{
	restore "old/$1" && grep -A 2 "\"$1\"" "$IMAGES/pool.json" | grep "$(sha256sum < raw | cut -c -64)"
}
check "0.3: the check" "$RAFTBLK" backups old --check
for i in 1 2 3; do
	check "0.3: day $i restores" as_recorded "000$i.qcow2"
done
cp -f foreign/0001.* old
refused "0.3: a base of another chain" 1 "0001.qcow2 belong to different chains" restore old/0003.qcow2

# ---- another site, as the manual has it ----

end_if_short
recipe()	# recipe N: the Nth block of commands
{
	sed -n '/^## Send backups/,/^## What/p' "$TOP/Documentation/backup.md" |
		awk -v RS= -v n="$1" '/n1#/ && ++i == n' |
		sed -E "s/n1# //; s,/(mnt|root|srv)/,$TMP/,g; s,/backup/tank/db,$DIR,g"
}
follow() { [ -n "$(recipe "$1")" ] && eval "$(recipe "$1")"; }
DIR=$TMP/site
export RESTIC_CACHE_DIR=$TMP/cache
ln -s "$RAFTBLK" bin/raftblk && mkdir "$DIR" && echo secret > restic.key
fresh vol0 && day 8
check "restic: the repository" follow 1
check "restic: the first day" follow 2
day 9
check "restic: the second day" follow 2
says "Files: +3 new, +0 changed, +2 unmodified"
mv "$DIR" lost && mkdir "$DIR"
refused "restic: an empty mount point displaces nothing" 2 "No such file" follow 2
check "restic: the files come back" follow 3
check "restic: and restore" restores "fetched$DIR" day9

end
