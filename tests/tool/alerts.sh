#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The alert rules fire when they should, by Prometheus's own tool.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

# To install the package would start a server.  From Debian 13 on, the tool has a package of its own.
PATH=$PATH:$O/prometheus/usr/bin
command -v promtool > /dev/null ||
	(cd "$TMP" && { apt-get download promtool 2> /dev/null || apt-get download prometheus; } &&
		dpkg-deb -x ./*.deb "$O/prometheus") 2>&1 | sed 's/^/# /'

# fires NAME ALERT LABELS SERIES=VALUES...: after six minutes, or $AFTER, ALERT fires with these
# labels, and only with them.  There is a value every 15 seconds.
fires()
{
	command -v promtool > /dev/null || { skip "$1" "no promtool, of the package prometheus"; return; }
	python3 - "$TOP/Documentation/monitoring/alerts.yml" "${@:2}" > "$TMP/test.yml" <<'PY'
import json, os, sys
rules, alert, labels, *series = sys.argv[1:]
query = f'count by (instance, uuid) (ALERTS{{alertname="{alert}", alertstate="firing"}})'
print(json.dumps({"rule_files": [rules], "evaluation_interval": "15s", "tests": [{
    "interval": "15s",
    "input_series": [dict(zip(("series", "values"), s.rsplit("=", 1))) for s in series],
    "promql_expr_test": [{"expr": query, "eval_time": os.environ.get("AFTER", "6m"),
                          "exp_samples": [{"labels": labels, "value": 1}]}]}]}))
PY
	check "$1" promtool test rules "$TMP/test.yml"
}

A='instance="a",volume="vol0"' B='instance="b",volume="vol0"'
fires "a volume that is stopped and electing in turn" RaftblkStopped '{instance="a"}' \
	"raftblk_state{$A,state=\"stopped\"}=$(printf '1 0 %.0s' {1..15})" \
	"raftblk_state{$A,state=\"electing\"}=$(printf '0 1 %.0s' {1..15})"
fires "a member that stores nothing; one that is away has its own alert" RaftblkDegraded '{instance="a"}' \
	"raftblk_state{$A,state=\"degraded\"}=1x30" "raftblk_cause{$A,cause=\"stalled\"}=1x30" \
	"raftblk_state{$B,state=\"degraded\"}=1x30" "raftblk_cause{$B,cause=\"away\"}=1x30"
fires "a file that is no longer written" RaftblkStale '{instance="a"}' \
	'node_textfile_mtime_seconds{instance="a",file="/var/lib/x/raftblk.prom"}=0x30' \
	'node_textfile_mtime_seconds{instance="b",file="raftblk.prom"}=0+15x30'
fires "a new kernel without the module" RaftblkModuleMissing '{instance="a"}' \
	'raftblk_module_missing{instance="a"}=1x30' 'raftblk_module_missing{instance="b"}=0x30'
fires "a service that runs only in another cluster" RaftblkServiceStopped '{uuid="1"}' \
	"raftblk_volume_info{$A,uuid=\"1\"}=1x30" "raftblk_service{$A,state=\"runs\"}=0x30" \
	"raftblk_volume_info{$B,uuid=\"2\"}=1x30" "raftblk_service{$B,state=\"runs\"}=1x30"
fires "a volume that is left only in another cluster" RaftblkVolumeGone '{uuid="1"}' \
	"raftblk_volume_info{$A,uuid=\"1\"}=1 stale" "raftblk_volume_info{$B,uuid=\"2\"}=1x30"
fires "a pool's volume that was detached is not gone" RaftblkVolumeGone '{uuid="1"}' \
	"raftblk_volume_info{$A,uuid=\"1\"}=1 stale" "raftblk_volume_info{$B,uuid=\"2\",pool=\"tank\"}=1 stale"

A='instance="a",pool="tank",uuid="1"' B='instance="b",pool="tank",uuid="2"'
for kind in used metadata_used; do
	fires "a thin pool that fills ($kind)" RaftblkThinPoolFilling '{uuid="1"}' \
		"raftblk_pool_machine_${kind}_ratio{$A}=0.7x30" "raftblk_pool_machine_${kind}_ratio{$B}=0.69x30" \
		"raftblk_pool_machine_used_ratio{$A,id=\"9\"}=0.1x30" \
		"raftblk_pool_machine_metadata_used_ratio{$A,id=\"9\"}=0.1x30"
done
fires "one that is nearly full" RaftblkThinPoolFull '{uuid="1"}' \
	"raftblk_pool_machine_used_ratio{$A}=0.1x30" "raftblk_pool_machine_metadata_used_ratio{$A}=0.9x30" \
	"raftblk_pool_machine_used_ratio{$B}=0.89x30"
fires "one that is broken" RaftblkThinPoolBroken '{uuid="1"}' \
	"raftblk_pool_machine_broken{$A}=1x30" "raftblk_pool_machine_broken{$B}=0x30"
fires "a pool's volume that has stopped" RaftblkPoolVolumeStopped '{uuid="1"}' \
	"raftblk_pool_volume_state{$A,state=\"stopped\"}=1x30" \
	"raftblk_pool_volume_state{$B,state=\"degraded\"}=1x30"
fires "one whose writes are on one machine" RaftblkPoolVolumeAlone '{uuid="1"}' \
	"raftblk_pool_volume_alone_since_timestamp_seconds{$A}=1700000000x30" \
	"raftblk_pool_volume_good_copies{$B}=1x30"
AFTER=61m fires "one that lacks a copy for long" RaftblkPoolVolumeLacksCopy '{uuid="1"}' \
	"raftblk_pool_volume_good_copies{$A}=2x250" "raftblk_pool_volume_wanted_copies{$A}=3x250" \
	"raftblk_pool_volume_good_copies{$B}=2x200 3x50" "raftblk_pool_volume_wanted_copies{$B}=3x250"
AFTER=90m fires "snapshots that have stopped" RaftblkPoolProtectionLate '{uuid="1"}' \
	"raftblk_pool_volume_protection_overdue{$A,kind=\"snapshot\"}=1x400" \
	"raftblk_pool_volume_protection_overdue{$B,kind=\"snapshot\"}=1x100 0x300"
fires "a disk that rots" RaftblkDiskRots '{uuid="1"}' \
	"raftblk_pool_machine_repaired_blocks{$A}=20x30" "raftblk_pool_machine_repaired_blocks{$B}=19x30"
fires "a machine without tend" RaftblkTendStopped '{instance="a",uuid="1"}' \
	"raftblk_pool_tend_running{$A}=0x30" "raftblk_pool_tend_running{$B}=1x30"
fires "a trouble of a pool that has no alert of its own" RaftblkPoolUnwell '{instance="a",uuid="1"}' \
	"raftblk_pool_state{$A,state=\"degraded\",cause=\"lost-blocks\"}=1x30" \
	"raftblk_pool_state{$B,state=\"degraded\",cause=\"away\"}=1x30"

# The second cluster has a machine that knows only of an old backup, and a volume without a timer.
AFTER=90m fires "a backup that is late" RaftblkBackupLate '{uuid="1"}' \
	"raftblk_backup_timestamp_seconds{$A}=0x400" "raftblk_backup_interval_seconds{$A}=600x400" \
	"raftblk_backup_timestamp_seconds{$B}=0x400" "raftblk_backup_interval_seconds{$B}=600x400" \
	"raftblk_backup_timestamp_seconds{${B/\"b\"/\"c\"}}=0+15x400" \
	"raftblk_backup_timestamp_seconds{$B,volume=\"once\"}=1x400"
fires "a damaged backup, but not one of two days ago" RaftblkBackupDamaged '{uuid="1"}' \
	"raftblk_backup_damage_timestamp_seconds{$A}=1x30" \
	"raftblk_backup_damage_timestamp_seconds{$B}=-172800x30"

dashboard_parses()
{
	python3 - "$TOP/Documentation/monitoring/grafana.json" > "$TMP/panels.yml" <<'PY'
import json, sys
rules = [{"record": f'panel{panel["id"]}{target["refId"]}',
          "expr": target["expr"].replace("$__rate_interval", "1m")}
         for panel in json.load(open(sys.argv[1]))["panels"] for target in panel["targets"]]
print(json.dumps({"groups": [{"name": "panels", "rules": rules}]}))
PY
	promtool check rules "$TMP/panels.yml"
}
! command -v promtool > /dev/null || check "Prometheus takes the dashboard's queries" dashboard_parses
end
