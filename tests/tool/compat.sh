#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# create --compat: a volume gets the features of the release that is named.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

DEV=$TMP/dev
OWN=$("$RAFTBLK" version | sed -n 's/^raftblk \([0-9.]*\).*/\1/p')

# bits OPTION...: the features of a volume that is made like this, in hex
bits()
{
	rm -f "$DEV"
	truncate -s 64M "$DEV"
	"$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up "$@" > /dev/null 2> "$TMP/said" &&
		printf '%x\n' $(($(od -An -tu8 -j24 -N8 "$DEV") >> 8))
}
gives() { [ "$(bits --compat "$1")" = "$2" ]; }
silently() { gives "$@" && ! grep -e --compat "$TMP/said"; }
with_warning() { gives "$@" && grep -F -e "--compat $1 names no release up to this one ($OWN)" "$TMP/said"; }

ALL=$(bits)
check "0.1 has no features" silently 0.1 0
check "0.2 has seven" silently 0.2 7f
check "also as its package calls it" silently 0.2+git20261226 7f
check "0.4 has twelve" silently 0.4 1bff
check "0.5 adds the witnesses of a pool" silently 0.5 3bff
check "this release has all" silently "$OWN" "$ALL"
check "so has an unknown one, with a warning" with_warning 9.0 "$ALL"
refused "none is before the first" 2 "a release such as 0.1" \
	"$RAFTBLK" create vol0 "$DEV" --addr 127.0.0.1 --no-up --compat 0.0
end
