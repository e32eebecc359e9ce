#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Wrong command lines: exit code 2, a message, and nothing is changed.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

truncate -s 64M "$TMP/dev"
DEV=$TMP/dev
GOOD=10.0.0.1

bad() { unchanged "$1" "$DEV" 2 "$2" "$RAFTBLK" "${@:3}"; }

refused "no verb" 2 "usage:" "$RAFTBLK"
refused "unknown verb" 2 "unknown verb 'mount'" "$RAFTBLK" mount
refused "a volume called help" 2 "no name for a volume" "$RAFTBLK" create help /dev/null --addr 127.0.0.1
refused "there is no verb list" 2 "'raftblk status' the pools and volumes" "$RAFTBLK" list
typed() { sed -nE 's/ +# .*//; s/^ +((n.|all)# )/\1/p' | grep -vE '# (apt|raftblk status) '; }
check "the help for pools has the README's commands" \
	diff <("$RAFTBLK" help pool | typed) <(typed < "$TOP/README.md")
refused "help for an unknown verb" 2 "unknown verb 'mount'" "$RAFTBLK" help mount
bad "missing argument" "missing argument" create vol0 --addr $GOOD
bad "one argument too many" "unexpected argument 'more'" create vol0 "$DEV" more --addr $GOOD
bad "missing option" "--addr ADDR.* is needed" create vol0 "$DEV"
bad "option without its value" "--addr needs a value" create vol0 "$DEV" --addr
bad "value for an option without one" "takes no value" create vol0 "$DEV" --addr $GOOD --force=1
bad "option given twice" "given twice" create vol0 "$DEV" --addr $GOOD --addr $GOOD
bad "unknown option" "unknown option --ardr" create vol0 "$DEV" --ardr $GOOD
bad "an abbreviated option is unknown" "unknown option --add" create vol0 "$DEV" --add $GOOD

refused "snapshot: action" 2 "unknown action 'take'" "$RAFTBLK" snapshot take tank/db@a
refused "snapshot: no name" 2 "usage: raftblk snapshot create" "$RAFTBLK" snapshot create
refused "snapshot: no @" 2 "write POOL/NAME@SNAP" "$RAFTBLK" snapshot create tank/db
refused "snapshot: no pool" 2 "Only the volumes of a pool" "$RAFTBLK" snapshot create vol0@a
refused "snapshot: bad name" 2 "name" "$RAFTBLK" snapshot create "tank/db@a b"
refused "snapshot: --keep 0" 2 "--keep is a number" "$RAFTBLK" snapshot create tank/db@a --keep 0
for bad in yearly=1 daily=0 daily= daily=1,daily=2 3,4 "daily=1," 7d ""; do
	refused "snapshot: --keep $bad" 2 "--keep" "$RAFTBLK" snapshot create tank/db@a --keep "$bad"
done
refused "snapshot: --every for a volume" 2 "for a whole pool" \
	"$RAFTBLK" snapshot create tank/db@a --keep 1 --every 1h
refused "snapshot: a pool, and a long name" 2 "15 characters" \
	"$RAFTBLK" snapshot create tank@sixteen-letters. --keep 1
refused "snapshot: a pool is not deleted from" 2 "usage:" "$RAFTBLK" snapshot delete tank@a --keep 1
refused "backup: --except for a volume" 2 "for a pool" "$RAFTBLK" backup tank/db . --except a
refused "snapshot: --dry-run alone" 2 "usage:" "$RAFTBLK" snapshot delete tank/db@a --dry-run
refused "backup: --dry-run alone" 2 "needs that option" "$RAFTBLK" backup tank/db . --dry-run
refused "snapshot: --keep elsewhere" 2 "usage:" "$RAFTBLK" snapshot delete tank/db@a --keep 1
refused "rollback takes --yes" 2 "names no snapshot" "$RAFTBLK" snapshot rollback tank/db --yes
refused "rollback of two" 2 "usage:" "$RAFTBLK" snapshot rollback tank/db@a tank/wal@a
refused "--from without a pool" 2 "POOL/NAME" "$RAFTBLK" create vol0 --from tank/db@a
refused "--from with --size" 2 "resize" "$RAFTBLK" create tank/new --from tank/db@a --size 1G

for name in "" ".hidden" "-dash" "a/b" "with space" "$(printf 'x%.0s' {1..32})"; do
	bad "volume name '$name'" "volume's name|unknown option" create --addr $GOOD --no-up "$name" "$DEV"
done
for addr in "" nonsense 10.0.0 10.0.0.256 10.0.0.1: 10.0.0.1:0 10.0.0.1:65536 10.0.0.1:x \
	0.0.0.0 255.255.255.255 224.0.0.1 :: ff02::1 fe80::1 "[::1" "[::1]x" "[fd00::1]:99999" \
	localhost; do
	bad "address '$addr'" "--addr '.*': " create vol0 "$DEV" --no-up --addr "$addr"
