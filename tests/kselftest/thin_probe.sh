#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# A thin pool that has failed makes a member suspect.  A disk that refuses writes does not.
# klog: ^device-mapper: (core: CONFIG_IMA|thin: )
# klog: ^raftblk0 \(vol\): node 1 starts on /dev/mapper/thin: newest log entry \d+, applied to \d+, term \d+$
# klog: ^raftblk0 \(vol\): (vmap|history_write|flush) on /dev/mapper/thin failed: error 5; check the disk$
# klog: ^raftblk0 \(vol\): this member has stopped(: error 5; check|, because /dev/mapper/thin may have lost data)
# klog: ^(Buffer )?I/O error,? (on )?dev (raftblk0|dm-\d+),
. ./lib.sh

MIB=$((1 << 20))
SECTORS=$((24 * 2048))
GOOD=$((12 * 2048))	# the member's blocks are below this sector of the disk
THIN=/dev/mapper/thin

swap_table()	# swap_table DEVICE LINE...
{
	_dev=$1
	shift
	printf '%s\n' "$@" > $TMP/table
	must dmsetup load "$_dev" $TMP/table
	must dmsetup suspend --noflush "$_dev"
	must dmsetup resume "$_dev"
}
pool_table() { echo "0 $SECTORS thin-pool /dev/vdc /dev/mapper/space 128 0 $*"; }
pool_works() { swap_table pool "$(pool_table)"; }
# dm-thin is in the same mode after a commit has failed.
pool_fails() { swap_table pool "$(pool_table 1 read_only)"; }
disk_works() { swap_table space "0 $SECTORS linear /dev/vdd 0"; }
disk_refuses()
{
	swap_table space "0 $GOOD linear /dev/vdd 0" "$GOOD $((SECTORS - GOOD)) error"
}

make_thin()	# make_thin NAME ID
{
	must dmsetup message pool 0 "create_thin $2"
	must dmsetup create "$1" --table "0 $((64 * 2048)) thin /dev/mapper/pool $2"
	must dmsetup mknodes
}

stopped() { [ "$(attr state)" = failed ]; }
# The write needs no new block, but the probe of its checkpoint does.
overwrite() { must put $TMP/data 0 0 4096; }
pool_is() { dmsetup status pool | grep -q " $1 "; }
has_flushed() { [ "$(status vol flushes)" -gt "$flushes" ]; }
threads_in_io() { grep -h -A4 submit_bio_wait /proc/[0-9]*/stack 2> /dev/null | grep -c raftblk; }

rescue()
{
	must raftblk rescue $THIN --yes --force
	find_bd vol
	soon "it works after a rescue" is_ok
	overwrite
	soon "applied" ckpt_reaches vol
}

stop_by_refusal()
{
	disk_refuses
	overwrite
	soon "the member stops" stopped
	check "the thin pool has not failed" pool_is rw
	disk_works
}

must modprobe dm_thin_pool
must dd if=/dev/zero of=/dev/vdc bs=4k count=1 oflag=direct
must dmsetup create space --table "0 $SECTORS linear /dev/vdd 0"
must dmsetup mknodes
must dmsetup create pool --table "$(pool_table)"
must dmsetup mknodes
make_thin thin 0
make_thin filler 1
create vol $THIN --log-size 4M --size 8M
noise $TMP/data $MIB
for _ in 1 2 3 4 5; do		# the log gets all its blocks
	must put $TMP/data 0
done
soon "applied" ckpt_reaches vol
must dd if=/dev/zero of=/dev/mapper/filler bs=1M count=12 oflag=direct

echo "# the probe waits for room"
dd if=/dev/zero of=/dev/mapper/filler bs=1M count=20 oflag=direct 2> /dev/null &
soon "the thin pool is full" pool_is out_of_data_space
flushes=$(status vol flushes)
overwrite
soon "a checkpoint begins" has_flushed
sleep 1
is "no thread sleeps for the probe" "$(threads_in_io)" 0
ckpt_reaches vol
is "the checkpoint waits for the probe" $? 1
SECTORS=$((64 * 2048))
disk_works
pool_works
wait
soon "it ends when there is room" ckpt_reaches vol

echo "# the thin pool fails, and no tool looks"
pool_fails
overwrite
soon "the member stops" stopped
pool_works
must raftblk down vol
fails "it is suspect" "may have lost data" raftblk up $THIN
rescue

echo "# the disk refuses writes to new blocks"
stop_by_refusal
must raftblk down vol
must raftblk up $THIN
find_bd vol
check "the member has started again, with its data" same $TMP/data 0
overwrite
soon "and makes checkpoints" ckpt_reaches vol

echo "# the thin pool's status is not known"
must raftblk down vol
must mv /dev/mapper/control $TMP/control
fails "the member does not start" "does not tell" raftblk up $THIN
must mv $TMP/control /dev/mapper/control
up $THIN vol

echo "# the thin pool fails after the member has stopped"
stop_by_refusal
pool_fails
must raftblk down vol
pool_works
fails "it is suspect" "may have lost data" raftblk up $THIN
end
