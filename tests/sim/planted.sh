#!/bin/sh
# SPDX-License-Identifier: GPL-2.0
# The checks must find each planted fault.  With ORACLE=1, also show which of them the
# oracle alone finds, in a third of the seeds; that takes most of the time.
#
# plants/seeds names for each fault a seed that has found it, and the search tries that one first.
# If it no longer finds the fault, the search only takes longer.  REWRITE=1 writes the file again.
# usage: planted.sh BUILD-DIR SEEDS JOBS FAULT...
dir=$1 seeds=$2 jobs=$3
shift 3
plants=$(dirname "$0")/plants
n=1
failed=0
echo "1..$(($# + 1))"
# A crash of the simulator itself counts as a failure as well.
if out=$("$dir/raftblk-sim" --seeds 1000000 -j "$jobs" --dies 2); then
	echo "not ok 1 - a worker that crashed is not noticed"
	failed=1
elif echo "$out" | grep -q '^# seed 2: killed by signal 6'; then
	echo "ok 1 - a worker that crashes is noticed"
else
	echo "not ok 1 - a worker that crashed is not named"
	failed=1
fi

# search SEEDS JOBS [OPTION]: one of these seeds finds the fault
search() {
	# shellcheck disable=SC2086	# several words
	out=$("$dir/$fault/raftblk-sim" $options --seeds "$1" -j "$2" --expect-bad ${3-})
}

echo "# SPDX-License-Identifier: GPL-2.0" > "$dir/seeds"
for fault; do
	n=$((n + 1))
	options=$(sed -n 's/^Options: //p' "$plants/$fault.patch")
	known=$(sed -n "s,^$fault ,,p" "$plants/seeds")
	# --expect-bad needs more than one seed.
	if { [ -n "$known" ] && search "$known..$((known + 1))" 1; } || search "$seeds" "$jobs"; then
		echo "ok $n - planted $fault is found"
		echo "$out" | sed -n "s,^# seed \([0-9]*\):.*,$fault \1,p" | head -n 1 >> "$dir/seeds"
	else
		echo "not ok $n - planted $fault is not found in $seeds seeds"
		failed=$((failed + 1))
	fi
	echo "$out" | grep '^# seed' | sed 's/^/  /'
	[ -n "${ORACLE:-}" ] || continue
	if search $((seeds / 3)) "$jobs" --blackbox; then
		echo "$out" | grep '^# seed' | sed 's/^# /  # by the oracle alone: /'
	else
		echo "  # by the oracle alone: not in $((seeds / 3)) seeds"
	fi
done
[ -z "${REWRITE:-}" ] || LC_ALL=C sort "$dir/seeds" > "$plants/seeds"
exit $((failed > 0))
