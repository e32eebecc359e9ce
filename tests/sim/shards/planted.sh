#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# Each of these simulators has a planted fault, and has to find it.
# usage: planted.sh SEEDS SIMULATOR...
seeds=$1
shift
n=0
failed=0
echo "1..$#"
for simulator; do
	n=$((n + 1))
	fault=$(basename "$(dirname "$simulator")")
	if found=$("$simulator" --find "$seeds" | grep '^# seed'); then
		echo "ok $n - planted $fault is found"
		echo "  $found"
	else
		echo "not ok $n - planted $fault is not found in $seeds seeds"
		failed=1
	fi
done
exit $failed
