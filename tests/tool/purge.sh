#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The scripts of the package raftblk-utils, with a folder for the root: what a purge deletes, and
# what an upgrade says about an export.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

cd "$TMP" || exit 1
moved() { sed -E "s,([ =])/(etc|var|run|usr/libexec)/,\1$TMP/root/\2/,g" "$TOP/$1"; }
maintainer() { moved "debian/raftblk-utils.$1" | sh -s "$2"; }
files() { find root/etc root/var -mindepth 1 | sort; }
ETC=root/etc/raftblk STAMPS=root/var/lib/raftblk/backups

make_ours()
{
	mkdir -p $ETC $STAMPS && touch $STAMPS/.lock $ETC/vol0.{ticket,ticket.new,attached,repairs,tags,draft} \
		$ETC/0f0e0d0c-0b0a-4908-8706-050403020100.key &&
		echo 1700000000 86400 | tee $STAMPS/{vol0.stamp,vol0.stamp.new} > /dev/null &&
		echo 1700000000 86400 0 1700000000 1 > $STAMPS/tank:db.stamp
}

make_ours && files > before
for step in remove upgrade; do
	check "$step" maintainer postrm $step
	check "$step deletes nothing" diff before <(files)
done
check "a purge" maintainer postrm purge
check "leaves no trace" diff <(echo root/var/lib) <(files)
check "a second purge" maintainer postrm purge

mkdir -p $STAMPS/{tank/db,folder.stamp} $ETC/saved
echo data | tee $STAMPS/{tank/db/0001.qcow2,0001.qcow2,last.stamp} $ETC/{restic.key,token,saved/a.ticket} > /dev/null
echo 1 2 > $STAMPS/tank/vol0.stamp && touch $STAMPS/tank/.lock && echo HOSTS=nqn.a > $ETC/vol0.nvme
files > before && make_ours
check "a purge beside backups, and other files of the user" maintainer postrm purge
check "deletes only the tool's files" diff before <(files)
mv $STAMPS root/var/share && ln -s ../../share $STAMPS && files > before && make_ours
check "a purge where the folder is a link" maintainer postrm purge
check "does the same" diff before <(files)

mkdir -p root/usr/libexec/raftblk
moved userspace/dist/nvme-export | install /dev/stdin root/usr/libexec/raftblk/nvme-export
check "an upgrade" maintainer postinst configure
result "$(wc -c < err)" "says nothing of a good export"
echo ADDR=10.0.0.1 >> $ETC/vol0.nvme
check "it goes on beside an export that cannot start" maintainer postinst configure
grep -q "vol0.nvme, line 2: 'ADDR' is unknown" err
result $? "and names the mistake"
end
