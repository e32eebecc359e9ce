#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
#
# Installs the Debian packages that building and testing need.  Quiet and
# quick when nothing is missing: then it does not even start apt.
#
# usage: tests/deps.sh [build|check|package|csi|test|debug|lint|cross|edit]...     (default: all but the last two)
set -eu

tool='git gcc make libc6-dev libmnl-dev libjson-c-dev libblkid-dev libgcrypt20-dev
	libmount-dev libsystemd-dev pkg-config'
build="$tool linux-headers-amd64"
csi='protobuf-compiler libprotobuf-dev'
# systemd is here for systemd-escape.
check="$tool patch python3 python3-yaml e2fsprogs util-linux fdisk strace mandoc systemd
	xfsprogs btrfs-progs cryptsetup-bin qemu-utils restic $csi python3-grpcio python3-protobuf"
package='build-essential debhelper dh-dkms libmnl-dev libjson-c-dev libblkid-dev libgcrypt20-dev
	libmount-dev libsystemd-dev pkg-config'
test='qemu-system-x86 busybox-static nbdkit nbdkit-plugin-dev
	e2fsprogs util-linux fdisk kmod cpio xz-utils zstd fio dmsetup lvm2 iproute2 ocfs2-tools
	thin-provisioning-tools
	python3 python3-yaml jq drbd-utils strace mandoc lintian dkms libfaketime
	python3-dissononce python3-jsonschema openssl'
debug='linux-source-6.1 flex bison bc libelf-dev libssl-dev ccache rsync
	xz-utils gcc make patch'
lint='rsync sparse shellcheck linux-source-6.1 clang libclang-rt-14-dev flake8 mypy
	mypy-protobuf libperl-critic-perl'
cross='gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-system-arm'
edit='bear universal-ctags'

want=
[ $# -gt 0 ] || set -- build package test debug lint
for group; do
	case $group in
	build) want="$want $build" ;;
	check) want="$want $check" ;;
	package) want="$want $package" ;;
	csi)   want="$want $csi" ;;
	test)  want="$want $check $test" ;;
	debug) want="$want $debug" ;;
	lint)  want="$want $lint" ;;
	cross) want="$want $cross" ;;
	edit)  want="$want $edit" ;;
	*) echo "usage: $0 [build|check|package|csi|test|debug|lint|cross|edit]..." >&2; exit 2 ;;
	esac
done

installed() {
	state=$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null) || return 1
	[ "$state" = installed ]
}

missing=
for package in $want; do
	case " $missing " in *" $package "*) continue ;; esac
	installed "$package" || missing="$missing $package"
done
[ -n "$missing" ] || exit 0

if [ "$(id -u)" -ne 0 ]; then
	echo "deps: missing:$missing" >&2
	echo "deps: run as root: apt-get install$missing" >&2
	exit 1
fi

log=$(mktemp)
trap 'rm -f "$log"' EXIT
export DEBIAN_FRONTEND=noninteractive

install_missing() {
	# shellcheck disable=SC2086
	apt-get install -y --no-install-recommends $missing >"$log" 2>&1
}

echo "deps: installing$missing" >&2
if ! install_missing; then
	echo "deps: refreshing the package lists" >&2
	apt-get update >"$log" 2>&1 || true
	if ! install_missing; then
		tail -20 "$log" >&2
		echo "deps: apt-get could not install$missing" >&2
		exit 1
	fi
fi
echo "deps: done" >&2
