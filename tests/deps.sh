#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
#
# Installs the Debian packages that building and testing need.  Quiet and
# quick when nothing is missing: then it does not even start apt.
#
# The group `build` asks for programs, libraries and headers, not for packages.  So it holds on
# any system.
#
# usage: tests/deps.sh [GROUP]...     (default: all that `make test-all` needs from the start)
set -eu

here=$(dirname "$0")
tool='git gcc make libc6-dev libmnl-dev libjson-c-dev libblkid-dev libgcrypt20-dev
	libmount-dev libsystemd-dev pkg-config kmod xz-utils'
fedora='gcc make pkgconf libmnl-devel json-c-devel libblkid-devel libgcrypt-devel systemd-devel
	kernel-devel kmod xz'
arch='gcc make pkgconf libmnl json-c util-linux-libs libgcrypt systemd-libs linux-headers kmod xz'
csi='protobuf-compiler libprotobuf-dev'
# systemd is here for systemd-escape.
check="$tool patch python3 python3-yaml e2fsprogs util-linux fdisk strace mandoc systemd jq
	xfsprogs btrfs-progs cryptsetup-bin qemu-utils restic iproute2"
package='build-essential debhelper dh-dkms libmnl-dev libjson-c-dev libblkid-dev libgcrypt20-dev
	libmount-dev libsystemd-dev pkg-config'
repo='apt-utils gnupg'
lab="$tool qemu-system-x86 qemu-utils busybox-static nbdkit nbdkit-plugin-dev python3 python3-yaml
	e2fsprogs util-linux fdisk cpio zstd fio dmsetup lvm2 iproute2 ocfs2-tools
	thin-provisioning-tools xfsprogs strace libfaketime"
scenarios="drbd-utils lintian dkms python3-dissononce python3-jsonschema openssl $csi python3-grpcio
	python3-protobuf"
debug='linux-source-6.1 flex bison bc libelf-dev libssl-dev ccache rsync
	xz-utils gcc make patch'
lint='rsync sparse shellcheck linux-source clang libclang-rt-dev flake8 mypy
	mypy-protobuf libperl-critic-perl'
cross='gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-system-arm'
edit='bear universal-ctags'

fail() {
	printf 'deps: %s\n' "$@" >&2
	exit 1
}

has() { command -v "$1" > /dev/null; }
is_ubuntu() { [ -e /etc/dpkg/origins/ubuntu ]; }
has_source_of_6_1() { grep -qs '^12\.' /etc/debian_version; }
has_headers() { [ -e "${KDIR:-/lib/modules/$("$here/kernel/headers")/build}/Makefile" ]; }

# Prints what the module and the tool lack here.
lacking() {
	for program in cc make pkg-config xz depmod; do
		has $program || [ -x "/sbin/$program" ] || printf ' %s' $program
	done
	for library in libmnl json-c blkid libgcrypt libsystemd; do
		pkg-config --exists $library 2> /dev/null || printf ' %s' $library
	done
	has_headers || printf ' kernel-headers'
}

want_build() {
	lacks=$(lacking)
	[ -n "$lacks" ] || return 0
	if [ -n "${KDIR-}" ] && ! has_headers; then
		fail "KDIR=$KDIR has no kernel headers"
	elif has apt-get; then
		want="$want $tool"
		is_ubuntu && flavour=generic || flavour=$(dpkg --print-architecture)
		has_headers || want="$want linux-headers-$flavour"
	elif has dnf; then
		# shellcheck disable=SC2086,SC2116
		fail "missing:$lacks" "run as root: dnf install $(echo $fedora)"
	elif has pacman; then
		fail "missing:$lacks" "run as root: pacman -S --needed $arch"
	else
		fail "missing:$lacks" "install these, with the libraries' development files"
	fi
}

in_container() {
	fail "$1" "run it in a container: tests/container make TARGET"
}

# The guests are made of this machine's programs, and boot Debian's kernel for x86-64.
check_lab() {
	if is_ubuntu || [ "$(uname -m)" != x86_64 ]; then
		in_container "the virtual machines need Debian on x86-64"
	fi
	room=$(df -Pm "$here" | awk 'NR == 2 { print $4 }')
	[ -d "$here/../build/lab" ] || [ "$room" -ge 3000 ] ||
		fail "the virtual machines need 3000 MiB of disk, and $room are free here" \
			"make room, or clone the repository to another filesystem"
	memory=$(awk '/^MemTotal:/ { print int($2 / 1024) }' /proc/meminfo)
	limit=$(cat /sys/fs/cgroup/memory.max 2> /dev/null) || limit=max
	[ "$limit" = max ] || [ $((limit >> 20)) -ge "$memory" ] || memory=$((limit >> 20))
	[ "$memory" -ge 2500 ] ||
		fail "the virtual machines need 2500 MiB of memory, and this machine has $memory" \
			"'make check' runs the tests that need none"
}

want=
if [ $# -eq 0 ]; then
	set -- build package repo test lint
	! has_source_of_6_1 || set -- "$@" debug
fi
for group; do
	[ "$group" = build ] || has apt-get || in_container "this needs Debian"
	case $group in
	build) want_build ;;
	check) want="$want $check" ;;
	package) want="$want $package" ;;
	repo)  want="$want $repo" ;;
	csi)   want="$want $csi" ;;
	lab)   check_lab; want="$want $lab" ;;
	test)  check_lab; want="$want $check $lab $scenarios" ;;
	debug) has_source_of_6_1 || in_container "the debug kernel needs Debian 12"
	       want="$want $debug" ;;
	lint)  want="$want $lint" ;;
	cross) want="$want $cross" ;;
	bare)  want="$want debootstrap" ;;
	edit)  want="$want $edit" ;;
	*) echo "usage: $0 [build|check|package|repo|csi|lab|test|debug|lint|cross|bare|edit]..." >&2
	   exit 2 ;;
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

[ "$(id -u)" -eq 0 ] ||
	fail "some packages are missing" "run as root: apt-get update && apt-get install$missing"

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
		fail "apt-get could not install$missing"
	fi
fi
echo "deps: done" >&2
