#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# 'raftblk service' without systemd: which units it refuses, and what it writes.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

UNITS=/etc/systemd/system

# It writes to /etc and /run, so it runs where these are empty and its own, or not at all.
inside() { read -r _ _ users < /proc/self/uid_map && [ "$users" = 1 ]; }
if ! inside && unshare --user --map-root-user --mount true 2>/dev/null; then
	rm -r "$TMP"
	exec unshare --user --map-root-user --mount bash "$0"
fi
# /run comes last, because mount itself makes a folder there.
if ! inside || ! mount -t tmpfs none /sys/fs/cgroup || ! mount -t tmpfs -o size=64k none /etc ||
	! mount -t tmpfs none /run || [ -n "$(find /etc /run -mindepth 1)" ]; then
	skip "all" "it cannot have its own /etc"
	end
	exit
fi
mkdir -p /run/systemd/system "$UNITS"
touch /sys/fs/cgroup/cgroup.controllers

# In place of systemctl: $TMP/units/UNIT has the properties of a unit, $TMP/log what was done.
mkdir "$TMP/units"
cat > "$TMP/bin/systemctl" <<END
#!/bin/bash
case \$1 in
show) exec sed -nE "s/^(\${4//,/|})=//p" "$TMP/units/\$6" ;;
is-active) exit 3 ;;
*) echo "\$*" >> "$TMP/log" ;;
esac
# It reads /etc/fstab again.
[ "\$1" != daemon-reload ] || [ -s /etc/fstab ] || rm -rf /run/systemd/generator
END
chmod +x "$TMP/bin/systemctl"

unit()		# unit NAME PROPERTY...
{
	printf '%s\n' "Id=$1" LoadState=loaded "${@:2}" > "$TMP/units/$1"
}

serve()		# serve VOLUME UNIT...
{
	local name=$1
	shift
	"$RAFTBLK" service "$name" --mount "$TMP/$name" "${@/#/--start=}"
}

has()		# has UNIT LINE...: its settings for vol0 have these lines
{
	local line file=$UNITS/$1.d/raftblk-vol0.conf
	shift
	for line in "$@"; do
		grep -qxF -e "$line" "$file" || { cat "$file"; return 1; }
	done
}

lacks()		# lacks UNIT PATTERN
{
	[ -e "$UNITS/$1.d/raftblk-vol0.conf" ] && ! grep "$2" "$UNITS/$1.d/raftblk-vol0.conf"
}

unit db.service KillMode=mixed
check "a unit" serve vol0 db.service
grep -q "has no volume 'vol0' now" "$TMP/err"
result $? "it warns that the volume is missing"
check "it starts only where the volume is, and Java may stop it" has db.service \
	AssertPathExists=/run/raftblk/vol0 SuccessExitStatus=143 Slice=raftblk-vol0.slice \
	OnFailure=raftblk-failed@vol0.service

unit slapd.service KillMode=process
check "an init script" serve vol0 slapd.service
check "all of its processes end with it" has slapd.service KillMode=mixed
check "so it is with the same typed again" serve vol0 slapd.service

unit docker.service KillMode=process Delegate=yes
refused "processes that outlive their unit" 1 "docker.service: its processes go on .*KillMode=process" \
	serve vol0 docker.service
unit docker.socket Triggers=docker.service
refused "the same behind a socket" 1 "docker.service: its processes go on" serve vol0 docker.socket

unit save.timer Triggers=save.service
unit save.service
check "a timer" serve vol0 db.service save.timer
check "what it starts belongs to the service" has save.service Slice=raftblk-vol0.slice
check "but the service does not fail with it" lacks save.service OnFailure

unit chat.socket Accept=yes
check "a socket with a process for each connection" serve vol0 chat.socket
check "they belong to the service" has chat@.service PartOf=raftblk-vol0.target \
	Slice=raftblk-vol0.slice

unit app.target Wants=web.service "Requires=srv.mount basic.target"
unit web.service TriggeredBy=web.socket
unit web.socket Triggers=web.service
unit basic.target "Documentation=man:systemd.special(7)"
check "a target" serve vol0 app.target
check "what it wants belongs to the service" has web.service PartOf=raftblk-vol0.target
check "what is there for others does not" test ! -e "$UNITS/basic.target.d" -a \
	! -e "$UNITS/srv.mount.d"
