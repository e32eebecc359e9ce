# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# Sourced by the scripts in this folder: TAP, and a temporary folder.
set -u

: "${TOP:=$(cd "$(dirname "$0")/../.." && pwd)}"
: "${O:=$TOP/build}"
: "${RAFTBLK:=$O/userspace/raftblk}"
TMP=$(mktemp -d)
# Whatever a test has mounted there is not its own to delete.
trap 'rm -rf --one-file-system "$TMP"' EXIT
tests=0

# The tool loads the module if it is missing.  Prevent that, because no test may load
# anything into the kernel of the machine it runs on.
mkdir -p "$TMP/bin"
printf '#!/bin/sh\necho "modprobe: FATAL: not in a test" >&2\nexit 1\n' > "$TMP/bin/modprobe"
chmod +x "$TMP/bin/modprobe"
# Debian's: one that a shim has to find first takes ten times as long to start.
ln -s /usr/bin/python3 "$TMP/bin/python3"
export PATH=$TMP/bin:$PATH
export RAFTBLK_ALLOW_FILE=1
# The rest of a script is for long runs.
end_if_short() { [ -z "${SHORT:-}" ] || { end; exit; }; }
module_loaded() { [ -d /sys/module/raftblk ]; }

result()	# result STATUS NAME
{
	tests=$((tests + 1))
	if [ "$1" -eq 0 ]; then
		echo "ok $tests - $2"
	else
		echo "not ok $tests - $2"
	fi
}

skip()		# skip NAME WHY
{
	tests=$((tests + 1))
	echo "ok $tests - $1 # SKIP $2"
}

check()		# check NAME COMMAND...: it succeeds
{
	local name=$1
	shift
	if "$@" > "$TMP/out" 2> "$TMP/err"; then
		result 0 "$name"
	else
		awk '{ print "# " $0 }' "$TMP/out" "$TMP/err"
		result 1 "$name"
	fi
}

# refused NAME CODE PATTERN COMMAND...: exit code CODE, one message on stderr that
# matches PATTERN, nothing on stdout
refused()
{
	local name=$1 code=$2 pattern=$3 rc
	shift 3
	"$@" > "$TMP/out" 2> "$TMP/err" < /dev/null
	rc=$?
	if [ "$rc" -eq "$code" ] && grep -qE -e "$pattern" "$TMP/err" && [ ! -s "$TMP/out" ]; then
		result 0 "$name"
	else
		echo "# exit code $rc, wanted $code and /$pattern/"
		awk '{ print "# " $0 }' "$TMP/out" "$TMP/err"
		result 1 "$name"
	fi
}

# unchanged NAME FILE CODE PATTERN COMMAND...: refused, and FILE does not change
unchanged()
{
	local name=$1 file=$2
	shift 2
	rm -f "$TMP/.before"
	cp "$file" "$TMP/.before"
	refused "$name" "$@"
	# A file that is older than its copy was not written.  That spares reading large ones.
	[[ -f $file && $file -ot $TMP/.before ]] || cmp -s "$TMP/.before" "$file"
	result $? "$name: nothing changed"
}

end()
{
	echo "# end of script"
}
