#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The manual's settings for the timers, as systemd reads them.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

UNITS=$TMP/units
mkdir "$UNITS"
for file in "$TOP"/userspace/dist/systemd/raftblk-{backup,snapshot}@.*; do
	sed "s|@SBINDIR@|${RAFTBLK%/*}|" "$file" > "$UNITS/$(basename "$file" .in)"
done

# From the line that names the unit to the one that tells systemd
follow()	# follow PAGE
{
	sed -En "/# unit=/,/# systemctl daemon-reload/ { s/^    ((n1|all)# )?//; s|/etc/systemd/system|$UNITS|; p }" \
		"$TOP/Documentation/$1" | sed '$d' | sh -e
}
# Only its debug output has the settings of a unit.
has()		# has UNIT SETTING VALUE...
{
	diff <(printf '%s\n' "${@:3}" | sort) <(SYSTEMD_UNIT_PATH=$UNITS: SYSTEMD_LOG_LEVEL=debug \
		systemd-analyze verify --man=no "$1" 2> /dev/null | sed -n "s/^\s*$2: //p" | sort)
}

check "backups: the defaults" \
	has raftblk-backup@tank-db.service Environment DIR=/backup/tank/db EVERY=1d KEEP=30
check "backups: the page's commands" follow timers.md
check "backups: they last a year" \
	has raftblk-backup@tank.service "Command Line" \
	'raftblk backup tank /backup/tank --every 1d --keep daily=30,monthly=12 --except "tmp-*"'
check "snapshots: the page's commands" follow snapshots.md
check "snapshots: 90 are kept" has raftblk-snapshot@tank-db.service Environment KEEP=90
check "snapshots: one each day, and no longer each hour" \
	has raftblk-snapshot@tank-db.timer OnCalendar '*-*-* 00:00:00'
check "another volume keeps the defaults" has raftblk-snapshot@tank-wal.service Environment KEEP=24
end
