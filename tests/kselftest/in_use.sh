#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# No command changes a device that a loop device or a process uses.  Probes do not count.
# klog: ^device-mapper: core: CONFIG_IMA
# klog: ^loop\d+: detected capacity change
. ./lib.sh

HERE="--addr 127.0.0.1:7451"
JOIN="join 127.0.0.1 $HERE --token-file $TMP/token"

member()	# member DEV [OPTION...]
{
	must raftblk create "m${1##*m}" "$@" --addr 127.0.0.1 --no-up --assume-zero --size 4M --log-size 4M
}

# Each command has a device of its own, so that they can all wait at the same time.
cat > $TMP/commands << END
0 create new /dev/ram0 $HERE --no-up --force
1 create new /dev/ram1 $HERE --no-up --force --yes --adopt --size 4M --log-size 4M
2 $JOIN /dev/ram2 --force --yes
3 $JOIN /dev/ram3 --force --yes --adopt
4 release /dev/ram4 --force --yes
5 wipe /dev/ram5 --force --yes
6 convert /dev/ram6 --force
7 rescue /dev/ram7 --force --yes --no-up
8 clone /dev/ram8 $HERE --force --yes --no-up
9 create new /dev/vdb $HERE --no-up --force --log-device /dev/ram9
10 release /dev/vdc --force --yes
END
USED=$(seq 0 10)

digests() { for _n in $USED; do digest "/dev/ram$_n"; done; digest /dev/vdb; digest /dev/vdc; }

all_refuse()	# all_refuse WHO: the file user.N has what the command for /dev/ramN must name
{
	_pids=
	while read -r n words; do
		# shellcheck disable=SC2086
		(raftblk $words; echo "exit code $?") > "$TMP/said.$n" 2>&1 < /dev/null &
		_pids="$_pids $!"
	done < $TMP/commands
	# shellcheck disable=SC2086
	wait $_pids
	while read -r n words; do
		grep -q "/dev/ram$n is in use: .*$(cat "$TMP/user.$n").*run this command again" \
			"$TMP/said.$n" && grep -qx "exit code 1" "$TMP/said.$n"
		_wrong=$?
		[ $_wrong -eq 0 ] || sed 's/^/# /' "$TMP/said.$n"
		result $_wrong "$1: $words"
	done < $TMP/commands
	is "$1: nothing has changed" "$(digests)" "$before"
}

has_open() { [ -b "/proc/$1/fd/9" ]; }

user()		# user SCRIPT: a process that has a device open as number 9.  Sets USER
{
	sh -c "$1" &
	USER=$!
	until has_open $USER; do must kill -0 $USER; done
}

leave() { kill "$@"; wait "$@" 2> /dev/null; }
new() { raftblk create new "$@" --addr 127.0.0.1 --no-up --assume-zero; }
dry() { raftblk "$@" --dry-run | grep "must not be in use"; }
dry_names() { _who=$1; shift; dry "$@" | grep -F "$_who"; }
goes_on() { check "$1" new "$2"; must raftblk wipe "$2" --yes; }

must modprobe brd rd_nr=11 rd_size=16384
must modprobe loop max_loop=11
create vol /dev/vda --size 4M
raftblk token vol > $TMP/token
must raftblk down vol
for n in 4 5 6 7 8; do member /dev/ram$n; done
must raftblk create apart /dev/vdc --addr 127.0.0.1 --no-up --size 4M --log-device /dev/ram10
before=$(digests)

for n in $USED; do
	must losetup "/dev/loop$n" "/dev/ram$n"
	echo "loop$n is built on it" > "$TMP/user.$n"
done
all_refuse "a loop device"
check "create --dry-run names it" dry_names loop1 \
	create new /dev/ram1 --addr 127.0.0.1 --adopt --size 4M --log-size 4M
must losetup -D

users=
for n in $USED; do
	user "exec sleep 600 9<> /dev/ram$n"
	users="$users $USER"
	echo "open for writing in process $USER (" > "$TMP/user.$n"
done
all_refuse "a writer"
check "rescue --dry-run names it, also on the log device" dry_names "$(cat $TMP/user.10)" \
	rescue /dev/vdc
# shellcheck disable=SC2086
leave $users
is "and then names nobody" "$(dry rescue /dev/vdc 2> /dev/null)" ""

# ---- other ways to the same blocks ----

