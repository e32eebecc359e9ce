#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Disks and addresses that a member cannot use are refused with the cause.
. ./lib.sh

must sh -c 'echo 1 > /proc/sys/net/ipv4/ip_nonlocal_bind'
fails "an address of another machine, with ip_nonlocal_bind" "not an address of this machine" \
	raftblk create vol /dev/vda --addr 192.0.2.1
check "one of this machine" raftblk create vol /dev/vda --addr 10.0.0.1
must sh -c 'echo 0 > /proc/sys/net/ipv4/ip_nonlocal_bind'

if modprobe vrf 2> /dev/null; then
	must ip link add blue type vrf table 10
	must ip address add 192.0.2.1/24 dev blue
	must ip link set blue up
	fails "an address in a VRF" "is in a VRF" raftblk create other /dev/vdb --addr 192.0.2.1
	must ip link set eth0 master blue
	fails "one of an interface in a VRF" "is in a VRF" \
		raftblk create other /dev/vdb --addr 10.0.0.1
	must ip link delete blue
fi

must modprobe null_blk zoned=1 zone_size=4 gb=1
fails "a zoned disk" "is a zoned disk" raftblk create other /dev/nullb0 --addr 127.0.0.1
fails "a zoned log device" "is a zoned disk" \
	raftblk create other /dev/vdb --log-device /dev/nullb0 --addr 127.0.0.1
end
