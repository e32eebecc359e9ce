#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Metrics are well-formed, and alerts and dashboard use only those that exist.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

cat > "$TMP/volumes" <<'JSON'
{"volumes": [
  {"name": "vol0", "minor": 0, "role": "leader", "state": "degraded", "service": "waits",
   "uuid": "5e1f", "cause": "away", "spare": 0, "waiting": 2500,
   "quorum": true, "term": 3, "shared": true, "diskless": false,
   "openers": 1, "size": 1073741824, "log_usage": 25, "commit": 7, "applied": 7, "lost_blocks": 0,
   "stats": {"reads": 5, "read_bytes": 20480, "writes": 100, "write_bytes": 409600},
   "write_latency": {"sum_us": 10000, "le_64": 50, "le_128": 45, "le_256": 0, "more": 5},
   "log_latency": {"sum_us": 100, "le_64": 4, "le_128": 0, "le_256": 0, "more": 0},
   "members": [
     {"id": 1, "host": "n1", "self": true, "writes": true, "fenced": false, "lag": 0, "lag_time": 0},
     {"id": 2, "host": "n2", "away": 1500, "lag": 9, "lag_time": 1500, "tx_bytes": 1,
      "rx_bytes": 2, "reconnects": 3}]},
  {"name": "vol1", "minor": 1, "role": "follower", "state": "ok", "quorum": true, "pool": "tank",
   "stats": {"reads": 1, "read_bytes": 512, "writes": 0, "write_bytes": 0}, "members": []}]}
JSON
"$O/userspace/toolunit" --metrics "$TMP/volumes" > "$TMP/metrics"
"$O/userspace/toolunit" --pool metrics >> "$TMP/metrics"
echo 1700000000 86400 > "$TMP/vol0.stamp"
"$O/userspace/mkbackup" metrics "$TMP" >> "$TMP/metrics"

sed 's/"n2"/"a\\"b\\\\c"/' "$TMP/volumes" > "$TMP/odd"
"$O/userspace/toolunit" --metrics "$TMP/odd" | grep -qF 'member="a\"b\\c",id="2"'
result $? "quotes and backslashes in a name are escaped"
sed 's/"n2"/"b\xfcro-\xc3\xbc"/' "$TMP/volumes" > "$TMP/odd"
"$O/userspace/toolunit" --metrics "$TMP/odd" | grep -qF $'member="b?ro-\xc3\xbc",id="2"'
result $? "a name in Latin-1 gives a label in UTF-8"

well_formed()
{
	python3 - "$TMP/metrics" "$TOP/Documentation/monitoring" <<'PY'
import json, re, sys
LABEL = r'[a-z]+="[^"\\]*"'
SAMPLE = re.compile(rf'(\w+)\{{{LABEL}(,{LABEL})*\}} [-+.e\d]+')
kinds, current, seen, bad = {}, None, set(), []
for line in open(sys.argv[1]):
    line = line.rstrip("\n")
    if line.startswith("# TYPE "):
        current, kind = line.split()[2:]
        if current in kinds:
            bad.append(f"described twice: {current}")
        kinds[current] = kind
        continue
    if line.startswith("# HELP "):
        continue
    m = SAMPLE.fullmatch(line)
    name = m and re.sub(r"_(bucket|sum|count)$", "", m[1]) if kinds.get(current) == "histogram" \
        else m and m[1]
    if name != current or line.rsplit(" ", 1)[0] in seen:
        bad.append(f"not a sample of {current}: {line}")
    seen.add(line.rsplit(" ", 1)[0])
names = set(kinds) | {f"{n}_bucket" for n, kind in kinds.items() if kind == "histogram"}
json.load(open(f"{sys.argv[2]}/grafana.json"))
for file in ("grafana.json", "alerts.yml"):
    used = set(re.findall(r"raftblk_\w+", open(f"{sys.argv[2]}/{file}").read()))
    bad += [f"{file}: there is no {name}" for name in sorted(used - names)]
    if not used:
        bad.append(f"{file} uses nothing")
sys.exit("\n".join(bad) if bad else 0)
PY
}
check "metrics are well-formed, and those in alerts and dashboard exist" well_formed

has()		# has LINE...: the metrics have these lines
{
	for line; do
		grep -qxF -e "$line" "$TMP/metrics" || { echo "no line: $line"; return 1; }
	done
}
check "the state" has 'raftblk_state{volume="vol0",state="degraded"} 1' \
	'raftblk_state{volume="vol0",state="ok"} 0' 'raftblk_state{volume="vol1",state="ok"} 1'
check "the verdict" has 'raftblk_cause{volume="vol0",cause="away"} 1' \
	'raftblk_spare_members{volume="vol0"} 0' 'raftblk_waiting_seconds{volume="vol0"} 2.5' \
	'raftblk_volume_info{volume="vol0",uuid="5e1f"} 1'
check "the service" has 'raftblk_service{volume="vol0",state="waits"} 1' \
	'raftblk_service{volume="vol0",state="runs"} 0'
check "members" has 'raftblk_member_up{volume="vol0",member="n1",id="1"} 1' \
	'raftblk_member_up{volume="vol0",member="n2",id="2"} 0' \
	'raftblk_member_lag_seconds{volume="vol0",member="n2",id="2"} 1.5'
check "counters" has 'raftblk_write_bytes_total{volume="vol0"} 409600' \
	'raftblk_reads_total{volume="vol1"} 1' 'raftblk_majority{volume="vol0"} 1'
P='pool="tank",uuid="7a"'
check "a pool" has "raftblk_pool_state{$P,state=\"degraded\",cause=\"away\"} 1" \
	"raftblk_pool_machine_up{$P,machine=\"n3\",id=\"3\"} 0" \
	"raftblk_pool_machine_used_ratio{$P,machine=\"n2\",id=\"2\"} 0.75" \
	"raftblk_pool_machine_promised_bytes{$P,machine=\"n2\",id=\"2\"} $((50 << 30))" \
	"raftblk_pool_volume_good_copies{$P,volume=\"db\"} 2" \
	'raftblk_volume_info{volume="vol1",uuid="",pool="tank"} 1'
check "histograms are cumulative" has \
	'raftblk_write_latency_seconds_bucket{volume="vol0",le="6.4e-05"} 50' \
	'raftblk_write_latency_seconds_bucket{volume="vol0",le="0.000256"} 95' \
	'raftblk_write_latency_seconds_bucket{volume="vol0",le="+Inf"} 100' \
	'raftblk_write_latency_seconds_sum{volume="vol0"} 0.01'

"$O/userspace/toolunit" --top "$TMP/volumes" > "$TMP/metrics"
check "top shows what was done since the last look" has \
	'  writes           100/s         0 B/s     100 us mean, 50% within 64 us, 99% within 512 us' \
	'  reads              0/s         0 B/s'
end
