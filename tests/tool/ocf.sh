#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The resource agent, without Pacemaker and the module: a file takes the place of the device.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

export RAFTBLK OCF_FUNCTIONS_DIR=$TMP OCF_RESKEY_volume=vol0 HA_RSCTMP=$TMP/run
STATE=$HA_RSCTMP/raftblk-vol0
cat > "$TMP/ocf-shellfuncs" <<'END'
OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_CONFIGURED=6 OCF_NOT_RUNNING=7 OCF_RUNNING_MASTER=8 OCF_FAILED_MASTER=9
have_binary() { true; }
ocf_promotion_score() { echo "$*" > "$OCF_FUNCTIONS_DIR/score"; }
check_binary() { :; }
ocf_exit_reason() { echo "$*" >&2; }
END
mkdir -p "$TMP/dev/raftblk" "$HA_RSCTMP" "$TMP/sys/raftblk0/raftblk"
echo vol0 > "$TMP/sys/raftblk0/raftblk/name"
echo ok > "$TMP/sys/raftblk0/raftblk/state"
# In place of the tool: the file "code" has the exit code of status.
cat > "$TMP/bin/raftblk" <<'END'
#!/bin/sh
cd "$OCF_FUNCTIONS_DIR" || exit
echo "$*" >> calls
case $1 in
status) printf 'vol0 has code %s\n  1 n1 voter  this machine\n' "$(cat code)"; exit "$(cat code)" ;;
hold) exec "$RAFTBLK" "$@" ;;
down) rm dev/raftblk0 ;;
up) touch dev/raftblk0 ;;
esac
END
chmod +x "$TMP/bin/raftblk"
echo 0 > "$TMP/code"
touch "$TMP/dev/raftblk0"
ln -s ../raftblk0 "$TMP/dev/raftblk/vol0"
sed -e "s|/dev/raftblk|$TMP/dev/raftblk|g" -e "s|/sys/block|$TMP/sys|" -e 's/ -b / -e /g' \
	-e 's/sleep 2/sleep 0.1/' "$TOP/userspace/dist/raftblk.ocf" > "$TMP/agent"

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

scores() { echo "$1" > "$TMP/code"; : > "$TMP/score"; agent monitor; [ "$(cat "$TMP/score")" = "$2" ]; }
called() { [ "$(grep -c "$2" "$TMP/calls")" -ge "$1" ]; }		# called TIMES WORDS
soon() { for _ in $(seq 600); do "$@" && return; sleep 0.1; done; return 1; }

check "a member without a device, such as a witness, is well" gives 0 monitor
touch "$TMP/dev/raftblk0"
check "it can be promoted while I/O goes on" scores 11 "-v 100"
check "an election changes nothing" scores 12 ""
check "it cannot while I/O waits" scores 13 "-D"
OCF_RESKEY_patience=soon refused "a patience that is no number" 6 "number of seconds" agent validate-all

OCF_RESKEY_patience=3600 agent promote
: > "$TMP/calls"
soon called 3 status
check "I/O may wait for a while" gives 8 monitor
check "and the score stays" scores 13 ""
agent demote
OCF_RESKEY_patience=1 agent promote
check "then the member goes down, so that I/O ends" soon called 1 "down vol0 --force"
check "and comes up again" soon called 1 "up vol0"
refused "the monitor fails with the verdict" 9 "vol0 has code 13" agent monitor
check "and takes the score away" scores 0 "-D"
check "stopped" agent stop
check "nobody has the device open in the end" free
for fd in $(holders); do
	kill "$(cut -d / -f 3 <<<"$fd")"
done
end
