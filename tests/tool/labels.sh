#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# A move is interrupted, and a block of its metadata is bad.  Also a move that release 0.2 began.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev DATA=$TMP/data
LABELS=(98304 102400)
PATH=$PATH:/sbin:/usr/sbin
ADOPT=(create vol0 "$DEV" --addr 127.0.0.1 --no-up --adopt --size 7M --log-size 4M --yes)
RELEASE=(release "$DEV" --yes)

release() { "$RAFTBLK" "${RELEASE[@]}" "$@"; }
faulty() { env LD_PRELOAD="$O/userspace/eio.so" "$@"; }
is_back() { cmp -n "$(stat -c %s "$DATA")" "$DATA" "$DEV"; }
gives_back() { "$@" && is_back; }
says() { local pattern=$1; shift; "$@" 2>&1 | tee /dev/stderr | grep -qE -e "$pattern"; }
moves() { "$O/userspace/tear_moves" "$DEV" "$1" "$DATA"; }
plain() { head -c 7M /dev/urandom > "$DATA"; cp "$DATA" "$DEV"; truncate -s +7M "$DEV"; }
member() { head -c 4100K /dev/urandom > "$DATA"; : > "$DEV"; moves twice && moves fill; }
put() { dd of="$DEV" oflag=seek_bytes seek="$1" conv=notrunc status=none; }
# Byte 48 of a label is always 0.
wrong_byte() { printf x | put $(($1 + 48)); }
wrong_block() { head -c 4K /dev/urandom | put "$1"; }
again() { cp "$TMP/cut" "$DEV"; }

# cut WRITES TOOL WORD...: the command ends after that many writes.  Fails if it has no more.
cut()
{
	faulty CUT="$1" "${@:2}" > /dev/null 2>&1
	[ $? -eq 9 ] && cp "$DEV" "$TMP/cut"
}

# refuses NAME PATTERN [COMMAND...]
refuses()
{
	unchanged "$1" "$DEV" 1 "$2" "${@:3}" "$RAFTBLK" "${RELEASE[@]}"
	"${@:3}" "$RAFTBLK" "${RELEASE[@]}" 2>&1 | grep -q "cannot be used until"
	result $((!$?)) "$1: it does not claim a change"
}

# ---- in the middle of a release ----

member
front=$(($(stat -c %s "$DEV") - (4100 << 10)))
# The second piece of the data is on its way, over the source of the first one.
check "a release is interrupted" cut 20 "$RAFTBLK" "${RELEASE[@]}"
for at in "${LABELS[@]}"; do
	again
	wrong_byte "$at"
	check "a wrong byte in the label at $at" gives_back release
	again
	check "the label at $at cannot be read" gives_back faulty BAD="$at" "$RAFTBLK" "${RELEASE[@]}"
done

again
wrong_block 0
unchanged "create, with a wrong first block" "$DEV" 1 "'raftblk release' puts it back" \
	"$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up
check "release" gives_back release
again
check "a first block that cannot be read" gives_back faulty BAD=0 "$RAFTBLK" "${RELEASE[@]}"

again
wrong_block $((2 * front - (256 << 10)))
refuses "a wrong block in the saved head" "copy of its first 128 KiB is damaged.*release --force"
check "--force says so" says "may be wrong: the copy of its first" release --force
check "and gives all the rest" cmp -i 4K -n 4096K "$DATA" "$DEV"

# Here the head is where it will be at the end, so its CRC does not show that the front is missing.
plain
"$RAFTBLK" "${ADOPT[@]}"
check "the release of an adopted disk is interrupted" cut 12 "$RAFTBLK" "${RELEASE[@]}"
wrong_byte "${LABELS[0]}"
wrong_byte "${LABELS[1]}"
refuses "both labels are wrong" "no label is left"

# ---- a device that was taken over since ----

again
mkswap "$DEV" > /dev/null 2>&1
unchanged "a program that has written only the first block" "$DEV" 1 "not a member" release

# Marks in the first sector do not keep ext4 from being used.
plain
mke2fs -q -F -t ext4 -E nodiscard "$DATA"
put 0 < "$DATA"
writes=1
while cut $((writes++)) "$RAFTBLK" "${ADOPT[@]}" && cmp -s -n 512 "$DATA" "$DEV"; do
	put 0 < "$DATA"
done
check "an adoption has marked the first block" grep -q RAFTMARK <(head -c 512 "$DEV")
debugfs -w -R "mkdir since" "$DATA" > /dev/null 2>&1
tail -c +513 "$DATA" | put 512
check "what was written to the filesystem since stays" gives_back release

# ---- release 0.2 ----

end_if_short
old=$(cd "$TOP/tests/vm" && python3 -c '
from rblab.release import build_tool, releases, Skip
try:
    print(build_tool(releases.BY_VERSION["0.2"].commit))
except Skip:
    pass')
result $? "the tool of release 0.2 is built, if the history is here"

# Either all data is back, or nothing has changed.
finish_or_refuse()
{
	cp "$DEV" "$TMP/before"
	if "$@" "$RAFTBLK" "${RELEASE[@]}" > /dev/null 2> "$TMP/said"; then
		is_back && finished=$((finished + 1))
	else
		cmp "$TMP/before" "$DEV" && grep -q "cannot go on.*release --force" "$TMP/said" &&
			refusals=$((refusals + 1))
	fi
}

# old_moves WORD...: 0.2 is interrupted after each write.  Prints what goes wrong.
old_moves()
{
	local writes at finished=0 refusals=0 bad=0

	cp "$DEV" "$TMP/start"
	for ((writes = 1; ; writes++)); do
		cp "$TMP/start" "$DEV"
		cut $writes "$old" "$@" || break
		head -c 4K "$DEV" | grep -q RAFTMARK || continue
		gives_back release > /dev/null || { echo "write $writes"; bad=1; }
		for at in "${LABELS[@]}"; do
			again
			tail -c +$((at + 1)) "$DEV" | head -c 8 | grep -qa RAFTMOVE || continue
			wrong_byte "$at"
			# Every other time, it cannot even be read.
			finish_or_refuse faulty BAD=$((writes % 2 ? at : 1 << 40)) ||
				{ echo "write $writes, label at $at"; bad=1; }
		done
	done
	echo "# with a bad label, $finished were finished, and $refusals refused" > "$TMP/count"
	[ $bad -eq 0 ] && [ $((finished + refusals)) -gt 0 ]
}

old_check() { check "0.2 is interrupted in $1" old_moves "${@:2}"; cat "$TMP/count"; }

if [ -z "$old" ]; then
	skip "moves that release 0.2 began" "no git history"
	end
	exit
fi
plain
"$old" create vol0 "$DEV" --addr 127.0.0.1 --no-up --force --size 7M --log-size 4M
moves fill
old_check "a release" "${RELEASE[@]}"
plain
old_check "an adoption" "${ADOPT[@]}"
old_check "the release of an adopted disk" "${RELEASE[@]}"
plain
"$old" "${ADOPT[@]}"
truncate -s +1M "$DEV"
head -c 1M /dev/urandom >> "$DATA"
moves grow && moves fill
old_check "the release of one that has grown" "${RELEASE[@]}"
end
