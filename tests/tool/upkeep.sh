#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# What the timer does to a directory of backups as the days go by.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

cd "$TMP" || exit 1
export TZ=UTC
MK=$O/userspace/mkbackup
DAY=86400 FIRST=$(date -d 2024-01-01 +%s)

fresh()
{
	rm -f dev model && truncate -s 16M dev &&
		"$RAFTBLK" create vol0 dev --addr 127.0.0.1 --no-up --log-size 4M --extent-size 64K \
			--size 4M --block-size 512 --large-writes twice > /dev/null
}
begin() { rm -rf dir vol0.stamp && mkdir dir && fresh; }
# timer DAY [HOUR [WORD...]]: the words come before the command
timer() { TIME=$((FIRST + $1 * DAY + ${2:-0} * 3600)) EVERY=$DAY "${@:3}" "$MK" backup ./dev dir; }
day() { "$MK" write dev model $(($1 % 16 * 128)) 8 $(($1 % 255 + 1)) && timer "$@"; }
days() { local i; for ((i = $1; i <= $2; i++)); do day $i || return; done; }
rot()
{
	chmod u+w "dir/$1" && printf x | dd of="dir/$1" bs=1 seek=$((5 * 65536)) conv=notrunc status=none
}
says() { grep -qE -e "$1" out err; result $? "it says: $1"; }
same() { check "$1" diff <(echo "$2") <(echo "$3"); }
metric() { "$MK" metrics "$TMP" | sed -n "s/^raftblk_backup_$1_seconds{.*} //p"; }
numbers() { find dir -name '????.qcow2' -printf '%f\n' | sort | sed 's/^0*//; s/\..*//' | xargs; }
restores() { rm -f raw && "$O/userspace/chains" restore "$1" raw && cmp raw "$2"; }

# ---- rot ----

begin && days 0 2 &> /dev/null && rot 0001.qcow2
check "the first file rots, and six days go by" days 3 8
says "Warning: dir/0001.qcow2 is damaged"
says "is full, because a check has found 0001.qcow2 damaged"
check "the last backup restores" restores dir model
check "the metrics have the damage" test "$(metric damage_timestamp)" -gt $((FIRST + 2 * DAY))
check "six days later" days 9 14
same "it was named once more" "$(grep -c '0001.qcow2 is damaged' err)" 1
same "and has cost no further chain" "$(grep -c full out)" 0

# A file that is read to its end has a read that returns 0.
read_in_round()
{
	timer "$@" strace -o trace -y -e trace=read &> /dev/null
	sed -n 's|^read([0-9]*<.*/\([0-9]*\).qcow2>.* = 0$|\1|p' trace
}
for i in 15 16 17 18 19 20; do read_in_round $i 0 > read$i; done
same "six days read each file once" "$(sort read?? | awk '$1 <= 15' | xargs)" "$(echo {0001..0015})"
check "and no day reads them all" test "$(wc -l read?? | awk '/read/ && $1 >= 15')" = ""
same "a second machine at that time reads none" "$(read_in_round 20 0)" ""
same "a clock that is ahead reads all" "$(read_in_round 9000 0 | wc -l)" 21
same "and puts off no later round" "$(read_in_round 21 0 | wc -l)" 22

begin && days 0 1 &> /dev/null && rot 0002.qcow2
same "no damage, no sample" "$(metric damage_timestamp)" ""
refused "rot, and the new backup fails" 1 "0002.qcow2 is damaged" \
	timer 7 0 strace -o /dev/null -e inject=renameat,renameat2:error=EIO
same "the metric goes back to the last one that restores" "$(metric timestamp)" "$FIRST"
check "the next hour" timer 7 1
same "makes up for it" "$(metric timestamp)" $((FIRST + 7 * DAY + 3600))

begin && days 0 1 &> /dev/null && rot 0001.qcow2
mark=$(python3 -c 'print(open("dir/0001.qcow2", "rb").read(200)[168:172].hex())')
ln -s nowhere "dir/0001.qcow2.damaged-$mark"
timer 7 0 strace -o /dev/null -e inject=renameat,renameat2:error=EIO > out 2> err
says "cannot write dir/0001.qcow2.damaged"
check "damage that got no mark" timer 7 1
says "0003.qcow2: vol0, full"

# ---- what status and the mail say ----

trouble() { "$MK" trouble ./dev $((FIRST + $1 * DAY)) "${2:-$DAY}"; }
same "damage is news for a day" "$(trouble 7), $(trouble 9)" "a file is damaged, fine"
same "after two periods, a backup is overdue" "$(trouble 10)" overdue
same "but not right after a boot" "$(trouble 10 600)" fine
fresh
same "nor for a new volume of that name" "$(trouble 10)" fine
begin
same "nor without a timer" "$(trouble 10)" fine
rmdir dir && timer 0 2> /dev/null; timer 2 2> /dev/null
same "a volume that has never had one" "$(trouble 2), $(trouble 3)" "fine, overdue"

