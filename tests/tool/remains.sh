#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Metadata that is bad in both copies: rescue and release give what is left, and list the rest.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev
SPAN=$((1016 * 4096))	# bytes of the volume in a block of the map
field() { "$RAFTBLK" dump "$DEV" --json 2>/dev/null | python3 -c "
import json, sys
j = json.load(sys.stdin)
s = j['super']
print($1)"; }
put() { dd of="$DEV" bs=4096 oflag=seek_bytes seek="$1" conv=notrunc status=none; }
rot() { for at; do head -c 4096 /dev/urandom | put "$at"; done; }
zero() { for at; do head -c 4096 /dev/zero | put "$at"; done; }
poke() { printf '\x01' | put "$1"; }
a() { echo $((map + $1 * 4096)); }
b() { echo $((second + $1 * 4096)); }

# Units have 4 KiB.  Unit u begins in slot 129 + u.  Blocks 0, 2 and 4 of the map have units that
# have moved, also into each other's slots.  Slot 9 has a write to unit 0 that is not applied yet.
PLACES="3:1 2040:4 2041:3 2042:132 2043:2 4100:2169 4:2170 4101:2172"
truncate -s 36M "$DEV"
"$O/userspace/mkjoiner" "$DEV" 4M 4M small
read -r map second spare data < <(field 's["places_start"] * 512,
	s["places_start"] * 512 + s["places_blocks"] * 4096, s["spare_start"] * 512, s["data_start"] * 512')
head -c 24M /dev/urandom > "$TMP/volume"
put "$data" < "$TMP/volume"
head -c 512K /dev/urandom | put "$spare"
places=()
for place in $PLACES; do
	slot=${place#*:}
	places+=(--place "$place")
	dd if="$TMP/volume" bs=4096 skip="${place%:*}" count=1 status=none |
		put $((slot <= 128 ? spare + (slot - 1) * 4096 : data + (slot - 129) * 4096))
done
rot $((data + 2042 * 4096))
"$O/userspace/mkring" "$DEV" "${places[@]}" 1:1:0:0 2:1:8:0:9
head -c 4096 /dev/zero | tr '\0' '\2' | dd of="$TMP/volume" conv=notrunc status=none
mv "$DEV" "$TMP/member"
member() { cp --sparse=always "$TMP/member" "$DEV"; }

rescue() { "$RAFTBLK" rescue "$DEV" --yes --no-up "$@"; }
release() { "$RAFTBLK" release "$DEV" --yes --force; }
quiet() { "$@" > /dev/null; }

# range FIRST [LAST]: the bytes of the volume in these blocks of the map, as the tool says it
range() { echo "bytes $(($1 * SPAN)) to $(((${2:-$1} + 1) * SPAN - 1))"; }

# lists LOST DOUBTFUL COMMAND...: it succeeds, and lists exactly these ranges
lists()
{
	local wanted="${1:+ZEROS: $1 }${2:+WRONG DATA: $2 }" got
	shift 2
	"$@" > "$TMP/said" 2>&1 || { cat "$TMP/said"; return 1; }
	got=$(grep -oE 'ZEROS:|WRONG DATA:|bytes [0-9]+ to [0-9]+' "$TMP/said" | tr '\n' ' ')
	[ "$got" = "$wanted" ] || { echo "$got, wanted $wanted"; false; }
}

# gives BLOCK...: the device is the volume, but with zeros for these blocks of the map
gives()
{
	cp "$TMP/volume" "$TMP/wanted"
	for block; do
		dd if=/dev/zero of="$TMP/wanted" bs=$SPAN seek="$block" count=1 conv=notrunc status=none
	done
	cmp -n 24M "$DEV" "$TMP/wanted"
}

# The new member is whole, so release needs no --force.
has() { "$RAFTBLK" dump "$DEV" > /dev/null && "$RAFTBLK" release "$DEV" --yes && gives "$@"; }

# ---- a block of the place map is lost ----

lose() { member; rot "$(a 2)" "$(b 2)"; }
lose
unchanged "rescue without --force" "$DEV" 1 "both copies of a block of the place map.*--force" \
	quiet rescue
unchanged "release without --force" "$DEV" 1 "both copies of a block of the place map.*--force" \
	"$RAFTBLK" release "$DEV" --yes
unchanged "clone, also with --force" "$DEV" 1 "rescue --force" \
	"$RAFTBLK" clone "$DEV" --addr 127.0.0.1 --yes --no-up --force
cp "$DEV" "$TMP/before"
check "a dry run lists what is lost" lists "$(range 2)" "" rescue --force --dry-run
check "and changes nothing" cmp "$DEV" "$TMP/before"
check "a rescue with shards frees the damaged map of a copy" "$O/userspace/salvage" "$DEV"
check "rescue --force lists it" lists "$(range 2)" "" rescue --force
check "and gives all other data" has 2
lose
check "release --force lists it" lists "$(range 2)" "" release
check "and gives all other data" gives 2

member
rot "$(a 2)"
check "a copy that cannot be read" lists "$(range 2)" "" env BAD="$(b 2)" \
	LD_PRELOAD="$O/userspace/eio.so" "$RAFTBLK" rescue "$DEV" --yes --no-up --force
check "is like a wrong one" has 2

member
rot "$(a 2)" "$(b 2)" "$(a 3)" "$(b 3)"
check "neighbours make one range" lists "$(range 2 3)" "" release
check "and the rest is there" gives 2 3

member
zero "$(a 2)" "$(b 2)"
check "zeros are wrong if other units have those slots, and other zeros may be" lists "$(range 2)" \
	"$(range 1) $(range 3) bytes $((5 * SPAN)) to $((24 * 1024 * 1024 - 1))" release
check "and the rest is there" gives 2

# listed: release gives wrong blocks, and each of them is in a range that it prints
listed()
{
	release > "$TMP/said" 2>&1 && python3 -c "
import re, sys
got, volume = (open(path, 'rb').read() for path in sys.argv[1:3])
ranges = re.findall(r'bytes (\d+) to (\d+)', open(sys.argv[3]).read())
wrong = [at for at in range(0, len(volume), 4096) if got[at:at + 4096] != volume[at:at + 4096]]
sys.exit(not wrong or any(all(not int(a) <= at <= int(b) for a, b in ranges) for at in wrong))
" "$DEV" "$TMP/volume" "$TMP/said"
}
member
zero "$(a 0)" "$(b 0)" "$(a 2)" "$(b 2)" "$(a 4)" "$(b 4)"
check "all of the map is zeros: each wrong block is listed" listed

# ---- an interrupted rescue ----

# The old member must not start, although its copy of the map can be read again.
interrupted()
{
	member
	rot "$(a 2)"
	BAD=$(b 2) LD_PRELOAD=$O/userspace/eio.so "$O/userspace/tear" "$DEV" rescue "$1"
	[ $? = 3 ] && ! "$RAFTBLK" dump "$DEV" && lists "$(range 2)" "" rescue --force && has 2
}
check "a rescue that ends while it zeroes can be run again" interrupted 20
check "so can one that ends before the new superblock" interrupted $((2 + 1016 + 2))

# ---- what the checksum of the map proves ----

# whole NAME: no data is lost, so no --force is needed
whole()
{
	check "$1: nothing is listed" lists "" "" rescue
	check "$1: all data is there" has
}

member
rot "$(a 1)" "$(b 1)" "$(a 5)" "$(b 5)"
whole "blocks whose units never moved"
member
poke $(($(a 2) + 32 + 8 * 4 + 1))
poke $(($(b 2) + 32 + 500 * 4))
whole "one wrong byte in each copy"

# ---- what it cannot prove ----

lose
rot "$(a 0)" "$(b 4)"
check "copy B alone may be old, but copy A is not" lists "$(range 2)" "$(range 0)" release
check "its data is kept" gives 2

# ---- votes, checkpoints and the version map ----

member
rot $((16 * 512)) $((24 * 512))
unchanged "no vote" "$DEV" 1 "both copies of this member's vote.*--force" quiet rescue
check "rescue --force does without" rescue --force
check "and gives all data" has
member
rot $((16 * 512)) $((24 * 512))
check "so does release --force" release
check "with all data" gives

member
vmap=$(field 's["vmap_start"] * 512')
rot "$vmap" $((vmap + 4096)) $((data - 4096))
whole "no version map, and a bad history"

member
rot $((32 * 512)) $((40 * 512))
unchanged "no checkpoint" "$DEV" 1 "both copies of the checkpoint.*backup" release
end
