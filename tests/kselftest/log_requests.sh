#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# A log write is one request, also on a disk that wants no gaps in a request (NVMe).
. ./lib.sh

null_nvme 512
[ "$(cat /sys/block/nullb0/queue/virt_boundary_mask)" = 4095 ] ||
	skip_all "with large pages, null_blk is stricter than NVMe"

create vol /dev/nullb0 --log-size 8M --size 16M
noise $TMP/noise 4096
exec 8<> "$BD"
soon "quiet" ckpt_reaches vol

requests()	# write requests that the disk has got
{
	# shellcheck disable=SC2046
	set -- $(cat /sys/block/nullb0/stat)
	echo "$5"
}
# A pause between two writes starts a checkpoint, so a slow machine makes many.  Status counts each
# checkpoint twice.  The disk gets six requests: history, version map, and two slots with sections.
expected()	# write requests that the module has a reason for
{
	echo $(($(status vol log_writes) + $(status vol applies) + 3 * $(status vol checkpoints) +
		$(status vol votes)))
}
e=$(expected) r=$(requests)
i=0
while [ $i -lt 100 ]; do
	must put $TMP/noise 0
	i=$((i + 1))
done
soon "all in place" ckpt_reaches vol
r=$(($(requests) - r)) e=$(($(expected) - e))
echo "# $r requests, $e operations"
[ $r -le $e ]
result $? "no request is cut in two"
exec 8>&-
end
