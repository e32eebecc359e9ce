#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Swap on a volume while memory is short: everything goes on, and pages come back unchanged.
. ./lib.sh

[ -e /proc/swaps ] || skip_all "no CONFIG_SWAP"
# With all its checks, that kernel swaps 1 MB/s, and the OOM killer does not wait for that.
[ ! -e /sys/kernel/debug/kmemleak ] || skip_all "the debug kernel is too slow"

create vol /dev/vdd --log-size 16M --size 128M
SWAP=$BD
must mkswap "$SWAP"
check "swapon" swapon "$SWAP"
create other /dev/vda --log-size 8M --size 8M

# Write tmpfs files until 64 MiB have been swapped out, while a writer uses another volume.
kb() { sed -n "s/^$1: *\([0-9]*\) kB/\1/p" /proc/meminfo; }
swapped() { echo $(($(kb SwapTotal) - $(kb SwapFree))); }
must mkdir $TMP/hog
# The files have to outgrow the memory, however little of it the kernel needs.
must mount -t tmpfs -o size=200% none $TMP/hog
noise $TMP/data 65536
fill()
{
	_n=0
	while [ "$(swapped)" -lt $((64 << 10)) ]; do
		_n=$((_n + 1))
		noise "$TMP/hog/$_n" $((8 << 20)) "$_n" &&
			put $TMP/data $(((_n % 8) << 20)) || return 1
	done
}
# Check the oldest files, which are swapped out; reading all would swap them in and out
# again and again.
unchanged()
{
	for _n in 1 2; do
		io noisy "$TMP/hog/$_n" "$_n" || return 1
	done
}
written()
{
	for _n in 0 1 2 3 4 5 6 7; do
		same $TMP/data $((_n << 20)) || return 1
	done
}
check "files and writes, until much is swapped out" fill
check "two files as they were" unchanged
check "the writes, too" written
must umount $TMP/hog
check "swapoff" swapoff "$SWAP"
end