done
bad "an address with a scheme" "without the part up to" create vol0 "$DEV" --no-up --addr tcp://$GOOD
for addr in 10.0.1 10.1 167772161 0x0a.0.0.1 10.0.0.0010 10,0,0,1; do
	bad "joining '$addr'" "four numbers from 0 to 255" join $addr "$DEV" --addr 10.0.0.2
done
bad "joining two addresses" "give one address" join "$GOOD 10.0.0.3" "$DEV" --addr 10.0.0.2
bad "a dash from a web page" "Word 5 .* typographic dash" create vol0 "$DEV" --no-up $'\xe2\x80\x93addr' $GOOD
bad "its quotation marks" "quotation mark" create $'\xe2\x80\x9cvol0\xe2\x80\x9d' "$DEV" --no-up --addr $GOOD
bad "its spaces" "no-break space" create vol0 "$DEV" --no-up $'--addr\xc2\xa0'$GOOD
check "a script that was saved on Windows" "$RAFTBLK" help $'up\r'
check "with a space at the end of the line" "$RAFTBLK" help up $'\r'
for size in "" 0 x 1X -1 10GG 99999999999999999999 9999999999P; do
	bad "size '$size'" "not a size" create vol0 "$DEV" --no-up --addr $GOOD --size "$size"
done
bad "a volume that is too small" "4 MiB or more" create vol0 "$DEV" --no-up --addr $GOOD --size 1M
bad "a size that is no multiple of 4 KiB" "multiples of 4 KiB" \
	create vol0 "$DEV" --no-up --addr $GOOD --size 10000001
bad "a log that is too small" "4 MiB or more" create vol0 "$DEV" --no-up --addr $GOOD --log-size 1M
bad "a log of odd size" "whole MiB" create vol0 "$DEV" --no-up --addr $GOOD --log-size 5000K
bad "a log in powers of 1000" "between 15M and 16M.* MB and GB in powers of 1000" \
	create vol0 "$DEV" --no-up --addr $GOOD --log-size 16MB
for block in 0 1024 8192 x; do
	bad "block size $block" "512 or 4096" create vol0 "$DEV" --no-up --addr $GOOD --block-size $block
done
for extent in "" 0 x 1 32K 3M 2G 65535 18446744073709551615; do
	bad "extent size '$extent'" "power of two from 64K to 1G" \
		create vol0 "$DEV" --no-up --addr $GOOD --extent-size "$extent"
done

for option in --stop --no-wait; do
	refused "no result for --json with $option" 2 "needs a result" \
		"$RAFTBLK" verify vol0 --json $option
done

TOKEN=rb1$(printf 'a%.0s' {1..84})
bad "token and token file" "not both" join $GOOD "$DEV" --addr 10.0.0.2 --token x --token-file y
bad "joining oneself" "another member's" join $GOOD "$DEV" --addr $GOOD --token "$TOKEN"
bad "an address that others cannot reach" "only this machine can reach 127.0.1.1" \
	join $GOOD "$DEV" --addr 127.0.1.1 --token "$TOKEN"
bad "a token that is none" "not a token; " join $GOOD "$DEV" --addr 10.0.0.2 --token nonsense
bad "a token with a wrong character" "was changed when it was copied" \
	join $GOOD "$DEV" --addr 10.0.0.2 --token "${TOKEN:0:50}1${TOKEN:51}"
bad "a token with a wrong checksum" "was changed" join $GOOD "$DEV" --addr 10.0.0.2 --token "$TOKEN"
bad "no token on standard input" "no token was given" join $GOOD "$DEV" --addr 10.0.0.2
refused "a token file that is not there" 1 "No such file" \
	"$RAFTBLK" join $GOOD "$DEV" --addr 10.0.0.2 --token-file "$TMP/none"

SHARDED=(create vol0 --addr "$GOOD" --vg vg --size 1G)
bad "shards on a device" "give --vg VG instead" create vol0 "$DEV" --addr $GOOD --shards 4
bad "a device and a group" "not both" "${SHARDED[@]}" --shards 4 "$DEV"
bad "a group without shards" "needs --shards N and --size" "${SHARDED[@]}"
for count in 0 65 -1 4x ""; do
	bad "'$count' shards" "from 1 to 64" "${SHARDED[@]}" --shards "$count"
done
bad "16 copies" "from 1 to 15" "${SHARDED[@]}" --shards 4 --copies 16
for option in --force --assume-zero --no-up --compat=0.1 --election=paxos --log-device=/dev/null; do
	bad "shards and $option" "does not go with --vg" "${SHARDED[@]}" --shards 4 "$option"
