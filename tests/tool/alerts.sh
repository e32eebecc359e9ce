#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The alert rules fire when they should, by Prometheus's own tool.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

# To install the package would start a server.
PATH=$PATH:$O/prometheus/usr/bin
command -v promtool > /dev/null ||
	(cd "$TMP" && apt-get download prometheus && dpkg-deb -x ./*.deb "$O/prometheus") 2>&1 | sed 's/^/# /'

# fires NAME ALERT LABELS SERIES=VALUES...: after six minutes ALERT fires with these labels, and
# only with them.  There is a value every 15 seconds.
fires()
{
	command -v promtool > /dev/null || { skip "$1" "no promtool, of the package prometheus"; return; }
	python3 - "$TOP/Documentation/monitoring/alerts.yml" "${@:2}" > "$TMP/test.yml" <<'PY'
import json, sys
rules, alert, labels, *series = sys.argv[1:]
query = f'count by (instance, uuid) (ALERTS{{alertname="{alert}", alertstate="firing"}})'
print(json.dumps({"rule_files": [rules], "evaluation_interval": "15s", "tests": [{
    "interval": "15s",
    "input_series": [dict(zip(("series", "values"), s.rsplit("=", 1))) for s in series],
    "promql_expr_test": [{"expr": query, "eval_time": "6m",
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
fires "a service that runs only in another cluster" RaftblkServiceStopped '{uuid="1"}' \
	"raftblk_volume_info{$A,uuid=\"1\"}=1x30" "raftblk_service{$A,state=\"runs\"}=0x30" \
	"raftblk_volume_info{$B,uuid=\"2\"}=1x30" "raftblk_service{$B,state=\"runs\"}=1x30"
fires "a volume that is left only in another cluster" RaftblkVolumeGone '{uuid="1"}' \
	"raftblk_volume_info{$A,uuid=\"1\"}=1 stale" "raftblk_volume_info{$B,uuid=\"2\"}=1x30"
end
