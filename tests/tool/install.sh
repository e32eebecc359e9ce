#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Which files `make install` installs, and that rule and unit call the installed tool.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

install_to()	# install_to DIR PREFIX
{
	make --no-print-directory -s -C "$TOP/userspace" O="$O" DESTDIR="$1" PREFIX="$2" install
}

complete()	# complete DIR PREFIX UDEV UNITS
{
	local file
	for file in "$2/sbin/raftblk" "$2/share/man/man8/raftblk.8" \
		"$2/share/bash-completion/completions/raftblk" \
		"$3/60-raftblk.rules" "$4/raftblk@.service" \
		"$4/raftblk-verify@.service" "$4/raftblk-verify@.timer" \
		"$4/raftblk-snapshot@.service" "$4/raftblk-snapshot@.timer" \
		"$4/raftblk-service@.service" "$4/raftblk-failed@.service" "$4/raftblk-guard.service" \
		"$4/raftblk-lvm@.service" "$4/raftblk-members.service" "$4/raftblk-client@.service" \
		"$4/raftblk-tend@.service" "$4/raftblk-backup@.service" "$4/raftblk-backup@.timer" \
		"$4/raftblk-witness-disk.service" \
		"$4/raftblk-nvme@.service" "$2/libexec/raftblk/nvme-export" \
		"$4/raftblk-late.service" "$4/raftblk-late@.target" "$4/raftblk-retry@.service" \
		"$2/libexec/raftblk/late-units" "$4/raftblk-monitor.service" \
		"$4/raftblk-metrics.service" "$4/raftblk-metrics.timer" \
		/usr/lib/ocf/resource.d/raftblk/volume /etc/apt/apt.conf.d/80raftblk \
		/usr/sbin/fence_raftblk "$2/share/man/man8/fence_raftblk.8" \
		"$4-generators/raftblk-generator"; do
		[ -s "$1$file" ] || { echo "no $file"; return 1; }
	done
	[ "$(find "$1" -type f | wc -l)" -eq 33 ] || { find "$1" -type f; return 1; }
	[ -x "$1$2/sbin/raftblk" ] && ! grep -r '@[A-Z]*@' "$1$3" "$1$4" &&
		grep -q "IMPORT{program}=\"$2/sbin/raftblk probe " "$1$3/60-raftblk.rules" &&
		grep -q "^ExecStart=$2/sbin/raftblk up " "$1$4/raftblk@.service" &&
		grep -q "^ExecStart=$2/sbin/raftblk verify " "$1$4/raftblk-verify@.service"
}

# Its backslashes would be lost.
no_escaped_names() { ! grep -r 'sh -c.*%[inp]' "$TMP/a/etc/systemd/system"; }

# deps ARGUMENT...: `make install` would install packages on this machine
deps() { make -n -C "$TOP" SUBMAKE=: install "$@" | grep tests/deps.sh; }
no_deps() { ! deps "$@"; }

check "installing here installs what the build needs" deps
check "installing into a folder leaves this machine alone" no_deps DESTDIR="$TMP/a"
check "install" install_to "$TMP/a" /usr/local
check "installed, and nothing else; rule and unit find it" \
	complete "$TMP/a" /usr/local /etc/udev/rules.d /etc/systemd/system
echo edited > "$TMP/a/etc/systemd/system/raftblk-monitor.service"
install_to "$TMP/a" /usr/local > /dev/null
check "an edited unit for monitoring stays" grep -x edited "$TMP/a/etc/systemd/system/raftblk-monitor.service"
check "no unit gives an escaped name to a shell" no_escaped_names
check "install, as a package does" install_to "$TMP/b" /usr
check "installed as a package: udev and systemd have it where they look" \
	complete "$TMP/b" /usr /usr/lib/udev/rules.d /usr/lib/systemd/system
check "what was installed runs" "$TMP/a/usr/local/sbin/raftblk" help
end
