#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The settings of an export over NVMe/TCP.  A folder stands in for configfs.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

cd "$TMP" || exit 1
mkdir -p etc/raftblk sys/block/raftblk0/raftblk dev/raftblk
touch dev/raftblk0 && ln -s ../raftblk0 dev/raftblk/vol0
echo 5e1f > sys/block/raftblk0/raftblk/uuid && echo 1 > sys/block/raftblk0/raftblk/node
sed -E "s,([=\"])/(sys|etc|run|dev)/,\1$TMP/\2/,g" "$TOP/userspace/dist/nvme-export" > script
NVMET=$TMP/sys/kernel/config/nvmet FILE=etc/raftblk/vol0.nvme

stand_in() { printf '#!/bin/sh\n%s\n' "$2" > "bin/$1" && chmod +x "bin/$1"; }
stand_in modprobe :
stand_in raftblk "echo '{\"shared\": false}'"
# configfs makes and removes the inner folders by itself.
stand_in mkdir "for d; do [ \$d = -p ] || /bin/mkdir -p \$d/allowed_hosts \$d/subsystems; done"
stand_in rmdir 'rm -r "$@"'

start()		# start TEXT [VARIABLE=VALUE...]: the text is a format for printf
{
	rm -rf "$NVMET" run
	# shellcheck disable=SC2059
	printf "$1" > $FILE
	env "${@:2}" sh script start vol0
}
exported()
{
	local port=("$NVMET"/ports/*)
	echo "$(cat "${port[0]}/addr_traddr") ${port[0]##*/} $(ls "${port[0]}/subsystems")" \
		"$(find "${port[0]}"/subsystems/*/allowed_hosts -type l -printf '%f\n' | sort | xargs)"
}
is() { start "${@:2}" && diff <(echo "$1") <(exported); }
takes() { check "$1" is "${WANT:-10.0.0.1 4420 $NQN_0 nqn.a nqn.b}" "${@:2}"; }
refuses()	# refuses TEXT PATTERN
{
	refused "refused: $1" 1 "$2" start "$1"
	[ ! -e "$NVMET" ] || result 1 "refused: $1: nothing is made"
}
NQN_0=nqn.2026-01.invalid.raftblk:vol0 H='HOSTS=nqn.a,nqn.b\n' A='ADDRESS=10.0.0.1\n'

WANT="0.0.0.0 4420 $NQN_0 nqn.2026-01.com.example:n4" takes "the manual's file" \
	"$(sed -n "s/.*echo '\(HOSTS=.*\)' >.*/\1/p" "$TOP/Documentation/export.md")"
WANT="fe80::1%eth0 4421 disk nqn.a nqn.bü" takes "all keys" \
	'NQN=disk\nPORT=4421\nADDRESS=fe80::1%%eth0\nHOSTS=nqn.a nqn.bü'
takes "quotes" "HOSTS=\"nqn.a nqn.b\"\nADDRESS='10.0.0.1'\nPORT=\"\"\n"
takes "spaces" '  HOSTS = nqn.a, nqn.b, \n\n\tADDRESS\t= 10.0.0.1 \n'
takes "comments" "# M\\374ller's\n ; ADDR=1\n#HOSTS=nqn.c \\\\\n nqn.d\n${H}ADDRESS=10.0.0.1 # at: n1\n"
takes "CRLF" '# ours\r\n\r\nHOSTS="nqn.a nqn.b"\r\nADDRESS=10.0.0.1\r\n'
takes "a value on two lines" "HOSTS=nqn.a \\\\\n  nqn.b\n$A"
takes "and in quotes" "HOSTS=\"\n  nqn.a \\\\\n  nqn.b\n\"\n$A"
takes "the same line twice" "$H$A$H"
takes "a byte order mark" "\\357\\273\\277$A$H" ADDRESS=10.0.0.9
takes "the word export" "${H}export $A" ADDRESS=10.0.0.9
takes "a drop-in with Environment=" "$H" ADDRESS=10.0.0.1
takes "and an empty file" "" ADDRESS=10.0.0.1 HOSTS="nqn.a nqn.b"
takes "a drop-in with a further EnvironmentFile=" "${H}ADDRESS=0.0.0.0" ADDRESS=10.0.0.1

refuses "${H}ADDR=10.0.0.1" "vol0.nvme, line 2: 'ADDR' is unknown; the keys are"
refuses "${H}address=10.0.0.1" "line 2: 'address' is unknown"
refuses "${H}\nADDRESS 10.0.0.1" "line 3: this is neither"
refuses "${H}ADDRESS: 10.0.0.1" "line 2: this is neither"
refuses "[Service]\n$H" "line 1: this is neither"
refuses 'HOSTS=nqn.a,\n  nqn.b' "line 2: this is neither"
refuses "$H# a backslash \\\\\n$A" "line 2: the backslash"
refuses "HOSTS=\"nqn.a\n$A" "line 1: a quotation mark is not closed"
refuses '\377\376H\0O\0S\0T\0S\0=\0' "UTF-16"
refuses 'HOSTS=nqn.a\nHOSTS=nqn.b' "line 2: HOSTS comes twice; put commas"
refuses "$H${A}ADDRESS=" "line 3: ADDRESS comes twice"
for hosts in 'nqn.a;nqn.b' 'nqn.*' 'nqn.a\302\240nqn.b' '"nqn.2026-01.a" "nqn.2026-01.b"' '"nqn.a","nqn.b"'; do
	refuses "HOSTS=$hosts" "cannot be one NQN; put commas"
done
refuses 'HOSTS=nqn.a ADDRESS=10.0.0.1' "begins with 'nqn.'"
refuses 'HOSTS=nqn.%0220d' "at most 223 bytes"
refuses 'HOSTS=,' "HOSTS is empty"
refuses "HOSTS=nqn.a # n4" "a comment a line of its own"
refuses "${H}NQN=nqn.x PORT=4421" "cannot be one NQN"
refuses "${H}NQN=.." "cannot be one NQN"
refuses "${H}NQN=a/b" "has a slash"
refuses "${H}PORT=65536" "above 65535"
for address in 10.0.0.1:4420 10.0.0.1/24 '10.0.0.1 10.0.0.2' '10.0.0.1 PORT=4421' n1 '# none'; do
	refuses "${H}ADDRESS=$address" "takes one IP address"
done
refused "a bad value in a drop-in" 1 "cannot be one NQN" start "" HOSTS='nqn.a;nqn.b'

hosts() { echo "HOSTS=$(seq -s , -f nqn.%g "$1")"; }
says() { "${@:2}" 2> said && if [ -n "$1" ]; then grep -q "$1" said; else [ ! -s said ]; fi; }
check "20 hosts fit, and a name counts once" says "" start "$(hosts 20),nqn.1"
check "21 get a warning, but their export" says "list 21 hosts" start "$(hosts 21)"
hosts 18 > etc/raftblk/vol1.nvme && hosts 9 > etc/raftblk/vol1.nvme.old
check "the hosts of two exports fit" says "" start "$H"
hosts 19 > etc/raftblk/vol1.nvme
check "or get a warning before they meet" says "list 21 hosts" sh script check vol0
echo ADDR=1 > etc/raftblk/vol1.nvme
check "another export's mistake does no harm" says "" start "$H"

start "$H" && echo ADDR=10.0.0.1 >> $FILE
refused "check names a mistake" 1 "line 2" sh script check vol0
refused "and a volume without settings" 1 "does not exist" sh script check vol9
check "and leaves the export" test -e "$NVMET/ports/4420"
check "bad settings do not hinder a stop" env PORT=x sh script stop vol0
check "which removes the export" test ! -e "$NVMET/ports/4420"
end
