#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# raftblk lock: its command line, and the warden, which kills a command that has lost its lock.
# shellcheck disable=SC2016	# commands for another shell
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

bad() { refused "$1" 2 "$2" "$RAFTBLK" lock "${@:3}"; }

bad "no lock" "missing argument" -- true
bad "no command" "command is missing" vol0 job
bad "nothing after --" "command is missing" vol0 job --
bad "a command without --" "follows after --" vol0 job true
for name in "" "a b" $'a\tb' "ä" "$(printf 'x%.0s' {1..256})"; do
	bad "the name '$name'" "1 to 255 ASCII" vol0 "$name" -- true
done
for time in "" soon -1 5x 1e3 99999999999; do
	bad "waiting for '$time'" "give seconds" vol0 job -w "$time" -- true
done
for time in 0 2.9 61m; do
	bad "a grace of '$time'" "from 3s to 1h" vol0 job --grace "$time" -- true
done
bad "a least time that is none" "give seconds" vol0 job --at-least soon -- true
for code in "" x -1 256 4294967297; do
	bad "exit code '$code'" "from 0 to 255" vol0 job -E "$code" -- true
done
bad "two commands" "not both" vol0 job -c true -- true
bad "both forms of an option" "given twice" -n --nonblock vol0 job -- true
bad "a value for --nonblock" "takes no value" --nonblock=1 vol0 job -- true
bad "a value for -n" "unknown option -n1" -n1 vol0 job -- true
bad "the last of several letters takes the value" "exit-code 'x'" -nE x vol0 job -- true
bad "an unknown letter" "unknown option -s" -s vol0 job -- true
refused "other verbs have no letters" 2 "unknown option -n" "$RAFTBLK" verify -n vol0

if module_loaded; then
	skip "without the module" "it is loaded"
else
	for options in "" -n "-w 0.5" -w5 "--wait=2m -E 0" "-E75" "-xnE0 -w 1" "--nb --timeout 1" \
		"--grace 1h --at-least 5m"; do
		# shellcheck disable=SC2086
		refused "without the module, nothing runs: '$options'" 5 "is not loaded" "$RAFTBLK" lock \
			$options vol0 "$(printf 'x%.0s' {1..255})" -- echo --help 1 2 3 4 5 6 7 8 9
	done
	refused "nor does a line for the shell" 5 "is not loaded" "$RAFTBLK" lock vol0 job -c 'echo a b'
fi

# toolunit ends with 201 if the deadline has passed, and with 202 if the warden was killed.
WARDEN=("$O/userspace/toolunit" --warden)
LONG=600000

ends()		# ends NAME CODE MS COMMAND...
{
	"${WARDEN[@]}" "${@:3}" 2> "$TMP/err"
	[ $? -eq "$2" ]
	result $? "$1"
}

eventually()
{
	for _ in {1..1200}; do
		"$@" && return
		sleep 0.05
	done
	return 1
}

ends "the command's exit code" 7 $LONG sh -c 'exit 7'
ends "a command that dies of a signal" 143 $LONG sh -c 'kill $$'
ends "a command that is not there" 127 $LONG "$TMP/none"
ends "a file that is no program" 126 $LONG /dev/null
ends "a deadline that has passed before the start" 201 0 touch "$TMP/ran"
check "then nothing runs" test ! -e "$TMP/ran"
ends "a command that leaves a process behind" 3 $LONG sh -c '(sleep 0.3; touch "$0") & exit 3' "$TMP/ran"
check "it is waited for" test -e "$TMP/ran"

# The command, its child, and an orphan in a session of its own note their process ids.
cat > "$TMP/family" <<'SH'
trap '' TERM HUP
echo $PPID > "$1/warden"
(setsid sleep 600 & echo $! >> "$1/pids")
sleep 600 &
echo $! >> "$1/pids"
echo $$ >> "$1/pids"
wait
SH
all_started() { [ "$(wc -l < "$TMP/pids")" -eq 3 ]; }
all_gone() { all_started && xargs -I{} test ! -e /proc/{} < "$TMP/pids"; }

family()	# family MS: start it, and set $caller
{
	: > "$TMP/pids"
	"${WARDEN[@]}" "$1" sh "$TMP/family" "$TMP" &
	caller=$!
	eventually all_started
}

family 3000
kill -STOP "$caller"
check "at the deadline all are killed, although the caller is stopped" eventually all_gone
kill -CONT "$caller"
wait "$caller"
check "the caller learns why" test $? -eq 201

family $LONG
{ kill -KILL "$caller"; wait "$caller"; } 2> /dev/null
check "if the caller is killed, all are killed" eventually all_gone

family $LONG
kill -KILL "$(cat "$TMP/warden")"
wait "$caller"
check "if the warden is killed, the caller notices" test $? -eq 202
check "and has killed all" all_gone

"${WARDEN[@]}" $LONG sh -c 'trap "exit 9" TERM; touch "$0"; while sleep 0.1; do :; done' "$TMP/ready" &
caller=$!
eventually test -e "$TMP/ready"
kill "$caller"
wait "$caller"
check "SIGTERM goes to the command" test $? -eq 9
end
