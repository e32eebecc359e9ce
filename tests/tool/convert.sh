#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Disks of the first release: convert, and what the other verbs do with them.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/disk
SAYS="first release of raftblk. It is not damaged. Stop all members.*'raftblk convert $DEV'"

disk()		# disk NAME: one of first.disks
{
	python3 - "$TOP/tests/tool/first.disks" "$1" "$DEV" <<-'EOF'
	import sys
	with open(sys.argv[3], 'wb') as disk:
	    disk.truncate(16 << 20)
	    for words in map(str.split, open(sys.argv[1])):
	        if words[0] == sys.argv[2]:
	            disk.seek(int(words[1]))
	            disk.write(bytes.fromhex(words[2]))
	EOF
}

# put BLOCK OFFSET VALUE...: change words of 64 bits in a superblock (0, 1) or a checkpoint (4, 5),
# and give it the right checksum
put()
{
	python3 - "$DEV" "$@" <<-'EOF'
	import struct, sys
	block, *words = (int(word, 0) for word in sys.argv[2:])
	with open(sys.argv[1], 'r+b') as disk:
	    disk.seek(block * 4096)
	    data = bytearray(disk.read(4096))
	    for at, value in zip(words[::2], words[1::2]):
	        struct.pack_into('<Q', data, at, value)
	    at, crc = 8 if block < 2 else 4, 0xffffffff
	    struct.pack_into('<I', data, at, 0)
	    for byte in data:
	        crc ^= byte
	        for _ in range(8):
	            crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
	    struct.pack_into('<I', data, at, crc ^ 0xffffffff)
	    disk.seek(block * 4096)
	    disk.write(data)
	EOF
}

supers() { put 0 "$@" && put 1 "$@"; }
word() { od -An -tu8 -j"$1" -N8 "$DEV" | tr -d ' '; }
# In the checksum, because a torn write could mend another place.
rot() { printf rot | dd of="$DEV" bs=1 seek=$(($1 * 4096 + ($1 < 2 ? 8 : 4))) conv=notrunc status=none; }

holds()		# holds NAME EXPRESSION: it is true of the dump j, and of its newest checkpoint c
{
	"$RAFTBLK" dump "$DEV" --json > "$TMP/json" 2> "$TMP/err" && python3 -c "
import json, sys
j = json.load(open(sys.argv[1]))
c = max(filter(None, j['checkpoints']), key=lambda c: c['generation'])
promises = [dict(id=m['id'], term=7, ack_term=6, index=500 - 10 * m['id'])
            for m in c['config']['members'] if m['id'] != j['super']['node_id']]
sys.exit(not ($2))" "$TMP/json"
	result $? "$1"
}

needs_nothing()	# needs_nothing NAME
{
	local before
	before=$(cksum < "$DEV")
	"$RAFTBLK" convert "$DEV" > "$TMP/out" && grep -q 'needs no conversion' "$TMP/out" &&
		[ "$before" = "$(cksum < "$DEV")" ]
	result $? "$1: nothing to convert"
}

KEPT="c['applied_index'] == 500 and c['promises'] == promises"
declare -A MORE=(
	[proof2]="c['proof_index'] == 520"
	[catchup3]="c['catchup'] == dict(base_index=450, cursor=12, boundary_index=490, boundary_term=7,
		tag_index=510, todo=[{'from': 12, 'above': 450}])"
	[witness3]="c['catchup']['boundary_index'] == 490 and not j['super']['data_sectors']"
)
for name in alone1 voter1 voter2 voter3 proof2 catchup3 witness3; do
	right="$KEPT and ${MORE[$name]:-"'catchup' not in c"}"
	disk $name
	holds "$name: dump reads it" "$right and j['needs_convert']"
	rest=$(tail -c +24577 "$DEV" | cksum)
	check "$name: convert" "$RAFTBLK" convert "$DEV"
	holds "$name: it is the same member" "$right and 'needs_convert' not in j and
		j['super']['incompat'] == 0x100 and j['checkpoints'][0]['applied_index'] ==
		j['checkpoints'][1]['applied_index']"
	[ "$rest" = "$(tail -c +24577 "$DEV" | cksum)" ]
	result $? "$name: log and data stay"
	needs_nothing "$name, again"
done
home=$(word 224)
truncate -s 64M "$TMP/new"
"$RAFTBLK" create vol0 "$TMP/new" --addr 127.0.0.1 --no-up
[ "$home" = "$(DEV=$TMP/new word 224)" ]
result $? "a converted disk belongs to this machine"

