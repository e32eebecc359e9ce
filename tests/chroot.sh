# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# A bare Debian in the folder $root.  The caller is root, and has a mount namespace of its own.
: "${root:?}"

# shellcheck disable=SC2016
mirror()	# mirror LABEL
{
	apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' "Label: $1" | head -n 1
}

# The system gets this machine's way to the mirror, and nothing else.  A mirror may be out of date,
# but its content is signed.
bootstrap()	# bootstrap SUITE
{
	rm -rf --one-file-system "$root" && mkdir -p "$root" && mount --bind "$root" "$root" &&
		(set -o pipefail; debootstrap --variant=minbase "$1" "$root" "$(mirror Debian)" | tail -n 1) ||
		return
	{
		apt-config dump | grep -iE '^Acquire::https?::Proxy' || :
		echo 'Acquire::Check-Valid-Until "false";'
	} > "$root/etc/apt/apt.conf.d/50mirror"
	cp /etc/hosts /etc/resolv.conf "$root/etc" && mount -t proc proc "$root/proc"
}

inside()	# inside LINE
{
	chroot "$root" env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin HOME=/root \
		DEBIAN_FRONTEND=noninteractive sh -c "$1" < /dev/null
}