check "the socket of a part is started with it" \
	grep -qx "Wants=app.target web.socket" "$UNITS/raftblk-vol0.target"
check "and stopped" has web.socket PartOf=raftblk-vol0.target
check "and disabled" grep -q "disable .*--now web.socket" "$TMP/log"

for i in a b; do
	unit "app@$i.service" "ConsistsOf=worker@$i.service"
	unit "worker@$i.service"
done
check "an instance" serve vol0 app@a.service
check "another one on another volume" serve vol1 app@b.service
check "each has its own part" has worker@a.service PartOf=raftblk-vol0.target
check "and not that of the other" test ! -e "$UNITS/worker@.service.d"
rm -r "$UNITS"/*vol1* "$UNITS"/*@b.service.d

many=$(printf 'web@%0200d.service ' {1..6})
unit web.service "ConsistsOf=$many\"odd-a\\\\x2db.service\""
for name in $many 'odd-a\x2db.service'; do
	unit "$name"
done
check "a unit with many parts" serve vol0 web.service
check "all parts are found" has 'odd-a\x2db.service' PartOf=raftblk-vol0.target
check "parts have the settings of their template" has web@.service PartOf=raftblk-vol0.target
check "the old units are forgotten" test ! -e "$UNITS/db.service.d"
last=$(printf 'web@%0200d.service' 6)
unit "$last" KillMode=none Delegate=yes
refused "the last part counts, too" 1 "$last: its processes" serve vol0 web.service

unit address.service Type=oneshot RemainAfterExit=yes
check "an address" serve vol0 address.service
check "the command that removes it is not killed" has address.service Slice=raftblk-once:vol0.slice
# The unit may be killed before it has started, and then systemd runs only ExecStopPost.
example=$(sed -n '/^# cat .*address.service/,/^# raftblk/{s/\\-/-/g;s/eth0/lo/;p}' "$TOP/userspace/dist/raftblk.8")
runs() { sed -nE "s/^$1=-?ip/ip/p" <<<"$example"; }
address() { ip address show dev lo | grep -q 10.0.0.100; }
export -f address
check "that of the manual may be there already, and always goes" unshare --net bash -ec "
	$(runs ExecStart)
	address
	$(runs ExecStart)
	$(runs ExecStopPost)
	! address"

unit db.service PartOf=raftblk-vol1.target
refused "a unit of two volumes" 1 "db.service already belongs to raftblk-vol1.target" serve vol0 db.service
unit db.service

mkdir "$TMP/disk"
ln -s disk "$TMP/link"
check "a mount point below a link" "$RAFTBLK" service vol0 --mount "$TMP/link/db/" --start db.service
check "it has the name that the kernel uses" grep -qx "Mount=$TMP/disk/db" "$UNITS/raftblk-vol0.target"

check "a mount point that is not ASCII" "$RAFTBLK" service vol0 --mount "$TMP/données" --start db.service
check "its unit has the name that systemd expects" grep -qx "Where=$TMP/données" "$UNITS"/*'donn\xc3\xa9es.mount'
refused "one that is not UTF-8" 2 "in UTF-8" "$RAFTBLK" service vol0 --mount "$TMP/"$'donn\xe9es' --start db.service

refused "a wait without a unit" 2 "a time looks like 5s" "$RAFTBLK" service vol0 --mount "$TMP/vol0" --wait 5000
refused "one that is too short" 2 "at least [0-9]+ ms" "$RAFTBLK" service vol0 --mount "$TMP/vol0" --wait 1s

# The unit that systemd has made of a line in /etc/fstab
mkdir /run/systemd/generator
touch "/run/systemd/generator/$(systemd-escape --path "$TMP/vol0").mount"
echo "/dev/raftblk/vol0 $TMP/vol0 ext4 _netdev 0 0" > /etc/fstab
refused "a mount point that is in /etc/fstab" 1 "/etc/fstab has a line for $TMP/vol0" serve vol0 db.service
: > /etc/fstab
check "the line is gone, but systemd does not know yet" serve vol0 db.service

fails() { "$O/userspace/toolunit" --fails vol0 "$1"; }
goes_on() { fails "$1"; [ $? = 1 ]; }
unit pg.service ConsistsOf=pg@1.service
check "a unit with a part" serve vol0 pg.service save.timer
check "the service fails with the part" fails pg@1.service
check "and with its mount" fails "$(systemd-escape --path "$TMP/vol0").mount"
check "not with what a timer starts" goes_on save.service
check "nor with another unit" goes_on db.service
check "no call to systemd waits for it" timeout 60 "$O/userspace/toolunit" --jobs

# Other shapes
set_up() { "$RAFTBLK" service vol0 "$@"; }
target() { grep -qxF -e "$1" "$UNITS/raftblk-vol0.target"; }
mounts_as()	# mounts_as DIR LINE...
{
	local line
	for line in "${@:2}"; do
		grep -qxF -e "$line" "$UNITS/$(systemd-escape --path "$1").mount" || return 1
	done
}
unit 'app-*'
refused "a pattern" 2 "a pattern cannot be used" serve vol0 'app-*'
check "no filesystem" set_up --start db.service
check "nothing is mounted" test -z "$(find "$UNITS" -name '*.mount')"
check "mount options, and a second volume" set_up --start db.service \
	--mount "/dev/raftblk/vol0 $TMP/a xfs noatime,prjquota" --mount "/dev/raftblk/wal $TMP/b"
check "the options are used" mounts_as "$TMP/a" Type=xfs Options=noatime,prjquota,_netdev
check "the unit needs both" has db.service "RequiresMountsFor=$TMP/a" "RequiresMountsFor=$TMP/b"
check "the second volume belongs to the service" target With=wal
refused "and to no other one" 1 "wal already belongs to the service of vol0" serve wal save.timer
refused "nor the first one" 1 "vol0 already belongs" "$RAFTBLK" service vol1 --with vol0 --start save.timer
crypt='systemd-cryptsetup@a\x2db.service'
unit "$crypt"
check "LUKS" serve vol0 "$crypt" db.service
check "what it opens is mounted after it" mounts_as "$TMP/vol0" What=/dev/mapper/a-b "After=$crypt"
check "it stays if the unmount fails" lacks "$crypt" PartOf
check "the old mounts are gone" test "$(find "$UNITS" -name '*.mount' | wc -l)" = 1
unit lvm.service
check "LVM on LUKS" set_up --layer "$crypt" --layer lvm.service --mount "/dev/vg/db $TMP/a"
check "the layers are in order" has lvm.service "Requires=$crypt" "After=$crypt" AssertPathExists=/run/raftblk/vol0
refused "a layer, but no device" 2 "say which device" set_up --layer lvm.service --mount "$TMP/a"
refused "a device, but no layer" 2 "name the unit that makes it" set_up --mount "/dev/vg/db $TMP/a"
refused "a volume by its number" 2 "is not /dev/raftblk/NAME" set_up --layer lvm.service --mount "/dev/raftblk0 $TMP/a"
refused "a whole line of fstab" 2 "leave out the numbers" set_up --mount "/dev/raftblk/vol0 $TMP/a xfs ro 0 2"
refused "a device by its label" 2 "a path in /dev" set_up --mount "LABEL=db $TMP/a xfs"
refused "options without a type" 2 "type comes before" set_up --mount "/dev/raftblk/vol0 $TMP/a ro,noatime"
refused "a directory with a space" 2 "without spaces" set_up --mount "$TMP/a b"
refused "a directory twice" 2 "given twice" set_up --mount "$TMP/a" --mount "/dev/raftblk/wal $TMP/a/"
refused "only a layer" 2 "nothing would use" set_up --start "$crypt"
refused "a layer that is started, too" 2 "cannot be both" set_up --layer lvm.service --start lvm.service
for property in Before=cryptsetup.target RequiredBy=remote-cryptsetup.target; do
	unit "$crypt" "$property"
	refused "LUKS with $property" 1 "needs the options noauto,_netdev" serve vol0 "$crypt"
done
check "the plain shape again" serve vol0 db.service
check "it has the settings of release 0.1" diff - <(sed -n '/^.X-Raftblk/,$p' "$UNITS/raftblk-vol0.target") <<END
[X-Raftblk]
Mount=$TMP/vol0
Prefer=0
ReturnAfter=0
Wait=2000
OnStuck=reboot
END

# generate: the generator's units go to $TMP/normal and $TMP/early
generate()
{
	rm -rf "$TMP/early" "$TMP/normal" && mkdir "$TMP/early" "$TMP/normal"
	sed "s|@SBINDIR@/raftblk|$RAFTBLK|; s|systemctl --version|echo systemd ${1:-252}|" \
		"$TOP/userspace/dist/systemd/raftblk-generator.in" | sh -s "$TMP/normal" "$TMP/early" "$TMP"
}
generate 257
check "a newer systemd looks at the permit before a restart, and reports no crash" diff - \
	"$TMP/normal/db.service.d/raftblk-vol0:restart.conf" <<END
[Service]
RestartMode=direct
ExecCondition=+test -e /run/raftblk/vol0
END
generate 252
check "an older one gets no setting that it does not know" test ! -e "$TMP/normal/db.service.d"

# Without a leader the volume has no device, so systemd does not start the daemon.
is_state() { [ "$("$O/userspace/toolunit" --state vol0)" = "$1" ]; }
unit raftblk-service@vol0.service ActiveState=inactive UnitFileState=enabled
check "it waits for the volume" is_state waits
unit raftblk-service@vol0.service ActiveState=inactive UnitFileState=disabled
check "it is paused" is_state paused
echo '{"volumes": [{"name": "vol0", "quorum": true, "members": [{"id": 1, "self": true, "flags": ["old", "new"]}]}]}' > "$TMP/status.json"
check "then status says that it runs nowhere" \
	grep "^vol0 DEGRADED: the service runs nowhere" <("$O/userspace/toolunit" --show "$TMP/status.json")

# systemd may begin to stop the daemon only after the volume is up again, so its state does not matter.
unit raftblk-service@vol0.service ActiveState=active
: > "$TMP/log"
check "the volume is up again" "$O/userspace/toolunit" --up vol0
check "its daemon is started" grep -qx "start --no-block raftblk-service@vol0.service" "$TMP/log"

# kernel RELEASE AGE MODULE: one that was installed so long ago
kernel()
{
	mkdir -p "/lib/modules/$1"
	touch "/lib/modules/$1/modules.builtin"
	echo "$3" > "/lib/modules/$1/modules.dep"
	touch -d "$2" "/lib/modules/$1/modules.dep"
}
advises()	# advises PATTERN: in the status, or nothing if it is ""
{
	echo '{"volumes": [{"name": "vol0", "minor": 0}]}' > "$TMP/status"
	"$O/userspace/toolunit" --show "$TMP/status" > "$TMP/shown"
	if [ -n "$1" ]; then
		grep -q "$1" "$TMP/shown"
	else
		! grep "no raftblk module" "$TMP/shown"
	fi
}
shows() { "$O/userspace/toolunit" "$1" "$TMP/status" | grep "$2"; }
if mount -t tmpfs none /lib/modules && mount -t tmpfs none /var/lib; then
	kernel 6.1.0-42-cloud-amd64 now ""
	check "kernels do not matter without DKMS" advises ""
	mkdir -p /var/lib/dkms/raftblk
	check "a kernel without headers" advises \
		"Install linux-image-cloud-amd64 linux-headers-cloud-amd64, because Linux 6.1.0-42-cloud"
	check "JSON says so" shows --json '"module_missing": *"Install linux-image-cloud-amd64'
	check "and so do the metrics" shows --metrics '^raftblk_module_missing{.*} 1$'
	mkdir /lib/modules/6.1.0-42-cloud-amd64/build
	check "the metric ends" shows --metrics '^raftblk_module_missing{.*} 0$'
	check "DKMS may still build the module" advises ""
	kernel 6.1.0-42-cloud-amd64 "1 hour ago" ""
	check "DKMS has failed" advises "Run 'dkms autoinstall -k 6.1.0-42-cloud-amd64'"
	kernel 6.1.0-42-cloud-amd64 now "updates/dkms/raftblk.ko.xz:"
	kernel 6.1.0-9-amd64 "1 hour ago" ""
	mkdir -p /lib/modules/6.1.0-99-amd64/build
	check "older kernels do not matter, nor headers alone" advises ""
	kernel 6.1.0-43-bpo12-pve now ""
	check "a backported kernel of Proxmox" advises "Install proxmox-headers-6.1.0-43-bpo12-pve"
	rm -r /lib/modules/6.1.0-43-bpo12-pve
	kernel 6.12.48+deb13-amd64 now ""
	check "a kernel of the next release" advises "Install linux-image-amd64 linux-headers-amd64,"
	kernel 6.14.0-33-generic now ""
	mkdir -p /etc/dpkg/origins && touch /etc/dpkg/origins/ubuntu
	check "a kernel of Ubuntu" advises "Install linux-headers-6.14.0-33-generic,"
	rm /etc/dpkg/origins/ubuntu
	kernel 6.17.2-1-pve now ""
	check "a kernel of Proxmox" advises "Install proxmox-headers-6.17.2-1-pve proxmox-default-headers,"
	umount /lib/modules /var/lib
else
	skip "a kernel without headers" "nothing can be mounted there"
fi

check "the disk of a member that is down was lost" "$O/userspace/toolunit" --down /dev/lost
check "its unit is stopped" grep -qx "stop raftblk@lost.service" "$TMP/log"

serve vol0 db.service >/dev/null
cp -r "$UNITS" "$TMP/before"
dd if=/dev/zero of=/etc/full 2>/dev/null
refused "a full disk" 1 "cannot write|No space" serve vol0 address.service save.timer
check "nothing has changed" diff -r "$TMP/before" "$UNITS"
rm /etc/full

# A disk that does not answer, while the log device of a member is searched for
mkdir -p "$TMP/block/full"
truncate -s 32M "$TMP/member" "$TMP/log_device"
"$RAFTBLK" create vol1 "$TMP/member" --log-device "$TMP/log_device" --addr 127.0.0.1 --no-up > /dev/null
rm "$TMP/log_device"
if mount --bind "$TMP/block" /sys/class/block; then
	# shellcheck disable=SC2016
	check "who reads the output does not wait for a disk that hangs" \
		env LD_PRELOAD="$O/userspace/eio.so" HANGS=/dev/full timeout 20 \
		bash -c '"$0" rescue "$1" --dry-run 2>&1 | grep "A device does not answer"' "$RAFTBLK" "$TMP/member"
	umount --lazy /sys/class/block
else
	skip "who reads the output does not wait for a disk that hangs" "nothing can be mounted there"
fi

# What is not below /dev may be on a server that does not answer.
dev=$(find /dev -type b | head -n 1)
if [ -n "$dev" ]; then
	ln -s "$dev" "$TMP/far"
	mount -t tmpfs "$TMP/far" "$TMP/disk"
	mkdir "$TMP/a place"
	mount -t tmpfs "$dev" "$TMP/a place"
	check "a mounted device is found" grep -qx "$TMP/a place" <("$O/userspace/toolunit" --mounted "$dev")
	mounts() { "$O/userspace/toolunit" --mounts "$dev" | python3 -c 'import json, sys; sys.exit(json.load(sys.stdin) != sys.argv[1:])' "$@"; }
	check "the status has its place" mounts "$TMP/a place"
	# With btrfs, a process that lists its mounts may wait for a volume for ever.
	mkfifo "$TMP/silent"
	# shellcheck disable=SC2016
	waits() { timeout 10 bash -c 'mount --bind "$0" /proc/$$/mountinfo && exec "$@"' "$TMP/silent" "$@"; }
	if waits true; then
		check "it is found by a process that must not wait" waits "$O/userspace/toolunit" --mounted "$dev"
	else
		skip "it is found by a process that must not wait" "no file can be mounted in /proc"
	fi
	umount "$TMP/disk" "$TMP/a place"

	odd=$TMP/$'caf\xe9-\xc3\xa9-\xed\xa0\x80-\xf0\x9f\x98\x80-\xe2\x82'
	mkdir "$odd"
	mount -t tmpfs "$dev" "$odd"
	check "a place that is not UTF-8" mounts "$TMP/"$'caf?-\xc3\xa9-???-\xf0\x9f\x98\x80-??'
	umount "$odd"

	long=$TMP
	while [ ${#long} -lt 800 ]; do long+=/$(printf %0100d 0); done
	long+=/$(printf "%0$((1019 - ${#long}))d" 0)
	mkdir -p "$long  "
	mount -t tmpfs "$dev" "$long  "
	check "a place whose name is long" mounts "$long  "
	umount "$long  "

	# The volume is mounted where its service has it, and somebody works there.
	serve vol0 db.service > /dev/null
	mkdir -p "$TMP/dev/raftblk"
	touch "$TMP/dev/null" "$TMP/dev/raftblk0" "$TMP/dev/raftblk/vol0"
	mount --bind /dev/null "$TMP/dev/null"
	mount --bind "$dev" "$TMP/dev/raftblk0"
	mount --bind "$dev" "$TMP/dev/raftblk/vol0"
	mount --rbind "$TMP/dev" /dev
	mount -t tmpfs /dev/raftblk/vol0 "$TMP/vol0"
	(cd "$TMP/vol0" && exec sleep 1000) &
	user=$!
	until [ "$(cat /proc/$user/comm)" = sleep ]; do sleep 0.1; done
	: > "$TMP/log"
	for order in move pause remove; do
		refused "$order while somebody works there" 1 "use $TMP/vol0: $user \(sleep\)\. Nothing was stopped" \
			"$RAFTBLK" service "$order" vol0
	done
	refused "XFS says nothing after it has failed" 1 "use $TMP/vol0: $user" \
		env LD_PRELOAD="$O/userspace/eio.so" DEAD="$TMP/vol0" "$RAFTBLK" service pause vol0
	if waits true; then
		refused "the list of mounts is not needed" 1 "use $TMP/vol0: $user" waits "$RAFTBLK" service pause vol0
	else
		skip "the list of mounts is not needed" "no file can be mounted in /proc"
	fi
	check "nothing was stopped" test ! -s "$TMP/log"
	echo "0::/raftblk.slice/raftblk-vol0.slice/db.service" > "$TMP/cgroup"
	if mount --bind "$TMP/cgroup" /proc/$user/cgroup; then
		(cd "$TMP/vol0" && exec "$RAFTBLK" service pause vol0 > /dev/null 2>&1)
		check "the service itself may be there" grep -q "disable .*raftblk-service@vol0" "$TMP/log"
		strays() { echo "0::/user.slice/user-1.slice/session-$1.scope" > "$TMP/cgroup"; "$O/userspace/toolunit" --strays "$TMP/vol0"; }
		check "who has logged in is not killed with it" test -z "$(strays 1)"
		{ killed=$(strays c1); [ -n "$killed" ] || kill $user; wait $user; } 2> /dev/null
		check "what it has started through su is" grep -q "process $user (sleep) is killed" <<<"$killed"
	else
		skip "the service itself may be there" "no file can be mounted in /proc"
		kill $user
	fi
	wait $user 2> /dev/null

	echo "/dev/raftblk0 /srv ext4 defaults 0 2" > /etc/fstab
	"$O/userspace/toolunit" --boot /dev/raftblk0 > "$TMP/advice"
	check "a line with a number, which may be that of another volume" \
		grep -q "/dev/raftblk0, which is volume 'vol0' now, .* Write /dev/raftblk/NAME" "$TMP/advice"
	echo '{"volumes": [{"name": "vol0", "minor": 0}]}' > "$TMP/status"
	"$O/userspace/toolunit" --show "$TMP/status" > "$TMP/shown"
	check "the status shows the name" grep -q "^  /dev/raftblk/vol0, " "$TMP/shown"

	# The filesystem above has shut down, and the volume is not mounted.
	umount "$TMP/vol0"
	: > "$TMP/log"
	(cd "$TMP/disk" && exec sleep 1000) &
	user=$!
	until [ "$(cat /proc/$user/comm)" = sleep ]; do sleep 0.1; done
	LD_PRELOAD="$O/userspace/eio.so" DEAD="$TMP" "$RAFTBLK" service pause vol0 > /dev/null 2>&1
	check "XFS above the mount point has failed" grep -q "disable .*raftblk-service@vol0" "$TMP/log"
	{ kill $user; wait $user; } 2> /dev/null

	umount --recursive /dev
	umount "$TMP/dev/raftblk/vol0" "$TMP/dev/raftblk0" "$TMP/dev/null"
else
	skip "a mounted device is found" "there is no block device"
fi

# What systemd makes of lines in /etc/fstab at boot
boots()		# boots LINE: it is mounted after the network, and the boot does not wait for it
{
	local early=$TMP/early
	printf '%s\n' 'LABEL=root / ext4 defaults 0 1' "$1" > /etc/fstab
	generate || return 1
	find "$early"
	grep -q '^Options=.*_netdev' "$early"/srv.mount && [ -e "$early/remote-fs.target.requires/srv.mount" ] &&
		[ "$(readlink "$early/local-fs.target.requires/srv.mount")" = /dev/null ] &&
		[ ! -e "$early/-.mount" ]
}

ignores() { ! boots "$1" && [ -z "$(ls "$TMP/early")" ]; }

mkdir /etc/raftblk
printf '%s\n' /dev/disk/by-uuid/8a2d /dev/disk/by-label/{data,'my\x20data'} > /etc/raftblk/vol0.tags
check "a line for a volume in /etc/fstab" boots "/dev/raftblk/vol0 /srv ext4 defaults 0 2"
check "one without options" boots "/dev/raftblk/vol0 /srv ext4"
check "one with its UUID" boots "UUID=8a2d /srv ext4 noatime 0 0"
check "one with a link of udev" boots "/dev/disk/by-uuid/8a2d /srv ext4 noatime 0 0"
check "one with its label" boots "LABEL=data /srv ext4 noatime 0 0"
check "a bind mount from a volume" boots "/dev/raftblk/vol0 /data ext4 defaults 0 0
/data/srv /srv none bind 0 0"
check "a slash after the volume's mount point" boots "/dev/raftblk/vol0 /data/ ext4 defaults 0 0
/data/srv /srv none bind 0 0"
check "bind mounts above the lines that they need" boots "/other/srv /srv none bind 0 0
/data/a /other none bind 0 0
/dev/raftblk/vol0 /data ext4 defaults 0 0"
check "a label with a space" boots 'LABEL=my\040data /srv ext4 defaults 0 0'
check "a UUID in single quotes" boots "UUID='8a2d' /srv ext4 defaults 0 0"
ln -s /srv "$TMP/alias"
check "a bind mount by another name of the mount point" boots "/dev/raftblk/vol0 $TMP/alias ext4 defaults 0 0
/srv/a /mnt none bind 0 0"
check "which waits, too" grep -q '^Options=.*_netdev' "$TMP/early/mnt.mount"
wants() { [ "$(ID_FS_LABEL_ENC='my\x20data' "$RAFTBLK" probe /dev/raftblk99)" = "SYSTEMD_WANTS=$1" ]; }
printf 'LABEL="my\\040data" %s ext4 defaults 0 0\n' "$TMP/alias/" > /etc/fstab
check "udev starts the unit that systemd has made of such a line" wants srv.mount
printf '%s\n' 'LABEL=my\040data /srv ext4' '/srv/a /mnt none bind' '/srv/b /opt none bind,noauto' \
	'/srv/file none swap sw' > /etc/fstab
check "and those that need that one" wants "srv.mount mnt.mount srv-file.swap"
printf '%s\n' '/dev/raftblk99 none swap pri=5 0 0' '/dev/vdz none swap sw 0 0' > /etc/fstab
check "udev switches swap on" wants dev-raftblk99.swap
check "the boot does not" test "$("$RAFTBLK" probe --fstab /etc/fstab)" = "/dev/raftblk99 none swap pri=5,noauto 0 0"
check "a line with tabs, after one that is wrong" boots $'nonsense\n\t/dev/raftblk/vol0\t/srv\text4\tdefaults\t0\t0\r'
check "a comment in the place of the numbers" boots "/dev/raftblk/vol0 /srv ext4 defaults # the archive"
check "an overlay on a volume" boots "/dev/raftblk/vol0 /data ext4 defaults 0 0
overlay /srv overlay lowerdir=/usr,upperdir=/data/upper,workdir=/data/work 0 0"
check "it is mounted after the volume" grep -q '^RequiresMountsFor=.*/data/upper' "$TMP/early/srv.mount"
check "a mount point that only begins like that of a volume" ignores "/dev/raftblk/vol0 /data ext4 _netdev 0 0
/database /srv none bind 0 0"
check "a line for another filesystem" ignores "LABEL=dat /srv ext4 defaults 0 0"
check "one that has _netdev already" ignores "/dev/raftblk/vol0 /srv ext4 _netdev 0 0"
ln -s /dev/null /etc/systemd/system/srv.mount
boots "/dev/raftblk/vol0 /srv ext4 defaults 0 2" > /dev/null 2>&1
check "a unit that is masked stays so" test ! -e "$TMP/early/srv.mount"
rm /etc/systemd/system/srv.mount

end
