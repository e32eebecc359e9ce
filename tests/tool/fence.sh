#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The fence agent, without the module: a script takes the place of the tool.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

export TMP
# A fence is a file.  The volume "down" does not answer.
cat > "$TMP/bin/raftblk" <<'END'
#!/bin/sh
cd "$TMP" || exit
case $* in
*" down"*) echo "down: no leader" >&2; exit 4 ;;
"member list --json -- late") [ -e up ] || { touch up; exit 1; } ;;
"unfence -- late "*) [ -e up ] || exit 1; [ -e leader ] || { touch leader; exit 4; } ;;
"unfence -- a nobody") exit 1 ;;
"fence -- "*) touch "fenced-$3-$4" ;;
"unfence -- "*) rm -f "fenced-$3-$4" ;;
"fence --status -- "*) if [ -e "fenced-$4-$5" ]; then echo fenced; else echo not fenced; fi ;;
"member list --json -- "*) printf '[\n  {\n    "id":%s,\n    "host":"%s"\n  }\n]\n' 1 n1 2 "n-$5" ;;
"client list --json -- "*) printf '[\n  {\n    "id":1000001,\n    "name":"web1"\n  }\n]\n' ;;
*) exit 2 ;;
esac
END
chmod +x "$TMP/bin/raftblk"
AGENT=$TOP/userspace/dist/fence_raftblk

agent() { printf '%s\n' "$@" | "$AGENT"; }
gives() { agent "${@:2}"; [ $? -eq "$1" ]; }		# gives CODE OPTION...
fences() { [ "$(find "$TMP" -name 'fenced-*' -printf '%f\n' | sort | xargs)" = "$*" ]; }
unfinished() { printf 'volume=a\nplug=n3' | "$AGENT"; }
describes() {
	agent action=metadata | python3 -c '
import sys, xml.etree.ElementTree as xml
assert xml.parse(sys.stdin).find("actions/action[@name=\"on\"]").get("automatic") == "1"'
}

check "its description asks for unfencing" describes
check "its page is well-formed" mandoc -T lint -W warning "$AGENT.8"
check "a machine is on" gives 0 action=status volume=a,b plug=n2
check "DLM names no action" agent node=7 fail_time=1 volume=a plug=n2
check "and the machine is fenced, not the node of corosync" fences fenced-a-n2
check "it is on while it can write to one volume" gives 0 action=status volume=a,b plug=n2
check "Pacemaker asks for a reboot" agent "# a comment" action=reboot volume=a,b nodename=x port=n2
check "then it is off" gives 2 action=status volume=a,b nodename=n2
check "unfenced with arguments" "$AGENT" -o on --volume a,b --plug=n2
check "no fence is left" fences
check "unfencing waits for the member and a leader" gives 0 action=on volume=late plug=n2
check "but not after another error" gives 1 action=on volume=a plug=nobody
check "a volume that fails makes the fence fail" gives 1 action=off volume=down,b plug=n2
check "but the other one is fenced" fences fenced-b-n2
check "and the status is not known" gives 1 action=status volume=b,down plug=n2
check "the last line needs no end" unfinished
check "and counts" fences fenced-a-n3 fenced-b-n2
check "each machine is listed once" test "$(agent action=list volume=a,b | xargs)" = "n-a, n-b, n1, web1,"
check "no list without a volume's members" gives 1 action=list volume=down,a
check "monitored" gives 0 action=monitor volume=a,b
check "the monitor fails without a leader" gives 1 action=monitor volume=a,down
refused "no volume" 1 "option volume is missing" agent action=off plug=n2
refused "only commas" 1 "option volume is missing" agent action=off plug=n2 volume=,
refused "only the node of corosync" 1 "option plug is missing" agent volume=a node=2
refused "an unknown action" 1 "unknown action 'of'" agent action=of volume=a plug=n1
refused "an unknown argument" 1 "unknown option '--plg'" "$AGENT" --volume=a --plg=n1
end
