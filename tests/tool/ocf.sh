#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The resource agent, without Pacemaker and the module: a file takes the place of the device.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

export OCF_FUNCTIONS_DIR=$TMP OCF_RESKEY_volume=vol0 HA_RSCTMP=$TMP/run
STATE=$HA_RSCTMP/raftblk-vol0
cat > "$TMP/ocf-shellfuncs" <<'END'
OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_NOT_RUNNING=7 OCF_RUNNING_MASTER=8 OCF_FAILED_MASTER=9
have_binary() { false; }
check_binary() { :; }
ocf_exit_reason() { echo "$*" >&2; }
END
ln -s "$RAFTBLK" "$TMP/bin/raftblk"
mkdir -p "$TMP/dev/raftblk" "$HA_RSCTMP"
touch "$TMP/dev/raftblk0"
ln -s ../raftblk0 "$TMP/dev/raftblk/vol0"
sed -e "s|/dev/raftblk|$TMP/dev/raftblk|g" -e 's/ -b / -e /g' "$TOP/userspace/dist/raftblk.ocf" > "$TMP/agent"

agent() { sh "$TMP/agent" "$1"; }
# As if the disk were full
full() { (trap '' XFSZ; ulimit -f 0; agent "$1" 2>&1) | cat >&2; return "${PIPESTATUS[0]}"; }
holders() { find /proc/[0-9]*/fd/9 -lname "$TMP/dev/raftblk0*" 2>/dev/null; }
gives() { agent "$2"; [ $? -eq "$1" ]; }		# gives CODE ACTION
free() { [ -z "$(holders)" ]; }

touch "$STATE"
refused "promoted with a full disk" 1 "cannot write to" full promote
check "then nobody has the device open" free
check "promoted" agent promote
check "one process has it open" test "$(holders | wc -l)" -eq 1
check "as a keeper: a reader would lose the volume, and a writer keep some kernels from mounting it" \
	test -z "$(find /proc/[0-9]*/fd/9 -lname "$TMP/dev/raftblk0*" -perm /600 2>/dev/null)"
check "monitored" gives 8 monitor
rm "$TMP/dev/raftblk0"
check "it has failed when the device is gone" gives 9 monitor
touch "$TMP/dev/raftblk0"
check "and when there is a new one" gives 9 monitor
check "it is not promoted before it is demoted" gives 9 promote
rm "$TMP/dev/raftblk0"
check "demoted although the device is gone" agent demote
check "then nobody has it open" free
for fd in $(holders); do
	kill "$(cut -d / -f 3 <<<"$fd")"
done
end
