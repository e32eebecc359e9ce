#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Which group a name means.  kinds.py has the volumes, and their minors.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

export RAFTBLK ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0
tool() { python3 -B "$TOP/tests/tool/kinds.py" "$@"; }
sends() { check "${*:2}: $1" diff <(echo "$1") <(tool "${@:2}" | paste -sd ,); }

sends "transfer 900" transfer plain 2
sends "transfer 904" transfer tank/plain 2
sends "transfer 903" transfer /dev/raftblk/db 2
sends "member-remove 900" member remove /dev/raftblk900 3 --yes
sends "set 904,change 904,change 904" set tank/plain rate-min=1M shared=no
sends "set 901,change 901,set 901/1,change 901/1,set 901/2,change 901/2" set wide rate-min=1M
sends "verify 901/1,verify 901/2" verify wide --stop
sends "verify 906" verify late
sends "down 905" down tank/late --force

refused "delete takes no short name" 1 "'db' is a volume, not a pool" tool delete db --yes
refused "copies of a plain volume" 1 "for a volume in a pool" tool set plain copies=3
refused "copies beside another setting" 2 "no other setting" tool set db shared=no copies=3
refused "no copies for a pool" 2 "1 to 15" tool set tank copies=0
refused "all copies of one volume" 2 "only with the copies of a pool" tool set tank/db copies=3 --all
refused "all with another setting" 2 "only with the copies of a pool" tool set tank encrypt=on --all
refused "no copies" 2 "1 to 15" tool set db copies=0
refused "too many copies, of a volume that is not up" 2 "1 to 15" tool set tank/far copies=16
refused "a move without a target" 2 "both machines" tool balance tank/far --from 1
refused "a move without a volume" 2 "both machines" tool balance tank --from 1 --to 2
refused "a move of shards" 2 "both machines" tool balance wide --from 1 --to 2
refused "a move to the same machine" 2 "same machine" tool balance db --from 1 --to 1
refused "a move to no machine" 1 "no machine with" tool balance db --from 1 --to 9
refused "a machine twice" 2 "twice" tool create tank/new --size 1G --on 1,1
refused "machines with spaces between them" 2 "names 1 twice" tool create tank/new --size 1G --on '1 2, 1'
refused "the same without quotes" 2 "If '2' is no device" tool create tank/new --size 1G --on 1 2
refused "a balance of one volume" 2 "name it as 'tank'.*add --from NODE --to NODE" tool balance tank/db
refused "a member for one volume" 2 "copies=N" tool member add tank/db
refused "an empty name of a machine" 2 "commas" tool create tank/new --size 1G --on 1,
refused "more machines than copies" 2 "give --copies" tool create tank/new --size 1G --copies 1 --on 1,2
refused "machines for a clone" 2 "only be 'any'" tool create tank/new --from tank/db@x --on 1
refused "machines belong to the pool" 2 "name it as 'tank'" tool member remove db 3
refused "a pool has no data to fence" 2 "'tank' is a pool" tool fence tank 3
refused "a shard has no name" 2 "handled as a whole" tool down wide/1
refused "a client changes nothing" 1 "only a client" tool transfer far 2
refused "a usage error comes before 'not up'" 2 "is not a size" tool resize missing much
for words in "verify tank/brief --rewrite 2 --yes" "transfer tank/brief 2" "status tank/brief"; do
	read -ra line <<< "$words"
	refused "$words: the minor is another volume's now" 1 "no longer up" tool "${line[@]}"
	sends "" "${line[@]}" 2> /dev/null
done

# ---- what the user may have meant ----

end_if_short
hints()		# hints CODE PATTERN WORD...: one line has the hint, and no other one guesses
{
	refused "${*:3}" "$1" "$2" tool "${@:3}"
	result "$(grep -c 'For a volume in the pool' "$TMP/err")" "${*:3}: no pool is suggested"
}
hints 2 "'raftblk set tank/db copies=3'" set tank/db --copies 3
hints 2 "'raftblk set tank/new cache=writeback'" create tank/new --size 1G --cache=writeback
hints 2 "an option: --size=1G" create tank/new size=1G
hints 2 "an option: --keep=3" backup tank/db /backup keep=3
hints 2 "two dashes: --size" create tank/new -size 1G
hints 2 "leave out --size" resize tank/db --size 2G
hints 2 "'raftblk resize tank/db .2G'" resize +2G tank/db
hints 1 "'raftblk backup tank/db $TMP'" backup "$TMP" tank/db
hints 1 "'raftblk backups DIR'" backup list "$TMP"
hints 2 "'raftblk restore DIR POOL/NAME'" backup restore "$TMP" tank/new
hints 2 "'raftblk snapshot delete POOL" delete snapshot tank/db@a
hints 2 "such as 'snapshot'" snapshots tank/db
hints 1 "raftblk-backup@..systemd-escape tank/web-1..timer" backup tank/web/1 "$TMP" --every 1d
hints 2 "raftblk-snapshot@..systemd-escape tank/web-1..timer" snapshot create tank/web/1@auto --keep 24
hints 1 "systemd-escape my-vol" backup my/vol "$TMP"
refused "a volume that is not there" 1 "tank/none" tool backup tank/none "$TMP"
result "$(($(wc -l < "$TMP/err") != 1))" "gets no hint"
end