done
bad "joining shards or a pool as a learner" "does not go with --vg" \
	join $GOOD --vg vg --addr 10.0.0.2 --token "$TOKEN" --role=learner

bad "transfer to node 0" "not a node id" transfer vol0 0
bad "an unknown thing to do about members" "unknown action 'kill'" member kill vol0
bad "removing nobody" "which member" member remove
bad "removing node 0" "not a node id" member remove vol0 0
bad "setting nothing" "nothing to set" member set vol0 2
bad "setting a role that is none" "voter, learner or witness" member set vol0 2 --role king
bad "setting an address that is none" "--addr" member set vol0 2 --addr 10.0.0
bad "a role for a removal" "--role is only for" member remove vol0 2 --role learner
bad "an address for a removal" "--addr is only for" member remove vol0 2 --addr 10.0.0.3
bad "adding a role that is none" "voter, learner or witness" member add vol0 --role king
bad "making a witness of a member" "member add --role witness" member set vol0 2 --role witness
bad "creating a witness" "first member is always a voter with data" \
	create vol0 "$DEV" --addr $GOOD --no-up --role witness
bad "replacing nobody" "not a node id" join $GOOD "$DEV" --addr 10.0.0.2 --replace 0 --token "$TOKEN"
bad "replacing and a role" "not both" \
	join $GOOD "$DEV" --addr 10.0.0.2 --replace 2 --role learner --token "$TOKEN"
bad "resizing to no size" "is not a size" resize vol0 big
bad "resizing to nothing" "is not a size" resize vol0 0
bad "resizing beyond 2^63" "less than 2" resize vol0 8E
bad "resizing beyond 2^64" "is not a size" resize vol0 99999999999T
bad "resizing to two sizes" "unexpected argument" resize vol0 1G 2G
bad "an unknown setting" "unknown setting 'color=red'" set vol0 color=red
bad "a time that is none" "a time looks like" set vol0 io-timeout=soon
bad "a role that is none" "voter, learner or witness" join 10.0.0.1 "$DEV" --addr 10.0.0.2 --role king
bad "shared is yes or no" "shared is yes or no, not 'maybe'" set vol0 shared=maybe
bad "shared, for an old release" "release 0.1 cannot share" create vol0 "$DEV" --addr 127.0.0.1 --shared --compat 0.1
bad "shared, but not up" "raftblk set vol0 shared=yes" create vol0 "$DEV" --addr 127.0.0.1 --shared --no-up
bad "fence node 0" "is not a node id" fence vol0 0
bad "rate 0" "give the bytes per second" set vol0 rate-min=0
bad "rate 0 at most" "'none' removes the limit" set vol0 rate-max=0
bad "a rate that is none" "give the bytes per second" set vol0 rate-min=none
bad "a time that is too long" "a time looks like" set vol0 io-timeout=9999999m

if module_loaded; then
	skip "without the module" "it is loaded"
else
	for verb in "status" "watch" "events" "token vol0" "down vol0" "transfer vol0 2" "member remove vol0 2" \
		"transfer vol0 n2" "transfer 2" "member list" "set io-timeout=2s" "verify" "service" \
		"set vol0 io-timeout=2s" "resize vol0 1G" "up $DEV" "fence vol0 2" "unfence vol0 2"; do
		# shellcheck disable=SC2086
		refused "without the module: ${verb%% *}" 5 "module raftblk is not loaded" \
			"$RAFTBLK" $verb
	done
	unchanged "without the module: create" "$DEV" 5 "module raftblk is not loaded" \
		"$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1
fi
for verb in $("$RAFTBLK" help | awk '/^  [a-z]/ { print $1 }'); do
	"$RAFTBLK" "$verb" --no-such-option --json 2>&1 | tail -n 1
done | sort -u > "$TMP/causes"
check "with --json, each verb names the cause" \
	test "$(< "$TMP/causes")" = '{"cause":"invalid","message":"unknown option --no-such-option"}'
refused "a verb without JSON takes --json" 1 '"cause":"not-found"' "$RAFTBLK" wipe "$DEV" --json
for words in dump wipe rescue "create vol0 --addr $GOOD --no-up" "join $GOOD $DEV --addr 10.0.0.2 --token-file"; do
	read -ra line <<< "$words"
	refused "${line[0]}: a path that is not there" 1 '"cause":"not-found"' \
		"$RAFTBLK" "${line[@]}" "$TMP/none" --json
done
check "version works without the module" "$RAFTBLK" version

if [ -c /dev/full ]; then
	"$RAFTBLK" help > /dev/full 2> "$TMP/err"
	[ $? -eq 1 ]
	result $? "output that cannot be written is an error"
fi
end
