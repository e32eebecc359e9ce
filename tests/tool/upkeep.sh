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
rot() { chmod u+w "dir/$1" && printf x | dd of="dir/$1" bs=1 seek=$((5 * 65536)) conv=notrunc status=none; }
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

end