disk voter3
supers 24 4
rot 4 && rot 5
unchanged "no checkpoint" "$DEV" 1 "both copies of its checkpoint are damaged" "$RAFTBLK" convert "$DEV"

# What 'up --force' of the second release does.  It writes a home.  The module then copies the newest
# checkpoint as it has misread it, which cuts the life of a promise to 32 bits.
disk voter3
supers 224 77
check "with a home: convert" "$RAFTBLK" convert "$DEV"
holds "with a home: it is the same member" "$KEPT and j['super']['incompat'] == 0x100"
[ "$(word 224)" = 77 ]
result $? "the disk of another machine stays that"
disk voter3
supers 224 77
dd if="$DEV" of="$DEV" bs=4096 skip=4 seek=5 count=1 conv=notrunc status=none
put 5 24 13 1264 0xb5a69789
check "with a home and a copied checkpoint: convert" "$RAFTBLK" convert "$DEV"
holds "with a home and a copied checkpoint: it is the same member" "$KEPT and c['generation'] == 15"

# A checkpoint of the second release that has none of the fields that came with it, on a disk without
# a home.  Its only promise is in each of the places in turn.
for place in 0 1 15; do
	disk alone1
	at=$((1264 + 48 * place))
	put 4 $at 2 $((at + 8)) 99 $((at + 16)) 7
	needs_nothing "today's promise in place $place"
done
disk alone1
put 4 3968 7
needs_nothing "no promises, but a durable_term"
cp "$TMP/new" "$DEV"
supers 24 0 224 0 232 0 240 0
needs_nothing "a new disk without a home"
supers 24 $((1 << 40))
unchanged "a disk of a later release" "$DEV" 1 "." "$RAFTBLK" convert "$DEV"
: > "$DEV" && truncate -s 16M "$DEV"
unchanged "a blank disk" "$DEV" 1 "not a member" "$RAFTBLK" convert "$DEV"
disk voter1
unchanged "a disk in use" "$DEV" 1 "in use" flock "$DEV" "$RAFTBLK" convert "$DEV"

module_loaded && up=1 || up=5
for state in whole begun; do
	disk voter2
	[ $state = whole ] || supers 24 4
	while read -r code words; do
		# shellcheck disable=SC2086
		unchanged "$state: ${words//$TMP\//}" "$DEV" "$code" "$SAYS" "$RAFTBLK" $words
		! grep -E -e "--force|'raftblk wipe|replace" "$TMP/err"
		result $? "$state: ${words//$TMP\//}: no harmful advice"
	done <<-EOF
	$up up $DEV
	$up up $DEV --force --yes --addr 127.0.0.1
	1 rescue $DEV --yes --force --no-up
	1 create vol1 $DEV --addr 127.0.0.1 --no-up
	1 create vol1 $TMP/new --log-device $DEV --addr 127.0.0.1 --no-up
	EOF
	for verb in dump probe; do
		"$RAFTBLK" $verb "$DEV" > "$TMP/out" 2> "$TMP/err" && grep -qE "$SAYS" "$TMP/err"
		result $? "$state: $verb says what it is"
	done
	grep -qx ID_FS_TYPE=raftblk_member "$TMP/out" && grep -qx RAFTBLK_NEEDS_CONVERT=1 "$TMP/out"
	result $? "$state: udev learns that it is a member"
done

# Scripts of both releases overwrite such a disk when they say so.
for words in "wipe $DEV --yes" "create vol1 $DEV --addr 127.0.0.1 --no-up --force --yes"; do
	disk voter2
	# shellcheck disable=SC2086
	"$RAFTBLK" $words 2> "$TMP/err" > "$TMP/out" && grep -qE "$SAYS" "$TMP/err" &&
		! "$RAFTBLK" probe "$DEV" 2>&1 | grep -q NEEDS_CONVERT
	result $? "${words//$TMP\//}: says what the disk was, and overwrites it"
done

disk voter2
mkswap -q "$DEV" 2> /dev/null
unchanged "a disk that another program has taken" "$DEV" 1 "something else now: swap" "$RAFTBLK" convert "$DEV"
check "is converted only by force" "$RAFTBLK" convert "$DEV" --force

disk voter2
check "voter2: power cuts at each write" "$O/userspace/cut" "$DEV"
end_if_short
for name in alone1 catchup3; do
	disk $name
	check "$name: power cuts at each write" "$O/userspace/cut" "$DEV"
done
for block in 0 1 4 5; do
	disk voter3
	rot $block
	check "power cuts at each write, with block $block damaged" "$O/userspace/cut" "$DEV"
done
end
