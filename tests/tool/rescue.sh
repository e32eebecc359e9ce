#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# rescue, and up with the new addresses of all members: what they do to a disk.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev
field() { "$RAFTBLK" dump "$DEV" --json 2>/dev/null | python3 -c "
import json, sys
j = json.load(sys.stdin)
c = max((c for c in j['checkpoints'] if c), key=lambda c: c['generation'])
print($1)"; }
is() { [ "$(field "$1")" = "$2" ] || { echo "# $1: $(field "$1"), wanted $2"; false; }; }
poke() { printf '\xff\xfe' | dd of="$DEV" bs=1 seek="$1" conv=notrunc status=none; }
# member LOG...: node 3 of three, with records as mkring.c says
member()
{
	rm -f "$DEV"
	truncate -s 64M "$DEV"
	"$O/userspace/mkjoiner" "$DEV" 16M 4M && "$O/userspace/mkring" "$DEV" "$@"
}
# says NAME CODE PATTERN COMMAND...: exit code, and a line on stdout or stderr
says()
{
	local name=$1 code=$2 pattern=$3
	shift 3
	"$@" > "$TMP/out" 2>&1 < /dev/null
	[ $? -eq "$code" ] && grep -qE -e "$pattern" "$TMP/out"
	code=$?
	result $code "$name"
	[ $code -eq 0 ] || sed 's/^/# /' "$TMP/out"
}
same() { [ "$(cksum < "$DEV")" = "$before" ]; }

member 1:1:0:0 2:3:8:0
before=$(cksum < "$DEV")
says "wipe of one of three copies" 1 "is node 3 of volume 'vol0'. Its data" "$RAFTBLK" wipe "$DEV"
says "a look" 0 "node 3 of volume 'vol0'" "$RAFTBLK" rescue "$DEV" --dry-run
grep -qx "Newest entry: term 1, entry 4" "$TMP/out" && grep -qx "Data:         complete" "$TMP/out" &&
	grep -qE "node 1 at 127.0.0.2:7450: connection refused" "$TMP/out"
result $? "tells how new it is, and who does not answer"
check "and changes nothing" same
says "it asks somebody" 1 "no terminal to ask on" "$RAFTBLK" rescue "$DEV" --no-up
says "an address of another machine" 1 "not an address of this machine" \
	"$RAFTBLK" rescue "$DEV" --addr 192.0.2.1 --yes
check "nothing was changed" same
uuid=$(field 'j["super"]["uuid"]') key=$(dd if="$DEV" bs=1 skip=64 count=32 status=none | od -An -tx1)
if command -v script > /dev/null; then
	typed() { script -qec "$RAFTBLK rescue $DEV --no-up" /dev/null <<< "$1" > "$TMP/out"; }
	! typed vol1 && grep -q "not the volume's name" "$TMP/out" && same
	result $? "another name is typed"
	check "the name is typed" typed vol0
else
	check "it is done" "$RAFTBLK" rescue "$DEV" --no-up --yes
fi
check "the disk is whole" "$RAFTBLK" dump "$DEV"
[ "$(field 'j["super"]["uuid"]')" != "$uuid" ]
result $? "it is another volume"
[ "$(dd if="$DEV" bs=1 skip=64 count=32 status=none | od -An -tx1)" != "$key" ]
result $? "with another key"
check "no older copy of the disk ever counts as newer" \
	is 'max(v["generation"] for v in j["votes"] if v) > 1 << 32' True
check "of the same name" is 'j["super"]["name"]' vol0
check "with one member" is '[(m["id"], m["flags"]) for m in c["config"]["members"]]' \
	"[(3, ['old', 'new'])]"
check "which has its log" is '(j["log"]["last_index"], c["config"]["index"])' "(4, 4)"
says "once is enough" 1 "needs no other one" "$RAFTBLK" rescue "$DEV" --yes --no-up

# Entry 2 was durable and is lost, and entry 3 is behind it.
member 1:1:8:0 2:1:8:0 3:1:8:0
poke $((2048 * 512 + 9 * 512 + 40))
before=$(cksum < "$DEV")
says "a damaged log" 1 "the data is a mixture" "$RAFTBLK" rescue "$DEV" --yes --no-up
check "is left alone" same
check "unless told otherwise" "$RAFTBLK" rescue "$DEV" --yes --no-up --force
check "then the loss is forgotten" "$RAFTBLK" dump "$DEV"
check "with the log up to there" \
	is '(j["log"]["last_index"], j["log"]["proof_index"], c["proof_index"], c["vmap"])' "(1, 0, 0, False)"

# The volume has 24 MiB, and 32 chunks of 256 KiB were fetched.
member --behind 32 --heard 14 2:3:0:0
before=$(cksum < "$DEV")
says "a member that was catching up" 1 "up to 16 MiB of data" "$RAFTBLK" rescue "$DEV" --yes --no-up
grep -q "at least 10 log entries: node 1 had entry 14 of term 1" "$TMP/out"
result $? "tells what another member had"
check "is left alone" same
check "it is rescued" "$RAFTBLK" rescue "$DEV" --yes --no-up --force
check "what it has counts as complete" is '("catchup" in c, c["vmap"])' "(False, False)"

truncate -s 0 "$DEV"
truncate -s 64M "$DEV"
says "no member" 1 "not a member" "$RAFTBLK" rescue "$DEV" --yes
"$O/userspace/mkjoiner" "$DEV" 16M
says "a witness" 1 "has no data" "$RAFTBLK" rescue "$DEV" --yes

member 1:1:0:0
check "a power cut while the volume gets a new identity" "$O/userspace/tear" "$DEV" rescue
member 1:1:8:0 2:1:8:0 3:1:8:0
poke $((2048 * 512 + 9 * 512 + 40))
check "a power cut while a damaged log is put in order" "$O/userspace/tear" "$DEV" rescue
# again N LOG...: the command is broken off after N writes, and typed again.
again()
{
	local n=$1
	shift
	member "$@"
	[ "$damage" -eq 0 ] || poke "$damage"
	"$O/userspace/tear" "$DEV" rescue "$n" > /dev/null 2>&1
	[ $? -eq 3 ] || return 1
	"$RAFTBLK" rescue "$DEV" --yes --no-up --force > "$TMP/out" 2>&1 ||
		grep -q "needs no other one" "$TMP/out" || return 1
	is '(len(c["config"]["members"]), j["log"]["last_index"], j["log"]["proof_index"])' "(1, 1, 0)"
}
# broken_off NR LOG...: NR writes are all that there are
broken_off()
{
	local nr=$1 n
	shift
	for ((n = 1; n <= nr; n++)); do again "$n" "$@" || return 1; done
	! again "$n" "$@"
}
damage=0
check "it is broken off after any write, and typed again" broken_off 6 1:1:0:0
damage=$((2048 * 512 + 9 * 512 + 40))
check "also with a damaged log" broken_off 9 1:1:8:0 2:1:8:0 3:1:8:0

member 1:1:0:0
check "a power cut while a member moves to another machine" "$O/userspace/tear" "$DEV" move
member 1:1:0:0
poke 40
check "the same if superblock A is damaged" "$O/userspace/tear" "$DEV" move
for change in move rescue; do
	member 1:1:0:0
	poke $((4096 + 40))
	check "a power cut in a $change while superblock B is damaged" "$O/userspace/tear" "$DEV" $change
done

# Another program has taken the disk, and has left the second superblock whole.
member 1:1:0:0 2:3:8:0
mkswap -q "$DEV" 2> /dev/null
for words in "rescue --no-up" "clone --no-up --addr 127.0.0.1" wipe; do
	# shellcheck disable=SC2086
	unchanged "${words%% *} of a disk with swap on it" "$DEV" 1 "something else now: swap" \
		"$RAFTBLK" $words "$DEV" --yes
done
check "rescue by force" "$RAFTBLK" rescue "$DEV" --no-up --yes --force

member 1:1:0:0 2:3:8:0
uuid=$(field 'j["super"]["uuid"]')
unchanged "clone asks first" "$DEV" 1 "NEW VOLUME" "$RAFTBLK" clone "$DEV" --no-up --addr 192.0.2.1
says "clone" 0 "The new volume 'vol0'" "$RAFTBLK" clone "$DEV" --no-up --addr 192.0.2.1 --yes
check "has another UUID" test "$(field 'j["super"]["uuid"]')" != "$uuid"
check "and keeps the log" is 'j["log"]["last_index"]' 4
end