# ---- retention by age ----

reset() { rm -rf dir && cp -a good dir && cp good.dev dev && cp good.model model; }
# Chains begin on 1 and 31 January, and 1 March.  Day 63 is a Monday.
begin && days 0 63 &> /dev/null && mv dir good && cp dev good.dev && cp model good.model
export KEEP=daily=3,weekly=3,monthly=3
reset
DRY_RUN=1 check "--dry-run" timer 64
sed 's/would be //' out > foretold
check "changes nothing" diff -r good dir
check "the backup" day 64
same "deletes what was foretold" "$(grep deleted err)" "$(cat foretold)"
same "a month is a full backup, a week needs the files below" "$(numbers)" "$(echo 1 {31..50} {61..65})"
check "the rest restores" "$RAFTBLK" backups dir --check
check "and has its sums" sh -c 'cd dir && sha256sum --quiet --strict -c *.sha256'

reset && rot 0001.qcow2
EVERY=0 TIME=$((FIRST + 64 * DAY)) "$MK" backup ./dev dir > out 2> err
says "0001.qcow2 is damaged.*--keep leaves the older"
same "nothing goes for the sake of a damaged file" "$(numbers)" "$(echo {1..65})"
check "the next time" day 65
same "a sound one stands for its month too" "$(numbers)" "$(echo 1 {31..50} {61..66})"

reset && fresh
KEEP=daily=1 check "a new volume of that name" days 64 66
same "displaces no backup of the old one" "$(numbers)" "$(echo {1..67})"

