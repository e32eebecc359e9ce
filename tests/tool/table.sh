#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Help, man page and completion follow the table of verbs.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

MAN=$TOP/userspace/dist/raftblk.8
COMPLETION=$TOP/userspace/dist/raftblk.bash-completion

check "the table can be had as JSON" "$RAFTBLK" help --json
"$RAFTBLK" help --json > "$TMP/table"

check "man page and completion are what userspace/gen/verbgen makes" \
	"$TOP/userspace/gen/verbgen" --check "$RAFTBLK"
if command -v mandoc > /dev/null; then
	check "the man page is well-formed" mandoc -T lint -W error "$MAN"
else
	skip "the man page is well-formed" "no mandoc"
fi

# complete WORDS...: what bash would offer for the last word
complete_words()
{
	(
		# shellcheck source=/dev/null
		. "$COMPLETION"
		# shellcheck disable=SC2317
		compopt() { :; }
		COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
		_raftblk
		printf '%s\n' "${COMPREPLY[@]}"
	)
}
verbs()
{
	python3 -c 'import json,sys; print("\n".join(v["name"] for v in json.load(open(sys.argv[1]))))' \
		"$TMP/table"
}
options()
{
	python3 -c '
import json, sys
v = next(v for v in json.load(open(sys.argv[1])) if v["name"] == sys.argv[2])
print("\n".join(["--help"] + ["--" + o["name"] for o in v["options"]]))' "$TMP/table" "$1"
}
diff <(verbs | sort) <(complete_words raftblk "" | sort) > "$TMP/diff"
result $? "completion knows every verb"
same=0
for verb in $(verbs); do
	if ! diff <(options "$verb" | sort) <(complete_words raftblk "$verb" x -- | sort) > "$TMP/diff"
	then
		sed "s/^/# $verb: /" "$TMP/diff"
		same=1
	fi
done
result $same "completion knows every option of every verb"
offers() { [ "$(complete_words raftblk "${@:2}" | xargs)" = "$1" ]; }
check "completion offers the values of an option" offers "512 4096" create --block-size ""
check "and of an argument" offers "replace remove" member re
check "also after options" offers "replace remove" member --json re
check "and any number of settings" offers "rate-min= rate-max=" set vol0 shared=no rat

for verb in $(verbs); do
	"$RAFTBLK" help "$verb" > "$TMP/help" 2>&1
	[ "$(head -c 6 "$TMP/help")" = "usage:" ] && [ "$(wc -l < "$TMP/help")" -gt 2 ]
	result $? "help $verb"
	if [ "$verb" != help ]; then
		"$RAFTBLK" "$verb" help | cmp -s - "$TMP/help" &&
			"$RAFTBLK" "$verb" --help | cmp -s - "$TMP/help"
		result $? "$verb help and $verb --help say the same"
	fi
done
end
