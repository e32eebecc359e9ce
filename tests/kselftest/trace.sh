#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# The example of tracing.md shows the way of a write; reads, errors and elections show too.
# klog: log_write on /dev/vda failed: error 5
# klog: this member has stopped: error 5
. ./lib.sh

TRACING=/sys/kernel/tracing
ENABLE=$TRACING/events/raftblk/enable
[ -e $TRACING/trace ] || mount -t tracefs none $TRACING 2> /dev/null
[ -d $TRACING/events/block ] || skip_all "this kernel has no tracepoints"

traced() { check "$1" grep -q "$2" $TRACING/trace; }
write_block() { dd if=/dev/zero of="$BD" bs=4k seek=1 count=1 oflag=direct conv=notrunc; }

create vol /dev/vda --size 8M --log-size 4M
exec 9<> "$BD"
soon "quiet" ckpt_reaches vol

sed -n 's/^    n1# //p' tracing.md > $TMP/example
timeout $((60 * FACTOR)) sh -e $TMP/example > $TMP/shown 9>&- &
soon "the example switches the events on" grep -q 1 $ENABLE
must write_block
wait $!
result $? "it ends"
sed 's/^/# /' $TMP/shown
is "it shows the events of the table" "$(grep -o 'raftblk_[a-z_]*' $TMP/shown)" \
	"$(sed -n 's/^| .\(raftblk_[a-z_]*\).*/\1/p' tracing.md)"
is "three name the request" "$(grep -c ': vol write 8 + 8' $TMP/shown)" 3
is "three name its entry" "$(grep -c ": vol index=$(status vol commit)$" $TMP/shown)" 3

echo 1 > $ENABLE
must dd if="$BD" of=/dev/null bs=4k skip=2 count=1 iflag=direct
traced "a read begins" 'request_begin: vol read 16 + 8$'
traced "and ends" 'request_end: vol read 16 + 8 error=0$'

inject vol log_write 1
fails "a write fails" "Input/output error" write_block
traced "its end has the error" 'request_end: vol write 8 + 8 error=-5$'

exec 9>&-
must raftblk down vol
up /dev/vda vol
soon "it leads again" is_ok
traced "the election" "election: vol leader term=$(status vol term) vote=1 leader=1$"
end