uuid_of() { "$RAFTBLK" dump "$1" --json | python3 -c 'import json, sys
print(json.load(sys.stdin)["super"]["uuid"])'; }
roll_back() { BEFORE=$(uuid_of dev) && export BEFORE && fresh; }
reset && roll_back
DRY_RUN=1 KEEP=daily=2 check "--dry-run after a rollback" timer 64
sed 's/would be //' out > foretold
KEEP=daily=2 check "the backup" day 64
same "deletes what was foretold" "$(grep deleted err)" "$(cat foretold)"
same "the days before the rollback count like others" "$(numbers)" "$(echo {61..65})"
roll_back && KEEP=daily=9 day 65 &> /dev/null && roll_back
KEEP=1 check "two more rollbacks, and --keep by number" day 66
same "all chains before them go" "$(numbers)" 67
reset && roll_back && KEEP=daily=90 day 64 &> /dev/null && unset BEFORE && fresh
KEEP=1 check "a new volume, after one that was rolled back" day 65
same "displaces none of them" "$(numbers)" "$(echo {1..66})"
reset && roll_back && KEEP=daily=90 day 64 &> /dev/null && unset BEFORE && cp good.dev dev
KEEP=1 check "a backup with the data from before the rollback" timer 65
check "displaces no later one" test -e dir/0065.qcow2
reset && roll_back && KEEP=daily=90 day 64 &> /dev/null && unset BEFORE
KEEP=1 check "the backup of one volume, after the pool's" day 65
same "leaves the chains from before the rollback" "$(numbers)" "$(echo {1..66})"
truncate -s 20 dir/.before-* && roll_back
KEEP=1 check "the note of an earlier rollback is cut short" day 66
same "so the chains before that one stay" "$(numbers)" "$(echo {1..64} 67)"
unset BEFORE

reset && day 64 &> /dev/null && before=$(numbers)
for wrong in 90 9000 -9000; do
	check "the clock says day $wrong" timer $wrong
	same "and takes nothing" "$(numbers | cut -c -${#before})" "$before"
done

begin && days 0 2 &> /dev/null
for hour in 1 2 3 4; do KEEP=4 timer 9000 $hour && KEEP=4 timer 2 $hour; done &> /dev/null
same "two machines whose clocks differ do not take turns" "$(numbers)" "1 2 3 4"

# ---- the directory of a pool ----

mkdir -p pool/{empty,lost+found} && cp -a dir pool/db && cp -a dir pool/gone && touch pool/notes
check "it lists each volume" "$RAFTBLK" backups pool
same "that has backups" "$(grep : out | grep -v qcow2 | xargs)" "pool/db: pool/gone:"
rot ../pool/db/0002.qcow2
"$RAFTBLK" backups pool --check --json > out 2> err
result $(($? != 1)) "damage in one of them fails the check"
same "which goes on" "$(python3 -c 'import json
print(*(b["directory"] for b in json.load(open("out")) if b["state"] == "good"))')" "db gone gone gone gone"
rm -r pool/{db,gone}
refused "no volume has any" 1 "has no backups" "$RAFTBLK" backups pool

# ---- a full target ----

# Run a command while the directory is on a filesystem with room for 32 KiB more.
cat > cramped <<'END'
set -e
mv dir before && mkdir dir && mount -t tmpfs none dir && cp -a before/. dir && rm -r before
mount -o "remount,size=$(($(du -sk dir | cut -f 1) + 32))k" dir
"$@" || status=$?
cp -a dir after && umount dir && rmdir dir && mv after dir
exit "${status:-0}"
END
cramped() { day "$1" 0 unshare --user --map-root-user --mount sh cramped; }
reset
KEEP=35 refused "a full target, and --keep needs all" 1 "No space left" cramped 64
KEEP=daily=90 refused "or its ages do" 1 "No space left" cramped 64
same "so all stay" "$(numbers)" "$(echo {1..64})"
KEEP=34 check "one less frees the first chain" cramped 64
same "and only that" "$(numbers)" "$(echo {31..65})"
check "the new backup restores" restores dir model
reset
check "a full target, and --keep by age" cramped 64
same "it ends as with room" "$(numbers)" "$(echo 1 {31..50} {61..65})"
reset && rot 0061.qcow2 && rot 0031.qcow2 && "$RAFTBLK" backups dir --check &> /dev/null
KEEP=1 refused "the last good chain does not make room" 1 "No space left" cramped 64
reset && fresh
KEEP=1 refused "nor do the chains of another volume" 1 "No space left" cramped 64
same "they stay" "$(numbers)" "$(echo {1..64})"

# ---- 400 days ----

end_if_short
# Each machine has a folder with its copy, its note and its stamp.  They try in turn.
machines_day()	# machines_day DAY [WORD...]
{
	local m
	for m in "${MACHINES[@]}"; do
		"$MK" write "$m/dev" model $(($1 % 16 * 128)) 8 $(($1 % 255 + 1))
	done
	sha256sum < model > "sum$((FIRST + $1 * DAY))"
	for m in $(shuf -e "${MACHINES[@]}"); do
		TIME=$((FIRST + $1 * DAY)) EVERY=$DAY "${@:2}" "$MK" backup "$m/dev" dir || return
	done
}
year()
{
	local i
	for ((i = 0; i < 400; i++)); do
		case $i in
		100) MACHINES=(n1 n3) ;;
		150) BEFORE=$(uuid_of n1/dev) && export BEFORE && fresh && cp dev n1 && cp dev n3 ;;
		200) rot 0190.qcow2 ;;
		250) ! machines_day $i unshare --user --map-root-user --mount sh cramped || return ;;
		esac
		machines_day $i 2> said || { cat said; return 1; }
		[ -n "${REPORTED:-}" ] || ! grep -q damaged said || REPORTED=$i
	done
}
# It prints the files that have to be there: those that are named, and those below them.
cat > named.py <<'END'
import datetime, json, sys
kept = {datetime.date.fromtimestamp(b['time']): b for b in json.load(sys.stdin)}
days = [datetime.date(2024, 1, 1) + datetime.timedelta(i) for i in range(400)]
needed = set()
for period, count in ((lambda d: d, 7), (lambda d: d.isocalendar()[:2], 4),
                      (lambda d: (d.year, d.month), 12)):
    for one in sorted(set(map(period, days)))[-count:]:
        some = [b for day, b in kept.items() if period(day) == one]
        best = min(some, key=lambda b: int(b['file'][:4]) - int(b['chain'][:4]))
        needed.update(range(int(best['chain'][:4]), int(best['file'][:4]) + 1))
print(*sorted(needed))
END
all_restore()
{
	local file time
	while read -r file time; do
		rm -f raw && "$O/userspace/chains" restore "dir/$file" raw &&
			sha256sum < raw | cmp - "sum$time" || return
	done < <(python3 -c 'import json
for b in json.load(open("list")): print(b["file"], b["time"])')
}
begin && MACHINES=(n1 n2 n3) KEEP=daily=7,weekly=4,monthly=12
for m in "${MACHINES[@]}"; do mkdir "$m" && cp dev "$m"; done
check "400 days: a machine dies, the volume is rolled back, a file rots, and the target fills" year
check "the rot was reported within a week" test "${REPORTED:-0}" -ge 200 -a "${REPORTED:-0}" -lt 207
check "all that is kept is sound" "$RAFTBLK" backups dir --check --json
mv out list
same "it is what the retention names" "$(numbers)" "$(python3 named.py < list)"
check "each restores byte for byte" all_restore

end
