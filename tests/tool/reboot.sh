#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The manual's loop that reboots a cluster, against a stand-in for ssh.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

sed -n '/^## Reboot a machine/,/^## Form/s/^    //p' "$TOP/Documentation/operating.md" > "$TMP/loop"
echo '#!/bin/sh' > "$TMP/bin/sleep"
# After 'systemctl reboot', a machine answers once more, and then is off for one call.
cat > "$TMP/bin/ssh" <<'SSH'
#!/bin/bash
host=$1; shift
cd "$TMP" || exit
calls=$(cat "$host.calls" 2>/dev/null)
[ -z "$calls" ] || echo $((calls + 1)) > "$host.calls"
[ "$calls" != 1 ] || exit 255
[ "$calls" != 2 ] || { echo new > "$host.boot"; echo "$host is back" >> said; }
case $* in
*--dry-run*) [ "$host" != "$REFUSES" ] ;;
*reboot) echo 0 > "$host.calls"; echo "$host reboots" >> said ;;
*boot_id*) line=$*; sh -c "${line//\/proc\/sys\/kernel\/random\/boot_id/$host.boot}" ;;
esac
SSH
chmod +x "$TMP/bin/ssh" "$TMP/bin/sleep"
export TMP

# looped NAME REFUSES WANTED
looped()
{
	rm -f "$TMP"/n?.calls "$TMP/said"
	echo old | tee "$TMP"/n{1,2,3}.boot > /dev/null
	REFUSES=$2 timeout 120 sh "$TMP/loop"
	[ "$(paste -sd, "$TMP/said")" = "$3" ]
	result $? "$1"
}

looped "a machine reboots only when the one before it is back" "" \
	"n1 reboots,n1 is back,n2 reboots,n2 is back,n3 reboots,n3 is back"
looped "a no ends the loop" n2 "n1 reboots,n1 is back"

refused "--wait alone" 2 "needs --dry-run" "$RAFTBLK" down --wait 5min
refused "a time without a unit" 2 "looks like 30s" "$RAFTBLK" down --dry-run --wait 5
refused "--dry-run with --force" 2 "goes with neither" "$RAFTBLK" down --dry-run --force
end
