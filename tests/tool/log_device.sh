#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# A log on a device of its own: create, dump, probe and wipe, on files that are used as devices.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev LOG=$TMP/log
# shellcheck disable=SC2119,SC2120	# check passes arguments
create() { "$RAFTBLK" create vol0 "$DEV" --log-device "$LOG" --addr 127.0.0.1 --no-up "$@"; }
dump() { "$RAFTBLK" dump "$DEV"; }
field() { "$RAFTBLK" dump "${2:-$DEV}" --json 2>/dev/null | python3 -c "
import json, sys
j = json.load(sys.stdin)
print($1)"; }
is() { [ "$(field "$1" "${3:-}")" = "$2" ] || { echo "# $1: $(field "$1" "${3:-}"), wanted $2"; false; }; }
fresh() { rm -f "$DEV" "$LOG"; truncate -s "${1:-64M}" "$DEV"; truncate -s "${2:-32M}" "$LOG"; }
# poke FILE OFFSET: change a byte
poke() { printf '\xff\xfe' | dd of="$1" bs=1 seek="$2" conv=notrunc status=none; }

fresh
check "create" create
check "both are well" dump
check "the data area has the room of the log" is 'j["super"]["data_sectors"] // 2048' 61
check "they name each other" test \
	"$(field 'j["super"]["incarnation"], j["super"]["log"]')" = \
	"$(field 'j["super"]["member"], j["super"]["incarnation"]' "$LOG")"
check "the log does not hold the volume's key" \
	cmp -s <(dd if="$LOG" bs=1 skip=64 count=32 status=none) <(head -c 32 /dev/zero)
check "probe of the log" "$RAFTBLK" probe "$LOG"
grep -qx 'ID_FS_TYPE=raftblk_log' "$TMP/out"
result $? "it is no member"
unchanged "create over a log" "$LOG" 1 "log device of node 1 of raftblk volume 'vol0'" \
	"$RAFTBLK" create vol1 "$LOG" --addr 127.0.0.1 --no-up
cp --sparse=always "$DEV" "$TMP/dev.blank"
cp --sparse=always "$LOG" "$TMP/log.blank"

# Records are read from there.
"$O/userspace/mkring" "$DEV" --durable 2 1:1:0:0 2:3:8:0 5:1:16:0
check "dump finds the log" is 'j["log"]["last_index"]' 5
cp --sparse=always "$LOG" "$TMP/log.full"
"$RAFTBLK" rescue "$DEV" --dry-run > "$TMP/out" 2> /dev/null
grep -q '^Newest entry: term 1, entry 5$' "$TMP/out"
result $? "rescue finds the log"
refused "a log is not rescued" 1 "log holds only the log of node 1" "$RAFTBLK" rescue "$LOG"

# Any one bad sector
for copy in 0 4096; do
	poke "$LOG" $((copy + 200))
	check "superblock at $copy of the log is damaged" is 'j["log"]["last_index"]' 5
	cp --sparse=always "$TMP/log.full" "$LOG"
done

# Never taken for an empty log
mv "$LOG" "$TMP/away"
dump > "$TMP/out" 2> "$TMP/err"
[ $? -eq 7 ] && grep -q "log device $LOG of volume 'vol0' is missing" "$TMP/err" &&
	grep -q 'checkpoint slot A' "$TMP/out"
result $? "a log that is missing is told by name, and dump shows the rest"
truncate -s 32M "$LOG"
says() { dump 2>&1 | grep -q "$1"; }
check "a blank device in its place" says "log device $LOG of volume 'vol0' is missing"
fresh; create > /dev/null
cp --sparse=always "$TMP/dev.blank" "$DEV"
check "the log of a later member on the same device" says "log device $LOG of volume 'vol0' is missing"

# The last copy is not lost with its log.
fresh; create > /dev/null
"$O/userspace/mkring" "$DEV" --durable 2 1:1:0:0 2:3:8:0 5:1:16:0
# shellcheck disable=SC2119,SC2120	# refused and check pass arguments
new() { "$RAFTBLK" rescue "$DEV" --log-device "$TMP/new" --no-up --yes "$@"; }
truncate -s 32M "$TMP/new"
refused "a new log although the old one is there" 2 "the log of .* is not lost" new --force
mv "$LOG" "$TMP/away"
refused "rescue without the log" 7 "add --log-device" "$RAFTBLK" rescue "$DEV" --no-up --yes
new > "$TMP/out" 2>&1
[ $? -eq 1 ] && grep -q 'nothing was done, because the data is a mixture' "$TMP/out"
result $? "what is left is a mixture"
truncate -s 16M "$TMP/small"
refused "a smaller log device" 1 "small is too small" \
	"$RAFTBLK" rescue "$DEV" --log-device "$TMP/small" --no-up --yes --force
mkfs.ext4 -q "$TMP/new" 8M
unchanged "a new log with data" "$TMP/new" 1 "data on it: ext4; if nobody needs that" new --force
wipefs -qa "$TMP/new"
if command -v strace > /dev/null && strace -o /dev/null true 2> /dev/null; then
	# The log device belongs to the new volume then, and the member still to the old one.
	{
		strace -o /dev/null -P "$TMP/new" -e inject=pwrite64:signal=KILL:when=2 "$RAFTBLK" rescue \
			"$DEV" --log-device "$TMP/new" --no-up --yes --force
	} > /dev/null 2>&1
	[ $? -eq 137 ] && "$RAFTBLK" probe "$TMP/new" > /dev/null
	result $? "it is broken off when the new log is made"
fi
check "a new volume with a new log" new --force
check "it is whole" dump
check "and has the new log" is 'j["super"]["log_path"]' "$TMP/new"
mv "$TMP/away" "$LOG"
check "the old log does not belong to it" is 'j["super"]["member"]' \
	"$(field 'j["super"]["incarnation"]')" "$LOG"
check "but is not taken" is 'j["log"]["last_index"]' 0

# An older copy has the right names, but lacks records that the member knows to be durable.
cp --sparse=always "$TMP/dev.blank" "$DEV"
cp --sparse=always "$TMP/log.blank" "$LOG"
"$O/userspace/mkring" "$DEV" --durable 2 1:1:0:0 2:3:8:0 5:1:16:0
cp --sparse=always "$TMP/log.blank" "$LOG"
check "an older copy of the log" says 'log is damaged or incomplete from entry 1 on'

# Sizes
fresh 7M 5M
check "the smallest devices" create
fresh 7M $((5 * 1024 * 1024 - 512))
unchanged "a log of one sector less" "$DEV" 1 "log is too small: .* 5 MiB are needed" create
fresh $((7 * 1024 * 1024 - 512)) 5M
unchanged "a member of one sector less" "$LOG" 1 "dev is too small: .* 7 MiB are needed" create
fresh 1G 2G
check "a large log device" create --assume-zero
check "has a log as without it" is 'j["super"]["ring_sectors"] // 2048' 63
check "unless asked for" create --assume-zero --force --yes --log-size 1G
check "as asked for" is 'j["super"]["ring_sectors"] // 2048' 1024

# In use, or the same
fresh
exec 9< "$LOG"
flock 9
unchanged "a log device in use" "$DEV" 1 "log is in use" create
exec 9<&-
mkfs.ext4 -q "$LOG"
check "create --force over a log device with data" create --force < /dev/null
grep -q "log .*will be overwritten.*: ext4" "$TMP/err"
result $? "says what is lost"
fresh
refused "one device for both" 1 "dev is in use" \
	"$RAFTBLK" create vol0 "$DEV" --log-device "$DEV" --addr 127.0.0.1 --no-up
create > /dev/null
check "wipe of the log" "$RAFTBLK" wipe "$LOG" --yes
check "leaves nothing" cmp -s <(head -c 1M "$LOG") <(head -c 1M /dev/zero)
end