must sh -c 'printf "2048,16M\n,16M\n" | sfdisk -q /dev/vdd'
user "exec sleep 600 9<> /dev/vdd1"
fails "a writer on a partition" "process $USER (" new /dev/vdd --force
goes_on "but not on the next partition" /dev/vdd2
leave $USER
must losetup /dev/loop0 /dev/vdd
fails "a loop device on the whole disk" "loop0 is built on it" new /dev/vdd2
must losetup -d /dev/loop0
must mkswap /dev/vdd2
fails "a partition with data" "swap" new /dev/vdd2
is "is not a partition of itself" "$(new /dev/vdd2 2>&1 | grep -F '(.)')" ""
must wipefs -a /dev/vdd2
must wipefs -a /dev/vdd

must mkdir $TMP/jail
user "exec unshare -m sh -c 'mount -t tmpfs none $TMP/jail && mknod $TMP/jail/disk b 1 0 &&
	exec sleep 600 9<> $TMP/jail/disk'"
fails "a writer with a node and a mount namespace of its own" "process $USER (" new /dev/ram0
must losetup /dev/loop0 "/proc/$USER/root$TMP/jail/disk"
leave $USER
fails "a loop device on that node" "loop0 is built on it" new /dev/ram0
must losetup -d /dev/loop0

# ---- readers ----

user "exec sleep 600 9< /dev/ram0"
fails "a reader that stays" "open for reading in process $USER (" new /dev/ram0
check "--force goes on" new /dev/ram0 --force
leave $USER
check "the caller may hold the device" flock /dev/ram0 raftblk wipe /dev/ram0 --yes

# ---- a script that locks the device, as in flock(1) ----

NEW="raftblk create new /dev/ram0 --addr 127.0.0.1 --no-up --assume-zero"
WIPE="raftblk wipe /dev/ram0 --yes"
locked() { sh -c "(flock 9 && { $1; }; exit) 9> /dev/ram0"; }

check "the caller may have it open for writing" locked "$NEW && $WIPE"
check "its pipeline inherits the lock" locked "$NEW | cat && raftblk dump /dev/ram0"
before=$(digest /dev/ram0)
beside() { locked "$1 & $WIPE; code=\$?; kill \$!; exit \$code"; }
fails "a writer beside the command" "open for writing" beside "sleep 600 8<> /dev/ram0"
fails "one with the same number" "open for writing" beside "sleep 600 9<> /dev/ram0"
fails "one that writes to the lock" "open for writing" beside "sleep 600 >&9"
fails "one that has inherited the device without a lock" "open for writing" \
	beside "flock -u 9; sleep 600"
must losetup /dev/loop0 /dev/ram0
fails "a loop device" "loop0 is built on it" locked "$WIPE"
must losetup -d /dev/loop0
is "nothing has changed" "$(digest /dev/ram0)" "$before"
must raftblk wipe /dev/ram0 --yes

# ---- readers that do not count ----

# It leaves when the command has had the device open for a while.
user "exec 9< /dev/ram0; until ls -l /proc/\$(pidof raftblk)/fd 2>&1 | grep -q ram0; do :; done"
goes_on "a reader that passes" /dev/ram0
wait

user "exec sleep 600 9< /dev/ram0"
first=$USER
while [ ! -e $TMP/enough ]; do
	sleep 1 9< /dev/ram0 &
	usleep 300000
	! pidof raftblk > /dev/null || kill $first 2> /dev/null
done &
goes_on "readers that come one after the other" /dev/ram0
touch $TMP/enough
wait

for name in systemd-udevd blkid multipathd raftblk; do
	must cp /bin/sleep "$TMP/$name"
	user "exec $TMP/$name 600 9< /dev/ram0"
	goes_on "$name, however long it reads" /dev/ram0
	leave $USER
done

# ---- the copies of shards ----

export DM_DISABLE_UDEV=1	# there is none here
must modprobe dm_mod
must lvm vgcreate --yes --physicalextentsize 1M group /dev/vdd
must raftblk create parts --vg group --shards 1 --copies 1 --size 16M --log-size 4M --addr 127.0.0.1
must raftblk down parts
user "exec sleep 600 9<> /dev/group/parts-shard-1"
for verb in wipe rescue; do
	fails "$verb of a root whose shard is in use" "process $USER (" \
		raftblk $verb /dev/group/parts-root --force --yes
done
leave $USER
check "and when it is free" raftblk wipe /dev/group/parts-root --yes

# ---- another program's label ----

must mkswap /dev/ram4
fails "release of a member that was reused" "add --force" raftblk release /dev/ram4 --yes
check "--force goes on" raftblk release /dev/ram4 --yes --force
end
