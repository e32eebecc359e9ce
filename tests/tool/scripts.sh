#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Command lines that a script for the first release may have.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/disk
CREATE=("$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up --force)
uuid() { "$RAFTBLK" probe "$DEV" | grep ID_FS_UUID=; }

truncate -s 64M "$DEV"
"${CREATE[@]}"
old=$(uuid)
check "create --force over a member, without a terminal" "${CREATE[@]}" < /dev/null
grep -q "ONLY COPY of volume 'vol0'" "$TMP/err" && [ "$old" != "$(uuid)" ]
result $? "says what is lost, and makes another volume"
if command -v script > /dev/null; then
	old=$(uuid)
	! script -qec "${CREATE[*]}" /dev/null <<< no > "$TMP/out" && grep -q "Type the" "$TMP/out" &&
		[ "$old" = "$(uuid)" ]
	result $? "on a terminal it asks"
else
	skip "on a terminal it asks" "no script"
fi
unchanged "wipe needs --yes, as it always did" "$DEV" 1 "no terminal to ask on" "$RAFTBLK" wipe "$DEV"

if module_loaded; then
	skip "io-timeout" "the module is loaded"
	end
	exit
fi
# The value is accepted if the tool goes on to look for the module.
while read -r time warning; do
	"$RAFTBLK" set vol0 "io-timeout=$time" 2> "$TMP/err"
	code=$?
	said=$(grep -oE "means milliseconds|any election|longest timeout" "$TMP/err" | paste -sd,)
	[ $code -eq 5 ] && [ "$said" = "$warning" ]
	result $? "io-timeout=$time: ${warning:-no warning}"
done <<EOF
0
2s
5m
500ms any election
1s any election
30000 means milliseconds
30 means milliseconds,any election
71582m longest timeout
EOF
end
