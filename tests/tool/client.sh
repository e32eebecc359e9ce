#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# attach, detach and client: what they refuse before they need the module.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

# Only the prefix is looked at before the kind of a token is refused.
rest=$(printf 'a%.0s' {1..83})b
attach() { "$RAFTBLK" attach "$@"; }
client() { "$RAFTBLK" client "$@"; }

refused "a token for join" 2 "is for 'raftblk join'" attach 127.0.0.1 --token "rb1$rest"
refused "a client's token given to join" 2 "is for 'raftblk attach'" \
	"$RAFTBLK" join 127.0.0.2 "$TMP/none" --addr 127.0.0.1 --token "rc1$rest"
refused "a changed token" 2 "changed when it was copied" attach 127.0.0.1 --token "rc1$rest"
refused "half a token" 2 "begins with 'rc1'" attach 127.0.0.1 --token rc1aaaa
refused "no token" 2 "'raftblk client add' on a member" attach 127.0.0.1
refused "two tokens" 2 "not both" attach 127.0.0.1 --token x --token-file -
refused "a bad address in the list" 2 "address '127.0.1'" attach 127.0.0.1,127.0.1
refused "spaces part addresses, as commas do" 2 "no token" attach "127.0.0.1 127.0.0.2, 127.0.0.3"
refused "an empty list" 2 "address of a member is missing" attach ,
refused "too many addresses" 2 "too many" attach "$(echo 127.0.0.{1..17} | tr ' ' ,)"
refused "an unknown action" 2 "try list, add or remove" client delete vol0 web1
refused "a name like a node id" 2 "begins with a letter" client add vol0 7
refused "a name that is too long" 2 "up to 31" client add vol0 "${rest:0:32}"
refused "a word too many" 2 "usage: raftblk client list" client list vol0 web1
refused "a path for a volume" 2 "begins with a letter or a digit" "$RAFTBLK" detach ../vol0
refused "no such ticket" 1 "no client of a volume" "$RAFTBLK" detach not-attached-here
end
