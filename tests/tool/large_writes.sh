#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# --large-writes: who gets spare slots, and what dump, rescue and clone make of the place map.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev
field() { "$RAFTBLK" dump "$DEV" --json --map --records 2>/dev/null | python3 -c "
import json, sys
j = json.load(sys.stdin)
s, p, log = j['super'], j.get('place_map'), j['log']
print($1)"; }
is() { [ "$(field "$1")" = "$2" ] || { echo "# $1: $(field "$1"), wanted $2"; false; }; }
shows() { "$RAFTBLK" dump "$DEV" --map --records | grep -qE "$1"; }
fresh() { rm -f "$DEV"; truncate -s "$1" "$DEV"; }
create() { "$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up --assume-zero "$@"; }
poke() { printf '\xff\xfe' | dd of="$DEV" bs=1 seek="$1" conv=notrunc status=none; }

# gets HOW SIZE OPTION...: this is how a member writes that is made on a device of that size.
gets()
{
	local how=$1
	fresh "$2"
	shift 2
	create "$@" && is '"once" if p else "twice"' "$how"
}

# joins SIZE HOW: node 3 of a volume of 24 MiB whose log has 16 MiB, and needs 4
joins() { fresh "$1"; "$O/userspace/mkjoiner" "$DEV" 16M 4M "$2"; }

# ---- the choice ----

check "a large device writes once" gets once 8G
check "unless it is told not to" gets twice 8G --large-writes twice
check "a small one writes twice" gets twice 8191M
check "unless it is told not to" gets once 200M --large-writes once
check "not for an older release" gets twice 8G --compat 0.1
truncate -s 1G "$TMP/log"
check "not with a log device" gets twice 8G --log-device "$TMP/log"
check "with a size that leaves room" gets once 8G --size 7G
check "the room comes out of the log" is 's["ring_sectors"] // 2048' 379
check "not if the log would lose half of its size" gets twice 8G --size 7850M
check "unless it is asked for" gets once 8G --size 7850M --large-writes once
check "then the log shrinks" is 's["ring_sectors"] // 2048' 207
check "the log stays whole if there is room" gets once 8G --large-writes once
check "and the volume is smaller" is 's["ring_sectors"] // 2048, s["data_sectors"] // 2048' "511 7546"
check "not with a size that just fits" gets twice 8G --size 8186M
check "not if the size of the log is given" gets twice 8G --log-size 512M
gets once 8G
check "a member on an equal device has room for it, too" \
	gets once 8G --size "$(field 's["volume_sectors"] * 512')"
gets twice 8G --large-writes twice
check "even if the first one does without" \
	gets once 8G --size "$(field 's["volume_sectors"] * 512')"

fresh 8G
"$O/userspace/mkjoiner" "$DEV" 512M 32M auto
check "a joiner with room writes once" is 'bool(p), s["ring_sectors"] // 2048' "True 383"
joins 8G auto
check "not if the log has no room to give" is 'bool(p), s["ring_sectors"] // 2048' "False 16"
joins 160M auto
check "a small one writes twice" is 'bool(p), s["ring_sectors"] // 2048' "False 16"
joins 160M once
check "or takes the room from its log" is 'bool(p), s["ring_sectors"] // 2048' "True 5"
refused "but not too much of it" 1 "too small for --large-writes once.* 1 MiB larger" joins 158M once

fresh 64M
unchanged "no room" "$DEV" 1 "too small for --large-writes once, which takes 129 MiB" \
	create --large-writes once
unchanged "an older release" "$DEV" 1 "--compat names could not start the member" \
	create --large-writes once --compat 0.1
refused "another word" 2 "once or twice, not 'thrice'" create --large-writes thrice
refused "a log device" 2 "does not go with --log-device" \
	create --large-writes once --log-device "$TMP/log"
refused "shards" 2 "does not go with --vg" \
	"$RAFTBLK" create vol0 --addr 127.0.0.1 --vg vg --shards 2 --size 1G --large-writes once
refused "join with another word" 2 "once or twice" \
	"$RAFTBLK" join 127.0.0.2 "$DEV" --addr 127.0.0.1 --large-writes ""
fresh 200M
refused "a log whose size is given does not shrink" 1 "too small for --large-writes once" \
	create --large-writes once --size 32M --log-size 64M

# ---- the layout ----

gets once 1T
check "by default the map has what the log can spare" \
	is 's["ring_sectors"] // 2048, (s["spare_start"] - s["places_start"]) // 2048' "257 63"
gets once 1T --large-writes once
check "else the map has room for 16 times the volume" \
	is 's["places_blocks"] * 1016 * s["unit_sectors"] >= 16 * s["data_sectors"]' True
check "and takes 129 MiB for a TiB" is '(s["spare_start"] - s["places_start"]) // 2048' 129
check "128 slots are before the version map" is '(s["vmap_start"] - s["spare_start"]) / 2048' 128.0
fresh 200M
head -c 24M /dev/zero | tr '\0' x | dd of="$DEV" conv=notrunc status=none
create --large-writes once
check "old data is not taken for a map" is 'p["moved"], p["stale_blocks"]' "[] 0"

# ---- dump ----

# member LOG...: units 3 and 4 are in slots 1 and 2, and unit 9 is where unit 3 was.
member()
{
	joins 170M once
	"$O/userspace/mkring" "$DEV" --place 3:1 --place 4:2 --place 9:132 "$@"
	map=$(field 's["places_start"] * 512') spare=$(field 's["spare_start"]')
	second=$((map + $(field 's["places_blocks"] * 4096')))
	moved="[[3, 2, $spare], [9, 1, $(field 's["data_start"] + 3 * 2048')]]"
}

member 1:1:0:0 2:1:2048:0:7
check "dump says where the units are" is 'p["moved_units"], p["moved"]' "3 $moved"
check "also as text" shows "^  units 3 to 4: from sector $spare "
check "it finds a payload in a slot" is 'log["last_index"], log["list"][1]["entries"][0]["slot"]' "2 7"
check "also as text" shows "write +sectors 0\+2048 .* in slot 7$"
poke $(((spare + 7 * 2048) * 512 - 2))
check "a record whose slot is torn does not count" is 'log["last_index"], log["torn"]' "1 True"
poke $((map + 100))
check "one copy of the map is enough" is 'p["stale_blocks"], p["moved"]' "1 $moved"
check "and dump says so" shows "only one copy counts in 1 of its 1 blocks"

# ---- rescue and clone ----

fails() { "$@" > /dev/null; }
poke $((second + 100))
refused "dump without a map" 1 "both copies of a block of the place map .*member replace vol0 3" \
	fails "$RAFTBLK" dump "$DEV"
dd if=/dev/zero of="$DEV" bs=4096 seek=$((map / 4096)) count=1 conv=notrunc status=none
refused "clone with a map that is too old" 1 "does not match the checkpoint" \
	"$RAFTBLK" clone "$DEV" --addr 127.0.0.1 --yes --no-up --force

member 1:1:0:0 2:1:2048:0:7
check "rescue" "$RAFTBLK" rescue "$DEV" --yes --no-up
check "keeps map and log" is 'log["last_index"], p["moved"]' "2 $moved"
member 1:1:0:0 2:1:2048:0:7
check "clone" "$RAFTBLK" clone "$DEV" --addr 127.0.0.1 --yes --no-up --force
check "keeps map and log" is 'log["last_index"], p["moved"]' "2 $moved"
member 1:1:0:0
check "a power cut in a rescue never loses the map" "$O/userspace/tear" "$DEV" rescue
member 1:1:8:0 2:1:2048:0:7 3:1:8:0
poke $(((spare + 6 * 2048) * 512))
check "a slot that was durable and is damaged" is 'log["corrupt_index"]' 2
check "nor does one in the rescue of that member" "$O/userspace/tear" "$DEV" rescue
check "wipe" "$RAFTBLK" wipe "$DEV" --yes
refused "leaves no member" 1 "not a member" "$RAFTBLK" dump "$DEV"
end
